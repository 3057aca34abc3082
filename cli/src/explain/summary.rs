//! The end of the report: the time without a leader, the elections by cause, and what is still wrong.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::elections::{Election, Gap};
use super::event::Time;
use super::words::duration;
use crate::output::count;

/// What has not ended.
#[derive(Debug, Default)]
pub(super) struct Outlook {
    /// What is wrong at the end of the log that reports it.
    pub(super) wrong: Vec<String>,
    /// What the logs show neither as ended nor as open.
    pub(super) unknown: Vec<String>,
}

pub(super) fn of_elections(elections: &[Election]) -> Vec<String> {
    if elections.is_empty() {
        return vec![
            "Time without a leader: not shown, because the logs have no election.".into(),
            "Elections: 0".into(),
        ];
    }
    let mut causes = BTreeMap::new();
    for election in elections {
        *causes.entry(election.cause.as_deref()).or_insert(0_usize) += 1;
    }
    let mut causes = Vec::from_iter(causes);
    causes.sort_by_key(|(cause, number)| (cause.is_none(), Reverse(*number)));
    let mut lines = vec![time_without_leader(elections)];
    lines.push(format!("Elections: {}", elections.len()));
    for (cause, number) in causes {
        lines.push(format!("  {number} {}", describe(cause)));
    }
    lines
}

fn time_without_leader(elections: &[Election]) -> String {
    let (mut measured, mut bounded, mut unknown) = (Vec::new(), Vec::new(), 0);
    for election in elections {
        match election.gap {
            Gap::Measured(gap) => measured.push(gap),
            Gap::AtMost(gap) => bounded.push(gap),
            Gap::Unknown => unknown += 1,
        }
    }
    let total = |gaps: &[Time]| duration(gaps.iter().copied().fold(0, Time::saturating_add));
    let before = |number: usize| format!("before {}", count(number, "election"));
    let mut parts = Vec::new();
    if let Some(longest) = measured.iter().max() {
        let sum = format!("{} {}", total(&measured), before(measured.len()));
        parts.push(match measured.len() {
            1 => sum,
            _ => format!("{sum}, the longest {}", duration(*longest)),
        });
    }
    if !bounded.is_empty() {
        let total = total(&bounded);
        parts.push(format!("at most {total} {}", before(bounded.len())));
    }
    if unknown > 0 {
        parts.push(format!("not shown {}", before(unknown)));
    }
    format!("Time without a leader: {}.", parts.join("; "))
}

fn describe(cause: Option<&str>) -> String {
    let Some(cause) = cause else {
        return "of unknown cause".into();
    };
    let meaning = match cause {
        "leader_disconnected" => "the connection to the leader closed",
        "election_timeout" => "no leader was heard in time",
        "quorum_lost" => "the leader lost the majority, and won again",
        "leadership_offered" => "the leader handed over",
        "campaign_requested" => "the node is the only voter",
        _ => return cause.into(),
    };
    format!("{cause}: {meaning}")
}

impl Outlook {
    pub(super) fn lines(mut self) -> Vec<String> {
        let mut lines = Vec::new();
        if self.wrong.is_empty() {
            lines.push("Still wrong where the logs end: nothing that they show.".into());
        }
        for (heading, items) in [
            ("Still wrong where the logs end:", &mut self.wrong),
            ("Not known to have ended:", &mut self.unknown),
        ] {
            // An item starts with its date and time.
            items.sort();
            if !items.is_empty() {
                lines.push(heading.into());
            }
            lines.extend(items.iter().map(|item| format!("  {item}")));
        }
        lines
    }
}
