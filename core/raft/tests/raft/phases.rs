//! Makes rare situations common in a random history.
//!
//! Under constant faults, a group rarely gets far enough for a lease, a transfer or a full pipeline. So a history
//! passes through phases, most of which let the group work. Some messages are also kept for a long time.

use quorate_base::{Micros, NodeId, Random};
use quorate_raft::{Body, Cause, Input, MemberChange, MembershipChange, Message};
use quorate_testkit::Cluster;

use super::changing::{add_voter, any_change};
use super::faults::pick;

/// A node of an earlier group, which the cluster does not run.
const LEFTOVER: NodeId = NodeId(9);

#[derive(Clone, Copy, Default, PartialEq)]
enum Phase {
    /// Only the faults of the history itself.
    #[default]
    Rough,
    /// Messages, writes and timers are prompt, and the leader gets many requests.
    Busy,
    /// The same, but no message of a leader arrives, so elections follow each other.
    Leaderless,
    /// The same as `Busy`, but every vote request and every call to campaign is kept.
    Undecided,
    /// The same as `Busy`, but one node receives nothing.
    Deaf(NodeId),
    /// The same as `Busy`, but the disk of one node is slow.
    SlowDisk(NodeId),
}

#[derive(Default)]
pub(crate) struct Phases {
    phase: Phase,
    late: Vec<Message>,
}

impl Phases {
    pub(crate) fn act(&mut self, cluster: &mut Cluster, random: &mut Random) {
        let ids = cluster.ids();
        let any = *pick(&ids, random).unwrap();
        if random.chance(10) {
            self.start_phase(cluster, random, any);
        }
        if random.chance(20) && !self.late.is_empty() {
            cluster.deliver(self.late.swap_remove(random.index(self.late.len())));
        }
        if random.chance(2) {
            ask_joining_node(cluster, random, any);
        }
        if self.phase == Phase::Rough {
            return;
        }
        self.deliver_some(cluster, random);
        for id in ids {
            if self.phase != Phase::SlowDisk(id) && random.chance(500) {
                cluster.sync_some(id, 1 + random.index(3));
                cluster.apply(id, 1 + random.below(4));
            }
        }
        if cluster.wire.is_empty() && random.chance(200) {
            tick_next(cluster, random);
        }
        let leader = pick(&cluster.leaders(), random).copied();
        let id = leader.filter(|_| random.chance(700)).unwrap_or(any);
        if cluster.is_up(id) && random.chance(150) {
            request(cluster, random, id, any);
        }
    }

    fn start_phase(&mut self, cluster: &mut Cluster, random: &mut Random, any: NodeId) {
        let leader = pick(&cluster.leaders(), random).copied().unwrap_or(any);
        self.phase = match random.below(10) {
            0 => Phase::Rough,
            1 => Phase::Leaderless,
            2 | 3 => Phase::Undecided,
            4 => Phase::Deaf(leader),
            5 => Phase::Deaf(any),
            6 => Phase::SlowDisk(any),
            _ => Phase::Busy,
        };
        cluster.cut.clear();
        for id in cluster.ids() {
            if !cluster.is_up(id) {
                cluster.restart(id);
            }
        }
    }

    fn deliver_some(&mut self, cluster: &mut Cluster, random: &mut Random) {
        for _ in 0..=cluster.wire.len() / 3 {
            let Some(message) = cluster.wire.pop_front() else {
                return;
            };
            let is_call = matches!(message.body, Body::Vote { .. } | Body::TimeoutNow);
            match self.phase {
                Phase::Leaderless if message.body.is_from_leader() => {}
                Phase::Deaf(id) if message.to == id => {}
                Phase::Undecided if is_call => self.late.push(message),
                _ if random.chance(15) => self.late.push(message),
                _ => cluster.deliver(message),
            }
        }
    }
}

/// A leftover node asks a node that waits to join for its vote. It had a member with the same ID.
fn ask_joining_node(cluster: &mut Cluster, random: &mut Random, id: NodeId) {
    if cluster.is_up(id) && cluster.raft(id).membership().members().is_empty() {
        let body = Body::Vote {
            last_index: 1,
            last_term: 1,
            cause: Cause::Election,
        };
        cluster.forge(LEFTOVER, id, 2 + random.below(20), body);
    }
}

/// Now and then ends a leader's term of office, while it has work to do.
pub(crate) fn unseat(cluster: &mut Cluster, random: &mut Random) {
    if !random.chance(15) {
        return;
    }
    let Some(&leader) = pick(&cluster.leaders(), random) else {
        return;
    };
    let other = *pick(&cluster.raft(leader).membership().members(), random).unwrap();
    let change = |step| Input::ProposeMembership {
        change: MembershipChange::one(step),
    };
    let input = match random.below(6) {
        0 => change(MemberChange::Remove(leader)),
        1 => change(MemberChange::AddLearner(leader)),
        2 | 3 => Input::TransferLeadership { to: other },
        _ => {
            close_everywhere(cluster, random, leader);
            return close_everywhere(cluster, random, other);
        }
    };
    let _refused = cluster.input(leader, input);
    let _refused = cluster.propose(leader, "last");
}

/// Lets the next timer fire, exactly on time or just too early.
fn tick_next(cluster: &mut Cluster, random: &mut Random) {
    let running = cluster.nodes.values().filter_map(|it| it.raft.as_ref());
    let timers = running.filter_map(|it| Some((it.next_deadline()?, it.id())));
    if let Some((deadline, id)) = timers.min() {
        let early = Micros(random.chance(200).into());
        cluster.now = cluster.now.max(deadline.since(early));
        cluster.input(id, Input::Tick).unwrap();
    }
}

fn request(cluster: &mut Cluster, random: &mut Random, id: NodeId, other: NodeId) {
    let input = match random.below(20) {
        0..3 => {
            let count = random.below(6);
            let payloads = (0..count).map(|_| vec![b'x'; random.index(9)].into());
            Input::ProposeBatch {
                payloads: payloads.collect(),
            }
        }
        3..9 => Input::Read {
            id: random.next_u64(),
        },
        9..11 => Input::TransferLeadership { to: other },
        11 => Input::Unreachable { peer: other },
        12 => Input::ProposeMembership {
            change: any_change(random),
        },
        13 => Input::ProposeMembership {
            change: MembershipChange::one(add_voter(other)),
        },
        14 => Input::ProposeMembership {
            change: MembershipChange::leave(),
        },
        15..17 => Input::Quiesce,
        17 => return close_everywhere(cluster, random, id),
        _ => {
            let index = cluster
                .raft(id)
                .applied_index()
                .saturating_sub(random.below(3));
            if cluster.take_snapshot(id, index).is_ok() {
                cluster
                    .compact(id, index.saturating_sub(random.below(3)))
                    .unwrap();
            }
            return;
        }
    };
    let _refused = cluster.input(id, input);
}

/// The nodes notice one after the other that their connection to `peer` has closed.
fn close_everywhere(cluster: &mut Cluster, random: &mut Random, peer: NodeId) {
    for id in cluster.ids() {
        if id != peer && cluster.is_up(id) {
            let effects = cluster.input(id, Input::Disconnected { peer }).unwrap();
            if random.chance(500) {
                for message in cluster.take(|it| effects.send.contains(it)) {
                    cluster.deliver(message);
                }
            }
        }
    }
}
