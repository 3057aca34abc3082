//! Handles the two sliders of the subject Scaling, by replaying the run up to the current time with the new settings.
//!
//! The new run is simulated beside the one on the stage, and replaces it only when it has caught up.

use quorate_autoscale::hpa::{Hpa, HpaMetric};
use quorate_autoscale::kpa::Kpa;
use quorate_autoscale::quorate::Quorate;
use quorate_autoscale::threshold::Threshold;
use quorate_autoscale::{Policy, Strategy};
use quorate_base::Micros;
use quorate_sim::{Lab, Scenario};

use super::Engine;
use super::driver::{self, COPIES, Driver, Mode};
use super::policies::own_score;
use crate::format;
use crate::notice::Notice;
use crate::protocol::scaling::{Setting, Tuning};
use crate::protocol::stage::{FleetNote, Score};

/// The state of the sliders and of the replay that they started.
#[derive(Debug, Default)]
pub(super) struct Tuner {
    /// The run under the latest settings, while it catches up.
    replay: Option<Driver>,
    is_dragging: bool,
    before: Option<Baseline>,
    /// The run that a link compares with, while it is simulated to give `before`.
    linked_before: Option<Lab>,
}

/// The run before the first slider change, with which the page compares the tuned run.
#[derive(Debug)]
struct Baseline {
    /// Its score can be compared only at this time.
    at: Micros,
    tuning: Tuning,
    score: Score,
}

impl Baseline {
    fn of(lab: &Lab) -> Self {
        Self {
            at: lab.now(),
            tuning: tuning_of(lab.scenario()),
            score: own_score(lab),
        }
    }
}

impl Tuner {
    pub(super) const fn is_busy(&self) -> bool {
        self.replay.is_some() || self.linked_before.is_some()
    }

    /// Whether the sliders are at rest, so that the engine can spend its time on simulating the other policies.
    pub(super) const fn is_idle(&self) -> bool {
        !self.is_busy() && !self.is_dragging
    }

    pub(super) const fn can_undo(&self) -> bool {
        self.before.is_some()
    }

    /// The progress of the replay in thousandths, if there is one.
    pub(super) fn progress(&self) -> Option<u32> {
        let replay = self.replay.as_ref().map(Driver::lab);
        let lab = self.linked_before.as_ref().or(replay)?;
        Some(lab.seeking().unwrap_or(0))
    }

    /// The settings with which the run is compared once all seeks have ended.
    pub(super) fn compared_settings(&self, driver: &Driver) -> Option<Tuning> {
        if let Some(lab) = &self.linked_before {
            return Some(tuning_of(lab.scenario()));
        }
        let before = self.before.as_ref()?;
        let is_changed = before.tuning != tuning_of(driver.lab().scenario());
        (is_changed && before.at == driver.destination()).then_some(before.tuning)
    }

    /// The settings and the score to compare the run with, if no time has passed since the change.
    pub(super) fn before(&self, lab: &Lab) -> Option<(Tuning, Score)> {
        let before = self.before.as_ref()?;
        let is_comparable = before.at == lab.now() && before.tuning != tuning_of(lab.scenario());
        is_comparable.then(|| (before.tuning, before.score.clone()))
    }
}

impl Engine {
    /// Starts to replay the run with these settings. This cancels a replay that has not caught up yet.
    pub(super) fn tune(&mut self, tuning: Tuning, is_dragging: bool) {
        self.tuner.is_dragging = is_dragging;
        let latest = self.tuner.replay.as_ref().unwrap_or(&self.driver);
        if tuning_of(latest.lab().scenario()) == tuning {
            return;
        }
        let Some(tuned_lab) = self.tuned_lab(tuning) else {
            let detail = "The policy does not allow this value. Choose another one.";
            return self.notify(Notice::error("The settings were not changed.", detail));
        };
        let mut replay = Driver::new(tuned_lab, self.driver.speed(), self.driver.focus().clone());
        replay.seek(self.driver.destination());
        self.tuner.replay = Some(replay);
        self.driver.set_mode(Mode::Paused);
    }

    /// A new run of the current scenario with these settings, if its policy allows them.
    fn tuned_lab(&self, tuning: Tuning) -> Option<Lab> {
        let scenario = tuned(self.driver.lab().scenario(), tuning)?;
        Lab::with_mutant(scenario, self.shown_trace.as_ref(), COPIES, self.mutant).ok()
    }

    /// Starts to simulate the run that a link compares with. Returns false if the policy does not allow its settings.
    pub(super) fn restore_baseline(&mut self, tuning: Tuning) -> bool {
        let Some(mut lab) = self.tuned_lab(tuning) else {
            return false;
        };
        lab.seek(self.driver.destination());
        self.tuner.linked_before = Some(lab);
        true
    }

    /// Continues the replay while `in_time` returns true, and shows the new run once it has caught up.
    pub(super) fn continue_tuning(&mut self, in_time: &dyn Fn() -> bool) {
        if let Some(lab) = &mut self.tuner.linked_before {
            if driver::catch_up(lab, in_time) {
                self.tuner.before = self.tuner.linked_before.take().as_ref().map(Baseline::of);
                self.unsent.of_run = true;
                self.driver.request_frame();
            }
            return;
        }
        let Some(replay) = &mut self.tuner.replay else {
            return;
        };
        let stop = replay.continue_seek(in_time);
        let Some(mut replay) = self
            .tuner
            .replay
            .take_if(|replay| replay.lab().seeking().is_none())
        else {
            return;
        };
        let mut tuner = std::mem::take(&mut self.tuner);
        let lab = self.driver.lab();
        let is_first_change = tuner
            .before
            .as_ref()
            .is_none_or(|before| before.at != lab.now());
        if is_first_change {
            tuner.before = Some(Baseline::of(lab));
        }
        replay.is_exploring = self.driver.is_exploring;
        replay.hold = self.driver.hold;
        replay.script = self.driver.script.clone();
        replay.set_speed(self.driver.speed());
        replay
            .earlier_policies
            .clone_from(&self.driver.earlier_policies);
        let number = self.run.number;
        self.warn_of_closing_other();
        self.replace_driver(replay, self.mutant);
        self.describe();
        if !is_first_change {
            // Each new number is an entry in the browser's history, and one drag passes many values.
            self.run.number = number;
        }
        self.tuner = tuner;
        self.report(stop);
    }

    /// Returns to the settings before the first change, if nothing else was done since. Returns whether it did.
    pub(super) fn undo_tuning(&mut self) -> bool {
        let Some(tuning) = self.tuner.before.as_ref().map(|before| before.tuning) else {
            return false;
        };
        let is_changed = tuning != tuning_of(self.driver.lab().scenario());
        if is_changed {
            self.tune(tuning, false);
        }
        is_changed
    }
}

/// The slider positions that correspond to a scenario.
pub(super) fn tuning_of(scenario: &Scenario) -> Tuning {
    let setting = match scenario.autoscale.strategy() {
        Strategy::Threshold(threshold) => Some(Setting::Cooldown(threshold.settings().cooldown)),
        Strategy::Hpa(hpa) => match hpa.settings().metrics[..] {
            [HpaMetric::Utilization { target_percent, .. }, ..] => {
                target_percent.try_into().ok().map(Setting::Target)
            }
            _ => None,
        },
        Strategy::Kpa(kpa) => Some(Setting::Target(kpa.settings().target_percentage)),
        Strategy::Quorate(quorate) => {
            Some(Setting::Target(quorate.settings().slo_utilization / 10))
        }
        _ => None,
    };
    Tuning {
        setting,
        startup: scenario.service.startup,
    }
}

/// The scenario with these settings, if its policy allows them.
fn tuned(scenario: &Scenario, tuning: Tuning) -> Option<Scenario> {
    let mut scenario = scenario.clone();
    scenario.service.startup = tuning.startup;
    // A target is rounded to whole percents, so one that was not moved is left as it is.
    if tuning.setting != tuning_of(&scenario).setting {
        let policy = &scenario.autoscale;
        let strategy = with_setting(policy.strategy(), tuning.setting?)?;
        let interval = policy.evaluation_interval();
        scenario.autoscale =
            Policy::with_interval(strategy, policy.guards().clone(), interval).ok()?;
    }
    Some(scenario)
}

/// The strategy with one setting replaced. `None` if it has no such setting, or rejects the value.
fn with_setting(strategy: &Strategy, setting: Setting) -> Option<Strategy> {
    match (strategy, setting) {
        (Strategy::Threshold(threshold), Setting::Cooldown(length)) => {
            let mut settings = *threshold.settings();
            settings.cooldown = length;
            Threshold::new(settings).ok().map(Strategy::Threshold)
        }
        (Strategy::Hpa(hpa), Setting::Target(percent)) => {
            let mut settings = hpa.settings().clone();
            let HpaMetric::Utilization { target_percent, .. } = settings.metrics.first_mut()?
            else {
                return None;
            };
            *target_percent = percent.try_into().ok()?;
            Hpa::new(settings).ok().map(Strategy::Hpa)
        }
        (Strategy::Kpa(kpa), Setting::Target(percent)) => {
            let mut settings = kpa.settings().clone();
            settings.target_percentage = percent;
            Kpa::new(settings).ok().map(Strategy::Kpa)
        }
        (Strategy::Quorate(quorate), Setting::Target(percent)) => {
            let mut settings = *quorate.settings();
            settings.slo_utilization = percent.checked_mul(10)?;
            Quorate::new(settings).ok().map(Strategy::Quorate)
        }
        _ => None,
    }
}

/// What the new settings have changed, if there is a run to compare with.
pub(super) fn headline(note: &FleetNote) -> Option<String> {
    let (old_tuning, old_score) = note.before.as_ref()?;
    let new_score = note.scores.first()?;
    let cause = match (note.tuning.setting, note.tuning.startup) {
        (setting, startup) if setting == old_tuning.setting => {
            format!("a boot of {} s", startup.as_secs())
        }
        (_, startup) if startup != old_tuning.startup => "these settings".into(),
        (Some(Setting::Cooldown(length)), _) => format!("a cooldown of {} s", length.as_secs()),
        (Some(Setting::Target(percent)), _) => format!("a target of {percent}%"),
        (None, _) => return None,
    };
    let overload = match (old_score.overloaded_seconds, new_score.overloaded_seconds) {
        (old, new) if new < old => format!("is {} s shorter", old - new),
        (old, new) if new > old => format!("is {} s longer", new - old),
        _ => "is unchanged".into(),
    };
    // The difference of the two figures that the page shows, which are rounded.
    let cost = match [old_score, new_score].map(Score::cost_in_tenths) {
        [old, new] if new < old => format!("It saves {} node-minutes", format::tenths(old - new)),
        [old, new] if new > old => {
            format!("It costs {} more node-minutes", format::tenths(new - old))
        }
        _ => "It costs the same".into(),
    };
    Some(format!("With {cause}, the overload {overload}.\n{cost}."))
}

#[cfg(test)]
mod tests;
