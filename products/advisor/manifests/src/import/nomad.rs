//! Imports the `scaling` blocks of a Nomad job or of a Nomad Autoscaler policy file.

use quorate_autoscale::nomad::{
    Check, FixedValue, Nomad, NomadCheck, NomadSettings, OnError, PassThrough, TargetValue, Tier,
    TierChange,
};
use quorate_autoscale::{Policy, Signal, Strategy};
use quorate_base::Micros;

use super::hcl::LABEL;
use super::{IGNORED, bounded};
use crate::choose::{Candidate, Format};
use crate::yaml::{Fields, Node};
use crate::{CloudError, Note, NoteKind};

/// The step of the range queries that the Prometheus plugin sends.
const PROMETHEUS_STEP: Micros = Micros::from_secs(1);
/// The assumed step of other sources, which choose their own.
const OTHER_STEP: Micros = Micros::from_secs(10);

const ALLOCATED: &str = "Nomad measures allocated resources; the policy measures used ones";
const AVERAGED: &str = "the policy uses the average instead";

/// The `scaling` blocks of a file, named `job/group` or by their label.
pub(super) fn candidates(file: &Node) -> Vec<Candidate> {
    let mut found = Vec::new();
    collect(file, file, "", &mut found);
    found
}

/// Skips tasks, whose `scaling` blocks size resources instead of counts.
fn collect(file: &Node, parent: &Node, prefix: &str, found: &mut Vec<Candidate>) {
    for (kind, block) in parent.entries_at(&[]) {
        let name = format!("{prefix}/{}", block.text_at(&[LABEL]).unwrap_or_default());
        let name = name.trim_matches('/');
        match kind.as_str() {
            "job" | "group" => collect(file, block, name, found),
            "scaling" => {
                let mut node = block.clone();
                if let (None, Some(count)) = (node.field("min"), parent.field("count")) {
                    node.put("min", count.clone());
                }
                node.substitute(&|value| variable(file, value.text_at(&[])?));
                found.push(Candidate {
                    format: Format::Nomad,
                    name: name.to_owned(),
                    node: node.into(),
                });
            }
            _ => {}
        }
    }
}

/// The default of `var.NAME`, or the value of `local.NAME`.
fn variable<'a>(file: &'a Node, expression: &str) -> Option<&'a str> {
    let (scope, name) = expression
        .trim_start_matches("${")
        .trim_end_matches('}')
        .split_once('.')?;
    file.entries_at(&[])
        .iter()
        .find_map(|(kind, block)| match (scope, kind.as_str()) {
            ("var", "variable") if block.text_at(&[LABEL]) == Some(name) => {
                block.text_at(&["default"])
            }
            ("var", "variables") | ("local", "locals") => block.text_at(&[name]),
            _ => None,
        })
}

pub(super) fn policy(block: &Node, notes: &mut Vec<Note>) -> Result<Policy, CloudError> {
    let mut scaling = Fields::of("scaling", block)?;
    scaling.take(LABEL);
    if scaling.flag("enabled")? == Some(false) {
        notes.push(Note::unmodelled(
            "scaling.enabled",
            "ignored: the policy scales as if it were true",
        ));
    }
    let min = scaling.count("min")?.unwrap_or(1);
    let max = scaling.required("max", Fields::count)?;
    let mut fields = scaling.mapping("policy")?;
    let (mut checks, mut steps) = (Vec::new(), Vec::new());
    while let Some(block) = fields.optional_mapping("check")? {
        let (check, step) = check(block, notes)?;
        checks.push(check);
        steps.extend(step);
    }
    if checks.is_empty() {
        return Err(fields.refuse(&"add a `check` block with the query and the strategy"));
    }
    let usual = NomadSettings::default();
    let cooldown = fields.duration("cooldown")?.unwrap_or(usual.cooldown);
    let settings = NomadSettings {
        checks,
        cooldown,
        cooldown_on_scale_up: fields.duration("cooldown_on_scale_up")?.unwrap_or(cooldown),
        on_check_error: on_error(&mut fields, "on_check_error")?.unwrap_or(usual.on_check_error),
    };
    let nomad = Nomad::new(settings)
        .map_err(|error| fields.refuse(&error))?
        .with_sample_interval(steps.into_iter().min().unwrap_or(Micros::ZERO));
    if let Some(mut target) = fields.optional_mapping("target")?
        && target.flag("dry-run")? == Some(true)
    {
        let message = "ignored: the policy scales as if it were false";
        notes.push(Note::unmodelled(target.path("dry-run"), message));
    }
    scaling.take("type");
    let interval = fields.duration("evaluation_interval")?;
    let policy = bounded(
        Strategy::Nomad(nomad),
        (min, max),
        interval,
        &scaling,
        notes,
    )?;
    fields.leave_unmodelled(notes, IGNORED);
    scaling.leave_unmodelled(notes, IGNORED);
    Ok(policy)
}

fn on_error(fields: &mut Fields<'_>, name: &str) -> Result<Option<OnError>, CloudError> {
    fields.keyword(name, "ignore, fail", &[OnError::Ignore, OnError::Fail])
}

/// The check and, if its strategy counts the samples of a time range, the time between them.
fn check(
    mut fields: Fields<'_>,
    notes: &mut Vec<Note>,
) -> Result<(NomadCheck, Option<Micros>), CloudError> {
    let source = fields.optional_text("source")?;
    let source = source.as_deref().unwrap_or("nomad-apm");
    let (signal, unit) = signal(&mut fields, notes)?;
    let mut block = fields.mapping("strategy")?;
    let mut check = NomadCheck::new(signal, strategy(&mut block, unit)?);
    check.group = fields.optional_text("group")?.unwrap_or_default();
    check.on_error = on_error(&mut fields, "on_error")?;
    let is_instant = fields.take_if("query_window", "instant");
    let window = fields.duration("query_window")?;
    // Nomad's own source returns only the current value, whatever the window.
    check.query_window = if is_instant || source.starts_with("nomad") {
        Micros::ZERO
    } else {
        window.unwrap_or(check.query_window)
    };
    let step = match check.strategy {
        Check::Threshold(tier) => sample_step(tier, source, check.query_window, &block, notes),
        _ => None,
    };
    block.leave_unmodelled(notes, IGNORED);
    fields.leave_unmodelled(notes, IGNORED);
    Ok((check, step))
}

/// The signal of a check, and the query result that equals one unit of it.
fn signal(fields: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<(Signal, f64), CloudError> {
    let name = fields.text(LABEL)?;
    let query = fields.optional_text("query")?.unwrap_or_default();
    let path = fields.path("query");
    let Some(share) = own_share(&query).or_else(|| prometheus_share(&query)) else {
        let message =
            format!("imported as the fleet metric {name}; you must supply the result of the query");
        notes.push(Note::new(path, message).with_kind(NoteKind::NeedsMetric));
        return Ok((Signal::Fleet(fields.metric_name(&name)?), 1.0));
    };
    notes.extend(share.caveat.map(|caveat| Note::unmodelled(path, caveat)));
    Ok((share.signal, if share.is_percent { 100.0 } else { 1.0 }))
}

/// A query for the share of CPU or memory that is in use.
struct Share {
    signal: Signal,
    is_percent: bool,
    /// How the policy's measurement differs from the query's.
    caveat: Option<&'static str>,
}

/// Reads a query for the source `nomad-apm`.
fn own_share(query: &str) -> Option<Share> {
    // The long form is `taskgroup_QUERY/GROUP/JOB` or `node_QUERY/POOL/KEY`.
    let long = query
        .strip_prefix("taskgroup_")
        .or(query.strip_prefix("node_"));
    let short = long
        .and_then(|long| long.split('/').next())
        .unwrap_or(query);
    let (operation, metric) = short.split_once('_').unwrap_or_default();
    let (resource, caveat) = match operation {
        _ if query.is_empty() => ("cpu", None),
        "avg" => (metric.strip_suffix("-allocated")?, None),
        "min" | "max" => (metric.strip_suffix("-allocated")?, Some(AVERAGED)),
        "percentage-allocated" => (metric, Some(ALLOCATED)),
        _ => return None,
    };
    let signal = match resource {
        "cpu" => Signal::Cpu,
        "memory" => Signal::Memory,
        _ => return None,
    };
    Some(Share {
        signal,
        is_percent: true,
        caveat,
    })
}

/// Reads a Prometheus query that divides two of Nomad's client metrics.
fn prometheus_share(query: &str) -> Option<Share> {
    // Label matchers may contain any character.
    let parts = query
        .split('{')
        .map(|part| part.rsplit('}').next().unwrap_or_default());
    let query: String = parts.flat_map(str::split_whitespace).collect();
    let (dividend, divisor) = query.split_once('/')?;
    let ratios = [
        (
            "_allocs_cpu_total_ticks",
            "_allocs_cpu_allocated",
            Signal::Cpu,
            None,
        ),
        (
            "_allocs_memory_usage",
            "_allocs_memory_allocated",
            Signal::Memory,
            None,
        ),
        (
            "_allocated_cpu",
            "_unallocated_cpu",
            Signal::Cpu,
            Some(ALLOCATED),
        ),
        (
            "_allocated_memory",
            "_unallocated_memory",
            Signal::Memory,
            Some(ALLOCATED),
        ),
    ];
    let (_, _, signal, caveat) = ratios.into_iter().find(|(used, total, _, caveat)| {
        let has = |text: &str, name: &str| text.contains(&format!("nomad_client{name}"));
        has(dividend, used) && has(divisor, total) && (caveat.is_none() || has(divisor, used))
    })?;
    // A sum of shares is an average only if it is divided again.
    let is_average =
        !dividend.contains("sum") || divisor.contains("sum") || divisor.contains("count");
    let is_percent = query.contains("*100") || query.contains("100*");
    (is_average && !query.contains('-') && !query.contains("1000")).then_some(Share {
        signal,
        is_percent,
        caveat,
    })
}

/// The time between the samples that `source` returns for `window`, or `None` if it returns only one.
fn sample_step(
    tier: Tier,
    source: &str,
    window: Micros,
    strategy: &Fields<'_>,
    notes: &mut Vec<Note>,
) -> Option<Micros> {
    let path = strategy.path("within_bounds_trigger");
    let trigger = u64::from(tier.within_bounds_trigger);
    let is_prometheus = source.contains("prom");
    let step = if is_prometheus {
        PROMETHEUS_STEP
    } else {
        OTHER_STEP
    };
    let samples = window.0 / step.0 + 1;
    if window > Micros::ZERO && !is_prometheus && trigger > 1 {
        let message = format!(
            "assuming that {source} returns a sample every {} s",
            step.as_secs()
        );
        notes.push(Note::unmodelled(path, message));
    } else if trigger > samples {
        let message = format!(
            "this check never acts, in Nomad either: it needs {trigger} samples, and its query returns {samples}"
        );
        notes.push(Note::new(path, message));
    }
    (window > Micros::ZERO).then_some(step)
}

/// The strategy, with its metric values divided by `unit`.
fn strategy(fields: &mut Fields<'_>, unit: f64) -> Result<Check, CloudError> {
    Ok(match fields.text(LABEL)?.as_str() {
        "target-value" => {
            let usual = TargetValue::new(
                fields.required("target", |fields, name| real(fields, name, unit))?,
            );
            Check::TargetValue(TargetValue {
                threshold: real(fields, "threshold", 1.0)?.unwrap_or(usual.threshold),
                max_scale_up: fields.signed("max_scale_up")?,
                max_scale_down: fields.signed("max_scale_down")?,
                ..usual
            })
        }
        "threshold" => Check::Threshold(Tier {
            lower_bound: real(fields, "lower_bound", unit)?,
            upper_bound: real(fields, "upper_bound", unit)?,
            change: match (
                fields.signed("delta")?,
                real(fields, "percentage", 1.0)?,
                fields.signed("value")?,
            ) {
                (Some(delta), None, None) => TierChange::Delta(delta),
                (None, Some(percent), None) => TierChange::Percentage(percent),
                (None, None, Some(count)) => TierChange::Value(count),
                _ => return Err(fields.refuse(&"set exactly one of delta, percentage and value")),
            },
            within_bounds_trigger: fields.count("within_bounds_trigger")?.unwrap_or(5),
        }),
        "fixed-value" => Check::FixedValue(FixedValue {
            fixed: fields.required("value", Fields::signed)?,
        }),
        "pass-through" => Check::PassThrough(PassThrough {
            max_scale_up: fields.signed("max_scale_up")?,
            max_scale_down: fields.signed("max_scale_down")?,
        }),
        other => {
            return Err(fields.refuse(&format!(
                "`{other}` is not one of target-value, threshold, fixed-value, pass-through"
            )));
        }
    })
}

#[expect(
    clippy::cast_precision_loss,
    reason = "Nomad reads the number as a double, too"
)]
fn real(fields: &mut Fields<'_>, name: &str, unit: f64) -> Result<Option<f64>, CloudError> {
    Ok(fields
        .milli(name)?
        .map(|milli| milli as f64 / (1_000.0 * unit)))
}
