//! Describes the state of the engine for a link or a saved file, and restores it from one.
//!
//! Any state that changes a frame must be in the [`Bookmark`]. The tests in `visits/restoring.rs` check that with
//! random requests.

use quorate_base::Micros;
use quorate_sim::exercise::Exercise;
use quorate_sim::{Mutant, Scenario};

use super::Engine;
use crate::lab::comparisons::branches::Other;
use crate::lab::driver::{ManualPause, Mode, Script};
use crate::lab::notice::Notice;
use crate::lab::protocol::Link;
use crate::lab::protocol::link::{Bookmark, View};
use crate::lab::scenarios::policies;

impl Engine {
    /// The bookmark of this moment. During a seek, it is that of the seek's destination.
    pub(in crate::lab) fn bookmark(&self) -> Bookmark {
        let (driver, at) = (&self.driver, self.driver.destination());
        Bookmark {
            at: (at > Micros::ZERO || driver.mode() == Mode::Paused).then_some(at),
            decision: self.decision,
            view: View {
                events_left: self.events_left(),
                is_exploring: driver.is_exploring,
                has_acted_while_paused: driver.manual_pause == ManualPause::PressedThenActed,
                ballot: self.postponed.ballot().or(driver.chosen_ballot()),
                measured_until: driver.breakpoints.measured_until,
                before: self.tuner.compared_settings(driver),
                ..self.run_view.clone()
            },
        }
    }

    /// The parts of the view that change only with the run, and take too long to encode for every reply.
    pub(super) fn encode_run_view(&self) -> View {
        let scenario = self.driver.lab().scenario();
        let own = self.driver.script.own_actions(scenario);
        let is_implied = own == Script::named_by(scenario).own_actions(scenario);
        let earlier = self.driver.earlier_policies.iter();
        let encode = |policy: &quorate_autoscale::Policy| {
            let carrier = Scenario {
                autoscale: policy.clone(),
                ..Scenario::quiet("", scenario.voters)
            };
            carrier.to_fragment()
        };
        let exercise = self.driver.script.exercise().map(Exercise::scenario);
        View {
            own_actions: (!is_implied).then_some(own),
            exercise: exercise
                .filter(|it| *it != scenario)
                .map(Scenario::to_fragment),
            policies: earlier
                .filter(|policy| !policies::is_standard(policy, scenario))
                .map(encode)
                .collect(),
            other: self.other.as_ref().map(|other| other.link.clone()),
            ..View::default()
        }
    }

    /// Counts the events of the current instant that a paused run has yet to process. A seek to this time would
    /// process them all.
    fn events_left(&self) -> u32 {
        let lab = self.driver.lab();
        let is_at_rest = self.driver.mode() == Mode::Paused && lab.seeking().is_none();
        if !is_at_rest || lab.world().next_time().is_none_or(|next| next > lab.now()) {
            return 0;
        }
        let mut world = lab.world().clone();
        while world.step_until(lab.now()) {}
        u32::try_from(world.events() - lab.events()).unwrap_or(0)
    }

    /// Takes a run that has just been opened to the link's moment and view. Without a time, the run begins.
    pub(super) fn restore(&mut self, link: &Link) {
        let Bookmark { at, decision, view } = &link.bookmark;
        if let Some(speed) = link.speed {
            self.driver.set_speed(speed);
        }
        self.decision = *decision;
        self.driver.is_exploring = view.is_exploring;
        self.driver.breakpoints.measured_until = view.measured_until;
        if let Some(own) = &view.own_actions {
            self.driver.script = Script::without(self.driver.lab().scenario(), own);
        }
        let exercise = view.exercise.as_deref().map(Scenario::from_fragment);
        if let Some(Ok(exercise)) = &exercise {
            self.driver.script = Script::without(exercise, &[]);
        }
        if link.has_caption {
            let scenario = self.driver.lab().scenario().clone();
            self.driver.script.start_at(&scenario, *at);
        }
        let carriers = view
            .policies
            .iter()
            .map(|text| Scenario::from_fragment(text));
        let policies: Vec<_> = carriers
            .flatten()
            .map(|carrier| carrier.autoscale)
            .collect();
        let mut is_whole =
            policies.len() == view.policies.len() && !matches!(exercise, Some(Err(_)));
        self.driver.earlier_policies = policies;
        if let Some(branch) = &view.other {
            self.other = Other::restore(branch, &self.driver);
            is_whole &= self.other.is_some();
        }
        if let Some(at) = *at {
            self.driver.seek(at);
            (0..view.events_left).for_each(|_| self.driver.step_back());
            if view.has_acted_while_paused {
                self.driver.manual_pause = ManualPause::PressedThenActed;
            }
            if let Some(number) = view.ballot {
                self.postponed.postpone_ballot(number);
            }
            if let Some(before) = view.before {
                is_whole &= self.tuner.restore_baseline(&self.driver, before);
            }
        } else {
            self.begin();
        }
        if !is_whole {
            let detail = "Its run has opened, but a branch, a policy to compare it with or the start of its \
                          exercise is missing. \
                          Ask for the whole link.";
            self.notify(Notice::told("A part of this link is damaged.", detail));
        }
    }

    /// Sends the scenario to the page as a file, which also has these parameters of its link.
    pub(super) fn write_file(&mut self, parameters: &str) {
        self.unsent.text = Some(self.driver.lab().scenario().to_json_at(parameters));
        if self.driver.mutant != Mutant::NONE {
            self.notify(Notice::told(
                "The file names the injected bug.",
                "The laboratory injects it again when you load the file. Other programs run the scenario without it.",
            ));
        }
    }
}
