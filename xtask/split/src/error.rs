//! What can be wrong with a module.

use std::io;

/// Why a module was not cut.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Error {
    #[error("{0}")]
    File(#[from] io::Error),
    #[error("it is no module: {0}")]
    Read(#[from] wasmparser::BinaryReaderError),
    #[error("it cannot be copied: {0}")]
    Write(#[from] wasm_encoder::reencode::Error),
    #[error("it has {0}, which no module of this page had before: teach `split` about it")]
    Unknown(&'static str),
}
