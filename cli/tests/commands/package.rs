//! The npm package is tested against records of what this program prints, in `npm/consumers/autoscaling`. Here
//! the program is held against the same records, so that they cannot part.

use std::fs;
use std::path::Path;

use quorate::autoscale::Strategy;
use serde_json::Value;

use crate::common::{FLASH_DAY, json, quorate_with};

fn recorded(name: &str) -> String {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../npm/consumers/autoscaling/recorded"
    );
    fs::read_to_string(Path::new(folder).join(name)).unwrap()
}

#[test]
fn the_recorded_decisions_are_those_of_this_program() {
    let fleet = recorded("fleet.jsonl");
    for kind in Strategy::KINDS {
        let ran = quorate_with(&["decide", "--policy", kind], &fleet);
        assert_eq!(ran.stdout, recorded(&format!("{kind}.jsonl")), "{kind}");
    }
}

#[test]
fn the_recorded_figures_are_those_of_this_program() {
    let figures: Value = serde_json::from_str(&recorded("flash_day.json")).unwrap();
    let printed = json(&["scale", FLASH_DAY, "--json"]);
    for field in ["trace", "oracle", "policies"] {
        assert_eq!(printed[field], figures[field]);
    }
}
