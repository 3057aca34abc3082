//! The caption of the subject Scaling: the latest decision, or the latest node that joined or left.

use quorate::Micros;
use quorate_sim::{Lab, MarkKind, Snapshot};

use super::{dated, elections, past_marks};
use crate::format;

/// For this long, the nodes that start or drain because of a decision do not replace its reason.
const READING_TIME: Micros = Micros::from_secs(5);

#[inline(never)]
pub(super) fn caption(lab: &Lab, snapshot: &Snapshot) -> String {
    if let Some(text) = elections::lost_quorum(snapshot) {
        return text;
    }
    let ready = snapshot.scaling.ready as usize;
    let serving = format::count(ready, "node serves", "nodes serve");
    let is_relevant = |kind| {
        use MarkKind::{Action, ScaleIn, ScaleOut, Violation};
        matches!(kind, ScaleOut | ScaleIn | Action | Violation)
    };
    let Some(mark) = past_marks(lab).find(|mark| is_relevant(mark.kind)) else {
        return "The autoscaler watches the load, and has not changed the fleet yet.".into();
    };
    let mut failures = lab.history().failed_decisions().iter().rev();
    let failure = failures.find(|it| it.decided_at <= mark.at);
    if let Some(failure) =
        failure.filter(|it| it.decided_at == mark.at && it.failed_at <= lab.now())
    {
        let at = format::moment(mark.at, lab.end());
        return format!(
            "The decision at {at} was not carried out: {}.",
            failure.reason
        );
    }
    let rows = lab.history().events().rev();
    let change = rows
        .skip_while(|row| row.event > lab.events())
        .take_while(|row| row.at > mark.at + READING_TIME)
        .find_map(|row| Some((row.node.filter(|_| row.kind == "fleet")?, row)));
    match change {
        Some((node, row)) => {
            let at = format::moment(row.at, lab.end());
            format!("{at}: {node} {}. {serving} the load.", row.text)
        }
        None => dated(lab, mark) + ".",
    }
}
