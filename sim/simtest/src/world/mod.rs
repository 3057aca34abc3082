//! The event loop of a simulated group. A run has a period of faults, and then one in which the group must recover.

mod clients;
mod database;
mod divergence;
mod drawn;
#[cfg(test)]
mod failover;
mod first_state;
mod founders;
#[cfg(feature = "mutants")]
mod invariants;
mod leftovers;
mod machine;
mod midway;
mod mistakes;
mod nemesis;
mod network;
mod operator;
mod oracle;
mod process;
#[cfg(test)]
mod progress;
#[cfg(test)]
#[cfg(feature = "mutants")]
mod raft_bugs;
#[cfg(feature = "mutants")]
mod reports;
#[cfg(feature = "mutants")]
mod stragglers;
#[cfg(feature = "mutants")]
mod watch;

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};
use quorate_host::{File, Framing, JobId, LinkId};

use self::clients::Client;
use self::nemesis::{Nemesis, Repair};
use self::network::{Network, Packet};
use self::oracle::Oracle;
use self::process::{ProcessId, Server};
use crate::faults::Setup;
use crate::run::{Coverage, Run, Violation};

const ELECTION_TIMEOUT: Micros = Micros::from_millis(200);
const FAULTS_END: Micros = Micros::from_secs(10);
const RECOVERY_END: Micros = Micros::from_secs(40);

/// A check fails with a description of what happened.
type Checked = Result<(), String>;

struct World {
    setup: Setup,
    /// `RaftNode` uses JSON, and `quorate-node` the binary framing.
    framing: Framing,
    random: Random,
    now: Micros,
    /// Ordered by time, and then by the order in which they were scheduled.
    events: BTreeMap<(Micros, u64), Event>,
    counter: u64,
    /// The longest usual delay of a packet, a file operation and a task.
    network_delay: Micros,
    disk_delay: Micros,
    task_delay: Micros,
    /// By node ID, from 1.
    servers: Vec<Server>,
    network: Network,
    clients: Vec<Client>,
    nemesis: Nemesis,
    oracle: Oracle,
    #[cfg(feature = "mutants")]
    invariants: invariants::Invariants,
    coverage: Coverage,
}

enum Event {
    Wake(ProcessId),
    Operation(ProcessId, JobId),
    Task(ProcessId),
    Progress(ProcessId),
    FrozenSnapshot(ProcessId, File, Vec<u8>),
    FailedSnapshot(ProcessId),
    Packet(ProcessId, LinkId, Packet),
    Start(NodeId),
    Dial,
    Client(usize),
    Fault,
    Repair(Repair),
    Operator,
}

/// Runs a group under the faults that `seed` selects, and checks the guarantees of its nodes.
///
/// # Errors
///
/// If the nodes break a guarantee.
///
/// # Panics
///
/// If the number of nodes is not from 1 to [`Setup::MAX_NODES`].
pub fn simulate(setup: Setup, seed: u64) -> Result<Run, Violation> {
    let (nodes, most) = (setup.nodes, Setup::MAX_NODES);
    assert!(
        (1..=most).contains(&nodes),
        "a group has 1 to {most} nodes, not {nodes}"
    );
    let mut world = World::new(setup, seed);
    match world.run() {
        Ok(()) => Ok(Run {
            coverage: world.oracle.count(world.coverage),
            steps: world.oracle.into_steps(),
        }),
        Err(description) => Err(Violation {
            at: world.now,
            description,
        }),
    }
}

impl World {
    fn new(setup: Setup, seed: u64) -> Self {
        let mut random = Random::new(seed);
        let mut delay = || Micros([300, 3_000, 15_000][random.index(3)]);
        let mut world = Self {
            network_delay: delay(),
            disk_delay: delay(),
            task_delay: delay(),
            nemesis: Nemesis::new(setup, &mut random),
            setup,
            framing: if seed % 7 == 4 {
                Framing::Json
            } else {
                Framing::Binary
            },
            random,
            now: Micros::ZERO,
            events: BTreeMap::new(),
            counter: 0,
            servers: Vec::new(),
            network: Network::default(),
            clients: Vec::new(),
            oracle: Oracle::default(),
            #[cfg(feature = "mutants")]
            invariants: invariants::Invariants::new(setup.nodes),
            coverage: Coverage::default(),
        };
        for _ in 0..setup.nodes {
            world.add_server();
        }
        if setup.faults.membership_changes && setup.nodes > 1 && world.random.chance(150) {
            world.mislead_founder();
        }
        world.add_clients();
        world.after(ELECTION_TIMEOUT, Event::Dial);
        world.after(ELECTION_TIMEOUT, Event::Operator);
        world.after(ELECTION_TIMEOUT.times(5), Event::Fault);
        world
    }

    /// Processes the events before `end`, and returns whether the run is over.
    fn run_until(&mut self, end: Micros) -> Result<bool, String> {
        while let Some(next) = self.events.first_entry().filter(|it| it.key().0 < end) {
            let ((at, _), event) = next.remove_entry();
            self.now = at;
            match event {
                Event::Wake(pid) => self.wake(pid)?,
                Event::Operation(pid, job) => self.perform_operation(pid, job),
                Event::Task(pid) => self.perform_task(pid)?,
                Event::Progress(pid) => self.report_progress(pid),
                Event::FrozenSnapshot(pid, file, bytes) => self.write_snapshot(pid, file, bytes),
                Event::FailedSnapshot(pid) => self.fail_snapshot(pid),
                Event::Packet(pid, link, packet) => self.deliver(pid, link, packet)?,
                Event::Start(node) => self.start(node)?,
                Event::Dial => self.dial(),
                Event::Client(client) => self.send_request(client),
                Event::Fault => self.inject_fault(),
                Event::Repair(repair) => self.repair(repair),
                Event::Operator if self.has_recovered() => {
                    if !std::mem::take(&mut self.nemesis.restores) {
                        return Ok(true);
                    }
                    self.restore_group()?;
                    self.operate();
                }
                Event::Operator => self.operate(),
            }
            #[cfg(feature = "mutants")]
            self.invariants.check()?;
        }
        Ok(false)
    }

    fn run(&mut self) -> Checked {
        if self.run_until(RECOVERY_END)? {
            #[cfg(feature = "mutants")]
            self.invariants.check_rules()?;
            return Ok(());
        }
        let running = self.servers.iter().filter_map(|it| it.process.as_ref());
        let states = running.map(|process| {
            let status = process.node.status();
            let (id, term, applied) = (status.id, status.term, status.applied_index);
            format!(
                "{id} is a {:?} in term {term} at index {applied}",
                status.role
            )
        });
        let states = states.collect::<Vec<_>>().join(", ");
        Err(format!("the group has not recovered: {states}"))
    }

    /// Returns whether the members are in place, can read every command, and have served every client again.
    fn has_recovered(&self) -> bool {
        let is_current = |node: &NodeId| {
            let process = self.server(*node).process.as_ref();
            process.is_some_and(|it| {
                it.machine.executed == self.oracle.executed() && it.node.is_loaded()
            })
        };
        self.clients.iter().all(Client::is_finished)
            && self.nemesis.is_idle()
            && self.nemesis.members.iter().all(is_current)
    }

    /// Schedules an event after a random delay of up to `longest`.
    fn after(&mut self, longest: Micros, event: Event) {
        let at = self.now + self.delay(longest);
        self.at(at, event);
    }

    fn at(&mut self, at: Micros, event: Event) {
        let number = self.next_number();
        self.events.insert((at.max(self.now), number), event);
    }

    fn delay(&mut self, longest: Micros) -> Micros {
        self.random.span(Micros(longest.0 / 10), longest)
    }

    fn next_number(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }
}
