//! The chapters on elections: what a majority guarantees.

use quorate::Micros;
use quorate_sim::Scenario;
use quorate_sim::intervention::Intervention;

use super::chapter::{Chapter, Pause, Task};
use super::script::{N1, N4, N5, cluster};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 3] = [
    Chapter {
        slug: "elections",
        title: "A leader is cut off",
        script: || Scenario { until: Micros::from_secs(600), ..cluster(5, Vec::new()) },
        speed_stop: 1,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_250,
            headline: "n1 leads five nodes.\nThe other four follow it.",
            text: "Each node has a *log*: a numbered list of entries. Only the elected *leader* adds to it. Its time \
                   in office is a *term*. The two entries with a dot are the cluster's own, from term 1.",
            focus: "n1 logs entry.1",
        },
        steps: &[
            ("Write A", Task::Intervene(Intervention::Write(N1)), Pause {
                at_ms: 1_400,
                headline: "A is committed.\nAll five nodes have it.",
                text: "A write is *committed*, which means final, once a *majority* has stored it: 3 of the 5 nodes. \
                       Committed entries are drawn solid. Now split the network.",
                focus: "entry.A",
            }),
            ("Cut off n1 and n2", Task::CutOffN1AndN2, Pause {
                at_ms: 1_405,
                headline: "n1 and n2 are cut off from the rest.\nn1 has not noticed, and still leads.",
                text: "A leader cannot tell at once whether its followers are gone or only slow. So n1 still accepts \
                       writes.",
                focus: "n1 n2",
            }),
            ("Write B on n1", Task::Intervene(Intervention::Write(N1)), Pause {
                at_ms: 1_440,
                headline: "What will happen to B?\nOnly n1 and n2 have it.",
                text: "The ring around a follower is a timer of random length. The leader resets it with regular \
                       messages, or *heartbeats*. The split will heal only after a timer has started an election.",
                focus: "logs entry.B",
            }),
            ("Let the timers run out", Task::Watch, Pause {
                at_ms: 1_700,
                headline: "n1 steps down.\nIt reaches only 2 of 5 nodes.",
                text: "A leader that does not hear from a majority gives up. B is still not committed.\n\
                       On the other side, no heartbeat resets the timers.",
                focus: "n1 entry.B",
            }),
            ("Wait for a candidate", Task::Watch, Pause {
                at_ms: 1_790,
                headline: "n3's timer ran out first.\nIt asks the others for their votes.",
                text: "n3 has checked that it could win, in a trial called a *pre-vote*. Now it is a *candidate* for \
                       term 2, and has voted for itself. Its requests are in flight. It needs 3 of the 5 votes.",
                focus: "n3 ballot majority",
            }),
            ("Let the others vote", Task::Watch, Pause {
                at_ms: 1_809,
                headline: "n3 wins term 2 with 3 of 5 votes.\nn1 and n2 cannot elect anyone.",
                text: "n4 and n5 said yes, which with n3's own vote is a majority.\n\
                       Each node has one vote in a term, so a term never has two leaders.",
                focus: "n3 ballot majority",
            }),
            ("Heal the network", Task::Heal, Pause {
                at_ms: 1_987,
                headline: "B is overwritten, and A survives.\nOnly A had reached a majority.",
                text: "B was never committed, so the new leader replaced it with its own first entry, marked 2. A is \
                       safe: a majority has A, and votes only for candidates that have it too.",
                focus: "logs entry.A entry.2",
            }),
        ],
        asked_after: 3,
        answered_after: 7,
        answers: &["It commits after healing", "It is overwritten", "It stays on n1 and n2"],
        right: 1,
    },
    Chapter {
        slug: "split-vote",
        title: "A split vote",
        script: split_vote,
        speed_stop: 1,
        compares_policies: false,
        opening: Pause {
            at_ms: 100,
            headline: "Four nodes have just started.\nNone leads yet.",
            text: "When a node's timer runs out, it becomes a *candidate* and asks for votes. Each node has one vote \
                   in a term.",
            focus: "n1 n2 n3 n4",
        },
        steps: &[
            ("Let the timers run out", Task::Watch, Pause {
                at_ms: 505,
                headline: "What happens after a tie?\nTwo candidates have 2 votes each.",
                text: "In a cluster of 4 nodes, two candidates have 2 votes each in term 1: n1, whose ballot you \
                       see, and n2.",
                focus: "n1 n2 ballot majority",
            }),
            ("Let the run continue", Task::Watch, Pause {
                at_ms: 1_000,
                headline: "The nodes voted again.\nRandom timers broke the tie.",
                text: "A leader needs a majority, so term 1 had none. Election timeouts are random, so one node \
                       timed out first, asked again and won term 2. n3 timed out too, but later, so the others \
                       refuse its *pre-vote*.",
                focus: "n2 ballot majority",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["The lower node ID wins", "Both become leaders", "The nodes vote again"],
        right: 2,
    },
    Chapter {
        slug: "no-majority",
        title: "Too few voters",
        script: || cluster(5, Vec::new()),
        speed_stop: 3,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_500,
            headline: "n1 leads five nodes.\nSeveral are about to crash.",
            text: "A crashed node keeps its disk, but sends and answers nothing.",
            focus: "n1",
        },
        steps: &[
            ("Crash n4", Task::Crash(N4), Pause {
                at_ms: 2_000,
                headline: "n4 is down.\nn1 still leads.",
                text: "n4 has both entries on its disk. The second looks hollow only because n4 had not saved that it \
                       is committed.\n\
                       The cluster keeps working. Take away another node.",
                focus: "n4",
            }),
            ("Crash n5", Task::Crash(N5), Pause {
                at_ms: 3_000,
                headline: "If n1 crashes too, who will lead?\nn2 and n3 would remain.",
                text: "n4 and n5 are down, and n1 leads the remaining nodes.",
                focus: "n1",
            }),
            ("Crash n1", Task::Crash(N1), Pause {
                at_ms: 5_100,
                headline: "No node leads.\nTwo votes of five are not a majority.",
                text: "After 2 s of trying, there is no leader. A majority is 3 of all 5 voters, and only n2 and n3 \
                       are up. They cannot tell a crash from a partition, so they must not go on alone.",
                focus: "n2 n3 ballot majority",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["No node", "The first to time out", "The one with the longer log"],
        right: 0,
    },
];

/// Four nodes far apart, and a seed with which two of them campaign at the same time.
fn split_vote() -> Scenario {
    let mut scenario = cluster(4, Vec::new());
    scenario.network.latency_min = Micros::from_millis(35);
    scenario.network.latency_max = Micros::from_millis(45);
    scenario.seed = 257;
    scenario
}
