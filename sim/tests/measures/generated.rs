//! Generates described clusters with their faults.

use quorate_base::{Micros, Random};
use quorate_sim::Scenario;
use quorate_sim::measure::Subject;

use crate::{about, prepared};

/// A cluster in the terms that a calculation needs. Times are in milliseconds.
#[derive(Clone, Debug)]
pub(crate) struct Generated {
    /// The voters in each region.
    pub(crate) voters: Vec<u32>,
    /// The round trip between each two regions. It is 1 within a region.
    pub(crate) pings: Vec<Vec<u32>>,
    pub(crate) fault: &'static str,
    /// The region of the leader, and of the fault.
    pub(crate) leader: usize,
    pub(crate) timeout: u32,
    pub(crate) pause: u32,
    pub(crate) loss_percent: u32,
    /// Further changes for the question on scaling.
    service: String,
}

fn between(random: &mut Random, low: u32, high: u32) -> u32 {
    low + u32::try_from(random.below((high - low + 1).into())).unwrap()
}

impl Generated {
    /// Draws 3 to 7 voters in up to four regions, with a timeout of 3 to 10 times their longest round trip.
    pub(crate) fn new(seed: u64) -> Self {
        let random = &mut Random::new(seed);
        let total = between(random, 3, 7);
        let mut voters = vec![1; between(random, 1, total.min(4)) as usize];
        while voters.iter().sum::<u32>() < total {
            let region = random.index(voters.len());
            voters[region] += 1;
        }
        // Regions on a map, so that no detour is faster than the direct way.
        let mut place = |_| (between(random, 0, 120), between(random, 0, 60));
        let places: Vec<(u32, u32)> = voters.iter().map(&mut place).collect();
        let ping = |a: usize, b: usize| {
            let distance = places[a].0.abs_diff(places[b].0) + places[a].1.abs_diff(places[b].1);
            if a == b { 1 } else { 5 + distance }
        };
        let regions = || 0..voters.len();
        let row = |a| regions().map(|b| ping(a, b)).collect();
        let pings: Vec<Vec<u32>> = regions().map(row).collect();
        let longest = pings.iter().flatten().copied().max().unwrap();
        let timeout = (longest * between(random, 3, 10)).max(between(random, 150, 500));
        let leader = random.index(voters.len());
        let survives_region = 2 * voters[leader] < total;
        let faults = ["leader", "node", "kill", "pause", "region"];
        let strategy = ["quorate", "hpa", "kpa", "threshold"][random.index(4)];
        let boot = between(random, 5, 40);
        Self {
            fault: faults[random.index(4 + usize::from(survives_region))],
            pause: timeout * between(random, 2, 30) / 10,
            loss_percent: [0, 0, 1, 5][random.index(4)],
            service: format!("/autoscale/strategy={strategy} /service/startup={boot}s"),
            voters,
            pings,
            leader,
            timeout,
        }
    }

    pub(crate) fn description(&self) -> String {
        let regions = (self.voters.iter().enumerate()).map(|(at, count)| format!("r{at}:{count}"));
        let mut parts = vec![regions.collect::<Vec<_>>().join(",")];
        let pings = (self.pings.iter().enumerate()).flat_map(|(at, row)| &row[at + 1..]);
        let pings: Vec<String> = pings.map(u32::to_string).collect();
        if !pings.is_empty() {
            parts.push(format!("ping:{}", pings.join(",")));
        }
        let Self {
            fault,
            leader,
            pause,
            ..
        } = self;
        parts.push(format!(
            "fault:{fault}/in:r{leader}/leader:r{leader}/pause:{pause}ms"
        ));
        parts.push("elements:20/edits:2/absence:10s".into());
        parts.join("/")
    }

    /// Returns the scenario of a subject's question, with further changes.
    pub(crate) fn scenario(&self, subject: Subject, further: &str) -> Scenario {
        let own = match subject {
            Subject::Elections => format!("/raft/election_timeout={}ms", self.timeout),
            Subject::Scaling => self.service.clone(),
            Subject::Merges | Subject::Tombstones => String::new(),
        };
        let changes = format!(
            "/network/loss_permille={}% {own} {further}",
            self.loss_percent
        );
        let mut scenario = prepared(&about(subject, &self.description()), &changes);
        if subject == Subject::Elections {
            shorten(&mut scenario);
        }
        scenario
    }
}

/// Moves the fault of a described cluster to six election timeouts, and ends the run with its last action.
fn shorten(scenario: &mut Scenario) {
    let (old, new) = (
        scenario.faults.jitter_from,
        scenario.raft.election_timeout.times(6),
    );
    for timed in &mut scenario.actions {
        timed.at = if timed.at >= old {
            new + timed.at.since(old)
        } else {
            timed.at.min(Micros(new.0 / 2))
        };
    }
    scenario.faults.jitter_from = new;
    scenario.until = scenario.actions.last().unwrap().at + Micros(1);
}

/// Multiplies the delays of the network and of the disks.
pub(crate) fn scale_delays(scenario: &mut Scenario, percent: u64) {
    let (network, disk) = (&mut scenario.network, &mut scenario.disk);
    let local = [
        &mut network.latency_min,
        &mut network.latency_max,
        &mut disk.sync_min,
        &mut disk.sync_max,
    ];
    let distances = (scenario.regions.iter_mut()).flat_map(|region| region.delay_to.values_mut());
    for time in local.into_iter().chain(distances) {
        time.0 = time.0 * percent / 100;
    }
}

/// Multiplies every time that a failover or the spreading of an edit depends on, and so multiplies those too.
pub(crate) fn scale_time(scenario: &mut Scenario, percent: u64) {
    scale_delays(scenario, percent);
    let workload = &mut scenario.workload;
    for rate in [
        &mut workload.client_operations_per_second_milli,
        &mut workload.replacements_per_second_milli,
    ] {
        *rate = u32::try_from(u64::from(*rate) * 100 / percent).unwrap();
    }
    let timers = [
        &mut scenario.raft.election_timeout,
        &mut scenario.raft.heartbeat_interval,
        &mut scenario.sets.sync_interval,
        &mut scenario.faults.jitter,
        &mut scenario.faults.jitter_from,
        &mut workload.until,
        &mut scenario.until,
    ];
    let actions = scenario.actions.iter_mut().map(|timed| &mut timed.at);
    for time in timers.into_iter().chain(actions) {
        time.0 = time.0 * percent / 100;
    }
}

/// Delays the question's fault and all that follows it.
pub(crate) fn lengthen_quiet_start(scenario: &mut Scenario, by: Micros) {
    let from = scenario.faults.jitter_from;
    let actions = scenario.actions.iter_mut().map(|timed| &mut timed.at);
    for time in actions.chain([&mut scenario.faults.jitter_from, &mut scenario.until]) {
        if *time >= from {
            *time = *time + by;
        }
    }
}
