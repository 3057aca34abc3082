//! Carries out interventions, and follows the latest writes through the logs.

use quorate::crdt::{self, PruneOptions};
use quorate::raft::quorum::majority;
use quorate::raft::{Entry, Raft, Role};
use quorate::{Micros, NodeId};

use super::World;
use crate::action_error::ActionError;
use crate::intervention::{self, FleetSample, Intervention, Timed, Totals, Write};
use crate::machine::Command;
use crate::snapshot::FlightKind;

/// How many of the latest writes are followed through the logs.
const FOLLOWED_WRITES: usize = 2;

/// The interventions of a run, sorted by time.
#[derive(Clone, Debug, Default)]
pub(super) struct Interventions {
    pub(super) all: Vec<Timed>,
    done: usize,
    /// The number of the event that carried out the latest one.
    event: u64,
    pub(super) writes: Vec<Write>,
    /// The index and the term of each write, in the order of their values.
    written: Vec<(u64, u64)>,
}

impl Interventions {
    pub(super) fn next(&self) -> Option<Timed> {
        self.all.get(self.done).copied()
    }
}

impl World {
    /// Returns the current load, in thousandths of a request per second.
    pub(crate) fn load(&self) -> u64 {
        let Interventions { all, done, .. } = &self.interventions;
        let scripted = self.platform.load.rate_at(self.now());
        intervention::load_at(&all[..*done], self.now(), scripted)
    }

    /// Returns the latest write that was made by an intervention.
    #[doc(hidden)]
    pub fn latest_write(&self) -> Option<&Write> {
        self.interventions.writes.last()
    }

    /// Returns all such writes, oldest first. Only the last two are kept up to date.
    #[doc(hidden)]
    pub fn writes(&self) -> &[Write] {
        &self.interventions.writes
    }

    /// Returns the log index and the term of each such write, oldest first.
    #[doc(hidden)]
    pub fn written_entries(&self) -> &[(u64, u64)] {
        &self.interventions.written
    }

    /// Returns the number of ready nodes, from each second in which it changed.
    #[doc(hidden)]
    pub fn ready_counts(&self) -> &[(Micros, u32)] {
        &self.platform.ready_counts
    }

    /// Returns the state of the fleet, from each second in which it changed visibly.
    #[doc(hidden)]
    pub fn fleet_samples(&self) -> &[(Micros, FleetSample)] {
        &self.platform.samples
    }

    /// Returns the cost and the overload of the fleet so far.
    #[doc(hidden)]
    pub fn totals(&self) -> Totals {
        self.platform.totals
    }

    /// Returns whether a delta or a full state of the replicated set is on its way over a working link.
    #[doc(hidden)]
    pub fn has_delta_in_flight(&self) -> bool {
        let network = &self.env.network;
        network.flights().into_iter().any(|(flight, parcel)| {
            parcel.kind() == FlightKind::SetDelta && !network.is_cut(flight.from, flight.to)
        })
    }

    /// Returns the time at which an intervention would happen now: the first moment after the latest event.
    pub(crate) fn next_free_moment(&self) -> Result<Micros, ActionError> {
        let at = self.env.now.max(self.last_event + Micros(1));
        if at > self.env.scenario.until {
            return Err(ActionError::AfterTheEnd);
        }
        Ok(at)
    }

    /// Returns the intervention that the latest event carried out, if it was one.
    pub(crate) fn just_intervened(&self) -> Option<Intervention> {
        let Interventions {
            all, done, event, ..
        } = &self.interventions;
        let (_, latest) = all[..*done].last()?;
        (*event == self.events()).then_some(*latest)
    }

    /// Carries out the next intervention, and returns the node that it concerned.
    pub(super) fn intervene(&mut self) -> Option<NodeId> {
        let (_, intervention) = self.interventions.next()?;
        self.interventions.done += 1;
        self.interventions.event = self.events();
        match intervention {
            // `load` reads these from the list.
            Intervention::SetLoad(_) | Intervention::Spike(_) => None,
            Intervention::PruneAll => {
                self.prune_everything();
                None
            }
            Intervention::Write(node) => self.write(node),
        }
    }

    fn prune_everything(&mut self) {
        let usual = self.env.scenario.prune_options();
        let forced = PruneOptions {
            stability_threshold: Micros::ZERO,
            max_tombstones: 0,
            ..usual.clone()
        };
        self.env.is_pruning_forced = true;
        for id in self.env.scenario.node_ids() {
            let set_options = |world: &mut Self, options: &PruneOptions| {
                if let Some(replica) = &mut world.nodes[id].replica {
                    replica.replace_prune_options(options.clone());
                }
            };
            set_options(self, &forced);
            self.step_replica(id, crdt::Input::Prune);
            set_options(self, &usual);
        }
        self.env.is_pruning_forced = false;
        self.show_to_watcher();
    }

    /// A link may name any node, and under another seed or policy that node may not lead. Then nothing happens.
    fn write(&mut self, leader: NodeId) -> Option<NodeId> {
        let node = self
            .nodes
            .iter()
            .find(|it| it.id == leader && it.can_step())?;
        let raft = node.raft().filter(|it| it.role() == Role::Leader)?;
        let (index, term) = (raft.last_index() + 1, raft.term());
        let voters = raft.membership().voters();
        let is_reached = |voter: &&NodeId| {
            let network = &self.env.network;
            let is_cut = network.is_cut(leader, **voter) || network.is_cut(**voter, leader);
            **voter == leader || self.nodes[**voter].is_up() && !is_cut
        };
        let is_from_minority = voters.iter().filter(is_reached).count() < majority(voters.len());
        let value = self.latest_write().map_or(1, |it| it.value + 1);
        self.interventions.written.push((index, term));
        self.interventions.writes.push(Write {
            value,
            leader,
            index,
            term,
            holders: Vec::new(),
            is_committed: false,
            is_superseded: false,
            is_from_minority,
            overwritten_on: Vec::new(),
            changed_at: self.now(),
        });
        self.propose(leader, &Command::Write { value });
        Some(leader)
    }

    /// Updates the latest writes from the log of the node that has just taken a step.
    #[cold]
    pub(super) fn follow_writes(&mut self, id: NodeId) {
        let Some(raft) = self.nodes[id].raft() else {
            return;
        };
        let writes = self.interventions.writes.iter_mut();
        for write in writes.rev().take(FOLLOWED_WRITES) {
            follow(write, raft, self.env.now);
        }
    }
}

fn follow(write: &mut Write, raft: &Raft, now: Micros) {
    let id = raft.id();
    let before = (write.holders.len(), write.is_committed, write.is_superseded);
    // A snapshot replaces the entry, so a log that has been compacted past it says nothing new about it.
    let is_compacted = raft.log().boundary().index >= write.index;
    let holds =
        term_at(raft, write.index) == Some(write.term) || is_compacted && write.is_committed;
    // A crash can lose the entry too, but leaves no entry of a later term behind.
    let has_later_term = term_at(raft, raft.last_index()).is_some_and(|term| term > write.term);
    if holds {
        write.overwritten_on.retain(|node| *node != id);
    } else if has_later_term && write.holders.contains(&id) {
        write.overwritten_on.push(id);
    }
    write.holders.retain(|holder| *holder != id);
    if holds {
        let place = write.holders.partition_point(|holder| *holder < id);
        write.holders.insert(place, id);
    }
    let committed = raft.commit_index().min(write.index);
    write.is_committed |= holds && committed == write.index;
    // Terms never decrease along a log, so a later term at or before its index leaves no place for the entry.
    write.is_superseded |= term_at(raft, committed).is_some_and(|term| term > write.term);
    if before != (write.holders.len(), write.is_committed, write.is_superseded) {
        write.changed_at = now;
    }
}

fn term_at(raft: &Raft, index: u64) -> Option<u64> {
    raft.log().entry(index).map(Entry::term)
}
