//! The chapter on scaling: why capacity lags behind the load.

use quorate::Micros;
use quorate_sim::load::LoadSpec;
use quorate_sim::{MarkKind, Scenario, Snapshot};

use super::lesson::{Lesson, Task};
use super::script::{N1, N4, cluster};
use crate::protocol::Fleet;
use crate::run::load;

pub(super) const LESSONS: [Lesson; 3] = [
    Lesson {
        slug: "start-up",
        title: "A traffic spike",
        question: "Traffic has jumped to 330 requests/s, and 3 nodes can serve only 300. When will more nodes take \
                   over some of the load?",
        answers: [
            "Immediately",
            "At the autoscaler's next decision",
            "Well after that decision",
        ],
        right: 2,
        watch: "Watch the queues, and the nodes that the leader orders.",
        hint: "What does a machine have to do between being ordered and serving its first request?",
        reason: "The leader ordered 2 nodes, but they took 20 s to start, and the queues grew all that time. Only \
                 spare capacity can absorb the start of a spike.",
        script: || spike(120),
        opens: Micros::from_secs(22),
        speed_stop: 6,
        task: None,
        shows_answer: |snapshot, _| serving(snapshot) == 5,
    },
    Lesson {
        slug: "cooldown",
        title: "After the spike",
        question: "The spike is over. The fleet has grown to 5 nodes, and CPU is below the lower limit of 30%. When \
                   will the autoscaler remove a node?",
        answers: ["At its next decision", "After a cooldown", "Never"],
        right: 1,
        watch: "Watch the latest evaluation on the card. “Show why” explains it.",
        hint: "Suppose that the spike returns in a few seconds. What would removing a node now cost?",
        reason: "The autoscaler changes nothing for 60 s after a change, so it is only now removing 1 node. This \
                 cooldown keeps a short lull from removing nodes that are slow to get back.",
        script: || spike(20),
        opens: Micros::from_secs(62),
        speed_stop: 6,
        task: None,
        shows_answer: |_, history| {
            let mut marks = history.marks().iter();
            marks.any(|mark| mark.kind == MarkKind::ScaleIn)
        },
    },
    Lesson {
        slug: "order-survives",
        title: "A crash during an order",
        question: "The leader, n1, runs the autoscaler. It has ordered n4 and n5, which are still starting. What \
                   happens to that order if n1 crashes now?",
        answers: [
            "It is carried out once",
            "It is lost",
            "The next leader repeats it",
        ],
        right: 0,
        watch: "Watch the election, and count the nodes.",
        hint: "A scaling order is an entry in the Raft log. Which nodes have a copy?",
        reason: "n4 and n5 are serving, and no other node was ordered. The order was committed to the Raft log, so \
                 the new leader knew about it.",
        script: || spike(120),
        opens: Micros::from_secs(33),
        speed_stop: 6,
        task: Some(Task::Crash(N1)),
        shows_answer: |snapshot, history| {
            // The crash must come before the new nodes are up.
            let crashed = history.leaders().first().and_then(|leader| leader.to);
            let booted = history.roles(N4).first().and_then(|off| off.to);
            serving(snapshot) == 4 && crashed.zip(booted).is_some_and(|(a, b)| a < b)
        },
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

/// The number of nodes that take a share of the load.
fn serving(snapshot: &Snapshot) -> usize {
    let nodes = snapshot.nodes.iter();
    nodes.filter(|node| node.cpu_permille > 0).count()
}
