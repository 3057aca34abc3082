//! Version vectors against a plain map, at sizes on both sides of the limit for a linear search.

use std::collections::BTreeMap;

use quorate_base::{NodeId, Random};
use quorate_crdt::{Dot, ReplicaId, VersionVector};
use quorate_testing::sweep;

type Model = BTreeMap<ReplicaId, u64>;

fn model_of(dots: &[Dot]) -> Model {
    let mut model = Model::new();
    for dot in dots.iter().filter(|dot| dot.counter > 0) {
        let counter = model.entry(dot.replica).or_default();
        *counter = dot.counter.max(*counter);
    }
    model
}

/// Draws dots in any order, with repeated replicas and counters of zero.
fn draw(random: &mut Random, nodes: u64) -> Vec<Dot> {
    let count = random.below(2 * nodes);
    let dot = |_| {
        let (node, incarnation) = (NodeId(random.below(nodes)), random.below(2));
        Dot::new(ReplicaId { node, incarnation }, random.below(4))
    };
    (0..count).map(dot).collect()
}

#[test]
fn every_operation_agrees_with_a_map() {
    sweep(4_000, |seed| {
        let mut random = Random::new(seed);
        let nodes = [1, 3, 12, 60][random.index(4)];
        let dots = [(); 2].map(|()| draw(&mut random, nodes));
        let [ours, theirs] = [0, 1].map(|side| model_of(&dots[side]));
        let vector_of = |dots: &[Dot]| -> VersionVector {
            dots.iter().map(|dot| (dot.replica, dot.counter)).collect()
        };
        let [left, right] = [0, 1].map(|side| vector_of(&dots[side]));
        assert!(left.iter().eq(ours.clone()));

        let [mut joined, mut raised, mut singly] = [(); 3].map(|()| left.clone());
        joined.join(&right);
        raised.raise_all(&dots[1]);
        for dot in &dots[1] {
            singly.raise(dot.replica, dot.counter);
        }
        let both = model_of(&dots.concat());
        for vector in [&joined, &raised, &singly] {
            assert!(vector.iter().eq(both.clone()) && vector.covers(&right));
        }

        let get = |model: &Model, id| model.get(&id).copied().unwrap_or(0);
        let rows = || {
            both.keys()
                .map(|&id| (id, get(&ours, id), get(&theirs, id)))
        };
        let mut lookup = left.ascending_lookup();
        assert!(rows().all(|(id, own, _)| [left.get(id), lookup(id)] == [own; 2]));
        let least = rows().map(|(id, own, other)| (id, own.min(other)));
        assert!(left.meet(&right).iter().eq(least.filter(|it| it.1 > 0)));
        let ahead = || rows().filter(|(_, own, other)| own > other);
        assert!(left.beyond(&right).eq(ahead().map(|it| (it.0, it.2))));
        assert_eq!(right.covers(&left), ahead().count() == 0);
        let excess: u64 = ahead().map(|(_, own, other)| own - other).sum();
        assert_eq!(left.excess_over(&right), excess);
    });
}
