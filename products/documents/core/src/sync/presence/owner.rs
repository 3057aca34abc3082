//! Ownership of participants, which restricts who may change their presence.
//!
//! The first owner whose link announces an ID claims it, until the participant leaves. Entries under that ID
//! from other owners are ignored without an error, because honest tabs pass on what they hear of other users.
//! Servers of one document tell each other their claims, and the earlier of two claims wins.

use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use quorate_base::Micros;

use super::participant::{Participant, parse};
use super::{bad_list, parse_list};
use crate::sync::{LinkId, Origin, SyncError, SyncedDoc};

#[derive(Clone, Copy, Debug)]
pub(super) struct Claim {
    pub(super) owner: u64,
    pub(super) since: Micros,
    /// The owner that announced the ID first. It takes the ID back from anyone who claimed it while it was away.
    pub(super) first_owner: u64,
}

impl Claim {
    /// A server's claim to its own participant.
    pub(super) const OWN: Self = Self::new(0, Micros::ZERO);

    pub(super) const fn new(owner: u64, since: Micros) -> Self {
        Self {
            owner,
            since,
            first_owner: owner,
        }
    }
}

/// What vouches for the entries of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Authority {
    /// The application, or a link without an owner. Claims do not restrict it.
    Trusted,
    /// A link with an owner.
    Client,
    /// Another server, with its claims.
    Server,
}

/// What becomes of an entry for a known participant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Ignore,
    /// The higher clock wins.
    Compare,
    /// The known entry was not the owner's, so its clock does not count.
    Replace,
}

impl Authority {
    pub(super) fn judge(self, known: &Participant, new: &Participant) -> Verdict {
        match (self, known.claim, new.claim) {
            (Self::Server, None, Some(_)) => Verdict::Replace,
            (Self::Trusted, ..) | (_, None, _) => Verdict::Compare,
            (_, Some(known), Some(new)) if new.owner == known.owner => Verdict::Compare,
            (_, Some(known), Some(new)) if new.owner == known.first_owner => Verdict::Replace,
            // A participant that has left may return under another token.
            (_, Some(claim), Some(_))
                if known.state.is_none() && claim.owner != Claim::OWN.owner =>
            {
                Verdict::Compare
            }
            // A claim keeps its time when it passes to another owner.
            (Self::Server, Some(known), Some(new)) if new.since == known.since => Verdict::Compare,
            (Self::Server, Some(known), Some(new)) if new.since < known.since => Verdict::Replace,
            _ => Verdict::Ignore,
        }
    }
}

impl SyncedDoc {
    /// Sets which user owns the presence state announced on a connection, so that other users cannot change it: a
    /// number shared by all of that user's connections.
    ///
    /// A participant belongs to the first owner that announces it, until it leaves, and again when it returns. Links of
    /// other owners cannot change or remove it. Links without an owner can. If you change a link's owner, its
    /// participants pass to the new one.
    pub fn set_presence_owner(&mut self, link: LinkId, owner: u64) {
        if let Some(index) = self.link_index(link) {
            self.links[index].owner = Some(owner);
        }
        for participant in &mut self.presence.all {
            if let (true, Some(claim)) = (
                participant.source.link == Some(link),
                &mut participant.claim,
            ) {
                if claim.first_owner == claim.owner {
                    claim.first_owner = owner;
                }
                claim.owner = owner;
            }
        }
    }

    /// Returns which user owns each participant's presence state in the bytes of an
    /// [`Event::Presence`](crate::sync::Event) or of [`encode_presence`](Self::encode_presence), for passing to another
    /// server. Another server of this document passes both to [`apply_owned_presence`](Self::apply_owned_presence).
    pub fn presence_owners(&self, bytes: &[u8]) -> String {
        let mut owners = String::new();
        for entry in parse(bytes).unwrap_or_default() {
            let known = self.presence.find(entry.key).ok();
            if let Some(claim) = known.and_then(|at| self.presence.all[at].claim) {
                for part in [&claim.owner.to_string(), " ", &claim.since.0.to_string()] {
                    owners.push_str(part);
                }
            }
            owners.push(',');
        }
        owners
    }

    /// Merges participants' presence state from another server, together with the users who own each entry, as
    /// [`presence_owners`](Self::presence_owners) returns them. Otherwise it works like
    /// [`apply_presence`](Self::apply_presence).
    ///
    /// # Errors
    ///
    /// Fails if `bytes` or `owners` is malformed.
    pub fn apply_owned_presence(
        &mut self,
        bytes: &[u8],
        owners: &str,
        origin: Origin,
    ) -> Result<(), SyncError> {
        let mut entries: Vec<Participant> = parse_list(bytes)?;
        let mut owners = owners.split(',');
        for entry in &mut entries {
            let claim = owners.next().ok_or_else(bad_list)?;
            if !claim.is_empty() {
                entry.claim = Some(parse_claim(claim).ok_or_else(bad_list)?);
            }
        }
        self.merge_presence(entries, origin.into(), Authority::Server, true);
        Ok(())
    }
}

fn parse_claim(text: &str) -> Option<Claim> {
    let mut numbers = text.split(' ').map(|number| number.parse().ok());
    Some(Claim::new(numbers.next()??, Micros(numbers.next()??)))
}
