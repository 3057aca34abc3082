//! Reads of the state: linearizable, local, and those that wait for a condition.

use std::panic::{self, AssertUnwindSafe};
use std::sync::Arc;

use quorate_host::machine::StateStore;
use quorate_host::{Refusal, Request};
use tokio::sync::oneshot;
use tokio::time::{self, Instant};

use super::Node;
use crate::driver::Action;
use crate::error::Error;

/// Reads. Any node accepts them.
impl<M: StateStore> Node<M> {
    /// Runs `query` on a state that includes every command that has finished before this call, on any node.
    ///
    /// The query runs on the state machine's thread, so commands wait for it. If it panics, this call panics, and the
    /// node keeps running.
    ///
    /// # Errors
    ///
    /// If no majority answers in time, the state machine is busy for too long, the queue is full, or the node stops.
    pub async fn read<T: Send + 'static>(
        &self,
        query: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<T, Error> {
        self.query_once(Request::Read.into(), query).await
    }

    /// Runs `query` like [`Node::read`], but on this node's current state, which may be out of date.
    ///
    /// It needs no majority. The state includes every command that has finished on this node since it started.
    /// The read waits until the node is a member, and has replayed its log.
    ///
    /// # Errors
    ///
    /// If the state machine is loading or busy for too long, the queue is full, or the node stops.
    pub async fn read_local<T: Send + 'static>(
        &self,
        query: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<T, Error> {
        self.query_once(Action::LocalRead, query).await
    }

    /// Waits until this node's state meets `condition`.
    ///
    /// The condition runs on the state machine's thread, at once and after each batch of commands, so it can miss a
    /// state that does not last. Another client may act first, so follow it with a command that checks again.
    ///
    /// # Errors
    ///
    /// If the [timeout](Node::with_timeout) passes, the queue is full, or the node stops.
    pub async fn wait_for(
        &self,
        mut condition: impl FnMut(&M) -> bool + Send + 'static,
    ) -> Result<(), Error> {
        let query = move |machine: &M| condition(machine).then_some(());
        self.query(Action::LocalRead, query, Error::ConditionNotMet)
            .await
    }

    async fn query_once<T: Send + 'static>(
        &self,
        action: Action,
        query: impl FnOnce(&M) -> T + Send + 'static,
    ) -> Result<T, Error> {
        let mut unused = Some(query);
        let once = move |machine: &M| unused.take().map(|query| query(machine));
        self.query(action, once, Error::MachineBusy).await
    }

    /// Runs `query` until it has a result.
    async fn query<T: Send + 'static>(
        &self,
        action: Action,
        mut query: impl FnMut(&M) -> Option<T> + Send + 'static,
        timed_out: Error,
    ) -> Result<T, Error> {
        let start = Instant::now();
        let mut permit = Some(
            Arc::clone(&self.shared.reads)
                .try_acquire_owned()
                .map_err(|_| Refusal::QueueFull)?,
        );
        let (sender, result) = oneshot::channel();
        let mut caller = Some(sender);
        let attempt = move |machine: &M| {
            if let Some(sender) = caller.take().filter(|it| !it.is_closed()) {
                let result = panic::catch_unwind(AssertUnwindSafe(|| query(machine)));
                // A condition returns its permit too. Otherwise callers that have left could use up all of them.
                drop(permit.take());
                match result.transpose() {
                    Some(result) => drop(sender.send(result)),
                    None => caller = Some(sender),
                }
            }
            caller.is_none()
        };
        self.request(action, Some(Box::new(attempt))).await?;
        tokio::select! {
            biased;
            result = result => match result {
                Ok(result) => Ok(result.unwrap_or_else(|panic| panic::resume_unwind(panic))),
                Err(_) => Err(Refusal::Stopped.into()),
            },
            _ = self.closed() => Err(Refusal::Stopped.into()),
            () = time::sleep(self.timeout.saturating_sub(start.elapsed())) => Err(timed_out),
        }
    }
}
