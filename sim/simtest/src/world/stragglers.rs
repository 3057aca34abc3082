//! Messages that links with TCP's order rarely bring: replies from long ago, and vote requests from leftover nodes.

use quorate_base::NodeId;
use quorate_host::{Frame, LinkId};
use quorate_raft::{Body, Cause, Message};

use super::network::Packet;
use super::process::ProcessId;
use super::{ELECTION_TIMEOUT, Event, FAULTS_END, World};

impl World {
    /// Now and then puts off a reply, as a second link between two nodes can. Returns whether it has.
    pub(super) fn holds_back(&mut self, to: ProcessId, link: LinkId, frame: &Frame) -> bool {
        let Frame::Message(message) = frame else {
            return false;
        };
        let permille = match message.body {
            Body::AppendAccepted { .. } | Body::HeartbeatReply { .. } => 10,
            Body::ReadReply { .. } => 50,
            Body::PreVoteReply { .. } | Body::VoteReply { .. } | Body::AppendRejected { .. } => 150,
            _ => return false,
        };
        let is_late =
            self.setup.has_stragglers && self.now < FAULTS_END && self.random.chance(permille);
        if is_late {
            self.after(
                ELECTION_TIMEOUT.times(10),
                Event::Packet(to, link, Packet::Late(frame.clone())),
            );
        }
        is_late
    }

    /// Returns the vote request of a node whose group had a member with the ID `to`.
    pub(super) fn leftover_vote_request(&mut self, from: NodeId, to: NodeId) -> Frame {
        let body = Body::Vote {
            last_index: 1,
            last_term: 1,
            cause: Cause::Election,
        };
        Frame::Message(Message {
            from,
            to,
            term: 2 + self.random.below(20),
            body,
        })
    }
}
