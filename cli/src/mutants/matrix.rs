//! The kill matrix, in words and as JSON.

use std::fmt::Write as _;

use quorate_sim::mutation::{Case, Search};
use quorate_sim::observer::Invariant;
use serde_json::{Value, json};

use super::searches::{FalseAlarm, Found};

/// The matrix: a row per mutant, a column per invariant that noticed any of them.
pub(super) fn to_text(found: &Found) -> String {
    let rows = &found.rows;
    let mut columns: Vec<Invariant> = rows
        .iter()
        .flat_map(|(case, search)| {
            let noticed = search.noticed.iter().map(|(invariant, _)| *invariant);
            noticed.chain([case.owner])
        })
        .collect();
    columns.sort_unstable();
    columns.dedup();
    let mut text = String::from(
        "K: killed by the expected invariant; +: also detected; -: missed by the expected invariant.\n\n",
    );
    for (number, invariant) in (1..).zip(&columns) {
        let _ = writeln!(text, "{number:>4}  {invariant}");
    }
    let _ = write!(text, "\n{:<33}", "mutant");
    for number in 1..=columns.len() {
        let _ = write!(text, "{number:>3}");
    }
    text += "  seeds  simulated  generator\n";
    for (case, search) in rows {
        let _ = write!(text, "{:<33}", case.mutant.name());
        for invariant in &columns {
            let _ = write!(text, "{:>3}", mark(case, search, *invariant));
        }
        let _ = writeln!(
            text,
            "{:>7}{:>9} s  {}",
            search.seeds,
            search.simulated.as_secs(),
            case.generator.name
        );
    }
    let killed = rows
        .iter()
        .filter(|(_, search)| search.kill.is_some())
        .count();
    let _ = writeln!(text, "\n{killed} of {} mutants killed", rows.len());
    for (row, search) in rows {
        if search.kill.is_none() {
            let _ = writeln!(text, "survived: {}: {}", row.mutant, row.bug);
        }
    }
    for FalseAlarm {
        generator,
        seed,
        words,
    } in &found.alarms
    {
        let _ = writeln!(
            text,
            "false alarm without a mutant, generator {generator}, seed {seed}: {words}"
        );
    }
    text
}

fn mark(case: &Case, search: &Search, invariant: Invariant) -> &'static str {
    let is_own = invariant == case.owner;
    let noticed = search.noticed.iter().any(|(name, _)| *name == invariant);
    match (is_own, noticed) {
        (true, true) => "K",
        (true, false) => "-",
        (false, true) => "+",
        (false, false) => "·",
    }
}

/// The same as an object.
pub(super) fn to_json(found: &Found) -> Value {
    let rows = &found.rows;
    let row = |(case, search): &(Case, Search)| {
        let noticed: Vec<Value> = search
            .noticed
            .iter()
            .map(|(invariant, seed)| json!({"invariant": invariant.name(), "seed": seed}))
            .collect();
        json!({
            "mutant": case.mutant.name(),
            "bug": case.bug,
            "owner": case.owner.name(),
            "scene": case.generator.name,
            "killed": search.kill.is_some(),
            "witness": search.kill.as_ref().map(|kill| &kill.violation.words),
            "seeds": search.seeds,
            "events": search.events,
            "simulated_micros": search.simulated.0,
            "noticed": noticed,
        })
    };
    let alarm = |alarm: &FalseAlarm| json!({"scene": alarm.generator, "seed": alarm.seed, "witness": alarm.words});
    json!({
        "mutants": rows.iter().map(row).collect::<Vec<_>>(),
        "killed": rows.iter().filter(|(_, search)| search.kill.is_some()).count(),
        "interrupted": found.is_interrupted,
        "false_alarms": found.alarms.iter().map(alarm).collect::<Vec<_>>(),
    })
}
