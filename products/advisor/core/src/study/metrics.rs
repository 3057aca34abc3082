//! Finds a source for each metric that a policy reads.

use quorate_autoscale::{Policy, Signal};
use quorate_manifests::Pod;
use quorate_manifests::unmeasured::{FLEET_METRICS, RPS, signals};
use quorate_traces::arithmetic::scaled;

use super::dials::{self, Target};
use super::{Assumption, Basis, Columns, StudyError, Subject, Topic, Unscored};
use crate::feed::Formula;
use crate::{MetricMapping, Source, decimal};

/// A subject with the sources of its metrics.
pub(super) struct Resolved {
    pub(super) subject: Subject,
    pub(super) formulas: Vec<Formula>,
    pub(super) assumptions: Vec<Assumption>,
    pub(super) unscored: Option<Unscored>,
}

impl Resolved {
    pub(super) fn needs_duration(&self) -> bool {
        let mut sources = self.formulas.iter().map(|it| &it.mapping.source);
        sources.any(|source| matches!(source, Source::Concurrency | Source::Queue))
    }

    /// The policy's lowest target for CPU utilization, in thousandths of a percent.
    pub(super) fn cpu_target(&self) -> Option<u64> {
        let percent = |target: Target| match self.mapping(&target.metric) {
            Some(mapping) => (mapping.formula() == "cpu").then_some(target.value_milli),
            None => (target.metric == "cpu").then_some(target.value_milli),
        };
        dials::targets(&self.subject.policy)
            .into_iter()
            .filter_map(percent)
            .min()
    }

    pub(super) fn mapping(&self, metric: &str) -> Option<&MetricMapping> {
        let mut mappings = self.formulas.iter().map(|it| &it.mapping);
        mappings.find(|it| it.metric == metric)
    }
}

/// Takes each metric from the first of: the user's mapping, a column of its name, the importer, and the replay's own.
pub(super) fn resolve(
    subjects: &[Subject],
    given: &[MetricMapping],
    columns: &mut dyn Columns,
    is_cpu: bool,
) -> Result<Vec<Resolved>, StudyError> {
    let mut known: Vec<_> = subjects
        .iter()
        .flat_map(|it| mappable(&it.policy))
        .collect();
    quorate_traces::arithmetic::sort_by(&mut known, Ord::cmp);
    known.dedup();
    if let Some(unknown) = given.iter().find(|it| !known.contains(&it.metric)) {
        let name = unknown.metric.clone();
        return Err(StudyError::UnknownMetric { name, known });
    }
    let resolve_one = |subject| resolve_one(subject, given, columns, is_cpu);
    subjects.iter().map(resolve_one).collect()
}

fn resolve_one(
    subject: &Subject,
    given: &[MetricMapping],
    columns: &mut dyn Columns,
    is_cpu: bool,
) -> Result<Resolved, StudyError> {
    let (mut formulas, mut assumptions, mut missing) = (Vec::new(), Vec::new(), Vec::new());
    for metric in mappable(&subject.policy) {
        let find =
            |mappings: &[MetricMapping]| mappings.iter().rfind(|it| it.metric == metric).cloned();
        // The unit of a column called `memory` is anyone's guess.
        let column = column_named(columns, &metric).filter(|_| metric != MEMORY);
        let own = match metric.as_str() {
            RPS => Some(Source::Rate),
            "concurrency" => Some(Source::Concurrency),
            _ => None,
        };
        // CPU usage does not tell how many requests there were.
        let is_known = |it: &MetricMapping| {
            !is_cpu
                || !matches!(
                    it.source,
                    Source::Rate | Source::Concurrency | Source::Queue
                )
        };
        let map = |source| MetricMapping::new(&metric, source);
        let mut growth_milli = 0;
        let (mapping, basis) = if let Some(mapping) = find(given) {
            (mapping, Basis::Given)
        } else if let Some(name) = column {
            (map(Source::Column(name)), Basis::Derived)
        } else if let Some(mapping) = find(&subject.mappings)
            .or_else(|| own.map(map))
            .filter(is_known)
        {
            (mapping, Basis::Derived)
        } else if let Some([base, growth]) =
            recorded_memory(subject.pod).filter(|_| metric == MEMORY)
        {
            growth_milli = growth;
            (map(Source::Constant).times(base), Basis::Derived)
        } else if let Some(percent) = subject.pod.memory_percent.filter(|_| metric == MEMORY) {
            let mut mapping = map(Source::Constant);
            mapping.factor_milli = percent.saturating_mul(1_000);
            (mapping, Basis::Assumed)
        } else {
            if !is_built_in(subject, &metric) {
                missing.push(metric);
            }
            continue;
        };
        let unit = if metric == MEMORY {
            ", in percent of a replica's request"
        } else {
            ""
        };
        let growth = match growth_milli / 100 {
            0 => String::new(),
            factor => format!(" plus {} times the CPU utilization", decimal(factor)),
        };
        let text = format!(
            "{} reads {metric} as {}{growth}{unit}.",
            subject.name,
            describe(&mapping)
        );
        assumptions.push(Assumption {
            mapping: Some(mapping.to_string()),
            ..Assumption::new(Topic::Metric, basis, text)
        });
        let column = match &mapping.source {
            Source::Column(name) => Some(read(columns, name)?.into()),
            _ => None,
        };
        formulas.push(Formula {
            mapping,
            column,
            growth_milli,
        });
    }
    let unscored = (!missing.is_empty()).then(|| Unscored {
        text: format!(
            "{} has no score: it scales on {}, which a replay cannot compute. Choose a column of the \
             recording, or say how the metric follows from the load.",
            subject.name,
            missing.join(" and ")
        ),
        policy: subject.name.clone(),
        metrics: missing,
    });
    Ok(Resolved {
        subject: subject.clone(),
        formulas,
        assumptions,
        unscored,
    })
}

pub(super) const MEMORY: &str = "memory";

/// The memory of an idle pod, and what full CPU utilization adds, in thousandths of a percent of its request.
fn recorded_memory(pod: Pod) -> Option<[u64; 2]> {
    let [base, per_core] = pod.memory_usage?;
    let request = pod.memory_request?.max(1);
    let growth = scaled(per_core, pod.cpu_request_milli?, 1_000);
    Some([base, growth].map(|bytes| scaled(bytes, 100_000, request)))
}

/// The metrics of a policy that a mapping can supply.
fn mappable(policy: &Policy) -> Vec<String> {
    let mut names = Vec::new();
    for signal in signals(policy.strategy()) {
        let name = match signal {
            Signal::Fleet(name) | Signal::Node(name) => name.to_string(),
            Signal::Memory => MEMORY.to_owned(),
            _ => continue,
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}

/// In a manifest, a name such as `requests` means the user's metric, not the replay's.
fn is_built_in(subject: &Subject, metric: &str) -> bool {
    subject.manifest.is_none()
        && FLEET_METRICS.contains(&metric)
        && crate::reads_metric(&subject.policy, metric)
}

fn column_named(columns: &dyn Columns, name: &str) -> Option<String> {
    let mut names = columns.names().iter();
    names.find(|it| it.eq_ignore_ascii_case(name)).cloned()
}

pub(super) fn read(columns: &mut dyn Columns, name: &str) -> Result<Vec<Option<u64>>, StudyError> {
    let Some(name) = column_named(columns, name) else {
        return Err(StudyError::UnknownColumn {
            name: name.to_owned(),
            known: columns.names().to_vec(),
        });
    };
    columns
        .read(&name)
        .map_err(|reason| StudyError::Column { name, reason })
}

fn describe(mapping: &MetricMapping) -> String {
    let factor = decimal(mapping.factor_milli);
    let quantity = match (&mapping.source, mapping.factor_milli) {
        (Source::Constant, _) => return format!("a constant {factor}"),
        (Source::Rate, 60_000) => "requests per minute".to_owned(),
        (source, factor_milli) => {
            let quantity = match source {
                Source::Concurrency => "the requests in flight".to_owned(),
                Source::Queue => "the requests that wait or are in flight".to_owned(),
                Source::Cpu => "the CPU utilization in percent".to_owned(),
                Source::Column(name) => format!("the column {name}"),
                _ => "requests per second".to_owned(),
            };
            match factor_milli {
                1_000 => quantity,
                _ => format!("{factor} times {quantity}"),
            }
        }
    };
    if mapping.is_per_replica {
        return quantity + " for each replica";
    }
    quantity
}
