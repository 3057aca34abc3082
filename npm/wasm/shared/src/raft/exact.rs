//! Numbers beyond 2^53 − 1, which have no exact form in JavaScript.
//!
//! If one was found when an answer is written, the step would be done and its effects lost. So all that can
//! enter a member is looked through at the door. Every index counts on from one of these.

use quorate_base::NodeId;
use quorate_raft::{Body, EntryKind, Membership, MembershipChange, Message, Restored, Snapshot};

use crate::argument::MAX_SAFE_INTEGER;
use crate::error::{Code, QuorateError};

/// Refuses a message that would bring a number in.
pub fn check_message(message: &Message) -> Result<(), QuorateError> {
    check([message.from.0, message.term])?;
    match &message.body {
        Body::Snapshot { snapshot, .. } => check_snapshot(snapshot),
        Body::Append { entries, .. } => entries
            .iter()
            .try_for_each(|entry| check_entry(entry.kind(), entry.payload())),
        Body::Propose { kind, payload } => check_entry(*kind, payload),
        _ => Ok(()),
    }
}

/// Refuses a disk that has such a number.
pub fn check_restored(restored: &Restored) -> Result<(), QuorateError> {
    let hard_state = restored.hard_state;
    let vote = hard_state.vote.map_or(0, |vote| vote.0);
    check([hard_state.term, vote, restored.boundary.index])?;
    check_snapshot(&restored.snapshot)?;
    for entry in &restored.entries {
        check([entry.term()])?;
        check_entry(entry.kind(), entry.payload())?;
    }
    Ok(())
}

fn check_snapshot(snapshot: &Snapshot) -> Result<(), QuorateError> {
    let membership: &Membership = &snapshot.membership;
    check([snapshot.position.index, snapshot.position.term])?;
    check(membership.members().into_iter().map(|NodeId(node)| node))
}

/// A change that cannot be read is for the kernel to refuse.
fn check_entry(kind: EntryKind, payload: &[u8]) -> Result<(), QuorateError> {
    match kind {
        EntryKind::Membership => MembershipChange::decode(payload).map_or(Ok(()), |change| {
            check(change.changes.iter().map(|change| change.node().0))
        }),
        EntryKind::NoOp | EntryKind::Command => Ok(()),
    }
}

fn check(numbers: impl IntoIterator<Item = u64>) -> Result<(), QuorateError> {
    match numbers
        .into_iter()
        .find(|number| *number > MAX_SAFE_INTEGER)
    {
        None => Ok(()),
        Some(number) => {
            let what = format!("{number} exceeds the largest safe integer, {MAX_SAFE_INTEGER}");
            Err(QuorateError::new(Code::NumberTooLarge, what))
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;
    use quorate_raft::{Body, MemberChange, MembershipChange, Message};
    use quorate_raft::{Boundary, EntryKind, Membership, Snapshot, SnapshotContent};

    use super::check_message;
    use crate::argument::MAX_SAFE_INTEGER;

    fn is_exact(from: u64, term: u64, body: Body) -> bool {
        let (from, to) = (NodeId(from), NodeId(1));
        let message = Message {
            from,
            to,
            term,
            body,
        };
        check_message(&message).is_ok()
    }

    #[test]
    fn what_would_bring_in_a_number_beyond_the_exact_ones_is_refused() {
        let beyond = MAX_SAFE_INTEGER + 1;
        let offer = |index, member| Body::Snapshot {
            snapshot: Snapshot {
                position: Boundary {
                    index,
                    ..Boundary::default()
                },
                membership: Membership::of_voters([NodeId(member)]).expect("one voter"),
            }
            .into(),
            content: SnapshotContent::State,
        };
        let change = |node| Body::Propose {
            kind: EntryKind::Membership,
            payload: MembershipChange::one(MemberChange::AddVoter(NodeId(node))).encode(),
        };
        assert!(is_exact(
            MAX_SAFE_INTEGER,
            MAX_SAFE_INTEGER,
            Body::TimeoutNow
        ));
        assert!(is_exact(2, 1, offer(MAX_SAFE_INTEGER, MAX_SAFE_INTEGER)));
        assert!(is_exact(2, 1, change(MAX_SAFE_INTEGER)));
        assert!(!is_exact(beyond, 1, Body::TimeoutNow));
        assert!(!is_exact(2, beyond, Body::TimeoutNow));
        assert!(!is_exact(2, 1, offer(beyond, 2)));
        assert!(!is_exact(2, 1, offer(1, beyond)));
        assert!(!is_exact(2, 1, change(beyond)));
    }
}
