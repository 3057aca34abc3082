//! Closed connections in an otherwise healthy group: how soon a dead leader is replaced, and that a live one stays.

use quorate_base::{Micros, NodeId};
use quorate_host::Request;
use quorate_testing::sweep;

use super::clients::Caller;
use super::{ELECTION_TIMEOUT, Event, World};
use crate::{Faults, Setup};

const SEEDS: u64 = 40;
const NEVER: Micros = Micros::from_secs(3_600);

/// Three or five voters with busy clients and a fast network, at some time after their first election.
fn running(seed: u64) -> (World, NodeId) {
    let mut setup = Setup::new(if seed.is_multiple_of(2) { 3 } else { 5 });
    setup.faults = Faults::none();
    let mut world = World::new(setup, seed);
    world.events.retain(|_, it| !matches!(it, Event::Fault));
    world.nemesis.think_time = Micros::from_millis(50);
    world.nemesis.backlog_bytes = [64 << 20; 2];
    let limit = Micros::from_millis(3);
    world.network_delay = world.network_delay.min(limit);
    (world.disk_delay, world.task_delay) = (world.disk_delay.min(limit), Micros(300));
    let start = Micros::from_secs(2) + world.delay(ELECTION_TIMEOUT);
    world.run_for(start);
    let leader = world.leader().unwrap();
    (world, leader)
}

impl World {
    fn run_for(&mut self, duration: Micros) {
        let end = self.now + duration;
        self.run_until(end).unwrap();
        self.now = end;
    }

    fn highest_term(&self) -> u64 {
        let processes = self.servers.iter().filter_map(|it| it.process.as_ref());
        processes.map(|it| it.node.raft().term()).max().unwrap()
    }

    fn follower_of(&mut self, leader: NodeId) -> NodeId {
        let mut nodes = self.active_nodes();
        nodes.retain(|it| *it != leader);
        nodes[self.random.index(nodes.len())]
    }

    /// Returns the time until a node has the reply to an entry that it proposes now.
    fn time_of_write(&mut self, node: NodeId) -> Micros {
        let start = self.now;
        self.request(node, Request::OpenSession, Caller::Fault);
        let process = self.server_mut(node).process.as_mut().unwrap();
        let id = process.postpone_last_request(NEVER);
        let is_open = |world: &Self| {
            let process = world.server(node).process.as_ref();
            process.unwrap().requests.contains_key(&id)
        };
        while is_open(self) {
            assert!(self.now.since(start) < ELECTION_TIMEOUT.times(20));
            self.run_for(Micros(500));
        }
        self.now.since(start)
    }

    /// Returns by how much the term rises if the links that `is_hit` selects close `count` times.
    fn elections(&mut self, count: u64, is_hit: impl Fn([NodeId; 2]) -> bool) -> u64 {
        let term = self.highest_term();
        for _ in 0..count {
            self.break_links(&is_hit);
            let pause = ELECTION_TIMEOUT + self.delay(ELECTION_TIMEOUT);
            self.run_for(pause);
        }
        self.run_for(ELECTION_TIMEOUT.times(3));
        self.highest_term() - term
    }
}

#[test]
fn a_write_survives_the_crash_of_the_leader_without_waiting_for_a_timeout() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(seed);
        let (term, follower) = (world.highest_term(), world.follower_of(leader));
        world.break_links(|ends| ends.contains(&leader));
        world.kill(leader, NEVER);
        let time = world.time_of_write(follower);
        assert!(time.times(2) < ELECTION_TIMEOUT, "{time}");
        assert_eq!(world.highest_term(), term + 1);
    });
}

#[test]
fn a_voter_that_has_long_been_down_does_not_delay_the_election() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(2 * seed + 1);
        (world.network_delay, world.disk_delay) = (Micros(300), Micros(300));
        // The others would wait a heartbeat interval for a rival with a higher ID.
        world.kill(NodeId(if leader.0 == 5 { 4 } else { 5 }), NEVER);
        world.run_for(ELECTION_TIMEOUT.times(3));
        world.break_links(|ends| ends.contains(&leader));
        world.kill(leader, NEVER);
        let time = world.time_of_write(NodeId(if leader.0 == 1 { 2 } else { 1 }));
        assert!(time.times(5) < ELECTION_TIMEOUT, "{time}");
    });
}

#[test]
fn a_leader_that_loses_power_costs_a_timeout() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(seed);
        let follower = world.follower_of(leader);
        world.lose_power(leader, NEVER);
        let time = world.time_of_write(follower);
        assert!(time.times(2) > ELECTION_TIMEOUT, "{time}");
    });
}

#[test]
fn a_link_that_closes_once_or_flaps_causes_no_election() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(seed);
        let follower = world.follower_of(leader);
        let is_hit = |ends: [NodeId; 2]| ends.contains(&leader) && ends.contains(&follower);
        assert_eq!(world.elections(1 + seed % 3 * 8, is_hit), 0);
    });
}

#[test]
fn a_write_continues_as_soon_as_a_live_leader_is_heard_again() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(seed);
        let follower = world.follower_of(leader);
        world.break_links(|ends| ends.contains(&leader) && ends.contains(&follower));
        // A new link takes up to half a timeout, and a heartbeat a fifth.
        let time = world.time_of_write(follower);
        assert!(time < ELECTION_TIMEOUT, "{time}");
    });
}

#[test]
fn a_reset_of_all_connections_causes_at_most_one_election() {
    sweep(SEEDS, |seed| {
        let (mut world, _) = running(seed);
        assert!(world.elections(1, |_| true) <= 1);
    });
}

#[test]
fn a_node_whose_links_keep_flapping_loses_the_lead_at_most_once() {
    sweep(SEEDS, |seed| {
        let (mut world, leader) = running(seed);
        assert!(world.elections(15, |ends| ends.contains(&leader)) <= 1);
    });
}
