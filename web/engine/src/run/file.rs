//! A file that the user gave to the page, read slice by slice: it may be larger than the memory.

use std::io::{self, Read, Seek, SeekFrom};

use js_sys::Uint8Array;
use quorate_traces::{Encoding, TextFile};
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Blob, FileReaderSync};

/// So much is read at once.
const SLICE: u64 = 4 << 20;

#[wasm_bindgen]
extern "C" {
    type TextDecoder;
    #[wasm_bindgen(constructor)]
    fn new(label: &str) -> TextDecoder;
    #[wasm_bindgen(method)]
    fn decode(this: &TextDecoder, bytes: &[u8]) -> String;
}

/// Decodes the bytes of a file. See [`quorate_traces::Decoder`].
pub fn decode(encoding: Encoding, bytes: &[u8]) -> String {
    TextDecoder::new(encoding.label()).decode(bytes)
}

/// Opens a file of the browser as text. Only workers may call this.
pub fn text_file(blob: Blob) -> io::Result<TextFile<'static>> {
    TextFile::new(GivenFile::new(blob)?, decode)
}

/// The bytes of a file of the browser. Only workers may read like this.
#[derive(Debug)]
pub struct GivenFile {
    blob: Blob,
    reader: FileReaderSync,
    length: u64,
    place: u64,
    /// The bytes at hand, and where the first of them lies.
    slice: Vec<u8>,
    begin: u64,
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
            place: 0,
            slice: Vec::new(),
            begin: 0,
        })
    }

    /// The size in bytes.
    pub const fn length(&self) -> u64 {
        self.length
    }

    /// Has the bytes at the present place at hand.
    fn fetch(&mut self) -> io::Result<()> {
        #[expect(clippy::cast_precision_loss, reason = "no file has 2^53 bytes")]
        let ends = (self.place as f64, (self.place + SLICE) as f64);
        let part = self.blob.slice_with_f64_and_f64(ends.0, ends.1);
        let buffer = part.and_then(|part| self.reader.read_as_array_buffer(&part));
        let buffer = buffer.map_err(|_| unreadable())?;
        self.slice = Uint8Array::new(&buffer).to_vec();
        self.begin = self.place;
        Ok(())
    }
}

fn unreadable() -> io::Error {
    io::Error::other("the browser cannot read the file, which may have changed since you chose it")
}

impl Read for GivenFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.place >= self.length {
            return Ok(0);
        }
        let at_hand = self.begin..self.begin + self.slice.len() as u64;
        if !at_hand.contains(&self.place) {
            self.fetch()?;
        }
        let offset = usize::try_from(self.place - self.begin).unwrap_or(usize::MAX);
        let bytes = self.slice.get(offset..).unwrap_or_default();
        let taken = bytes.len().min(buffer.len());
        buffer[..taken].copy_from_slice(&bytes[..taken]);
        self.place += taken as u64;
        Ok(taken)
    }
}

impl Seek for GivenFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let place = match to {
            SeekFrom::Start(place) => Some(place),
            SeekFrom::End(by) => self.length.checked_add_signed(by),
            SeekFrom::Current(by) => self.place.checked_add_signed(by),
        };
        self.place = place.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.place)
    }
}
