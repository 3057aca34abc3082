//! Handles the two sliders of the subject Scaling, by replaying the run up to the current time with the new settings.
//!
//! The new run is simulated beside the one on the stage, and replaces it only when it has caught up.

use quorate_base::Micros;
use quorate_sim::Lab;

use super::rivals::own_score;
use crate::lab::driver::{self, Driver, Mode, Stop};
use crate::lab::notice::Notice;
use crate::lab::protocol::scaling::{Setting, Tuning};
use crate::lab::protocol::stage::{FleetNote, Score};
use crate::lab::scenarios::policies::{tuned, tuning_of};
use crate::shared::format;

/// The state of the sliders and of the replay that they started.
#[derive(Debug, Default)]
pub(crate) struct Tuner {
    /// The run under the latest settings, while it catches up.
    replay: Option<Driver>,
    is_dragging: bool,
    before: Option<Baseline>,
    /// The run that a link compares with, while it is simulated to give `before`.
    linked_before: Option<Lab>,
}

/// A simulation of the tuner that has reached the time of the shown run.
#[derive(Debug)]
pub(crate) enum CaughtUp {
    /// The run that a link compares with.
    Baseline,
    /// The run under the new settings, which replaces the shown one.
    Replay {
        driver: Box<Driver>,
        stop: Option<Stop>,
        /// Whether the settings were changed for the first time at this moment.
        is_first_change: bool,
    },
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
    pub(crate) const fn is_busy(&self) -> bool {
        self.replay.is_some() || self.linked_before.is_some()
    }

    /// Whether the sliders are at rest, so that the engine can spend its time on simulating the other policies.
    pub(crate) const fn is_idle(&self) -> bool {
        !self.is_busy() && !self.is_dragging
    }

    pub(crate) const fn can_undo(&self) -> bool {
        self.before.is_some()
    }

    /// The progress of the replay in thousandths, if there is one.
    pub(crate) fn progress(&self) -> Option<u32> {
        let replay = self.replay.as_ref().map(Driver::lab);
        let lab = self.linked_before.as_ref().or(replay)?;
        Some(lab.seeking().unwrap_or(0))
    }

    /// The settings with which the run is compared once all seeks have ended.
    pub(crate) fn compared_settings(&self, driver: &Driver) -> Option<Tuning> {
        if let Some(lab) = &self.linked_before {
            return Some(tuning_of(lab.scenario()));
        }
        let before = self.before.as_ref()?;
        let is_changed = before.tuning != tuning_of(driver.lab().scenario());
        (is_changed && before.at == driver.destination()).then_some(before.tuning)
    }

    /// The settings and the score to compare the run with, if no time has passed since the change.
    pub(crate) fn before(&self, lab: &Lab) -> Option<(Tuning, Score)> {
        let before = self.before.as_ref()?;
        let is_comparable = before.at == lab.now() && before.tuning != tuning_of(lab.scenario());
        is_comparable.then(|| (before.tuning, before.score.clone()))
    }

    /// Starts to replay the driver's run with these settings. This cancels a replay that has not caught up yet.
    pub(crate) fn tune(
        &mut self,
        driver: &mut Driver,
        tuning: Tuning,
        is_dragging: bool,
    ) -> Result<(), Notice> {
        self.is_dragging = is_dragging;
        let latest = self.replay.as_ref().unwrap_or(driver);
        if tuning_of(latest.lab().scenario()) == tuning {
            return Ok(());
        }
        let Some(tuned_lab) = tuned_lab(driver, tuning) else {
            let detail = "The policy does not allow this value. Choose another one.";
            return Err(Notice::error("The settings were not changed.", detail));
        };
        let mut replay = Driver::new(tuned_lab, driver.speed(), driver.focus().clone());
        replay.seek(driver.destination());
        self.replay = Some(replay);
        driver.set_mode(Mode::Paused);
        Ok(())
    }

    /// Starts to simulate the run that a link compares with. Returns false if the policy does not allow its settings.
    pub(crate) fn restore_baseline(&mut self, driver: &Driver, tuning: Tuning) -> bool {
        let Some(mut lab) = tuned_lab(driver, tuning) else {
            return false;
        };
        lab.seek(driver.destination());
        self.linked_before = Some(lab);
        true
    }

    /// Continues to simulate while `in_time` returns true, and returns what has caught up with the driver's run.
    pub(crate) fn advance(
        &mut self,
        driver: &Driver,
        in_time: &dyn Fn() -> bool,
    ) -> Option<CaughtUp> {
        if let Some(lab) = &mut self.linked_before {
            if !driver::catch_up(lab, in_time) {
                return None;
            }
            self.before = self.linked_before.take().as_ref().map(Baseline::of);
            return Some(CaughtUp::Baseline);
        }
        let stop = self.replay.as_mut()?.continue_seek(in_time);
        let mut replay = self
            .replay
            .take_if(|replay| replay.lab().seeking().is_none())?;
        let lab = driver.lab();
        let is_first_change = self
            .before
            .as_ref()
            .is_none_or(|before| before.at != lab.now());
        if is_first_change {
            self.before = Some(Baseline::of(lab));
        }
        replay.is_exploring = driver.is_exploring;
        replay.manual_pause = driver.manual_pause;
        replay.script = driver.script.clone();
        replay.set_speed(driver.speed());
        replay.earlier_policies.clone_from(&driver.earlier_policies);
        Some(CaughtUp::Replay {
            driver: Box::new(replay),
            stop,
            is_first_change,
        })
    }

    /// The settings before the first change, if nothing else was done since and the run has others.
    pub(crate) fn undone(&self, driver: &Driver) -> Option<Tuning> {
        let tuning = self.before.as_ref()?.tuning;
        (tuning != tuning_of(driver.lab().scenario())).then_some(tuning)
    }
}

/// A new run of the driver's scenario with these settings, if its policy allows them.
fn tuned_lab(driver: &Driver, tuning: Tuning) -> Option<Lab> {
    driver.variant(tuned(driver.lab().scenario(), tuning)?)
}

/// What the new settings have changed, if there is a run to compare with.
pub(crate) fn headline(note: &FleetNote) -> Option<String> {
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
        _ => "is unchanged so far".into(),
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
