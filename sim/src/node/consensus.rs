//! A member's Raft steps as the observer and the history see them, and the entries that it applies.

use std::ops::Range;

use quorate_raft::{Entry, EntryKind, Input, MemberChange, MembershipChange, Role, RoleChange};

use super::Node;
use crate::environment::Environment;
use crate::machine::{Applied, Command};
use crate::notice::NoticeKind;
use crate::queue::NodeEvent;
use crate::situation::Situation;
use crate::votes::RaftEvent;

impl Node {
    /// Steps the consensus, and returns whether it has accepted the input. The host must then be [driven](Self::drive).
    pub(crate) fn step_raft(&mut self, env: &mut Environment, input: Input) -> bool {
        let now = self.clock.local(env.now);
        let Some(host) = self.host.as_mut().filter(|_| !self.pause.is_paused()) else {
            return false;
        };
        if env.election_watcher.is_some()
            && let Input::Receive(message) = &input
        {
            env.report(RaftEvent::Receiving {
                raft: host.raft(),
                clock: host.step_time(now),
                message,
            });
        }
        let is_accepted = env.accepted(self.id, host.step_raft(now, input)).is_some();
        self.observe_step(env);
        is_accepted
    }

    /// Shows the observer the step that the host has just made, if any, and answers the reads that it has settled.
    #[inline]
    pub(super) fn observe_step(&mut self, env: &mut Environment) {
        let Some(host) = &mut self.host else { return };
        if !host.take_stepped() {
            return;
        }
        let (raft, effects) = (host.raft(), host.raft().effects());
        let (consensus, ledger) = env.consensus();
        consensus.stepped(ledger, raft, effects);
        env.report(RaftEvent::Stepped(raft));
        if let Some(persist) = &effects.persist {
            if persist.truncate_from.is_some() {
                env.situations.insert(Situation::LogTruncated);
            }
            if let Some(snapshot) = &persist.snapshot {
                self.driver.installing = Some((persist.io, snapshot.position.index));
            }
            self.driver.persists.push(persist.clone());
        }
        let role = effects.role;
        if !(effects.reads.is_empty() && effects.abandoned_reads.is_empty()) {
            let (reads, abandoned) = (effects.reads.clone(), effects.abandoned_reads.clone());
            self.answer_reads(env, &reads, &abandoned);
        }
        self.note_role(env, role);
    }

    /// Keeps the role and the term for when the node is down, and tells of changes.
    fn note_role(&mut self, env: &mut Environment, change: Option<RoleChange>) {
        let Some(raft) = self.raft() else { return };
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
        let host = self.host.as_ref();
        let raft = host.expect("only a running member commits").raft();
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
        let Some(host) = &self.host else { return };
        let deadline = self.clock.world(host.deadline()).max(env.now);
        if deadline < self.raft_timer {
            self.raft_timer = deadline;
            self.schedule(env, deadline, NodeEvent::RaftTimer);
        }
    }

    /// What the entry at an index of the node's log does, in words.
    pub(crate) fn describe(&self, index: u64) -> String {
        let raft = self.raft();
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
        let Some(raft) = self.raft() else { return };
        let (start, term, commit_index) = (raft.log().boundary(), raft.term(), raft.commit_index());
        let from = self.id;
        let members = raft.membership().members().into_iter();
        for to in members.filter(|to| *to != from) {
            let body = quorate_raft::Body::Append {
                previous_index: start.index,
                previous_term: start.term,
                entries: quorate_raft::Entries::default(),
                commit_index,
            };
            let message = quorate_raft::Message {
                from,
                to,
                term,
                body,
            };
            env.send(from, to, crate::network::Parcel::Raft(message));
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
