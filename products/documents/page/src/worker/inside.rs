//! Describes one device's copy from the inside: its events, its tombstones, and who holds back pruning.

use quorate_crdt::{Dot, Replicated};
use quorate_doc::doc::Doc;
use quorate_doc::inspect;

use super::session::Session;
use super::text::{count, quote, shorten};
use crate::protocol::{Cell, DEVICES, Inside, Screen, Sentence};

const MOST_CHARACTERS: usize = 240;
const MOST_TOMBSTONES: usize = 40;
/// A larger document is encoded only while no message is in flight, because that would delay every keystroke.
const LARGE: usize = 1 << 18;

pub(super) fn describe(session: &Session, screen: &Screen) -> Inside {
    let device = session.inspected;
    let (replica, store) = (&session.replicas[device], session.doc(device).store());
    let tombstones = store.journal_len();
    let unseen = [0, 1, 2].map(|other| {
        let mut dots = store.tombstones().map(|record| record.dot);
        dots.find(|dot| !session.version(other).contains(*dot))
    });
    let lacks_pruned = [0, 1, 2].map(|other| !session.version(other).covers(store.horizon()));
    let mut size = count(tombstones, "tombstone");
    if replica.synced.size() < LARGE || session.network.next_due_ms().is_none() {
        size = format!(
            "{} when saved, {size}",
            count(replica.saved_bytes(), "byte")
        );
    }
    Inside {
        device,
        cells: cells(session, session.doc(device), screen),
        size,
        tombstones,
        is_behind: [0, 1, 2].map(|other| unseen[other].is_some() || lacks_pruned[other]),
        pruning: pruning(session, unseen, lacks_pruned),
    }
}

/// `unseen` has, for each device, a tombstone that it has not seen.
fn pruning(session: &Session, unseen: [Option<Dot>; 3], lacks_pruned: [bool; 3]) -> Sentence {
    let store = session.doc(session.inspected).store();
    // An offline device explains more than one whose update is in flight.
    let behind = (0..3).filter_map(|device| Some((device, unseen[device]?)));
    let behind = behind.min_by_key(|(device, _)| session.network.is_online(*device));
    let is_reachable =
        |device| session.network.is_online(device) && session.network.is_online(session.inspected);
    let below_horizon = (0..3).filter(|device| lacks_pruned[*device]);
    let below_horizon = below_horizon.min_by_key(|device| is_reachable(*device));
    let pruned = session.pruned.as_deref().unwrap_or_default();
    let (lead, rest) = match (behind, below_horizon) {
        (Some((device, dot)), _) => {
            let what = session
                .labels
                .get(dot)
                .map_or_else(|| "a value".to_owned(), |label| quote(&label.text));
            (
                format!("{} holds back pruning.", DEVICES[device]),
                format!(
                    "It has not seen that {what} was removed. Without the tombstone, it would need the whole document."
                ),
            )
        }
        // The deletion itself may still be in flight.
        (None, Some(device)) if is_reachable(device) => (
            format!("{} is catching up.", DEVICES[device]),
            pruned.to_owned(),
        ),
        (None, Some(device)) => (
            format!("{} will need the full state.", DEVICES[device]),
            format!("{pruned} Its own edits are safe, and nothing deleted comes back."),
        ),
        (None, None) if store.journal_len() == 0 => (
            "No tombstones.".to_owned(),
            format!("{pruned} Delete something to create one."),
        ),
        (None, None) => (
            format!("{} can be pruned.", count(store.journal_len(), "tombstone")),
            "Every device has seen what was removed.".to_owned(),
        ),
    };
    Sentence { lead, rest }
}

fn cells(session: &Session, doc: &Doc, screen: &Screen) -> Vec<Cell> {
    let (writers, shown) = (&session.writers, session.browser.text());
    let cell = |text: &str, dot| Cell {
        text: shorten(text, 24),
        id: writers.id(dot),
        writer: writers.device(dot),
        is_tombstone: false,
    };
    // Each cell, with the UTF-16 offset of the text at which it stands.
    let mut cells: Vec<(usize, Cell)> = Vec::new();
    if let Some(text) = &shown {
        let mut offset = 0;
        for run in inspect::text_runs(doc, text) {
            for (character, step) in run
                .text
                .chars()
                .zip(0..)
                .take(MOST_CHARACTERS - cells.len())
            {
                let counter = if run.is_backwards {
                    run.dot.counter - step
                } else {
                    run.dot.counter + step
                };
                cells.push((
                    offset,
                    cell(
                        character.encode_utf8(&mut [0; 4]),
                        Dot::new(run.dot.replica, counter),
                    ),
                ));
                offset += character.len_utf16();
            }
        }
    } else {
        let events = screen
            .rows
            .iter()
            .flat_map(|row| session.browser.events_of(doc, row));
        cells.extend(events.map(|(label, dot)| (0, cell(&label, dot))));
    }
    let records = doc
        .store()
        .tombstones()
        .filter(|record| !writers.opened.contains(record.dot));
    for record in records.take(MOST_TOMBSTONES) {
        let label = session.labels.get(record.dot);
        let position = label
            .and_then(|label| label.position.as_ref())
            .filter(|it| shown.as_ref() == Some(&it.0));
        let offset = position.map_or(usize::MAX, |(text, cursor)| {
            doc.cursor_index_utf16(text, cursor)
        });
        let mut tombstone = cell(label.map_or("a value", |label| &label.text), record.dot);
        (tombstone.id, tombstone.is_tombstone) = (format!("tombstone {}", tombstone.id), true);
        cells.insert(
            cells.partition_point(|it| it.0 < offset),
            (offset, tombstone),
        );
    }
    cells.into_iter().map(|(_, cell)| cell).collect()
}
