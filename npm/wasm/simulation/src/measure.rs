//! `Simulation.measure`: one scenario with many seeds.

use std::sync::Arc;

use quorate_sim::Scenario;
use quorate_sim::measure::{
    Change, Prepared, Question, Report, Row, Run, Source, Subject, run, run_with,
};
use quorate_traces::Trace;
use serde::Serialize;
use wasm_bindgen::JsValue;

use quorate_wasm::argument::{self, Fields, shown};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::json::stringify;
use quorate_wasm::plain::plain;
use quorate_wasm::rule::ScriptRule;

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

pub(super) fn measure(source: &JsValue, options: &JsValue) -> Result<JsValue, JsValue> {
    let known = [
        "subject",
        "seeds",
        "firstSeed",
        "set",
        "trace",
        "cluster",
        "rule",
    ];
    let fields = (!options.is_undefined())
        .then(|| Fields::of(options, "options", &known))
        .transpose()?;
    let option = |name| fields.map_or(Ok(JsValue::UNDEFINED), |fields| fields.get(name));
    let mut base = input::scenario(source)?;
    let trace = option("trace")?;
    if !trace.is_undefined() && !option("cluster")?.is_undefined() {
        let what = "options.cluster and options.trace exclude each other";
        return Err(QuorateError::bad_argument(what.to_owned()).into());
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
        return Err(QuorateError::bad_argument(what).into());
    }
    let (changes, rule) = (changes(&option("set")?)?, option("rule")?);
    let prepared = if rule.is_undefined() {
        question.prepare(&changes)
    } else {
        question.prepare_for_rule(&changes)
    };
    let Prepared {
        mut scenario,
        assumptions,
    } = prepared.map_err(QuorateError::from)?;
    let row = Trial {
        subject,
        scenario: &scenario,
        trace: trace.as_ref(),
        rule: &rule,
    }
    .row(first, seeds)?;
    // The scenario must last until the slowest run has recovered, so that it repeats every run in full.
    let longest = row.runs().iter().map(|run| run.ended_at).max();
    if let Some(end) = longest.filter(|end| *end > scenario.until + scenario.faults.jitter) {
        scenario.until = end;
    }
    Ok(plain(&Measurements {
        subject: subject.name(),
        scenario,
        assumptions,
        report: row.report(1),
    })?)
}

/// What all seeds have in common.
struct Trial<'a> {
    subject: Subject,
    scenario: &'a Scenario,
    trace: Option<&'a Arc<Trace>>,
    /// A function that makes the rule for a seed, with an empty state. It is `undefined` for a built-in strategy.
    rule: &'a JsValue,
}

impl Trial<'_> {
    fn row(&self, first: u64, seeds: u64) -> Result<Row, JsValue> {
        let mut row = Row::new(self.subject, Vec::new());
        let (run, answers) = self.run(first)?;
        row.add(run);
        for seed in first + 1..first + seeds {
            row.add(self.run(seed)?.0);
        }
        // A variable outside the rule carries each seed's history into the next, which would falsify the result.
        if seeds > 1 && !answers.is_empty() && self.run(first)?.1 != answers {
            let what = format!(
                "the rule gave other answers when seed {first} was repeated. Keep what it remembers in the `state` of \
                 its input, which starts empty for each seed, and use no clock or randomness"
            );
            return Err(QuorateError::new(Code::BadRule, what).into());
        }
        Ok(row)
    }

    /// Measures one seed. Also returns the rule's answers.
    fn run(&self, seed: u64) -> Result<(Run, Vec<Option<u32>>), JsValue> {
        let scenario = Scenario {
            seed,
            ..self.scenario.clone()
        };
        let mut answers = Vec::new();
        let run = if let Some(mut rule) = ScriptRule::made_by(self.rule, seed) {
            let run = run_with(
                self.subject,
                scenario,
                self.trace,
                Some(&mut |input| *answers.push_mut(rule.ask(input))),
            );
            rule.take_error()?;
            run
        } else {
            run(self.subject, scenario, self.trace)
        };
        Ok((run.map_err(QuorateError::from)?, answers))
    }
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
