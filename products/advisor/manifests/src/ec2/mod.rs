//! Exports a policy as step scaling policies for EC2 Auto Scaling.
//!
//! The document has the bodies of three calls: `update-auto-scaling-group`, `put-scaling-policy`
//! once per policy and `put-metric-alarm` once per alarm. An alarm starts a policy by an ARN that
//! is known only after the policy was made, so the alarms come without actions, and each names its
//! policy.
//!
//! Sources: the API references of Amazon EC2 Auto Scaling (`PutScalingPolicy`, `StepAdjustment`)
//! and of Amazon `CloudWatch` (`PutMetricAlarm`), and their quotas.

mod document;
mod step_scaling;

use quorate_autoscale::{Policy, Strategy};
use quorate_base::Micros;
use serde_json::Value;

use self::document::{
    Dimension, Document, Group, MetricAlarm, MetricQuery, MetricStat, PublishedMetric,
    StepAdjustment, StepPolicy,
};
use super::sketch::{Band, Ladder, MINUTE, Signal, Sketch, Source, Unit};
use super::{Exported, Note, guards};

/// The namespace under which metrics are looked for that are not Amazon's own.
const NAMESPACE: &str = "Quorate";

/// Exports `policy` as the closest step scaling policies for the Auto Scaling group `group`. `warm_up` is the time that
/// a new instance needs before it serves.
pub fn export(policy: &Policy, group: &str, warm_up: Micros) -> Exported {
    if let Some((simpler, notes)) = super::sketch::simplify(policy) {
        let mut exported = export(&simpler, group, warm_up);
        exported.notes.splice(..0, notes);
        return exported;
    }
    let mut writer = Writer {
        group,
        warm_up,
        document: Document {
            auto_scaling_group: Group {
                auto_scaling_group_name: group.to_owned(),
                min_size: policy.bounds().min_nodes(),
                max_size: policy.bounds().max_nodes(),
                default_cooldown: 0,
            },
            scaling_policies: Vec::new(),
            metric_alarms: Vec::new(),
        },
    };
    let mut notes = if let Strategy::StepScaling(steps) = policy.strategy() {
        let mut notes = guards::beyond_bounds(policy.guards());
        writer.step_scaling(steps.settings(), &mut notes);
        notes
    } else {
        let mut sketch = Sketch::of(policy);
        let mut notes = std::mem::take(&mut sketch.notes);
        writer.document.auto_scaling_group.default_cooldown = sketch.down_pause.as_secs();
        note_cooldowns(&sketch, &mut notes);
        let delay = match policy.strategy() {
            Strategy::Wpa(wpa) => wpa.settings().patience.upscale_delay,
            _ => Micros::ZERO,
        };
        writer.additions(&sketch, delay);
        writer.removals(&sketch, &mut notes);
        notes
    };
    writer.sources(&mut notes);
    writer.limits(&mut notes);
    notes.push(Note::new(
        "MetricAlarms",
        "add the ARN of the policy that each alarm names to its AlarmActions",
    ));
    let text = serde_json::to_string_pretty(&writer.document).expect("plain data has a JSON form");
    Exported { text, notes }
}

/// Notes that the cooldowns are lost, in place of the sketch's note on how they are kept.
fn note_cooldowns(sketch: &Sketch, notes: &mut Vec<Note>) {
    if sketch.up_pause.max(sketch.down_pause) <= MINUTE {
        return;
    }
    notes.retain(|note| note.path != "strategy.cooldown_micros");
    let message = format!(
        "step policies ignore cooldowns, and an alarm repeats its action every minute: only the \
         instance warm-up spaces scale-outs, and after {} min of low load the group can shrink \
         every minute",
        minutes(sketch.down_pause)
    );
    notes.push(Note::new("DefaultCooldown", message));
}

/// Of a metric, in seconds.
const PERIOD: u32 = 60;
/// The most periods that an alarm looks back: those of a day.
const MAX_PERIODS: u64 = 1_440;
/// The most metrics that the expression of an alarm has.
const MAX_METRICS: usize = 10;
/// The most step policies of a group.
const MAX_POLICIES: usize = 50;

struct Writer<'a> {
    group: &'a str,
    warm_up: Micros,
    document: Document,
}

impl Writer<'_> {
    /// Notes which metrics have to be delivered.
    fn sources(&self, notes: &mut Vec<Note>) {
        let queries = self
            .document
            .metric_alarms
            .iter()
            .flat_map(|alarm| &alarm.metrics);
        let mut told = Vec::new();
        for MetricStat { metric, .. } in queries.filter_map(|query| query.metric_stat.as_ref()) {
            let name = metric.metric_name.as_str();
            let words = match metric.namespace {
                NAMESPACE => format!(
                    "publish it as {name} in the namespace {NAMESPACE}; for a node metric, \
                     publish the average per node"
                ),
                "CWAgent" => "needs the CloudWatch agent with \"aggregation_dimensions\": \
                 [[\"AutoScalingGroupName\"]]; otherwise only per-instance values exist"
                    .into(),
                _ => format!(
                    "a {PERIOD} s period needs detailed monitoring; with basic monitoring, \
                     set Period to 300 and divide EvaluationPeriods by 5"
                ),
            };
            if !told.contains(&name) {
                told.push(name);
                notes.push(Note::new(format!("metric {name}"), words));
            }
        }
    }

    /// Shortens what `CloudWatch` would refuse, and notes what is too much.
    fn limits(&mut self, notes: &mut Vec<Note>) {
        for alarm in &mut self.document.metric_alarms {
            let mut note = |words| {
                notes.push(Note::new(format!("alarm {}", alarm.alarm_name), words));
            };
            if alarm.evaluation_periods > MAX_PERIODS {
                alarm.evaluation_periods = MAX_PERIODS;
                note("shortened to one day, the longest window that CloudWatch allows".to_owned());
            }
            let metrics = alarm
                .metrics
                .iter()
                .filter(|query| query.metric_stat.is_some())
                .count();
            if metrics > MAX_METRICS {
                note(format!(
                    "has {metrics} metrics, but CloudWatch allows {MAX_METRICS}: remove some"
                ));
            }
        }
        let policies = self.document.scaling_policies.len();
        if policies > MAX_POLICIES {
            let words = format!("there are {policies} policies, but a group allows {MAX_POLICIES}");
            notes.push(Note::new("ScalingPolicies", words));
        }
        if self.group.contains(':') {
            let words = "a group name must not contain a colon";
            notes.push(Note::new("AutoScalingGroupName", words));
        }
    }

    /// `name`, or with a number if there is such a policy: a second one would replace it.
    fn unused(&self, name: String) -> String {
        let is_used = |name: &String| {
            let mut policies = self.document.scaling_policies.iter();
            policies.any(|policy| policy.policy_name == *name)
        };
        let numbered = (2..).map(|number| format!("{name}-{number}"));
        let mut names = std::iter::once(name.clone()).chain(numbered);
        names.find(|name| !is_used(name)).unwrap_or(name)
    }

    /// One policy and one alarm per signal: whichever is high adds nodes, the largest answer wins.
    /// The alarm waits only for `delay`, because a cooldown must not postpone the first addition.
    fn additions(&mut self, sketch: &Sketch, delay: Micros) {
        for signal in &sketch.signals {
            let Some(ladder) = &signal.up else { continue };
            let name = self.unused(format!("{}-{}-out", self.group, signal.source.name()));
            let unit = Unitless::of(&signal.source);
            let steps = ladder.bands.iter().map(|band| StepAdjustment {
                metric_interval_lower_bound: Some(unit.value(band.from)),
                metric_interval_upper_bound: band.to.map(|to| unit.value(to)),
                scaling_adjustment: i64::from(band.by),
            });
            self.policy(&name, ladder, steps.collect(), self.warm_up);
            let alarm = MetricAlarm {
                alarm_description: format!("starts the policy {name}"),
                alarm_name: name,
                comparison_operator: "GreaterThanOrEqualToThreshold",
                threshold: unit.value(ladder.threshold),
                evaluation_periods: minutes(delay),
                treat_missing_data: "missing",
                metrics: vec![self.query(&signal.source, true)],
            };
            self.document.metric_alarms.push(alarm);
        }
    }

    /// One policy for all signals, since all must be low.
    fn removals(&mut self, sketch: &Sketch, notes: &mut Vec<Note>) {
        let low: Vec<_> = sketch
            .signals
            .iter()
            .filter_map(|signal| Some((signal, signal.down.as_ref()?)))
            .collect();
        let name = format!("{}-in", self.group);
        let (operator, threshold, steps, metrics, ladder) = match low[..] {
            [] => return,
            [(signal, ladder)] => {
                let unit = Unitless::of(&signal.source);
                let steps: Vec<_> = ladder
                    .bands
                    .iter()
                    .map(|band| removal(band, ladder.unit, &unit))
                    .collect();
                let metrics = vec![self.query(&signal.source, true)];
                let threshold = unit.value(ladder.threshold);
                (
                    "LessThanOrEqualToThreshold",
                    threshold,
                    steps,
                    metrics,
                    ladder,
                )
            }
            [(_, ladder), ..] => {
                if low.iter().any(|(_, ladder)| ladder.bands.len() > 1) {
                    notes.push(Note::new(
                        "ScalingPolicies",
                        "with several metrics, scale-in uses only the smallest step",
                    ));
                }
                let by = low
                    .iter()
                    .filter_map(|(_, ladder)| Some(ladder.bands.first()?.by))
                    .min();
                let steps = vec![StepAdjustment {
                    metric_interval_lower_bound: Some(0.0),
                    metric_interval_upper_bound: None,
                    scaling_adjustment: ladder.unit.removed(by.unwrap_or(1)),
                }];
                (
                    "GreaterThanOrEqualToThreshold",
                    1.0,
                    steps,
                    self.all_low(&low),
                    ladder,
                )
            }
        };
        self.policy(&name, ladder, steps, Micros::ZERO);
        self.document.metric_alarms.push(MetricAlarm {
            alarm_description: format!("starts the policy {name}"),
            alarm_name: name,
            comparison_operator: operator,
            threshold,
            evaluation_periods: minutes(sketch.down_pause),
            treat_missing_data: "missing",
            metrics,
        });
    }

    /// An expression that is 1 when every signal is low and 0 otherwise.
    fn all_low(&self, low: &[(&Signal, &Ladder)]) -> Vec<MetricQuery> {
        let mut queries: Vec<_> = low
            .iter()
            .map(|(signal, _)| self.query(&signal.source, false))
            .collect();
        for index in 1..queries.len() {
            let (before, query) = queries.split_at_mut(index);
            if before.iter().any(|other| other.id == query[0].id) {
                query[0].id = format!("{}_{index}", query[0].id);
            }
        }
        let tests: Vec<_> = low
            .iter()
            .zip(&queries)
            .map(|((signal, ladder), query)| {
                let threshold = Unitless::of(&signal.source).value(ladder.threshold);
                // As JSON has it, so that no second printer of doubles is needed.
                let threshold = Value::from(threshold).to_string();
                format!("{} <= {}", query.id, threshold.trim_end_matches(".0"))
            })
            .collect();
        queries.push(MetricQuery {
            id: "all_low".into(),
            expression: Some(format!("IF({}, 1, 0)", tests.join(" AND "))),
            metric_stat: None,
            return_data: true,
        });
        queries
    }

    fn policy(&mut self, name: &str, ladder: &Ladder, steps: Vec<StepAdjustment>, warm_up: Micros) {
        let (adjustment_type, min_adjustment_magnitude) = match ladder.unit {
            Unit::Nodes => ("ChangeInCapacity", None),
            Unit::Percent => ("PercentChangeInCapacity", Some(ladder.at_least)),
            Unit::Exact => ("ExactCapacity", None),
        };
        self.document.scaling_policies.push(StepPolicy {
            auto_scaling_group_name: self.group.to_owned(),
            policy_name: name.to_owned(),
            policy_type: "StepScaling",
            adjustment_type,
            min_adjustment_magnitude,
            metric_aggregation_type: "Average",
            estimated_instance_warmup: warm_up.as_secs(),
            step_adjustments: steps,
        });
    }

    fn query(&self, source: &Source, return_data: bool) -> MetricQuery {
        let (namespace, metric_name) = match source {
            Source::Cpu => ("AWS/EC2", "CPUUtilization"),
            Source::Memory => ("CWAgent", "mem_used_percent"),
            other => (NAMESPACE, other.name()),
        };
        MetricQuery {
            id: identifier(source.name()),
            expression: None,
            metric_stat: Some(MetricStat {
                metric: PublishedMetric {
                    namespace,
                    metric_name: metric_name.to_owned(),
                    dimensions: vec![Dimension {
                        name: "AutoScalingGroupName",
                        value: self.group.to_owned(),
                    }],
                },
                period: PERIOD,
                stat: "Average",
            }),
            return_data,
        }
    }
}

/// A band below a threshold, as distances to it.
fn removal(band: &Band, kind: Unit, unit: &Unitless) -> StepAdjustment {
    StepAdjustment {
        metric_interval_lower_bound: band.to.map(|to| unit.value(-to)),
        metric_interval_upper_bound: Some(unit.value(-band.from)),
        scaling_adjustment: kind.removed(band.by),
    }
}

/// An id in an expression: a small letter, then letters, digits and underscores.
fn identifier(name: &str) -> String {
    let plain = |c: char| {
        if c.is_ascii_alphanumeric() {
            c.to_ascii_lowercase()
        } else {
            '_'
        }
    };
    format!("m_{}", name.chars().map(plain).collect::<String>())
}

/// How many minutes an alarm must last.
fn minutes(pause: Micros) -> u64 {
    pause.as_secs().div_ceil(60).max(1)
}

/// How thousandths are written in the unit of the metric.
pub(super) struct Unitless {
    per_unit: f64,
}

impl Unitless {
    /// Percent for what is measured per mille of a node, wholes for the rest.
    pub(super) const fn of(source: &Source) -> Self {
        let per_unit = match source {
            Source::Cpu | Source::Memory => 10.0,
            Source::Queue | Source::PerNode(_) | Source::Fleet(_) => 1_000.0,
        };
        Self { per_unit }
    }

    /// `milli` in that unit. Zero has no sign.
    #[allow(
        clippy::cast_precision_loss,
        reason = "a threshold has far fewer than 53 bits"
    )]
    pub(super) fn value(&self, milli: i64) -> f64 {
        milli as f64 / self.per_unit
    }
}
