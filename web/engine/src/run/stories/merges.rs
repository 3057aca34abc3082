//! The chapters on merges: replicas converge, whatever the order of the updates.

use quorate::Micros;
use quorate_sim::{Action, LinkChange, Scenario};

use super::chapter::{Chapter, Pause, Task};
use super::script::{MILK, N1, N2, N3, add, eggs_and_milk, remove, replicas};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 3] = [
    Chapter {
        slug: "merges",
        title: "Two edits collide",
        script: eggs_and_milk,
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 2_250,
            headline: "Three replicas hold eggs and milk.\nAny of them can edit the set.",
            text: "n1, n2 and n3 are servers. Each has a *replica*: its own copy of one set.\n\
                   Every add has an ID. Milk's is *n1·2*, because it was the second edit made on n1.",
            focus: "milk",
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_750,
                headline: "n3 is offline.\nIt still accepts edits.",
                text: "Someone who uses n3 needs milk, and adds it again. That counts as a new edit, although milk \
                       is already there.",
                focus: "n3",
            }),
            ("Add milk again on n3", Task::Add(N3, MILK), Pause {
                at_ms: 3_250,
                headline: "n3 added milk again.\nThe others have not seen that.",
                text: "On n3, the new add *n3·1* replaces the old one.\nMeanwhile, someone who uses n1 removes milk.",
                focus: "n3.milk",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 3_750,
                headline: "Will milk survive when n3 reconnects?\nn3 added it, and then n1 removed it.",
                text: "n1 recorded the removal in a *tombstone*, which names the add that it removes: milk n1·2. n2 \
                       has received it.\n\
                       The add and the removal are *concurrent*: neither replica knew of the other's edit.",
                focus: "n1.tombstones n2.tombstones n3.milk",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 4_100,
                headline: "n2 merges n3's add, and has milk again.\nThe tombstone names a different add.",
                text: "n3 has sent n2 a *delta*: a message with only its change. n2 *merges* that into its replica.\n\
                       The tombstone removes the add n1·2, and no other. The add n3·1 has no tombstone, so milk is \
                       in the set.",
                focus: "merge merge.milk",
            }),
            ("Let the others merge", Task::Watch, Pause {
                at_ms: 5_750,
                headline: "Milk survives on all three replicas.\nA removal cancels only the adds that it has seen.",
                text: "Each replica has the add n3·1, and a tombstone for n1·2 alone. All merge by the same rule, so \
                       they *converge*: *the add wins*. Such a set is an *OR-Set* (observed-remove set).",
                focus: "milk tombstones",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
        answers: &["No: the removal came last", "Yes, everywhere", "Only on n3"],
        right: 1,
    },
    Chapter {
        slug: "concurrent-adds",
        title: "Concurrent adds",
        script: || replicas(Vec::new()),
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 2_000,
            headline: "Three replicas hold an empty set.\nThe network is about to split.",
            text: "In a *partition*, some nodes cannot reach the others. Both sides keep accepting edits.",
            focus: "n3",
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_500,
                headline: "n3 is offline.\nn1 and n2 are still connected.",
                text: "First, edit the set on the larger side.",
                focus: "n1 n2",
            }),
            ("Add milk on n1", Task::Add(N1, MILK), Pause {
                at_ms: 3_000,
                headline: "n1 and n2 have milk.\nn3 has nothing.",
                text: "Now make a different edit on the other side.",
                focus: "milk",
            }),
            ("Add tea on n3", Task::Add(N3, "tea"), Pause {
                at_ms: 4_000,
                headline: "What will the set hold after n3 reconnects?\nEach side has one element.",
                text: "n3 is cut off. n1 added milk, and then n3 added tea.",
                focus: "n1.milk n3.tea",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 7_500,
                headline: "Every replica has both.\nEdits to different elements never conflict.",
                text: "All 3 replicas hold milk and tea. Replicas accept writes without a leader, and *converge* \
                       once they have merged the same deltas.",
                focus: "milk tea",
            }),
        ],
        asked_after: 3,
        answered_after: 4,
        answers: &["Milk: the majority wins", "Tea: the last write wins", "Both"],
        right: 2,
    },
    Chapter {
        slug: "late-delta",
        title: "A late duplicate",
        script: late_delta,
        speed_stop: 2,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_900,
            headline: "Three replicas hold bread.\nOne link is about to become slow.",
            text: "Networks delay, reorder and duplicate messages. Follow one delta on its way from n1 to n3.",
            focus: "n1 n3",
        },
        steps: &[
            ("Watch n1 add milk", Task::Watch, Pause {
                at_ms: 2_250,
                headline: "n1 and n2 have milk.\nThe delta to n3 is delayed.",
                text: "While that delta travels, the replicas keep editing and syncing.",
                focus: "milk delta",
            }),
            ("Watch n2 remove it", Task::Watch, Pause {
                at_ms: 3_200,
                headline: "What happens when the old delta arrives?\nIt still says “+milk”.",
                text: "n1 added milk, but its delta to n3 is delayed. Meanwhile, n3 has learned of both the add and \
                       a later removal.",
                focus: "delta n3.tombstones",
            }),
            ("Let the delta arrive", Task::Watch, Pause {
                at_ms: 4_100,
                headline: "Nothing changes.\nn3 had already seen that add.",
                text: "The delta has arrived, and n3 still has no milk. Its *version vector*, the row “Has seen”, \
                       already covers that add, n1·1, so it ignores the delta.",
                focus: "n3.seen",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["Nothing changes", "Milk comes back", "n3 reports a conflict"],
        right: 0,
    },
];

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
