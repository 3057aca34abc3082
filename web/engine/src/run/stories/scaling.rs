//! The chapters on scaling: why capacity lags behind the load.

use quorate::Micros;
use quorate_sim::Scenario;
use quorate_sim::intervention::Intervention;
use quorate_sim::load::LoadSpec;

use super::chapter::{Chapter, Pause, Task};
use super::script::{N1, cluster, steady, with_fleet};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 3] = [
    Chapter {
        slug: "scaling",
        title: "Four policies compete",
        script: || steady(5, 14),
        speed_stop: 8,
        compares_policies: true,
        opening: Pause {
            at_ms: 34_500,
            headline: "Four fleets serve 300 requests a second.\nEach has five nodes.",
            text: "A *fleet* is a group of servers, or nodes, and a *policy* decides its size, up to 14 nodes here. \
                   Each node serves up to 100 requests a second, so five have a *capacity* of 500.",
            focus: "policies capacity",
        },
        steps: &[
            ("Send a spike", Task::Intervene(Intervention::Spike(600)), Pause {
                at_ms: 35_500,
                headline: "Which policy will catch up first?\nThe load is 900 for two minutes.",
                text: "The load exceeds the capacity, so every fleet is *overloaded*.\n\
                       *Threshold* adds 50% when CPU or queues are high. The others see only CPU: Kubernetes' *HPA* \
                       follows its latest value, *Knative* its average, and *Quorate* a forecast.",
                focus: "load",
            }),
            ("Let the policies react", Task::Watch, Pause {
                at_ms: 100_000,
                headline: "Quorate caught up first.\nThreshold is still overloaded, and waits.",
                text: "CPU stops at 100%, which hides the size of a spike. Quorate assumed a large one.\n\
                       Threshold added only 3 nodes at 0:45, which took 20 s to *boot*. For 60 s after an order, its \
                       *cooldown* forbids another, so that it sees the effect first.",
                focus: "policies.quorate boot cooldown",
            }),
            ("Let Threshold catch up", Task::Watch, Pause {
                at_ms: 149_500,
                headline: "Threshold was overloaded for 106 s.\nIt waited for checks, boots and its cooldown.",
                text: "The red area is load that had to queue. The strip shows what the fleet waited for.\n\
                       Threshold *checks* every 15 s. The cooldown began with the boot, and ended just after a check. \
                       So it ordered 4 more nodes only at 2:00.",
                focus: "overload check boot cooldown",
            }),
            ("Let the spike pass", Task::Watch, Pause {
                at_ms: 239_500,
                headline: "Quorate was overloaded least, and cost most.\nThreshold and Knative cost about the same.",
                text: "One node for one minute costs a *node-minute*. Threshold grew again at 3:15, to clear its \
                       queues. HPA and Quorate stay at the maximum of 14 nodes, in case the traffic returns. Knative \
                       follows a one-minute average, and is down to 7.",
                focus: "policies.quorate decision",
            }),
            ("Send a second spike", Task::Intervene(Intervention::Spike(600)), Pause {
                at_ms: 300_000,
                headline: "Only Knative was overloaded again.\nThe others still had spare nodes.",
                text: "Nodes take time to boot, so only spare ones can absorb a sudden spike. Every policy trades \
                       cost against overload. Select Knative to see why its fleet waited.",
                focus: "policies.kpa",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["Threshold", "HPA", "Knative", "Quorate"],
        right: 3,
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
            focus: "load capacity",
        },
        steps: &[
            ("Watch a short spike", Task::Watch, Pause {
                at_ms: 62_000,
                headline: "When will Threshold remove a node?\nThe spike is over.",
                text: "The fleet has grown to 5 nodes. The load needs less than 30% of their capacity, which is \
                       Threshold's lower limit.",
                focus: "load capacity",
            }),
            ("Let time pass", Task::Watch, Pause {
                at_ms: 106_000,
                headline: "Threshold is removing a node only now.\nIt waited for its cooldown.",
                text: "The autoscaler changes nothing for 60 s after a change, and then waits for its next check. So \
                       it is only now removing 1 node. This *cooldown* keeps a short lull from removing nodes that \
                       are slow to get back.",
                focus: "cooldown decision",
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
            text: "The nodes elect a leader, here n1, which runs the autoscaler. Its request for more nodes is an \
                   *order*.",
            focus: "n1 nodes",
        },
        steps: &[
            ("Watch Threshold order nodes", Task::Watch, Pause {
                at_ms: 33_000,
                headline: "What happens to the order if n1 crashes now?\nThe new nodes are not ready yet.",
                text: "The leader, n1, runs the autoscaler. It has ordered n4 and n5, which are still starting.",
                focus: "n1 n4 n5",
            }),
            ("Crash n1", Task::Crash(N1), Pause {
                at_ms: 52_000,
                headline: "The order was carried out once.\nIt was in the Raft log.",
                text: "n4 and n5 are serving, and no other node was ordered. The order is the highlighted entry. It \
                       was committed to the Raft log, so the new leader knew about it.",
                focus: "n4 n5 logs entry.marked",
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
    with_fleet(&scenario, 3, 8)
}
