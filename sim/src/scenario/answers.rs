//! The recorded answers of a user's scaling rule, which let a scenario repeat the rule's run without its code.
//!
//! Answers are actions of the scenario, but not events of the run: the leader looks up the latest one when it
//! evaluates. Recording one therefore changes neither the order of events nor the digest.

use quorate_base::Micros;
use serde_json::Value;

use super::Scenario;
use super::action::{Action, TimedAction};

/// The fields that determine what a rule is asked. The name and the length of the run are not among them.
const CHECKED: [&str; 14] = [
    "seed",
    "voters",
    "raft",
    "network",
    "regions",
    "disk",
    "clocks",
    "faults",
    "sets",
    "workload",
    "service",
    "load",
    "autoscale",
    "actions",
];

/// Whether the recorded answers of a scenario are those that its rule would give.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answers {
    /// The scenario has no answers.
    Missing,
    /// They apply before this time, at which the recording ends.
    Until(Micros),
    /// The scenario has changed since they were recorded, so the rule might answer differently.
    Outdated,
}

impl Scenario {
    /// Returns the scenario with a user's rule in place of its strategy. The guards and the interval stay.
    #[must_use]
    pub fn for_rule(mut self) -> Self {
        self.autoscale = self.autoscale.for_rule();
        self.actions.retain(|timed| !timed.action.is_answer());
        self
    }

    /// Returns the scenario with its recording of answers ended just after `now`.
    #[must_use]
    pub fn with_answers_ended(mut self, now: Micros) -> Self {
        let end = Action::EndAnswers {
            checksum: self.checksum(),
        };
        let at = now + Micros(1);
        let index = drop_answers_from(&mut self.actions, at);
        self.actions.insert(index, TimedAction::new(at, end));
        self
    }

    /// Returns whether the recorded answers apply to this scenario. Answers without an end are taken on trust.
    pub fn answers(&self) -> Answers {
        let Some(last) = self.actions.iter().rfind(|timed| timed.action.is_answer()) else {
            return Answers::Missing;
        };
        match last.action {
            Action::EndAnswers { checksum } if checksum == self.checksum() => {
                Answers::Until(last.at)
            }
            Action::EndAnswers { .. } => Answers::Outdated,
            _ => Answers::Until(Micros::MAX),
        }
    }

    /// Returns a warning if the policy needs a rule, and the recorded answers do not describe it up to `until`.
    pub fn answers_warning(&self, until: Micros) -> Option<String> {
        if !self.autoscale.needs_rule() {
            return None;
        }
        let problem = match self.answers() {
            Answers::Until(end) if until < end => return None,
            Answers::Until(end) => {
                let end = end.since(Micros(1));
                format!("the recorded answers end at {end} s, so the rule makes no later decision")
            }
            Answers::Outdated => {
                "the recorded answers no longer apply, because they are from a different run".into()
            }
            Answers::Missing => {
                "there are no recorded answers, so the rule makes no decision".into()
            }
        };
        Some(format!(
            "{problem}; to record this run, pass the rule to Simulation.scaleWith"
        ))
    }

    /// Hashes the settings and the other actions with FNV-1a. It leaves out defaults, so that a setting which a later
    /// version adds does not outdate stored answers.
    fn checksum(&self) -> u32 {
        let short = self.clone().for_rule().to_short_json();
        let tree: Value = serde_json::from_str(&short).expect("a scenario's JSON can be read");
        let text = CHECKED.map(|name| tree[name].to_string()).concat();
        text.bytes().fold(0x811c_9dc5, |hash, byte| {
            (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
        })
    }
}

/// Returns the answer that is in effect at `now`. `actions` must be sorted by time.
pub(crate) fn answer_at(actions: &[TimedAction], now: Micros) -> Option<u32> {
    let past = &actions[..actions.partition_point(|timed| timed.at <= now)];
    match past.iter().rfind(|timed| timed.action.is_answer())?.action {
        Action::Answer { nodes } => nodes,
        _ => None,
    }
}

/// Records a rule's answer, if it differs from the last one. It supersedes the answers from `now` on.
pub(crate) fn record_answer(actions: &mut Vec<TimedAction>, now: Micros, nodes: Option<u32>) {
    let index = drop_answers_from(actions, now);
    if answer_at(actions, now) != nodes {
        actions.insert(index, TimedAction::new(now, Action::Answer { nodes }));
    }
}

/// Removes the answers at or after `from`, and returns the index for a new one at that time.
fn drop_answers_from(actions: &mut Vec<TimedAction>, from: Micros) -> usize {
    let later = actions.split_off(actions.partition_point(|timed| timed.at < from));
    actions.extend(later.into_iter().filter(|timed| !timed.action.is_answer()));
    actions.partition_point(|timed| timed.at <= from)
}
