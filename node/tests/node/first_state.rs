//! A later release of the program has another `Default`, which must not change what the group has answered.

use quorate_node::{Node, NodeId, StateMachine};
use serde::{Deserialize, Serialize};

use crate::support::Group;

#[derive(Serialize, Deserialize)]
struct Shop {
    tickets: u32,
}

impl Default for Shop {
    fn default() -> Self {
        Self { tickets: 1 }
    }
}

impl StateMachine for Shop {
    type Command = ();
    type Reply = bool;

    fn apply(&mut self, (): ()) -> bool {
        let is_sold = self.tickets > 0;
        self.tickets -= u32::from(is_sold);
        is_sold
    }
}

/// The new field comes first, so only a snapshot with names can be read.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct LaterShop {
    #[serde(default = "seats")]
    seats: u32,
    tickets: u32,
}

fn seats() -> u32 {
    40
}

impl Default for LaterShop {
    fn default() -> Self {
        let (seats, tickets) = (seats(), 100);
        Self { seats, tickets }
    }
}

impl StateMachine for LaterShop {
    type Command = ();
    type Reply = bool;

    fn apply(&mut self, (): ()) -> bool {
        let is_sold = self.tickets > 0;
        self.tickets -= u32::from(is_sold);
        is_sold
    }
}

#[tokio::test]
async fn a_restart_a_restore_and_a_new_member_use_the_first_state_of_the_group() {
    let group = Group::empty();
    let first = Node::<Shop>::create(group.config(1), [NodeId(1)]);
    let first = first.await.unwrap();
    assert!(first.propose(()).await.unwrap());
    assert!(!first.propose(()).await.unwrap());
    first.backup(group.directory(100)).await.unwrap();
    first.close().await.unwrap();

    let restored = Node::<LaterShop>::restore(group.config(3), group.directory(100));
    let restored = restored.await.unwrap();
    let restarted = Node::<LaterShop>::open(group.config(1)).await.unwrap();
    group.switch.plug(1, Some(restarted.local_addr()));
    let joined = Node::<LaterShop>::join(group.config(2)).await.unwrap();
    restarted.read(|_| ()).await.unwrap();
    restarted.add_learner(NodeId(2)).await.unwrap();

    for node in [&restored, &restarted, &joined] {
        let (seats, tickets) = (40, 0);
        let shop = node.read(LaterShop::clone).await.unwrap();
        assert_eq!(shop, LaterShop { seats, tickets });
    }
}
