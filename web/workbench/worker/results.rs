//! The replays of all enabled policies, and queries about them.

use std::rc::Rc;

use quorate::Micros;
use quorate_engine::format::sentence;
use quorate_sim::json;
use quorate_sim::replay::comparison::{Contender, Timeline};
use quorate_sim::replay::{Model, reads_metric, unmeasured};

use super::files::Recording;
use super::{Slices, laboratory, pause, send};
use crate::protocol::{Explanation, Job, Moment, Reply, Scored, Scores};
use crate::settings::Entry;

pub struct Results {
    pub recording: Rc<Recording>,
    pub model: Model,
    /// At least one.
    pub runs: Vec<Rc<Run>>,
}

pub struct Run {
    pub entry: Entry,
    pub contender: Contender,
    pub timeline: Timeline,
}

impl Results {
    /// Replays the policies that `previous` lacks. Returns `None` if the job becomes obsolete.
    pub async fn compute(
        recording: &Rc<Recording>,
        Job {
            model, policies, ..
        }: Job,
        previous: Option<&Self>,
        is_obsolete: impl Fn() -> bool,
    ) -> Result<Option<Self>, String> {
        if policies.is_empty() {
            return Err("Select at least one policy".into());
        }
        let previous =
            previous.filter(|it| it.model == model && Rc::ptr_eq(&it.recording, recording));
        let (trace, count) = (&recording.trace, policies.len() as f64);
        let (mut runs, mut slices) = (Vec::new(), Slices::new());
        for entry in policies {
            if let Some(run) = previous.and_then(|it| it.runs.iter().find(|run| run.entry == entry))
            {
                runs.push(Rc::clone(run));
                continue;
            }
            let name = entry.name.clone();
            let policy =
                json::policy(entry.replayed()).map_err(|error| format!("{name}: {error}"))?;
            let contender = Contender { name, policy };
            let mut timeline =
                Timeline::new(trace, model, &contender).map_err(|error| error.to_string())?;
            while timeline.advance(trace) {
                if slices.is_over() {
                    let done = runs.len() as f64
                        + timeline.supply().len() as f64 / trace.rows().len() as f64;
                    send(&Reply::Progress(
                        format!("Replaying {}", entry.name),
                        done / count,
                    ));
                    pause().await;
                    if is_obsolete() {
                        return Ok(None);
                    }
                }
            }
            runs.push(Rc::new(Run {
                entry,
                contender,
                timeline,
            }));
        }
        Ok(Some(Self {
            recording: Rc::clone(recording),
            model,
            runs,
        }))
    }

    /// The run of a policy, or the first run if that policy has not been replayed yet.
    pub fn run(&self, name: &str) -> &Run {
        self.runs
            .iter()
            .find(|run| run.entry.name == name)
            .unwrap_or(&self.runs[0])
    }

    pub fn needed(&self, count_milli: u64) -> u32 {
        self.runs[0]
            .timeline
            .needed(&self.recording.trace, count_milli)
    }

    /// The requests per second that one node serves at full utilization.
    pub fn capacity(&self) -> f64 {
        self.recording
            .rate(self.recording.trace.peak_milli().max(1))
            / f64::from(self.model.peak_nodes)
    }

    pub fn scores(&self, command: String) -> Scores {
        let policies = self.runs.iter().map(|run| Scored {
            name: run.entry.name.clone(),
            score: run.timeline.score(),
            min_nodes: run.contender.policy.bounds().min_nodes(),
            counts_requests: ["requests", "concurrency"]
                .iter()
                .any(|metric| reads_metric(&run.contender.policy, metric)),
            max_nodes: run.contender.policy.bounds().max_nodes(),
            unmeasured: unmeasured(&run.contender.policy)
                .iter()
                .map(ToString::to_string)
                .collect(),
        });
        Scores {
            policies: policies.collect(),
            oracle: self.runs[0].timeline.oracle(&self.recording.trace),
            command,
        }
    }

    pub fn explain(&self, tick: usize, policy: &str) -> Moment {
        let trace = &self.recording.trace;
        let tick = tick.min(trace.rows().len() - 1);
        let row = trace.rows()[tick];
        let decisions = self.runs.iter().map(|run| {
            let decision = run
                .timeline
                .decision(trace, tick)
                .expect("every tick has been played");
            Explanation {
                name: run.entry.name.clone(),
                ready: run.timeline.supply()[tick].ready(),
                reason: sentence(&decision.to_string()),
                would_change: sentence(&decision.what_would_change_it()),
            }
        });
        let run = self.run(policy);
        let cluster = laboratory::Cluster {
            contender: &run.contender,
            timeline: &run.timeline,
            model: self.model,
            capacity: self.capacity(),
        };
        Moment {
            at: row.offset + Micros(trace.step().0 / 2),
            time: self.recording.time(tick),
            rate: self.recording.rate(row.count_milli),
            needed: self.needed(row.count_milli),
            decisions: decisions.collect(),
            laboratory: cluster
                .link(&self.recording, tick)
                .map_err(|error| error.to_string()),
        }
    }

    /// The first tick of a policy's next period of overload. The search wraps around.
    pub fn next_overload(&self, after: Option<usize>, policy: &str) -> Option<(usize, Micros)> {
        let supply = self.run(policy).timeline.supply();
        let from = after.map_or(0, |tick| tick + 1).min(supply.len());
        let starts = |&tick: &usize| {
            supply[tick].is_overloaded() && (tick == 0 || !supply[tick - 1].is_overloaded())
        };
        let tick = (from..supply.len()).chain(0..from).find(starts)?;
        Some((tick, self.recording.trace.rows()[tick].offset))
    }
}
