//! Templates: initial contents that can be written again without being duplicated.
//!
//! A server fills a new document. If it loses the document, as in a restore, it fills it again while clients still
//! have the first result. So a template is written without randomness or a clock, and its events are then renamed to a
//! replica ID that is a hash of them. Equal templates have the same events, and different ones never share a dot.

use quorate_base::{Micros, Random};
use quorate_crdt::{Delta, Greeting, ReplicaId, Replicated, Update, VersionVector};

use super::limits::check_named_replicas;
use super::message::{HELLO, PRESENCE};
use super::{Origin, SyncError, SyncedDoc};
use crate::doc::Doc;
use crate::doc::template::{TEMPLATE_TIME, template_node};

/// What a connecting client's copy holds of a document that the server does not have: nothing, its own edits, or
/// initial contents from a template.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Arrival {
    /// The client's copy is empty.
    Empty,
    /// The client has edits that were made without the template, for example before the first connection.
    Edits,
    /// The client's copy was filled from a template with this key. Do not fill the document again.
    Filled,
}

impl SyncedDoc {
    /// The fixed, early timestamp for the edits that write a new document's initial contents in a
    /// [`template`](Self::template). They lose to every concurrent write.
    pub const TEMPLATE_TIME: Micros = TEMPLATE_TIME;

    /// Creates an empty document for a new document's initial contents, which are not duplicated if several servers
    /// write them. `key` identifies the new document, and `seed` must be random.
    ///
    /// Make the edits at [`TEMPLATE_TIME`](Self::TEMPLATE_TIME), and then call
    /// [`finish_template`](Self::finish_template). Two templates with the same key and the same edits merge into one.
    ///
    /// ```
    /// use quorate::crdt::doc::{Place, Shape};
    /// use quorate::crdt::sync::{Origin, SyncedDoc};
    ///
    /// let (body, now) = (Place::new("body", Shape::Text).expect("a name"), SyncedDoc::TEMPLATE_TIME);
    /// let [mut first, mut second] = [1, 2].map(|seed| SyncedDoc::template(b"notes", seed));
    /// for template in [&mut first, &mut second] {
    ///     template.transact(now, Origin::NONE, |doc| doc.insert_text_utf16(now, &body, 0, "Agenda"))?;
    ///     template.finish_template();
    /// }
    /// first.apply(now, &second.full_update(), Origin::NONE)?;
    /// assert_eq!(first.doc().to_json().text, r#"{"body":"Agenda"}"#);
    /// # Ok::<(), Box<dyn std::error::Error>>(())
    /// ```
    pub fn template(key: &[u8], seed: u64) -> Self {
        let node = template_node(key);
        let mut synced = Self::with_doc(Doc::new(ReplicaId::first(node)), node.0);
        synced.doc.is_template = true;
        synced.template = Some((node, seed));
        synced
    }

    /// Returns whether this document is an unfinished [`template`](Self::template), in which the initial contents of a
    /// new document are still being written.
    pub fn is_template(&self) -> bool {
        self.template.is_some()
    }

    /// Turns a [`template`](Self::template), which holds a new document's initial contents, into an ordinary document
    /// by giving its events their final IDs. It is an ordinary document afterwards. Merging into a template, or
    /// connecting it, finishes it too. On other documents this has no effect.
    pub fn finish_template(&mut self) {
        let Some((node, seed)) = self.template.take() else {
            return;
        };
        self.doc.is_template = false;
        let replica = ReplicaId {
            node,
            incarnation: self.doc.greeting().content >> 16 | 1,
        };
        let nothing = Doc::new(replica).store().full_state();
        let renamed = self.doc.reconcile(Self::TEMPLATE_TIME, replica, &nothing);
        // `expect` would put the code that prints these errors into the download.
        assert!(renamed.is_ok(), "the ID is unused");
        if self.doc.context().is_empty() {
            // An event without contents shows that the document was filled.
            let mut mark = Delta::default();
            mark.upto.raise(ReplicaId::first(node), 1);
            let marked = self.doc.join(&Update::Delta(mark));
            assert!(marked.is_ok(), "it depends on nothing");
        }
        self.random = Random::new(seed);
        self.doc.salt = self.random.next_u64();
        self.renew_id(&VersionVector::new());
        self.published.0 = VersionVector::new();
        self.writers.iter_mut().for_each(super::Writer::rewrite);
        self.end_step(Self::TEMPLATE_TIME, Origin::NONE.into());
    }

    /// Determines from a connecting client's first messages whether its copy of a document is empty, edited, or filled
    /// with the initial contents of the [`template`](Self::template) with this key.
    ///
    /// Returns `None` for a presence message, which precedes the sync request.
    ///
    /// # Errors
    ///
    /// Fails if the request is damaged, or names more replicas than a server accepts.
    pub fn arrival(key: &[u8], message: &[u8]) -> Result<Option<Arrival>, SyncError> {
        let theirs = match message {
            [PRESENCE, ..] => return Ok(None),
            [HELLO, version @ ..] => {
                check_named_replicas(version, 0)?;
                Greeting::decode(version)?.context
            }
            _ => VersionVector::new(),
        };
        let node = template_node(key);
        Ok(Some(if theirs.is_empty() {
            Arrival::Empty
        } else if theirs.iter().any(|(replica, _)| replica.node == node) {
            Arrival::Filled
        } else {
            Arrival::Edits
        }))
    }
}
