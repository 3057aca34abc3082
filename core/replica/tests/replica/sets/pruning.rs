//! A replica prunes by its own options, whatever its peers send.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_crdt::{OrSet, PruneOptions, ReplicaId, Replicated, Store, Table};
use quorate_replica::{Input, Replica, ReplicaConfig, SyncMessage};

const MINUTE: Micros = Micros::from_secs(60);
const DAY: Micros = Micros::from_secs(86_400);

#[test]
fn a_merge_keeps_the_configuration() {
    let [first, second] = [1, 2].map(|round| prunings_after(round, 20, 10));
    assert_eq!((first, second), (vec![20], vec![20, 20]));
}

/// What a replica with a maximum of tombstones prunes in a number of merges, each of which brings
/// some more.
fn prunings_after(rounds: u64, removals: u64, max_tombstones: usize) -> Vec<usize> {
    let [id, peer] = [1, 2].map(|node| ReplicaId::first(NodeId(node)));
    let config = ReplicaConfig {
        prune: PruneOptions {
            max_tombstones,
            retention: MINUTE,
            ..PruneOptions::default()
        },
        ..ReplicaConfig::default()
    };
    let table = Table::initial([id, peer]);
    let mut replica = Replica::restart(
        config,
        Store::member(id, Arc::new(table)),
        Micros::ZERO,
        [0; 8],
    );
    let mut source = OrSet::<String>::new(peer);
    // A keyspace takes the element for a key, and refuses a tombstone without one.
    source.set_auto_prune(None);
    let mut prunings = vec![];
    for round in 0..rounds {
        let since = source.context().clone();
        for element in 0..removals {
            let element = format!("{round}/{element}");
            source.add(Micros(1), &element).unwrap();
            source.remove(Micros(2), &element).unwrap();
        }
        let delta = source.delta_since(&since).unwrap();
        let input = Input::Receive {
            from: peer,
            message: SyncMessage::Delta(delta),
        };
        let effects = replica.step(DAY, input).unwrap();
        prunings.extend(effects.pruned.iter().map(|report| report.tags_removed));
    }
    prunings
}
