//! Log entries, and the hash chain that links them.
//!
//! Two logs that have the same term at an index are identical up to that index (the Log Matching property). Verifying
//! that entry by entry would take time linear in the log's length. So every entry carries a *prefix hash* of the log up
//! to and including itself, and one comparison verifies a whole prefix.
//!
//! An entry does not store its index, which follows from its position in the log. An entry thus takes five 64-bit words
//! plus its payload, which matters in a log of millions of entries.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Deref;

use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The type of a log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum EntryKind {
    /// An empty entry that a new leader appends in order to commit the entries of earlier terms.
    NoOp,
    /// A command for the state machine.
    Command,
    /// An encoded [`MembershipChange`](super::MembershipChange).
    Membership,
}

impl EntryKind {
    /// All kinds, ordered by tag.
    const ALL: [Self; 3] = [Self::NoOp, Self::Command, Self::Membership];

    /// Returns the number that represents this kind in encodings and hashes.
    pub(super) const fn tag(self) -> u8 {
        self as u8
    }

    /// Returns the kind that `tag` represents, if any.
    pub(super) fn from_tag(tag: u8) -> Option<Self> {
        Self::ALL.get(usize::from(tag)).copied()
    }
}

/// The number of low bits of `Entry::term_and_kind` that hold the entry's kind.
const KIND_BITS: u32 = 2;

/// One entry of the log. Cloning it shares the payload.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    /// The term and the kind, packed as `term << KIND_BITS | tag`.
    term_and_kind: u64,
    payload: Arc<[u8]>,
    /// The prefix hash as two words. A `u128` would need 16-byte alignment, and so add padding.
    prefix_hash: [u64; 2],
}

impl Entry {
    /// Creates a Raft log entry whose hash is chained to `previous_hash`, the hash of all earlier entries. Pass zero
    /// for the first entry.
    pub fn new(previous_hash: u128, term: u64, kind: EntryKind, payload: Arc<[u8]>) -> Self {
        let term_and_kind = pack_term_and_kind(term, kind);
        let prefix_hash = chain(to_words(previous_hash), term_and_kind, &payload);
        Self {
            term_and_kind,
            payload,
            prefix_hash,
        }
    }

    /// Returns the term of the leader that appended this entry.
    pub fn term(&self) -> u64 {
        self.term_and_kind >> KIND_BITS
    }

    /// Returns whether this entry is a no-op, a command or a membership change.
    pub fn kind(&self) -> EntryKind {
        match self.term_and_kind & ((1 << KIND_BITS) - 1) {
            0 => EntryKind::NoOp,
            1 => EntryKind::Command,
            _ => EntryKind::Membership,
        }
    }

    /// Returns the command or the encoded membership change. The payload of a no-op is empty.
    pub fn payload(&self) -> &Arc<[u8]> {
        &self.payload
    }

    /// Returns the length of the payload in bytes.
    #[inline(always)]
    pub fn payload_bytes(&self) -> u64 {
        self.payload.len() as u64
    }

    /// Returns the hash of the log up to and including this entry.
    pub fn prefix_hash(&self) -> u128 {
        from_words(self.prefix_hash)
    }

    /// Returns whether this entry directly follows a log whose hash is `previous_hash`.
    pub fn follows(&self, previous_hash: u128) -> bool {
        self.prefix_hash == chain(to_words(previous_hash), self.term_and_kind, &self.payload)
    }
}

#[expect(
    clippy::missing_fields_in_debug,
    reason = "`term_and_kind` is shown as two fields"
)]
impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Entry")
            .field("term", &self.term())
            .field("kind", &self.kind())
            .field("payload", &self.payload)
            .field("prefix_hash", &self.prefix_hash())
            .finish()
    }
}

/// A batch of consecutive log entries with a verified hash chain.
///
/// The chain is valid from the moment a batch is created, so code that receives a batch does not need to hash the
/// entries again. Clones share the entries, so the same batch can go to every follower and to the disk. A batch of one
/// entry needs no list allocation.
#[derive(Clone, Default)]
pub struct Entries {
    /// The hash of the log before the first entry.
    previous_hash: [u64; 2],
    batch: Batch,
}

/// The storage of [`Entries`]. `Many` holds the entries `shared[start..end]`, so that slicing copies nothing.
#[derive(Clone, Default)]
enum Batch {
    #[default]
    None,
    One(Entry),
    Many {
        shared: Arc<[Entry]>,
        start: u32,
        end: u32,
    },
}

impl Entries {
    /// Creates a batch of consecutive log entries, and verifies their hash chain. `previous_hash` is the hash of the
    /// log before the first entry.
    ///
    /// # Errors
    ///
    /// If the hash chain is broken. The error is the zero-based position of the first entry that breaks it.
    pub fn new(previous_hash: u128, entries: Vec<Entry>) -> Result<Self, usize> {
        let mut hash = previous_hash;
        for (position, entry) in entries.iter().enumerate() {
            if !entry.follows(hash) {
                return Err(position);
            }
            hash = entry.prefix_hash();
        }
        Ok(Self::trusted(previous_hash, entries))
    }

    /// Creates an empty batch. `previous_hash` is the hash of the log that the batch follows.
    pub fn none(previous_hash: u128) -> Self {
        Self {
            previous_hash: to_words(previous_hash),
            batch: Batch::None,
        }
    }

    /// Creates a batch of one entry, without verifying its hash.
    pub(super) fn one(previous_hash: u128, entry: Entry) -> Self {
        Self {
            previous_hash: to_words(previous_hash),
            batch: Batch::One(entry),
        }
    }

    /// Creates a batch without verifying its hash chain. The caller guarantees that the chain is valid.
    pub(super) fn trusted(previous_hash: u128, mut entries: Vec<Entry>) -> Self {
        let batch = match entries.len() {
            0 => Batch::None,
            1 => entries.pop().map_or(Batch::None, Batch::One),
            length => Batch::Many {
                shared: entries.into(),
                start: 0,
                end: to_u32(length),
            },
        };
        Self {
            previous_hash: to_words(previous_hash),
            batch,
        }
    }

    /// Returns the hash of the log before the first entry.
    pub fn previous_hash(&self) -> u128 {
        from_words(self.previous_hash)
    }

    /// Returns a batch of at most `length` entries, starting after the first `skipped`.
    pub(super) fn slice(&self, skipped: usize, length: usize) -> Self {
        if skipped == 0 && length >= self.len() {
            return self.clone();
        }
        let skipped = skipped.min(self.len());
        let length = length.min(self.len() - skipped);
        let previous_hash = match skipped.checked_sub(1) {
            Some(last) => self[last].prefix_hash,
            None => self.previous_hash,
        };
        let batch = match (&self.batch, length) {
            (_, 0) => Batch::None,
            (_, 1) => Batch::One(self[skipped].clone()),
            (Batch::Many { shared, start, .. }, _) => Batch::Many {
                shared: Arc::clone(shared),
                start: start + to_u32(skipped),
                end: start + to_u32(skipped + length),
            },
            (Batch::None | Batch::One(_), _) => unreachable!("the batch has at least two entries"),
        };
        Self {
            previous_hash,
            batch,
        }
    }

    /// Returns the total size of the payloads, in bytes.
    #[inline(always)]
    pub fn payload_bytes(&self) -> u64 {
        match &self.batch {
            Batch::One(entry) => entry.payload_bytes(),
            _ => self.iter().map(Entry::payload_bytes).sum(),
        }
    }

    /// Returns how many leading entries fit into `max_bytes` of payload. The first entry always counts, even if it is
    /// larger.
    pub(super) fn count_within_bytes(&self, max_bytes: u64) -> usize {
        let mut bytes = 0;
        let fits = |entry: &&Entry| {
            bytes += entry.payload_bytes();
            bytes <= max_bytes
        };
        self.iter().take_while(fits).count().max(1).min(self.len())
    }
}

impl Deref for Entries {
    type Target = [Entry];

    #[inline(always)]
    fn deref(&self) -> &[Entry] {
        match &self.batch {
            Batch::None => &[],
            Batch::One(entry) => core::slice::from_ref(entry),
            Batch::Many { shared, start, end } => &shared[*start as usize..*end as usize],
        }
    }
}

impl PartialEq for Entries {
    fn eq(&self, other: &Self) -> bool {
        self.previous_hash == other.previous_hash && self[..] == other[..]
    }
}

impl Eq for Entries {}

impl fmt::Debug for Entries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

fn pack_term_and_kind(term: u64, kind: EntryKind) -> u64 {
    term << KIND_BITS | u64::from(kind.tag())
}

/// Arbitrary odd constants (the fractional parts of two square roots). They keep two equal words of a hash from
/// cancelling out.
const SALT: [u64; 2] = [0x6a09_e667_f3bc_c909, 0xbb67_ae85_84ca_a73b];

/// Computes an entry's prefix hash in two steps:
///
/// 1. Hash the payload with XXH3-64, seeded with `term_and_kind`.
/// 2. Mix that entry hash into the previous prefix hash, with two wide multiplications.
///
/// This function runs for every entry, so it makes one pass over the payload and needs no buffer. The prefix hash has
/// 128 bits because it identifies whole logs. The entry hash needs only 64 bits, because it only has to tell apart
/// entries at the same index.
fn chain(previous: [u64; 2], term_and_kind: u64, payload: &[u8]) -> [u64; 2] {
    let entry_hash = xxh3_64_with_seed(payload, term_and_kind);
    [
        fold(previous[0] ^ entry_hash, previous[1] ^ SALT[0]),
        fold(
            previous[1] ^ entry_hash.rotate_left(32),
            previous[0] ^ SALT[1],
        ),
    ]
}

/// Mixes two words into one, using both halves of their 128-bit product.
fn fold(one: u64, other: u64) -> u64 {
    let [low, high] = to_words(u128::from(one | 1) * u128::from(other | 1));
    low ^ high ^ one.rotate_left(23) ^ other
}

fn to_words(value: u128) -> [u64; 2] {
    #[expect(
        clippy::cast_possible_truncation,
        reason = "this extracts the low half"
    )]
    let low = value as u64;
    [low, (value >> 64) as u64]
}

fn from_words([low, high]: [u64; 2]) -> u128 {
    u128::from(high) << 64 | u128::from(low)
}

fn to_u32(length: usize) -> u32 {
    u32::try_from(length).expect("the length of a batch fits in u32")
}

#[cfg(test)]
mod tests {
    use super::{Entries, Entry, EntryKind};
    use alloc::sync::Arc;
    use alloc::vec::Vec;

    #[test]
    fn an_entry_takes_five_words() {
        assert_eq!(size_of::<Entry>(), 40);
    }

    #[test]
    fn the_hash_depends_on_everything_before_and_on_every_field() {
        let payload = |text: &str| Arc::from(text.as_bytes());
        let entry = Entry::new(7, 2, EntryKind::Command, payload("x"));
        let others = [
            Entry::new(8, 2, EntryKind::Command, payload("x")),
            Entry::new(7 << 64, 2, EntryKind::Command, payload("x")),
            Entry::new(7, 3, EntryKind::Command, payload("x")),
            Entry::new(7, 2, EntryKind::Membership, payload("x")),
            Entry::new(7, 2, EntryKind::Command, payload("y")),
        ];
        for other in others {
            assert_ne!(entry.prefix_hash(), other.prefix_hash());
        }
        assert!(entry.follows(7));
        assert!(!entry.follows(8));
    }

    #[test]
    fn a_broken_hash_chain_is_rejected() {
        let entry = |hash| Entry::new(hash, 1, EntryKind::NoOp, Arc::default());
        let first = entry(0);
        let second = entry(first.prefix_hash());
        let list = |entries: &[&Entry]| entries.iter().copied().cloned().collect::<Vec<_>>();
        assert_eq!(Entries::new(0, list(&[&second])), Err(0));
        assert_eq!(Entries::new(0, list(&[&first, &first])), Err(1));
        assert_eq!(Entries::new(7, list(&[&first, &second])), Err(0));
        assert!(Entries::new(0, list(&[&first, &second])).is_ok());
    }

    #[test]
    fn a_slice_of_a_batch_has_the_same_entries() {
        let mut hash = 0;
        let mut list = Vec::new();
        for term in 1..=5 {
            let entry = Entry::new(hash, term, EntryKind::NoOp, Arc::default());
            hash = entry.prefix_hash();
            list.push(entry);
        }
        let batch = Entries::new(0, list.clone()).unwrap();
        for skipped in 0..7 {
            for length in 0..7 {
                let end = (skipped + length).min(list.len());
                let expected = list.get(skipped..end).unwrap_or_default();
                assert_eq!(&batch.slice(skipped, length)[..], expected);
                let inner = batch.slice(1, 4).slice(skipped, length);
                let expected: Vec<_> = list[1..].iter().skip(skipped).take(length).collect();
                assert_eq!(inner.iter().collect::<Vec<_>>(), expected);
            }
        }
    }
}
