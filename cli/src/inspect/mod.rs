//! `quorate inspect`: what a saved document holds, why it is large, and how two copies differ.

mod json;
mod raft;
mod raft_commands;
mod text;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Args;
use jiff::Timestamp;
use quorate::crdt::ReplicaId;
use quorate::crdt::inspect::{
    self, Comparison, Edit, Encoding, Hidden, Inspection, Node, Opened, Page, Part, Warning,
};
use quorate::{Micros, NodeId};

use crate::failure::Failure;
use crate::output::escape;

/// The command saves nothing, so any ID will do.
const READER: ReplicaId = ReplicaId::first(NodeId(0));

/// Which files to inspect, and how much to list.
#[derive(Debug, Args)]
pub(crate) struct InspectArguments {
    /// A saved document, a log, a directory of the directory store, or the directory or backup of a Raft node.
    file: PathBuf,
    /// Another copy of the document, to compare with the first.
    other: Option<PathBuf>,
    /// Show only what concerns this path, a JSON Pointer such as /todos/3
    #[arg(long, value_name = "PATH", value_parser = pointer)]
    path: Option<String>,
    /// The maximum number of rows in each list.
    #[arg(long, value_name = "N", default_value_t = 10)]
    limit: usize,
    /// Skip this many rows of the contents.
    #[arg(long, value_name = "N", default_value_t = 0, conflicts_with = "other")]
    offset: usize,
    /// Show this entry of a Raft log in full, instead of the last ones.
    #[arg(long, value_name = "INDEX", conflicts_with_all = ["other", "path", "offset"])]
    entry: Option<u64>,
    /// Print the result as one JSON object.
    #[arg(long)]
    json: bool,
}

/// A file that was opened.
struct Source {
    name: String,
    bytes: usize,
    encoding: Encoding,
    warnings: Vec<Warning>,
}

/// What the command says about one document.
struct Report<'a> {
    source: Source,
    inspection: &'a Inspection,
    path: &'a str,
    largest: Vec<Part>,
    fields: Vec<Part>,
    largest_children: Vec<Node>,
    node: Option<Node>,
    /// `None` if nothing is visible at the path.
    children: Option<Page<Node>>,
    tombstones: Page<Edit>,
    hidden: Page<Hidden>,
}

/// Prints the facts about one document, or the comparison of two.
pub(crate) fn run(arguments: &InspectArguments) -> Result<ExitCode, Failure> {
    if raft::is_directory(&arguments.file) || arguments.entry.is_some() {
        return raft::run(arguments);
    }
    let (source, first) = open(&arguments.file)?;
    let (path, limit) = (arguments.path.as_deref().unwrap_or(""), arguments.limit);
    if let Some(other) = &arguments.other {
        let (other, second) = open(other)?;
        let (sources, comparison) = ([source, other], compare(&first, &second, path, limit)?);
        if arguments.json {
            println!(
                "{}",
                escape(&json::comparison(&sources, &comparison).to_string())
            );
        } else {
            text::comparison(&sources, &comparison);
        }
        return Ok(ExitCode::SUCCESS);
    }
    let inspection = &Inspection::new(first.doc, Some(source.bytes));
    let report = Report {
        source,
        inspection,
        path,
        largest: inspection.largest(limit),
        fields: inspection.fields(path, limit),
        largest_children: inspection.largest_children(path, limit),
        node: inspection.node(path),
        children: inspection.children(path, arguments.offset, limit),
        tombstones: inspection.tombstones(path, limit),
        hidden: inspection.hidden(path, limit),
    };
    if arguments.json {
        println!("{}", escape(&json::document(&report).to_string()));
    } else {
        text::document(&report, limit);
    }
    Ok(ExitCode::SUCCESS)
}

/// Accepts `/` for the whole document, as users expect, although a JSON Pointer means the empty key by it.
fn pointer(text: &str) -> Result<String, &'static str> {
    match text {
        "" | "/" => Ok(String::new()),
        _ if text.starts_with('/') => Ok(text.into()),
        _ => Err("a path starts with a slash, such as /todos/3"),
    }
}

fn open(path: &Path) -> Result<(Source, Opened), Failure> {
    let path = if path.is_dir() {
        path.join("journal")
    } else {
        path.into()
    };
    let bytes = fs::read(&path).map_err(|error| Failure::Unreadable(path.clone(), error))?;
    let name = path.display().to_string();
    let opened = inspect::open(&bytes, READER).map_err(|error| Failure::Document(path, error))?;
    for warning in &opened.warnings {
        eprintln!("warning: {name}: {warning}");
    }
    let source = Source {
        name,
        bytes: bytes.len(),
        encoding: opened.encoding,
        warnings: opened.warnings.clone(),
    };
    Ok((source, opened))
}

fn compare(
    first: &Opened,
    second: &Opened,
    path: &str,
    limit: usize,
) -> Result<Comparison, Failure> {
    let listed = if path.is_empty() { limit } else { usize::MAX };
    let comparison = inspect::compare(&first.doc, &second.doc, READER, listed);
    let mut comparison = comparison.map_err(Failure::Copies)?;
    if !path.is_empty() {
        for missing in [&mut comparison.first_lacks, &mut comparison.second_lacks] {
            narrow(&mut missing.edits, limit, |edit| overlap(&edit.path, path));
        }
        narrow(&mut comparison.conflicts, limit, |conflict| {
            let paths = [&conflict.path, &conflict.first.path, &conflict.second.path];
            paths.iter().any(|own| overlap(own, path))
        });
    }
    Ok(comparison)
}

fn narrow<T>(page: &mut Page<T>, limit: usize, is_wanted: impl Fn(&T) -> bool) {
    page.items.retain(is_wanted);
    page.total = page.items.len();
    page.items.truncate(limit);
}

/// Whether one of two paths lies under the other.
fn overlap(one: &str, other: &str) -> bool {
    one.split('/')
        .zip(other.split('/'))
        .all(|(one, other)| one == other)
}

fn timestamp(at: Option<Micros>) -> Option<Timestamp> {
    Timestamp::from_microsecond(i64::try_from(at?.0).ok()?).ok()
}
