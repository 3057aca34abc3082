//! The headline of the subject Scaling: the decision on the card, and the one number that caused it.

use quorate::Micros;
use quorate_sim::{Lab, Snapshot};

use super::{elections, event, fault_since};
use crate::format;
use crate::protocol::scaling::{DecisionMark, DecisionWords, Status};

/// For this long, a fault replaces the decision before it.
const READING_TIME: Micros = Micros::from_secs(20);

pub(super) fn caption(lab: &Lab, snapshot: &Snapshot, decision: Option<&DecisionWords>) -> String {
    if let Some(text) = elections::lost_quorum(snapshot) {
        return text;
    }
    let fault = fault_since(lab, decision.map(|it| it.mark.at));
    if let Some(mark) = fault.filter(|mark| lab.now().since(mark.at) < READING_TIME) {
        let ready = snapshot.scaling.ready as usize;
        let serving = format::count(ready, "node serves", "nodes serve");
        return format!("{}.\n{serving} the load.", format::sentence(&event(mark)));
    }
    let Some(decision) = decision else {
        return "The autoscaler has made no decision yet.\nIt evaluates the load at regular intervals.".into();
    };
    let DecisionMark {
        current, target, ..
    } = decision.mark;
    let nodes = format::count(target as usize, "node", "nodes");
    let (verb, past) = if target > current {
        ("grow", "grew")
    } else {
        ("shrink", "shrank")
    };
    let (change, cause) = (format!("from {current} to {nodes}"), &decision.cause);
    match decision.status {
        Status::NoChange => format!("The fleet stays at {nodes}.\n{cause}"),
        Status::Proposed | Status::InProgress => format!("The fleet {verb}s {change}.\n{cause}"),
        Status::Completed => format!("The fleet {past} {change}.\n{cause}"),
        Status::NotCarriedOut => {
            format!("The fleet did not {verb} {change}.\n{}", decision.outcome)
        }
    }
}
