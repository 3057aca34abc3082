//! Three members, their network and their membership log, with the rules that concern more than one member.

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use quorate_crdt::{Entry, Table, VersionVector};

use crate::driver::Memo;
use crate::process::{Input, Process, Setup};
use crate::replica::first_table;
use crate::rules::{BELIEVES_STORED, CONVERGES, Ledger, REPLICATED};
use crate::subject::{Content, MEMBERS, Packet, id, index};

/// Far more sync rounds than a recovery needs. A transfer from a member that has left is given up after 16.
const MOST_ROUNDS: usize = 100;
/// This many processes take about 400 MB.
const MOST_REMEMBERED: usize = 100_000;

#[derive(Clone)]
pub(crate) struct World {
    pub(crate) processes: [Rc<Process>; 3],
    /// The member that has left for good, with its disk.
    pub(crate) gone: Option<usize>,
    /// Every packet that was sent, sorted. Each can arrive at any time, repeatedly or never.
    pub(crate) network: Vec<Rc<Packet>>,
    pub(crate) log: Rc<[Rc<Packet>]>,
    table: Rc<Table>,
    ledger: Rc<Ledger>,
    waits: [Option<Wait>; 3],
}

/// A call that waits for replication.
#[derive(Clone, Hash)]
struct Wait {
    held: Rc<VersionVector>,
    /// The members whose disks have had all of that at some moment since the call.
    stored_by: [bool; 3],
}

/// A process after an input, and the packets that it has sent.
type Outcome = (Rc<Process>, Vec<Rc<Packet>>);

/// Runs inputs. The same input reaches the same process in thousands of runs, so it can remember the results.
pub(crate) struct Runner {
    pub(crate) setup: Setup,
    results: Memo<(u64, Input), Outcome>,
    processes: Memo<u64, Rc<Process>>,
    /// It is off in episodes, whose inner states rarely occur again.
    pub(crate) remembers: bool,
}

impl Runner {
    pub(crate) fn new(setup: Setup) -> Self {
        Self {
            setup,
            results: Memo::new(),
            processes: Memo::new(),
            remembers: false,
        }
    }

    fn run(&mut self, process: &mut Rc<Process>, input: &Input) -> Vec<Rc<Packet>> {
        if !self.remembers {
            return Rc::make_mut(process).give(input, &self.setup);
        }
        if self.processes.len() > MOST_REMEMBERED {
            self.processes.clear();
            self.results.clear();
        }
        let key = (process.fingerprint(), input.clone());
        let (next, packets) = self.results.entry(key).or_insert_with(|| {
            let mut next = Process::clone(process);
            let packets = next.give(input, &self.setup);
            let known = self.processes.entry(next.fingerprint());
            (Rc::clone(known.or_insert_with(|| Rc::new(next))), packets)
        });
        *process = Rc::clone(next);
        packets.clone()
    }
}

impl World {
    pub(crate) fn new(setup: &Setup) -> Self {
        Self {
            processes: MEMBERS.map(|at| Rc::new(Process::new(at, setup))),
            gone: None,
            network: Vec::new(),
            log: Rc::new([]),
            table: Rc::new(first_table()),
            ledger: Rc::default(),
            waits: [None, None, None],
        }
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = usize> + use<> {
        let gone = self.gone;
        MEMBERS.into_iter().filter(move |&at| Some(at) != gone)
    }

    /// Gives a member an input, checks the rules, and returns the packets that the member sends.
    pub(crate) fn give(
        &mut self,
        runner: &mut Runner,
        at: usize,
        input: &Input,
    ) -> Vec<Rc<Packet>> {
        let is_call = matches!(input, Input::Add(_) | Input::Remove(_) | Input::Wait);
        let held = is_call.then(|| self.processes[at].view.memory.version.clone());
        let packets = runner.run(&mut self.processes[at], input);
        let dot = self.processes[at].view.last_own_event;
        match (input, held) {
            (Input::Add(element) | Input::Remove(element), Some(held)) => {
                let adds = matches!(input, Input::Add(_));
                Rc::make_mut(&mut self.ledger).enter(dot, *element, adds, &held);
            }
            (Input::Wait, Some(held)) => {
                let (held, stored_by) = (Rc::new(held), [false; 3]);
                self.waits[at] = Some(Wait { held, stored_by });
            }
            (Input::AddBulk, _) => Rc::make_mut(&mut self.ledger).enter_bulk(dot),
            (Input::Restart | Input::EmptyDisk, _) => self.waits[at] = None,
            _ => {}
        }
        self.check(at);
        packets
    }

    fn check(&mut self, at: usize) {
        let Process { host, view, .. } = &*self.processes[at];
        self.ledger.check(&view.memory);
        self.ledger.check(&host.disk);
        for wait in self.waits.iter_mut().flatten() {
            for member in MEMBERS.into_iter().filter(|&it| Some(it) != self.gone) {
                let disk = &self.processes[member].host.disk;
                wait.stored_by[member] |= disk.version.covers(&wait.held);
            }
        }
        if let Some(wait) = self.waits[at].take_if(|_| !view.is_waiting) {
            let has_stored = |&member: &usize| !host.list[member] || wait.stored_by[member];
            REPLICATED.require(MEMBERS.iter().all(has_stored));
        }
        for (peer, believed) in self.processes.iter().zip(&view.believed) {
            if let Some(believed) = believed.as_ref().filter(|it| !it.is_empty()) {
                BELIEVES_STORED.require(peer.host.ever_stored.covers(believed));
            }
        }
    }

    /// Completes all writes of a member, and returns the packets that they release.
    pub(crate) fn flush(&mut self, runner: &mut Runner, at: usize) -> Vec<Rc<Packet>> {
        let mut packets = Vec::new();
        while self.processes[at].is_writing() {
            packets.extend(self.give(runner, at, &Input::Write));
        }
        packets
    }

    pub(crate) fn post(&mut self, packets: impl IntoIterator<Item = Rc<Packet>>) {
        for packet in packets {
            if let Err(place) = self.network.binary_search(&packet) {
                self.network.insert(place, packet);
            }
        }
    }

    /// Appends a proposal to the membership log, if the latest table allows it.
    pub(crate) fn commit(&mut self, proposal: &Rc<Packet>) {
        if let Content::Proposal(entry) = &proposal.content
            && self.table.check(entry, self.members().map(id)).is_ok()
        {
            self.table = Rc::new(self.table.apply(index(self.log.len()), entry).unwrap());
            self.log = self.log.iter().chain([proposal]).cloned().collect();
        }
    }

    pub(crate) fn fence(&mut self, at: usize) {
        self.commit(&Packet::proposal(at, Entry::Fence { replica: id(at) }));
    }

    /// Runs a sync round without faults among some members, until they are quiet. Returns every packet of it.
    pub(crate) fn round(&mut self, runner: &mut Runner, members: &[usize]) -> Vec<Rc<Packet>> {
        let mut inputs = VecDeque::new();
        for &at in members {
            let entries = self.log.iter();
            inputs.extend(entries.map(|_| (at, Input::ReadLog(Rc::clone(&self.log)))));
            inputs.push_back((at, Input::Tick));
        }
        let mut sent = Vec::new();
        while let Some((at, input)) = inputs.pop_front() {
            let mut packets = self.give(runner, at, &input);
            packets.extend(self.flush(runner, at));
            for packet in &packets {
                match packet.content {
                    Content::Message { to, .. } if members.contains(&to) => {
                        inputs.push_back((to, Input::Receive(Rc::clone(packet))));
                    }
                    Content::Message { .. } => {}
                    Content::Proposal(_) => self.commit(packet),
                }
            }
            sent.extend(packets);
            CONVERGES.require(sent.len() < 10_000);
        }
        sent
    }

    /// Loses every packet in flight, ends all faults, and checks that the members converge.
    pub(crate) fn heal(&mut self, runner: &mut Runner) {
        let members: Vec<_> = self.members().collect();
        let list = MEMBERS.map(|at| members.contains(&at));
        for &at in &members {
            if self.processes[at].host.list != list {
                self.give(runner, at, &Input::SetMembers(list));
            }
        }
        let has_converged = (0..MOST_ROUNDS).any(|_| {
            if let Some(gone) = self.gone.filter(|_| runner.setup.has_log) {
                self.fence(gone);
            }
            self.round(runner, &members);
            if runner.setup.has_log {
                for &at in &members {
                    self.give(runner, at, &Input::Prune);
                }
            }
            // No member loses an event meanwhile. One may gain an event that only a buffered delta had.
            let mut held = VersionVector::new();
            for &at in &members {
                held.join(&self.processes[at].view.memory.version);
            }
            members.iter().all(|&at| self.is_settled(at, &held))
        });
        CONVERGES.require(has_converged);
    }

    /// Equal versions mean equal elements, because every step checks those.
    fn is_settled(&self, at: usize, held: &VersionVector) -> bool {
        let Process { host, view, .. } = &*self.processes[at];
        let is_known = |peer: usize| peer == at || view.believed[peer].as_ref() == Some(held);
        host.disk.version == *held
            && view.tombstones == 0
            && !view.is_waiting
            && self.members().all(is_known)
    }

    /// Hashes all but the network.
    pub(crate) fn hash_members(&self, hasher: &mut impl Hasher) {
        for process in &self.processes {
            process.fingerprint().hash(hasher);
        }
        (self.gone, &self.log, &self.ledger, &self.waits).hash(hasher);
    }
}
