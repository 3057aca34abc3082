//! The wire encoding of actions.

use crate::scenario::action::{Action, DiskChange, LinkChange};
use crate::{wire_enum, wire_struct};

wire_enum!(Action {
    0 Crash { node },
    1 Restart { node },
    2 RestartEmpty { node },
    3 Pause { node },
    4 Resume { node },
    5 Isolate { node },
    6 Partition { groups },
    7 Cut { a, b },
    8 CutOneWay { from, to },
    9 Mend { a, b },
    10 Lossy { a, b, permille },
    11 Link(change),
    12 Heal,
    13 Disk(change),
    14 MendDisk { node },
    15 LoseDisk { node },
    16 Drift { node, ppm },
    17 Jump { node, by },
    18 Campaign { node },
    19 Transfer { node },
    20 Put { node, key, value },
    21 Get { node, key },
    22 Add { node, element },
    23 Remove { node, element },
    24 Prune { node },
    25 PruneAll,
    26 Write { node },
    27 SetLoad { requests_per_second },
    28 Spike { requests_per_second },
    29 ElectionTimeout { node, timeout },
    30 DelaySync { node, by },
    31 Kill { node },
    32 Answer { nodes },
    33 EndAnswers { checksum },
});
wire_struct!(LinkChange {
    from,
    to,
    latency_min,
    latency_max,
    tail_permille,
    tail_mean,
    loss_permille,
    duplicate_permille,
    overtake_permille,
    bytes_per_second,
});
wire_struct!(DiskChange {
    node,
    sync_min,
    sync_max,
    torn_permille,
    lying_permille,
});

#[cfg(test)]
mod tests {
    use crate::presets;
    use crate::wire::{from_bytes, to_bytes};

    #[test]
    fn the_actions_of_the_presets_survive() {
        let presets = presets::all().into_iter();
        let actions: Vec<_> = presets
            .flat_map(|preset| preset.scenario.actions)
            .filter_map(|timed| timed.action.try_map(|it| it.id().ok_or(())).ok())
            .collect();
        assert!(!actions.is_empty());
        assert_eq!(from_bytes(&to_bytes(&actions)), Ok(actions));
    }
}
