//! Checks that the JSON Schema and the tables of the format reference match the scenario types.
//!
//! `cargo xtask schema` runs this with `QUORATE_WRITE`, and the files are written in place of being compared.
#![cfg(feature = "schema")]

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use quorate_autoscale::Strategy;
use serde_json::Value;

fn path(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file)
}

fn compare_or_write(file: &str, text: &str) {
    let path = path(file);
    if std::env::var_os("QUORATE_WRITE").is_some() {
        fs::write(&path, text).expect("the file can be written");
        return;
    }
    let found = fs::read_to_string(&path).expect("the file is there");
    assert!(
        found == text,
        "{file} is out of date: run `cargo xtask schema`"
    );
}

#[test]
fn the_schema_is_that_of_the_types() {
    let schema: Value = quorate_sim::scenario_schema();
    compare_or_write("docs/scenario.schema.json", &(lines(&schema, 0) + "\n"));
}

#[test]
fn the_tables_are_those_of_the_schema() {
    let schema = quorate_sim::scenario_schema();
    let file = "docs/reference/formats/scenario.md";
    let mut text = fs::read_to_string(path(file)).expect("the file is there");
    let mut fields = "| Field | Default | Range | Description |\n|---|---|---|---|\n".to_owned();
    list_fields(&schema, &schema, "", &mut fields);
    replace(&mut text, "fields", &fields);
    replace(
        &mut text,
        "loads",
        &variants(&schema["$defs"]["Load"], "kind"),
    );
    replace(
        &mut text,
        "actions",
        &variants(&schema["$defs"]["TimedAction"], "do"),
    );
    compare_or_write(file, &text);
}

#[test]
fn the_strategy_defaults_are_those_of_the_types() {
    let file = "docs/reference/formats/policy.md";
    let mut text = fs::read_to_string(path(file)).expect("the file is there");
    let mut rows = "| `kind` | Defaults |\n|---|---|\n".to_owned();
    for kind in Strategy::ALL_KINDS {
        let strategy =
            serde_json::to_value(Strategy::of_kind(kind)).expect("plain data has a JSON form");
        let settings = strategy.as_object().into_iter().flatten();
        let settings: Vec<String> = settings
            .filter(|(name, _)| *name != "kind")
            .map(|(name, default)| format!("`{name}:{default}`"))
            .collect();
        writeln!(rows, "| `{kind}` | {} |", settings.join(", ")).expect("a text grows");
    }
    replace(&mut text, "strategies", &rows);
    compare_or_write(file, &text);
}

/// Puts the text between the two comments that name it.
fn replace(document: &mut String, name: &str, text: &str) {
    let (begin, end) = (
        format!("<!-- {name}: written by `cargo xtask schema` -->\n"),
        format!("<!-- /{name} -->"),
    );
    let found = document.find(&begin).zip(document.find(&end));
    let (from, to) = found.unwrap_or_else(|| panic!("the page has no markers for {name}"));
    document.replace_range(from + begin.len()..to, &format!("\n{text}\n"));
}

/// A row for each field, and for each field of a section.
fn list_fields(schema: &Value, part: &Value, within: &str, rows: &mut String) {
    for (name, field) in part["properties"].as_object().into_iter().flatten() {
        let section = field["$ref"]
            .as_str()
            .map_or(field, |it| schema.pointer(&it[1..]).expect("it is defined"));
        let is_section = section["properties"].is_object() && name != "autoscale";
        let is_required = part["required"]
            .as_array()
            .is_some_and(|all| all.contains(&name.as_str().into()));
        let default = match field.get("default") {
            Some(default) => format!("`{default}`"),
            None if is_required => "*required*".into(),
            None => String::new(),
        };
        let (range, about) = (range(field), about(field));
        writeln!(rows, "| `{within}{name}` | {default} | {range} | {about} |")
            .expect("a text grows");
        if is_section {
            list_fields(schema, section, &format!("{within}{name}."), rows);
        }
    }
}

/// The values that a number may have. The limit of its integer type is left out.
fn range(field: &Value) -> String {
    let Some((least, most)) = field["minimum"].as_u64().zip(field["maximum"].as_u64()) else {
        return String::new();
    };
    let (zero, least) = match field["anyOf"][1]["minimum"].as_u64() {
        Some(least) => ("0, or ", least),
        None => ("", least),
    };
    let is_time = field["format"] == "micros";
    let text = |number: u64| {
        if is_time {
            time(number)
        } else {
            number.to_string()
        }
    };
    if [u32::MAX.into(), u64::MAX].contains(&most) {
        format!("{zero}{} or more", text(least))
    } else {
        format!("{zero}{} to {}", text(least), text(most))
    }
}

/// Writes microseconds in the largest unit that keeps the number whole.
fn time(micros: u64) -> String {
    let units = [
        ("d", 86_400_000_000),
        ("h", 3_600_000_000),
        ("min", 60_000_000),
        ("s", 1_000_000),
        ("ms", 1_000),
    ];
    let fits = |(_, unit): &(&str, u64)| micros > 0 && micros.is_multiple_of(*unit);
    let unit = units.into_iter().find(fits);
    unit.map_or(micros.to_string(), |(name, unit)| {
        format!("{} {name}", micros / unit)
    })
}

/// A row for each variant.
fn variants(part: &Value, tag: &str) -> String {
    let mut rows = format!("| `{tag}` | Fields | Description |\n|---|---|---|\n");
    for variant in part["oneOf"].as_array().into_iter().flatten() {
        let fields = variant["properties"].as_object().into_iter().flatten();
        let required = variant["required"].as_array();
        let names = fields
            .filter(|(name, _)| ![tag, "at"].contains(&name.as_str()))
            .map(|(name, _)| {
                let is_required = required.is_some_and(|all| all.contains(&name.as_str().into()));
                format!("`{name}`{}", if is_required { "" } else { "?" })
            });
        let names = names.collect::<Vec<_>>().join(", ");
        let name = variant["properties"][tag]["const"]
            .as_str()
            .unwrap_or_default();
        writeln!(rows, "| `{name}` | {names} | {} |", about(variant)).expect("a text grows");
    }
    rows
}

fn about(part: &Value) -> String {
    part["description"]
        .as_str()
        .unwrap_or_default()
        .replace("\n\n", " ")
}

/// JSON in which whatever fits into a line stands in one.
fn lines(value: &Value, depth: usize) -> String {
    let short = value.to_string();
    let parts: Vec<String> = match value {
        _ if short.len() + 2 * depth <= 110 => return short,
        Value::Array(items) => items.iter().map(|item| lines(item, depth + 1)).collect(),
        Value::Object(fields) => (fields.iter())
            .map(|(name, field)| {
                format!(
                    "{}: {}",
                    Value::from(name.as_str()),
                    lines(field, depth + 1)
                )
            })
            .collect(),
        _ => return short,
    };
    let (open, close) = if value.is_array() {
        ('[', ']')
    } else {
        ('{', '}')
    };
    let indent = "  ".repeat(depth);
    let parts = parts.join(&format!(",\n{indent}  "));
    format!("{open}\n{indent}  {parts}\n{indent}{close}")
}
