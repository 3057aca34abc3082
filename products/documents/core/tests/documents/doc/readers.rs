//! Every way in which a document reaches a reader.

use quorate::crdt::sync::{LinkOptions, Origin, Role, SyncedDoc};
use quorate::crdt::{Greeting, Update};

use super::peers::{Wire, at};
use super::*;

/// How many ways [`visit`] knows.
pub(super) const WAYS: usize = 16;

/// Gives a reader what it lacks of a document: over a link, from a `SyncedDoc`, or from its bare `Doc`.
pub(super) fn visit(reader: &mut SyncedDoc, writer: &mut SyncedDoc, way: usize) {
    let roles = match way {
        0 => [Role::Client, Role::Server],
        1 => [Role::Peer; 2],
        2 => [Role::Broadcast; 2],
        _ => {
            let update = match way {
                3 => Some(writer.full_update()),
                4 => Some(writer.encode()),
                5 => Some(writer.encode_packed()),
                6 => writer.update_for(&reader.version()).unwrap(),
                7 => Some(writer.with_hidden_edits().encode()),
                _ => from_bare(writer.doc().clone(), &reader.doc().greeting(), way),
            };
            if let Some(update) = update {
                assert_eq!(reader.apply(at(0), &update, Origin::REMOTE), Ok(true));
            }
            return;
        }
    };
    let wire = Wire::new(reader, writer, roles.map(LinkOptions::new));
    wire.run(reader, writer).unwrap();
    reader.disconnect(wire.left);
    writer.disconnect(wire.right);
}

fn from_bare(mut doc: Doc, theirs: &Greeting, way: usize) -> Option<Vec<u8>> {
    Some(match way {
        8 => doc.encode(),
        9 => doc.encode_compact(),
        10 => doc.encode_packed(),
        11 => doc.full_state().encode(),
        12 => doc.answer(theirs)?.encode(),
        13 => doc.answer_bytes(theirs)?.bytes,
        14 => match doc.delta_since(&theirs.context) {
            Some(delta) => delta.encode(),
            None => doc.full_state().encode(),
        },
        _ => match doc.update_since(&theirs.context) {
            Update::Delta(delta) => delta.encode(),
            Update::Full(full) => full.encode(),
        },
    })
}
