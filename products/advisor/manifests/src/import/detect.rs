//! Detects the kind of a file, and explains what to do with the kinds that cannot be imported.

use crate::yaml;
use crate::{CloudError, CloudFault, Place, YamlFault};

/// Top-level fields that identify a manifest.
const MANIFEST_FIELDS: [&str; 5] = [
    "apiVersion",
    "AutoScalingGroup",
    "AWSTemplateFormatVersion",
    "Resources",
    "Job",
];
/// The top-level fields of a policy file.
const POLICY_FIELDS: [&str; 3] = ["strategy", "guards", "evaluation_interval_micros"];

const OPENSHIFT: &str = "this is an OpenShift template; render it with \
    `oc process --local -f FILE -o yaml > rendered.yaml`, and use that file";

/// Formats without a reader: a text that identifies one, its name, and the closest strategy.
const UNSUPPORTED: [(&str, &str, &str); 4] = [
    ("resource \"", "a Terraform configuration", "step_scaling"),
    (
        "Microsoft.Insights/autoscale",
        "an Azure autoscale setting",
        "step_scaling",
    ),
    (
        "\"TaskGroups\"",
        "a Nomad job in JSON instead of HCL",
        "nomad",
    ),
    ("ScaledJob", "a KEDA ScaledJob", "hpa"),
];

/// Returns whether the text looks like a policy file or a manifest, as opposed to a load trace.
///
/// Only the first mebibyte is examined.
pub(crate) fn is_policy(text: &str) -> bool {
    let end = (0..=text.len().min(1 << 20)).rfind(|&end| text.is_char_boundary(end));
    let text = text[..end.unwrap_or(0)].trim_start();
    let Some(body) = json_body(text) else {
        let starts_manifest = |line: &str| {
            line.split_once(':')
                .is_some_and(|(name, _)| MANIFEST_FIELDS.contains(&name.trim_start()))
        };
        return is_hcl(text) || text.lines().any(starts_manifest);
    };
    let mut fields = MANIFEST_FIELDS.iter().chain(&POLICY_FIELDS);
    if let Ok([object, ..]) = yaml::documents(text).as_deref() {
        return fields.any(|name| object.field(name).is_some());
    }
    // A malformed policy should get its own error. A log has one object on each line.
    let is_log = body.contains("\n{");
    !is_log && fields.any(|name| body.split('"').nth(1) == Some(name))
}

/// Returns whether a text that configures an autoscaler is a manifest, as opposed to a Quorate policy file.
pub fn is_manifest(text: &str) -> bool {
    json_body(text.trim_start()).is_none_or(|body| {
        MANIFEST_FIELDS
            .iter()
            .any(|name| body.contains(&format!("\"{name}\"")))
    })
}

/// The text after the opening brace of a JSON object. In a policy, a comment or a code fence may come first.
fn json_body(text: &str) -> Option<&str> {
    let start = if text.contains("\"strategy\"") {
        after_comments(text)
    } else {
        text
    };
    start
        .strip_prefix('{')
        .filter(|body| !body.starts_with('{'))
}

fn after_comments(mut text: &str) -> &str {
    let marks = [("//", "\n"), ("#", "\n"), ("```", "\n"), ("/*", "*/")];
    while let Some((_, rest)) = marks
        .iter()
        .find_map(|(start, end)| text.strip_prefix(start)?.split_once(end))
    {
        text = rest.trim_start();
    }
    text
}

/// Whether an unindented line opens a block of Nomad or Terraform.
pub(super) fn is_hcl(text: &str) -> bool {
    text.trim_start().lines().any(|line| {
        line.split_once(' ').is_some_and(|(block, rest)| {
            matches!(block, "job" | "group" | "scaling" | "resource") && rest.contains('{')
        })
    })
}

/// Whether a document has the kind `Template`, and lists its resources under `objects`.
fn is_openshift_template(text: &str) -> bool {
    let Ok(documents) = yaml::documents(text) else {
        return text.contains("template.openshift.io");
    };
    documents
        .iter()
        .any(|it| it.text_at(&["kind"]) == Some("Template") && it.field("objects").is_some())
}

/// The error for a well-formed file without a supported autoscaler.
pub(super) fn no_autoscaler(text: &str) -> CloudError {
    let message = if is_openshift_template(text) {
        OPENSHIFT.to_owned()
    } else if let Some((_, name, kind)) = UNSUPPORTED.iter().find(|(mark, ..)| text.contains(mark))
    {
        format!(
            "this is {name}, which cannot be imported; write its settings in a policy file that starts from \
             {{\"strategy\": {{\"kind\": \"{kind}\"}}, \"guards\": {{\"bounds\": {{\"min_nodes\": 1, \"max_nodes\": 10}}}}}}"
        )
    } else if !is_manifest(text) && text.contains("\"strategy\"") {
        "this is a Quorate policy file, which needs no import; use it as it is".to_owned()
    } else if text.contains("config-autoscaler") {
        "this is Knative's ConfigMap of defaults; add a Knative Service to the file".to_owned()
    } else if text.contains("autoscaling:") && !text.contains("apiVersion") {
        "these look like Helm values; render them with `helm template CHART -f FILE > rendered.yaml`".to_owned()
    } else if text.contains("::ScalingPolicy") {
        "this CloudFormation template lacks the group that its policies scale; add the \
         AutoScalingGroup or ScalableTarget, and refer to it with Ref"
            .to_owned()
    } else {
        "the file contains no HorizontalPodAutoscaler, KEDA ScaledObject, Knative Service, WatermarkPodAutoscaler, \
         Nomad scaling block or AWS scaling policy".to_owned()
    };
    CloudError::saying(Place::START, &message)
}

/// Replaces an error that an unrendered template caused with advice on rendering it.
pub(super) fn blame_template(text: &str, error: CloudError) -> CloudError {
    let (opening, message) = if is_hcl(text) {
        (
            "[[",
            "this is a Nomad Pack or Levant template; render it first, as with `nomad-pack render`",
        )
    } else if is_openshift_template(text) {
        ("${{", OPENSHIFT)
    } else {
        (
            "{{",
            "this is a Helm template; render it with `helm template CHART > rendered.yaml`, and use that file",
        )
    };
    let is_syntax = matches!(
        error.fault,
        CloudFault::Yaml(YamlFault::Syntax(_) | YamlFault::NameNotText)
    );
    let is_chart = is_syntax && text.contains(".Values");
    let place = text.lines().zip(1..).find_map(|(content, line)| {
        let (before, after) = content.split_once(opening)?;
        // `{{resolve:…}}` is a dynamic reference of CloudFormation.
        let is_cause = (is_chart || line == error.place.line) && !after.starts_with("resolve:");
        is_cause.then(|| Place {
            line,
            column: before.chars().count() + 1,
        })
    });
    place.map_or(error, |place| CloudError::saying(place, &message))
}
