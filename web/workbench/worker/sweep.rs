//! Replays a grid of settings for one policy, and sends each score as soon as it is known.

use std::cell::Cell;

use quorate_sim::json;
use quorate_sim::replay::comparison::{Contender, Timeline};
use serde_json::Value;

use super::results::Results;
use super::{Slices, pause, send};
use crate::parameters::Parameter;
use crate::protocol::{Point, Reply};
use crate::settings::{Entry, Origin};

/// Runs for as long as `active` holds its `id`.
pub async fn run(
    results: &Results,
    name: &str,
    paths: &[String],
    id: u32,
    active: &Cell<Option<u32>>,
) {
    let trace = &results.recording.trace;
    let base = &results.run(name).entry;
    let grid = grid(base, paths);
    let tuned = format!("{}-tuned", name.trim_end_matches("-tuned"));
    let (total, mut slices) = (grid.len(), Slices::new());
    for (labels, policy) in grid {
        let entry = Entry {
            ignored: base.ignored.clone(),
            ..Entry::new(&tuned, &labels.join(", "), Origin::Sweep, &policy)
        };
        let contender = json::policy(entry.replayed()).ok().map(|policy| Contender {
            name: name.into(),
            policy,
        });
        let mut timeline = contender.and_then(|it| Timeline::new(trace, results.model, &it).ok());
        while timeline.as_mut().is_some_and(|it| it.advance(trace)) {
            if slices.is_over() {
                pause().await;
            }
            if active.get() != Some(id) {
                return;
            }
        }
        let point = timeline.map(|it| Point {
            entry,
            score: it.score(),
        });
        let point = point.map(Box::new);
        send(&Reply::Swept { id, total, point });
    }
}

/// The policy with every combination of values, and a label for each value.
fn grid(entry: &Entry, paths: &[String]) -> Vec<(Vec<String>, Value)> {
    let mut parameters = Parameter::all(&entry.original);
    parameters.retain(|it| paths.contains(&it.path));
    let counts = if parameters.len() == 1 {
        [21, 0]
    } else {
        [11, 6]
    };
    let mut grid = vec![(Vec::new(), entry.policy.clone())];
    for (parameter, count) in parameters.iter().zip(counts) {
        for combination in std::mem::take(&mut grid) {
            for value in parameter.scale.values(count) {
                let (mut labels, mut policy) = combination.clone();
                parameter.set(&mut policy, value);
                labels.push(parameter.describe(&policy));
                grid.push((labels, policy));
            }
        }
    }
    grid
}
