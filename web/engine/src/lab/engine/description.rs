//! Describes the current run to the page.

use quorate_sim::{Mutant, presets};

use super::{Engine, load, stories};
use crate::protocol::{Run, TracePlay};

impl Engine {
    /// Rebuilds the [`Run`] description for a newly opened run, and schedules it for the next reply.
    pub(super) fn describe(&mut self) {
        let scenario = self.driver.lab().scenario();
        let preset = presets::all()
            .into_iter()
            .find(|preset| preset.scenario.name == scenario.name);
        let spec = load::wanted_trace(scenario);
        self.shown_trace = if spec.is_some() {
            self.trace.clone()
        } else {
            None
        };
        self.run = Run {
            number: self.run.number + 1,
            name: stories::chapter_of(scenario)
                .map_or(&*scenario.name, |chapter| chapter.title)
                .into(),
            slug: preset.as_ref().map_or("", |preset| preset.slug),
            about: preset.as_ref().map_or("", |preset| preset.about),
            // These two lists do not depend on the run, so they are carried over.
            presets: std::mem::take(&mut self.run.presets),
            bugs: std::mem::take(&mut self.run.bugs),
            broken: (self.mutant != Mutant::NONE).then(|| self.mutant.name()),
            seed: scenario.seed,
            end: scenario.until,
            patience: scenario.raft.election_timeout,
            startup: scenario.service.startup,
            load: load::kind(scenario),
            fleet: load::fleet(scenario),
            trace: spec.map(|spec| TracePlay {
                from: spec.from.clone(),
                speed: spec.speed,
            }),
            ..Run::default()
        };
        self.unsent.of_run = true;
    }
}
