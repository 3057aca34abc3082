//! The content of the stage as data: rows of chips, gauges and text that are known to fit their space.

use quorate::NodeId;
use quorate_sim::{NodeView, ProcessState};

use super::recent::Delivery;
use crate::canvas::{GlyphKind, real};
use crate::stage::density::Density;

/// The distance between two pieces of a row.
pub(super) const GAP: f64 = 4.0;
/// The distance between the centres of two pips.
pub(super) const PIP: f64 = 9.0;
/// The space between the edge of a chip and its text.
pub(super) const PADDING: f64 = 4.0;
/// The width of a tick, with the space before it.
pub(super) const TICK: f64 = 11.0;
/// How many characters of an element a chip shows.
const LONGEST_NAME: usize = 12;
/// How many items a description names.
const MOST_NAMED: usize = 8;

/// Everything that the stage shows about a subject.
#[derive(Clone, Debug, Default, PartialEq)]
pub(in crate::stage) struct Report {
    /// The state of the whole cluster.
    pub(super) headline: Row,
    /// The headline in words.
    pub(in crate::stage) summary: String,
    /// The names of each card's facts.
    pub(in crate::stage) columns: &'static [&'static str],
    /// One card per node.
    pub(in crate::stage) cards: Vec<Card>,
    /// The deltas that have just been merged.
    pub(super) deliveries: Vec<Delivery>,
}

/// One node and what is shown beside it.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::stage) struct Card {
    pub(in crate::stage) node: NodeId,
    /// One fact per column of the report, empty if it does not apply.
    pub(in crate::stage) facts: Vec<String>,
    pub(super) shape: GlyphKind,
    /// Its group of equal replicas, counted from zero.
    pub(super) group: Option<usize>,
    /// The arc around the node, in thousandths of a turn.
    pub(super) arc: Option<(u32, Tone)>,
    /// Two thresholds on the arc.
    pub(super) marks: Option<(u32, u32)>,
    pub(super) rows: Vec<Row>,
}

/// Pieces from left to right.
pub(super) type Row = Vec<Piece>;

/// The smallest thing that is drawn.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Piece {
    Text(String, Tone),
    /// Text in a column of this width.
    Column(String, f64),
    /// The letter of a group of equal replicas.
    Badge(usize),
    Chip(String, Chip),
    /// One pip per node, filled if the node has the tombstone.
    Pips(Vec<bool>),
    Gauge(Gauge),
}

/// What a chip stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Chip {
    Element,
    /// An element that has just been merged.
    Merged,
    Tombstone,
    /// A tombstone that is safe to prune.
    Safe,
    Delta,
    /// Good news, such as convergence.
    Success,
}

/// A bar. Its fill and its marks are in thousandths of its width.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Gauge {
    pub(super) width: f64,
    pub(super) fill: u32,
    pub(super) marks: Option<(u32, u32)>,
    pub(super) tone: Tone,
}

/// The meaning of a colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Accent,
    Good,
    Warning,
}

/// The room that a card has.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Space {
    pub(super) width: f64,
    pub(super) rows: usize,
}

impl Space {
    pub(super) fn of(density: Density) -> Self {
        match density {
            Density::Card(size) => Self {
                width: f64::from(size.width),
                rows: usize::from(size.rows),
            },
            _ => Self::default(),
        }
    }

    /// The first of these rows that fits, or an empty row.
    pub(super) fn first_fit(self, rows: impl IntoIterator<Item = Row>) -> Row {
        let fitting = rows.into_iter().find(|row| width(row) <= self.width);
        fitting.unwrap_or_default()
    }

    /// The first of these texts that fits, as a row.
    pub(super) fn text(self, tone: Tone, texts: &[&str]) -> Row {
        self.first_fit(texts.iter().map(|words| vec![text(*words, tone)]))
    }

    /// Wraps `pieces` into rows. Those that do not fit are counted at the end: `+3`.
    pub(super) fn wrap(self, pieces: impl Iterator<Item = Piece>, count: usize) -> Vec<Row> {
        let (mut rows, mut row, mut left) = (Vec::new(), Row::new(), count);
        let more = |left: usize| text(format!("+{left}"), Tone::Plain);
        for piece in pieces {
            let fits = |row: &Row, is_last_row: bool| {
                let needs_count = is_last_row && left > 1;
                let reserved = needs_count.then(|| GAP + more(left - 1).width());
                let used: f64 = row.iter().map(|piece| piece.width() + GAP).sum();
                used + piece.width() + reserved.unwrap_or(0.0) <= self.width
            };
            if rows.len() + 1 < self.rows && !row.is_empty() && !fits(&row, false) {
                rows.push(std::mem::take(&mut row));
            }
            if !fits(&row, rows.len() + 1 >= self.rows) {
                break;
            }
            row.push(piece);
            left -= 1;
        }
        if left > 0 {
            row.push(more(left));
        }
        rows.push(row);
        rows
    }
}

impl Card {
    /// A card without facts. A node that is down or booting says so.
    pub(super) fn new(node: &NodeView, shape: GlyphKind, space: Space) -> Self {
        let (shape, status) = match node.process {
            ProcessState::Crashed => (GlyphKind::Crashed, Some("down")),
            ProcessState::Starting { .. } => (GlyphKind::Starting, Some("booting")),
            _ => (shape, None),
        };
        Self {
            node: node.id,
            facts: Vec::new(),
            shape,
            group: None,
            arc: None,
            marks: None,
            rows: Vec::from_iter(status.map(|status| space.text(Tone::Plain, &[status]))),
        }
    }

    /// Its facts on one line: `copy: A; elements: eggs, milk`.
    pub(super) fn description(&self, columns: &[&str]) -> String {
        let facts = columns.iter().zip(&self.facts);
        let facts = facts.filter(|(_, fact)| !fact.is_empty());
        let named: Vec<_> = facts
            .map(|(column, fact)| format!("{column}: {fact}"))
            .collect();
        named.join("; ")
    }
}

impl Piece {
    /// Its width. That of proportional text is an estimate that errs on the wide side.
    pub(super) fn width(&self) -> f64 {
        match self {
            Self::Text(words, _) => words.chars().map(letter_width).sum(),
            Self::Column(_, width) | Self::Gauge(Gauge { width, .. }) => *width,
            Self::Badge(group) => 8.0 + monospaced_width(&letter(*group)),
            Self::Chip(name, chip) => {
                let has_tick = matches!(chip, Chip::Safe | Chip::Success);
                monospaced_width(name) + 2.0 * PADDING + if has_tick { TICK } else { 0.0 }
            }
            Self::Pips(pips) => PIP * real(pips.len() as u64),
        }
    }
}

pub(super) fn text(words: impl Into<String>, tone: Tone) -> Piece {
    Piece::Text(words.into(), tone)
}

/// A chip with the name of an element, shortened if necessary.
pub(super) fn chip(name: &str, chip: Chip) -> Piece {
    let mut name = name.to_owned();
    if name.chars().count() > LONGEST_NAME {
        name = name.chars().take(LONGEST_NAME - 1).chain(['…']).collect();
    }
    Piece::Chip(name, chip)
}

pub(super) fn width(row: &[Piece]) -> f64 {
    let pieces = row.iter().map(|piece| piece.width() + GAP);
    (pieces.sum::<f64>() - GAP).max(0.0)
}

/// The name of a group: `A` to `Z`, then `A2`.
pub(super) fn letter(group: usize) -> String {
    let letter = ('A'..='Z').nth(group % 26).unwrap_or('A');
    match group / 26 {
        0 => letter.to_string(),
        round => format!("{letter}{}", round + 1),
    }
}

/// The first few items, and the number of the others: `eggs, milk and 3 more`.
pub(super) fn list(items: impl ExactSizeIterator<Item = String>) -> String {
    let others = items.len().saturating_sub(MOST_NAMED);
    let named = items.take(MOST_NAMED).collect::<Vec<_>>().join(", ");
    match others {
        0 => named,
        _ => format!("{named} and {others} more"),
    }
}

/// From here on, characters such as CJK and emoji take two columns.
const FIRST_WIDE: char = '\u{2600}';

fn monospaced_width(words: &str) -> f64 {
    let width = |letter| if letter < FIRST_WIDE { 6.7 } else { 14.0 };
    words.chars().map(width).sum()
}

fn letter_width(letter: char) -> f64 {
    match letter {
        ' ' | ',' | '.' | ':' | 'i' | 'l' | 'j' | 't' | 'f' => 3.3,
        'r' => 4.2,
        'm' | 'w' | 'M' | 'W' | '%' | '…' => 9.8,
        'A'..='Z' => 7.8,
        FIRST_WIDE.. => 14.0,
        _ => 6.4,
    }
}
