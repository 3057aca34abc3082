//! The recorded timeline of a run: leaders, faults, roles, marks and messages.
//!
//! The history is kept outside the world, so that the world stays small enough to copy. Rewinding does not erase it,
//! but an action in the past discards everything after that action. Messages and event rows are kept only for the
//! recent past. The other lists reach back much further.

mod cut;
mod faults;
mod limits;
mod marks;
mod merges;
mod trends;
mod update;

use std::collections::{BTreeMap, VecDeque};

use quorate_base::{Micros, NodeId};
use quorate_raft::{Role, RoleChangeReason};

use crate::notice::{Notice, NoticeKind};
use crate::observer::Invariant;
use crate::scenario::Scenario;
use crate::snapshot::FlightKind;
use crate::{wire_enum, wire_struct};

pub use faults::FaultBand;
pub use marks::{Mark, MarkKind};
pub use trends::{FailedDecision, Sample};
pub use update::{HistoryCursor, Update};

/// The recorded timeline of one branch of a run: leaders, faults, roles, messages and events.
#[derive(Clone, Debug, Default)]
pub struct History {
    end: Micros,
    /// The last event that has been recorded. Notices up to it are ignored when a run is replayed.
    last_event: u64,
    leaders: Vec<LeaderTerm>,
    faults: Vec<FaultBand>,
    marks: Vec<Mark>,
    roles: BTreeMap<NodeId, Vec<RoleSpan>>,
    trends: trends::Trends,
    messages: VecDeque<MessageTrace>,
    rows: VecDeque<EventRow>,
    /// The number of old messages that were dropped from the front of `messages`.
    dropped_messages: u64,
    /// The number of old rows that were dropped from the front of `rows`.
    dropped_rows: u64,
    /// The last term in which a node stood for election.
    last_election_term: u64,
    /// The number of times that the history was truncated.
    revision: u64,
    /// Counts how often the oldest marks, leaders, faults or roles were dropped.
    thinnings: u64,
    /// The part of the history that the last truncation left unchanged.
    unchanged: Option<UnchangedPrefix>,
}

/// The numbers of marks, messages and rows that a truncation left unchanged. Messages and rows are counted from the
/// start of the run.
#[derive(Clone, Copy, Debug, Default)]
struct UnchangedPrefix {
    marks: usize,
    messages: u64,
    rows: u64,
}

/// The period in which one node led one Raft term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeaderTerm {
    /// The leader.
    pub node: NodeId,
    /// The Raft term that the node led.
    pub term: u64,
    /// The time of the election.
    pub from: Micros,
    /// The time at which the leadership ended, or `None` if the node still leads.
    pub to: Option<Micros>,
}

/// The role of a simulated node, such as follower, leader, worker or off, as shown in the node's row (lane) of the
/// timeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneRole {
    /// A follower.
    Follower,
    /// A pre-candidate, which asks whether it could win an election.
    PreCandidate,
    /// A candidate, which requests votes.
    Candidate,
    /// The leader.
    Leader,
    /// A worker, which does not vote.
    Worker,
    /// The node is not running.
    Off,
}

/// A node's role over a span of time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoleSpan {
    /// The start of the span.
    pub from: Micros,
    /// The end of the span, or `None` if the node still has the role.
    pub to: Option<Micros>,
    /// The role.
    pub role: LaneRole,
    /// The term; zero for a worker.
    pub term: u64,
}

/// One message between simulated nodes, with its send and arrival times, for drawing as a line in a space-time diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageTrace {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The time at which the message was sent.
    pub sent: Micros,
    /// The time at which the message arrived, or would have arrived if it was lost.
    pub arrives: Micros,
    /// The kind of message.
    pub kind: FlightKind,
    /// The message's Raft term.
    pub term: u64,
    /// Whether the message was lost.
    pub lost: bool,
}

/// One row of the event log, with a description of the event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRow {
    /// The simulated time of the event.
    pub at: Micros,
    /// The event's number in the run.
    pub event: u64,
    /// The kind of event, in one word.
    pub kind: &'static str,
    /// The node at which the event happened, if any.
    pub node: Option<NodeId>,
    /// A description of the event.
    pub text: String,
}

wire_struct!(LeaderTerm {
    node,
    term,
    from,
    to
});
wire_enum!(LaneRole {
    0 Follower,
    1 PreCandidate,
    2 Candidate,
    3 Leader,
    4 Worker,
    5 Off,
});
wire_struct!(RoleSpan {
    from,
    to,
    role,
    term
});
wire_struct!(MessageTrace {
    from,
    to,
    sent,
    arrives,
    kind,
    term,
    lost,
});
wire_struct!(EventRow {
    at,
    event,
    kind,
    node,
    text
});

/// The number of messages that are kept.
const KEPT_MESSAGES: usize = 60_000;
/// The number of event rows that are kept.
const KEPT_ROWS: usize = 4_000;

impl History {
    /// Creates the empty timeline that records a simulation of `scenario`, in which the voters are followers and the
    /// workers do not exist yet.
    pub fn new(scenario: &Scenario) -> Self {
        let initial_lane = |id: NodeId| {
            let is_voter = id.0 <= u64::from(scenario.voters);
            let role = if is_voter {
                LaneRole::Follower
            } else {
                LaneRole::Off
            };
            let span = RoleSpan {
                from: Micros::ZERO,
                to: None,
                role,
                term: 0,
            };
            (id, vec![span])
        };
        Self {
            roles: scenario.node_ids().map(initial_lane).collect(),
            ..Self::default()
        }
    }

    /// Returns the furthest simulated time that this recorded timeline of a run has reached.
    pub fn end(&self) -> Micros {
        self.end
    }

    /// Returns the leaders and their terms in chronological order. At least the last 10,000 are kept.
    pub fn leaders(&self) -> &[LeaderTerm] {
        &self.leaders
    }

    /// Returns the faults, sorted by start time. All active faults and at least the last 2,000 are kept. A single band
    /// without nodes stands for all the others.
    pub fn faults(&self) -> &[FaultBand] {
        &self.faults
    }

    /// Returns the notable events on the simulation's timeline, such as elections and merges, in chronological order.
    pub fn marks(&self) -> &[Mark] {
        &self.marks
    }

    /// Returns a node's roles in chronological order, without gaps. At least the last 2,000 are kept.
    pub fn roles(&self, node: NodeId) -> &[RoleSpan] {
        self.roles.get(&node).map_or(&[], Vec::as_slice)
    }

    /// Iterates over the nodes that have run at some point, each of which gets a row (lane) in the simulation's
    /// timeline.
    pub fn lanes(&self) -> impl Iterator<Item = NodeId> + '_ {
        let ran = |spans: &[RoleSpan]| spans.iter().any(|span| span.role != LaneRole::Off);
        self.roles
            .iter()
            .filter(move |(_, spans)| ran(spans))
            .map(|(&node, _)| node)
    }

    /// Iterates over the retained messages that were in flight between `from` and `to`.
    pub fn messages_between(
        &self,
        from: Micros,
        to: Micros,
    ) -> impl Iterator<Item = &MessageTrace> + '_ {
        let first = self
            .messages
            .partition_point(|message| message.sent.0 + MAX_FLIGHT_TIME.0 < from.0);
        let last = self.messages.partition_point(|message| message.sent <= to);
        self.messages
            .range(first.min(last)..last)
            .filter(move |message| message.arrives >= from)
    }

    /// Iterates over the retained rows of the event log, oldest first.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &EventRow> + '_ {
        self.rows.iter()
    }

    /// Returns the latest notable event on the timeline up to the event number `event`, if any, skipping routine
    /// commits, merges and prunes.
    fn headline_at(&self, event: u64) -> Option<&Mark> {
        let until = self.marks.partition_point(|mark| mark.event <= event);
        self.marks[..until]
            .iter()
            .rfind(|mark| !mark.kind.is_routine())
    }

    /// Describes the latest notable event up to the event number `event`, for the status line.
    pub(crate) fn status_at(&self, event: u64) -> String {
        self.headline_at(event).map_or_else(
            || "Waiting for the first election.".into(),
            |mark| format!("{} s: {}.", mark.at, mark.text),
        )
    }

    /// Returns the number of the last event that has been recorded.
    pub(crate) fn last_event(&self) -> u64 {
        self.last_event
    }

    /// Records that the run has reached this time and event.
    pub(crate) fn reached(&mut self, now: Micros, event: u64) {
        self.end = self.end.max(now);
        self.last_event = self.last_event.max(event);
    }

    /// Records a notice, unless its event was recorded before.
    pub(crate) fn record(&mut self, notice: &Notice) {
        if notice.event <= self.last_event {
            return;
        }
        match &notice.kind {
            NoticeKind::Sent {
                to,
                arrives,
                kind,
                term,
                lost,
            } => {
                self.sent(notice, *to, *arrives, *kind, *term, *lost);
            }
            NoticeKind::Caught { from, kind } => self.caught(notice, *from, *kind),
            NoticeKind::Role {
                from,
                to,
                term,
                reason,
            } => {
                self.role_changed(notice, *from, *to, *term, *reason);
            }
            NoticeKind::Term { term } => self.term_changed(notice, *term),
            NoticeKind::Committed {
                index,
                term,
                command,
            } => {
                let text = format!("commits index {index} in term {term}: {command}");
                self.mark(notice, MarkKind::Commit, text);
            }
            NoticeKind::SetChanged { text } => self.row(notice, "set", text.clone()),
            NoticeKind::Merged { from, events, .. } => self.merged(notice, *from, *events),
            NoticeKind::Pruned { records, bytes } => {
                let text = match records {
                    1 => format!("prunes 1 tombstone and frees {bytes} bytes"),
                    _ => format!("prunes {records} tombstones and frees {bytes} bytes"),
                };
                self.mark(notice, MarkKind::Prune, text);
            }
            NoticeKind::Decided {
                current,
                target,
                reason,
            } => {
                let kind = if target > current {
                    MarkKind::ScaleOut
                } else {
                    MarkKind::ScaleIn
                };
                self.mark(notice, kind, describe_reason(reason.trim_end_matches('.')));
            }
            // The row for `Returned` describes the whole operation.
            NoticeKind::Invoked { .. } => {}
            NoticeKind::Returned { performed } => {
                self.row(notice, "client", performed.to_string());
            }
            NoticeKind::Ordered => self.row(notice, "fleet", "starts booting".into()),
            NoticeKind::Ready => {
                self.became_ready(notice);
                self.row(notice, "fleet", "is ready".into());
            }
            NoticeKind::Draining => self.row(notice, "fleet", "starts draining".into()),
            NoticeKind::Stopped => {
                self.start_role_span(notice, LaneRole::Off, 0);
                self.end_faults_of_stopped(notice);
                self.row(notice, "fleet", "is switched off".into());
            }
            NoticeKind::Acted { action } => self.acted(notice, action),
            NoticeKind::Impossible { text } => self.row(notice, "action", text.clone()),
            NoticeKind::Refused { text } => self.row(notice, "refused", text.clone()),
            NoticeKind::Violated { invariant, witness } => {
                self.mark(
                    notice,
                    MarkKind::Violation,
                    format!("{} is violated: {witness}", Invariant::title_of(invariant)),
                );
            }
        }
    }

    fn sent(
        &mut self,
        notice: &Notice,
        to: NodeId,
        arrives: Micros,
        kind: FlightKind,
        term: u64,
        lost: bool,
    ) {
        let Some(from) = notice.node else { return };
        self.add_message(MessageTrace {
            from,
            to,
            sent: notice.at,
            arrives,
            kind,
            term,
            lost,
        });
    }

    fn add_message(&mut self, message: MessageTrace) {
        if self.messages.len() == KEPT_MESSAGES {
            self.messages.pop_front();
            self.dropped_messages += 1;
        }
        self.messages.push_back(message);
    }

    /// Marks a message as lost because its link was cut while it was in flight.
    fn caught(&mut self, notice: &Notice, from: NodeId, kind: FlightKind) {
        let caught = |message: &&mut MessageTrace| {
            message.from == from
                && Some(message.to) == notice.node
                && message.arrives == notice.at
                && message.kind == kind
        };
        if let Some(message) = self.messages.iter_mut().rev().find(caught) {
            message.lost = true;
        }
    }

    fn role_changed(
        &mut self,
        notice: &Notice,
        from: Role,
        to: Role,
        term: u64,
        reason: RoleChangeReason,
    ) {
        let Some(node) = notice.node else { return };
        self.start_role_span(notice, lane_role(to), term);
        if from == Role::Leader {
            self.end_leader(node, notice.at);
        }
        match to {
            Role::Leader => {
                self.leaders.push(LeaderTerm {
                    node,
                    term,
                    from: notice.at,
                    to: None,
                });
                self.mark(
                    notice,
                    MarkKind::Election,
                    format!("{node} leads term {term}"),
                );
            }
            Role::Follower => {
                self.row(
                    notice,
                    "role",
                    format!("follows in term {term}: {}", describe_role_change(reason)),
                );
            }
            Role::PreCandidate => self.row(notice, "role", "asks for pre-votes".into()),
            Role::Candidate => {
                self.row(notice, "role", format!("asks for votes in term {term}"));
                self.election_started(notice, term);
            }
        }
    }

    /// Records that a node stands for election in `term`. If the previous election produced no leader, marks it as a
    /// split vote.
    fn election_started(&mut self, notice: &Notice, term: u64) {
        let previous = self.last_election_term;
        self.last_election_term = previous.max(term);
        let follows_election = previous > 0 && previous < term;
        let had_winner = self
            .leaders
            .last()
            .is_some_and(|leader| leader.term >= previous);
        if follows_election && !had_winner {
            let text = format!("no majority in term {previous}");
            self.mark(notice, MarkKind::SplitVote, text);
        }
    }

    /// Adds a mark to the timeline, and a row to the event log.
    fn mark(&mut self, notice: &Notice, kind: MarkKind, text: String) {
        self.row(notice, kind.name(), text.clone());
        let mark = Mark {
            at: notice.at,
            event: notice.event,
            kind,
            node: notice.node,
            text,
        };
        self.marks.push(mark);
        // Every new leader and every new fault has a mark, so this also limits their lists.
        self.enforce_limits();
    }

    fn row(&mut self, notice: &Notice, kind: &'static str, text: String) {
        let (at, event, node) = (notice.at, notice.event, notice.node);
        self.add_row(EventRow {
            at,
            event,
            kind,
            node,
            text,
        });
    }

    fn add_row(&mut self, row: EventRow) {
        if self.rows.len() == KEPT_ROWS {
            self.rows.pop_front();
            self.dropped_rows += 1;
        }
        self.rows.push_back(row);
    }

    /// Ends the current role span of the notice's node, and starts a new one.
    fn start_role_span(&mut self, notice: &Notice, role: LaneRole, term: u64) {
        let Some(node) = notice.node else { return };
        let Some(spans) = self.roles.get_mut(&node) else {
            return;
        };
        if let Some(last) = spans.last_mut() {
            last.to = Some(notice.at);
        }
        spans.push(RoleSpan {
            from: notice.at,
            to: None,
            role,
            term,
        });
        self.enforce_role_limit(node);
    }

    /// Starts a worker's span for a node that has just booted. A node whose drain was cancelled keeps its role.
    fn became_ready(&mut self, notice: &Notice) {
        let last = notice.node.and_then(|node| self.roles(node).last());
        if last.is_none_or(|span| span.role == LaneRole::Off) {
            self.start_role_span(notice, LaneRole::Worker, 0);
        }
    }

    /// Starts a span with the same role in a later term. A worker that learns of a term has joined the Raft group, and
    /// becomes a follower.
    fn term_changed(&mut self, notice: &Notice, term: u64) {
        let last = notice.node.and_then(|node| self.roles(node).last());
        match last.map(|span| span.role) {
            Some(LaneRole::Worker) => self.start_role_span(notice, LaneRole::Follower, term),
            Some(role) => self.start_role_span(notice, role, term),
            None => {}
        }
    }

    fn end_leader(&mut self, node: NodeId, at: Micros) {
        let open = |leader: &&mut LeaderTerm| leader.node == node && leader.to.is_none();
        if let Some(leader) = self.leaders.iter_mut().rev().find(open) {
            leader.to = Some(at);
        }
    }
}

/// Rewrites an autoscaler's reason for display: `cpu 91 % >= 80 %` becomes `cpu 91 % is at least 80 %`, and `->`
/// becomes `→`.
fn describe_reason(reason: &str) -> String {
    reason
        .replace("->", "→")
        .replace("<=", "is at most")
        .replace(">=", "is at least")
}

/// The longest time that a recorded message is assumed to be in flight.
const MAX_FLIGHT_TIME: Micros = Micros::from_secs(10);

fn lane_role(role: Role) -> LaneRole {
    match role {
        Role::Follower => LaneRole::Follower,
        Role::PreCandidate => LaneRole::PreCandidate,
        Role::Candidate => LaneRole::Candidate,
        Role::Leader => LaneRole::Leader,
    }
}

fn describe_role_change(reason: RoleChangeReason) -> String {
    let text = match reason {
        RoleChangeReason::Yielded { rival } => {
            return format!("it yielded to {rival}, which asked for pre-votes at the same time");
        }
        RoleChangeReason::ElectionTimeout => "its election timeout expired",
        RoleChangeReason::CampaignRequested => "an election was requested",
        RoleChangeReason::LeaderDisconnected => "the connection to its leader closed",
        RoleChangeReason::QuorumDisconnected => "its connections to other voters closed too",
        RoleChangeReason::PreVoteWon => "it won the pre-vote",
        RoleChangeReason::ElectionWon => "it was elected",
        RoleChangeReason::ElectionLost => "it lost the election",
        RoleChangeReason::HigherTermSeen => "it saw a higher term",
        RoleChangeReason::LeaderHeard => "it heard from a leader",
        RoleChangeReason::QuorumLost => "it lost contact with a quorum",
        RoleChangeReason::LeadershipOffered => "it was offered the leadership",
        RoleChangeReason::Removed => "it is no longer a voter",
    };
    text.into()
}
