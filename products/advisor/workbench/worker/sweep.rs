//! Replays a grid of settings for one policy, and sends each score as soon as it is known.

use std::cell::Cell;

use quorate_advisor::comparison::{Contender, Timeline};
use quorate_json as json;
use serde_json::Value;

use super::results::Results;
use super::{Slices, pause, send};
use crate::parameters::Parameter;
use crate::protocol::{Point, Reply};

/// Runs for as long as `active` holds its `id`.
pub async fn run(
    results: &Results,
    name: &str,
    paths: &[String],
    id: u32,
    active: &Cell<Option<u32>>,
) {
    let (trace, study) = (results.recording.trace(), &results.setup.study);
    let (Some(run), Ok(recording)) = (results.run(name), study.recording(trace)) else {
        return;
    };
    let policy = serde_json::to_value(&run.contender.policy).expect("a policy has a JSON form");
    let grid = grid(&run.entry.original, policy, paths);
    let (total, mut slices) = (grid.len(), Slices::new());
    for (labels, policy) in grid {
        let entry = run.entry.tuned(&labels.join(", "), &policy);
        // The name selects the policy's metrics.
        let contender = json::policy(policy).ok().map(|policy| Contender {
            name: name.into(),
            policy,
        });
        let mut timeline =
            contender.and_then(|it| Timeline::of(&recording, study.model(), &it).ok());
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
            spot: it.score().into(),
        });
        let point = point.map(Box::new);
        send(&Reply::Swept { id, total, point });
    }
}

/// The policy with every combination of values, and a label for each value.
fn grid(original: &Value, policy: Value, paths: &[String]) -> Vec<(Vec<String>, Value)> {
    let mut parameters = Parameter::all(original);
    parameters.retain(|it| paths.contains(&it.path));
    let counts = if parameters.len() == 1 {
        [21, 0]
    } else {
        [11, 6]
    };
    let mut grid = vec![(Vec::new(), policy)];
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
