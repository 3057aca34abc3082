//! The chapter on tombstones: when they are pruned, and why that is safe.

use quorate::Micros;
use quorate_sim::{Action, ReplicaView, Scenario, Snapshot, TombstoneView};

use super::lesson::{Lesson, Task};
use super::script::{MILK, N1, N2, N3, add, all_hold, partition, remove, replicas};

pub(super) const LESSONS: [Lesson; 3] = [
    Lesson {
        slug: "tombstone-life",
        title: "The life of a tombstone",
        question: "Removing milk leaves a tombstone: a record that tells the other replicas about the removal. It \
                   takes up space. How soon can it be pruned?",
        answers: [
            "As soon as it is sent",
            "Once every node has confirmed it",
            "Never",
        ],
        right: 1,
        watch: "Watch the tombstone spread from n1.",
        hint: "Messages can be lost. When can n1 be sure that it will never have to send the tombstone again?",
        reason: "All 3 nodes confirmed that they had the tombstone on disk. No replica needed it any more, so each \
                 node pruned its copy.",
        script: || shopping_list(Micros::from_secs(60), Vec::new()),
        opens: Micros::from_secs(3),
        speed_stop: 2,
        task: Some(Task::RemoveMilk(N1)),
        shows_answer: |snapshot, _| is_gone(snapshot),
    },
    Lesson {
        slug: "delayed-pruning",
        title: "Waiting for a node",
        question: "n3 is cut off, and n1 has just removed milk. The nodes try to prune every second. Where will the \
                   tombstone be after 5 s?",
        answers: [
            "Pruned: a majority has it",
            "On n1 only",
            "Still on n1 and n2",
        ],
        right: 2,
        watch: "Watch which node the tombstone is waiting for.",
        hint: "Read the pruning rule under “Pruning and its cost”. Is any of its conditions met?",
        reason: "n3 has not confirmed the tombstone, and a majority is not enough. The others keep it until n3 \
                 confirms it or it reaches the age limit of 1 min.",
        script: || removal_during_partition(Micros::from_secs(60)),
        opens: Micros::from_millis(4_020),
        speed_stop: 4,
        task: None,
        shows_answer: |snapshot, _| {
            let replicas = snapshot.sets.replicas.iter();
            let mut tombstones = replicas.flat_map(|replica| &replica.tombstones);
            tombstones.any(|it: &TombstoneView| it.age >= Micros::from_secs(5))
        },
    },
    Lesson {
        slug: "resurrection",
        title: "Pruned too early?",
        question: "n3 is cut off and still has milk. The others removed it, and pruned the tombstone after 4 s. \
                   Below Quorate's replicas, a classic OR-Set gets the same steps. Will milk come back when the \
                   network heals?",
        answers: [
            "In both kinds of set",
            "Only in the classic OR-Set",
            "In neither",
        ],
        right: 1,
        watch: "Compare Quorate's set with the classic OR-Set below it.",
        hint: "Without the tombstone, how could n1 tell an add that it removed from one that it has never seen?",
        reason: "The classic OR-Set took n3's milk for a new add. In Quorate's set, the version vector shows that \
                 this add was seen and then removed, so milk is gone from all 3 replicas.",
        script: || removal_during_partition(Micros::from_secs(4)),
        opens: Micros::from_secs(11),
        speed_stop: 2,
        task: Some(Task::Heal),
        shows_answer: |snapshot, _| is_gone(snapshot),
    },
];

/// Replicas that hold bread and milk, and that try to prune every second.
fn shopping_list(age_limit: Micros, later: Vec<(u64, Action)>) -> Scenario {
    let mut actions = vec![(1_500, add(N2, "bread")), (2_000, add(N1, MILK))];
    actions.extend(later);
    let mut scenario = replicas(actions);
    scenario.sets.prune.interval = Micros::from_secs(1);
    scenario.sets.prune.stability_threshold = age_limit;
    scenario
}

fn removal_during_partition(age_limit: Micros) -> Scenario {
    let actions = vec![
        (3_000, partition(&[N1, N2], &[N3])),
        (4_000, remove(N1, MILK)),
    ];
    shopping_list(age_limit, actions)
}

/// Whether no replica has milk or its tombstone.
fn is_gone(snapshot: &Snapshot) -> bool {
    let has_pruned = |replica: &ReplicaView| replica.tombstones.is_empty();
    all_hold(snapshot, &["bread"]) && snapshot.sets.replicas.iter().all(has_pruned)
}
