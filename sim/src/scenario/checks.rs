//! Validates the settings and actions of a scenario. Each error names the path of the invalid field.

use std::fmt::Display;
use std::ops::RangeInclusive;

use quorate_base::{Micros, NodeId};
use quorate_json::FieldError;

use super::limits::{
    CLIENT_IDS, CLIENT_RATE, CLIENTS, DRIFT, EDIT_RATE, ELEMENT_BYTES, ELEMENTS, ENTRIES,
    GENERATED_BYTES, JUMP, KEYS, MAX_VOTERS, METRICS_LAG, MIN_INTERVAL, NODES, RAFT_TIMER,
    REQUEST_TIMEOUT, RUN, SET_BYTES, SHARE, SPAN, STARTUP, VOTERS,
};
use super::{DiskSpec, FaultSpec, NetworkSpec, Scenario, ScenarioError, VERSION, format, regions};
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
        require(
            "until",
            RUN.contains(&self.until),
            "must be at most 5 years",
        )?;
        self.check_fleet()?;
        self.check_raft()?;
        check_network(&self.network)?;
        regions::check(&self.regions)?;
        check_disk(&self.disk)?;
        self.check_clocks()?;
        check_faults(&self.faults)?;
        self.check_sets()?;
        self.check_workload()?;
        self.check_service()?;
        self.check_actions()
    }

    /// Checks that an action is valid for this scenario, regardless of the state of a run.
    ///
    /// # Errors
    ///
    /// Returns a message if the action is invalid, for example because it names an unknown node.
    pub fn check_action(&self, action: &Action<Target>) -> Result<(), String> {
        self.check_action_fields(action).map_err(|error| {
            // A message such as "must be at most 1000" needs the field as its subject. The others have their own.
            if error.what.starts_with("must be") {
                format!("{} {}", error.path, error.what)
            } else {
                error.into_fault().what
            }
        })
    }

    fn check_fleet(&self) -> Result<(), FieldError> {
        let (min_nodes, max_nodes) = self.fleet_bounds();
        require_in_range("voters", self.voters, &VOTERS)?;
        require(
            "autoscale.guards.bounds.min_nodes",
            min_nodes >= self.voters,
            "must be at least the number of voters, which are never scaled in",
        )?;
        let is_valid = NODES.contains(&max_nodes);
        let path = "autoscale.guards.bounds.max_nodes";
        require(path, is_valid, "must be at most 100")?;
        let interval = self.autoscale.evaluation_interval();
        require_interval("autoscale.evaluation_interval_micros", interval)
    }

    fn check_raft(&self) -> Result<(), FieldError> {
        let raft = &self.raft;
        require(
            "raft.election_timeout",
            RAFT_TIMER.contains(&raft.election_timeout),
            "must be from 1000 microseconds to an hour",
        )?;
        require(
            "raft.heartbeat_interval",
            RAFT_TIMER.contains(&raft.heartbeat_interval)
                && raft.heartbeat_interval < raft.election_timeout,
            "must be at least 1000 microseconds, and below the election timeout",
        )?;
        let entries = raft.max_entries_per_append;
        require_in_range("raft.max_entries_per_append", entries, &ENTRIES)?;
        require_positive("raft.max_inflight_appends", raft.max_inflight_appends)?;
        require_in_range("raft.max_voters", raft.max_voters, &MAX_VOTERS)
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

    fn check_sets(&self) -> Result<(), FieldError> {
        let (sets, service) = (&self.sets, &self.service);
        require(
            "sets.fence_after",
            sets.fence_after == Micros::ZERO || sets.fence_after.0 / 4 >= service.report_interval.0,
            "must be zero or at least 4 times service.report_interval, so that healthy nodes are not fenced",
        )?;
        require_interval("sets.sync_interval", sets.sync_interval)?;
        require_optional_interval("sets.prune.interval", sets.prune.interval)?;
        require_positive("sets.batch_events", sets.batch_events)
    }

    fn check_workload(&self) -> Result<(), FieldError> {
        let workload = &self.workload;
        require_in_range("workload.clients", workload.clients, &CLIENTS)?;
        require_in_range("workload.keys", workload.keys, &KEYS)?;
        require(
            "workload.swaps_permille",
            SHARE.contains(&(workload.reads_permille).saturating_add(workload.swaps_permille)),
            "must be at most 1000 minus reads_permille",
        )?;
        require(
            "workload.request_timeout",
            REQUEST_TIMEOUT.contains(&workload.request_timeout),
            "must be from 1000 microseconds to an hour",
        )?;
        require_in_range("workload.elements", workload.elements, &ELEMENTS)?;
        let (shortest, longest) = GENERATED_BYTES.into_inner();
        require(
            "workload.element_bytes",
            workload.element_bytes == 0 || GENERATED_BYTES.contains(&workload.element_bytes),
            format_args!("must be zero, or from {shortest} to {longest}"),
        )?;
        require(
            "workload.element_bytes",
            u64::from(workload.elements) * u64::from(workload.element_bytes) <= SET_BYTES,
            format_args!("must be at most {SET_BYTES} divided by the number of elements"),
        )?;
        require_rate(
            "workload.client_operations_per_second_milli",
            workload.client_operations_per_second_milli,
            &CLIENT_RATE,
        )?;
        require_rate(
            "workload.set_operations_per_second_milli",
            workload.set_operations_per_second_milli,
            &EDIT_RATE,
        )?;
        require_rate(
            "workload.replacements_per_second_milli",
            workload.replacements_per_second_milli,
            &EDIT_RATE,
        )?;
        require_share("workload.registers_permille", workload.registers_permille)
    }

    fn check_service(&self) -> Result<(), FieldError> {
        let service = &self.service;
        for (path, lag) in [
            ("service.metrics_window", service.metrics_window),
            ("service.metrics_delay", service.metrics_delay),
        ] {
            require(
                path,
                METRICS_LAG.contains(&lag),
                "must be at most 10 minutes",
            )?;
        }
        require_share("service.startup_cpu_permille", service.startup_cpu_permille)?;
        require_duration("service.startup_cpu_time", service.startup_cpu_time)?;
        require_share("service.load_noise_permille", service.load_noise_permille)?;
        require_positive("service.capacity_per_node", service.capacity_per_node)?;
        let is_valid = STARTUP.contains(&service.startup);
        require("service.startup", is_valid, "must be at most a day")?;
        require_duration("service.startup_jitter", service.startup_jitter)?;
        require_interval("service.report_interval", service.report_interval)
    }

    fn check_actions(&self) -> Result<(), ScenarioError> {
        let mut last = Micros::ZERO;
        for (at, timed) in self.actions.iter().enumerate() {
            let path = format!("actions[{at}]");
            if timed.at < last {
                let what = format!(
                    "is at {} s, before the previous action; sort the actions by time",
                    timed.at
                );
                return Err(FieldError::at(path, &what).into());
            }
            last = timed.at;
            self.check_action_fields(&timed.action)
                .map_err(|error| error.within(&path))?;
        }
        Ok(())
    }

    fn check_action_fields(&self, action: &Action<Target>) -> Result<(), FieldError> {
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
                require_share("permille", *permille)?;
            }
            Action::Link(change) => {
                self.require_link(("from", change.from), ("to", change.to))?;
                check_link_change(change)?;
            }
            Action::Disk(change) => check_disk_change(change)?,
            Action::Drift { ppm, .. } => {
                let is_valid = DRIFT.contains(&ppm.unsigned_abs());
                require("ppm", is_valid, "must be from -499999 to 499999")?;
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
                let is_valid = ELEMENT_BYTES.contains(&element.len());
                require("element", is_valid, "an element must have 1 to 64 bytes")?;
            }
            Action::ElectionTimeout { timeout, .. } => {
                // Only a timeout that the node could draw itself is not a fault.
                let least = self.raft.election_timeout;
                let what = "must be at least raft.election_timeout, and less than twice that";
                require("timeout", (least..least + least).contains(timeout), what)?;
            }
            Action::DelaySync { by, .. } => require_duration("by", *by)?,
            _ => {}
        }
        Ok(())
    }

    /// Requires that the target node exists. A role always passes this and the following checks, because its node is
    /// known only when the action runs.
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

    /// Requires that the ends of a link are two different nodes or clients. Each end comes with its field name.
    fn require_link(
        &self,
        (first_field, first): (&str, Target),
        (second_field, second): (&str, Target),
    ) -> Result<(), FieldError> {
        for (field, end) in [(first_field, first), (second_field, second)] {
            let must_be_node = end.id().is_some_and(|id| !CLIENT_IDS.contains(&id.0));
            if must_be_node {
                self.require_node(field, end)?;
            }
        }
        let what = format_args!("a link needs two different ends, but both are {first}");
        require(second_field, first != second, what)
    }

    fn is_node(&self, node: NodeId) -> bool {
        let (_, max_nodes) = self.fleet_bounds();
        (1..=u64::from(max_nodes)).contains(&node.0)
    }
}

fn check_network(network: &NetworkSpec) -> Result<(), FieldError> {
    require_ordered(
        "network.latency_max",
        "latency_min",
        network.latency_min,
        network.latency_max,
    )?;
    require_duration("network.latency_max", network.latency_max)?;
    require_duration("network.tail_mean", network.tail_mean)?;
    require_share("network.tail_permille", network.tail_permille)?;
    require_share("network.loss_permille", network.loss_permille)?;
    require_share("network.duplicate_permille", network.duplicate_permille)?;
    require_share("network.overtake_permille", network.overtake_permille)
}

fn check_disk(disk: &DiskSpec) -> Result<(), FieldError> {
    require_ordered("disk.sync_max", "sync_min", disk.sync_min, disk.sync_max)?;
    require_duration("disk.sync_max", disk.sync_max)?;
    require_share("disk.torn_permille", disk.torn_permille)?;
    require_share("disk.lying_permille", disk.lying_permille)
}

fn check_faults(faults: &FaultSpec) -> Result<(), FieldError> {
    require_optional_interval("faults.crash_interval", faults.crash_interval)?;
    require_duration("faults.crash_time", faults.crash_time)?;
    require_optional_interval("faults.pause_interval", faults.pause_interval)?;
    require_duration("faults.pause_time", faults.pause_time)?;
    require_optional_interval("faults.partition_interval", faults.partition_interval)?;
    require_duration("faults.partition_time", faults.partition_time)?;
    require_optional_interval("faults.drift_interval", faults.drift_interval)?;
    require_optional_interval("faults.jump_interval", faults.jump_interval)?;
    require_duration("faults.jitter", faults.jitter)?;
    require_duration("faults.jump_max", faults.jump_max)
}

fn check_link_change(change: &LinkChange<Target>) -> Result<(), FieldError> {
    require_share("tail_permille", change.tail_permille)?;
    require_share("loss_permille", change.loss_permille)?;
    require_share("duplicate_permille", change.duplicate_permille)?;
    require_share("overtake_permille", change.overtake_permille)?;
    require_duration("latency_min", change.latency_min)?;
    require_duration("latency_max", change.latency_max)?;
    require_duration("tail_mean", change.tail_mean)?;
    require_ordered(
        "latency_max",
        "latency_min",
        change.latency_min,
        change.latency_max,
    )
}

fn check_disk_change(change: &DiskChange<Target>) -> Result<(), FieldError> {
    require_share("torn_permille", change.torn_permille)?;
    require_share("lying_permille", change.lying_permille)?;
    require_duration("sync_min", change.sync_min)?;
    require_duration("sync_max", change.sync_max)?;
    require_ordered("sync_max", "sync_min", change.sync_min, change.sync_max)
}

/// Requires a valid share in thousandths. Here and below, `None` is a setting that a change omits, and passes.
fn require_share(field: &str, share: impl Into<Option<u32>>) -> Result<(), FieldError> {
    let is_valid = share.into().is_none_or(|share| SHARE.contains(&share));
    require(field, is_valid, "must be at most 1000")
}

/// Requires a duration of at most an hour.
fn require_duration(field: &str, span: impl Into<Option<Micros>>) -> Result<(), FieldError> {
    let is_valid = span.into().is_none_or(|span| SPAN.contains(&span));
    require(field, is_valid, "must be at most an hour")
}

/// Requires that `max`, the value of `field`, is at least `min`, the value of the field `lower`.
fn require_ordered(
    field: &str,
    lower: &str,
    min: impl Into<Option<Micros>>,
    max: impl Into<Option<Micros>>,
) -> Result<(), FieldError> {
    let is_valid = min
        .into()
        .zip(max.into())
        .is_none_or(|(min, max)| min <= max);
    require(field, is_valid, format_args!("must be at least {lower}"))
}

/// Requires an interval of at least a millisecond.
fn require_interval(field: &str, interval: Micros) -> Result<(), FieldError> {
    require(
        field,
        interval >= MIN_INTERVAL,
        "must be at least 1000 microseconds",
    )
}

/// Requires an interval of at least a millisecond, or zero, which disables the event.
fn require_optional_interval(field: &str, interval: Micros) -> Result<(), FieldError> {
    let is_valid = interval == Micros::ZERO || interval >= MIN_INTERVAL;
    require(
        field,
        is_valid,
        "must be zero, or at least 1000 microseconds",
    )
}

/// Requires a rate in thousandths per second. The message also states the limit in whole operations.
fn require_rate(field: &str, rate: u32, range: &RangeInclusive<u32>) -> Result<(), FieldError> {
    let (most, whole) = (range.end(), range.end() / 1_000);
    let what = format_args!("must be at most {most}, which is {whole} a second");
    require(field, range.contains(&rate), what)
}

fn require_positive(field: &str, number: impl Into<u64>) -> Result<(), FieldError> {
    require(field, number.into() > 0, "must be at least 1")
}

fn require_in_range(
    field: &str,
    number: u32,
    range: &RangeInclusive<u32>,
) -> Result<(), FieldError> {
    let (least, most) = (range.start(), range.end());
    let what = format_args!("must be from {least} to {most}");
    require(field, range.contains(&number), what)
}

fn require(field: &str, is_valid: bool, what: impl Display) -> Result<(), FieldError> {
    if is_valid {
        return Ok(());
    }
    Err(FieldError::at(field, &what))
}
