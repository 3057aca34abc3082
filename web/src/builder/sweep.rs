//! The state of a seed sweep: its workers, and the results so far.

use std::rc::Rc;

use leptos::prelude::*;
use quorate::Micros;
use quorate_engine::builder::report::Link;
use quorate_sim::seeds::Summary;

use super::workers::{self, Report, SeedWorker};
use crate::moment::Moment;
use crate::protocol::Run;
use crate::protocol::builder::{Form, Trial};

/// A handle to the current or the last sweep.
#[derive(Clone, Copy, Debug)]
pub(super) struct Sweep {
    pub results: RwSignal<Results>,
    workers: RwSignal<Vec<SeedWorker>, LocalStorage>,
}

/// What a sweep has found.
#[derive(Debug, Default)]
pub(super) struct Results {
    /// The number of seeds requested. Zero before the first sweep.
    pub seeds: u64,
    pub duration: Micros,
    /// The [`Form::identity`] of the settings.
    pub identity: String,
    pub summary: Summary,
    /// Why the sweep ended early, if a worker failed.
    pub error: Option<String>,
    /// The URL fragment of each finished seed.
    addresses: Vec<(u64, String)>,
    /// The injected bug and the recorded load, which every link needs.
    shared: Moment,
}

impl Sweep {
    pub(super) fn new() -> Self {
        Self {
            results: RwSignal::default(),
            workers: RwSignal::new_local(Vec::new()),
        }
    }

    /// Starts the form's plan, and discards earlier results.
    pub(super) fn start(self, form: Form, run: &Run) {
        let Some(plan) = form.plan else { return };
        self.results.set(Results {
            seeds: form.seeds,
            duration: plan.duration,
            identity: form.identity,
            shared: Moment {
                rule: plan.rule.clone(),
                load: run.linked_load.clone().filter(|_| plan.trace.is_some()),
                ..Moment::default()
            },
            ..Results::default()
        });
        let report: Report = Rc::new(move |result| self.record(result));
        self.workers.set(workers::start(&plan, form.seeds, &report));
    }

    /// Terminates the workers, and keeps the results so far.
    pub(super) fn stop(self) {
        self.workers.set(Vec::new());
    }

    pub(super) fn is_running(self) -> bool {
        !self.workers.read().is_empty()
    }

    fn record(self, result: Result<Trial, String>) {
        let mut results = self.results.write();
        match result {
            Ok(trial) => {
                results
                    .addresses
                    .push((trial.measurement.seed, trial.address));
                results.summary.add(trial.measurement);
            }
            Err(error) => results.error = Some(error),
        }
        if results.error.is_some() || results.finished() == results.seeds {
            self.stop();
        }
    }
}

impl Results {
    /// The number of seeds that have finished.
    pub(super) fn finished(&self) -> u64 {
        self.addresses.len() as u64
    }

    /// A link that opens a finished seed in the laboratory, paused at a moment.
    pub(super) fn href(&self, link: Link) -> String {
        let address = self.addresses.iter().find(|address| address.0 == link.seed);
        let moment = Moment {
            at: Some(link.at),
            tab: Some(link.tab),
            caption: link.caption,
            ..self.shared.clone()
        };
        format!("#{}{}", address.map_or("", |it| &it.1), moment.write())
    }
}
