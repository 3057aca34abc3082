//! The events of an autoscaling `Controller`. Only those with a decision have a time of their own.

use std::collections::BTreeSet;

use serde_json::Value;

use super::event::{SECOND, Time};
use super::json::{self, Record};
use super::summary::Outlook;
use super::timeline::{Line, Precision};

/// An earlier time, before 2001, is from a clock that does not count from 1970.
const EARLIEST: Time = 1_000_000_000 * SECOND;

/// The controller's events in one file.
#[derive(Debug, Default)]
pub(super) struct Orders {
    steps: Vec<Step>,
    latest: Option<Time>,
    /// The time and the message of the last evaluation.
    evaluation: Option<(Time, String)>,
}

/// The start or the result of an order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Step {
    at: Time,
    precision: Precision,
    /// The order's term and number.
    order: (Option<u64>, Option<u64>),
    state: State,
    message: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Started,
    Failed,
    /// It was completed, or something newer took its place.
    Finished,
}

pub(super) fn is_event(fields: &Value) -> bool {
    match fields["event"].as_str() {
        Some("evaluated") => fields["decision"]["at_micros"].is_number(),
        _ => fields["order"]["term"].is_number() && fields["order"]["number"].is_number(),
    }
}

impl Orders {
    pub(super) fn add(&mut self, Record { fields, logged_at }: &Record) {
        let decided_at = json::micros(&fields["decision"]["at_micros"]);
        let own = decided_at.filter(|at| *at >= EARLIEST);
        let (at, precision) = match (own.or(*logged_at).or(decided_at), self.latest) {
            (Some(at), _) => (at, Precision::Exact),
            (None, Some(latest)) => (latest, Precision::NotBefore),
            (None, None) => (0, Precision::Unknown),
        };
        if precision == Precision::Exact {
            self.latest = Some(at);
        }
        let kind = fields["event"].as_str().unwrap_or_default();
        let mut message = fields["message"].as_str().unwrap_or(kind).to_owned();
        if kind == "evaluated" {
            self.evaluation = decided_at.map(|at| (at, message));
            return;
        }
        if let Some((evaluated_at, reason)) = &self.evaluation
            && decided_at == Some(*evaluated_at)
        {
            message = format!("{message} ({reason})");
        }
        let state = match fields["failure"]["failure"].as_str() {
            Some("executor" | "drain_timed_out") => State::Failed,
            _ if kind.ends_with("_started") => State::Started,
            _ => State::Finished,
        };
        let order = &fields["order"];
        let mut step = Step {
            at,
            precision,
            order: (order["term"].as_u64(), order["number"].as_u64()),
            state,
            message,
        };
        // A logger may round its time down, which would put a result before its start.
        if let Some(start) = self.steps.last()
            && start.order == step.order
            && start.state == State::Started
            && state != State::Started
        {
            step.at = step.at.max(start.at);
        }
        self.steps.push(step);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty() && self.evaluation.is_none()
    }
}

/// Returns a line for each step, and tells `outlook` if the last order has not succeeded.
pub(super) fn lines(files: Vec<Orders>, outlook: &mut Outlook) -> Vec<Line> {
    let steps: BTreeSet<_> = files.into_iter().flat_map(|file| file.steps).collect();
    let last = (steps.iter()).max_by_key(|step| (step.at, step.order, step.state));
    if let Some(Step { state, message, .. }) = last {
        match state {
            State::Failed => {
                let text = format!("The controller's last order failed: {message}");
                outlook.wrong.push(text);
            }
            State::Started => {
                let text = format!("The controller's last order has no result: {message}");
                outlook.unknown.push(text);
            }
            State::Finished => {}
        }
    }
    let mut steps = Vec::from_iter(steps);
    steps.sort_by_key(|step| (step.at, step.order, step.state));
    let line = |step: Step| Line {
        precision: step.precision,
        ..Line::new(step.at, 0, format!("Controller: {}", step.message))
    };
    steps.into_iter().map(line).collect()
}
