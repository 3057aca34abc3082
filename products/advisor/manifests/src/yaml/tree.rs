//! From the parser's events to trees.

use std::collections::{BTreeMap, BTreeSet};

use saphyr_parser::{Event, Marker, Parser, ScalarStyle};

use super::{Node, Place, Value, YamlFault};

/// The size limit of a manifest.
pub const MAX_BYTES: usize = 16 << 20;
pub(crate) const MAX_DEPTH: usize = 64;
/// The most values that anchors and aliases may copy. The size of the file limits all others.
const MAX_COPIES: usize = 1_000_000;
/// A text counts as one more value for each so many bytes, or aliases of a long one could exhaust memory.
const VALUE_BYTES: usize = 64;

/// The documents of a file, those that are empty left out.
pub(crate) fn documents(text: &str) -> Result<Vec<Node>, (Place, YamlFault)> {
    if text.len() > MAX_BYTES {
        return Err((Place { line: 1, column: 1 }, YamlFault::TooLong));
    }
    let (_, text) = split_mark(text);
    match parsed(text) {
        Err((_, YamlFault::Syntax(_))) if text.contains(['\u{a0}', '`']) => parsed(&unpasted(text)),
        result => result,
    }
}

/// Splits a text into its byte order mark, which may be empty, and the rest.
///
/// A decoder drops the mark, but `fs::read_to_string` and Node's `readFileSync` leave it in the text.
pub(crate) fn split_mark(text: &str) -> (&str, &str) {
    let rest = text.trim_prefix('\u{feff}');
    text.split_at(text.len() - rest.len())
}

fn parsed(text: &str) -> Result<Vec<Node>, (Place, YamlFault)> {
    let mut builder = Builder::default();
    for event in Parser::new_from_str(text) {
        let (event, span) = event.map_err(|error| {
            (
                place(*error.marker()),
                YamlFault::Syntax(error.info().into()),
            )
        })?;
        let at = place(span.start);
        builder.take(event, at).map_err(|fault| (at, fault))?;
    }
    Ok(builder.documents)
}

/// A text that was copied from a page, with spaces for its no-break spaces, and the fences around it as
/// comments. Lines and columns stay as they are.
pub(super) fn unpasted(text: &str) -> String {
    let lines = text.split_inclusive('\n').map(|line| {
        let line = line.replace('\u{a0}', " ");
        match line.strip_prefix("```") {
            Some(rest) => format!("#``{rest}"),
            None => line,
        }
    });
    lines.collect()
}

pub(super) fn place(marker: Marker) -> Place {
    Place {
        line: marker.line(),
        column: marker.col() + 1,
    }
}

/// A collection whose end has not come yet.
struct Open {
    node: Node,
    anchor: usize,
    /// In a mapping: the name whose value comes next.
    name: Option<String>,
    /// In a mapping: all names so far.
    names: BTreeSet<String>,
}

#[derive(Default)]
struct Builder {
    /// From the outside in.
    open: Vec<Open>,
    /// Values that aliases may repeat, with how many values each is.
    anchors: BTreeMap<usize, (Node, usize)>,
    copies: usize,
    documents: Vec<Node>,
}

impl Builder {
    fn take(&mut self, event: Event<'_>, place: Place) -> Result<(), YamlFault> {
        match event {
            Event::Scalar(text, style, anchor, tag) => {
                let mut node = Node {
                    place,
                    value: scalar(&text, style),
                };
                // `!Ref Name` is CloudFormation's short form of `{Ref: Name}`.
                if let Some(tag) = tag
                    && matches!(
                        tag.suffix.as_str(),
                        "Ref" | "Sub" | "GetAtt" | "ImportValue"
                    )
                {
                    let argument = std::mem::replace(&mut node, Node::mapping(place));
                    node.put(&tag.suffix, argument);
                }
                self.close(node, anchor)
            }
            Event::SequenceStart(anchor, _) => {
                self.begin(Value::Sequence(Vec::new()), place, anchor)
            }
            Event::MappingStart(anchor, _) => self.begin(Value::Mapping(Vec::new()), place, anchor),
            Event::SequenceEnd | Event::MappingEnd => match self.open.pop() {
                Some(open) => self.close(merged(open.node, open.names)?, open.anchor),
                None => Ok(()),
            },
            Event::Alias(anchor) => self.repeat(anchor, place),
            Event::DocumentStart(_) => {
                self.anchors.clear();
                Ok(())
            }
            Event::DocumentEnd | Event::StreamStart | Event::StreamEnd | Event::Nothing => Ok(()),
        }
    }

    fn begin(&mut self, value: Value, place: Place, anchor: usize) -> Result<(), YamlFault> {
        if self.open.len() == MAX_DEPTH {
            return Err(YamlFault::TooDeep);
        }
        self.open.push(Open {
            node: Node { place, value },
            anchor,
            name: None,
            names: BTreeSet::new(),
        });
        Ok(())
    }

    /// The value that `anchor` names, once more. It keeps the place where it was written.
    fn repeat(&mut self, anchor: usize, place: Place) -> Result<(), YamlFault> {
        let (node, size) = self.anchors.get(&anchor).cloned().unwrap_or((
            Node {
                place,
                value: Value::Null,
            },
            1,
        ));
        self.count(size)?;
        if self.open.len() + depth(&node) > MAX_DEPTH {
            return Err(YamlFault::TooDeep);
        }
        self.close(node, 0)
    }

    /// Puts a finished value where it belongs.
    fn close(&mut self, node: Node, anchor: usize) -> Result<(), YamlFault> {
        if anchor != 0 {
            let size = size(&node);
            // The copy for later aliases is as much memory as the value.
            self.count(size)?;
            self.anchors.insert(anchor, (node.clone(), size));
        }
        let Some(parent) = self.open.last_mut() else {
            if !matches!(node.value, Value::Null) {
                self.documents.push(node);
            }
            return Ok(());
        };
        match (&mut parent.node.value, parent.name.take()) {
            (Value::Sequence(items), _) => items.push(node),
            (Value::Mapping(fields), Some(name)) => fields.push((name, node)),
            (Value::Mapping(_), None) => {
                let Value::Scalar(name) = node.value else {
                    return Err(YamlFault::NameNotText);
                };
                if !parent.names.insert(name.clone()) {
                    return Err(YamlFault::Twice(name));
                }
                parent.name = Some(name);
            }
            (Value::Null | Value::Scalar(_), _) => {}
        }
        Ok(())
    }

    fn count(&mut self, copies: usize) -> Result<(), YamlFault> {
        self.copies += copies;
        if self.copies > MAX_COPIES {
            return Err(YamlFault::TooMany);
        }
        Ok(())
    }
}

/// A mapping with the fields of those that its `<<` names, where it has none of that name itself (merge
/// keys of YAML 1.1, as `kubectl` reads them). The first one that has a field wins.
fn merged(mut node: Node, mut names: BTreeSet<String>) -> Result<Node, YamlFault> {
    let Some(source) = node.take("<<") else {
        return Ok(node);
    };
    let sources = match source.value {
        Value::Sequence(sources) => sources,
        _ => vec![source],
    };
    for source in sources {
        let Value::Mapping(fields) = source.value else {
            let words = "`<<` takes a mapping or a list of mappings";
            return Err(YamlFault::Syntax(words.into()));
        };
        for (name, value) in fields {
            if names.insert(name.clone()) {
                node.put(&name, value);
            }
        }
    }
    Ok(node)
}

pub(super) fn is_null(text: &str, style: ScalarStyle) -> bool {
    style == ScalarStyle::Plain && matches!(text, "" | "~" | "null" | "Null" | "NULL")
}

fn scalar(text: &str, style: ScalarStyle) -> Value {
    if is_null(text, style) {
        return Value::Null;
    }
    Value::Scalar(text.to_owned())
}

fn size(node: &Node) -> usize {
    1 + match &node.value {
        Value::Null => 0,
        Value::Scalar(text) => text.len() / VALUE_BYTES,
        Value::Sequence(items) => items.iter().map(size).sum(),
        Value::Mapping(fields) => fields
            .iter()
            .map(|(name, node)| 1 + name.len() / VALUE_BYTES + size(node))
            .sum(),
    }
}

fn depth(node: &Node) -> usize {
    match &node.value {
        Value::Null | Value::Scalar(_) => 0,
        Value::Sequence(items) => 1 + items.iter().map(depth).max().unwrap_or(0),
        Value::Mapping(fields) => {
            1 + fields
                .iter()
                .map(|(_, node)| depth(node))
                .max()
                .unwrap_or(0)
        }
    }
}
