//! The chapters on tombstones: when they are pruned, and why that is safe.

use quorate::Micros;
use quorate_sim::intervention::Intervention;
use quorate_sim::{Action, Scenario};

use super::chapter::{Chapter, Pause, Task};
use super::script::{MILK, N1, N2, add, eggs_and_milk, replicas};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 3] = [
    Chapter {
        slug: "tombstones",
        title: "Pruning a tombstone",
        script: eggs_and_milk,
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
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_750,
                headline: "n3 is offline.\nIt keeps its copy, with milk.",
                text: "“Has seen” lists the edits that a replica knows of. *n1·1–2* means edits 1 and 2 of n1, which \
                       added eggs and milk. n3 will miss edit 3.",
                focus: "n3.seen n3.milk",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 3_250,
                headline: "n1 and n2 have a tombstone for milk.\nn3 still has milk.",
                text: "A *tombstone* records a removal, to tell the replicas that missed it. Tombstones pile up, so \
                       a set must *prune* them. It normally waits until every node has seen them. Try it without \
                       waiting.",
                focus: "n1.tombstones n2.tombstones n3.milk",
            }),
            ("Prune anyway", Task::Intervene(Intervention::PruneAll), Pause {
                at_ms: 3_750,
                headline: "Will milk come back when n3 reconnects?\nBoth sets have pruned their tombstones.",
                text: "n3 never saw the removal. It still has milk, and will sync with the others.",
                focus: "n1.tombstones n2.tombstones n3.milk",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 4_320,
                headline: "n3 drops its old milk, without a tombstone.\nn2 has seen that add, and does not hold it.",
                text: "“Has seen” is a *version vector*. n2's is *n1·1–3*, which includes milk's add, n1·2.\n\
                       n2 has seen that add and no longer holds it, so it must have been removed.",
                focus: "merge merge.milk sender.seen",
            }),
            ("Compare the classic set", Task::Watch, Pause {
                at_ms: 5_750,
                headline: "In Quorate, milk stays removed.\nIn the classic OR-Set, it has come back.",
                text: "*Quorate* keeps “Has seen”, so it recognized milk as old. The only cost: n3 was sent the \
                       whole set.\n\
                       *The classic set* had only the tombstone. Without it, n3's old milk looks like a new add.",
                focus: "seen classic.milk",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
        answers: &["In both sets", "Only in Quorate", "Only in the classic set", "In neither"],
        right: 2,
    },
    Chapter {
        slug: "tombstone-life",
        title: "The life of a tombstone",
        script: || shopping_list(Vec::new()),
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 2_000,
            headline: "Three replicas hold bread.\nAll are online.",
            text: "These replicas look for tombstones to prune every second. Give them something to remove.",
            focus: "tombstones",
        },
        steps: &[
            ("Add milk on n1", Task::Add(N1, MILK), Pause {
                at_ms: 3_000,
                headline: "When will Quorate prune milk's tombstone by itself?\nYou are about to remove milk.",
                text: "Removing milk leaves a tombstone: a record that tells the other replicas about the removal. \
                       It takes up space.",
                focus: "milk",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 6_500,
                headline: "Quorate has pruned the tombstone.\nEvery node had confirmed it.",
                text: "All 3 nodes confirmed that they had the tombstone on disk. No replica needed it any more, so \
                       each node pruned its copy. The classic set can only wait for it to grow old.",
                focus: "tombstones classic.tombstones",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["As soon as it is sent", "Once every node has confirmed it", "Never"],
        right: 1,
    },
    Chapter {
        slug: "delayed-pruning",
        title: "Waiting for a node",
        script: || shopping_list(vec![(2_000, add(N1, MILK))]),
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 3_000,
            headline: "Three replicas hold bread and milk.\nOne is about to go offline.",
            text: "A node *confirms* a tombstone by telling the others that it has stored it.",
            focus: "n3",
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 4_000,
                headline: "n3 is offline.\nn1 and n2 are a majority.",
                text: "Now remove something while n3 is away.",
                focus: "n3",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 4_020,
                headline: "Where will the tombstone be after 5 s?\nn1 has just created it.",
                text: "n3 is cut off, and n1 has just removed milk. The nodes try to prune every second.",
                focus: "n1.tombstones n3",
            }),
            ("Wait 5 s", Task::Watch, Pause {
                at_ms: 9_100,
                headline: "n1 and n2 keep the tombstone.\nIt lets n3 catch up with a small delta.",
                text: "n3 has not confirmed the tombstone, and a majority is not enough. The others keep it until n3 \
                       confirms it or it reaches the age limit of 1 min.",
                focus: "n1.tombstones n2.tombstones n3",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["Pruned: a majority has it", "On n1 only", "Still on n1 and n2"],
        right: 2,
    },
];

/// Replicas that hold bread, and that try to prune every second.
fn shopping_list(later: Vec<(u64, Action)>) -> Scenario {
    let mut actions = vec![(1_500, add(N2, "bread"))];
    actions.extend(later);
    let mut scenario = replicas(actions);
    scenario.sets.prune.interval = Micros::from_secs(1);
    scenario.sets.prune.stability_threshold = Micros::from_secs(60);
    scenario
}
