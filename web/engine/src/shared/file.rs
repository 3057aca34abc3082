//! Reads a file that the user gave to the page. It is read in slices, because it may not fit into memory.

use std::io::{self, Read, Seek, SeekFrom};

use js_sys::Uint8Array;
use quorate_recordings::TextFile;
use web_sys::{Blob, FileReaderSync};

/// The number of bytes that one read fetches from the browser.
const SLICE_BYTES: u64 = 4 << 20;

/// Opens a file of the browser as text. Only workers may call this.
pub fn text_file(blob: Blob) -> io::Result<TextFile<'static>> {
    TextFile::new(GivenFile::new(blob)?)
}

/// A buffered reader for a browser file. It reads synchronously, which only a web worker may do.
#[derive(Debug)]
pub struct GivenFile {
    blob: Blob,
    reader: FileReaderSync,
    length: u64,
    position: u64,
    /// The buffered bytes.
    slice: Vec<u8>,
    /// The offset of `slice` in the file.
    slice_start: u64,
}

impl GivenFile {
    /// Opens a file at its first byte.
    pub fn new(blob: Blob) -> io::Result<Self> {
        Ok(Self {
            reader: FileReaderSync::new().map_err(|_| unreadable())?,
            #[expect(
                clippy::cast_possible_truncation,
                clippy::cast_sign_loss,
                reason = "browsers count bytes in whole, positive floats"
            )]
            length: blob.size() as u64,
            blob,
            position: 0,
            slice: Vec::new(),
            slice_start: 0,
        })
    }

    /// The size in bytes.
    pub const fn length(&self) -> u64 {
        self.length
    }

    /// Fills the buffer, starting at the current position.
    fn fetch(&mut self) -> io::Result<()> {
        #[expect(clippy::cast_precision_loss, reason = "no file has 2^53 bytes")]
        let (start, end) = (self.position as f64, (self.position + SLICE_BYTES) as f64);
        let buffer = self
            .blob
            .slice_with_f64_and_f64(start, end)
            .and_then(|part| self.reader.read_as_array_buffer(&part))
            .map_err(|_| unreadable())?;
        self.slice = Uint8Array::new(&buffer).to_vec();
        self.slice_start = self.position;
        Ok(())
    }
}

fn unreadable() -> io::Error {
    io::Error::other("the browser cannot read the file, which may have changed since you chose it")
}

impl Read for GivenFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.position >= self.length {
            return Ok(0);
        }
        let buffered = self.slice_start..self.slice_start + self.slice.len() as u64;
        if !buffered.contains(&self.position) {
            self.fetch()?;
        }
        let offset = usize::try_from(self.position - self.slice_start).unwrap_or(usize::MAX);
        let bytes = self.slice.get(offset..).unwrap_or_default();
        let count = bytes.len().min(buffer.len());
        buffer[..count].copy_from_slice(&bytes[..count]);
        self.position += count as u64;
        Ok(count)
    }
}

impl Seek for GivenFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(position) => Some(position),
            SeekFrom::End(by) => self.length.checked_add_signed(by),
            SeekFrom::Current(by) => self.position.checked_add_signed(by),
        };
        self.position = position.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.position)
    }
}
