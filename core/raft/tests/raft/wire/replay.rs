//! A whole journal: cut off at every byte, damaged at every bit, written by a newer version.

use std::assert_matches;

use quorate_base::{NodeId, Random};
use quorate_raft::{
    Boundary, EntryKind, HardState, JournalProblem, Membership, Record, Restored, Snapshot,
};

use super::samples::chained;

/// A record, where it begins and ends, and the write that it belongs to.
struct Place {
    record: Record,
    start: usize,
    end: usize,
    write: usize,
}

/// A journal, and what it is made of.
struct Journal {
    bytes: Vec<u8>,
    places: Vec<Place>,
}

fn of(writes: Vec<Vec<Record>>) -> Journal {
    let (mut bytes, mut places) = (Vec::new(), Vec::new());
    for (write, records) in writes.into_iter().enumerate() {
        for record in records {
            let start = bytes.len();
            record.encode_into(&mut bytes);
            let end = bytes.len();
            places.push(Place {
                record,
                start,
                end,
                write,
            });
        }
    }
    Journal { bytes, places }
}

fn hard_state(term: u64, commit_index: u64) -> Record {
    Record::HardState(HardState {
        term,
        vote: term.is_multiple_of(2).then_some(NodeId(2)),
        commit_index,
    })
}

/// The writes of a follower: it is founded, takes entries, votes, has its log cut, takes a snapshot and compacts
/// its log. A client has put a piece of a journal into the log.
fn writes() -> Vec<Vec<Record>> {
    let group = Membership::of_voters([1, 2, 3].map(NodeId)).unwrap();
    let inner = [
        hard_state(7, 9).encode(),
        Record::Truncation { from: 1 }.encode(),
    ]
    .concat();
    let first = chained(
        0,
        &[(1, EntryKind::NoOp, b""), (1, EntryKind::Command, &inner)],
    );
    let second = chained(first[0].prefix_hash(), &[(2, EntryKind::Command, &inner)]);
    let taken = Boundary {
        index: 2,
        term: 2,
        prefix_hash: second[0].prefix_hash(),
    };
    let third = chained(taken.prefix_hash, &[(2, EntryKind::NoOp, b"")]);
    let founded = Snapshot {
        position: Boundary::default(),
        membership: group.clone(),
    };
    let snapshot = Snapshot {
        position: taken,
        membership: group,
    };
    let entries = |first_index, entries| Record::Entries {
        first_index,
        entries,
    };
    vec![
        vec![Record::Snapshot(founded)],
        vec![hard_state(1, 0)],
        vec![entries(1, first), hard_state(1, 1)],
        vec![hard_state(2, 1)],
        vec![
            Record::Truncation { from: 2 },
            entries(2, second),
            hard_state(2, 1),
        ],
        vec![Record::Snapshot(snapshot)],
        vec![Record::Compaction(taken)],
        vec![entries(3, third), hard_state(2, 2)],
        vec![hard_state(4, 2)],
    ]
}

fn after<'a>(places: impl IntoIterator<Item = &'a Place>) -> Restored {
    let mut restored = Restored::default();
    for place in places {
        restored.apply(place.record.clone()).unwrap();
    }
    restored
}

#[test]
fn a_cut_at_every_byte_leaves_the_whole_records() {
    for count in 0..=writes().len() {
        let Journal { bytes, places } = of(writes()[..count].to_vec());
        for cut in 0..=bytes.len() {
            let whole = places.iter().take_while(|place| place.end <= cut);
            let end = whole.clone().last().map_or(0, |place| place.end);
            let replayed = Restored::replay(&bytes[..cut]);
            assert_eq!(
                replayed,
                Ok((after(whole), end)),
                "{count} writes, cut at {cut}"
            );
            // A file that was made longer before it was written to ends in zeros.
            let grown = [&bytes[..cut], &[0; 100]].concat();
            let replayed = Restored::replay(&grown).map(|(restored, _)| restored);
            let is_whole = end == cut;
            assert!(
                replayed.is_ok() || !is_whole,
                "{count} writes, cut at {cut}, zeros"
            );
        }
    }
}

/// What a flipped bit hits is the end of the journal if it belongs to the last write, and an error otherwise.
#[test]
fn a_flipped_bit_never_ends_a_tombstones_before_a_later_write() {
    for count in 1..=writes().len() {
        let Journal { bytes, places } = of(writes()[..count].to_vec());
        for (at, place) in places.iter().enumerate() {
            for bit in place.start * 8..place.end * 8 {
                let mut bad = bytes.clone();
                bad[bit / 8] ^= 1 << (bit % 8);
                let what = format!(
                    "{count} writes, bit {} of {:?}",
                    bit - place.start * 8,
                    place.record
                );
                match Restored::replay(&bad) {
                    Ok((restored, whole)) => {
                        assert_eq!(place.write, count - 1, "{what}");
                        assert_eq!(whole, place.start, "{what}");
                        assert_eq!(restored, after(&places[..at]), "{what}");
                    }
                    Err(error) => {
                        assert_eq!(error.byte, place.start, "{what}: {error}");
                        let is_newer = matches!(error.problem, JournalProblem::NewerVersion { .. });
                        let begins = place.start == 0;
                        assert!(
                            place.write < count - 1 || is_newer || begins,
                            "{what}: {error}"
                        );
                    }
                }
            }
        }
    }
}

/// A bad sector: many bytes at once, anywhere.
#[test]
fn damage_to_many_bytes_never_ends_a_tombstones_before_a_later_write() {
    let Journal { bytes, places } = of(writes());
    let mut random = Random::new(7);
    for _ in 0..20_000 {
        let start = usize::try_from(random.below(bytes.len() as u64)).unwrap();
        let length = usize::try_from(1 + random.below(80)).unwrap();
        let fill = random
            .chance(500)
            .then(|| u8::try_from(random.below(256)).unwrap());
        let mut bad = bytes.clone();
        for byte in bad.iter_mut().skip(start).take(length) {
            *byte = fill.unwrap_or_else(|| u8::try_from(random.below(256)).unwrap());
        }
        let is_hit = |place: &&Place| bad[place.start..place.end] != bytes[place.start..place.end];
        let Some(first) = places.iter().find(is_hit) else {
            continue;
        };
        if let Ok((_, whole)) = Restored::replay(&bad) {
            assert_eq!(whole, first.start);
            let last = places.last().unwrap();
            let reaches_end = is_hit(&last);
            assert!(
                first.write == last.write || reaches_end,
                "{length} bytes at {start}, {} in the record of write {}",
                start - first.start,
                first.write
            );
        }
    }
}

#[test]
fn a_newer_version_is_told_and_nothing_is_dropped() {
    let Journal { bytes, places } = of(writes());
    for place in &places {
        let mut newer = bytes.clone();
        newer[place.start + 3] = 2;
        let error = Restored::replay(&newer).unwrap_err();
        let problem = JournalProblem::NewerVersion {
            found: 2,
            newest: 1,
        };
        assert_eq!((error.byte, error.problem), (place.start, problem));
    }
    let mut newer = bytes;
    newer[3] = 9;
    assert_eq!(
        Restored::replay(&newer).unwrap_err().to_string(),
        "the record at byte 0 of the journal has format version 9, but this release reads up to \
         version 1: use the release that wrote it"
    );
}

#[test]
fn another_file_is_no_journal() {
    for other in [
        &b"{\"term\": 7}"[..],
        &[0x1f; 300],
        b"QR\x01\x02 something else",
    ] {
        let error = Restored::replay(other).unwrap_err();
        assert_eq!(error.byte, 0, "{error}");
    }
    assert_eq!(Restored::replay(&[]), Ok((Restored::default(), 0)));
}

#[test]
fn what_has_lost_its_beginning_is_told() {
    let Journal { bytes, places } = of(writes());
    // The first entries are gone, record and all.
    let lost = &places[2];
    let rest = [&bytes[..lost.start], &bytes[lost.end..]].concat();
    let error = Restored::replay(&rest).unwrap_err();
    assert_matches!(error.problem, JournalProblem::OutOfPlace(_), "{error}");
}
