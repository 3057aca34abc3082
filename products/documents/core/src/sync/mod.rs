//! The sync protocol, presence, undo history, pruning and storage of a [`Doc`].
//!
//! A [`SyncedDoc`] performs no I/O. You pass it the time and the bytes that arrive, and ask it for the bytes to send
//! and to write. The npm package runs this code, so Rust and JavaScript programs can sync with each other.
//!
//! ```
//! use quorate::Micros;
//! use quorate::crdt::doc::{Held, Key, Place, Shape};
//! use quorate::crdt::sync::{LinkOptions, Origin, Role, SyncedDoc};
//!
//! // Take the seeds from a source of randomness, and the time from the wall clock.
//! let (mut phone, mut laptop, now) = (SyncedDoc::new(1), SyncedDoc::new(2), Micros(1));
//! let settings = Place::new("settings", Shape::Map).expect("a name");
//! phone.transact(now, Origin::NONE, |doc| {
//!     doc.put(now, &settings, Key::Name("volume"), Held::Json("7"))
//! })?;
//!
//! let to_laptop = phone.connect(LinkOptions::new(Role::Peer));
//! let to_phone = laptop.connect(LinkOptions::new(Role::Peer));
//! phone.start(to_laptop);
//! while !phone.is_drained(to_laptop) || !laptop.is_drained(to_phone) {
//!     while let Some(message) = phone.next_message(to_laptop) {
//!         laptop.receive(now, to_phone, &message)?;
//!     }
//!     while let Some(message) = laptop.next_message(to_phone) {
//!         phone.receive(now, to_laptop, &message)?;
//!     }
//! }
//! assert_eq!(laptop.doc().to_json().text, r#"{"settings":{"volume":7}}"#);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! # The host loop
//!
//! After every call that takes `&mut self`:
//!
//! 1. Handle each [`next_event`](SyncedDoc::next_event).
//! 2. For each store, perform [`next_write`](SyncedDoc::next_write) and report the outcome with
//!    [`finish_write`](SyncedDoc::finish_write).
//! 3. For each link, send [`next_message`](SyncedDoc::next_message) while the transport has room.
//!
//! Call [`tick`](SyncedDoc::tick) every [`TICK`] while there are links.

mod copies;
mod deletion;
mod error;
mod event;
mod export;
mod history;
mod identity;
mod last_probe;
mod limits;
mod link;
pub mod log;
mod merge;
mod message;
mod migrations;
mod offer;
mod outbox;
mod partial;
mod pending;
mod presence;
mod protocol;
pub mod records;
pub mod shared;
mod storage;
mod stream;
mod subscriptions;
mod template;

pub use error::SyncError;
pub use event::{Event, HistoryId, LinkId, Origin, StoreId};
pub use export::WithHiddenEdits;
pub use history::HistoryOptions;
pub use link::{LinkOptions, Role};
pub use storage::{StoreLayout, StoreWrite};
pub use template::Arrival;

use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::{
    LoadError, PruneOptions, PruneTrigger, ReplicaId, Replicated, Update, VersionVector,
};

use super::doc::Doc;
use event::Source;
use history::History;
use link::Link;
use pending::Pending;
use presence::Presence;
use storage::Writer;
use stream::Outgoing;
use subscriptions::Subscriptions;

/// The interval at which to call [`SyncedDoc::tick`]. Timeouts count ticks, so a clock that jumps does not affect them.
pub const TICK: Micros = Micros::from_secs(5);

/// How many tombstones are kept by default.
const TOMBSTONES: usize = 5_000;
/// How many tombstones are saved however small the document is.
const FEW_TOMBSTONES: usize = 64;

/// A [`Doc`] with the sync protocol, presence, undo history, automatic pruning and storage.
///
/// This is the recommended type for application data. It performs no I/O: you move its bytes to and from the network
/// and the disk. The [module documentation](self) shows how to connect two replicas. This example passes one update
/// by hand:
///
/// ```
/// use quorate::Micros;
/// use quorate::crdt::doc::{Place, Shape};
/// use quorate::crdt::sync::{Origin, SyncedDoc};
///
/// // Use random seeds and the wall clock in a real program.
/// let (mut phone, mut laptop, now) = (SyncedDoc::new(1), SyncedDoc::new(2), Micros(1));
/// let tags = Place::new("tags", Shape::Set).expect("a valid name");
/// phone.transact(now, Origin::NONE, |doc| doc.add(now, &tags, "urgent"))?;
///
/// if let Some(update) = phone.update_for(&laptop.version())? {
///     laptop.apply(now, &update, Origin::NONE)?;
/// }
/// assert!(laptop.doc().contains(&tags, "urgent"));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Debug)]
pub struct SyncedDoc {
    doc: Doc,
    random: Random,
    /// How many events the replica ID had when this session took it. `None` if the program chose the ID.
    unused: Option<u64>,
    /// Whether the node was drawn at random, and so identifies no user yet.
    has_random_node: bool,
    /// The version and the revision that links and listeners have been told.
    published: (VersionVector, u64),
    /// Whether a step is open.
    is_in_step: bool,
    tombstones: usize,
    reports: Subscriptions,
    events: VecDeque<Event>,
    pending: Pending,
    presence: Presence,
    /// The events of deleted documents whose copies are refused.
    deleted: VersionVector,
    /// While this is a template: its node, and a random seed for the session that follows.
    template: Option<(NodeId, u64)>,
    /// The last ID given to a link, a store or a history.
    last_id: u32,
    links: Vec<Link>,
    writers: Vec<Writer>,
    histories: Vec<History>,
}

impl SyncedDoc {
    /// Creates an empty document. `seed` must be random, because the replica ID is derived from it.
    ///
    /// If you load a store before the first edit, the document continues on the node of that store's last writer.
    pub fn new(seed: u64) -> Self {
        let node = NodeId(Random::new(!seed).below(1 << 20));
        Self {
            has_random_node: true,
            ..Self::with_fresh_id(Doc::new(ReplicaId::first(node)), seed)
        }
    }

    /// Loads a state that [`encode`](Self::encode) saved, and continues under a new replica ID.
    ///
    /// `seed` must be random.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are damaged, in a newer format or not a document.
    pub fn load(bytes: &[u8], seed: u64) -> Result<Self, LoadError> {
        Doc::load_as_saved(bytes).map(|doc| Self::with_fresh_id(doc, seed))
    }

    /// Wraps an existing document and gives it a new replica ID on the same node. `seed` must be random.
    pub fn with_fresh_id(doc: Doc, seed: u64) -> Self {
        let mut synced = Self::with_doc(doc, seed);
        // Under a membership table an ID has to be admitted before it can take part.
        if !synced.doc.store().table().is_managed() {
            synced.renew_id(&VersionVector::new());
            // A fresh ID can always write.
            let _ = synced.doc.restamp_late_writes();
            synced.migrate();
        }
        synced
    }

    /// Wraps an existing document and keeps its replica ID, which no other program may write under.
    pub fn with_doc(mut doc: Doc, seed: u64) -> Self {
        let mut random = Random::new(seed);
        doc.salt = random.next_u64();
        Self {
            published: (doc.context().clone(), doc.revision()),
            presence: Presence::new(random.next_u64()),
            doc,
            random,
            unused: None,
            has_random_node: false,
            is_in_step: false,
            tombstones: TOMBSTONES,
            reports: Subscriptions::default(),
            events: VecDeque::new(),
            pending: Pending::default(),
            deleted: VersionVector::new(),
            template: None,
            last_id: 0,
            links: Vec::new(),
            writers: Vec::new(),
            histories: Vec::new(),
        }
    }

    /// Returns the document for reading.
    pub fn doc(&self) -> &Doc {
        &self.doc
    }

    /// Runs `edits` as one step (transaction), which produces one update, one change event and one undo entry.
    ///
    /// A step is not rolled back: edits made before an error remain.
    pub fn transact<R>(
        &mut self,
        now: Micros,
        origin: Origin,
        edits: impl FnOnce(&mut Doc) -> R,
    ) -> R {
        let result = edits(self.begin());
        self.commit(now, origin);
        result
    }

    /// Opens a step (transaction), or continues the open one, and returns the document for editing. Updates that are
    /// merged before [`commit`](Self::commit) are reported with the step, but undo does not revert them.
    pub fn begin(&mut self) -> &mut Doc {
        self.is_in_step = true;
        &mut self.doc
    }

    /// Ends the transaction that [`begin`](Self::begin) opened, and publishes its edits to subscribers and connected
    /// replicas.
    pub fn commit(&mut self, now: Micros, origin: Origin) {
        self.is_in_step = false;
        self.end_step(now, origin.into());
    }

    /// Removes and returns the oldest pending event.
    pub fn next_event(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    /// Sets how many tombstones are kept, 5,000 by default. Up to 50% more can accumulate between two prunings. A
    /// replica that lacks a pruned tombstone is sent a list of the events that remain.
    pub fn keep_tombstones(&mut self, count: usize) {
        self.tombstones = count;
    }

    /// Prunes all tombstones now, and returns how many there were. Offline replicas can still merge.
    ///
    /// Every store is then rewritten without the deleted contents, and [`is_stored`](Self::is_stored) is `false`
    /// until that is done. To erase hidden edits too, commit a [`Doc::sweep`] first.
    pub fn prune_all(&mut self) -> usize {
        let all = PruneOptions {
            stability_threshold: Micros::ZERO,
            ..PruneOptions::default()
        };
        self.prune_with(Micros::ZERO, &all)
    }

    /// Prunes the tombstones that `options` selects, and rewrites stores like [`prune_all`](Self::prune_all). If it
    /// selects none of the existing tombstones, the stores are not rewritten.
    pub fn prune_with(&mut self, now: Micros, options: &PruneOptions) -> usize {
        let selected = self
            .doc
            .store()
            .prunable(now, options, PruneTrigger::Explicit);
        // The tombstones of an open step have not been sent yet.
        let horizon = selected.meet(&self.published.0);
        let count = self.doc.store_mut().raise_horizon(&horizon);
        // A store can hold a value whose tombstone was pruned automatically, or by another replica.
        if count > 0 || self.doc.store().journal_len() == 0 {
            for writer in &mut self.writers {
                writer.purge(self.doc.revision());
            }
        }
        count
    }

    /// Returns the approximate size in bytes of the contents, the tombstones and the presence data.
    pub fn size(&self) -> usize {
        self.doc.store().size().total() + self.presence.size()
    }

    /// Checks the invariants of the document, its links and its stores. Simulations call this after every step.
    ///
    /// # Panics
    ///
    /// Panics if one is broken, which is a bug in this crate.
    #[doc(hidden)]
    pub fn check_invariants(&self) {
        self.doc.check_invariants();
        self.pending.check_invariants();
        self.presence.check_invariants();
        assert!(self.doc.context().covers(&self.published.0));
        assert!(self.links.is_sorted_by(|one, next| one.id < next.id));
        for link in &self.links {
            link.outbox.check_invariants();
            assert!(
                link.wanted
                    .is_none_or(|wanted| wanted <= self.doc.revision())
            );
        }
        for writer in &self.writers {
            writer.check_invariants(&self.doc);
        }
    }

    fn next_id(&mut self) -> u32 {
        self.last_id += 1;
        self.last_id
    }

    /// Reports what has happened since the last step, unless a step is open.
    fn end_step(&mut self, now: Micros, source: Source) {
        if self.is_in_step || self.published.1 == self.doc.revision() {
            return;
        }
        self.publish(source);
        let (undo, origin) = (
            (!self.histories.is_empty()).then(|| self.doc.undone()),
            source.origin,
        );
        self.report_step(origin);
        if let Some(undo) = undo {
            self.remember(now, origin, &undo);
        }
        self.prune();
    }

    fn has_too_many_tombstones(&self) -> bool {
        self.doc.store().journal_len() > self.tombstones.saturating_add(self.tombstones / 2)
    }

    fn prune(&mut self) {
        if self.has_too_many_tombstones() {
            let options = PruneOptions {
                stability_threshold: Micros::MAX,
                max_tombstones: self.tombstones,
                ..PruneOptions::default()
            };
            self.doc
                .store_mut()
                .prune(Micros::ZERO, &options, PruneTrigger::Explicit);
        }
    }

    /// Passes what is new to listeners and to every link except its source.
    fn publish(&mut self, source: Source) {
        let mut earlier = core::mem::take(&mut self.published.0);
        self.send_since(&earlier, source);
        earlier.clone_from(self.doc.context());
        self.published = (earlier, self.doc.revision());
    }

    fn send_since(&mut self, earlier: &VersionVector, source: Source) {
        let is_target = |link: &Link| Some(link.id) != source.link;
        let is_reported = self.reports.updates;
        if !is_reported && !self.links.iter().any(is_target) || earlier == self.doc.context() {
            return;
        }
        // Below the pruning horizon, each link works out what to send.
        let is_needed = is_reported || earlier.covers(self.doc.store().horizon());
        let update = is_needed.then(|| self.doc.exact_update_since(earlier));
        if is_reported && let Some(update) = &update {
            self.events.push_back(Event::Update {
                bytes: message::encode_update(update),
                origin: source.origin,
            });
        }
        let mut targets = self.links.iter().filter(|link| is_target(link));
        let texts = targets
            .any(|link| link.outbox.uses_stream)
            .then_some(&self.doc.store().texts);
        let delta = match update {
            // The first step may have loaded a store, whose removed keys no link has seen.
            Some(Update::Delta(delta))
                if !self.links.is_empty() && !copies::is_revealing_copy(&self.doc, earlier) =>
            {
                Some(Arc::new(Outgoing::new(delta, texts, earlier)))
            }
            _ => None,
        };
        for link in self.links.iter_mut().filter(|link| is_target(link)) {
            link.relay(delta.as_ref(), earlier, self.doc.revision());
        }
    }
}
