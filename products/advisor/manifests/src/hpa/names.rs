//! Names that Kubernetes refuses.
//!
//! A policy may name its metrics more freely. Such a name is written as it is, since another one would be another
//! metric, and noted.
//!
//! Source: `IsValidPathSegmentName` and `IsDNS1123Subdomain` of `k8s.io/apimachinery`, and the validation of
//! `autoscaling`, which asks for them.

use super::manifest::{Manifest, MetricSource};
use crate::Note;

/// Notes every name of `manifest` with which `kubectl apply` would fail.
pub(super) fn check(manifest: &Manifest, notes: &mut Vec<Note>) {
    let identity = &manifest.identity;
    let mut refuse = |path: String, name: &str, rule: &str| {
        let words = format!("Kubernetes rejects the name `{name}`: {rule}");
        notes.push(Note::new(path, words));
    };
    if !is_subdomain(&identity.name) {
        refuse("metadata.name".into(), &identity.name, SUBDOMAIN);
    }
    if let Some(namespace) = &identity.namespace
        && (!is_subdomain(namespace) || namespace.contains('.') || namespace.len() > 63)
    {
        refuse("metadata.namespace".into(), namespace, LABEL);
    }
    if !is_segment(&identity.target_name) {
        refuse(
            "spec.scaleTargetRef.name".into(),
            &identity.target_name,
            SEGMENT,
        );
    }
    for (index, metric) in manifest.metrics.iter().enumerate() {
        let (section, metric) = match &metric.source {
            MetricSource::Pods { metric } => ("pods", metric),
            MetricSource::Object { metric, .. } => ("object", metric),
            MetricSource::External { metric } => ("external", metric),
            MetricSource::Resource { .. } | MetricSource::ContainerResource { .. } => continue,
        };
        if !is_segment(&metric.name) {
            let path = format!("spec.metrics[{index}].{section}.metric.name");
            refuse(path, &metric.name, SEGMENT);
        }
    }
}

const SUBDOMAIN: &str =
    "use at most 253 lowercase letters, digits, `-` and `.`, with a letter or digit at both ends";
const LABEL: &str =
    "use at most 63 lowercase letters, digits and `-`, with a letter or digit at both ends";
const SEGMENT: &str = "it must not be `.` or `..`, or contain `/` or `%`";

fn is_segment(name: &str) -> bool {
    !matches!(name, "" | "." | "..") && !name.contains(['/', '%'])
}

fn is_subdomain(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let is_label = |label: &str| {
        let bytes = label.as_bytes();
        let ends = [bytes.first(), bytes.last()];
        ends.iter()
            .all(|end| end.is_some_and(|&byte| is_plain(byte)))
            && bytes.iter().all(|&byte| is_plain(byte) || byte == b'-')
    };
    name.len() <= 253 && name.split('.').all(is_label)
}
