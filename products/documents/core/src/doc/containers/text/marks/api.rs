//! The public methods for formatted text.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_crdt::text::Placement;

use super::attributes::{Attributes, Expand, FormattedOp};
use super::view::units;
use super::write::Span;
use crate::doc::{Doc, DocError, Place, TextOp};

/// Stands for an embedded object.
pub(super) const EMBED: char = '\u{fffc}';

impl Doc {
    /// Sets attributes on `length` UTF-16 code units of a text, starting at an index. The value `null` removes one.
    ///
    /// A call that changes nothing writes nothing. In a range of only `\n` and U+FFFC, each character gets attributes
    /// of its own, which no typed text inherits. Use that for lines and embedded objects.
    ///
    /// ```
    /// use quorate::crdt::doc::{Attributes, Doc, FormattedOp, Place, Shape, TextOp};
    /// use quorate::crdt::{ReplicaId, Replicated};
    /// use quorate::{Micros, NodeId};
    ///
    /// let [mut phone, mut laptop] = [1, 2].map(|node| Doc::new(ReplicaId::first(NodeId(node))));
    /// let note = Place::new("note", Shape::Text).expect("a valid name");
    /// phone.insert_text_utf16(Micros(1), &note, 0, "Buy milk today")?;
    /// laptop.merge(&phone)?;
    ///
    /// let bold = Attributes::new().with("bold", "true")?;
    /// phone.format_text_utf16(Micros(2), &note, 0, 8, &bold)?;
    /// laptop.insert_text_utf16(Micros(2), &note, 4, "oat ")?;
    /// phone.merge(&laptop)?;
    /// assert_eq!(phone.text_delta_utf16(&note, 0, phone.text_len_utf16(&note))?, [
    ///     FormattedOp::new(TextOp::Insert("Buy oat milk".into()), bold),
    ///     TextOp::Insert(" today".into()).into(),
    /// ]);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`delete_text_utf16`](Self::delete_text_utf16).
    pub fn format_text_utf16(
        &mut self,
        now: Micros,
        text: &Place,
        index: usize,
        length: usize,
        attributes: &Attributes,
    ) -> Result<(), DocError> {
        let format = FormattedOp::new(TextOp::RetainUtf16(length), attributes.clone());
        self.apply_text_delta_utf16(now, text, &[TextOp::RetainUtf16(index).into(), format])
    }

    /// Inserts, deletes and formats text. Insertions get exactly their attributes, and inherit none.
    ///
    /// # Errors
    ///
    /// Fails before it writes anything if `text` is not a text, if an operation extends beyond the end or splits a
    /// surrogate pair, or if the container [is not writable](Self#write-errors).
    pub fn apply_text_delta_utf16(
        &mut self,
        now: Micros,
        text: &Place,
        ops: &[FormattedOp],
    ) -> Result<(), DocError> {
        // Every operation is validated before the first one writes. `end` is an index into the text as it is now.
        let mut end = 0_usize;
        for part in ops {
            if let TextOp::RetainUtf16(length) | TextOp::DeleteUtf16(length) = part.op {
                end = end.saturating_add(length);
            }
            self.gap(text, end)?;
        }
        let mut spans = Vec::new();
        let mut index = 0;
        let mut is_inserted = false;
        for (number, FormattedOp { op, attributes }) in ops.iter().enumerate() {
            let start = index;
            match op {
                TextOp::RetainUtf16(length) => index += length,
                TextOp::DeleteUtf16(length) => self.delete_text_utf16(now, text, index, *length)?,
                TextOp::Insert(string) => {
                    // `placement` has decided for all adjacent insertions at the first one. The others follow it.
                    let placement = if is_inserted {
                        Placement::Anywhere
                    } else {
                        self.placement(&text.path, index, &ops[number..])
                    };
                    self.insert_characters(now, text, index, string, placement)?;
                    index += units(string);
                }
            }
            is_inserted = matches!(op, TextOp::Insert(_));
            if start < index && (is_inserted || !attributes.is_empty()) {
                let string = self.view(&text.path).string(&(start..index));
                spans.push(Span {
                    range: start..index,
                    attributes,
                    is_inserted,
                    is_isolated: string.chars().all(|it| it == '\n' || it == EMBED),
                });
            }
        }
        // Marks come last, or each would expand over the insertions that follow it.
        self.formatter(now, &text.path).format(&spans)
    }

    /// Returns `length` UTF-16 code units of a text as insertions with their attributes, starting at an index.
    /// Neighbours with equal attributes are joined.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a text, or if the range extends beyond the end or splits a surrogate pair.
    pub fn text_delta_utf16(
        &self,
        text: &Place,
        index: usize,
        length: usize,
    ) -> Result<Vec<FormattedOp>, DocError> {
        let range = index..index.saturating_add(length);
        self.gap(text, range.start)?;
        self.gap(text, range.end)?;
        let mut ops = Vec::new();
        self.view(&text.path).read(&range, &mut ops);
        Ok(ops)
    }

    /// Sets whether typing at the end of an attribute continues it.
    ///
    /// The setting applies to this replica's later edits, and is not saved. It goes by the part of a name before `:`,
    /// so `comment` covers `comment:17`.
    pub fn configure_mark(&mut self, name: &str, expand: Expand) {
        self.marks.configure(name, expand);
    }
}
