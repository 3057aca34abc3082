//! A replica's row as data: a chip for each element and each tombstone.

use quorate::Micros;
use quorate_sim::{ElementView, History, ReplicaView, Snapshot, TombstoneView};

use crate::format;
use crate::tombstone::{Stage, Status};

/// How many elements a row shows. It counts the rest.
const MOST_ELEMENTS: usize = 40;
/// How many tombstones a row shows. Their chips are wider.
const MOST_TOMBSTONES: usize = 4;

/// A live element or a tombstone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Chip {
    /// The element.
    pub(super) name: String,
    /// The dots of a live element.
    pub(super) dots: String,
    /// How far a tombstone has spread.
    pub(super) status: String,
    /// The class list.
    pub(super) class: &'static str,
    /// The explanation in its tooltip.
    pub(super) title: String,
}

/// One replica's row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Row {
    /// `merged 0.6 s ago`.
    pub(super) merged: String,
    /// `counter: 14`, or empty while the shared counter is unused.
    pub(super) counter: String,
    /// Live elements, then tombstones, newest first.
    pub(super) chips: Vec<Chip>,
    /// How many more there are.
    pub(super) hidden: usize,
}

impl Row {
    /// The row of one of the snapshot's replicas.
    pub(super) fn new(replica: &ReplicaView, snapshot: &Snapshot) -> Self {
        let live = replica.elements.iter().take(MOST_ELEMENTS).map(Chip::live);
        let tombstones = replica.tombstones.iter().take(MOST_TOMBSTONES);
        let tombstones = tombstones.map(|tombstone| Chip::tombstone(tombstone, snapshot));
        let chips: Vec<_> = live.chain(tombstones).collect();
        Self {
            merged: match replica.since_merge {
                Some(Micros::ZERO) => String::from("merged just now"),
                Some(ago) => format!("merged {} ago", format::span(ago)),
                None => String::from("no merge yet"),
            },
            counter: match replica.counter {
                0 => String::new(),
                value => format!("counter: {value}"),
            },
            hidden: replica.elements.len() + replica.tombstones.len() - chips.len(),
            chips,
        }
    }
}

impl Chip {
    fn live(element: &ElementView) -> Self {
        let dots: Vec<_> = element.dots.iter().map(ToString::to_string).collect();
        Self {
            name: element.name.clone(),
            dots: dots.join(" "),
            status: String::new(),
            class: if element.fresh { "el new" } else { "el" },
            title: format!(
                "{} is in the set: no removal on this replica has seen the add {}.",
                element.name,
                dots.join(" or ")
            ),
        }
    }

    fn tombstone(tombstone: &TombstoneView, snapshot: &Snapshot) -> Self {
        let TombstoneView { name, dot, .. } = tombstone;
        let status = Status::of(snapshot, &[], *dot);
        let is_safe = status.stage == Stage::Safe;
        Self {
            name: name.clone(),
            dots: String::new(),
            status: status.to_string(),
            class: if is_safe { "el tomb safe" } else { "el tomb" },
            title: format!(
                "{name} was removed by {} {} ago. Its tombstone {dot} is {status}.",
                dot.replica.node,
                format::age(tombstone.age)
            ),
        }
    }
}

/// When an element was last added up to `now`, and where, while the history has that event.
pub(super) fn added(history: &History, element: &str, now: Micros, end: Micros) -> Option<String> {
    let mut rows = history.events().rev().skip_while(|row| row.at > now);
    let row =
        rows.find(|row| row.kind == "set" && row.text.strip_prefix("add ") == Some(element))?;
    let at = format::moment(row.at, end);
    Some(format!("{} last added it at {at}.", row.node?))
}

#[cfg(test)]
mod tests {
    use quorate::NodeId;
    use quorate::crdt::{Dot, ReplicaId};

    use super::*;

    fn removal(name: &str, age: Micros) -> TombstoneView {
        let dot = Dot {
            replica: replica(1),
            counter: 4,
        };
        TombstoneView {
            name: name.into(),
            dot,
            age,
            stable: false,
        }
    }

    fn replica(node: u64) -> ReplicaId {
        ReplicaId {
            node: NodeId(node),
            incarnation: 0,
        }
    }

    #[test]
    fn a_long_row_is_cut_and_an_unused_counter_is_hidden() {
        let lab = quorate_sim::Lab::new(quorate_sim::Scenario::quiet("", 3), None).unwrap();
        let snapshot = lab.snapshot(&quorate_sim::Focus::default());
        let mut replica = snapshot.sets.replicas[0].clone();
        replica.tombstones = vec![removal("milk", Micros(1)); 50];
        let row = Row::new(&replica, &snapshot);
        assert_eq!(row.chips.len(), MOST_TOMBSTONES);
        assert_eq!(row.hidden, 50 - MOST_TOMBSTONES);
        assert_eq!(row.counter, "");
    }
}
