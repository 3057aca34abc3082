//! The text of a load file. It is read from its start as often as needed, and held in memory only if it must be.

use std::borrow::Cow;
use std::fmt;
use std::io::{self, BufRead, BufReader, Cursor, Read, Seek, SeekFrom};

use super::choices::OpenError;
use super::encoding::{Encoding, decoded};
use crate::rows::{LineHash, TraceError};

/// The number of bytes from which the layout of a file is detected.
const HEAD: usize = 256 << 10;
/// The size limit of a file that cannot be streamed.
pub(crate) const MOST_HELD: u64 = 1 << 30;
const TOO_LARGE: &str = "the file exceeds 1 GiB; convert it to CSV in UTF-8";
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();

/// A load file as text, for [`open`](crate::open).
///
/// The file may be in UTF-8, or in UTF-16 with a byte order mark. Only UTF-16 is held in memory.
pub struct TextFile<'a> {
    /// UTF-8, which may be invalid in places. Scenarios store a hash of these bytes, so they are decoded after hashing.
    bytes: Uninterrupted<'a>,
    /// The offset of the first byte after the byte order mark.
    start: u64,
    length: u64,
}

trait Bytes: Read + Seek {}

impl<T: Read + Seek> Bytes for T {}

impl<'a> TextFile<'a> {
    /// Opens a file.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read, or has more than 1 GiB of UTF-16.
    pub fn new(bytes: impl Read + Seek + 'a) -> io::Result<Self> {
        Self::detect(Box::new(bytes))
    }

    /// Wraps text that is already in memory.
    pub fn from_text(text: &'a str) -> Self {
        // `fs::read_to_string` keeps a byte order mark.
        let text = text.trim_prefix('\u{feff}');
        Self::of_utf8(Cursor::new(text), text.len())
    }

    /// Returns the number of bytes that [`open`](crate::open) counts up to in its progress.
    pub const fn length(&self) -> u64 {
        self.length
    }

    /// Returns the whole text.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be read.
    pub fn read_to_string(&mut self) -> io::Result<String> {
        let mut bytes = Vec::new();
        self.rewound()?.read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy_owned(bytes))
    }

    fn detect(mut bytes: Box<dyn Bytes + 'a>) -> io::Result<Self> {
        let mut file = Self {
            length: bytes.seek(SeekFrom::End(0))?,
            bytes: Uninterrupted(bytes),
            start: 0,
        };
        let head = file.head()?;
        if Encoding::of(&head) == Encoding::Utf8 {
            if head.starts_with(BYTE_ORDER_MARK) {
                file.start = BYTE_ORDER_MARK.len() as u64;
            }
            return Ok(file);
        }
        if file.length > MOST_HELD {
            return Err(io::Error::other(TOO_LARGE));
        }
        let mut all = Vec::new();
        file.rewound()?.read_to_end(&mut all)?;
        let text = decoded(&all)?;
        let length = text.len();
        Ok(Self::of_utf8(Cursor::new(text), length))
    }

    fn of_utf8(bytes: impl Bytes + 'a, length: usize) -> Self {
        Self {
            bytes: Uninterrupted(Box::new(bytes)),
            start: 0,
            length: length as u64,
        }
    }

    pub(crate) fn rewound(&mut self) -> io::Result<&mut (dyn Read + 'a)> {
        self.bytes.0.seek(SeekFrom::Start(self.start))?;
        Ok(&mut self.bytes)
    }

    /// The first bytes, which may turn out to be no text.
    pub(crate) fn head(&mut self) -> io::Result<Vec<u8>> {
        let mut head = Vec::new();
        self.rewound()?.take(HEAD as u64).read_to_end(&mut head)?;
        Ok(head)
    }

    /// The whole file, and the hash of its lines.
    pub(crate) fn held(&mut self) -> Result<(Vec<u8>, LineHash), OpenError> {
        if self.length > MOST_HELD {
            return Err(super::refused(TOO_LARGE));
        }
        let mut bytes = Vec::new();
        let (read, hash) = self.watched(&mut |_| {}, |file| file.read_to_end(&mut bytes))?;
        read?;
        Ok((bytes, hash))
    }

    /// Lets `read` read the text from its start to its end. Returns its result, and the hash of the lines.
    pub(crate) fn watched<T>(
        &mut self,
        progress: &mut dyn FnMut(u64),
        read: impl FnOnce(&mut dyn Read) -> T,
    ) -> io::Result<(T, LineHash)> {
        let mut watched = Watched {
            file: self.rewound()?,
            hash: LineHash::default(),
            done: 0,
            progress,
        };
        let result = read(&mut watched);
        Ok((result, watched.hash))
    }

    /// Passes each line to `take`, with its number.
    pub(crate) fn lines(
        &mut self,
        progress: &mut dyn FnMut(u64),
        take: &mut dyn FnMut(u64, &str),
    ) -> io::Result<LineHash> {
        let end = line_end(&self.head()?);
        let (read, hash) = self.watched(progress, |file| {
            let mut file = BufReader::with_capacity(1 << 16, file);
            let mut line = Vec::new();
            let mut number = 0;
            while file.read_until(end, &mut line)? > 0 {
                number += 1;
                // The strict check is several times faster than the lossy one.
                take(
                    number,
                    &str::from_utf8(&line)
                        .map_or_else(|_| String::from_utf8_lossy(&line), Cow::Borrowed),
                );
                line.clear();
            }
            io::Result::Ok(())
        })?;
        read.map(|()| hash)
    }

    /// Replaces the byte offset in an error of a table with its line.
    pub(crate) fn located(&mut self, error: TraceError) -> OpenError {
        let mut errors = [error];
        match self.name_lines(&mut errors) {
            Ok(()) => {
                let [error] = errors;
                error.into()
            }
            Err(error) => error.into(),
        }
    }

    /// Replaces the byte offsets in errors with their lines. The errors must be in the order of the file.
    pub(crate) fn name_lines(&mut self, errors: &mut [TraceError]) -> io::Result<()> {
        let mut file = BufReader::new(self.rewound()?);
        let (mut line, mut at) = (1, 0);
        for error in errors {
            let Some(place) = error.line_mut() else {
                continue;
            };
            // Empty lines before a row belong to its place.
            loop {
                let bytes = file.fill_buf()?;
                let ahead = usize::try_from(*place - at.min(*place)).unwrap_or(usize::MAX);
                let length = match bytes.first() {
                    None => break,
                    Some(b'\r' | b'\n') if ahead == 0 => 1,
                    Some(_) if ahead == 0 => break,
                    Some(_) => ahead.min(bytes.len()),
                };
                line += memchr::memchr_iter(b'\n', &bytes[..length]).count() as u64;
                file.consume(length);
                at += length as u64;
            }
            *place = line;
        }
        Ok(())
    }
}

impl fmt::Debug for TextFile<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TextFile")
            .field("length", &self.length)
            .finish_non_exhaustive()
    }
}

impl From<io::Error> for OpenError {
    fn from(error: io::Error) -> Self {
        Self::Unreadable(error.to_string())
    }
}

/// Whether the [head](TextFile::head) is the whole file.
pub(crate) const fn is_whole(head: &[u8]) -> bool {
    head.len() < HEAD
}

/// The byte that ends the lines of a file with this head: a line feed, or the carriage return of old Macs.
pub(crate) fn line_end(head: &[u8]) -> u8 {
    if head.contains(&b'\n') { b'\n' } else { b'\r' }
}

/// Repeats a read that a signal has interrupted, which the CSV reader would take for a failure.
struct Uninterrupted<'a>(Box<dyn Bytes + 'a>);

impl Read for Uninterrupted<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        loop {
            match self.0.read(bytes) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result => return result,
            }
        }
    }
}

/// Hashes and counts the bytes that are read.
struct Watched<'a, 'b> {
    file: &'a mut (dyn Read + 'b),
    hash: LineHash,
    done: u64,
    progress: &'a mut dyn FnMut(u64),
}

impl Read for Watched<'_, '_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        let length = self.file.read(bytes)?;
        self.hash.update(&bytes[..length]);
        self.done += length as u64;
        (self.progress)(self.done);
        Ok(length)
    }
}
