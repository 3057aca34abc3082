//! Runs and positions as bytes. Each position is written relative to the character before it.
//!
//! ```text
//! payload  = layer…
//! layer    = length, UTF-8, run…                   as many runs as the text needs
//! run      = position, length in bytes × 2 + has author, [replica, shift]
//! position = head, [steps − 3], [rank], step…      head = groups to ascend × 4 + min(steps, 3)
//! step     = counter × 4 + is left × 2 + has writer, [index of the writer, [writer]]
//! ```
//!
//! `rank` is the distance from the previous path within the group that both share. `counter` is the signed distance
//! from the parent's. A step without a writer has its parent's. A run without an author has that of its writer's
//! previous run, or else the replica of the event. Runs are maximal, so equal texts have equal bytes.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::layers::Layers;
use super::position::{At, Branch, Group, LIMIT, Position};
use super::run::{Piece, Run, is_boundary};
use super::sequence::Sequence;
use crate::NodeId;
use crate::codec::{DecodeError, Reader, put_bytes, put_varint, unzigzag, zigzag};
use crate::collections::sorted::Sorted;
use crate::{Dot, ReplicaId};

/// The low two bits of a position's head count its new steps. This value says that there are at least three, and that
/// the number of further steps follows.
const MANY_STEPS: usize = 3;
/// A head counts the groups to ascend above those two bits.
const ASCENT_UNIT: usize = 4;

/// The flag of a step whose writer differs from its parent's.
const HAS_WRITER: u64 = 1;
/// The flag of a step to the left.
const IS_LEFT: u64 = 2;
/// A step has its counter above those two flags.
const COUNTER_UNIT: u64 = 4;

/// The writers that a payload has named so far.
struct Writers {
    /// In the order of their first mention.
    numbers: Vec<u64>,
    /// By number.
    entries: Sorted<Entry>,
    default: ReplicaId,
}

struct Entry {
    number: u64,
    index: usize,
    /// The replica and the [shift](Run::shift) of the writer's previous run.
    author: (ReplicaId, u64),
}

/// Encodes layers of characters for an event of `replica`.
pub(super) fn encode(layers: &[Vec<Piece>], replica: ReplicaId) -> Vec<u8> {
    let mut out = Vec::with_capacity(64);
    let mut writers = Writers::new(replica);
    for pieces in layers {
        let mut text = Vec::new();
        for piece in pieces {
            text.extend_from_slice(&piece.text);
        }
        put_bytes(&mut out, &text);
        let mut previous = None;
        for pieces in pieces.chunk_by(|piece, next| piece.run.is_continued_by(&next.run)) {
            let run = &pieces[0].run;
            writers.put_position(&mut out, previous, run.at(0));
            previous = pieces.last().map(|piece| piece.run.last());
            let bytes: usize = pieces.iter().map(|piece| piece.text.len()).sum();
            let author = (run.dot.replica, run.shift());
            let is_new =
                core::mem::replace(&mut writers.entry(run.group.lane).author, author) != author;
            put_varint(&mut out, 2 * bytes as u64 + u64::from(is_new));
            if is_new {
                put_varint(&mut out, author.0.node.0);
                put_varint(&mut out, author.0.incarnation);
                put_varint(&mut out, zigzag(author.1));
            }
        }
    }
    out
}

/// Decodes the payload of an event of `replica`.
///
/// Each layer is in order, but nothing is checked between layers.
pub(super) fn decode(payload: &[u8], replica: ReplicaId) -> Option<Layers> {
    let mut reader = Reader::new(payload);
    let mut writers = Writers::new(replica);
    let mut layers = Vec::with_capacity(1);
    while reader.rest() > 0 {
        let mut text = str::from_utf8(reader.bytes().ok()?).ok()?.as_bytes();
        let mut layer = Sequence::default();
        while !text.is_empty() || layer.is_empty() {
            writers.read_run(&mut reader, &mut text, &mut layer)?;
        }
        layers.push(layer);
    }
    (!layers.is_empty()).then_some(Layers(layers))
}

/// The string that the payload of a whole text reads as.
pub fn visible_text(payload: &[u8]) -> Option<&str> {
    str::from_utf8(Reader::new(payload).bytes().ok()?).ok()
}

/// Skips the head of a position, with its number of further steps if it has one.
pub(super) fn skip_head(reader: &mut Reader<'_>) -> Result<(), DecodeError> {
    let steps = reader.varint()? % ASCENT_UNIT as u64;
    if steps == MANY_STEPS as u64 {
        reader.varint()?;
    }
    Ok(())
}

impl Position {
    pub fn put(&self, out: &mut Vec<u8>) {
        self.put_range(self, out);
    }

    pub fn decode(bytes: &[u8]) -> Option<Self> {
        let (first, last) = Self::decode_range(bytes)?;
        first.at().compare(last.at()).is_eq().then_some(first)
    }

    /// Writes this position, and then `last` if that is a later one.
    pub fn put_range(&self, last: &Self, out: &mut Vec<u8>) {
        let mut writers = Writers::new(ReplicaId::default());
        writers.put_position(out, None, self.at());
        if self.at().compare(last.at()).is_lt() {
            writers.put_position(out, Some(self.at()), last.at());
        }
    }

    pub fn decode_range(bytes: &[u8]) -> Option<(Self, Self)> {
        let mut reader = Reader::new(bytes);
        let mut writers = Writers::new(ReplicaId::default());
        let (first, _) = writers.read_position(&mut reader, None)?;
        let last = match reader.rest() {
            0 => first.clone(),
            _ => writers.read_position(&mut reader, Some(first.at()))?.0,
        };
        (reader.rest() == 0).then_some((first, last))
    }
}

impl Writers {
    fn new(default: ReplicaId) -> Self {
        Self {
            numbers: Vec::new(),
            entries: Sorted::default(),
            default,
        }
    }

    /// The entry of a lane's writer, which is added if it is new.
    fn entry(&mut self, lane: i64) -> &mut Entry {
        let number = lane.unsigned_abs();
        match self.entries.search(|entry| entry.number.cmp(&number)) {
            Ok(spot) => self.entries.get_mut(spot).expect("it was found"),
            Err(spot) => {
                let entry = Entry {
                    number,
                    index: self.numbers.len(),
                    author: (self.default, 0),
                };
                self.numbers.push(number);
                self.entries.insert(spot, entry)
            }
        }
    }

    /// Writes a position as the way from `previous`: up to the deepest group that both share, along that group to
    /// another rank, and down the new steps.
    fn put_position(&mut self, out: &mut Vec<u8>, previous: Option<At<'_>>, position: At<'_>) {
        let (from, to) = previous.map_or_default(|previous| previous.fork(position));
        let ascent = previous.map_or(0, |previous| previous.group.depth) - from.depth();
        let mut steps = position.group.below(from.depth());
        let head = ASCENT_UNIT as u64 * ascent as u64 + steps.len().min(MANY_STEPS) as u64;
        put_varint(out, head);
        if let Some(more) = steps.len().checked_sub(MANY_STEPS) {
            put_varint(out, more as u64);
        }
        if from.group.is_some() {
            put_varint(out, to.rank.abs_diff(from.rank));
        }
        while let Some(group) = steps.pop() {
            // A group does not store the rank at which the path leaves it. That is the anchor of the next group.
            let rank = steps.last().map_or(position.rank, |child| child.anchor);
            let counter = zigzag((rank.abs() - group.anchor.abs()).cast_unsigned());
            let has_writer = group.lane.abs() != writer_of(group.parent.as_ref());
            put_varint(
                out,
                COUNTER_UNIT * counter
                    + IS_LEFT * u64::from(rank < 0)
                    + HAS_WRITER * u64::from(has_writer),
            );
            if has_writer {
                let known = self.numbers.len();
                put_varint(out, self.entry(group.lane).index as u64);
                if self.numbers.len() > known {
                    put_varint(out, group.lane.unsigned_abs());
                }
            }
        }
    }

    /// Reads a position that follows `previous`. Also returns how many groups are new.
    fn read_position(
        &mut self,
        reader: &mut Reader<'_>,
        previous: Option<At<'_>>,
    ) -> Option<(Position, usize)> {
        let head = usize::try_from(reader.varint().ok()?).ok()?;
        let mut from: Branch<'_> = previous.map_or_default(At::branch);
        for _ in 0..head / ASCENT_UNIT {
            // A head that ascends beyond the top level is malformed.
            from.group?;
            from.ascend();
        }
        let mut steps = head % ASCENT_UNIT;
        if steps == MANY_STEPS {
            steps += reader.count(1).ok()?;
        }
        let mut group = from.group.cloned();
        let mut rank = from.rank;
        if let Some(group) = &group {
            rank = rank.checked_add_unsigned(reader.varint().ok()?)?;
            is_rank(group, rank).then_some(())?;
        }
        // `from` and `to` are the old and the new path as seen from their shared group. Comparing them there shows
        // whether the positions ascend, without a walk along either path.
        let mut to = Branch {
            rank,
            lane: 0,
            ..from
        };
        for _ in 0..steps {
            let step = reader.varint().ok()?;
            let sign = if step & IS_LEFT == 0 { 1 } else { -1 };
            let writer = if step & HAS_WRITER == 0 {
                writer_of(group.as_ref())
            } else {
                self.read_writer(reader)?
            };
            let child = Group::new(group, rank, sign * writer);
            rank = sign * (rank.abs() + unzigzag(step / COUNTER_UNIT).cast_signed());
            is_rank(&child, rank).then_some(())?;
            if to.lane == 0 {
                to.lane = child.lane;
            }
            group = Some(child);
        }
        let position = Position {
            group: group?,
            rank,
        };
        (previous.is_none() || from.compare(to).is_lt()).then_some((position, steps))
    }

    /// Reads the index of a writer, and returns its number. The next unused index is followed by a new number.
    fn read_writer(&mut self, reader: &mut Reader<'_>) -> Option<i64> {
        let index = usize::try_from(reader.varint().ok()?).ok()?;
        if index == self.numbers.len() {
            let number = reader.varint().ok().filter(|number| *number < LIMIT)?;
            self.entry(number.cast_signed());
        }
        Some(self.numbers.get(index)?.cast_signed())
    }

    /// Reads a run, whose characters are at the start of `text`, and appends it to a layer.
    fn read_run(
        &mut self,
        reader: &mut Reader<'_>,
        text: &mut &[u8],
        layer: &mut Sequence,
    ) -> Option<()> {
        let (mut start, mut new_groups) = self.read_position(reader, layer.last())?;
        // This is twice the bytes of the run, plus 1 if an author follows. A run is never empty, so it is at least 2.
        let length = reader.varint().ok().filter(|length| *length > 1)?;
        let author = &mut self.entry(start.group.lane).author;
        if length & 1 == 1 {
            author.0.node = NodeId(reader.varint().ok()?);
            author.0.incarnation = reader.varint().ok()?;
            author.1 = unzigzag(reader.varint().ok()?);
        }
        let (mut rest, following) = text.split_at_checked(usize::try_from(length / 2).ok()?)?;
        *text = following;
        is_boundary(text, 0).then_some(())?;
        // An encoded run can have any length, but a `Run` has at most 255 bytes. So one can become several.
        loop {
            let dot = Dot::new(author.0, start.rank.unsigned_abs().wrapping_add(author.1));
            let (run, text) = Run::take(start, dot, &mut rest);
            let span = run.span();
            let has_counters = 0 < span.first && span.first <= span.last && span.last < LIMIT;
            (has_counters && is_rank(&run.group, run.last().rank)).then_some(())?;
            let next = (!rest.is_empty()).then(|| run.at(run.chars).into());
            layer.push(run, text, core::mem::take(&mut new_groups));
            let Some(next) = next else { return Some(()) };
            start = next;
        }
    }
}

fn writer_of(group: Option<&Arc<Group>>) -> i64 {
    group.map_or(0, |group| group.lane.abs())
}

/// Returns whether a member of a group can have this rank: it is not zero, has the sign of the lane, and is in range.
fn is_rank(group: &Group, rank: i64) -> bool {
    rank.signum() * group.lane.signum() == 1 && rank.unsigned_abs() < LIMIT
}
