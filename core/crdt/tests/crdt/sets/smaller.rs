//! A returning replica gets the smaller of the delta and the state.

use quorate_base::{Micros, Random};
use quorate_crdt::{OrSet, PruneOptions, Replicated};

use super::auto_prune::{random_id, send};

/// Returns a server and a replica that has missed `replaced` replacements among `live` elements.
fn after_absence(live: u64, replaced: u64, name: fn(u64) -> String) -> [OrSet<String>; 2] {
    let [mut server, mut away] = [1, 2].map(|node| OrSet::<String>::new(random_id(node)));
    for number in 0..live {
        server.add(Micros(number), &name(number)).unwrap();
    }
    away.merge(&server).unwrap();
    for number in 0..replaced {
        let now = Micros(live + number);
        server.add(now, &name(live + number)).unwrap();
        server.remove(now, &name(number)).unwrap();
    }
    [server, away]
}

fn similar(number: u64) -> String {
    format!("object-{number}")
}

fn incompressible(number: u64) -> String {
    format!("{:x}", Random::new(number).next_u64())
}

#[test]
fn the_response_is_the_smaller_form_and_keeps_unsent_edits() {
    let everything = PruneOptions {
        max_tombstones: 0,
        ..PruneOptions::default()
    };
    for name in [similar, incompressible] {
        for replaced in [64, 200, 400, 600, 1_000, 5_000, 12_000] {
            let [mut server, mut away] = after_absence(1_000, replaced, name);
            away.add(Micros::ZERO, "unsent").unwrap();
            let mut pruned = server.clone();
            pruned.prune(Micros::ZERO, &everything);
            let sizes = [&server, &pruned].map(|set| {
                let answer = set.store().answer_bytes(&away.greeting());
                answer.unwrap().bytes.len()
            });
            let (_, sent) = send(&mut server, &mut away).unwrap();
            assert_eq!(sent, sizes[0].min(sizes[1]), "{replaced}: {sizes:?}");
            server.add(Micros::ZERO, "unsent").unwrap();
            assert!(away.iter().eq(server.iter()));
        }
    }
}

#[test]
fn a_few_tombstones_travel_in_a_delta() {
    for (replaced, is_full) in [(63, false), (64, true)] {
        let [mut server, mut away] = after_absence(1, replaced, similar);
        assert_eq!(send(&mut server, &mut away).unwrap().0, is_full);
        assert_eq!(server.tombstone_count() as u64, replaced);
    }
}
