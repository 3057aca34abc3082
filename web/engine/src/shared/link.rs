//! Encodes bytes for use in a link: zlib compression, then URL-safe base64.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

/// Encodes `bytes` at a compression `level` from 0 to 10.
pub fn encode(bytes: &[u8], level: u8) -> String {
    URL_SAFE_NO_PAD.encode(compress_to_vec_zlib(bytes, level))
}

/// Reverses [`encode`]. Returns `None` if the text is damaged, or decompresses to more than `max_bytes`.
pub fn decode(text: &str, max_bytes: usize) -> Option<Vec<u8>> {
    decompress_to_vec_zlib_with_limit(&URL_SAFE_NO_PAD.decode(text).ok()?, max_bytes).ok()
}
