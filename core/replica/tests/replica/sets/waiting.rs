//! Whom a replica asks while it waits for admission, for every short membership log.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::Micros;
use quorate_crdt::{Entry, Epoch, Store, VersionVector};
use quorate_replica::{Input, Replica, ReplicaConfig, SyncMessage};

use crate::hosts::{config, id};

/// It asks those that the log has last named as members. It asks all in every fourth round, or if none is a member.
#[test]
fn a_waiting_replica_asks_the_members_in_every_round_and_the_others_in_every_fourth() {
    let config = ReplicaConfig {
        fanout: 8,
        ..config("AB")
    };
    for case in 0..6_usize.pow(3) {
        let store = Store::newcomer(id('D'));
        let mut replica = Replica::restart(config.clone(), store, Micros::ZERO, [0; 8]);
        let mut is_member = BTreeMap::from([(id('A'), true), (id('B'), true)]);
        for (index, digit) in (1..).zip([case % 6, case / 6 % 6, case / 36]) {
            let (other, joins) = (id(['A', 'B', 'C'][digit / 2]), digit.is_multiple_of(2));
            is_member.insert(other, joins);
            let entry = if joins {
                Entry::Readmit {
                    replica: other,
                    seen: VersionVector::new(),
                }
            } else {
                Entry::Fence { replica: other }
            };
            let index = Epoch(index);
            let effects = replica.step(Micros::ZERO, Input::Enter { index, entry });
            assert_eq!(effects.unwrap().persist, None);
        }
        for round in 1..=8_u64 {
            let asks_all = round.is_multiple_of(4) || !is_member.values().any(|&it| it);
            let mut expected = is_member.clone();
            expected.retain(|_, is_member| *is_member || asks_all);
            let effects = replica.step(replica.next_deadline(), Input::Tick).unwrap();
            let sent = effects.send.iter();
            let requests = sent.filter(|it| matches!(it.message, SyncMessage::Readmit { .. }));
            let asked: BTreeSet<_> = requests.map(|it| it.to).collect();
            assert_eq!(asked, expected.into_keys().collect(), "case {case}");
        }
    }
}

/// A clock that was far ahead must not delay the next round until it is reached again.
#[test]
fn a_round_is_never_more_than_two_intervals_away() {
    let (config, start) = (config("AB"), Micros::from_secs(100));
    let interval = config.sync_interval;
    let replica = Replica::restart(config, Store::newcomer(id('D')), start, [0; 8]);
    let due = replica.next_deadline();
    let earliest = due - interval - interval;
    let before = earliest - Micros(1);
    for (now, expected) in [(earliest, due), (before, before)] {
        let mut replica = replica.clone();
        let effects = replica.step(now, Input::Prune).unwrap();
        assert_eq!(effects.next_deadline, expected);
    }
}
