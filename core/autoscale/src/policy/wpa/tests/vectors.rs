//! The rows of `vectors.json` (sources and licence inside the file).

use crate::Micros;
use crate::policy::vectors::{Row, rows};
use crate::policy::wpa::limits::Limits;
use crate::policy::wpa::patience::Status;
use crate::policy::wpa::watermark::Usage;
use crate::policy::wpa::{Patience, Permission, Watermarks};

const VECTORS: &str = include_str!("vectors.json");

/// Percent, of which a half is the only fraction, in thousandths.
fn factor(row: &Row, key: &str) -> i64 {
    let percent: serde_json::Number = row.read(key);
    percent.as_i64().map_or(500, |percent| percent * 1_000)
}

#[test]
fn every_proposal() {
    for row in rows(VECTORS, "proposals") {
        let marks: Watermarks = row.read("marks");
        marks.validate().unwrap();
        let proposal = marks.propose(&Usage {
            sum: row.read("sum"),
            ready: row.read("ready"),
            current: row.read("current"),
            min: 1,
            max: 20,
        });
        row.states("position", &proposal.position);
        row.states("replicas", &proposal.replicas);
    }
}

#[test]
fn every_rate_limit() {
    for row in rows(VECTORS, "rate_limits") {
        let limits = Limits {
            min: 0,
            max: 0,
            scale_up_factor: factor(&row, "factor_pct"),
            scale_down_factor: factor(&row, "factor_pct"),
        };
        row.states("up", &limits.scale_up_limit(row.read("current")));
        row.states("down", &limits.scale_down_limit(row.read("current")));
    }
}

#[test]
fn every_normalization() {
    for row in rows(VECTORS, "normalizations") {
        let limits = Limits {
            min: row.read("min"),
            max: row.read("max"),
            scale_up_factor: factor(&row, "up_pct"),
            scale_down_factor: factor(&row, "down_pct"),
        };
        let (desired, ready) = (row.read("desired"), row.read("ready"));
        let normalized = limits.normalize(row.read("current"), desired, ready);
        row.states("replicas", &normalized.replicas);
        row.states("reason", &normalized.reason.to_string());
    }
}

#[test]
fn every_permission() {
    let now = Micros::from_secs(10_000);
    for row in rows(VECTORS, "permissions") {
        let ago = |key| {
            let seconds: Option<u64> = row.read(key);
            seconds.map(|seconds| now - Micros::from_secs(seconds))
        };
        let windows: [u64; 4] = row.read("windows");
        let [up, down, up_delay, down_delay] = windows.map(Micros::from_secs);
        let patience = Patience {
            upscale_forbidden_window: up,
            downscale_forbidden_window: down,
            upscale_delay: up_delay,
            downscale_delay: down_delay,
        };
        let status = Status {
            last_scale: ago("last_s"),
            above_since: ago("above_s"),
            below_since: ago("below_s"),
        };
        let change = (row.read("current"), row.read("desired"));
        let permission = patience.permission(&status, change, row.read("regime"), now);
        row.states("granted", &(permission == Permission::Granted));
    }
}
