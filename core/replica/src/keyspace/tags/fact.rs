//! One thing that was said under one name: a live event.
//!
//! ```text
//! stamp (12 bytes), version, age, length of the source, source, value
//! ```
//!
//! When it was said is in the event already. When the first of its line was said is kept as an age,
//! which is zero, one byte, for most tags.

use alloc::string::String;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::{Reader, put_bytes, put_varint};
use quorate_crdt::{Dot, Live, Stamp};

use super::value::TagValue;

/// One write to a key's metadata tag that has not been overwritten or removed, with its value, source and version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The tag value that was written.
    pub value: TagValue,
    /// The writer's label for the origin of the value, such as a user or a rule.
    pub source: String,
    /// The write's version: one more than the highest version that it replaced, or 1 if it replaced nothing.
    ///
    /// This is the length of the longest chain of overwrites that ends here. Merging does not change it. It starts
    /// again at 1 after the tag is removed.
    pub version: u64,
    /// The time of the earliest write in the chain of overwrites that ends with this write.
    pub created: Micros,
    /// The time of this write, on its author's clock.
    pub modified: Micros,
    /// The hybrid clock timestamp that orders concurrent writes.
    pub stamp: Stamp,
    /// The ID of the event that wrote the tag.
    pub dot: Dot,
}

impl Fact {
    /// The fact that a live event is; `None` if it is something else.
    pub(in crate::keyspace) fn of(live: Live<'_>) -> Option<Self> {
        let (stamp, said) = Stamp::split(live.payload)?;
        let said = Said::parse(said)?;
        Some(Self {
            value: TagValue::from_bytes(said.value)?,
            source: said.source.into(),
            version: said.version,
            // An age beyond the start of time is nothing to refuse a state for.
            created: live.at - Micros(said.age),
            modified: live.at,
            stamp,
            dot: live.dot,
        })
    }
}

/// Whether a live event of a tag can carry the payload.
pub(in crate::keyspace) fn is_fact(payload: &[u8]) -> bool {
    Stamp::split(payload).is_some_and(|(_, said)| Said::parse(said).is_some())
}

/// The version and the encoded value in the payload of a tag's event.
pub fn version_and_value(payload: &[u8]) -> Option<(u64, &[u8])> {
    let said = Said::parse(Stamp::split(payload)?.1)?;
    Some((said.version, said.value))
}

/// What is written behind the stamp to replace some facts; `None` if there is no version above
/// theirs.
pub(super) fn succeed(
    superseded: impl Iterator<Item = Fact>,
    now: Micros,
    value: &TagValue,
    source: &str,
) -> Option<Vec<u8>> {
    let (mut version, mut created) = (0, now);
    for fact in superseded {
        version = fact.version.max(version);
        created = fact.created.min(created);
    }
    let mut bytes = Vec::with_capacity(source.len() + 32);
    put_varint(&mut bytes, version.checked_add(1)?);
    put_varint(&mut bytes, (now - created).0);
    put_bytes(&mut bytes, source.as_bytes());
    value.put(&mut bytes);
    Some(bytes)
}

/// What stands behind the stamp.
struct Said<'a> {
    version: u64,
    /// How long before it the first of its line was said.
    age: u64,
    source: &'a str,
    value: &'a [u8],
}

impl<'a> Said<'a> {
    fn parse(bytes: &'a [u8]) -> Option<Self> {
        let mut reader = Reader::new(bytes);
        let version = reader.varint().ok().filter(|&version| version > 0)?;
        let age = reader.varint().ok()?;
        let source = core::str::from_utf8(reader.bytes().ok()?).ok()?;
        let value = Some(reader.ahead()).filter(|value| TagValue::is_valid(value))?;
        Some(Self {
            version,
            age,
            source,
            value,
        })
    }
}
