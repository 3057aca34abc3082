//! The kinds of event in the rows of a document.
//!
//! A row belongs to one replica, and each of its events has an amount. The time of such an event decides no conflict,
//! so it carries a label instead. This release writes additions and markers. The other labels belong to the
//! [running sums](super::sums) of earlier releases.

use quorate_base::Micros;
use quorate_crdt::{Live, PathRef};

use super::sums::UNNAMED;
use crate::doc::Shape;
use crate::doc::paths::layout::{ROW, ROW_END};
use crate::doc::template::{TEMPLATE_TIME, is_template_node};

/// The number of different names of sums.
pub(in crate::doc) const NAMES: u64 = 1 << 40;
/// The name that is reserved for an [adjustment](Label::Adjustment).
pub(super) const LAST_NAME: u64 = NAMES - 1;
/// The `upto` of a first addition that stands for every version of its sum.
pub(in crate::doc) const WHOLE: u16 = u16::MAX;

// The highest byte of the time. Real times have zero there until the year 4253.
const FIRST: u8 = 0x20;
const FIRST_COPY: u8 = 0x21;
const REST_COPY: u8 = 0x22;
const BASELINE: u8 = 0x23;
const UNDONE: u8 = 0x24;
const KEPT: u8 = 0x25;
const CORRECTION: u8 = 0x26;
const RETRACTION_START: u8 = 0x27;
const RETRACTION_END: u8 = 0x28;
const CUTOFF: u8 = 0x29;
const LAST_CUTOFF: u8 = CUTOFF + CutoffPart::Rest as u8;
const ADDITION: u8 = 0x40;
const REST: u8 = 0x80;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Label {
    /// A sum without a name, from a template or from a release up to 0.2.0.
    Unnamed,
    /// An addition, or a copy of one, with its name. The copy of an unnamed sum has a hash of the original's dot.
    Addition(u64),
    /// The first addition to a sum. It never changes. A copy restores the versions `upto` this one, despite other
    /// deletions.
    First { name: u64, is_copy: bool, upto: u16 },
    /// The total of the `version` additions after the first. `session` is the writer's tag, or `None` in a copy.
    Rest {
        name: u64,
        version: u16,
        session: Option<u8>,
    },
    /// The negated value that a sum had at this version, when it was cleared.
    Baseline { name: u64, version: u16 },
    /// One end of a range of versions that undo has taken out of a sum with later versions. The amount is that of
    /// `Rest` at this version, negated at the end of the range.
    Retraction {
        name: u64,
        version: u16,
        is_end: bool,
    },
    /// A part of what a [deletion](super::deletion) has seen of a sum.
    Cutoff {
        name: u64,
        version: u16,
        part: CutoffPart,
    },
    /// Undo has removed the container in this entry. It shows while it has contents.
    Undone(Shape),
    /// Counts as contents of such a container, after a user has removed something from it.
    Kept(Shape),
    /// A [repair](crate::doc::migrations) for releases up to 0.2.0, which does not count.
    Correction,
    /// The same for release 0.3.0. It has the label of the sum with the name zero.
    Supplement,
    /// The same for release 0.4.0. It has the label of the sum with the last name.
    Adjustment,
}

/// The amounts of the parts of a cutoff add up to zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CutoffPart {
    /// Negated, as in a baseline.
    Total,
    First,
    Rest,
}

impl Label {
    /// Returns `None` unless the event is in a row.
    pub(crate) fn of(event: Live<'_>) -> Option<Self> {
        is_row(event.path).then(|| Self::from_time(event.at))
    }

    pub(in crate::doc) fn from_time(Micros(bits): Micros) -> Self {
        let [kind, .., high, low] = bits.to_be_bytes();
        let name = (bits >> 16) % NAMES;
        let version = u16::from_be_bytes([high, low]);
        match (kind, Shape::of_letter(low)) {
            (FIRST_COPY | BASELINE, _) if name == 0 => Self::Supplement,
            (FIRST_COPY | BASELINE, _) if name == LAST_NAME => Self::Adjustment,
            (FIRST | FIRST_COPY, _) => Self::First {
                name,
                is_copy: kind == FIRST_COPY,
                upto: WHOLE - version,
            },
            (REST_COPY | REST.., _) => Self::Rest {
                name,
                version,
                session: kind.checked_sub(REST),
            },
            (BASELINE, _) => Self::Baseline { name, version },
            (RETRACTION_START | RETRACTION_END, _) => Self::Retraction {
                name,
                version,
                is_end: kind == RETRACTION_END,
            },
            (CUTOFF..=LAST_CUTOFF, _) => Self::Cutoff {
                name,
                version,
                part: match kind {
                    CUTOFF => CutoffPart::Total,
                    LAST_CUTOFF => CutoffPart::Rest,
                    _ => CutoffPart::First,
                },
            },
            (UNDONE, Some(shape)) => Self::Undone(shape),
            (KEPT, Some(shape)) => Self::Kept(shape),
            (CORRECTION, _) => Self::Correction,
            (ADDITION..REST, _) => Self::Addition(bits),
            _ => Self::Unnamed,
        }
    }

    pub(in crate::doc) fn to_time(self) -> Micros {
        let (kind, name, low) = match self {
            Self::Unnamed => (0, 0, 0),
            Self::Addition(bits) => return Micros(bits),
            Self::First {
                name,
                is_copy,
                upto,
            } => (FIRST + u8::from(is_copy), name, WHOLE - upto),
            Self::Rest {
                name,
                version,
                session,
            } => (session.map_or(REST_COPY, |tag| REST + tag), name, version),
            Self::Baseline { name, version } => (BASELINE, name, version),
            Self::Retraction {
                name,
                version,
                is_end,
            } => (RETRACTION_START + u8::from(is_end), name, version),
            Self::Cutoff {
                name,
                version,
                part,
            } => (CUTOFF + part as u8, name, version),
            Self::Undone(shape) => (UNDONE, 0, shape.letter().into()),
            Self::Kept(shape) => (KEPT, 0, shape.letter().into()),
            Self::Correction => (CORRECTION, 0, 0),
            Self::Supplement => (FIRST_COPY, 0, 0),
            Self::Adjustment => (FIRST_COPY, LAST_NAME, 0),
        };
        Micros(u64::from(kind) << 56 | name << 16 | u64::from(low))
    }

    /// The label with which an event of a row is written again. All replicas derive the same, so it counts once.
    pub(in crate::doc) fn of_copy(original: Live<'_>) -> Self {
        match Self::from_time(original.at) {
            Self::Unnamed => {
                let replica = original.dot.replica;
                let dot = [replica.node.0, replica.incarnation, original.dot.counter];
                let digest = quorate_base::codec::hash(dot.map(u64::to_le_bytes).as_flattened());
                Self::Addition(addition_name(digest))
            }
            Self::First { name, upto, .. } => Self::First {
                name,
                is_copy: true,
                upto,
            },
            Self::Rest { name, version, .. } => Self::Rest {
                name,
                version,
                session: None,
            },
            other => other,
        }
    }

    /// The name of the sum that this is a part of.
    pub(in crate::doc) fn sum(self) -> Option<u64> {
        match self {
            Self::First { name, .. } | Self::Rest { name, .. } => Some(name),
            _ => None,
        }
    }

    /// The name of the addition or sum whose value depends on this event.
    pub(super) fn name(self) -> Option<u64> {
        match self {
            Self::Unnamed => Some(UNNAMED),
            Self::Addition(name)
            | Self::First { name, .. }
            | Self::Rest { name, .. }
            | Self::Baseline { name, .. }
            | Self::Retraction { name, .. }
            | Self::Cutoff { name, .. } => Some(name),
            Self::Undone(_)
            | Self::Kept(_)
            | Self::Correction
            | Self::Supplement
            | Self::Adjustment => None,
        }
    }

    pub(crate) fn is_cutoff(self) -> bool {
        matches!(self, Self::Cutoff { .. })
    }

    /// Whether the event is a [repair](crate::doc::migrations).
    pub(in crate::doc) fn is_repair(self) -> bool {
        matches!(self, Self::Correction | Self::Supplement | Self::Adjustment)
    }

    /// Whether the event is about a container, and no part of a counter.
    pub(crate) fn is_marker(self) -> bool {
        matches!(self, Self::Undone(_) | Self::Kept(_))
    }

    /// Whether the event is an addition or an unnamed sum. These have no versions, so a tombstone removes them wholly.
    pub(in crate::doc) fn is_whole(self) -> bool {
        matches!(self, Self::Unnamed | Self::Addition(_))
    }
}

/// The name of an addition with the lowest 62 bits of this number.
pub(super) fn addition_name(number: u64) -> u64 {
    let lowest = u64::from(ADDITION) << 56;
    lowest + number % lowest
}

/// Whether an event is the unnamed sum of a template, which no later version replaces.
pub(in crate::doc) fn is_template_amount(event: Live<'_>) -> bool {
    event.at == TEMPLATE_TIME && is_template_node(event.dot.replica.node) && is_row(event.path)
}

/// Whether a valid path of a document is that of a row.
pub(in crate::doc) fn is_row(path: PathRef<'_>) -> bool {
    // An element of a set can have the same ending.
    matches!(path.as_bytes().last_chunk(), Some(&ROW_END))
        && path.after(path.above(2)).as_bytes().first() == Some(&ROW)
}
