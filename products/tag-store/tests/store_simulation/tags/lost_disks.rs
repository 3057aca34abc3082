//! A disk is lost while a write that it has reported is still waiting for its majority.

use quorate_tag_store::{TagStore, WriteToken};

use super::cluster::Cluster;
use super::tag;

const WRITER: usize = 0;
const WIPED: usize = 1;

#[test]
fn a_writer_does_not_count_a_lost_disk_whose_node_has_caught_up_without_it() {
    for (count, is_restored) in [(4, false), (5, false), (5, true), (7, false)] {
        let mut cluster = Cluster::new(0, count);
        cluster.load(3);
        let backup = TagStore::restore(&cluster.nodes[WIPED].disk.log).unwrap();
        let token = write_to_almost_a_majority(&mut cluster);
        let (majority, last) = (count / 2 + 1, count - 1);

        // The node catches up with the half of the cluster that lacks the write.
        cluster.nodes[WIPED] = cluster.open(WIPED, if is_restored { backup } else { Vec::new() });
        let others: Vec<_> = (majority - 1..count).chain([WIPED]).collect();
        run_among(&mut cluster, &others, 8);
        assert!(cluster.nodes[WIPED].store.status().is_ready);
        assert_eq!(cluster.nodes[WIPED].store.has(token), Ok(false));

        // The writer reaches one of that half, and has not noticed that the other node is gone.
        run_among(&mut cluster, &[WRITER, last], 3);
        assert_eq!(holders(&cluster, token), majority - 1);
        assert_eq!(cluster.nodes[WRITER].store.copies(token), Ok(majority - 1));

        cluster.nodes.iter_mut().for_each(|it| it.is_down = false);
        cluster.until(|it| it.nodes[WRITER].store.copies(token) == Ok(count));
    }
}

/// The node hears of its sources early, but must wait five seconds for the writer's answer before it can be ready.
#[test]
fn a_new_disk_is_not_ready_without_a_write_that_was_acknowledged_while_it_caught_up() {
    let mut cluster = Cluster::new(0, 5);
    cluster.load(3);
    let token = write_to_almost_a_majority(&mut cluster);
    cluster.wipe(WIPED);
    run_among(&mut cluster, &[WIPED, 2, 3, 4], 2);
    run_among(&mut cluster, &[WRITER, 4], 2);
    assert_eq!(cluster.nodes[WRITER].store.copies(token), Ok(3));

    // Otherwise these three would be a majority without the write, and a removal among them would miss it.
    run_among(&mut cluster, &[WIPED, 2, 3], 30);
    assert!(!cluster.nodes[WIPED].store.status().is_ready);

    cluster.nodes[4].is_down = false;
    cluster.until(|it| it.nodes[WIPED].store.status().is_ready);
    assert_eq!(cluster.nodes[WIPED].store.has(token), Ok(true));
}

/// The first nodes store a write, which then lacks one copy.
fn write_to_almost_a_majority(cluster: &mut Cluster) -> WriteToken {
    let first: Vec<_> = (0..cluster.nodes.len() / 2).collect();
    let token = cluster.write(WRITER, tag(9, 0)).token;
    run_among(cluster, &first, 1);
    assert_eq!(cluster.nodes[WRITER].store.copies(token), Ok(first.len()));
    token
}

/// Pauses all other nodes, and loses their messages. They stay paused afterwards, until the next call.
fn run_among(cluster: &mut Cluster, nodes: &[usize], seconds: usize) {
    cluster.links.clear();
    for (at, node) in cluster.nodes.iter_mut().enumerate() {
        node.is_down = !nodes.contains(&at);
    }
    cluster.run(seconds);
}

fn holders(cluster: &Cluster, token: WriteToken) -> usize {
    let stores = cluster.nodes.iter().map(|node| &node.store);
    stores.filter(|it| it.has(token) == Ok(true)).count()
}
