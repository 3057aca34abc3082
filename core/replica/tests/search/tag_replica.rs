//! A `TagReplica`, with the rules for `lacking`.

use quorate_base::NodeId;
use quorate_crdt::{Store, VersionVector};
use quorate_replica::{SyncMessage, TagChange, TagMember, TagReplica, TagReplicaError};
use quorate_testing::op;

use crate::rules::{LACKING_AGREES, LACKING_FOLLOWS};
use crate::subject::{
    Call, Content, ELEMENTS, MEMBERS, NOW, Output, Packet, Start, Subject, Write, node,
};

const OBJECT: &str = "mail";
/// The hash of the group's name precedes a message.
const HEADER: usize = 8;
/// A `TagReplica` prunes in one of this many rounds.
const PRUNE_ROUNDS: usize = 5;

#[derive(Clone, Debug)]
struct Member {
    at: usize,
    replica: TagReplica,
    list: [bool; 3],
    /// It differs between starts.
    caller: u64,
    is_writing: bool,
    /// The number of the wait in progress, and the version after the call that began it.
    wait: Option<(u64, VersionVector)>,
}

pub(crate) fn open(start: Start<'_>) -> Box<dyn Subject> {
    let member = TagMember {
        group: "group",
        node: node(start.at),
        members: &nodes(start.list),
    };
    let opened = TagReplica::open(member, start.config, start.file, NOW, start.random);
    let mut replica = opened.unwrap();
    op!(replica, keep_callers(&[]));
    Box::new(Member {
        at: start.at,
        replica,
        list: start.list,
        caller: u64::from_le_bytes(start.random),
        is_writing: false,
        wait: None,
    })
}

fn nodes(list: [bool; 3]) -> Vec<NodeId> {
    MEMBERS
        .into_iter()
        .filter(|&at| list[at])
        .map(node)
        .collect()
}

impl Member {
    /// The second element is edited by numbered calls, as in a tab.
    fn edit(&mut self, tag: &str, adds: bool) {
        let (object, replica) = (OBJECT.to_owned(), &mut self.replica);
        let edited = if tag == ELEMENTS[1] {
            let (caller, number) = (self.caller, replica.last_io());
            let change = TagChange::new(object, tag.into(), adds);
            let call = quorate_replica::Call { caller, number };
            op!(replica, edit(NOW, change, Some(call)))
        } else if adds {
            op!(replica, add(NOW, object, tag.into()))
        } else {
            op!(replica, remove(NOW, object, tag.into()))
        };
        edited.unwrap();
    }

    fn receive(&mut self, packet: &Packet) {
        let from = node(packet.from);
        let received = op!(self.replica, receive(NOW, from, &packet.bytes));
        if !self.list[packet.from] {
            return assert_eq!(received, Err(TagReplicaError::NotMember(from)));
        }
        received.unwrap();
        if let Content::Message { message, .. } = &packet.content
            && let SyncMessage::Ack { durable, .. } = message
            && !durable.covers(self.store().context())
        {
            LACKING_FOLLOWS.require(self.replica.lacking().contains(&from));
        }
    }

    fn check_wait(&mut self) {
        let Some((number, version)) = &self.wait else {
            return;
        };
        let has_ended = self.replica.last_ended_wait() >= *number;
        // A later event may be lacking after the wait, and the member's own write may outlast the reports.
        if version == self.store().context() && !self.is_writing {
            LACKING_AGREES.require(has_ended == self.replica.lacking().is_empty());
        }
        if has_ended {
            self.wait = None;
        }
    }
}

impl Subject for Member {
    fn copy(&self) -> Box<dyn Subject> {
        Box::new(self.clone())
    }

    fn store(&self) -> &Store {
        self.replica.store()
    }

    fn elements(&self) -> Vec<String> {
        self.replica.of(OBJECT)
    }

    fn truncates_to(&self) -> Option<usize> {
        None
    }

    fn believed_of(&self, peer: usize) -> Option<VersionVector> {
        let is_peer = peer != self.at && self.list[peer];
        let has_all = is_peer && !self.replica.lacking().contains(&node(peer));
        has_all.then(|| self.store().context().clone())
    }

    fn is_waiting(&self) -> bool {
        self.wait.is_some()
    }

    fn call(&mut self, call: Call<'_>) -> Output {
        match call {
            Call::Add(tag) => self.edit(tag, true),
            Call::Remove(tag) => self.edit(tag, false),
            Call::Tick => op!(self.replica, tick(NOW)),
            Call::Prune => (0..PRUNE_ROUNDS).for_each(|_| self.replica.tick(NOW)),
            Call::Persisted(io) => {
                op!(self.replica, persisted(NOW, io)).unwrap();
                self.is_writing = false;
            }
            Call::Receive(packet) => self.receive(packet),
            Call::SetMembers(list) => {
                op!(self.replica, set_members(&nodes(list))).unwrap();
                self.list = list;
            }
            Call::Wait => {
                let number = op!(self.replica, begin_wait(NOW)).unwrap();
                self.wait = Some((number, self.store().context().clone()));
            }
            Call::Seal => op!(self.replica, seal(NOW)),
            Call::ReadLog(_) => {}
        }
        // These runs are too short for any trouble. The simulation of tag replicas judges the events.
        while op!(self.replica, take_event()).is_some() {}
        let effects = op!(self.replica, take_effects());
        self.is_writing |= effects.write.is_some();
        self.check_wait();
        let packets = effects.send.into_iter();
        let packets = packets.map(|(to, bytes)| Packet::message(self.at, to, bytes, HEADER));
        let writes = effects.write.map(|write| Write {
            io: write.io,
            replaces: write.replaces,
            bytes: write.bytes,
        });
        Output {
            packets: packets.collect(),
            writes: writes.into_iter().collect(),
        }
    }
}
