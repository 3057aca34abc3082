//! `Simulation.measure`: one scenario with many seeds.

use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Prepared, Question, Report, Row, Source, Subject, run};
use serde::Serialize;
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::error::QuorateError;
use quorate_wasm::json::stringify;
use quorate_wasm::plain::plain;

use crate::input;

/// The most seeds of one call, which nothing can interrupt.
const MAX_SEEDS: u64 = 100_000;

#[derive(Serialize)]
struct Measurements {
    subject: &'static str,
    scenario: Scenario,
    assumptions: Vec<String>,
    #[serde(flatten)]
    report: Report,
}

pub(super) fn measure(source: &JsValue, options: &JsValue) -> Result<JsValue, QuorateError> {
    let known = ["subject", "seeds", "firstSeed", "set", "trace", "cluster"];
    let fields = (!options.is_undefined())
        .then(|| Fields::of(options, "options", &known))
        .transpose()?;
    let option = |name| fields.map_or(Ok(JsValue::UNDEFINED), |fields| fields.get(name));
    let mut base = input::scenario(source)?;
    let trace = option("trace")?;
    if !trace.is_undefined() && !option("cluster")?.is_undefined() {
        let what = "options.cluster and options.trace exclude each other";
        return Err(QuorateError::bad_argument(what.to_owned()));
    }
    let trace = (!trace.is_undefined())
        .then(|| input::trace(&trace, &mut base))
        .transpose()?;
    let subject = subject(source, &option("subject")?)?;
    let source = if trace.is_some() {
        base.into()
    } else {
        cluster(source, &option("cluster")?, subject, base)?
    };
    let question = Question { subject, source };
    let first = argument::optional_whole(&option("firstSeed")?, "options.firstSeed")?.unwrap_or(1);
    let seeds = argument::optional_whole(&option("seeds")?, "options.seeds")?;
    let seeds = seeds.unwrap_or(question.seeds());
    if !(1..=MAX_SEEDS).contains(&seeds) {
        let what = format!("options.seeds must be from 1 to {MAX_SEEDS}");
        return Err(QuorateError::bad_argument(what));
    }
    let Prepared {
        mut scenario,
        assumptions,
    } = question.prepare(&changes(&option("set")?)?)?;
    let mut row = Row::new(subject, Vec::new());
    for seed in first..first + seeds {
        let seeded = Scenario {
            seed,
            ..scenario.clone()
        };
        row.add(run(subject, seeded, trace.as_ref())?);
    }
    // The scenario must last until the slowest run has recovered, so that it repeats every run in full.
    let longest = row.runs().iter().map(|run| run.ended_at).max();
    if let Some(end) = longest.filter(|end| *end > scenario.until + scenario.faults.jitter) {
        scenario.until = end;
    }
    plain(&Measurements {
        subject: subject.name(),
        scenario,
        assumptions,
        report: row.report(1),
    })
}

/// Chooses between the description in the options, a built-in question that `source` names, and the scenario `base`.
fn cluster(
    source: &JsValue,
    description: &JsValue,
    subject: Subject,
    base: Scenario,
) -> Result<Source, QuorateError> {
    let built_in = source.as_string().and_then(|slug| Subject::of_slug(&slug));
    if description.is_undefined() {
        let is_built_in = built_in == Some(subject);
        return Ok(if is_built_in {
            Source::BuiltIn
        } else {
            base.into()
        });
    }
    let refuse = |what: String| QuorateError::bad_argument(format!("options.cluster: {what}"));
    if built_in.is_none() {
        let names = Subject::ALL.map(Subject::slug).join(", ");
        return Err(refuse(format!(
            "it replaces the scenario; name a question instead: {names}"
        )));
    }
    let cluster = argument::text(description, "options.cluster")?.parse();
    cluster
        .map(Source::Cluster)
        .map_err(|error| refuse(error.message))
}

/// Reads the subject, or takes that of the built-in question that `source` names.
fn subject(source: &JsValue, name: &JsValue) -> Result<Subject, QuorateError> {
    let subject = if name.is_undefined() {
        source.as_string().and_then(|slug| Subject::of_slug(&slug))
    } else {
        name.as_string().and_then(|name| Subject::named(&name))
    };
    subject.ok_or_else(|| {
        let (names, found) = (Subject::ALL.map(Subject::name).join(", "), shown(name));
        QuorateError::bad_argument(format!(
            "options.subject must be one of {names}, not {found}"
        ))
    })
}

fn changes(set: &JsValue) -> Result<Vec<Change>, QuorateError> {
    const NAME: &str = "options.set";
    let mut changes = Vec::new();
    if set.is_undefined() {
        return Ok(changes);
    }
    for path in argument::keys(set, NAME)? {
        let value = argument::property(set, NAME, &path)?;
        let text = if let Some(text) = value.as_string() {
            text
        } else if let Some(number) = value.as_f64() {
            number.to_string()
        } else if let Some(flag) = value.as_bool() {
            flag.to_string()
        } else {
            stringify(&value, NAME).map_err(QuorateError::bad_argument)?
        };
        changes.push(Change::new(&path, &text));
    }
    Ok(changes)
}
