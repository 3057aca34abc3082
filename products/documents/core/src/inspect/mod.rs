//! Inspection of documents: what a saved document holds, why it is large, and where an edit went.
//!
//! - [`open`] reads a saved document in any released encoding, or a log.
//! - [`Inspection`] lists its contents, writers, tombstones and hidden values, and attributes its bytes to them.
//! - [`compare`] lists what each of two copies lacks, merges them, and names the rule behind each conflict.
//! - [`text_runs`] and [`value_dot`] tell who wrote a character or a value.
//!
//! ```
//! use quorate::crdt::doc::{Doc, Held, Key, Place, Shape};
//! use quorate::crdt::inspect::{self, ConflictRule, Inspection, Outcome};
//! use quorate::crdt::{ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let id = |node| ReplicaId::first(NodeId(node));
//! let (mut phone, mut laptop) = (Doc::new(id(1)), Doc::new(id(2)));
//! let settings = Place::new("settings", Shape::Map).expect("a name");
//! phone.put(Micros(10), &settings, Key::Name("volume"), Held::Json("7"))?;
//! laptop.put(Micros(20), &settings, Key::Name("volume"), Held::Json("3"))?;
//!
//! let comparison = inspect::compare(&phone, &laptop, id(3), 10)?;
//! let conflict = &comparison.conflicts.items[0];
//! assert_eq!(conflict.path, "/settings/volume");
//! assert_eq!((conflict.rule, conflict.outcome), (ConflictRule::LaterWriteWins, Outcome::Second));
//!
//! // The value that lost is still in the saved document.
//! let file = comparison.merged.encode();
//! let inspection = Inspection::new(inspect::open(&file, id(4))?.doc, Some(file.len()));
//! assert_eq!(inspection.hidden("", 10).items[0].edit.preview, "7");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # Paths
//!
//! A path is a JSON Pointer (RFC 6901) into [`Doc::to_json`], such as `/todos/3/title`. The empty string is the whole
//! document. In a key, `~` is written as `~0` and `/` as `~1`. An element of a set is named by itself instead of its
//! index. A list item that no longer exists has no index, and is written as `(deleted)`.
//!
//! Paths and previews hold the document's own text, which may contain markup and control characters. Escape them
//! before you display them.

mod compare;
mod compression;
mod conflicts;
mod contents;
mod edit;
mod fields;
mod index;
mod open;
mod rule;
mod summary;
mod text;
mod visibility;

pub use compare::{CompareError, Comparison, Conflict, Missing, Outcome, compare};
pub use contents::{Node, NodeKind};
pub use edit::{Action, Edit, Page};
pub use open::{Encoding, OpenError, Opened, Warning, open};
pub use rule::ConflictRule;
pub use summary::{Hidden, Inspection, Part, Summary, Writer};
pub use text::{TextRun, text_runs};

use quorate_crdt::{Dot, ReplicaId, VersionVector};

use crate::doc::{Doc, Key, Place};

/// Returns the ID of the write that a map key or a list item shows, or `None` if it does not exist.
///
/// The dot's `replica` is the writer.
pub fn value_dot(doc: &Doc, place: &Place, key: Key<'_>) -> Option<Dot> {
    doc.get(place, key)?;
    let register = doc.register(place.entry(key).as_ref());
    register.winner.map(|winner| winner.dot)
}

/// The first ID from `replica` on that has no events in a version.
fn unused(mut replica: ReplicaId, version: &VersionVector) -> ReplicaId {
    while version.get(replica) > 0 {
        replica.incarnation = replica.incarnation.wrapping_add(1);
    }
    replica
}
