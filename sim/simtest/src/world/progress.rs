//! Progress during one lasting fault. Among random faults, a group owes progress only after they have ended.

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Status};
use quorate_testing::sweep;

use super::database::Database;
use super::{Event, World};
use crate::{Faults, Setup};

const SEEDS: u64 = 12;

/// Three voters with busy clients, and no fault or checkpoint.
pub(super) fn calm(seed: u64, is_durable: bool) -> World {
    let mut setup = Setup::new(3);
    setup.faults = Faults::none();
    let mut world = World::new(setup, seed);
    world
        .events
        .retain(|_, event| !matches!(event, Event::Fault));
    world.nemesis.think_time = Micros::from_millis(50);
    world.nemesis.snapshot_bytes = 1_500;
    world.nemesis.backlog_bytes = [64 << 20; 2];
    for server in &mut world.servers {
        server.database = Database::new(is_durable);
    }
    world
}

impl World {
    /// Runs until a second of the run, and returns the number of commands that were answered meanwhile.
    fn run_to(&mut self, second: u64) -> usize {
        let before = self.oracle.observed;
        self.run_until(Micros::from_secs(second)).unwrap();
        self.oracle.observed - before
    }

    fn status(&self, node: NodeId) -> Status {
        self.server(node).process.as_ref().unwrap().node.status()
    }

    fn follower(&self) -> NodeId {
        NodeId(self.leader().unwrap().0 % 3 + 1)
    }
}

#[cfg(feature = "mutants")]
#[test]
fn a_healthy_group_sends_nothing_twice_and_fails_no_request() {
    sweep(5 * SEEDS, |seed| {
        let mut world = calm(seed, seed % 2 == 0);
        (world.network_delay, world.disk_delay, world.task_delay) =
            (Micros(900), Micros(900), Micros(300));
        let waste = |world: &World| {
            let processes = world.servers.iter().flat_map(|it| &it.process);
            processes.map(|it| it.watch.waste).sum::<usize>()
        };
        world.run_to(2);
        let before = waste(&world);
        assert!(world.run_to(5) > 50);
        assert_eq!(waste(&world), before);
    });
}

#[test]
fn a_leader_whose_disk_hangs_hands_over_and_its_log_stops_growing() {
    sweep(SEEDS, |seed| {
        let mut world = calm(seed, seed % 2 == 0);
        world.run_to(2);
        let hung = world.leader().unwrap();
        world.server_mut(hung).disk_stalled_until = Micros::from_secs(11);
        world.run_to(7);
        assert_ne!(world.leader().unwrap(), hung);
        let last_index = |world: &World| {
            world
                .server(hung)
                .process
                .as_ref()
                .unwrap()
                .node
                .raft()
                .last_index()
        };
        let before = last_index(&world);
        assert!(world.run_to(10) > 0);
        assert_eq!(last_index(&world), before);
        assert!(world.status(hung).disk_stall >= Micros::from_secs(7));
        world.run().unwrap();
        assert_eq!(
            (world.coverage.hung_disks, world.status(hung).disk_stall),
            (1, Micros::ZERO)
        );
    });
}

#[cfg(feature = "machine")]
#[test]
fn a_leader_whose_database_hangs_hands_over() {
    sweep(SEEDS, |seed| {
        let mut world = calm(seed, true);
        world.run_to(2);
        let hung = world.leader().unwrap();
        let process = world.server_mut(hung).process.as_mut().unwrap();
        process.machine.stalled_until = Micros::from_secs(9);
        world.run_to(7);
        assert_ne!(world.leader().unwrap(), hung);
        world.run().unwrap();
    });
}

#[test]
fn slow_snapshots_slow_commands_down_and_never_stop_them() {
    sweep(SEEDS, |seed| {
        let mut world = calm(seed, false);
        (world.nemesis.max_log_bytes, world.nemesis.snapshot_bytes) = (2_000, 1 << 20);
        world.nemesis.snapshot_time = Some(Micros::from_secs(3));
        world.run_to(6);
        let before = world.status(NodeId(1)).commit_index;
        for second in [8, 10] {
            assert!(
                world.run_to(second) > 0,
                "no command before second {second}"
            );
        }
        // The limit allows about 25 entries in this time, and the clients would send 100 or more.
        let entries = world.status(NodeId(1)).commit_index - before;
        assert!(entries < 60, "{entries}");
        world.run().unwrap();
    });
}

#[test]
fn a_member_with_a_full_backlog_catches_up_from_the_log() {
    sweep(SEEDS, |seed| {
        let mut world = calm(seed, seed % 2 == 0);
        (world.nemesis.backlog_bytes, world.nemesis.snapshot_bytes) = ([2_000; 2], 300);
        world.run_to(2);
        let (slow, installed) = (world.follower(), world.coverage.installed_snapshots);
        let set_stall = |world: &mut World, until| {
            world
                .server_mut(slow)
                .process
                .as_mut()
                .unwrap()
                .machine
                .stalled_until = until;
        };
        set_stall(&mut world, Micros::MAX);
        let leader = world.leader().unwrap();
        while world
            .status(leader)
            .followers
            .iter()
            .all(|it| it.lag < Some(20))
            && world.now < Micros::from_secs(9)
        {
            world
                .run_until(world.now + Micros::from_millis(100))
                .unwrap();
        }
        set_stall(&mut world, Micros::ZERO);
        for (_, event) in world.events.split_off(&(Micros::MAX, 0)) {
            world.at(world.now, event);
        }
        world.run().unwrap();
        assert_eq!(world.coverage.installed_snapshots, installed);
    });
}

#[cfg(feature = "machine")]
#[test]
fn a_durable_state_needs_a_snapshot_only_for_a_new_member() {
    sweep(SEEDS, |seed| {
        let mut world = calm(seed, true);
        for second in 2..8 {
            world.run_to(second);
            let mut files = world.servers.iter().flat_map(|it| it.disk.files());
            assert!(!files.any(|file| matches!(file, File::Snapshot(_))));
            if second == 4 {
                world.lose_power(world.follower(), Micros::from_secs(2));
            }
        }
        let status = world.status(world.leader().unwrap());
        assert!(
            status.commit_index - status.snapshot_index < 40,
            "{status:?}"
        );
        assert_eq!(
            (
                world.coverage.resumed_states,
                world.coverage.installed_snapshots
            ),
            (1, 0)
        );
        world.nemesis.snapshot_time = Some(Micros::from_secs(1));
        world.replace(world.follower());
        assert!(world.run_to(9) > 0);
        world.run().unwrap();
        assert_eq!(world.coverage.installed_snapshots, 1);
    });
}

#[cfg(feature = "machine")]
mod durable {
    use quorate_host::Request;

    use super::super::clients::Caller;
    use super::super::machine::Machine;
    use super::*;

    fn machine(world: &mut World, node: NodeId) -> &mut Machine {
        &mut world.server_mut(node).process.as_mut().unwrap().machine
    }

    #[test]
    fn a_long_replay_is_committed_in_steps_and_is_no_hung_disk() {
        sweep(SEEDS, |seed| {
            let mut world = calm(seed, true);
            world.nemesis.snapshot_bytes = 1 << 20;
            world.run_to(9);
            let node = world.follower();
            world.kill(node, Micros::ZERO);
            world.server_mut(node).database = Database::new(true);
            world.start(node).unwrap();
            machine(&mut world, node).slow_entries = [Micros::from_millis(100); 100].into();
            for second in [12, 14, 16] {
                let before = world.server(node).database.executed;
                world.run_to(second);
                assert!(world.server(node).database.executed > before);
            }
            assert_eq!(world.coverage.hung_disks, 0);
        });
    }

    #[test]
    fn a_long_load_is_no_hung_disk() {
        sweep(SEEDS, |seed| {
            let mut world = calm(seed, true);
            world.run_to(3);
            world.replace(world.follower());
            let newcomer = NodeId(4);
            world.server_mut(newcomer).database = Database::new(true);
            world.start(newcomer).unwrap();
            machine(&mut world, newcomer).stalled_until = Micros::from_secs(9);
            world.run().unwrap();
            assert!(world.coverage.installed_snapshots > 0);
            assert_eq!(world.coverage.hung_disks, 0);
        });
    }

    #[test]
    fn a_command_that_is_slow_everywhere_causes_no_election() {
        sweep(SEEDS, |seed| {
            let mut world = calm(seed, true);
            world.run_to(2);
            let leader = world.leader().unwrap();
            let term = world.status(leader).term;
            let nodes = world.active_nodes();
            // An entry in progress would not take its duration from the list, and the next command would be slow.
            let is_busy = |it: Status| it.applied_index < it.commit_index;
            for millis in 2_001..2_500 {
                if nodes.iter().any(|node| is_busy(world.status(*node))) {
                    world.run_until(Micros::from_millis(millis)).unwrap();
                }
            }
            let last = world.status(leader).commit_index + 5;
            // A slow command ends a little later on the followers, which hear of it later.
            for node in nodes {
                let assigned = world.status(node).applied_index;
                let millis = if node == leader { 5_000 } else { 5_200 };
                let entries = &mut machine(&mut world, node).slow_entries;
                entries.extend((assigned..last).map(|_| Micros::ZERO));
                entries.push_back(Micros::from_millis(millis));
            }
            world.run_to(9);
            assert_eq!(world.coverage.hung_disks, 3);
            assert_eq!(world.status(leader).term, term);
        });
    }

    #[test]
    fn a_large_session_table_is_not_stored_faster_than_the_log_grows() {
        sweep(SEEDS, |seed| {
            let mut world = calm(seed, true);
            world.run_to(2);
            let leader = world.leader().unwrap();
            while world.now < Micros::from_secs(6) {
                for node in world.active_nodes() {
                    world.request(node, Request::OpenSession, Caller::Fault);
                }
                world
                    .run_until(world.now + Micros::from_millis(20))
                    .unwrap();
            }
            world.run_to(7);
            let written = world.server(leader).database.written_bytes;
            let index = world.status(leader).commit_index;
            world.run_to(10);
            let database = &world.server(leader).database;
            assert!(database.bookmark.len() > 1_500);
            // An entry takes less than 100 bytes, and three commits are due by time.
            let log_bytes = 100 * (world.status(leader).commit_index - index);
            let allowed = log_bytes + 3 * database.bookmark.len() as u64;
            assert!((database.written_bytes - written) as u64 <= allowed);
        });
    }
}
