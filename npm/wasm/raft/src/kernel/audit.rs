//! The audits of a `RaftNode`, converted for JavaScript. Kind 0 compares results, and kind 1 snapshots.

use quorate_base::NodeId;
use quorate_base::codec::{DecodeError, Reader, put_varint};
use quorate_raft::audit::Digest;
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{NodeKernel, whole};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::plain::plain;

/// How many digests of each kind are kept for each member.
pub(super) const WINDOWS: [usize; 2] = [4096, 16];

#[derive(Serialize)]
struct Finding {
    index: u64,
    peer: NodeId,
    outvoted: bool,
}

#[wasm_bindgen]
impl NodeKernel {
    /// Records what this node produced at `index`, and returns new differences.
    pub fn audit(&mut self, kind: usize, index: f64, text: &str) -> Result<JsValue, QuorateError> {
        let digest = Digest::of(whole(index), text.as_bytes());
        self.compare(kind, self.raft.member.id(), &[digest])
    }

    /// Records what a peer's `digests` returned, and returns new differences.
    #[wasm_bindgen(js_name = auditPeer)]
    pub fn audit_peer(
        &mut self,
        kind: usize,
        peer: f64,
        bytes: &[u8],
    ) -> Result<JsValue, QuorateError> {
        let digests =
            decode(bytes).map_err(|error| QuorateError::new(Code::BadBytes, error.to_string()))?;
        self.compare(kind, NodeId(whole(peer)), &digests)
    }

    /// Encodes this node's digests after an index.
    pub fn digests(&self, kind: usize, after: f64) -> Vec<u8> {
        let mut bytes = Vec::new();
        for Digest { index, hash } in self.audits[kind].digests_after(whole(after)) {
            put_varint(&mut bytes, index);
            put_varint(&mut bytes, hash);
        }
        bytes
    }
}

impl NodeKernel {
    fn compare(
        &mut self,
        kind: usize,
        node: NodeId,
        digests: &[Digest],
    ) -> Result<JsValue, QuorateError> {
        let (audit, group) = (&mut self.audits[kind], self.raft.member.membership());
        let found = digests
            .iter()
            .flat_map(|digest| audit.record(group, node, *digest));
        let findings = found.map(|divergence| Finding {
            index: divergence.index,
            peer: divergence.peer,
            outvoted: divergence.is_outvoted,
        });
        plain(&findings.collect::<Vec<_>>())
    }
}

fn decode(bytes: &[u8]) -> Result<Vec<Digest>, DecodeError> {
    let (mut reader, mut digests) = (Reader::new(bytes), Vec::new());
    while reader.rest() > 0 {
        let (index, hash) = (reader.varint()?, reader.varint()?);
        digests.push(Digest { index, hash });
    }
    Ok(digests)
}
