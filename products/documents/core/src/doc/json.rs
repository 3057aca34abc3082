//! JSON as text: is it any, and putting some together.
//!
//! A document keeps plain values as the JSON that they came in, and gives them back as they are. So there is
//! nothing to parse, only to check: a text from a peer that is no JSON would fail where it is read.

use alloc::string::String;
use alloc::vec::Vec;

pub(crate) use quorate_base::json::put_string;

use super::Shape;

/// Objects and arrays within each other: more than programs write, and less than any reader's stack.
const DEPTH_MAX: usize = 256;

/// Whether the text is one JSON value, without space around it.
pub(crate) fn is_json(text: &str) -> bool {
    let mut rest = Rest(text.as_bytes());
    let is_padded = |end: Option<&u8>| end.is_none_or(u8::is_ascii_whitespace);
    !is_padded(text.as_bytes().first())
        && !is_padded(text.as_bytes().last())
        && rest.values().is_some()
        && rest.0.is_empty()
}

/// The elements of a JSON array, as text; `None` if the text is no array.
pub(crate) fn elements(array: &str) -> Option<Vec<&str>> {
    let mut rest = Rest(array.as_bytes());
    let mut elements = Vec::new();
    rest.space();
    rest.take(b'[').then_some(())?;
    loop {
        rest.space();
        if rest.take(b']') {
            rest.space();
            return rest.0.is_empty().then_some(elements);
        }
        (elements.is_empty() || rest.take(b',')).then_some(())?;
        rest.space();
        let start = array.len() - rest.0.len();
        rest.values()?;
        elements.push(array.get(start..array.len() - rest.0.len())?);
    }
}

/// The keys and values of a valid JSON object, the values as text; `None` if the text is no object.
#[cfg(feature = "serde")]
pub(super) fn members(object: &str) -> Option<Vec<(String, &str)>> {
    let mut rest = Rest(object.strip_prefix('{')?.as_bytes());
    let mut next = |separator| {
        rest.space();
        let start = object.len() - rest.0.len();
        rest.values()?;
        let end = object.len() - rest.0.len();
        rest.space();
        rest.take(separator);
        object.get(start..end)
    };
    let mut members = Vec::new();
    while let Some(key) = next(b':') {
        members.push((serde_json::from_str(key).ok()?, next(b',')?));
    }
    Some(members)
}

/// Document contents as JSON text, with binary values listed separately.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Json {
    /// The JSON text, with `null` in place of each binary value.
    pub text: String,
    /// The binary values, each with the byte offset of its `null` in `text`, in ascending order.
    pub bytes: Vec<(usize, Vec<u8>)>,
}

impl Json {
    /// Appends `text` as a JSON string.
    #[doc(hidden)]
    pub fn push_text(&mut self, text: &str) {
        put_string(&mut self.text, text);
    }

    /// Appends the JSON text and the binary values of `other`.
    #[doc(hidden)]
    pub fn push(&mut self, other: &Self) {
        let start = self.text.len();
        self.text.push_str(&other.text);
        let bytes = other.bytes.iter();
        self.bytes
            .extend(bytes.map(|(at, bytes)| (start + at, bytes.clone())));
    }

    pub(super) fn separate(&mut self, index: usize) {
        if index > 0 {
            self.text.push(',');
        }
    }
}

/// A name or a key: nothing else was let in.
pub(super) fn text(segment: &[u8]) -> &str {
    str::from_utf8(segment).unwrap_or_default()
}

/// The key of a top-level container in [`Doc::to_json`].
pub(super) fn json_key(name: &str, shape: Shape, is_first: bool) -> String {
    let mut key = String::from(name);
    if !is_first {
        key.push(':');
        key.push_str(shape.name());
    }
    key
}

/// What is left of a text.
struct Rest<'a>(&'a [u8]);

impl Rest<'_> {
    /// One value with all that is in it. Without recursion, so that no input can use up the stack.
    fn values(&mut self) -> Option<()> {
        let mut open: Vec<u8> = Vec::new();
        loop {
            self.space();
            let starts = match *self.0.first()? {
                b'{' => Some(b'}'),
                b'[' => Some(b']'),
                _ => None,
            };
            if let Some(end) = starts {
                self.0 = &self.0[1..];
                self.space();
                if !self.take(end) {
                    open.push(end);
                    if open.len() > DEPTH_MAX {
                        return None;
                    }
                    self.name(end)?;
                    continue;
                }
            } else {
                self.scalar()?;
            }
            // A value has ended, and with it perhaps those around it.
            loop {
                let Some(&end) = open.last() else {
                    return Some(());
                };
                self.space();
                if self.take(b',') {
                    self.space();
                    self.name(end)?;
                    break;
                }
                if !self.take(end) {
                    return None;
                }
                open.pop();
            }
        }
    }

    /// The name before a value, in an object.
    fn name(&mut self, end: u8) -> Option<()> {
        if end == b'}' {
            self.string()?;
            self.space();
            return self.take(b':').then_some(());
        }
        Some(())
    }

    fn scalar(&mut self) -> Option<()> {
        match *self.0.first()? {
            b'"' => self.string(),
            b't' => self.word(b"true"),
            b'f' => self.word(b"false"),
            b'n' => self.word(b"null"),
            _ => self.number(),
        }
    }

    fn string(&mut self) -> Option<()> {
        if !self.take(b'"') {
            return None;
        }
        loop {
            let special = |&byte: &u8| byte == b'"' || byte == b'\\' || byte < b' ';
            let at = self.0.iter().position(special)?;
            let (found, rest) = self.0[at..].split_first()?;
            self.0 = rest;
            match found {
                b'"' => return Some(()),
                b'\\' => {
                    let (escaped, rest) = self.0.split_first()?;
                    self.0 = rest;
                    if *escaped == b'u' {
                        let digits = self.0.get(..4)?;
                        if !digits.iter().all(u8::is_ascii_hexdigit) {
                            return None;
                        }
                        self.0 = &self.0[4..];
                    } else if !b"\"\\/bfnrt".contains(escaped) {
                        return None;
                    }
                }
                _ => return None,
            }
        }
    }

    fn number(&mut self) -> Option<()> {
        self.take(b'-');
        if !self.take(b'0') {
            self.digits()?;
        }
        if self.take(b'.') {
            self.digits()?;
        }
        if self.take(b'e') || self.take(b'E') {
            let _ = self.take(b'+') || self.take(b'-');
            self.digits()?;
        }
        Some(())
    }

    fn digits(&mut self) -> Option<()> {
        let mut rest = self.0;
        while let [b'0'..=b'9', after @ ..] = rest {
            rest = after;
        }
        (core::mem::replace(&mut self.0, rest).len() > rest.len()).then_some(())
    }

    fn word(&mut self, expected: &[u8]) -> Option<()> {
        self.0 = self.0.strip_prefix(expected)?;
        Some(())
    }

    fn take(&mut self, expected: u8) -> bool {
        match self.0 {
            [first, rest @ ..] if *first == expected => {
                self.0 = rest;
                true
            }
            _ => false,
        }
    }

    fn space(&mut self) {
        while let Some((b' ' | b'\n' | b'\r' | b'\t', rest)) = self.0.split_first() {
            self.0 = rest;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_is_what_a_parser_takes() {
        let texts = [
            "1",
            "-0",
            "0.5",
            "1e9",
            "1E+9",
            "-1.25e-3",
            "01",
            "1.",
            ".5",
            "+1",
            "-",
            "1e",
            "NaN",
            "true",
            "tru",
            "truee",
            "null",
            "\"\"",
            "\"a\\n\\u00e4\"",
            "\"\\x\"",
            "\"\\u00g0\"",
            "\"\n\"",
            "\"",
            "\"\\\"",
            "{}",
            "[]",
            "[1,2]",
            "[1,]",
            "[,1]",
            "[1 2]",
            "[1,[2,{\"a\":[]}]]",
            "{\"a\":1,\"b\":{}}",
            "{\"a\"}",
            "{a:1}",
            "{\"a\":1,}",
            "[1}",
            "{\"a\": [ 1 , 2 ] }",
            "[[]",
            "[]]",
            "",
            " 1",
            "1 ",
            "käse",
            "\"käse\"",
        ];
        for text in texts {
            let is_any = serde_json::from_str::<serde_json::Value>(text).is_ok();
            assert_eq!(is_json(text), is_any && text.trim() == text, "{text}");
        }
        assert!(is_json(&("[".repeat(DEPTH_MAX) + &"]".repeat(DEPTH_MAX))));
        assert!(!is_json(&"[".repeat(1_000_000)));
    }

    #[test]
    fn every_text_survives_as_a_string() {
        for text in ["", "milk", "a\"b\\c", "\0\n\u{1f}\u{7f}", "käse 🧀"] {
            let mut written = String::new();
            put_string(&mut written, text);
            assert!(is_json(&written));
            assert_eq!(
                serde_json::from_str::<String>(&written).expect("a string"),
                text
            );
        }
    }

    #[test]
    fn an_array_is_split_into_the_text_of_its_elements() {
        assert_eq!(elements("[]"), Some(Vec::new()));
        assert_eq!(
            elements(" [ 10 ,\t[2, 3],\r\n\"a, b\" , false ] "),
            Some(Vec::from(["10", "[2, 3]", "\"a, b\"", "false"]))
        );
        for text in [
            "", "1", "1]", "[1", "[1 2]", "[,1]", "[1,]", "[1]2", "[1e+-1]",
        ] {
            assert_eq!(elements(text), None, "{text}");
        }
    }

    #[test]
    fn each_special_character_is_escaped_even_if_it_is_the_only_one() {
        for (text, expected) in [
            ("\"", r#""\"""#),
            ("\\", r#""\\""#),
            ("\x1f", r#""\u001f""#),
            (" ", r#"" ""#),
        ] {
            let mut written = String::new();
            put_string(&mut written, text);
            assert_eq!(written, expected);
        }
    }
}
