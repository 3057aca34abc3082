//! Asking a server whether it has stored everything, while the connection closes.
//!
//! An ordinary confirmation needs a link, which would go on sending and merging edits until the reply arrives. This one
//! needs neither a link nor, after the question, the document.

use alloc::vec::Vec;

use quorate_crdt::{Greeting, Replicated};

use super::SyncedDoc;
use super::message::{ALL, DECLINED, HELLO, PROBE, REPORT, STORED};

impl SyncedDoc {
    /// Returns the message to send after a client's last update. Pass what arrives afterwards to
    /// [`answers_last_probe`](Self::answers_last_probe).
    #[doc(hidden)]
    pub fn last_probe(&self) -> Vec<u8> {
        [&[PROBE][..], &self.doc.greeting().encode()].concat()
    }

    /// Returns whether the server has stored every edit that `probe` asks about, or `None` if `message` does not tell.
    #[doc(hidden)]
    pub fn answers_last_probe(probe: &[u8], message: &[u8]) -> Option<bool> {
        match message {
            [STORED, version @ ..] => {
                let ours = Greeting::decode(probe.get(1..)?).ok()?;
                let theirs = Greeting::decode(version).ok()?;
                // A lower version replies to an earlier probe.
                if !theirs.context.covers(&ours.context) {
                    return None;
                }
                // Equal versions with different contents reveal a reused replica ID.
                Some(theirs.context != ours.context || theirs.content == ours.content)
            }
            // The server misses an update, has found a reused ID, has no storage, or ignores this client's edits.
            [HELLO | ALL | REPORT | DECLINED, ..] => Some(false),
            _ => None,
        }
    }
}
