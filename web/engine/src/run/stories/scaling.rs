//! The chapters on scaling: why capacity lags behind the load.

use quorate::Micros;
use quorate_sim::Scenario;
use quorate_sim::intervention::Intervention;
use quorate_sim::load::LoadSpec;

use super::chapter::{Chapter, Pause, Task};
use super::script::{N1, cluster};
use crate::protocol::Fleet;
use crate::run::load;

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 4] = [
    Chapter {
        slug: "scaling",
        title: "Four policies compete",
        script: steady,
        speed_stop: 8,
        compares_policies: true,
        opening: Pause {
            at_ms: 34_500,
            headline: "Four fleets serve 300 requests a second.\nEach has five nodes.",
            text: "A *fleet* is a group of servers, or nodes, and a *policy* decides its size. Each node serves up \
                   to 100 requests a second, so five have a *capacity* of 500.",
        },
        steps: &[
            ("Send a spike", Task::Intervene(Intervention::Spike(600)), Pause {
                at_ms: 35_500,
                headline: "Which policy will catch up first?\nThe load is 900 for two minutes.",
                text: "Every fleet is now *overloaded*: more requests arrive than its nodes can serve, so they \
                       queue.\n\
                       Threshold is a simple rule, HPA and Knative come from Kubernetes, and Quorate is ours. All \
                       watch CPU usage.",
            }),
            ("Let the policies react", Task::Watch, Pause {
                at_ms: 100_000,
                headline: "Quorate caught up first.\nThreshold is still overloaded, and waits.",
                text: "CPU stops at 100%, which hides the size of a spike. Quorate assumed a large one. Every fleet \
                       then waited 20 s for new nodes to *boot*.\n\
                       Threshold also has a *cooldown* of 60 s after each change, to see the effect first. Then it \
                       waits for its next check, one every 15 s.",
            }),
            ("Let the spike pass", Task::Watch, Pause {
                at_ms: 239_500,
                headline: "Quorate was overloaded least, and cost most.\nKnative cost least.",
                text: "One node for one minute costs a *node-minute*. Threshold kept growing to clear its queues. \
                       HPA and Quorate keep 14 nodes in case the traffic returns. Knative follows a one-minute \
                       average, so it lags, and is now down to 7.",
            }),
            ("Send a second spike", Task::Intervene(Intervention::Spike(600)), Pause {
                at_ms: 300_000,
                headline: "Only Knative was overloaded again.\nThe others still had spare nodes.",
                text: "Nodes take time to boot, so only spare ones can absorb a sudden spike. Every policy trades \
                       cost against overload. Select one to see its fleet.",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["Threshold", "HPA", "Knative", "Quorate"],
        right: 3,
    },
    Chapter {
        slug: "start-up",
        title: "A traffic spike",
        script: || spike(120),
        speed_stop: 6,
        compares_policies: false,
        opening: Pause {
            at_ms: 15_500,
            headline: "Three nodes serve 110 requests a second.\nA spike is coming.",
            text: "This chapter follows Threshold, which checks its nodes every 15 s.",
        },
        steps: &[
            ("Watch the spike arrive", Task::Watch, Pause {
                at_ms: 22_000,
                headline: "When will more nodes take over some of the load?\nThreshold's fleet is overloaded.",
                text: "Traffic has jumped to 330 requests/s, and 3 nodes can serve only 300.",
            }),
            ("Let Threshold react", Task::Watch, Pause {
                at_ms: 52_000,
                headline: "The new nodes are serving only now.\nThey had to boot first.",
                text: "The leader ordered 2 nodes, but they took 20 s to start, and the queues grew all that time. \
                       Only spare capacity can absorb the start of a spike.",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["Immediately", "At the autoscaler's next decision", "Well after that decision"],
        right: 2,
    },
    Chapter {
        slug: "cooldown",
        title: "After the spike",
        script: || spike(20),
        speed_stop: 7,
        compares_policies: false,
        opening: Pause {
            at_ms: 15_500,
            headline: "Three nodes serve 110 requests a second.\nA spike is coming.",
            text: "This chapter follows Threshold. It adds nodes when they are busy, and removes one when they are \
                   nearly idle.",
        },
        steps: &[
            ("Watch a short spike", Task::Watch, Pause {
                at_ms: 62_000,
                headline: "When will Threshold remove a node?\nThe spike is over.",
                text: "The fleet has grown to 5 nodes, and CPU is below the lower limit of 30%.",
            }),
            ("Let time pass", Task::Watch, Pause {
                at_ms: 106_000,
                headline: "Threshold is removing a node only now.\nIt waited for its cooldown.",
                text: "The autoscaler changes nothing for 60 s after a change, and then waits for its next check. So \
                       it is only now removing 1 node. This *cooldown* keeps a short lull from removing nodes that \
                       are slow to get back.",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["At its next decision", "After a cooldown", "Never"],
        right: 1,
    },
    Chapter {
        slug: "order-survives",
        title: "A crash during an order",
        script: || spike(120),
        speed_stop: 6,
        compares_policies: false,
        opening: Pause {
            at_ms: 15_500,
            headline: "Three nodes serve 110 requests a second.\nA spike is coming.",
            text: "The nodes elect a leader, which runs the autoscaler. Its request for more nodes is an *order*.",
        },
        steps: &[
            ("Watch Threshold order nodes", Task::Watch, Pause {
                at_ms: 33_000,
                headline: "What happens to the order if n1 crashes now?\nThe new nodes are not ready yet.",
                text: "The leader, n1, runs the autoscaler. It has ordered n4 and n5, which are still starting.",
            }),
            ("Crash n1", Task::Crash(N1), Pause {
                at_ms: 52_000,
                headline: "The order was carried out once.\nIt was in the Raft log.",
                text: "n4 and n5 are serving, and no other node was ordered. The order was committed to the Raft \
                       log, so the new leader knew about it.",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["It is carried out once", "It is lost", "The next leader repeats it"],
        right: 0,
    },
];

/// Three nodes that may grow to eight, and a spike that lasts `hold_s` seconds.
fn spike(hold_s: u64) -> Scenario {
    let scenario = Scenario {
        until: Micros::from_secs(180),
        load: LoadSpec::FlashCrowd {
            base: 110,
            peak: 330,
            at_s: 18,
            rise_s: 2,
            hold_s,
            fall_s: 2,
        },
        ..cluster(3, Vec::new())
    };
    let fleet = Fleet {
        most: 8,
        ..load::fleet(&scenario)
    };
    load::sized(&scenario, fleet).expect("three voters may grow to eight nodes")
}

/// Five nodes that may grow to fourteen, under a steady load.
fn steady() -> Scenario {
    let mut scenario = cluster(5, Vec::new());
    scenario.until = Micros::from_secs(2_400);
    scenario.load = LoadSpec::Constant {
        requests_per_second: 300,
    };
    // Heartbeats are most of the events, and four clusters are simulated at once.
    scenario.raft.heartbeat_interval = Micros::from_millis(300);
    scenario.raft.election_timeout = Micros::from_millis(1_200);
    let fleet = Fleet {
        most: 14,
        ..load::fleet(&scenario)
    };
    load::sized(&scenario, fleet).expect("five voters may grow to fourteen nodes")
}
