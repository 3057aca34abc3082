//! A tolerant reader for EDN and JSON that tracks line numbers.
//!
//! Jepsen prints whatever a test puts into an event, including exceptions, regular expressions and Java objects,
//! which strict EDN parsers reject. This reader checks brackets and strings and accepts any other token. JSON needs
//! only two more rules: a colon follows each key, and `null` is `nil`.

use std::borrow::Cow;
use std::fmt;

use crate::format::{ReadError, bad};

/// The deepest nesting that is read. It bounds the recursion.
const MAX_DEPTH: usize = 200;

/// A value. Tags are dropped, so a record is a map.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Datum<'a> {
    Nil,
    Integer(i128),
    Text(Cow<'a, str>),
    /// Any other token as it is spelled: a keyword, a symbol, a boolean, a decimal number.
    Token(&'a str),
    /// A vector, list or array.
    Sequence(Vec<Self>),
    Set(Vec<Self>),
    /// Keys and values in turn.
    Map(Vec<Self>),
}

/// A position in a text.
#[derive(Debug)]
pub(super) struct Reader<'a> {
    rest: &'a str,
    line: u64,
    is_json: bool,
}

impl<'a> Reader<'a> {
    /// Starts reading EDN whose first line has the number `line`.
    pub(super) fn edn(text: &'a str, line: u64) -> Self {
        Self {
            rest: text,
            line,
            is_json: false,
        }
    }

    /// Starts reading a JSON file.
    pub(super) fn json(text: &'a str) -> Self {
        Self {
            is_json: true,
            ..Self::edn(text, 1)
        }
    }

    pub(super) fn line(&self) -> u64 {
        self.line
    }

    /// The text that has not been read.
    pub(super) fn rest(&self) -> &'a str {
        self.rest
    }

    /// Consumes `length` bytes.
    pub(super) fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.line += taken.matches('\n').count() as u64;
        self.rest = rest;
        taken
    }

    /// Consumes the rest of the line.
    pub(super) fn take_line(&mut self) -> &'a str {
        self.take(self.rest.find('\n').unwrap_or(self.rest.len()))
    }

    /// Skips whitespace, comments and discarded values, and returns the next character.
    pub(super) fn peek(&mut self, depth: usize) -> Result<Option<char>, ReadError> {
        loop {
            let is_json = self.is_json;
            let rest = self
                .rest
                .trim_start_matches(|c| is_blank(c) || is_json && c == ':');
            self.take(self.rest.len() - rest.len());
            if rest.starts_with(';') {
                self.take_line();
            } else if rest.starts_with("#_") {
                self.take(2);
                self.datum(depth + 1)?;
            } else {
                return Ok(rest.chars().next());
            }
        }
    }

    /// Reads the next value, which is nested `depth` levels deep.
    pub(super) fn datum(&mut self, depth: usize) -> Result<Datum<'a>, ReadError> {
        if depth > MAX_DEPTH {
            let what = format!("a value is nested more than {MAX_DEPTH} levels deep; remove it");
            return Err(bad(self.line, what));
        }
        match self.peek(depth)? {
            None => Err(bad(
                self.line,
                "a value is cut off; complete or remove the event",
            )),
            Some(close @ (')' | ']' | '}')) => Err(bad(
                self.line,
                format!("`{close}` closes nothing here; check the brackets"),
            )),
            Some(open @ ('(' | '[')) => self.items(open, depth).map(Datum::Sequence),
            Some('{') => self.items('{', depth).map(Datum::Map),
            Some('"') => self.string().map(Datum::Text),
            Some('#') if !self.rest.starts_with("##") => self.dispatch(depth),
            Some(_) => Ok(match self.token() {
                "nil" => Datum::Nil,
                "null" if self.is_json => Datum::Nil,
                token => {
                    let digits = token.trim_suffix('N');
                    digits.parse().map_or(Datum::Token(token), Datum::Integer)
                }
            }),
        }
    }

    /// Reads a value that starts with `#`: a set, a regular expression, a var or a tagged value.
    fn dispatch(&mut self, depth: usize) -> Result<Datum<'a>, ReadError> {
        if self.rest.starts_with("#{") {
            self.take(1);
            return self.items('{', depth).map(Datum::Set);
        }
        let tag = self.token();
        if tag.starts_with("#'") {
            return Ok(Datum::Token(tag));
        }
        self.datum(depth + 1)
    }

    fn items(&mut self, open: char, depth: usize) -> Result<Vec<Datum<'a>>, ReadError> {
        let line = self.line;
        self.take(1);
        let mut items = Vec::new();
        while !self.closes(open, line, depth)? {
            items.push(self.datum(depth + 1)?);
        }
        Ok(items)
    }

    /// Consumes the bracket that matches `open` from `line`, if it comes next.
    pub(super) fn closes(
        &mut self,
        open: char,
        line: u64,
        depth: usize,
    ) -> Result<bool, ReadError> {
        let close = match open {
            '(' => ')',
            '[' => ']',
            _ => '}',
        };
        let what = match self.peek(depth)? {
            Some(next) if next == close => {
                self.take(1);
                return Ok(true);
            }
            Some(next @ (')' | ']' | '}')) => {
                format!(
                    "expected `{close}` to close `{open}`, found `{next}` in line {}",
                    self.line
                )
            }
            Some(_) => return Ok(false),
            None => {
                format!("`{open}` is never closed; add `{close}`, or check if the file is cut off")
            }
        };
        Err(bad(line, what))
    }

    fn token(&mut self) -> &'a str {
        // A character literal may be a bracket or a quote.
        let always = if self.rest.starts_with('\\') { 2 } else { 1 };
        let mut others = self.rest.char_indices().skip(always);
        let end = others.find(|&(_, c)| is_blank(c) || "()[]{}\";".contains(c));
        self.take(end.map_or(self.rest.len(), |(at, _)| at))
    }

    fn string(&mut self) -> Result<Cow<'a, str>, ReadError> {
        let mut is_escaped = false;
        let length = self.rest.bytes().skip(1).position(|byte| {
            let is_end = byte == b'"' && !is_escaped;
            is_escaped = byte == b'\\' && !is_escaped;
            is_end
        });
        let what = "a string is never closed; add `\"`, or check if the file is cut off";
        let length = length.ok_or_else(|| bad(self.line, what))?;
        let quoted = self.take(length + 2);
        let raw = &quoted[1..=length];
        if !raw.contains('\\') {
            return Ok(raw.into());
        }
        // EDN has the escapes of JSON, but allows literal line breaks. Other escapes stay as they are spelled.
        let quoted = quoted
            .replace('\n', "\\n")
            .replace('\r', "\\r")
            .replace('\t', "\\t");
        Ok(serde_json::from_str::<String>(&quoted).map_or(raw.into(), Cow::Owned))
    }
}

fn is_blank(c: char) -> bool {
    c.is_whitespace() || c == ','
}

impl Datum<'_> {
    /// The name of a keyword, or the string that stands for one in JSON.
    pub(super) fn name(&self) -> Option<&str> {
        let name = match self {
            Self::Token(token) => *token,
            Self::Text(text) => text,
            _ => return None,
        };
        Some(name.trim_prefix(':'))
    }
}

impl fmt::Display for Datum<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (open, items, close) = match self {
            Self::Nil => return f.write_str("nil"),
            Self::Integer(number) => return number.fmt(f),
            Self::Text(text) => return write!(f, "{text:?}"),
            Self::Token(token) => return f.write_str(token),
            Self::Sequence(items) => ("[", items, "]"),
            Self::Set(items) => ("#{", items, "}"),
            Self::Map(items) => ("{", items, "}"),
        };
        let items: Vec<String> = items.iter().map(Self::to_string).collect();
        write!(f, "{open}{}{close}", items.join(" "))
    }
}
