//! Autoscaling policies as files of other systems, and back, for JavaScript.

use js_sys::Array;
use quorate_base::Micros;
use quorate_manifests::hpa::{
    self, Identity, MetricIdentifier, MetricSource, NodeSize, ObjectReference,
};
use quorate_manifests::{CloudFault, Exported, Note, Quantity, ec2, vmss};
use quorate_wasm::policy::optional_setting;
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::plain;

/// The types of the data are written by hand and travel with the package.
#[wasm_bindgen(typescript_custom_section)]
const IMPORTED_TYPES: &str = r#"
import type { Policy, StrategyName } from "./autoscaling/autoscale/autoscale-types.js";
import type {
  Manifest, ManifestOptions, ReadOptions, WrittenManifest,
} from "./autoscaling/manifests/manifest-types.js";
"#;

/// The fields of an options object that say how large a node is.
const SIZE: [&str; 2] = ["node_cpu", "node_memory"];

/// A policy of another system.
#[derive(Serialize)]
struct Manifest<'a> {
    policy: &'a quorate_autoscale::Policy,
    name: &'a str,
    namespace: Option<&'a str>,
    target: Target<'a>,
    sources: Vec<Option<Source<'a>>>,
    notes: &'a [Note],
}

/// Where a metric comes from, if the policy does not say it.
#[derive(Serialize)]
struct Source<'a> {
    metric: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    container: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    object: Option<Target<'a>>,
}

/// An object of Kubernetes: what is scaled, or what a metric belongs to.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Target<'a> {
    api_version: Option<&'a str>,
    kind: &'a str,
    name: &'a str,
}

#[derive(Serialize)]
struct Written {
    text: String,
    notes: Vec<Note>,
}

/// Reads an autoscaler of Kubernetes, KEDA, Knative, Datadog, Nomad or AWS as a policy. Settings without an
/// equivalent are in `notes`.
#[wasm_bindgen(js_name = readManifest, unchecked_return_type = "Manifest")]
pub fn read_manifest(
    #[wasm_bindgen(unchecked_param_type = "string")] text: &JsValue,
    #[wasm_bindgen(unchecked_optional_param_type = "ReadOptions")] options: &JsValue,
) -> Result<JsValue, QuorateError> {
    let text = argument::text(text, "text")?;
    let (size, name) = if options.is_undefined() {
        (NodeSize::default(), None)
    } else {
        let fields = Fields::of(options, "options", &[SIZE[0], SIZE[1], "name"])?;
        let name = optional_text(&fields.get("name")?, "options.name")?;
        (node_size(&fields)?, name)
    };
    let found = quorate_manifests::read(&text, name.as_deref(), size).map_err(|error| {
        let place = error.place;
        let what = match error.fault {
            CloudFault::SeveralAutoscalers(_) => {
                let names = quorate_manifests::names(&text)
                    .unwrap_or_default()
                    .join(", ");
                format!("{error}; set `name` to one of {names}")
            }
            _ => error.to_string(),
        };
        QuorateError::new(Code::BadManifest, what).at(place.line, place.column)
    })?;
    let identity = &found.identity;
    plain(&Manifest {
        policy: &found.policy,
        name: &identity.name,
        namespace: identity.namespace.as_deref(),
        target: Target {
            api_version: identity.target_api_version.as_deref(),
            kind: &identity.target_kind,
            name: &identity.target_name,
        },
        sources: found.sources.iter().map(source).collect(),
        notes: &found.notes,
    })
}

fn source(source: &MetricSource) -> Option<Source<'_>> {
    match source {
        MetricSource::ContainerResource { name, container } => Some(Source {
            metric: name,
            container: Some(container),
            object: None,
        }),
        MetricSource::Object { object, metric } => Some(Source {
            metric: &metric.name,
            container: None,
            object: Some(Target {
                api_version: object.api_version.as_deref(),
                kind: &object.kind,
                name: &object.name,
            }),
        }),
        _ => None,
    }
}

/// Writes a policy as a file of another system. What of it has no equivalent there is in `notes`.
#[wasm_bindgen(js_name = writeManifest, unchecked_return_type = "WrittenManifest")]
pub fn write_manifest(
    #[wasm_bindgen(unchecked_param_type = "Policy | StrategyName")] policy: &JsValue,
    #[wasm_bindgen(unchecked_param_type = "ManifestOptions")] options: &JsValue,
) -> Result<JsValue, QuorateError> {
    let policy = quorate_wasm::policy::policy(policy, "policy")?;
    let known = [
        "to",
        "name",
        "namespace",
        "target",
        "sources",
        "start_up_micros",
        SIZE[0],
        SIZE[1],
    ];
    let fields = Fields::of(options, "options", &known)?;
    let system = argument::text(&fields.get("to")?, "options.to")?;
    let name = argument::text(&fields.get("name")?, "options.name")?;
    let start_up = optional_setting(&fields.get("start_up_micros")?, "options.start_up_micros")?;
    let start_up = start_up.map_or(Micros::from_secs(120), Micros);
    let Exported { text, notes } = match system.as_str() {
        "hpa" => {
            let sources = sources(&fields.get("sources")?)?;
            hpa::export_back(
                &policy,
                identity(name, &fields)?,
                &sources,
                node_size(&fields)?,
            )
        }
        "ec2" => ec2::export(&policy, &name, start_up),
        "vmss" => vmss::export(&policy, policy.strategy().kind(), &name),
        _ => {
            let found = argument::shown(&system.into());
            let what = format!("options.to must be \"hpa\", \"ec2\" or \"vmss\", not {found}");
            return Err(QuorateError::bad_argument(what));
        }
    };
    plain(&Written { text, notes })
}

/// What the autoscaler of Kubernetes is called, and what it scales: the Deployment of its name, unless
/// `target` says something else.
fn identity(name: String, fields: &Fields<'_>) -> Result<Identity, QuorateError> {
    let mut identity = Identity {
        namespace: optional_text(&fields.get("namespace")?, "options.namespace")?,
        ..Identity::deployment(name)
    };
    let target = fields.get("target")?;
    if !target.is_undefined() {
        let target = object(&target, "options.target")?;
        identity.target_api_version = target.api_version;
        identity.target_kind = target.kind;
        identity.target_name = target.name;
    }
    Ok(identity)
}

fn object(value: &JsValue, name: &'static str) -> Result<ObjectReference, QuorateError> {
    let fields = Fields::of(value, name, &["apiVersion", "kind", "name"])?;
    let path = |field: &str| format!("{name}.{field}");
    Ok(ObjectReference {
        api_version: optional_text(&fields.get("apiVersion")?, &path("apiVersion"))?,
        kind: argument::text(&fields.get("kind")?, &path("kind"))?,
        name: argument::text(&fields.get("name")?, &path("name"))?,
    })
}

/// Where the metrics come from, one entry a metric, as `readManifest` returned them.
fn sources(value: &JsValue) -> Result<Vec<MetricSource>, QuorateError> {
    if value.is_undefined() {
        return Ok(Vec::new());
    }
    if !Array::is_array(value) {
        let what = "options.sources must be the array that `readManifest` returned";
        return Err(QuorateError::bad_argument(what.to_owned()));
    }
    let read = |value: JsValue| {
        // Says nothing, as `null` does.
        let mut source = MetricSource::Resource {
            name: String::new(),
        };
        if value.is_null() || value.is_undefined() {
            return Ok(source);
        }
        let name = "options.sources[]";
        let fields = Fields::of(&value, name, &["metric", "container", "object"])?;
        let metric = argument::text(&fields.get("metric")?, "options.sources[].metric")?;
        let container = fields.get("container")?;
        let described = fields.get("object")?;
        if !described.is_undefined() {
            source = MetricSource::Object {
                object: object(&described, "options.sources[].object")?,
                metric: MetricIdentifier { name: metric },
            };
        } else if !container.is_undefined() {
            source = MetricSource::ContainerResource {
                name: metric,
                container: argument::text(&container, "options.sources[].container")?,
            };
        }
        Ok(source)
    };
    Array::from(value).iter().map(read).collect()
}

fn optional_text(value: &JsValue, name: &str) -> Result<Option<String>, QuorateError> {
    let is_there = !value.is_undefined() && !value.is_null();
    is_there.then(|| argument::text(value, name)).transpose()
}

/// How large a node is: one core and one gibibyte if nothing is said.
fn node_size(fields: &Fields<'_>) -> Result<NodeSize, QuorateError> {
    let quantity = |name: &'static str, usual: Quantity| {
        let value = fields.get(name)?;
        if value.is_undefined() {
            return Ok(usual);
        }
        let text = argument::text(&value, name)?;
        match text.parse::<Quantity>() {
            Ok(quantity) if quantity.milli > 0 => Ok(quantity),
            Ok(_) => Err(QuorateError::bad_argument(format!(
                "{name} must be greater than zero, not {text}"
            ))),
            Err(error) => Err(QuorateError::bad_argument(format!(
                "{name}: {text} {error}"
            ))),
        }
    };
    let usual = NodeSize::default();
    Ok(NodeSize {
        cpu: quantity(SIZE[0], usual.cpu)?,
        memory: quantity(SIZE[1], usual.memory)?,
    })
}
