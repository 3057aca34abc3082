//! Locates the settings of a Knative Service, Configuration or Revision.

use quorate_autoscale::Strategy;
use quorate_autoscale::kpa::KpaSettings;

use super::{Notation, Role, Setting, Unit, fields};
use crate::Quantity;
use crate::import::Selected;
use crate::import::knative::{Revision, spellings};
use crate::yaml::Node;

pub(super) fn settings(selected: &Selected) -> Vec<Setting> {
    let object = &*selected.candidate.node;
    let revision = Revision::of(object);
    let bounds = selected.policy.bounds();
    let mut minimum = annotation(object, "min-scale", Role::Minimum, Unit::Count);
    minimum.value_milli = u64::from(bounds.min_nodes()) * 1_000;
    // Knative rejects a minimum above the activation scale.
    minimum.max_milli = milli(revision.annotation("activation-scale"))
        .unwrap_or(u64::MAX)
        .min(u64::from(bounds.max_nodes()) * 1_000);
    if selected.policy.strategy().needs_a_node() {
        minimum.min_milli = 1_000;
    }
    match selected.policy.strategy() {
        // Cloud Run's autoscaler shares only the bounds with Knative's.
        _ if revision.is_cloud_run => vec![minimum],
        Strategy::Kpa(kpa) => {
            let mut delay = annotation(
                object,
                "scale-down-delay",
                Role::ScaleDownDelay,
                Unit::Seconds,
            );
            delay.value_milli = kpa.settings().scale_down_delay.0 / 1_000;
            vec![kpa_target(object, kpa.settings()), minimum, delay]
        }
        _ => hpa_target(object).into_iter().chain([minimum]).collect(),
    }
}

/// The autoscaler aims at the smaller of `target` and `containerConcurrency`, times the utilization. With such a hard
/// limit, only the utilization is sure to move the result in both directions.
fn kpa_target(object: &Node, kpa: &KpaSettings) -> Setting {
    let metric = kpa.signal.to_string();
    let limit = milli(
        Revision::of(object)
            .node
            .at(&["spec", "containerConcurrency"]),
    );
    let capacity = kpa.capacity_per_node.unsigned_abs();
    let limit = limit.filter(|&limit| limit > 0 && metric == "concurrency");
    let setting = if limit == Some(capacity) {
        Setting {
            value_milli: u64::from(kpa.target_percentage) * 1_000,
            max_milli: 100_000,
            ..annotation(
                object,
                "target-utilization-percentage",
                Role::Target,
                Unit::Percent,
            )
        }
    } else {
        let target = annotation(object, "target", Role::Target, Unit::Quantity);
        Setting {
            value_milli: capacity,
            min_milli: 10,
            max_milli: limit.map_or(target.max_milli, |limit| limit - 1),
            ..target
        }
    };
    Setting {
        metric: Some(metric),
        ..setting
    }
}

/// The target of the class `hpa`: a percentage of CPU, mebibytes of memory, or the value of a custom metric.
fn hpa_target(object: &Node) -> Option<Setting> {
    let revision = Revision::of(object);
    let metric = revision
        .annotation("metric")
        .and_then(|own| own.text_at(&[]));
    let metric = metric.unwrap_or("cpu");
    let (unit, default) = match metric {
        "cpu" => (Unit::Percent, Some(80_000)),
        _ => (Unit::Count, None),
    };
    Some(Setting {
        value_milli: milli(revision.annotation("target")).or(default)?,
        metric: Some(metric.to_owned()),
        ..annotation(object, "target", Role::Target, unit)
    })
}

/// The annotation `name` as the file spells it. A new one follows the spelling of the file's bounds.
pub(super) fn annotation(object: &Node, name: &str, role: Role, unit: Unit) -> Setting {
    let revision = Revision::of(object);
    let has = |key: &String| {
        revision
            .node
            .at(&["metadata", "annotations", key])
            .is_some()
    };
    let is_older = ["min-scale", "max-scale"]
        .iter()
        .any(|bound| has(&spellings(bound)[1]));
    let keys = spellings(name);
    let key = keys
        .iter()
        .find(|key| has(key))
        .unwrap_or(&keys[usize::from(is_older)]);
    let steps = [
        fields(revision.path),
        fields(&["metadata", "annotations", key]),
    ];
    let notation = match unit {
        Unit::Seconds => Notation::Duration,
        _ => Notation::Decimal,
    };
    Setting::new(role, unit, notation, object, steps.concat())
}

fn milli(node: Option<&Node>) -> Option<u64> {
    let quantity: Quantity = node?.text_at(&[])?.parse().ok()?;
    u64::try_from(quantity.milli).ok()
}
