//! What can be wrong with a module.

use std::io;

/// Why a module could not be arranged.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{0}")]
    File(#[from] io::Error),
    #[error("it is not a valid module: {0}")]
    Read(#[from] wasmparser::BinaryReaderError),
    #[error("it cannot be copied: {0}")]
    Write(#[from] wasm_encoder::reencode::Error),
    #[error("it has {0}, which `xtask/arrange` does not support")]
    Unknown(&'static str),
}
