//! Imports from KEDA, Knative, Datadog, Nomad and AWS.

use quorate::Micros;
use quorate::autoscale::{Bounds, Guards, Policy, Strategy};
use quorate_manifests::hpa::NodeSize;
use quorate_manifests::{CloudError, Found, ec2};
use serde_json::{Value, json};

const KNATIVE: &str = "\
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: pay}
spec:
  template:
    metadata:
      annotations:
        autoscaling.knative.dev/target: '25'
        autoscaling.knative.dev/maxScale: '8'
        autoscaling.knative.dev/panic-window-percentage: '20.0'
        autoscaling.knative.dev/initial-scale: '3'
    spec: {containerConcurrency: 10}
---
kind: ConfigMap
metadata: {name: config-autoscaler}
data: {stable-window: 1m15s, max-scale: '99', container-concurrency-target-percentage: '0.8'}
";

const WATERMARKS: &str = "\
apiVersion: datadoghq.com/v1alpha1
kind: WatermarkPodAutoscaler
metadata: {name: search}
spec:
  scaleTargetRef: {kind: StatefulSet, name: index}
  maxReplicas: 9
  algorithm: average
  tolerance: 0.02
  scaleUpLimitFactor: 25
  upscaleDelayAboveWatermarkSeconds: 45
  metrics:
  - {type: External, external: {metricName: hits, lowWatermark: 150m, highWatermark: 2k}}
  - {type: Resource, resource: {name: memory, lowWatermark: 256Mi, highWatermark: 512Mi}}
";

const KEDA: &str = "\
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: mail, annotations: {}}
spec:
  scaleTargetRef: {name: mail}
  advanced: {scalingModifiers: {}}
  triggers:
  - {type: cron, metadata: {timezone: UTC, start: 0 8 * * *, end: 0 9 * * *, desiredReplicas: '4'}}
  - {type: kafka, metadata: {topic: mail, activationLagThreshold: '3'}}
  - {type: rabbitmq, name: outbox, metricType: Value, metadata: {value: '2.5'}}
";

const NOMAD: &str = r#"variable "most" { default = 7 }
job "shop" {
  datacenters = [
    "a", # "b ]
  ]
  group "api" {
    count = 2
    task "run" {
      env { URL = "http://${meta["}"]}/\"" }
      template {
        data = <<-END
          } {{ key "é" }}
        END
      }
    }
    /* scaling { */
    scaling {
      max = var.most
      policy {
        evaluation_interval = "30s" // slower
        check "busy" {
          query = "avg_cpu-allocated"
          strategy "target-value" { target = 55 }
        }
        check "sessions" {
          query = "sum(open{job=\"api\"})"
          strategy "threshold" {
            upper_bound = 20
            delta       = -1
          }
        }
      }
    }
  }
}
"#;

const STACK: &str = "\
Parameters:
  CPUUtilization: {Type: Number, Default: 22.5}
Resources:
  Web:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: {MinSize: 0, MaxSize: 6}
  Shrink:
    Type: AWS::AutoScaling::ScalingPolicy
    Properties: {AutoScalingGroupName: {Ref: Web}, Cooldown: 90, ScalingAdjustment: -1}
  Idle:
    Type: AWS::CloudWatch::Alarm
    Properties:
      MetricName: CPUUtilization
      Period: 300
      EvaluationPeriods: 2
      Threshold: !Ref CPUUtilization
      ComparisonOperator: LessThanThreshold
      AlarmActions: [!GetAtt Shrink.Arn]
";

fn read(text: &str) -> Result<Found, CloudError> {
    quorate_manifests::read(text, None, NodeSize::default())
}

/// Checks the bounds and the given fields of the strategy, and returns the paths of the notes.
#[track_caller]
fn check(text: &str, bounds: (u32, u32), fields: &Value) -> Vec<String> {
    let Found { policy, notes, .. } = read(text).unwrap();
    assert_eq!(
        (policy.bounds().min_nodes(), policy.bounds().max_nodes()),
        bounds
    );
    let strategy = json!(policy.strategy());
    for (path, expected) in fields.as_object().unwrap() {
        assert_eq!(
            strategy.pointer(path),
            Some(expected),
            "{path} in {strategy}"
        );
    }
    notes.into_iter().map(|note| note.path).collect()
}

#[test]
fn knative_annotations_override_the_config_map() {
    let fields = json!({
        "/signal/fleet": "concurrency", "/capacity_per_node": 10_000, "/target_percentage": 80,
        "/stable_window_micros": 75_000_000, "/panic_window_percentage": 20,
    });
    assert_eq!(check(KNATIVE, (0, 8), &fields), ["initial-scale"]);
    let rps = KNATIVE.replace("initial-scale: '3'", "metric: rps");
    check(
        &rps,
        (0, 8),
        &json!({"/capacity_per_node": 25_000, "/target_percentage": 70}),
    );
    let hpa = KNATIVE.replace("initial-scale: '3'", "class: hpa.autoscaling.knative.dev");
    check(&hpa, (1, 8), &json!({"/metrics/0/target_percent": 25}));
}

#[test]
fn knative_reads_each_key_only_in_its_own_place() {
    let annotations = "initial-scale: '3'
        autoscaling.knative.dev/max-scale-down-rate: '1.1'
        autoscaling.knative.dev/max-scale: '6'
        autoscaling.knative.dev/minscale: '2'";
    let text = KNATIVE
        .replace("initial-scale: '3'", annotations)
        .replace("max-scale: '99'", "metric: rps");
    let fields = json!({"/max_scale_down_rate": 2_000, "/signal/fleet": "concurrency"});
    let paths = ["max-scale-down-rate", "minscale", "metric", "initial-scale"];
    assert_eq!(check(&text, (0, 6), &fields), paths);
    let notes = read(&text).unwrap().notes;
    let unmodelled: Vec<_> = notes
        .iter()
        .map(quorate_manifests::Note::is_unmodelled)
        .collect();
    assert_eq!(unmodelled, [false, true, false, true]);
}

#[test]
fn nomad_sources_decide_the_samples() {
    let with = |source: &str| {
        NOMAD.replace(
            "check \"sessions\" {",
            &format!("check \"sessions\" {{\n{source}"),
        )
    };
    let fields = json!({
        "/sample_interval_micros": 1_000_000,
        "/checks/0/query_window_micros": 0, "/checks/1/query_window_micros": 60_000_000,
    });
    check(&with("source = \"prometheus\""), (2, 7), &fields);
    let instant = with("source = \"prometheus\"\nquery_window = \"instant\"");
    check(
        &instant,
        (2, 7),
        &json!({"/checks/1/query_window_micros": 0}),
    );
    let last_note = |text: &str| read(text).unwrap().notes.pop().unwrap();
    assert!(last_note(&instant).message.contains("never acts"));
    assert!(last_note(&with("source = \"datadog\"")).is_unmodelled());
}

#[test]
fn nomad_queries_for_resources_become_shares() {
    for (query, signal, target) in [
        (
            "taskgroup_avg_memory-allocated/api/shop",
            json!("memory"),
            0.55,
        ),
        (
            "avg(nomad_client_allocs_memory_usage{a='b/c'} / nomad_client_allocs_memory_allocated) * 100",
            json!("memory"),
            0.55,
        ),
        (
            "sum(nomad_client_allocated_cpu) / sum(nomad_client_unallocated_cpu + nomad_client_allocated_cpu)",
            json!("cpu"),
            55.0,
        ),
        (
            "sum(nomad_client_allocs_cpu_total_ticks / nomad_client_allocs_cpu_allocated)",
            json!({"fleet": "busy"}),
            55.0,
        ),
    ] {
        let fields =
            json!({"/checks/0/signal": signal, "/checks/0/strategy/target_value/target": target});
        check(&NOMAD.replace("avg_cpu-allocated", query), (2, 7), &fields);
    }
}

#[test]
fn watermarks_share_the_settings_of_the_spec() {
    let fields = json!({
        "/metrics/0/watermarks/low": 150, "/metrics/0/watermarks/tolerance": 20,
        "/metrics/1/watermarks/high": 500, "/metrics/1/watermarks/algorithm": "average",
        "/scale_up_limit_factor": 25_000, "/patience/upscale_delay_micros": 45_000_000,
    });
    check(WATERMARKS, (1, 9), &fields);
    assert_eq!(read(WATERMARKS).unwrap().identity.target_name, "index");
}

#[test]
fn keda_triggers_become_fleet_metrics() {
    let fields = json!({"/metrics": [
        {"type": "fleet_average", "name": "s1-kafka", "target": 10_000},
        {"type": "fleet_value", "name": "outbox", "target": 2_500},
    ]});
    check(KEDA, (0, 100), &fields);
    let formula = KEDA.replace("Modifiers: {}", "Modifiers: {formula: outbox, target: 4}");
    let metric = json!({"type": "fleet_average", "name": "composite-metric", "target": 4_000});
    check(&formula, (0, 100), &json!({"/metrics": [metric]}));
}

#[test]
fn a_nomad_job_is_read_around_its_other_blocks() {
    let fields = json!({
        "/checks/0/strategy/target_value/target": 0.55, "/checks/1/signal/fleet": "sessions",
        "/checks/1/strategy/threshold/upper_bound": 20.0,
        "/checks/1/strategy/threshold/change/delta": -1,
    });
    check(NOMAD, (2, 7), &fields);
    check(&NOMAD.replace('\n', "\r\n"), (2, 7), &fields);
    assert_eq!(quorate_manifests::names(NOMAD).unwrap(), ["shop/api"]);
    assert_eq!(
        read(NOMAD).unwrap().policy.evaluation_interval(),
        Micros::from_secs(30)
    );
}

#[test]
fn cloudformation_follows_references() {
    let fields = json!({
        "/cooldown_micros": 90_000_000, "/policies/0/signal": "cpu",
        "/policies/0/alarm": {"threshold": 225, "comparison": "below", "evaluation_periods": 10},
        "/policies/0/bands": [{"lower_bound": null, "upper_bound": 0, "adjustment": -1}],
    });
    assert_eq!(
        check(STACK, (1, 6), &fields),
        ["Resources.Idle.Properties", "guards.bounds.min_nodes"]
    );
    let target = "TargetTrackingConfiguration: {TargetValue: 45.0, \
        PredefinedMetricSpecification: {PredefinedMetricType: ASGAverageCPUUtilization}}";
    let tracking = STACK.replace("ScalingAdjustment: -1", target);
    check(&tracking, (1, 6), &json!({"/metrics/0/target_percent": 45}));
}

#[test]
fn every_export_for_ec2_can_be_imported() {
    for kind in Strategy::KINDS {
        let guards = Guards::within(Bounds::new(1, 100).unwrap());
        let policy = Policy::new(Strategy::of_kind(kind).unwrap(), guards).unwrap();
        let text = ec2::export(&policy, "web", Micros::from_secs(120)).text;
        assert_eq!(
            read(&text).unwrap().policy == policy,
            kind == "step_scaling"
        );
        if kind == "threshold" {
            let fields = json!({
                "/policies/3/alarm/threshold": 300, "/policies/3/bands/0/adjustment": -1,
                "/policies/4/alarm/comparison": "above", "/policies/4/bands/0/adjustment": 0,
            });
            check(&text, (1, 100), &fields);
        }
    }
}

#[test]
fn errors_give_the_line_and_the_remedy() {
    for (text, line, remedy) in [
        (
            WATERMARKS.replace('9', "{{ .Values.max }}"),
            6,
            "helm template",
        ),
        (KNATIVE.replace("1m15s", "75"), 16, "such as 90s"),
        (STACK.replace(", Default: 22.5", ""), 16, "has a Default"),
        (
            NOMAD.replace("var.most", "[[ .max ]]"),
            18,
            "nomad-pack render",
        ),
        ("resource \"a\" \"b\" {}".to_owned(), 1, "Terraform"),
        (
            "apiVersion: v1\nkind: Template\nobjects:\n- kind: ScaledJob\n  max: ${{MAX}}\n"
                .to_owned(),
            1,
            "oc process",
        ),
        (
            "apiVersion: template.openshift.io/v1\nkind: Template\nobjects: [{ max: ${{MAX}} }]\n"
                .to_owned(),
            3,
            "oc process",
        ),
        ("job \"a\" {\n".repeat(100), 65, "nested"),
    ] {
        let error = read(&text).unwrap_err();
        assert!(error.to_string().contains(remedy), "{error}");
        assert_eq!(error.place.line, line, "{error}");
    }
}

#[test]
fn policies_are_told_from_load_traces() {
    let count = |text: &str| {
        quorate_manifests::recognize(text, NodeSize::default())
            .map(|found| found.map_or(0, |all| all.len()))
    };
    for text in [KNATIVE, NOMAD, STACK, r#"{"strategy": {"kind": "hpa"}}"#] {
        assert_eq!(count(text), Some(1), "{text}");
    }
    let both = format!("{WATERMARKS}---\n{KEDA}").replace("search", "mail");
    let second = quorate_manifests::read(
        &both,
        Some("WatermarkPodAutoscaler/mail"),
        NodeSize::default(),
    );
    assert_eq!(second.unwrap().identity.target_name, "index");
    assert_eq!(count(&both), Some(2));
    assert_eq!(read(&both).unwrap().format, "KEDA ScaledObject");
    assert_eq!(count(r#"{"strategy": {"#), Some(0));
    for text in [
        "",
        "time,strategy\n1,2\n",
        r#"{"data": {"result": [{"metric": {"apiVersion": "v1"}}]}}"#,
        "{\"apiVersion\": \"v1\"}\n{\"apiVersion\": \"v1\"}\n",
    ] {
        assert_eq!(count(text), None, "{text}");
    }
}

#[test]
fn a_truncated_file_never_panics() {
    for text in [KNATIVE, WATERMARKS, KEDA, NOMAD, STACK] {
        for (end, _) in text.char_indices() {
            if let Err(error) = read(&text[..end]) {
                assert!(error.place.line >= 1, "{error}");
            }
        }
    }
}

#[test]
fn importing_every_autoscaler_of_a_large_file_is_refused() {
    let service = |number| {
        format!(
            "apiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {{name: s{number}}}\n---\n"
        )
    };
    let all = |count| {
        let text: String = (0..count).map(service).collect();
        quorate_manifests::recognize(&text, NodeSize::default()).unwrap()
    };
    assert_eq!(all(300).unwrap().len(), 300);
    let error = all(2_000).unwrap_err().to_string();
    assert!(error.contains("all of its 2000 autoscalers"), "{error}");
}
