//! The tree of a text in JSON.
//!
//! `serde_json` has a reader as well. With doubles that are exact, as the memory of an autoscaler needs them, it is
//! a twentieth of what a page downloads, and every engine has all of it. So the engine says whether a text is JSON,
//! what a number with a fraction is, and what an escaped character. Whole numbers are read here: an engine rounds
//! those beyond 2^53.

use js_sys::JSON;
use quorate_json::FieldError;
use serde_json::{Map, Number, Value};
use wasm_bindgen::JsValue;

use crate::argument;

/// So deep may lists and objects lie in each other, as in `serde_json`.
const DEEPEST: usize = 128;

/// The tree of a text, or why it has none.
pub fn tree(text: &str) -> Result<Value, FieldError> {
    engine(text)?;
    Text { rest: text }.value(DEEPEST)
}

/// What the engine reads in a text.
fn engine(text: &str) -> Result<JsValue, FieldError> {
    JSON::parse(text).map_err(|thrown| FieldError::here(argument::string_of(&thrown)))
}

/// What is left of a text that is JSON.
struct Text<'a> {
    rest: &'a str,
}

impl<'a> Text<'a> {
    /// Takes the next value.
    fn value(&mut self, depth: usize) -> Result<Value, FieldError> {
        let deeper = || {
            let deeper = depth.checked_sub(1);
            deeper.ok_or_else(|| FieldError::here("arrays and objects are nested too deeply"))
        };
        match self.next() {
            b'{' => {
                let deeper = deeper()?;
                let mut fields = Map::new();
                while self.next() != b'}' {
                    self.take(1);
                    if self.next() == b'"' {
                        let name = self.string()?;
                        // The colon.
                        self.next();
                        self.take(1);
                        fields.insert(name, self.value(deeper)?);
                    }
                }
                self.take(1);
                Ok(Value::Object(fields))
            }
            b'[' => {
                let deeper = deeper()?;
                let mut items = Vec::new();
                while self.next() != b']' {
                    self.take(1);
                    if self.next() != b']' {
                        items.push(self.value(deeper)?);
                    }
                }
                self.take(1);
                Ok(Value::Array(items))
            }
            b'"' => self.string().map(Value::String),
            _ => self.word(),
        }
    }

    /// The first byte after white space; zero at the end.
    fn next(&mut self) -> u8 {
        self.rest = self.rest.trim_ascii_start();
        self.rest.bytes().next().unwrap_or(0)
    }

    /// Takes so many bytes.
    fn take(&mut self, length: usize) -> &'a str {
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }

    /// Takes a text in quotes.
    fn string(&mut self) -> Result<String, FieldError> {
        let (mut length, mut is_escaped, mut has_escapes) = (1, false, false);
        for byte in self.rest.bytes().skip(1) {
            length += 1;
            if byte == b'"' && !is_escaped {
                break;
            }
            is_escaped = byte == b'\\' && !is_escaped;
            has_escapes |= is_escaped;
        }
        let quoted = self.take(length);
        if has_escapes {
            return argument::text(&engine(quoted)?, "a JSON string")
                .map_err(|error| FieldError::here(error.message()));
        }
        Ok(quoted[1..length - 1].to_owned())
    }

    /// Takes a number, `true`, `false` or `null`.
    fn word(&mut self) -> Result<Value, FieldError> {
        let ends = |byte: u8| matches!(byte, b',' | b']' | b'}') || byte.is_ascii_whitespace();
        let length = self.rest.bytes().position(ends).unwrap_or(self.rest.len());
        let word = self.take(length);
        let number = match word {
            "null" => return Ok(Value::Null),
            "true" | "false" => return Ok(Value::Bool(word == "true")),
            _ => match (word.parse::<u64>(), word.parse::<i64>()) {
                (Ok(whole), _) => return Ok(whole.into()),
                (_, Ok(whole)) => return Ok(whole.into()),
                _ => engine(word)?.as_f64().and_then(Number::from_f64),
            },
        };
        let number = number.ok_or_else(|| FieldError::here(format!("{word} is too large")))?;
        Ok(Value::Number(number))
    }
}
