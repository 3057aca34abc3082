//! Approximates the strategy `quorate` for an export, as a fixed CPU target.
//!
//! The strategy forecasts the load and keeps spare capacity, or *headroom*, above it. Other autoscalers have no
//! forecast, so only the headroom that is proportional to the load carries over. A note names each lost setting.

use quorate_autoscale::quorate::QuorateSettings;

use super::{MINUTE, Signal, Sketch, Source, proportional_down, proportional_up};
use crate::Note;

/// How far the load falls before nodes are removed, per mille. The strategy waits about as long if the load has a
/// little noise.
const SCALE_IN_MARGIN: i64 = 100;

pub(super) fn sketch(settings: &QuorateSettings) -> Sketch {
    let target = cpu_target(settings);
    let source = Source::Cpu;
    Sketch {
        signals: vec![Signal {
            up: Some(proportional_up(&source, target, 0)),
            down: Some(proportional_down(target, SCALE_IN_MARGIN)),
            target,
            source,
        }],
        up_pause: MINUTE,
        down_pause: settings.hold,
        notes: lost_settings(settings),
    }
}

/// The CPU utilization, per mille, at which a fleet has exactly its proportional headroom.
///
/// With a service level of 80% and a headroom of 25%, it is 80% / 1.25 = 64%.
fn cpu_target(settings: &QuorateSettings) -> i64 {
    // `cover` is a factor on all headroom, per mille.
    let headroom = u128::from(settings.relative_headroom) * u128::from(settings.cover) / 1_000;
    let target = u128::from(settings.slo_utilization) * 1_000 / (1_000 + headroom);
    // Exports write whole percentages, and a target of 0% is invalid.
    i64::try_from(target).unwrap_or(1_000).max(10)
}

/// The notes on the settings that a fixed target cannot express.
fn lost_settings(settings: &QuorateSettings) -> Vec<Note> {
    let always_lost = [
        (
            "start_up_micros",
            "the forecast has no equivalent: nodes are requested when needed, not a start-up \
             time earlier",
        ),
        (
            "error_headroom",
            "headroom does not follow the forecast error, so noisy load will miss the service \
             level more often",
        ),
        (
            "drain_time_micros",
            "queued work is not measured, and CPU utilization stops at 100%",
        ),
    ];
    let fixed_headroom = (settings.base_headroom > 0).then_some((
        "base_headroom",
        "fixed headroom has no equivalent; the target includes only relative_headroom times cover",
    ));
    (fixed_headroom.into_iter().chain(always_lost))
        .map(|(setting, text)| Note::new(format!("strategy.{setting}"), text))
        .collect()
}
