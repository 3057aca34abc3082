//! The sentences that say what to change, and what that gains.

use std::fmt::Write as _;

use quorate_manifests::edit::Role;

use super::Outcome;
use super::dials::Dials;
use super::verdict::{minutes, percent_less};

/// Such as `Raise the CPU target of shop/web from 50% to 58%.`
pub(super) fn instruction(title: &str, dials: &Dials, values: &[u64]) -> String {
    let count = dials.changed(values).count();
    let mut text = String::new();
    for (index, (dial, value)) in dials.changed(values).enumerate() {
        let verb = if value > dial.value_milli {
            "Raise"
        } else {
            "Lower"
        };
        let noun = dial.noun();
        let _ = match index {
            0 => write!(text, "{verb} the {noun} of {title}"),
            _ if index + 1 == count => write!(text, ", and {} its {noun}", verb.to_lowercase()),
            _ => write!(text, ", {} its {noun}", verb.to_lowercase()),
        };
        let _ = write!(
            text,
            " from {} to {}",
            dial.show(dial.value_milli),
            dial.show(value)
        );
        if matches!(dial.role, Role::Minimum | Role::Maximum) {
            text.push_str(if value == 1_000 {
                " replica"
            } else {
                " replicas"
            });
        }
    }
    text + "."
}

/// Such as `CPU target 50% → 58%, minimum 6 → 2`.
pub(super) fn summary(dials: &Dials, values: &[u64]) -> String {
    dials
        .changed(values)
        .map(|(dial, value)| {
            format!(
                "{} {} → {}",
                dial.noun(),
                dial.show(dial.value_milli),
                dial.show(value)
            )
        })
        .collect::<Vec<_>>()
        .join(", ")
}

pub(super) fn saving(new: Outcome, old: Outcome) -> String {
    let percent = percent_less(new.billed_node_hours, old.billed_node_hours);
    format!(
        "That saves {percent} of its replica-hours, but is untested. Watch latency, and run this again after the next peak."
    )
}

pub(super) fn relief(new: Outcome, old: Outcome) -> String {
    let price = match percent_more(new, old) {
        Some(percent) => format!("and costs {percent:.0}% more"),
        None => "at no more cost".to_owned(),
    };
    let [from, to] = [old, new].map(|it| minutes(it.under_provisioned_min));
    format!("That cuts the overload in the replay from {from} to {to}, {price}.")
}

fn percent_more(new: Outcome, old: Outcome) -> Option<f64> {
    let percent = (new.billed_node_hours / old.billed_node_hours - 1.0) * 100.0;
    (percent > 0.0).then_some(percent.max(1.0))
}
