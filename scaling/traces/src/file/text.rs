//! The text of a file, by the mark at its beginning, and what stands in a cell.

use std::borrow::Cow;
use std::str::Utf8Error;

/// How a file is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encoding {
    /// UTF-8 or an encoding that shares its first half, after a mark of so many bytes.
    Bytes { mark: usize },
    /// Two bytes a character, the high one first or not.
    Utf16 { big_endian: bool },
}

impl Encoding {
    /// The encoding that the first bytes of a file say. UTF-16 shows without a mark, too: between
    /// the letters of a header every other byte is zero.
    pub(super) fn of(head: &[u8]) -> Self {
        match head {
            [0xef, 0xbb, 0xbf, ..] => Self::Bytes { mark: 3 },
            [0xff, 0xfe, ..] => Self::Utf16 { big_endian: false },
            [0xfe, 0xff, ..] => Self::Utf16 { big_endian: true },
            &[a, 0, b, 0, ..] if a > 0 && b > 0 => Self::Utf16 { big_endian: false },
            &[0, a, 0, b, ..] if a > 0 && b > 0 => Self::Utf16 { big_endian: true },
            _ => Self::Bytes { mark: 0 },
        }
    }
}

/// Converts the bytes of a text file, such as a manifest, to a string without a byte order mark. The file may be UTF-8,
/// or UTF-16 as PowerShell writes it.
///
/// # Errors
///
/// Fails if the bytes are not valid text in the detected encoding.
pub fn decoded(bytes: &[u8]) -> Result<String, Utf8Error> {
    match Encoding::of(bytes) {
        Encoding::Bytes { mark } => str::from_utf8(&bytes[mark..]).map(str::to_owned),
        Encoding::Utf16 { big_endian } => {
            str::from_utf8(&from_utf16(bytes, big_endian)).map(str::to_owned)
        }
    }
}

/// A text of two bytes a character as UTF-8, without its mark.
pub(super) fn from_utf16(bytes: &[u8], big_endian: bool) -> Vec<u8> {
    let units = bytes.chunks_exact(2).map(|pair| {
        let pair = [pair[0], pair[1]];
        if big_endian {
            u16::from_be_bytes(pair)
        } else {
            u16::from_le_bytes(pair)
        }
    });
    let text: String = char::decode_utf16(units)
        .map(|unit| unit.unwrap_or(char::REPLACEMENT_CHARACTER))
        .collect();
    let text = text.strip_prefix('\u{feff}').unwrap_or(&text);
    text.as_bytes().to_vec()
}

/// What Windows-1252 has where Latin-1 has control characters.
const WINDOWS: [char; 32] = [
    '€', '\u{81}', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\u{8d}', 'Ž', '\u{8f}',
    '\u{90}', '‘', '’', '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\u{9d}', 'ž', 'Ÿ',
];

/// The text of a cell: UTF-8 or, if it is not, Windows-1252, in which every byte means something.
pub(super) fn text(cell: &[u8]) -> Cow<'_, str> {
    let windows = |&byte: &u8| match byte {
        0x80..=0x9f => WINDOWS[usize::from(byte - 0x80)],
        _ => char::from(byte),
    };
    match str::from_utf8(cell.trim_ascii()) {
        Ok(text) if text.is_ascii() => Cow::Borrowed(text),
        Ok(text) => Cow::Borrowed(text.trim()),
        Err(_) => Cow::Owned(cell.iter().map(windows).collect::<String>().trim().into()),
    }
}

/// Whether a text starts like JSON, and not like a log line with a time or a level in brackets.
pub(super) fn starts_json(head: &[u8]) -> bool {
    match head.trim_ascii_start() {
        [b'[', rest @ ..] => matches!(
            rest.trim_ascii_start(),
            [] | [b'{' | b'[' | b']' | b'"', ..]
        ),
        other => other.starts_with(b"{"),
    }
}

#[cfg(test)]
mod tests {
    use super::{Encoding, from_utf16, text};

    #[test]
    fn marks_and_zeros_tell_the_encoding() {
        let cases: [(&[u8], Encoding); 5] = [
            (b"\xef\xbb\xbftime", Encoding::Bytes { mark: 3 }),
            (b"time", Encoding::Bytes { mark: 0 }),
            (b"\xff\xfet\0", Encoding::Utf16 { big_endian: false }),
            (b"t\0i\0", Encoding::Utf16 { big_endian: false }),
            (b"\xfe\xff\0t", Encoding::Utf16 { big_endian: true }),
        ];
        for (head, encoding) in cases {
            assert_eq!(Encoding::of(head), encoding, "{head:?}");
        }
        assert_eq!(
            from_utf16(b"\xff\xfe\xfc\0=\xd8\0\xde", false),
            "ü😀".as_bytes()
        );
        assert_eq!(from_utf16(b"\xfe\xff\0t\0", true), b"t");
    }

    #[test]
    fn what_is_not_utf_8_is_windows_1252() {
        assert_eq!(text(b" Gr\xfc\xdfe \x80 "), "Grüße €");
        assert_eq!(text(" Grüße ".as_bytes()), "Grüße");
    }
}
