//! A replica's file: what is read of it is what was written, wherever a crash or a fault cut it.

use std::assert_matches;

use quorate_base::Random;
use quorate_crdt::{Dot, Entry, Event, Store, StoreError};
use quorate_replica::internal::change_log::{read_records, record};
use quorate_replica::{Change, ChangeLog, ChangeLogError, ReplicaError};
use quorate_testing::scaled;

use super::{Group, add, config, histories, id, remove};

/// The file of a replica that made events, merged, was fenced, came back and forgot, and the state after
/// every record, with the place where the record ends.
fn written() -> (Vec<u8>, Vec<(usize, Store)>) {
    let mut group = Group::new("ABC", &config(""));
    group.give(id('A'), add("e")).unwrap();
    group.rounds(3);
    group.give(id('C'), remove("e")).unwrap();
    group.host('C').is_reachable = false;
    group.commit(Entry::Fence { replica: id('C') });
    group.give(id('C'), add("f")).unwrap();
    group.rounds(10);
    for number in 0..5 {
        group.give(id('B'), add(&format!("{number}"))).unwrap();
        group.give(id('B'), remove(&format!("{number}"))).unwrap();
    }
    group.give(id('B'), quorate_replica::Input::Prune).unwrap();
    group.heal();
    group.give(id('C'), add("g")).unwrap();
    let host = &group.hosts[&id('C')];
    (host.file.clone(), host.states.clone())
}

/// Cut anywhere, a change log gives the last state that was written whole.
fn check_cut(file: &[u8], states: &[(usize, Store)], cut: usize) {
    let read = ChangeLog::read(&file[..cut]);
    let Some((whole, store)) = states.iter().rfind(|(end, _)| *end <= cut) else {
        assert_eq!(read.unwrap_err(), ChangeLogError::Unbegun, "cut at {cut}");
        return;
    };
    let read = read.unwrap_or_else(|error| panic!("cut at {cut}: {error}"));
    assert_eq!((read.whole, &read.store), (*whole, store), "cut at {cut}");
}

/// Any bit that is wrong is an error that names its record, also in the last one.
fn check_damage(file: &[u8], states: &[(usize, Store)], at: usize) {
    let mut damaged = file.to_vec();
    damaged[at] ^= 1 << (at % 8);
    let mut ends = states.iter().map(|(end, _)| *end).rev();
    let begins = ends.find(|end| *end <= at).unwrap_or(0);
    match ChangeLog::read(&damaged) {
        Err(ChangeLogError::Damaged { offset, .. }) => assert_eq!(offset, begins, "byte {at}"),
        Ok(_) => panic!("byte {at} goes unnoticed"),
        Err(error) => panic!("byte {at}: {error}"),
    }
}

#[test]
fn a_torn_end_and_damage_are_told_apart_at_every_byte() {
    let (file, states) = written();
    assert!(states.len() >= 7, "{}", states.len());
    for at in 0..file.len() {
        check_cut(&file, &states, at);
        check_damage(&file, &states, at);
    }
    check_cut(&file, &states, file.len());
}

/// The same for whatever else may happen to a replica, at some bytes of each file.
#[test]
fn a_torn_end_and_damage_are_told_apart_after_any_history() {
    for seed in 0..scaled(40) {
        let mut random = Random::new(seed);
        let group = histories::after(seed, 50);
        for host in group.hosts.values() {
            for _ in 0..10 {
                let at = random.index(host.file.len());
                check_cut(&host.file, &host.states, at);
                check_damage(&host.file, &host.states, at);
            }
        }
    }
}

/// After a power loss, a file may have its new length, with any of the new sectors missing.
#[test]
fn whole_sectors_of_zeros_are_a_torn_write_and_other_zeros_are_damage() {
    // The last record begins at every place near the end of a sector.
    for padding in 380..470 {
        let mut group = Group::new("A", &config(""));
        for length in [padding, 1_200] {
            group.give(id('A'), add(&"x".repeat(length))).unwrap();
        }
        let host = &group.hosts[&id('A')];
        let (file, (last, store)) = (&host.file, &host.states[1]);
        for lost in 1..1 << file.len().div_ceil(512) {
            let mut torn = file.clone();
            for at in (*last..file.len()).filter(|at| lost >> (at / 512) & 1 == 1) {
                torn[at] = 0;
            }
            let is_torn = torn != *file;
            // A later record that was not synced either.
            torn.resize(file.len() + 100 * (lost % 2), 0);
            let read = ChangeLog::read(&torn).unwrap();
            assert!(
                !is_torn || (read.whole, &read.store) == (*last, store),
                "{lost:b}"
            );
        }
        let mut zeroed = file.clone();
        zeroed[file.len() - 20..].fill(0);
        let refused = ChangeLog::read(&zeroed).is_err();
        assert_eq!(refused, !(1..=20).contains(&(file.len() % 512)));
    }
}

/// Only the last record can be torn. The ones after a lost sector may have been reported as durable.
#[test]
fn a_sector_of_zeros_before_an_intact_record_is_damage() {
    let mut group = Group::new("A", &config(""));
    for element in ["x".repeat(2_000), "y".into()] {
        group.give(id('A'), add(&element)).unwrap();
    }
    let host = &group.hosts[&id('A')];
    let mut file = host.file.clone();
    file[512..1_024].fill(0);
    let error = ChangeLog::read(&file).unwrap_err();
    assert_matches!(error, ChangeLogError::Damaged { offset, .. } if offset == host.states[0].0);
}

/// An element may be anything, also a piece of a change log. If the write that brought it is cut off, that
/// piece is no later record.
#[test]
fn a_record_within_an_element_is_no_record() {
    let (file, states) = written();
    let [.., (from, _), (upto, _)] = &states[..] else {
        panic!("there are many");
    };
    let piece = String::from_utf8_lossy(&file[*from..*upto]).into_owned();
    let whole = ChangeLog::start(&states[0].1);
    let mut store = states[0].1.clone();
    let path = quorate_crdt::Path::of([&whole[..], piece.as_bytes()]);
    let put = quorate_crdt::Write::Put(whole.clone().into());
    let event = store
        .record(quorate_base::Micros(1), &path, put)
        .unwrap()
        .unwrap();
    let persist = quorate_replica::Persist {
        io: 1,
        changes: vec![Change::Event(event)],
    };
    let mut file = whole.clone();
    file.extend(ChangeLog::record([&persist]));
    assert_eq!(ChangeLog::read(&file).unwrap().store, store);
    for cut in whole.len()..file.len() {
        assert_eq!(ChangeLog::read(&file[..cut]).unwrap().whole, whole.len());
    }
}

/// A record is missing, and a record is of a version that is not known here.
#[test]
fn what_is_not_read_is_never_passed_over() {
    let mut group = Group::new("AB", &config(""));
    for element in ["e", "f", "g"] {
        group.give(id('A'), add(element)).unwrap();
    }
    let host = &group.hosts[&id('A')];
    let ends: Vec<usize> = host.states.iter().map(|(end, _)| *end).collect();
    let mut missing = host.file[..ends[1]].to_vec();
    missing.extend(&host.file[ends[2]..]);
    let Err(ChangeLogError::OutOfPlace { offset, why }) = ChangeLog::read(&missing) else {
        panic!("the second event is not there");
    };
    assert_eq!(offset, ends[1]);
    let ReplicaError::Store(StoreError::OutOfSequence { seen: 1, .. }) = why else {
        panic!("{why}");
    };
    let mut newer = host.file.clone();
    newer[ends[2] + 3] = 2;
    let error = ChangeLog::read(&newer).unwrap_err();
    let words = "format version 2; this program reads up to version 1";
    assert!(error.to_string().ends_with(words), "{error}");
    for other in [&b"{\"not\": \"a change log\"}"[..], &host.disk.encode()] {
        let error = ChangeLog::read(other).unwrap_err();
        assert_matches!(error, ChangeLogError::Damaged { offset: 0, .. }, "{error}");
    }
}

/// Each change alone, as a row of a database would hold it.
#[test]
fn a_change_is_refused_with_the_byte_that_is_wrong() {
    let bytes = Change::Superseded.encode();
    assert_eq!(Change::decode(&bytes), Ok(Change::Superseded));
    for cut in 0..bytes.len() {
        assert!(Change::decode(&bytes[..cut]).is_err());
    }
    let mut more = bytes.clone();
    more.push(0);
    let error = Change::decode(&more).unwrap_err().to_string();
    assert_eq!(
        error,
        format!("unexpected bytes after the end, from byte {}", bytes.len())
    );
}

/// A host may also add changes one by one, where it does not need those of a step to be one.
#[test]
fn single_changes_are_records_too() {
    let mut store = Store::new(id('A'));
    let mut file = ChangeLog::start(&store);
    for name in ["e", "f"] {
        let put = quorate_crdt::Write::Put(Box::from([]));
        let path = quorate_crdt::Path::of([name]);
        let event = store.record(quorate_base::Micros(1), &path, put);
        file.extend(Change::Event(event.unwrap().unwrap()).encode());
    }
    assert_eq!(ChangeLog::read(&file).unwrap().store, store);
    let again = ChangeLog::start(&store);
    let error = ChangeLog::read(&[&file[..], &again].concat()).unwrap_err();
    assert_matches!(error, ChangeLogError::Damaged { offset, .. } if offset == file.len());
}

/// A faulty writer can give any content a valid checksum.
#[test]
fn a_record_with_a_byte_more_or_less_or_of_another_kind_is_damaged() {
    let (file, _) = written();
    let visited = read_records(&file, |reader, offset| {
        let content = reader.ahead();
        let shorter = content[..content.len() - 1].to_vec();
        for changed in [
            shorter,
            [content, &[0]].concat(),
            [&[99], &content[1..]].concat(),
        ] {
            let error = ChangeLog::read(&[&file[..offset], &record(&changed)].concat());
            assert_matches!(error, Err(ChangeLogError::Damaged { offset: at, .. }) if at == offset);
        }
        Ok(())
    });
    assert_eq!(visited, Ok(file.len()));
}

#[test]
fn an_event_is_read_only_if_it_changes_something_and_lists_its_dots_in_order() {
    for case in 0..2 * 4 * 4 {
        let counters = [case % 4, case / 4 % 4].into_iter().filter(|&it| it > 0);
        let dots: Vec<_> = counters.map(|it| Dot::new(id('A'), it)).collect();
        let is_valid = dots.is_sorted_by(|a, b| a < b) && (case >= 16 || !dots.is_empty());
        let change = Change::Event(Event {
            dot: Dot::new(id('A'), 9),
            path: quorate_crdt::Path::root(),
            payload: (case >= 16).then(Box::default),
            removes: dots.into(),
            at: quorate_base::Micros(1),
        });
        assert_eq!(
            Change::decode(&change.encode()).ok(),
            is_valid.then_some(change)
        );
    }
}
