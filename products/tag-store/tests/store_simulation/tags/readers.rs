//! What a reader can rely on after nodes restart: their readiness, and the tokens of reads.

use quorate_base::Micros;
use quorate_testing::sweep;

use super::cluster::{Cluster, TICKS_PER_SECOND};
use super::{tag, version};

fn is_caught_up(cluster: &Cluster, at: usize) -> bool {
    cluster.nodes[at].store.status().is_caught_up
}

#[test]
fn a_returning_node_is_caught_up_only_with_what_it_missed_and_then_stays_so() {
    sweep(200, |seed| {
        let mut cluster = Cluster::new(seed, 3);
        cluster.load(5);
        cluster.nodes[2].is_down = true;
        // The peer that answers first may lack the writes too.
        cluster.nodes[1].is_down = cluster.pick(&[false, true]);
        for object in 0..cluster.pick(&[1, 50, 3_000]) {
            cluster.write(0, tag(object, 1));
        }
        cluster.run(1);
        let missed = version(&cluster.nodes[0].store).clone();

        cluster.latency = Micros::from_millis(cluster.pick(&[0, 100]));
        cluster.restart(2);
        cluster.nodes[2].bandwidth = cluster.pick(&[20_000, usize::MAX]);
        // Reading the log takes a minute, and the first node then takes two seconds to connect.
        cluster.now = cluster.now + Micros::from_secs(60);
        (cluster.nodes[0].is_down, cluster.nodes[1].is_down) = (true, false);
        cluster.run(2);
        assert!(cluster.nodes[2].store.status().is_ready && !is_caught_up(&cluster, 2));
        cluster.nodes[0].is_down = false;
        cluster.until(|it| {
            it.write(0, tag(0, 2));
            is_caught_up(it, 2)
        });
        assert!(version(&cluster.nodes[2].store).covers(&missed));

        cluster.restart(0);
        for value in 0..TICKS_PER_SECOND {
            cluster.write(0, tag(0, value));
            cluster.tick();
            assert!(is_caught_up(&cluster, 2));
        }
    });
}

#[test]
fn a_node_without_an_answer_is_caught_up_after_five_seconds_until_a_peer_has_more() {
    let mut cluster = Cluster::new(0, 2);
    cluster.nodes[1].is_down = true;
    cluster.load(3_000);
    cluster.nodes[0].is_down = true;
    cluster.restart(1);
    assert_eq!(
        cluster.until(|it| is_caught_up(it, 1)) / TICKS_PER_SECOND,
        5
    );

    cluster.nodes[0].is_down = false;
    cluster.until(|it| it.nodes[1].store.status().behind > 0);
    assert!(!is_caught_up(&cluster, 1));
    cluster.until(|it| is_caught_up(it, 1));
    assert_eq!(cluster.nodes[1].store.status().behind, 0);
}

#[test]
fn after_an_empty_write_a_read_has_at_most_one_token_for_each_member() {
    let mut cluster = Cluster::new(0, 3);
    for value in 0..10 {
        cluster.restart(0);
        cluster.write(0, tag(0, value));
        cluster.converge();
    }
    assert_eq!(cluster.nodes[1].store.read_tokens().len(), 10);
    for node in &mut cluster.nodes {
        let receipt = node.store.apply(cluster.now, &[]).unwrap();
        assert_eq!(node.store.read_tokens(), [receipt.token]);
    }
    cluster.converge();
    assert!(
        cluster
            .nodes
            .iter()
            .all(|it| it.store.read_tokens().len() <= 3)
    );
}
