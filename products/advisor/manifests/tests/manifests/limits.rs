//! What other systems refuse or ignore is not written, or it is noted.

use quorate::Micros;
use quorate::autoscale::Policy;
use quorate_manifests::hpa::{self, Identity, Manifest, NodeSize};
use quorate_manifests::{Exported, Note, ec2, vmss};
use serde_json::{Value, json};

const SCALE_SET: &str =
    "/subscriptions/s/resourceGroups/g/providers/Microsoft.Compute/virtualMachineScaleSets/web";

fn policy(strategy: &Value) -> Policy {
    serde_json::from_value(json!({"strategy": strategy})).unwrap()
}

fn hpa_policy(metrics: usize) -> Policy {
    let metric =
        |index| json!({"type": "fleet_average", "name": format!("m{index}"), "target": 30_000});
    policy(&json!({"kind": "hpa", "metrics": (0..metrics).map(metric).collect::<Vec<_>>()}))
}

fn parsed(Exported { text, notes }: Exported) -> (Value, Vec<Note>) {
    (serde_json::from_str(&text).unwrap(), notes)
}

fn said<'a>(notes: &'a [Note], path: &str) -> &'a str {
    let note = notes.iter().find(|note| note.path == path);
    note.map_or("", |note| note.message.as_str())
}

#[test]
fn azure_gets_a_place_and_ten_rules() {
    for metrics in [1, 2, 3, 5, 9] {
        let (document, notes) = parsed(vmss::export(&hpa_policy(metrics), "web", SCALE_SET));
        assert_eq!(document["location"], "[resourceGroup().location]");
        assert_eq!(said(&notes, "targetResourceUri"), "");
        let rules = document["properties"]["profiles"][0]["rules"]
            .as_array()
            .unwrap();
        assert!(
            (metrics.min(5) * 2..=10).contains(&rules.len()),
            "{metrics}: {}",
            rules.len()
        );
        assert_eq!(said(&notes, "rules").is_empty(), metrics < 3, "{notes:?}");
        // A removal that did not ask a metric must be known.
        assert_eq!(
            said(&notes, "metric m8").starts_with("omitted"),
            metrics == 9
        );
    }
    let (_, notes) = parsed(vmss::export(&hpa_policy(1), "web", "web"));
    assert!(said(&notes, "targetResourceUri").starts_with("`web` is not a resource ID"));
}

#[test]
fn azure_measures_the_memory_that_is_free() {
    let (document, _) = parsed(vmss::export(
        &policy(&json!({"kind": "threshold"})),
        "web",
        SCALE_SET,
    ));
    let rules = document["properties"]["profiles"][0]["rules"]
        .as_array()
        .unwrap();
    let triggers = rules.iter().map(|rule| &rule["metricTrigger"]);
    let memory: Vec<_> = triggers
        .filter(|trigger| trigger["metricName"] == "Available Memory Percentage")
        .map(|trigger| json!([trigger["operator"], trigger["threshold"]]))
        .collect();
    assert_eq!(
        memory,
        [
            json!(["LessThanOrEqual", 15.0]),
            json!(["GreaterThanOrEqual", 60.0])
        ]
    );
}

#[test]
fn the_last_step_of_ec2_has_no_end() {
    let tier = |lower: f64, upper: f64, delta: i64| {
        let range = json!({"lower_bound": lower, "upper_bound": upper, "change": {"delta": delta}});
        json!({"signal": "cpu", "strategy": {"threshold": range}})
    };
    let nomad = policy(
        &json!({"kind": "nomad", "checks": [tier(0.65, 0.85, 3), tier(0.85, 1.0, 5), tier(0.1, 0.3, -1)]}),
    );
    let (document, notes) = parsed(ec2::export(&nomad, "web", Micros::ZERO));
    let policies = document["ScalingPolicies"].as_array().unwrap();
    let names: Vec<_> = policies
        .iter()
        .map(|policy| policy["PolicyName"].as_str().unwrap())
        .collect();
    assert_eq!(names, ["web-cpu-out", "web-cpu-out-2", "web-in"]);
    for (policy, (near, far)) in
        policies
            .iter()
            .zip([("Lower", "Upper"), ("Lower", "Upper"), ("Upper", "Lower")])
    {
        let step = &policy["StepAdjustments"][0];
        assert_eq!(step[format!("MetricInterval{near}Bound")], 0.0, "{step}");
        assert!(
            step[format!("MetricInterval{far}Bound")].is_null(),
            "{step}"
        );
    }
    assert_ne!(said(&notes, "strategy.checks[0].strategy.threshold"), "");
}

#[test]
fn a_least_step_belongs_to_percentages() {
    let least = |kind: &str| {
        let steps = policy(
            &json!({"kind": "step_scaling", "cooldown_micros": 0, "policies": [{
            "signal": "cpu", "alarm": {"threshold": 550, "comparison": "at_or_above"}, "adjustment_type": kind,
            "bands": [{"lower_bound": 0, "adjustment": 2}], "min_adjustment_magnitude": 3}]}),
        );
        let (document, _) = parsed(ec2::export(&steps, "web", Micros::ZERO));
        document["ScalingPolicies"][0]["MinAdjustmentMagnitude"].clone()
    };
    assert_eq!(least("PercentChangeInCapacity"), 3);
    assert_eq!(least("ChangeInCapacity"), Value::Null);
    assert_eq!(least("ExactCapacity"), Value::Null);
}

#[test]
fn metrics_of_ec2_have_their_conditions() {
    let (document, notes) = parsed(ec2::export(&hpa_policy(11), "a:b", Micros::ZERO));
    assert!(
        said(&notes, "alarm a:b-in").starts_with("has 11 metrics"),
        "{notes:?}"
    );
    assert_ne!(said(&notes, "AutoScalingGroupName"), "");
    assert_eq!(document["MetricAlarms"].as_array().unwrap().len(), 12);
    let (_, notes) = parsed(ec2::export(
        &policy(&json!({"kind": "threshold"})),
        "web",
        Micros::ZERO,
    ));
    assert!(said(&notes, "metric CPUUtilization").contains("detailed monitoring"));
    assert!(said(&notes, "metric mem_used_percent").contains("aggregation_dimensions"));
}

#[test]
fn names_that_kubernetes_refuses_are_noted() {
    let metrics = ["mails/waiting", "..", "job:mails:sum"];
    let metric = |name| json!({"type": "fleet_average", "name": name, "target": 30_000});
    let policy = policy(&json!({"kind": "hpa", "metrics": metrics.map(metric)}));
    let identity = Identity {
        namespace: Some("My.Shop".into()),
        ..Identity::deployment("my_web")
    };
    let notes = hpa::export(&policy, identity, NodeSize::default()).notes;
    let paths: Vec<_> = notes.iter().map(|note| note.path.as_str()).collect();
    assert_eq!(
        paths,
        [
            "metadata.name",
            "metadata.namespace",
            "spec.metrics[0].external.metric.name",
            "spec.metrics[1].external.metric.name",
        ]
    );
}

/// A `StatefulSet` stays one, and metrics come from where they came.
#[test]
fn a_manifest_comes_back_with_its_sources() {
    let text = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: ledger
  namespace: bank
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: ledger
  minReplicas: 3
  maxReplicas: 18
  metrics:
  - type: ContainerResource
    containerResource:
      name: cpu
      container: app
      target:
        type: Utilization
        averageUtilization: 60
  - type: Object
    object:
      describedObject:
        kind: Ingress
        name: bank
      metric:
        name: requests
      target:
        type: Value
        value: \"2k\"
";
    let (manifest, notes) = Manifest::parse(text).unwrap();
    let policy = manifest
        .import(NodeSize::default(), notes)
        .unwrap()
        .policy()
        .unwrap();
    let sources = manifest.sources();
    let exported = hpa::export_back(&policy, manifest.identity, &sources, NodeSize::default());
    assert_eq!(exported.text, text);
}
