//! One election for each term, from the reports of its winner and of the other nodes.

use std::collections::BTreeMap;

use super::event::{Event, Time};
use super::group::Group;
use super::words::duration;

#[derive(Debug)]
pub(super) struct Election {
    pub(super) term: u64,
    pub(super) at: Time,
    /// The winner's `reason`. No other node knows it.
    pub(super) cause: Option<String>,
    pub(super) gap: Gap,
    /// Whether a node's time for hearing from this leader is before the leader's time for winning.
    pub(super) is_heard_early: bool,
    leader: u64,
    message: String,
}

/// The time without a leader before an election.
#[derive(Clone, Copy, Debug)]
pub(super) enum Gap {
    Measured(Time),
    /// The shortest wait of a node that did not win. That node may have been cut off for longer than the group.
    AtMost(Time),
    Unknown,
}

/// A follower may write its line before the winner does, but not by more than this.
pub(super) const LOGGING_DELAY: Time = 100_000;

/// Returns the `leader` events by their term and leader.
pub(super) fn reports(group: &Group) -> BTreeMap<(u64, u64), Vec<&Event>> {
    let mut reports = BTreeMap::<_, Vec<_>>::new();
    for event in group.events() {
        if let Some(election) = event.election() {
            reports.entry(election).or_default().push(event);
        }
    }
    reports
}

/// Returns the elections in the order of their terms.
pub(super) fn all(group: &Group) -> Vec<Election> {
    let mut elections: Vec<Election> = Vec::new();
    for ((term, leader), reports) in reports(group) {
        let (mut wins, others): (Vec<&Event>, Vec<&Event>) =
            (reports.iter()).partition(|report| report.member.node == leader);
        // Two loggers may have written one event with different messages.
        wins.dedup_by_key(|win| win.at);
        let first_heard = others.iter().map(|report| report.at).min();
        let shortest_wait = others.iter().filter_map(|report| wait(report)).min();
        let bound = shortest_wait.map_or(Gap::Unknown, Gap::AtMost);
        if let (Some(at), []) = (first_heard, &wins[..]) {
            elections.push(Election {
                term,
                at,
                cause: None,
                gap: bound,
                is_heard_early: false,
                leader,
                message: format!(
                    "n{leader} leads term {term}. The cause is unknown, because its own report is missing."
                ),
            });
        }
        for win in wins {
            // A winner that missed the previous leader has also counted that leader's time.
            let has_missed_one = (elections.last())
                .filter(|last| term - last.term == 1 || win.duration > Some(win.at - last.at))
                .is_some_and(|last| win.peer != Some(last.leader));
            let gap = match wait(win) {
                Some(wait) if has_missed_one => {
                    Gap::AtMost(wait.min(shortest_wait.unwrap_or(wait)))
                }
                Some(wait) => Gap::Measured(wait),
                None => bound,
            };
            elections.push(Election {
                term,
                at: win.at,
                cause: win.reason.clone(),
                gap,
                is_heard_early: first_heard.is_some_and(|at| at < win.at - LOGGING_DELAY),
                leader,
                message: win.message.clone(),
            });
        }
    }
    elections
}

/// Returns a term that was won twice, which one group never does.
pub(super) fn repeated_term(elections: &[Election]) -> Option<u64> {
    let mut pairs = elections.array_windows();
    pairs.find_map(|[one, next]| (one.term == next.term).then_some(one.term))
}

impl Election {
    pub(super) fn text(&self) -> String {
        let message = &self.message;
        match self.gap {
            Gap::Measured(gap) => format!("{message} No leader for {}.", duration(gap)),
            Gap::AtMost(gap) => format!("{message} No leader for at most {}.", duration(gap)),
            Gap::Unknown => message.clone(),
        }
    }
}

/// A node that knew no leader before cannot say when the last one was lost.
fn wait(report: &Event) -> Option<Time> {
    report.peer.and(report.duration)
}
