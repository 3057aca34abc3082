//! The one value that determines the page, and its form as the fragment of a link. A link holds the names and hashes
//! of files, but neither a recording nor the text of a manifest, which can contain secrets.

use std::collections::BTreeSet;

use quorate_autoscale::Bounds;
use quorate_engine::shared::link;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::protocol::{Format, Range};
use crate::settings::Settings;
use crate::source::{FileId, Source};

const MAX_BYTES: usize = 1 << 20;

#[derive(Default, PartialEq, Serialize, Deserialize)]
pub struct Saved {
    pub settings: Settings,
    pub view: View,
}

/// The choices that change no figure.
#[derive(Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct View {
    /// Empty for the whole recording.
    pub range: Range,
    pub tick: Option<usize>,
    pub draws_all: bool,
    pub format: Format,
    pub exports_without_advice: bool,
}

pub fn write(saved: &Saved) -> String {
    let json = serde_json::to_vec(saved).expect("settings are plain data");
    "w3.".to_owned() + &link::encode(&json, 6)
}

/// Returns `None` if the link is damaged or has an unknown version.
pub fn read(fragment: &str) -> Option<Saved> {
    let (version, packed) = fragment.split_once('.')?;
    let json = String::from_utf8(link::decode(packed, MAX_BYTES)?).ok()?;
    let json = match version {
        "w1" => from_w2(from_w1(&serde_json::from_str(&json).ok()?)?.to_string())?,
        "w2" => from_w2(json)?,
        "w3" => json,
        _ => return None,
    };
    let mut saved: Saved = serde_json::from_str(&json).ok()?;
    saved.settings.repair();
    let policies = &saved.settings.policies;
    let names: BTreeSet<_> = policies.iter().map(|entry| &entry.name).collect();
    (names.len() == policies.len()).then_some(saved)
}

/// Converts the settings of a `w2` link, which names its files without a hash.
fn from_w2(mut json: String) -> Option<String> {
    // Earlier releases had another name for Knative's policy.
    if !json.contains(r#""name":"Knative""#) {
        json = json.replace(r#":"KPA""#, r#":"Knative""#);
    }
    let mut settings: Value = serde_json::from_str(&json).ok()?;
    let unhashed = |name: &str| FileId {
        name: name.into(),
        hash: None,
    };
    if let Some(name) = settings["recording"]["File"].as_str() {
        settings["recording"] = json!(Source::of(vec![unhashed(name)]));
    }
    for entry in settings.get_mut("policies")?.as_array_mut()? {
        if let Some(argument) = entry["origin"]["File"].as_str() {
            let name = argument.rsplit_once('#').map_or(argument, |(name, _)| name);
            entry["file"] = json!(unhashed(name));
        }
    }
    Some(json!({"settings": settings, "view": {}}).to_string())
}

/// Converts the settings of a `w1` link. Its whole model counts as given, so that its scores stay the same.
fn from_w1(old: &Value) -> Option<Value> {
    let (model, mut policies) = (&old["model"], old["policies"].as_array()?.clone());
    let bounds = &model["bounds"];
    // In either case, a study would give the built-in policies another maximum.
    let keeps_maximum = bounds["max_nodes"].as_u64()? > Bounds::default().max_nodes().into()
        || policies.iter().any(|it| it["origin"].is_object());
    let mut mappings = Vec::new();
    for entry in &mut policies {
        // A metric that is always zero asks for no replicas, like one that is left out.
        for metric in entry["ignored"].as_array()? {
            mappings.push(format!("{}=0", metric.as_str()?));
        }
        entry["stem"] = entry["name"].clone();
        entry["keeps_maximum"] = (keeps_maximum && entry["origin"] == "BuiltIn").into();
        entry["mappings"] = json!([]);
    }
    Some(json!({
        "recording": old["recording"],
        "inputs": {
            "capacity": {"peak_nodes": model["peak_nodes"]},
            "mappings": mappings,
            "slo_utilization": model["slo_utilization"],
            "start_up_micros": model["start_up_micros"],
            "min_nodes": bounds["min_nodes"],
            "max_nodes": bounds["max_nodes"],
            "timing": model["timing"],
        },
        "price": old["price"],
        "policies": policies,
        "own": old["baseline"],
        "selected": old["candidate"],
    }))
}
