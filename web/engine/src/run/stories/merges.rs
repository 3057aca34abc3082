//! The chapters on merges: replicas converge, whatever the order of the updates.

use quorate::Micros;
use quorate_sim::{Action, LinkChange, Scenario};

use super::chapter::{Chapter, Pause, Task};
use super::script::{MILK, N1, N2, N3, add, eggs_and_milk, remove, replicas};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 4] = [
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
                   Every edit has an ID. Milk's is *n1·2*, the second edit made on n1. With a colon, *n1:2* means \
                   all of n1's edits up to the second.",
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_750,
                headline: "n3 is offline.\nIt still accepts edits.",
                text: "Someone who uses n3 needs milk, and adds it again. That counts as a new edit, although milk \
                       is already there.",
            }),
            ("Add milk again on n3", Task::Add(N3, MILK), Pause {
                at_ms: 3_250,
                headline: "n3 added milk again.\nThe others have not seen that.",
                text: "On n3, milk has the new ID *n3·1*.\nMeanwhile, someone who uses n1 removes milk.",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 3_750,
                headline: "Will milk survive when n3 reconnects?\nn3 added it, and then n1 removed it.",
                text: "The removal is n1's edit 3. n1 recorded it in a *tombstone*, and sent n2 a *delta*: a message \
                       with only the change. The add and the removal are *concurrent*: neither replica knew of the \
                       other's edit.",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 5_750,
                headline: "Milk survives on all three replicas.\nA removal cancels only the adds that it has seen.",
                text: "n1 removed n1·2, the only add of milk that it knew. No node removed n3·1, so *the add wins*.\n\
                       Every replica *merges* by this rule, so all *converge* on the same contents. Such a set is an \
                       *OR-Set* (observed-remove set).",
            }),
        ],
        asked_after: 3,
        answered_after: 4,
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
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_500,
                headline: "n3 is offline.\nn1 and n2 are still connected.",
                text: "First, edit the set on the larger side.",
            }),
            ("Add milk on n1", Task::Add(N1, MILK), Pause {
                at_ms: 3_000,
                headline: "n1 and n2 have milk.\nn3 has nothing.",
                text: "Now make a different edit on the other side.",
            }),
            ("Add tea on n3", Task::Add(N3, "tea"), Pause {
                at_ms: 4_000,
                headline: "What will the set hold after n3 reconnects?\nEach side has one element.",
                text: "n3 is cut off. n1 added milk, and then n3 added tea.",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 7_500,
                headline: "Every replica has both.\nEdits to different elements never conflict.",
                text: "All 3 replicas hold milk and tea. Replicas accept writes without a leader, and *converge* \
                       once they have merged the same deltas.",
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
        },
        steps: &[
            ("Watch n1 add milk", Task::Watch, Pause {
                at_ms: 2_250,
                headline: "n1 and n2 have milk.\nThe delta to n3 is delayed.",
                text: "While that delta travels, the replicas keep editing and syncing.",
            }),
            ("Watch n2 remove it", Task::Watch, Pause {
                at_ms: 3_200,
                headline: "What happens when the old delta arrives?\nIt still says “add milk”.",
                text: "n1 added milk, but its delta to n3 is delayed. Meanwhile, n3 has learned of both the add and \
                       a later removal.",
            }),
            ("Let the delta arrive", Task::Watch, Pause {
                at_ms: 4_100,
                headline: "Nothing changes.\nn3 had already seen that add.",
                text: "The delta has arrived, and n3 still has no milk. Its version vector already covers that add, \
                       so it ignores the delta. The *version vector* is the row “Has seen”.",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["Nothing changes", "Milk comes back", "n3 reports a conflict"],
        right: 0,
    },
    Chapter {
        slug: "add-wins",
        title: "Add against remove",
        script: || replicas(vec![(2_000, add(N1, MILK))]),
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 3_000,
            headline: "Three replicas hold milk.\nThis time, watch the clock.",
            text: "Many databases settle a conflict by *last writer wins*: they keep the edit with the later time.",
        },
        steps: &[
            ("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 3_500,
                headline: "n3 is offline.\nIt makes the earlier edit.",
                text: "Note the time of each edit on the clock below.",
            }),
            ("Add milk again on n3", Task::Add(N3, MILK), Pause {
                at_ms: 4_000,
                headline: "n3 added milk at 3.5 s.\nn1 makes the later edit.",
                text: "The removal comes half a second after the add.",
            }),
            ("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 5_000,
                headline: "Will milk be in the set after n3 reconnects?\nThe add was at 3.5 s, and the removal at 4 s.",
                text: "While cut off, n3 added milk again. Later, n1 removed milk.",
            }),
            ("Reconnect n3", Task::Heal, Pause {
                at_ms: 8_500,
                headline: "The earlier edit wins.\nClocks play no part.",
                text: "n1 had not seen n3's add, so milk stays on all 3 replicas. A replica with a wrong clock \
                       cannot change that.",
            }),
        ],
        asked_after: 3,
        answered_after: 4,
        answers: &["No: the removal came last", "Yes, everywhere", "Only on n3"],
        right: 1,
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
