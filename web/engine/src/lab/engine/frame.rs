//! Builds the frame that the page draws: a snapshot of the run, with the headline and the details of the subject.

use std::sync::Arc;

use quorate_sim::watch::Cluster;
use quorate_sim::{DecisionView, FlightKind, NodeView, ProcessState, Snapshot, Verdict};

use super::Engine;
use crate::lab::comparisons::tuning;
use crate::lab::driver::ManualPause;
use crate::lab::protocol::Picture;
use crate::lab::protocol::stage::StageNotes;
use crate::lab::scenarios::policies::tuning_of;
use crate::lab::status;
use crate::lab::views::{ballots, decisions, lanes, logs, merges, replicas, tombstones};
use crate::shared::subject::Subject;

/// The messages that are hidden under the subject Elections. On a slow network, they would bury those of Raft.
const NON_RAFT_FLIGHTS: [FlightKind; 3] = [
    FlightKind::SetDelta,
    FlightKind::SetAck,
    FlightKind::Control,
];

impl Engine {
    /// Builds the frame for the current moment.
    pub(in crate::lab) fn picture(&mut self) -> Picture {
        let mut snapshot = self.snapshot_for_display();
        let evaluations = std::mem::take(&mut snapshot.scaling.decisions);
        let stage = self.stage_notes(&snapshot, &evaluations);
        let lab = self.driver.lab();

        let describe_decisions = |chosen| match self.subject {
            Subject::Scaling => decisions::describe(lab, &evaluations, chosen),
            _ => (Vec::new(), None),
        };
        let (decisions, decision) = describe_decisions(self.decision);
        // The card follows every check, but the headline follows the last order until it is carried out.
        let last_resize = decisions.iter().rfind(|mark| mark.current != mark.target);
        let order = last_resize.and_then(|resize| {
            let (_, description) = describe_decisions(Some(resize.at));
            description
        });
        let autoscaler = status::Autoscaler {
            decision: order.as_ref(),
            evaluation: evaluations.last(),
            cooldown_until: stage.fleet.cooldown_until,
        };

        let (tombstones, classic) = match self.subject {
            Subject::Tombstones => tombstones::report(lab).unzip(),
            _ => (None, None),
        };
        let (tombstone_headline, featured) = tombstones
            .as_deref()
            .and_then(|report| tombstones::featured(report, &snapshot))
            .unzip();

        // The headline starts as the subject's caption. An injected bug, new settings, the story and a pause may each
        // change it, in that order.
        snapshot.status = status::caption(
            &self.driver,
            &snapshot,
            self.subject,
            autoscaler,
            tombstone_headline,
        );
        #[cfg(feature = "mutants")]
        let comparison = self
            .trial
            .as_mut()
            .map(|trial| trial.compare(lab, &mut snapshot.status));
        #[cfg(not(feature = "mutants"))]
        let comparison = None;
        // That headline compares the runs up to now, and would contradict a card that judges the whole run.
        let exercise = self.driver.script.exercise();
        if !exercise.is_some_and(|exercise| exercise.goal().needs_whole_run())
            && let Some(text) = tuning::headline(&stage.fleet)
        {
            snapshot.status = text;
        }
        let story = self.course().describe(&mut snapshot.status);
        if self.driver.manual_pause == ManualPause::PressedThenActed {
            let headline = snapshot.status.lines().next().unwrap_or_default();
            snapshot.status =
                format!("{headline}\nThe run is paused. Press Run to see what follows.");
        }

        let excuse = match lab.world().verdict() {
            Verdict::ExpectedLoss { breach, .. } => Some(breach.to_string()),
            Verdict::Clean | Verdict::Violated { .. } => None,
        };
        let shows_classic_merge = story.iter().any(|story| story.is_about("merge.classic"));
        let merge = if self.subject.shows_sets() {
            merges::details(lab, shows_classic_merge)
        } else {
            None
        };
        let ballot = match self.subject {
            Subject::Elections => ballots::view(lab, self.driver.chosen_ballot()),
            _ => None,
        };
        Picture {
            story,
            standing: self.judge.standing(&self.driver),
            merge,
            ballot,
            snapshot: Arc::new(snapshot),
            history: lab.history().update(&mut self.history_cursor),
            decision,
            decisions,
            excuse,
            comparison,
            classic: classic.unwrap_or_default(),
            tombstones,
            featured,
            stage,
        }
    }

    /// Takes a snapshot with an exact count of ready nodes, and without the messages that the subject hides.
    fn snapshot_for_display(&mut self) -> Snapshot {
        let mut snapshot = self.driver.snapshot();
        // The simulator samples this count once a second, but the headline and the chart must agree with the nodes.
        let is_ready =
            |node: &&NodeView| matches!(node.process, ProcessState::Running | ProcessState::Paused);
        snapshot.scaling.ready = snapshot.nodes.iter().filter(is_ready).map(|_| 1).sum();
        if self.subject == Subject::Elections {
            snapshot
                .flights
                .retain(|flight| !NON_RAFT_FLIGHTS.contains(&flight.kind));
        }
        snapshot
    }

    /// Collects the details that the current subject's stage shows beyond the snapshot.
    fn stage_notes(&mut self, snapshot: &Snapshot, evaluations: &[DecisionView]) -> StageNotes {
        let mut notes = StageNotes::default();
        match self.subject {
            Subject::Merges | Subject::Tombstones => {
                let lab = self.driver.lab();
                notes = replicas::notes(lab, snapshot);
                self.cards.follow(lab, snapshot, &notes.replicas);
                if let Some(tracker) = Cluster(lab.world()).watcher::<tombstones::Tracker>() {
                    notes.lanes = tracker.lanes.view(&self.cards.open, &snapshot.flights);
                }
                if self.course().pauses_at("ignored") {
                    let ignored = lanes::last_ignored(lab, &notes.lanes);
                    notes.lanes.events.extend(ignored);
                }
            }
            Subject::Elections => notes.log = logs::note(self.driver.lab(), &snapshot.log),
            Subject::Scaling => {
                self.rivals.update(&self.driver, self.unsent.of_run);
                let next_pause = self.course().next_pause();
                notes.fleet = self
                    .rivals
                    .fleet_note(&self.driver, evaluations, next_pause);
                notes.fleet.before = self.tuner.before(self.driver.lab());
                notes.log.order = evaluations
                    .iter()
                    .rev()
                    .find_map(|evaluation| evaluation.index);
            }
        }
        // The card of an exercise may have the sliders under any subject.
        notes.fleet.tuning = tuning_of(self.driver.lab().scenario());
        notes.is_slowed = self.driver.is_slowed();
        notes
    }
}
