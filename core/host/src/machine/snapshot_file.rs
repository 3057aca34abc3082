//! Streams a snapshot file: a SHA-256 hash, the session table, and the state.

use alloc::vec;
use alloc::vec::Vec;
use std::io::{self, BufReader, BufWriter, Read, Seek, SeekFrom, Write};

use sha2::{Digest, Sha256};

use super::StateStore;
use crate::replicated::Replicated;

/// The size of the hash at the start of a snapshot file.
const HASH_BYTES: usize = 32;
const BUFFER_BYTES: usize = 64 << 10;

/// Checks the hash of a snapshot file, rewinds the file, and returns its size.
///
/// # Errors
///
/// If the file cannot be read, or is damaged.
pub fn verify_snapshot(file: &mut (impl Read + Seek)) -> io::Result<u64> {
    let mut expected = [0; HASH_BYTES];
    file.rewind()?;
    file.read_exact(&mut expected)?;
    let mut hashing = Hashing(Sha256::new(), io::sink());
    let mut input = BufReader::with_capacity(BUFFER_BYTES, &mut *file);
    let bytes = io::copy(&mut input, &mut hashing)?;
    if hashing.0.finalize()[..] != expected {
        return Err(invalid("the file is damaged"));
    }
    file.rewind()?;
    Ok(HASH_BYTES as u64 + bytes)
}

/// Writes an empty file, and returns its size. The first state has no `sessions`.
pub(super) fn write(
    file: &mut (impl Write + Seek),
    sessions: Option<&Replicated>,
    state: &impl StateStore,
    checks_names: bool,
) -> io::Result<u64> {
    file.write_all(&[0; HASH_BYTES])?;
    let mut out = BufWriter::with_capacity(BUFFER_BYTES, Hashing(Sha256::new(), &mut *file));
    out.write_all(&sessions.map_or(vec![0; 4], Replicated::encode))?;
    match has_names(sessions) {
        true if checks_names => state.write_checked_state(&mut out)?,
        true => state.write_state(&mut out)?,
        false => state.write_positional_state(&mut out)?,
    }
    let Hashing(hash, _) = out.into_inner().map_err(io::IntoInnerError::into_error)?;
    let bytes = file.stream_position()?;
    file.rewind()?;
    file.write_all(&hash.finalize())?;
    file.flush()?;
    Ok(bytes)
}

/// Reads a verified file into `store`. Without one, it only checks the state.
pub(super) fn read<M: StateStore>(
    file: &mut (impl Read + Seek),
    store: Option<&mut M>,
) -> io::Result<Replicated> {
    file.seek(SeekFrom::Start(HASH_BYTES as u64))?;
    let mut input = BufReader::with_capacity(BUFFER_BYTES, file);
    let (mut length, mut sessions) = ([0; 4], Vec::new());
    input.read_exact(&mut length)?;
    let length = u32::from_be_bytes(length).into();
    (&mut input).take(length).read_to_end(&mut sessions)?;
    let sessions = (length > 0).then(|| Replicated::decode(&sessions));
    let sessions = sessions.transpose().map_err(invalid)?;
    match (store, has_names(sessions.as_ref())) {
        (Some(store), true) => store.restore_state(&mut input)?,
        (Some(store), false) => store.restore_positional_state(&mut input)?,
        (None, true) => M::check_state(&mut input)?,
        (None, false) => M::check_positional_state(&mut input)?,
    }
    if input.read(&mut [0])? > 0 {
        return Err(invalid(
            "the state machine read only a part of the snapshot; check that its type has not changed",
        ));
    }
    Ok(sessions.unwrap_or_default())
}

/// A group without an ID stores no names. The first state precedes the ID, but later types must be able to read it.
fn has_names(sessions: Option<&Replicated>) -> bool {
    sessions.is_none_or(|it| it.group().is_some())
}

fn invalid(error: impl Into<alloc::boxed::Box<dyn core::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

struct Hashing<W>(Sha256, W);

impl<W: Write> Write for Hashing<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.1.write(bytes)?;
        self.0.update(&bytes[..written]);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.1.flush()
    }
}
