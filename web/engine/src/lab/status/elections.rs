//! The headline of the subject Elections: the latest ballot or fault, or why the cluster makes no progress.

use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Lab, Mark, MarkKind, OutageCause, ProcessState, Snapshot};

use super::{describe_fault, fault_since, logs, nodes_are};
use crate::lab::views::ballots;
use crate::shared::format;

/// The headline for this moment. `chosen` is the number of the ballot that the user asked for.
pub(super) fn caption(lab: &Lab, snapshot: &Snapshot, chosen: Option<u64>) -> String {
    let ballot = ballots::headline(lab, chosen);
    // A fault is new if it comes after the ballot's end. A violation is new at the moment when it happens.
    let is_new = |mark: &&Mark| {
        let is_current_violation = mark.kind == MarkKind::Violation && mark.event == lab.events();
        let is_after_ballot = ballot
            .as_ref()
            .is_none_or(|ballot| ballot.ended.is_some_and(|at| at < mark.at));
        is_current_violation || is_after_ballot
    };
    if chosen.is_none() {
        if let Some(text) = write_headline(lab, snapshot, ballot.as_ref()) {
            return text;
        }
        // A lack of progress leaves no mark, so it is checked first.
        if let Some(text) = lost_quorum(snapshot).or_else(|| outage(lab)) {
            return text;
        }
        if let Some(mark) = fault_since(lab, None).filter(is_new) {
            return format!(
                "{}.\n{}",
                format::sentence(&describe_fault(lab, mark)),
                leadership(lab, snapshot)
            );
        }
    }
    let waiting =
        "Waiting for the first election.\nThe node whose timer runs out first asks for votes.";
    ballot.map_or_else(|| waiting.into(), with_failover_time)
}

/// The headline of a ballot. Its first line also says how long the failover took, once that has ended.
fn with_failover_time(ballot: ballots::Headline) -> String {
    let Some(duration) = ballot.failover else {
        return ballot.text;
    };
    let end_of_line = format!(" Failover took {}.\n", format::measured(duration));
    ballot.text.replacen('\n', &end_of_line, 1)
}

/// Describes the visitor's latest write while it is undecided or has just changed, unless the `ballot` is newer.
fn write_headline(
    lab: &Lab,
    snapshot: &Snapshot,
    ballot: Option<&ballots::Headline>,
) -> Option<String> {
    const READING_TIME: Micros = Micros::from_secs(2);
    let write = lab.world().latest_write()?;
    // A ballot that is still open counts as newer.
    let is_ballot_newer =
        ballot.is_some_and(|ballot| ballot.ended.is_none_or(|at| at > write.changed_at));
    if is_ballot_newer {
        return None;
    }
    let is_recent = lab.now().since(write.changed_at) < READING_TIME;
    let is_new = is_recent && fault_since(lab, Some(write.changed_at)).is_none();
    (is_new || logs::is_pending(write)).then(|| logs::headline(write, snapshot))
}

/// Says who leads after a fault.
fn leadership(lab: &Lab, snapshot: &Snapshot) -> String {
    let is_kill = matches!(
        lab.world().past_actions().last(),
        Some((_, Action::Kill { .. }))
    );
    let leader = snapshot
        .nodes
        .iter()
        .find(|node| Some(node.id) == snapshot.leader);
    match leader.and_then(|node| Some((node.id, node.raft.as_ref()?.term))) {
        Some((leader, term)) => format!("{leader} still leads term {term}."),
        None if is_kill => "Its connections close, and no node leads.".into(),
        None => "No node leads, so the election timers run down.".into(),
    }
}

/// The headline for a lost quorum. `None` while a majority of the voters is running and connected.
pub(super) fn lost_quorum(snapshot: &Snapshot) -> Option<String> {
    let voters = &snapshot.log.voters;
    let needed = voters.len() / 2 + 1;
    let down: Vec<NodeId> = snapshot
        .nodes
        .iter()
        .filter(|node| matches!(node.process, ProcessState::Crashed | ProcessState::Paused))
        .map(|node| node.id)
        .filter(|id| voters.contains(id))
        .collect();
    let is_too_small =
        |side: &Vec<NodeId>| side.iter().filter(|id| !down.contains(id)).count() < needed;
    let reason = if voters.len() - down.len() < needed {
        format!("{} down", nodes_are(&down))
    } else if !snapshot.sides.is_empty() && snapshot.sides.iter().all(is_too_small) {
        "no side of the partition has that many".into()
    } else {
        return None;
    };
    let voters = format::count(voters.len(), "voter", "voters");
    Some(format!(
        "The quorum is lost.\nIt takes {needed} of {voters}, and {reason}."
    ))
}

/// Describes any other reason why the cluster makes no progress.
fn outage(lab: &Lab) -> Option<String> {
    let outage = lab.world().outage()?;
    // The first election takes its time, and a quorum that has just returned needs one too.
    let is_expected = matches!(
        outage.cause,
        Some(OutageCause::ShortRun { .. } | OutageCause::NoMajority { .. })
    );
    if is_expected {
        return None;
    }
    Some(format::sentence(&outage.to_string()) + ".")
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Action, Focus, Safety, presets};

    use super::*;

    fn lab_at(millis: u64) -> Lab {
        let mut lab = Lab::new(presets::find("five-nodes").unwrap().scenario, None).unwrap();
        lab.watch_elections(|| Box::<crate::shared::ballots::Recorder>::default());
        lab.advance(Micros::from_millis(millis), u64::MAX);
        lab
    }

    fn said(lab: &Lab) -> String {
        caption(lab, &lab.snapshot(&Focus::default()), None)
    }

    #[test]
    fn a_refused_campaign_is_explained() {
        let mut lab = lab_at(2_000);
        let leader = lab.world().leader().unwrap();
        let node = NodeId(leader.0 % 5 + 1);
        lab.act(Action::Campaign { node }).unwrap();
        lab.advance(lab.now() + Micros::from_millis(100), u64::MAX);
        let why = format!("4 nodes ignored it, because {leader} was still the leader.");
        assert_eq!(
            said(&lab),
            format!("{node} fails its pre-vote with 1 of 5 votes.\n{why}")
        );
    }

    #[test]
    fn a_crash_is_named_until_the_next_election() {
        let mut lab = lab_at(2_000);
        let node = lab.world().leader().unwrap();
        lab.act(Action::Crash { node }).unwrap();
        assert!(said(&lab).starts_with(&format!("{node} crashes.\nNo node leads")));
        lab.advance(Micros::from_secs(4), u64::MAX);
        let leader = lab.world().leader().unwrap();
        assert!(said(&lab).starts_with(&format!("{leader} wins term")));
    }

    #[test]
    fn the_election_after_a_kill_says_why_it_started_early() {
        let mut lab = lab_at(2_000);
        let node = lab.world().leader().unwrap();
        lab.act(Action::Kill { node }).unwrap();
        let killed = format!("{node} is killed.\nIts connections close, and no node leads.");
        assert_eq!(said(&lab), killed);
        lab.advance(Micros::from_millis(2_200), u64::MAX);
        let (leader, said) = (lab.world().leader().unwrap(), said(&lab));
        let why = format!("early, because its connection to leader {node} closed.");
        assert!(said.starts_with(&format!("{leader} wins term 2")), "{said}");
        assert!(said.ends_with(&why), "{said}");
    }

    #[test]
    fn the_time_from_a_fault_to_the_next_leaders_first_commit_is_stated() {
        let mut durations = Vec::new();
        for fault in [|node| Action::Kill { node }, |node| Action::Crash { node }] {
            let mut lab = lab_at(2_000);
            assert!(!said(&lab).contains("Failover"));
            let node = lab.world().leader().unwrap();
            lab.act(fault(node)).unwrap();
            let has_committed_in_term_2 = |lab: &Lab| {
                let nodes = lab.snapshot(&Focus::default()).nodes;
                let mut cells = nodes.iter().flat_map(|it| &it.raft).flat_map(|it| &it.tail);
                cells.any(|cell| cell.term == 2 && cell.safety == Safety::Committed)
            };
            while !has_committed_in_term_2(&lab) {
                assert!(!said(&lab).contains("Failover"));
                lab.step_forward();
            }
            let millis = (lab.now().0 - 2_000_000 + 500) / 1_000;
            lab.advance(Micros::from_secs(4), u64::MAX);
            let said = said(&lab);
            assert!(
                said.contains(&format!(" votes. Failover took {millis} ms.\n")),
                "{said}"
            );
            durations.push(millis);
        }
        assert!(durations[0] < durations[1], "{durations:?}");
    }

    #[test]
    fn a_lost_quorum_is_named_at_once() {
        let mut lab = lab_at(4_000);
        for node in [1, 2, 3].map(NodeId) {
            assert!(!said(&lab).contains("quorum"));
            lab.act(Action::Crash { node }).unwrap();
        }
        assert_eq!(
            said(&lab),
            "The quorum is lost.\nIt takes 3 of 5 voters, and n1, n2 and n3 are down."
        );
        lab.act(Action::Restart { node: NodeId(1) }).unwrap();
        lab.act(Action::Isolate { node: NodeId(1) }).unwrap();
        assert!(said(&lab).ends_with("no side of the partition has that many."));
    }
}
