//! The meters under generated faults, which are one-way, overlapping and repeated. Each value is calculated again from
//! its definition in the manual, and from a complete record of the run.

use std::collections::BTreeMap;

use quorate_base::{Micros, NodeId, Random};
use quorate_crdt::Dot;
use quorate_testing::scaled;
use quorate_traces::LoadSpec;
use serde_json::{Value, from_value, json};

use super::frames::{Frame, Leader, record};
use super::meters::cluster;
use crate::measure::measures::{real, seconds};
use crate::measure::planned::PlannedFaults;
use crate::measure::{Run, Subject, run, timing};
use crate::{Recording, Scenario, World};

/// Each episode has one or two faults and their repair, and leaves the cluster time to recover. In milliseconds.
const EPISODE: u64 = 4_000;
const EPISODES: u64 = 3;

fn fault(random: &mut Random, voters: u64, at: u64) -> Value {
    let node = 1 + random.below(voters);
    let others = || (1..=voters).filter(|other| *other != node);
    let (peer, rest): (u64, Vec<u64>) = (node % voters + 1, others().collect());
    let mut action = match random.below(11) {
        0 => json!({ "do": "crash", "node": node }),
        1 => json!({ "do": "kill", "node": node }),
        2 | 3 => json!({ "do": "pause", "node": node }),
        4 => json!({ "do": "isolate", "node": node }),
        5 => json!({ "do": "cut_one_way", "from": [node], "to": rest }),
        6 => json!({ "do": "cut_one_way", "from": rest, "to": [node] }),
        7 => json!({ "do": "partition", "groups": [[], [node, peer]] }),
        8 => json!({ "do": "cut", "a": node, "b": peer }),
        9 => json!({ "do": "lossy", "a": node, "b": peer, "permille": 1_000 }),
        _ => json!({ "do": "link", "from": node, "to": peer, "loss_permille": 1_000 }),
    };
    action["at"] = at.into();
    action
}

fn generated(seed: u64) -> Scenario {
    let random = &mut Random::new(seed);
    let voters = [3, 3, 4, 5][random.index(4)];
    let mut actions = Vec::new();
    for start in (0..EPISODES).map(|episode| 1_000 + episode * EPISODE) {
        let length = [30, 200, 1_500][random.index(3)];
        let mut faults = vec![fault(random, voters, start)];
        for delay in [0, length / 2] {
            if random.chance(600) {
                faults.push(fault(random, voters, start + delay));
            }
        }
        if random.chance(250) {
            // One direction of each of a node's links loses every message.
            let (node, is_outgoing) = (1 + random.below(voters), random.chance(500));
            for peer in (1..=voters).filter(|peer| *peer != node) {
                let (from, to) = if is_outgoing {
                    (node, peer)
                } else {
                    (peer, node)
                };
                let (at, loss) = (start + length / 2, 1_000);
                faults.push(json!({ "at": at, "do": "link", "from": from, "to": to, "loss_permille": loss }));
            }
        }
        let mut repairs = vec![json!({ "at": start + length, "do": "heal" })];
        for fault in &faults {
            let repair = match fault["do"].as_str().unwrap() {
                "crash" | "kill" => "restart",
                "pause" => "resume",
                _ => continue,
            };
            repairs.push(json!({ "at": start + length, "do": repair, "node": fault["node"] }));
        }
        actions.extend(faults.into_iter().chain(repairs));
    }
    let mut scenario = Scenario::quiet("", u32::try_from(voters).unwrap());
    let base = cluster(&actions.into());
    (scenario.actions, scenario.network, scenario.disk) = (base.actions, base.network, base.disk);
    scenario.seed = seed;
    scenario.until = Micros::from_millis(1_000 + EPISODES * EPISODE);
    scenario.workload.client_operations_per_second_milli = [0, 10_000][random.index(2)];
    scenario.workload.set_operations_per_second_milli = 8_000;
    scenario.workload.until = scenario.until - Micros::from_secs(2);
    scenario.sets.prune.interval = Micros::from_millis(700);
    if random.chance(400) {
        scenario.workload.elements = 20;
        scenario.workload.replacements_per_second_milli = 2_000;
        // The first copy of the set then seems to end during the first faults.
        scenario.sets.sync_interval = Micros::from_millis(500);
    }
    scenario
}

/// Measures each generated scenario, and passes the result to `check` with the record of the same run.
fn for_each_run(subject: Subject, mut check: impl FnMut(&Scenario, &Run, &[Frame])) {
    for seed in 0..scaled(400) {
        println!("seed {seed}");
        let scenario = generated(seed);
        let run = run(subject, scenario.clone(), None).unwrap();
        assert_eq!(run.overview.finding, None);
        check(&scenario, &run, &record(&run.scenario(&scenario)));
    }
}

/// Returns the lengths of the failovers. `latency` is the commit latency.
fn failovers(mut frames: &[Frame], latency: Micros) -> Vec<Micros> {
    let mut lengths = Vec::new();
    let has_majority = |frame: &Frame| frame.leader_has_majority(|node| node.can_step);
    while let Some(start) = (frames.iter()).position(|it| it.leader.is_some() && !has_majority(it))
    {
        frames = &frames[start..];
        let term = frames[0].leader.unwrap().term;
        let regained = frames.iter().find(|frame| has_majority(frame)).unwrap();
        let commits = |frame: &Frame| {
            let (leader, then) = (frame.leader.unwrap(), regained.leader.unwrap());
            let is_new = leader.term > term || leader.commit_index > then.last_index;
            // Without clients, a leader shows that it is still in office only by staying there.
            // The wait must end before the next fault of a long episode, which is another failover.
            let has_stayed = frame.at >= regained.at + Micros::from_millis(700);
            has_majority(frame) && leader.has_own_commit && (is_new || has_stayed)
        };
        let end = frames.iter().position(commits).unwrap();
        let mut to = frames[end].at;
        if frames[end].leader.unwrap().term == term {
            to = to.min(regained.at + latency);
        }
        lengths.push(to.since(frames[0].at));
        frames = &frames[end..];
    }
    lengths
}

/// Counts the leaders that were replaced although they had a running majority since the episode began.
fn needless_elections(frames: &[Frame]) -> u64 {
    let episode = |frame: &Frame| frame.at.since(Micros::from_secs(1)).0 / (1_000 * EPISODE);
    let term = |frame: &Frame| frame.leader.map(|leader| leader.term);
    let is_needless = |index: &usize| {
        let (before, after) = (&frames[index - 1], &frames[*index]);
        let mut reign = (frames[..*index].iter().rev())
            .take_while(|frame| term(frame) == term(before) && episode(frame) == episode(after));
        before.leader.is_some()
            && term(after) != term(before)
            && reign.all(|frame| frame.leader_has_majority(|node| node.is_up))
    };
    (1..frames.len()).filter(is_needless).count() as u64
}

#[test]
fn failovers_and_needless_elections_follow_their_definitions() {
    let (mut repeated, mut needless) = (0, 0);
    for_each_run(Subject::Elections, |_, run, frames| {
        // Two messages of 10 ms, and the follower's disk.
        let latency = Micros::from_millis(21);
        let lengths = failovers(frames, latency);
        let longest = lengths.iter().copied().max().unwrap_or_default();
        let count = needless_elections(frames);
        let rate = real(3_600 * count) / seconds(run.ended_at);
        assert_eq!(run.values, [seconds(longest), rate, seconds(latency)]);
        repeated += u64::from(lengths.len() > 1);
        needless += count;
    });
    assert!(repeated >= 3 && needless >= 1, "{repeated}, {needless}");
}

/// Generates three distant voters, whose leader is chosen several times before and after its crash.
fn with_transfers(seed: u64) -> Scenario {
    let random = &mut Random::new(seed);
    let mut transfer = |at: u64| {
        let (kind, node) = (
            ["transfer", "transfer", "campaign"][random.index(3)],
            1 + random.below(3),
        );
        json!({ "at": at, "do": kind, "node": node })
    };
    let crash = json!({ "at": 5_000, "do": "crash", "node": "leader" });
    let actions = json!([transfer(2_000), transfer(4_000), crash, transfer(7_000)]);
    let mut scenario = cluster(&actions);
    let regions = json!([
        { "name": "a", "nodes": [1], "delay_to": { "b": 5_000, "c": 30_000 } },
        { "name": "b", "nodes": [2], "delay_to": { "c": 20_000 } },
        { "name": "c", "nodes": [3] },
    ]);
    scenario.regions = from_value(regions).unwrap();
    scenario.network.latency_min = Micros::from_millis(1);
    scenario.workload.client_operations_per_second_milli = 10_000;
    scenario.seed = seed;
    scenario
}

#[test]
fn the_commit_latency_is_that_of_the_last_chosen_leader_before_the_fault() {
    for scenario in (0..scaled(200)).map(with_transfers) {
        let run = run(Subject::Elections, scenario.clone(), None).unwrap();
        let mut frames = record(&run.scenario(&scenario));
        frames.retain(|frame| frame.at < Micros::from_secs(5));
        let term = frames.last().unwrap().leader.unwrap().term;
        frames.retain(|frame| frame.leader.is_some_and(|leader| leader.term == term));
        let first = |holds: &dyn Fn(Leader) -> bool| {
            let frame = frames.iter().find(|frame| holds(frame.leader.unwrap()));
            frame.map(|frame| frame.at)
        };
        let mut latencies: Vec<Micros> = (frames[0].leader.unwrap().last_index..u64::MAX)
            .map_while(|index| {
                let committed = first(&|leader| leader.commit_index >= index)?;
                Some(committed.since(first(&|leader| leader.last_index >= index)?))
            })
            .collect();
        latencies.sort_unstable();
        let median = seconds(latencies[(latencies.len() - 1) / 2]);
        assert_eq!(run.values[1..], [0.0, median], "seed {}", scenario.seed);
    }
}

#[test]
fn the_time_to_agree_and_the_traffic_follow_their_definitions() {
    for_each_run(Subject::Merges, |scenario, run, frames| {
        // The measurement starts once the replicas have the initial elements, if there are any.
        let initial = frames[0]
            .nodes
            .iter()
            .find_map(|node| node.version.as_ref()?.iter().next());
        let is_warm = |frame: &Frame| {
            let is_copied = |(replica, counter)| !frame.can_spread(Dot::new(replica, counter));
            initial.is_none_or(|last| frame.at >= timing::first_copy(scenario) && is_copied(last))
        };
        let frames = &frames[frames.iter().position(is_warm).unwrap()..];
        let mut longest = Micros::ZERO;
        // An edit is done no sooner than its author's earlier ones, because replicas receive them in order.
        let mut done = BTreeMap::new();
        for (index, frame) in frames.iter().enumerate() {
            for &dot in &frame.edits {
                let end = done.entry(dot.replica).or_insert(index);
                *end = (index.max(*end)..frames.len())
                    .find(|later| !frames[*later].can_spread(dot))
                    .unwrap();
                longest = longest.max(frames[*end].at.since(frame.at));
            }
        }
        let until = scenario.workload.until;
        let sent = frames.iter().rfind(|it| it.at <= until).unwrap().sent_bytes;
        let traffic = real(sent - frames[0].sent_bytes) / seconds(until.since(frames[0].at));
        assert_eq!(run.values, [seconds(longest), traffic]);
    });
}

/// Returns the bytes that a node received on each of its returns.
fn returns(mut frames: &[Frame], id: NodeId) -> Vec<u64> {
    let mut bytes = Vec::new();
    while let Some(start) = frames.iter().position(|frame| !frame.is_present(id)) {
        frames = &frames[start..];
        let first = frames.iter().find(|frame| frame.is_present(id)).unwrap();
        // If the node leaves again before it has caught up, it must catch up with what its next return finds.
        let mut goal = None;
        let has_caught_up = |frame: &Frame| {
            if !frame.is_present(id) {
                goal = None;
                return false;
            }
            let goal = goal.get_or_insert_with(|| frame.events_near(id));
            (frame.node(id).version.as_ref()).is_some_and(|version| version.covers(goal))
        };
        frames = &frames[frames.iter().position(has_caught_up).unwrap()..];
        bytes.push(frames[0].node(id).received_bytes - first.node(id).received_bytes);
    }
    bytes
}

#[test]
fn tombstones_and_the_bytes_of_a_return_follow_their_definitions() {
    let mut repeated = 0;
    for_each_run(Subject::Tombstones, |scenario, run, frames| {
        let nodes = || frames.iter().flat_map(|frame| &frame.nodes);
        let tombstones = nodes().map(|node| node.tombstones).max();
        let memory = nodes().map(|node| node.memory_bytes).max();
        let each: Vec<Vec<u64>> = scenario.voter_ids().map(|id| returns(frames, id)).collect();
        let bytes = each.iter().flatten().copied().max();
        let expected = [tombstones, memory, bytes].map(|most| real(most.unwrap_or(0)));
        assert_eq!(run.values, expected);
        repeated += u64::from(each.iter().any(|bytes| bytes.len() > 1));
    });
    assert!(repeated >= 3, "{repeated}");
}

/// Generates a fleet that grows and shrinks with its load. Some fleets are overloaded from the start.
fn under_load(seed: u64) -> Scenario {
    let random = &mut Random::new(seed);
    let mut scenario = Subject::Scaling.scenario();
    let (low, at) = ([100, 450][random.index(2)], 20 + random.below(40));
    let rise = json!({ "at": Micros::from_secs(at), "do": "set_load", "requests_per_second": 600 });
    let start = json!({ "at": 0, "do": "set_load", "requests_per_second": low });
    scenario.actions = from_value(json!([start, rise])).unwrap();
    if random.chance(500) {
        let (high, period_s) = (low + 400, 200);
        (scenario.load, scenario.actions) = (
            LoadSpec::Diurnal {
                low,
                high,
                period_s,
            },
            Vec::new(),
        );
    }
    scenario.seed = seed;
    scenario.until = Micros::from_secs(at + [5, 100][random.index(2)]);
    scenario
}

#[test]
fn overload_and_cost_follow_their_definitions() {
    let mut cold_starts = 0;
    for scenario in (0..scaled(300)).map(under_load) {
        let run = run(Subject::Scaling, scenario.clone(), None).unwrap();
        let mut world = World::new(run.scenario(&scenario), None, Recording::Off).unwrap();
        let mut totals = Vec::new();
        for second in 0..=run.ended_at.as_secs() {
            while world.step_until(Micros::from_secs(second)) {}
            totals.push(world.totals());
        }
        let at = |second: u64| totals[usize::try_from(second).unwrap()];
        let before = scenario
            .actions
            .last()
            .map_or(0, |rise| rise.at.as_secs() - 1);
        // A load that changes all the time has no quiet start. The overload from its first second does not count.
        let is_cold = |second: &u64| before == 0 && at(*second).overloaded_seconds == *second;
        let cold = (1..=run.ended_at.as_secs()).take_while(is_cold).last();
        cold_starts += u64::from(cold.is_some());
        let excluded = at(cold.unwrap_or(before)).overloaded_seconds;
        let overload = world.totals().overloaded_seconds - excluded;
        let cost = at(scenario.until.as_secs()).node_seconds - at(before).node_seconds;
        assert_eq!(
            run.values,
            [real(overload), real(cost) / 60.0],
            "{}",
            scenario.seed
        );
    }
    assert!(cold_starts > 0);
}

/// A question is posed without running its scenario, so the plan must predict what the actions do.
#[test]
fn the_planned_faults_are_those_that_the_run_has() {
    for seed in 0..scaled(4_000) {
        let random = &mut Random::new(seed);
        let mut actions: Vec<Value> = (0..4).map(|at| fault(random, 3, at)).collect();
        let repairs = [
            json!({ "do": "heal" }),
            json!({ "do": "mend", "a": 2, "b": 1 }),
            json!({ "do": "lossy", "a": 1, "b": 2, "permille": 10 }),
            json!({ "do": "link", "from": 2, "to": 3, "loss_permille": 0 }),
            json!({ "do": "partition", "groups": [] }),
        ];
        let index = 1 + random.index(3);
        actions[index] = repairs[random.index(repairs.len())].clone();
        actions[index]["at"] = index.into();
        let mut scenario = cluster(&actions.into());
        scenario.actions.remove(0);
        scenario.until = Micros::from_millis(4);

        let frames = record(&scenario);
        let with_majority = |count: usize| -> Vec<NodeId> {
            let frame = frames.iter().find(|it| it.actions == count).unwrap();
            let has_majority = |id: &NodeId| frame.has_majority(*id, |node| node.can_step);
            scenario.voter_ids().filter(has_majority).collect()
        };
        let planned = PlannedFaults::of(&scenario);
        let first = (0..4).find(|index| with_majority(index + 1).len() < 3);
        assert_eq!(planned.first, first, "{:?}", scenario.actions);
        let has_spare_voter = with_majority(4).len() == 3;
        assert_eq!(
            planned.has_spare_voter, has_spare_voter,
            "{:?}",
            scenario.actions
        );
    }
}
