//! The time that a leader writes into each entry.
//!
//! That time never goes back, so one wrong stamp would last forever. The nodes therefore announce their clocks, and a
//! leader stamps a time that a majority of the voters has reached. A delayed announcement only makes a clock look slow.

use alloc::sync::Arc;
use alloc::vec::Vec;

use quorate_base::Micros;
use quorate_raft::Role;

use super::Node;
use super::peers::Link;
use crate::bugs::Bug;
use crate::entry;
use crate::error::Warning;
use crate::events::{LinkId, Output};

/// Clocks that differ by no more than this agree.
const TOLERANCE: Micros = Micros::from_secs(1);
/// How often a node announces its clock, unless the clock jumps.
const ANNOUNCEMENT_INTERVAL: Micros = Micros::from_secs(2);
/// A smaller skew may be a delay of the network. It is reported only once it has lasted for `LASTING_SKEW`.
const OBVIOUS_SKEW: Micros = Micros::from_secs(60);
const LASTING_SKEW: Micros = Micros::from_secs(10);
/// Even an obvious skew must last this long. After a sleep of the machine, or another step of a clock that several
/// nodes share, one of them reads the new time first.
const STEP_GRACE: Micros = Micros::from_secs(1);

#[derive(Clone, Debug, Default)]
pub(super) struct Clock {
    system: Option<Reading>,
    /// The latest time in the log. If the clocks are behind it, time continues from here. Otherwise no lease would
    /// expire until they had caught up.
    log: Reading,
    /// The time of the majority when this node was last connected to one.
    agreed: Reading,
    announced: Option<Reading>,
    /// Since when the log's time is far ahead of the system clock, and whether that was reported.
    behind_log_since: Option<Micros>,
    is_behind_log: bool,
}

/// What is known of the clock at the other end of a link.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PeerClock {
    reading: Option<Reading>,
    skewed_since: Option<Micros>,
    is_reported: bool,
}

/// The value of a clock at one moment of the node's monotonic time.
#[derive(Clone, Copy, Debug, Default)]
struct Reading {
    at: Micros,
    value: Micros,
}

impl Reading {
    fn advanced_to(self, now: Micros) -> Micros {
        self.value + now.since(self.at)
    }
}

impl Clock {
    pub(super) fn observe(&mut self, at: Micros, value: Micros) {
        if value > self.log.advanced_to(at) {
            self.log = Reading { at, value };
        }
    }

    pub(super) fn forget_log(&mut self) {
        self.log = Reading::default();
    }

    pub(super) fn system_time(&self, now: Micros) -> Option<Micros> {
        Some(self.system?.advanced_to(now))
    }

    /// Returns whether the peers need a new reading, and assumes that they then get it.
    pub(super) fn take_announcement(&mut self, now: Micros) -> bool {
        let Some(value) = self.system_time(now) else {
            return false;
        };
        let is_due = self.announced.is_none_or(|last| {
            now.since(last.at) >= ANNOUNCEMENT_INTERVAL
                || skew(last.advanced_to(now), value) > TOLERANCE
        });
        if is_due {
            self.announced = Some(Reading { at: now, value });
        }
        is_due
    }
}

impl Node {
    /// Tells the node the time since the Unix epoch, for [`Context::time`](crate::Context::time). Call it before the
    /// first poll, and then regularly, so that the node follows corrections of the system clock.
    pub fn set_clock(&mut self, now: Micros, unix_time: Micros) {
        self.clock.system = Some(Reading {
            at: now,
            value: unix_time,
        });
    }

    /// Adds the time to an entry, if this node will append it. Only a group with an ID stores its time in snapshots.
    pub(super) fn stamp(&self, entry: &mut Arc<[u8]>) {
        // A follower can apply the ID of the group, and send commands, before the leader has applied it.
        let knows_group = |link: &Link| link.is_trusted && link.group().is_some();
        let is_founded = self.group.id.is_some() || self.peers.links.iter().any(knows_group);
        if is_founded && self.raft.role() == Role::Leader {
            let agreed = self
                .agreed_time()
                .unwrap_or(self.clock.agreed.advanced_to(self.now));
            *entry = entry::stamp(entry, agreed.max(self.clock.log.advanced_to(self.now)));
        }
    }

    /// Call this before a link is lost. An entry that is appended without a majority can still be committed later.
    pub(super) fn remember_agreed_time(&mut self) {
        if let Some(value) = self.agreed_time() {
            self.clock.agreed = Reading {
                at: self.now,
                value,
            };
        }
    }

    /// Records a peer's clock, and warns once if it differs from this node's.
    pub(super) fn receive_clock(&mut self, link: LinkId, value: Micros) {
        let (Some(link), Some(own)) = (self.peers.link_mut(link), self.clock.system_time(self.now))
        else {
            return;
        };
        let (clock, skew) = (&mut link.clock, skew(own, value));
        clock.reading = Some(Reading {
            at: self.now,
            value,
        });
        if skew <= TOLERANCE {
            (clock.skewed_since, clock.is_reported) = (None, false);
            return;
        }
        let duration = self.now.since(*clock.skewed_since.get_or_insert(self.now));
        let patience = if skew > OBVIOUS_SKEW {
            STEP_GRACE
        } else {
            LASTING_SKEW
        };
        if !clock.is_reported && duration > patience {
            clock.is_reported = true;
            let peer = link.sender.id;
            self.outputs
                .push_back(Output::Warning(Warning::ClockSkew { peer, skew }));
        }
    }

    /// Forgets the skews that a step of this node's clock has ended, and warns once if the group's time is far ahead.
    pub(super) fn check_clock(&mut self) {
        let Some(own) = self.clock.system_time(self.now) else {
            return;
        };
        for Link { clock, .. } in &mut self.peers.links {
            let agrees = |it: Reading| skew(own, it.advanced_to(self.now)) <= TOLERANCE;
            if clock.reading.is_some_and(agrees) {
                (clock.skewed_since, clock.is_reported) = (None, false);
            }
        }
        let clock = &mut self.clock;
        let lead = clock.log.advanced_to(self.now).since(own);
        if lead <= TOLERANCE {
            (clock.behind_log_since, clock.is_behind_log) = (None, false);
        } else if lead > OBVIOUS_SKEW
            && !clock.is_behind_log
            && self
                .now
                .since(*clock.behind_log_since.get_or_insert(self.now))
                > STEP_GRACE
        {
            clock.is_behind_log = true;
            self.outputs
                .push_back(Output::Warning(Warning::TimeAhead(lead)));
        }
    }

    /// Returns the latest time that a majority of the voters has reached, if a majority is connected.
    fn agreed_time(&self) -> Option<Micros> {
        let own = self.clock.system_time(self.now)?;
        let voters = self.raft.membership().voters();
        let mut clocks = Vec::with_capacity(voters.len());
        for voter in &voters {
            if *voter == self.identity.id || self.options.injects(Bug::StampsOwnTime) {
                clocks.push(own);
            } else if let Some(link) = self.peers.heard(*voter) {
                clocks.extend(link.clock.reading.map(|it| it.advanced_to(self.now)));
            }
        }
        let times = || clocks.iter().copied();
        let is_reached =
            |time: &Micros| 2 * times().filter(|other| other >= time).count() > voters.len();
        let agreed = times().filter(is_reached).max()?;
        // The leader's own clock is more exact, because it has not crossed the network.
        Some(if skew(own, agreed) <= TOLERANCE {
            own
        } else {
            agreed
        })
    }
}

fn skew(a: Micros, b: Micros) -> Micros {
    Micros(a.0.abs_diff(b.0))
}
