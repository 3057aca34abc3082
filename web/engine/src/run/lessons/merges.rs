//! The chapter on merges: replicas converge, whatever the order of the updates.

use quorate::Micros;
use quorate_sim::{Action, FlightKind, FlightView, LinkChange, Scenario};

use super::lesson::{Lesson, Task};
use super::script::{MILK, N1, N2, N3, add, all_hold, partition, remove, replicas};

pub(super) const LESSONS: [Lesson; 3] = [
    Lesson {
        slug: "concurrent-adds",
        title: "Concurrent adds",
        question: "n3 is cut off. n1 added milk, and then n3 added tea. What will the set hold after the network \
                   heals?",
        answers: [
            "Milk: the majority wins",
            "Tea: the last write wins",
            "Both",
        ],
        right: 2,
        watch: "Watch the deltas travel between the replicas.",
        hint: "A delta describes one change, not the whole set. Do these two changes conflict?",
        reason: "All 3 replicas hold milk and tea. This set is a CRDT: replicas accept writes without a leader, \
                 and converge once they have merged the same deltas.",
        script: concurrent_adds,
        opens: Micros::from_secs(4),
        speed_stop: 2,
        task: Some(Task::Heal),
        shows_answer: |snapshot, _| all_hold(snapshot, &[MILK, "tea"]),
    },
    Lesson {
        slug: "add-wins",
        title: "Add against remove",
        question: "Every replica had milk. While cut off, n3 added milk again. Later, n1 removed milk. Will milk be \
                   in the set after the network heals?",
        answers: ["No: the removal came last", "Yes, everywhere", "Only on n3"],
        right: 1,
        watch: "Watch what n1 does with the delta from n3.",
        hint: "Each add has its own ID. Which adds did n1 know about when it removed milk?",
        reason: "A removal cancels only the adds that its replica has seen. n1 had not seen n3's add, so milk \
                 stays on all 3 replicas. Clocks play no part.",
        script: add_against_remove,
        opens: Micros::from_secs(5),
        speed_stop: 2,
        task: Some(Task::Heal),
        shows_answer: |snapshot, _| all_hold(snapshot, &[MILK]),
    },
    Lesson {
        slug: "late-delta",
        title: "A late duplicate",
        question: "n1 added milk, but its delta to n3 is delayed. Meanwhile, n3 has learned of both the add and a \
                   later removal. What happens when the old delta arrives?",
        answers: [
            "Nothing changes",
            "Milk comes back",
            "n3 reports a conflict",
        ],
        right: 0,
        watch: "Follow the slow delta from n1 to n3.",
        hint: "A version vector records which changes a replica has seen. Compare those of n1 and n3.",
        reason: "The delta has arrived, and n3 still has no milk. Its version vector already covers that add, so \
                 it ignores the delta. Duplicated and reordered messages do no harm.",
        script: late_delta,
        opens: Micros::from_millis(3_200),
        speed_stop: 2,
        task: None,
        shows_answer: |snapshot, _| {
            let is_delta = |flight: &FlightView| flight.kind == FlightKind::SetDelta;
            all_hold(snapshot, &["bread"]) && !snapshot.flights.iter().any(is_delta)
        },
    },
];

fn concurrent_adds() -> Scenario {
    replicas(vec![
        (2_000, partition(&[N1, N2], &[N3])),
        (2_500, add(N1, MILK)),
        (3_000, add(N3, "tea")),
    ])
}

fn add_against_remove() -> Scenario {
    replicas(vec![
        (2_000, add(N1, MILK)),
        (3_000, partition(&[N1, N2], &[N3])),
        (3_500, add(N3, MILK)),
        (4_000, remove(N1, MILK)),
    ])
}

/// The link from n1 to n3 is slow just long enough to delay one delta.
fn late_delta() -> Scenario {
    let slow = LinkChange {
        latency_min: Some(Micros::from_secs(2)),
        latency_max: Some(Micros::from_secs(2)),
        ..LinkChange::between(N1, N3)
    };
    replicas(vec![
        (1_000, add(N2, "bread")),
        (1_999, Action::Link(slow)),
        (2_000, add(N1, MILK)),
        (2_010, Action::Mend { a: N1, b: N3 }),
        (2_300, remove(N2, MILK)),
    ])
}
