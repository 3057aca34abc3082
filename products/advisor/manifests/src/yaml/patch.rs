//! Sets one value in the text of a YAML or JSON file, and leaves all other bytes as they are.
//!
//! An alias or a merge key can make an edit reach further than intended. So the edited text is parsed again, and must
//! differ from the original in that one value only.

use std::ops::Range;

use saphyr_parser::ScalarStyle;

use super::split_mark;
use super::syntax::{Kind, Syntax};
use super::{Node, Place, Value, documents};

/// One step on the path to a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Field(String),
    Item(usize),
    /// Into the JSON document that a string holds. The value must exist there already.
    Embedded,
}

/// A value to write.
pub(crate) struct Change<'a> {
    /// The position of the mapping at which the path starts.
    pub(crate) object: Place,
    pub(crate) path: &'a [Step],
    /// A number, possibly with a unit.
    pub(crate) value: &'a str,
    /// Whether the value must be a string, even if it looks like a number.
    pub(crate) is_string: bool,
}

/// Fields that a new mapping needs before the field on the path. They describe the default CPU metric of an HPA.
const COMPANIONS: [(&str, &str, &str); 4] = [
    ("resource", "type", "Resource"),
    ("target", "name", "cpu"),
    ("targetAverageUtilization", "name", "cpu"),
    ("averageUtilization", "type", "Utilization"),
];

/// Returns the edited text, or `None` if the value cannot be set without changing another one.
pub(crate) fn set(text: &str, change: &Change<'_>) -> Option<String> {
    let (mark, text) = split_mark(text);
    let mut expected = list(documents(text).ok()?);
    let root = Syntax::parse(text)?;
    let object = root.mapping_at(change.object)?;
    let editor = Editor {
        text,
        change,
        newline: if text.contains("\r\n") { "\r\n" } else { "\n" },
        level: indentation_level(text, object),
    };
    let (range, replacement) = editor.edit(object, change.path)?;
    let edited = [&text[..range.start], &replacement, &text[range.end..]].concat();
    assign(
        object_at(&mut expected, change.object)?,
        change.path,
        change,
    )?;
    is_same(&expected, &list(documents(&edited).ok()?)).then(|| [mark, &edited].concat())
}

/// The bytes to replace, and their replacement.
type Edit = (Range<usize>, String);

struct Editor<'a> {
    text: &'a str,
    change: &'a Change<'a>,
    newline: &'static str,
    /// The white space of one level of indentation.
    level: String,
}

/// How the entries of an existing mapping are written.
#[derive(Clone, Copy)]
struct Style {
    is_flow: bool,
    is_json: bool,
    /// Whether each entry has a line of its own.
    has_lines: bool,
    quote: char,
}

impl Editor<'_> {
    /// Follows `path` from `parent` as far as the file has it.
    fn edit(&self, parent: &Syntax, path: &[Step]) -> Option<Edit> {
        let (name, rest) = match (path.split_first()?, &parent.kind) {
            ((Step::Item(index), rest), Kind::Sequence) => {
                return self.edit(parent.children.get(*index)?, rest);
            }
            ((Step::Embedded, rest), Kind::Scalar(json, _)) => {
                return self.edit_embedded(parent, json, rest);
            }
            ((Step::Field(name), rest), Kind::Mapping) => (name, rest),
            _ => return None,
        };
        let style = self.style(parent)?;
        match parent.entry(name) {
            None => self.insert(parent, name, &self.change.node(rest), style),
            Some((key, value)) if value.is_empty() => {
                Some(self.fill(key, value, &self.change.node(rest), style))
            }
            Some((_, value)) if rest.is_empty() => self.replace(value, style),
            Some((_, value)) => self.edit(value, rest),
        }
    }

    fn style(&self, mapping: &Syntax) -> Option<Style> {
        let last_key = mapping.children.iter().rev().nth(1)?;
        let is_flow = self.text[mapping.range.start..].starts_with('{');
        let quote_of = |value: &Syntax| match value.kind {
            Kind::Scalar(_, ScalarStyle::SingleQuoted) => Some('\''),
            Kind::Scalar(_, ScalarStyle::DoubleQuoted) => Some('"'),
            _ => None,
        };
        let before = line_before(self.text, last_key.range.start);
        Some(Style {
            is_flow,
            is_json: is_flow && quote_of(last_key) == Some('"'),
            has_lines: !is_flow || before.trim().is_empty(),
            quote: mapping.children.iter().find_map(quote_of).unwrap_or('"'),
        })
    }

    fn replace(&self, value: &Syntax, style: Style) -> Option<Edit> {
        match &value.kind {
            Kind::Alias | Kind::Scalar(_, ScalarStyle::Plain) => {
                Some((value.range.clone(), self.scalar(self.change.value, style)))
            }
            Kind::Scalar(old, _) => {
                let start = value.range.start + self.text[value.range.clone()].rfind(old.trim())?;
                Some((
                    start..start + old.trim().len(),
                    self.change.value.to_owned(),
                ))
            }
            Kind::Sequence | Kind::Mapping => None,
        }
    }

    /// Edits the JSON in a string. Escapes and folding do not change numbers, so the edit is found by counting them.
    fn edit_embedded(&self, string: &Syntax, json: &str, path: &[Step]) -> Option<Edit> {
        let (range, replacement) = embedded_edit(json, path, self.change)?;
        let old = json.get(range.clone()).filter(|old| !old.is_empty())?;
        let earlier = json[..range.start].matches(old).count();
        let written = &self.text[string.range.clone()];
        let start = string.range.start + written.match_indices(old).nth(earlier)?.0;
        Some((start..start + old.len(), replacement))
    }

    /// Replaces a null or an empty collection.
    fn fill(&self, key: &Syntax, value: &Syntax, node: &Node, style: Style) -> Edit {
        let written = self.value(node, &indentation(self.text, key.range.start), style);
        let start = self.text[..value.range.start].trim_end().len();
        if style.is_flow || matches!(node.value, Value::Scalar(_)) {
            return (start..value.range.end, written);
        }
        let comment = line_after(self.text, value.range.end);
        let range = start..value.range.end + comment.len();
        (range, format!("{comment}{written}"))
    }

    /// Adds a field at the end of a mapping, or a minimum after the corresponding maximum.
    fn insert(&self, mapping: &Syntax, name: &str, node: &Node, style: Style) -> Option<Edit> {
        let [.., last_key, last] = &mapping.children[..] else {
            return None;
        };
        let maximum = mapping.entry(&name.replacen("min", "max", 1));
        let (key, previous) = maximum.unwrap_or((last_key, last));
        let indent = indentation(self.text, key.range.start);
        let entry = self.entry(name, node, &indent, style);
        let (end, newline) = (previous.range.end, self.newline);
        let rest = line_after(self.text, end);
        let line = end..end + rest.len();
        let code = rest.split('#').next().unwrap_or_default().trim();
        Some(match (style.is_flow, style.has_lines, code) {
            (false, ..) => (line, format!("{rest}{newline}{indent}{entry}")),
            (true, true, "") => (line, format!(",{rest}{newline}{indent}{entry}")),
            (true, true, ",") => (line, format!("{rest}{newline}{indent}{entry},")),
            _ => (end..end, format!(", {entry}")),
        })
    }

    /// Writes a key that begins after `indent`, and its value.
    fn entry(&self, name: &str, node: &Node, indent: &str, style: Style) -> String {
        let quote = if style.is_json { "\"" } else { "" };
        format!("{quote}{name}{quote}:{}", self.value(node, indent, style))
    }

    /// Writes the text that follows the colon of a key.
    fn value(&self, node: &Node, indent: &str, style: Style) -> String {
        let (inner, newline) = (format!("{indent}{}", self.level), self.newline);
        let (parts, open, close) = match &node.value {
            Value::Sequence(items) if style.is_flow => {
                let item = |item| self.value(item, &inner, style).trim_start().to_owned();
                (items.iter().map(item).collect(), '[', ']')
            }
            Value::Sequence(items) => {
                let inner = format!("{inner}  ");
                let separator = format!("{newline}{inner}");
                let item =
                    |item| format!("- {}", self.entries(item, &inner, style).join(&separator));
                (items.iter().map(item).collect(), '[', ']')
            }
            Value::Mapping(_) => (self.entries(node, &inner, style), '{', '}'),
            Value::Scalar(text) => return format!(" {}", self.scalar(text, style)),
            Value::Null => return String::new(),
        };
        let next = format!("{newline}{inner}");
        match (style.is_flow, style.has_lines) {
            (false, _) => format!("{next}{}", parts.join(&next)),
            (true, false) => format!(" {open}{}{close}", parts.join(", ")),
            (true, true) => {
                let body = parts.join(&format!(",{next}"));
                format!(" {open}{next}{body}{newline}{indent}{close}")
            }
        }
    }

    fn entries(&self, mapping: &Node, indent: &str, style: Style) -> Vec<String> {
        let entry = |(name, node): &(String, Node)| self.entry(name, node, indent, style);
        mapping.entries_at(&[]).iter().map(entry).collect()
    }

    fn scalar(&self, text: &str, style: Style) -> String {
        let is_number = text.bytes().all(|c| c.is_ascii_digit() || c == b'.');
        if self.change.is_string || style.is_json && !is_number {
            format!("{0}{text}{0}", style.quote)
        } else {
            text.to_owned()
        }
    }
}

impl Change<'_> {
    /// Builds the value inside the collections that `path` leads through.
    fn node(&self, path: &[Step]) -> Node {
        let mut node = Node::mapping(Place::START);
        match path.split_first() {
            Some((Step::Field(name), rest)) => {
                let is_metric = self.path.contains(&Step::Field("metrics".into()));
                for (field, companion, value) in COMPANIONS {
                    if is_metric && field == name {
                        node.put(companion, Node::text(Place::START, value));
                    }
                }
                node.put(name, self.node(rest));
                node
            }
            Some((_, rest)) => list(vec![self.node(rest)]),
            None => Node::text(Place::START, self.value),
        }
    }
}

fn embedded_edit(json: &str, path: &[Step], change: &Change<'_>) -> Option<Edit> {
    let editor = Editor {
        text: json,
        change,
        newline: "",
        level: String::new(),
    };
    editor.edit(Syntax::parse(json)?.children.first()?, path)
}

/// Makes the change in the parsed tree, in which aliases are copies.
fn assign(node: &mut Node, path: &[Step], change: &Change<'_>) -> Option<()> {
    let is_empty = node.entries_at(&[]).is_empty() && node.items_at(&[]).is_empty();
    match path.split_first() {
        Some((Step::Embedded, rest)) => {
            let mut json = node.text_at(&[])?.to_owned();
            let (range, replacement) = embedded_edit(&json, rest, change)?;
            json.replace_range(range, &replacement);
            node.value = Value::Scalar(json);
        }
        Some((Step::Item(index), rest)) if !is_empty => {
            assign(node.items_mut().get_mut(*index)?, rest, change)?;
        }
        Some((Step::Field(name), rest)) if !is_empty => match node.field_mut(name) {
            Some(field) => assign(field, rest, change)?,
            None => node.put(name, change.node(rest)),
        },
        _ => *node = change.node(path),
    }
    Some(())
}

/// Finds the document or list item that begins at `place`.
fn object_at(documents: &mut Node, place: Place) -> Option<&mut Node> {
    let mut documents = documents.items_mut().iter_mut();
    documents.find_map(|document| {
        if document.place == place {
            return Some(document);
        }
        let mut items = document.field_mut("items")?.items_mut().iter_mut();
        items.find(|item| item.place == place)
    })
}

/// Compares two values, regardless of their positions and of the order of fields.
fn is_same(one: &Node, other: &Node) -> bool {
    match (&one.value, &other.value) {
        (Value::Null, Value::Null) => true,
        (Value::Scalar(one), Value::Scalar(other)) => one == other,
        (Value::Sequence(one), Value::Sequence(other)) => {
            one.len() == other.len() && one.iter().zip(other).all(|(a, b)| is_same(a, b))
        }
        (Value::Mapping(fields), Value::Mapping(others)) => {
            let has = |(name, node): &(String, Node)| {
                other.field(name).is_some_and(|other| is_same(node, other))
            };
            fields.len() == others.len() && fields.iter().all(has)
        }
        _ => false,
    }
}

const fn list(items: Vec<Node>) -> Node {
    Node {
        place: Place::START,
        value: Value::Sequence(items),
    }
}

/// The white space by which the file indents the first nested mapping of `object`.
fn indentation_level(text: &str, object: &Syntax) -> String {
    let level = |entry: &[Syntax; 2]| {
        let (key, inner) = (&entry[0], entry[1].children.first()?);
        let outer = indentation(text, key.range.start);
        let level = indentation(text, inner.range.start);
        let is_nested = entry[1].kind == Kind::Mapping && inner.place.line > key.place.line;
        let level = level.strip_prefix(&outer).map(str::to_owned);
        level.filter(|level| is_nested && !level.is_empty())
    };
    let mut entries = object.children.as_chunks().0.iter();
    entries.find_map(level).unwrap_or_else(|| "  ".to_owned())
}

/// The white space that aligns a new line with the byte `at`.
fn indentation(text: &str, at: usize) -> String {
    let blank = |c| if c == '\t' { c } else { ' ' };
    line_before(text, at).chars().map(blank).collect()
}

fn line_before(text: &str, at: usize) -> &str {
    let mut lines = text[..at].rsplit(['\n', '\r']);
    lines.next().unwrap_or_default()
}

fn line_after(text: &str, at: usize) -> &str {
    text[at..].split(['\n', '\r']).next().unwrap_or_default()
}
