//! Derives the shape and the label of each node for the subject Elections.
//!
//! The canvas, the screen reader labels and the Table view all take their text from here.

use quorate_base::NodeId;
use quorate_raft::Role;
use quorate_sim::{CellView, NodeView, ProcessState, Safety, Snapshot};

use super::ring::Density;
use crate::shared::canvas::GlyphKind;

/// Shown in place of a worker's term and log.
const NO_VOTE: &str = "no vote";
/// A log that is at least this many entries behind the leader's gets a remark.
const MIN_NOTABLE_LAG: u64 = 5;

/// Everything that the ring shows about one node.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Figure {
    /// The node's ID.
    pub(super) node: NodeId,
    /// The name inside the shape, such as `n1`.
    pub(super) name: String,
    /// The shape, which stands for the role.
    pub(super) kind: GlyphKind,
    /// The node's term, which determines its colour.
    pub(super) term: u64,
    /// Whether the node runs Raft. Voters and learners do, and workers do not.
    pub(super) runs_raft: bool,
    /// Whether its election timer is running.
    pub(super) has_timer: bool,
    /// The name of its role.
    pub(super) title: &'static str,
    /// The lines of the label that give the term. A line that is not needed is empty.
    pub(super) lines: [String; 2],
    /// A note about an unusual state, such as a lagging log.
    pub(super) remark: Option<Remark>,
}

/// One short line about a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Remark {
    /// The text of the line.
    pub(super) text: String,
    /// The tone, which determines the colour.
    pub(super) tone: Tone,
}

/// Whether a remark reports a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    /// The remark only informs.
    Plain,
    /// The remark reports a problem.
    Bad,
}

/// The cluster-wide facts that are needed to describe a single node.
#[derive(Debug)]
pub(super) struct Cluster<'a> {
    snapshot: &'a Snapshot,
    voters: usize,
    /// The last index of the leader's log, or 0 if there is no leader.
    leader_last_index: u64,
}

impl<'a> Cluster<'a> {
    /// Collects the facts from `snapshot`.
    pub(super) fn new(snapshot: &'a Snapshot) -> Self {
        let raft = |node: &'a NodeView| node.raft.as_ref();
        let leader = snapshot
            .nodes
            .iter()
            .find(|node| Some(node.id) == snapshot.leader);
        Self {
            snapshot,
            voters: snapshot.log.voters.len(),
            leader_last_index: leader.and_then(raft).map_or(0, |raft| raft.last_index),
        }
    }

    /// The number of voters.
    pub(super) fn voters(&self) -> usize {
        self.voters
    }

    /// Describes `node` with as much text as `density` allows.
    pub(super) fn figure(&self, node: &NodeView, density: Density) -> Figure {
        let has_remark = matches!(density, Density::Stacked | Density::Full);
        Figure {
            node: node.id,
            name: node.id.to_string(),
            kind: kind(node),
            term: node.raft.as_ref().map_or(0, |raft| raft.term),
            runs_raft: node.raft.is_some(),
            has_timer: is_timed(node),
            title: title(self.snapshot, node),
            lines: self.lines(node, density),
            remark: if has_remark { self.remark(node) } else { None },
        }
    }

    /// The lines with the term. At the narrow densities, they also include the role.
    fn lines(&self, node: &NodeView, density: Density) -> [String; 2] {
        let one_line = |line: String| [line, String::new()];
        let title = title(self.snapshot, node);
        match (density, &node.raft) {
            (Density::Stacked | Density::Full | Density::Brief, Some(raft)) => {
                one_line(format!("term {}", raft.term))
            }
            (Density::Stacked | Density::Full | Density::Brief | Density::Terse, None) => {
                one_line(NO_VOTE.to_owned())
            }
            (Density::Narrow | Density::Terse, Some(raft)) => [
                title.replace("Pre-candidate", "Pre-vote"),
                format!("term {}", raft.term),
            ],
            (Density::Narrow, None) => [title.to_owned(), NO_VOTE.to_owned()],
            (Density::Bare, Some(raft)) => one_line(format!("term {}", raft.term)),
            (Density::Bare, None) | (Density::Silent, _) => one_line(String::new()),
        }
    }

    /// The most important remark that applies to `node`, if any.
    fn remark(&self, node: &NodeView) -> Option<Remark> {
        let bad = |text: String| {
            Some(Remark {
                text,
                tone: Tone::Bad,
            })
        };
        let plain = |text: String| {
            Some(Remark {
                text,
                tone: Tone::Plain,
            })
        };
        let raft = node.raft.as_ref()?;
        // Only an injected bug or a faulty disk makes a node commit a conflicting entry. Raft never repairs that.
        let is_lost = |cell: &CellView| cell.conflicting && cell.safety == Safety::Committed;
        if raft.tail.iter().any(is_lost) {
            return bad("lost a committed entry".into());
        }
        // A follower discards its first conflicting entry and all later ones.
        let discarded = raft
            .tail
            .iter()
            .skip_while(|cell| !cell.conflicting)
            .count();
        if discarded > 0 {
            // The snapshot has only the tail of the log, so earlier entries may conflict too.
            let more = if discarded == raft.tail.len() {
                "+"
            } else {
                ""
            };
            let entries = if discarded == 1 { "entry" } else { "entries" };
            return bad(format!("{discarded}{more} {entries} will be overwritten"));
        }
        if node.process == ProcessState::Crashed {
            return plain(format!("log on disk up to {}", raft.stable_index));
        }
        if let Some(reach) = self.reach_without_quorum(node.id) {
            return bad(format!("reaches {reach} of {} voters", self.voters));
        }
        match (raft.role, raft.votes) {
            (Role::PreCandidate, Some(votes)) => {
                return plain(format!("pre-votes: {votes} of {}", self.voters));
            }
            (Role::Candidate, Some(votes)) => {
                return plain(format!("votes: {votes} of {}", self.voters));
            }
            _ => {}
        }
        let behind = self.leader_last_index.saturating_sub(raft.last_index);
        if behind >= MIN_NOTABLE_LAG {
            return plain(format!("{behind} entries behind"));
        }
        None
    }

    fn quorum(&self) -> usize {
        self.voters / 2 + 1
    }

    /// The number of voters on a node's side of a partition, if they are fewer than a quorum.
    fn reach_without_quorum(&self, node: NodeId) -> Option<usize> {
        let side = self
            .snapshot
            .sides
            .iter()
            .find(|side| side.contains(&node))?;
        (side.len() < self.quorum()).then_some(side.len())
    }
}

/// The shape of a node.
pub(super) fn kind(node: &NodeView) -> GlyphKind {
    match (node.process, node.raft.as_ref().map(|raft| raft.role)) {
        (ProcessState::Crashed, _) => GlyphKind::Crashed,
        (_, Some(Role::Leader)) => GlyphKind::Leader,
        (_, Some(Role::Follower)) => GlyphKind::Follower,
        (_, Some(Role::Candidate)) => GlyphKind::Candidate,
        (_, Some(Role::PreCandidate)) => GlyphKind::PreCandidate,
        (ProcessState::Starting { .. }, None) => GlyphKind::Starting,
        (ProcessState::Draining, None) => GlyphKind::Draining,
        (ProcessState::Running | ProcessState::Paused, None) => GlyphKind::Worker,
    }
}

/// The name of a node's role.
pub(super) fn title(snapshot: &Snapshot, node: &NodeView) -> &'static str {
    match kind(node) {
        GlyphKind::Leader => "Leader",
        GlyphKind::Candidate => "Candidate",
        GlyphKind::PreCandidate => "Pre-candidate",
        GlyphKind::Worker => "Worker",
        GlyphKind::Starting => "Starting",
        GlyphKind::Draining => "Draining",
        GlyphKind::Crashed => down_title(node),
        _ if snapshot.log.learners.contains(&node.id) => "Learner",
        _ => "Follower",
    }
}

/// The label of a node that is down, which tells a kill from a crash.
pub(super) const fn down_title(node: &NodeView) -> &'static str {
    if node.is_killed { "Killed" } else { "Crashed" }
}

/// Whether a node's election timer is running.
pub(super) fn is_timed(node: &NodeView) -> bool {
    node.process != ProcessState::Crashed
        && node
            .raft
            .as_ref()
            .is_some_and(|raft| raft.timer_permille.is_some())
}

/// Describes a node for screen readers.
pub(super) fn spoken(snapshot: &Snapshot, node: &NodeView) -> String {
    let place = node
        .region
        .as_ref()
        .map_or_default(|region| format!(", in {region}"));
    match &node.raft {
        Some(raft) => format!(
            "{}, {}, term {}, commit {}{place}",
            node.id,
            title(snapshot, node),
            raft.term,
            raft.commit_index
        ),
        None => format!("{}, {}, {NO_VOTE}{place}", node.id, title(snapshot, node)),
    }
}

/// A node's role and term, such as `Leader · term 3`.
pub(super) fn role_and_term(snapshot: &Snapshot, node: &NodeView) -> String {
    match &node.raft {
        Some(raft) => format!("{} · term {}", title(snapshot, node), raft.term),
        None => title(snapshot, node).to_owned(),
    }
}

/// A node's last, stable and commit indexes on one line.
pub(super) fn log_summary(node: &NodeView) -> String {
    match &node.raft {
        Some(raft) => format!(
            "last {} · on disk {} · commit {}",
            raft.last_index, raft.stable_index, raft.commit_index
        ),
        None => "serves requests, and has no vote and no log".to_owned(),
    }
}

/// The label for how durable a log entry is.
pub(super) const fn safety_label(safety: Safety) -> &'static str {
    match safety {
        Safety::Volatile => "in memory",
        Safety::Durable => "on disk",
        Safety::Committed => "committed",
    }
}

#[cfg(test)]
pub(super) mod tests {
    use quorate_raft::EntryKind;
    use quorate_sim::{Focus, Lab, RaftView, presets};

    use super::*;

    /// A real snapshot of five fresh nodes.
    pub(in crate::lab::stage) fn fresh() -> Snapshot {
        let scenario = presets::all().remove(0).scenario;
        Lab::new(scenario, None)
            .unwrap()
            .snapshot(&Focus::default())
    }

    fn raft(snapshot: &mut Snapshot, node: usize) -> &mut RaftView {
        snapshot.nodes[node].raft.as_mut().unwrap()
    }

    fn remark(snapshot: &Snapshot, node: usize) -> Option<String> {
        let figure = Cluster::new(snapshot).figure(&snapshot.nodes[node], Density::Full);
        figure.remark.map(|remark| remark.text)
    }

    #[test]
    fn a_crash_hides_the_role() {
        let mut snapshot = fresh();
        raft(&mut snapshot, 0).role = Role::Leader;
        assert_eq!(kind(&snapshot.nodes[0]), GlyphKind::Leader);
        snapshot.nodes[0].process = ProcessState::Crashed;
        assert_eq!(kind(&snapshot.nodes[0]), GlyphKind::Crashed);
        assert!(!is_timed(&snapshot.nodes[0]));
        assert!(
            remark(&snapshot, 0)
                .unwrap()
                .starts_with("log on disk up to")
        );
    }

    #[test]
    fn a_conflicting_entry_is_overwritten_only_if_it_is_not_committed() {
        let mut snapshot = fresh();
        for (safety, expected) in [
            (Safety::Durable, "2 entries will be overwritten"),
            (Safety::Committed, "lost a committed entry"),
        ] {
            let cell = |index| CellView {
                index,
                term: 1,
                kind: EntryKind::Command,
                safety,
                conflicting: index == 2,
            };
            raft(&mut snapshot, 0).tail = vec![cell(1), cell(2), cell(3)];
            assert_eq!(remark(&snapshot, 0).unwrap(), expected);
        }
    }

    #[test]
    fn candidates_count_votes_and_minorities_say_so() {
        let mut snapshot = fresh();
        raft(&mut snapshot, 1).role = Role::PreCandidate;
        raft(&mut snapshot, 1).votes = Some(2);
        assert_eq!(remark(&snapshot, 1).unwrap(), "pre-votes: 2 of 5");
        let side = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        snapshot.sides = vec![side(&[3, 4, 5]), side(&[1, 2])];
        assert_eq!(remark(&snapshot, 1).unwrap(), "reaches 2 of 5 voters");
        assert_eq!(remark(&snapshot, 2), None);
    }

    #[test]
    fn every_density_says_something() {
        let snapshot = fresh();
        let cluster = Cluster::new(&snapshot);
        for density in [
            Density::Full,
            Density::Brief,
            Density::Narrow,
            Density::Terse,
            Density::Bare,
        ] {
            let figure = cluster.figure(&snapshot.nodes[0], density);
            assert!(!figure.lines[0].is_empty(), "{density:?}");
        }
    }

    #[test]
    fn load_does_not_displace_the_term() {
        let mut snapshot = fresh();
        snapshot.nodes[0].cpu_permille = 420;
        let figure = Cluster::new(&snapshot).figure(&snapshot.nodes[0], Density::Brief);
        assert_eq!(figure.lines[0], "term 0");
    }

    #[test]
    fn a_node_is_read_out_with_role_term_and_commit() {
        let mut snapshot = fresh();
        raft(&mut snapshot, 3).term = 5;
        raft(&mut snapshot, 3).commit_index = 51;
        assert_eq!(
            spoken(&snapshot, &snapshot.nodes[3]),
            "n4, Follower, term 5, commit 51"
        );
    }
}
