//! The settings as the fragment of a link. A link holds neither a recording nor the text of a manifest, which can
//! contain secrets.

use std::collections::BTreeSet;

use quorate_autoscale::Bounds;
use quorate_engine::link;
use serde_json::{Value, json};

use crate::settings::Settings;

const MAX_BYTES: usize = 1 << 20;

pub fn write(settings: &Settings) -> String {
    let json = serde_json::to_vec(settings).expect("settings are plain data");
    "w2.".to_owned() + &link::encode(&json, 6)
}

/// Returns `None` if the link is damaged or has an unknown version.
pub fn read(fragment: &str) -> Option<Settings> {
    let (version, packed) = fragment.split_once('.')?;
    let json = String::from_utf8(link::decode(packed, MAX_BYTES)?).ok()?;
    let json = match version {
        "w1" => upgrade(&serde_json::from_str(&json).ok()?)?.to_string(),
        "w2" => json,
        _ => return None,
    };
    // Earlier releases had another name for Knative's policy.
    let json = if json.contains(r#""name":"Knative""#) {
        json
    } else {
        json.replace(r#":"KPA""#, r#":"Knative""#)
    };
    let mut settings: Settings = serde_json::from_str(&json).ok()?;
    settings.repair();
    let names: BTreeSet<_> = settings.policies.iter().map(|it| &it.name).collect();
    (names.len() == settings.policies.len()).then_some(settings)
}

/// Converts the settings of a `w1` link. Its whole model counts as given, so that its scores stay the same.
fn upgrade(old: &Value) -> Option<Value> {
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
