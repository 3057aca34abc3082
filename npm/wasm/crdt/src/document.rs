//! What sets and counters have in common: the replica that writes to them, and how they are sent and saved.
//!
//! A page that is opened twice loads one saved state twice. If both went on under the replica id in it,
//! two events would get one name. So a value that is loaded gets an id of its own, unless its program
//! promises to be the only one. Until something changes it is saved as it was loaded: reading costs
//! nothing, however often.
//!
//! Whatever does not depend on the type of the value is a function of its own, because the rest is in the
//! module once for each type.

use quorate_base::Micros;
use quorate_base::codec::{Frame, Kind};
use quorate_crdt::{
    Event, FullState, Greeting, LoadError, MergeReport, PruneOptions, PruneReport, PruneTrigger,
    ReplicaId, Replicated, Store, VersionVector,
};
use wasm_bindgen::JsValue;

use super::prune;
use super::replica::{Draw, chosen};
use super::update::{Outgoing, Update};
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::clock::moment;
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::version;

/// A value, and the replica that writes to it here.
#[derive(Debug)]
pub(super) struct Document<T> {
    value: T,
    session: Session,
}

/// How the value came here, and what is its own since.
#[derive(Debug)]
struct Session {
    /// How many events the id had when this session took it: as long as there are no more, another one can be taken.
    /// `None` if the program has given the id.
    unused: Option<u64>,
    /// The bytes that the value was read from, until it changes.
    saved: Option<Vec<u8>>,
    /// Added to the time: so events of two documents differ that are made in one millisecond.
    offset: Micros,
}

impl<T: Replicated> Document<T> {
    /// Creates an empty value. `options` may have the fields `known`.
    pub(super) fn new(
        options: &JsValue,
        known: &[&str],
        value: fn(ReplicaId) -> T,
    ) -> Result<Self, QuorateError> {
        let (replica, session) = Session::new(options, known)?;
        let value = value(replica);
        Ok(Self { value, session })
    }

    /// Loads a saved value. `options` may have the fields `known`.
    pub(super) fn decode(
        bytes: &JsValue,
        options: &JsValue,
        known: &[&str],
        read: fn(&[u8]) -> Result<T, LoadError>,
    ) -> Result<Self, QuorateError> {
        let (bytes, is_exclusive) = saved(bytes, options, known)?;
        let mut value = read(&bytes)?;
        let mut session = Session {
            unused: None,
            saved: None,
            offset: Draw::new().offset(),
        };
        // Under a membership table an id has to be admitted before it can take part.
        if !is_exclusive && !value.store().table().is_managed() {
            session.take_new_id(value.store_mut(), &VersionVector::new());
            // `encode` gives what older versions read, also after a compact state was loaded.
            let is_plain = Frame::open(Kind::Image, &bytes).is_ok();
            session.saved = is_plain.then_some(bytes);
            value.confirmed();
        }
        Ok(Self { value, session })
    }

    pub(super) fn value(&self) -> &T {
        &self.value
    }

    /// Writes to the value at a time: that of the clock if it is left out. Returns the name of the event,
    /// if it was one.
    pub(super) fn write<E: Into<QuorateError>>(
        &mut self,
        now: &JsValue,
        change: impl FnOnce(&mut T, Micros) -> Result<Option<Event>, E>,
    ) -> Result<Option<String>, QuorateError> {
        let now = moment(now, self.session.offset)?;
        let event = change(&mut self.value, now).map_err(Into::into)?;
        Ok(event.map(|event| {
            self.session.saved = None;
            event.dot.to_string()
        }))
    }

    pub(super) fn replica(&self) -> String {
        self.value.store().replica().to_string()
    }

    pub(super) fn version(&self) -> Result<JsValue, QuorateError> {
        version::show(self.value.context())
    }

    pub(super) fn delta_since(&self, since: &JsValue) -> Result<JsValue, QuorateError> {
        Outgoing::since(self.value.store(), &version::parse_or_empty(since)?).show()
    }

    pub(super) fn greeting(&self) -> Vec<u8> {
        self.value.greeting().encode()
    }

    pub(super) fn answer(&mut self, greeting: &JsValue) -> Result<JsValue, QuorateError> {
        let greeting = Greeting::decode(&argument::bytes(greeting, "greeting")?)?;
        let answer = self.value.answer_bytes(&greeting);
        Outgoing::answer(self.value.store(), &greeting, answer).show()
    }

    pub(super) fn apply(&mut self, bytes: &JsValue) -> Result<MergeReport, QuorateError> {
        let update = Update::decode(bytes)?;
        self.session
            .give_way(self.value.store_mut(), update.news().context());
        let report = match &update {
            Update::Answer(answer) => self.value.accept(answer)?,
            Update::News(news) => self.value.join(news)?,
        };
        if !report.is_empty() {
            self.session.saved = None;
        }
        Ok(report)
    }

    pub(super) fn reconcile(&mut self, bytes: &JsValue) -> Result<(), QuorateError> {
        let (theirs, replica) = everything(bytes, self.value.store())?;
        let now = moment(&JsValue::UNDEFINED, self.session.offset)?;
        self.value.reconcile(now, replica, &theirs)?;
        self.session.unused = Some(0);
        self.session.saved = None;
        Ok(())
    }

    pub(super) fn prune(&mut self, options: &JsValue) -> Result<PruneReport, QuorateError> {
        let (now, options) = prune::options(options, version::parse)?;
        let report = self.value.prune(now, &options);
        if report.tags_removed > 0 {
            self.session.saved = None;
        }
        Ok(report)
    }

    /// Prunes after a change that left too many tombstones, as a `Replica` does.
    pub(super) fn auto_prune(&mut self, now: Micros, options: &PruneOptions) {
        if let Some(options) = &options.when_over_limit(self.value.store()) {
            let store = self.value.store_mut();
            store.prune(now, options, PruneTrigger::Automatic);
            self.session.saved = None;
        }
    }

    pub(super) fn encode_compact(&self) -> Vec<u8> {
        self.value.encode_compact()
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        match &self.session.saved {
            Some(bytes) => bytes.clone(),
            None => self.value.encode(),
        }
    }
}

impl Session {
    /// The session of a new value, and the replica that writes to it.
    fn new(options: &JsValue, known: &[&str]) -> Result<(ReplicaId, Self), QuorateError> {
        let (node, incarnation) = chosen(options, known)?;
        let draw = Draw::new();
        let session = Self {
            unused: incarnation.is_none().then_some(0),
            saved: None,
            offset: draw.offset(),
        };
        let given = incarnation.map(|incarnation| ReplicaId { node, incarnation });
        Ok((given.unwrap_or_else(|| draw.replica(node, 0)), session))
    }

    /// Whether nothing was written yet under the id that was taken here.
    fn has_unused_id(&self, store: &Store) -> bool {
        self.unused == Some(store.context().get(store.replica()))
    }

    /// Takes another id before others' events are joined, if they have some of the one that was taken here
    /// and not used yet.
    fn give_way(&mut self, store: &mut Store, theirs: &VersionVector) {
        let own = store.replica();
        if self.has_unused_id(store) && theirs.get(own) > store.context().get(own) {
            self.take_new_id(store, theirs);
        }
    }

    fn take_new_id(&mut self, store: &mut Store, theirs: &VersionVector) {
        let taken = store.reincarnate(unused_id(store, theirs));
        assert!(taken.is_ok(), "the id is unused, and there is no table");
        self.unused = Some(0);
    }
}

/// What is given to be read, and whether nothing else goes on from it.
fn saved(
    bytes: &JsValue,
    options: &JsValue,
    known: &[&str],
) -> Result<(Vec<u8>, bool), QuorateError> {
    let bytes = argument::bytes(bytes, "bytes")?;
    if options.is_undefined() {
        return Ok((bytes, false));
    }
    let options = Fields::of(options, "options", known)?;
    let is_exclusive = argument::optional_flag(&options.get("exclusive")?, "options.exclusive")?;
    Ok((bytes, is_exclusive))
}

/// All that another replica has, and an id that neither has heard of.
fn everything(bytes: &JsValue, store: &Store) -> Result<(FullState, ReplicaId), QuorateError> {
    let Some(theirs) = Update::decode(bytes)?.into_news().into_full() else {
        let what =
            "expected a full state: call `deltaSince()` on the other replica without a version";
        return Err(QuorateError::new(Code::Gap, what));
    };
    let replica = unused_id(store, &theirs.context);
    Ok((theirs, replica))
}

/// An id that neither side has heard of, on the same node.
fn unused_id(store: &Store, theirs: &VersionVector) -> ReplicaId {
    let (draw, node) = (Draw::new(), store.replica().node);
    let mut more = 0;
    loop {
        let replica = draw.replica(node, more);
        if store.context().get(replica) == 0 && theirs.get(replica) == 0 {
            return replica;
        }
        more += 1;
    }
}

/// Gives a class whose field `document` is a [`Document`] the methods that are the same for all of them.
macro_rules! sync_methods {
    ($class:ident) => {
        #[wasm_bindgen]
        impl $class {
            /// The ID under which this replica writes, such as `n1` or `n1~2`.
            #[wasm_bindgen(getter)]
            pub fn replica(&self) -> String {
                self.document.replica()
            }

            /// Returns the version vector, for `deltaSince` on another replica.
            ///
            /// A version only counts events, so it cannot reveal a reused replica ID. `greeting` can.
            #[wasm_bindgen(unchecked_return_type = "Version")]
            pub fn version(&self) -> Result<JsValue, QuorateError> {
                self.document.version()
            }

            /// Returns the update that a replica at version `since` is missing. Without a version, returns the full
            /// state.
            ///
            /// If two programs used one replica ID, the update may silently omit events. `answer` detects that case.
            #[wasm_bindgen(js_name = deltaSince, unchecked_return_type = "Update")]
            pub fn delta_since(
                &self,
                #[wasm_bindgen(unchecked_optional_param_type = "Version")] since: &JsValue,
            ) -> Result<JsValue, QuorateError> {
                self.document.delta_since(since)
            }

            /// Returns a sync request: this replica's version and a hash of its state. Pass it to `answer` on another
            /// replica.
            #[wasm_bindgen(unchecked_return_type = "Bytes")]
            pub fn greeting(&self) -> Vec<u8> {
                self.document.greeting()
            }

            /// Returns the sync response to a `greeting`: the update that its sender is missing.
            #[wasm_bindgen(unchecked_return_type = "Update")]
            pub fn answer(
                &mut self,
                #[wasm_bindgen(unchecked_param_type = "Uint8Array")] greeting: &JsValue,
            ) -> Result<JsValue, QuorateError> {
                self.document.answer(greeting)
            }
        }
    };
}
pub(super) use sync_methods;
