//! What a reader may see while a large delta arrives in parts: what the setting `batch_events` says of it.

use quorate_replica::{Envelope, ReplicaConfig, SyncMessage};

use crate::hosts::{Group, add, config, id, remove};

/// The second gets all that the first has, in one delta.
fn tell_all(group: &mut Group, from: char, to: char) {
    let known = group.host(to).replica.store().context().clone();
    let delta = group.host(from).replica.store().delta_since(&known);
    let message = SyncMessage::Delta(delta.unwrap());
    let to = id(to);
    group.receive(id(from), Envelope { to, message });
}

/// A, the admin, removes a member, and B, the author, has seen that and posts. Returns what C shows,
/// message by message, while it gets all of it from the author.
fn shown_by_the_third(batch_events: usize) -> Vec<Vec<String>> {
    let config = ReplicaConfig {
        batch_events,
        ..config("")
    };
    let mut group = Group::new("ABC", &config);
    group.give(id('A'), add("member")).unwrap();
    tell_all(&mut group, 'A', 'C');
    for number in 0..30 {
        group.give(id('A'), add(&format!("{number}"))).unwrap();
    }
    group.give(id('A'), remove("member")).unwrap();
    tell_all(&mut group, 'A', 'B');
    group.give(id('B'), add("post")).unwrap();
    // A restart forgets that the lost pushes were in flight.
    group.restart(id('B'));

    let mut shows = vec![group.elements('C')];
    let third = &group.host('C').replica;
    let (epoch, durable) = (third.store().epoch(), third.durable().clone());
    let (to, message) = (id('B'), SyncMessage::Ack { epoch, durable });
    group.network = vec![(id('C'), Envelope { to, message })];
    while let Some((from, envelope)) = group.network.pop() {
        let to = envelope.to;
        if from != id('A') && to != id('A') {
            group.receive(from, envelope);
            if to == id('C') {
                shows.push(group.elements('C'));
            }
        }
    }
    let [author, third] = ['B', 'C'].map(|at| group.hosts[&id(at)].replica.store().context());
    assert_eq!(third, author);
    shows
}

fn has(shown: &[String], name: &str) -> bool {
    shown.iter().any(|element| element == name)
}

#[test]
fn a_delta_that_is_not_cut_brings_no_effect_before_its_cause() {
    let shows = shown_by_the_third(usize::MAX);
    assert_eq!(shows.len(), 2);
    assert!(has(&shows[0], "member") && !has(&shows[0], "post"));
    assert!(has(&shows[1], "post") && !has(&shows[1], "member"));
}

/// In parts the post may come first. The events of one replica keep their order all the same.
#[test]
fn between_two_parts_each_replica_is_in_order_and_not_all_of_them_together() {
    let shows = shown_by_the_third(8);
    assert!(shows.len() > 3, "{shows:?}");
    let both = |shown: &Vec<String>| has(shown, "post") && has(shown, "member");
    assert!(
        shows.iter().any(both),
        "the setting says too little of its parts"
    );
    for shown in &shows {
        let count = (0..30).take_while(|number| has(shown, &format!("{number}")));
        let count = count.count();
        assert!((count..30).all(|number| !has(shown, &format!("{number}"))));
        assert!(count == 30 || has(shown, "member"), "its removal came last");
    }
    let last = shows.last().unwrap();
    assert!(has(last, "post") && !has(last, "member"));
}
