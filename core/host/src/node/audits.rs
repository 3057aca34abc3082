//! Exchanges digests with the peers, reports state machines that diverge, and stops one that is outvoted.

use alloc::vec::Vec;

use quorate_base::{Micros, NodeId};
use quorate_raft::audit::{Audit, Digest};

use super::Node;
use crate::events::{Divergence, LinkId, Output};
use crate::frame::{AuditKind, Frame};
use crate::framing::Framing;
use crate::outvoted::Outvoted;

/// How long new digests are collected before they are sent.
const INTERVAL: Micros = Micros::from_millis(200);
/// How many digests of each kind are kept for each member.
const WINDOWS: [usize; 2] = [4096, 16];

/// The arrays are indexed by [`AuditKind`].
#[derive(Clone, Debug)]
pub(super) struct Audits {
    kinds: [Audit; 2],
    /// The index of the last digest that was sent.
    sent: [u64; 2],
    due: Option<Micros>,
}

impl Audits {
    pub(super) fn new(id: NodeId) -> Self {
        Self {
            kinds: WINDOWS.map(|window| Audit::new(id, window)),
            sent: [0; 2],
            due: None,
        }
    }

    pub(super) fn deadline(&self) -> Option<Micros> {
        self.due
    }

    fn after(&self, kind: AuditKind, index: u64) -> Vec<Digest> {
        self.kinds[kind as usize].digests_after(index).collect()
    }
}

impl Node {
    /// Records what this node's state machine has produced.
    pub(super) fn audit(&mut self, kind: AuditKind, index: u64, hash: Option<u64>) {
        if let Some(hash) = hash.filter(|_| self.options.audits) {
            self.audits.due.get_or_insert(self.now + INTERVAL);
            self.compare(kind, self.identity.id, Digest { index, hash });
        }
    }

    /// Returns whether a correct peer has the same digests as this node. Otherwise an upgrade would look like a fault.
    pub(super) fn is_comparable(&self, link: LinkId) -> bool {
        let announced = self.peers.link(link).and_then(|link| link.announced);
        // The digests of binary values ignore empty fields and the order of fields. Those of JSON values do not.
        announced.is_some_and(|it| {
            self.options.framing == Framing::Binary || it.version == self.options.version
        })
    }

    pub(super) fn compare(&mut self, kind: AuditKind, node: NodeId, digest: Digest) {
        // A frame has many digests, and an earlier one may have stopped the node.
        if self.is_stopped() {
            return;
        }
        let (audit, mut outvoted) = (&mut self.audits.kinds[kind as usize], None);
        for found in audit.record(self.raft.membership(), node, digest) {
            self.outputs.push_back(Output::Diverged(Divergence {
                kind,
                index: found.index,
                peer: found.peer,
                is_outvoted: found.is_outvoted,
            }));
            if found.is_outvoted && self.options.stops_on(kind) {
                let (index, hash) = (found.index, found.hash);
                outvoted = Some(Outvoted { kind, index, hash });
            }
        }
        if let Some(outvoted) = outvoted {
            self.quarantine(outvoted);
        }
    }

    /// Sends the digests that were recorded since the last call.
    pub(super) fn send_digests(&mut self) {
        self.audits.due = None;
        for kind in AuditKind::ALL {
            let digests = self.audits.after(kind, self.audits.sent[kind as usize]);
            let Some(last) = digests.last() else { continue };
            self.audits.sent[kind as usize] = last.index;
            for link in self.peers.uncongested() {
                if !self.is_comparable(link) {
                    continue;
                }
                let frame = Frame::Digests(kind, digests.clone());
                self.outputs.push_back(Output::Send { link, frame });
            }
        }
    }

    pub(super) fn send_all_digests(&mut self, link: LinkId) {
        for kind in AuditKind::ALL {
            let digests = self.audits.after(kind, 0);
            if !digests.is_empty() && self.is_comparable(link) {
                self.send(link, Frame::Digests(kind, digests));
            }
        }
    }
}
