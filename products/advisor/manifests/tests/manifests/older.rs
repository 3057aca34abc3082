//! Autoscalers as clusters and charts have them: older versions, lists, merge keys, `ScaledObject`s.

use quorate_manifests::hpa::{self, Imported, Manifest, MetricSource, NodeSize};
use serde_json::{Value, json};

/// An autoscaler of `version` whose `spec` ends with `rest`.
fn autoscaler(version: &str, rest: &str) -> String {
    format!(
        "apiVersion: autoscaling/{version}\nkind: HorizontalPodAutoscaler\nmetadata:\n  name: web\n  \
         namespace: shop\nspec:\n  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: web}}\n  \
         minReplicas: 2\n  maxReplicas: 9\n{rest}"
    )
}

fn import(text: &str) -> Imported {
    hpa::import(text, NodeSize::default()).unwrap()
}

fn metrics(text: &str) -> Value {
    serde_json::to_value(&import(text).hpa.settings().metrics).unwrap()
}

fn refusal(text: &str) -> String {
    let error = hpa::import(text, NodeSize::default()).unwrap_err();
    error.to_string()
}

#[test]
fn the_first_version_has_one_target_and_the_rest_in_annotations() {
    let cpu = json!({"type": "utilization", "resource": "cpu", "target_percent": 65});
    let v1 = autoscaler("v1", "  targetCPUUtilizationPercentage: 65\n");
    assert_eq!(metrics(&v1), json!([cpu]));

    let annotations = r#"  namespace: shop
  annotations:
    autoscaling.alpha.kubernetes.io/metrics: '[{"type":"Pods","pods":{"metricName":"jobs","targetAverageValue":"5"}}]'
    autoscaling.alpha.kubernetes.io/behavior: '{"ScaleDown":null,"scaleDown":{"stabilizationWindowSeconds":60}}'"#;
    let imported = import(&v1.replace("  namespace: shop", annotations));
    let settings = imported.hpa.settings();
    let jobs = json!({"type": "node_average", "name": "jobs", "target": 5000});
    assert_eq!(
        serde_json::to_value(&settings.metrics).unwrap(),
        json!([jobs, cpu])
    );
    let window = settings
        .behavior
        .as_ref()
        .unwrap()
        .scale_down
        .stabilization_window;
    assert_eq!(window, Some(quorate::Micros::from_secs(60)));

    let broken = v1.replace("65", "none");
    assert!(
        refusal(&broken).starts_with("line 10, column 35: "),
        "{}",
        refusal(&broken)
    );
}

#[test]
fn the_first_beta_has_targets_beside_names() {
    let rest = "  metrics:
  - type: Resource
    resource: {name: memory, targetAverageValue: 512Mi}
  - type: Object
    object: {target: {kind: Ingress, name: main}, metricName: requests, targetValue: 2k}
  - type: External
    external: {metricName: waiting, metricSelector: {matchLabels: {queue: a}}, targetAverageValue: 20}
";
    let v2beta1 = autoscaler("v2beta1", rest);
    assert_eq!(
        metrics(&v2beta1),
        json!([
            {"type": "resource_average", "resource": "memory", "target": 500},
            {"type": "fleet_value", "name": "requests", "target": 2_000_000},
            {"type": "fleet_average", "name": "waiting", "target": 20_000},
        ])
    );
    let notes = import(&v2beta1).notes;
    assert!(
        notes
            .iter()
            .any(|note| note.path == "spec.metrics[2].external.metric.selector")
    );
}

#[test]
fn a_merged_mapping_gives_what_is_not_there() {
    let rest = "  behavior:
    scaleUp: &calm
      stabilizationWindowSeconds: 420
      selectPolicy: Max
    scaleDown:
      <<: [*calm, {tolerance: 0.2, selectPolicy: Disabled}]
      selectPolicy: Min
";
    let (manifest, notes) = Manifest::parse(&autoscaler("v2", rest)).unwrap();
    assert_eq!(notes, []);
    let down = manifest.behavior.unwrap().scale_down.unwrap();
    assert_eq!(down.stabilization_window_seconds, Some(420));
    assert_eq!(down.tolerance_millionths, Some(200_000));
    assert_eq!(down.select_policy, Some(hpa::SelectPolicy::Min));
    assert!(refusal("<<: 3").contains("`<<` takes a mapping"));
}

/// Kubernetes reads the field that is there, except for an object, where it goes by the word.
#[test]
fn the_word_of_a_target_is_not_its_field() {
    let target = |source: &str, target: &str| {
        let rest = format!(
            "  metrics:\n  - type: {source}\n    {}: {target}\n",
            source.to_lowercase()
        );
        import(&autoscaler("v2", &rest))
    };
    let pods = target(
        "Pods",
        "{metric: {name: jobs}, target: {type: Value, averageValue: 5}}",
    );
    assert_eq!(pods.hpa.settings().metrics[0].target(), 5_000);
    assert_eq!(pods.notes, []);
    let object = target(
        "Object",
        "{describedObject: {kind: Ingress, name: main}, metric: {name: rate}, target: {type: Value, averageValue: 5}}",
    );
    assert_eq!(object.hpa.settings().metrics[0].target(), 5_000);
    assert_eq!(object.notes[0].path, "spec.metrics[0].object.target.type");
}

#[test]
fn one_of_several_is_chosen_by_name() {
    let one = autoscaler("v1", "");
    let other = one
        .replace("shop", "test")
        .replace("maxReplicas: 9", "maxReplicas: 4");
    let both = format!("{one}---\n{other}");
    assert_eq!(Manifest::names(&both).unwrap(), ["shop/web", "test/web"]);
    let (manifest, _) = Manifest::parse_named(&both, "test/web").unwrap();
    assert_eq!(manifest.max_replicas, 4);
    let refusal = |name| Manifest::parse_named(&both, name).unwrap_err().to_string();
    assert!(refusal("web").contains("contains 2"));
    assert!(refusal("shop/pay").ends_with("it has shop/web, test/web"));
}

#[test]
fn a_text_may_be_copied_from_a_page() {
    let text = autoscaler("v2", "  metrics: []\n");
    let pasted = format!("```yaml\n{}```\n", text.replace(": ", ":\u{a0}"));
    assert_eq!(import(&pasted).bounds, import(&text).bounds);
    let wrong = pasted.replace('9', "none");
    assert!(refusal(&wrong).starts_with("line 10, column 16: spec.maxReplicas"));
}

const SCALED_OBJECT: &str = "\
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: resize, namespace: shop}
spec:
  scaleTargetRef: {kind: StatefulSet, name: resizer}
  minReplicaCount: 0
  pollingInterval: 30
  advanced:
    horizontalPodAutoscalerConfig:
      behavior: {scaleDown: {stabilizationWindowSeconds: 60}}
  triggers:
  - type: cpu
    metricType: Utilization
    metadata: {value: '60'}
  - type: memory
    metadata: {type: AverageValue, value: 512Mi, containerName: app}
";

#[test]
fn a_scaled_object_is_the_autoscaler_that_keda_makes() {
    let (manifest, notes) = Manifest::parse(SCALED_OBJECT).unwrap();
    assert_eq!(manifest.identity.name, "keda-hpa-resize");
    assert_eq!(manifest.identity.target_kind, "StatefulSet");
    assert_eq!((manifest.min_replicas, manifest.max_replicas), (1, 100));
    assert!(manifest.behavior.is_some());
    let container = MetricSource::ContainerResource {
        name: "memory".into(),
        container: "app".into(),
    };
    assert_eq!(manifest.metrics[1].source, container);
    let paths: Vec<_> = notes.iter().map(|note| note.path.as_str()).collect();
    assert_eq!(paths, ["spec.pollingInterval", "metadata.name"]);

    let external = SCALED_OBJECT
        .replace("type: cpu", "type: external")
        .replace("value: '60'", "scalerAddress: scaler");
    let said = refusal(&external);
    assert!(
        said.starts_with("line 12, column 5: spec.triggers[0]: "),
        "{said}"
    );
    assert!(
        said.ends_with("kubectl get hpa keda-hpa-resize -n shop -o yaml"),
        "{said}"
    );
}
