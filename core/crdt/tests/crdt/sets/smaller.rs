//! A returning replica gets the smaller of the delta and the state.

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{OrSet, PruneOptions, ReplicaId, Replicated, Tombstone};
use quorate_testing::sweep;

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
            // The request of a plain store asks for no partial state.
            let whole = server
                .answer_bytes(&away.store().greeting())
                .unwrap()
                .bytes
                .len();
            assert_eq!(whole, sizes[0].min(sizes[1]), "{replaced}: {sizes:?}");
            let (_, sent) = send(&mut server, &mut away).unwrap();
            assert!(sent <= whole, "{replaced}: {sent} > {whole}");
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

/// The rule is in the module `encoding::smaller`. Only the tombstones of random IDs may be left out.
#[test]
fn every_update_is_the_smallest_form_that_still_reveals_a_reused_id() {
    sweep(1_200, |seed| {
        let mut random = Random::new(seed);
        let chosen = ReplicaId::first(NodeId(3));
        let [mut server, mut other] = [random_id(1), chosen].map(OrSet::<u64>::new);
        let add = |set: &mut OrSet<u64>, count, different| {
            for number in 0..count {
                set.add(Micros(number), &(number % different)).unwrap();
            }
        };
        add(&mut server, [1, 70][random.index(2)], 1 + random.below(70));
        add(&mut other, random.below(3), 1);
        server.merge(&other).unwrap();
        let since = server.context().clone();
        add(&mut server, [10, 63, 64, 200][random.index(4)], 1);
        add(&mut other, [0, 0, 70][random.index(3)], 1);
        server.merge(&other).unwrap();
        let mut store = server.store().clone();
        store.raise_horizon(
            &[(random_id(1), [0, 0, 75][random.index(3)])]
                .into_iter()
                .collect(),
        );

        let is_random = |it: &&Tombstone| it.dot.replica != chosen;
        let mut bare = store.clone();
        let dots = store.tombstones().filter(is_random).map(|it| it.dot);
        bare.raise_horizon(&dots.map(|dot| (dot.replica, dot.counter)).collect());
        let (bare, usual) = (bare.update_since(None), store.update_since(Some(&since)));
        let is_bare = if usual.is_full {
            store.tombstones().filter(is_random).count() >= 64
        } else {
            let continues_chosen = (1..store.context().get(chosen)).contains(&since.get(chosen));
            store.tombstones_beyond(&since).filter(is_random).count() >= 64
                && !continues_chosen
                && bare.bytes.len() < usual.bytes.len()
        };
        let expected = if is_bare { bare } else { usual };
        assert_eq!(store.smaller_update_since(&since), expected);
    });
}
