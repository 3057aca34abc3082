//! Editing the settings of a manifest in place.

use quorate_manifests::edit::{self, Role, Setting, Unit};

const HPA: &str = "\
# Café checkout
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
    name: pay
spec:
    scaleTargetRef: {kind: Deployment, name: pay}
    maxReplicas: 20   # budget
    metrics:
    - type: Resource
      resource:
          name: cpu
          target: {type: Utilization, averageUtilization: 80} # é
    - type: Resource
      resource: {name: memory, target: {type: AverageValue, averageValue: \"1Gi\"}}
    - type: Pods
      pods: {metric: {name: hits}, target: {type: AverageValue, averageValue: 500m}}

# The end.
";

const KEDA: &str = "\
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: mail}
spec:
  scaleTargetRef: {name: mail}
  advanced:
  triggers:
  - type: cron
    metadata: {timezone: UTC, start: 0 8 * * *, end: 0 9 * * *, desiredReplicas: '4'}
  - type: kafka
    metadata:
      topic: 'mail'
  - type: cpu
    metricType: Utilization
    metadata: {value: \"60\"}
  - type: prometheus
    metadata:
      threshold: '2.5'
      query: |
        sum(up)
";

const KNATIVE: &str = "\
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: pay
spec:
  template:
    spec:
      containers: [{image: pay}]
";

fn hpa(version: &str, metadata: &str, spec: &str) -> String {
    format!(
        "apiVersion: autoscaling/{version}\nkind: HorizontalPodAutoscaler\nmetadata:\n  name: pay\n{metadata}\
         spec:\n  scaleTargetRef: {{kind: Deployment, name: pay}}\n  maxReplicas: 9\n{spec}"
    )
}

fn listed(text: &str) -> Vec<(String, Unit, u64)> {
    let row = |setting: Setting| (setting.path, setting.unit, setting.value_milli);
    edit::settings(text, None)
        .unwrap()
        .into_iter()
        .map(row)
        .collect()
}

/// Sets the settings at these positions to whole values.
fn try_set(text: &str, name: Option<&str>, values: &[(usize, u64)]) -> Result<String, String> {
    let settings = edit::settings(text, name).unwrap();
    let change = |&(index, value): &(usize, u64)| (settings[index].clone(), value * 1_000);
    let changes: Vec<_> = values.iter().map(change).collect();
    edit::apply(text, name, &changes).map_err(|error| error.to_string())
}

#[track_caller]
fn set(text: &str, values: &[(usize, u64)]) -> String {
    try_set(text, None, values).unwrap()
}

#[test]
fn an_hpa_keeps_its_comments_indentation_and_line_ends() {
    let settings = edit::settings(HPA, None).unwrap();
    let roles: Vec<_> = settings.iter().map(|setting| setting.role).collect();
    assert_eq!(
        roles[2..],
        [Role::Target, Role::Minimum, Role::ScaleDownDelay]
    );
    assert_eq!(settings[2].metric.as_deref(), Some("hits"));
    assert_eq!(settings[2].path, "spec.metrics[2].pods.target.averageValue");
    let values = [(0, 65), (1, 768 << 20), (2, 2), (3, 3), (4, 600)];
    let window = "\n    behavior:\n        scaleDown:\n            stabilizationWindowSeconds: 600";
    let expected = HPA
        .replace("80}", "65}")
        .replace("1Gi", "768Mi")
        .replace("500m}}", &format!("2000m}}}}{window}"))
        .replace("budget\n", "budget\n    minReplicas: 3\n");
    assert_eq!(set(HPA, &values), expected);
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    assert_eq!(set(&windows(HPA), &values), windows(&expected));
    let pasted = |text: &str| format!("```yaml\n{text}```");
    assert_eq!(set(&pasted(HPA), &values), pasted(&expected));
    assert_eq!(set(HPA, &[(0, 80), (3, 1), (4, 300)]), HPA);
}

#[test]
fn empty_and_missing_parents_are_filled() {
    let window = "\n    scaleDown:\n      stabilizationWindowSeconds: 0";
    for empty in ["", " {}", " null", " ~"] {
        for comment in ["", " # none"] {
            let text = hpa("v2", "", &format!("  behavior:{empty}{comment}"));
            let expected = hpa("v2", "", &format!("  behavior:{comment}{window}"));
            assert_eq!(set(&text, &[(2, 0)]), expected);
        }
    }
    let metric = "  metrics:\n    - type: Resource\n      resource:\n        name: cpu\n        target:\n          \
        type: Utilization\n          averageUtilization: 50\n";
    for empty in ["", "  metrics: []\n"] {
        assert_eq!(
            set(&hpa("v2", "", empty), &[(0, 50)]),
            hpa("v2", "", metric)
        );
    }
}

#[test]
fn older_versions_use_their_own_fields() {
    let field = "spec.targetCPUUtilizationPercentage".to_owned();
    let minimum = ("spec.minReplicas".to_owned(), Unit::Count, 1_000);
    assert_eq!(
        listed(&hpa("v1", "", "")),
        [(field, Unit::Percent, 80_000), minimum]
    );
    let metric = "  metrics:\n  - {type: Pods, pods: {metricName: hits, targetAverageValue: 1k}}\n";
    let text = hpa("v2beta1", "", metric);
    assert_eq!(set(&text, &[(0, 1_500)]), text.replace("1k", "1500"));
    assert!(set(&hpa("v2beta1", "", ""), &[(0, 50)]).contains("targetAverageUtilization: 50"));
    let annotation = "  annotations:\n    autoscaling.alpha.kubernetes.io/metrics: '[{\"type\":\"Pods\",\n      \
        \"pods\":{\"metricName\":\"hits_10\",\"targetAverageValue\":\"10\"}}]'\n";
    let text = hpa("v1", annotation, "  targetCPUUtilizationPercentage: 70\n");
    let expected = text.replace("\"10\"", "\"8\"").replace("70", "60");
    assert_eq!(set(&text, &[(0, 8), (1, 60)]), expected);
}

#[test]
fn json_stays_json() {
    let mut manifest = serde_json::json!({
        "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "pay"},
        "spec": {"maxReplicas": 9, "scaleTargetRef": {"kind": "Deployment", "name": "pay"}},
    });
    let (compact, pretty) = (manifest.to_string(), format!("{manifest:#}"));
    let target = serde_json::json!({"type": "Utilization", "averageUtilization": 50});
    let spec = &mut manifest["spec"];
    spec["minReplicas"] = 2.into();
    spec["behavior"]["scaleDown"]["stabilizationWindowSeconds"] = 60.into();
    spec["metrics"] =
        serde_json::json!([{"type": "Resource", "resource": {"name": "cpu", "target": target}}]);
    for (text, lines) in [
        (compact, 1),
        (pretty, format!("{manifest:#}").lines().count()),
    ] {
        let edited = set(&text, &[(0, 50), (1, 2), (2, 60)]);
        assert_eq!(
            serde_json::from_str::<serde_json::Value>(&edited).unwrap(),
            manifest
        );
        assert_eq!(edited.lines().count(), lines, "{edited}");
    }
}

#[test]
fn only_the_named_autoscaler_changes() {
    let item = |name: &str| hpa("v1", "", "").replace("pay", name).replace('\n', "\n  ");
    let text = format!(
        "kind: List\nitems:\n- {}\n- {}\n---\n{HPA}",
        item("a"),
        item("b")
    );
    let expected = text.replace(
        "b}\n    maxReplicas: 9",
        "b}\n    maxReplicas: 9\n    minReplicas: 4",
    );
    assert_ne!(expected, text);
    assert_eq!(try_set(&text, Some("b"), &[(1, 4)]).unwrap(), expected);
}

#[test]
fn a_shared_value_is_overridden_or_refused() {
    let shared = "  x: &low 2\n  y: &both {minReplicas: 2}\n";
    let alias = hpa("v2", shared, "  minReplicas: *low\n");
    assert_eq!(set(&alias, &[(1, 3)]), alias.replace("*low", "3"));
    let merged = hpa("v2", shared, "  <<: *both\n");
    assert!(set(&merged, &[(1, 3)]).ends_with("9\n  minReplicas: 3\n  <<: *both\n"));
    let unused = hpa("v2", "", "  minReplicas: &low 2\n");
    assert_eq!(set(&unused, &[(1, 3)]), unused.replace("low 2", "low 3"));
    let rules = "  behavior: &b # own\n    scaleDown: &down {selectPolicy: !!str 'Min'}\n";
    let text = hpa("v2", "", rules);
    let expected = text.replace("'}", "', stabilizationWindowSeconds: 60}");
    assert_eq!(set(&text, &[(2, 60)]), expected);
    for behavior in [
        "{scaleDown: &rules {selectPolicy: Min}, scaleUp: *rules}",
        "{scaleUp: &rules {selectPolicy: Min}, scaleDown: *rules}",
    ] {
        let text = hpa("v2", "", &format!("  behavior: {behavior}\n"));
        assert!(
            try_set(&text, None, &[(2, 60)])
                .unwrap_err()
                .contains("anchor")
        );
    }
}

#[test]
fn values_that_the_vendor_rejects_are_refused() {
    for (change, reason) in [
        ((0, 0), "below the limit of 1"),
        ((3, 21), "limit of 20"),
        ((4, 3_601), "limit of 3600"),
    ] {
        assert!(try_set(HPA, None, &[change]).unwrap_err().contains(reason));
    }
    let idle = format!("{KEDA}  idleReplicaCount: 0\n  minReplicaCount: 2\n");
    assert!(
        try_set(&idle, None, &[(3, 0)])
            .unwrap_err()
            .contains("below")
    );
    let target = edit::settings(HPA, None).unwrap().remove(0);
    let error = edit::apply(HPA, None, &[(target, 62_500)]).unwrap_err();
    assert!(error.to_string().contains("not a whole number"));
    assert_eq!(listed(r#"{"strategy": {"kind": "hpa"}}"#), []);
}

#[test]
fn keda_metadata_stays_strings() {
    let units: Vec<_> = listed(KEDA)
        .into_iter()
        .map(|row| (row.1, row.2 / 100))
        .collect();
    assert_eq!(
        units[..3],
        [
            (Unit::Count, 100),
            (Unit::Percent, 600),
            (Unit::Quantity, 25)
        ]
    );
    let advanced = "advanced:\n    horizontalPodAutoscalerConfig:\n      behavior:\n        scaleDown:\n          \
        stabilizationWindowSeconds: 900";
    let expected = KEDA
        .replace("'mail'", "'mail'\n      lagThreshold: '7'")
        .replace("60", "55")
        .replace("2.5", "3")
        .replace("advanced:", advanced)
        + "  minReplicaCount: 2\n";
    assert_eq!(
        set(KEDA, &[(0, 7), (1, 55), (2, 3), (3, 2), (4, 900)]),
        expected
    );
}

#[test]
fn knative_gets_the_annotation_that_takes_effect() {
    let annotations = "    metadata:\n      annotations:\n        autoscaling.knative.dev/target: \"40\"\n        \
        autoscaling.knative.dev/min-scale: \"1\"\n        autoscaling.knative.dev/scale-down-delay: \"5m\"\n";
    let edited = set(KNATIVE, &[(0, 40), (1, 1), (2, 300)]);
    assert_eq!(edited, format!("{KNATIVE}{annotations}"));
    let limited = edited
        .replace("containers:", "containerConcurrency: 10\n      containers:")
        .replace("min-scale", "minScale");
    let expected = limited.replace("\"1\"", "\"2\"")
        + "        autoscaling.knative.dev/targetUtilizationPercentage: \"90\"\n";
    assert_eq!(set(&limited, &[(0, 90), (1, 2)]), expected);
    let hpa = edited.replace("min-scale: \"1\"", "class: hpa.autoscaling.knative.dev");
    let values: Vec<_> = listed(&hpa).into_iter().map(|row| (row.1, row.2)).collect();
    assert_eq!(values, [(Unit::Percent, 40_000), (Unit::Count, 1_000)]);
}

#[test]
fn a_diff_has_one_hunk_for_each_group_of_changes() {
    let old = "a\nb\nc\nd\ne\nf\ng\nh\ni\nj";
    let new = "A\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk";
    let end = "\\ No newline at end of file\n";
    let expected = format!(
        "--- a/x y\t\n+++ b/x y\t\n@@ -1,4 +1,4 @@\n-a\n+A\n b\n c\n d\n\
         @@ -7,4 +7,5 @@\n g\n h\n i\n-j\n{end}+j\n+k\n{end}"
    );
    assert_eq!(edit::diff("./x y", old, new), expected);
    assert!(edit::diff("x", "", "a\n").ends_with("@@ -0,0 +1 @@\n+a\n"));
    assert_eq!(edit::diff("x", old, old), "");
}

#[test]
fn a_field_is_added_after_an_unindented_list_of_flow_mappings() {
    let text = "\
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  maxReplicas: 4
  metrics:
  - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 25}}}
status: {}
";
    let delay = edit::settings(text, None).unwrap().pop().unwrap();
    let edited = edit::apply(text, None, &[(delay, 60_000)]).unwrap();
    assert!(edited.ends_with("Seconds: 60\nstatus: {}\n"), "{edited}");
}
