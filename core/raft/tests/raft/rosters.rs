//! The roster and the audit, against models that keep everything that they have heard.

use std::collections::{BTreeMap, BTreeSet};

use quorate_base::{NodeId, Random};
use quorate_raft::audit::{Audit, Digest};
use quorate_raft::roster::{Disk, DiskId, Exclusion, Roster};
use quorate_raft::{MemberChange, Membership, MembershipChange};
use quorate_testing::sweep;
use quorate_testkit::{Cluster, n};

/// Returns the disk that a node was said to have, or `Lost` if the claims differ.
fn verdict(claims: &[(NodeId, Disk)], node: NodeId) -> Option<Disk> {
    let mut disks = claims
        .iter()
        .filter(|(id, _)| *id == node)
        .map(|(_, disk)| *disk);
    let first = disks.next()?;
    Some(if disks.all(|it| it == first) {
        first
    } else {
        Disk::Lost
    })
}

#[test]
fn a_roster_admits_what_the_model_admits_and_asks_to_be_saved_after_each_change() {
    let mut cluster = Cluster::new(4);
    cluster.elect(n(2));
    let before = cluster.raft(n(1)).clone();
    cluster
        .change(n(2), MembershipChange::one(MemberChange::Remove(n(4))))
        .unwrap();
    cluster.settle();
    let raft = cluster.raft(n(1));
    sweep(2_000, |seed| {
        let mut random = Random::new(seed);
        let mut roster = Roster::new(&before, DiskId(0));
        let (mut claims, mut removed) = (vec![(n(1), Disk::Known(DiskId(0)))], BTreeSet::new());
        assert!(!roster.is_saved());
        for _ in 0..12 {
            roster.saved();
            let stored = (roster.disks().to_vec(), roster.removed().to_vec());
            let (node, disk) = (n(1 + random.below(4)), DiskId(random.below(2)));
            // A leader that removes itself may continue until it has a successor.
            let refusal = |node, removed: &BTreeSet<_>, claims: &[_]| match verdict(claims, node) {
                Some(Disk::Lost) => Err(Exclusion::LostData(node)),
                _ if removed.contains(&node) && node != n(2) => Err(Exclusion::Removed(node)),
                _ => Ok(()),
            };
            match random.below(8) {
                0 => {
                    roster.mark_removed(node);
                    removed.insert(node);
                }
                1 => {
                    roster.observe(raft);
                    removed.insert(n(4));
                }
                2..4 => {
                    let disk = if random.chance(200) {
                        Disk::Lost
                    } else {
                        Disk::Known(disk)
                    };
                    roster.learn(node, disk);
                    claims.push((node, disk));
                }
                _ => {
                    let expected = match verdict(&claims, node) {
                        Some(Disk::Known(known)) if known != disk => {
                            Err(Exclusion::OtherDisk(node))
                        }
                        _ => refusal(node, &removed, &claims),
                    };
                    assert_eq!(roster.admit(raft, node, disk), expected);
                    claims.extend(expected.ok().map(|()| (node, Disk::Known(disk))));
                }
            }
            assert_eq!(roster.check_self(raft), refusal(n(1), &removed, &claims));
            let is_usable = !removed.contains(&node) && verdict(&claims, node) != Some(Disk::Lost);
            assert_eq!(roster.check_id(node).is_ok(), is_usable);
            assert_eq!(verdict(roster.disks(), node), verdict(&claims, node));
            assert_eq!(roster.removed().len(), removed.len());
            assert_eq!(
                roster.is_saved(),
                stored == (roster.disks().to_vec(), roster.removed().to_vec())
            );
        }
    });
}

/// The hashes of the nodes 1 to 4, by index. Node 1 audits, and node 4 is a learner.
type Hashes = BTreeMap<NodeId, BTreeMap<u64, u64>>;

/// Returns whether a majority has the hash of `peer` at `index`, and has never differed from that peer before.
fn outvotes(hashes: &Hashes, peer: NodeId, index: u64) -> bool {
    let theirs = &hashes[&peer];
    let agrees = |it: &&BTreeMap<u64, u64>| {
        let mut earlier = it.range(..index);
        it.get(&index) == theirs.get(&index)
            && earlier.all(|(at, hash)| theirs.get(at).is_none_or(|it| it == hash))
    };
    peer != n(4)
        && hashes
            .range(..n(4))
            .map(|(_, it)| it)
            .filter(agrees)
            .count()
            >= 2
}

#[test]
fn an_audit_reports_what_the_model_reports() {
    const WINDOW: usize = 3;
    let group = Membership::new([n(1), n(2), n(3)], [], [n(4)]).unwrap();
    sweep(4_000, |seed| {
        let mut random = Random::new(seed);
        let (mut audit, mut hashes) = (Audit::new(n(1), WINDOW), Hashes::new());
        let (mut reported, mut is_outvoted) = (BTreeSet::new(), false);
        for _ in 0..30 {
            let node = n(1 + random.below(4));
            let known = hashes.entry(node).or_default();
            // A node that restarts repeats an index.
            let index = known
                .keys()
                .last()
                .map_or(1, |last| last + u64::from(random.chance(900)));
            let hash = u64::from(random.chance(150));
            known.insert(index, hash);
            if known.len() > WINDOW {
                known.pop_first();
            }
            let found = audit.record(&group, node, Digest { index, hash });

            let hash_of = |node: NodeId| hashes.get(&node)?.get(&index).copied();
            let differs = |peer: &NodeId| {
                hash_of(n(1))
                    .zip(hash_of(*peer))
                    .is_some_and(|(a, b)| a != b)
            };
            let others: Vec<_> = hashes.keys().copied().filter(differs).collect();
            let is_lost = others.iter().any(|peer| outvotes(&hashes, *peer, index));
            assert_eq!(
                found.iter().any(|it| it.is_outvoted) && !is_outvoted,
                is_lost && !is_outvoted
            );
            for it in found {
                assert!(
                    others.contains(&it.peer)
                        && (it.index, Some(it.hash)) == (index, hash_of(it.peer))
                );
                assert_eq!(it.is_outvoted, outvotes(&hashes, it.peer, index));
                assert!(reported.insert(it.peer) || (it.is_outvoted && !is_outvoted));
                is_outvoted |= it.is_outvoted;
            }
            assert!(others.iter().all(|peer| reported.contains(peer)));
            let own = hashes
                .get(&n(1))
                .into_iter()
                .flat_map(|it| it.range(index + 1..));
            assert!(
                audit
                    .digests_after(index)
                    .map(|it| it.index)
                    .eq(own.map(|(at, _)| *at))
            );
        }
    });
}
