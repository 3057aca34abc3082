//! The report on the rare situations that a campaign reached, and those it never reached.

use quorate_sim::Situation;
use quorate_sim::fuzz::{Coverage, Reached};
use serde_json::{Value, json};

/// Prints one line for each situation. `done` is the number of seeds that the campaign has run.
pub(super) fn print(coverage: &Coverage, done: u64) {
    let counted = coverage.runs();
    if counted < done {
        println!("note       situations were counted in only {counted} of the {done} runs");
    }
    for situation in Situation::ALL {
        if let Some(Reached { runs, seed, .. }) = coverage.reached(*situation) {
            let description = situation.description();
            println!("reached    {description}: {runs} of {counted} runs, first with seed {seed}");
        }
    }
    for situation in never(coverage) {
        println!("never      {}", situation.description());
    }
}

/// The same report as JSON.
pub(super) fn to_json(coverage: &Coverage) -> Value {
    let reached = Situation::ALL.iter().filter_map(|situation| {
        let reached = coverage.reached(*situation)?;
        Some((situation.name(), json!(reached)))
    });
    json!({
        "runs": coverage.runs(),
        "reached": reached.collect::<Value>(),
        "never": never(coverage).map(Situation::name).collect::<Value>(),
    })
}

fn never(coverage: &Coverage) -> impl Iterator<Item = Situation> {
    let all = Situation::ALL.iter().copied();
    all.filter(|situation| coverage.reached(*situation).is_none())
}
