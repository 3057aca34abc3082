//! The encoding of a file. The caller's [`Decoder`] does the decoding.

use std::io::{self, Cursor, Read};

/// The number of bytes that are decoded at once.
const PIECE: u64 = 64 << 10;

/// An encoding in which programs save text files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// UTF-8.
    Utf8,
    /// UTF-16 with the low byte first, as Excel and PowerShell write it.
    Utf16Le,
    /// UTF-16 with the high byte first.
    Utf16Be,
    /// Windows-1252, as Excel writes CSV in Western Europe and America.
    Windows1252,
}

/// A function that decodes bytes. It drops a byte order mark, and replaces malformed sequences with U+FFFD.
///
/// Use `encoding_rs` natively, and `TextDecoder` in WebAssembly, where `encoding_rs` would add 128 kB to a download.
pub type Decoder = fn(Encoding, &[u8]) -> String;

impl Encoding {
    /// Returns the encoding of a file that starts with these bytes. Windows-1252 has no signature, and appears as
    /// UTF-8.
    pub fn of(start: &[u8]) -> Self {
        // UTF-16 shows without a byte order mark too: every other byte of an ASCII header is zero.
        match start {
            [0xff, 0xfe, ..] | [1..=0xff, 0, 1..=0xff, 0, ..] => Self::Utf16Le,
            [0xfe, 0xff, ..] | [0, 1..=0xff, 0, 1..=0xff, ..] => Self::Utf16Be,
            _ => Self::Utf8,
        }
    }

    /// Returns the name by which `TextDecoder` and `encoding_rs` know the encoding.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Utf8 => "utf-8",
            Self::Utf16Le => "utf-16le",
            Self::Utf16Be => "utf-16be",
            Self::Windows1252 => "windows-1252",
        }
    }
}

/// Decodes a whole file in UTF-8 or UTF-16, such as a manifest or a scenario.
///
/// # Errors
///
/// Fails on invalid UTF-8. A guess at its encoding would damage a manifest that is written back.
pub fn decoded(bytes: &[u8], decode: Decoder) -> io::Result<String> {
    let encoding = Encoding::of(bytes);
    if encoding != Encoding::Utf8 {
        // A program that appends a line feed to UTF-16 leaves half a code unit.
        return Ok(decode(encoding, &bytes[..bytes.len() / 2 * 2]));
    }
    if let Err(error) = str::from_utf8(bytes) {
        let line = 1 + memchr::memchr_iter(b'\n', &bytes[..error.valid_up_to()]).count();
        let message = format!("line {line}: invalid UTF-8; save the file as UTF-8");
        return Err(io::Error::new(io::ErrorKind::InvalidData, message));
    }
    Ok(decode(encoding, bytes))
}

/// Streams a file as UTF-8, and reads each line that is not UTF-8 as Windows-1252.
///
/// The choice is made for each line, because logs and joined exports mix the two.
pub(crate) struct Utf8Reader<R> {
    bytes: R,
    decode: Decoder,
    /// The start of a line whose end has not been read.
    pending: Vec<u8>,
    text: Cursor<String>,
}

impl<R: Read> Utf8Reader<R> {
    pub(crate) fn new(bytes: R, decode: Decoder) -> Self {
        Self {
            bytes,
            decode,
            pending: Vec::new(),
            text: Cursor::default(),
        }
    }

    /// Reads on, and returns how many of the pending bytes can be decoded.
    fn fill(&mut self) -> io::Result<usize> {
        loop {
            let start = self.pending.len();
            if (&mut self.bytes)
                .take(PIECE)
                .read_to_end(&mut self.pending)?
                == 0
            {
                return Ok(start);
            }
            let piece = &self.pending[start..];
            // A very long line is cut after an ASCII byte, which is never part of a longer character.
            let last = memchr::memrchr2(b'\n', b'\r', piece)
                .or_else(|| piece.iter().rposition(u8::is_ascii));
            if let Some(last) = last {
                return Ok(start + last + 1);
            }
        }
    }
}

impl<R: Read> Read for Utf8Reader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.text.position() == self.text.get_ref().len() as u64 {
            let end = self.fill()?;
            self.text = Cursor::new(decode_lines(&self.pending[..end], self.decode));
            self.pending.drain(..end);
        }
        self.text.read(buffer)
    }
}

fn decode_lines(lines: &[u8], decode: Decoder) -> String {
    if let Ok(text) = str::from_utf8(lines) {
        return text.to_owned();
    }
    // A call of `TextDecoder` is slow, so one call takes all lines up to the next that needs UTF-8.
    let mut text = String::new();
    let (mut start, mut end) = (0, 0);
    for line in lines.split_inclusive(|byte| matches!(byte, b'\n' | b'\r')) {
        if !line.is_ascii()
            && let Ok(line) = str::from_utf8(line)
        {
            text += &decode(Encoding::Windows1252, &lines[start..end]);
            text += line;
            start = end + line.len();
        }
        end += line.len();
    }
    text + &decode(Encoding::Windows1252, &lines[start..])
}
