//! What happened last that is worth telling, or why nothing happens: one line.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Lab, Mark, MarkKind, OutageCause, SetsView, World};

use super::removal;
use crate::format;

/// The line.
pub(super) fn line(lab: &Lab, sets: &SetsView) -> String {
    // What does not happen leaves no mark, so it is looked for first.
    if let Some(words) = standstill(lab.world()) {
        return words;
    }
    let Some(mark) = lab.history().news_at(lab.events()) else {
        return "Waiting for the first election.".into();
    };
    let of_sets = || {
        (mark.kind == MarkKind::Action)
            .then(|| removal::outcome(lab, sets))
            .flatten()
    };
    let outcome = refused_campaign(lab, mark)
        .or_else(of_sets)
        .unwrap_or_default();
    format!(
        "{}: {}{outcome}.",
        format::moment(mark.at, lab.end()),
        mark.text
    )
}

/// Why nothing came of a campaign that was asked for.
fn refused_campaign(lab: &Lab, mark: &Mark) -> Option<String> {
    let leader = lab.world().leader()?;
    let node = mark.node.filter(|node| *node != leader)?;
    let is_over = lab.now().since(mark.at) > ANSWERED;
    let was_asked = mark.text == Action::Campaign { node }.to_string();
    (was_asked && is_over)
        .then(|| format!(", and stays a follower: the others still hear {leader}"))
}

/// By then a node has been told whether it could win.
const ANSWERED: Micros = Micros::from_millis(60);

/// What keeps the cluster from its work; nothing while it works.
fn standstill(world: &World) -> Option<String> {
    let outage = world.outage()?;
    // The first election takes its time.
    if matches!(outage.cause, Some(OutageCause::ShortRun { .. })) {
        return None;
    }
    let what = if outage.is_led {
        "Nothing is committed"
    } else {
        "There is no leader"
    };
    Some(match &outage.cause {
        Some(OutageCause::NoMajority { voters, down, .. }) => {
            let needed = voters / 2 + 1;
            format!(
                "{what}: it takes {needed} of {voters} voters, {}.",
                missing(down)
            )
        }
        _ => format::sentence(&outage.to_string()) + ".",
    })
}

/// Which nodes are missing of a majority.
fn missing(down: &[NodeId]) -> String {
    let names: Vec<String> = down.iter().map(ToString::to_string).collect();
    match names.as_slice() {
        [] => "and no side has so many".into(),
        [name] => format!("and {name} is down"),
        [first @ .., last] => format!("and {} and {last} are down", first.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::presets;

    use super::*;

    #[test]
    fn a_campaign_in_vain_is_explained() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(2), 100_000);
        let leader = lab.world().leader().unwrap();
        let node = NodeId(leader.0 % 5 + 1);
        lab.act(Action::Campaign { node }).unwrap();
        lab.advance(lab.now() + Micros::from_millis(100), 100_000);
        let words = line(&lab, &lab.snapshot(&quorate_sim::Focus::default()).sets);
        assert!(
            words.ends_with(&format!("the others still hear {leader}.")),
            "{words}"
        );
    }

    #[test]
    fn a_lost_majority_is_named() {
        let scenario = presets::find("five-nodes").unwrap().scenario;
        let mut lab = Lab::new(scenario, None).unwrap();
        lab.advance(Micros::from_secs(4), 100_000);
        assert_eq!(standstill(lab.world()), None);
        for node in [1, 2, 3].map(NodeId) {
            lab.act(Action::Crash { node }).unwrap();
        }
        lab.advance(Micros::from_secs(12), 1_000_000);
        let words = standstill(lab.world()).unwrap();
        assert_eq!(
            words,
            "There is no leader: it takes 3 of 5 voters, and n1, n2 and n3 are down."
        );
    }
}
