//! `quorate explain`: one timeline from the logs of a group's nodes and controllers.
//!
//! Only this file does I/O. [`log`] finds the events in a file, [`group`] sorts them by node, and [`clocks`]
//! corrects their times. [`elections`], [`troubles`] and [`notices`] turn them into the lines of the [`timeline`].

mod clocks;
mod controller;
mod elections;
mod event;
mod group;
mod incidents;
mod json;
mod log;
mod notices;
mod report;
mod summary;
mod timeline;
mod trouble_lines;
mod troubles;
mod words;

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;

use self::log::Log;
use crate::failure::Failure;
use crate::output::escape;

/// A longer line is skipped, so that a file without line breaks cannot fill the memory.
const LONGEST_LINE: u64 = 16 << 20;

#[derive(Debug, Args)]
pub(crate) struct ExplainArguments {
    /// Logs with events as JSON, one on a line. Other lines are skipped. `-` reads standard input.
    #[arg(required = true, value_name = "LOG")]
    logs: Vec<PathBuf>,
}

pub(crate) fn run(arguments: &ExplainArguments) -> Result<ExitCode, Failure> {
    let mut logs = Vec::new();
    let mut problems = Vec::new();
    for path in &arguments.logs {
        let (name, log) = if path == Path::new("-") {
            (Path::new("standard input"), read(io::stdin().lock()))
        } else {
            let file = File::open(path).map(BufReader::new);
            (path.as_path(), file.and_then(read))
        };
        let log = log.map_err(|error| Failure::Unreadable(name.into(), error))?;
        if let Some(problem) = log.problem() {
            problems.push(escape(&format!("{}: {problem}", name.display())));
        }
        logs.push(log);
    }
    if logs.iter().all(Log::is_empty) {
        return Err(Failure::NoEvents(problems.join("\n")));
    }
    for problem in problems {
        eprintln!("note: {problem}");
    }
    let lines = report::lines(logs);
    let text: String = lines.iter().map(|line| escape(line) + "\n").collect();
    print!("{text}");
    Ok(ExitCode::SUCCESS)
}

fn read(mut source: impl BufRead) -> io::Result<Log> {
    let mut log = Log::default();
    let mut line = Vec::new();
    loop {
        line.clear();
        let mut limited = source.by_ref().take(LONGEST_LINE);
        if limited.read_until(b'\n', &mut line)? == 0 {
            return Ok(log);
        }
        if limited.limit() == 0 && !line.ends_with(b"\n") {
            source.skip_until(b'\n')?;
        }
        log.add_line(&line);
    }
}
