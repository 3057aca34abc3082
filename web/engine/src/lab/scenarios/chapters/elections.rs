//! The chapters on elections: what a majority guarantees.

use quorate_base::Micros;
use quorate_sim::{Action, Scenario};

use super::chapter::{Chapter, Pause, Step, Task};
use super::script::{
    N1, N2, N3, N4, N5, cluster, election_timeout, leaderless, slow_link, with_latency,
};
use super::turns;

/// An election timeout, in milliseconds, with which a node lets the others go first.
const LONG_TIMEOUT_MS: u64 = 599;

#[rustfmt::skip]
pub(super) const CHAPTERS: [Chapter; 4] = [
    Chapter {
        slug: "elections",
        title: "A leader is cut off",
        script: leader_cut_off,
        speed_stop: 1,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_250,
            headline: "n1 leads five nodes.\nThe other four follow it.",
            text: "Each node has a *log*: a numbered list of entries. Only the elected *leader* adds to it. Its time \
                   in office is a *term*. The two circles are the cluster's own, from term 1.",
            focus: "n1 logs entry.1",
        },
        steps: &[
            Step::new("Write A", Task::Write(N1), Pause {
                at_ms: 1_400,
                headline: "A is committed.\nAll five nodes have it.",
                text: "A write is *committed*, which means final, once a *majority* has stored it: 3 of the 5 nodes. \
                       Committed entries are drawn solid. Now split the network.",
                focus: "entry.A",
            }),
            Step::new("Cut off n1 and n2", Task::CutOff([N1, N2]), Pause {
                at_ms: 1_405,
                headline: "n1 and n2 are cut off from the rest.\nn1 has not noticed, and still leads.",
                text: "A leader cannot tell at once whether its followers are gone or only slow. So n1 still accepts \
                       writes.",
                focus: "n1 n2",
            }),
            Step::new("Write B on n1", Task::Write(N1), Pause {
                at_ms: 1_440,
                headline: "What will happen to B?\nOnly n1 and n2 have it.",
                text: "The ring around a follower is a timer of random length. The leader resets it with regular \
                       messages, or *heartbeats*. The split will heal only after a timer has started an election.",
                focus: "entry.B copies",
            }),
            Step::new("Let the timers run out", Task::Watch, Pause {
                at_ms: 1_750,
                headline: "n1 steps down.\nIt reaches only 2 of 5 nodes.",
                text: "A leader that does not hear from a majority gives up. B is still not committed.\n\
                       On the other side, no heartbeat resets the timers.",
                focus: "n1 entry.B",
            }),
            Step::new("Wait for a candidate", Task::Watch, Pause {
                at_ms: 1_790,
                headline: "n3's timer ran out first.\nIt asks the others for their votes.",
                text: "n3 has checked that it could win, in a trial called a *pre-vote*. Now it is a *candidate* for \
                       term 2, and has voted for itself. Its requests are in flight. It needs 3 of the 5 votes.",
                focus: "n3 ballot votes",
            }),
            Step::new("Let the others vote", Task::Watch, Pause {
                at_ms: 1_809,
                headline: "n3 wins term 2 with 3 of 5 votes.\nNone of its voters has B.",
                text: "n4 and n5 said yes, which with n3's own vote is a majority. Each node has one vote in a \
                       term, so a term never has two leaders.\n\
                       A new leader adds an entry of its own. n3's is number 4, where n1 and n2 have B.",
                focus: "votes n3 ballot",
            }),
            Step::new("Heal the network", Task::Heal, Pause {
                at_ms: 1_987,
                headline: "B is overwritten, and A survives.\nOnly A had reached a majority.",
                text: "n3 has sent its log to n1 and n2. Where their logs differed from it, they took n3's entry 4.\n\
                       You were never told that B was committed, so no promise was broken.",
                focus: "overwritten copies votes",
            }),
        ],
        asked_after: 3,
        answered_after: 7,
        answers: &["It commits after healing", "It is overwritten", "It stays on n1 and n2"],
        right: 1,
        turn: Some(&turns::ELECTIONS),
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
            text: "This is the election of the Raft paper, without pre-votes. When a node's timer runs out, it becomes \
                   a *candidate* and asks for votes. Each node has one vote in a term.",
            focus: "n1 n2 n3 n4",
        },
        steps: &[
            Step::new("Let the timers run out", Task::Watch, Pause {
                at_ms: 440,
                headline: "What happens after a tie?\nTwo candidates have 2 votes each.",
                text: "In a cluster of 4 nodes, two candidates have 2 votes each in term 1: n1 and n2. Each \
                       reached a different voter first. The table shows the votes for n1.",
                focus: "votes n1 n2 ballot",
            }),
            Step::new("Let the run continue", Task::Watch, Pause {
                at_ms: 900,
                headline: "The nodes voted again.\nRandom timers broke the tie.",
                text: "A leader needs a majority, so term 1 had none. Election timeouts are random, so one node \
                       timed out first, asked again and won term 2.\n\
                       That cost a whole timeout. The next chapter repeats this start with pre-vote on.",
                focus: "n2 ballot votes",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["The lower node ID wins", "Both become leaders", "The nodes vote again"],
        right: 2,
        turn: None,
    },
    Chapter {
        slug: "pre-vote",
        title: "The same start with pre-vote",
        script: crossed_pre_votes,
        speed_stop: 1,
        compares_policies: false,
        opening: Pause {
            at_ms: 100,
            headline: "The same four nodes have just started.\nThis time, pre-vote is on.",
            text: "The timers and the links are those that split the vote. But now a node first asks whether it could \
                   win. That trial is a *pre-vote*, and a node may say yes to several.",
            focus: "n1 n2 n3 n4",
        },
        steps: &[
            Step::new("Let the timers run out", Task::Watch, Pause {
                at_ms: 370,
                headline: "Will the vote split again?\nn1 and n2 ask for pre-votes at once.",
                text: "Both requests are in flight, and every node will say yes to both. If n1 and n2 both went on, \
                       each would vote for itself, as before.",
                focus: "n1 n2",
            }),
            Step::new("Let the requests arrive", Task::Watch, Pause {
                at_ms: 395,
                headline: "n1 yields to n2.\nIt is a follower again.",
                text: "Each has the other's request. Quorate adds a rule to pre-vote: the node whose log is less up to \
                       date *yields*. With equal logs, the lower ID does.",
                focus: "n1 ballot votes",
            }),
            Step::new("Let n2 go on", Task::Watch, Pause {
                at_ms: 520,
                headline: "n2 wins term 1.\nThe vote was not split.",
                text: "n2 was the only candidate, so n1 voted for it. The pre-vote took one more round trip, and the \
                       yield saved a whole timeout.",
                focus: "n2 ballot votes",
            }),
        ],
        asked_after: 1,
        answered_after: 2,
        answers: &["Yes, two votes each", "No, one of them yields", "No, both give up"],
        right: 1,
        turn: None,
    },
    Chapter {
        slug: "stale-node",
        title: "A stale node cannot win",
        script: stale_node,
        speed_stop: 1,
        compares_policies: false,
        opening: Pause {
            at_ms: 1_250,
            headline: "n1 leads five nodes.\nAll five logs are equal.",
            text: "A committed write must survive every election. But some nodes may not have it when the leader \
                   crashes. First, let two nodes fall behind.",
            focus: "n1 logs",
        },
        steps: &[
            Step::new("Cut off n4 and n5", Task::CutOff([N4, N5]), Pause {
                at_ms: 1_260,
                headline: "n4 and n5 are cut off.\nn1 still reaches a majority.",
                text: "n1, n2 and n3 are 3 of the 5 nodes, so they can commit a write by themselves.",
                focus: "n5 n4",
            }),
            Step::new("Write A", Task::Write(N1), Pause {
                at_ms: 1_400,
                headline: "A is committed with 3 of 5 copies.\nn4 and n5 do not have it.",
                text: "You were told that A is final. The logs of n4 and n5 are now *stale*: they lack a committed \
                       entry.",
                focus: "entry.A copies",
            }),
            Step::new("Crash n1", Task::Crash(N1), Pause {
                at_ms: 1_720,
                headline: "Will n5 lead if it asks first after the heal?\nn1 is down, and n5 lacks A.",
                text: "The network is about to heal. A leader overwrites whatever differs from its own log, so n5 as \
                       the leader would erase A.\n\
                       n1's A is hollow only because n1 had not saved that it is committed.",
                focus: "entry.A copies",
            }),
            Step::new("Heal the network", Task::Heal, Pause {
                at_ms: 1_727,
                headline: "Four nodes can reach each other.\nNone of them leads.",
                text: "n5 is a diamond, because it has already asked for votes. Only n4 heard it. Now let n5 ask \
                       again. It begins with a *pre-vote*, a trial with the rules of a real vote.",
                focus: "n5",
            }),
            Step::new("Let n5 campaign", Task::Campaign(N5), Pause {
                at_ms: 1_753,
                headline: "n5 asks first, but cannot win.\nIt lacks A, and n2 and n3 have it.",
                text: "A node refuses a candidate whose log is behind its own.\n\
                       Three nodes have A, and a winner needs three votes. Among five nodes, two groups of three \
                       always share a node. So *every future leader has A*.",
                focus: "refusal ballot votes",
            }),
            Step::new("Wait for a winner", Task::Watch, Pause {
                at_ms: 1_950,
                headline: "n3 wins, and gives A to n4 and n5.\nThe committed write has survived.",
                text: "Only a node that has A could collect three votes. As the leader, it has copied its log to the \
                       stale nodes.",
                focus: "entry.A",
            }),
        ],
        asked_after: 3,
        answered_after: 5,
        answers: &["Yes, and A is lost", "Yes, and it fetches A", "No, it gets too few votes"],
        right: 2,
        turn: None,
    },
];

/// n3 is the first of the majority to time out, and does so after n1 has stepped down.
fn leader_cut_off() -> Scenario {
    let timeouts = vec![
        // n3 wins early enough for the chapter to end before it logs its first scaling evaluation, at two seconds.
        (1_000, election_timeout(N3, 410)),
        (1_000, election_timeout(N4, LONG_TIMEOUT_MS)),
        (1_000, election_timeout(N5, LONG_TIMEOUT_MS)),
    ];
    let mut scenario = cluster(5, timeouts);
    scenario.until = Micros::from_secs(600);
    // In the visitor's turn, this leaves five seconds to heal the network before the leader steps down.
    scenario.raft.election_timeout = Micros::from_millis(350);
    scenario
}

/// The start of [`crossed_pre_votes`], without pre-vote.
fn split_vote() -> Scenario {
    let mut scenario = crossed_pre_votes();
    scenario.raft.pre_vote = false;
    scenario
}

/// n1 and n2 time out together, and each reaches another voter first. If they need a second term, n2 times out first.
fn crossed_pre_votes() -> Scenario {
    let actions = vec![
        (0, election_timeout(N1, 350)),
        (0, election_timeout(N2, 349)),
        (0, election_timeout(N3, LONG_TIMEOUT_MS)),
        (0, election_timeout(N4, LONG_TIMEOUT_MS)),
        (340, slow_link(N1, N3, 100)),
        (340, slow_link(N2, N4, 100)),
        (460, Action::Heal),
        (700, election_timeout(N1, LONG_TIMEOUT_MS)),
        (700, election_timeout(N2, 300)),
        (700, election_timeout(N3, LONG_TIMEOUT_MS)),
        (700, election_timeout(N4, LONG_TIMEOUT_MS)),
    ];
    let mut scenario = with_latency(leaderless(4, actions), 40);
    // No request is repeated at this interval, so the stage has one message for each voter.
    scenario.raft.heartbeat_interval = Micros::from_millis(200);
    scenario
}

/// n4 and n5 time out once while they are cut off, and n4 yields. n3 times out after n5 has failed.
fn stale_node() -> Scenario {
    let timeouts = vec![
        (1_000, election_timeout(N2, LONG_TIMEOUT_MS)),
        (1_000, election_timeout(N3, 420)),
        (1_000, election_timeout(N4, 400)),
        (1_000, election_timeout(N5, 450)),
    ];
    cluster(5, timeouts)
}
