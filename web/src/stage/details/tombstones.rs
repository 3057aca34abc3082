//! The subject Tombstones: which tombstones each node holds, how far they have spread, and who is missing them.

use quorate_sim::{ElementView, ReplicaView, Snapshot, TombstoneView};

use super::card::{Card, Chip, Gauge, Piece, Report, Row, Space, Tone, chip, list, text};
use super::recent::Recent;
use crate::canvas::GlyphKind;
use crate::format;
use crate::protocol::tombstones::Life;
use crate::tombstone::{Stage, Status};

/// With more nodes than this, a gauge replaces the pips.
const MOST_PIPS: usize = 9;
/// How many of a node's tombstones are described, newest first.
const MOST_DESCRIBED: usize = 4;
/// How many rows the live elements may take.
const MOST_ELEMENT_ROWS: usize = 2;
/// A narrower card shows the number of tombstones instead of chips.
const NARROWEST_WITH_CHIPS: f64 = 100.0;

/// A tombstone and how far it has spread.
struct Tracked<'a> {
    tombstone: &'a TombstoneView,
    status: Status,
}

/// What one node has to show.
struct Holdings<'a> {
    elements: &'a [ElementView],
    /// The number of removed elements that it has a tombstone for.
    count: usize,
    /// Whether it has no tombstone at all, not even that of an overwrite.
    is_clean: bool,
    newest: Vec<&'a Tracked<'a>>,
    /// The names of tombstones that other nodes have and this one has not received.
    missing: Vec<&'a str>,
    /// The bytes that it has just freed.
    freed: Option<u64>,
}

pub(super) fn report(snapshot: &Snapshot, lives: &[Life], recent: &Recent, space: Space) -> Report {
    let replicas = &snapshot.sets.replicas;
    let tracked = track(snapshot, lives);
    let cards = snapshot.nodes.iter().map(|node| {
        let card = Card::new(node, GlyphKind::Follower, space);
        let Ok(index) = replicas.binary_search_by_key(&node.id, |replica| replica.node) else {
            return card;
        };
        let freed = recent.prunes.get(&node.id).copied();
        let holdings = Holdings::new(&replicas[index], &tracked, freed);
        Card {
            facts: holdings.facts(),
            arc: holdings.arc(),
            rows: holdings.rows(space),
            ..card
        }
    });
    let removals = recent.merges.values().filter(|it| it.label.contains('−'));
    Report {
        // The page's headline says it.
        headline: Row::new(),
        summary: summary(&tracked, recent),
        columns: &[
            "elements",
            "removed elements",
            "newest",
            "not received",
            "just pruned",
        ],
        cards: cards.collect(),
        deliveries: removals.cloned().collect(),
    }
}

/// The newest tombstones of all replicas, each once.
fn track<'a>(snapshot: &'a Snapshot, lives: &[Life]) -> Vec<Tracked<'a>> {
    let mut tracked: Vec<Tracked<'_>> = Vec::new();
    for replica in &snapshot.sets.replicas {
        for tombstone in replica.tombstones.iter().take(MOST_DESCRIBED) {
            if tracked.iter().all(|it| it.tombstone.dot != tombstone.dot) {
                let status = Status::of(snapshot, lives, tombstone.dot);
                tracked.push(Tracked { tombstone, status });
            }
        }
    }
    tracked
}

/// The status of a tombstone that is still spreading, or else of one that is safe, or else the latest prune.
fn summary(tracked: &[Tracked<'_>], recent: &Recent) -> String {
    let spreading = tracked.iter().find(|it| !it.is_safe());
    if let Some(it) = spreading.or(tracked.first()) {
        return format!("Tombstone of {}: {}", it.tombstone.name, it.status);
    }
    match recent.prunes.values().sum() {
        0 => "No tombstones. Removing an element creates one.".to_owned(),
        bytes => format!("All tombstones pruned: {}", freed(bytes)),
    }
}

fn freed(bytes: u64) -> String {
    format!("{} bytes freed", format::thousands(bytes))
}

impl Tracked<'_> {
    fn is_safe(&self) -> bool {
        self.status.stage == Stage::Safe
    }

    fn tone(&self) -> Tone {
        if self.is_safe() {
            Tone::Good
        } else {
            Tone::Warning
        }
    }

    fn chip(&self) -> Piece {
        let look = if self.is_safe() {
            Chip::Safe
        } else {
            Chip::Tombstone
        };
        chip(&self.tombstone.name, look)
    }

    /// Which nodes have it, in the order of their names.
    fn pips(&self) -> Piece {
        let Status {
            have, waiting_for, ..
        } = &self.status;
        let nodes = have.len() + waiting_for.len();
        if nodes > MOST_PIPS {
            return Piece::Gauge(Gauge {
                width: 36.0,
                fill: u32::try_from(have.len() * 1_000 / nodes).unwrap_or(1_000),
                marks: None,
                tone: self.tone(),
            });
        }
        let mut pips = vec![true; nodes];
        for node in waiting_for {
            let earlier = have.iter().chain(waiting_for).filter(|other| *other < node);
            pips[earlier.count()] = false;
        }
        Piece::Pips(pips)
    }

    /// Its chip and pips. With `has_line`, the full status follows on a line of its own if it fits there.
    fn rows(&self, space: Space, has_line: bool) -> Vec<Row> {
        let status = self.status.to_string();
        let short = status.rsplit(", ").next().unwrap_or_default();
        let (chip, pips) = (self.chip(), self.pips());
        let whole = vec![chip.clone(), pips.clone(), text(short, self.tone())];
        let rows = [whole, vec![chip.clone(), pips], vec![chip]];
        if has_line {
            let line = space.text(self.tone(), &[&status, short]);
            vec![space.first_fit(rows.into_iter().skip(1)), line]
        } else {
            vec![space.first_fit(rows)]
        }
    }
}

impl<'a> Holdings<'a> {
    fn new(replica: &'a ReplicaView, tracked: &'a [Tracked<'a>], freed: Option<u64>) -> Self {
        let find = |own: &TombstoneView| tracked.iter().find(|it| it.tombstone.dot == own.dot);
        let newest = replica.tombstones.iter().take(MOST_DESCRIBED);
        let all = tracked.iter().map(|it| it.tombstone);
        let missing = all.filter(|tombstone| !replica.context.contains(tombstone.dot));
        Self {
            elements: &replica.elements,
            count: replica.tombstones.len(),
            is_clean: replica.bytes.journal == 0,
            newest: newest.filter_map(find).collect(),
            missing: missing.map(|tombstone| tombstone.name.as_str()).collect(),
            freed,
        }
    }

    fn facts(&self) -> Vec<String> {
        let describe = |it: &&Tracked<'_>| format!("{} ({})", it.tombstone.name, it.status);
        vec![
            list(self.elements.iter().map(|it| it.name.clone())),
            format::thousands(self.count as u64),
            list(self.newest.iter().map(describe)),
            list(self.missing.iter().map(ToString::to_string)),
            self.freed.map(freed).unwrap_or_default(),
        ]
    }

    /// A broken ring marks a node that the others wait for, and a closed ring one that has just pruned.
    fn arc(&self) -> Option<(u32, Tone)> {
        if self.missing.is_empty() {
            self.freed.map(|_| (1_000, Tone::Good))
        } else {
            Some((500, Tone::Warning))
        }
    }

    /// The live elements get the rows that the tombstones leave. They also displace a count of zero.
    fn rows(&self, space: Space) -> Vec<Row> {
        if self.elements.is_empty() || space.width < NARROWEST_WITH_CHIPS {
            return self.tombstone_rows(space);
        }
        let mut below = self.tombstone_rows(space);
        if self.count == 0 && below.len() == space.rows {
            below = self.notes(space);
        }
        let rows = (space.rows - below.len()).min(MOST_ELEMENT_ROWS);
        if rows == 0 {
            return below;
        }
        let chips = self.elements.iter().map(|it| chip(&it.name, Chip::Element));
        let pieces = [text("holds", Tone::Plain)].into_iter().chain(chips);
        let mut rows = Space { rows, ..space }.wrap(pieces, self.elements.len() + 1);
        rows.append(&mut below);
        rows
    }

    /// The panel also counts the tombstones of overwrites, so this count says that it is one of elements.
    fn count_row(&self, space: Space) -> Row {
        let number = format::thousands(self.count as u64);
        if self.is_clean {
            return space.text(Tone::Plain, &["0 tombstones", &number]);
        }
        let long = format::count(self.count, "removed element", "removed elements");
        space.text(Tone::Plain, &[&long, &format!("{number} removed"), &number])
    }

    fn tombstone_rows(&self, space: Space) -> Vec<Row> {
        let count = self.count_row(space);
        let mut rows = self.notes(space);
        let left = space.rows.saturating_sub(rows.len());
        if left == 0 {
            return rows;
        }
        if self.count == 0 || space.width < NARROWEST_WITH_CHIPS {
            rows.insert(0, count);
            return rows;
        }
        let mut own = Vec::new();
        if self.count > left.min(MOST_DESCRIBED) {
            own.push(count);
        }
        let has_lines = own.len() + 2 * self.newest.len() <= left;
        own.extend(self.newest.iter().flat_map(|it| it.rows(space, has_lines)));
        own.truncate(left);
        own.append(&mut rows);
        own
    }

    /// The rows about what it is missing and what it has just pruned.
    fn notes(&self, space: Space) -> Vec<Row> {
        let missing = (!self.missing.is_empty()).then(|| {
            let mut named = vec![text("has not received", Tone::Warning)];
            named.extend(self.missing.iter().map(|name| chip(name, Chip::Tombstone)));
            let mut short = named.clone();
            short[0] = text("missing", Tone::Warning);
            let plain = ["missing tombstones", "behind"].map(|it| vec![text(it, Tone::Warning)]);
            space.first_fit([named, short].into_iter().chain(plain))
        });
        let pruned = self.freed.map(|bytes| {
            let long = format!("pruned: {}", freed(bytes));
            space.text(Tone::Good, &[&long, &freed(bytes), "pruned"])
        });
        let notes = pruned.into_iter().chain(missing);
        notes
            .filter(|row| !row.is_empty())
            .take(space.rows)
            .collect()
    }
}
