//! The state machine of the tests: a map, with commands that misbehave on request.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

use quorate_node::{Node, StateMachine};
use serde::{Deserialize, Serialize};
use tokio::sync::{RwLock, RwLockWriteGuard, Semaphore};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Store {
    pub(crate) values: BTreeMap<String, String>,
    /// The value of each short `Put`, which shows lost and repeated commands.
    pub(crate) written: Vec<String>,
}

#[derive(Serialize, Deserialize)]
pub(crate) enum Command {
    Put(String, String),
    Remove(String),
    /// Waits at [`Store::GATE`].
    Wait,
    Panic,
    Random,
}

static GATE: Gate = Gate::new();

impl Store {
    /// Only one test may use it.
    pub(crate) const GATE: &Gate = &GATE;
}

impl StateMachine for Store {
    type Command = Command;
    type Reply = Option<String>;

    fn apply(&mut self, command: Command) -> Option<String> {
        match command {
            Command::Put(key, value) => {
                self.written
                    .extend((value.len() < 20).then(|| value.clone()));
                return self.values.insert(key, value);
            }
            Command::Remove(key) => return self.values.remove(&key),
            Command::Wait => GATE.pass(),
            Command::Panic => panic!("as requested"),
            Command::Random => return Some(RandomState::new().hash_one(0).to_string()),
        }
        None
    }
}

pub(crate) fn put(key: &str, value: &str) -> Command {
    Command::Put(key.into(), value.into())
}

pub(crate) async fn get(node: &Node<Store>, key: &'static str) -> Option<String> {
    let value = node.read(move |store| store.values.get(key).cloned());
    value.await.unwrap()
}

/// Blocks threads for as long as a test wants.
pub(crate) struct Gate {
    barrier: RwLock<()>,
    arrivals: Semaphore,
}

impl Gate {
    pub(crate) const fn new() -> Self {
        Self {
            barrier: RwLock::const_new(()),
            arrivals: Semaphore::const_new(0),
        }
    }

    /// Closes the gate until the result is dropped.
    pub(crate) async fn close(&self) -> RwLockWriteGuard<'_, ()> {
        self.barrier.write().await
    }

    pub(crate) fn pass(&self) {
        self.arrivals.add_permits(1);
        drop(self.barrier.blocking_read());
    }

    pub(crate) async fn wait_for_arrivals(&self, count: u32) {
        let arrivals = super::eventually(self.arrivals.acquire_many(count)).await;
        arrivals.unwrap().forget();
    }
}
