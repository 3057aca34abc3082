//! The caption above the stage: the latest event of the current subject, in a sentence or two.

mod elections;
mod scaling;
mod sets;

use quorate::NodeId;
use quorate_sim::{Lab, Mark, MarkKind, Snapshot};

use super::driver::{Driver, Mode};
use crate::format;
use crate::subject::Subject;

/// The caption for this moment.
pub(super) fn caption(driver: &Driver, snapshot: &Snapshot, subject: Subject) -> String {
    let lab = driver.lab();
    // The switch "Pause at each merge" stays on in other tabs, and the user must learn why the run stopped.
    let follows_merges =
        subject == Subject::Merges || driver.breakpoints.marks.contains(&MarkKind::Merge);
    if follows_merges
        && driver.mode() == Mode::Paused
        && let Some(text) = sets::paused_at_merge(lab)
    {
        return text;
    }
    if subject != Subject::Scaling && is_paused_at_decision(driver) {
        return "Paused at a scaling decision. The Scaling tab gives its reason.".into();
    }
    match subject {
        Subject::Merges => sets::merges(lab, snapshot),
        Subject::Tombstones => sets::tombstones(lab, snapshot),
        Subject::Elections => elections::caption(lab, snapshot),
        Subject::Scaling => scaling::caption(lab, snapshot),
    }
}

/// Whether the switch "Pause at each decision" has stopped the run.
fn is_paused_at_decision(driver: &Driver) -> bool {
    let lab = driver.lab();
    let mut current = past_marks(lab).take_while(|mark| mark.event == lab.events());
    driver.mode() == Mode::Paused
        && current.any(|mark| {
            matches!(mark.kind, MarkKind::ScaleOut | MarkKind::ScaleIn)
                && driver.breakpoints.marks.contains(&mark.kind)
        })
}

/// The marks up to now, newest first.
fn past_marks(lab: &Lab) -> impl Iterator<Item = &Mark> {
    let marks = lab.history().marks();
    let past = marks.partition_point(|mark| mark.event <= lab.events());
    marks[..past].iter().rev()
}

/// `0:06.000: n3 crashes`.
fn dated(lab: &Lab, mark: &Mark) -> String {
    let at = format::moment(mark.at, lab.end());
    if mark.kind == MarkKind::Violation
        && let Some((title, _)) = mark.text.split_once(" is violated: ")
    {
        return format!("{at}: the invariant “{title}” is violated");
    }
    match mark.text.strip_prefix("partition ") {
        Some(sides) => format!("{at}: the network splits into {sides}"),
        None => format!("{at}: {}", mark.text),
    }
}

/// `n1 is`, `n1, n2 and n3 are`, or `7 nodes are`.
fn nodes_are(nodes: &[NodeId]) -> String {
    match nodes {
        [only] => format!("{only} is"),
        [first, second] => format!("{first} and {second} are"),
        [first, second, third] => format!("{first}, {second} and {third} are"),
        _ => format!("{} nodes are", nodes.len()),
    }
}

#[cfg(test)]
mod tests {
    use quorate::Micros;
    use quorate_sim::{Action, Focus, presets};

    use super::*;

    fn lab_at(preset: &str, millis: u64) -> Lab {
        let mut lab = Lab::new(presets::find(preset).unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_millis(millis), u64::MAX);
        lab
    }

    fn said(lab: &Lab, caption: fn(&Lab, &Snapshot) -> String) -> String {
        caption(lab, &lab.snapshot(&Focus::default()))
    }

    #[test]
    fn a_refused_campaign_is_explained() {
        let mut lab = lab_at("five-nodes", 2_000);
        let leader = lab.world().leader().unwrap();
        let node = NodeId(leader.0 % 5 + 1);
        lab.act(Action::Campaign { node }).unwrap();
        lab.advance(lab.now() + Micros::from_millis(100), u64::MAX);
        let text = said(&lab, elections::caption);
        assert!(
            text.ends_with(&format!("the others still hear from {leader}.")),
            "{text}"
        );
    }

    #[test]
    fn a_lost_quorum_is_named_at_once() {
        let mut lab = lab_at("five-nodes", 4_000);
        for node in [1, 2, 3].map(NodeId) {
            assert!(!said(&lab, elections::caption).contains("quorum"));
            lab.act(Action::Crash { node }).unwrap();
        }
        assert_eq!(
            said(&lab, elections::caption),
            "The quorum is lost: it takes 3 of 5 voters, and n1, n2 and n3 are down."
        );
        lab.act(Action::Restart { node: NodeId(1) }).unwrap();
        lab.act(Action::Isolate { node: NodeId(1) }).unwrap();
        assert!(
            said(&lab, elections::caption).ends_with("no side of the partition has that many.")
        );
    }

    #[test]
    fn the_caption_of_merges_tells_of_edits_and_faults() {
        let at = |millis| said(&lab_at("three-carts", millis), sets::merges);
        assert_eq!(
            at(1_000),
            "The set is empty. Add an element to any replica."
        );
        assert_eq!(at(2_000), "n1 added milk at 0:02.000.");
        assert_eq!(at(7_000), "0:06.000: the network splits into n1 n2 | n3.");
        assert!(at(8_900).starts_with("n2 merged −milk from n1 at 0:08."));
    }

    #[test]
    fn the_caption_of_tombstones_follows_one_until_it_is_pruned() {
        let at = |millis| said(&lab_at("three-carts", millis), sets::tombstones);
        assert!(at(5_000).starts_with("There are no tombstones"));
        assert_eq!(
            at(15_000),
            "n2 removed bread. Its tombstone is on 2 of 3 nodes, waiting for n3."
        );
        assert_eq!(
            at(24_000),
            "n2 removed bread. Its tombstone is safe to prune."
        );
        let pruned = at(26_000);
        assert!(
            pruned.starts_with("3 nodes pruned ") && pruned.contains(" bytes at 0:25.000"),
            "{pruned}"
        );
    }

    #[test]
    fn one_removal_counts_as_one_tombstone_on_each_node() {
        let text = said(&lab_at("tombstones", 6_200), sets::tombstones);
        assert!(
            text.starts_with("3 nodes pruned 1 tombstone each"),
            "{text}"
        );
    }

    #[test]
    fn the_caption_of_scaling_tells_of_decisions_and_nodes() {
        let mut lab = lab_at("flash-crowd", 10_000);
        assert!(said(&lab, scaling::caption).ends_with("has not changed the fleet yet."));
        let mut captions = Vec::new();
        for second in 50..150 {
            lab.advance(Micros::from_secs(second), u64::MAX);
            captions.push(said(&lab, scaling::caption));
        }
        assert!(
            captions.iter().any(|it| it.contains("limit")),
            "{captions:?}"
        );
        assert!(
            captions.iter().any(|it| it.contains("is ready.")),
            "{captions:?}"
        );
    }
}
