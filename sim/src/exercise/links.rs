//! Finds the laboratory's links in a text, such as a sentence, a mail or a web page.

/// The beginning of an encoded scenario.
const PREFIX: &str = "v1.";
/// Every encoded scenario is longer. A word such as `v1.json` is not.
const SHORTEST: usize = 32;

/// A link within a text.
pub(super) struct Found<'a> {
    /// The part after `#`.
    pub(super) fragment: &'a str,
    /// The text that follows the link.
    rest: &'a str,
}

impl Found<'_> {
    /// Returns whether a program has shortened the link for display.
    pub(super) fn is_abbreviated(&self) -> bool {
        self.rest.starts_with('…') || self.rest.starts_with("...")
    }

    /// Returns whether further parameters follow after a gap, such as a line break that a mail program has inserted.
    pub(super) fn is_split(&self) -> bool {
        let is_gap = |letter: char| letter.is_whitespace() || "=>.".contains(letter);
        let next = self.rest.trim_start_matches(is_gap);
        let mut parts = next[..link_length(next)].split('&').skip(1);
        let is_other_link = next.starts_with(PREFIX) && next.len() > SHORTEST;
        !is_other_link && parts.any(|part| part.contains('='))
    }
}

/// Returns the links of a text, in order. A link may be only the part after `#`.
pub(super) fn find(text: &str) -> Vec<Found<'_>> {
    let (mut found, mut from) = (Vec::new(), 0);
    while let Some(offset) = text[from..].find(PREFIX) {
        let (before, after) = text.split_at(from + offset);
        let length = link_length(after).max(PREFIX.len());
        // A full stop ends the sentence. The laboratory writes one last only in a caption.
        let fragment = after[..length].trim_end_matches('.');
        let starts_word = !before.ends_with(|letter| is_in_link(letter) || letter == '/');
        if before.ends_with('#') || starts_word && fragment.len() > SHORTEST {
            let rest = &after[fragment.len()..];
            found.push(Found { fragment, rest });
        }
        from += offset + length;
    }
    found
}

/// Returns the number of bytes up to the first character that the laboratory never writes at that place in a link.
fn link_length(text: &str) -> usize {
    let mut is_caption = false;
    let ends = |&(at, letter): &(usize, char)| {
        if letter == '&' {
            is_caption = text[at..].starts_with("&say=");
        }
        // `encodeURIComponent` leaves these characters of a caption as they are.
        !(is_in_link(letter) || is_caption && "!~*'()".contains(letter))
    };
    let end = text.char_indices().find(ends);
    end.map_or(text.len(), |(at, _)| at)
}

fn is_in_link(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-_.&=%".contains(letter)
}
