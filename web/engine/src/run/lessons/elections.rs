//! The chapter on elections: what a majority guarantees.

use quorate::Micros;
use quorate_sim::{Action, LogRow, Scenario};

use super::lesson::{Lesson, Task};
use super::script::{N1, N2, N3, N4, N5, cluster, partition};

pub(super) const LESSONS: [Lesson; 3] = [
    Lesson {
        slug: "split-vote",
        title: "A split vote",
        question: "In a cluster of 4 nodes, two candidates have 2 votes each in term 1. What happens next?",
        answers: [
            "The lower node ID wins",
            "Both become leaders",
            "The nodes vote again",
        ],
        right: 2,
        watch: "Watch the rings around the nodes: they are election timers.",
        hint: "A node votes only once in a term. Can either candidate still reach a majority?",
        reason: "A leader needs a majority, so term 1 had none. Election timeouts are random, so one node timed out \
                 first, asked again and won term 2.",
        script: split_vote,
        opens: Micros::from_millis(505),
        speed_stop: 1,
        task: None,
        shows_answer: |snapshot, _| snapshot.leader.is_some(),
    },
    Lesson {
        slug: "no-majority",
        title: "Too few voters",
        question: "n4 and n5 are down, and n1 leads the remaining nodes. If n1 crashes too, who will lead?",
        answers: [
            "No node",
            "The first to time out",
            "The one with the longer log",
        ],
        right: 0,
        watch: "Watch n2 and n3 ask for votes.",
        hint: "Nodes that are down still count as voters. How many votes make a majority?",
        reason: "After 2 s of trying, there is no leader. A majority is 3 of all 5 voters, and only n2 and n3 are \
                 up. They cannot tell a crash from a partition, so they must not go on alone.",
        script: || {
            let crash = |node| Action::Crash { node };
            cluster(5, vec![(1_500, crash(N4)), (2_000, crash(N5))])
        },
        opens: Micros::from_secs(3),
        speed_stop: 3,
        task: Some(Task::Crash(N1)),
        shows_answer: |snapshot, history| {
            let ended = history.leaders().last().and_then(|leader| leader.to);
            ended.is_some_and(|at| snapshot.now.since(at) >= Micros::from_secs(2))
        },
    },
    Lesson {
        slug: "log-repair",
        title: "Two logs that disagree",
        question: "The leader, n1, has just been cut off with n2, and both have stored one more write. The network \
                   will heal in a second. What will happen to that write?",
        answers: [
            "It is committed",
            "It is overwritten",
            "The logs are merged",
        ],
        right: 1,
        watch: "Watch entry 6 of n1 and n2 under “Logs and replication”.",
        hint: "Only solid entries are committed. Can n1 reach a majority? What can the other side do meanwhile?",
        reason: "The majority elected a new leader, and n1 and n2 replaced entry 6 with one from term 2. It was \
                 never committed, so its client was never told that the write had succeeded.",
        script: log_repair,
        opens: Micros::from_millis(2_100),
        speed_stop: 2,
        task: None,
        shows_answer: |snapshot, _| {
            let is_repaired = |row: &LogRow| row.cells.iter().all(|cell| !cell.conflicting);
            snapshot.sides.is_empty() && snapshot.log.rows.iter().all(is_repaired)
        },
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
