//! Checks that an answer is the exercise with only the allowed changes.
//!
//! It compares everything that determines a run, so a new field of a scenario is fixed unless a goal allows it.

use quorate_autoscale::Strategy;
use quorate_base::Micros;
use serde_json::Value;

use super::Exercise;
use super::settings::{POLICY, RANGES, SLIDERS, STARTUP, default_policy, slider_path};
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
        let settings = answer.settings();
        self.changed_setting("", &self.settings, &settings)
            .filter(|_| !self.is_choice_of_policy(&answer, &settings))
            .or_else(|| self.value_out_of_range(&answer, &settings))
            .or_else(|| self.changed_action(&answer))
    }

    /// Says why an answer may not add this action at this time, if it may not.
    pub fn refusal(&self, at: Micros, action: &Action<Target>) -> Option<String> {
        let (kind, start) = (action.kind(), self.start());
        if !self.allows(kind) {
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

    /// Gives an answer's copies of the exercise's election timers the lengths that fit its election timeout.
    pub fn scale_timers(&self, answer: &mut Scenario) {
        let is_timer = |timed: &TimedAction| matches!(timed.action, Action::ElectionTimeout { .. });
        let timers = self.scenario.actions.iter().filter(|timed| is_timer(timed));
        let scaled: Vec<_> = timers.map(|timed| self.scaled(timed, answer)).collect();
        let copies = answer.actions.iter_mut().filter(|timed| is_timer(timed));
        for (copy, timer) in copies.zip(scaled) {
            *copy = timer;
        }
    }

    /// Returns an action of the exercise as an answer must have it.
    ///
    /// A scripted timer is valid only from one election timeout to two. So it grows and shrinks with the timeout, which
    /// also keeps the order in which the nodes time out.
    fn scaled(&self, own: &TimedAction, answer: &Scenario) -> TimedAction {
        let mut timed = own.clone();
        if let Action::ElectionTimeout { timeout, .. } = &mut timed.action {
            let (old, new) = (&self.scenario.raft, &answer.raft);
            let product = u128::from(timeout.0) * u128::from(new.election_timeout.0);
            let length = product / u128::from(old.election_timeout.0);
            *timeout = Micros(u64::try_from(length).unwrap_or(u64::MAX));
        }
        timed
    }

    /// Returns whether the answer may choose its policy, and has only allowed changes apart from that choice.
    fn is_choice_of_policy(&self, answer: &Scenario, settings: &Value) -> bool {
        let (strategy, mut chosen) = (answer.autoscale.strategy(), self.scenario.clone());
        // The policy is told the time to boot when it is chosen, and the answer may have changed that before and after.
        if let Strategy::Quorate(quorate) = strategy
            && let start_up = quorate.settings().start_up
            && self.allows(STARTUP)
            && self
                .range(STARTUP)
                .is_some_and(|it| it.contains(start_up.0))
        {
            chosen.service.startup = start_up;
        }
        let Some(policy) = default_policy(strategy.kind(), &chosen) else {
            return false;
        };
        // A policy without a slider may have a setting at the path of another policy's slider.
        let is_tunable = slider_path(answer).is_some() || self.allows("/autoscale/strategy");
        let is_default = policy.strategy() == strategy;
        chosen.autoscale = policy;
        self.allows(POLICY)
            && (is_tunable || is_default)
            && (self.changed_setting("", &chosen.settings(), settings)).is_none()
    }

    fn value_out_of_range(&self, answer: &Scenario, settings: &Value) -> Option<String> {
        let applies = |path: &&str| !SLIDERS.contains(path) || slider_path(answer) == Some(*path);
        let paths = RANGES.into_iter().map(|(path, _)| path);
        paths.filter(applies).find_map(|path| {
            let (range, value) = (self.range(path)?, settings.pointer(path)?.as_u64()?);
            let (least, most) = (range.least, range.most);
            (!range.contains(value)).then(|| {
                format!("the exercise allows `{path}` only from {least} to {most}, not {value}")
            })
        })
    }

    fn changed_setting(&self, path: &str, own: &Value, other: &Value) -> Option<String> {
        if own == other || self.allows(path) {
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

    fn changed_action(&self, answer: &Scenario) -> Option<String> {
        let own = self.scenario.actions.iter();
        let own: Vec<_> = own.map(|timed| self.scaled(timed, answer)).collect();
        let mut own = own.iter().peekable();
        for timed in &answer.actions {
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
