//! The processes of one run, and the random steps that move them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use quorate::crdt::doc::{Doc, DocRule, Place};
use quorate::crdt::sync::{
    Event, HistoryId, HistoryOptions, LinkOptions, Origin, Role, StoreId, StoreLayout, SyncError,
    SyncedDoc,
};
use quorate::crdt::{Dot, Replicated};
use quorate::{Micros, Random};
use serde_json::{Value, json};

use super::super::text::edited;
use super::mirror;
use super::network::{Channel, Medium, Member};
use super::oracle::{Oracle, Property, Verdict, Violation, tokens};
use super::storage::Store;
use super::users::Users;

/// Rare situations that a few hundred seeds must reach.
pub(super) const SITUATIONS: [&str; 9] = [
    "torn write",
    "flipped bit",
    "failed write",
    "edit refused while the disk is full",
    "erased database",
    "chunk",
    "stream update",
    "ID taken over",
    "reconciliation",
];

const SERVER: usize = 0;
const STEPS: usize = 500;

/// The server, or a tab.
struct Process {
    doc: SyncedDoc,
    /// Counts the starts of all processes.
    session: usize,
    store: Option<StoreId>,
    history: HistoryId,
    copy: Value,
    /// What editors would show that follow the text events.
    editors: BTreeMap<Place, String>,
    /// The revision that was last checked.
    checked: u64,
}

pub(super) struct World {
    random: Random,
    mutant: Option<DocRule>,
    time: Micros,
    /// By device. Device 0 is the server; the tabs of device `d` are the processes `2d - 1` and `2d`.
    skews: Vec<Micros>,
    stores: Vec<Store>,
    processes: Vec<Option<Process>>,
    channels: Vec<Channel>,
    /// The IDs that sessions have handed over.
    free_ids: Vec<Dot>,
    /// Whether the last tab reaches the others only through a lossy link to the first.
    has_peer: bool,
    /// Whether a session looks for an ID to reuse before its first edit.
    reuses_eagerly: bool,
    sessions: usize,
    users: Users,
    pub(super) oracle: Oracle,
    pub(super) reached: BTreeSet<&'static str>,
}

fn device(process: usize) -> usize {
    process.div_ceil(2)
}

impl World {
    pub(super) fn new(seed: u64, mutant: Option<DocRule>) -> Self {
        let mut random = Random::new(seed);
        let has_peer = random.chance(400);
        let processes = if has_peer {
            4 + 2 * random.index(2)
        } else {
            3 + random.index(4)
        };
        let mut oracle = Oracle::default();
        (oracle.reuses_ids, oracle.prunes) = (random.chance(100), random.chance(250));
        // Reconciling text is rare otherwise.
        let reuses_eagerly = seed % 8 == 3;
        oracle.reuses_ids |= reuses_eagerly;
        let devices = device(processes - 1) + 1;
        let mut channels: Vec<Channel> = (1..devices)
            .map(|device| Channel::new(Medium::Tabs(device)))
            .collect();
        channels.push(Channel::new(Medium::Lossy));
        Self {
            mutant,
            time: Micros::from_secs(1_000_000_000),
            skews: vec![Micros::ZERO; devices],
            stores: (0..devices).map(|_| Store::default()).collect(),
            processes: (0..processes).map(|_| None).collect(),
            channels,
            free_ids: Vec::new(),
            has_peer,
            reuses_eagerly,
            sessions: 0,
            users: Users::new(random.next_u64(), seed % 2 == 1),
            oracle,
            reached: BTreeSet::new(),
            random,
        }
    }

    pub(super) fn run(&mut self) -> Verdict {
        for _ in 0..STEPS {
            self.time = self.time + Micros::from_millis(1 + self.random.below(50));
            let process = self.random.index(self.processes.len());
            if self.processes[process].is_none() {
                self.start(process)?;
            } else if self.random.chance(70) {
                self.fault(process);
            } else {
                self.step(process)?;
            }
            self.observe()?;
        }
        self.recover()
    }

    fn step(&mut self, process: usize) -> Verdict {
        match self.random.below(100) {
            0..18 => self.edit(process)?,
            18..24 => self.undo(process)?,
            24..28 => self.connect(process),
            28..33 => self.confirm(process),
            33..36 => self.process(process).doc.tick(),
            36..38 => self.take_over(process),
            38..56 => self.finish_write(device(process)),
            _ => {
                let channel = self.random.index(self.channels.len());
                for _ in 0..=self.random.below(8) {
                    self.deliver(channel)?;
                    self.observe()?;
                }
            }
        }
        Ok(())
    }

    fn fault(&mut self, process: usize) {
        let (device, channel) = (device(process), self.random.index(self.channels.len()));
        match self.random.below(20) {
            0..3 => self.crash(process),
            3 | 4 => {
                // A reload.
                let last = self.process(process).doc.hand_over();
                self.free_ids.extend(last);
                self.crash(process);
            }
            5 | 6 => self.channels[channel].is_stalled ^= true,
            7 | 8 if self.channels[channel].medium == Medium::Socket => self.hang_up(channel, 0),
            9 | 10 => self.stores[device].is_full ^= true,
            11 => {
                self.skews[device] =
                    Micros::from_secs([0, 1, 3_600, 400_000_000][self.random.index(4)]);
            }
            12 if device != SERVER && self.random.chance(300) => self.erase(device),
            _ => {
                for channel in &mut self.channels {
                    channel.disturb(&mut self.random);
                    channel.disturb(&mut self.random);
                }
            }
        }
    }

    /// Ends the faults, waits for silence, and checks the outcome.
    fn recover(&mut self) -> Verdict {
        self.stores
            .iter_mut()
            .for_each(|store| store.is_full = false);
        self.channels
            .iter_mut()
            .for_each(|channel| channel.is_stalled = false);
        for process in 0..self.processes.len() {
            if self.processes[process].is_none() {
                self.start(process)?;
            }
        }
        let mut messages = 0;
        // The longest wait before a request is repeated is 12 ticks, and a silent participant is gone after 6.
        for round in 0..24 {
            for process in 0..self.processes.len() {
                self.connect(process);
                self.process(process).doc.tick();
                if round == 20 {
                    self.confirm(process);
                }
            }
            self.settle(&mut messages)?;
        }
        let mut members = self.channels.iter().flat_map(|channel| &channel.members);
        let is_confirmed = members.all(|member| member.awaited.is_none());
        Property::Liveness.require(is_confirmed, || "a confirmation never came".into())?;
        let expected = self.view(SERVER);
        for process in 1..self.processes.len() {
            let (view, present) = (
                self.view(process),
                self.process(process).doc.participants().count(),
            );
            Property::Liveness.require(view == expected, || {
                format!("{process} has {view}, the server {expected}")
            })?;
            Property::Liveness.require(present == self.processes.len() - 1, || {
                format!("{process} sees {present}")
            })?;
        }
        self.oracle.check_saved(&expected, None)
    }

    /// Delivers and writes until nothing is left to do.
    fn settle(&mut self, messages: &mut usize) -> Verdict {
        loop {
            self.observe()?;
            let before = *messages;
            for device in 0..self.stores.len() {
                *messages += usize::from(!self.stores[device].in_flight.is_empty());
                self.finish_write(device);
            }
            for channel in (0..self.channels.len()).rev() {
                *messages += usize::from(self.deliver(channel)?);
            }
            Property::Liveness.require(*messages < 20_000, || "the messages never end".into())?;
            if *messages == before {
                return Ok(());
            }
        }
    }

    fn start(&mut self, process: usize) -> Verdict {
        let mut doc = super::new_doc(self.random.next_u64(), self.mutant);
        doc.subscribe(false, true);
        doc.subscribe_text(true);
        if self.oracle.prunes {
            doc.keep_tombstones(self.random.index(8));
        }
        let mut options = HistoryOptions::default();
        options.group_within = Micros::from_millis([0, 500][self.random.index(2)]);
        let history = doc.keep_history(options);
        // Some tabs keep nothing, so they cannot make up for what the server loses.
        let store = (process == SERVER || device(process) != 2)
            .then(|| self.load(process, &mut doc))
            .transpose()?;
        self.sessions += 1;
        self.processes[process] = Some(Process {
            doc,
            session: self.sessions,
            store,
            history,
            copy: json!({}),
            editors: BTreeMap::new(),
            checked: 0,
        });
        self.oracle
            .check_saved(&self.view(process), Some(device(process)))?;
        if process != SERVER {
            self.process(process)
                .doc
                .set_presence(Some("true"))
                .expect("JSON");
            self.join(
                self.channel(Medium::Tabs(device(process))),
                process,
                Role::Broadcast,
            );
            if self.has_peer && [1, self.processes.len() - 1].contains(&process) {
                self.join(self.channel(Medium::Lossy), process, Role::Peer);
            }
            self.connect(process);
        }
        Ok(())
    }

    fn load(&mut self, process: usize, doc: &mut SyncedDoc) -> Result<StoreId, Violation> {
        let (now, stored) = (self.now(process), &mut self.stores[device(process)]);
        let id = doc.attach_store(if process == SERVER {
            StoreLayout::Log
        } else {
            StoreLayout::Records
        });
        let loaded = if process == SERVER {
            let mut damaged = stored.log.clone();
            if !damaged.is_empty() && self.random.chance(400) {
                let byte = self.random.index(damaged.len());
                damaged[byte] ^= 1 << self.random.below(8);
                self.reached.insert("flipped bit");
            }
            // When damage is reported, the operator puts the backup in place.
            let intact = doc.load_log(now, id, &damaged, Origin::NONE);
            let intact = intact.or_else(|_| doc.load_log(now, id, &stored.log, Origin::NONE));
            intact.map(|intact| stored.log.truncate(intact))
        } else {
            doc.load_records(now, id, &stored.slices(), Origin::NONE)
        };
        Property::Durability.require(loaded.is_ok(), || {
            format!("{process} cannot load: {loaded:?}")
        })?;
        Ok(id)
    }

    fn crash(&mut self, process: usize) {
        self.processes[process] = None;
        let store = &mut self.stores[device(process)];
        if process == SERVER
            && let Some((_, write)) = store.in_flight.pop_front()
            && store.interrupt_log(&write, &mut self.random)
        {
            self.reached.insert("torn write");
        }
        store.in_flight.retain(|(owner, _)| *owner != process);
        for channel in &mut self.channels {
            channel.members.retain(|member| member.process != process);
        }
    }

    /// The user clears the site's data, which aborts all transactions.
    fn erase(&mut self, erased: usize) {
        self.reached.insert("erased database");
        self.stores[erased].records.clear();
        let was_full = std::mem::replace(&mut self.stores[erased].is_full, true);
        while !self.stores[erased].in_flight.is_empty() {
            self.finish_write(erased);
        }
        self.stores[erased].is_full = was_full;
        self.oracle.forget_store(erased);
        for (_, process) in self
            .processes
            .iter_mut()
            .enumerate()
            .filter(|(index, _)| device(*index) == erased)
        {
            if let Some(Process {
                doc,
                store: Some(store),
                ..
            }) = process
            {
                doc.invalidate_store(*store);
            }
        }
    }

    fn finish_write(&mut self, device: usize) {
        let store = &mut self.stores[device];
        let Some((owner, write)) = store.in_flight.pop_front() else {
            return;
        };
        match (store.is_full, device) {
            (false, SERVER) => store.write_log(&write),
            (false, _) => store.write_record(&write),
            (true, SERVER) => drop(store.interrupt_log(&write, &mut self.random)),
            (true, _) => drop(self.reached.insert("failed write")),
        }
        let (is_durable, process) = (!store.is_full, self.process(owner));
        let id = process.store.expect("it wrote");
        process.doc.finish_write(id, is_durable);
        let (session, revision) = (process.session, process.doc.stored_revision(id));
        self.oracle.report_saved(session, revision, device);
    }

    fn edit(&mut self, index: usize) -> Verdict {
        if self.reuses_eagerly {
            self.take_over(index);
        }
        let now = self.now(index);
        for _ in 0..[1, 1, 1, 3][self.random.index(4)] {
            let process = self.processes[index].as_mut().expect("it runs");
            let edit = self.users.edit(process.doc.begin(), now, process.session);
            self.oracle.edits.extend(edit);
        }
        if self.random.chance(100) {
            // An application may merge an update in the middle of its own step.
            let channel = self.random.index(self.channels.len());
            self.deliver(channel)?;
        }
        self.process(index).doc.commit(now, Origin::NONE);
        Ok(())
    }

    fn undo(&mut self, index: usize) -> Verdict {
        let (now, before, is_redo) = (self.now(index), self.view(index), self.random.chance(300));
        let Process {
            doc,
            history,
            session,
            ..
        } = self.process(index);
        let session = *session;
        // It is refused while the replica ID is in dispute.
        let _ = if is_redo {
            doc.redo(now, *history, Origin::NONE)
        } else {
            doc.undo(now, *history, Origin::NONE)
        };
        self.oracle.check_undo(session, &before, &self.view(index))
    }

    fn take_over(&mut self, process: usize) {
        if self.oracle.reuses_ids && process != SERVER && self.random.chance(500) {
            // A server that was restored from a backup may lend an ID that is in use.
            let pick = self.random.next_u64();
            let doc = &mut self.process(process).doc;
            let ids = doc
                .doc()
                .context()
                .iter()
                .map(|(replica, last)| Dot::new(replica, last));
            if let Some(last) = ids.max_by_key(|last| last.replica.node.0 ^ pick)
                && doc.take_over(last)
            {
                self.oracle.reused.insert(last.replica);
            }
        }
        if let Some(&last) = self.free_ids.last()
            && self.process(process).doc.take_over(last)
        {
            self.free_ids.pop();
            self.reached.insert("ID taken over");
        }
    }

    /// Connects a tab to the server, after both have noticed the connections that broke.
    fn connect(&mut self, process: usize) {
        for channel in (0..self.channels.len()).rev() {
            let Channel {
                medium, members, ..
            } = &self.channels[channel];
            if *medium == Medium::Socket
                && matches!(&members[..], [alone] if alone.process == process)
            {
                self.hang_up(channel, 0);
            }
        }
        self.channels
            .retain(|channel| channel.medium != Medium::Socket || !channel.members.is_empty());
        let sockets = self
            .channels
            .iter()
            .filter(|channel| channel.medium == Medium::Socket);
        let is_connected = sockets
            .flat_map(|socket| &socket.members)
            .any(|member| member.process == process);
        let is_remote = self.has_peer && process == self.processes.len() - 1;
        if process != SERVER && !is_connected && !is_remote && self.processes[SERVER].is_some() {
            self.channels.push(Channel::new(Medium::Socket));
            self.join(self.channels.len() - 1, process, Role::Client);
            self.join(self.channels.len() - 1, SERVER, Role::Server);
        }
    }

    fn join(&mut self, channel: usize, process: usize, role: Role) {
        let doc = &mut self.process(process).doc;
        let link = doc.connect(LinkOptions::new(role));
        doc.start(link);
        let (inbox, awaited) = (VecDeque::new(), None);
        self.channels[channel].members.push(Member {
            process,
            link,
            inbox,
            awaited,
        });
    }

    fn hang_up(&mut self, channel: usize, member: usize) {
        if member < self.channels[channel].members.len() {
            let member = self.channels[channel].members.remove(member);
            self.process(member.process).doc.disconnect(member.link);
        }
    }

    fn confirm(&mut self, index: usize) {
        let doc = &mut self.processes[index].as_mut().expect("it runs").doc;
        let channels = self
            .channels
            .iter_mut()
            .filter(|channel| !matches!(channel.medium, Medium::Tabs(_)));
        for member in channels.flat_map(|channel| &mut channel.members) {
            if member.process == index && index != SERVER {
                member.awaited = Some(doc.confirm(member.link));
            }
        }
    }

    /// Delivers one message of a channel. Returns whether there was one.
    fn deliver(&mut self, channel: usize) -> Result<bool, Violation> {
        let Channel {
            members,
            is_stalled,
            medium,
        } = &mut self.channels[channel];
        let first = self.random.index(members.len().max(1));
        let mut turns = (0..members.len()).map(|turn| (first + turn) % members.len());
        let Some(index) = turns.find(|&index| !members[index].inbox.is_empty() && !*is_stalled)
        else {
            return Ok(false);
        };
        let (member, medium) = (&mut members[index], *medium);
        let (process, link, message) = (
            member.process,
            member.link,
            member.inbox.pop_front().expect("not empty"),
        );
        self.reached.extend(match message[0] {
            5 => Some("reconciliation"),
            7 => Some("chunk"),
            12..=15 => Some("stream update"),
            _ => None,
        });
        let now = self.now(process);
        let before = (message[0] == 5).then(|| tokens(&self.view(process)["text"]));
        match self.process(process).doc.receive(now, link, &message) {
            Ok(()) => {}
            Err(SyncError::StorageFailed) if medium == Medium::Socket => {
                self.reached.insert("edit refused while the disk is full");
                self.hang_up(channel, index);
            }
            // Several replicas may have to reconcile one after the other. The client reconnects.
            Err(SyncError::Stuck) if self.oracle.reuses_ids => {
                if medium == Medium::Socket {
                    self.hang_up(channel, index);
                }
            }
            Err(error) => Property::Liveness
                .require(false, || format!("{process} refuses a message: {error}"))?,
        }
        let is_kept = before.is_none_or(|before| before.is_subset(&tokens(&self.view(process))));
        Property::Durability.require(is_kept, || format!("{process} loses text by reconciling"))?;
        Ok(true)
    }

    /// The host loop of every process, and the checks of what it shows.
    fn observe(&mut self) -> Verdict {
        for (index, process) in self.processes.iter_mut().enumerate() {
            let Some(process) = process else { continue };
            while let Some(event) = process.doc.next_event() {
                match event {
                    Event::Changes { patches, .. } => {
                        for patch in &patches {
                            let fits = mirror::apply(&mut process.copy, patch).is_some();
                            Property::ChangeEvents
                                .require(fits, || format!("{patch:?} in {}", process.copy))?;
                        }
                    }
                    Event::Text { place, ops, .. } => {
                        let text = process.editors.entry(place).or_default();
                        *text = edited(text, &ops).unwrap_or_else(|| format!("{ops:?} in {text}"));
                    }
                    Event::Confirmed {
                        link,
                        revision,
                        is_stored,
                    } => {
                        if is_stored {
                            self.oracle.report_saved(process.session, revision, SERVER);
                        }
                        let members = self
                            .channels
                            .iter_mut()
                            .flat_map(|channel| &mut channel.members);
                        for member in
                            members.filter(|member| (member.process, member.link) == (index, link))
                        {
                            member.awaited.take_if(|awaited| *awaited <= revision);
                        }
                    }
                    _ => {}
                }
            }
            process.check(&mut self.oracle, &mut self.random)?;
            let in_flight = &mut self.stores[device(index)].in_flight;
            // A log takes one write at a time. After a failure a tab does not retry at once either.
            if in_flight.len() < if index == SERVER { 1 } else { 4 } {
                let write = process
                    .store
                    .and_then(|store| process.doc.next_write(store));
                in_flight.extend(write.map(|write| (index, write)));
            }
            for channel in &mut self.channels {
                let member = channel
                    .members
                    .iter()
                    .find(|member| member.process == index);
                let Some(link) = member.map(|member| member.link) else {
                    continue;
                };
                while let Some(message) = channel
                    .has_room(index)
                    .then(|| process.doc.next_message(link))
                    .flatten()
                {
                    channel.send(index, &message);
                }
            }
        }
        Ok(())
    }

    fn process(&mut self, index: usize) -> &mut Process {
        self.processes[index].as_mut().expect("it runs")
    }

    fn view(&self, index: usize) -> Value {
        mirror::parse(
            &self.processes[index]
                .as_ref()
                .expect("it runs")
                .doc
                .doc()
                .to_json(),
        )
    }

    fn channel(&self, medium: Medium) -> usize {
        let mut channels = self.channels.iter();
        channels
            .position(|channel| channel.medium == medium)
            .expect("it always exists")
    }

    /// The clock of a process. No two processes show the same microsecond.
    fn now(&self, process: usize) -> Micros {
        self.time + self.skews[device(process)] + Micros(process as u64)
    }
}

impl Process {
    fn check(&mut self, oracle: &mut Oracle, random: &mut Random) -> Verdict {
        let doc = self.doc.doc();
        if std::mem::replace(&mut self.checked, doc.revision()) == doc.revision() {
            return Ok(());
        }
        let json = doc.to_json();
        oracle.check_view(doc.context(), &json.text)?;
        if random.chance(200) {
            let reloaded = Doc::decode(&doc.encode()).expect("its own bytes").to_json();
            Property::Convergence.require(reloaded == json, || {
                format!("{json:?} reloads as {reloaded:?}")
            })?;
        }
        let characters = |text: &str| {
            text.chars()
                .filter(|character| !character.is_ascii())
                .count()
        };
        let is_current = self
            .editors
            .iter()
            .all(|(place, text)| doc.read_text(place) == *text)
            && characters(&json.text)
                == self
                    .editors
                    .values()
                    .map(|text| characters(text))
                    .sum::<usize>();
        Property::ChangeEvents
            .require(is_current, || format!("{:?} for {json:?}", self.editors))?;
        let [copy, shown] = [&self.copy, &mirror::parse(&json)].map(mirror::normalized);
        Property::ChangeEvents.require(copy == shown, || {
            format!("the copy is {copy}, the document {shown}")
        })
    }
}
