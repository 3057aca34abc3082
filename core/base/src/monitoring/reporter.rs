//! Words the events that all nodes share, and keeps events until the driver takes them.

use alloc::collections::VecDeque;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use super::{Change, Event};
use crate::{Micros, NodeId};

/// A driver may never take its events. Beyond this number, the oldest is dropped.
const MOST_EVENTS: usize = 4_096;

/// What a trouble is about.
#[derive(Clone, Copy, Debug)]
pub enum Subject {
    /// A member is not heard.
    Peer(NodeId),
    /// Too few voters can be reached.
    Majority,
    /// Enough voters can be reached, but there is no leader.
    Leader,
    /// Writes are slow.
    Disk,
    /// This many tombstones wait for an absent member.
    Tombstones(NodeId, u64),
}

/// The events of one node.
#[derive(Clone, Debug)]
pub struct Reporter {
    /// The term that the next events get.
    pub term: Option<u64>,
    source: &'static str,
    node: NodeId,
    events: VecDeque<Event>,
}

/// Shows a duration as a person would say it: `74 ms`, `5 s` or `4 min 10 s`.
#[derive(Clone, Copy, Debug)]
pub struct Span(pub Micros);

impl Reporter {
    /// Creates the reporter of a node.
    pub fn new(source: &'static str, node: NodeId) -> Self {
        Self {
            term: None,
            source,
            node,
            events: VecDeque::new(),
        }
    }

    /// Returns the oldest event.
    pub fn take(&mut self) -> Option<Event> {
        self.events.pop_front()
    }

    /// Adds an event, and returns it for further fields.
    pub fn report(&mut self, kind: &'static str, message: String) -> &mut Event {
        if self.events.len() == MOST_EVENTS {
            self.take();
        }
        self.events.push_back_mut(Event {
            kind,
            source: self.source,
            node: self.node.0,
            term: self.term,
            message,
            ..Event::default()
        })
    }

    /// Reports the members with which the node starts, or their change.
    pub fn report_members(&mut self, is_start: bool, members: &[NodeId], remark: &str) {
        let (node, ids) = (self.node, members.iter().map(|it| it.0).collect::<Vec<_>>());
        let (kind, verb) = if is_start {
            ("started", "has started, with")
        } else {
            ("members_changed", "now has")
        };
        let message = format!("{node} {verb} the members {ids:?}{remark}.");
        self.report(kind, message).members = Some(ids);
    }

    /// Reports the end of a trouble with a member that has left the group.
    pub fn report_removal(&mut self, subject: Subject, change: Option<Change>) {
        let node = self.node;
        if let Some(event) = self.report_change(subject, change)
            && let Some(peer) = event.peer
        {
            event.reason = Some("removed");
            event.message = format!("{node} no longer waits for {peer}, which was removed.");
        }
    }

    /// Reports the beginning or the end of a trouble.
    pub fn report_change(
        &mut self,
        subject: Subject,
        change: Option<Change>,
    ) -> Option<&mut Event> {
        let (change, node) = (change?, self.node);
        let (beginning, end) = subject.kinds();
        let event = match change {
            Change::Began { duration } => {
                let event = self.report(beginning, subject.beginning(node, Span(duration)));
                event.duration = Some(duration);
                event
            }
            Change::Flaps { duration, count } => {
                let message = format!(
                    "{}, {count} times in a row. {node} reports nothing more of this until a minute passes without it.",
                    subject.symptom(node)
                );
                let event = self.report(beginning, message);
                (event.duration, event.count) = (Some(duration), Some(count));
                event.reason = Some("flapping");
                event
            }
            Change::Ended {
                duration,
                ago,
                count,
            } => {
                let (outcome, span) = (subject.outcome(node), Span(duration));
                let message = match count {
                    0 | 1 => format!("{outcome}, after {span}."),
                    _ => format!("{outcome}, after {count} occurrences in {span}."),
                };
                let event = self.report(end, message);
                (event.duration, event.ago) = (Some(duration), Some(ago));
                event.count = Some(count);
                event
            }
        };
        event.is_warning = true;
        if let Subject::Peer(peer) | Subject::Tombstones(peer, _) = subject {
            event.peer = Some(peer);
        }
        if let Subject::Tombstones(_, count) = subject {
            event.tombstones = Some(count);
        }
        Some(event)
    }
}

impl Subject {
    fn kinds(self) -> (&'static str, &'static str) {
        match self {
            Self::Peer(_) => ("peer_down", "peer_up"),
            Self::Majority => ("majority_lost", "majority_regained"),
            Self::Leader => ("leader_unstable", "leader_stable"),
            Self::Disk => ("disk_slow", "disk_ok"),
            Self::Tombstones(..) => ("tombstones_waiting", "tombstones_released"),
        }
    }

    fn symptom(self, node: NodeId) -> String {
        match self {
            Self::Peer(peer) => format!("{node} has lost contact with {peer}"),
            Self::Majority => format!("{node} has lost the majority of the voters"),
            Self::Leader => format!("{node} has been without a leader"),
            Self::Disk => format!("The disk of {node} has been slow"),
            Self::Tombstones(peer, 1) => format!("1 tombstone on {node} waits for {peer}"),
            Self::Tombstones(peer, count) => {
                format!("{count} tombstones on {node} wait for {peer}")
            }
        }
    }

    fn beginning(self, node: NodeId, span: Span) -> String {
        let advice = match self {
            Self::Peer(_) => "Check its process and the network, or remove it from the members.",
            Self::Majority => "It commits nothing until more voters can be reached.",
            Self::Leader => {
                "It reaches a majority. If another node leads, check the link to it. Otherwise check the disks."
            }
            Self::Disk => "That delays every write. Check the disk and its other users.",
            // They are counted only once the member is down, so the time says nothing.
            Self::Tombstones(..) => {
                return format!(
                    "{}. Pruning waits until it returns or is removed, or until the limit of tombstones.",
                    self.symptom(node)
                );
            }
        };
        format!("{} for {span}. {advice}", self.symptom(node))
    }

    fn outcome(self, node: NodeId) -> String {
        match self {
            Self::Peer(peer) => format!("{node} hears from {peer} again"),
            Self::Majority => format!("{node} reaches a majority of the voters again"),
            Self::Leader => format!("{node} has a stable leader again"),
            Self::Disk => format!("The disk of {node} is no longer slow"),
            Self::Tombstones(peer, _) => {
                format!("The tombstones on {node} no longer wait for {peer}")
            }
        }
    }
}

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.as_secs() {
            0..2 => write!(f, "{} ms", self.0.as_millis()),
            seconds @ 2..120 => write!(f, "{seconds} s"),
            seconds => write!(f, "{} min {} s", seconds / 60, seconds % 60),
        }
    }
}
