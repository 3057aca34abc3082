//! How a replica behaves.

use alloc::vec::Vec;

use quorate_base::Micros;
#[cfg(feature = "mutants")]
use quorate_crdt::Bug;
use quorate_crdt::{PruneOptions, ReplicaId, Store};

use crate::keyspace::Registry;

/// The sync, pruning and size settings of a [`Replica`](crate::Replica).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaConfig {
    /// The CRDT type of each key. Use the same registry on every replica, or they will read different values.
    pub registry: Registry,
    /// The average time between sync rounds.
    ///
    /// Each interval is random, between 0.5 and 1.5 times this value, so that replicas do not sync in lockstep.
    pub sync_interval: Micros,
    /// The number of peers to contact in each sync round, and to send each new local event to.
    ///
    /// If this is at least the number of peers, each write travels once to each peer. Otherwise the peers relay it.
    pub fanout: usize,
    /// The approximate maximum number of events in a delta. Larger deltas are sent in batches, usually one per round
    /// trip.
    ///
    /// Between two batches, a reader may see an effect before its cause: for example, a post, but not yet the removal
    /// of a member that the post's author had seen. Two guarantees always hold. Each replica's events arrive in order,
    /// and a removed or overwritten value is never visible together with the event that superseded it. Batches cannot
    /// be both small and causal: a removed element must arrive with its removal, and the removal with everything its
    /// author had seen, which is usually the whole delta.
    ///
    /// With `usize::MAX` on every replica, no delta is split and reads are causally consistent. Your link must then
    /// carry messages of any length.
    ///
    /// Lower it if a link passes small messages but drops large ones, because a transfer over that link never ends.
    pub batch_events: usize,
    /// The maximum number of received events to buffer while their dependencies are missing.
    ///
    /// Above the limit, the oldest are dropped. No data is lost, because they have not been acknowledged.
    pub pending_events: usize,
    /// The maximum size of the replica's metadata after any step, in bytes, or `None` for no limit.
    ///
    /// Above the budget, the replica first prunes tombstones and then rejects local writes. It always accepts writes
    /// from other replicas. See [`SizeReport::metadata`](quorate_crdt::SizeReport::metadata).
    pub metadata_budget: Option<usize>,
    /// The maximum time by which a write may be ahead of the local clock and still advance the replica's own
    /// timestamps.
    ///
    /// A later write is merged too, and raises [`Alarm::ClockSkew`](crate::Alarm::ClockSkew).
    pub max_clock_skew: Micros,
    /// The options for pruning tombstones.
    pub prune: PruneOptions,
    /// The replicas to ask for admission when joining or rejoining a cluster.
    ///
    /// A returning replica also asks the members of its last membership table, which may have left. An active member
    /// finds its peers in its table.
    pub contacts: Vec<ReplicaId>,
    /// The random seed for choosing peers and sync intervals.
    pub seed: u64,
    /// The bug to inject for mutation testing, if any. Inject it into your durable copy of the store too.
    #[cfg(feature = "mutants")]
    pub injected_bug: Option<Bug>,
}

impl Default for ReplicaConfig {
    /// Returns the defaults: every key is a register, a round every 200 ms to two peers, 4,096 events per batch, 4,096
    /// pending events, no metadata budget, and one hour of clock skew.
    fn default() -> Self {
        Self {
            registry: Registry::new(),
            sync_interval: Micros::from_millis(200),
            fanout: 2,
            batch_events: 4_096,
            pending_events: 4_096,
            metadata_budget: None,
            max_clock_skew: Micros::from_secs(60 * 60),
            prune: PruneOptions::default(),
            contacts: Vec::new(),
            seed: 0,
            #[cfg(feature = "mutants")]
            injected_bug: None,
        }
    }
}

impl ReplicaConfig {
    /// The state that a replica begins with: what is durable, with the injected bug, if any.
    #[cfg(feature = "mutants")]
    pub(super) fn started(&self, durable: Store) -> Store {
        let Some(bug) = self.injected_bug else {
            return durable;
        };
        let mut store = durable.with_bug(bug);
        if bug == Bug::RestartRewindsCounter {
            store.reset_counter_to_last_live();
        }
        store
    }

    /// The state that a replica begins with: what is durable.
    #[cfg(not(feature = "mutants"))]
    #[expect(
        clippy::unused_self,
        reason = "with the feature `mutants` it depends on the configuration"
    )]
    pub(super) const fn started(&self, durable: Store) -> Store {
        durable
    }
}
