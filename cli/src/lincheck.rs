//! `quorate lincheck`: was there one order for what clients saw?

use std::path::Path;
use std::process::ExitCode;

use clap::Args;
use quorate_lincheck::format::{Format, Recorded};
use quorate_lincheck::{DEFAULT_STEPS, Numbering, Participant, Report, Verdict, Witness};
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::input::{self, Limit};
use crate::output::count;

/// Which history, in which format.
#[derive(Debug, Args)]
pub(crate) struct LincheckArguments {
    /// The history file, or `-` for standard input.
    history: String,
    /// The file format: jsonl, jepsen (EDN, JSON or log) or kv [default: detected from the content]
    #[arg(long, value_name = "NAME")]
    format: Option<Format>,
    /// The maximum number of search steps per key.
    #[arg(long, value_name = "N", default_value_t = DEFAULT_STEPS,
          value_parser = clap::value_parser!(u64).range(1..))]
    steps: u64,
    /// Print the result as one JSON object.
    #[arg(long)]
    json: bool,
}

/// Judges the history and prints the verdict.
pub(crate) fn run(arguments: &LincheckArguments) -> Result<ExitCode, Failure> {
    let text = match arguments.history.as_str() {
        "-" => input::standard_input(Limit::HISTORY)?,
        path => input::text(Path::new(path), Limit::HISTORY)?,
    };
    let refuse = |error| Failure::History(arguments.history.clone(), error);
    let format = match arguments.format {
        Some(format) => format,
        None => Format::guess(&text).map_err(refuse)?,
    };
    let (recorded, numbering) = Recorded::read_numbered(&text, format).map_err(refuse)?;
    let report = recorded.check(arguments.steps);
    if arguments.json {
        println!("{}", to_json(&report, format, numbering));
    } else {
        print(&report, arguments.steps, numbering);
    }
    Ok(match report.verdict {
        Verdict::Linearizable => ExitCode::SUCCESS,
        Verdict::NotLinearizable(_) => ExitCode::from(1),
        Verdict::Undecided { .. } => ExitCode::from(2),
    })
}

fn print(report: &Report, steps: u64, numbering: Numbering) {
    match &report.verdict {
        Verdict::Linearizable => println!("linearizable"),
        Verdict::NotLinearizable(witness) => {
            println!("not linearizable\n{}", witness.display(numbering));
        }
        Verdict::Undecided { key } => {
            let limit = count(steps, "step");
            println!("undecided: reached the limit of {limit} on key {key}; increase --steps");
        }
    }
    println!(
        "{} on {}, {} with unknown outcome; {}",
        count(report.operations, "operation"),
        count(report.keys, "key"),
        report.unknown,
        count(report.steps, "search step")
    );
}

fn to_json(report: &Report, format: Format, numbering: Numbering) -> Value {
    let mut object = json!({
        "verdict": match report.verdict {
            Verdict::Linearizable => "linearizable",
            Verdict::NotLinearizable(_) => "not_linearizable",
            Verdict::Undecided { .. } => "undecided",
        },
        "format": format.name(),
        "position_unit": numbering.unit(),
        "operations": report.operations,
        "unknown": report.unknown,
        "keys": report.keys,
        "steps": report.steps,
    });
    match &report.verdict {
        Verdict::Linearizable => {}
        Verdict::NotLinearizable(witness) => object["witness"] = witness_json(witness, numbering),
        Verdict::Undecided { key } => object["key"] = key.as_str().into(),
    }
    object
}

fn witness_json(witness: &Witness, numbering: Numbering) -> Value {
    let ordered = witness.last_ordered.iter().map(|ordered| {
        let mut object = participant_json(&ordered.participant);
        object["state"] = ordered.state.as_str().into();
        object
    });
    json!({
        "key": witness.key,
        "line": witness.position,
        "impossible": participant_json(&witness.impossible),
        "possible": witness.possible,
        "is_complete": witness.is_complete,
        "ordered": witness.ordered,
        "last_ordered": ordered.collect::<Vec<_>>(),
        "window": witness.window.iter().map(participant_json).collect::<Vec<_>>(),
        "text": witness.display(numbering).to_string(),
    })
}

fn participant_json(participant: &Participant) -> Value {
    json!({
        "client": participant.client,
        "called_at": participant.called_at,
        "answered_at": participant.answered_at,
        "words": participant.words,
    })
}
