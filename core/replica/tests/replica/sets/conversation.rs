//! How much two replicas say to each other until both have everything. What they say is right either
//! way; a message that begets two would fill the network before they are done.

use quorate_base::Micros;
use quorate_replica::{Digest, Envelope, Input, ReplicaConfig, SyncMessage};

use crate::hosts::{Group, add, config, id};

const EVENTS: usize = 40;
const ENDLESS: usize = 10_000;

/// Two replicas that each made what the other lacks, with one event per delta.
fn apart() -> Group {
    let config = ReplicaConfig {
        batch_events: 1,
        ..config("")
    };
    let mut group = Group::new("AB", &config);
    for number in 0..EVENTS {
        for letter in ['A', 'B'] {
            let name = format!("of {letter}: {number}");
            group.give(id(letter), add(&name)).unwrap();
        }
    }
    group.network.clear();
    // A restart forgets that the lost pushes were in flight.
    group.restart(id('A'));
    group.restart(id('B'));
    group
}

/// The first tells the second what it has, once.
fn greet(group: &mut Group) {
    let message = SyncMessage::Digest(digest(group, 'A'));
    let to = id('B');
    group.network.push((id('A'), Envelope { to, message }));
}

fn digest(group: &mut Group, letter: char) -> Digest {
    Digest::of(group.host(letter).replica.store())
}

/// Delivers in the order of sending, every so manieth message twice, until nothing more is said. Returns
/// how many there were.
fn listen(group: &mut Group, doubles_each: usize) -> usize {
    let mut heard = 0;
    while !group.network.is_empty() {
        let (from, envelope) = group.network.remove(0);
        heard += 1;
        assert!(heard < ENDLESS, "they never stop");
        if heard.is_multiple_of(doubles_each) {
            group.receive(from, envelope.clone());
        }
        group.receive(from, envelope);
    }
    heard
}

/// What the first answers when the second says what it has on its disk.
fn answers(group: &mut Group) -> usize {
    group.network.clear();
    let second = &group.host('B').replica;
    let message = SyncMessage::Ack {
        epoch: second.store().epoch(),
        durable: second.durable().clone(),
    };
    let from = second.id();
    let question = Input::Receive { from, message };
    group.give(id('A'), question).unwrap();
    group.network.len()
}

fn is_settled(group: &mut Group) -> bool {
    digest(group, 'A') == digest(group, 'B')
}

#[test]
fn both_are_told_everything_in_three_messages_a_batch() {
    let mut group = apart();
    greet(&mut group);
    let heard = listen(&mut group, ENDLESS);
    assert!(is_settled(&mut group));
    let batches = 2 * EVENTS;
    assert!(heard <= 3 * batches + 4, "{heard} messages");
}

#[test]
fn a_slow_disk_is_waited_for_in_silence() {
    let mut group = apart();
    for letter in ['A', 'B'] {
        group.host(letter).is_disk_slow = true;
    }
    greet(&mut group);
    let heard = listen(&mut group, ENDLESS);
    assert!(heard <= 6, "{heard} messages");
    for letter in ['A', 'B'] {
        group.host(letter).is_disk_slow = false;
        group.write(id(letter));
    }
    listen(&mut group, ENDLESS);
    assert!(is_settled(&mut group));
}

#[test]
fn messages_that_come_twice_do_not_start_a_second_conversation() {
    let mut group = apart();
    greet(&mut group);
    let heard = listen(&mut group, 5);
    assert!(is_settled(&mut group));
    let batches = 2 * EVENTS;
    assert!(heard <= 4 * batches, "{heard} messages");
}

#[test]
fn a_lost_answer_comes_again_after_a_probe() {
    let mut group = apart();
    assert_eq!(answers(&mut group), 2, "what it has, and what it lacks");
    assert_eq!(answers(&mut group), 0, "it was said");
    group.now = group.now + Micros::from_secs(1);
    group.give(id('A'), Input::Tick).unwrap();
    assert_eq!(answers(&mut group), 1, "the delta may still be in flight");
    group.rounds(1);
    assert!(is_settled(&mut group));
}
