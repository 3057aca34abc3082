//! The worker's queue, and its two loops: on a thread of its own, or as a task that blocks its runtime.

use std::pin::pin;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

use tokio::sync::Notify;
use tokio::{task, time};

use super::TagError;
use super::worker::Worker;

/// The jobs that run within this time share one sync of the log.
const BATCH: Duration = Duration::from_millis(10);

type Job = Box<dyn FnOnce(&mut Worker) + Send>;

#[derive(Clone)]
pub(super) struct Jobs {
    sender: mpsc::Sender<Job>,
    arrival: Arc<Notify>,
}

pub(super) struct Queue {
    receiver: mpsc::Receiver<Job>,
    /// Wakes a task, which cannot wait on the receiver.
    arrival: Arc<Notify>,
}

impl Jobs {
    pub(super) fn new() -> (Self, Queue) {
        let (sender, receiver) = mpsc::channel();
        let arrival = Arc::default();
        let queue = Queue {
            receiver,
            arrival: Arc::clone(&arrival),
        };
        (Self { sender, arrival }, queue)
    }

    pub(super) fn send(
        &self,
        job: impl FnOnce(&mut Worker) + Send + 'static,
    ) -> Result<(), TagError> {
        self.sender
            .send(Box::new(job))
            .map_err(|_| TagError::Stopped)?;
        self.arrival.notify_one();
        Ok(())
    }
}

impl Queue {
    /// The thread has no runtime, so that a caller's closure may use Tokio's blocking functions.
    pub(super) fn run_on_thread(self, mut worker: Worker) {
        worker.commit();
        while !worker.is_stopping {
            let first = self.receiver.recv_timeout(worker.until_commit()).ok();
            self.run_batch(&mut worker, first);
        }
    }

    pub(super) async fn run_as_task(self, mut worker: Worker) {
        let mut timer = pin!(time::sleep(Duration::ZERO));
        worker.commit();
        while !worker.is_stopping {
            if self.run_batch(&mut worker, None) {
                // Lets the runtime poll its sockets. Clients that have left during the sync then withdraw their writes.
                task::yield_now().await;
            } else {
                // Moving a timer can cost a system call, and one that fires early does no harm.
                if timer.is_elapsed() {
                    timer
                        .as_mut()
                        .reset(time::Instant::now() + worker.until_commit());
                }
                tokio::select! {
                    biased;
                    () = self.arrival.notified() => {}
                    () = &mut timer => {}
                }
            }
        }
    }

    /// Returns whether it has committed. Otherwise it has emptied the queue.
    fn run_batch(&self, worker: &mut Worker, first: Option<Job>) -> bool {
        let start = Instant::now();
        let mut is_full = false;
        for job in first.into_iter().chain(self.receiver.try_iter()) {
            job(worker);
            is_full = start.elapsed() >= BATCH;
            if is_full {
                break;
            }
        }
        let commits = is_full || worker.is_stopping || worker.until_commit().is_zero();
        if commits {
            worker.commit();
        }
        commits
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use std::collections::BTreeMap;

    use quorate_replica::keyspace::Operation;
    use tokio::time;

    use crate::NodeId;
    use crate::tags::{Mutation, TagConfig, TagNode, TagStore};

    fn config(folder: &tempfile::TempDir) -> TagConfig {
        TagConfig::new("test", NodeId(1), folder.path(), "a secret for this test")
    }

    #[tokio::test]
    async fn by_default_a_closure_may_block_on_a_channel_of_tokio() {
        let folder = tempfile::tempdir().unwrap();
        let node = TagNode::start(config(&folder)).await.unwrap();
        let (sender, mut receiver) = tokio::sync::mpsc::channel(1);
        node.read(move |_| sender.blocking_send(7))
            .await
            .unwrap()
            .unwrap();
        assert_eq!(receiver.recv().await, Some(7));
    }

    #[tokio::test]
    async fn closing_waits_two_seconds_for_a_peer_that_lacks_a_write() {
        let folders = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let node = TagNode::start(config(&folders[0]).copies(1).block_runtime())
            .await
            .unwrap();
        let peer = TagConfig::new(
            "test",
            NodeId(2),
            folders[1].path(),
            "a secret for this test",
        );
        let peer = TagNode::start(peer.block_runtime()).await.unwrap();
        let members: BTreeMap<_, _> = node.members().into_iter().chain(peer.members()).collect();
        for node in [&node, &peer] {
            node.set_members(members.clone()).await.unwrap();
        }
        let first = node.write(Vec::new()).await.unwrap().token;
        node.wait_for(first, 2).await.unwrap();
        peer.close().await;
        let operation = Operation::Write { value: "x".into() };
        node.write(vec![Mutation::Apply {
            key: "register".into(),
            operation,
        }])
        .await
        .unwrap();

        time::pause();
        let start = time::Instant::now();
        node.close().await;
        assert_eq!(start.elapsed().as_millis() / 10, 200);
    }

    #[tokio::test]
    async fn a_read_waits_for_the_commit_of_an_earlier_write_but_not_of_a_later_one() {
        let folder = tempfile::tempdir().unwrap();
        let node = TagNode::start(config(&folder).block_runtime())
            .await
            .unwrap();
        let authors = |store: &TagStore| {
            let replica = store.replica();
            (replica.store().context().len(), replica.durable().len())
        };
        // The worker shares this thread, so it takes all three as one batch.
        let (before, written, after) = tokio::join!(
            node.read(authors),
            node.write(Vec::new()),
            node.read(authors)
        );
        assert_eq!((before.unwrap(), after.unwrap()), ((0, 0), (1, 1)));
        assert_eq!(node.read_tokens(), [written.unwrap().token]);
        node.close().await;
        TagNode::start(config(&folder))
            .await
            .expect("the folder is free");
    }
}
