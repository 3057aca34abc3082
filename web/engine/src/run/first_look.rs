//! Where a run opens, so that what it is named for happens within seconds.

use quorate::Micros;
use quorate_sim::{Action, presets};

use super::Engine;
use super::driver::Mode;
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

/// The speed, the panel and the moment at which a run opens.
#[derive(Debug)]
pub struct Opening {
    /// The initial speed.
    pub speed: Speed,
    /// The panel that shows what the run is about.
    pub tab: Tab,
    /// The simulated time at which the run is first shown.
    pub at: Micros,
}

impl Opening {
    /// Those of a run of the list.
    pub(super) fn of(slug: &str) -> Self {
        let (stop, tab, at_ms) = match slug {
            "leader-cut-off" => (1, Tab::Raft, 5_800),
            "refused-vote" => (1, Tab::Raft, 1_400),
            "three-carts" => (5, Tab::Sets, 5_500),
            "tombstones" => (4, Tab::Tombstones, 2_000),
            "flash-crowd" => (7, Tab::Scaling, 50_000),
            "diurnal" => (8, Tab::Scaling, 0),
            "bad-network" => (2, Tab::Raft, 7_600),
            // The load of the night needs no more than the five voters.
            "long-day" => (10, Tab::Scaling, 4_845_000),
            _ => (Speed::INITIAL.stop(), Tab::Raft, 0),
        };
        Self {
            speed: Speed::at(stop),
            tab,
            at: Micros::from_millis(at_ms),
        }
    }
}

impl Engine {
    /// Opens a subject's preset at the moment that explains the subject, and leaves it there to be read.
    pub(super) fn introduce(&mut self, subject: Subject) {
        let Some(mut preset) = presets::find(subject.preset()) else {
            return;
        };
        // The visitor needs time to experiment, and decides when the node with the old element returns.
        let scenario = &mut preset.scenario;
        scenario.until = match subject {
            Subject::Merges | Subject::Tombstones => Micros::from_secs(600),
            Subject::Scaling => Micros::from_secs(2_400),
            // It plays at a tenth of real time.
            Subject::Elections => scenario.until,
        };
        if subject == Subject::Tombstones {
            scenario.actions.retain(|it| it.action != Action::Heal);
        }
        self.enter_preset(preset);
        let (at_ms, mode) = match subject {
            // The network heals, and the preset pauses by itself at the conflict that follows.
            Subject::Merges => (20_000, Mode::Running),
            Subject::Tombstones => (12_000, Mode::Paused),
            Subject::Elections => (2_315, Mode::Paused),
            Subject::Scaling => (95_500, Mode::Paused),
        };
        self.driver.seek(Micros::from_millis(at_ms));
        self.driver.set_mode(mode);
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::{Lab, MarkKind, presets};

    use super::*;

    #[test]
    fn what_a_run_is_named_for_happens_within_five_seconds() {
        for preset in presets::all() {
            let Opening { speed, tab, at } = Opening::of(preset.slug);
            let named = match tab {
                Tab::Scaling => MarkKind::ScaleOut,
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
