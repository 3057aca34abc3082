//! Link events and incoming frames. The driver numbers the links.

use quorate_base::NodeId;
use quorate_host::{File, Frame, Identity, Input, LinkId};
use quorate_raft::Message;
use quorate_raft::roster::DiskId;
use quorate_wasm::error::QuorateError;
use quorate_wasm::raft::exact;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::Host;
use crate::errors::bad_bytes;
use crate::numbers::whole;

#[wasm_bindgen]
impl Host {
    /// The ID of this node's disk.
    #[wasm_bindgen(getter)]
    pub fn disk(&self) -> u64 {
        self.node.borrow().identity().disk.0
    }

    /// The hash of the group's first voters, if this node knows it.
    #[wasm_bindgen(getter)]
    pub fn founders(&self) -> Option<u64> {
        self.node.borrow().identity().group
    }

    /// Sets the URL that the other members learn for this node.
    pub fn advertise(&self, url: String) {
        self.node.borrow_mut().advertise(url);
    }

    /// Reports an authenticated link, with what the peer has presented.
    pub fn connected(&self, link: f64, peer: f64, disk: u64, founders: Option<u64>) {
        let peer = Identity {
            id: NodeId(whole(peer)),
            disk: DiskId(disk),
            group: founders,
        };
        let link = LinkId(whole(link));
        self.handle(Input::Connected { link, peer });
    }

    /// Reports that a link has closed.
    pub fn disconnected(&self, link: f64) {
        self.handle(Input::Disconnected(LinkId(whole(link))));
    }

    /// Reports whether the send queue of a link is too long.
    pub fn congested(&self, link: f64, is_congested: bool) {
        let link = LinkId(whole(link));
        self.handle(Input::Congested { link, is_congested });
    }

    /// Processes a frame. If this throws, close the link.
    pub fn receive(&self, link: f64, kind: u8, contents: &[u8]) -> Result<(), QuorateError> {
        let Some(frame) = Frame::decode(kind, contents).map_err(bad_bytes)? else {
            return Ok(());
        };
        match &frame {
            Frame::Message(message) => exact::check_message(message)?,
            Frame::Batch(messages) => messages.iter().try_for_each(exact::check_message)?,
            _ => {}
        }
        let link = LinkId(whole(link));
        self.handle(Input::Frame { link, frame });
        Ok(())
    }

    /// Returns the name of the file for an arriving snapshot. Use each number once.
    #[wasm_bindgen(js_name = incomingFile)]
    pub fn incoming_file(number: f64) -> String {
        File::Incoming(whole(number)).to_string()
    }

    /// Processes a snapshot that has arrived in the incoming file with this number. If this throws, close the link.
    #[wasm_bindgen(js_name = snapshotReceived)]
    pub fn snapshot_received(
        &self,
        link: f64,
        message: &[u8],
        file: Option<f64>,
    ) -> Result<(), QuorateError> {
        let message = Message::decode(message).map_err(bad_bytes)?;
        exact::check_message(&message)?;
        self.handle(Input::SnapshotReceived {
            link: LinkId(whole(link)),
            message,
            file: file.map(whole).map(File::Incoming),
        });
        Ok(())
    }

    /// Reports that a snapshot could not be read for sending.
    #[wasm_bindgen(js_name = snapshotUnreadable)]
    pub fn snapshot_unreadable(&self, link: f64, index: f64, reason: String) {
        self.handle(Input::SnapshotUnreadable {
            link: LinkId(whole(link)),
            index: whole(index),
            reason,
        });
    }
}
