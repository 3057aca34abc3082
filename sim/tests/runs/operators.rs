//! What an operator may do all day. None of it is a fault of the program, so none of it may be told as one,
//! however often it is done.

use quorate_base::{Micros, NodeId};
use quorate_raft::Role;
use quorate_sim::{
    Action, DiskChange, LinkChange, NoticeKind, Recording, Scenario, TimedAction, Verdict, World,
};
use quorate_testing::scaled;

use crate::cluster::{assert_sound, run};

const VOTERS: u64 = 3;
/// How often each is done, and how many milliseconds apart.
const TIMES: u64 = 90;
const APART: u64 = 40_000;

/// What is done in one round: so many milliseconds after its start, these actions.
type Habit = fn(u64) -> Vec<(u64, Action)>;

/// The voter whose turn it is.
fn turn(round: u64) -> NodeId {
    NodeId(1 + round % VOTERS)
}

/// Short enough to be over before anybody looks, or long enough for an election.
fn pause(round: u64) -> u64 {
    [700, 900, 12_000][usize::try_from(round / VOTERS % 3).unwrap()]
}

fn link(round: u64) -> (NodeId, NodeId) {
    (turn(round), turn(round + 1))
}

const HABITS: [(&str, Habit); 17] = [
    ("transfers", |round| {
        vec![(0, Action::Transfer { node: turn(round) })]
    }),
    ("transfers that change their mind", |round| {
        let to = |round| Action::Transfer { node: turn(round) };
        vec![(0, to(round)), (round % 30, to(round + 1))]
    }),
    ("transfers to who is down", |round| {
        let node = turn(round / 10);
        match round % 10 {
            0 => vec![(0, Action::Crash { node })],
            9 => vec![(0, Action::Restart { node })],
            _ => vec![(0, Action::Transfer { node })],
        }
    }),
    ("elections", |round| {
        vec![(0, Action::Campaign { node: turn(round) })]
    }),
    ("elections of all against all", |round| {
        let stand = |at| (at * 3, Action::Campaign { node: NodeId(at) });
        let mut actions = vec![(0, Action::Transfer { node: turn(round) })];
        actions.extend((1..=VOTERS).map(stand));
        actions
    }),
    ("restarts", |round| {
        let node = turn(round);
        vec![
            (0, Action::Crash { node }),
            (pause(round), Action::Restart { node }),
        ]
    }),
    ("pauses", |round| {
        let node = turn(round);
        vec![
            (100, Action::Pause { node }),
            (100 + pause(round), Action::Resume { node }),
        ]
    }),
    ("isolations", |round| {
        let node = turn(round);
        vec![
            (100, Action::Isolate { node }),
            (100 + pause(round), Action::Heal),
        ]
    }),
    ("partitions", |round| {
        let others = vec![turn(round + 1), turn(round + 2)];
        let groups = vec![vec![turn(round)], others];
        vec![
            (100, Action::Partition { groups }),
            (100 + pause(round), Action::Heal),
        ]
    }),
    ("cuts one way", |round| {
        let (a, b) = link(round);
        let (from, to) = (vec![a], vec![b]);
        vec![
            (100, Action::CutOneWay { from, to }),
            (100 + pause(round), Action::Mend { a, b }),
        ]
    }),
    ("links that lose messages", |round| {
        let (a, b) = link(round);
        let permille = 300;
        vec![
            (100, Action::Lossy { a, b, permille }),
            (100 + pause(round), Action::Mend { a, b }),
        ]
    }),
    ("links to one node that are slow", |round| {
        let node = turn(round / 20);
        let slow = |other| {
            let change = LinkChange {
                latency_min: Some(Micros::from_millis(100)),
                latency_max: Some(Micros::from_millis(150)),
                ..LinkChange::between(node, other)
            };
            (0, Action::Link(change))
        };
        match round % 20 {
            0 => vec![slow(turn(round / 20 + 1)), slow(turn(round / 20 + 2))],
            5 => vec![(0, Action::Transfer { node })],
            19 => vec![(0, Action::Heal)],
            _ => Vec::new(),
        }
    }),
    (
        "links to one node that lose half of the messages",
        |round| {
            let node = turn(round / 20);
            let bad = |other| {
                let (a, b, permille) = (node, other, 500);
                (100, Action::Lossy { a, b, permille })
            };
            match round % 20 {
                0 => vec![(0, Action::Transfer { node })],
                1 => vec![bad(turn(round / 20 + 1)), bad(turn(round / 20 + 2))],
                19 => vec![(0, Action::Heal)],
                _ => Vec::new(),
            }
        },
    ),
    ("slow disks", |round| {
        let node = turn(round);
        let change = DiskChange {
            sync_min: Some(Micros::from_millis(20)),
            sync_max: Some(Micros::from_millis(200)),
            ..DiskChange::of(node)
        };
        vec![
            (100, Action::Disk(change)),
            (100 + pause(round), Action::MendDisk { node }),
        ]
    }),
    ("clocks within their bound", |round| {
        let ppm = [-10_000, 10_000, 0][usize::try_from(round % 3).unwrap()];
        let node = turn(round);
        vec![(0, Action::Drift { node, ppm })]
    }),
    ("reads and writes", |round| {
        let (node, key, value) = (turn(round), 1, round);
        vec![
            (0, Action::Put { node, key, value }),
            (1, Action::Get { node, key }),
        ]
    }),
    ("sets that are changed and pruned", |round| {
        let (node, element) = (turn(round), "x".repeat(64));
        let add = Action::Add {
            node,
            element: element.clone(),
        };
        vec![
            (0, add),
            (2_000, Action::Remove { node, element }),
            (9_000, Action::Prune { node }),
        ]
    }),
];

fn scenario(habit: Habit) -> Scenario {
    let mut scenario = Scenario::quiet("a day's work", 3);
    scenario.until = Micros::from_millis((scaled(TIMES) + 2) * APART);
    let rounds = (0..scaled(TIMES)).flat_map(|round| {
        let begins = (round + 1) * APART;
        let actions = habit(round).into_iter();
        actions.map(move |(after, action)| {
            TimedAction::new(Micros::from_millis(begins + after), action)
        })
    });
    scenario.actions = rounds.collect();
    scenario.actions.sort_by_key(|timed| timed.at);
    scenario
}

#[test]
fn whatever_an_operator_does_all_day_is_no_violation() {
    for (name, habit) in HABITS {
        let world = run(scenario(habit));
        assert_eq!(world.verdict(), Verdict::Clean, "{name}");
        assert_sound(&world, name);
        assert!(world.commit_index() > scaled(1_000), "{name}");
    }
}

/// When a voter is made the leader of an old term, if it is asked to lead, stands still so many milliseconds
/// later, and goes on when others have led three hundred times.
fn elected_late(after: u64) -> Option<u64> {
    let node = NodeId(3);
    let mut scenario = Scenario::quiet("late votes", 3);
    scenario.until = Micros::from_secs(330);
    let timed = |millis, action| TimedAction::new(Micros::from_millis(millis), action);
    let rounds = (0..300).map(|round| {
        let node = NodeId(1 + round % 2);
        timed(15_000 + round * 1_000, Action::Transfer { node })
    });
    scenario.actions = [
        timed(10_000, Action::Transfer { node }),
        timed(10_000 + after, Action::Pause { node }),
    ]
    .into_iter()
    .chain(rounds)
    .chain([timed(320_000, Action::Resume { node })])
    .collect();
    let mut world = World::new(scenario, None, Recording::On).unwrap();
    let mut late = None;
    while world.step() {
        for notice in world.take_notices() {
            if let NoticeKind::Role { to, term, .. } = notice.kind
                && to == Role::Leader
                && notice.node == Some(node)
                && notice.at >= Micros::from_secs(320)
            {
                late.get_or_insert(term);
            }
        }
    }
    assert_sound(&world, "late votes");
    late
}

/// Votes that waited at the door of a process for hours are still votes.
#[test]
fn votes_that_are_taken_in_late_still_count() {
    let terms: Vec<u64> = (14..32).step_by(3).filter_map(elected_late).collect();
    assert!(terms.iter().any(|term| *term < 10), "{terms:?}");
}
