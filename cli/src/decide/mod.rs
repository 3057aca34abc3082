//! `quorate decide`: observations in, decisions out, one JSON object a line.
//!
//! The policy runs beside whatever measures and whatever scales, in any language: a pipe is enough. The
//! input also says what was carried out, since a decision that was not carried out must start no
//! cooldown. Nothing is read ahead and every answer is flushed, so that both ends can wait for
//! each other.

mod line;

use std::fs;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, UNIX_EPOCH};

use clap::Args;
use quorate::Micros;
use quorate::autoscale::{Decision, Policy, Saved, State, decide};
use quorate_manifests::hpa::NodeSize;

use crate::atomic;
use crate::failure::Failure;
use crate::policy::{self, Named};
use line::Line;

/// Which policy decides, and what becomes of bad lines.
#[derive(Debug, Args)]
pub(crate) struct DecideArguments {
    /// A strategy name, a policy file (JSON) or a manifest.
    #[arg(long, value_name = "NAME|FILE")]
    policy: String,
    /// Explain each decision step by step instead of printing JSON.
    #[arg(long)]
    explain: bool,
    /// Load the autoscaler state from this file if it exists, and save it there after new input.
    #[arg(long, value_name = "FILE")]
    state: Option<PathBuf>,
    /// Report invalid lines and skip them instead of stopping.
    #[arg(long)]
    keep_going: bool,
}

/// The longest line.
const MAX_LINE: u64 = 64 << 20;
/// A time this close to the system clock is taken for a reading of it. A live sample can be 15 minutes old.
const NEAR_NOW: Duration = Duration::from_mins(15);

/// Decides on every observation of standard input.
pub(crate) fn run(arguments: &DecideArguments) -> Result<ExitCode, Failure> {
    let Named { policy, notes, .. } = policy::find(&arguments.policy, NodeSize::default())?;
    for note in notes {
        eprintln!("note: {note}");
    }
    let mut saved = match &arguments.state {
        Some(path) => load(path)?,
        None => Saved::default(),
    };
    let outcome = answer_all(arguments, &policy, &mut saved);
    // What was decided before a bad line was decided, and is remembered.
    save(arguments, &saved)?;
    outcome.map(|()| ExitCode::SUCCESS)
}

fn save(arguments: &DecideArguments, saved: &Saved<State>) -> Result<(), Failure> {
    let path = arguments.state.as_ref();
    path.map_or(Ok(()), |path| atomic::write(path, &saved.write()))
}

fn answer_all(
    arguments: &DecideArguments,
    policy: &Policy,
    saved: &mut Saved<State>,
) -> Result<(), Failure> {
    // The state is saved after each read, so a file is read in large pieces.
    let mut input = BufReader::with_capacity(1 << 20, io::stdin().lock());
    let mut output = io::stdout().lock();
    let mut bytes = Vec::new();
    let mut clock = Clock::default();
    for number in 1.. {
        // A command that runs beside a fleet ends by a signal, usually while it waits here for the next line.
        if number > 1 && !input.buffer().contains(&b'\n') {
            save(arguments, saved)?;
        }
        bytes.clear();
        let read = input
            .by_ref()
            .take(MAX_LINE)
            .read_until(b'\n', &mut bytes)
            .map_err(Failure::Stream)?;
        if read == 0 {
            break;
        }
        if read as u64 == MAX_LINE {
            let what = format!("the line exceeds the limit of {MAX_LINE} bytes");
            return Err(Failure::Line(number, what));
        }
        if bytes.trim_ascii().is_empty() {
            continue;
        }
        let state = &mut saved.memory;
        let line = Line::parse(bytes.trim_ascii_end(), state.last_evaluation());
        match line.and_then(|line| clock.check_unit(line)) {
            Ok(Line::Executed(change)) => state.executed(policy, change),
            Ok(Line::Observed(at, observation)) => {
                clock.show(number, at);
                let decision = decide(policy, state, &observation, at);
                write(&mut output, &decision, arguments.explain).map_err(Failure::Stream)?;
            }
            Err(what) if arguments.keep_going => eprintln!("skipped: line {number}: {what}"),
            Err(what) => return Err(Failure::Line(number, what)),
        }
    }
    Ok(())
}

fn write(output: &mut impl Write, decision: &Decision, explain: bool) -> io::Result<()> {
    if explain {
        writeln!(output, "{} s: {decision}", decision.at)?;
        for step in decision.steps() {
            let mark = if step.binding { '>' } else { ' ' };
            writeln!(
                output,
                "  {mark} {:<12} {}",
                step.name.to_string(),
                step.detail
            )?;
        }
        writeln!(output, "    {}", decision.what_would_change_it())?;
    } else {
        serde_json::to_writer(&mut *output, decision)?;
        output.write_all(b"\n")?;
    }
    output.flush()
}

/// The time of the observations.
#[derive(Default)]
struct Clock {
    latest: Micros,
    has_gone_back: bool,
}

impl Clock {
    /// Refuses a first observation whose time is the present Unix time in a larger unit. Every cooldown would last
    /// at least a thousand times as long. Later times are not checked, because a right clock can pass those values.
    fn check_unit(&self, line: Line) -> Result<Line, String> {
        let (Line::Observed(at, _), Micros::ZERO) = (&line, self.latest) else {
            return Ok(line);
        };
        let now = UNIX_EPOCH.elapsed().unwrap_or_default();
        for (unit, factor) in [("seconds", 1_000_000), ("milliseconds", 1_000)] {
            let meant = Duration::from_micros(at.0.saturating_mul(factor));
            if meant.abs_diff(now) <= NEAR_NOW {
                return Err(format!(
                    "`at_micros` is the Unix time in {unit}; multiply it by {factor} to get microseconds"
                ));
            }
        }
        Ok(line)
    }

    /// Says once that the time goes back. That is no error, as clocks are set; a file with its newest line
    /// first looks the same, and its decisions are of little use.
    fn show(&mut self, line: u64, at: Micros) {
        if at < self.latest && !self.has_gone_back {
            self.has_gone_back = true;
            let latest = self.latest;
            eprintln!(
                "note: line {line}: the time goes back from {latest} s to {at} s; unless your clock was set, \
                 sort the observations by time"
            );
        }
        self.latest = self.latest.max(at);
    }
}

fn load(path: &Path) -> Result<Saved<State>, Failure> {
    if !path.exists() {
        return Ok(Saved::default());
    }
    let json = fs::read_to_string(path).map_err(|error| Failure::Unreadable(path.into(), error))?;
    let saved =
        Saved::read(&json).map_err(|error| Failure::State(path.into(), error.to_string()))?;
    for field in saved.unknown() {
        let file = path.display();
        eprintln!("note: {file}: unknown field `{field}` is preserved but ignored");
    }
    Ok(saved)
}
