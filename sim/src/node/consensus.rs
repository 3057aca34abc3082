//! Steps a node's Raft instance, reports each step to the observer and the event log, and applies committed entries.

use std::ops::Range;

use quorate_raft::{Entry, EntryKind, Input, MemberChange, MembershipChange, Role, RoleChange};

use super::Node;
use super::driver::Installation;
use crate::environment::Environment;
use crate::machine::{Applied, Command};
use crate::notice::NoticeKind;
use crate::queue::NodeEvent;
use crate::situation::Situation;
use crate::votes::RaftEvent;

/// A log entry that a node has applied, and its effect.
#[derive(Debug)]
pub(crate) struct AppliedEntry {
    pub(crate) index: u64,
    pub(crate) term: u64,
    pub(crate) applied: Applied,
}

impl Node {
    /// Steps Raft, and returns whether it accepted the input. The host must then be [driven](Self::drive).
    pub(crate) fn step_raft(&mut self, env: &mut Environment, input: Input) -> bool {
        let now = self.clock.local(env.now);
        if self.pause.is_paused() {
            return false;
        }
        let Some(host) = &mut self.host else {
            return false;
        };
        if env.election_watcher.is_some() {
            let (raft, clock) = (host.raft(), host.step_time(now));
            match &input {
                Input::Receive(message) => env.report(RaftEvent::Receiving {
                    raft,
                    clock,
                    message,
                }),
                &Input::Disconnected { peer } => {
                    env.report(RaftEvent::Disconnecting { peer, clock });
                }
                _ => {}
            }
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
        #[cfg(feature = "checking")]
        if let Some(specs) = &mut env.observer.specs {
            specs.stepped(raft);
        }
        env.report(RaftEvent::Stepped(raft));
        if let Some(persist) = &effects.persist {
            if persist.truncate_from.is_some() {
                env.situations.insert(Situation::LogTruncated);
            }
            if let Some(snapshot) = &persist.snapshot {
                self.driver.installing = Some(Installation {
                    io: persist.io,
                    index: snapshot.position.index,
                });
            }
            self.driver.persists.push(persist.clone());
        }
        let role = effects.role;
        let has_reads_to_answer = !effects.reads.is_empty() || !effects.abandoned_reads.is_empty();
        if has_reads_to_answer {
            let (reads, abandoned) = (effects.reads.clone(), effects.abandoned_reads.clone());
            self.answer_reads(env, &reads, &abandoned);
        }
        self.note_role(env, role);
    }

    /// Logs a change of role or term, and saves both for display while the node is down.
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

    /// Applies committed entries in order, and returns their effects.
    pub(crate) fn apply(
        &mut self,
        env: &mut Environment,
        committed: Range<u64>,
    ) -> Vec<AppliedEntry> {
        let host = self.host.as_ref();
        let raft = host.expect("only a running member commits").raft();
        let last = committed.end - 1;
        let mut entries = Vec::new();
        for index in committed {
            let entry = raft
                .log()
                .entry(index)
                .expect("a committed entry is in the log");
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
            entries.push(AppliedEntry {
                index,
                term: entry.term(),
                applied,
            });
        }
        if raft.role() == Role::Leader && env.is_recorded() {
            let kind = NoticeKind::Committed {
                index: last,
                term: raft.term(),
                command: self.describe(last),
            };
            env.notice(Some(self.id), kind);
        }
        entries
    }

    /// Arms the Raft timer if Raft's deadline is earlier than the armed one. A later deadline is picked up when the
    /// armed timer fires.
    pub(crate) fn arm_raft_timer(&mut self, env: &mut Environment) {
        let Some(host) = &self.host else { return };
        let deadline = self.clock.world(host.deadline()).max(env.now);
        if deadline < self.raft_timer {
            self.raft_timer = deadline;
            self.schedule(env, deadline, NodeEvent::RaftTimer);
        }
    }

    /// Describes the entry at `index` of the node's log. Returns an empty string if there is none.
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

    /// Sends every member an empty append at the start of this node's log.
    ///
    /// Raft allows such a probe, but the kernel never sends one: its leaders find the point where two logs diverge at
    /// once. Some injected bugs show only when an append ends before that point.
    #[cfg(feature = "mutants")]
    pub(crate) fn probe_from_log_start(&self, env: &mut Environment) {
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

/// Describes a membership change.
fn describe_change(entry: &Entry) -> String {
    let Ok(change) = MembershipChange::decode(entry.payload()) else {
        return "an unreadable membership change".into();
    };
    if change.is_leave() {
        return "leave the joint configuration".into();
    }
    let descriptions = change.changes.iter().map(|change| match change {
        MemberChange::AddVoter(node) => format!("{node} becomes a voter"),
        MemberChange::AddLearner(node) => format!("{node} becomes a learner"),
        MemberChange::AddWitness(node) => format!("{node} becomes a witness"),
        MemberChange::Remove(node) => format!("{node} leaves the group"),
    });
    descriptions.collect::<Vec<_>>().join(", ")
}
