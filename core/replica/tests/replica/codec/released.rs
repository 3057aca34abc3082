//! Messages and changes that version 0.7.0 wrote. Never edit them.

use std::assert_matches;

use quorate_base::NodeId;
use quorate_base::codec::Reader;
use quorate_crdt::{ApplyError, Epoch, FullState, ReplicaId, Store};
use quorate_replica::{Change, Signal, SyncMessage};

/// A partial state, as a message and as a change.
const PARTIAL: &[u8] = include_bytes!("fixtures/partial.message");
const PARTIAL_CHANGE: &[u8] = include_bytes!("fixtures/partial.change");

fn id(node: u64) -> ReplicaId {
    ReplicaId::first(NodeId(node))
}

fn from_hex(text: &str) -> Vec<u8> {
    let byte = |at| u8::from_str_radix(&text[at..at + 2], 16).unwrap();
    (0..text.len()).step_by(2).map(byte).collect()
}

#[test]
fn signals_have_the_released_bytes() {
    for (signal, hex) in [
        (
            Signal::Ping { round: 2 },
            "51520b01010051527369676e6c3002000000000000009316fee7",
        ),
        (
            Signal::Pong { round: 2 },
            "51520b01010051527369676e6c3102000000000000000a1f5e3e",
        ),
        (
            Signal::Offer { events: 2 },
            "51520b01010051527369676e6c3202000000000000008bd4c8b1",
        ),
        (
            Signal::Accept,
            "51520b01010051527369676e6c330000000000000000fd52603e",
        ),
        (
            Signal::Done,
            "51520b01010051527369676e6c3400000000000000007c06d5c5",
        ),
    ] {
        let message = SyncMessage::Signal {
            epoch: Epoch(0),
            signal,
        };
        assert_eq!(message.encode(), from_hex(hex), "{signal:?}");
        assert_eq!(SyncMessage::decode(&from_hex(hex)), Ok(message));
    }
}

#[test]
fn a_partial_state_has_the_released_bytes() {
    let Ok(SyncMessage::Partial(partial)) = SyncMessage::decode(PARTIAL) else {
        panic!("it is not read as a partial state");
    };
    assert_eq!((partial.sender(), partial.live().len()), (id(0), 1));
    assert_eq!(SyncMessage::Partial(partial.clone()).encode(), PARTIAL);
    let change = Change::Partial(partial);
    assert_eq!(change.encode(), PARTIAL_CHANGE);
    assert_eq!(Change::decode(PARTIAL_CHANGE), Ok(change));
}

#[test]
fn a_partial_state_with_a_malformed_marker_removes_nothing() {
    // The embedded frame follows the message's header and type.
    let frame = Reader::new(&PARTIAL[5..]).bytes().unwrap();
    let mut state = FullState::decode(frame).unwrap();
    state.live.last_mut().unwrap().payload = [1].into();
    let message = SyncMessage::Full(state.clone());
    assert_eq!(SyncMessage::decode(&message.encode()), Ok(message));
    let refused = Store::new(id(1)).apply_full(&state);
    assert_matches!(refused, Err(ApplyError::OutsideContext { .. }));
}
