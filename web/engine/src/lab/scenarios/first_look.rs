//! Chooses the time and the speed at which each preset opens, so that its main event happens within seconds.
//! Also chooses the subject of a scenario from a file.

use quorate_base::Micros;
use quorate_sim::{Action, Scenario, Target, presets};
use quorate_traces::LoadSpec;

use super::chapters;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// The speed, the subject and the time at which a run opens.
#[derive(Debug)]
pub(crate) struct Opening {
    /// The initial speed.
    pub(crate) speed: Speed,
    /// The subject that the page switches to.
    pub(crate) subject: Subject,
    /// The simulated time at which the run is first shown.
    pub(crate) at: Micros,
}

impl Opening {
    /// Returns the opening of the preset with this slug.
    pub(crate) fn of(slug: &str) -> Self {
        let (speed_stop, subject, at_ms) = match slug {
            "leader-cut-off" => (1, Subject::Elections, 5_800),
            "refused-vote" => (1, Subject::Elections, 1_400),
            "three-carts" => (5, Subject::Merges, 5_500),
            "tombstones" => (4, Subject::Tombstones, 2_000),
            "flash-crowd" => (7, Subject::Scaling, 50_000),
            "diurnal" => (8, Subject::Scaling, 0),
            "bad-network" => (2, Subject::Elections, 7_600),
            // Skip the night, during which the five voters can serve the load without scaling.
            "long-day" => (10, Subject::Scaling, 4_845_000),
            _ => (Speed::INITIAL.stop(), Subject::Elections, 0),
        };
        Self {
            speed: Speed::at(speed_stop),
            subject,
            at: Micros::from_millis(at_ms),
        }
    }
}

/// The subject whose stage shows what happens in a scenario.
pub(crate) fn subject_of(scenario: &Scenario) -> Subject {
    let has = |is_wanted: fn(&Action<Target>) -> bool| {
        scenario
            .actions
            .iter()
            .any(|timed| is_wanted(&timed.action))
    };
    let mut presets = presets::all().into_iter();
    let condition = scenario.goal.as_ref().and_then(|goal| goal.all.first());
    let of_goal = condition.and_then(|condition| Subject::named(condition.subject().name()));
    if let Some(subject) = of_goal.or_else(|| chapters::subject_of(scenario)) {
        subject
    } else if let Some(preset) = presets.find(|preset| preset.scenario.name == scenario.name) {
        Opening::of(preset.slug).subject
    } else if !matches!(scenario.load, LoadSpec::Constant { .. }) || has(Action::changes_load) {
        Subject::Scaling
    } else if has(|action| matches!(action, Action::Prune { .. } | Action::PruneAll)) {
        Subject::Tombstones
    } else if has(|action| matches!(action, Action::Add { .. } | Action::Remove { .. })) {
        Subject::Merges
    } else {
        Subject::Elections
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Lab, MarkKind};

    use super::*;

    #[test]
    fn what_a_run_is_named_for_happens_within_five_seconds() {
        for preset in presets::all() {
            let Opening { speed, subject, at } = Opening::of(preset.slug);
            let named = match subject {
                Subject::Scaling => MarkKind::ScaleOut,
                _ if at == Micros::ZERO => MarkKind::Election,
                _ => MarkKind::Action,
            };
            let mut lab = Lab::new(preset.scenario, None).unwrap();
            lab.advance(at + speed.simulated(Micros::from_secs(5)), u64::MAX);
            let mut marks = lab.history().marks().iter();
            let happens = marks.any(|mark| mark.kind == named && mark.at > at);
            assert!(happens, "{}", preset.slug);
        }
    }
}
