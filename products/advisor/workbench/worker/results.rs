//! The replays of all enabled policies, and queries about them.

use std::cell::RefCell;
use std::error::Error;
use std::rc::Rc;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_advisor::study::{Findings, Topic};
use quorate_base::Micros;
use quorate_engine::shared::format::sentence;

use super::recording::Recording;
use super::setup::Setup;
use super::{Slices, command, laboratory, pause, send};
use crate::protocol::{Explanation, Moment, Reply, Scored, Scores};
use crate::settings::Entry;

pub struct Results {
    pub recording: Rc<Recording>,
    pub setup: Setup,
    /// One for each policy that has all its metrics.
    pub runs: Vec<Rc<Run>>,
    /// Present once the policies have been tuned.
    pub tuned: RefCell<Option<Findings>>,
    /// The replay of the first proposal.
    pub proposed: RefCell<Option<Timeline>>,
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
        setup: Setup,
        previous: Option<&Self>,
        is_obsolete: impl Fn() -> bool,
    ) -> Result<Option<Self>, Box<dyn Error>> {
        let previous = previous
            .filter(|it| it.setup.has_service_of(&setup) && Rc::ptr_eq(&it.recording, recording));
        let (trace, contenders) = (recording.trace(), setup.study.contenders());
        let (ticks, count) = (setup.study.recording(trace)?, contenders.len() as f64);
        let (mut runs, mut slices) = (Vec::new(), Slices::new());
        for contender in contenders {
            let member = setup.member(&contender.name);
            let entry = member
                .expect("the study was made of the members")
                .entry
                .clone();
            let is_same =
                |run: &&Rc<Run>| run.entry == entry && run.contender.policy == contender.policy;
            if let Some(run) = previous.and_then(|it| it.runs.iter().find(is_same)) {
                runs.push(Rc::clone(run));
                continue;
            }
            let mut timeline = Timeline::of(&ticks, setup.study.model(), &contender)?;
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
            setup,
            runs,
            tuned: RefCell::default(),
            proposed: RefCell::default(),
        }))
    }

    /// Returns `None` if the policy has no score, or has not been replayed yet.
    pub fn run(&self, name: &str) -> Option<&Rc<Run>> {
        self.runs.iter().find(|run| run.entry.name == name)
    }

    /// The run of the user's autoscaler, if it has a score.
    pub fn own(&self) -> Option<&Rc<Run>> {
        self.run(&self.setup.members[0].entry.name)
    }

    pub fn needed(&self, tick: usize) -> u32 {
        let run = self.runs.first();
        run.map_or(0, |it| it.timeline.needed_in(self.recording.trace(), tick))
    }

    /// The requests per second that one node serves at full utilization.
    pub fn capacity(&self) -> f64 {
        self.setup.study.rate_per_replica_milli().max(1) as f64 / 1e3
    }

    pub fn scores(&self) -> Scores {
        let setup = &self.setup;
        let policies = self.runs.iter().map(|run| Scored {
            name: run.entry.name.clone(),
            score: run.timeline.score(),
            max_nodes: run.contender.policy.bounds().max_nodes(),
        });
        let unscored = setup.study.findings().unscored.iter();
        let exported = setup.members.iter().filter(|it| it.argument.is_none());
        Scores {
            policies: policies.collect(),
            unscored: unscored
                .map(|it| (it.policy.clone(), it.text.clone()))
                .collect(),
            oracle: self
                .runs
                .first()
                .map(|it| it.timeline.oracle(self.recording.trace())),
            sizes: setup.sizes(),
            capacity: setup
                .fact(Topic::Capacity)
                .expect("a study states its capacity"),
            request_duration: setup.fact(Topic::RequestDuration),
            cpu_limit: setup.fact(Topic::CpuLimit),
            fit: setup
                .study
                .findings()
                .fit
                .as_ref()
                .map(|it| it.text.clone()),
            metrics: setup.metrics(),
            interval: setup
                .fact(Topic::Interval)
                .map_or_default(|it| it.text.clone()),
            warnings: setup.warnings(),
            command: command::of(self),
            exported: exported.map(|it| it.entry.name.clone()).collect(),
        }
    }

    pub fn explain(&self, tick: usize, policy: &str) -> Moment {
        let trace = self.recording.trace();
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
        Moment {
            at: row.offset + Micros(trace.step().0 / 2),
            time: self.recording.time(tick),
            rate: self.recording.rate(row.count_milli),
            needed: self.needed(tick),
            decisions: decisions.collect(),
            laboratory: self.run(policy).map_or_else(
                || Err(format!("{policy} lacks a metric")),
                |run| self.laboratory(run, tick),
            ),
        }
    }

    /// A link to a tick in the laboratory, or the reason why there is none.
    pub fn laboratory(&self, run: &Run, tick: usize) -> Result<String, String> {
        let cluster = laboratory::Cluster {
            contender: &run.contender,
            timeline: &run.timeline,
            model: self.setup.study.model(),
            capacity: self.capacity(),
        };
        cluster
            .link(&self.recording, tick)
            .map_err(|error| error.to_string())
    }

    /// The first row with the highest load.
    pub fn peak(&self) -> usize {
        let trace = self.recording.trace();
        let peak = trace.peak_milli();
        trace
            .rows()
            .iter()
            .position(|row| row.count_milli == peak)
            .unwrap_or(0)
    }

    /// The first tick of a policy's next period of overload. The search wraps around.
    pub fn next_overload(&self, after: Option<usize>, policy: &str) -> Option<(usize, Micros)> {
        let supply = self.run(policy)?.timeline.supply();
        let from = after.map_or(0, |tick| tick + 1).min(supply.len());
        let starts = |&tick: &usize| {
            supply[tick].is_overloaded() && (tick == 0 || !supply[tick - 1].is_overloaded())
        };
        let tick = (from..supply.len()).chain(0..from).find(starts)?;
        Some((tick, self.recording.trace().rows()[tick].offset))
    }
}
