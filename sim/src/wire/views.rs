//! The wire encoding of a [`Snapshot`] and its parts.

use quorate_raft::{EntryKind, ProgressState, Role};

use crate::snapshot::{
    BytesView, CellView, ElementView, EntryView, FlightKind, FlightView, InvariantView, LinkState,
    LinkView, LoadPoint, LogRow, LogView, NodeView, ProcessState, ProgressView, RaftView,
    ReplicaView, Safety, ScalingView, SetsView, Snapshot, TombstoneView,
};
use crate::view::Focus;
use crate::{wire_enum, wire_struct};

wire_struct!(Focus {
    selected_index,
    log_columns
});
wire_struct!(Snapshot {
    now,
    events,
    digest,
    status,
    leader,
    nodes,
    flights,
    links,
    sides,
    log,
    sets,
    scaling,
    invariants,
});

wire_struct!(NodeView {
    id,
    process,
    is_killed,
    region,
    raft,
    cpu_permille,
    memory_permille,
    queue,
    live,
    tombstones,
});
wire_enum!(ProcessState {
    0 Running,
    1 Starting { until },
    2 Draining,
    3 Paused,
    4 Crashed,
});
wire_struct!(RaftView {
    role,
    term,
    commit_index,
    last_index,
    stable_index,
    timer_permille,
    votes,
    tail,
});
wire_enum!(Role {
    0 Follower,
    1 PreCandidate,
    2 Candidate,
    3 Leader,
});

wire_struct!(FlightView {
    id,
    from,
    to,
    sent,
    arrives,
    kind,
    term,
    lost,
    label,
});
wire_enum!(FlightKind {
    0 Append { entries },
    1 Heartbeat,
    2 Reply,
    3 Vote,
    4 PreVote,
    5 Proposal,
    6 SetDelta,
    7 SetAck,
    8 Control,
});
wire_struct!(LinkView { a, b, state });
wire_enum!(LinkState {
    0 Cut,
    1 CutForth,
    2 CutBack,
    3 Changed,
    4 Lossy(permille),
});

wire_struct!(LogView {
    from,
    to,
    rows,
    progress,
    voters,
    learners,
    selected,
});
wire_struct!(LogRow {
    node,
    role,
    term,
    commit_index,
    match_index,
    cells,
});
wire_struct!(CellView {
    index,
    term,
    kind,
    safety,
    conflicting,
});
wire_enum!(EntryKind {
    0 NoOp,
    1 Command,
    2 Membership,
});
wire_enum!(Safety {
    0 Volatile,
    1 Durable,
    2 Committed,
});
wire_struct!(ProgressView {
    peer,
    state,
    match_index,
    next_index,
    in_flight,
    last_heard,
    lag,
});
wire_enum!(ProgressState {
    0 Probe,
    1 Replicate,
    2 Snapshot,
});
wire_struct!(EntryView {
    index,
    term,
    command,
    prefix_hash,
    durable_on,
});

wire_struct!(SetsView {
    replicas,
    frontier,
    held_back_by,
    epoch,
    stability_threshold,
    max_tombstones,
});
wire_struct!(ReplicaView {
    node,
    since_merge,
    elements,
    tombstones,
    counter,
    context,
    durable,
    bytes,
});
wire_struct!(BytesView {
    live,
    context,
    journal
});
wire_struct!(ElementView { name, dots, fresh });
wire_struct!(TombstoneView {
    name,
    dot,
    age,
    stable
});

// `decisions` is not encoded: a view shows a description of each decision instead of its chain of reasoning.
wire_struct!(ScalingView {
    source,
    points,
    rate_milli,
    ready,
    starting,
    draining,
    bounds,
    cpu_thresholds,
    queue_thresholds;
    decisions
});
wire_struct!(LoadPoint {
    at,
    rate_milli,
    cpu_permille,
    queue_per_node,
    ready,
    starting,
    draining,
});
wire_struct!(InvariantView {
    name,
    statement,
    group,
    checks,
    last_checked,
    event,
    witness,
});

#[cfg(test)]
mod tests {
    use quorate_base::Micros;

    use crate::wire::{from_bytes, to_bytes};
    use crate::{Focus, Lab, Snapshot, presets};

    #[test]
    fn pictures_of_every_preset_survive_but_for_the_chains() {
        for preset in presets::all() {
            let mut lab = Lab::new(preset.scenario, None).unwrap();
            for second in [0, 3, 40, 61] {
                lab.advance(Micros::from_secs(second), 50_000);
                let mut snapshot = lab.snapshot(&Focus {
                    selected_index: Some(2),
                    ..Focus::default()
                });
                let copy: Snapshot = from_bytes(&to_bytes(&snapshot)).unwrap();
                snapshot.scaling.decisions.clear();
                assert_eq!(copy, snapshot, "{}", preset.slug);
            }
        }
    }
}
