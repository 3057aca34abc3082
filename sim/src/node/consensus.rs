//! A member's steps: what its consensus asks for becomes writes, messages and applied entries.

use std::ops::Range;
use std::sync::Arc;

use quorate::Micros;
use quorate::raft::{
    Body, Effects, Entry, EntryKind, Input, MemberChange, MembershipChange, Persist, Read, Role,
    RoleChange,
};

use super::Node;
use crate::disk::VoterWrite;
use crate::environment::Environment;
use crate::machine::{Applied, Command};
use crate::network::Parcel;
use crate::notice::NoticeKind;
use crate::queue::NodeEvent;
use crate::situation::Situation;

/// A step of a member that is not over before committed entries are applied.
pub(crate) struct Step {
    pub(crate) committed: Range<u64>,
    /// Reads that may be served then.
    reads: Vec<Read>,
    /// Reads that cannot be served any more.
    abandoned_reads: Vec<u64>,
}

impl Node {
    /// Takes one step of the consensus: writes and sends what it asks for. What it returns has to be
    /// [ended](Self::end_step). An input that is refused changes nothing.
    pub(crate) fn step_raft(&mut self, env: &mut Environment, input: Input) -> Option<Step> {
        let now = self.clock.local(env.now);
        let raft = self.raft.as_mut();
        let raft = raft.filter(|_| !self.pause.is_paused())?;
        env.accepted(self.id, raft.step(now, input))?;
        let (consensus, ledger) = env.consensus();
        consensus.stepped(ledger, raft, raft.effects());
        let effects = raft.effects_mut();
        // Most steps ask for one thing or none: what is not asked for is not touched.
        let (role, sends) = (effects.role, !effects.send.is_empty());
        let serves = !(effects.committed.is_empty()
            && effects.reads.is_empty()
            && effects.abandoned_reads.is_empty());
        if let Some(persist) = effects.persist.take() {
            self.persist(env, persist);
        }
        self.note_role(env, role);
        if sends {
            self.send_messages(env);
        }
        if !serves {
            self.arm_raft_timer(env);
            return None;
        }
        let effects = self.effects();
        let step = Step {
            committed: effects.committed.clone(),
            reads: std::mem::take(&mut effects.reads),
            abandoned_reads: std::mem::take(&mut effects.abandoned_reads),
        };
        if step.committed.is_empty() {
            self.end_step(env, &step);
            return None;
        }
        Some(step)
    }

    fn send_messages(&mut self, env: &mut Environment) {
        let mut messages = std::mem::take(&mut self.effects().send);
        for message in messages.drain(..) {
            if matches!(message.body, Body::Snapshot { .. }) {
                self.ship_snapshot(env, message);
            } else {
                env.send(self.id, message.to, Parcel::Raft(message));
            }
        }
        // Given back empty: the next step finds room in it.
        self.effects().send = messages;
    }

    /// What the step that is being taken asks for.
    fn effects(&mut self) -> &mut Effects {
        let raft = self.raft.as_mut();
        raft.expect("a process does not end within a step")
            .effects_mut()
    }

    /// All that was committed is applied: answers reads, and sets the timer.
    pub(crate) fn end_step(&mut self, env: &mut Environment, step: &Step) {
        self.answer_reads(env, &step.reads, &step.abandoned_reads);
        self.arm_raft_timer(env);
    }

    /// Gives the disk what a step asked to be written, with the state of the snapshot that it starts
    /// over from, if it does.
    fn persist(&mut self, env: &mut Environment, persist: Persist) {
        if persist.truncate_from.is_some() {
            env.situations.insert(Situation::LogTruncated);
        }
        let wanted = persist.snapshot.as_ref().map(|it| it.position.index);
        let received = &mut self.snapshots.received;
        let received = received.take_if(|(at, _)| Some(*at) == wanted);
        let state = received.map(|(_, state)| state);
        if let Some(state) = &state {
            self.snapshots.installing = Some((persist.io, Arc::clone(state)));
        }
        self.write_log(env, VoterWrite::Consensus { persist, state });
    }

    /// Keeps the role and the term for when the node is down, and tells of changes.
    fn note_role(&mut self, env: &mut Environment, change: Option<RoleChange>) {
        let Some(raft) = &self.raft else { return };
        let (role, term) = (raft.role(), raft.term());
        let kind = match change {
            Some(change) => {
                if change.to == Role::Leader {
                    env.observer.scaling.term_began(change.term);
                    if self.id.0 > u64::from(env.scenario.voters) {
                        env.situations.insert(Situation::WorkerLed);
                    }
                }
                NoticeKind::Role {
                    from: change.from,
                    to: change.to,
                    term: change.term,
                    reason: change.reason,
                }
            }
            None if term == self.last.term => return,
            None => NoticeKind::Term { term },
        };
        (self.last.role, self.last.term) = (role, term);
        env.notice(Some(self.id), kind);
    }

    /// Applies committed entries, in order; the index and the term of each, and what it has led to.
    pub(crate) fn apply(
        &mut self,
        env: &mut Environment,
        committed: Range<u64>,
    ) -> Vec<(u64, u64, Applied)> {
        let raft = self.raft.as_ref();
        let raft = raft.expect("only a running member commits");
        let last = committed.end - 1;
        let mut all = Vec::new();
        for index in committed {
            let entry = raft.log().entry(index);
            let entry = entry.expect("a committed entry is in the log");
            let applied = if entry.kind() == EntryKind::Command {
                self.machine.apply(index, entry)
            } else {
                self.machine.passed(index, entry);
                Applied::Nothing
            };
            let (executed, ended) = applied.execution();
            let observer = &mut env.observer;
            observer.applied(self.id, index, executed);
            if let Some(session) = ended {
                observer.clients.executions.ended(session);
            }
            let (consensus, ledger) = (&mut observer.consensus, &mut observer.ledger);
            consensus.applied(ledger, self.id, index, self.machine.digest());
            all.push((index, entry.term(), applied));
        }
        if raft.role() == Role::Leader && env.is_recorded() {
            let kind = NoticeKind::Committed {
                index: last,
                term: raft.term(),
                command: self.describe(last),
            };
            env.notice(Some(self.id), kind);
        }
        all
    }

    /// Sets a timer for the deadline that the consensus asked for, if it comes earlier than the armed
    /// one. A deadline that moved back is looked at when the old one comes.
    pub(crate) fn arm_raft_timer(&mut self, env: &mut Environment) {
        let Some(raft) = &self.raft else { return };
        let local = raft.next_deadline().unwrap_or(Micros::MAX);
        let deadline = self.clock.world(local).max(env.now);
        if deadline < self.raft_timer {
            self.raft_timer = deadline;
            self.schedule(env, deadline, NodeEvent::RaftTimer);
        }
    }

    /// What the entry at an index of the node's log does, in words.
    pub(crate) fn describe(&self, index: u64) -> String {
        let raft = self.raft.as_ref();
        match raft.and_then(|raft| raft.log().entry(index)) {
            Some(entry) if entry.kind() == EntryKind::NoOp => "no-op".into(),
            Some(entry) if entry.kind() == EntryKind::Membership => describe_change(entry),
            Some(entry) => match Command::decode(entry.payload()) {
                Ok(command) => command.to_string(),
                Err(error) => error.to_string(),
            },
            None => String::new(),
        }
    }

    /// Compares logs with every member from the oldest entry it still has, as a leader may that knows
    /// nothing of their logs. Leaders of this kernel find the place where two logs part at once, so none
    /// of their appends ends before it.
    #[cfg(feature = "mutants")]
    pub(crate) fn compare_from_afar(&self, env: &mut Environment) {
        let Some(raft) = &self.raft else { return };
        let (start, term, commit_index) = (raft.log().boundary(), raft.term(), raft.commit_index());
        let from = self.id;
        let members = raft.membership().members().into_iter();
        for to in members.filter(|to| *to != from) {
            let body = Body::Append {
                previous_index: start.index,
                previous_term: start.term,
                entries: quorate::raft::Entries::default(),
                commit_index,
            };
            let message = quorate::raft::Message {
                from,
                to,
                term,
                body,
            };
            env.send(from, to, Parcel::Raft(message));
        }
    }
}

/// A change of the group in words.
fn describe_change(entry: &Entry) -> String {
    let Ok(change) = MembershipChange::decode(entry.payload()) else {
        return "an unreadable membership change".into();
    };
    if change.is_leave() {
        return "leave the joint configuration".into();
    }
    let words = change.changes.iter().map(|change| match change {
        MemberChange::AddVoter(node) => format!("{node} becomes a voter"),
        MemberChange::AddLearner(node) => format!("{node} becomes a learner"),
        MemberChange::AddWitness(node) => format!("{node} becomes a witness"),
        MemberChange::Remove(node) => format!("{node} leaves the group"),
    });
    words.collect::<Vec<_>>().join(", ")
}
