//! Selects one tombstone, and writes the headline and the card that explain its state.

use quorate_base::NodeId;
use quorate_sim::{ReplicaView, Snapshot};

use crate::lab::protocol::tombstones::{Featured, Life, NodeRow, Reason, Report};
use crate::lab::tombstone::{Stage, Status, WHY_SAFE};
use crate::shared::format;

/// The most nodes that the card lists.
const MOST_ROWS: usize = 5;

/// The headline and the card of the oldest tombstone that waits for a node, or else of the newest one.
pub(crate) fn featured(report: &Report, snapshot: &Snapshot) -> Option<(String, Featured)> {
    let mut all = report.lives.iter().map(|life| Tombstone {
        report,
        snapshot,
        life,
        status: Status::of(snapshot, &report.lives, life.dot),
    });
    // The report lists the newest tombstone first.
    let tombstone = all
        .clone()
        .rfind(Tombstone::is_waiting)
        .or_else(|| all.next())?;
    let element = &tombstone.life.element;
    let is_resurrected = report
        .resurrected
        .iter()
        .any(|(_, elements)| elements.contains(element));
    if is_resurrected {
        let replicas = snapshot.sets.replicas.iter().map(|replica| replica.node);
        let holders: Vec<_> = replicas
            .filter(|node| tombstone.has_element(*node))
            .collect();
        let in_quorate = if holders.is_empty() {
            "Quorate had already seen its add, so it stays deleted".into()
        } else {
            format!("In Quorate's set, it is on {}", format::names(&holders))
        };
        let headline = format!("“{element}” is back in the classic OR-Set.\n{in_quorate}.");
        return Some((headline, tombstone.card()));
    }
    let (what, why) = tombstone.headline();
    let headline = format!("The tombstone of “{element}” {what}.\n{why}.");
    Some((headline, tombstone.card()))
}

/// A tombstone, with the state of the run that is needed to explain it.
struct Tombstone<'a> {
    report: &'a Report,
    snapshot: &'a Snapshot,
    life: &'a Life,
    status: Status,
}

impl Tombstone<'_> {
    /// Whether the tombstone is still stored because some node has not confirmed it.
    fn is_waiting(&self) -> bool {
        self.life.pruned.is_none()
            && self.status.stage != Stage::Safe
            && !self.life.holders.is_empty()
            && !self.status.waiting_for.is_empty()
    }

    fn replica(&self, node: NodeId) -> Option<&ReplicaView> {
        let mut replicas = self.snapshot.sets.replicas.iter();
        replicas.find(|replica| replica.node == node)
    }

    /// Whether a running node's set has the element that was removed.
    fn has_element(&self, node: NodeId) -> bool {
        let mut elements = self
            .replica(node)
            .into_iter()
            .flat_map(|replica| &replica.elements);
        elements.any(|held| held.name == self.life.element)
    }

    /// Whether a partition separates a node from all that have seen the removal.
    fn is_cut_off(&self, node: NodeId) -> bool {
        let mut cut_links = self
            .snapshot
            .links
            .iter()
            .filter(|link| link.state.is_cut() && (link.a == node || link.b == node));
        // The links and `have` are both sorted by node, so one pass over the links is enough.
        let is_severed =
            |other: &NodeId| cut_links.any(|link| link.a == *other || link.b == *other);
        !self.status.have.is_empty() && self.status.have.iter().all(is_severed)
    }

    /// Whether the next pruning may drop the tombstone early, because it is too old or some node has too many.
    fn is_over_a_limit(&self) -> bool {
        let sets = &self.snapshot.sets;
        self.snapshot.now.since(self.life.created) >= sets.stability_threshold
            || self.report.most_tombstones > sets.max_tombstones
    }

    /// The tombstone's state and the reason for it, both without a full stop.
    fn headline(&self) -> (&'static str, String) {
        let sets = &self.snapshot.sets;
        match self.life.pruned.map(|pruned| pruned.reason) {
            Some(_) if !self.life.holders.is_empty() => {
                let why = format!("It is still on {}", format::names(&self.life.holders));
                ("is partly pruned", why)
            }
            Some(Reason::Stable) => ("was pruned", self.confirmation()),
            Some(Reason::Age) => {
                let limit = format::setting(sets.stability_threshold);
                let why = format!("It reached the age limit, {limit}, before all had confirmed it");
                ("was pruned early", why)
            }
            Some(Reason::Count) => {
                let limit = format::thousands(sets.max_tombstones as u64);
                let why = format!("A node keeps at most {limit} tombstones");
                ("was pruned early", why)
            }
            Some(Reason::Forced) if self.status.waiting_for.is_empty() => (
                "was pruned early",
                "You pruned it before all nodes had confirmed it".into(),
            ),
            Some(Reason::Forced) => ("was pruned early", self.obstacle()),
            None if self.status.stage == Stage::Safe => {
                ("is no longer needed", self.confirmation())
            }
            None if self.life.holders.is_empty() => {
                let why = "Every node that had it is down or has dropped it";
                ("is on no running node", why.into())
            }
            None if self.status.waiting_for.is_empty() => {
                let why = "It is kept until all of them have confirmed that";
                ("has reached every node", why.into())
            }
            None if self.is_over_a_limit() => ("may be pruned early", self.obstacle()),
            None => ("is kept for now", self.obstacle()),
        }
    }

    /// Says who has confirmed a tombstone that waits for nobody. A replica that leaves, joins or is fenced need not.
    fn confirmation(&self) -> String {
        let waiting = self.status.waiting_for.iter().copied();
        let (unaware, down): (Vec<_>, Vec<_>) =
            waiting.partition(|node| self.replica(*node).is_some());
        let nodes = if down.is_empty() {
            "node"
        } else {
            "running node"
        };
        match unaware[..] {
            [] => format!("Every {nodes} has confirmed the removal"),
            _ => format!(
                "Every {nodes} but {} has confirmed it",
                format::names(&unaware)
            ),
        }
    }

    /// Names the nodes that have not confirmed the removal, and says why.
    fn obstacle(&self) -> String {
        let waiting = self.status.waiting_for.iter().copied();
        let (unaware, down): (Vec<_>, Vec<_>) =
            waiting.partition(|node| self.replica(*node).is_some());
        let is_cut_off = unaware.iter().all(|node| self.is_cut_off(*node));
        let nodes = if unaware.is_empty() { &down } else { &unaware };
        let (is, has) = match nodes.len() {
            1 => ("is", "has"),
            _ => ("are", "have"),
        };
        let names = format::names(nodes);
        if unaware.is_empty() {
            format!("It waits for every node to confirm it, and {names} {is} down")
        } else if is_cut_off {
            format!("{names} {is} cut off and {has} not seen the removal")
        } else {
            format!("{names} {has} not seen the removal yet")
        }
    }

    /// The card, which lists the nodes that the tombstone waits for in preference to the others.
    fn card(&self) -> Featured {
        let (waiting, have) = (&self.status.waiting_for, &self.status.have);
        let listed = waiting.iter().chain(have).take(MOST_ROWS);
        let mut nodes: Vec<_> = listed.map(|node| self.row(*node)).collect();
        nodes.sort_unstable_by_key(|row| row.node);
        let why = if self.is_waiting() {
            let answer = format!(
                "The tombstone tells {} that {} was removed. Without it, catching up takes a copy of the whole set.",
                format::names(waiting),
                self.life.element
            );
            ("Why keep it?".into(), answer)
        } else {
            ("Why is pruning safe?".into(), WHY_SAFE.into())
        };
        Featured {
            life: self.life.clone(),
            omitted: waiting.len() + have.len() - nodes.len(),
            nodes,
            why,
        }
    }

    /// Says what one node knows of the removal.
    fn row(&self, node: NodeId) -> NodeRow {
        let (element, has_seen) = (&self.life.element, self.status.have.contains(&node));
        let (answer, reason) = match self.replica(node) {
            None => ("Down", "It has crashed.".into()),
            Some(_) if !has_seen => {
                let cause = if self.is_cut_off(node) {
                    "It is cut off"
                } else {
                    "The removal has not arrived"
                };
                let reason = if self.has_element(node) {
                    format!("{cause}, and its set still has {element}.")
                } else {
                    format!("{cause}.")
                };
                ("Not seen", reason)
            }
            Some(_) if !self.life.holders.contains(&node) => {
                if self.life.pruned_by.contains(&node) {
                    ("Pruned", "It no longer stores the tombstone.".into())
                } else if self.has_element(node) {
                    (
                        "Seen",
                        format!("It has no tombstone, and its set has {element}."),
                    )
                } else {
                    (
                        "Caught up",
                        "It got a copy of the whole set instead.".into(),
                    )
                }
            }
            Some(_) if node == self.life.dot.replica.node => {
                ("Seen", format!("It removed {element}."))
            }
            Some(_) => ("Seen", "It received the removal.".into()),
        };
        NodeRow {
            node,
            has_seen,
            answer: answer.into(),
            reason,
        }
    }
}
