//! Each injected bug of Raft is caught in the shipped node, except one that the node cannot reach.
//!
//! Most show under random faults. The others need a fault that lasts, or a setting that random runs do not draw, and
//! have a scenario. Every scenario also runs without its bug, and must then pass.

use quorate_base::{Micros, NodeId};
use quorate_host::{Change, Replicated, Request};
use quorate_raft::{Bug, Raft, ReadPolicy};
use quorate_testing::{catch_bug, sweep};

use super::clients::Caller;
use super::progress::calm;
use super::{Checked, ELECTION_TIMEOUT, World};
use crate::Setup;

type Scenario = fn(u64, Option<Bug>) -> Checked;

const NEVER: Micros = Micros::from_secs(3_600);

/// Returns the scenario that catches a bug, its recorded seed, and a part of the violation that it must report.
fn recipe(bug: Bug) -> Option<(Scenario, u64, &'static str)> {
    Some(match bug {
        Bug::CommitsOlderTerm => (random_faults, 3, "by counting replicas"),
        Bug::StepDownForgetsVote => (random_faults, 0, "changed its stored vote"),
        Bug::VotesBeforeStoring => (random_faults, 0, "sent its vote"),
        Bug::AcksBeforeStoring => (random_faults, 0, "before storing it"),
        Bug::CommitsWithoutQuorum => (random_faults, 0, "without a quorum"),
        Bug::AllowsOverlappingChanges => (two_changes, 0, "appended a membership change"),
        Bug::CampaignsWithAppliedMembership => (random_faults, 5, "not a quorum of the newest"),
        Bug::TrustsStaleWrites => (deposed_leader, 0, "not on its disk"),
        Bug::TruncatesWithoutConflict => (random_faults, 30, "truncated its log"),
        // This needs an append that ends before the follower's first conflicting entry. The node's leader sends none:
        // it probes backwards from the end of its log, and the hints stop at the last common entry. So the first append
        // that a follower accepts starts with the leader's entry at the conflict, and replaces all outdated ones.
        Bug::CommitsBeyondMatch => return None,
        Bug::StoresHardStateFirst => (random_faults, 5, "cannot start"),
        Bug::PreVoteIgnoresLog => (outdated_survivor, 2, "has an outdated log"),
        Bug::LeadsWithoutQuorum => (deaf_leader, 0, "serve no request"),
        Bug::RejectsSnapshotFromBeforeJoining => (random_faults, 5, "has not recovered"),
        Bug::TransferUsesPreVote => (transfer, 0, "has not taken over"),
        Bug::LeaseLastsTooLong => (late_replies, 0, "confirmed a read"),
        Bug::ExecutesDuplicates => (random_faults, 2, "twice"),
    })
}

#[test]
fn every_injected_bug_of_raft_is_caught() {
    for bug in Bug::ALL {
        let Some((scenario, recorded, expected)) = recipe(bug) else {
            continue;
        };
        let caught = catch_bug(bug, recorded, 0..500, |seed| {
            let violation = scenario(seed, Some(bug)).err()?;
            violation.contains(expected).then_some((seed, violation))
        });
        let (seed, violation) = caught.unwrap_or_else(|| panic!("{bug:?} is not caught"));
        println!("{bug:?}, seed {seed}: {violation}");
        assert_eq!(scenario(seed, None), Ok(()), "{bug:?}");
    }
}

#[test]
fn correct_nodes_pass_every_scenario() {
    let scenarios: [Scenario; 6] = [
        deposed_leader,
        two_changes,
        outdated_survivor,
        deaf_leader,
        transfer,
        late_replies,
    ];
    sweep(20, |seed| {
        for scenario in scenarios {
            scenario(seed, None).unwrap();
        }
    });
}

/// If this fails, the bug has become reachable, and needs a recipe.
#[test]
fn no_append_ends_before_a_conflict() {
    sweep(20, |seed| {
        deposed_leader(seed, Some(Bug::CommitsBeyondMatch)).unwrap();
    });
}

fn random_faults(seed: u64, bug: Option<Bug>) -> Checked {
    let mut world = World::new(Setup::new(3), seed);
    world.invariants.injected_bug = bug;
    if let Some(bug) = bug {
        // The driver owns the session table. By now every founder has started, and none has applied an entry.
        world.advance(ELECTION_TIMEOUT)?;
        for process in world.servers.iter_mut().flat_map(|it| &mut it.process) {
            process.machine.sessions = Replicated::with_bug(bug);
        }
    }
    world.run()
}

/// A leader can no longer send, while it writes its last entries. The next leader replaces them during that write.
fn deposed_leader(seed: u64, bug: Option<Bug>) -> Checked {
    let (mut world, leader, followers) = elected(seed, bug, ReadPolicy::Quorum)?;
    for follower in followers {
        world.stall(leader, follower, world.now + ELECTION_TIMEOUT.times(8));
    }
    world.server_mut(leader).disk_stalled_until = world.now + ELECTION_TIMEOUT.times(6);
    world.request(leader, Request::OpenSession, Caller::Fault);
    world.advance(ELECTION_TIMEOUT.times(10))
}

/// Two operators change the members at the same time.
fn two_changes(seed: u64, bug: Option<Bug>) -> Checked {
    let (mut world, leader, _) = elected(seed, bug, ReadPolicy::Quorum)?;
    for _ in 0..2 {
        let change = Change::Learner(world.add_server());
        world.request(leader, Request::ChangeMembers(change), Caller::Fault);
    }
    world.advance(ELECTION_TIMEOUT.times(5))
}

/// The leader dies just when a follower returns that has missed entries. That one cannot win, so it must not campaign.
fn outdated_survivor(seed: u64, bug: Option<Bug>) -> Checked {
    let (mut world, leader, [outdated, current]) = elected(seed, bug, ReadPolicy::Quorum)?;
    let absence = ELECTION_TIMEOUT.times(3);
    for other in [leader, current] {
        world.cut(outdated, other, world.now + absence);
    }
    world.request(leader, Request::OpenSession, Caller::Fault);
    world.advance(absence)?;
    world.kill(leader, NEVER);
    let term = world.raft(outdated).term();
    for _ in 0..1_000 {
        world.advance(Micros::from_millis(1))?;
        let raft = world.raft(outdated);
        if raft.term() > term && raft.vote() == Some(outdated) {
            return Err(format!("{outdated} has an outdated log, but campaigns"));
        }
    }
    Ok(())
}

/// The leader's heartbeats arrive, but it hears no reply. The followers reach each other, and must continue.
fn deaf_leader(seed: u64, bug: Option<Bug>) -> Checked {
    let (mut world, leader, followers) = elected(seed, bug, ReadPolicy::Quorum)?;
    for follower in followers {
        world.stall(follower, leader, NEVER);
    }
    world.advance(ELECTION_TIMEOUT.times(10))?;
    let before = world.oracle.observed;
    world.advance(ELECTION_TIMEOUT.times(15))?;
    if world.oracle.observed == before {
        return Err("two connected voters of three serve no request".into());
    }
    Ok(())
}

/// In a healthy group, a transfer of the leadership succeeds.
fn transfer(seed: u64, bug: Option<Bug>) -> Checked {
    let (mut world, leader, [target, _]) = elected(seed, bug, ReadPolicy::Quorum)?;
    world.transfer(leader, Some(target));
    world.advance(ELECTION_TIMEOUT.times(5))?;
    if world.leader() != Some(target) {
        return Err(format!("{target} has not taken over from {leader}"));
    }
    Ok(())
}

/// A leader with a lease sleeps while another is elected. It wakes to old replies, and a read.
fn late_replies(seed: u64, bug: Option<Bug>) -> Checked {
    let reads = ReadPolicy::Lease { max_drift_ppm: 500 };
    let (mut world, leader, followers) = elected(seed, bug, reads)?;
    let replies_arrive = world.now + ELECTION_TIMEOUT.times(8);
    for follower in followers {
        world.stall(follower, leader, replies_arrive);
    }
    world.advance(Micros(ELECTION_TIMEOUT.0 / 2))?;
    // Later messages would tell the leader of the new term.
    for follower in followers {
        world.stall(follower, leader, NEVER);
    }
    let process = world.server_mut(leader).process.as_mut().unwrap();
    process.paused_until = replies_arrive + ELECTION_TIMEOUT;
    world.advance(ELECTION_TIMEOUT.times(8))?;
    world.request(leader, Request::Read, Caller::Fault);
    world.advance(ELECTION_TIMEOUT.times(3))
}

/// Returns a group without faults that has elected a leader, that leader, and its followers.
fn elected(
    seed: u64,
    bug: Option<Bug>,
    reads: ReadPolicy,
) -> Result<(World, NodeId, [NodeId; 2]), String> {
    let mut world = calm(seed, false);
    world.invariants.injected_bug = bug;
    world.invariants.reads = reads;
    world.nemesis.midway_fault_permille = 0;
    // A follower that has missed entries gets those, and no snapshot.
    world.nemesis.snapshot_bytes = 1 << 20;
    world.advance(ELECTION_TIMEOUT.times(10))?;
    let leader = world.leader().ok_or("the group has no leader")?;
    let followers = [0, 1].map(|after| NodeId((leader.0 + after) % 3 + 1));
    Ok((world, leader, followers))
}

impl World {
    fn advance(&mut self, duration: Micros) -> Checked {
        let end = self.now + duration;
        self.run_until(end)?;
        self.now = end;
        Ok(())
    }

    fn raft(&self, node: NodeId) -> &Raft {
        self.server(node).process.as_ref().unwrap().node.raft()
    }
}
