//! Scripts for Raft, in which one client writes and reads one key.

use quorate_base::{Micros, NodeId};
use quorate_sim::Action::{
    self, Campaign, Crash, Cut, CutOneWay, Drift, Heal, Isolate, Mend, MendDisk, Restart, Transfer,
};
use quorate_sim::{LinkChange, ReadSpec, Scenario};

use super::{KEY, N1, N2, N3, N4, N5, partition, script, slow_disk, slow_link};

const fn put(node: NodeId, value: u64) -> Action {
    let key = KEY;
    Action::Put { node, key, value }
}

const fn get(node: NodeId) -> Action {
    Action::Get { node, key: KEY }
}

/// A script in which n1 leads and has committed the value 1 before `actions` begin.
fn after_first_write(voters: u32, mut actions: Vec<(u64, Action)>) -> Scenario {
    actions.insert(0, (1_000, put(N1, 1)));
    script(voters, actions)
}

/// Figure 8 of the Raft paper, with its letters. Its S1 to S5 are n1 to n5.
pub(crate) fn figure_8() -> Scenario {
    let actions = vec![
        // (a) The write reaches only n2.
        (2_000, partition(&[&[N1, N2], &[N3, N4, N5]])),
        (2_010, put(N1, 2)),
        // (b) n5 wins term 2, and has an entry of its own at the same index.
        (3_050, Campaign { node: N5 }),
        (3_140, partition(&[&[N1, N2, N3], &[N4], &[N5]])),
        // (c) n1 wins term 3 and copies the write to n3, so a majority has it.
        (4_300, Campaign { node: N1 }),
        // (d) n1 is gone before n3 has an entry of term 3. n5 wins term 4 and overwrites the write.
        (4_475, partition(&[&[N2, N3, N4, N5], &[N1]])),
        (4_600, Crash { node: N1 }),
        (5_500, Campaign { node: N5 }),
        (6_200, get(N5)),
    ];
    let mut scenario = after_first_write(5, actions);
    scenario.raft.max_entries_per_append = 1;
    // Without the bug, the client gets no answer from n1 and retries when n5 leads.
    scenario.workload.request_timeout = Micros::from_millis(3_900);
    scenario
}

/// The leader accepts a write while it is cut off, and crashes.
pub(crate) fn lone_leader() -> Scenario {
    let actions = vec![
        (2_000, Isolate { node: N1 }),
        (2_300, put(N1, 2)),
        (2_800, Crash { node: N1 }),
        (5_000, get(N2)),
    ];
    after_first_write(3, actions)
}

/// All nodes lose power while only the leader has a write on disk. The two followers come back first.
pub(crate) fn power_failure() -> Scenario {
    let actions = vec![
        (2_000, slow_disk(N2)),
        (2_000, slow_disk(N3)),
        (2_200, put(N1, 2)),
        (2_800, Crash { node: N1 }),
        (2_800, Crash { node: N2 }),
        (2_800, Crash { node: N3 }),
        (3_000, MendDisk { node: N2 }),
        (3_000, MendDisk { node: N3 }),
        (3_200, Restart { node: N2 }),
        (3_200, Restart { node: N3 }),
        (6_000, get(N2)),
    ];
    after_first_write(3, actions)
}

/// The first append of the new leader n2 reaches n1 after a later one, and then n2 crashes.
pub(crate) fn late_append() -> Scenario {
    let drop_all = Action::Link(LinkChange {
        loss_permille: Some(1_000),
        ..LinkChange::between(N2, N1)
    });
    let actions = vec![
        (1_900, Isolate { node: N3 }),
        (2_000, Transfer { node: N2 }),
        (2_050, slow_link(N2, N1, 600)),
        (2_070, Mend { a: N1, b: N2 }),
        (2_080, put(N2, 2)),
        // n1 must not learn that the write is committed.
        (2_235, drop_all),
        (3_000, Crash { node: N2 }),
        (3_100, Heal),
        (5_500, get(N1)),
    ];
    after_first_write(3, actions)
}

/// The client retries a delayed write and then writes again, before the first attempt reaches the leader.
pub(crate) fn late_retry() -> Scenario {
    let actions = vec![
        (2_000, slow_link(N2, N1, 2_500)),
        (2_100, put(N2, 2)),
        (3_700, put(N1, 3)),
        (5_200, get(N1)),
    ];
    after_first_write(3, actions)
}

/// The leader is cut off and has a slow clock, while the clocks of the others are fast.
pub(crate) fn slow_leader_clock() -> Scenario {
    const PPM: i32 = 200_000;
    let drift = |node, ppm| (1_500, Drift { node, ppm });
    let actions = vec![
        drift(N1, -PPM),
        drift(N2, PPM),
        drift(N3, PPM),
        (3_000, Isolate { node: N1 }),
        (4_750, Campaign { node: N2 }),
        (4_950, put(N2, 2)),
        (5_100, get(N1)),
    ];
    let mut scenario = after_first_write(3, actions);
    scenario.raft.election_timeout = Micros::from_secs(2);
    scenario.raft.reads = ReadSpec::Lease;
    scenario.clocks.bound_ppm = PPM.unsigned_abs();
    // With leases, a node grants no vote during the first election timeout after it starts.
    for timed in &mut scenario.actions {
        timed.at = timed.at + Micros::from_secs(2);
    }
    scenario
}

/// n2 votes for n1, restarts before the vote is on disk, and then gets the request of n3.
pub(crate) fn forgotten_vote() -> Scenario {
    let actions = vec![
        (300, Cut { a: N1, b: N3 }),
        (300, slow_disk(N2)),
        (300, Campaign { node: N3 }),
        (330, slow_link(N3, N2, 500)),
        (390, Cut { a: N1, b: N2 }),
        (500, Crash { node: N2 }),
        (550, MendDisk { node: N2 }),
        (650, Restart { node: N2 }),
    ];
    script(3, actions)
}

/// The leader can send but not receive.
pub(crate) fn deaf_leader() -> Scenario {
    let (from, to) = (vec![N2, N3], vec![N1]);
    after_first_write(
        3,
        vec![(2_000, CutOneWay { from, to }), (2_200, put(N2, 2))],
    )
}

/// A healthy leader hands over to n2.
pub(crate) fn handover() -> Scenario {
    after_first_write(3, vec![(2_000, Transfer { node: N2 })])
}

/// n3 catches up with a single disk write, which a crash tears.
pub(crate) fn torn_write() -> Scenario {
    let actions = vec![
        (1_500, Isolate { node: N3 }),
        (1_600, put(N1, 2)),
        (1_800, put(N1, 3)),
        (2_000, slow_disk(N3)),
        (2_200, Heal),
        (2_800, Crash { node: N3 }),
        (3_500, Restart { node: N3 }),
    ];
    let mut scenario = after_first_write(3, actions);
    scenario.disk.torn_permille = 1_000;
    scenario
}
