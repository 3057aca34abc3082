//! The faults within the fault model that the fuzzer injects, and the actions that make up each.
//!
//! To add a fault, add a variant, an entry in [`Fault::ALL`] and an arm in [`Fault::inject`].

use quorate_base::{Micros, NodeId, Random};

use crate::scenario::action::{Action, DiskChange, LinkChange, TimedAction};

/// A kind of fault or stressful workload that a random scenario can contain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fault {
    /// A node crashes and restarts. Half of all crashes then become kills.
    Crash,
    /// Several nodes crash at once and restart one after the other.
    Outage,
    /// A node crashes again and again, faster than it can catch up.
    CrashLoop,
    /// A node is cut from all others for a while.
    Isolation,
    /// The network splits the nodes into two groups for a while.
    Partition,
    /// Some links are cut for a while.
    Cut,
    /// Messages get through one way only, for a while.
    OneWay,
    /// Two groups reach each other only through one node, for a while.
    Bridge,
    /// Some links lose many messages for a while.
    Loss,
    /// Some links are slow for a while, one way.
    SlowLink,
    /// A process is paused for a while.
    Pause,
    /// A disk is slow for a while.
    SlowDisk,
    /// A clock runs fast or slow, within the configured drift bound.
    Drift,
    /// A node starts an unnecessary election.
    Campaign,
    /// Two nodes stand for election at once, while a third crashes and is back within moments.
    Duel,
    /// Users write the same few keys through several nodes at once.
    Writes,
    /// Users add and remove the same few elements at several replicas at once.
    SetChanges,
    /// Replicas prune at any time.
    Pruning,
    /// A leader transfers leadership to an arbitrary voter.
    Transfer,
}

/// The state for drawing a scenario's faults: the random generator, the limits, and the actions so far.
#[derive(Debug)]
pub(super) struct Draw<'a> {
    pub(super) random: &'a mut Random,
    /// Nodes `1..=voters` vote.
    pub(super) voters: u64,
    /// Nodes `1..=nodes` may exist.
    pub(super) nodes: u64,
    /// The maximum clock drift, in parts per million.
    pub(super) drift_bound: u32,
    /// No fault begins or ends after this.
    pub(super) until: Micros,
    pub(super) actions: Vec<TimedAction>,
}

impl Fault {
    /// Every kind of fault within the fault model.
    pub(crate) const ALL: [Self; 19] = [
        Self::Crash,
        Self::Outage,
        Self::CrashLoop,
        Self::Isolation,
        Self::Partition,
        Self::Cut,
        Self::OneWay,
        Self::Bridge,
        Self::Loss,
        Self::SlowLink,
        Self::Pause,
        Self::SlowDisk,
        Self::Drift,
        Self::Campaign,
        Self::Duel,
        Self::Writes,
        Self::SetChanges,
        Self::Pruning,
        Self::Transfer,
    ];

    /// Draws one occurrence of this fault that begins at `at`, and adds its actions to `draw`.
    pub(super) fn inject(self, draw: &mut Draw<'_>, at: Micros) {
        let end = draw.later(at, 10_000);
        match self {
            Self::Crash => {
                let node = draw.node();
                draw.push(at, Action::Crash { node });
                draw.push(end, Action::Restart { node });
            }
            Self::Outage => {
                for node in draw.some_voters() {
                    let up = draw.later(at, 10_000);
                    draw.push(at, Action::Crash { node });
                    draw.push(up, Action::Restart { node });
                }
            }
            Self::CrashLoop => {
                let (node, mut from) = (draw.voter(), at);
                for _ in 0..4 {
                    let up = draw.later(from, 300);
                    draw.push(from, Action::Crash { node });
                    draw.push(up, Action::Restart { node });
                    from = draw.later(up, 700);
                }
            }
            Self::Pause => {
                let node = draw.voter();
                draw.push(at, Action::Pause { node });
                draw.push(end, Action::Resume { node });
            }
            Self::SlowDisk => {
                let node = draw.voter();
                let change = DiskChange {
                    sync_min: Some(Micros::from_millis(20)),
                    sync_max: Some(Micros::from_millis(200)),
                    ..DiskChange::of(node)
                };
                draw.push(at, Action::Disk(change));
                draw.push(end, Action::MendDisk { node });
            }
            Self::Drift => {
                let (node, bound) = (draw.voter(), draw.drift_bound);
                // Uniform in `-bound..=bound`.
                let shifted = i32::try_from(draw.number(0, 2 * bound)).unwrap_or(0);
                let ppm = shifted - i32::try_from(bound).unwrap_or(0);
                draw.push(at, Action::Drift { node, ppm });
            }
            Self::Campaign => {
                let node = draw.voter();
                draw.push(at, Action::Campaign { node });
            }
            Self::Transfer => {
                let node = draw.voter();
                draw.push(at, Action::Transfer { node });
            }
            Self::Duel => {
                for _ in 0..2 {
                    let (node, at) = (draw.voter(), draw.later(at, 40));
                    draw.push(at, Action::Campaign { node });
                }
                for _ in 0..draw.number(1, 2) {
                    let (node, down) = (draw.voter(), draw.later(at, 100));
                    let up = draw.later(down, 20);
                    draw.push(down, Action::Crash { node });
                    draw.push(up, Action::Restart { node });
                }
            }
            Self::Writes | Self::SetChanges | Self::Pruning => self.inject_operations(draw, at),
            _ => self.inject_network_fault(draw, at, end),
        }
    }

    /// Adds the actions of a network fault that lasts from `at` to `end`.
    fn inject_network_fault(self, draw: &mut Draw<'_>, at: Micros, end: Micros) {
        match self {
            Self::Isolation => {
                let node = draw.voter();
                draw.push(at, Action::Isolate { node });
                draw.push(end, Action::Heal);
            }
            Self::Partition => {
                let groups = draw.two_groups();
                draw.push(at, Action::Partition { groups });
                draw.push(end, Action::Heal);
            }
            Self::Cut => {
                for (a, b) in draw.links() {
                    draw.push(at, Action::Cut { a, b });
                    draw.push(end, Action::Mend { a, b });
                }
            }
            Self::OneWay => {
                let (from, to) = draw.split_voters();
                draw.push(at, Action::CutOneWay { from, to });
                draw.push(end, Action::Heal);
            }
            Self::Bridge => {
                let mut groups = draw.two_groups();
                let bridge = draw.voter();
                for group in groups.iter_mut().filter(|group| !group.contains(&bridge)) {
                    group.push(bridge);
                }
                draw.push(at, Action::Partition { groups });
                draw.push(end, Action::Heal);
            }
            Self::SlowLink => {
                for (from, to) in draw.links() {
                    let change = LinkChange {
                        latency_min: Some(Micros::from_millis(100)),
                        latency_max: Some(Micros::from_millis(400)),
                        ..LinkChange::between(from, to)
                    };
                    draw.push(at, Action::Link(change));
                    draw.push(end, Action::Mend { a: from, b: to });
                }
            }
            Self::Loss => {
                let permille = draw.number(200, 900);
                for (a, b) in draw.links() {
                    draw.push(at, Action::Lossy { a, b, permille });
                    draw.push(end, Action::Mend { a, b });
                }
            }
            _ => {}
        }
    }

    /// Adds a burst of one to six user operations shortly after `at`.
    fn inject_operations(self, draw: &mut Draw<'_>, at: Micros) {
        for _ in 0..draw.number(1, 6) {
            let at = draw.later(at, 300);
            // Drawn even if the action needs no element. Skipping the draw would change the scenario of a seed.
            let element = format!("e{}", draw.number(0, 2));
            let action = match self {
                Self::Writes => Action::Put {
                    node: draw.voter(),
                    key: draw.number(0, 2),
                    value: draw.random.below(1_000),
                },
                Self::Pruning => Action::Prune { node: draw.node() },
                _ if draw.random.chance(500) => Action::Add {
                    node: draw.node(),
                    element,
                },
                _ => Action::Remove {
                    node: draw.node(),
                    element,
                },
            };
            draw.push(at, action);
        }
    }
}

impl Draw<'_> {
    /// Draws a number in `low..=high`.
    pub(super) fn number(&mut self, low: u32, high: u32) -> u32 {
        let span = u64::from(high - low) + 1;
        low + u32::try_from(self.random.below(span)).expect("below a number of 32 bits")
    }

    /// Draws a time up to `millis` milliseconds after `at`, favoring short delays. It is never after `self.until`.
    pub(super) fn later(&mut self, at: Micros, millis: u64) -> Micros {
        let longest = [millis / 20, millis / 4, millis][self.random.index(3)];
        let after = Micros::from_millis(1 + self.random.below(longest.max(1)));
        (at + after).min(self.until)
    }

    pub(super) fn push(&mut self, at: Micros, action: Action) {
        self.actions.push(TimedAction::new(at, action));
    }

    /// Draws a node, usually a voter.
    pub(super) fn node(&mut self) -> NodeId {
        // A worker may not be running, in which case the action would be wasted.
        if self.random.chance(850) {
            self.voter()
        } else {
            NodeId(1 + self.random.below(self.nodes))
        }
    }

    pub(super) fn voter(&mut self) -> NodeId {
        NodeId(1 + self.random.below(self.voters))
    }

    /// Draws a subset of the voters, which may be empty or contain them all.
    pub(super) fn some_voters(&mut self) -> Vec<NodeId> {
        let permille = self.number(200, 1_000);
        let voters = (1..=self.voters).map(NodeId);
        voters.filter(|_| self.random.chance(permille)).collect()
    }

    /// Splits the voters into a random subset and the rest.
    fn split_voters(&mut self) -> (Vec<NodeId>, Vec<NodeId>) {
        let some = self.some_voters();
        let others = (1..=self.voters)
            .map(NodeId)
            .filter(|node| !some.contains(node))
            .collect();
        (some, others)
    }

    /// Assigns every node to one of two groups at random.
    fn two_groups(&mut self) -> Vec<Vec<NodeId>> {
        let (mut first, mut second) = (Vec::new(), Vec::new());
        for node in (1..=self.nodes).map(NodeId) {
            let side = if self.random.chance(500) {
                &mut first
            } else {
                &mut second
            };
            side.push(node);
        }
        vec![first, second]
    }

    /// Draws up to four distinct links between voters.
    fn links(&mut self) -> Vec<(NodeId, NodeId)> {
        let mut links: Vec<(NodeId, NodeId)> = Vec::new();
        for _ in 0..self.number(1, 4) {
            let (a, b) = (self.voter(), self.voter());
            if a < b && !links.contains(&(a, b)) {
                links.push((a, b));
            }
        }
        links
    }
}
