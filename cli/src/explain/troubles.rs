//! Pairs the beginning of each trouble with its end, within the history of one node.

use std::collections::BTreeMap;

use super::event::{Event, Member, SECOND, Time};
use super::timeline::KnownTerms;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    PeerDown,
    MajorityLost,
    LeaderUnstable,
    DiskSlow,
    TombstonesWaiting,
}

/// One trouble, as one node saw it.
#[derive(Debug)]
pub(super) struct Trouble {
    pub(super) kind: Kind,
    pub(super) reporter: Member,
    /// The peer that is down or waited for, or the node whose disk is slow.
    pub(super) subject: Option<u64>,
    pub(super) began: Time,
    pub(super) reported_at: Time,
    /// The last term whose leader the reporter knew when the trouble began.
    pub(super) term: u64,
    /// Whether it began with the reporter's start. It may then be older.
    pub(super) is_since_start: bool,
    pub(super) is_flapping: bool,
    pub(super) tombstones: Option<u64>,
    pub(super) outcome: Outcome,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Outcome {
    Ended(End),
    /// The reporter stopped or restarted, so it will never report an end.
    Interrupted,
    /// The reporter's log has no end, up to its last event.
    Open {
        last_event: Time,
    },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct End {
    pub(super) at: Time,
    pub(super) length: Time,
    pub(super) term: u64,
    pub(super) occurrences: u64,
    pub(super) is_removal: bool,
}

const KINDS: [(Kind, &str, &str); 5] = [
    (Kind::PeerDown, "peer_down", "peer_up"),
    (Kind::MajorityLost, "majority_lost", "majority_regained"),
    (Kind::LeaderUnstable, "leader_unstable", "leader_stable"),
    (Kind::DiskSlow, "disk_slow", "disk_ok"),
    (
        Kind::TombstonesWaiting,
        "tombstones_waiting",
        "tombstones_released",
    ),
];

/// Returns the event's kind of trouble, its subject, and whether the event is the end.
pub(super) fn classify(event: &Event) -> Option<(Kind, Option<u64>, bool)> {
    let mut kinds = KINDS.into_iter();
    let (kind, _, end) =
        kinds.find(|(_, start, end)| event.kind == *start || event.kind == *end)?;
    let subject = match kind {
        Kind::PeerDown | Kind::TombstonesWaiting => Some(event.peer?),
        Kind::DiskSlow => Some(event.member.node),
        Kind::MajorityLost | Kind::LeaderUnstable => None,
    };
    Some((kind, subject, event.kind == end))
}

pub(super) fn of(history: &[Event]) -> Vec<Trouble> {
    let terms = KnownTerms::of(history);
    let mut troubles = Vec::new();
    let mut open = BTreeMap::new();
    let mut started_at = None;
    for event in history {
        if matches!(event.kind.as_str(), "started" | "stopped") {
            troubles.extend(std::mem::take(&mut open).into_values());
            started_at = (event.kind == "started").then_some(event.at);
        }
        let Some((kind, subject, is_end)) = classify(event) else {
            continue;
        };
        let until = event.at - event.ago.unwrap_or(0);
        let began = until - event.duration.unwrap_or(0);
        let seen = Trouble {
            kind,
            reporter: event.member,
            subject,
            began,
            reported_at: event.at,
            term: terms.at(began),
            is_since_start: started_at.is_some_and(|at| (began - at).abs() < SECOND / 2),
            is_flapping: event.has_reason("flapping"),
            tombstones: event.tombstones,
            outcome: Outcome::Interrupted,
        };
        if !is_end {
            // A second beginning means a restart that the log does not show.
            troubles.extend(open.insert((kind, subject), seen));
            continue;
        }
        let mut trouble = match open.remove(&(kind, subject)) {
            // The log lacks the lines between two troubles, so this is not the end of the earlier one.
            Some(earlier) if event.duration.is_some() && began > earlier.reported_at + SECOND => {
                troubles.push(earlier);
                seen
            }
            Some(beginning) => beginning,
            None => seen,
        };
        trouble.tombstones = trouble.tombstones.max(event.tombstones);
        trouble.outcome = Outcome::Ended(End {
            at: until,
            length: event.duration.unwrap_or(until - trouble.began),
            term: terms.at(until),
            occurrences: event.count.unwrap_or(1),
            is_removal: event.has_reason("removed"),
        });
        troubles.push(trouble);
    }
    let last_event = history.last().map_or(0, |event| event.at);
    troubles.extend(open.into_values().map(|trouble| Trouble {
        outcome: Outcome::Open { last_event },
        ..trouble
    }));
    troubles
}

impl Trouble {
    pub(super) const fn end(&self) -> Option<End> {
        match self.outcome {
            Outcome::Ended(end) => Some(end),
            _ => None,
        }
    }
}
