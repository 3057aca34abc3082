//! The roster of a `RaftNode`, converted for JavaScript.

use quorate_base::NodeId;
use quorate_raft::roster::{Disk, DiskId};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::{NodeKernel, whole};
use quorate_wasm::error::QuorateError;
use quorate_wasm::plain::plain;

#[derive(Serialize)]
struct Contents<'a> {
    disks: Vec<(NodeId, String)>,
    removed: &'a [NodeId],
}

#[wasm_bindgen]
impl NodeKernel {
    /// Admits a peer, or returns why it is excluded.
    pub fn admit(&mut self, peer: f64, disk: u64) -> Option<String> {
        let result = self
            .roster
            .admit(&self.raft.member, NodeId(whole(peer)), DiskId(disk));
        result.err().map(|reason| reason.to_string())
    }

    /// Returns why a node cannot be added. Without a node, returns why this one must stop.
    pub fn exclusion(&self, node: Option<f64>) -> Option<String> {
        let result = match node {
            Some(node) => self.roster.check_id(NodeId(whole(node))),
            None => self.roster.check_self(&self.raft.member),
        };
        result.err().map(|reason| reason.to_string())
    }

    /// Records the disk of a node. Without a disk, records that the node has lost it.
    pub fn learn(&mut self, node: f64, disk: Option<u64>) {
        let disk = disk.map(DiskId).map_or(Disk::Lost, Disk::Known);
        self.roster.learn(NodeId(whole(node)), disk);
    }

    /// Records that a node was removed.
    #[wasm_bindgen(js_name = markRemoved)]
    pub fn mark_removed(&mut self, node: f64) {
        self.roster.mark_removed(NodeId(whole(node)));
    }

    /// Returns the roster if it has to be saved.
    #[wasm_bindgen(
        js_name = unsavedRoster,
        unchecked_return_type = "{ disks: [number, string][], removed: number[] } | undefined"
    )]
    pub fn unsaved_roster(&self) -> Result<JsValue, QuorateError> {
        if self.roster.is_saved() {
            return Ok(JsValue::UNDEFINED);
        }
        let disks = self.roster.disks().iter().map(|(node, disk)| match disk {
            Disk::Known(DiskId(id)) => (*node, format!("{id:016x}")),
            Disk::Lost => (*node, "lost".into()),
        });
        plain(&Contents {
            disks: disks.collect(),
            removed: self.roster.removed(),
        })
    }

    /// Reports the roster as durable.
    #[wasm_bindgen(js_name = rosterSaved)]
    pub fn roster_saved(&mut self) {
        self.roster.saved();
    }
}
