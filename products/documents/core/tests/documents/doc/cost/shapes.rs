//! Documents with updates that are hard to merge in linear time. Each function takes the number of edits.

use quorate::codec::{put_bytes, put_varint};
use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};
use quorate::crdt::{Delta, Dot, LiveEvent, Path, ReplicaId, Replicated, Tombstone, VersionVector};
use quorate::{Micros, NodeId, Random};

use super::super::marks::model::attribute;

/// A server's document, and the update that a client sends it.
pub(super) struct Case {
    pub(super) server: Doc,
    pub(super) update: Vec<u8>,
}

const NOW: Micros = Micros(1);
const ONE: Held<'static> = Held::Json("1");

fn replica(node: usize) -> ReplicaId {
    ReplicaId::first(NodeId(node as u64))
}

fn doc(node: usize) -> Doc {
    Doc::new(replica(node))
}

fn copy(of: &Doc, node: usize) -> Doc {
    Doc::load(&of.encode(), replica(node)).unwrap()
}

fn top(name: &str, shape: Shape) -> Place {
    Place::new(name, shape).unwrap()
}

fn within(place: &Place, key: &str, shape: Shape) -> Place {
    place.within(Key::Name(key), shape).unwrap()
}

fn set(doc: &mut Doc, map: &Place, key: &str) {
    doc.put(NOW, map, Key::Name(key), ONE).unwrap();
}

/// Keys that sort in the opposite order of their numbers.
fn descending(number: usize) -> String {
    format!("{:06}", 999_999 - number)
}

/// The client's sync response.
fn upload(server: Doc, client: &Doc) -> Case {
    let answer = client.store().answer_bytes(&server.greeting());
    let update = answer.unwrap().bytes;
    Case { server, update }
}

fn send(server: Doc, delta: &Delta) -> Case {
    let update = delta.encode();
    Case { server, update }
}

/// The concurrent edits of many replicas to a small document without text, as one delta.
fn crowd(base: &Doc, nodes: impl Iterator<Item = usize>, edit: impl Fn(&mut Doc, usize)) -> Delta {
    let mut all = base.store().delta_since(base.context()).unwrap();
    for node in nodes {
        let mut author = copy(base, node);
        edit(&mut author, node);
        let delta = author.store().delta_since(base.context()).unwrap();
        all.upto.join(&delta.upto);
        all.live.extend(delta.live);
        all.tombstones.extend(delta.tombstones);
    }
    all
}

/// One user removes a container and leaves other tombstones. Another fills it with containers.
fn edits_in_removed(n: usize, shape: Shape, is_undo: bool) -> Case {
    let (project, mut server) = (top("p", Shape::Map), doc(1));
    let outer = within(
        &project,
        "r",
        if shape == Shape::List {
            shape
        } else {
            Shape::Map
        },
    );
    let fill = |doc: &mut Doc, number: usize| {
        let inner = |shape| within(&outer, &number.to_string(), shape);
        match shape {
            Shape::List => {
                let item = doc.insert(NOW, &outer, number, Held::Container(Shape::Map));
                set(
                    doc,
                    &outer.within(Key::Item(&item.unwrap()), Shape::Map).unwrap(),
                    "n",
                );
            }
            Shape::Text => doc.insert_text_utf16(NOW, &inner(shape), 0, "a").unwrap(),
            Shape::Counter => doc.increment(NOW, &inner(shape), 1).unwrap(),
            _ => set(doc, &inner(shape), "n"),
        }
    };
    server.watch(true);
    fill(&mut server, 0);
    let (undo, mut client) = (server.changes().1, copy(&server, 2));
    server.watch(false);
    for _ in 0..n {
        set(&mut server, &project, "draft");
    }
    if is_undo {
        server.undo(NOW, &undo).unwrap();
    } else {
        server.remove(NOW, &project, Key::Name("r")).unwrap();
    }
    (1..n).for_each(|number| fill(&mut client, number));
    upload(server, &client)
}

pub(super) fn rows_in_a_deleted_list(n: usize) -> Case {
    edits_in_removed(n, Shape::List, false)
}

pub(super) fn maps_in_an_undone_map(n: usize) -> Case {
    edits_in_removed(n, Shape::Map, true)
}

pub(super) fn texts_in_a_deleted_map(n: usize) -> Case {
    edits_in_removed(n, Shape::Text, false)
}

pub(super) fn counters_in_a_deleted_map(n: usize) -> Case {
    edits_in_removed(n, Shape::Counter, false)
}

pub(super) fn an_edit_under_a_key_with_many_tombstones(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    let inner = within(&map, "k", Shape::Map);
    set(&mut server, &inner, "a");
    let mut client = copy(&server, 2);
    (0..n).for_each(|_| set(&mut server, &map, "k"));
    server.remove(NOW, &map, Key::Name("k")).unwrap();
    set(&mut client, &inner, "b");
    upload(server, &client)
}

pub(super) fn deep_nesting(n: usize) -> Case {
    let nest = |name| {
        (0..28).fold(top(name, Shape::Map), |map, _| {
            within(&map, "k", Shape::Map)
        })
    };
    let (maps, mut server) = (["a", "b"].map(nest), doc(1));
    set(&mut server, &maps[0], "x");
    set(&mut server, &maps[0], "x");
    let mut client = copy(&server, 2);
    for number in 0..n {
        set(
            &mut client,
            &within(&maps[number % 2], &number.to_string(), Shape::Map),
            "x",
        );
    }
    upload(server, &client)
}

pub(super) fn many_lists(n: usize) -> Case {
    let mut client = doc(2);
    for number in 0..n {
        client
            .insert(NOW, &top(&descending(number), Shape::List), 0, ONE)
            .unwrap();
    }
    upload(doc(1), &client)
}

fn with_texts(n: usize) -> Doc {
    let (map, mut doc) = (top("m", Shape::Map), doc(2));
    for number in 0..n {
        doc.insert_text_utf16(NOW, &within(&map, &descending(number), Shape::Text), 0, "a")
            .unwrap();
    }
    doc
}

pub(super) fn many_texts(n: usize) -> Case {
    upload(doc(1), &with_texts(n))
}

pub(super) fn many_texts_sent_again(n: usize) -> Case {
    let server = with_texts(n);
    let update = server.store().full_state().encode();
    Case { server, update }
}

pub(super) fn many_texts_deleted(n: usize) -> Case {
    let server = with_texts(n);
    let mut client = copy(&server, 3);
    client.clear(NOW, &top("m", Shape::Map)).unwrap();
    upload(server, &client)
}

pub(super) fn replicas_before_the_known_ones(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    let write = |doc: &mut Doc, node| set(doc, &map, &descending(node));
    server.apply(&crowd(&doc(1), n..n + n / 2, write)).unwrap();
    send(server, &crowd(&doc(1), 2..n / 2, write))
}

pub(super) fn tombstones_of_many_replicas(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    set(&mut server, &map, "k");
    let delta = crowd(&server, 2..n, |doc, node| {
        let time = Micros((n - node) as u64);
        doc.remove(time, &map, Key::Name("k")).unwrap();
    });
    send(server, &delta)
}

pub(super) fn deletions_in_descending_replica_order(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    let write = |doc: &mut Doc, node| set(doc, &map, &descending(node));
    server.apply(&crowd(&doc(1), 3..n, write)).unwrap();
    let mut client = copy(&server, 2);
    for node in (3..n).rev() {
        client
            .remove(NOW, &map, Key::Name(&descending(node)))
            .unwrap();
    }
    upload(server, &client)
}

pub(super) fn concurrent_values_overwritten(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    server
        .apply(&crowd(&doc(1), 3..n, |doc, _| set(doc, &map, "k")))
        .unwrap();
    let mut client = copy(&server, 2);
    set(&mut client, &map, "k");
    upload(server, &client)
}

pub(super) fn concurrent_creations_of_a_container(n: usize) -> Case {
    let (shared, mut server) = (within(&top("m", Shape::Map), "k", Shape::Map), doc(1));
    set(&mut server, &shared, "x");
    set(&mut server, &shared, "x");
    let write =
        |doc: &mut Doc, node| set(doc, &within(&shared, &descending(node), Shape::Map), "x");
    send(server, &crowd(&doc(1), 2..n, write))
}

pub(super) fn concurrent_moves_of_an_item(n: usize) -> Case {
    let (list, mut server) = (top("l", Shape::List), doc(1));
    for index in 0..2 {
        server.insert(NOW, &list, index, ONE).unwrap();
    }
    let delta = crowd(&server, 2..n, |doc, _| doc.shift(NOW, &list, 0, 1).unwrap());
    send(server, &delta)
}

pub(super) fn a_list_reversed(n: usize) -> Case {
    let (list, mut server) = (top("l", Shape::List), doc(1));
    for index in 0..n {
        server.insert(NOW, &list, index, ONE).unwrap();
    }
    let mut client = copy(&server, 2);
    for index in 0..n {
        client.shift(NOW, &list, n - 1, index).unwrap();
    }
    upload(server, &client)
}

pub(super) fn counters_cleared(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    let counters = (0..n).map(|number| within(&map, &descending(number), Shape::Counter));
    let add = |doc: &mut Doc| {
        counters
            .clone()
            .for_each(|one| doc.increment(NOW, &one, 1).unwrap());
    };
    add(&mut server);
    let mut client = copy(&server, 2);
    add(&mut server);
    counters.for_each(|counter| client.clear(NOW, &counter).unwrap());
    upload(server, &client)
}

pub(super) fn a_counter_of_many_restored_amounts(n: usize) -> Case {
    let votes = top("v", Shape::Counter);
    let mut delta = crowd(&doc(1), 2..n, |doc, _| {
        doc.increment(NOW, &votes, 1).unwrap();
    });
    // In place of a time, an addition has its name.
    for (event, identity) in delta.live.iter_mut().zip(1 << 62..) {
        event.at = Micros(identity);
    }
    send(doc(1), &delta)
}

pub(super) fn one_large_value_removed_by_many(n: usize) -> Case {
    let (map, mut server) = (top("m", Shape::Map), doc(1));
    server
        .put(NOW, &map, Key::Name("k"), Held::Bytes(&vec![7; 20 * n]))
        .unwrap();
    let mut client = copy(&server, 2);
    let removal = |counter| Tombstone {
        dot: Dot::new(replica(2), counter),
        path: Path::of(["m", "M", "k"]),
        removes: Dot::new(replica(1), 1).into(),
        at: NOW,
    };
    let mut delta = client.store().delta_since(server.context()).unwrap();
    delta.upto.raise(replica(2), n as u64);
    delta.tombstones = (1..=n as u64).map(removal).collect();
    client = copy(&server, 3);
    client.apply(&delta).unwrap();
    upload(server, &client)
}

fn typed_at_random(n: usize) -> Doc {
    let (text, mut doc, mut random) = (top("t", Shape::Text), doc(1), Random::new(1));
    for len in 0..n {
        doc.insert_text_utf16(NOW, &text, random.index(len + 1), "a")
            .unwrap();
    }
    doc
}

pub(super) fn scattered_insertions(n: usize) -> Case {
    upload(doc(2), &typed_at_random(n))
}

pub(super) fn scattered_deletions(n: usize) -> Case {
    let (server, mut random) = (typed_at_random(n), Random::new(2));
    let mut client = copy(&server, 2);
    for len in (n / 4..n).rev() {
        client
            .delete_text_utf16(NOW, &top("t", Shape::Text), random.index(len), 1)
            .unwrap();
    }
    upload(server, &client)
}

/// A text event. Each layer has this many characters, which are single runs with the given encodings.
fn text_event(dot: Dot, layers: &[(usize, Vec<u8>)]) -> LiveEvent {
    let mut payload = Vec::new();
    for (characters, runs) in layers {
        put_bytes(&mut payload, &vec![b'a'; *characters]);
        payload.extend(runs);
    }
    LiveEvent {
        dot,
        at: Micros::ZERO,
        path: Path::of([&b"t"[..], b"\xfcT"]),
        payload: payload.into(),
    }
}

fn varints(numbers: impl IntoIterator<Item = usize>) -> Vec<u8> {
    let mut bytes = Vec::new();
    numbers
        .into_iter()
        .for_each(|number| put_varint(&mut bytes, number as u64));
    bytes
}

fn text_delta_utf16(event: LiveEvent, upto: VersionVector) -> Delta {
    let live = vec![event];
    Delta {
        upto,
        live,
        ..Delta::default()
    }
}

/// Each character is a child of the one before, as when users take turns at one spot. The server has half of them.
pub(super) fn insertions_at_one_spot(n: usize) -> Case {
    let chain = |len: usize| {
        // One step to the next counter of the same writer, and a run of one byte.
        let mut runs = varints([1, 9, 0, 1, 2]);
        runs.extend(varints([1, 0, 8, 2]).repeat(len - 1));
        let event = text_event(Dot::new(replica(2), 1), &[(len, runs)]);
        text_delta_utf16(event, [(replica(2), len as u64)].into_iter().collect())
    };
    let mut server = doc(1);
    server.apply(&chain(n / 2)).unwrap();
    send(server, &chain(n))
}

/// Many replicas have restored one character. The server has those with the higher IDs.
pub(super) fn a_character_restored_by_many(n: usize) -> Case {
    let copies = |nodes: std::ops::Range<usize>| {
        let layer = |node| {
            let writer = (node == nodes.start).then_some(1);
            (
                1,
                varints([1, 9, 0].into_iter().chain(writer).chain([3, node, 0, 0])),
            )
        };
        let layers: Vec<_> = nodes.clone().map(layer).collect();
        let author = |node: usize| ReplicaId {
            node: NodeId(node as u64),
            incarnation: 0,
        };
        let event = text_event(Dot::new(author(nodes.start), 1), &layers);
        text_delta_utf16(event, nodes.map(|node| (author(node), 1)).collect())
    };
    let mut server = doc(1);
    server.apply(&copies(n / 2..n)).unwrap();
    send(server, &copies(2..n / 2))
}

/// Each session has typed one character at the start of the text.
pub(super) fn sessions_that_prepend(n: usize) -> Case {
    let mut runs = Vec::new();
    for index in 0..n {
        // Back to the top level, and one step to the left by a new writer.
        let head = if index == 0 { 1 } else { 5 };
        runs.extend(varints([
            head,
            11,
            index,
            n - index,
            3,
            n + 1 - index,
            0,
            0,
        ]));
    }
    let author = |node: usize| ReplicaId {
        node: NodeId(node as u64),
        incarnation: 0,
    };
    let event = text_event(Dot::new(author(2), 1), &[(n, runs)]);
    send(
        doc(1),
        &text_delta_utf16(event, (2..n + 2).map(|node| (author(node), 1)).collect()),
    )
}

pub(super) fn overwrites_of_one_key(n: usize) -> Case {
    let mut client = doc(2);
    (0..n).for_each(|_| set(&mut client, &top("m", Shape::Map), "k"));
    upload(doc(1), &client)
}

pub(super) fn typing_and_deleting(n: usize) -> Case {
    let (text, mut client) = (top("t", Shape::Text), doc(2));
    client.insert_text_utf16(NOW, &text, 0, "a").unwrap();
    for _ in 0..n {
        client.insert_text_utf16(NOW, &text, 1, "b").unwrap();
        client.delete_text_utf16(NOW, &text, 1, 1).unwrap();
    }
    upload(doc(1), &client)
}

pub(super) fn a_tombstone_of_many_dots(n: usize) -> Case {
    let removal = Tombstone {
        dot: Dot::new(replica(2), n as u64 + 1),
        path: Path::of(["m", "M"]),
        removes: (1..=n as u64)
            .map(|counter| Dot::new(replica(2), counter))
            .collect(),
        at: NOW,
    };
    let upto = [(replica(2), n as u64 + 1)].into_iter().collect();
    send(
        doc(1),
        &Delta {
            upto,
            tombstones: vec![removal],
            ..Delta::default()
        },
    )
}

pub(super) fn replicas_without_events(n: usize) -> Case {
    let upto = (2..n).map(|node| (replica(node), 1)).collect();
    send(
        doc(1),
        &Delta {
            upto,
            ..Delta::default()
        },
    )
}

/// The encoding names the key once, however many tombstones have it.
pub(super) fn overwrites_of_a_long_key(n: usize) -> Case {
    let (mut client, key) = (doc(2), "k".repeat(10 * n));
    (0..2).for_each(|_| set(&mut client, &top("m", Shape::Map), &key));
    let mut delta = client.store().delta_since(&VersionVector::new()).unwrap();
    let path = delta.live.remove(0).path;
    let overwrite = |counter| Tombstone {
        dot: Dot::new(replica(2), counter),
        path: path.clone(),
        removes: Dot::new(replica(2), counter - 1).into(),
        at: NOW,
    };
    delta.tombstones = (2..=n as u64).map(overwrite).collect();
    delta.upto.raise(replica(2), n as u64);
    send(doc(1), &delta)
}

/// The same for live values.
pub(super) fn concurrent_values_of_a_long_key(n: usize) -> Case {
    let mut client = doc(2);
    set(&mut client, &top("m", Shape::Map), &"k".repeat(10 * n));
    let mut delta = client.store().delta_since(&VersionVector::new()).unwrap();
    let first = delta.live.remove(0);
    let value = |counter| LiveEvent {
        dot: Dot::new(replica(2), counter),
        ..first.clone()
    };
    delta.live = (1..=n as u64).map(value).collect();
    delta.upto.raise(replica(2), n as u64);
    send(doc(1), &delta)
}

/// Gives every other character a mark.
fn color(doc: &mut Doc, value: &str) {
    let text = top("t", Shape::Text);
    for index in (0..doc.text_len_utf16(&text)).step_by(2).rev() {
        doc.format_text_utf16(NOW, &text, index, 1, &attribute("color", value))
            .unwrap();
    }
}

fn recolored(n: usize, old: &str) -> Case {
    let mut server = doc(1);
    server
        .insert_text_utf16(NOW, &top("t", Shape::Text), 0, &"ab".repeat(n))
        .unwrap();
    color(&mut server, old);
    let mut client = copy(&server, 2);
    client
        .format_text_utf16(
            NOW,
            &top("t", Shape::Text),
            0,
            2 * n,
            &attribute("color", "null"),
        )
        .unwrap();
    color(&mut client, "2");
    upload(server, &client)
}

pub(super) fn many_marks(n: usize) -> Case {
    recolored(n, "null")
}

pub(super) fn many_marks_replaced(n: usize) -> Case {
    recolored(n, "1")
}
