//! Computes the [`TraceHash`] of a file while it is read.

use quorate_traces::TraceHash;
use xxhash_rust::xxh3::Xxh3;

/// The hash of a file's lines, over any number of pieces.
#[derive(Clone, Default)]
pub(crate) struct LineHash {
    hash: Xxh3,
    /// Something of the last line has been hashed.
    has_begun: bool,
    /// The last piece ended in a carriage return, which belongs to the line unless a line feed follows.
    has_return: bool,
}

impl LineHash {
    /// Takes the next piece.
    pub(crate) fn update(&mut self, bytes: &[u8]) {
        if self.has_return && !bytes.is_empty() {
            self.has_return = false;
            if bytes[0] != b'\n' {
                self.hash.update(b"\r");
                self.has_begun = true;
            }
        }
        // Most lines are as they are hashed, so what lies between two exceptions is hashed at once.
        let (mut from, mut line) = (0, 0);
        for at in memchr::memchr2_iter(b'\r', b'\n', bytes) {
            if bytes[at] == b'\r' {
                if bytes.get(at + 1).is_none_or(|&next| next == b'\n') {
                    self.hash.update(&bytes[from..at]);
                    self.has_begun |= at > line;
                    self.has_return = at + 1 == bytes.len();
                    (from, line) = (at + 1, at + 1);
                }
                continue;
            }
            if !self.has_begun && at == line {
                // An empty line.
                self.hash.update(&bytes[from..at]);
                from = at + 1;
            }
            self.has_begun = false;
            line = at + 1;
        }
        self.hash.update(&bytes[from..]);
        self.has_begun |= line < bytes.len();
    }

    /// The hash; what else decides what is read of a file counts, too.
    pub(crate) fn finish(mut self, selection: &str) -> TraceHash {
        if self.has_begun {
            self.hash.update(b"\n");
        }
        self.hash.update(selection.as_bytes());
        TraceHash(self.hash.digest())
    }
}

#[cfg(test)]
mod tests {
    use super::{LineHash, TraceHash};
    use proptest::prelude::*;
    use xxhash_rust::xxh3::Xxh3;

    fn plain(text: &[u8]) -> TraceHash {
        let mut hash = Xxh3::new();
        for line in text.split(|&byte| byte == b'\n') {
            let line = line.trim_suffix(b"\r");
            if !line.is_empty() {
                hash.update(line);
                hash.update(b"\n");
            }
        }
        TraceHash(hash.digest())
    }

    proptest! {
        #[test]
        fn pieces_have_the_hash_of_their_lines(text in "[a\r\n]{0,24}", cut in 0..24_usize) {
            let (first, second) = text.as_bytes().split_at(cut.min(text.len()));
            let mut hash = LineHash::default();
            hash.update(first);
            hash.update(second);
            prop_assert_eq!(hash.finish(""), plain(text.as_bytes()), "{:?}", text);
        }
    }
}
