//! The chapters on scaling: why capacity lags behind the load.

use quorate_base::Micros;
use quorate_sim::Scenario;
use quorate_traces::LoadSpec;

use super::chapter::{Chapter, Pause, Step, Task};
use super::script::{N1, cluster, steady, with_fleet, with_policy};
use super::turns;

/// The size at which the fleet of the first two chapters starts, and the size to which it may grow.
const FIRST_NODES: u32 = 5;
const MOST_NODES: u32 = 14;
/// The requests per second that a spike adds to the steady 300.
const EXTRA_REQUESTS: u32 = 600;
/// The positions of 5× and 10× on the scale of playback speeds.
const FIVE_TIMES_SPEED: usize = 6;
const TEN_TIMES_SPEED: usize = 7;

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 3] = [
    Chapter {
        slug: "spike",
        title: "A spike arrives",
        script: || steady(FIRST_NODES, MOST_NODES),
        speed_stop: FIVE_TIMES_SPEED,
        compares_policies: false,
        opening: Pause {
            at_ms: 34_500,
            headline: "Five nodes serve 300 requests a second.\nEach is 60% busy.",
            text: "A *fleet* is a group of servers, or nodes. These five have a *capacity* of 500 requests a second.\n\
                   Every 15 s, the autoscaler measures them, and asks its *policy* how many nodes it wants. The card \
                   shows its latest decision.",
            focus: "measured nodes decision capacity",
        },
        steps: &[
            Step::new("Send a spike", Task::Spike(EXTRA_REQUESTS), Pause {
                at_ms: 43_000,
                headline: "Will the next check order enough nodes?\n900 requests a second need nine.",
                text: "The fleet is *overloaded*: what it cannot serve waits in *queues*, the red dots. The last check \
                       came before the spike.\n\
                       This policy, *Threshold*, adds 50% more nodes if CPU or queues are high.",
                focus: "waiting nodes",
            }),
            Step::new("Wait for the check", Task::Watch, Pause {
                at_ms: 50_100,
                headline: "The autoscaler has ordered 3 more nodes.\nWhile they boot, the queues keep growing.",
                text: "CPU cannot exceed 100%, so it does not show how large the spike is. Threshold adds 50% \
                       whatever the load. That makes 8 nodes, one too few.",
                focus: "order decision booting",
            }),
            Step::new("Let the nodes boot", Task::Watch, Pause {
                at_ms: 76_000,
                headline: "Eight nodes are still overloaded.\nThe cooldown refuses to add more.",
                text: "The policy wants 12 nodes. But for 60 s after an order, a *cooldown* forbids another.\n\
                       Without it, each check during a boot would order more nodes for the same overload.",
                focus: "limits decision cooldown",
            }),
            Step::new("Wait for the cooldown", Task::Watch, Pause {
                at_ms: 125_100,
                headline: "The cooldown is over.\nThe autoscaler orders 4 more nodes.",
                text: "The cooldown began only when the last order was committed. So it ended 21 ms after a check, \
                       and the fleet waited 15 s for the next.\n\
                       The red area is load that had to queue. The strip below shows what the fleet waited for.",
                focus: "order decision overload check",
            }),
            Step::new("Let the spike pass", Task::Watch, Pause {
                at_ms: 273_000,
                headline: "The spike is long over.\nOnly now does the fleet shrink, by one node.",
                text: "After the spike, the nodes stayed busy until their queues were empty, so Threshold ordered 2 \
                       more. Now one node *drains*: it finishes its work, and stops.\n\
                       Select a circle in the chart to see that decision.",
                focus: "order decision chart capacity",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["No, too few", "Yes, exactly", "Yes, too many"],
        right: 0, // "No, too few"
        turn: Some(&turns::SCALING),
    },
    Chapter {
        slug: "race",
        title: "Four policies compete",
        script: || with_policy(steady(FIRST_NODES, MOST_NODES), "kpa"),
        speed_stop: TEN_TIMES_SPEED,
        compares_policies: true,
        opening: Pause {
            at_ms: 34_500,
            headline: "Four fleets serve 300 requests a second.\nEach has five nodes, and its own policy.",
            text: "*Threshold* adds 50% when its nodes are busy. *HPA*, the autoscaler of Kubernetes, aims for a CPU \
                   target. *Knative* counts requests. *Quorate*, our own policy, makes a forecast from CPU usage.\n\
                   One node for one minute costs a *node-minute*.",
            focus: "race.names race",
        },
        steps: &[
            Step::new("Send a spike", Task::Spike(EXTRA_REQUESTS), Pause {
                at_ms: 35_500,
                headline: "Which policy will catch up first?\nThe load is 900 for two minutes.",
                text: "Every fleet is overloaded, and needs nine nodes. Knative counts the requests, every 2 s. The \
                       others check how busy their nodes are, every 15 s.",
                focus: "race.names race",
            }),
            Step::new("Let the policies react", Task::Watch, Pause {
                at_ms: 100_000,
                headline: "Knative caught up first.\nThreshold is still overloaded.",
                text: "The request rate showed Knative the size of the spike, so its capacity reached the load \
                       first.\n\
                       CPU stops at 100%. Quorate assumed a large spike, and came second. HPA needed two orders. \
                       Select a row to see its decisions.",
                focus: "race.kpa race",
            }),
            Step::new("Let the spike pass", Task::Watch, Pause {
                at_ms: 239_500,
                headline: "Knative is back at five serving nodes.\nThe others still pay for 14.",
                text: "Knative follows a one-minute average, so it soon drained its spare nodes. The others wait \
                       longer before they shrink.",
                focus: "race.kpa race",
            }),
            Step::new("Send a second spike", Task::Spike(EXTRA_REQUESTS), Pause {
                at_ms: 280_000,
                headline: "Only Knative was overloaded again.\nThe others still had spare nodes.",
                text: "Nodes take time to boot, so only spare ones can absorb a sudden spike. In a burst, Knative \
                       *panics*: it averages only the last seconds.\n\
                       Knative reacts fastest. But over both spikes, Quorate was overloaded least and cost most, and \
                       Threshold was overloaded most and cost least.",
                focus: "race.kpa race",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["Threshold", "HPA", "Knative", "Quorate"],
        right: 2, // "Knative"
        turn: None,
    },
    Chapter {
        slug: "order-survives",
        title: "A crash during an order",
        script: spike,
        speed_stop: FIVE_TIMES_SPEED,
        compares_policies: false,
        opening: Pause {
            at_ms: 15_500,
            headline: "Three nodes serve 110 requests a second.\nA spike is coming.",
            text: "The nodes elect a leader, here n1, which runs the autoscaler. Its request for more nodes is an \
                   *order*.",
            focus: "n1 nodes",
        },
        steps: &[
            Step::new("Watch Threshold order nodes", Task::Watch, Pause {
                at_ms: 33_000,
                headline: "What happens to the order if n1 crashes now?\nThe new nodes are not ready yet.",
                text: "The leader, n1, runs the autoscaler. It has ordered n4 and n5, which are still starting.",
                focus: "booting n1",
            }),
            Step::new("Crash n1", Task::Crash(N1), Pause {
                at_ms: 52_000,
                headline: "The order was carried out once.\nIt was in the Raft log.",
                text: "n4 and n5 are serving, and no other node was ordered. The outlined log entry holds the order. \
                       It was committed, so the new leader knew about it.",
                focus: "entry.marked n4 n5 logs",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["It is carried out once", "It is lost", "The next leader repeats it"],
        right: 0, // "It is carried out once"
        turn: None,
    },
];

/// Three nodes that may grow to eight, and a spike that lasts two minutes.
fn spike() -> Scenario {
    let scenario = Scenario {
        until: Micros::from_secs(180),
        load: LoadSpec::FlashCrowd {
            base: 110,
            peak: 330,
            at_s: 18,
            rise_s: 2,
            hold_s: 120,
            fall_s: 2,
        },
        ..cluster(3, Vec::new())
    };
    with_fleet(&with_policy(scenario, "threshold"), 3, 8)
}
