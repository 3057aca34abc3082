//! Writes, and the other nodes that they wait for.
//!
//! By default, a write is acknowledged when a majority has stored it, and a removal first takes in what a majority
//! has stored. Those two sets share a node, so a removal finds every tag that was acknowledged before it.

use std::time::Duration;

use quorate_replica::internal::replica::makes_room;
use quorate_tag_store::Barrier;
use tokio::time::{Instant, sleep, timeout_at};

use super::worker::{Worker, now};
use super::{Mutation, TagError, TagNode, TagStore, WriteReceipt};

/// A new connection wakes no waiter, so a write that lacks members looks again after this time.
const RECHECK: Duration = Duration::from_millis(50);

/// What [`TagNode::update_with`] waits for.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct WriteOptions {
    /// The number of nodes that must store the write, in place of [`TagConfig::copies`](super::TagConfig::copies).
    pub copies: Option<usize>,
    /// The limit for all waits for other nodes together. The default is five seconds.
    pub timeout: Duration,
    /// Whether to take in first what other nodes have acknowledged. That costs a round trip, and is the default.
    pub catches_up: bool,
}

impl Default for WriteOptions {
    fn default() -> Self {
        Self {
            copies: None,
            timeout: Duration::from_secs(5),
            catches_up: true,
        }
    }
}

impl WriteOptions {
    /// Returns the defaults for these mutations, which catch up only if one of them removes something.
    pub fn of(mutations: &[Mutation]) -> Self {
        Self {
            catches_up: mutations.iter().any(makes_room),
            ..Self::default()
        }
    }
}

impl TagNode {
    /// Applies mutations as one write, and returns when a majority of the members has it on disk.
    ///
    /// A removal finds every tag whose write had returned, on any node. See [`TagStore::apply`], and
    /// [`TagConfig::copies`](super::TagConfig::copies) for a cluster that must take writes without a majority.
    ///
    /// # Errors
    ///
    /// Fails if the node is not ready, if the store refuses the write or cannot store it, or if too few members answer
    /// within five seconds.
    pub async fn write(&self, mutations: Vec<Mutation>) -> Result<WriteReceipt, TagError> {
        self.update_with(WriteOptions::of(&mutations), |_| mutations)
            .await
    }

    /// Writes what `plan` returns. No other write on this node comes in between, but one on another node can.
    ///
    /// # Errors
    ///
    /// Fails like [`write`](Self::write).
    pub async fn update(
        &self,
        plan: impl FnOnce(&TagStore) -> Vec<Mutation> + Send + 'static,
    ) -> Result<WriteReceipt, TagError> {
        self.update_with(WriteOptions::default(), plan).await
    }

    /// The same as [`update`](Self::update), with other options.
    ///
    /// # Errors
    ///
    /// Fails like [`write`](Self::write).
    pub async fn update_with(
        &self,
        options: WriteOptions,
        plan: impl FnOnce(&TagStore) -> Vec<Mutation> + Send + 'static,
    ) -> Result<WriteReceipt, TagError> {
        let members = self.0.members.borrow().len();
        let configured = self.0.copies.unwrap_or(members / 2 + 1).min(members);
        let needed = options.copies.unwrap_or(configured);
        if needed <= 1 {
            return self.store_here(plan).await;
        }
        // `Duration::MAX` would overflow.
        let deadline = Instant::now() + options.timeout.min(Duration::from_hours(24 * 365));
        // A write that cannot get its copies is better refused than left on a node that is cut off.
        while self.health().contact < needed {
            self.check_ready().await?;
            if timeout_at(deadline, sleep(RECHECK)).await.is_err() {
                return Err(TagError::CutOff { needed });
            }
        }
        // Half of an even number would be too few after a member was removed, which may have held a copy.
        let sources = needed.min(members / 2 + 1);
        if options.catches_up && sources > 1 {
            let passed = timeout_at(deadline, self.pass_barrier(sources)).await;
            passed.map_err(|_| TagError::CutOff { needed })??;
        }
        let receipt = self.store_here(plan).await?;
        let token = receipt.token;
        match timeout_at(deadline, self.wait_for(token, needed)).await {
            Ok(Ok(())) => Ok(receipt),
            // The write has happened, so no error may suggest otherwise.
            _ => Err(TagError::TooFewCopies { needed, token }),
        }
    }

    /// Waits until this node has what `sources` members, including itself, have stored now.
    async fn pass_barrier(&self, sources: usize) -> Result<(), TagError> {
        let begin = |worker: &mut Worker| {
            worker.check_ready()?;
            Ok(worker.store_mut().barrier(now())?)
        };
        let poll = move |worker: &mut Worker, barrier: &mut Barrier| {
            Ok((barrier.reached(&worker.store) >= sources).then_some(()))
        };
        self.call(begin, poll).await
    }

    async fn store_here(
        &self,
        plan: impl FnOnce(&TagStore) -> Vec<Mutation> + Send + 'static,
    ) -> Result<WriteReceipt, TagError> {
        let apply = |worker: &mut Worker| {
            worker.check_ready()?;
            let mutations = plan(&worker.store);
            Ok(worker.store_mut().apply(now(), &mutations)?)
        };
        self.call(apply, |worker, receipt| {
            Ok(Some(worker.stored.clone().map(|()| *receipt)?))
        })
        .await
    }
}
