//! Presence: the connected participants and their states, which are forwarded and never stored.
//!
//! Each participant counts its announcements, and the highest count wins. At equal counts "left" wins, so that a
//! server can report a lost connection. A participant that hears of its own departure announces itself again.
//!
//! A browser slows the timers of a hidden tab, but still delivers its messages. So a silent participant is probed
//! before it is removed.

mod owner;
mod participant;
mod table;

pub(super) use table::Presence;

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_base::codec::Reader;

use super::event::Source;
use super::link::Role;
use super::message::PRESENCE_BYTES;
use super::{Event, LinkId, Origin, SyncError, SyncedDoc};
use crate::doc::DocError;
use crate::doc::json::{is_json, put_string};
use owner::{Authority, Claim, Verdict};
use participant::{CLOCK_LIMIT, Participant, close, key_of, parse};
use table::LOCAL;

/// The own state is repeated after this many ticks.
const REPEAT_TICKS: u8 = 2;
/// A participant that is silent for this long is probed with every tick.
const PROBE_TICKS: u8 = 4;
/// A participant that is silent for longer is gone. A departure is remembered for as long.
const SILENT_TICKS: u8 = 6;
/// The most weight of participants that a server holds for one client.
const CLIENT_WEIGHT: usize = 4 << 20;
/// While all participants of a document weigh more than this, a client can grow only to `SMALL_WEIGHT`.
const DOCUMENT_WEIGHT: usize = 16 << 20;
const SMALL_WEIGHT: usize = 16 << 10;

/// Entries to pass on to the links and to the application.
#[derive(Default)]
struct Announcement {
    /// The list of participants, or `None` if peers need to hear nothing.
    list: Option<Vec<u8>>,
    /// Where the entries came from. They are not sent back there.
    source: Source,
    /// Whether a participant's state differs from before, so that the application must read it again.
    has_changed: bool,
    /// Whether the entry is that of the local participant, which stays silent on a link that it has left.
    is_local: bool,
}

impl SyncedDoc {
    /// Returns the local participant's presence ID, as a JSON string. It is random unless you set it.
    pub fn participant_id(&self) -> &str {
        &self.presence.local().id
    }

    /// Sets the local participant's presence ID. Call it before [`set_presence`](Self::set_presence).
    pub fn set_participant_id(&mut self, id: &str) {
        let own = self.presence.local_mut();
        own.id.clear();
        put_string(&mut own.id, id);
        own.key = key_of(&own.id);
    }

    /// Sets the local participant's presence state, as JSON, and sends it to all connected replicas. `None` announces
    /// that the participant has left.
    ///
    /// # Errors
    ///
    /// Fails if `state` is not valid JSON.
    pub fn set_presence(&mut self, state: Option<&str>) -> Result<(), DocError> {
        if state.is_some_and(|state| !is_json(state)) {
            return Err(DocError::NotJson);
        }
        self.presence.local_mut().state = state.filter(|state| *state != "null").map(String::from);
        self.announce(true);
        Ok(())
    }

    /// Iterates over the ID and presence state of every participant, including the local one. Both are JSON.
    pub fn participants(&self) -> impl Iterator<Item = (&str, &str)> {
        let all = self.presence.all.iter();
        all.filter_map(|participant| Some((&*participant.id, participant.state.as_deref()?)))
    }

    /// Encodes the presence of all participants for [`apply_presence`](Self::apply_presence) on another replica.
    ///
    /// Returns `None` if there is nothing to send. Links exchange presence automatically.
    pub fn encode_presence(&self) -> Option<Vec<u8>> {
        self.presence.encode(true)
    }

    /// Merges other participants' presence state from the bytes of an [`Event::Presence`] that you delivered yourself,
    /// outside the document's sync connections.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are not a valid list of participants.
    pub fn apply_presence(&mut self, bytes: &[u8], origin: Origin) -> Result<(), SyncError> {
        let leads = self.links.iter().any(|link| link.options.role.leads());
        self.merge_presence(parse_list(bytes)?, origin.into(), Authority::Trusted, leads);
        Ok(())
    }

    /// Removes the participants that [`apply_presence`](Self::apply_presence) added with this origin, and announces
    /// that they have left.
    pub fn forget_presence(&mut self, origin: Origin) {
        self.remove_participants(&|participant| participant.source == origin.into(), true);
    }

    /// Handles a presence message of a link.
    pub(super) fn on_presence(
        &mut self,
        now: Micros,
        index: usize,
        bytes: &[u8],
    ) -> Result<(), SyncError> {
        let link = &self.links[index];
        let (role, source, owner) = (link.options.role, link.source(), link.owner);
        if role == Role::Server && bytes.len() > PRESENCE_BYTES {
            return Err(SyncError::PresenceTooLarge);
        }
        let mut entries = parse_list(bytes)?;
        for entry in &mut entries {
            entry.is_echo |= role == Role::Client;
            let claim = owner.map(|owner| Claim::new(owner, now));
            entry.claim = claim.filter(|_| !entry.is_echo);
        }
        let authority = owner.map_or(Authority::Trusted, |_| Authority::Client);
        if role == Role::Server {
            self.check_presence_weight(index, &entries, authority)?;
        }
        if let Some(departures) = self.merge_presence(entries, source, authority, role.leads()) {
            self.links[index].outbox.push_presence(departures.into());
        }
        Ok(())
    }

    /// Refuses entries that would make a server hold too much for one client.
    fn check_presence_weight(
        &self,
        index: usize,
        entries: &[Participant],
        authority: Authority,
    ) -> Result<(), SyncError> {
        let link = &self.links[index];
        let growth = entries.iter().map(|new| {
            let known = self.presence.find(new.key).map(|at| &self.presence.all[at]);
            match known {
                Ok(known) if authority.judge(known, new) == Verdict::Ignore => 0,
                Ok(known) if !new.is_newer_than(known) => 0,
                Ok(known) if known.source.link == Some(link.id) => {
                    new.weight().saturating_sub(known.weight())
                }
                _ => new.weight(),
            }
        });
        let growth: usize = growth.sum();
        let is_crowded = self.presence.weight + growth > DOCUMENT_WEIGHT;
        let most = if is_crowded {
            SMALL_WEIGHT
        } else {
            CLIENT_WEIGHT
        };
        if growth > 0 && link.presence_weight + growth > most {
            return Err(SyncError::TooMuchPresence);
        }
        Ok(())
    }

    /// Returns the departures that the sender does not know of.
    fn merge_presence(
        &mut self,
        entries: Vec<Participant>,
        source: Source,
        authority: Authority,
        relays_repeats: bool,
    ) -> Option<Vec<u8>> {
        let (mut relayed, mut outdated) = (String::new(), String::new());
        let (mut has_changed, mut is_disputed) = (false, false);
        for mut new in entries {
            new.source = source;
            let index = match self.presence.find(new.key) {
                Ok(index) => index,
                Err(_) if new.is_probed => continue,
                Err(rank) => {
                    has_changed |= new.state.is_some();
                    new.put(&mut relayed, true);
                    self.presence.insert(rank, new);
                    continue;
                }
            };
            let known = &mut self.presence.all[index];
            let verdict = authority.judge(known, &new);
            if verdict == Verdict::Ignore {
                continue;
            }
            if index == LOCAL {
                is_disputed |= self.hear_own_id(&new);
            } else if new.is_probed {
                // On a shared channel, the participant has heard the probe itself.
                if known.source.link != source.link {
                    self.probe_participant(index);
                }
            } else if verdict == Verdict::Replace || new.is_newer_than(known) {
                has_changed |= new.state != known.state;
                if let (Verdict::Compare, Some(first)) = (verdict, known.claim) {
                    let claim = new.claim.get_or_insert(first);
                    claim.since = claim.since.min(first.since);
                    claim.first_owner = first.first_owner;
                }
                new.put(&mut relayed, true);
                *known = new;
            } else if known.state.is_none() && new.state.is_some() {
                known.put(&mut outdated, true);
            } else if new.clock == known.clock && new.state.is_some() {
                // A handshake repeats states without counting. At most one repeat per tick is passed on.
                if relays_repeats && known.silence > 0 {
                    known.put(&mut relayed, true);
                }
                known.silence = 0;
            }
        }
        self.spread(Announcement {
            list: close(relayed),
            source,
            has_changed,
            is_local: false,
        });
        if is_disputed {
            self.announce(false);
        }
        close(outdated)
    }

    /// Handles an entry under the own ID. Returns whether this participant has to announce itself again.
    fn hear_own_id(&mut self, new: &Participant) -> bool {
        let own = self.presence.local_mut();
        // Counting on from there would reach the limit, and peers would refuse every announcement.
        if !new.is_newer_than(own) || new.clock > own.clock.max(CLOCK_LIMIT / 2) {
            return false;
        }
        own.clock = new.clock;
        match new.state {
            // Two participants with one ID would answer each other forever, so a state gets one answer per tick.
            Some(_) => !core::mem::replace(&mut self.presence.has_answered, true),
            None => own.state.is_some(),
        }
    }

    /// Removes everyone who was known through a link that has closed.
    pub(super) fn forget_link(&mut self, link: LinkId, role: Role) {
        // A client that loses its server knows nothing about the other clients.
        let tells = !matches!(role, Role::Client | Role::Broadcast);
        self.remove_participants(&|participant| participant.source.link == Some(link), tells);
    }

    pub(super) fn tick_presence(&mut self) {
        self.presence.has_answered = false;
        for index in 0..self.presence.all.len() {
            let participant = &mut self.presence.all[index];
            participant.silence = participant.silence.saturating_add(1);
            participant.is_probed = false;
            if (PROBE_TICKS..=SILENT_TICKS).contains(&participant.silence) {
                self.probe_participant(index);
            }
        }
        let own = self.presence.local_mut();
        if own.silence >= REPEAT_TICKS {
            own.silence = 0;
            if own.state.is_some() {
                self.announce(false);
            }
        }
        self.remove_participants(&|participant| participant.silence > SILENT_TICKS, false);
    }

    /// Sends a probe on the link through which a participant is known.
    fn probe_participant(&mut self, index: usize) {
        let link = self.presence.all[index]
            .source
            .link
            .and_then(|link| self.link_index(link));
        let participant = &mut self.presence.all[index];
        // A server probes its own clients. The limit of one probe per tick ends any cycle of links.
        if let Some(link) = link
            && participant.state.is_some()
            && !participant.is_echo
            && !core::mem::replace(&mut participant.is_probed, true)
        {
            self.links[link]
                .outbox
                .push_presence(participant.probe().into());
        }
    }

    fn announce(&mut self, has_changed: bool) {
        self.presence.advance();
        let mut list = String::new();
        self.presence.local().put(&mut list, true);
        self.spread(Announcement {
            list: close(list),
            has_changed,
            is_local: true,
            ..Announcement::default()
        });
    }

    /// Removes other participants. With `tells`, their departure is remembered and passed on.
    fn remove_participants(&mut self, is_gone: &dyn Fn(&Participant) -> bool, tells: bool) {
        let (mut list, mut has_changed) = (String::new(), false);
        // Otherwise a client could add departures without limit, by reconnecting.
        let remembers = tells && self.presence.weight <= 2 * DOCUMENT_WEIGHT;
        self.presence.retain(&mut |participant| {
            if !is_gone(participant) {
                return true;
            }
            if participant.state.take().is_some() {
                has_changed = true;
                participant.silence = 0;
                participant.put(&mut list, true);
            }
            remembers
        });
        self.spread(Announcement {
            list: close(list).filter(|_| tells),
            has_changed,
            ..Announcement::default()
        });
    }

    /// Passes participants on to the links and to the application.
    fn spread(&mut self, announcement: Announcement) {
        let Announcement {
            list,
            source,
            has_changed,
            is_local,
        } = announcement;
        self.weigh_presence();
        if let Some(bytes) = &list {
            let shared = Arc::new(bytes.clone());
            for link in self
                .links
                .iter_mut()
                .filter(|link| Some(link.id) != source.link)
            {
                if !(is_local && link.has_left) {
                    link.outbox.push_presence(Arc::clone(&shared));
                }
            }
        }
        if has_changed || list.is_some() {
            let (bytes, origin) = (list.unwrap_or_default(), source.origin);
            self.events.push_back(Event::Presence {
                bytes,
                has_changed,
                origin,
            });
        }
    }

    /// Adds up the weight of all participants, and of those of each link.
    fn weigh_presence(&mut self) {
        self.presence.weight = 0;
        for link in &mut self.links {
            link.presence_weight = 0;
        }
        for participant in &self.presence.all {
            self.presence.weight += participant.weight();
            if let Some(index) = participant
                .source
                .link
                .and_then(|link| self.link_index(link))
            {
                self.links[index].presence_weight += participant.weight();
            }
        }
    }
}

fn parse_list(bytes: &[u8]) -> Result<Vec<Participant>, SyncError> {
    parse(bytes).ok_or_else(bad_list)
}

fn bad_list() -> SyncError {
    Reader::bad_value(0, "a list of participants").into()
}
