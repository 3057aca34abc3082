//! Describes the current run to the page.

use quorate::Micros;
use quorate_sim::intervention::load_at;
use quorate_sim::load::LoadCurve;
use quorate_sim::{Mutant, presets};

use super::{Engine, load, stories};
use crate::protocol::{Run, TracePlay};

/// Points of the curve of a load.
const CURVE: u64 = 240;

impl Engine {
    /// Notes what stays the same while the run goes on.
    pub(super) fn describe(&mut self) {
        let scenario = self.driver.lab().scenario();
        let preset = presets::all()
            .into_iter()
            .find(|preset| preset.scenario.name == scenario.name);
        let spec = load::wanted_trace(scenario);
        self.shown_trace = self.trace.clone().filter(|_| spec.is_some());
        self.run = Run {
            number: self.run.number + 1,
            name: stories::chapter_of(scenario)
                .map_or(&*scenario.name, |it| it.title)
                .into(),
            slug: preset.as_ref().map_or("", |preset| preset.slug),
            about: preset.as_ref().map_or("", |preset| preset.about),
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
        self.news.of_run = true;
    }

    /// The load of the whole run, with the visitor's changes.
    pub(super) fn curve(&self) -> Vec<u64> {
        let lab = self.driver.lab();
        let scenario = lab.scenario();
        let moments = (0..=CURVE).map(|part| Micros(scenario.until.0 / CURVE * part));
        let scripted = match (load::wanted_trace(scenario), &self.shown_trace) {
            (Some(spec), Some(trace)) => load::peaks(trace, spec, scenario.until, CURVE),
            _ => moments.clone().map(|at| self.scripted_load(at)).collect(),
        };
        let changed = |(at, rate)| load_at(lab.interventions(), at, rate);
        moments.zip(scripted).map(changed).collect()
    }

    /// The load that the scenario itself has at a moment.
    fn scripted_load(&self, at: Micros) -> u64 {
        let curve = LoadCurve::build(&self.driver.lab().scenario().load, self.shown_trace.clone());
        curve.map_or(0, |curve| curve.rate_at(at))
    }
}
