//! Converts a CloudWatch alarm and the action that it invokes to step policies.

use quorate_autoscale::Signal;
use quorate_autoscale::step_scaling::{
    AdjustmentType, Alarm, BandError, Bands, Comparison, StepAdjustment, StepPolicy,
};

use crate::yaml::Fields;
use crate::{CloudError, Note, NoteKind, Quantity};

/// The adjustments of a scaling policy.
#[derive(Default)]
pub(super) struct Action {
    pub(super) adjustment_type: AdjustmentType,
    pub(super) min_adjustment_magnitude: u32,
    /// The bounds are thousandths of CloudWatch's unit. A simple policy has one step without bounds.
    pub(super) steps: Vec<StepAdjustment>,
}

/// The metrics of an alarm.
#[derive(Default)]
struct Metrics {
    /// Each metric with its ID.
    signals: Vec<(String, Signal)>,
    /// The ID and text of the metric math that the alarm watches.
    expression: Option<(String, String)>,
    period_seconds: u32,
}

pub(super) fn policies(
    mut fields: Fields<'_>,
    action: &Action,
    notes: &mut Vec<Note>,
) -> Result<Vec<StepPolicy>, CloudError> {
    let metrics = metrics(&mut fields, notes)?;
    let names = "GreaterThanOrEqualToThreshold, GreaterThanThreshold, LessThanOrEqualToThreshold, LessThanThreshold";
    let comparisons = [
        Comparison::AtOrAbove,
        Comparison::Above,
        Comparison::AtOrBelow,
        Comparison::Below,
    ];
    let alarm = Alarm {
        comparison: fields.required("ComparisonOperator", |fields, name| {
            fields.keyword(name, names, &comparisons)
        })?,
        threshold: fields.required("Threshold", Fields::milli)?,
        evaluation_periods: minutes(&mut fields, metrics.period_seconds, notes)?,
    };
    let field = "TreatMissingData";
    if matches!(fields.text(field).as_deref(), Ok("breaching" | "ignore")) {
        notes.push(Note::unmodelled(
            fields.path(field),
            "an alarm without data does not fire in the policy",
        ));
    }
    let policies = if let Some(policies) = all_low(&metrics, alarm, action) {
        notes.push(fields.note(
            "the first metric starts a scale-in, and a step of 0 on each other metric blocks it",
        ));
        policies
    } else {
        let signal = match (&metrics.expression, &metrics.signals[..]) {
            (Some((id, _)), _) => signal(id, &fields, notes)?,
            (None, [(_, signal)]) => signal.clone(),
            (None, _) => {
                return Err(fields.refuse(&"an alarm needs exactly one metric, or an expression"));
            }
        };
        action.on(signal, alarm).map(|policy| vec![policy])
    };
    policies.map_err(|error| {
        fields.refuse(&format!(
            "the policy that this alarm invokes is invalid: {error}"
        ))
    })
}

/// The signal for the CloudWatch metric `name`.
pub(super) fn signal(
    name: &str,
    fields: &Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<Signal, CloudError> {
    Ok(if name.ends_with("CPUUtilization") {
        Signal::Cpu
    } else if name.ends_with("MemoryUtilization") || name == "mem_used_percent" {
        Signal::Memory
    } else if name == "queue" {
        Signal::Queue
    } else {
        let message = format!(
            "imported as the fleet metric {name}; you must supply the value that CloudWatch reports"
        );
        notes.push(fields.note(&message).with_kind(NoteKind::NeedsMetric));
        Signal::Fleet(fields.metric_name(name)?)
    })
}

/// Notes a statistic other than the average on a metric that nodes report.
pub(super) fn check_statistic(
    signal: &Signal,
    fields: &mut Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<(), CloudError> {
    for field in ["Statistic", "ExtendedStatistic", "Stat"] {
        let statistic = fields.optional_text(field)?;
        if statistic.is_some_and(|statistic| statistic != "Average") && signal.needs_a_node() {
            notes.push(Note::unmodelled(
                fields.path(field),
                "the policy uses the average instead",
            ));
        }
    }
    Ok(())
}

fn metrics(alarm: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Metrics, CloudError> {
    let mut metrics = Metrics::default();
    if let Some(name) = alarm.optional_text("MetricName")? {
        metrics.add(String::new(), &name, alarm, notes)?;
    }
    for mut query in alarm.list("Metrics")? {
        let id = query.text("Id")?;
        if let Some(mut stat) = query.optional_mapping("MetricStat")? {
            let name = stat.mapping("Metric")?.text("MetricName")?;
            metrics.add(id, &name, &mut stat, notes)?;
        } else if query.flag("ReturnData")? != Some(false) {
            // An expression that a template computes is known only by its ID.
            metrics.expression = Some((id, query.text("Expression").unwrap_or_default()));
        }
    }
    Ok(metrics)
}

impl Metrics {
    fn add(
        &mut self,
        id: String,
        name: &str,
        fields: &mut Fields<'_>,
        notes: &mut Vec<Note>,
    ) -> Result<(), CloudError> {
        let signal = signal(name, fields, notes)?;
        check_statistic(&signal, fields, notes)?;
        self.period_seconds = fields.required("Period", Fields::count)?;
        self.signals.push((id, signal));
        Ok(())
    }
}

/// How long the metric must breach. The policy is evaluated once a minute.
fn minutes(
    fields: &mut Fields<'_>,
    period_seconds: u32,
    notes: &mut Vec<Note>,
) -> Result<u32, CloudError> {
    let periods = fields.required("EvaluationPeriods", Fields::count)?;
    let needed = fields.count("DatapointsToAlarm")?.unwrap_or(periods);
    let minutes = needed.saturating_mul(period_seconds).div_ceil(60).max(1);
    if period_seconds != 60 || needed != periods {
        notes.push(fields.unmodelled(&format!(
            "a breach in {needed} of {periods} periods of {period_seconds} s became a continuous breach of {minutes} min"
        )));
    }
    Ok(minutes)
}

/// Reads the scale-in alarm of an export with several metrics: `IF(a <= 30 AND b <= 40, 1, 0)`.
///
/// The largest capacity wins, so a step of 0 on a metric that is not low prevents the scale-in.
fn all_low(
    metrics: &Metrics,
    alarm: Alarm,
    action: &Action,
) -> Option<Result<Vec<StepPolicy>, BandError>> {
    let (_, expression) = metrics.expression.as_ref()?;
    let conditions = expression.strip_prefix("IF(")?.strip_suffix(", 1, 0)")?;
    let ([step], Comparison::AtOrAbove, 1_000) =
        (&action.steps[..], alarm.comparison, alarm.threshold)
    else {
        return None;
    };
    let single = |adjustment| {
        vec![StepAdjustment {
            lower_bound: None,
            upper_bound: None,
            adjustment,
        }]
    };
    let remove = Action {
        steps: single(step.adjustment),
        ..*action
    };
    let hold = Action {
        steps: single(0),
        ..Action::default()
    };
    let mut policies = Vec::new();
    for condition in conditions.split(" AND ") {
        let (id, threshold) = condition.split_once(" <= ")?;
        let (_, signal) = metrics.signals.iter().find(|(known, _)| known == id)?;
        let threshold = threshold.parse::<Quantity>().ok()?.milli;
        let (action, comparison, evaluation_periods) = if policies.is_empty() {
            (&remove, Comparison::AtOrBelow, alarm.evaluation_periods)
        } else {
            (&hold, Comparison::Above, 1)
        };
        policies.push(action.on(
            signal.clone(),
            Alarm {
                threshold,
                comparison,
                evaluation_periods,
            },
        ));
    }
    Some(policies.into_iter().collect())
}

impl Action {
    /// The policy that takes this action when `alarm` fires on `signal`.
    fn on(&self, signal: Signal, mut alarm: Alarm) -> Result<StepPolicy, BandError> {
        // CloudWatch reports resources in percent.
        let unit = if matches!(signal, Signal::Cpu | Signal::Memory) {
            100
        } else {
            1
        };
        alarm.threshold /= unit;
        let mut steps = self.steps.clone();
        for step in &mut steps {
            (step.lower_bound, step.upper_bound) =
                match (step.lower_bound, step.upper_bound, alarm.comparison) {
                    (None, None, Comparison::Above | Comparison::AtOrAbove) => (Some(0), None),
                    (None, None, _) => (None, Some(0)),
                    (lower, upper, _) => (
                        lower.map(|bound| bound / unit),
                        upper.map(|bound| bound / unit),
                    ),
                };
        }
        Ok(StepPolicy {
            signal,
            alarm,
            adjustment_type: self.adjustment_type,
            bands: Bands::new(steps)?,
            min_adjustment_magnitude: self.min_adjustment_magnitude,
        })
    }
}
