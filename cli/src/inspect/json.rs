//! The JSON output of `quorate inspect`.

use quorate::Micros;
use quorate::crdt::inspect::{
    Comparison, Conflict, Edit, Encoding, Hidden, Missing, Node, Outcome, Page, Summary, Writer,
};
use serde_json::{Value, json};

use super::{Report, Source, timestamp};

pub(super) fn document(report: &Report<'_>) -> Value {
    let summary = report.inspection.summary();
    let largest = report.largest.iter();
    let largest =
        largest.map(|it| json!({ "path": it.path, "bytes": it.bytes, "is_rest": it.is_rest }));
    json!({
        "file": source(&report.source),
        "size": {
            "image_bytes": summary.image_bytes,
            "content_bytes": summary.content_bytes,
            "hidden_bytes": summary.hidden_bytes,
            "tombstone_bytes": summary.tombstone_bytes,
            "other_bytes": summary.other_bytes,
        },
        "largest": largest.collect::<Value>(),
        "fields": report.fields.iter().map(|it| json!({ "path": it.path, "bytes": it.bytes })).collect::<Value>(),
        "largest_children": report.largest_children.iter().map(node).collect::<Value>(),
        "writers": summary.writers.iter().map(|it| writer(it, summary)).collect::<Value>(),
        "path": report.path,
        "node": report.node.as_ref().map(node),
        "children": report.children.as_ref().map(|children| page(children, node)),
        "tombstones": page(&report.tombstones, edit),
        "hidden": page(&report.hidden, hidden),
    })
}

pub(super) fn comparison([first, second]: &[Source; 2], comparison: &Comparison) -> Value {
    json!({
        "first": source(first),
        "second": source(second),
        "first_lacks": missing(&comparison.first_lacks),
        "second_lacks": missing(&comparison.second_lacks),
        "conflicts": page(&comparison.conflicts, conflict),
    })
}

fn source(source: &Source) -> Value {
    let log = match source.encoding {
        Encoding::Log {
            format, records, ..
        } => json!({ "format": format, "records": records }),
        _ => Value::Null,
    };
    json!({
        "name": source.name,
        "bytes": source.bytes,
        "encoding": source.encoding.name(),
        "log": log,
        "warnings": source.warnings.iter().map(ToString::to_string).collect::<Value>(),
    })
}

fn page<T>(page: &Page<T>, item: fn(&T) -> Value) -> Value {
    json!({ "total": page.total, "items": page.items.iter().map(item).collect::<Value>() })
}

fn writer(writer: &Writer, summary: &Summary) -> Value {
    json!({
        "writer": writer.replica.to_string(),
        "events": writer.events,
        "values": writer.values,
        "characters": writer.characters,
        "tombstones": writer.tombstones,
        "horizon": summary.horizon.get(writer.replica),
        "bytes": writer.bytes,
        "last_write": time(writer.last_write),
    })
}

fn node(node: &Node) -> Value {
    json!({
        "key": node.key,
        "path": node.path,
        "kind": node.kind.name(),
        "preview": node.preview,
        "attributes": node.attributes,
        "children": node.children,
        "bytes": node.bytes,
        "writer": node.dot.map(|dot| dot.replica.to_string()),
        "sequence": node.dot.map(|dot| dot.counter),
        "time": time(node.at),
    })
}

fn edit(edit: &Edit) -> Value {
    json!({
        "path": edit.path,
        "action": edit.action.name(),
        "preview": edit.preview,
        "events": edit.events,
        "writer": edit.writer().map(|writer| writer.to_string()),
        "sequence": edit.dot.map(|dot| dot.counter),
        "time": time(edit.at),
    })
}

fn hidden(hidden: &Hidden) -> Value {
    json!({
        "edit": edit(&hidden.edit),
        "by": hidden.by.as_ref().map(edit),
        "rule": hidden.rule.name(),
        "text": hidden.rule.sentence(),
    })
}

fn missing(missing: &Missing) -> Value {
    json!({ "events": missing.events, "edits": page(&missing.edits, edit) })
}

fn conflict(conflict: &Conflict) -> Value {
    json!({
        "path": conflict.path,
        "first": edit(&conflict.first),
        "second": edit(&conflict.second),
        "outcome": match conflict.outcome {
            Outcome::First => "first",
            Outcome::Second => "second",
            Outcome::Both => "both",
        },
        "merged": conflict.merged,
        "rule": conflict.rule.name(),
        "text": conflict.rule.sentence(),
    })
}

fn time(at: Option<Micros>) -> Option<String> {
    timestamp(at).map(|time| time.to_string())
}
