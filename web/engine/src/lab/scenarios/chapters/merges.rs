//! The chapters on merges: replicas converge, whatever the order of the updates.

use quorate_sim::{Action, Scenario};

use super::chapter::{Chapter, Pause, Step, Task};
use super::script::{
    MILK, N1, N2, N3, add, eggs_and_milk, no_sync, remove, replicas, slow_link, with_actions,
};
use super::turns;

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 2] = [
    Chapter {
        slug: "merges",
        title: "Two edits collide",
        script: collision,
        speed_stop: 4,
        compares_policies: false,
        opening: Pause {
            at_ms: 2_250,
            headline: "Three replicas hold eggs and milk.\nAny of them can edit the set.",
            text: "n1, n2 and n3 are servers. Each has a *replica*: its own copy of one set.\n\
                   Every add has an ID. Milk's is *n1·2*, because it was the second edit made on n1. In History, \
                   each arrow carries an edit to another replica.",
            focus: "milk",
        },
        steps: &[
            Step::new("Take n3 offline", Task::TakeN3Offline, Pause {
                at_ms: 2_750,
                headline: "n3 is offline.\nIt still accepts edits.",
                text: "Next, someone who uses n3 will add milk again. That counts as a new edit, although milk \
                       is already there.",
                focus: "n3",
            }),
            Step::new("Add milk again on n3", Task::Add(N3, MILK), Pause {
                at_ms: 3_250,
                headline: "n3 added milk again.\nThe others have not seen that.",
                text: "On n3, the new add *n3·1* replaces the old one.\nNext, someone who uses n1 will remove milk.",
                focus: "n3.milk add.n3·1",
            }),
            Step::new("Remove milk on n1", Task::Remove(N1, MILK), Pause {
                at_ms: 3_750,
                headline: "Will milk survive when n3 reconnects?\nn3 added it, and then n1 removed it.",
                text: "n1 recorded the removal in a *tombstone*, which names the add that it removes: milk n1·2. n2 \
                       has received it.\n\
                       The add and the removal are *concurrent*: in History, no arrow leads from one to the other.",
                focus: "n3.milk n1.tombstones n2.tombstones add.n3·1 removal.n1·2",
            }),
            Step::new("Reconnect n3", Task::Heal, Pause {
                at_ms: 4_100,
                headline: "n1 and n2 merge n3's add, and have milk again.\nThe tombstone names a different add.",
                text: "n3 has sent each a *delta*: a message with only its change. They *merge* it into their \
                       replicas.\n\
                       No arrow leads from the add n3·1 to the removal, so n1 could not have seen it. The tombstone \
                       removes n1·2, and no other add.",
                focus: "merge.sent merge add.n3·1 removal.n1·2",
            }),
            Step::new("Let n3 merge", Task::Watch, Pause {
                at_ms: 5_750,
                headline: "Milk survives on all three replicas.\nA removal cancels only the adds that it has seen.",
                text: "The removal of n1·2 has reached n3, and leaves its add n3·1 alone. All merge by the same rule, \
                       so they *converge*: *the add wins*. Such a set is an *OR-Set* (observed-remove set).",
                focus: "milk tombstones",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
        answers: &["No: the removal came last", "Yes, everywhere", "Only on n3"],
        right: 1,
        turn: Some(&turns::MERGES),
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
            focus: "bread",
        },
        steps: &[
            Step::new("Watch n1 add milk", Task::Watch, Pause {
                at_ms: 2_250,
                headline: "n1 and n2 have milk.\nThe delta to n3 is delayed.",
                text: "While that delta travels, the replicas keep editing and syncing.",
                focus: "delta milk",
            }),
            Step::new("Watch n2 remove it", Task::Watch, Pause {
                at_ms: 3_200,
                headline: "What happens when the old delta arrives?\nIt still says “+milk”.",
                text: "n1 added milk, but its delta to n3 is delayed. Meanwhile, n3 has learned of both the add and \
                       a later removal.",
                focus: "delta n3.tombstones",
            }),
            Step::new("Let the delta arrive", Task::Watch, Pause {
                at_ms: 4_100,
                headline: "Nothing changes.\nn3 had already seen that add.",
                text: "The delta has arrived, and n3 still has no milk. Its *version vector*, the row “Has seen”, \
                       already covers that add, n1·1, so it ignores the delta.",
                focus: "n3.seen ignored",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["Nothing changes", "Milk comes back", "n3 reports a conflict"],
        right: 0,
        turn: None,
    },
];

/// After the reconnection, n3 syncs before the others.
fn collision() -> Scenario {
    let rounds = vec![
        // A replica resends a lost delta in the second round after it.
        no_sync(N3, 2_000..2_900),
        no_sync(N3, 2_901..3_800),
        no_sync(N1, 3_500..4_400),
        no_sync(N2, 3_500..4_400),
    ];
    with_actions(eggs_and_milk(), rounds)
}

/// The link from n1 to n3 is slow just long enough to delay one delta.
fn late_delta() -> Scenario {
    replicas(vec![
        (1_000, add(N2, "bread")),
        // n2 passes the add on in its second round after it.
        no_sync(N2, 1_300..2_100),
        no_sync(N2, 2_101..2_900),
        (1_999, slow_link(N1, N3, 2_000)),
        (2_000, add(N1, MILK)),
        (2_010, Action::Mend { a: N1, b: N3 }),
        (2_300, remove(N2, MILK)),
    ])
}
