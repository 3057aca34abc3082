//! Gives access to the record of a run: its event log, statistics and invariant violations.
//!
//! Describing an event takes longer than simulating it, so events are described only while recording is on. A run that
//! is only checked, or replayed up to a known moment, reports nothing but violations.

use quorate_base::Micros;

use super::World;
use crate::fault_model::{Breach, Verdict};
use crate::notice::{Notice, Recording};
use crate::observer::Invariant;
use crate::sets::SetActivity;
use crate::snapshot::{FlightKind, InvariantView};
use crate::totals::{FleetSample, Totals};

impl World {
    /// Removes and returns the entries of the simulation's event log, such as messages sent, that were recorded since
    /// the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.env.notices)
    }

    /// Returns the latest edits, merges and tombstone prunings of the simulated cluster's replicated set. `None` if the
    /// world was created with [`Recording::Off`].
    pub fn set_activity(&self) -> Option<&SetActivity> {
        self.env.set_activity.as_ref()
    }

    /// Returns the number of ready nodes, from each second in which it changed.
    pub fn ready_counts(&self) -> &[(Micros, u32)] {
        &self.platform.ready_counts
    }

    /// Returns the state of the fleet, from each second in which it changed visibly.
    pub fn fleet_samples(&self) -> &[(Micros, FleetSample)] {
        &self.platform.samples
    }

    /// Returns the cost and the overload of the fleet so far.
    pub fn totals(&self) -> Totals {
        self.platform.totals
    }

    /// Returns whether a delta or a full state of the replicated set is on its way over a working link.
    pub fn has_delta_in_flight(&self) -> bool {
        let network = &self.env.network;
        network.flights().into_iter().any(|(flight, parcel)| {
            parcel.kind() == FlightKind::SetDelta && !network.is_cut(flight.from, flight.to)
        })
    }

    /// Returns the entries of the event log since it was last [cleared](Self::clear_notices).
    pub(crate) fn notices(&self) -> &[Notice] {
        &self.env.notices
    }

    /// Clears the event log.
    pub(crate) fn clear_notices(&mut self) {
        self.env.notices.clear();
    }

    /// Turns the recording of the event log on or off.
    pub(crate) fn set_recording(&mut self, recording: Recording) {
        self.env.recording = recording;
    }

    /// Returns whether an invariant was violated so far, and whether a fault outside the fault model explains it.
    pub fn verdict(&self) -> Verdict {
        self.env.faults.verdict()
    }

    /// Returns the assumptions of the fault model that were broken so far, in order.
    pub fn breaches(&self) -> &[Breach] {
        self.env.faults.breaches()
    }

    /// Returns whether an invariant broke.
    pub fn is_violated(&self) -> bool {
        self.env.observer.is_violated()
    }

    /// Returns the state of every invariant, in the order of [`Invariant::ALL`].
    pub fn invariants(&self) -> Vec<InvariantView> {
        self.env.observer.rows()
    }

    /// Returns whether the Raft group is idle: it has one leader, and every member has committed and applied the
    /// leader's whole log.
    ///
    /// Even without client requests this holds only intermittently, because cluster maintenance also writes to the log.
    /// O(members).
    pub(crate) fn is_settled(&self) -> bool {
        self.env.observer.consensus.is_settled()
    }

    /// Checks that the Raft group has settled and holds every acknowledged write. Call it after all faults have ended
    /// and the cluster has had time to recover.
    pub(crate) fn check_settled(&mut self) {
        self.env.observer.settled();
        self.env.report_violations();
    }

    /// Checks determinism against `again`, the digest of a second run of the same scenario up to the same event.
    pub(crate) fn check_repeated(&mut self, again: u64) {
        let first = self.digest();
        self.env.observer.repeated(first, again);
        self.env.report_violations();
    }

    /// Records the result of an invariant check that the caller made itself, so that it counts among this simulation's
    /// checks and violations. `broken` describes the violation, if there is one.
    pub(crate) fn record_check(&mut self, invariant: Invariant, broken: Option<String>) {
        self.env.observer.judged(invariant, broken);
        self.env.report_violations();
    }
}
