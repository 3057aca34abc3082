//! Which nodes have a lane in the space-time diagram.
//!
//! Each has its own while there is room to name them all. Beyond that the workers share the last one, but for the
//! selected worker: fifty lines in a hundred pixels are one block.

use std::ops::Deref;

use quorate::NodeId;
use quorate::raft::Role;
use quorate_sim::{History, LaneRole, Mark, NodeView, ProcessState, RoleSpan, Snapshot};

use super::emphasis;
use super::scale::Scale;
use crate::state::Selection;
use crate::subject::Subject;

/// A lane with its name and what its nodes are at present.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Lane {
    /// One node, or the workers.
    pub(super) nodes: Vec<NodeId>,
    /// The name of the node, or how many they are.
    pub(super) name: String,
    /// What they are.
    pub(super) role: &'static str,
}

/// The lanes, from top to bottom.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Lanes {
    lanes: Vec<Lane>,
    /// By the number of the node: each drawing asks for thousands of messages.
    places: Vec<Option<usize>>,
}

impl Deref for Lanes {
    type Target = [Lane];

    fn deref(&self) -> &[Lane] {
        &self.lanes
    }
}

impl Lanes {
    /// Those of the nodes that exist now or ran within the window, where there is `room` for so many.
    pub(super) fn new(
        history: &History,
        picture: &Snapshot,
        window: &Scale,
        room: usize,
        selection: Selection,
        subject: Subject,
    ) -> Self {
        let view = |node| picture.nodes.iter().find(|view| view.id == node);
        let is_on = |span: &RoleSpan| span.role != LaneRole::Off;
        let is_shown = |node: &NodeId| {
            view(*node).is_some() || within(history.roles(*node), window).iter().any(is_on)
        };
        let shown: Vec<_> = history.lanes().filter(is_shown).collect();
        let is_worker = |node: &NodeId| {
            let last = history.roles(*node).iter().rfind(|span| is_on(span));
            last.is_none_or(|span| span.role == LaneRole::Worker)
                && selection != Selection::Node(*node)
        };
        let is_tight =
            shown.len() > room && shown.iter().filter(|node| is_worker(node)).count() > 1;
        let (shared, own): (Vec<_>, Vec<_>) = shown
            .into_iter()
            .partition(|node| is_tight && is_worker(node));
        let own = own.into_iter().map(|node| Lane {
            nodes: vec![node],
            name: node.to_string(),
            role: view(node).map_or("off", |view| lane_role(picture, view, subject)),
        });
        let shared = is_tight.then(|| Lane {
            name: shared.len().to_string(),
            nodes: shared,
            role: "workers",
        });
        let lanes: Vec<_> = own.chain(shared).collect();
        let mut places = Vec::new();
        for (place, lane) in lanes.iter().enumerate() {
            for at in lane.nodes.iter().flat_map(|node| usize::try_from(node.0)) {
                places.resize(places.len().max(at + 1), None);
                places[at] = Some(place);
            }
        }
        Self { lanes, places }
    }

    /// Whether a mark is drawn on this lane.
    pub(super) fn shows(&self, subject: Subject, mark: &Mark, lane: usize) -> bool {
        emphasis::marks(subject).contains(&mark.kind)
            && mark.node.and_then(|node| self.of(node)) == Some(lane)
    }

    /// The place of the lane that a node is on.
    pub(super) fn of(&self, node: NodeId) -> Option<usize> {
        *self.places.get(usize::try_from(node.0).ok()?)?
    }
}

/// The spans that cross the window. Spans are in order, so the search is logarithmic.
pub(super) fn within<'a>(spans: &'a [RoleSpan], scale: &Scale) -> &'a [RoleSpan] {
    let first = spans.partition_point(|span| span.to.is_some_and(|to| to < scale.from));
    let last = spans.partition_point(|span| span.from <= scale.to);
    spans.get(first..last).unwrap_or_default()
}

/// What a node is at present, in one word beside its lane.
fn lane_role(picture: &Snapshot, node: &NodeView, subject: Subject) -> &'static str {
    let raft = node.raft.as_ref().filter(|_| subject == Subject::Elections);
    match (node.process, raft.map(|raft| raft.role)) {
        (ProcessState::Crashed, _) => "down",
        (ProcessState::Paused, _) => "paused",
        (_, Some(Role::Leader)) => "leader",
        (_, Some(Role::Follower)) if picture.log.learners.contains(&node.id) => "learner",
        (_, Some(Role::Follower)) => "follower",
        (_, Some(Role::Candidate)) => "candidate",
        (_, Some(Role::PreCandidate)) => "pre-vote",
        (ProcessState::Starting { .. }, None) => "starting",
        (ProcessState::Draining, None) => "draining",
        (ProcessState::Running, None) => match subject {
            Subject::Merges | Subject::Tombstones => "replica",
            Subject::Elections => "worker",
            Subject::Scaling => "ready",
        },
    }
}

#[cfg(test)]
mod tests {
    use quorate::Micros;
    use quorate_sim::{Focus, Lab, Scenario};

    use super::*;

    fn span(from: u64, to: Option<u64>) -> RoleSpan {
        RoleSpan {
            from: Micros(from),
            to: to.map(Micros),
            role: LaneRole::Follower,
            term: 1,
        }
    }

    #[test]
    fn only_spans_that_cross_the_window_are_drawn() {
        let spans = [
            span(0, Some(10)),
            span(10, Some(20)),
            span(20, Some(30)),
            span(30, None),
        ];
        let scale = |from, to| Scale {
            from: Micros(from),
            to: Micros(to),
            left: 0.0,
            right: 1.0,
        };
        assert_eq!(within(&spans, &scale(12, 25)), &spans[1..3]);
        assert_eq!(within(&spans, &scale(35, 99)), &spans[3..]);
        assert_eq!(within(&spans, &scale(0, 1_000)), &spans[..]);
        assert_eq!(within(&[], &scale(0, 1_000)), &[]);
    }

    #[test]
    fn workers_share_a_lane_where_there_is_no_room_for_all() {
        let fleet = r#"{ "version": 2, "name": "", "seed": 7, "until": 60000000, "voters": 3,
            "load": { "kind": "constant", "requests_per_second": 50 },
            "autoscale": { "strategy": { "kind": "threshold" },
                           "guards": { "bounds": { "min_nodes": 14, "max_nodes": 14 } } } }"#;
        let mut lab = Lab::new(Scenario::parse(fleet).unwrap(), None).unwrap();
        lab.advance(Micros::from_secs(60), u64::MAX);
        let picture = lab.snapshot(&Focus::default());
        let window = Scale {
            from: lab.now(),
            to: lab.now(),
            left: 0.0,
            right: 1.0,
        };
        let lanes = |room, selection| {
            Lanes::new(
                lab.history(),
                &picture,
                &window,
                room,
                selection,
                Subject::Elections,
            )
        };
        let (all, last) = (picture.nodes.len(), picture.nodes.last().unwrap().id);
        let voters = picture
            .nodes
            .iter()
            .filter(|node| node.raft.is_some())
            .count();
        assert!(all > voters + 2, "{voters} of {all}");
        assert_eq!(lanes(all, Selection::None).len(), all);

        let tight = lanes(all - 1, Selection::None);
        assert_eq!((tight.len(), tight.of(last)), (voters + 1, Some(voters)));
        assert_eq!(tight[voters].name, (all - voters).to_string());

        let chosen = lanes(all - 1, Selection::Node(last));
        assert_eq!(chosen[chosen.of(last).unwrap()].nodes, [last]);
    }
}
