//! The searches of one node. Each has bounds instead of a time limit, so its result is the same on every machine.

use quorate_raft::MemberChange::{AddLearner, AddVoter, AddWitness, Remove};
use quorate_raft::{Membership, MembershipChange, Transition};
use quorate_testkit::{group, n};

use super::alphabet::MAX_TERM;
use super::alphabet::topic::{
    ALL, CHANGES, CLOCK, CLOSES, FOLLOWING, HEARTBEATS, LEADING, PROBES, READS, RESTARTS,
    SNAPSHOTS, TIMEOUTS, TRANSFERS, VOTES,
};
use super::{OWN, Search};
use crate::host::{DEFAULTS, FEW_BYTES, KEEPS_LEADING, LEASES, PAPER, SMALL_APPENDS, Settings};

/// How far a node has come. Each stage continues the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    New,
    /// It has the first entry of term 1.
    Follower,
    /// It has asked for votes in term 2.
    Candidate,
    /// It has won term 2, and has committed nothing.
    Elected,
    /// Every voter has its log.
    Leader,
}

use Stage::{Candidate, Elected, Follower, Leader, New};

pub(super) fn searches() -> Vec<Search> {
    [
        every_input(),
        elections(),
        logs(),
        slow_hosts(),
        reads(),
        other_groups(),
        changes(),
    ]
    .concat()
}

/// Every sequence of three inputs from each stage.
fn every_input() -> Vec<Search> {
    let settings = [
        ("defaults", DEFAULTS),
        ("leases", LEASES),
        ("the paper's settings", PAPER),
    ];
    let stages = |(word, settings)| {
        [New, Follower, Candidate, Elected, Leader].map(|stage| {
            let name = format!("{stage:?} with {word}").to_lowercase();
            of(&name).with(settings).at(stage).depth(3)
        })
    };
    settings.into_iter().flat_map(stages).collect()
}

fn elections() -> Vec<Search> {
    vec![
        of("votes and restarts")
            .with(PAPER)
            .follows(VOTES | RESTARTS)
            .within(2, 1),
        of("votes and closes")
            .at(Follower)
            .only(VOTES | CLOSES)
            .depth(4),
        of("a promise")
            .with(LEASES)
            .at(Follower)
            .then(["n1 t1 heartbeat 0"])
            .only(VOTES | HEARTBEATS | RESTARTS | TRANSFERS | CLOSES | CLOCK)
            .depth(5),
    ]
}

fn logs() -> Vec<Search> {
    let compacted = ["n3 t2 accepted 2", "propose", "snapshot"];
    vec![
        of("following and restarts")
            .follows(FOLLOWING | RESTARTS | SNAPSHOTS)
            .within(3, 2),
        of("replication")
            .with(SMALL_APPENDS)
            .at(Elected)
            .follows(LEADING | PROBES | SNAPSHOTS)
            .within(2, 3),
        of("a follower behind the snapshot")
            .at(Elected)
            .then(compacted)
            .then(["n1 t2 rejected 1 hint 0@0"])
            .depth(2),
        of("a leader with old entries")
            .with(FEW_BYTES)
            .then(["n1 t1 append [1 1x 1x] commit 0"])
            .wins(2)
            .only(LEADING | PROBES | READS | HEARTBEATS)
            .within(2, 5)
            .depth(4),
    ]
}

fn slow_hosts() -> Vec<Search> {
    let slow = ["slow disk", "slow machine"];
    let unsynced = ["slow disk", "n1 t1 append [1 1x 1x] commit 0"];
    vec![
        of("a slow follower")
            .at(Follower)
            .then(slow)
            .only(FOLLOWING | SNAPSHOTS | RESTARTS)
            .depth(3),
        of("a slow follower with a long log")
            .then(["n1 t1 append [1 1x 1x] commit 0"])
            .then(slow)
            .depth(2),
        of("a replaced write")
            .then(unsynced)
            .then(["n1 t2 append [1 | 2] commit 0"])
            .depth(2),
        of("a replaced write, synced")
            .then(unsynced)
            .then(["n1 t2 append [1 | 2] commit 3"])
            .only(FOLLOWING | SNAPSHOTS | RESTARTS)
            .depth(3),
        of("a slow snapshot")
            .then(unsynced)
            .then(["n1 t2 snapshot [1 2]"])
            .only(FOLLOWING | SNAPSHOTS | RESTARTS | READS)
            .depth(3),
        of("a slow voter")
            .with(PAPER)
            .then(unsynced)
            .only(VOTES | RESTARTS | TRANSFERS)
            .depth(4),
        of("a slow leader")
            .at(Leader)
            .then(slow)
            .only(LEADING | READS | HEARTBEATS | RESTARTS | SNAPSHOTS)
            .within(2, 4)
            .depth(6),
        of("a slow sole voter")
            .group(&[2], &[], &[])
            .then(slow)
            .only(VOTES | LEADING | READS | RESTARTS)
            .within(2, 3)
            .depth(4),
    ]
}

fn reads() -> Vec<Search> {
    let lease = ["+beat tick", "n1 t2 heartbeat-reply"];
    vec![
        of("reads of a new leader")
            .at(Elected)
            .follows(LEADING | READS | HEARTBEATS)
            .within(2, 2),
        of("reads of a follower")
            .at(Follower)
            .then(["slow machine", "read 0"])
            .only(READS | FOLLOWING | HEARTBEATS)
            .within(2, 2)
            .depth(4),
        of("a lease")
            .with(LEASES)
            .at(Leader)
            .then(lease)
            .only(READS | HEARTBEATS | TRANSFERS | TIMEOUTS | CLOCK)
            .within(2, 2)
            .depth(4),
        of("leases and transfers")
            .with(LEASES)
            .at(Leader)
            .only(READS | HEARTBEATS | TRANSFERS)
            .within(2, 2),
        of("a lease of five voters")
            .with(LEASES)
            .voters(5)
            .at(Leader)
            .then(["+long read 0"])
            .only(READS | HEARTBEATS | CLOCK)
            .within(2, 2)
            .depth(4),
    ]
}

/// Groups in which a majority of the members is not a quorum, or in which the node must not lead.
fn other_groups() -> Vec<Search> {
    let mixed = |name| of(name).group(&[1, 2], &[3], &[4]);
    let leading = LEADING | READS | HEARTBEATS;
    vec![
        of("a candidate among four")
            .voters(4)
            .at(Candidate)
            .only(VOTES)
            .depth(4),
        of("campaigns among five")
            .with(PAPER)
            .voters(5)
            .at(Candidate)
            .only(VOTES)
            .depth(4),
        of("a leader of four")
            .voters(4)
            .at(Elected)
            .only(leading)
            .within(2, 3)
            .depth(5),
        mixed("a candidate with a witness and a learner")
            .at(Candidate)
            .only(VOTES)
            .depth(2),
        mixed("a leader with a witness and a learner")
            .at(Elected)
            .then(["slow disk"])
            .only(leading | TRANSFERS | PROBES | SNAPSHOTS)
            .within(2, 3)
            .depth(4),
        of("a witness")
            .group(&[1, 3], &[2], &[])
            .at(Follower)
            .depth(2),
        of("a learner")
            .group(&[1, 3], &[], &[2])
            .at(Follower)
            .depth(2),
        Search {
            is_joining: true,
            ..of("a joining node").logging("add n4").depth(2)
        },
    ]
}

fn changes() -> Vec<Search> {
    let leading = LEADING | CHANGES;
    let changed = ["n1 t1 append [1 1m] commit 0"];
    let joint = ["replace n1 n3", "n1 t2 accepted 3"];
    let mut searches = vec![
        changing("changes of a new leader")
            .at(Elected)
            .only(leading)
            .within(2, 3),
        changing("two changes").at(Leader).only(leading).depth(5),
        changing("changes of a slow leader")
            .at(Leader)
            .then(["slow machine"])
            .only(leading | SNAPSHOTS)
            .depth(5),
        changing("changes and transfers")
            .at(Leader)
            .only(leading | TRANSFERS | TIMEOUTS)
            .depth(4),
        changing("a joint leader")
            .at(Leader)
            .then(joint)
            .only(leading | READS | HEARTBEATS)
            .depth(4),
        changing("a joint lease")
            .with(LEASES)
            .at(Leader)
            .then(joint)
            .only(READS | HEARTBEATS | CLOCK)
            .depth(4),
        changing("a removed leader")
            .with(KEEPS_LEADING)
            .at(Leader)
            .then(["remove n2", "n1 t2 accepted 3"])
            .only(leading | READS | HEARTBEATS)
            .depth(4),
        changing("an inherited joint membership")
            .logging("remove n1 n3")
            .then(["slow machine", "n1 t1 append [1 1m] commit 3"])
            .wins(2)
            .only(leading)
            .depth(4),
        changing("an inherited change")
            .logging("add n4")
            .then(changed)
            .wins(2)
            .then(["slow machine"])
            .only(leading | READS | HEARTBEATS)
            .depth(4),
    ];
    for change in ["add n4", "remove n2", "replace n1 n3"] {
        let follower = |name| {
            of(&format!("{name} with the change {change}"))
                .with(PAPER)
                .logging(change)
                .then(changed)
        };
        searches.push(
            follower("a follower")
                .follows(FOLLOWING | SNAPSHOTS | RESTARTS)
                .depth(3),
        );
        searches.push(
            follower("a candidate")
                .then(["campaign"])
                .only(VOTES)
                .within(2, 3)
                .depth(4),
        );
    }
    searches
}

/// Returns changes that add, remove, demote and replace members of the group n1, n2 and n3.
fn named_changes() -> Vec<(&'static str, MembershipChange)> {
    let (one, joint) = (MembershipChange::one, |transition, changes| {
        MembershipChange {
            transition,
            changes,
        }
    });
    let replacement = vec![Remove(n(1)), Remove(n(3)), AddVoter(n(4)), AddVoter(n(5))];
    vec![
        ("add n4", one(AddVoter(n(4)))),
        ("add witness n4", one(AddWitness(n(4)))),
        ("remove n1", one(Remove(n(1)))),
        ("remove n2", one(Remove(n(2)))),
        ("demote n3", one(AddLearner(n(3)))),
        (
            "remove n1 n3",
            joint(Transition::Auto, vec![Remove(n(1)), Remove(n(3))]),
        ),
        ("replace n1 n3", joint(Transition::Explicit, replacement)),
        ("leave", MembershipChange::leave()),
    ]
}

/// Returns a search of a new node among three voters, which tries and follows every input.
fn of(name: &str) -> Search {
    Search {
        name: name.into(),
        group: group(3),
        is_joining: false,
        settings: DEFAULTS,
        situation: Vec::new(),
        last_peer: 3,
        changes: Vec::new(),
        logged_change: None,
        tries: ALL,
        follows: ALL,
        max_term: MAX_TERM,
        max_index: 4,
        depth: None,
    }
}

/// Returns a search in which the node can propose changes, and stays in term 2.
fn changing(name: &str) -> Search {
    Search {
        changes: named_changes(),
        last_peer: 5,
        ..of(name).within(2, 5)
    }
}

impl Search {
    fn with(self, settings: Settings) -> Self {
        Self { settings, ..self }
    }

    fn voters(self, count: u64) -> Self {
        Self {
            group: group(count),
            last_peer: count,
            ..self
        }
    }

    /// Sets the group. The peers n1 to n5 reply, whether or not they are members.
    fn group(self, voters: &[u64], witnesses: &[u64], learners: &[u64]) -> Self {
        let [voters, witnesses, learners] =
            [voters, witnesses, learners].map(|ids| ids.iter().copied().map(n));
        Self {
            group: Membership::new(voters, witnesses, learners).unwrap(),
            last_peer: 5,
            ..self
        }
    }

    fn logging(self, name: &str) -> Self {
        let found = named_changes().into_iter().find(|(it, _)| *it == name);
        Self {
            logged_change: Some(found.unwrap().1),
            last_peer: 5,
            ..self
        }
    }

    fn at(self, stage: Stage) -> Self {
        match stage {
            New => self,
            Follower => self.then(["n1 t1 append [1] commit 0"]),
            Candidate => self.at(Follower).stands(2),
            Elected => self.at(Follower).wins(2),
            Leader => self.at(Elected).hears_from_all("t2 accepted 2"),
        }
    }

    fn stands(self, term: u64) -> Self {
        let grant = format!("t{} pre-vote-reply granted for {term}", term - 1);
        self.then(["+long tick"]).hears_from_all(&grant)
    }

    fn wins(self, term: u64) -> Self {
        self.stands(term)
            .hears_from_all(&format!("t{term} vote-reply granted"))
    }

    fn hears_from_all(mut self, message: &str) -> Self {
        let voters = self.group.voters().into_iter().filter(|it| *it != OWN);
        self.situation
            .extend(voters.map(|from| format!("{from} {message}")));
        self
    }

    fn then<const N: usize>(mut self, inputs: [&str; N]) -> Self {
        self.situation.extend(inputs.map(String::from));
        self
    }

    /// Continues a run only after inputs of these topics, but still tries every input in every state.
    fn follows(self, follows: u32) -> Self {
        Self { follows, ..self }
    }

    /// Leaves out the inputs of all other topics.
    fn only(self, tries: u32) -> Self {
        Self { tries, ..self }
    }

    fn within(self, max_term: u64, max_index: u64) -> Self {
        Self {
            max_term,
            max_index,
            ..self
        }
    }

    fn depth(self, depth: usize) -> Self {
        Self {
            depth: Some(depth),
            ..self
        }
    }
}
