//! The two sliders of Scaling: the same run up to the same time, under other settings.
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
use super::driver::{COPIES, Driver, Mode};
use crate::format;
use crate::notice::Notice;
use crate::protocol::scaling::{Setting, Tuning};
use crate::protocol::stage::{FleetNote, Score};

#[derive(Debug, Default)]
pub(super) struct Tuner {
    /// The run under the latest settings, while it catches up.
    next: Option<Driver>,
    is_dragging: bool,
    before: Option<Before>,
}

/// The run as it was before the first change.
#[derive(Debug)]
struct Before {
    /// Its score can be compared only at this time.
    at: Micros,
    tuning: Tuning,
    score: Score,
}

impl Tuner {
    pub(super) const fn is_busy(&self) -> bool {
        self.next.is_some()
    }

    /// Whether there is time for the other policies.
    pub(super) const fn is_idle(&self) -> bool {
        !self.is_busy() && !self.is_dragging
    }

    pub(super) const fn can_undo(&self) -> bool {
        self.before.is_some()
    }

    pub(super) fn progress(&self) -> Option<u32> {
        self.next.as_ref().map(|it| it.lab().seeking().unwrap_or(0))
    }

    /// The settings and the score to compare the run with, if it still stands where it was changed.
    pub(super) fn before(&self, lab: &Lab) -> Option<(Tuning, Score)> {
        let before = self.before.as_ref()?;
        let is_comparable = before.at == lab.now() && before.tuning != tuning_of(lab.scenario());
        is_comparable.then(|| (before.tuning, before.score.clone()))
    }
}

impl Engine {
    /// Starts to simulate the run under these settings, in place of any earlier ones that are not done yet.
    pub(super) fn tune(&mut self, tuning: Tuning, is_dragging: bool) {
        self.tuner.is_dragging = is_dragging;
        let latest = self.tuner.next.as_ref().unwrap_or(&self.driver);
        if tuning_of(latest.lab().scenario()) == tuning {
            return;
        }
        let (lab, now) = (self.driver.lab(), self.driver.destination());
        let trace = self.shown_trace.as_ref();
        let next = tuned(lab.scenario(), tuning)
            .and_then(|it| Lab::with_mutant(it, trace, COPIES, self.mutant).ok());
        let Some(next) = next else {
            let detail = "The policy does not allow this value. Choose another one.";
            return self.notify(Notice::error("The settings were not changed.", detail));
        };
        let mut next = Driver::new(next, self.driver.speed(), self.driver.focus().clone());
        next.seek(now);
        self.tuner.next = Some(next);
        self.driver.set_mode(Mode::Paused);
    }

    /// Simulates for as long as there is time, and shows the new run once it has caught up.
    pub(super) fn continue_tuning(&mut self, in_time: &dyn Fn() -> bool) {
        let Some(next) = &mut self.tuner.next else {
            return;
        };
        let stop = next.continue_seek(in_time);
        let Some(mut next) = self.tuner.next.take_if(|it| it.lab().seeking().is_none()) else {
            return;
        };
        let (mut tuner, lab) = (std::mem::take(&mut self.tuner), self.driver.lab());
        let is_first = tuner.before.as_ref().is_none_or(|it| it.at != lab.now());
        if is_first {
            // A score from the middle of a seek would be that of a shorter run.
            tuner.before = lab.seeking().is_none().then(|| Before {
                at: lab.now(),
                tuning: tuning_of(lab.scenario()),
                score: self.own_score(),
            });
        }
        next.is_exploring = self.driver.is_exploring;
        next.hold = self.driver.hold;
        next.earlier_policies
            .clone_from(&self.driver.earlier_policies);
        let number = self.run.number;
        self.replace_driver(next, self.mutant);
        self.describe();
        if !is_first {
            // Each new number is an entry in the browser's history, and one drag passes many values.
            self.run.number = number;
        }
        self.tuner = tuner;
        self.report(stop);
    }

    /// Returns to the settings before the first change, if nothing else was done since.
    pub(super) fn undo_tuning(&mut self) -> bool {
        let before = self.tuner.before.as_ref().map(|it| it.tuning);
        let wanted = before.filter(|it| *it != tuning_of(self.driver.lab().scenario()));
        wanted.inspect(|it| self.tune(*it, false)).is_some()
    }
}

pub(super) fn tuning_of(scenario: &Scenario) -> Tuning {
    let setting = match scenario.autoscale.strategy() {
        Strategy::Threshold(it) => Some(Setting::Cooldown(it.settings().cooldown)),
        Strategy::Hpa(it) => match it.settings().metrics[..] {
            [HpaMetric::Utilization { target_percent, .. }, ..] => {
                target_percent.try_into().ok().map(Setting::Target)
            }
            _ => None,
        },
        Strategy::Kpa(it) => Some(Setting::Target(it.settings().target_percentage)),
        Strategy::Quorate(it) => Some(Setting::Target(it.settings().slo_utilization / 10)),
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

fn with_setting(strategy: &Strategy, setting: Setting) -> Option<Strategy> {
    match (strategy, setting) {
        (Strategy::Threshold(it), Setting::Cooldown(length)) => {
            let mut settings = *it.settings();
            settings.cooldown = length;
            Threshold::new(settings).ok().map(Strategy::Threshold)
        }
        (Strategy::Hpa(it), Setting::Target(percent)) => {
            let mut settings = it.settings().clone();
            let HpaMetric::Utilization { target_percent, .. } = settings.metrics.first_mut()?
            else {
                return None;
            };
            *target_percent = percent.try_into().ok()?;
            Hpa::new(settings).ok().map(Strategy::Hpa)
        }
        (Strategy::Kpa(it), Setting::Target(percent)) => {
            let mut settings = it.settings().clone();
            settings.target_percentage = percent;
            Kpa::new(settings).ok().map(Strategy::Kpa)
        }
        (Strategy::Quorate(it), Setting::Target(percent)) => {
            let mut settings = *it.settings();
            settings.slo_utilization = percent.checked_mul(10)?;
            Quorate::new(settings).ok().map(Strategy::Quorate)
        }
        _ => None,
    }
}

/// What the new settings have changed, if there is a run to compare with.
pub(super) fn headline(note: &FleetNote) -> Option<String> {
    let ((tuning, before), now) = (note.before.as_ref()?, note.scores.first()?);
    let cause = match (note.tuning.setting, note.tuning.startup) {
        (setting, startup) if setting == tuning.setting => {
            format!("a boot of {} s", startup.as_secs())
        }
        (_, startup) if startup != tuning.startup => "these settings".into(),
        (Some(Setting::Cooldown(length)), _) => format!("a cooldown of {} s", length.as_secs()),
        (Some(Setting::Target(percent)), _) => format!("a target of {percent}%"),
        (None, _) => return None,
    };
    let overload = match (before.overloaded_seconds, now.overloaded_seconds) {
        (old, new) if new < old => format!("is {} s shorter", old - new),
        (old, new) if new > old => format!("is {} s longer", new - old),
        _ => "is unchanged".into(),
    };
    // The difference of the two figures that the page shows, which are rounded.
    let cost = match [before, now].map(Score::cost_in_tenths) {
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
