//! Checks the events and the metrics of each process against what happens to it.

use std::collections::BTreeSet;

use quorate_base::monitoring::Event;
use quorate_base::{Micros, NodeId};

use super::drawn::op;
use super::process::ProcessId;
use super::{Checked, World};

/// The beginning and the end of each trouble.
const TROUBLES: [(&str, &str); 4] = [
    ("peer_down", "peer_up"),
    ("majority_lost", "majority_regained"),
    ("leader_unstable", "leader_stable"),
    ("disk_slow", "disk_ok"),
];

/// What one process has reported.
#[derive(Default)]
pub(super) struct Reports {
    pub(super) events: Vec<(Micros, Event)>,
    /// The troubles that have begun and not ended, each with its peer.
    pub(super) open: BTreeSet<(&'static str, Option<NodeId>)>,
    /// The last term with its leader, and the number of such events.
    leader: Option<(Option<u64>, Option<NodeId>)>,
    leaders: u64,
}

impl Reports {
    fn add(&mut self, now: Micros, event: Event) -> Checked {
        let mut is_right = self.events.is_empty() == (event.kind == "started");
        for (beginning, end) in TROUBLES {
            if event.kind == beginning {
                is_right &= event.is_warning && self.open.insert((beginning, event.peer));
            } else if event.kind == end {
                is_right &= event.is_warning && self.open.remove(&(beginning, event.peer));
            }
        }
        if event.kind == "leader" {
            let previous = self.leader.replace((event.term, event.leader));
            is_right &= previous.is_none_or(|it| it.0 < event.term && it.1 == event.peer);
            self.leaders += 1;
        }
        if !is_right {
            return Err(format!("an event is out of order: {event:?}"));
        }
        self.events.push((now, event));
        Ok(())
    }
}

impl World {
    /// Call it when a process has no more outputs.
    pub(super) fn check_reports(&mut self, pid: ProcessId) -> Checked {
        let (now, is_stray) = (self.now, self.is_stray(pid.node));
        while let Some(event) = self.process(pid).and_then(|it| op!(it.node, poll_event())) {
            if let Some((leader, term)) = event.leader.zip(event.term).filter(|_| !is_stray) {
                self.oracle.leads(leader, term)?;
            }
            let process = self.process(pid).expect("it has just been polled");
            process.reports.add(now, event)?;
        }
        let Some(process) = self.process(pid).filter(|it| !it.node.is_stopped()) else {
            return Ok(());
        };
        let (raft, reports) = (process.node.raft(), &process.reports);
        let known = Some((Some(raft.term()), raft.leader()));
        if raft.leader().is_some() && reports.leader != known {
            return Err(format!("{} has not reported {known:?}", pid.node));
        }
        if op!(process.node, measurements()).leader_changes != reports.leaders {
            return Err(format!("{} has miscounted its leaders", pid.node));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use quorate_testing::sweep;

    use super::super::progress::calm;
    use super::*;
    use crate::Setup;

    const SEEDS: u64 = 40;

    const fn seconds(count: u64) -> Micros {
        Micros::from_secs(count)
    }

    /// Three voters on fast hardware, after the time in which they excuse each other's absence.
    fn settled(seed: u64) -> World {
        let mut world = calm(seed, false);
        world.nemesis.think_time = Micros::from_millis(500);
        (world.network_delay, world.disk_delay) = (Micros(900), Micros(900));
        world.pass(seconds(11));
        world
    }

    impl World {
        fn pass(&mut self, duration: Micros) {
            let end = self.now + duration;
            while self.run_until(end).unwrap() {}
            self.now = end;
        }

        fn reports(&self, node: NodeId) -> &Reports {
            &self.server(node).process.as_ref().unwrap().reports
        }

        fn warnings(&self, node: NodeId) -> Vec<(Micros, Event)> {
            let events = self.reports(node).events.iter();
            events.filter(|it| it.1.is_warning).cloned().collect()
        }

        /// Returns the kinds of a node's warnings, apart from elections.
        fn troubles(&self, node: NodeId) -> Vec<&'static str> {
            let kinds = self.warnings(node).into_iter().map(|it| it.1.kind);
            kinds.filter(|kind| *kind != "leader").collect()
        }

        /// Returns the leader and its followers.
        fn roles(&self) -> [NodeId; 3] {
            let leader = self.leader().unwrap().0;
            [leader, leader % 3 + 1, (leader + 1) % 3 + 1].map(NodeId)
        }
    }

    #[track_caller]
    fn assert_near(found: Micros, expected: Micros, tolerance: u64) {
        let difference = found.0.abs_diff(expected.0);
        assert!(difference <= tolerance * 1_000, "{found}, not {expected}");
    }

    #[test]
    fn after_any_faults_every_trouble_ends() {
        sweep(5 * SEEDS, |seed| {
            let mut world = World::new(Setup::new(3 + (seed % 3) as usize), seed);
            world.run().unwrap();
            // A series of short troubles ends after a quiet minute.
            world.pass(seconds(75));
            for &node in &world.nemesis.members {
                assert_eq!(world.reports(node).open, BTreeSet::new(), "{node}");
            }
        });
    }

    #[test]
    fn a_healthy_group_warns_of_nothing_even_after_a_pause_of_all_its_processes() {
        sweep(SEEDS, |seed| {
            let mut world = settled(seed);
            world.pass(seconds(20));
            for node in world.roles() {
                assert_eq!(world.warnings(node), []);
            }
            let until = world.now + seconds(30);
            for process in world.servers.iter_mut().flat_map(|it| &mut it.process) {
                process.paused_until = until;
            }
            world.pass(seconds(45));
            for node in world.roles() {
                assert_eq!(world.troubles(node), [""; 0]);
            }
        });
    }

    #[test]
    fn a_dead_leader_is_reported_with_the_cause_of_the_election_and_the_length_of_its_absence() {
        sweep(SEEDS, |seed| {
            let mut world = settled(seed);
            let ([dead, first, second], death) = (world.roles(), world.now);
            world.kill(dead, seconds(3_600));
            world.at(death + seconds(30), super::super::Event::Start(dead));
            world.pass(seconds(40));
            let (_, election) = &world.warnings(world.leader().unwrap())[0];
            assert_eq!(
                (election.peer, election.reason),
                (Some(dead), Some("leader_disconnected"))
            );
            for node in [first, second] {
                assert_eq!(world.troubles(node), ["peer_down", "peer_up"]);
                let [.., (at, down), (_, up)] = &world.warnings(node)[..] else {
                    unreachable!();
                };
                assert_eq!([down.peer, up.peer], [Some(dead); 2]);
                assert_near(*at - down.duration.unwrap(), death, 100);
                assert_near(up.duration.unwrap(), seconds(30), 1_000);
            }
        });
    }

    #[test]
    fn a_leader_on_stalled_links_reports_the_lost_majority_and_is_replaced_after_a_timeout() {
        sweep(SEEDS, |seed| {
            let mut world = settled(seed);
            let ([old, first, second], start) = (world.roles(), world.now);
            for other in [first, second] {
                world.stall(old, other, start + seconds(20));
                world.stall(other, old, start + seconds(20));
            }
            world.pass(seconds(15));
            let leads = |it: &NodeId| world.reports(*it).leader.unwrap().1 == Some(*it);
            let winner = [first, second].into_iter().find(leads).unwrap();
            assert_eq!(world.warnings(winner)[0].1.reason, Some("election_timeout"));
            let warnings = world.warnings(old);
            let (at, lost) = warnings
                .iter()
                .find(|it| it.1.kind == "majority_lost")
                .unwrap();
            assert_near(*at - lost.duration.unwrap(), start, 500);
            world.pass(seconds(15));
            assert!(world.troubles(old).contains(&"majority_regained"));
            assert!(!world.troubles(old).contains(&"leader_unstable"));
            assert_eq!(world.troubles(winner), ["peer_down", "peer_up"]);
        });
    }

    #[test]
    fn each_of_four_outages_is_reported_once_and_so_is_the_election_after_it() {
        sweep(SEEDS / 2, |seed| {
            let mut world = settled(seed);
            let [a, b, c] = world.roles();
            for _ in 0..4 {
                for (one, other) in [(a, b), (b, c), (a, c)] {
                    world.cut(one, other, world.now + seconds(12));
                }
                world.pass(seconds(20));
            }
            let mut elections = 0;
            for node in [a, b, c] {
                let count = |kind| {
                    let warnings = world.warnings(node);
                    warnings.iter().filter(|it| it.1.kind == kind).count()
                };
                let kinds = [
                    "majority_lost",
                    "majority_regained",
                    "peer_up",
                    "leader_unstable",
                ];
                assert_eq!(kinds.map(count), [4, 4, 8, 0], "{:?}", world.troubles(node));
                elections += count("leader");
            }
            assert!(elections >= 4);
        });
    }

    #[test]
    fn half_of_the_voters_are_no_majority() {
        let mut setup = Setup::new(4);
        setup.faults = crate::Faults::none();
        let mut world = World::new(setup, 1);
        world.pass(seconds(15));
        for (one, other) in [(1, 3), (1, 4), (2, 3), (2, 4)] {
            world.cut(NodeId(one), NodeId(other), world.now + seconds(20));
        }
        world.pass(seconds(18));
        for node in (1..=4).map(NodeId) {
            let mut troubles = world.troubles(node);
            troubles.sort_unstable();
            assert_eq!(troubles, ["majority_lost", "peer_down", "peer_down"]);
        }
    }

    #[test]
    fn a_link_that_flaps_for_minutes_is_reported_once() {
        sweep(SEEDS / 2, |seed| {
            let mut world = settled(seed);
            let [_, first, second] = world.roles();
            for _ in 0..60 {
                world.break_links(|ends| ends.contains(&first) && ends.contains(&second));
                world.pass(seconds(2));
            }
            assert_eq!(world.warnings(first)[0].1.reason, Some("flapping"));
            world.pass(seconds(61));
            assert_eq!(world.troubles(first), ["peer_down", "peer_up"]);
            assert!(world.warnings(first)[1].1.count > Some(50));
        });
    }

    #[test]
    fn a_slow_disk_is_reported_by_its_own_node_alone() {
        sweep(SEEDS, |seed| {
            let mut world = calm(seed, false);
            (world.network_delay, world.disk_delay) = (Micros(900), Micros(900));
            world.pass(seconds(3));
            let [leader, slow, other] = world.roles();
            world.server_mut(slow).disk_stalled_until = world.now + seconds(2);
            world.pass(seconds(20));
            assert_eq!(world.troubles(slow), ["disk_slow", "disk_ok"]);
            assert_eq!([leader, other].map(|it| world.warnings(it)), [[], []]);
        });
    }
}
