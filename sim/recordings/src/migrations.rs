//! Keeps the hashes by which stored scenarios name their traces.

/// The characters of Windows-1252 from 0x80 on. Every other byte is its own code point.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";

/// The text with which a heading that is not UTF-8 enters the hash. Releases up to 0.9.0 read it as Windows-1252.
pub(crate) fn hashed_heading(bytes: &[u8]) -> String {
    let character = |&byte: &u8| {
        let special = byte
            .checked_sub(0x80)
            .and_then(|index| WINDOWS_1252.chars().nth(index.into()));
        special.unwrap_or(byte.into())
    };
    bytes
        .iter()
        .map(character)
        .collect::<String>()
        .trim()
        .to_owned()
}
