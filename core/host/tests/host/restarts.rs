//! A node that restarts every few commands behaves like one that keeps running, with a durable state or without.

use std::assert_matches;

use quorate_base::{Micros, Random};
use quorate_host::{Node, OpenError, Options, Output, Stop};

use crate::driver::{Driver, read, release};

const SNAPSHOT_BYTES: u64 = 10_000;

fn settings(version: u32) -> Options {
    let mut options = release(version);
    options.snapshot_bytes = SNAPSHOT_BYTES;
    options
}

struct Process {
    driver: Driver,
    /// The bookmark of the last commit, if the state is durable.
    bookmark: Option<Vec<u8>>,
    /// The commands since that commit.
    uncommitted: usize,
}

impl Process {
    fn new(is_durable: bool, state_bytes: u64) -> Self {
        let mut driver = if is_durable {
            Driver::durable(settings(2), &[1])
        } else {
            Driver::leader(settings(2))
        };
        driver.state_bytes = state_bytes;
        Self {
            driver,
            bookmark: is_durable.then(Vec::new),
            uncommitted: 0,
        }
    }

    fn open(&self, version: u32) -> Result<Driver, OpenError> {
        let mut stored = read(&self.driver.files)?;
        let sessions = (self.bookmark.as_ref()).and_then(|it| stored.attach_state(it));
        let node = Node::open(settings(version), stored, Micros::ZERO)?;
        let mut driver = Driver::unstarted(node, self.driver.files.clone());
        driver.sessions = sessions.unwrap_or_default();
        driver.state_bytes = self.driver.state_bytes;
        Ok(driver)
    }

    fn restart(&mut self) {
        let (old, mut new) = (self.driver.node.status(), self.open(2).unwrap());
        new.is_stuck = true;
        let mut outputs = Some(new.settle());
        while outputs.is_some() {
            // A local read must not miss what was acknowledged.
            let is_complete = new.node.status().applied_index >= old.applied_index;
            assert!(is_complete || !new.node.is_loaded());
            outputs = new.work();
        }
        new.is_stuck = false;
        let status = new.node.status();
        assert!(new.node.is_loaded());
        assert_eq!((status.group, status.version), (old.group, 2));
        assert_eq!(new.sessions.encode(), self.driver.sessions.encode());
        assert!(self.bookmark.is_none() || new.executions == self.uncommitted);
        new.time = self.driver.time;
        self.driver = new;
    }

    fn write(&mut self, bytes: usize) {
        let (time, pause) = (self.driver.time, Micros::from_millis(30));
        self.driver.wait(pause);
        self.driver.write(bytes);
        assert!(self.driver.time >= time + pause, "the time stands still");
        self.uncommitted += 1;
        let mut commit = self.driver.commit();
        // Each restart leaves a session behind, so commits by size get ever rarer.
        if commit.is_none() && self.uncommitted >= 3 {
            self.driver.wait(Micros::from_secs(1));
            commit = self.driver.commit();
        }
        if let Some(bookmark) = commit {
            (self.bookmark, self.uncommitted) = (Some(bookmark), 0);
        }
    }
}

#[test]
fn restarts_change_neither_the_state_nor_the_length_of_the_log() {
    for (is_durable, state_bytes) in [(true, 0), (false, 0), (false, 160_000)] {
        let mut random = Random::new(state_bytes);
        let mut process = Process::new(is_durable, state_bytes);
        let threshold = SNAPSHOT_BYTES.max(state_bytes / 4);
        for count in 1..=150 {
            let before = process.driver.node.status();
            process.write(500 + random.index(1_000));
            if count % 4 == 0 || random.chance(200) {
                process.restart();
            }
            let after = process.driver.node.status();
            assert!(after.log_bytes < threshold * 3 / 2 + 3_000, "{after:?}");
            // Before its first snapshot, a node does not know the size of its state.
            if (1..after.snapshot_index).contains(&before.snapshot_index) {
                assert!(before.log_bytes > threshold / 3, "{before:?}");
            }
        }
        // Only the state still knows of the version.
        let outputs = process.open(1).unwrap().settle();
        assert_matches!(
            outputs[..],
            [Output::Stopped(Stop::Outdated(_))],
            "{outputs:?}"
        );
    }
}
