//! One server, and devices whose tabs share a database: the processes of a run, and the random steps that move them.

mod links;
mod rare;
mod stores;

use quorate::crdt::doc::DocBug;
use quorate::crdt::sync::{Event, Origin, Role};
use quorate::crdt::{Dot, Replicated};
use quorate::{Micros, Random};
use quorate_testing::op;

use super::bulk::{Bulk, Theme};
use super::is_varied;
use super::network::{Channel, Medium};
use super::oracle::{Call, Losses, Oracle, Property, Verdict};
use super::session::Session;
use super::storage::Store;
use super::users::{Texts, Users};
use stores::Attachment;

/// Rare situations, each of which 5% of the runs must reach.
pub(super) const SITUATIONS: &[&str] = &[
    "ID taken over",
    "chunk",
    "confirmation asked for during another",
    "long list position",
    "deep position",
    "edit before a store has loaded",
    "edit refused while the disk is full",
    "erased database",
    "failed write",
    "flipped bit",
    "full run typed",
    "grown log replaced",
    "insertions in the middle",
    "list of several runs",
    "mark in a nested text",
    "mark restored",
    "marks flattened",
    "message in an open step",
    "more than 128 queued updates",
    "more than 2,048 events in a counter",
    "more than 256 nested values",
    "more than 256 replicas",
    "tombstones left out of an image",
    "packed update",
    "partial state",
    "preview",
    "part of a mark removed",
    "reconciliation",
    "restart after a failed fsync",
    "second store",
    "stream update",
    "sync request during a long message",
    "text of several chunks",
    "torn write",
    "undone container restored",
    "update that waits for another",
];

const SERVER: usize = 0;

/// The server, or a tab.
struct Process {
    session: Session,
    stores: Vec<Attachment>,
}

/// What is the same throughout a run.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
struct Setting {
    theme: Theme,
    mutant: Option<DocBug>,
    prunes: bool,
    /// See [`is_varied`].
    is_varied: bool,
    /// Whether the last tab reaches the others only through a lossy link to the first.
    has_peer: bool,
    /// Whether the application also carries updates between tabs by hand.
    carries_updates: bool,
    /// Whether a session looks for an ID to reuse before its first edit.
    reuses_eagerly: bool,
    /// The server and the first tab also keep a log of their own.
    has_second_stores: bool,
    /// How many of a thousand steps are faults, and how many are undo or redo.
    faults: u32,
    undos: u32,
}

pub(super) struct World {
    random: Random,
    setting: Setting,
    time: Micros,
    /// By device. Device 0 is the server; the tabs of device `d` are the processes `2d - 1` and `2d`.
    skews: Vec<Micros>,
    /// One for each device, and then the second stores of the first two processes.
    stores: Vec<Store>,
    processes: Vec<Option<Process>>,
    channels: Vec<Channel>,
    /// The updates that the application carries.
    carried: Vec<Vec<u8>>,
    /// The IDs that sessions have handed over.
    free_ids: Vec<Dot>,
    users: Users,
    bulk: Vec<Bulk>,
    pub(super) oracle: Oracle,
}

fn device(process: usize) -> usize {
    process.div_ceil(2)
}

impl World {
    pub(super) fn new(seed: u64, mutant: Option<DocBug>) -> Self {
        let (mut random, theme) = (Random::new(seed), Theme::of(seed));
        let setting = Setting {
            theme,
            mutant,
            prunes: random.chance(400),
            is_varied: is_varied(seed),
            has_peer: random.chance(400),
            carries_updates: random.chance(250),
            reuses_eagerly: seed % 7 == 3,
            has_second_stores: random.chance(300),
            faults: if theme == Theme::LongSessions { 10 } else { 70 },
            undos: [20, 60, 150][random.index(3)],
        };
        let processes = if setting.has_peer {
            4 + 2 * random.index(2)
        } else {
            3 + random.index(4)
        };
        let mut oracle = Oracle::default();
        oracle.reuses_ids = setting.reuses_eagerly || random.chance(100);
        let devices = device(processes - 1) + 1;
        let tabs = (1..devices).map(Medium::Tabs);
        let texts = Texts::of(seed, theme == Theme::Text);
        let (mut users, mut bulk) = (Users::new(random.next_u64(), texts), theme.bulk());
        if setting.is_varied {
            users.roaming = [400, 900][random.index(2)];
            bulk.extend((texts == Texts::Formatted).then_some(Bulk::Stripes));
        }
        Self {
            setting,
            time: Micros::from_secs(1_000_000_000),
            skews: vec![Micros::ZERO; devices],
            stores: (0..devices + 2)
                .map(|index| Store::new(index == SERVER || index >= devices))
                .collect(),
            processes: (0..processes).map(|_| None).collect(),
            channels: tabs.chain([Medium::Lossy]).map(Channel::new).collect(),
            carried: Vec::new(),
            free_ids: Vec::new(),
            users,
            bulk,
            oracle,
            random,
        }
    }

    pub(super) fn run(&mut self) -> Verdict<Losses> {
        for _ in 0..self.setting.theme.steps() {
            self.time = self.time + Micros::from_millis(1 + self.random.below(50));
            let process = self.random.index(self.processes.len());
            if self.processes[process].is_none() {
                self.start(process)?;
            } else if self.random.chance(self.setting.faults) {
                self.fault(process)?;
            } else if self.random.chance(self.setting.undos) {
                let (now, session, oracle) = self.call(process);
                session.undo_or_redo(oracle, now)?;
            } else if self.setting.is_varied && self.random.chance(40) {
                self.rare_call(process)?;
            } else {
                self.step(process)?;
            }
            self.serve()?;
        }
        let losses = self.recover()?;
        // Under a reused ID, deleted data can come back.
        if !self.oracle.reuses_ids {
            self.check_erasure()?;
        }
        Ok(losses)
    }

    fn step(&mut self, process: usize) -> Verdict {
        match self.random.below(100) {
            0..18 => self.edit(process)?,
            18..22 => self.connect(process),
            22..26 => self.confirm(process),
            26..29 => op!(self.session(process).doc, tick()),
            29..31 => self.take_over(process),
            31..35 => self.load_stores(process)?,
            35..38 => self.carry_update(process)?,
            38 if self.setting.prunes => {
                let (_, session, oracle) = self.call(process);
                session.doc.prune_all();
                session.observe(oracle, Call::Other)?;
            }
            39 | 40 => self.start_again(process),
            41..58 => {
                self.finish_writes(process)?;
                // By default, a failed write ends the process.
                let mut stores = self.stores_of(process).into_iter();
                if stores.any(|store| self.stores[store].unwritten.is_some())
                    && self.random.chance(300)
                {
                    self.crash(process);
                }
            }
            _ => {
                let channel = self.random.index(self.channels.len());
                let most = if self.random.chance(50) { 200 } else { 8 };
                for _ in 0..=self.random.below(most) {
                    if !self.deliver(channel)? {
                        break;
                    }
                    self.serve()?;
                }
            }
        }
        Ok(())
    }

    fn fault(&mut self, process: usize) -> Verdict {
        let (device, channel) = (device(process), self.random.index(self.channels.len()));
        match self.random.below(22) {
            0 | 1 => self.crash(process),
            2 => {
                self.crash(process);
                for store in self.stores_of(process) {
                    self.stores[store].lose_power();
                }
            }
            3..6 => {
                // A reload, or a session that gives up its ID and goes on.
                let last = op!(self.session(process).doc, hand_over());
                self.free_ids.extend(last);
                if self.random.chance(700) {
                    self.crash(process);
                }
            }
            6 | 7 => self.channels[channel].is_stalled ^= true,
            8 | 9 if self.channels[channel].medium == Medium::Socket => self.hang_up(channel, 0),
            10 | 11 => {
                let store = self.random.index(self.stores.len());
                self.stores[store].is_full ^= true;
            }
            12 => {
                self.skews[device] =
                    Micros::from_secs([0, 1, 3_600, 400_000_000][self.random.index(4)]);
            }
            13 if device != SERVER && self.random.chance(300) => self.erase(device)?,
            15..18 if self.setting.is_varied => {
                let members = self.channels[channel].members.iter_mut();
                members.for_each(|member| member.is_deaf = self.random.chance(400));
            }
            14 if process != SERVER => self.attach_again(process),
            _ => {
                for channel in &mut self.channels {
                    channel.disturb(&mut self.random);
                    channel.disturb(&mut self.random);
                }
            }
        }
        Ok(())
    }

    /// Ends the faults, waits for silence, and checks the outcome.
    fn recover(&mut self) -> Verdict<Losses> {
        self.stores
            .iter_mut()
            .for_each(|store| store.is_full = false);
        for channel in &mut self.channels {
            channel.is_stalled = false;
            channel
                .members
                .iter_mut()
                .for_each(|member| member.is_deaf = false);
        }
        for process in 0..self.processes.len() {
            while self.processes[process]
                .as_ref()
                .is_none_or(|it| it.stores.iter().any(|store| !store.is_loaded))
            {
                if self.processes[process].is_none() {
                    self.start(process)?;
                } else {
                    self.load_stores(process)?;
                }
            }
            let (now, session, oracle) = self.call(process);
            session.commit(oracle, now)?;
        }
        // The longest wait before a request is repeated is 12 ticks, and a silent participant is gone after 6.
        self.wait(20)?;
        // A confirmation compares contents, which can reveal a reused ID.
        (0..self.processes.len()).for_each(|process| self.confirm(process));
        self.wait(4)?;
        let expected = self.session(SERVER).doc.doc().to_json();
        let view = self.session(SERVER).witness.view.clone();
        for process in 0..self.processes.len() {
            let others = self.processes.len() - 1;
            let (_, session, oracle) = self.call(process);
            session.check(oracle, true)?;
            oracle.check_equal(process, &session.witness.view, &view)?;
            Property::Liveness.require(session.doc.is_stored(), || {
                format!("{process} has not stored everything")
            })?;
            let (json, present) = (
                session.doc.doc().to_json(),
                session.doc.participants().count(),
            );
            Property::Liveness.require(json == expected, || {
                format!(
                    "{process} has {:.900}, the server {:.900}",
                    json.text, expected.text
                )
            })?;
            Property::Liveness
                .require(present == others, || format!("{process} sees {present}"))?;
        }
        self.check_store(SERVER)?;
        self.oracle.check_outcome(&view)
    }

    /// Lets ticks pass, with all messages and writes in between. Every confirmation must have come by then.
    fn wait(&mut self, ticks: usize) -> Verdict {
        let mut messages = 0;
        for _ in 0..ticks {
            for process in 0..self.processes.len() {
                self.connect(process);
                op!(self.session(process).doc, tick());
            }
            loop {
                self.serve()?;
                let before = messages;
                for store in 0..self.stores.len() {
                    messages += usize::from(self.finish_write(store)?);
                }
                for channel in (0..self.channels.len()).rev() {
                    messages += usize::from(self.deliver(channel)?);
                }
                Property::Liveness
                    .require(messages < 30_000, || "the messages never end".into())?;
                if messages == before {
                    break;
                }
            }
        }
        let mut members = self.channels.iter().flat_map(|channel| &channel.members);
        let waiting = members
            .find(|member| member.awaited.is_some())
            .map(|member| member.process);
        Property::Liveness.require(waiting.is_none(), || {
            format!("{waiting:?} never got a confirmation")
        })
    }

    fn start(&mut self, process: usize) -> Verdict {
        let Setting {
            mutant,
            prunes,
            carries_updates,
            has_peer,
            ..
        } = self.setting;
        let mut session = Session::new(&mut self.oracle, self.random.next_u64(), mutant, prunes);
        session.watch(carries_updates);
        if self.setting.is_varied {
            let name = format!("session {}", session.witness.session);
            op!(session.doc, set_participant_id(&name));
            if process == SERVER {
                let deleted = rare::deleted_document().version();
                op!(session.doc, refuse_copies_of(&deleted)).expect("a version");
            }
        }
        self.processes[process] = Some(Process {
            session,
            stores: Vec::new(),
        });
        self.attach_stores(process);
        if self.random.chance(600) {
            self.load_stores(process)?;
        }
        if process != SERVER {
            op!(self.session(process).doc, set_presence(Some("true"))).expect("JSON");
            self.join(
                self.channel(Medium::Tabs(device(process))),
                process,
                Role::Broadcast,
            );
            if has_peer && [1, self.processes.len() - 1].contains(&process) {
                self.join(self.channel(Medium::Lossy), process, Role::Peer);
            }
            self.connect(process);
        }
        Ok(())
    }

    fn crash(&mut self, process: usize) {
        if self.setting.is_varied {
            self.close_logs(process);
        }
        self.abort_writes(process);
        self.processes[process] = None;
        for channel in &mut self.channels {
            channel.members.retain(|member| member.process != process);
        }
    }

    fn edit(&mut self, index: usize) -> Verdict {
        if self.setting.reuses_eagerly {
            self.take_over(index);
        }
        let now = self.now(index);
        let Process { session, stores } = self.processes[index].as_mut().expect("it runs");
        if stores.iter().any(|store| !store.is_loaded) {
            self.oracle.reached.insert("edit before a store has loaded");
        }
        if let Some(bulk) = self.bulk.pop_if(|_| self.random.chance(200)) {
            if !session.edit_in_bulk(&mut self.oracle, &mut self.users, now, bulk)? {
                self.bulk.push(bulk);
            }
            return Ok(());
        }
        for _ in 0..[1, 1, 1, 3][self.random.index(4)] {
            session.edit(&mut self.oracle, &mut self.users, now)?;
        }
        // An application may do anything in the middle of its own step, which then ends with its next edit.
        if self.random.chance(900) {
            session.commit(&mut self.oracle, now)?;
        }
        if self.random.chance(300) {
            self.confirm(index);
        }
        Ok(())
    }

    fn take_over(&mut self, process: usize) {
        if self.oracle.reuses_ids && process != SERVER && self.random.chance(500) {
            // A server that was restored from a backup may lend an ID that is in use.
            let pick = self.random.next_u64();
            let doc = &mut self.session(process).doc;
            let ids = doc
                .doc()
                .context()
                .iter()
                .map(|(replica, last)| Dot::new(replica, last));
            if let Some(last) = ids.max_by_key(|last| last.replica.node.0 ^ pick) {
                doc.take_over(last);
            }
        }
        if let Some(&last) = self.free_ids.last()
            && op!(self.session(process).doc, take_over(last))
        {
            self.free_ids.pop();
            self.oracle.reached.insert("ID taken over");
        }
    }

    /// Gives a tab one of the updates that the application carries, or what another process has beyond its version.
    fn carry_update(&mut self, process: usize) -> Verdict {
        if self.carried.is_empty() || process == SERVER {
            return Ok(());
        }
        let (other, version) = (
            self.random.index(self.processes.len()),
            self.session(process).doc.version(),
        );
        let update = if self.processes[other].is_some() && self.random.chance(200) {
            let (_, sender, oracle) = self.call(other);
            sender.update_for(oracle, &version)?
        } else {
            Some(self.carried[self.random.index(self.carried.len())].clone())
        };
        let (now, session, oracle) = self.call(process);
        match update.map(|update| op!(session.doc, apply(now, &update, Origin::REMOTE))) {
            Some(Ok(false)) => _ = oracle.reached.insert("update that waits for another"),
            Some(Err(error)) => Property::Liveness
                .require(error.is_reused_id() && oracle.reuses_ids, || {
                    format!("{process} refuses an update: {error}")
                })?,
            _ => {}
        }
        session.observe(oracle, Call::Other)
    }

    /// The host loop of every process, and the checks of what it shows.
    fn serve(&mut self) -> Verdict {
        for index in 0..self.processes.len() {
            if self.processes[index].is_none() {
                continue;
            }
            while let Some(event) = self.session(index).next_event()? {
                match event {
                    Event::Update { bytes, .. } => {
                        self.carried.truncate(11);
                        self.carried.insert(0, bytes);
                    }
                    Event::Confirmed {
                        link,
                        revision,
                        is_stored,
                    } => self.on_confirmed(index, link, revision, is_stored)?,
                    _ => {}
                }
            }
            let (_, session, oracle) = self.call(index);
            session.check(oracle, false)?;
            self.begin_writes(index);
            self.send_messages(index);
        }
        Ok(())
    }

    fn process(&mut self, index: usize) -> &mut Process {
        self.processes[index].as_mut().expect("it runs")
    }

    fn session(&mut self, index: usize) -> &mut Session {
        &mut self.process(index).session
    }

    /// What a call of a process needs.
    fn call(&mut self, index: usize) -> (Micros, &mut Session, &mut Oracle) {
        let now = self.now(index);
        (
            now,
            &mut self.processes[index].as_mut().expect("it runs").session,
            &mut self.oracle,
        )
    }

    /// The clock of a process. The server's advances in milliseconds, as that of JavaScript does.
    fn now(&self, process: usize) -> Micros {
        self.time + self.skews[device(process)] + Micros(process as u64)
    }
}
