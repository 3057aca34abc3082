//! A formatted text that keeps the attributes of each character, and knows nothing about marks.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

use quorate::Random;
use quorate::crdt::doc::{Attributes, Doc, FormattedOp, Place, TextOp};

/// The attribute that tests set on line ends and embeds, and nowhere else.
pub(super) const BLOCK: &str = "block";

type Style = Rc<BTreeMap<String, String>>;

/// Its indices count characters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in super::super) struct Model(pub(in super::super) Vec<(char, Style)>);

impl Model {
    pub(in super::super) fn of(doc: &Doc, text: &Place) -> Self {
        let ops = doc
            .text_delta_utf16(text, 0, doc.text_len_utf16(text))
            .expect("a text");
        assert!(ops.is_sorted_by(|one, next| one.attributes != next.attributes));
        let mut model = Self::default();
        model.apply(&ops).expect("insertions");
        assert_eq!(model.string(0..model.0.len()), doc.read_text(text));
        model
    }

    /// Returns `None` if the operations do not fit.
    pub(in super::super) fn apply(&mut self, ops: &[FormattedOp]) -> Option<()> {
        let mut index = 0;
        for FormattedOp { op, attributes, .. } in ops {
            match op {
                TextOp::Insert(string) => {
                    self.insert(index, string, &changed(&Style::default(), attributes));
                    index += string.chars().count();
                }
                TextOp::DeleteUtf16(units) => drop(self.0.drain(index..self.skip(index, *units)?)),
                TextOp::RetainUtf16(units) => {
                    let end = self.skip(index, *units)?;
                    for (_, style) in &mut self.0[index..end] {
                        *style = changed(style, attributes);
                    }
                    index = end;
                }
            }
        }
        Some(())
    }

    /// Inserts a string with the expanding attributes on its left, and the others that both neighbours share.
    pub(in super::super) fn type_text(&mut self, index: usize, string: &str) {
        let left = self.0[..index].last().map(|(_, style)| (**style).clone());
        let mut style = left.unwrap_or_default();
        style.retain(|name, value| match name.split(':').next() {
            Some(BLOCK) => false,
            Some("link" | "comment") => self.value(index, name) == Some(value),
            _ => true,
        });
        self.insert(index, string, &Rc::new(style));
    }

    pub(in super::super) fn value(&self, index: usize, name: &str) -> Option<&str> {
        self.0.get(index)?.1.get(name).map(String::as_str)
    }

    pub(in super::super) fn string(&self, range: Range<usize>) -> String {
        self.0[range].iter().map(|it| it.0).collect()
    }

    /// The length of a range in UTF-16 code units.
    pub(in super::super) fn units(&self, range: Range<usize>) -> usize {
        self.0[range].iter().map(|it| it.0.len_utf16()).sum()
    }

    fn insert(&mut self, index: usize, string: &str, style: &Style) {
        let characters = string.chars().map(|it| (it, Rc::clone(style)));
        self.0.splice(index..index, characters);
    }

    fn skip(&self, mut index: usize, mut units: usize) -> Option<usize> {
        while units > 0 {
            units = units.checked_sub(self.0.get(index)?.0.len_utf16())?;
            index += 1;
        }
        Some(index)
    }
}

/// Sets or removes one or two attributes. Few names and values make many conflicts.
pub(in super::super) fn random_attributes(random: &mut Random) -> Attributes {
    let mut attributes = Attributes::new();
    for _ in 0..=random.below(2) {
        let name = ["color", "color", "link", "comment:1"][random.index(4)];
        let value = ["null", "1", "2"][random.index(3)];
        attributes = attributes.with(name, value).expect("JSON");
    }
    attributes
}

pub(in super::super) fn attribute(name: &str, value: &str) -> Attributes {
    Attributes::new().with(name, value).expect("JSON")
}

/// A string after some operations; `None` if they do not fit it.
pub(in super::super) fn edited(text: &str, ops: &[TextOp]) -> Option<String> {
    let old: Vec<u16> = text.encode_utf16().collect();
    let (mut rest, mut new) = (&old[..], Vec::new());
    for op in ops {
        match op {
            TextOp::RetainUtf16(length) => new.extend(rest.split_off(..*length)?),
            TextOp::Insert(string) => new.extend(string.encode_utf16()),
            TextOp::DeleteUtf16(length) => rest = rest.get(*length..)?,
        }
    }
    String::from_utf16(&[&new, rest].concat()).ok()
}

fn changed(style: &Style, attributes: &Attributes) -> Style {
    let mut changed = Rc::clone(style);
    for (name, value) in attributes.iter() {
        match value {
            "null" => Rc::make_mut(&mut changed).remove(name),
            _ => Rc::make_mut(&mut changed).insert(name.into(), value.into()),
        };
    }
    changed
}
