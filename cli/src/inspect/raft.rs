//! Shows the directory or the backup of a Raft node. It takes no lock, and writes nothing.

use std::path::Path;
use std::process::ExitCode;
use std::{fs, io};

use quorate::raft::sessions::Command;
use quorate::raft::{self, Config, EntryKind, Input, Raft};
use quorate::{Micros, NodeId};
use quorate_host::entry::{CHECKPOINT, Contents, Entry};
use quorate_host::machine::verify_snapshot;
use quorate_host::{Backup, File, OpenError, Stored};
use serde::Serialize;
use serde_json::Value;

use super::{InspectArguments, escape, raft_commands, timestamp};
use crate::failure::Failure;

/// Unless one entry is asked for, each shows this many commands of this many characters.
const SHOWN: (usize, usize) = (3, 100);

#[derive(Serialize)]
struct Report {
    node: Option<NodeId>,
    group: Option<String>,
    term: u64,
    vote: Option<NodeId>,
    voters: Vec<NodeId>,
    learners: Vec<NodeId>,
    snapshot: Option<Snapshot>,
    first_index: u64,
    last_index: u64,
    last_term: u64,
    commit_index: u64,
    torn_bytes: usize,
    is_journal_intact: bool,
    entries: Vec<Row>,
}

#[derive(Serialize)]
struct Snapshot {
    index: u64,
    bytes: u64,
    is_intact: bool,
}

#[derive(Serialize)]
struct Row {
    index: u64,
    term: u64,
    time: Option<String>,
    kind: &'static str,
    commands: Vec<Value>,
}

pub(super) fn is_directory(path: &Path) -> bool {
    path.join(File::Roster.to_string()).is_file() || path.join(Backup::JOURNAL).is_file()
}

pub(super) fn run(arguments: &InspectArguments) -> Result<ExitCode, Failure> {
    let report = read(arguments)
        .map_err(|error| Failure::RaftDirectory(arguments.file.clone(), error.to_string()))?;
    if arguments.json {
        println!("{}", escape(&serde_json::json!(report).to_string()));
    } else {
        print(
            &report,
            arguments.entry.map_or(SHOWN, |_| (usize::MAX, usize::MAX)),
        );
    }
    if report.snapshot.is_some_and(|it| !it.is_intact) {
        eprintln!(
            "error: the snapshot is damaged, so this directory cannot be restored: use another"
        );
    } else if !report.is_journal_intact {
        eprintln!("error: {}", OpenError::DamagedSource(report.last_index));
    } else {
        return Ok(ExitCode::SUCCESS);
    }
    Ok(ExitCode::FAILURE)
}

fn read(arguments: &InspectArguments) -> Result<Report, Box<dyn std::error::Error>> {
    let path = |file: File| arguments.file.join(file.to_string());
    if arguments.other.is_some() || arguments.path.is_some() || !is_directory(&arguments.file) {
        return Err(
            "use --entry only for a Raft node, and --path or a second copy only for a document"
                .into(),
        );
    }
    let (stored, is_journal_intact) = read_stored(&arguments.file)?;
    // Raft derives the members from the committed entries. With an outsider's ID, it starts no election.
    let mut raft = Raft::new(
        Config::new(NodeId(u64::MAX)),
        stored.raft().clone(),
        Micros::ZERO,
    )
    .map_err(|error| {
        // The damage may have taken the record of the members, which a restore does not need.
        let log = stored.raft();
        if is_journal_intact {
            OpenError::Config(error)
        } else {
            OpenError::DamagedSource(log.boundary.index + log.entries.len() as u64)
        }
    })?;
    let commit_index = raft.commit_index();
    raft.step(Micros::ZERO, Input::Tick)?;
    raft.step(
        Micros::ZERO,
        Input::Applied {
            index: commit_index,
        },
    )?;

    let log = raft.log();
    let (first_index, last_index) = (log.first_index(), log.last_index());
    let end = (last_index + 1).saturating_sub(arguments.offset as u64);
    let shown = match arguments.entry {
        None => end.saturating_sub(arguments.limit as u64)..end,
        Some(index) if log.entry(index).is_some() => index..index + 1,
        Some(index) => {
            return Err(
                format!("entry {index} is not in the log; omit --entry to see its range").into(),
            );
        }
    };
    let snapshot = match raft.snapshot().position.index {
        // A durable state has taken its place, or an older release has stored no first state. Otherwise reading the
        // directory would have failed.
        index if !path(File::Snapshot(index)).exists() => None,
        index => {
            let mut file = fs::File::open(path(File::Snapshot(index)))?;
            Some(Snapshot {
                index,
                bytes: file.metadata()?.len(),
                is_intact: verify_snapshot(&mut file).is_ok(),
            })
        }
    };
    Ok(Report {
        node: stored.id(),
        group: stored.group().map(|id| format!("{id:016x}")),
        term: raft.term(),
        vote: raft.vote(),
        voters: raft.membership().voters(),
        learners: raft.membership().learners().to_vec(),
        snapshot,
        first_index,
        last_index,
        last_term: log.last_term(),
        commit_index,
        torn_bytes: stored.torn_bytes(),
        is_journal_intact,
        entries: log
            .range(shown)
            .map(|(index, entry)| row(index, entry))
            .collect(),
    })
}

/// Also returns whether the journal is intact. If not, the result is the part that can be restored.
fn read_stored(directory: &Path) -> Result<(Stored, bool), Box<dyn std::error::Error>> {
    let files = fs::read_dir(directory)?.flatten();
    let snapshots: Vec<_> = files
        .filter_map(|it| File::snapshot_index(it.file_name().to_str()?))
        .collect();
    let backup = optional(&directory.join(Backup::JOURNAL))?;
    let journal = optional(&directory.join(File::Journal.to_string()))?;
    let source = |up_to| {
        Stored::read_source(
            journal.as_deref(),
            backup.as_deref(),
            snapshots.clone(),
            up_to,
        )
    };
    Ok(match source(None) {
        Err(OpenError::DamagedSource(index)) => (source(Some(index))?, false),
        stored if backup.is_some() => (stored?, true),
        _ => {
            let roster = optional(&directory.join(File::Roster.to_string()))?;
            (
                Stored::read(journal.as_deref(), roster.as_deref(), snapshots)?,
                true,
            )
        }
    })
}

fn optional(path: &Path) -> io::Result<Option<Vec<u8>>> {
    path.is_file().then(|| fs::read(path)).transpose()
}

fn row(index: u64, entry: &raft::Entry) -> Row {
    let decoded = Entry::decode(entry.payload()).filter(|_| entry.kind() == EntryKind::Command);
    let mut commands = Vec::new();
    let kind = match (entry.kind(), decoded.map(|it| it.contents)) {
        (EntryKind::NoOp, _) => "empty",
        (EntryKind::Membership, _) => "membership change",
        (_, Some(Contents::Founding(_))) => "group ID",
        (_, Some(Contents::RaiseVersion(_))) => "raise version",
        (_, Some(Contents::LowerVersion(_))) => "lower version",
        (_, Some(Contents::Session(CHECKPOINT | Command::Close { session: 0 }))) => "checkpoint",
        (_, Some(Contents::Session(Command::Open))) => "open session",
        (_, Some(Contents::Session(Command::Close { .. }))) => "close session",
        (_, Some(Contents::Session(Command::Call(call)))) => {
            commands = raft_commands::to_json(call.payload);
            "commands"
        }
        _ => "unknown",
    };
    Row {
        index,
        term: entry.term(),
        time: timestamp(decoded.and_then(|it| it.time)).map(|it| format!("{it:.3}")),
        kind,
        commands,
    }
}

fn print(report: &Report, (commands, characters): (usize, usize)) {
    let list = |nodes: &[NodeId]| match nodes {
        [] => "none".into(),
        _ => nodes
            .iter()
            .map(|id| id.0.to_string())
            .collect::<Vec<_>>()
            .join(", "),
    };
    match (report.node, &report.group) {
        _ if !report.is_journal_intact => println!("The intact part of a DAMAGED Raft journal"),
        (None, _) => println!("Backup of a Raft group"),
        (Some(id), None) => println!("Raft node {}", id.0),
        (Some(id), Some(group)) => println!("Raft node {} of group {group}", id.0),
    }
    println!(
        "  term       {}, voted for {}",
        report.term,
        list(report.vote.as_slice())
    );
    println!("  voters     {}", list(&report.voters));
    println!("  learners   {}", list(&report.learners));
    match &report.snapshot {
        Some(Snapshot {
            index,
            bytes,
            is_intact,
        }) => {
            let condition = if *is_intact { "intact" } else { "DAMAGED" };
            println!("  snapshot   at index {index}, {bytes} bytes, {condition}");
        }
        None if report.first_index > 1 => {
            println!("  snapshot   none; the log continues from the node's database");
        }
        None => println!("  snapshot   none"),
    }
    let length = report.last_index + 1 - report.first_index;
    println!(
        "  log        length {length}, last term {}, last index {}",
        report.last_term, report.last_index
    );
    println!("  committed  at least up to index {}", report.commit_index);
    if report.torn_bytes > 0 {
        println!(
            "  The last {} bytes are an incomplete write. If this is a copy, check that it is whole.",
            report.torn_bytes
        );
    }
    if !report.entries.is_empty() {
        println!("\n     index  term  time                      entry");
    }
    for row in &report.entries {
        println!(
            "{:10} {:5}  {:24}  {}",
            row.index,
            row.term,
            row.time.as_deref().unwrap_or(""),
            row.kind
        );
        for (position, command) in row.commands.iter().enumerate().take(commands) {
            let mut text = escape(&command.to_string());
            if let Some((end, _)) = text.char_indices().nth(characters) {
                text.replace_range(end.., "…");
            }
            println!("{position:19}: {text}");
        }
        if row.commands.len() > commands {
            println!(
                "{:18}see all {} with --entry {}",
                "",
                row.commands.len(),
                row.index
            );
        }
    }
}
