//! Every member knows the last address of every member, and of nobody else.

use quorate_base::{NodeId, Random};
use quorate_host::{Change, Request};

use crate::changes::outcome;
use crate::driver::Driver;
use crate::group::Group;

fn addresses(driver: &Driver) -> Vec<String> {
    let mut profiles = driver.node.profiles().to_vec();
    profiles.sort_by_key(|it| it.id);
    profiles.into_iter().map(|it| it.address).collect()
}

#[test]
fn addresses_spread_in_any_order_and_leave_with_their_member() {
    let (mut group, mut random) = (Group::new(|_| {}), Random::new(0));
    // The news must also pass through another member.
    group.disconnect(1, 2);
    let mut expected = vec![String::new(); 3];
    for round in 0..20 {
        let node = if round < 3 { round } else { random.index(3) };
        expected[node] = format!("host-{}", random.below(10));
        group.nodes[node].node.advertise(expected[node].clone());
        group.run(100);
        for driver in group.nodes.iter().filter(|_| round >= 2) {
            assert_eq!(addresses(driver), expected);
        }
    }
    let removal = Request::ChangeMembers(Change::Remove(NodeId(2)));
    outcome(&mut group, 0, removal).unwrap();
    group.run(500);
    for driver in &group.nodes[..2] {
        assert_eq!(addresses(driver), expected[..2]);
    }
}
