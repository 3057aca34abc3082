//! The commit latency and the failover time of a cluster without loss, from its timers and round trips alone.
//!
//! It follows the rules of `docs/reference/raft.md`, and shares no code with the simulator. Times are in milliseconds.

use quorate_base::Random;

use crate::generated::Generated;

/// The mean time of a write to disk.
const DISK: f64 = 1.75;
const DRAWS: usize = 2_001;

/// A commit needs the round trip to a majority, and a follower's disk.
pub(crate) fn commit_latency(cluster: &Generated) -> f64 {
    let regions = regions_by_id(cluster);
    majority_round_trip(cluster, cluster.leader, &regions) + DISK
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
    let random = &mut Random::new(1);
    let draws = (0..DRAWS).map(|_| after_silence(cluster, &survivors, random));
    let mut times: Vec<f64> = draws.collect();
    times.sort_by(f64::total_cmp);
    times[DRAWS / 2]
}

/// The voters hear that the connections have closed, and yield to the one with the highest ID.
fn after_kill(cluster: &Generated, survivors: &[usize]) -> f64 {
    let winner = *survivors.last().unwrap();
    one_way(cluster, cluster.leader, winner) + election(cluster, winner, survivors)
}

/// Each follower's timer runs from the last heartbeat, for one to two timeouts. The first majority for a pre-vote wins.
fn after_silence(cluster: &Generated, survivors: &[usize], random: &mut Random) -> f64 {
    let timeout = f64::from(cluster.timeout);
    let mut share = || f64::from(u32::try_from(random.below(1_000)).unwrap()) / 1e3;
    let last_heartbeat = -share() * timeout / 5.0;
    let mut campaign = |&region: &usize| {
        let start =
            last_heartbeat + one_way(cluster, cluster.leader, region) + timeout * (1.0 + share());
        (
            start + majority_round_trip(cluster, region, survivors),
            region,
        )
    };
    let campaigns = survivors.iter().map(&mut campaign);
    let (won, winner) = campaigns.min_by(|a, b| a.0.total_cmp(&b.0)).unwrap();
    let round_trip = majority_round_trip(cluster, winner, survivors);
    let pause = f64::from(cluster.pause);
    // A leader that is back before the pre-vote has reached the others stays in office.
    if cluster.fault == "pause" && pause < won - round_trip / 2.0 {
        return pause + commit_latency(cluster);
    }
    won - round_trip + election(cluster, winner, survivors)
}

/// The pre-vote, the vote and the first entry take a round trip each. The vote needs two writes, and the entry one.
fn election(cluster: &Generated, winner: usize, survivors: &[usize]) -> f64 {
    3.0 * (majority_round_trip(cluster, winner, survivors) + DISK)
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
