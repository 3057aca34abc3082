//! Runs a pattern in simulated time, until the first commit.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::{Config, Input, Membership, Persist, Raft, Restored};

use super::pattern::{Pattern, TIMEOUT};
use crate::messages::disk;

/// A run without a commit counts as having taken this long.
const GIVE_UP: Micros = Micros::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Yielding {
    On,
    Off,
}

enum Event {
    Input(Input),
    /// The oldest write is durable.
    Synced(Persist),
    Restart,
}

struct Node {
    raft: Raft,
    disk: Restored,
    /// The time at which the disk has finished its writes so far.
    disk_idle_at: Micros,
    /// The latest arrival at each voter, which keeps the messages of a link in order.
    arrivals: Vec<Micros>,
}

struct Run<'a> {
    pattern: &'a Pattern,
    yielding: Yielding,
    random: Random,
    now: Micros,
    nodes: Vec<Node>,
    /// The events to come, by time and then in the order of their creation, each with the index of its node.
    events: BTreeMap<(Micros, u64), (usize, Event)>,
    created: u64,
}

/// Returns the time until some node has committed an entry.
pub(super) fn time_to_commit(pattern: &Pattern, yielding: Yielding, seed: u64) -> Micros {
    let mut run = Run::start(pattern, yielding, seed);
    while run.now < GIVE_UP {
        let (at, event) = run.next_event();
        run.handle(at, event);
        if run.nodes[at].raft.commit_index() > 0 {
            return run.now;
        }
    }
    GIVE_UP
}

impl<'a> Run<'a> {
    fn start(pattern: &'a Pattern, yielding: Yielding, seed: u64) -> Self {
        let ids = |is_witness| {
            let voters = (1..).map(NodeId).zip(&pattern.voters);
            voters.filter_map(move |(id, voter)| (voter.is_witness == is_witness).then_some(id))
        };
        let membership = Membership::new(ids(false), ids(true), []).unwrap();
        let mut run = Self {
            pattern,
            yielding,
            random: Random::new(seed),
            now: Micros::ZERO,
            nodes: Vec::new(),
            events: BTreeMap::new(),
            created: 0,
        };
        for (at, voter) in pattern.voters.iter().enumerate() {
            let mut disk = disk(voter.term, &voter.log);
            disk.snapshot.membership = membership.clone();
            let node = Node {
                raft: run.boot(at, disk.clone()),
                disk,
                disk_idle_at: Micros::ZERO,
                arrivals: vec![Micros::ZERO; pattern.voters.len()],
            };
            run.nodes.push(node);
        }
        run
    }

    fn boot(&mut self, at: usize, disk: Restored) -> Raft {
        if let Some(mean_ms) = self.pattern.voters[at].restart_ms {
            let uptime = Micros(self.random.below(2_000 * mean_ms));
            self.schedule(self.now + uptime, at, Event::Restart);
        }
        let config = Config {
            election_timeout: TIMEOUT,
            heartbeat_interval: self.pattern.heartbeat_interval,
            seed: self.random.next_u64(),
            ..Config::new(NodeId(at as u64 + 1))
        };
        let mut raft = Raft::new(config, disk, self.now).unwrap();
        if self.yielding == Yielding::Off {
            raft.disable_yielding();
        }
        raft
    }

    fn schedule(&mut self, time: Micros, at: usize, event: Event) {
        self.created += 1;
        self.events.insert((time, self.created), (at, event));
    }

    /// Advances the clock to the next event or timer.
    fn next_event(&mut self) -> (usize, Event) {
        let nodes = self.nodes.iter().enumerate();
        let timers = nodes.filter_map(|(at, node)| Some((node.raft.next_deadline()?, at)));
        let (deadline, at) = timers.min().unwrap();
        let due = (self.events.first_entry()).filter(|event| event.key().0 <= deadline);
        let (time, event) = due.map_or((deadline, (at, Event::Input(Input::Tick))), |event| {
            (event.key().0, event.remove())
        });
        self.now = self.now.max(time);
        event
    }

    fn handle(&mut self, at: usize, event: Event) {
        match event {
            Event::Input(input) => self.step(at, input),
            Event::Synced(write) => {
                for record in write.records() {
                    self.nodes[at].disk.apply(record).unwrap();
                }
                self.step(at, Input::Persisted { io: write.io });
            }
            Event::Restart => {
                (self.events).retain(|_, (of, it)| *of != at || !matches!(it, Event::Synced(_)));
                self.nodes[at].disk_idle_at = self.now;
                self.nodes[at].raft = self.boot(at, self.nodes[at].disk.clone());
            }
        }
    }

    fn step(&mut self, at: usize, input: Input) {
        let voter = &self.pattern.voters[at];
        let effects = std::mem::take(self.nodes[at].raft.step(self.now, input).unwrap());
        if let Some(write) = effects.persist {
            // The writes that wait for a busy disk share the next sync.
            let (node, duration) = (&mut self.nodes[at], Micros::from_millis(voter.write_ms));
            if node.disk_idle_at <= self.now + duration {
                node.disk_idle_at = node.disk_idle_at.max(self.now) + duration;
            }
            self.schedule(self.nodes[at].disk_idle_at, at, Event::Synced(write));
        }
        for message in effects.send {
            let to = usize::try_from(message.to.0 - 1).unwrap();
            let Some(delay_ms) = voter.delays_ms[to] else {
                continue;
            };
            // Jitter adds up to a tenth.
            let delay = Micros(delay_ms * (1_000 + self.random.below(100)));
            let arrival = self.nodes[at].arrivals[to].max(self.now + delay);
            self.nodes[at].arrivals[to] = arrival;
            self.schedule(arrival, to, Event::Input(Input::Receive(message)));
        }
    }
}
