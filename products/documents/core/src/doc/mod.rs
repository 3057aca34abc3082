//! Documents: nested maps, lists, texts, sets, counters and flags that hold JSON values.
//!
//! A [`Doc`] holds the state of an application in named containers. Containers can be nested, and concurrent edits
//! to them merge. A JSON value inside a container is stored as it is and replaced as a whole.
//!
//! ```
//! use quorate::crdt::doc::{Doc, Held, Place, Shape};
//! use quorate::crdt::{ReplicaId, Replicated};
//! use quorate::{Micros, NodeId};
//!
//! let mut phone = Doc::new(ReplicaId::first(NodeId(1)));
//! let mut laptop = Doc::new(ReplicaId::first(NodeId(2)));
//! let packing = Place::new("packing", Shape::List).expect("a name");
//! phone.insert(Micros(1), &packing, 0, Held::Json(r#""tent""#))?;
//! phone.insert(Micros(1), &packing, 1, Held::Json(r#""stove""#))?;
//! laptop.merge(&phone)?;
//!
//! // The phone moves the first item to the end while the laptop inserts an item before it.
//! phone.shift(Micros(2), &packing, 0, 1)?;
//! laptop.insert(Micros(2), &packing, 0, Held::Json(r#""map""#))?;
//! phone.merge(&laptop)?;
//! laptop.merge(&phone)?;
//! assert_eq!(phone.json(&packing).text, r#"["map","stove","tent"]"#);
//! assert_eq!(laptop.json(&packing), phone.json(&packing));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! [`Doc::edit`] offers the same with typed values. [`SyncedDoc`](super::sync::SyncedDoc) adds the sync protocol,
//! presence, undo history and storage.
//!
//! # Conflict rules
//!
//! - A write replaces the values that its replica has seen. Of concurrent writes to one key, the one with the later
//!   time wins. A write wins over a concurrent deletion of its key.
//! - A deleted container disappears with its contents, including concurrent edits inside it.
//! - Adding an element to a set wins over a concurrent removal, and enabling a flag wins over disabling it.
//! - An item of a list has one position: the last that it was moved to. Items that one replica inserts one after the
//!   other stay together.
//! - Concurrent edits of a text are all kept, and a passage that one session types stays together.
//! - [Formatting](Doc::format_text_utf16) also covers text that is typed inside it concurrently. Each attribute of a
//!   character merges like a key of a map.
//! - A counter is a set of additions, and shows their sum. Clearing it removes the additions that its replica has seen.
//! - Containers of different shapes can have the same top-level name. [`Doc::to_json`] shows them all.
//!
//! The contents of a document depend only on the edits that it has received, and a merge makes no edit.
//!
//! # Sending a document
//!
//! The results of `answer`, `encode`, `full_state`, `delta_since` and `update_since` name no deleted key that the
//! receiver never had. `merge` and the methods of [`store`](quorate_crdt::Replicated::store) copy every tombstone.
//!
//! All of them include the edits that are hidden in deleted containers, with the keys of those containers, because
//! another replica may still show them. To delete those edits first, call [`Doc::sweep`].
//!
//! # Text offsets
//!
//! Every method that takes or returns an offset names its unit. Those that end in `_utf8`, such as
//! [`Doc::insert_text_utf8`], count bytes like [`str`]. Those that end in `_utf16` count UTF-16 code units like
//! JavaScript, as does a [`TextOp`].

mod api;
mod bugs;
mod check;
mod containers;
mod error;
mod format;
mod history;
pub(super) mod json;
mod merge;
mod migrations;
mod notes;
mod paths;
mod place;
mod shape;
pub(crate) mod template;

#[doc(hidden)]
pub use quorate_crdt::text::StoredCharacter;

#[cfg(feature = "serde")]
pub use api::deserialize::ReadError;
pub(crate) use api::levels::{Level, Register};
#[cfg(feature = "serde")]
pub use api::structs::Draft;
#[cfg(feature = "serde")]
pub use api::typed::{Item, List, Map};
pub use bugs::DocBug;
#[cfg(feature = "serde")]
pub use containers::counter::handle::CounterMut;
pub(crate) use containers::counter::label::Label;
#[cfg(feature = "serde")]
pub use containers::flag::handle::FlagMut;
#[cfg(feature = "serde")]
pub use containers::handle::Edit;
#[cfg(feature = "serde")]
pub use containers::list::handle::{ItemId, ListMut};
#[cfg(feature = "serde")]
pub use containers::map::handle::MapMut;
#[cfg(feature = "serde")]
pub use containers::set::handle::SetMut;
#[cfg(feature = "serde")]
pub use containers::text::handle::TextMut;
pub use containers::text::marks::attributes::{Attributes, Expand, FormattedOp};
pub(crate) use containers::text::marks::{describe_mark, kind_of};
pub use containers::text::text_diff::TextOp;
pub use containers::text::{Cursor, Stick};
pub use error::DocError;
pub(crate) use format::packed::decode_store;
pub(crate) use format::packed_update::PackedUpdate;
pub use format::preview::Preview;
pub use history::patch::{Change, Patch, Step};
#[doc(hidden)]
pub use history::scopes::Interest;
pub(crate) use history::scopes::Scopes;
pub use history::undo::Undo;
pub use json::Json;
pub(crate) use migrations::{can_remove, is_repair, is_repair_time};
pub use paths::layout::Held;
pub(crate) use paths::layout::register_path;
pub(crate) use paths::mark::{is_mark, marked_text, unmarked_text};
pub(crate) use paths::register::RegisterWrite;
pub use place::{Key, Place};
pub use shape::Shape;

use alloc::string::String;
use alloc::vec::Vec;

use quorate_crdt::internal::path::ByPath;
use quorate_crdt::text::Writer;
use quorate_crdt::{EncodingError, LiveEvent, LoadError, Path, ReplicaId, Store};

use containers::counter::Adder;
use containers::counter::index::CounterIndex;
use containers::list::order::Orders;
use containers::list::position::Positions;
use containers::list::sequence::Sequence;
use containers::list::trail::Trail;
use containers::text::marks::Marks;
use history::undone::Undone;
use migrations::is_labelled;
use notes::Note;
use paths::existing::Existing;
use paths::layout;

/// A replicated document of nested maps, lists, texts, sets, counters and flags.
///
/// With the feature `serde`, write through [`edit`](Self::edit) and read through [`map`](Self::map),
/// [`list`](Self::list) and [`to`](Self::to). The methods that take a [`Place`] work on JSON text and need no
/// feature. [`Replicated`](quorate_crdt::Replicated) merges and encodes documents. The [module documentation](self)
/// lists the conflict rules.
///
/// A `Doc` keeps its tombstones until you prune them. Most applications should wrap it in a
/// [`SyncedDoc`](super::sync::SyncedDoc), which prunes automatically and adds sync, undo and storage.
///
/// ```
/// # #[cfg(feature = "serde")] {
/// use quorate::crdt::doc::Doc;
/// use quorate::crdt::{ReplicaId, Replicated};
/// use quorate::{Micros, NodeId};
///
/// let mut phone = Doc::new(ReplicaId::first(NodeId(1)));
/// let mut laptop = Doc::new(ReplicaId::first(NodeId(2)));
/// phone.edit(Micros(1)).counter("votes").add(2)?;
/// laptop.edit(Micros(1)).counter("votes").add(3)?;
///
/// phone.merge(&laptop)?;
/// assert_eq!(phone.counter("votes"), 5);
/// # }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Write errors
///
/// A container is not writable in these cases:
///
/// - An enclosing key or item holds a plain value or a container of another type: [`DocError::Occupied`].
/// - An enclosing list item was deleted: [`DocError::Deleted`].
/// - The replica ID is in use elsewhere or has run out of event counters: [`DocError::Store`].
#[derive(Clone, Debug)]
pub struct Doc {
    store: Store,
    revision: u64,
    /// Makes the positions of two programs differ even if they use one replica ID at the same time.
    pub(super) salt: u64,
    /// Created when this replica first puts an item into a list.
    positions: Option<Positions>,
    /// Created when this replica first edits a text.
    writer: Option<Writer>,
    /// The order of every list, by the path of its contents. Derived from the store.
    lists: ByPath<Sequence>,
    /// In a [`Preview`]: the contents that the store lacks, sorted by path.
    previewed: Vec<(Path, String)>,
    /// What the current step did, while the document is watched.
    notes: Option<Vec<Note>>,
    /// How many of them change events leave out.
    skipped_notes: usize,
    cache: Cache,
    adder: Adder,
    counters: CounterIndex,
    marks: Marks,
    undone: Undone,
    /// Whether the edits are those of a [template](super::sync::SyncedDoc::template).
    pub(super) is_template: bool,
    #[cfg(feature = "mutants")]
    injected_bug: Option<DocBug>,
}

/// What saves repeated work. It can be dropped at any time.
#[derive(Clone, Debug, Default)]
struct Cache {
    existing: Existing,
    trail: Trail,
}

impl Doc {
    /// Creates an empty document that writes under the ID `replica`.
    pub fn new(replica: ReplicaId) -> Self {
        Self::of(Store::new(replica))
    }

    /// Loads a state that [`encode`](quorate_crdt::Replicated::encode) saved, and continues under a new replica ID.
    ///
    /// Get the ID from [`ReplicaId::fresh`].
    ///
    /// # Errors
    ///
    /// Fails if the bytes are damaged, in a newer format or not a document, or if the state already knows the ID
    /// `replica`.
    pub fn load(bytes: &[u8], replica: ReplicaId) -> Result<Self, LoadError> {
        let store = decode_store(bytes);
        let mut doc = Self::checked(store.and_then(|store| store.continued_as(replica)))?;
        doc.correct_revivals();
        Ok(doc)
    }

    /// Loads a state exactly as it was saved, for inspection and for the tests of stored data.
    ///
    /// The result keeps the saved replica ID. An edit under that ID is lost if the ID has events that the state lacks.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are damaged, in a newer format or not a document.
    #[doc(hidden)]
    pub fn load_as_saved(bytes: &[u8]) -> Result<Self, LoadError> {
        Self::checked(decode_store(bytes))
    }

    fn checked(store: Result<Store, EncodingError>) -> Result<Self, LoadError> {
        let store = store.map_err(LoadError::Encoding)?;
        layout::check_store(&store).map_err(LoadError::Foreign)?;
        Ok(Self::of(store))
    }

    fn of(store: Store) -> Self {
        let mut doc = Self {
            store,
            revision: 1,
            salt: 0,
            positions: None,
            writer: None,
            lists: ByPath::default(),
            previewed: Vec::new(),
            notes: None,
            skipped_notes: 0,
            cache: Cache::default(),
            adder: Adder::default(),
            counters: CounterIndex::default(),
            marks: Marks::default(),
            undone: Undone::default(),
            is_template: false,
            #[cfg(feature = "mutants")]
            injected_bug: None,
        };
        doc.build_indexes();
        doc
    }

    /// Builds everything that is derived from the store, in one pass over it.
    fn build_indexes(&mut self) {
        let (mut orders, mut labelled) = (Orders::default(), Vec::new());
        let mut counters = CounterIndex::default();
        self.marks.clear_index();
        self.store.each(&mut |events| {
            for &event in events {
                counters.touch(event);
                if is_labelled(event) {
                    labelled.push(LiveEvent::from(event));
                } else {
                    orders.add(event);
                    self.marks.follow(event, true);
                }
            }
        });
        self.lists = orders.finish();
        self.undone = Undone::default();
        self.counters = counters;
        self.cache = Cache::default();
        for event in &labelled {
            self.undone.touch_event(event.into());
        }
        self.update_undone();
    }
}

impl PartialEq for Doc {
    fn eq(&self, other: &Self) -> bool {
        self.store == other.store
    }
}

impl Eq for Doc {}
