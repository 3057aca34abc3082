//! The queries for one workload, on the metrics of cAdvisor and kube-state-metrics.

use std::fmt::Write as _;

use quorate_manifests::hpa::Identity;

/// A starting point for `--cpu-query`. The series without a container is the whole pod, and `POD` is its sandbox.
pub(crate) const CPU: &str = concat!(
    "sum(max by (pod, container) (rate(container_cpu_usage_seconds_total",
    r#"{namespace="$namespace", pod=~"$pods", container!="", container!="POD"}[$window])))"#
);

pub(crate) const REPLICAS: &str = concat!(
    "max(kube_horizontalpodautoscaler_status_current_replicas",
    r#"{namespace="$namespace", horizontalpodautoscaler="$hpa"})"#,
    r#" or max(kube_$kind_status_replicas{namespace="$namespace", $kind="$workload"})"#
);

/// The matcher to which `--selector` is appended.
const NAMESPACE: &str = r#"namespace="$namespace""#;
pub(super) const PODS: &str = r#"namespace="$namespace", pod=~"$pods""#;
pub(super) const HPA: &str = r#"namespace="$namespace", horizontalpodautoscaler="$hpa""#;
pub(super) const WORKLOAD: &str = r#"namespace="$namespace", $kind="$workload""#;
pub(super) const READY: &str =
    r#"kube_pod_status_ready{namespace="$namespace", pod=~"$pods", condition="true"}"#;

/// Matchers for the series of containers, and for those of whole pods. Some stores have only the latter.
pub(super) const LEVELS: [&str; 2] = [r#"container!="", container!="POD""#, r#"container="""#];

/// Parses label matchers. Their quotes are optional, because a shell removes them.
pub(crate) fn selector(text: &str) -> Result<String, &'static str> {
    let matchers = text.trim_matches(['{', '}', ' ', ',']);
    if matchers.contains(['"', '\'']) {
        return Ok(matchers.to_owned());
    }
    let quoted = matchers.split(',').map(|matcher| {
        let (name, value) = matcher.split_at(matcher.rfind(['=', '~'])? + 1);
        Some(format!(r#"{name}"{}""#, escaped(value.trim())))
    });
    let all: Option<Vec<_>> = quoted.collect();
    Ok(all
        .ok_or("expected label matchers, such as cluster=production")?
        .join(","))
}

/// Adds the selectors to a query, and replaces its placeholders other than `$window`.
pub(super) fn fill(template: &str, identity: &Identity, selectors: &[String]) -> String {
    let matchers = [&[NAMESPACE.to_owned()], selectors].concat().join(", ");
    let is_stateful = identity.target_kind == "StatefulSet";
    let values = [
        (
            "$namespace",
            identity.namespace.as_deref().unwrap_or_default(),
        ),
        ("$hpa", &identity.name),
        ("$workload", &identity.target_name),
        (
            "$kind",
            if is_stateful {
                "statefulset"
            } else {
                "deployment"
            },
        ),
        ("$pods", &pods(&identity.target_name, is_stateful)),
    ];
    values.iter().fold(
        template.replace(NAMESPACE, &matchers),
        |query, (name, value)| query.replace(name, &escaped(value)),
    )
}

/// A regular expression for the names of a workload's pods. Prometheus anchors it, so `web` excludes `web-api`.
fn pods(workload: &str, is_stateful: bool) -> String {
    /// Kubernetes cuts a generated name to this length, and then appends five characters.
    const MAX_PREFIX: usize = 58;
    const MAX_HASH: usize = 10;
    let name = literal(workload);
    if is_stateful {
        return format!("{name}-[0-9]+");
    }
    // The hash of a pod template is no word, unlike the `worker` in the pod of a Job called `web-worker`.
    let whole = format!("{name}-([0-9a-f]{{5,10}}|[2-9b-df-hj-np-tv-xz]{{6,10}})-[a-z0-9]{{5}}");
    let prefix: String = workload.chars().chain(['-']).take(MAX_PREFIX).collect();
    match MAX_PREFIX - prefix.chars().count() {
        room @ ..=MAX_HASH => format!("{whole}|{}[a-z0-9]{{{}}}", literal(&prefix), room + 5),
        _ => whole,
    }
}

fn literal(text: &str) -> String {
    let mut pattern = String::new();
    for character in text.chars() {
        if character.is_ascii_punctuation() && character != '-' {
            pattern.push('\\');
        }
        pattern.push(character);
    }
    pattern
}

/// The inside of a string. It can neither end the string nor contain a placeholder.
pub(super) fn escaped(text: &str) -> String {
    let mut inside = String::new();
    for character in text.chars() {
        let _ = match character {
            '\\' => write!(inside, r"\\"),
            '"' | '\'' | '`' | '$' | '\0'..' ' => write!(inside, r"\x{:02x}", u32::from(character)),
            _ => write!(inside, "{character}"),
        };
    }
    inside
}
