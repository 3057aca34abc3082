//! Parses the block structure of HCL into the tree that the other readers use.
//!
//! A block becomes a mapping, whose name may repeat. Expressions are not evaluated: an attribute's value is its
//! source text, without the quotes of a string. A full HCL library would be too large for a browser to download.

use crate::yaml::{MAX_BYTES, MAX_DEPTH, Node};
use crate::{CloudError, CloudFault, Place, YamlFault};

/// The field that holds a block's label. No attribute can have this name.
pub(crate) const LABEL: &str = "(label)";

pub(super) fn parse(text: &str) -> Result<Node, CloudError> {
    if text.len() > MAX_BYTES {
        return Err(CloudError::at(
            Place::START,
            CloudFault::Yaml(YamlFault::TooLong),
        ));
    }
    let mut parser = Parser {
        rest: text,
        place: Place::START,
    };
    parser.body(Node::mapping(Place::START), 0)
}

struct Parser<'a> {
    rest: &'a str,
    place: Place,
}

impl<'a> Parser<'a> {
    /// Adds attributes and blocks to `block`, up to its closing brace or the end of the file.
    fn body(&mut self, mut block: Node, depth: usize) -> Result<Node, CloudError> {
        if depth > MAX_DEPTH {
            return Err(CloudError::at(
                self.place,
                CloudFault::Yaml(YamlFault::TooDeep),
            ));
        }
        loop {
            self.skip_blank();
            match (self.rest.is_empty(), depth) {
                (true, 0) => return Ok(block),
                (true, _) => {
                    return Err(CloudError::saying(
                        block.place,
                        &"this block has no closing `}`",
                    ));
                }
                (false, 1..) if self.eat("}") => return Ok(block),
                (false, _) => {}
            }
            let mut inner = Node::mapping(self.place);
            let name = self.name()?;
            if self.eat("=") {
                self.skip_blank();
                block.put(name, Node::text(self.place, self.expression()?));
                continue;
            }
            while !self.eat("{") {
                inner.put(LABEL, Node::text(self.place, self.name()?));
            }
            block.put(name, self.body(inner, depth + 1)?);
        }
    }

    /// An identifier or a quoted label.
    fn name(&mut self) -> Result<&'a str, CloudError> {
        let name = if self.eat("\"") {
            self.through("\"").trim_end_matches('"')
        } else {
            let end = self
                .rest
                .find(|c: char| c.is_ascii() && !c.is_ascii_alphanumeric() && !"_-.".contains(c));
            self.advance(end.unwrap_or(self.rest.len()))
        };
        if name.is_empty() {
            return Err(CloudError::saying(
                self.place,
                &"expected an HCL attribute or block",
            ));
        }
        self.skip_blank();
        Ok(name)
    }

    /// The text up to the first line end outside brackets, strings and heredocs.
    fn expression(&mut self) -> Result<&'a str, CloudError> {
        let (start, place) = (self.rest, self.place);
        let mut open = Vec::new();
        while let Some(c) = self.rest.chars().next() {
            let in_string = open.last() == Some(&'"');
            if in_string {
                if self.eat("\\\\") || self.eat("\\\"") || self.eat("$${") {
                    continue;
                }
                if self.eat("${") {
                    open.push('{');
                    continue;
                }
            } else if open.is_empty() && (matches!(c, '\n' | '}') || self.comment_end().is_some()) {
                break;
            } else if self.skip_comment() || self.skip_heredoc() {
                continue;
            }
            match (c, in_string) {
                ('"', true) | (')' | ']' | '}', false) => {
                    open.pop();
                }
                ('"' | '(' | '[' | '{', false) => open.push(c),
                _ => {}
            }
            self.advance(c.len_utf8());
        }
        if let Some(opening) = open.first() {
            return Err(CloudError::saying(
                place,
                &format!("the `{opening}` in this value is never closed"),
            ));
        }
        let text = start[..start.len() - self.rest.len()].trim_end();
        Ok(text
            .strip_prefix('"')
            .and_then(|text| text.strip_suffix('"'))
            .unwrap_or(text))
    }

    fn skip_heredoc(&mut self) -> bool {
        if !self.eat("<<") {
            return false;
        }
        let marker = self.through("\n").trim_start_matches('-').trim();
        while let Some(line) = self.rest.lines().next() {
            if line.trim() == marker {
                self.advance(line.len());
                break;
            }
            self.through("\n");
        }
        true
    }

    fn skip_blank(&mut self) {
        loop {
            self.advance(self.rest.len() - self.rest.trim_start().len());
            if !self.skip_comment() {
                return;
            }
        }
    }

    fn skip_comment(&mut self) -> bool {
        self.comment_end().map(|end| self.through(end)).is_some()
    }

    /// The terminator of the comment that starts here, if one does.
    fn comment_end(&self) -> Option<&'static str> {
        match self.rest.as_bytes() {
            [b'#', ..] | [b'/', b'/', ..] => Some("\n"),
            [b'/', b'*', ..] => Some("*/"),
            _ => None,
        }
    }

    fn eat(&mut self, prefix: &str) -> bool {
        let is_there = self.rest.starts_with(prefix);
        if is_there {
            self.advance(prefix.len());
        }
        is_there
    }

    /// Consumes the text up to and including `end`, or all of it.
    fn through(&mut self, end: &str) -> &'a str {
        self.advance(
            self.rest
                .find(end)
                .map_or(self.rest.len(), |at| at + end.len()),
        )
    }

    fn advance(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(bytes);
        self.rest = rest;
        for c in taken.chars() {
            if c == '\n' {
                self.place.line += 1;
                self.place.column = 0;
            }
            self.place.column += 1;
        }
        taken
    }
}
