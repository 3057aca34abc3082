//! Whether the settings of a scenario make sense, each with its path.

use std::fmt::Display;
use std::ops::RangeInclusive;

use quorate_base::{Micros, NodeId};
use quorate_json::FieldError;

use super::limits::{
    CLIENT_IDS, CLIENTS, DRIFT, ELEMENT_BYTES, ELEMENTS, ENTRIES, JUMP, KEYS, MAX_VOTERS, NODES,
    OFTEN, PATIENCE, SHARE, SPAN, VOTERS,
};
use super::{DiskSpec, FaultSpec, NetworkSpec, Scenario, ScenarioError, VERSION, format};
use crate::scenario::action::{Action, DiskChange, LinkChange, Target};

impl Scenario {
    /// Validates every setting and action of this simulation scenario. [`Self::parse`] has done so already.
    ///
    /// # Errors
    ///
    /// Fails if the version is unsupported, or if a setting or an action is invalid.
    pub fn check(&self) -> Result<(), ScenarioError> {
        if !(format::OLDEST..=VERSION).contains(&self.version) {
            let found = u64::from(self.version);
            return Err(ScenarioError::Version { found });
        }
        self.check_fleet()?;
        self.check_raft()?;
        check_network(&self.network)?;
        check_disk(&self.disk)?;
        self.check_clocks()?;
        check_faults(&self.faults)?;
        self.check_work()?;
        self.check_actions()
    }

    /// Checks that an action is valid for this scenario, regardless of the state of a run.
    ///
    /// # Errors
    ///
    /// Returns a message if the action is invalid, for example because it names an unknown node.
    pub fn check_action(&self, action: &Action<Target>) -> Result<(), String> {
        self.judge_action(action).map_err(|error| {
            // "must be at most 1000" needs its subject; who does not exist is named anyway.
            if error.what.starts_with("must be") {
                format!("{} {}", error.path, error.what)
            } else {
                error.into_fault().what
            }
        })
    }

    fn check_fleet(&self) -> Result<(), FieldError> {
        let (min_nodes, max_nodes) = self.fleet_bounds();
        from_to("voters", self.voters, &VOTERS)?;
        require(
            "autoscale.guards.bounds.min_nodes",
            min_nodes >= self.voters,
            "must be at least the number of voters, which are never scaled in",
        )?;
        let holds = NODES.contains(&max_nodes);
        let path = "autoscale.guards.bounds.max_nodes";
        require(path, holds, "must be at most 100")
    }

    fn check_raft(&self) -> Result<(), FieldError> {
        let raft = &self.raft;
        span("raft.election_timeout", raft.election_timeout)?;
        require(
            "raft.heartbeat_interval",
            raft.heartbeat_interval > Micros::ZERO
                && raft.heartbeat_interval < raft.election_timeout,
            "must be above zero and below the election timeout",
        )?;
        let entries = raft.max_entries_per_append;
        from_to("raft.max_entries_per_append", entries, &ENTRIES)?;
        some("raft.max_inflight_appends", raft.max_inflight_appends)?;
        from_to("raft.max_voters", raft.max_voters, &MAX_VOTERS)
    }

    fn check_clocks(&self) -> Result<(), FieldError> {
        let drifts = [
            ("clocks.max_drift_ppm", self.clocks.max_drift_ppm),
            ("clocks.bound_ppm", self.clocks.bound_ppm),
        ];
        for (path, drift) in drifts {
            require(path, DRIFT.contains(&drift), "must be below 500000")?;
        }
        Ok(())
    }

    fn check_work(&self) -> Result<(), FieldError> {
        let (workload, sets, service) = (&self.workload, &self.sets, &self.service);
        require(
            "sets.fence_after",
            sets.fence_after == Micros::ZERO || sets.fence_after.0 / 4 >= service.report_interval.0,
            "must be zero or at least 4 times service.report_interval, so that healthy nodes are not fenced",
        )?;
        from_to("workload.clients", workload.clients, &CLIENTS)?;
        from_to("workload.keys", workload.keys, &KEYS)?;
        require(
            "workload.swaps_permille",
            SHARE.contains(&(workload.reads_permille).saturating_add(workload.swaps_permille)),
            "must be at most 1000 minus reads_permille",
        )?;
        require(
            "workload.request_timeout",
            PATIENCE.contains(&workload.request_timeout),
            "must be from 1000 microseconds to an hour",
        )?;
        seldom("sets.sync_interval", sets.sync_interval)?;
        from_to("workload.elements", workload.elements, &ELEMENTS)?;
        share("workload.registers_permille", workload.registers_permille)?;
        some("sets.batch_events", sets.batch_events)?;
        some("service.capacity_per_node", service.capacity_per_node)?;
        seldom("service.report_interval", service.report_interval)
    }

    fn check_actions(&self) -> Result<(), ScenarioError> {
        let mut last = Micros::ZERO;
        for (at, timed) in self.actions.iter().enumerate() {
            let place = format!("actions[{at}]");
            if timed.at < last {
                let what = format!(
                    "is at {} s, before the previous action; sort the actions by time",
                    timed.at
                );
                return Err(FieldError::at(place, &what).into());
            }
            last = timed.at;
            self.judge_action(&timed.action)
                .map_err(|error| error.within(&place))?;
        }
        Ok(())
    }

    fn judge_action(&self, action: &Action<Target>) -> Result<(), FieldError> {
        if let Some(node) = action.node() {
            self.require_node("node", node)?;
        }
        match action {
            Action::Partition { groups } => {
                for (at, group) in groups.iter().enumerate() {
                    self.require_nodes(&format!("groups[{at}]"), group)?;
                }
            }
            Action::CutOneWay { from, to } => {
                self.require_nodes("from", from)?;
                self.require_nodes("to", to)?;
            }
            Action::Cut { a, b } | Action::Mend { a, b } => {
                self.require_link(("a", *a), ("b", *b))?;
            }
            Action::Lossy { a, b, permille } => {
                self.require_link(("a", *a), ("b", *b))?;
                share("permille", *permille)?;
            }
            Action::Link(change) => {
                self.require_link(("from", change.from), ("to", change.to))?;
                judge_link(change)?;
            }
            Action::Disk(change) => judge_disk(change)?,
            Action::Drift { ppm, .. } => {
                let holds = DRIFT.contains(&ppm.unsigned_abs());
                require("ppm", holds, "must be from -499999 to 499999")?;
            }
            Action::Jump { by, .. } => {
                require(
                    "by",
                    JUMP.contains(&by.unsigned_abs()),
                    "must be at most a year",
                )?;
            }
            Action::Campaign { node } => {
                self.require_voter(*node, "is not an initial voter, so it cannot campaign")?;
            }
            Action::Transfer { node } => {
                self.require_voter(
                    *node,
                    "is not an initial voter, so you cannot transfer to it",
                )?;
            }
            Action::Put { node, .. } | Action::Get { node, .. } => {
                let what = "is not an initial voter, so it serves no clients";
                self.require_voter(*node, what)?;
            }
            Action::Add { element, .. } | Action::Remove { element, .. } => {
                let holds = ELEMENT_BYTES.contains(&element.len());
                require("element", holds, "an element must have 1 to 64 bytes")?;
            }
            Action::ElectionTimeout { timeout, .. } => {
                // Only a timeout that the node could draw itself is not a fault.
                let least = self.raft.election_timeout;
                let what = "must be at least raft.election_timeout, and less than twice that";
                require("timeout", (least..least + least).contains(timeout), what)?;
            }
            Action::DelaySync { by, .. } => span("by", *by)?,
            _ => {}
        }
        Ok(())
    }

    /// Here and below, a role passes. The node that has the role is checked when the action runs.
    fn require_node(&self, field: &str, target: Target) -> Result<(), FieldError> {
        let Some(node) = target.id() else {
            return Ok(());
        };
        let (_, max_nodes) = self.fleet_bounds();
        let what = format_args!("there is no {node}: nodes are n1 to n{max_nodes}");
        require(field, self.is_node(node), what)
    }

    fn require_nodes(&self, field: &str, nodes: &[Target]) -> Result<(), FieldError> {
        for (at, &node) in nodes.iter().enumerate() {
            self.require_node(&format!("{field}[{at}]"), node)?;
        }
        Ok(())
    }

    fn require_voter(&self, node: Target, what: &str) -> Result<(), FieldError> {
        let votes = node.id().is_none_or(|id| id.0 <= u64::from(self.voters));
        require("node", votes, format_args!("{node} {what}"))
    }

    /// The ends of a link are two different nodes or clients.
    fn require_link(&self, a: (&str, Target), b: (&str, Target)) -> Result<(), FieldError> {
        for (field, end) in [a, b] {
            if end.id().is_some_and(|id| !CLIENT_IDS.contains(&id.0)) {
                self.require_node(field, end)?;
            }
        }
        let what = format_args!("a link needs two different ends, but both are {}", a.1);
        require(b.0, a.1 != b.1, what)
    }

    fn is_node(&self, node: NodeId) -> bool {
        (1..=u64::from(self.fleet_bounds().1)).contains(&node.0)
    }
}

fn check_network(network: &NetworkSpec) -> Result<(), FieldError> {
    ordered(
        "network.latency_max",
        "latency_min",
        network.latency_min,
        network.latency_max,
    )?;
    span("network.latency_max", network.latency_max)?;
    span("network.tail_mean", network.tail_mean)?;
    share("network.tail_permille", network.tail_permille)?;
    share("network.loss_permille", network.loss_permille)?;
    share("network.duplicate_permille", network.duplicate_permille)?;
    share("network.overtake_permille", network.overtake_permille)
}

fn check_disk(disk: &DiskSpec) -> Result<(), FieldError> {
    ordered("disk.sync_max", "sync_min", disk.sync_min, disk.sync_max)?;
    span("disk.sync_max", disk.sync_max)?;
    share("disk.torn_permille", disk.torn_permille)?;
    share("disk.lying_permille", disk.lying_permille)
}

fn check_faults(faults: &FaultSpec) -> Result<(), FieldError> {
    never_or_seldom("faults.crash_interval", faults.crash_interval)?;
    span("faults.crash_time", faults.crash_time)?;
    never_or_seldom("faults.pause_interval", faults.pause_interval)?;
    span("faults.pause_time", faults.pause_time)?;
    never_or_seldom("faults.partition_interval", faults.partition_interval)?;
    span("faults.partition_time", faults.partition_time)?;
    never_or_seldom("faults.drift_interval", faults.drift_interval)?;
    never_or_seldom("faults.jump_interval", faults.jump_interval)?;
    span("faults.jump_max", faults.jump_max)
}

fn judge_link(change: &LinkChange<Target>) -> Result<(), FieldError> {
    share("tail_permille", change.tail_permille)?;
    share("loss_permille", change.loss_permille)?;
    share("duplicate_permille", change.duplicate_permille)?;
    share("overtake_permille", change.overtake_permille)?;
    span("latency_min", change.latency_min)?;
    span("latency_max", change.latency_max)?;
    span("tail_mean", change.tail_mean)?;
    ordered(
        "latency_max",
        "latency_min",
        change.latency_min,
        change.latency_max,
    )
}

fn judge_disk(change: &DiskChange<Target>) -> Result<(), FieldError> {
    share("torn_permille", change.torn_permille)?;
    share("lying_permille", change.lying_permille)?;
    span("sync_min", change.sync_min)?;
    span("sync_max", change.sync_max)?;
    ordered("sync_max", "sync_min", change.sync_min, change.sync_max)
}

/// A share in thousandths. Here and below, a change may leave a setting as it is.
fn share(field: &str, share: impl Into<Option<u32>>) -> Result<(), FieldError> {
    let holds = share.into().is_none_or(|share| SHARE.contains(&share));
    require(field, holds, "must be at most 1000")
}

/// A latency, a sync or a fault.
fn span(field: &str, span: impl Into<Option<Micros>>) -> Result<(), FieldError> {
    let holds = span.into().is_none_or(|span| SPAN.contains(&span));
    require(field, holds, "must be at most an hour")
}

/// The upper end of what is drawn, beside the lower one.
fn ordered(
    field: &str,
    lower: &str,
    min: impl Into<Option<Micros>>,
    max: impl Into<Option<Micros>>,
) -> Result<(), FieldError> {
    let holds = min
        .into()
        .zip(max.into())
        .is_none_or(|(min, max)| min <= max);
    require(field, holds, format_args!("must be at least {lower}"))
}

/// Something that comes again and again.
fn seldom(field: &str, interval: Micros) -> Result<(), FieldError> {
    require(field, interval >= OFTEN, "must be at least 1000")
}

/// Something that may also never come.
fn never_or_seldom(field: &str, interval: Micros) -> Result<(), FieldError> {
    let holds = interval == Micros::ZERO || interval >= OFTEN;
    require(field, holds, "must be zero, or at least 1000")
}

fn some(field: &str, number: impl Into<u64>) -> Result<(), FieldError> {
    require(field, number.into() > 0, "must be at least 1")
}

fn from_to(field: &str, number: u32, range: &RangeInclusive<u32>) -> Result<(), FieldError> {
    let (least, most) = (range.start(), range.end());
    let what = format_args!("must be from {least} to {most}");
    require(field, range.contains(&number), what)
}

fn require(field: &str, holds: bool, what: impl Display) -> Result<(), FieldError> {
    if holds {
        return Ok(());
    }
    Err(FieldError::at(field, &what))
}
