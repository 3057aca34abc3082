//! The groups and networks in which failover is measured, and the result of one run.

use quorate::Micros;

/// A group that has no leader after this long counts as having taken this long.
pub(super) const GIVE_UP: Micros = Micros::from_secs(60);

/// A group, its timers, and its surroundings.
#[derive(Clone, Copy, Debug)]
pub(super) struct Setting {
    pub(super) name: &'static str,
    /// The nodes are numbered from 1 to this.
    pub(super) nodes: u64,
    /// The shortest timeout. The longest is twice this.
    pub(super) election_timeout: Micros,
    pub(super) heartbeat_interval: Micros,
    /// The time until a write is durable.
    pub(super) sync_time: Micros,
    pub(super) loss_permille: u32,
    /// The least one-way delay between two nodes.
    pub(super) delay: fn(u64, u64) -> Micros,
}

/// The outcome of one crash of a leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failover {
    pub(super) time: Micros,
    /// The new leader's term minus the old leader's. It is above 1 after a split vote.
    pub(super) terms: u64,
}

impl Failover {
    /// The outcome if no leader was elected in time.
    pub(super) const NEVER: Self = Self {
        time: GIVE_UP,
        terms: u64::MAX,
    };
}

const NEAR: Setting = Setting {
    name: "one data center, 3 nodes",
    nodes: 3,
    election_timeout: Micros::from_millis(150),
    heartbeat_interval: Micros::from_millis(50),
    sync_time: Micros::from_millis(5),
    loss_permille: 0,
    delay: |_, _| Micros::from_millis(1),
};

const FAR: Setting = Setting {
    name: "three regions, 3 nodes",
    election_timeout: Micros::from_millis(400),
    heartbeat_interval: Micros::from_millis(100),
    delay: between_regions,
    ..NEAR
};

#[rustfmt::skip]
pub(super) static SETTINGS: [Setting; 11] = [
    NEAR,
    Setting { name: "one data center, 5 nodes", nodes: 5, ..NEAR },
    Setting { name: "one data center, 3 nodes, slow disks", sync_time: Micros::from_millis(40), ..NEAR },
    Setting { name: "15 ms apart, 3 nodes", delay: |_, _| Micros::from_millis(15), ..NEAR },
    FAR,
    Setting { name: "three regions, 3 nodes, timeout of 1 s", election_timeout: Micros::from_secs(1), ..FAR },
    Setting { name: "three regions, 4 nodes", nodes: 4, ..FAR },
    Setting { name: "three regions, 5 nodes", nodes: 5, ..FAR },
    Setting { name: "three regions, 7 nodes", nodes: 7, ..FAR },
    Setting { name: "three regions, 3 nodes, 5% loss", loss_permille: 50, ..FAR },
    Setting { name: "three regions, 5 nodes, 5% loss", nodes: 5, loss_permille: 50, ..FAR },
];

/// Deals the nodes into three regions, which are 35, 70 and 100 ms apart.
fn between_regions(from: u64, to: u64) -> Micros {
    Micros::from_millis(match (from % 3, to % 3) {
        (0, 1) | (1, 0) => 35,
        (0, 2) | (2, 0) => 70,
        (1, 2) | (2, 1) => 100,
        _ => 1,
    })
}
