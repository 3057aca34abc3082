//! Text that goes into markup.

use std::fmt::{self, Write};

/// A document that is being written.
#[derive(Clone, Debug, Default)]
pub(super) struct Markup(String);

impl Markup {
    /// Appends markup. What comes from outside goes in as [`Escaped`].
    pub(super) fn put(&mut self, markup: fmt::Arguments<'_>) {
        self.0.write_fmt(markup).expect("a string takes any text");
    }

    /// The document.
    pub(super) fn finish(self) -> String {
        self.0
    }
}

/// Text from outside, for a place between tags or within a quoted attribute.
///
/// Control characters, which XML knows no way to write, become replacement characters.
#[derive(Clone, Copy, Debug)]
pub(super) struct Escaped<'a>(pub(super) &'a str);

impl fmt::Display for Escaped<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_forbidden = |character: char| {
            character.is_control() && !matches!(character, '\t' | '\n')
                || matches!(character, '\u{fffe}' | '\u{ffff}')
        };
        let text = self.0.replace(is_forbidden, "\u{fffd}");
        f.write_str(&html_escape::encode_quoted_attribute(&text))
    }
}

/// At most `limit` characters, the last one an ellipsis if some are left out.
pub(super) fn shortened(text: &str, limit: usize) -> String {
    if text.chars().count() <= limit {
        return text.to_owned();
    }
    let kept = text.chars().take(limit.saturating_sub(1));
    kept.chain(['…']).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn foreign_text_stays_text() {
        let text = "<script>\"&'\u{0}\u{1b}é\n";
        let escaped = Escaped(text).to_string();
        assert_eq!(
            escaped,
            "&lt;script&gt;&quot;&amp;&#x27;\u{fffd}\u{fffd}é\n"
        );
    }

    #[test]
    fn long_text_ends_in_an_ellipsis() {
        assert_eq!(shortened("übermäßig", 9), "übermäßig");
        assert_eq!(shortened("übermäßig", 4), "übe…");
    }
}
