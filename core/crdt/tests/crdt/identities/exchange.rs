//! Two replicas in touch with each other, and what a program does when it hears of a clash.

use quorate_base::{Micros, NodeId};
use quorate_crdt::{Answer, AnswerError, ApplyError, Greeting, ReplicaId, Replicated, Update};

/// Tells `to` what it lacks, over the wire.
pub(crate) fn tell<T: Replicated>(from: &mut T, to: &mut T) -> Result<(), AnswerError> {
    let greeting = Greeting::decode(&to.greeting().encode()).unwrap();
    assert_eq!(greeting, to.greeting());
    let bytes = from.answer_bytes(&greeting);
    let Some(answer) = from.answer(&greeting) else {
        assert_eq!(bytes, None);
        return Ok(());
    };
    let bytes = bytes.expect("there is an answer");
    assert_eq!(bytes.bytes, answer.encode());
    assert_eq!(bytes.is_full, matches!(answer.update, Update::Full(_)));
    let received = Answer::decode(&answer.encode()).unwrap();
    assert_eq!(received, answer);
    to.accept(&received).map(drop)
}

/// Tells each what it lacks, both ways.
pub(crate) fn sync<T: Replicated>(a: &mut T, b: &mut T) -> Result<(), AnswerError> {
    tell(a, b)?;
    tell(b, a)
}

/// Whether the error says that an id was used twice.
pub(crate) fn is_reuse(error: &AnswerError) -> bool {
    matches!(
        error,
        AnswerError::Clash { .. } | AnswerError::Refused(ApplyError::OwnEventsAhead { .. })
    )
}

/// A fresh id on node 1, the same for the same number.
pub(crate) fn fresh(number: u64) -> ReplicaId {
    ReplicaId::fresh(NodeId(1), (number + 1).to_le_bytes())
}

/// Exchanges both ways until both are quiet. Where an id was used twice, the one whose events others have under its
/// id goes on under another one, and otherwise the first. Says whether that was so.
pub(crate) fn settle<T: Replicated>(
    edge: &mut T,
    hub: &mut T,
    now: Micros,
    spare: ReplicaId,
) -> bool {
    for clashes in 0..3 {
        let results = [tell(edge, hub), tell(hub, edge)];
        for error in results.iter().filter_map(|result| result.as_ref().err()) {
            assert!(is_reuse(error), "{error}");
        }
        let spare = ReplicaId {
            incarnation: spare.incarnation + (clashes << 30),
            ..spare
        };
        if hub.store().is_superseded() {
            hub.reconcile(now, spare, &edge.full_state()).unwrap();
        } else if results != [Ok(()), Ok(())] {
            edge.reconcile(now, spare, &hub.full_state()).unwrap();
        } else {
            return clashes > 0;
        }
    }
    panic!("it does not settle");
}
