//! The commit latency and the failover time of a cluster without loss, from its timers and round trips alone.
//!
//! It follows the rules of `docs/reference/raft.md`, and shares no code with the simulator. Times are in milliseconds.

use quorate_base::Random;

use crate::generated::Generated;

/// The shortest and the longest write to disk.
const DISK: [f64; 2] = [0.5, 3.0];
const DRAWS: usize = 2_001;

/// A commit needs the entry on the disks of a majority.
pub(crate) fn commit_latency(cluster: &Generated) -> f64 {
    let regions = regions_by_id(cluster);
    durable_round_trip(cluster, cluster.leader, &regions)
}

/// Returns the median time from the fault until the next commit.
pub(crate) fn failover(cluster: &Generated) -> f64 {
    let mut survivors = regions_by_id(cluster);
    if cluster.fault == "region" {
        survivors.retain(|region| *region != cluster.leader);
    } else {
        let leader = survivors
            .iter()
            .position(|region| *region == cluster.leader);
        survivors.remove(leader.unwrap());
    }
    if cluster.fault == "kill" {
        return after_kill(cluster, &survivors);
    }
    let elections: Vec<f64> = (0..cluster.voters.len())
        .map(|region| {
            if survivors.contains(&region) {
                election(cluster, region, &survivors)
            } else {
                f64::INFINITY
            }
        })
        .collect();
    let latency = commit_latency(cluster);
    median(|random| {
        let (start, winner) = first_campaign(cluster, &survivors, random);
        let heard = start + majority_round_trip(cluster, winner, &survivors) / 2.0;
        let pause = f64::from(cluster.pause);
        // A leader that is back before the pre-vote has reached the others stays in office.
        if cluster.fault == "pause" && pause < heard {
            pause + latency
        } else {
            start + elections[winner]
        }
    })
}

/// The voters hear that the connections have closed, and yield to the one with the highest ID.
fn after_kill(cluster: &Generated, survivors: &[usize]) -> f64 {
    let winner = *survivors.last().unwrap();
    one_way(cluster, cluster.leader, winner) + election(cluster, winner, survivors)
}

/// Returns the start and the region of the first pre-vote that gets a majority. Each follower's timer runs from the
/// last heartbeat, for one to two timeouts.
fn first_campaign(cluster: &Generated, survivors: &[usize], random: &mut Random) -> (f64, usize) {
    let timeout = f64::from(cluster.timeout);
    let last_heartbeat = -between(random, [0.0, timeout / 5.0]);
    let campaigns = survivors.iter().map(|&region| {
        let heard = last_heartbeat + one_way(cluster, cluster.leader, region);
        (heard + between(random, [timeout, 2.0 * timeout]), region)
    });
    let end =
        |&(start, region): &(f64, usize)| start + majority_round_trip(cluster, region, survivors);
    campaigns.min_by(|a, b| end(a).total_cmp(&end(b))).unwrap()
}

/// The pre-vote takes a round trip. The winner then stores its own vote, and a majority stores theirs and its entry.
fn election(cluster: &Generated, winner: usize, survivors: &[usize]) -> f64 {
    majority_round_trip(cluster, winner, survivors)
        + f64::midpoint(DISK[0], DISK[1])
        + 2.0 * durable_round_trip(cluster, winner, survivors)
}

/// Returns the median time until a voter in the region `from` knows that a majority of `running` has stored something.
fn durable_round_trip(cluster: &Generated, from: usize, running: &[usize]) -> f64 {
    let own = running.iter().position(|region| *region == from).unwrap();
    median(|random| {
        let ping = |(at, to): (usize, &usize)| {
            if at == own {
                0
            } else {
                cluster.pings[from][*to]
            }
        };
        let pings = running.iter().enumerate().map(ping);
        let mut times: Vec<f64> = pings
            .map(|ping| f64::from(ping) + between(random, DISK))
            .collect();
        times.sort_by(f64::total_cmp);
        times[cluster.voters.iter().sum::<u32>() as usize / 2]
    })
}

fn median(mut draw: impl FnMut(&mut Random) -> f64) -> f64 {
    let random = &mut Random::new(1);
    let mut values: Vec<f64> = (0..DRAWS).map(|_| draw(random)).collect();
    values.sort_by(f64::total_cmp);
    values[DRAWS / 2]
}

fn between(random: &mut Random, [low, high]: [f64; 2]) -> f64 {
    low + (high - low) * f64::from(u32::try_from(random.below(1_000)).unwrap()) / 1e3
}

/// Returns the round trip from a voter in the region `from` to the nearest majority among `running`, which include it.
fn majority_round_trip(cluster: &Generated, from: usize, running: &[usize]) -> f64 {
    let mut pings: Vec<u32> = running.iter().map(|to| cluster.pings[from][*to]).collect();
    pings.sort_unstable();
    pings[cluster.voters.iter().sum::<u32>() as usize / 2].into()
}

fn one_way(cluster: &Generated, from: usize, to: usize) -> f64 {
    f64::from(cluster.pings[from][to]) / 2.0
}

/// Returns the region of each voter. IDs are dealt to the regions in turn.
fn regions_by_id(cluster: &Generated) -> Vec<usize> {
    let in_round = |round| (0..cluster.voters.len()).filter(move |at| cluster.voters[*at] > round);
    (0..9).flat_map(in_round).collect()
}
