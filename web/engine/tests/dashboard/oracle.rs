//! Checks the views of a visit against a second simulation, which is opened from the visit's link.
//!
//! It shares no code with the dashboard. It reads the texts as a visitor does, and takes the truth from snapshots.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Dot;
use quorate_engine::dashboard::protocol::{Address, Condition, Rank, View};
use quorate_raft::Role;
use quorate_sim::watch::Cluster;
use quorate_sim::{Focus, Lab, NodeView, ProcessState, ReplicaView, Scenario, Snapshot};

use crate::visit::{headline, summary};

/// The characters that fit into a tile's first and second line, at a width of 360 pixels.
const TILE_WIDTHS: [usize; 2] = [48, 60];
/// A tombstone that waits for no absent node goes within this time.
const PRUNING_TIME: Micros = Micros::from_secs(12);

pub(crate) fn check(address: &Address, views: &[View]) {
    let mut lab = open(address);
    let mut pruning_since = None;
    let mut awaited: Vec<NodeId> = Vec::new();
    let mut course = (0, 0);
    // The number of actions at the time of the latest promise that no node is removed.
    let mut promised_at = None;
    for (number, view) in views.iter().enumerate() {
        lab.advance(view.at, u64::MAX);
        assert!(!lab.world().is_violated(), "{:?}", lab.world().verdict());
        let replicas = Cluster(lab.world()).replicas();
        let members = replicas.filter(|(_, it)| it.store().retired().is_none());
        let truth = Truth(lab.snapshot(&Focus::default()), members.count());
        // A snapshot lists only the newest tombstone of each absent element.
        let removals: Vec<Dot> = Cluster(lab.world())
            .replicas()
            .flat_map(|(_, it)| it.store().tombstones().map(|record| record.dot))
            .collect();
        let require = |holds: bool, what: &str| {
            let before = &views[number.saturating_sub(1)];
            assert!(holds, "{what}\n{}\n{}", summary(before), summary(view));
        };
        require(truth.has_nodes_of(view), "wrong nodes");
        require(
            truth.supports_headline(&headline(&view.sentence)),
            "false headline",
        );
        require(truth.supports_detail(view), "false second line");
        require(matches_ring(view), "the ring contradicts the headline");
        require(truth.supports_merges(view), "false merges");
        require(truth.supports_elections(view), "false elections");
        require(truth.supports_scaling(view), "false scaling");
        require(
            truth.supports_tombstones(view, &removals),
            "the tombstone waits for the wrong node",
        );
        let tiles = [
            &view.merges.text,
            &view.tombstones.text,
            &view.elections.text,
            &view.scaling.text,
        ];
        require(
            tiles.iter().all(|it| it.len() <= TILE_WIDTHS[0]),
            "too long",
        );
        require(view.scaling.reason.len() <= TILE_WIDTHS[1], "too long");
        require(view.tombstones.freed.len() <= TILE_WIDTHS[1], "too long");

        // What the tile Tombstones says is a prediction, which holds until somebody acts or a node stops.
        let done = lab
            .scenario()
            .actions
            .iter()
            .filter(|it| it.at <= view.at)
            .count();
        let draining = truth.count(|id| truth.is(id, ProcessState::Draining));
        if view.sentence.detail.starts_with("No node is removed") {
            promised_at = Some(done);
        }
        require(promised_at != Some(done) || draining == 0, "a node drains");
        if std::mem::replace(&mut course, (done, view.nodes.len())) != course {
            (pruning_since, awaited) = (None, Vec::new());
        }
        let text = &view.tombstones.text;
        let has_tombstone = truth.0.nodes.iter().any(|it| it.tombstones > 0);
        let is_counted = !text.starts_with("No tombstones");
        require(
            has_tombstone || !is_counted,
            "it counts a tombstone that no node has",
        );
        require(
            !has_tombstone || text != "No tombstones",
            "it misses a tombstone",
        );
        require(
            is_counted || !awaited.iter().any(|it| truth.is_away(*it)),
            "it did not wait",
        );
        awaited = if is_counted {
            nodes_in(text)
        } else {
            Vec::new()
        };
        let is_pruning = is_counted && !text.contains("wait");
        pruning_since = is_pruning.then(|| pruning_since.unwrap_or(view.at));
        require(
            pruning_since.is_none_or(|it| view.at.since(it) < PRUNING_TIME),
            "it is not pruned",
        );
    }
}

/// Whether the nodes draw what the headline says of them.
fn matches_ring(view: &View) -> bool {
    let text = headline(&view.sentence);
    let mut items = view.nodes.iter().flat_map(|node| &node.items);
    if text.ends_with("is pruned.") {
        return !items.any(|(item, _)| item.is_tombstone && text.contains(item.element.name()));
    }
    // Nobody can empty the set in the tour.
    let has_no_empty_worker =
        (view.nodes.iter()).all(|node| node.rank != Rank::Worker || !node.items.is_empty());
    view.is_taken_over || !text.contains("merged the set") || has_no_empty_worker
}

fn open(address: &Address) -> Lab {
    let scenario = Scenario::from_fragment(&address.scenario).expect("the link is valid");
    Lab::within(scenario, None, 0).expect("it needs no file")
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split([' ', ',', '.', ':', '(', ')'])
}

fn nodes_in(text: &str) -> Vec<NodeId> {
    let id = |word: &str| word.strip_prefix('n')?.parse().ok().map(NodeId);
    words(text).filter_map(id).collect()
}

fn numbers_in(text: &str) -> Vec<usize> {
    words(text).filter_map(|it| it.parse().ok()).collect()
}

/// Whether a text that has no check of its own needs none. A new sentence with a count must get one.
fn has_no_count(text: &str) -> bool {
    numbers_in(text).is_empty() && !text.to_lowercase().contains("every node")
}

/// The snapshot, and the number of running replicas that are members of the set.
struct Truth(Snapshot, usize);

impl Truth {
    fn node(&self, id: NodeId) -> Option<&NodeView> {
        self.0.nodes.iter().find(|it| it.id == id)
    }

    fn is(&self, id: NodeId, process: ProcessState) -> bool {
        self.node(id).is_some_and(|it| it.process == process)
    }

    fn is_up(&self, id: NodeId) -> bool {
        self.is(id, ProcessState::Running) || self.is(id, ProcessState::Draining)
    }

    fn is_booting(&self, id: NodeId) -> bool {
        self.node(id)
            .is_some_and(|it| matches!(it.process, ProcessState::Starting { .. }))
    }

    fn count(&self, condition: impl Fn(NodeId) -> bool) -> usize {
        self.0.nodes.iter().filter(|it| condition(it.id)).count()
    }

    fn talk(&self, a: NodeId, b: NodeId) -> bool {
        let ends = (a.min(b), a.max(b));
        a != b && self.0.links.iter().all(|it| (it.a, it.b) != ends)
    }

    fn is_alone(&self, id: NodeId) -> bool {
        self.count(|other| self.talk(id, other)) == 0
    }

    fn is_away(&self, id: NodeId) -> bool {
        self.is(id, ProcessState::Crashed) || self.node(id).is_some() && self.is_alone(id)
    }

    fn has_running_peer(&self, id: NodeId) -> bool {
        self.is_up(id) && self.count(|other| self.is_up(other) && self.talk(id, other)) > 0
    }

    fn has_quorum(&self) -> bool {
        let is_running_voter = |id: NodeId| id.0 <= 5 && self.is_up(id);
        let peers = |id| self.count(|other| is_running_voter(other) && self.talk(id, other));
        self.count(|id| is_running_voter(id) && peers(id) >= 2) > 0
    }

    fn raft(&self, id: NodeId) -> Option<(Role, usize)> {
        let raft = self.node(id).filter(|_| self.is_up(id))?.raft.as_ref()?;
        Some((raft.role, usize::try_from(raft.term).ok()?))
    }

    fn elements(&self, id: NodeId) -> Vec<&str> {
        let replica = self.0.sets.replicas.iter().filter(|it| it.node == id);
        replica
            .flat_map(|it| &it.elements)
            .map(|it| it.name.as_str())
            .collect()
    }

    fn has_nodes_of(&self, view: &View) -> bool {
        let ids = view.nodes.iter().map(|it| it.id);
        ids.eq(self.0.nodes.iter().map(|it| it.id))
            && (5..=8).contains(&view.nodes.len())
            && view.nodes.iter().all(|node| {
                let live = node.items.iter().filter(|it| !it.0.is_tombstone);
                let mut elements: Vec<_> = live.map(|it| it.0.element.name()).collect();
                elements.sort_unstable();
                let is_cut_off =
                    matches!(node.condition, Condition::CutOff | Condition::CutOffServing);
                elements == self.elements(node.id)
                    && (node.condition == Condition::Crashed)
                        == self.is(node.id, ProcessState::Crashed)
                    && (node.rank == Rank::Leader)
                        == matches!(self.raft(node.id), Some((Role::Leader, _)))
                    && (!is_cut_off || self.is_alone(node.id))
            })
    }

    fn supports_headline(&self, text: &str) -> bool {
        let nodes = nodes_in(text);
        let all = |condition: &dyn Fn(NodeId) -> bool| nodes.iter().all(|it| condition(*it));
        match text {
            _ if text.contains("is cut off") => all(&|it| self.is_alone(it)),
            _ if text.contains("crashes") => all(&|it| self.is(it, ProcessState::Crashed)),
            _ if text.contains("restarts") => all(&|it| self.is_up(it)),
            _ if text.contains("wins the election") => self.0.leader == nodes.first().copied(),
            _ if text.contains("for election") => {
                all(&|it| self.raft(it).is_some_and(|it| it.0 != Role::Follower))
            }
            _ if text.contains("quorum is lost") => !self.has_quorum(),
            _ if text.contains("drains") => all(&|it| self.is(it, ProcessState::Draining)),
            _ if text.contains("boots again") => all(&|it| self.is_booting(it)),
            _ if text.contains("has stopped") => all(&|it| self.node(it).is_none()),
            _ if text.contains("survives") => {
                let element = words(text).next().unwrap_or_default();
                self.count(|it| self.elements(it).contains(&element)) > 0
            }
            _ if text.contains("replicate one set") => {
                let has_booted = |it| self.is_up(it) || self.is(it, ProcessState::Crashed);
                numbers_in(text) == [self.count(has_booted)]
            }
            _ if text.contains("booted") || text.contains("merged the set") => {
                numbers_in(text)[0] <= self.count(|it| it.0 > 5 && self.is_up(it))
            }
            _ if text.contains(" orders ") => self.0.scaling.decisions.iter().any(|it| {
                let added = it.decision.target.saturating_sub(it.decision.current);
                nodes == [it.by] && numbers_in(text) == [added as usize]
            }),
            _ => has_no_count(text),
        }
    }

    fn supports_detail(&self, view: &View) -> bool {
        let text = view.sentence.detail.as_str();
        let (named, numbers) = (nodes_in(text), numbers_in(text));
        let it = nodes_in(&headline(&view.sentence))
            .first()
            .copied()
            .unwrap_or(NodeId(0));
        let serving = self.count(|it| self.is(it, ProcessState::Running));
        match text {
            _ if text.contains("cut off") => self.is_alone(it),
            _ if text.contains("CPU, the leader") => {
                self.has_quorum() && self.0.leader.is_some_and(|it| !self.is_alone(it))
            }
            _ if text.contains("needs the machine") => self.has_draining_node(),
            _ if text.starts_with("Every other node is away") => !self.has_running_peer(it),
            _ if text.starts_with("Every ") => self.has_reached_all_but(view, &named),
            _ if text.contains("until every node") => self.count(|it| self.is_up(it)) == self.1,
            _ if text.starts_with("It stops once") => named.iter().all(|it| self.is_away(*it)),
            _ if text.starts_with("Any node") && serving != self.0.nodes.len() => false,
            _ if text.contains("3 of 5") => self.0.log.voters.len() == 5,
            _ if text.contains("straight to its peers") || text.contains("Both sides merge") => {
                self.has_running_peer(it)
            }
            _ if text.contains("still serves") => self.is(it, ProcessState::Running),
            _ if text.contains("set still merges") => {
                self.count(|it| self.has_running_peer(it)) > 1
            }
            _ if text.contains("not report") || text.contains("confirmed it") => {
                named.iter().all(|it| self.is_away(*it))
            }
            _ if text.contains("yielded to") => {
                let rival = self.raft(named[named.len() - 1]);
                rival.is_some_and(|(role, _)| role != Role::Follower)
            }
            _ if text.contains("It leads term") => {
                self.raft(it) == Some((Role::Leader, numbers[0]))
            }
            _ if text.contains("The Raft leader") => self.0.leader == Some(named[0]),
            _ if text.contains("fleet is at its") => self.0.nodes.len() == numbers[0],
            _ if text.contains("requests a second") => {
                numbers[0] == serving
                    && numbers[1] == (serving * 100).min(numbers[numbers.len() - 1])
            }
            _ if text.contains("their queues") => self.0.nodes.iter().any(|it| it.queue > 0),
            _ => has_no_count(text),
        }
    }

    /// Whether only the `excepted` nodes still show an add of the sentence's element, although another node has seen
    /// it and keeps neither it nor a tombstone.
    fn has_reached_all_but(&self, view: &View, excepted: &[NodeId]) -> bool {
        let (element, _) = view.sentence.rest.as_ref().expect("it names an element");
        let replicas = &self.0.sets.replicas;
        let adds = |replica: &ReplicaView| -> Vec<Dot> {
            let held = replica
                .elements
                .iter()
                .filter(|it| it.name == element.name());
            held.flat_map(|it| it.dots.clone()).collect()
        };
        let is_pruned = |add: &Dot| {
            replicas.iter().any(|it| {
                let has_tombstone = it.tombstones.iter().any(|it| it.name == element.name());
                it.context.contains(*add) && !adds(it).contains(add) && !has_tombstone
            })
        };
        let mut stale = replicas.iter().filter(|it| adds(it).iter().any(is_pruned));
        stale.all(|it| excepted.contains(&it.node)) && excepted.iter().all(|it| it.0 > 5)
    }

    /// Whether a worker drains. One that is cut off has not heard that it should.
    fn has_draining_node(&self) -> bool {
        self.count(|it| self.is(it, ProcessState::Draining) || it.0 > 5 && self.is_alone(it)) > 0
    }

    /// Whether each node that a tombstone is said to wait for is away, or has not seen a removal.
    fn supports_tombstones(&self, view: &View, removals: &[Dot]) -> bool {
        let (text, replicas) = (&view.tombstones.text, &self.0.sets.replicas);
        let named = nodes_in(text);
        let mut of_named = replicas.iter().filter(|it| named.contains(&it.node));
        if text.ends_with("to reconnect") {
            return of_named.all(|it| {
                self.is_alone(it.node) && self.node(it.node).is_some_and(|it| it.tombstones > 0)
            });
        }
        let is_unaware = |it: &ReplicaView| {
            removals
                .iter()
                .any(|removal| !it.context.contains(*removal))
        };
        !text.ends_with("to confirm") || of_named.all(|it| self.is_away(it.node) || is_unaware(it))
    }

    fn supports_merges(&self, view: &View) -> bool {
        let replicas = &self.0.sets.replicas;
        let mut versions: Vec<_> = replicas.iter().map(|it| self.elements(it.node)).collect();
        versions.sort_unstable();
        versions.dedup();
        let numbers = numbers_in(&view.merges.text);
        if view.merges.text.contains("a leader admits it") {
            return self.0.leader.is_none_or(|it| self.is_alone(it));
        }
        numbers[0] == replicas.len() && numbers.get(1).copied().unwrap_or(1) == versions.len()
    }

    fn supports_elections(&self, view: &View) -> bool {
        let text = &view.elections.text;
        let (named, numbers) = (nodes_in(text), numbers_in(text));
        let ticks = view.elections.chips.iter().filter(|it| it.1).count();
        if let Some(leader) = self.0.leader {
            return named == [leader]
                && self.raft(leader) == Some((Role::Leader, numbers[0]))
                && numbers[1] == ticks
                && ticks >= 3;
        }
        // The last node is alone once all others are cut off. The ring shows it as connected, so its ballot counts.
        let is_last = |id: NodeId| {
            let mut shown = view.nodes.iter().filter(|node| {
                !matches!(node.condition, Condition::CutOff | Condition::CutOffServing)
            });
            shown.next().is_some_and(|node| node.id == id) && shown.next().is_none()
        };
        let nodes = self.0.nodes.iter();
        let connected = nodes.filter(|it| !self.is_away(it.id) || is_last(it.id));
        let (candidates, votes): (Vec<_>, Vec<_>) = connected
            .filter_map(|node| Some((node.id, node.raft.as_ref()?.votes? as usize)))
            .unzip();
        let most = votes.iter().copied().max().unwrap_or(0);
        let is_counted = match candidates.len() {
            0 => text.starts_with("No leader") && named.is_empty(),
            1 | 2 => named == candidates && numbers.starts_with(&votes),
            many => numbers.starts_with(&[many, most]),
        };
        is_counted && (most..=votes.iter().sum()).contains(&ticks)
    }

    fn supports_scaling(&self, view: &View) -> bool {
        let (text, decisions) = (&view.scaling.text, &self.0.scaling.decisions);
        let numbers = numbers_in(text);
        let was_decided = |sizes: &[usize]| {
            let mut all = decisions.iter().map(|it| &it.decision);
            all.any(|it| [it.current, it.target].map(|size| size as usize) == sizes)
        };
        let reason = &view.scaling.reason;
        // An order that does not go ahead must have a reason, and only a full fleet lacks a machine.
        if text.contains("free machine") {
            return self.0.nodes.len() == 8 && nodes_in(reason).iter().all(|it| self.is_up(*it));
        } else if text.starts_with("The order") {
            return was_decided(&numbers) && !reason.is_empty();
        } else if reason.contains("had to wait") {
            return false;
        }
        let is_by_leader = nodes_in(text).first().copied() == self.0.leader;
        is_by_leader
            && match text {
                _ if text.contains("ordered") => was_decided(&numbers[1..3]),
                _ if text.contains("kept") => {
                    let last = decisions.iter().rfind(|it| Some(it.by) == self.0.leader);
                    last.is_some_and(|it| it.decision.chain.fleet.size() as usize == numbers[0])
                }
                _ => true,
            }
    }
}
