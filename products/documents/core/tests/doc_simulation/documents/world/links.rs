//! The connections of the processes: messages and confirmations.

use std::collections::VecDeque;

use quorate::crdt::sync::{LinkId, LinkOptions, Role, SyncError};
use quorate_testing::op;

use super::super::network::{CHUNK, Channel, HELLO, Medium, Member};
use super::super::oracle::{Property, Verdict};
use super::{SERVER, World, device};

impl World {
    /// Connects a tab to the server, after both have noticed the connections that broke.
    pub(super) fn connect(&mut self, process: usize) {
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
        let is_remote = self.setting.has_peer && process == self.processes.len() - 1;
        if process != SERVER && !is_connected && !is_remote && self.processes[SERVER].is_some() {
            self.channels.push(Channel::new(Medium::Socket));
            self.join(self.channels.len() - 1, process, Role::Client);
            self.join(self.channels.len() - 1, SERVER, Role::Server);
        }
    }

    pub(super) fn join(&mut self, channel: usize, process: usize, role: Role) {
        let mut options = LinkOptions::new(role);
        // No document comes near this limit, so the server must refuse nothing.
        options.document_bytes =
            (role == Role::Server && self.random.chance(500)).then_some(16 << 20);
        let owner = self.channels[channel]
            .members
            .first()
            .map(|tab| device(tab.process) as u64);
        let owner = owner.filter(|_| role == Role::Server && self.setting.is_varied);
        let doc = &mut self.session(process).doc;
        let link = op!(doc, connect(options));
        if let Some(owner) = owner {
            op!(doc, set_presence_owner(link, owner));
        }
        op!(doc, start(link));
        let (own, mut witness) = (self.session(process).witness.session, None);
        for other in &mut self.channels[channel].members {
            other.witness.get_or_insert(own);
            witness = self.processes[other.process]
                .as_ref()
                .map(|it| it.session.witness.session);
        }
        let (inbox, awaited) = (VecDeque::new(), None);
        self.channels[channel].members.push(Member {
            process,
            link,
            inbox,
            is_deaf: false,
            awaited,
            witness,
        });
    }

    pub(super) fn hang_up(&mut self, channel: usize, member: usize) {
        if member < self.channels[channel].members.len() {
            let member = self.channels[channel].members.remove(member);
            op!(self.session(member.process).doc, disconnect(member.link));
        }
    }

    /// Starts the links of a process again, as after an interruption.
    pub(super) fn start_again(&mut self, process: usize) {
        let Some(running) = &mut self.processes[process] else {
            return;
        };
        let doc = &mut running.session.doc;
        for member in self.channels.iter().flat_map(|channel| &channel.members) {
            if member.process == process && self.random.chance(700) {
                if self.random.chance(300) {
                    op!(doc, leave(member.link));
                }
                op!(doc, start(member.link));
            }
        }
    }

    pub(super) fn confirm(&mut self, index: usize) {
        let doc = &mut self.processes[index].as_mut().expect("it runs").session.doc;
        let channels = self
            .channels
            .iter_mut()
            .filter(|channel| !matches!(channel.medium, Medium::Tabs(_)));
        for member in channels.flat_map(|channel| &mut channel.members) {
            if member.process == index && index != SERVER {
                let revision = op!(doc, confirm(member.link));
                if member
                    .awaited
                    .replace(revision)
                    .is_some_and(|earlier| earlier < revision)
                {
                    self.oracle
                        .reached
                        .insert("confirmation asked for during another");
                }
            }
        }
    }

    /// Checks a confirmation at the moment when it arrives.
    pub(super) fn on_confirmed(
        &mut self,
        index: usize,
        link: LinkId,
        revision: u64,
        is_stored: bool,
    ) -> Verdict {
        let mut members = self
            .channels
            .iter_mut()
            .flat_map(|channel| &mut channel.members);
        let Some(member) = members.find(|member| (member.process, member.link) == (index, link))
        else {
            return Ok(());
        };
        member.awaited.take_if(|awaited| *awaited <= revision);
        let own = &self.processes[index]
            .as_ref()
            .expect("it runs")
            .session
            .witness;
        // A session that has ended since cannot be asked.
        let mut others = self
            .processes
            .iter()
            .flatten()
            .map(|process| &process.session.witness);
        if let Some(other) = others.find(|other| Some(other.session) == member.witness) {
            self.oracle.check_confirmed(own, revision, other)?;
        }
        if is_stored {
            for store in self.stores_of(SERVER) {
                self.acknowledge(index, revision, store)?;
            }
        }
        Ok(())
    }

    pub(super) fn send_messages(&mut self, index: usize) {
        let session = &mut self.processes[index].as_mut().expect("it runs").session;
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
                .then(|| session.next_message(link))
                .flatten()
            {
                channel.send(index, &message);
            }
        }
    }

    /// Delivers one message of a channel. Returns whether there was one.
    pub(super) fn deliver(&mut self, channel: usize) -> Verdict<bool> {
        let Channel {
            members,
            is_stalled,
            medium,
        } = &mut self.channels[channel];
        let first = self.random.index(members.len().max(1));
        let mut turns = (0..members.len()).map(|turn| (first + turn) % members.len());
        let can_receive = |member: &Member| !member.inbox.is_empty() && !member.is_deaf;
        let Some(index) = turns.find(|&index| can_receive(&members[index]) && !*is_stalled) else {
            return Ok(false);
        };
        let (member, medium) = (&mut members[index], *medium);
        let (process, link, message) = (
            member.process,
            member.link,
            member.inbox.pop_front().expect("not empty"),
        );
        let is_sending = members.iter().any(|other| {
            let session = &self.processes[other.process]
                .as_ref()
                .expect("it runs")
                .session;
            other.process != process
                && other
                    .inbox
                    .back()
                    .map_or(session.is_receiving(other.link), |last| last[0] == CHUNK)
        });
        let (now, session, oracle) = self.call(process);
        oracle
            .reached
            .extend(session.is_in_step.then_some("message in an open step"));
        oracle.reached.extend(
            (is_sending && message[0] == HELLO).then_some("sync request during a long message"),
        );
        match session.receive(oracle, now, link, &message)? {
            Ok(()) => {}
            Err(SyncError::StorageFailed) if medium == Medium::Socket => {
                oracle.reached.insert("edit refused while the disk is full");
                self.hang_up(channel, index);
            }
            // Several replicas may have to reconcile one after the other. The client reconnects.
            Err(SyncError::Stuck) if oracle.reuses_ids => {
                if medium == Medium::Socket {
                    self.hang_up(channel, index);
                }
            }
            Err(error) => Property::Liveness
                .require(false, || format!("{process} refuses a message: {error}"))?,
        }
        if message[0] == CHUNK && self.random.chance(150) {
            self.start_again(process);
        }
        Ok(true)
    }

    pub(super) fn channel(&self, medium: Medium) -> usize {
        self.channels
            .iter()
            .position(|channel| channel.medium == medium)
            .expect("it always exists")
    }
}
