//! Imports Datadog's `WatermarkPodAutoscaler`, version `v1alpha1`.

use quorate_autoscale::hpa::ResourceName;
use quorate_autoscale::wpa::{
    Algorithm, Converge, Patience, Watermarks, Wpa, WpaMetric, WpaSettings,
};
use quorate_autoscale::{Policy, Signal, Strategy};
use quorate_base::Micros;

use super::{IGNORED, bounded};
use crate::hpa::{Identity, NodeSize};
use crate::yaml::{Fields, Node};
use crate::{CloudError, Note, Quantity};

pub(super) fn policy(
    object: &Node,
    size: NodeSize,
    identity: &mut Identity,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    let mut spec = Fields::of("", object)?.mapping("spec")?;
    if spec.has("recommender") {
        return Err(
            spec.refuse(&"an external recommender cannot be imported; replace it with `metrics`")
        );
    }
    let mut target = spec.mapping("scaleTargetRef")?;
    identity.target_api_version = target.optional_text("apiVersion")?;
    identity.target_kind = target.text("kind")?;
    identity.target_name = target.text("name")?;
    let shared = shared(&mut spec)?;
    let mut metrics = Vec::new();
    for fields in spec.list("metrics")? {
        metrics.push(metric(fields, shared, size, notes)?);
    }
    let usual = WpaSettings::default();
    let settings = WpaSettings {
        metrics,
        scale_up_limit_factor: spec
            .milli("scaleUpLimitFactor")?
            .unwrap_or(usual.scale_up_limit_factor),
        scale_down_limit_factor: spec
            .milli("scaleDownLimitFactor")?
            .unwrap_or(usual.scale_down_limit_factor),
        min_available_replica_percentage: spec.count("minAvailableReplicaPercentage")?.unwrap_or(0),
        patience: patience(&mut spec)?,
    };
    let wpa = Wpa::new(settings).map_err(|error| spec.refuse(&error))?;
    let min = spec.count("minReplicas")?.unwrap_or(1);
    let max = spec.required("maxReplicas", Fields::count)?;
    if spec.flag("dryRun")? == Some(true) {
        notes.push(Note::unmodelled(
            "spec.dryRun",
            "ignored: the policy scales as if it were false",
        ));
    }
    let policy = bounded(Strategy::Wpa(wpa), (min, max), None, &spec, notes)?;
    spec.leave_unmodelled(notes, IGNORED);
    Ok(policy)
}

/// The settings that apply to every metric.
fn shared(spec: &mut Fields<'_>) -> Result<Watermarks, CloudError> {
    let usual = Watermarks::new(0, 0);
    let algorithms = [Algorithm::Absolute, Algorithm::Average];
    let directions = [Converge::HighWatermark, Converge::LowWatermark];
    Ok(Watermarks {
        // The controller cannot tell zero from an unset field.
        tolerance: spec
            .milli("tolerance")?
            .filter(|&milli| milli != 0)
            .unwrap_or(usual.tolerance),
        algorithm: spec
            .keyword("algorithm", "absolute, average", &algorithms)?
            .unwrap_or_default(),
        modulo: spec
            .count("replicaScalingAbsoluteModulo")?
            .unwrap_or(usual.modulo),
        converge: spec
            .keyword(
                "convergeTowardsWatermark",
                "highwatermark, lowwatermark",
                &directions,
            )?
            .unwrap_or_default(),
        tolerate_zero: spec.flag("tolerateZero")?.unwrap_or(false),
        ..usual
    })
}

fn patience(spec: &mut Fields<'_>) -> Result<Patience, CloudError> {
    let mut patience = Patience::default();
    for (name, setting) in [
        (
            "upscaleForbiddenWindowSeconds",
            &mut patience.upscale_forbidden_window,
        ),
        (
            "downscaleForbiddenWindowSeconds",
            &mut patience.downscale_forbidden_window,
        ),
        (
            "upscaleDelayAboveWatermarkSeconds",
            &mut patience.upscale_delay,
        ),
        (
            "downscaleDelayBelowWatermarkSeconds",
            &mut patience.downscale_delay,
        ),
    ] {
        if let Some(time) = spec.seconds(name)?.filter(|&time| time > Micros::ZERO) {
            *setting = time;
        }
    }
    Ok(patience)
}

fn metric(
    mut fields: Fields<'_>,
    shared: Watermarks,
    size: NodeSize,
    notes: &mut Vec<Note>,
) -> Result<WpaMetric, CloudError> {
    let section = fields.required("type", |fields, name| {
        fields.keyword(name, "External, Resource", &["external", "resource"])
    })?;
    let mut body = fields.mapping(section)?;
    let mut low = body.required("lowWatermark", Fields::milli)?;
    let mut high = body.required("highWatermark", Fields::milli)?;
    let signal = if section == "external" {
        let name = body.text("metricName")?;
        Signal::Fleet(body.metric_name(&name)?)
    } else {
        let resources = [ResourceName::Cpu, ResourceName::Memory];
        let resource = body.required("name", |body, name| {
            body.keyword(name, "cpu, memory", &resources)
        })?;
        for (name, mark) in [("lowWatermark", &mut low), ("highWatermark", &mut high)] {
            *mark = size.share(
                resource,
                Quantity::from_milli(*mark),
                &body.path(name),
                notes,
            );
        }
        if shared.algorithm == Algorithm::Absolute {
            let message = "with `absolute`, Datadog compares the sum over all pods; the policy compares their average";
            notes.push(Note::unmodelled(fields.path(section), message));
        }
        match resource {
            ResourceName::Cpu => Signal::Cpu,
            ResourceName::Memory => Signal::Memory,
        }
    };
    body.leave(notes, "ignored: a policy selects metrics by name only");
    Ok(WpaMetric {
        signal,
        watermarks: Watermarks {
            low,
            high,
            ..shared
        },
    })
}
