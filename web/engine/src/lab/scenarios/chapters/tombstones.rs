//! The chapters on tombstones: when they are pruned, and why that is safe.

use quorate_base::Micros;
use quorate_sim::Scenario;

use super::chapter::{Chapter, Pause, Step, Task};
use super::script::{
    MILK, N1, N2, N3, add, eggs_and_milk, no_sync, remove, replicas, with_actions,
};
use super::turns;

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 2] = [
    Chapter {
        slug: "tombstones",
        title: "Pruning a tombstone",
        script: early_pruning,
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 2_250,
            headline: "Two kinds of set hold eggs and milk.\nBoth get the same steps.",
            text: "n1, n2 and n3 each have a copy of Quorate's OR-Set, and of the *classic* one from the textbooks.\n\
                   Milk's ID *n1·2* names its add: the second edit made on n1.",
            focus: "milk classic.milk",
        },
        steps: &[
            Step::new("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_750,
                headline: "n3 is offline.\nIt keeps its copy, with milk.",
                text: "“Has seen” lists the edits that a replica knows of. *n1·1–2* means edits 1 and 2 of n1, which \
                       added eggs and milk. n3 will miss edit 3.",
                focus: "n3 n3.seen n3.milk",
            }),
            Step::new("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 3_250,
                headline: "n1 and n2 have a tombstone for milk.\nn3 still has milk.",
                text: "The removal is edit 3. Its *tombstone* tells the replicas that missed it.\n\
                       Tombstones pile up, so a set must *prune* them. It normally waits until every node has seen \
                       them. Try it without waiting.",
                focus: "tombstone n3.milk",
            }),
            Step::new("Prune anyway", Task::PruneAll, Pause {
                at_ms: 3_750,
                headline: "Will milk come back when n3 reconnects?\nBoth sets have pruned their tombstones.",
                text: "n3 never saw the removal. It still has milk, and will sync with the others.",
                focus: "n3.milk n1.tombstones n2.tombstones classic.tombstones",
            }),
            Step::new("Reconnect n3", Task::Heal, Pause {
                at_ms: 4_320,
                headline: "n3 drops its old milk, without a tombstone.\nn2 has seen that add, and does not hold it.",
                text: "“Has seen” is a *version vector*. n2's is *n1·1–3*: edits 1, 2 and 3 of n1. Edit 2 added milk.\n\
                       n2 has seen that add and no longer holds it, so it must have been removed.",
                focus: "merge.sent merge",
            }),
            Step::new("Compare the classic set", Task::Watch, Pause {
                at_ms: 5_750,
                headline: "In Quorate, milk stays removed.\nIn the classic OR-Set, it has come back.",
                text: "In both sets, n2 has neither milk nor its tombstone. Was milk removed, or has it not arrived \
                       yet?\n\
                       Only Quorate can tell, because it keeps “Has seen”. The cost is that n3 needed the *full \
                       state*, a copy of the whole set.",
                focus: "merge.sent merge merge.classic",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
        answers: &["In both sets", "Only in Quorate", "Only in the classic set", "In neither"],
        right: 2,
        turn: Some(&turns::TOMBSTONES),
    },
    Chapter {
        slug: "pile-up",
        title: "Tombstones pile up",
        script: busy_list,
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 3_000,
            headline: "Three replicas hold bread and milk.\nThey try to prune every second.",
            text: "This time, the replicas decide when to prune. A node *confirms* a tombstone by telling the others \
                   that it has stored it.",
            focus: "milk",
        },
        steps: &[
            Step::new("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 4_000,
                headline: "n3 is offline.\nn1 and n2 are a majority.",
                text: "Now remove something while n3 is away.",
                focus: "n3",
            }),
            Step::new("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 4_040,
                headline: "Where will the tombstone be after 5 s?\nn1 has just created it.",
                text: "n3 is cut off, and n1 has just removed milk. The nodes try to prune every second.",
                focus: "tombstone n3",
            }),
            Step::new("Wait 5 s", Task::Watch, Pause {
                at_ms: 9_100,
                headline: "n1 and n2 keep the tombstone.\nIt lets n3 catch up with a small delta.",
                text: "n3 has not confirmed the tombstone, and a majority is not enough. The others keep it until n3 \
                       confirms it or it reaches the age limit of 1 min.",
                focus: "tombstone n3",
            }),
            Step::new("Reconnect n3", Task::Heal, Pause {
                at_ms: 12_500,
                headline: "Every node has confirmed the removal.\nSo each has pruned its tombstone.",
                text: "n3 merged the removal, and no replica needs the tombstone any more.\n\
                       One tombstone is small, but a busy set makes many. Next, n1 adds and removes 100 items.",
                focus: "pruned tombstones",
            }),
            Step::new("Remove 100 items", Task::Watch, Pause {
                at_ms: 24_500,
                headline: "Without pruning, 101 tombstones would remain.\nWith pruning, none does.",
                text: "The set holds only bread again. Without pruning, its metadata would grow with every removal, \
                       for ever.\n\
                       With pruning, a replica stores only the removals that some node has yet to confirm.",
                focus: "cost.figures cost",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["Pruned: a majority has it", "On n1 only", "Still on n1 and n2"],
        right: 2,
        turn: None,
    },
];

/// After the reconnection, n2 syncs before the others.
fn early_pruning() -> Scenario {
    let rounds = vec![
        // A replica concludes in the second round after a removal that a peer has missed it.
        no_sync(N2, 2_100..3_000),
        no_sync(N2, 3_001..4_000),
        no_sync(N1, 3_500..4_400),
        no_sync(N3, 3_500..4_400),
    ];
    with_actions(eggs_and_milk(), rounds)
}

/// Replicas that try to prune every second, and that later add and remove 100 items.
fn busy_list() -> Scenario {
    let mut actions = vec![(1_500, add(N2, "bread")), (2_000, add(N1, MILK))];
    for number in 1..=100 {
        let (at_ms, item) = (13_000 + 80 * number, format!("item {number}"));
        actions.extend([(at_ms, add(N1, &item)), (at_ms + 40, remove(N1, &item))]);
    }
    let mut scenario = replicas(actions);
    scenario.until = Micros::from_secs(600);
    scenario.sets.prune.interval = Micros::from_secs(1);
    scenario.sets.prune.stability_threshold = Micros::from_secs(60);
    scenario
}
