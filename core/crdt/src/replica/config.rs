//! How a replica behaves.

use alloc::vec::Vec;

use crate::Micros;
#[cfg(feature = "mutants")]
use crate::Rule;
use crate::keyspace::Registry;
use crate::{PruneOptions, ReplicaId, Store};

/// How a replica behaves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplicaConfig {
    /// Which key holds which type. The same at every replica, or each shows something else.
    pub registry: Registry,
    /// How often it tells others what it has. Each round is drawn from half to one and a half of
    /// it, so that replicas do not move in step.
    pub sync_interval: Micros,
    /// How many peers it tells per round, and how many it sends a fresh local event.
    pub fanout: usize,
    /// About how many events one delta carries at most. More of them come in parts, one per round trip.
    ///
    /// Between two parts a reader may see an effect before its cause: a post, and not yet the removal of a
    /// member that the author of the post had seen. What always holds is that the events of one replica
    /// come in their order, and that whatever was removed or overwritten does not show beside the event
    /// that did it. Parts cannot be small and causal at once: a removed element has to come together with
    /// its removal, that with all that its author had seen, and this is mostly everything.
    ///
    /// With `usize::MAX` at every replica no delta is cut, and then a replica shows at every moment only
    /// what has all its causes. A message that is too long for a link travels as
    /// [`Fragments`](crate::codec::Fragments).
    pub batch_events: usize,
    /// How many events wait for others that they build on. They are dropped, oldest first, when there
    /// are more: nothing is lost by it, as nothing of them was acknowledged.
    pub pending_events: usize,
    /// How many bytes of metadata it may hold after any step: beyond, records are forgotten and then writes
    /// refused. What others wrote is always taken in.
    /// See [`SizeReport::metadata`](crate::SizeReport::metadata).
    pub metadata_budget: Option<usize>,
    /// How far ahead of the own clock a register's stamp may be before its message is refused.
    pub max_clock_skew: Micros,
    /// What it prunes, and when.
    pub prune: PruneOptions,
    /// The replicas that a newcomer asks to be admitted, and that a returning replica asks beside the
    /// members of its last table, which may have left. A member knows the others by its table.
    pub contacts: Vec<ReplicaId>,
    /// Seeds its choice of peers.
    pub seed: u64,
    /// The one rule this replica breaks, if any. A host lets its image of the state break it, too.
    #[cfg(feature = "mutants")]
    pub broken_rule: Option<Rule>,
}

impl Default for ReplicaConfig {
    /// Every key a register, a round every 200 ms to two peers, 4,096 events a batch, as many waiting,
    /// no budget, an hour of skew.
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
            broken_rule: None,
        }
    }
}

impl ReplicaConfig {
    /// The state that a replica begins with: what is durable, unless a rule is broken.
    #[cfg(feature = "mutants")]
    pub(super) fn started(&self, durable: Store) -> Store {
        let Some(rule) = self.broken_rule else {
            return durable;
        };
        let mut store = durable.breaking(rule);
        if rule == Rule::CounterOutlivesEvents {
            store.count_on_from_live();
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
