//! Local writes: their limits, and applying several mutations as one.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_replica::internal::replica::makes_room;
use quorate_replica::keyspace::{Operation, Scalar, TagValue};
use quorate_replica::{Mutation, Replica, ReplicaError};

use super::rehearsal::{Rehearsal, Written};
use super::{TagStore, TagStoreError, WriteToken};

/// What a mutation or a list's item adds to the size of a write. Each costs an entry in the index.
const OVERHEAD: usize = 32;

/// The result of [`TagStore::apply`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WriteReceipt {
    /// The number of mutations that changed a value on this node.
    ///
    /// Removing what is absent does not count. Nor does setting a value again, although that raises a tag's version
    /// and wins over a concurrent removal.
    pub changed: usize,
    /// The token for the node's state after the write, also if nothing changed.
    pub token: WriteToken,
}

impl TagStore {
    /// Applies mutations in order, as one write. Reads show it at once, and the next commit makes it durable.
    ///
    /// Every node receives and stores all of the write or none of it. Concurrent writes still merge
    /// tag by tag. Without mutations, the call only returns a token for what this node shows.
    ///
    /// # Errors
    ///
    /// Fails if any mutation is invalid or exceeds a limit, or if the node is not ready or cannot write its log.
    pub fn apply(
        &mut self,
        now: Micros,
        mutations: &[Mutation],
    ) -> Result<WriteReceipt, TagStoreError> {
        let bytes = self.admit(mutations)?;
        let written = self.rehearse(mutations)?;
        let changed = self.mutate(now, mutations, &written, bytes)?;
        // A write that did nothing may rely on another node's, such as an earlier attempt at the same removal.
        if self.written.is_empty() || self.written != *self.store().context() {
            self.write_marker(now)?;
        }
        Ok(WriteReceipt {
            changed,
            token: self.token(),
        })
    }

    /// Applies one mutation like [`apply`](Self::apply), without a receipt.
    ///
    /// # Errors
    ///
    /// Fails for the same reasons.
    pub fn write(&mut self, now: Micros, mutation: Mutation) -> Result<(), TagStoreError> {
        let mutations = [mutation];
        let bytes = self.admit(&mutations)?;
        self.mutate(now, &mutations, &[None], bytes).map(drop)
    }

    /// Makes an event that changes no value, and stands for everything that this node has.
    pub(super) fn write_marker(&mut self, now: Micros) -> Result<(), TagStoreError> {
        self.step(now, |replica, _| replica.write_marker())?;
        self.written = self.store().context().clone();
        Ok(())
    }

    /// Checks the node's state and the limits, and returns the size of the write.
    pub(super) fn admit(&self, mutations: &[Mutation]) -> Result<usize, TagStoreError> {
        let additions = mutations
            .iter()
            .filter(|mutation| !makes_room(mutation))
            .count();
        if additions > 0 {
            self.replica.check_budget(additions)?;
        }
        // The writes would pile up in memory, and reads would show ever more that a crash takes back.
        if self.log.is_failing() {
            return Err(TagStoreError::ReadOnly);
        }
        // A removal would find nothing to remove, and an overwrite nothing to replace.
        if !self.log.is_filled() {
            return Err(TagStoreError::NotReady);
        }
        let mut bytes = OVERHEAD * mutations.len();
        for mutation in mutations {
            if let Mutation::Apply { key, operation } = mutation {
                // What was stored under a higher limit can still be removed.
                let limit = if makes_room(mutation) {
                    usize::MAX
                } else {
                    self.config.max_value_bytes
                };
                bytes += within("key", key.len(), limit)? + size_within(operation, limit)?;
            }
        }
        let is_one_removal = additions == 0 && mutations.len() == 1;
        within(
            "write",
            bytes,
            if is_one_removal {
                bytes
            } else {
                self.config.max_message_bytes / 2
            },
        )
    }

    fn rehearse(&self, mutations: &[Mutation]) -> Result<Vec<Option<Written>>, ReplicaError> {
        let mut rehearsal = Rehearsal::new(&self.config.replica.registry, self.store());
        let written = mutations.iter().map(|mutation| match mutation {
            Mutation::Apply { key, operation } => rehearsal.check(key, operation),
            Mutation::SetMergeMode { scope, mode } => rehearsal.check_mode(scope, *mode),
            Mutation::ClearMergeMode { .. } => Ok(None),
        });
        written
            .collect::<Result<_, _>>()
            .map_err(ReplicaError::Keyspace)
    }

    /// Makes all events in one step, because a push can follow any step. Returns how many changed a value.
    fn mutate(
        &mut self,
        now: Micros,
        mutations: &[Mutation],
        written: &[Option<Written>],
        bytes: usize,
    ) -> Result<usize, TagStoreError> {
        let before = self.store().authored();
        let changed = self.step(now, |replica, index| {
            let mut changed = 0;
            for (mutation, written) in mutations.iter().zip(written) {
                let is_same = written.as_ref().is_some_and(|it| it.is_in(replica.store()));
                replica.write_event(now, mutation, |store, event| {
                    changed += usize::from(!is_same);
                    index.note_event(store, event);
                })?;
            }
            Ok(changed)
        })?;
        if self.store().authored() > before {
            self.written = self.store().context().clone();
        }
        self.unpushed_bytes += bytes;
        if self.unpushed_bytes > self.config.usual_message_bytes() {
            self.unpushed_bytes = 0;
            self.act(now, Replica::push);
        }
        Ok(changed)
    }
}

fn size_within(operation: &Operation, limit: usize) -> Result<usize, TagStoreError> {
    match operation {
        Operation::Tag {
            name,
            value,
            source,
        } => {
            let bytes = match value {
                TagValue::One(Scalar::Text(text)) => text.len(),
                TagValue::One(Scalar::Bytes(bytes)) => bytes.len(),
                _ => value.to_bytes().len(),
            };
            let items = if let TagValue::List(items) = value {
                items.len()
            } else {
                0
            };
            Ok(OVERHEAD * items
                + name.as_str().len()
                + within("value", bytes, limit)?
                + within("source", source.len(), limit)?)
        }
        Operation::Add { element: value } | Operation::Write { value } => {
            within("value", value.len(), limit)
        }
        _ => within("value", operation.encode().len(), limit),
    }
}

fn within(what: &'static str, bytes: usize, limit: usize) -> Result<usize, TagStoreError> {
    (bytes <= limit)
        .then_some(bytes)
        .ok_or(TagStoreError::TooLarge { what, bytes, limit })
}
