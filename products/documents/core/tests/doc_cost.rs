//! Small calls do not read the data beneath or around them. Reading it allocates, which is counted.
//!
//! Alone in its program, because the count is of the whole process.

#![allow(
    clippy::unwrap_used,
    reason = "the helpers of tests may panic like the tests"
)]

use std::alloc::System;

use quorate::crdt::doc::{Attributes, Doc, FormattedOp, Held, Key, Place, Shape, TextOp};
use quorate::crdt::{ReplicaId, Replicated};
use quorate::{Micros, NodeId};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static GLOBAL: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// The median of the bytes that an addition allocates at its author and at a receiver, with change events and undo.
fn bytes_per_addition(writers: u64, is_cleared: bool) -> usize {
    let (votes, now) = (Place::new("votes", Shape::Counter).unwrap(), Micros(1));
    let new_doc = |node| Doc::new(ReplicaId::first(NodeId(node)));
    let [mut author, mut receiver] = [1, 2].map(new_doc);
    for mut writer in (3..3 + writers).map(new_doc) {
        writer.increment(now, &votes, 1).unwrap();
        author.merge(&writer).unwrap();
    }
    if is_cleared {
        author.clear(now, &votes).unwrap();
    }
    receiver.merge(&author).unwrap();
    author.watch(true);
    receiver.watch(true);
    let cost = median(|| {
        let region = Region::new(GLOBAL);
        author.increment(now, &votes, 1).unwrap();
        receiver
            .join(&author.update_since(receiver.context()))
            .unwrap();
        assert_eq!(author.changes().0, receiver.changes().0);
        region.change().bytes_allocated
    });
    receiver.check_invariants();
    cost
}

/// The bytes that the size of a map and a move allocate, above so many records.
fn bytes_above(records: usize) -> usize {
    let (mut doc, now) = (Doc::new(ReplicaId::first(NodeId(1))), Micros(1));
    let book = Place::new("book", Shape::Map).unwrap();
    let pages = book.within(Key::Name("pages"), Shape::List).unwrap();
    for _ in 0..2 {
        let id = doc
            .insert(now, &pages, 0, Held::Container(Shape::List))
            .unwrap();
        let page = pages.within(Key::Item(&id), Shape::List).unwrap();
        for index in 0..records {
            doc.insert_map(now, &page, index, &[("x", Held::Json("1"))])
                .unwrap();
        }
    }
    median(|| {
        let region = Region::new(GLOBAL);
        doc.shift(now, &pages, 0, 1).unwrap();
        assert_eq!(doc.entry_count(&book), 1);
        region.change().bytes_allocated
    })
}

/// The allocations of writing to two maps in turn, so many levels deep.
fn allocations_at(depth: usize) -> usize {
    let mut doc = Doc::new(ReplicaId::first(NodeId(1)));
    let maps = ["a", "b"].map(|name| {
        let inner = |map: Place, _| map.within(Key::Name(&name.repeat(36)), Shape::Map).unwrap();
        (0..depth).fold(Place::new(name, Shape::Map).unwrap(), inner)
    });
    median(|| {
        let region = Region::new(GLOBAL);
        for map in &maps {
            doc.put(Micros(1), map, Key::Name("x"), Held::Json("1"))
                .unwrap();
        }
        region.change().allocations
    })
}

/// The bytes for writing, reading and sweeping words that each have a mark of another name.
///
/// `Appended` marks would expand over later words. `Stacked` ones do, and are hidden there, as in texts of 0.4.0.
fn bytes_of_marks(count: usize, layout: Layout) -> [usize; 3] {
    let (mut doc, now) = (Doc::new(ReplicaId::first(NodeId(1))), Micros(1));
    let text = &Place::new("text", Shape::Text).unwrap();
    if layout != Layout::Appended {
        doc.insert_text_utf16(now, text, 0, &"w".repeat(count))
            .unwrap();
    }
    let writing = bytes_of(|| {
        for index in 0..count {
            let with = |value| Attributes::new().with(&format!("n{index}"), value).unwrap();
            let op = match layout {
                Layout::Appended => TextOp::Insert("w".into()),
                _ => TextOp::RetainUtf16(count - index),
            };
            let ops = [
                TextOp::RetainUtf16(index).into(),
                FormattedOp::new(op, with("1")),
            ];
            doc.apply_text_delta_utf16(now, text, &ops).unwrap();
            if layout == Layout::Stacked {
                doc.format_text_utf16(now, text, index + 1, count - index - 1, &with("null"))
                    .unwrap();
            }
        }
    });
    // All attributes of all overlapping words would be a quadratic result.
    let start = if layout == Layout::Overlapping {
        count - 1
    } else {
        0
    };
    let reading = bytes_of(|| {
        let delta = doc.text_delta_utf16(text, start, count - start).unwrap();
        assert_eq!(
            delta.iter().flat_map(|op| op.attributes.iter()).count(),
            count
        );
    });
    [writing, reading, bytes_of(|| doc.sweep(now).unwrap())]
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Layout {
    Appended,
    Stacked,
    Overlapping,
}

fn bytes_of<R>(work: impl FnOnce() -> R) -> usize {
    let region = Region::new(GLOBAL);
    work();
    region.change().bytes_allocated
}

fn median(mut cost: impl FnMut() -> usize) -> usize {
    let mut costs = [(); 21].map(|()| cost());
    costs.sort_unstable();
    costs[costs.len() / 2]
}

#[test]
fn small_calls_cost_the_same_with_many_times_the_data() {
    let [few, many] = [50, 1_000].map(bytes_above);
    assert!(many < few + few / 4, "{few} and {many} bytes");
    let [shallow, deep] = [3, 30].map(allocations_at);
    assert!(deep < 2 * shallow, "{shallow} and {deep} allocations");
    for layout in [Layout::Appended, Layout::Stacked, Layout::Overlapping] {
        let [few, many] = [100, 800].map(|count| bytes_of_marks(count, layout));
        let is_linear = few.iter().zip(many).all(|(few, many)| many < 12 * few);
        assert!(is_linear, "{layout:?}: {few:?} and {many:?} bytes");
    }
    for is_cleared in [false, true] {
        let [few, many] = [50, 1_000].map(|writers| bytes_per_addition(writers, is_cleared));
        assert!(many < few + few / 4, "{few} and {many} bytes");
    }
}
