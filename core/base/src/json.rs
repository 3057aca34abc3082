//! Writes JSON strings without a JSON library, which would enlarge the downloads.

use alloc::string::String;
use core::fmt::Write as _;

/// Writes a text as a JSON string.
pub fn put_string(out: &mut String, text: &str) {
    out.push('"');
    let is_special = |&byte: &u8| byte < b' ' || byte == b'"' || byte == b'\\';
    let mut rest = text;
    // Special characters are ASCII, so `get` cannot fail. Indexing would add its panic messages to the download.
    while let Some(index) = rest.as_bytes().iter().position(is_special) {
        out.push_str(rest.get(..index).unwrap_or_default());
        match rest.as_bytes()[index] {
            byte @ (b'"' | b'\\') => out.extend(['\\', byte.into()]),
            byte => write!(out, "\\u{:04x}", u32::from(byte)).expect("a string takes all"),
        }
        rest = rest.get(index + 1..).unwrap_or_default();
    }
    out.push_str(rest);
    out.push('"');
}
