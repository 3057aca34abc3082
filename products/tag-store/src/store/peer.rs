//! The state of one peer: which process it is, and whether it answers.
//!
//! Each process has a random session ID, and sends heartbeats with it. The one that echoes our latest heartbeat is the
//! one that receives our messages, so only it gets a [`Connection`]. A late message from before a restart, or one from
//! a second process with the same node ID, can therefore never pass for an acknowledgement.

use alloc::boxed::Box;
use alloc::vec::Vec;
use core::mem;

use quorate_base::Micros;
use quorate_crdt::{Dot, VersionVector};
use quorate_replica::SyncMessage;

use super::connection::{Connection, Own};
use super::envelope::{Heartbeat, Packer, Part, connection_id};

/// The most processes to remember for one node ID.
const MOST_PROCESSES: usize = 8;
/// The time between two alarms about a duplicate, and the longest between two about a silence.
const REMINDER: Micros = Micros::from_secs(10 * 60);

/// All times are this node's uptime.
#[derive(Debug)]
pub(super) struct Peer {
    connection: Option<Box<Connection>>,
    /// When the peer last answered.
    heard_at: Micros,
    /// The silence at which the next alarm is due.
    alarm_after: Micros,
    duplicate_alarm_at: Micros,
    /// The serial of the last heartbeat to the peer, and the highest that it has echoed.
    serial: u64,
    echoed: u64,
    is_heartbeat_due: bool,
    /// The processes that were heard lately. The last is the latest.
    processes: Vec<Process>,
    goal: Option<Goal>,
    outbox: Vec<SyncMessage>,
}

#[derive(Debug)]
struct Process {
    session: u64,
    serial: u64,
    first_heard: Micros,
    last_heard: Micros,
    is_echo_due: bool,
}

/// What a starting node must have from this peer. It is fixed once the peer is ready, because writes never stop.
#[derive(Debug)]
pub(super) struct Goal {
    pub(super) version: VersionVector,
    /// Whether the peer is ready and has data. An empty one may once have been started without its peers.
    pub(super) is_ready: bool,
    /// Whether the peer has reported since the last new connection to any peer.
    pub(super) is_current: bool,
}

impl Peer {
    pub(super) fn new(now: Micros) -> Self {
        Self {
            connection: None,
            heard_at: now,
            alarm_after: Micros::ZERO,
            duplicate_alarm_at: now,
            // A node that is removed and added again must not repeat a serial. Its peer would take it for a late one.
            serial: now.0,
            echoed: now.0,
            is_heartbeat_due: true,
            processes: Vec::new(),
            goal: None,
            outbox: Vec::new(),
        }
    }

    pub(super) fn silence(&self, now: Micros) -> Micros {
        now.since(self.heard_at)
    }

    /// The events that the peer has stored.
    pub(super) fn version(&self) -> Option<&VersionVector> {
        self.connection()?.version()
    }

    /// The same, if it is all that the peer had stored when it made its newest report.
    pub(super) fn exact_version(&self) -> Option<&VersionVector> {
        self.connection().filter(|it| it.is_exact())?.version()
    }

    pub(super) fn is_ready(&self) -> bool {
        self.connection().is_some_and(Connection::is_ready)
    }

    pub(super) fn goal(&self) -> Option<&Goal> {
        self.goal.as_ref()
    }

    pub(super) fn session(&self) -> Option<u64> {
        self.connection().map(Connection::session)
    }

    pub(super) fn has_offered(&self) -> bool {
        self.connection().is_some_and(Connection::has_offered)
    }

    pub(super) fn has_work(&self) -> bool {
        self.connection().is_some_and(Connection::has_work)
    }

    fn connection(&self) -> Option<&Connection> {
        self.connection.as_deref()
    }

    pub(super) fn connection_mut(&mut self) -> Option<&mut Connection> {
        self.connection.as_deref_mut()
    }

    pub(super) fn queue(&mut self, message: SyncMessage) {
        self.outbox.push(message);
    }

    pub(super) fn clear_queue(&mut self) {
        self.outbox.clear();
    }

    pub(super) fn request_heartbeat(&mut self) {
        self.is_heartbeat_due = true;
    }

    pub(super) fn hear(&mut self, now: Micros) {
        (self.heard_at, self.alarm_after) = (now, Micros::ZERO);
    }

    /// If this node has announced itself with a `marker`, only a report with that marker fixes the goal.
    pub(super) fn set_goal(
        &mut self,
        version: &VersionVector,
        is_ready: bool,
        marker: Option<Dot>,
    ) {
        let is_ready = is_ready && !version.is_empty();
        let is_fixed =
            |goal: &&Goal| goal.is_ready && marker.is_none_or(|dot| goal.version.contains(dot));
        let fixed = self.goal.as_ref().filter(is_fixed);
        // A peer that was restored may have lost events for good.
        if !fixed.is_some_and(|goal| version.covers(&goal.version)) {
            self.goal = Some(Goal {
                version: version.clone(),
                is_ready,
                is_current: true,
            });
        }
    }

    pub(super) fn outdate_goal(&mut self) {
        if let Some(goal) = &mut self.goal {
            goal.is_current = false;
        }
    }

    /// Returns whether the heartbeat starts a connection.
    pub(super) fn receive_heartbeat(
        &mut self,
        beat: &Heartbeat,
        own_session: u64,
        now: Micros,
    ) -> bool {
        self.note_process(beat, now);
        let is_fresh =
            |&&(session, serial): &&(u64, u64)| session == own_session && serial > self.echoed;
        let Some(&(_, serial)) = beat.echoes.iter().find(is_fresh) else {
            return false;
        };
        self.echoed = serial;
        self.hear(now);
        let is_new = self.session() != Some(beat.session);
        if is_new {
            self.connection = Some(Connection::new(beat.session).into());
            self.is_heartbeat_due = true;
        }
        is_new
    }

    fn note_process(&mut self, beat: &Heartbeat, now: Micros) {
        let known = self
            .processes
            .iter()
            .position(|process| process.session == beat.session);
        let earlier = known.map(|position| self.processes.remove(position));
        self.is_heartbeat_due |= earlier.is_none();
        if self.processes.len() == MOST_PROCESSES {
            self.processes.remove(0);
        }
        self.processes.push(Process {
            session: beat.session,
            serial: earlier.as_ref().map_or(0, |it| it.serial).max(beat.serial),
            first_heard: earlier.map_or(now, |it| it.first_heard),
            last_heard: now,
            is_echo_due: true,
        });
    }

    /// Forgets the processes that have fallen silent. Returns whether to raise an alarm because two use the peer's ID.
    pub(super) fn check_duplicate(&mut self, now: Micros, timeout: Micros) -> bool {
        self.processes
            .retain(|process| now.since(process.last_heard) < timeout);
        let is_current = |process: &Process| Some(process.session) == self.session();
        // The peer has restarted, perhaps from a backup, and cannot hear us. What it had reported no longer holds.
        if !self.processes.is_empty()
            && !self.processes.iter().any(is_current)
            && self.silence(now) >= timeout
        {
            self.connection = None;
        }
        // After a restart, late messages make two processes overlap, but only briefly.
        let [.., earlier, latest] = &self.processes[..] else {
            return false;
        };
        let overlap = earlier
            .last_heard
            .since(earlier.first_heard.max(latest.first_heard));
        let is_due = overlap > timeout && now >= self.duplicate_alarm_at;
        if is_due {
            self.duplicate_alarm_at = now + REMINDER;
        }
        is_due
    }

    /// Returns the peer's silence if it is time for an alarm, and suspends its connection.
    pub(super) fn check_silence(&mut self, now: Micros, timeout: Micros) -> Option<Micros> {
        let silence =
            Some(self.silence(now)).filter(|&silence| silence >= self.alarm_after.max(timeout))?;
        self.alarm_after = silence + silence.min(REMINDER);
        if let Some(connection) = self.connection_mut() {
            connection.suspend();
        }
        Some(silence)
    }

    /// Returns the messages to the peer.
    pub(super) fn flush(&mut self, own: &mut Own<'_>) -> Vec<Vec<u8>> {
        let (config, outbox) = (own.config, mem::take(&mut self.outbox));
        let beats = mem::take(&mut self.is_heartbeat_due);
        // A silent peer is sent only heartbeats. If its link works one way, it thus notices the failure too.
        let session = self.session().filter(|_| self.alarm_after == Micros::ZERO);
        let id = session.map(|session| connection_id(own.session, session));
        let mut packer = Packer::new(
            &config.name,
            id.unwrap_or_default(),
            config.usual_message_bytes(),
        );
        if beats {
            packer.add(&Part::Heartbeat(self.next_heartbeat(own.session)).encode());
        }
        let process = self
            .processes
            .iter()
            .find(|process| Some(process.session) == session);
        let serials = (self.serial, process.map_or(0, |process| process.serial));
        if let Some(connection) = self.connection_mut().filter(|_| session.is_some()) {
            connection.flush(own, outbox, beats, serials, &mut packer);
        }
        packer.finish()
    }

    fn next_heartbeat(&mut self, session: u64) -> Heartbeat {
        self.serial += 1;
        let echo =
            |it: &mut Process| mem::take(&mut it.is_echo_due).then_some((it.session, it.serial));
        Heartbeat {
            session,
            serial: self.serial,
            echoes: self.processes.iter_mut().filter_map(echo).collect(),
        }
    }
}
