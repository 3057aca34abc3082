//! The subject Merges: each replica's copy of the set, and which copies are equal.

use quorate_sim::{ElementView, ReplicaView, Snapshot};

use super::card::{Card, Chip, Piece, Report, Row, Space, Tone, chip, letter, list, text};
use super::recent::{Delivery, Recent};
use crate::canvas::GlyphKind;
use crate::format;

/// A narrower card shows the number of elements instead of chips.
const NARROWEST_WITH_CHIPS: f64 = 100.0;

pub(super) fn report(snapshot: &Snapshot, recent: &Recent, space: Space) -> Report {
    let replicas = &snapshot.sets.replicas;
    let (groups, copies) = groups(replicas);
    let has_converged = copies == 1 && !recent.merges.is_empty();
    let cards = snapshot.nodes.iter().map(|node| {
        let card = Card::new(node, GlyphKind::Follower, space);
        let Ok(index) = replicas.binary_search_by_key(&node.id, |replica| replica.node) else {
            return card;
        };
        let (replica, group) = (&replicas[index], groups[index]);
        let delivery = recent.merges.get(&node.id);
        Card {
            facts: facts(replica, group, delivery),
            group: Some(group),
            arc: has_converged.then_some((1_000, Tone::Good)),
            rows: rows(replica, group, delivery, space),
            ..card
        }
    });
    let summary = summary(snapshot, copies);
    let headline = match copies {
        1 => Piece::Chip(summary.clone(), Chip::Success),
        _ => text(&summary, Tone::Warning),
    };
    Report {
        headline: vec![headline],
        summary,
        columns: &["copy", "elements", "tombstones", "just merged"],
        cards: cards.collect(),
        deliveries: recent.merges.values().cloned().collect(),
    }
}

/// The group of each replica, and the number of groups. Replicas with the same elements share a group.
fn groups(replicas: &[ReplicaView]) -> (Vec<usize>, usize) {
    let mut copies: Vec<&[ElementView]> = Vec::new();
    let mut groups = Vec::with_capacity(replicas.len());
    for ReplicaView { elements, .. } in replicas {
        let known = copies.iter().position(|copy| {
            copy.len() == elements.len() && copy.iter().zip(elements).all(|(a, b)| a.name == b.name)
        });
        groups.push(known.unwrap_or(copies.len()));
        if known.is_none() {
            copies.push(elements);
        }
    }
    (groups, copies.len())
}

fn summary(snapshot: &Snapshot, copies: usize) -> String {
    let count = snapshot.sets.replicas.len();
    let running = if count < snapshot.nodes.len() {
        "running "
    } else {
        ""
    };
    match (count, copies) {
        (0, _) => "No replica is running".to_owned(),
        (1, _) => "Only 1 replica is running".to_owned(),
        (2, 1) => format!("Both {running}replicas agree"),
        (_, 1) => format!("All {count} {running}replicas agree"),
        _ => format!("The {count} {running}replicas hold {copies} different copies of the set"),
    }
}

fn facts(replica: &ReplicaView, group: usize, delivery: Option<&Delivery>) -> Vec<String> {
    let elements = match replica.elements.as_slice() {
        [] => "none".to_owned(),
        elements => list(elements.iter().map(|element| element.name.clone())),
    };
    let tombstones = list(replica.tombstones.iter().map(|it| it.name.clone()));
    let merged = delivery.map(|delivery| {
        let conflict = delivery.conflict.as_ref().map(|it| format!(" ({it})"));
        let conflict = conflict.unwrap_or_default();
        format!("{} from {}{conflict}", delivery.label, delivery.from)
    });
    vec![
        letter(group),
        elements,
        tombstones,
        merged.unwrap_or_default(),
    ]
}

fn rows(
    replica: &ReplicaView,
    group: usize,
    delivery: Option<&Delivery>,
    space: Space,
) -> Vec<Row> {
    let (elements, tombstones) = (&replica.elements, &replica.tombstones);
    let badge = Piece::Badge(group);
    let count = elements.len() + tombstones.len();
    if count == 0 || space.width < NARROWEST_WITH_CHIPS {
        let long = match elements.len() {
            0 => "empty set".to_owned(),
            count => format::count(count, "element", "elements"),
        };
        let counts = [long, elements.len().to_string()];
        let rows = counts.map(|count| vec![badge.clone(), text(count, Tone::Plain)]);
        return vec![space.first_fit(rows.into_iter().chain([vec![badge]]))];
    }
    let conflict = delivery.and_then(|delivery| delivery.conflict.as_deref());
    let note = conflict
        .filter(|_| space.rows >= 3)
        .map(|conflict| space.text(Tone::Accent, &[conflict, "concurrent add wins"]));
    let is_new = |element: &&ElementView| {
        element.fresh || delivery.is_some_and(|delivery| delivery.adds(&element.name))
    };
    let space = Space {
        rows: space.rows - usize::from(note.is_some()),
        ..space
    };
    let wrap = |elements: &mut dyn Iterator<Item = &ElementView>| {
        let look = |element| {
            if is_new(&element) {
                Chip::Merged
            } else {
                Chip::Element
            }
        };
        let live = elements.map(|element| chip(&element.name, look(element)));
        let removed = tombstones.iter().map(|it| chip(&it.name, Chip::Tombstone));
        space.wrap(
            [badge.clone()].into_iter().chain(live).chain(removed),
            count + 1,
        )
    };
    let mut rows = wrap(&mut elements.iter());
    // If some elements are left out, the new ones move to the front.
    let is_live = |piece: &&Piece| matches!(piece, Piece::Chip(_, Chip::Element | Chip::Merged));
    if rows.iter().flatten().filter(is_live).count() < elements.len() {
        let old = elements.iter().filter(|element| !is_new(element));
        rows = wrap(&mut elements.iter().filter(is_new).chain(old));
    }
    rows.extend(note);
    rows
}
