//! Keystrokes that refer to a neighbouring character, on a connection between two peers.

use quorate::crdt::Dot;
use quorate::crdt::sync::{LinkOptions, Role, SyncedDoc};

use super::messages::{copy, kinds};
use super::peers::{Steps, Wire};
use super::text::read;
use super::{test, *};

/// A text whose middle, at index 40, is 20 steps deep.
fn nested() -> SyncedDoc {
    let mut doc = SyncedDoc::new(1);
    (0..20).for_each(|turn| doc.splice(2 * turn, 0, "(<]"));
    doc
}

fn connect(left: &mut SyncedDoc, right: &mut SyncedDoc, options: [LinkOptions; 2]) -> Wire {
    let wire = Wire::new(left, right, options);
    wire.run(left, right).unwrap();
    wire
}

const PEERS: [LinkOptions; 2] = [LinkOptions::new(Role::Peer); 2];

#[test]
fn a_keystroke_is_short_however_deep_its_position() {
    let (mut writer, mut reader, mut random) = (nested(), SyncedDoc::new(2), Random::new(1));
    let wire = connect(&mut writer, &mut reader, PEERS);
    let mut bytes = Vec::new();
    for turn in 0..300 {
        writer.splice(35 + random.index(10), 0, "x");
        let messages = wire.run(&mut writer, &mut reader).unwrap();
        assert_eq!(kinds(&messages), "stream");
        assert!(turn == 0 || messages[0].len() <= 23, "{messages:?}");
        bytes.extend(messages.concat());
    }
    // Change this only for a shorter encoding that released versions can decode.
    assert_eq!(quorate::codec::hash(&bytes), 17_801_625_557_277_985_880);
    assert_eq!(read(&reader), read(&writer));
    assert_eq!(reader.version(), writer.version());
}

#[test]
fn a_paste_is_in_the_stream_too() {
    let (mut writer, mut reader) = (nested(), SyncedDoc::new(2));
    let wire = connect(&mut writer, &mut reader, PEERS);
    writer.splice(40, 2, &"é".repeat(400));
    assert_eq!(
        kinds(&wire.run(&mut writer, &mut reader).unwrap()),
        "stream"
    );
    assert_eq!(reader.version(), writer.version());
}

#[test]
fn a_keystroke_beside_deleted_characters_arrives_with_a_sync() {
    let (mut writer, mut reader) = (nested(), SyncedDoc::new(2));
    let wire = connect(&mut writer, &mut reader, PEERS);
    for _ in 0..5 {
        reader.splice(39, 2, "");
        reader.prune_all();
        writer.splice(40, 0, "x");
        assert!(kinds(&wire.run(&mut writer, &mut reader).unwrap()).contains("hello"));
        assert_eq!(reader.version(), writer.version());
        writer.splice(39, 0, "y");
        // Such misses are not failures of the transport, which would end the stream encoding.
        assert_eq!(
            kinds(&wire.run(&mut writer, &mut reader).unwrap()),
            "stream"
        );
    }
}

#[test]
fn a_server_does_not_ask_a_reader_for_the_characters_that_it_ignored() {
    let (mut server, mut client) = (nested(), SyncedDoc::new(2));
    let mut options = [Role::Client, Role::Server].map(LinkOptions::new);
    options[1].is_read_only = true;
    let wire = connect(&mut client, &mut server, options);
    for index in 40..45 {
        client.splice(index, 0, "x");
        assert_eq!(
            kinds(&wire.run(&mut client, &mut server).unwrap()),
            "stream"
        );
    }
    assert!(!read(&server).contains('x'));
}

#[test]
fn a_neighbour_under_a_reused_id_does_not_misplace_a_keystroke() {
    let mut original = nested();
    let last: Dot = original.hand_over().unwrap();
    let [mut left, mut right] = [2, 3].map(|seed| copy(&original, seed));
    let wire = connect(&mut left, &mut right, PEERS);
    assert!(left.take_over(last) && right.take_over(last));
    left.splice(40, 0, "L");
    right.splice(20, 0, "R");
    // Both first updates are lost, and the next sync request restarts the stream.
    assert!(left.next_message(wire.left).is_some() && right.next_message(wire.right).is_some());
    let mut other = SyncedDoc::new(4);
    let third = connect(&mut left, &mut other, PEERS);
    left.splice(41, 0, "l");
    let message = left.next_message(third.left).unwrap();
    right.receive(Micros(1), wire.right, &message).unwrap();
    assert!(!read(&right).contains('l'));
    assert!(kinds(&wire.run(&mut left, &mut right).unwrap()).contains("hello"));
    assert_eq!(read(&left), read(&right));
    assert!(read(&right).contains("Ll") && read(&right).contains('R'));
}
