//! States in sentences what an answer depends on, apart from what the user has set.

use quorate_base::Micros;
use quorate_traces::LoadSpec;

use super::cluster::Fault;
use super::measures::{grouped, real};
use super::units::{NEVER, decimal, listed, time};
use super::{Change, Cluster, Field, Prepared, Subject, built_in, knobs, timing};
use crate::scenario::{Region, Scenario};

/// Returns the assumptions of a comparison, given the changes that distinguish each row. One that holds only for some
/// rows names them.
pub fn assumptions(rows: &[(&[Change], &Prepared)]) -> Vec<String> {
    let mut all: Vec<&String> = Vec::new();
    for sentence in rows.iter().flat_map(|(_, prepared)| &prepared.assumptions) {
        if !all.contains(&sentence) {
            all.push(sentence);
        }
    }
    let qualified = |sentence: &String| {
        let holders = (rows.iter()).filter(|(_, prepared)| prepared.assumptions.contains(sentence));
        let names: Vec<String> = holders.map(|row| Change::phrase_all(row.0)).collect();
        if names.len() == rows.len() {
            return sentence.clone();
        }
        format!("With {}: {sentence}", listed(&names))
    };
    all.into_iter().map(qualified).collect()
}

/// What the user has given.
pub(super) enum Origin<'a> {
    BuiltIn,
    Cluster(Cluster),
    Scenario(&'a Scenario),
}

/// A prepared scenario, and how it came about.
pub(super) struct Facts<'a> {
    pub(super) subject: Subject,
    pub(super) scenario: &'a Scenario,
    pub(super) origin: Origin<'a>,
    /// Whether a change has set the setting at a path.
    pub(super) is_set: &'a dyn Fn(&str) -> bool,
    /// The time of the fault, if it had to be delayed.
    pub(super) delayed_to: Option<Micros>,
}

/// The path of a setting, and the function that states its value.
type Setting = (&'static str, fn(&Scenario) -> String);

const NETWORK: &[Setting] = &[
    ("/network/latency_max", |scenario| {
        let network = &scenario.network;
        let (least, most) = (time(network.latency_min), time(network.latency_max));
        let place = if scenario.regions.len() > 1 {
            " within a region"
        } else {
            ""
        };
        format!("A message takes {least} to {most}{place}.")
    }),
    ("/network/loss_permille", |scenario| {
        match scenario.network.loss_permille {
            0 => "No message is lost.".into(),
            loss => format!("{}% of the messages are lost.", decimal(loss.into(), 10)),
        }
    }),
    ("/network/bytes_per_second", |_| {
        "Bandwidth is unlimited.".into()
    }),
    ("/disk/sync_max", |Scenario { disk, .. }| {
        let (least, most) = (time(disk.sync_min), time(disk.sync_max));
        format!("A write to disk takes {least} to {most}.")
    }),
];

const RAFT: &[Setting] = &[
    ("/raft/election_timeout", |Scenario { raft, .. }| {
        format!("The election timeout is {}.", time(raft.election_timeout))
    }),
    ("/raft/heartbeat_interval", |Scenario { raft, .. }| {
        if raft.heartbeat_interval == built_in::heartbeat_interval(raft.election_timeout) {
            return "The heartbeat interval is a fifth of the election timeout, as in RaftNode."
                .into();
        }
        format!(
            "The heartbeat interval is {}.",
            time(raft.heartbeat_interval)
        )
    }),
    ("/raft/pre_vote", |_| {
        "Elections are Quorate’s, with pre-vote. Those of other Raft libraries differ.".into()
    }),
    ("/workload/client_operations_per_second_milli", |scenario| {
        let rate = decimal(
            scenario.workload.client_operations_per_second_milli.into(),
            1_000,
        );
        format!("Clients send requests at {rate}/s. Their own round trip is not measured.")
    }),
];

const SYNC: &[Setting] = &[
    ("/workload/element_bytes", |scenario| {
        match scenario.workload.element_bytes {
            0 => "An element is a short name that compresses well. A UUID of 36 bytes costs much more."
                .into(),
            bytes => format!("An element has {bytes} bytes."),
        }
    }),
    ("/sets/sync_interval", |Scenario { sets, .. }| {
        format!("The sync interval is {}.", time(sets.sync_interval))
    }),
    ("/sets/fanout", |scenario| match scenario.sets.fanout {
        fanout if fanout < scenario.fleet_bounds().1 - 1 => format!(
            "The fanout is {fanout}, so peers relay each edit. To model TagReplica or TagStore, which send it to every \
             peer at once, set sets.fanout to the number of peers."
        ),
        _ => "The fanout reaches every peer, as in TagReplica and TagStore.".into(),
    }),
];

const PRUNING: &[Setting] = &[
    ("/sets/prune/interval", |Scenario { sets, .. }| {
        format!("Replicas prune every {}.", time(sets.prune.interval))
    }),
    (
        "/sets/prune/stability_threshold",
        |scenario| match scenario.sets.prune.stability_threshold {
            NEVER => "A tombstone is pruned once every replica has it, and not by age.".into(),
            age => format!("A tombstone is pruned after {} at the latest.", time(age)),
        },
    ),
    ("/sets/prune/max_tombstones", |Scenario { sets, .. }| {
        let limit = grouped(sets.prune.max_tombstones.into());
        format!("Above {limit} tombstones, a replica prunes the oldest, even if a peer lacks them.")
    }),
    ("/sets/fence_after", |scenario| {
        match scenario.sets.fence_after {
            Micros::ZERO => "The absent node stays a member.".into(),
            silence => format!(
                "The others stop waiting for a node after {}.",
                time(silence)
            ),
        }
    }),
];

const SERVICE: &[Setting] = &[
    (
        "/service/capacity_per_node",
        |Scenario { service, .. }| {
            format!(
                "A node serves {} requests a second.",
                service.capacity_per_node
            )
        },
    ),
    ("/service/startup", |Scenario { service, .. }| {
        format!("A node boots in {}.", time(service.startup))
    }),
    ("/service/startup_jitter", |scenario| {
        match scenario.service.startup_jitter {
            Micros::ZERO => "Every boot takes the same time.".into(),
            jitter => format!("A boot takes up to {} longer, at random.", time(jitter)),
        }
    }),
    (
        "/service/report_interval",
        |Scenario { service, .. }| {
            format!(
                "Nodes report their load every {}.",
                time(service.report_interval)
            )
        },
    ),
];

const METRICS: &[Setting] = &[
    ("/service/metrics_delay", |scenario| {
        match scenario.service.metrics_delay {
            Micros::ZERO => "Metrics have no delay, unlike real ones.".into(),
            delay => format!("Metrics are {} old when they are reported.", time(delay)),
        }
    }),
    ("/service/metrics_window", |scenario| {
        match scenario.service.metrics_window {
            Micros::ZERO => "CPU usage is that of the last second, and no average.".into(),
            window => format!("CPU usage is an average over {}.", time(window)),
        }
    }),
    ("/service/startup_cpu_permille", |scenario| {
        match scenario.service.startup_cpu_permille {
            0 => "A new node uses no CPU to start up.".into(),
            cpu => format!(
                "A new node reports {}% more CPU while it starts up.",
                decimal(cpu.into(), 10)
            ),
        }
    }),
    ("/service/load_noise_permille", |scenario| {
        match scenario.service.load_noise_permille {
            0 => "The load has no noise, which favours a policy that follows every change.".into(),
            noise => format!(
                "The load has a noise of up to {}%, drawn every 10 s.",
                decimal(noise.into(), 10)
            ),
        }
    }),
];

/// This matters only if a new node uses CPU to start up.
const START_UP: &[Setting] = &[(
    "/service/startup_cpu_time",
    |Scenario { service, .. }| {
        format!(
            "Start-up CPU lasts {} after the boot.",
            time(service.startup_cpu_time)
        )
    },
)];

/// The settings that every scenario file has to state.
const FLEET: &[Setting] = &[
    ("/autoscale/strategy", |scenario| {
        let kind = scenario.autoscale.strategy().kind();
        format!("The strategy is {}.", knobs::STRATEGY.label(kind))
    }),
    ("/autoscale/guards/bounds/min_nodes", |scenario| {
        format!(
            "The fleet has at least {} nodes.",
            scenario.fleet_bounds().0
        )
    }),
    ("/autoscale/guards/bounds/max_nodes", |scenario| {
        format!("The fleet has at most {} nodes.", scenario.fleet_bounds().1)
    }),
];

impl Facts<'_> {
    pub(super) fn sentences(&self) -> Vec<String> {
        let mut all = self.layout();
        all.extend(self.actions());
        all.extend(self.workload());
        let is_own = matches!(self.origin, Origin::Scenario(_));
        let start_up = match self.scenario.service.startup_cpu_permille {
            0 => &[],
            _ => START_UP,
        };
        let groups: &[&[Setting]] = match self.subject {
            Subject::Merges => &[SYNC, NETWORK],
            Subject::Tombstones => &[PRUNING, SYNC, NETWORK],
            Subject::Elections => &[RAFT, NETWORK],
            Subject::Scaling if is_own => &[SERVICE, METRICS, start_up],
            Subject::Scaling => &[FLEET, SERVICE, METRICS, start_up],
        };
        // A file does not tell a default from the same value written out, so both count as not set.
        let trees = [self.scenario, &Scenario::quiet("", self.scenario.voters)]
            .map(|scenario| serde_json::to_value(scenario).expect("plain data has a JSON form"));
        for (path, state) in groups.iter().copied().flatten() {
            let is_default = trees[0].pointer(path) == trees[1].pointer(path);
            if !(self.is_set)(path) && (is_default || !is_own) {
                all.push(state(self.scenario));
            }
        }
        all.extend(self.times());
        all
    }

    /// States where the voters are, unless the user has placed each of them.
    fn layout(&self) -> Vec<String> {
        let Scenario {
            regions, voters, ..
        } = self.scenario;
        let (is_built_in, is_resized) = (
            matches!(self.origin, Origin::BuiltIn),
            (self.is_set)("/voters"),
        );
        let mut sentences = Vec::new();
        if regions.len() < 2 {
            if is_built_in && !is_resized {
                sentences.push(format!("The cluster has {voters} voters in one region."));
            }
            return sentences;
        }
        let listing = |id| regions.iter().position(|region| region.nodes.contains(&id));
        let mut counts = vec![0; regions.len()];
        for (turn, id) in self.scenario.voter_ids().enumerate() {
            counts[listing(id).unwrap_or(turn % regions.len())] += 1;
        }
        if is_resized || self.scenario.voter_ids().any(|id| listing(id).is_none()) {
            let share = |(count, region): (u32, &Region)| format!("{count} in {}", region.name);
            let shares: Vec<String> = counts.into_iter().zip(regions).map(share).collect();
            sentences.push(format!("The voters are {}.", listed(&shares)));
        }
        if let Origin::Cluster(cluster) = &self.origin
            && let Some(ping) = cluster.raised_ping().map(time)
        {
            sentences.push(format!(
                "A ping time below {ping} counts as {ping}, the round trip within a region."
            ));
        }
        if is_built_in {
            let mut delays = Vec::new();
            for region in regions {
                for (other, delay) in &region.delay_to {
                    delays.push(format!(
                        "{} between {} and {other}",
                        time(delay.times(2)),
                        region.name
                    ));
                }
            }
            sentences.push(format!("A round trip takes a further {}.", listed(&delays)));
        }
        sentences
    }

    /// States the faults that the user did not write.
    fn actions(&self) -> Vec<String> {
        let own = match &self.origin {
            Origin::Cluster(cluster) if self.subject != Subject::Scaling => {
                return self.described_fault(cluster);
            }
            Origin::Scenario(own) => own.actions.len(),
            _ => 0,
        };
        let added = self.scenario.actions.iter().skip(own);
        let added: Vec<String> = added
            .map(|timed| format!("{} at {}", timed.action, time(timed.at)))
            .collect();
        let mut sentences = Vec::new();
        if !added.is_empty() {
            sentences.push(format!("In each run, {}.", listed(&added)));
        }
        if matches!(self.origin, Origin::Cluster(_)) {
            sentences.push("This question leaves out the fault and the set.".into());
        }
        sentences
    }

    fn described_fault(&self, cluster: &Cluster) -> Vec<String> {
        let mut sentences = Vec::new();
        match self.subject {
            Subject::Elections => {
                if cluster.leader.is_none() && cluster.uses(Field::Leader, self.subject) {
                    sentences.push(match cluster.leader_region() {
                        Some(region) => format!(
                            "The leader is in {}, and is hit by the fault. Otherwise there is no failover.",
                            cluster.name(region)
                        ),
                        None => "The leader is whichever voter wins the first election.".into(),
                    });
                }
                sentences.push(if cluster.fault == Fault::Pause {
                    let (pause, length) = (time(cluster.pause), time(self.scenario.until));
                    format!(
                        "The leader pauses once for {pause} in each run of {length}. Needless elections are counted \
                         at that rate of pauses."
                    )
                } else {
                    "The fault happens once in each run, and is not repaired.".into()
                });
            }
            Subject::Tombstones => {
                let absence = time(cluster.absence);
                sentences.push(format!(
                    "The fault lasts {absence}, and the disks survive it."
                ));
            }
            _ => sentences.push("This question leaves out the fault.".into()),
        }
        sentences
    }

    /// States the edits or the load.
    fn workload(&self) -> Option<String> {
        let workload = &self.scenario.workload;
        let rate = decimal(timing::edit_rate(workload), 1_000);
        let elements = grouped(real(workload.elements.into()));
        let is_own = matches!(self.origin, Origin::Scenario(_));
        Some(match (self.subject, &self.scenario.load) {
            (_, LoadSpec::Trace(trace)) => {
                let length = time(self.scenario.until);
                format!(
                    "Only the first {length} of a run with the trace {} are played.",
                    trace.name
                )
            }
            (
                Subject::Scaling,
                LoadSpec::Constant {
                    requests_per_second,
                },
            ) if !is_own => format!(
                "The load is {requests_per_second} requests a second. The spike lasts 120 s, so no overload is longer."
            ),
            (Subject::Elections | Subject::Scaling, _) => return None,
            _ if timing::edit_rate(workload) == 0 => return None,
            _ if workload.replacements_per_second_milli == 0 => format!(
                "The set starts empty. Edits come at {rate}/s, at any node, and use {elements} different elements."
            ),
            _ => {
                let place = if workload.replace_anywhere {
                    "any"
                } else {
                    "one"
                };
                format!(
                    "The set starts with {elements} elements on every replica. Edits come at {rate}/s, at {place} \
                     node, and each replaces an element."
                )
            }
        })
    }

    /// States when the measurement begins and ends.
    fn times(&self) -> Vec<String> {
        let scenario = self.scenario;
        let event = if self.subject == Subject::Scaling {
            "change of the load"
        } else {
            "fault"
        };
        let mut sentences = Vec::new();
        if self.subject == Subject::Merges && timing::edit_rate(&scenario.workload) > 0 {
            let length = time(scenario.workload.until.since(timing::first_copy(scenario)));
            sentences.push(format!("The slowest edit in {length} of edits counts."));
        }
        if let (Some(at), Origin::Scenario(_)) = (self.delayed_to, &self.origin) {
            let at = time(at);
            sentences.push(format!(
                "The {event} and all after it wait until {at}, when the cluster is warm."
            ));
        }
        if self.subject == Subject::Scaling {
            sentences.push(match timing::first_change_of_load(scenario) {
                Some(start) => {
                    let length = time(scenario.until.since(start));
                    format!("The fleet first fits itself to the load. Node-minutes count for {length} from the {event}.")
                }
                None => "Only the voters run at first. An overload from the start does not count.".into(),
            });
        }
        if scenario.faults.jitter > Micros::ZERO && !(self.is_set)("/faults/jitter") {
            sentences.push(format!(
                "Each run delays the {event} a little, to meet the timers in another phase."
            ));
        }
        let patience = time(self.subject.patience(scenario));
        sentences.push(format!(
            "“Never” means no recovery within {patience} after a run’s planned end."
        ));
        sentences
    }
}
