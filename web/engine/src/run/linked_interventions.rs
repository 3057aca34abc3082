//! The interventions of a run as part of a link: `95500000.load.640,99000000.prune.0`, with times in microseconds.

use quorate::{Micros, NodeId};
use quorate_sim::intervention::{Intervention, Timed};

/// Returns `None` if there are no interventions.
pub(super) fn write(interventions: &[Timed]) -> Option<String> {
    let one = |&(Micros(at), intervention): &Timed| {
        let (name, number) = match intervention {
            Intervention::SetLoad(rate) => ("load", u64::from(rate)),
            Intervention::Spike(rate) => ("spike", u64::from(rate)),
            Intervention::PruneAll => ("prune", 0),
            Intervention::Write(node) => ("write", node.0),
            other => unreachable!("links have no name for {other:?}"),
        };
        format!("{at}.{name}.{number}")
    };
    let all: Vec<_> = interventions.iter().map(one).collect();
    (!all.is_empty()).then(|| all.join(","))
}

/// Returns `None` if any part is damaged, because the rest would be another run.
pub(super) fn read(text: &str) -> Option<Vec<Timed>> {
    let one = |part: &str| {
        let (at, rest) = part.split_once('.')?;
        let intervention = match rest.split_once('.')? {
            ("load", rate) => Intervention::SetLoad(rate.parse().ok()?),
            ("spike", rate) => Intervention::Spike(rate.parse().ok()?),
            ("prune", "0") => Intervention::PruneAll,
            ("write", node) => Intervention::Write(NodeId(node.parse().ok()?)),
            _ => return None,
        };
        Some((Micros(at.parse().ok()?), intervention))
    };
    text.split(',').map(one).collect()
}
