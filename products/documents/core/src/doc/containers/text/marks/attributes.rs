//! The public types of formatted text.

use alloc::string::String;
use alloc::vec::Vec;

use crate::doc::json::is_json;
use crate::doc::{DocError, TextOp};

/// The value that removes an attribute.
pub(super) const NULL: &str = "null";

/// The formatting of text: names such as `bold`, with values as JSON text. In a change, `null` removes an attribute.
///
/// ```
/// use quorate::crdt::doc::Attributes;
///
/// let attributes = Attributes::new().with("color", r#""red""#)?.with("bold", "true")?;
/// assert_eq!(attributes.get("bold"), Some("true"));
/// assert!(attributes.with("color", "red").is_err());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attributes(Vec<(String, String)>);

impl Attributes {
    /// Returns no attributes, as plain text has.
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// Adds or replaces an attribute. Values are compared as text.
    ///
    /// # Errors
    ///
    /// Fails if the value is not valid JSON.
    pub fn with(mut self, name: &str, json: &str) -> Result<Self, DocError> {
        if !is_json(json) {
            return Err(DocError::NotJson);
        }
        self.set(name, json);
        Ok(self)
    }

    /// Returns the value of an attribute, as JSON text.
    pub fn get(&self, name: &str) -> Option<&str> {
        Some(&self.0[self.find(name).ok()?].1)
    }

    /// Iterates over the names and their values, in name order.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, json)| (&**name, &**json))
    }

    /// Returns whether there are no attributes.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the value of an attribute, or `null` if it is not set.
    pub(super) fn value(&self, name: &str) -> &str {
        self.get(name).unwrap_or(NULL)
    }

    pub(super) fn set(&mut self, name: &str, json: &str) {
        match self.find(name) {
            Ok(index) => self.0[index].1 = json.into(),
            Err(index) => self.0.insert(index, (name.into(), json.into())),
        }
    }

    /// The change that turns these attributes into `wanted`.
    pub(super) fn change_to(&self, wanted: &Self) -> Self {
        let mut change = Self::new();
        for side in [self, wanted] {
            for (name, _) in side.iter() {
                if self.value(name) != wanted.value(name) {
                    change.set(name, wanted.value(name));
                }
            }
        }
        change
    }

    /// Searches the attributes, which are always sorted by name and have each name once.
    fn find(&self, name: &str) -> Result<usize, usize> {
        self.0.binary_search_by(|(other, _)| (**other).cmp(name))
    }
}

/// One part of a formatted text, or of a change to one, as in Quill's deltas.
///
/// [`Doc::format_text_utf16`](crate::doc::Doc::format_text_utf16) has an example.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FormattedOp {
    /// What happens to the characters.
    pub op: TextOp,
    /// All attributes of inserted characters, or the changed attributes of retained ones. A deletion has none.
    pub attributes: Attributes,
}

impl FormattedOp {
    /// Combines an operation with attributes.
    pub fn new(op: TextOp, attributes: Attributes) -> Self {
        Self { op, attributes }
    }
}

impl From<TextOp> for FormattedOp {
    fn from(op: TextOp) -> Self {
        Self::new(op, Attributes::new())
    }
}

/// Whether text that is typed at the end of a mark continues it. See
/// [`Doc::configure_mark`](crate::doc::Doc::configure_mark).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Expand {
    /// It does, as for bold. This is the default.
    After,
    /// It does not. This is the default for `link` and `comment`.
    None,
}
