//! The part of the Quorate policy that a fixed utilization can stand for.

use quorate_autoscale::quorate::QuorateSettings;

use super::{MINUTE, Signal, Sketch, Source, proportional_down, proportional_up};
use crate::Note;

/// The width of the strategy's band on load with a little noise, per mille.
const BAND_WIDTH: i64 = 100;

pub(super) fn sketch(settings: &QuorateSettings) -> Sketch {
    let target = utilization(settings);
    let source = Source::Cpu;
    let lost = [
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
    let fixed = (settings.base_headroom > 0).then_some((
        "base_headroom",
        "fixed headroom has no equivalent; the target includes only relative_headroom times cover",
    ));
    let notes = (fixed.into_iter().chain(lost))
        .map(|(setting, words)| Note::new(format!("strategy.{setting}"), words))
        .collect();
    Sketch {
        signals: vec![Signal {
            up: Some(proportional_up(&source, target, 0)),
            down: Some(proportional_down(target, BAND_WIDTH)),
            target,
            source,
        }],
        up_pause: MINUTE,
        down_pause: settings.hold,
        notes,
    }
}

/// The utilization, per mille, at which the least headroom is just there.
fn utilization(settings: &QuorateSettings) -> i64 {
    let headroom = u128::from(settings.relative_headroom) * u128::from(settings.cover) / 1_000;
    let utilization = u128::from(settings.slo_utilization) * 1_000 / (1_000 + headroom);
    i64::try_from(utilization).unwrap_or(1_000).max(10)
}
