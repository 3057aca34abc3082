//! The cost of merging an update at a server.
//!
//! No test reads a clock. [`growth`] counts the instructions of each merge at two sizes, and [`counters`] those
//! of edits.

mod counters;
mod growth;
mod shapes;

use quorate::crdt::doc::TextOp;
use quorate::crdt::sync::{Event, LinkOptions, Origin, Role, SyncError, SyncedDoc};
use quorate::crdt::{Answer, Delta, VersionVector};
use quorate_testing::scaled;

use super::*;
use shapes::Case;

/// The kind of message that holds an update.
const UPDATE: u8 = 3;
const NOW: Micros = Micros(2);

/// Passes a message from a new client to a server that tracks changes and reports updates.
fn receive(server: &mut SyncedDoc, message: &[u8]) -> Result<(), SyncError> {
    let mut options = LinkOptions::new(Role::Server);
    options.document_bytes = Some(64 << 20);
    let link = server.connect(options);
    server.subscribe(true, true);
    server.subscribe_text(true);
    server.receive(NOW, link, message)
}

fn serve(Case { server, update }: Case) -> (SyncedDoc, Result<(), SyncError>) {
    let mut server = SyncedDoc::with_doc(server, 1);
    let result = receive(&mut server, &[&[UPDATE], &update[..]].concat());
    (server, result)
}

fn version_of(update: &[u8]) -> VersionVector {
    let update =
        Answer::decode(update).map_or_else(|_| Update::decode(update), |answer| Ok(answer.update));
    update.unwrap().context().clone()
}

type Build = fn(usize) -> Case;

macro_rules! merges {
    ($($shape:ident: $size:literal,)*) => {
    const SHAPES: &[(&str, Build, usize)] = &[$((stringify!($shape), shapes::$shape, $size)),*];
    $(
        #[test]
        fn $shape() {
            let case = shapes::$shape(scaled($size));
            let version = version_of(&case.update);
            let (server, result) = serve(case);
            assert_eq!(result, Ok(()));
            assert!(server.doc().context().covers(&version));
        }
    )*};
}

merges! {
    rows_in_a_deleted_list: 60_000,
    maps_in_an_undone_map: 60_000,
    texts_in_a_deleted_map: 60_000,
    counters_in_a_deleted_map: 60_000,
    an_edit_under_a_key_with_many_tombstones: 200_000,
    deep_nesting: 2_000,
    many_lists: 100_000,
    many_texts: 60_000,
    many_texts_sent_again: 60_000,
    many_texts_deleted: 60_000,
    replicas_before_the_known_ones: 100_000,
    tombstones_of_many_replicas: 55_000,
    deletions_in_descending_replica_order: 60_000,
    concurrent_values_overwritten: 100_000,
    concurrent_creations_of_a_container: 40_000,
    concurrent_moves_of_an_item: 60_000,
    a_list_reversed: 60_000,
    counters_cleared: 10_000,
    a_counter_of_many_restored_amounts: 60_000,
    one_large_value_removed_by_many: 150_000,
    scattered_insertions: 20_000,
    scattered_deletions: 100_000,
    insertions_at_one_spot: 100_000,
    a_character_restored_by_many: 40_000,
    many_marks: 40_000,
    many_marks_replaced: 20_000,
    sessions_that_prepend: 60_000,
    overwrites_of_one_key: 90_000,
    typing_and_deleting: 90_000,
    a_tombstone_of_many_dots: 500_000,
    replicas_without_events: 60_000,
}

#[test]
fn an_update_that_expands_to_far_more_than_its_document_is_refused() {
    for (case, error) in [
        (
            shapes::overwrites_of_a_long_key(2_000),
            SyncError::TooMuchMetadata,
        ),
        (
            shapes::overwrites_of_one_key(140_000),
            SyncError::TooMuchMetadata,
        ),
        (
            shapes::replicas_without_events(140_000),
            SyncError::TooManyReplicas,
        ),
        (
            shapes::concurrent_values_of_a_long_key(4_000),
            SyncError::TooLarge(64 << 20),
        ),
    ] {
        let (server, result) = serve(case);
        assert_eq!(result, Err(error));
        assert!(server.doc().context().is_empty());
    }
}

#[test]
fn updates_cannot_pile_up_replica_ids() {
    let (mut server, result) = serve(shapes::replicas_without_events(60_000));
    assert_eq!(result, Ok(()));
    let mut add = |nodes: std::ops::Range<u64>| {
        let upto = nodes
            .map(|node| (ReplicaId::first(NodeId(node)), 1))
            .collect();
        let update = Delta {
            upto,
            ..Delta::default()
        }
        .encode();
        receive(&mut server, &[&[UPDATE], &update[..]].concat())
    };
    assert_eq!(add(100_000..160_000), Ok(()));
    assert_eq!(add(200_000..260_000), Err(SyncError::TooMuchMetadata));
    assert_eq!(add(200_000..200_010), Ok(()));
}

#[test]
fn a_client_that_was_refused_for_its_tombstones_succeeds_with_its_next_sync() {
    let (mut client, mut server) = (SyncedDoc::new(1), SyncedDoc::new(2));
    let flag = place("open", Shape::Flag);
    client.subscribe(true, false);
    client.transact(NOW, Origin::NONE, |doc| {
        (0..140_000).for_each(|_| doc.raise(NOW, &flag, true).unwrap());
    });
    let Some(Event::Update { bytes, .. }) = client.next_event() else {
        panic!("the step has no update");
    };
    let result = receive(&mut server, &[&[UPDATE], &bytes[..]].concat());
    assert_eq!(result, Err(SyncError::TooMuchMetadata));
    let response = client.update_for(&server.version()).unwrap().unwrap();
    receive(&mut server, &[&[UPDATE], &response[..]].concat()).unwrap();
    assert_eq!(server.doc().context(), client.doc().context());
    assert!(server.doc().is_up(&flag));
}

/// Long positions and stacks of restored characters are merged by code that short histories do not reach.
#[test]
fn replicas_converge_on_a_deep_text_with_many_restorations() {
    let text = place("t", Shape::Text);
    for seed in 0..scaled(6) {
        let mut random = Random::new(seed);
        let start = serve(shapes::insertions_at_one_spot(200)).0.doc().clone();
        let mut replicas: Vec<(Doc, String)> = (10..18)
            .map(|node| {
                let mut doc = Doc::load(&start.encode(), ReplicaId::first(NodeId(node))).unwrap();
                doc.watch(true);
                (doc, start.read_text(&text))
            })
            .collect();
        let merge = |replicas: &mut [(Doc, String)], to: usize, from: usize| {
            let update = replicas[from]
                .0
                .store()
                .delta_since(replicas[to].0.context())
                .unwrap();
            let (doc, copy) = &mut replicas[to];
            doc.apply(&Delta::decode(&update.encode()).unwrap())
                .unwrap();
            for (_, ops) in doc.text_changes() {
                TextOp::apply(&ops, copy).unwrap();
            }
            doc.patches();
            assert_eq!(*copy, doc.read_text(&text), "seed {seed}");
        };
        for round in 0..120 {
            let to = random.index(8);
            let (doc, copy) = &mut replicas[to];
            let index = random.index(copy.len() + 1);
            if random.chance(300) {
                doc.insert_text_utf16(NOW, &text, index, &round.to_string())
                    .unwrap();
            } else {
                let length = random.index(copy.len() - index + 1).min(60);
                doc.delete_text_utf16(NOW, &text, index, length).unwrap();
                if random.chance(900) {
                    let undo = doc.changes().1;
                    doc.undo(NOW, &undo).unwrap();
                }
            }
            doc.patches();
            *copy = doc.read_text(&text);
            if random.chance(300) {
                merge(&mut replicas, to, random.index(8));
            }
        }
        for to in (1..8).chain(0..7) {
            merge(&mut replicas, to, (to + 7) % 8);
        }
        for (doc, _) in &replicas {
            assert_eq!(
                reopen(doc).store().encode_state(),
                replicas[0].0.store().encode_state()
            );
        }
    }
}
