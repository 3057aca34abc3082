//! When spare nodes are removed.

use quorate_autoscale::quorate::QuorateRule;

use super::Asked;

/// The minutes for which a fleet of `nodes` keeps its size under the work of 80 nodes, and its size afterwards.
fn wait(asked: &mut Asked, nodes: u32) -> (usize, u32) {
    let sizes = (0..100).map(|_| asked.tick(80_000, 0, nodes).nodes);
    sizes.enumerate().find(|(_, size)| *size != nodes).unwrap()
}

/// A strategy whose band for the work of 80 nodes has settled at 107 to 112.
fn settled() -> Asked {
    let mut asked = Asked::new();
    let record = asked.steady(6_000, 80_000, 110);
    assert_eq!(
        (record.band.lower, record.band.upper, record.rule),
        (107, 112, QuorateRule::Band)
    );
    asked
}

#[test]
fn many_spare_nodes_go_sooner_than_one() {
    // One spare node needs 8 s times 113, which is a little over 15 minutes.
    assert_eq!(wait(&mut settled(), 113), (15, 112));
    assert_eq!(wait(&mut settled(), 140), (0, 112));
}

#[test]
fn a_scale_in_waits_longer_after_a_scale_out() {
    let mut asked = settled();
    assert_eq!(asked.tick(80_000, 0, 100).nodes, 107);
    // 28 spare nodes need 110 s times 140.
    assert_eq!(wait(&mut asked, 140), (9, 112));
}

#[test]
fn the_wait_starts_again_when_no_node_is_spare() {
    let mut asked = settled();
    assert_eq!(asked.steady(14, 80_000, 113).rule, QuorateRule::Wait);
    asked.tick(80_000, 0, 112);
    assert_eq!(wait(&mut asked, 113), (15, 112));
}

#[test]
fn a_short_dip_removes_no_node_not_even_after_a_gap() {
    for gap in [0, 600] {
        let mut asked = settled();
        asked.minute += gap;
        for _ in 0..3 {
            let record = asked.tick(0, 0, 107);
            assert_eq!((record.nodes, record.rule), (107, QuorateRule::Hold));
        }
        assert!(asked.tick(0, 0, 107).nodes < 10);
    }
}

#[test]
fn nothing_is_removed_in_the_first_three_minutes() {
    let mut asked = Asked::new();
    let rules = [(); 4].map(|()| asked.tick(0, 0, 50).rule);
    assert_eq!(rules[..3], [QuorateRule::TooEarly; 3]);
    assert_eq!(rules[3], QuorateRule::Spare);
}
