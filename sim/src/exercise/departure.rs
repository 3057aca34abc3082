//! Checks that an answer is the exercise with only the allowed changes.
//!
//! It compares everything that determines a run, so a new field of a scenario is fixed unless a goal allows it.

use quorate_base::Micros;
use serde_json::Value;

use super::Exercise;
use crate::scenario::Scenario;
use crate::scenario::action::{Action, Target, TimedAction};

impl Exercise {
    /// Describes the first way in which a scenario differs from this exercise that the goal does not allow. Only its
    /// name may always differ.
    pub fn departure(&self, answer: &Scenario) -> Option<String> {
        let answer = answer.clone().with_jitter_drawn();
        if answer.goal.is_none() {
            return Some("the answer has no goal".into());
        }
        if answer.goal != self.scenario.goal {
            return Some("the answer has another goal than the exercise".into());
        }
        self.changed_setting("", &self.scenario.settings(), &answer.settings())
            .or_else(|| self.changed_action(&answer.actions))
    }

    /// Says why an answer may not add this action at this time, if it may not.
    pub fn refusal(&self, at: Micros, action: &Action<Target>) -> Option<String> {
        let (kind, start) = (action.kind(), self.start());
        if !self.goal().allows(kind) {
            return Some(format!("the exercise does not allow `{kind}`"));
        }
        if at < start {
            return Some(format!(
                "`{kind}` at {at} s comes before the exercise starts, at {start} s"
            ));
        }
        // Naming the leader decides which node `old_leader` stands for, so it could redirect the exercise's action.
        let is_redirected = |own: &TimedAction| own.at > at && own.action.names(Target::OldLeader);
        (action.names(Target::Leader) && self.scenario.actions.iter().any(is_redirected)).then(|| {
            format!("`{kind}` must name its node by ID, because the exercise uses `old_leader` later")
        })
    }

    fn changed_setting(&self, path: &str, own: &Value, other: &Value) -> Option<String> {
        if own == other || self.goal().allows(path) {
            return None;
        }
        match (own, other) {
            (Value::Object(fields), Value::Object(others)) => {
                // Another kind has other fields, whose differences would only confuse.
                let kind = fields.keys().filter(|name| *name == "kind");
                let mut names = kind.chain(fields.keys()).chain(others.keys());
                names.find_map(|name| {
                    self.changed_setting(&format!("{path}/{name}"), &own[name], &other[name])
                })
            }
            (Value::Array(items), Value::Array(others)) if items.len() == others.len() => {
                let mut pairs = items.iter().zip(others).enumerate();
                pairs.find_map(|(at, (own, other))| {
                    self.changed_setting(&format!("{path}/{at}"), own, other)
                })
            }
            (Value::Number(_), Value::Number(_)) | (Value::String(_), Value::String(_)) => Some(
                format!("the exercise does not allow changing `{path}` from {own} to {other}"),
            ),
            _ => Some(format!("the exercise does not allow changing `{path}`")),
        }
    }

    fn changed_action(&self, actions: &[TimedAction]) -> Option<String> {
        let mut own = self.scenario.actions.iter().peekable();
        for timed in actions {
            if own.next_if_eq(&timed).is_some() {
                continue;
            }
            // Actions of one instant run in their order, so the exercise's own must come first.
            if own.peek().is_some_and(|next| next.at <= timed.at) {
                break;
            }
            if let Some(refusal) = self.refusal(timed.at, &timed.action) {
                return Some(refusal);
            }
        }
        let TimedAction { at, action } = own.next()?;
        Some(format!(
            "the exercise's action at {at} s is missing, changed or out of order: {action}"
        ))
    }
}
