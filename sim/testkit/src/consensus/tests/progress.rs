//! Progress where a quorum is well and connected, and terms that grow without a reason.

use quorate_base::{Micros, NodeId};

use super::super::elections::Churn;
use super::super::{Disturbance, Reach};
use super::lies::{LEADER, found, settled};
use crate::{Cluster, Invariant, n};

/// Looks at a cluster twice, so far apart that there should be a leader.
fn is_missed(cluster: &Cluster, reach: &Reach) -> bool {
    let mut cluster = cluster.clone();
    cluster.consensus.churn = Churn::new(Some(Micros::from_secs(10)));
    for seconds in [0, 60] {
        let now = cluster.now + Micros::from_secs(seconds);
        cluster.ledger.advance(now);
        let ledger = &mut cluster.ledger;
        cluster.consensus.check_led(ledger, reach.clone());
    }
    cluster.ledger.broken().contains(&Invariant::Liveness)
}

fn well(count: u64) -> Reach {
    let nodes: Vec<NodeId> = (1..=count).map(n).collect();
    Reach {
        running: nodes.clone(),
        well: nodes,
        ..Reach::default()
    }
}

#[test]
fn a_connected_quorum_without_a_leader_is_seen_and_less_than_that_is_not() {
    let cluster = Cluster::new(5);
    assert!(is_missed(&cluster, &well(3)));
    assert!(!is_missed(&cluster, &well(2)), "two of five are well");
    let broken = Reach {
        broken: vec![(n(1), n(3))],
        ..well(3)
    };
    assert!(!is_missed(&cluster, &broken), "one link is broken");
    let wider = Reach {
        well: well(4).well,
        ..broken
    };
    assert!(is_missed(&cluster, &wider), "three others are linked");
}

#[test]
fn a_leader_counts_if_a_quorum_hears_it() {
    let mut cluster = Cluster::new(5);
    cluster.elect(LEADER);
    assert!(!is_missed(&cluster, &well(5)));
    // Of five, the leader is linked with one, and the others with each other.
    let apart = Reach {
        broken: [3, 4, 5].map(|other| (LEADER, n(other))).into(),
        ..well(5)
    };
    assert!(is_missed(&cluster, &apart));
}

#[test]
fn a_group_with_a_member_that_is_down_does_not_settle() {
    let mut cluster = settled();
    cluster.consensus.check_settled(&mut cluster.ledger);
    assert_eq!(cluster.ledger.broken(), []);
    cluster.crash(n(3), 0);
    cluster.consensus.check_settled(&mut cluster.ledger);
    assert_eq!(cluster.ledger.broken(), [Invariant::Liveness]);
}

#[test]
fn a_transfer_that_does_not_happen_is_seen() {
    let transferred = |to| found(|consensus, ledger| consensus.check_transferred(ledger, to));
    assert_eq!(transferred(LEADER), []);
    assert_eq!(transferred(n(2)), [Invariant::Liveness]);
}

#[test]
fn an_election_that_nothing_called_for() {
    let mut cluster = settled();
    let (consensus, ledger) = (&mut cluster.consensus, &mut cluster.ledger);
    consensus.churn = Churn::new(Some(Micros::from_secs(5)));
    let mut grow = |second: u64, disturbance: Option<Disturbance>, term: u64| {
        let at = Micros::from_secs(second);
        ledger.advance(at);
        if let Some(disturbance) = disturbance {
            consensus.disturbed(at, disturbance);
        }
        consensus.check_churn(ledger, LEADER, term);
        ledger.broken()
    };
    assert_eq!(grow(1, None, 1), []);
    assert_eq!(grow(20, Some(Disturbance::Lasting), 2), []);
    assert_eq!(grow(60, None, 3), []);
    assert_eq!(grow(70, Some(Disturbance::Passing), 4), []);
    assert_eq!(grow(74, None, 5), []);
    assert_eq!(grow(76, None, 6), [Invariant::BoundedChurn]);
}
