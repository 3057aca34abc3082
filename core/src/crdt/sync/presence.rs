//! Presence: who is connected, and what each says about itself. It is passed on and never stored.
//!
//! Each participant counts its announcements, and the highest count wins. At equal counts "left" wins, so that a
//! server can report a lost connection. A participant that hears of its own departure announces itself again.

use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use super::event::Source;
use super::link::Role;
use super::{Event, LinkId, Origin, SyncError, SyncedDoc};
use crate::codec::Reader;
use crate::crdt::doc::DocError;
use crate::crdt::doc::json::{elements, is_json, put_string};

/// The own state is repeated after this many ticks.
const REPEAT_TICKS: u8 = 2;
/// A participant that is silent for longer is gone. A departure is remembered for as long.
const SILENT_TICKS: u8 = 6;
/// JavaScript counts exactly up to here.
const CLOCK_LIMIT: u64 = 1 << 53;

#[derive(Debug)]
pub(super) struct Presence {
    /// The first is this replica.
    all: Vec<Participant>,
    /// Whether another state under the own ID was answered since the last tick.
    has_answered: bool,
}

#[derive(Debug)]
struct Participant {
    /// A JSON string.
    id: String,
    clock: u64,
    /// JSON; `None` once it has left.
    state: Option<String>,
    /// Ticks since it was last heard.
    silence: u8,
    source: Source,
}

impl Presence {
    pub(super) fn new(random: u64) -> Self {
        let own = Participant {
            id: format!("\"{:x}\"", random >> 16),
            clock: 0,
            state: None,
            silence: 0,
            source: Source::default(),
        };
        Self {
            all: Vec::from([own]),
            has_answered: false,
        }
    }

    /// Everyone who is here, as a message; `None` if there are no participants.
    pub(super) fn encode(&self, with_own: bool) -> Option<Vec<u8>> {
        let mut list = String::new();
        for participant in &self.all[usize::from(!with_own)..] {
            if participant.state.is_some() {
                participant.put(&mut list, true);
            }
        }
        close(list)
    }

    /// A message that says that this replica has left; `None` if it is not here.
    pub(super) fn farewell(&self) -> Option<Vec<u8>> {
        let (own, mut list) = (&self.all[0], String::new());
        own.state.as_ref()?;
        own.put(&mut list, false);
        close(list)
    }

    pub(super) fn size(&self) -> usize {
        let size = |it: &Participant| {
            size_of::<Participant>() + it.id.len() + it.state.as_ref().map_or(0, String::len)
        };
        self.all.iter().map(size).sum()
    }

    /// Makes the next announcement win over a departure that others remember.
    pub(super) fn advance(&mut self) {
        self.all[0].clock += 1;
    }
}

impl SyncedDoc {
    /// The ID of this participant, as a JSON string. It is random unless you set it.
    pub fn participant_id(&self) -> &str {
        &self.presence.all[0].id
    }

    /// Sets the ID of this participant. Do so before [`set_presence`](Self::set_presence).
    pub fn set_participant_id(&mut self, id: &str) {
        let own = &mut self.presence.all[0].id;
        own.clear();
        put_string(own, id);
    }

    /// Tells everyone who is connected about this participant, as JSON. `None` leaves.
    pub fn set_presence(&mut self, state: Option<&str>) -> Result<(), DocError> {
        if state.is_some_and(|state| !is_json(state)) {
            return Err(DocError::NotJson);
        }
        self.presence.all[0].state = state.filter(|state| *state != "null").map(String::from);
        self.announce(true);
        Ok(())
    }

    /// The ID and the state of everyone who is here, including this participant. Both are JSON.
    pub fn participants(&self) -> impl Iterator<Item = (&str, &str)> {
        let all = self.presence.all.iter();
        all.filter_map(|participant| Some((&*participant.id, participant.state.as_deref()?)))
    }

    /// Everyone who is here, for [`apply_presence`](Self::apply_presence). Links do this by themselves.
    pub fn encode_presence(&self) -> Option<Vec<u8>> {
        self.presence.encode(true)
    }

    /// Merges the bytes of an [`Event::Presence`] that you carried yourself.
    pub fn apply_presence(&mut self, bytes: &[u8], origin: Origin) -> Result<(), SyncError> {
        let leads = self.links.iter().any(|link| link.options.role.leads());
        self.merge_presence(bytes, origin.into(), leads).map(drop)
    }

    /// Reports everyone as gone whom [`apply_presence`](Self::apply_presence) brought with this origin.
    pub fn forget_presence(&mut self, origin: Origin) {
        self.remove_participants(&|participant| participant.source == origin.into(), true);
    }

    /// Returns the departures that the sender does not know of.
    pub(super) fn merge_presence(
        &mut self,
        bytes: &[u8],
        source: Source,
        relays_repeats: bool,
    ) -> Result<Option<Vec<u8>>, SyncError> {
        let entries = parse(bytes).ok_or(Reader::bad_value(0, "a list of participants"))?;
        let (mut relayed, mut outdated) = (String::new(), String::new());
        let (mut has_changed, mut is_disputed) = (false, false);
        let all = &mut self.presence.all;
        for mut new in entries {
            new.source = source;
            let Some(index) = all.iter().position(|known| known.id == new.id) else {
                has_changed |= new.state.is_some();
                new.put(&mut relayed, true);
                all.push(new);
                continue;
            };
            let known = &mut all[index];
            let is_newer = (new.clock, new.state.is_none()) > (known.clock, known.state.is_none());
            if index == 0 {
                // Counting on from there would reach the limit, and peers would refuse every announcement.
                if new.clock > known.clock.max(CLOCK_LIMIT / 2) {
                    continue;
                }
                // Two participants with one ID would answer each other forever, so a state gets one answer per tick.
                is_disputed |= is_newer
                    && match new.state {
                        Some(_) => !core::mem::replace(&mut self.presence.has_answered, true),
                        None => known.state.is_some(),
                    };
                known.clock = known.clock.max(new.clock);
            } else if is_newer {
                has_changed |= new.state != known.state;
                new.put(&mut relayed, true);
                *known = new;
            } else if known.state.is_none() && new.state.is_some() {
                known.put(&mut outdated, true);
            } else if new.clock == known.clock && new.state.is_some() {
                // Version 0.1.0 repeats its state without counting. At most one repeat per tick is passed on.
                if relays_repeats && known.silence > 0 {
                    known.put(&mut relayed, true);
                }
                known.silence = 0;
            }
        }
        self.spread(close(relayed), source, has_changed, false);
        if is_disputed {
            self.announce(false);
        }
        Ok(close(outdated))
    }

    /// Removes everyone who was known through a link that has closed.
    pub(super) fn forget_link(&mut self, link: LinkId, role: Role) {
        // A client that loses its server knows nothing about the other clients.
        let tells = !matches!(role, Role::Client | Role::Broadcast);
        self.remove_participants(&|participant| participant.source.link == Some(link), tells);
    }

    pub(super) fn tick_presence(&mut self) {
        self.presence.has_answered = false;
        for participant in &mut self.presence.all {
            participant.silence = participant.silence.saturating_add(1);
        }
        let own = &mut self.presence.all[0];
        if own.silence >= REPEAT_TICKS {
            own.silence = 0;
            if own.state.is_some() {
                self.announce(false);
            }
        }
        self.remove_participants(&|participant| participant.silence > SILENT_TICKS, false);
    }

    fn announce(&mut self, has_changed: bool) {
        self.presence.advance();
        let mut list = String::new();
        self.presence.all[0].put(&mut list, true);
        self.spread(close(list), Source::default(), has_changed, true);
    }

    /// Removes other participants. With `tells`, their departure is remembered and passed on.
    fn remove_participants(&mut self, is_gone: &dyn Fn(&Participant) -> bool, tells: bool) {
        let (mut list, mut has_changed, mut is_own) = (String::new(), false, true);
        self.presence.all.retain_mut(|participant| {
            if core::mem::take(&mut is_own) || !is_gone(participant) {
                return true;
            }
            if participant.state.take().is_some() {
                has_changed = true;
                participant.silence = 0;
                participant.put(&mut list, true);
            }
            tells
        });
        self.spread(
            close(list).filter(|_| tells),
            Source::default(),
            has_changed,
            false,
        );
    }

    /// Passes participants on to the links and to the application.
    fn spread(&mut self, bytes: Option<Vec<u8>>, source: Source, has_changed: bool, is_own: bool) {
        if let Some(bytes) = &bytes {
            for link in self
                .links
                .iter_mut()
                .filter(|link| Some(link.id) != source.link)
            {
                if !(is_own && link.has_left) {
                    link.outbox.push_presence(bytes);
                }
            }
        }
        if has_changed || bytes.is_some() {
            let (bytes, origin) = (bytes.unwrap_or_default(), source.origin);
            self.events.push_back(Event::Presence {
                bytes,
                has_changed,
                origin,
            });
        }
    }
}

impl Participant {
    /// Adds this participant to an open JSON array.
    fn put(&self, list: &mut String, with_state: bool) {
        let state = self
            .state
            .as_deref()
            .filter(|_| with_state)
            .unwrap_or("null");
        let start = if list.is_empty() { "[[" } else { ",[" };
        for part in [
            start,
            &self.id,
            ",",
            &self.clock.to_string(),
            ",",
            state,
            "]",
        ] {
            list.push_str(part);
        }
    }
}

fn close(mut list: String) -> Option<Vec<u8>> {
    (!list.is_empty()).then(|| {
        list.push(']');
        list.into_bytes()
    })
}

fn parse(bytes: &[u8]) -> Option<Vec<Participant>> {
    let mut participants = Vec::new();
    for entry in elements(str::from_utf8(bytes).ok()?)? {
        let [id, clock, state] = elements(entry)?[..] else {
            return None;
        };
        participants.push(Participant {
            id: id.starts_with('"').then(|| id.into())?,
            clock: clock.parse().ok().filter(|clock| *clock < CLOCK_LIMIT)?,
            state: (state != "null").then(|| state.into()),
            silence: 0,
            source: Source::default(),
        });
    }
    Some(participants)
}
