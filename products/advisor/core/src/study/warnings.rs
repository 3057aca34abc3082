//! The reasons why the scores of a study could mislead.

use super::cpu::Levels;
use super::metrics::Resolved;
use super::{Warning, WarningKind, dials};
use crate::{Model, Source, Timing, decimal, reads_metric};

/// The warnings on one policy. The peak needs `needed` replicas.
pub(super) fn of_policy(
    resolved: &Resolved,
    model: &Model,
    levels: Levels,
    needed: u32,
    has_zone: bool,
) -> Vec<Warning> {
    let name = resolved.subject.title();
    let policy = &resolved.subject.policy;
    let mut warnings = Vec::new();
    let mut warn = |kind, text| {
        let policy = Some(resolved.subject.name.clone());
        warnings.push(Warning { kind, policy, text });
    };
    for note in resolved
        .subject
        .notes
        .iter()
        .filter(|it| it.is_unmodelled())
    {
        warn(WarningKind::Unmodelled, format!("{name}: {note}."));
    }
    if resolved.unscored.is_some() {
        return warnings;
    }
    let max = policy.bounds().max_nodes();
    if !resolved.subject.is_built_in && max < needed.min(model.bounds.max_nodes()) {
        let text = format!(
            "{name} allows {max} replicas, but the peak needs {needed}. Its target can ask for more, as headroom."
        );
        warn(WarningKind::PolicyMaximum, text);
    }
    if let Some(target) = resolved.cpu_target()
        && target >= u64::from(model.slo_utilization) * 100
    {
        let whose = if resolved.subject.is_built_in {
            "The built-in "
        } else {
            ""
        };
        let text = format!(
            "{whose}{name} targets {}% CPU, which leaves no headroom below the overload line.",
            decimal(target)
        );
        warn(WarningKind::NoHeadroom, text);
    }
    if matches!(policy.strategy().kind(), "hpa" | "keda")
        && resolved
            .cpu_target()
            .is_some_and(|target| !levels.can_exceed(target, policy))
    {
        let text = format!(
            "{name} cannot scale up on CPU: replicas at their limit do not exceed its target by the tolerance."
        );
        warn(WarningKind::UnreachableTarget, text);
    }
    for mapping in resolved.formulas.iter().map(|it| &it.mapping) {
        if let Source::Column(column) = &mapping.source {
            let text = format!(
                "{name} reads the column {column} as it was recorded. A different fleet would have changed it."
            );
            warn(WarningKind::RecordedMetric, text);
        }
    }
    for target in dials::targets(policy) {
        // A policy that keeps the ratio of a metric to its target cannot go below that share of its replicas.
        if let Some(mapping) = resolved.mapping(&target.metric)
            && (mapping.source == Source::Constant && !mapping.is_per_replica && !target.is_average)
            && mapping.factor_milli / 4 >= target.value_milli / 5
        {
            let text = format!(
                "{name} can hardly scale down, because the constant {} is at 80% of its target or more.",
                target.metric
            );
            warn(WarningKind::ConstantNearTarget, text);
        }
    }
    if reads_metric(policy, "requests") && resolved.mapping("requests").is_none() {
        let text = format!(
            "{name} reads requests, which a replay counts per tick. Check that its target fits."
        );
        warn(WarningKind::RequestsPerTick, text);
    }
    if policy.reads_clock() && !has_zone {
        let text = format!(
            "{name} follows a schedule. The times in the recording name no zone, and count as UTC."
        );
        warn(WarningKind::Schedule, text);
    }
    warnings
}

/// The warnings that affect every policy.
pub(super) fn of_model(model: &Model, needed: u32) -> Vec<Warning> {
    let max = model.bounds.max_nodes();
    let limit = (needed > max).then(|| {
        let text = format!(
            "The peak needs {needed} replicas. Demand above the fleet's maximum of {max} is not counted as overload. \
             Advice counts it, but proposes no higher maximum."
        );
        (WarningKind::FleetMaximum, text)
    });
    let lookahead = (model.timing == Timing::Prompt).then(|| {
        let text = "With prompt timing, every policy acts on a tick's load at the start of that tick, so the \
                    overload is understated.";
        (WarningKind::Lookahead, text.to_owned())
    });
    let warning = |(kind, text)| Warning::new(kind, text);
    limit.into_iter().chain(lookahead).map(warning).collect()
}
