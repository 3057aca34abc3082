//! The output of `quorate inspect` for a terminal. Everything that comes from a file goes through `line`.

use std::cmp::Reverse;

use quorate::Micros;
use quorate::crdt::doc::Shape;
use quorate::crdt::inspect::{
    Action, Comparison, Conflict, Edit, Encoding, Node, NodeKind, Outcome, Page, Summary,
};

use super::{Report, Source, escape, timestamp};
use crate::output::count;

/// A longer cell does not widen its column.
const WIDEST: usize = 40;

pub(super) fn document(report: &Report<'_>, limit: usize) {
    let summary = report.inspection.summary();
    line(&describe_source(&report.source));
    if report.path.is_empty() {
        size(summary, report.source.encoding);
        largest(report);
        fields(report);
        writers(summary, limit);
    } else {
        largest_children(report);
        fields(report);
    }
    contents(report);
    heading("Tombstones, newest first", &report.tombstones);
    for tombstone in &report.tombstones.items {
        line(&format!("  {}", describe(tombstone)));
    }
    let pruned = summary.horizon.len();
    if pruned > 0 {
        let writers = count(pruned, "writer");
        println!("  Older tombstones of {writers} were pruned.");
    }
    heading("Hidden values", &report.hidden);
    for hidden in &report.hidden.items {
        line(&format!("  {}", describe(&hidden.edit)));
        if let Some(by) = &hidden.by {
            line(&format!("    Hidden because {}", describe(by)));
        }
        println!("    {}", hidden.rule);
    }
}

pub(super) fn comparison(sources: &[Source; 2], comparison: &Comparison) {
    let names = ["first", "second"];
    for (name, source) in names.iter().zip(sources) {
        line(&format!("{name:<6}  {}", describe_source(source)));
    }
    for (name, missing) in names
        .iter()
        .zip([&comparison.first_lacks, &comparison.second_lacks])
    {
        if missing.events == 0 {
            println!("\nThe {name} copy lacks nothing.");
            continue;
        }
        let events = count(missing.events, "event");
        heading(
            &format!("The {name} copy lacks {events}. Edits"),
            &missing.edits,
        );
        for edit in &missing.edits.items {
            line(&format!("  {}", describe(edit)));
        }
    }
    heading("Conflicts", &comparison.conflicts);
    comparison.conflicts.items.iter().for_each(conflict);
}

fn conflict(conflict: &Conflict) {
    let outcome = match conflict.outcome {
        Outcome::First => "the first copy wins",
        Outcome::Second => "the second copy wins",
        Outcome::Both => "both edits take effect",
    };
    let merged = conflict.merged.as_deref().unwrap_or("(deleted)");
    line(&format!(
        "  {}: {outcome}. {}",
        conflict.path, conflict.rule
    ));
    line(&format!("    first   {}", describe(&conflict.first)));
    line(&format!("    second  {}", describe(&conflict.second)));
    line(&format!("    merged  {merged}"));
}

fn describe_source(source: &Source) -> String {
    let encoding = match source.encoding {
        Encoding::Log {
            format, records, ..
        } => {
            format!("log of format {format} with {}", count(records, "record"))
        }
        encoding => encoding.to_string(),
    };
    format!(
        "{}: {encoding}, {}",
        source.name,
        count(source.bytes, "byte")
    )
}

fn size(summary: &Summary, encoding: Encoding) {
    let other = match encoding {
        Encoding::Log { .. } => "headers, writer IDs and superseded log records",
        _ => "headers and writer IDs",
    };
    println!("\nSize");
    let parts = [
        (summary.content_bytes, "contents".into()),
        (summary.hidden_bytes, count(summary.hidden, "hidden value")),
        (
            summary.tombstone_bytes,
            count(summary.tombstones, "tombstone"),
        ),
        (summary.other_bytes, other.into()),
    ];
    shares(parts.into(), summary.bytes);
    if summary.image_bytes > summary.bytes {
        let plain = summary.image_bytes;
        println!(
            "  A plain image takes {plain} bytes. All parts are scaled down to the file's size."
        );
    }
}

fn largest(report: &Report<'_>) {
    if report.largest.is_empty() {
        return;
    }
    println!("\nLargest paths (estimated)");
    let parts = report.largest.iter().map(|part| match &*part.path {
        "" => (part.bytes, "all other contents".into()),
        path if part.is_rest => (part.bytes, format!("the rest of {path}")),
        path => (part.bytes, path.into()),
    });
    shares(parts.collect(), report.source.bytes);
}

fn fields(report: &Report<'_>) {
    if !report.fields.is_empty() {
        println!("\nLargest fields, summed over all items (estimated)");
        let parts = report
            .fields
            .iter()
            .map(|part| (part.bytes, part.path.clone()));
        shares(parts.collect(), report.source.bytes);
    }
}

fn largest_children(report: &Report<'_>) {
    if report.largest_children.len() > 1 {
        println!("\nLargest paths (estimated)");
        let parts = report
            .largest_children
            .iter()
            .map(|node| (node.bytes, node.path.clone()));
        shares(parts.collect(), report.source.bytes);
    }
}

fn shares(parts: Vec<(usize, String)>, total: usize) {
    let row = |(bytes, name): (usize, String)| {
        let percent = (bytes as u64 * 200 / total.max(1) as u64).div_ceil(2);
        [bytes.to_string(), format!("{percent}%"), name]
    };
    table([">bytes", ">share", ""], parts.into_iter().map(row));
}

fn writers(summary: &Summary, limit: usize) {
    let mut writers: Vec<_> = summary.writers.iter().collect();
    writers.sort_by_key(|writer| Reverse(writer.bytes));
    writers.truncate(limit);
    counted_heading(
        "Writers, largest first",
        writers.len(),
        summary.writers.len(),
    );
    let rows = writers.iter().map(|writer| {
        [
            writer.replica.to_string(),
            writer.events.to_string(),
            writer.values.to_string(),
            writer.characters.to_string(),
            writer.tombstones.to_string(),
            summary.horizon.get(writer.replica).to_string(),
            writer.bytes.to_string(),
            time(writer.last_write).unwrap_or_default(),
        ]
    });
    let titles = [
        "writer",
        ">events",
        ">values",
        ">characters",
        ">tombstones",
        ">pruned to",
        ">bytes",
        "last write",
    ];
    table(titles, rows);
}

fn contents(report: &Report<'_>) {
    let titles = ["path", "kind", ">bytes", "writer", "value"];
    let Some(children) = &report.children else {
        println!("");
        return line(&format!("Nothing is visible at {}.", report.path));
    };
    if report.node.is_some() && children.total == 0 {
        println!("\nContents");
    } else {
        heading("Contents", children);
    }
    table(titles, report.node.iter().chain(&children.items).map(cells));
}

fn cells(node: &Node) -> [String; 5] {
    let value = match node.kind {
        NodeKind::Container(Shape::Map) => count(node.children, "key"),
        NodeKind::Container(Shape::List) => count(node.children, "item"),
        NodeKind::Container(Shape::Set) => count(node.children, "element"),
        _ if node.attributes.is_empty() => node.preview.clone(),
        _ => format!("[{}] {}", node.attributes.join(", "), node.preview),
    };
    let writer = node.dot.map_or_default(|dot| dot.replica.to_string());
    [
        node.path.clone(),
        node.kind.name().into(),
        node.bytes.to_string(),
        writer,
        value,
    ]
}

/// An edit as a sentence without a full stop.
fn describe(edit: &Edit) -> String {
    let (path, preview, verb) = (&edit.path, &edit.preview, edit.action.name());
    let (characters, values) = (count(edit.events, "character"), count(edit.events, "value"));
    let what = match edit.action {
        Action::Wrote => format!("wrote {preview} to {path}"),
        Action::Created => format!("created the {preview} {path}"),
        Action::Counted => format!("counted {preview} at {path}"),
        Action::Typed => format!("typed \"{preview}\" in {path}"),
        Action::DeletedText if edit.events == 0 => format!("deleted text of {path}"),
        Action::DeletedText => format!("deleted {characters} of {path}"),
        Action::Formatted => format!("formatted {path} with {preview}"),
        Action::DeletedMarks => format!("deleted marks of {path}"),
        Action::Undid => format!("undid an edit of {path}"),
        Action::Deleted | Action::Cleared if edit.events > 1 => format!("{verb} {path} ({values})"),
        _ => format!("{verb} {path}"),
    };
    let when = time(edit.at).map_or_default(|time| format!(" at {time}"));
    match edit.writer() {
        Some(writer) => format!("{writer} {what}{when}"),
        None => format!("someone {what} (the tombstone was pruned)"),
    }
}

fn time(at: Option<Micros>) -> Option<String> {
    timestamp(at).map(|time| format!("{time:.3}"))
}

fn heading<T>(title: &str, page: &Page<T>) {
    counted_heading(title, page.items.len(), page.total);
}

fn counted_heading(title: &str, shown: usize, total: usize) {
    if total == 0 {
        println!("\n{title}: none");
    } else if shown == total {
        println!("\n{title}: {total}");
    } else {
        println!("\n{title}: {shown} of {total} (--limit shows more)");
    }
}

/// Prints rows under their titles, if there are any. A title that starts with `>` aligns its column to the right.
fn table<const N: usize>(titles: [&str; N], rows: impl Iterator<Item = [String; N]>) {
    let mut lines = vec![titles.map(|title| title.trim_start_matches('>').to_owned())];
    lines.extend(rows.map(|row| row.map(|cell| escape(&cell))));
    if lines.len() == 1 {
        return;
    }
    let widths: [usize; N] = std::array::from_fn(|column| {
        let widths = lines.iter().map(|cells| cells[column].chars().count());
        widths.max().unwrap_or(0).min(WIDEST)
    });
    for cells in lines {
        let cells = cells
            .iter()
            .zip(titles)
            .zip(widths)
            .map(|((cell, title), width)| {
                if title.starts_with('>') {
                    format!("{cell:>width$}")
                } else {
                    format!("{cell:width$}")
                }
            });
        line(format!("  {}", cells.collect::<Vec<_>>().join("  ")).trim_end());
    }
}

fn line(text: &str) {
    println!("{}", escape(text));
}
