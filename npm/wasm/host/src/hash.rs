//! SHA-256 for the scripts. A page from plain HTTP has no `crypto.subtle`, which is also only asynchronous.

use sha2::Digest;
use wasm_bindgen::prelude::wasm_bindgen;

/// The hash of the pieces so far.
#[wasm_bindgen]
#[derive(Debug, Default)]
pub struct Sha256(sha2::Sha256);

#[wasm_bindgen]
impl Sha256 {
    /// Starts a hash.
    #[wasm_bindgen(constructor)]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds the next piece.
    pub fn update(&mut self, piece: &[u8]) {
        self.0.update(piece);
    }

    /// Returns the hash, and frees this object.
    pub fn finish(self) -> Vec<u8> {
        self.0.finalize().to_vec()
    }
}
