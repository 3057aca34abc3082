//! The visitor's files: one document or the merge of two copies, with the report on it.

use quorate_base::{NodeId, Random};
use quorate_crdt::{ReplicaId, Replicated};
use quorate_doc::doc::Doc;
use quorate_doc::inspect::{self, Comparison, Edit, Inspection, Missing, Outcome, Page};

use super::merges::what_happened;
use super::text::{count, number, shorten};
use super::tree::Tree;
use super::writers::Writers;
use crate::protocol::{Report, Sentence, Table};

/// The most rows in a table.
const ROWS: usize = 50;

/// The name and the contents of a file.
pub(super) type Source = (String, Vec<u8>);

pub(super) struct Files {
    first: Source,
    inspection: Inspection,
    /// Everything but the tree.
    report: Report,
    tree: Tree,
}

pub(super) fn fresh_id(seed: u64) -> ReplicaId {
    let mut random = Random::new(seed);
    ReplicaId::fresh(
        NodeId(random.below(1 << 20)),
        random.next_u64().to_le_bytes(),
    )
}

impl Files {
    /// Opens one or two files. The error is a message for the visitor.
    pub(super) fn open(mut sources: Vec<Source>, seed: u64) -> Result<Self, String> {
        if !matches!(sources.len(), 1 | 2) {
            return Err(format!(
                "You dropped {}. Drop one document, or two copies of it.",
                count(sources.len(), "file")
            ));
        }
        // The logs of two directories have the same name.
        if let [(first, _), (second, _)] = &mut sources[..]
            && first == second
        {
            first.push_str(" (first)");
            second.push_str(" (second)");
        }
        let (mut report, mut docs, mut facts) = (Report::default(), Vec::new(), Vec::new());
        for (name, bytes) in &sources {
            let opened = inspect::open(bytes, fresh_id(seed))
                .map_err(|error| format!("Cannot open {name}: {error}."))?;
            report.warnings.extend(
                opened
                    .warnings
                    .iter()
                    .map(|warning| format!("In {name}, {warning}.")),
            );
            facts.push(format!(
                "{name} ({}, {})",
                opened.encoding,
                count(bytes.len(), "byte")
            ));
            docs.push(opened.doc);
        }
        let inspection = if let [first, second] = &docs[..] {
            let comparison = inspect::compare(first, second, fresh_id(!seed), ROWS);
            let comparison =
                comparison.map_err(|error| format!("Cannot compare the files: {error}."))?;
            report.headline.lead = format!(
                "Merged {}: {}.",
                facts.join(" and "),
                count(comparison.conflicts.total, "conflict")
            );
            report.tables = differences(&comparison, [&sources[0].0, &sources[1].0]);
            report.is_merge = true;
            Inspection::new(comparison.merged, None)
        } else {
            report.headline.lead = format!("Opened {}.", facts[0]);
            Inspection::new(docs.swap_remove(0), Some(sources[0].1.len()))
        };
        report.headline = Sentence {
            rest: "The three devices above now edit this document.".to_owned(),
            ..report.headline
        };
        report.tables.extend(contents(&inspection));
        Ok(Self {
            first: sources.swap_remove(0),
            tree: Tree::of(&inspection),
            inspection,
            report,
        })
    }

    pub(super) fn first(&self) -> &Source {
        &self.first
    }

    pub(super) fn doc(&self) -> &Doc {
        self.inspection.doc()
    }

    pub(super) fn name_for_saving(&self) -> &'static str {
        if self.report.is_merge {
            "merged.quorate"
        } else {
            "edited.quorate"
        }
    }

    pub(super) fn report(&self) -> Report {
        Report {
            tree: self.tree.branches(),
            ..self.report.clone()
        }
    }

    pub(super) fn toggle(&mut self, branch: usize) -> Report {
        self.tree.toggle(&self.inspection, branch);
        self.report()
    }
}

fn writers_of(doc: &Doc) -> Writers {
    Writers {
        devices: Vec::new(),
        opened: doc.context().clone(),
    }
}

/// A table with the first rows of a list that has `total`.
fn table(
    title: String,
    note: &str,
    columns: &[&str],
    mut rows: Vec<Vec<String>>,
    total: usize,
) -> Table {
    let note = match total {
        0 => "None.".to_owned(),
        _ if rows.len() < total => format!(
            "{note} These are the first {} of {}.",
            rows.len(),
            number(total as u64)
        ),
        _ => note.to_owned(),
    };
    if total > 0 {
        rows.insert(
            0,
            columns.iter().map(|column| (*column).to_owned()).collect(),
        );
    }
    Table { title, note, rows }
}

fn path(path: &str) -> String {
    shorten(path, 120)
}

fn by_writer(edit: &Edit, writers: &Writers) -> String {
    let writer = edit
        .writer()
        .map_or_else(|| "Someone".to_owned(), |id| writers.name(id));
    format!("{writer} {}", what_happened(edit))
}

fn edits(title: String, note: &str, edits: &Page<Edit>, writers: &Writers) -> Table {
    let rows = edits
        .items
        .iter()
        .map(|edit| vec![path(&edit.path), by_writer(edit, writers)]);
    table(title, note, &["Path", "Edit"], rows.collect(), edits.total)
}

fn differences(comparison: &Comparison, names: [&str; 2]) -> Vec<Table> {
    let (writers, conflicts) = (writers_of(&comparison.merged), &comparison.conflicts);
    let rows = conflicts.items.iter().map(|conflict| {
        let outcome = match conflict.outcome {
            Outcome::First => format!("{} wins.", names[0]),
            Outcome::Second => format!("{} wins.", names[1]),
            Outcome::Both => "Both are kept.".to_owned(),
        };
        let [first, second] =
            [&conflict.first, &conflict.second].map(|edit| by_writer(edit, &writers));
        vec![
            path(&conflict.path),
            first,
            second,
            format!("{outcome} {}", conflict.rule),
        ]
    });
    let lacks = |name: &str, missing: &Missing| {
        edits(
            format!("What {name} lacks"),
            "Only the other copy has these edits.",
            &missing.edits,
            &writers,
        )
    };
    let columns = ["Path", names[0], names[1], "Result"];
    vec![
        table(
            "Conflicts".to_owned(),
            "Both copies changed these.",
            &columns,
            rows.collect(),
            conflicts.total,
        ),
        lacks(names[0], &comparison.first_lacks),
        lacks(names[1], &comparison.second_lacks),
    ]
}

fn contents(inspection: &Inspection) -> Vec<Table> {
    let (summary, writers) = (inspection.summary(), writers_of(inspection.doc()));
    let amount = |value: usize| number(value as u64);
    let rows = summary.writers.iter().take(ROWS).map(|writer| {
        let (name, id) = (writers.name(writer.replica), writer.replica.to_string());
        vec![
            name,
            id,
            number(writer.events),
            amount(writer.tombstones),
            amount(writer.bytes),
        ]
    });
    let columns = ["Name", "Replica ID", "Edits", "Tombstones", "Bytes"];
    let note =
        "A writer is a session that has edited the document. Each typed character is one edit.";
    let hidden = inspection.hidden("", ROWS);
    let hidden_rows = hidden.items.iter().map(|it| {
        vec![
            path(&it.edit.path),
            by_writer(&it.edit, &writers),
            it.rule.to_string(),
        ]
    });
    let fields = inspection.fields("", 10);
    vec![
        sizes(inspection),
        table(
            "Largest fields".to_owned(),
            "Each field is summed over all items, for which * stands.",
            &["Field", "Bytes"],
            fields
                .iter()
                .map(|field| vec![path(&field.path), amount(field.bytes)])
                .collect(),
            fields.len(),
        ),
        table(
            "Writers".to_owned(),
            note,
            &columns,
            rows.collect(),
            summary.writers.len(),
        ),
        edits(
            "Tombstones".to_owned(),
            "The newest come first.",
            &inspection.tombstones("", ROWS),
            &writers,
        ),
        table(
            "Hidden values".to_owned(),
            "These edits are still stored, but lost a conflict.",
            &["Path", "Edit", "Rule"],
            hidden_rows.collect(),
            hidden.total,
        ),
    ]
}

fn sizes(inspection: &Inspection) -> Table {
    let (summary, mut rows) = (inspection.summary(), Vec::new());
    let mut add = |what: String, bytes: usize| {
        let percent = (bytes as u64 * 100 + summary.bytes as u64 / 2) / summary.bytes.max(1) as u64;
        rows.extend((bytes > 0).then(|| vec![what, number(bytes as u64), format!("{percent}%")]));
    };
    for part in inspection.largest(10) {
        let what = match (part.path.is_empty(), part.is_rest) {
            (true, _) => "Other contents".to_owned(),
            (false, true) => format!("The rest of {}", path(&part.path)),
            (false, false) => path(&part.path),
        };
        add(what, part.bytes);
    }
    add("Tombstones".to_owned(), summary.tombstone_bytes);
    add("Hidden values".to_owned(), summary.hidden_bytes);
    add(
        "Headers, versions and superseded updates".to_owned(),
        summary.other_bytes,
    );
    let note = format!(
        "The rows add up to {}. The share of each path is an estimate.",
        count(summary.bytes, "byte")
    );
    let total = rows.len();
    table(
        "What takes the bytes".to_owned(),
        &note,
        &["Part", "Bytes", "Share"],
        rows,
        total,
    )
}
