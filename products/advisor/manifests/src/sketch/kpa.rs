//! The part of Knative's autoscaler that looks at an average.

use quorate_autoscale::kpa::KpaSettings;

use super::{MINUTE, Signal, Sketch, Source, proportional_down, proportional_up};
use crate::Note;

pub(super) fn sketch(settings: &KpaSettings) -> Sketch {
    let mut notes = Vec::new();
    let source = match Source::of(&settings.signal, "strategy.signal", &mut notes) {
        // The target is that of one node, whatever measures it.
        Source::Fleet(name) => Source::PerNode(name),
        other => other,
    };
    let lost = [
        (
            "panic_window_percentage",
            "panic mode has no equivalent: bursts are detected a minute later",
        ),
        (
            "max_scale_up_rate",
            "rate limits have no equivalent; only the step sizes limit scaling",
        ),
        (
            "target_burst_capacity",
            "request buffering has no equivalent",
        ),
        ("scale_to_zero", "the export does not scale to zero"),
    ];
    notes.extend(lost.map(|(setting, words)| Note::new(format!("strategy.{setting}"), words)));
    let share = i128::from(settings.capacity_per_node) * i128::from(settings.target_percentage);
    let target = i64::try_from(share / 100).unwrap_or(i64::MAX).max(1);
    Sketch {
        signals: vec![Signal {
            up: Some(proportional_up(&source, target, 0)),
            down: Some(proportional_down(target, 0)),
            target,
            source,
        }],
        up_pause: MINUTE,
        down_pause: settings.stable_window.max(settings.scale_down_delay),
        notes,
    }
}
