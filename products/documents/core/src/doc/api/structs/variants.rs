//! Keeps the variants of an enum with `#[serde(tag)]` apart, although its fields merge one by one.
//!
//! A field that several variants have is written with the *time of its tag*. Whichever tag wins a merge, its
//! fields then win too, in every release. The counter of the stamp holds a flag, the index of the variant, and the age
//! of the tag at the write, which orders concurrent edits within one variant. The tag itself has the age zero.
//!
//! A field that the winning variant lacks is left over. Its stamp shows that.
//!
//! A switch *carries over* a field that it does not change, if no variant gives it another type. It writes the value
//! again without the flag and no later than the old tag, so that any concurrent edit of the field wins. If the
//! new variant rejects that edit, the [reader](super::reader) takes the carried value instead.

use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::put_varint;
use quorate_crdt::collections::integers::narrow;
use quorate_crdt::{Path, PathRef, ReplicaId, Stamp};

use crate::doc::notes::ALL;
use crate::doc::paths::layout::register_path;
use crate::doc::paths::register::{LATEST, Written, winning};
use crate::doc::{Doc, DocError, Held, Place, RegisterWrite as _};

/// Far above the counters of version 0.1.0 and of stand-ins.
const FLAG: u32 = 1 << 31;
/// The age takes the lowest bits of a counter. The seven bits between it and the flag hold the index of the variant.
const AGE_BITS: u32 = 24;
/// An age is a floating-point number with so many binary digits.
const PRECISION: u32 = 18;

impl Doc {
    /// The stamp for a tag. A switch must win over edits of the variant that it has seen, even with a slow clock.
    pub(super) fn tag_stamp(&self, now: Micros, tag: &Path, index: usize, switches: bool) -> Stamp {
        let time = match self.stamp_of(tag.as_ref()) {
            Some(last) if switches => now.max(last.time + Micros(1)).min(LATEST),
            Some(last) if last.logical >= FLAG => return last,
            last => last.map_or(now, |last| last.time),
        };
        let index: u32 = narrow(index % 128);
        Stamp {
            time,
            logical: FLAG | index << AGE_BITS,
        }
    }

    /// Like `hold`, with the stamp of a tag or of one of its fields.
    pub(super) fn hold_stamped(
        &mut self,
        now: Micros,
        entry: &Path,
        held: Held<'_>,
        stamp: Stamp,
    ) -> Result<(), DocError> {
        let register = register_path(entry.as_ref());
        if self
            .contents(entry)
            .any(|live| live.path != register.as_ref())
        {
            self.hold(now, entry, held)?;
        }
        self.write_stamped(entry, held, stamp)
    }

    /// Writes only the register of an entry, so a container keeps its contents.
    pub(super) fn write_stamped(
        &mut self,
        entry: &Path,
        held: Held<'_>,
        stamp: Stamp,
    ) -> Result<(), DocError> {
        self.write_value(entry, &held.to_value(), stamp)
    }

    /// Carries a field over to another variant. Returns `false` if the field or the old tag is not stored.
    ///
    /// Without a new write, a concurrent switch to a variant that lacks the field would delete it, even by losing.
    pub(super) fn carry_field(&mut self, entry: &Path, tag: &Path) -> Result<bool, DocError> {
        let (Some(held), Some(own), Some(tag)) = (
            self.held(entry),
            self.stamp_of(entry.as_ref()),
            self.stamp_of(tag.as_ref()),
        ) else {
            return Ok(false);
        };
        // The age stays, so that of two concurrent switches, the one that carries the newer value provides it.
        let stamp = Stamp {
            time: own.time.min(tag.time),
            logical: if own.time > tag.time {
                FLAG - 1
            } else {
                own.logical & !FLAG
            },
        };
        let value = Vec::from(&*held.to_value());
        self.write_value(entry, &value, stamp).map(|()| true)
    }

    fn write_value(&mut self, entry: &Path, value: &[u8], stamp: Stamp) -> Result<(), DocError> {
        let register = register_path(entry.as_ref());
        let mut payload = Vec::from([0]);
        put_varint(&mut payload, stamp.logical.into());
        payload.extend_from_slice(value);
        self.record(stamp.time, &register, Some(&payload), ALL)
    }

    /// The entries of a map that belong to a variant which has lost.
    pub(super) fn leftovers(&self, map: &Place) -> Vec<Path> {
        let mut stamped = Vec::new();
        for entry in self.entries(map) {
            let stamp = self
                .stamp_of(entry.path)
                .filter(|stamp| stamp.logical >= FLAG);
            stamped.extend(stamp.map(|stamp| (entry.path, stamp)));
        }
        let tags: Vec<_> = stamped
            .iter()
            .map(|it| it.1)
            .filter(|&stamp| stamp == tag_of(stamp))
            .collect();
        // Another kind of writer may have set the tag, and relies on the fields.
        stamped.retain(|&(_, stamp)| !tags.is_empty() && !tags.contains(&tag_of(stamp)));
        // An edit of a field that was carried over has the stamp of the old variant, but belongs to the new one too.
        stamped.retain(|&(entry, _)| {
            let register = register_path(entry);
            let mut writes = self
                .store
                .live_in(register.as_ref())
                .filter_map(Written::of);
            writes.all(|write| write.stamp.logical >= FLAG)
        });
        stamped.iter().map(|(entry, _)| entry.to_path()).collect()
    }

    /// The authors of the tags in a map.
    pub(super) fn switchers(&self, map: &Place) -> Vec<ReplicaId> {
        let author = |entry: PathRef<'_>| {
            let write = winning(&mut self.store.live_in(register_path(entry).as_ref()))?;
            let stamp = Written::of(write)?.stamp;
            (stamp.logical >= FLAG && stamp == tag_of(stamp)).then_some(write.dot.replica)
        };
        self.entries(map).filter_map(|it| author(it.path)).collect()
    }

    /// The plain value that one of the [`switchers`](Self::switchers) has carried over, if a concurrent write has
    /// beaten it.
    pub(super) fn beaten_carry(&self, entry: &Path, switchers: &[ReplicaId]) -> Option<Held<'_>> {
        let register = register_path(entry.as_ref());
        let winner = winning(&mut self.store.live_in(register.as_ref()))?;
        let carried = self.store.live_in(register.as_ref()).find(|&write| {
            write.dot != winner.dot
                && Written::of(write).is_some_and(|it| it.stamp.logical < FLAG)
                && switchers.contains(&write.dot.replica)
        })?;
        // The winner may have deleted the contents of a container.
        carried
            .held()
            .filter(|held| !matches!(held, Held::Container(_)))
    }

    fn stamp_of(&self, entry: PathRef<'_>) -> Option<Stamp> {
        let register = register_path(entry);
        Some(Written::of(winning(&mut self.store.live_in(register.as_ref()))?)?.stamp)
    }
}

/// The stamp of the tag under which a field was written.
fn tag_of(stamp: Stamp) -> Stamp {
    Stamp {
        logical: stamp.logical >> AGE_BITS << AGE_BITS,
        ..stamp
    }
}

/// Returns the stamp of a field that is written at `now` under a tag with this stamp.
///
/// The age in microseconds does not fit in [`AGE_BITS`], so only its leading digits are kept, above which the exponent
/// is added. A later write therefore never has a lower stamp. The age is at least 1, because 0 marks the tag itself.
pub(super) fn field_stamp(now: Micros, tag: Stamp) -> Stamp {
    let age = now.since(tag.time).0.saturating_add(1);
    let exponent = age.ilog2().saturating_sub(PRECISION);
    let digits: u32 = narrow(age >> exponent);
    Stamp {
        logical: tag.logical | ((exponent << PRECISION) + digits),
        ..tag
    }
}
