//! The bytes of a file: read from its beginning as often as needed, never held whole if they are many.

use std::io::{self, BufRead, BufReader, Cursor, Read, Seek, SeekFrom};

use super::choices::OpenError;
use super::text::{Encoding, from_utf16};
use crate::trace::{LineHash, TraceError};

/// So much of a file tells what it is.
const HEAD: u64 = 256 << 10;
/// So much of a file is held in memory where that cannot be avoided.
pub(super) const MOST_HELD: u64 = 1 << 30;

trait File: Read + Seek {}
impl<T: Read + Seek> File for T {}

/// Repeats a read that a signal has interrupted. Neither the `csv` crate nor `fill_buf` does that.
struct Retrying<F>(F);

impl<F: Read> Read for Retrying<F> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        loop {
            match self.0.read(bytes) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result => return result,
            }
        }
    }
}

impl<F: Seek> Seek for Retrying<F> {
    fn seek(&mut self, position: SeekFrom) -> io::Result<u64> {
        self.0.seek(position)
    }
}

/// A file as UTF-8, without its byte order mark.
pub(super) struct Source<'a> {
    file: Box<dyn File + 'a>,
    begin: u64,
    length: u64,
}

impl From<io::Error> for OpenError {
    fn from(error: io::Error) -> Self {
        Self::Unreadable(error.to_string())
    }
}

impl<'a> Source<'a> {
    pub(super) fn new(mut file: impl Read + Seek + 'a, limit: usize) -> Result<Self, OpenError> {
        let length = file.seek(SeekFrom::End(0))?;
        let bytes = usize::try_from(length).unwrap_or(usize::MAX);
        if bytes > limit {
            return Err(TraceError::TooManyBytes { bytes, limit }.into());
        }
        let mut source = Self {
            file: Box::new(Retrying(file)),
            begin: 0,
            length,
        };
        match Encoding::of(&source.head()?) {
            Encoding::Bytes { mark } => source.begin = mark as u64,
            Encoding::Utf16 { big_endian } => {
                let text = from_utf16(&source.held()?, big_endian);
                source.length = text.len() as u64;
                source.file = Box::new(Cursor::new(text));
            }
        }
        Ok(source)
    }

    /// The first bytes, or all of them.
    pub(super) fn head(&mut self) -> io::Result<Vec<u8>> {
        let mut head = Vec::new();
        self.rewound()?.take(HEAD).read_to_end(&mut head)?;
        Ok(head)
    }

    /// Whether the head is all there is.
    pub(super) fn is_whole(&self, head: &[u8]) -> bool {
        self.begin + head.len() as u64 >= self.length
    }

    /// All bytes.
    pub(super) fn held(&mut self) -> Result<Vec<u8>, OpenError> {
        if self.length > MOST_HELD {
            return Err(super::refused("the file exceeds 1 GiB; convert it to CSV"));
        }
        let mut bytes = Vec::new();
        self.rewound()?.read_to_end(&mut bytes)?;
        Ok(bytes)
    }

    pub(super) fn rewound(&mut self) -> io::Result<&mut (dyn Read + 'a)> {
        self.file.seek(SeekFrom::Start(self.begin))?;
        Ok(&mut self.file)
    }

    /// Reads from the start as `read` does, which goes to the end: its result, and the hash of the lines.
    pub(super) fn watched<T>(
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

    /// Hands over all lines with their numbers.
    pub(super) fn lines(
        &mut self,
        progress: &mut dyn FnMut(u64),
        take: &mut dyn FnMut(u64, &[u8]),
    ) -> io::Result<LineHash> {
        let end = line_end(&self.head()?);
        let (read, hash) = self.watched(progress, |file| {
            let mut file = BufReader::with_capacity(1 << 16, file);
            let mut line = Vec::new();
            let mut number = 0;
            while file.read_until(end, &mut line)? > 0 {
                number += 1;
                take(number, &line);
                line.clear();
            }
            io::Result::Ok(())
        })?;
        read.map(|()| hash)
    }

    /// An error of a table, with its line in the stead of its place in bytes.
    pub(super) fn located(&mut self, error: TraceError) -> OpenError {
        let mut errors = [error];
        match self.name_lines(&mut errors) {
            Ok(()) => {
                let [error] = errors;
                error.into()
            }
            Err(error) => error.into(),
        }
    }

    /// The lines of errors that have places in bytes, in the order of the file.
    pub(super) fn name_lines(&mut self, errors: &mut [TraceError]) -> io::Result<()> {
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

/// What ends the lines of a file that begins so: a line feed, or what it was on old Macs.
pub(super) fn line_end(head: &[u8]) -> u8 {
    if head.contains(&b'\n') { b'\n' } else { b'\r' }
}

/// Sees what is read.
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
