//! The caption of the subject Elections: the latest election or fault, or why the cluster makes no progress.

use quorate::{Micros, NodeId};
use quorate_sim::{Action, Lab, Mark, MarkKind, OutageCause, ProcessState, Snapshot};

use super::{dated, nodes_are, past_marks};
use crate::format;

/// By this time after asking, a node has learned whether it could win an election.
const ANSWERED: Micros = Micros::from_millis(60);

pub(super) fn caption(lab: &Lab, snapshot: &Snapshot) -> String {
    // A lack of progress leaves no mark, so it is checked first.
    if let Some(text) = lost_quorum(snapshot).or_else(|| outage(lab)) {
        return text;
    }
    let is_relevant = |mark: &&Mark| {
        use MarkKind::{Action, Election, SplitVote, Violation};
        matches!(mark.kind, Election | SplitVote | Action | Violation)
    };
    let Some(mark) = past_marks(lab).find(is_relevant) else {
        return "Waiting for the first election.".into();
    };
    let outcome = refused_campaign(lab, mark).unwrap_or_default();
    format!("{}{outcome}.", dated(lab, mark))
}

/// Says so if no majority of the voters is running and connected.
pub(super) fn lost_quorum(snapshot: &Snapshot) -> Option<String> {
    let voters = &snapshot.log.voters;
    let needed = voters.len() / 2 + 1;
    let nodes = snapshot.nodes.iter();
    let down: Vec<NodeId> = nodes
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
        "The quorum is lost: it takes {needed} of {voters}, and {reason}."
    ))
}

/// Any other reason why the cluster makes no progress.
fn outage(lab: &Lab) -> Option<String> {
    let outage = lab.world().outage()?;
    // The first election takes its time, and a quorum that has just returned needs one too.
    let is_expected = matches!(
        outage.cause,
        Some(OutageCause::ShortRun { .. } | OutageCause::NoMajority { .. })
    );
    (!is_expected).then(|| format::sentence(&outage.to_string()) + ".")
}

/// Why a requested election came to nothing.
fn refused_campaign(lab: &Lab, mark: &Mark) -> Option<String> {
    let leader = lab.world().leader()?;
    let node = mark.node.filter(|node| *node != leader)?;
    let is_over = lab.now().since(mark.at) > ANSWERED;
    let was_asked = mark.text == Action::Campaign { node }.to_string();
    (was_asked && is_over)
        .then(|| format!(", but stays a follower: the others still hear from {leader}"))
}
