//! A `Replica` with a membership log, whose file is a `ChangeLog`.

use std::mem;
use std::rc::Rc;
use std::sync::Arc;

use quorate_crdt::{Store, Table, VersionVector};
use quorate_replica::keyspace::{KeyKind, Operation, Registry};
use quorate_replica::{ChangeLog, Input, Mutation, Replica, ReplicaConfig, ReplicaError};
use quorate_testing::{note_variant, op};

use crate::subject::{
    Call, Content, MEMBERS, NOW, Output, Packet, Start, Subject, Write, id, index,
};

const KEY: &[u8] = b"set";

#[derive(Clone, Debug)]
struct Member {
    at: usize,
    replica: Replica,
    /// The state of a new file, until the first write has it.
    unwritten_start: Option<Vec<u8>>,
    whole: usize,
    /// The number of entries of the log that this start has passed.
    read: usize,
}

pub(crate) fn first_table() -> Table {
    Table::initial(MEMBERS.map(id))
}

pub(crate) fn open(start: Start<'_>) -> Box<dyn Subject> {
    let (store, whole, unwritten_start) = if start.file.is_empty() {
        let store = Store::member(id(start.at), Arc::new(first_table()));
        let first_record = ChangeLog::start(&store);
        (store, 0, Some(first_record))
    } else {
        let log = ChangeLog::read(start.file).unwrap();
        (log.store, log.whole, None)
    };
    let prune = start.config.prune.clone();
    let config = ReplicaConfig {
        registry: Registry::new().key(KEY, KeyKind::Set).unwrap(),
        contacts: MEMBERS.map(id).into(),
        ..start.config
    };
    let mut replica = Replica::restart(config, store, NOW, start.random);
    op!(replica, replace_prune_options(prune));
    Box::new(Member {
        at: start.at,
        read: usize::try_from(replica.store().epoch().0).unwrap(),
        replica,
        unwritten_start,
        whole,
    })
}

impl Member {
    fn input_for(&mut self, call: &Call<'_>) -> Option<Input> {
        let apply = |operation| {
            let key = KEY.to_vec();
            Input::Mutate(Mutation::Apply { key, operation })
        };
        Some(match *call {
            Call::Add(name) => apply(Operation::Add {
                element: name.into(),
            }),
            Call::Remove(name) => apply(Operation::Remove {
                element: name.into(),
            }),
            Call::Tick => Input::Tick,
            Call::Prune => Input::Prune,
            Call::Persisted(io) => Input::Persisted { io },
            Call::Receive(packet) => match &packet.content {
                Content::Message { message, .. } => Input::Receive {
                    from: id(packet.from),
                    message: message.clone(),
                },
                Content::Proposal(_) => return None,
            },
            Call::ReadLog(log) => return self.next_entry(log),
            Call::SetMembers(_) | Call::Wait | Call::Seal => return None,
        })
    }

    fn next_entry(&mut self, log: &[Rc<Packet>]) -> Option<Input> {
        // An admission may have brought a later table.
        let epoch = usize::try_from(self.replica.store().epoch().0).unwrap();
        let place = self.read.max(epoch);
        let Content::Proposal(entry) = &log.get(place)?.content else {
            return None;
        };
        self.read = place + 1;
        let (index, entry) = (index(place), entry.clone());
        Some(Input::Enter { index, entry })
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
        self.replica.keyspace().set::<String>(KEY).iter().collect()
    }

    fn truncates_to(&self) -> Option<usize> {
        Some(self.whole)
    }

    fn believed_of(&self, peer: usize) -> Option<VersionVector> {
        self.replica.acks().row(id(peer)).cloned()
    }

    fn is_waiting(&self) -> bool {
        false
    }

    fn call(&mut self, call: Call<'_>) -> Output {
        let mut output = Output::default();
        let Some(input) = self.input_for(&call) else {
            return output;
        };
        note_variant(&input);
        let effects = match op!(self.replica, step(NOW, input)) {
            Ok(effects) => mem::take(effects),
            // A replica that was fenced may not know it yet.
            Err(ReplicaError::Stranger { .. }) => return output,
            Err(error) => panic!("a valid input is refused: {error}"),
        };
        assert_eq!(effects.diverged_from, None);
        for envelope in effects.send {
            let bytes = envelope.message.encode();
            let packet = Packet::message(self.at, envelope.to.node, bytes, 0);
            output.packets.push(packet);
        }
        for entry in effects.propose {
            output.packets.push(Packet::proposal(self.at, entry));
        }
        if let Some(persist) = effects.persist {
            let start = self.unwritten_start.take();
            output.writes.push(Write {
                io: persist.io,
                replaces: start.is_some(),
                bytes: [start.unwrap_or_default(), ChangeLog::record([&persist])].concat(),
            });
        }
        output
    }
}
