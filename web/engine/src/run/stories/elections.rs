//! The chapters on elections: what a majority guarantees.

use quorate::Micros;
use quorate_sim::intervention::Intervention;
use quorate_sim::{Action, Scenario};

use super::chapter::{Chapter, Pause, Task};
use super::script::{N1, N2, N3, N4, N5, cluster, partition};

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 4] = [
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
                   in office is a *term* (T). The two entries marked 1 are bookkeeping from term 1.",
        },
        steps: &[
            ("Write A", Task::Intervene(Intervention::Write(N1)), Pause {
                at_ms: 1_400,
                headline: "A is committed.\nAll five nodes have it.",
                text: "A write is *committed*, which means final, once a *majority* has stored it: 3 of the 5 nodes. \
                       Each node shows its last committed entry (c), now number 3. Now split the network.",
            }),
            ("Cut off n1 and n2", Task::CutOffN1AndN2, Pause {
                at_ms: 1_405,
                headline: "n1 and n2 are cut off from the rest.\nn1 has not noticed, and still leads.",
                text: "A leader cannot tell at once whether its followers are gone or only slow. So n1 still accepts \
                       writes.",
            }),
            ("Write B on n1", Task::Intervene(Intervention::Write(N1)), Pause {
                at_ms: 1_440,
                headline: "What will happen to B?\nOnly n1 and n2 have it.",
                text: "The ring around a follower is a timer, which the leader resets with regular *heartbeat* \
                       messages. If it runs out, the follower starts an election. The split will last that long, and \
                       then heal.",
            }),
            ("Let the timers run out", Task::Watch, Pause {
                at_ms: 1_809,
                headline: "n3 wins term 2 with 3 of 5 votes.\nn1 and n2 cannot elect anyone.",
                text: "n1 heard from too few nodes, and stepped down. n3 won a trial round, the *pre-vote*, and then \
                       the votes of n4, n5 and itself. Each node has one vote in a term, and only one side can have \
                       a majority. So a term never has two leaders.",
            }),
            ("Heal the network", Task::Heal, Pause {
                at_ms: 1_987,
                headline: "B is overwritten, and A survives.\nOnly A had reached a majority.",
                text: "B was never committed, so the new leader replaced it with its own first entry, marked 2.\n\
                       A is safe: every majority includes a node that has A, and such a node will not vote for a log \
                       without it.",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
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
        },
        steps: &[
            ("Let the timers run out", Task::Watch, Pause {
                at_ms: 505,
                headline: "What happens after a tie?\nTwo candidates have 2 votes each.",
                text: "In a cluster of 4 nodes, two candidates have 2 votes each in term 1.",
            }),
            ("Let the run continue", Task::Watch, Pause {
                at_ms: 1_000,
                headline: "The nodes voted again.\nRandom timers broke the tie.",
                text: "A leader needs a majority, so term 1 had none. Election timeouts are random, so one node \
                       timed out first, asked again and won term 2.",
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
        },
        steps: &[
            ("Crash n4", Task::Crash(N4), Pause {
                at_ms: 2_000,
                headline: "n4 is down.\nn1 still leads.",
                text: "The cluster keeps working. Take away another node.",
            }),
            ("Crash n5", Task::Crash(N5), Pause {
                at_ms: 3_000,
                headline: "If n1 crashes too, who will lead?\nn2 and n3 would remain.",
                text: "n4 and n5 are down, and n1 leads the remaining nodes.",
            }),
            ("Crash n1", Task::Crash(N1), Pause {
                at_ms: 5_100,
                headline: "No node leads.\nTwo votes of five are not a majority.",
                text: "After 2 s of trying, there is no leader. A majority is 3 of all 5 voters, and only n2 and n3 \
                       are up. They cannot tell a crash from a partition, so they must not go on alone.",
            }),
        ],
        asked_after: 2,
        answered_after: 3,
        answers: &["No node", "The first to time out", "The one with the longer log"],
        right: 0,
    },
    Chapter {
        slug: "log-repair",
        title: "Two logs that disagree",
        script: log_repair,
        speed_stop: 2,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_900,
            headline: "All five logs are equal.\nA client is writing to n1.",
            text: "Each cell shows the term of its entry. Two nodes have the same entry if both its position and its \
                   term match.",
        },
        steps: &[
            ("Watch the network split", Task::Watch, Pause {
                at_ms: 2_100,
                headline: "What will happen to entry 6?\nOnly n1 and n2 have it.",
                text: "The leader, n1, has just been cut off with n2, and both have stored one more write. The \
                       network will heal in a second.",
            }),
            ("Watch it heal", Task::Watch, Pause {
                at_ms: 3_400,
                headline: "Entry 6 was overwritten.\nFollowers copy the new leader's log.",
                text: "The majority elected a new leader, and n1 and n2 replaced entry 6 with one from term 2. It \
                       was never committed, so its client was never told that the write had succeeded.",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["It is committed", "It is overwritten", "The logs are merged"],
        right: 1,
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

/// The leader accepts a write after it is cut off, before it notices and steps down.
fn log_repair() -> Scenario {
    let put = |node, key| Action::Put {
        node,
        key,
        value: 1,
    };
    let actions = vec![
        (1_000, put(N1, 0)),
        (1_500, put(N1, 1)),
        (2_000, partition(&[N3, N4, N5], &[N1, N2])),
        (2_020, put(N1, 2)),
        (3_100, Action::Heal),
    ];
    let mut scenario = cluster(5, actions);
    // A client that retried would write its lost entry again.
    scenario.workload.request_timeout = scenario.until;
    scenario
}
