//! One real Raft node with a minimal host: a disk, a state machine and a clock.
//!
//! The clock moves only by a few fixed delays, which end just before or just after the limits of a lease, or long after
//! every timer. A search therefore does not vary the random lengths of timeouts.

use std::hash::Hash;
use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::{
    Config, Entries, Entry, Input, Message, Persist, Raft, Read, ReadPolicy, Record, RemovalPolicy,
    Restored,
};
use quorate_testkit::{ELECTION, Rule, RuleSet, Spec};

use crate::fingerprint::{Fingerprint, INSTANTS};
use crate::search::Broken;

/// A delay after which every timer has expired, and the node has forgotten every closed connection.
pub(crate) const LONG: Micros = Micros(20 * ELECTION.0);
/// The first instant at which a lease is unsafe, if both clocks can drift by [`DRIFT_PPM`].
pub(crate) const LEASE: Micros =
    Micros((ELECTION.0 * (1_000_000 - DRIFT_PPM as u64)).div_ceil(1_000_000 + DRIFT_PPM as u64));
const DRIFT_PPM: u32 = 100_000;

/// Adjusts the settings of a node.
pub(crate) type Settings = fn(&mut Config);

pub(crate) const DEFAULTS: Settings = |_| {};
pub(crate) const LEASES: Settings = |it| {
    it.reads = ReadPolicy::Lease {
        max_drift_ppm: DRIFT_PPM,
    }
};
/// The algorithm of the paper, without pre-vote and check-quorum.
pub(crate) const PAPER: Settings = |it| (it.pre_vote, it.check_quorum) = (false, false);
pub(crate) const SMALL_APPENDS: Settings =
    |it| (it.max_append_entries, it.max_inflight_appends) = (1, 2);
pub(crate) const FEW_BYTES: Settings = |it| it.max_append_bytes = 1;
pub(crate) const KEEPS_LEADING: Settings = |it| it.removal = RemovalPolicy::KeepLeading;

#[derive(Clone, Debug)]
pub(crate) enum Event {
    Input(Input),
    /// Moves the clock. The node notices at its next input.
    Wait(Micros),
    /// Completes the oldest `writes` of a slow disk, and reports them at once.
    Sync {
        writes: usize,
    },
    /// Lets a slow state machine apply that many entries.
    Apply {
        entries: u64,
    },
    /// Takes a snapshot at the applied index, and compacts the log up to there.
    Snapshot,
    /// Crashes and restarts the node. The first `torn` records or entries of the pending writes reach the disk.
    Restart {
        torn: usize,
        keeps_state: bool,
    },
}

/// What a node has done in one event.
#[derive(Default)]
pub(crate) struct Output {
    pub(crate) sent: Vec<Message>,
    pub(crate) served: Vec<Read>,
    pub(crate) tested: RuleSet,
}

#[derive(Clone)]
pub(crate) struct Host {
    pub(crate) raft: Raft,
    pub(crate) now: Micros,
    /// The judge of every step, if the search has one.
    pub(crate) spec: Option<Spec>,
    pub(crate) has_slow_disk: bool,
    pub(crate) has_slow_machine: bool,
    disk: Arc<Restored>,
    writes: Vec<Persist>,
    /// The last index that the state machine may apply.
    handed: u64,
}

impl Host {
    pub(crate) fn new(id: NodeId, disk: Restored, adjust: impl Fn(&mut Config)) -> Self {
        let (mut config, now) = (Config::new(id), Micros(INSTANTS.start) + LONG);
        adjust(&mut config);
        assert_eq!(config.election_timeout, ELECTION);
        Self {
            raft: Raft::new(config, disk.clone(), now).unwrap(),
            now,
            spec: None,
            has_slow_disk: false,
            has_slow_machine: false,
            disk: Arc::new(disk),
            writes: Vec::new(),
            handed: 0,
        }
    }

    /// Returns a hasher that has hashed this host. Times count back from now, and all that are long past are equal.
    pub(crate) fn hasher(&self) -> Fingerprint {
        let mut hasher = Fingerprint::since(self.now.since(LONG) + ELECTION.times(8));
        self.raft.fingerprint(&mut hasher);
        let (disk, stored) = (&self.disk, self.disk.hard_state);
        (stored.term, stored.vote, stored.commit_index).hash(&mut hasher);
        let last = disk.entries.last().map(Entry::prefix_hash);
        (disk.snapshot.position, disk.boundary, last, self.handed).hash(&mut hasher);
        for write in &self.writes {
            let stored = write.hard_state;
            (stored.term, stored.vote, stored.commit_index).hash(&mut hasher);
            (&write.snapshot, write.truncate_from, &write.entries).hash(&mut hasher);
        }
        self.spec.hash(&mut hasher);
        hasher
    }

    /// Returns whether an event can happen now, as far as the host knows.
    pub(crate) fn allows(&self, event: &Event) -> bool {
        let applied = self.raft.applied_index();
        match *event {
            Event::Input(_) | Event::Wait(_) => true,
            Event::Sync { writes } => writes <= self.writes.len(),
            Event::Apply { entries } => applied + entries <= self.handed,
            Event::Snapshot => applied > self.raft.snapshot().position.index,
            Event::Restart { torn, keeps_state } => {
                let size = |write: &Persist| {
                    write.records().count() + write.entries.len().saturating_sub(1)
                };
                torn <= self.writes.iter().map(size).sum()
                    && (!keeps_state || applied > 0 && torn == 0)
            }
        }
    }

    /// Handles an event that the host [allows](Self::allows), and returns whether the node accepted it.
    pub(crate) fn handle(&mut self, event: &Event, output: &mut Output) -> Result<bool, Broken> {
        let is_accepted = match *event {
            Event::Input(ref input) => self.step(input.clone(), output)?,
            Event::Wait(delay) => {
                self.now = self.now + delay;
                true
            }
            Event::Sync { writes } => self.sync(writes, output)?,
            Event::Apply { entries } => {
                let index = self.raft.applied_index() + entries;
                self.step(Input::Applied { index }, output)?
            }
            Event::Snapshot => {
                let index = self.raft.applied_index();
                self.step(Input::SnapshotTaken { index }, output)?
                    && self.step(Input::Compact { index }, output)?
            }
            Event::Restart { torn, keeps_state } => self.restart(torn, keeps_state, output)?,
        };
        while is_accepted && self.do_pending_work(output)? {}
        Ok(is_accepted)
    }

    /// Lets a disk or a state machine that is not slow do its work, and returns whether there was any.
    fn do_pending_work(&mut self, output: &mut Output) -> Result<bool, Broken> {
        if !self.has_slow_disk && !self.writes.is_empty() {
            self.sync(1, output)
        } else if !self.has_slow_machine && self.raft.applied_index() < self.handed {
            self.step(Input::Applied { index: self.handed }, output)
        } else {
            Ok(false)
        }
    }

    fn step(&mut self, input: Input, output: &mut Output) -> Result<bool, Broken> {
        let (takes_snapshot, boundary) = (
            matches!(input, Input::SnapshotTaken { .. }),
            self.raft.log().boundary(),
        );
        let compacts = matches!(input, Input::Compact { .. });
        if self.raft.step(self.now, input).is_err() {
            return Ok(false);
        }
        if let Some(spec) = &mut self.spec {
            output.tested = output.tested.union(spec.stepped(&self.raft)?);
        }
        let effects = self.raft.effects_mut();
        if effects
            .persist
            .as_ref()
            .is_some_and(|it| it.snapshot.is_some())
        {
            self.handed = 0;
        }
        self.handed = effects.committed.clone().last().unwrap_or(self.handed);
        self.writes.extend(effects.persist.take());
        output.sent.append(&mut effects.send);
        output.served.append(&mut effects.reads);
        if takes_snapshot {
            self.store(Record::Snapshot((**self.raft.snapshot()).clone()))?;
        } else if compacts && self.raft.log().boundary() != boundary {
            self.store(Record::Compaction(self.raft.log().boundary()))?;
        }
        Ok(true)
    }

    fn sync(&mut self, count: usize, output: &mut Output) -> Result<bool, Broken> {
        let mut io = 0;
        for _ in 0..count {
            let write = self.writes.remove(0);
            write.records().try_for_each(|record| self.store(record))?;
            io = write.io;
        }
        self.step(Input::Persisted { io }, output)
    }

    fn restart(
        &mut self,
        torn: usize,
        keeps_state: bool,
        output: &mut Output,
    ) -> Result<bool, Broken> {
        self.tear(torn)?;
        let applied_index = if keeps_state {
            self.raft.applied_index()
        } else {
            0
        };
        let disk = Restored {
            applied_index,
            ..(*self.disk).clone()
        };
        let restarted = Raft::new(self.raft.config().clone(), disk, self.now);
        self.raft = restarted.map_err(|_| Rule::RestartRecoversDisk)?;
        // Only the host knows how far its state machine has come.
        if self.raft.applied_index() != applied_index.max(self.disk.snapshot.position.index) {
            return Err(Rule::AppliedIsTrue.into());
        }
        self.handed = 0;
        if let Some(spec) = &mut self.spec {
            output.tested = output.tested.union(spec.restarted(&self.raft)?);
        }
        self.step(Input::Tick, output)
    }

    /// Stores the first `units` of the pending writes, and loses the rest. A unit is an entry, or any other record.
    fn tear(&mut self, mut units: usize) -> Result<(), Broken> {
        let writes = std::mem::take(&mut self.writes);
        for mut record in writes.iter().flat_map(Persist::records) {
            if units == 0 {
                break;
            }
            if let Record::Entries { entries, .. } = &mut record {
                let kept = entries[..entries.len().min(units)].to_vec();
                units -= kept.len();
                *entries = Entries::new(entries.previous_hash(), kept).unwrap();
            } else {
                units -= 1;
            }
            self.store(record)?;
        }
        Ok(())
    }

    /// A record that does not fit would make the journal unreadable.
    fn store(&mut self, record: Record) -> Result<(), Broken> {
        let stored = Arc::make_mut(&mut self.disk).apply(record);
        stored.map_err(|_| Rule::RestartRecoversDisk.into())
    }
}
