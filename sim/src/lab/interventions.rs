//! Adds interventions to a run, so that they can be rewound, undone and replayed like its actions.

use quorate::Micros;

use super::Lab;
use super::edits::Change;
use crate::action_error::ActionError;
use crate::intervention::{Intervention, Timed};
use crate::notice::Recording;

impl Lab {
    /// Returns all interventions of the run, sorted by time.
    #[doc(hidden)]
    pub fn interventions(&self) -> &[Timed] {
        &self.interventions
    }

    /// Gives a new run the interventions of an earlier one.
    ///
    /// # Panics
    ///
    /// Panics if the run has begun.
    #[doc(hidden)]
    #[must_use]
    pub fn with_interventions(mut self, mut interventions: Vec<Timed>) -> Self {
        assert_eq!(self.events(), 0, "the run has begun");
        interventions.sort_by_key(|(at, _)| *at);
        self.interventions = interventions;
        self.world
            .adopt_actions(&self.scenario.actions, &self.interventions);
        self
    }

    /// Intervenes now, and discards the recorded history after the current time.
    ///
    /// # Errors
    ///
    /// Fails if the run has ended.
    #[doc(hidden)]
    pub fn intervene(&mut self, intervention: Intervention) -> Result<(), ActionError> {
        let (at, events) = (self.world.next_free_moment()?, self.events());
        self.forget_after(self.now(), events);
        let before = (self.scenario.actions.clone(), self.interventions.clone());
        let place = self
            .interventions
            .partition_point(|(other, _)| *other <= at);
        self.interventions.insert(place, (at, intervention));
        self.world
            .adopt_actions(&self.scenario.actions, &self.interventions);
        self.world.set_recording(Recording::On);
        self.world.step();
        let change = Change::Intervention(intervention);
        self.edits.note(change, at - Micros(1), events, before);
        self.record();
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use quorate::NodeId;

    use super::*;
    use crate::intervention::SPIKE;
    use crate::{Action, Focus, Scenario, presets};

    fn lab(preset: &str, seconds: u64) -> Lab {
        let mut lab = Lab::new(presets::find(preset).unwrap().scenario, None).unwrap();
        lab.advance(Micros::from_secs(seconds), u64::MAX);
        lab
    }

    fn wait(lab: &mut Lab, span: Micros) {
        lab.advance(lab.now() + span, u64::MAX);
    }

    fn load(lab: &Lab) -> u64 {
        lab.snapshot(&Focus::default()).scaling.rate_milli / 1_000
    }

    #[test]
    fn a_run_with_interventions_is_replayed_rewound_undone_and_redone() {
        let mut lab = lab("five-nodes", 3);
        let untouched = (lab.digest(), lab.now());
        let write = Intervention::Write(lab.world().leader().unwrap());
        let all = [
            Intervention::SetLoad(900),
            write,
            Intervention::PruneAll,
            Intervention::Spike(300),
        ];
        for intervention in all {
            lab.intervene(intervention).unwrap();
            lab.act(Action::Heal).unwrap();
            wait(&mut lab, Micros::from_secs(8));
        }
        assert!(lab.world().scalings().out > 0 && !lab.world().is_violated());
        let (end, digest) = (lab.now(), lab.digest());

        let again = Lab::new(lab.scenario().clone(), None).unwrap();
        let mut again = again.with_interventions(lab.interventions().to_vec());
        again.advance(end, u64::MAX);
        assert_eq!(
            (again.digest(), again.history().marks()),
            (digest, lab.history().marks())
        );

        while lab.undo() {
            lab.continue_seek(u64::MAX);
        }
        assert_eq!((lab.digest(), lab.interventions()), (untouched.0, &[][..]));
        while lab.redo() {
            lab.continue_seek(u64::MAX);
        }
        for to in [untouched.1, end] {
            lab.seek(to);
            lab.continue_seek(u64::MAX);
        }
        assert_eq!(lab.digest(), digest);
    }

    #[test]
    fn a_spike_ends_by_itself_or_when_the_load_is_set() {
        let mut scenario = Scenario::quiet("", 3);
        scenario.until = Micros::from_secs(300);
        let mut lab = Lab::new(scenario, None).unwrap();
        wait(&mut lab, Micros::from_millis(500));
        lab.intervene(Intervention::Spike(200)).unwrap();
        assert_eq!(load(&lab), 350);
        wait(&mut lab, SPIKE + Micros::from_secs(10));
        assert_eq!(load(&lab), 150);
        let totals = lab.world().totals();
        assert_eq!((totals.node_seconds, totals.overloaded_seconds), (390, 120));
        lab.intervene(Intervention::Spike(200)).unwrap();
        lab.intervene(Intervention::SetLoad(10)).unwrap();
        assert_eq!(load(&lab), 10);
    }

    #[test]
    fn forced_pruning_drops_unconfirmed_tombstones_once() {
        let mut lab = lab("tombstones", 8);
        let tombstones = |lab: &Lab| lab.snapshot(&Focus::default()).nodes[0].tombstones;
        assert_eq!(tombstones(&lab), 1);
        lab.intervene(Intervention::PruneAll).unwrap();
        assert_eq!(tombstones(&lab), 0);
        let (node, element) = (NodeId(1), "eggs".into());
        lab.act(Action::Remove { node, element }).unwrap();
        wait(&mut lab, Micros::from_secs(4));
        assert_eq!(tombstones(&lab), 1, "the usual settings apply again");
    }

    #[test]
    fn a_write_is_committed_by_a_majority_and_lost_without_one() {
        let mut lab = lab("five-nodes", 3);
        let node = lab.world().leader().unwrap();
        let fate = |lab: &mut Lab| {
            wait(lab, Micros::from_secs(2));
            let write = lab.world().latest_write().unwrap();
            (
                write.value,
                write.holders.len(),
                write.is_committed,
                write.is_superseded,
            )
        };
        lab.intervene(Intervention::Write(node)).unwrap();
        assert_eq!(fate(&mut lab), (1, 5, true, false));
        lab.act(Action::Isolate { node }).unwrap();
        lab.intervene(Intervention::Write(node)).unwrap();
        assert_eq!(fate(&mut lab), (2, 1, false, true));
        lab.act(Action::Heal).unwrap();
        assert_eq!(fate(&mut lab), (2, 0, false, true));
        // A follower and an unknown node accept nothing.
        for node in [node, NodeId(999)] {
            lab.intervene(Intervention::Write(node)).unwrap();
        }
        assert_eq!(fate(&mut lab).0, 2);
    }
}
