//! Scripts in which three replicas edit a shopping list.

use quorate_base::NodeId;
use quorate_sim::Action::{self, Crash, Heal, Isolate, MendDisk, Prune, Restart};
use quorate_sim::Scenario;

use super::{N1, N2, N3, partition, script, slow_disk};

fn add(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Add { node, element }
}

fn remove(node: NodeId, element: &str) -> Action {
    let element = element.into();
    Action::Remove { node, element }
}

/// Every replica has milk and bread before the actions begin.
fn with_milk_and_bread(mut actions: Vec<(u64, Action)>) -> Scenario {
    actions.splice(..0, [(600, add(N1, "milk")), (1_000, add(N2, "bread"))]);
    script(3, actions)
}

/// n3 is down for longer than the others keep the tombstone of milk.
pub(crate) fn long_downtime() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, Crash { node: N3 }),
        (3_000, remove(N1, "milk")),
        (4_500, Prune { node: N1 }),
        (4_700, Prune { node: N2 }),
        (6_000, Restart { node: N3 }),
    ])
}

/// n3 is cut off for longer than the others keep the tombstone of milk, and adds eggs meanwhile.
pub(crate) fn long_partition() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, Isolate { node: N3 }),
        (2_500, add(N3, "eggs")),
        (3_000, remove(N1, "milk")),
        (4_500, Prune { node: N1 }),
        (4_700, Prune { node: N2 }),
        (6_000, Heal),
    ])
}

/// n2 learns of a delete from a full state, which has no tombstone, and is then the only peer of n3.
pub(crate) fn relayed_delete() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, Isolate { node: N1 }),
        (2_500, remove(N1, "milk")),
        (3_700, Prune { node: N1 }),
        (4_000, partition(&[&[N1, N2], &[N3]])),
        (5_000, partition(&[&[N2, N3], &[N1]])),
        (6_000, Heal),
    ])
}

/// Milk is added a second time and then deleted, while n3 knows only the first add.
pub(crate) fn added_twice() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, Isolate { node: N3 }),
        (3_000, add(N1, "milk")),
        (4_000, remove(N1, "milk")),
        (5_000, Heal),
    ])
}

/// n3 misses the delta with eggs, and receives the next one.
pub(crate) fn missed_delta() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, Isolate { node: N3 }),
        (3_000, add(N1, "eggs")),
        (4_000, Heal),
        (4_001, add(N1, "tea")),
    ])
}

/// n1 crashes before its add of eggs is on disk, and adds tea before it hears from the others.
pub(crate) fn unsaved_add() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, slow_disk(N1)),
        (2_500, add(N1, "eggs")),
        (3_000, Crash { node: N1 }),
        (3_200, MendDisk { node: N1 }),
        (3_400, Isolate { node: N1 }),
        (3_600, Restart { node: N1 }),
        (4_200, add(N1, "tea")),
        (5_000, Heal),
    ])
}

/// n1 restarts after a delete, and adds two elements before it hears from the others.
pub(crate) fn restart_after_delete() -> Scenario {
    with_milk_and_bread(vec![
        (2_000, remove(N1, "milk")),
        (2_800, Crash { node: N1 }),
        (3_000, Isolate { node: N1 }),
        (3_400, Restart { node: N1 }),
        (4_000, add(N1, "eggs")),
        (4_500, add(N1, "tea")),
        (5_200, Heal),
    ])
}
