//! A replica returns to a group in which it no longer knows any other.

use std::sync::Arc;

use quorate_crdt::{Entry, EntryRefused, VersionVector};
use quorate_replica::{Envelope, ReplicaConfig, SyncMessage};

use super::{Group, Log, add, config, id};

/// A and B are the cluster. A writes offline and is fenced, C joins, B leaves.
fn all_others_changed(of_a: ReplicaConfig) -> Group {
    let mut group = Group::new("AB", &config(""));
    group.host('A').config = of_a;
    group.restart(id('A'));
    group.rounds(3);
    group.host('A').is_reachable = false;
    group.give(id('A'), add("e")).unwrap();
    group.commit(Entry::Fence { replica: id('A') });
    group.join('C', config("B"));
    group.rounds(20);
    group.hosts.remove(&id('B'));
    group.commit(Entry::Fence { replica: id('B') });
    group.rounds(20);
    assert!(group.table.active().eq([id('C')]), "{group}");
    group
}

/// The log says which replicas take part, or else a contact does.
#[test]
fn a_replica_returns_when_all_that_it_knew_have_left() {
    for (contacts, log) in [
        ("BC", Log::Follows),
        ("", Log::Follows),
        ("B", Log::Follows),
        // It does not learn that it was fenced until it turns to a contact.
        ("C", Log::OnDemand),
        ("BC", Log::OnDemand),
    ] {
        println!("contacts {contacts:?}, the log {log:?}");
        let mut group = all_others_changed(config(contacts));
        group.host('A').log = log;
        group.heal();
        assert_eq!(group.elements('C'), ["e"]);
    }
}

/// Its contacts have left, and the log names the only member.
#[test]
fn a_newcomer_finds_a_group_that_its_contacts_have_left() {
    let mut group = all_others_changed(config("B"));
    group.hosts.remove(&id('A'));
    group.give(id('C'), add("f")).unwrap();
    group.join('D', config("AB"));
    group.heal();
    assert_eq!(group.elements('D'), ["f"]);
}

/// It is restarted while it waits, and has forgotten what the log said.
#[test]
fn a_restart_does_not_lead_back_to_those_that_left() {
    let mut group = all_others_changed(config("B"));
    group.host('A').is_reachable = true;
    group.rounds(1);
    assert!(group.hosts[&id('A')].replica.store().retired().is_some());
    group.restart(id('A'));
    group.heal();
    assert_eq!(group.elements('C'), ["e"]);
}

/// Of many members that the table names, one is left.
#[test]
fn the_one_that_is_left_is_found_among_many_that_are_not() {
    let mut group = Group::new("ABCDEFGHIJKLMNOP", &config(""));
    group.rounds(5);
    group.host('A').is_reachable = false;
    group.give(id('A'), add("e")).unwrap();
    for letter in ('A'..='P').filter(|&letter| letter != 'H') {
        if letter != 'A' {
            group.hosts.remove(&id(letter));
        }
        group.fence(id(letter)).unwrap();
        group.rounds(3);
    }
    group.heal();
    assert_eq!(group.elements('H'), ["e"]);
}

/// C was admitted and has not joined yet. If A and B were fenced now, C would wait for them, and they for
/// C.
#[test]
fn the_last_that_can_hand_over_the_state_stay_until_a_newcomer_has_joined() {
    let mut group = Group::new("AB", &config("AB"));
    group.give(id('A'), add("e")).unwrap();
    group.rounds(3);
    group.join('C', config("AB"));
    group.host('C').is_reachable = false;
    let (replica, seen) = (id('C'), VersionVector::new());
    group.commit(Entry::Readmit { replica, seen });
    group.rounds(3);
    group.host('A').is_reachable = false;
    assert_eq!(group.fence(id('A')), Ok(()));
    group.rounds(3);
    let replica = id('B');
    assert!(group.table.active().eq([replica, id('C')]));
    let last = Err(EntryRefused::LastActive { replica });
    assert_eq!(group.fence(replica), last, "the table alone would allow it");

    let mut locked = group.clone();
    locked.commit(Entry::Fence { replica });
    for letter in ['A', 'C'] {
        locked.host(letter).is_reachable = true;
    }
    locked.rounds(100);
    assert!(
        locked
            .hosts
            .values()
            .all(|host| host.replica.store().retired().is_some())
    );

    group.host('C').is_reachable = true;
    group.rounds(5);
    assert_eq!(group.fence(replica), Ok(()));
    group.heal();
    assert_eq!(group.elements('C'), ["e"]);
}

/// It does not read the log. The only member that it knows refuses it, and then leaves.
#[test]
fn a_refusal_names_the_members_that_have_joined_since() {
    let mut group = Group::new("AB", &config(""));
    group.rounds(3);
    group.commit(Entry::Fence { replica: id('A') });
    group.read_log(id('A'), group.table.epoch());
    let host = group.host('A');
    (host.is_reachable, host.log) = (false, Log::OnDemand);
    group.join('C', config("B"));
    group.rounds(20);
    let disk = &group.hosts[&id('B')].disk;
    let (table, full) = (Arc::clone(disk.table()), disk.full_state());
    let (to, message) = (id('A'), SyncMessage::Admission { table, full });
    group.receive(id('B'), Envelope { to, message });
    group.hosts.remove(&id('B'));
    group.commit(Entry::Fence { replica: id('B') });
    group.heal();
    assert!(group.table.active().eq([id('A'), id('C')]), "{group}");
}
