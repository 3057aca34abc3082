//! The ten lessons: a question, something to do in a real run, and what it shows.

use quorate::raft::Role;
use quorate_sim::{History, MarkKind, Safety, Snapshot};

/// A lesson.
#[derive(Clone, Copy, Debug)]
pub(super) struct Lesson {
    /// Its name in the engine, which has the run.
    pub(super) slug: &'static str,
    /// What it is called.
    pub(super) title: &'static str,
    /// What is going on, and what is to be guessed.
    pub(super) question: &'static str,
    /// The guesses, and which of them is right.
    pub(super) guesses: [&'static str; 3],
    pub(super) right: usize,
    /// What to do.
    pub(super) task: &'static str,
    /// Whether that is done, as far as the run shows.
    pub(super) is_done: fn(&Snapshot, &History) -> bool,
    /// What it shows, in a sentence.
    pub(super) conclusion: &'static str,
}

/// All of them, in order.
pub(super) const LESSONS: [Lesson; 10] = [
    Lesson {
        slug: "first-election",
        title: "The first election",
        question: "Five nodes wake up, and none of them leads. How many votes does one need?",
        guesses: [
            "Two: more than any other has",
            "Three: a majority",
            "Five: all of them",
        ],
        right: 1,
        task: "Run, and watch the rings: they are timers. The node whose time is up first asks for votes.",
        is_done: |picture, _| picture.leader.is_some(),
        conclusion: "Any two majorities share a node, and a node votes once in a term. So no term has two leaders.",
    },
    Lesson {
        slug: "split-vote",
        title: "A split vote",
        question: "Two of four nodes ask for votes at the same time, and each gets two. What happens next?",
        guesses: [
            "The one with the longer log wins",
            "Nothing: the group needs help",
            "They try again after random times",
        ],
        right: 2,
        task: "Run until there is a leader. The timeline marks the split vote with an open diamond.",
        is_done: |picture, history| {
            picture.leader.is_some() && has(history, |kind| kind == MarkKind::SplitVote)
        },
        conclusion: "Timers are drawn anew for each try, so a second tie is rare, and a third rarer still.",
    },
    Lesson {
        slug: "log-repair",
        title: "Two logs that disagree",
        question: "The leader n1 is about to be cut off with n2, and clients go on writing to it. What becomes of those entries?",
        guesses: [
            "They are overwritten",
            "They are merged with the others",
            "They are committed later",
        ],
        right: 0,
        task: "Run until the network is whole again, and watch the panel Raft: what contradicts the new leader has a red corner.",
        is_done: |picture, history| {
            let is_repaired =
                |row: &quorate_sim::LogRow| row.cells.iter().all(|cell| !cell.conflicting);
            picture.sides.is_empty()
                && has_healed(history)
                && picture.log.rows.iter().all(is_repaired)
        },
        conclusion: "Nothing that was committed is lost: an entry that was overwritten never reached a majority.",
    },
    Lesson {
        slug: "old-entries",
        title: "Entries of an earlier term",
        question: "A new leader finds an entry of the last leader on three of five disks. May it call the entry committed?",
        guesses: [
            "Yes: three is a majority",
            "Not before it has committed one of its own",
            "Never: the entry has to be written again",
        ],
        right: 1,
        task: "Crash the leader. In the panel Raft, follow the first entry of the next one, which has a ring in it.",
        is_done: |picture, _| {
            let led = picture
                .leader
                .and_then(|leader| picture.log.rows.iter().find(|row| row.node == leader));
            led.is_some_and(|row| {
                let own = |cell: &quorate_sim::CellView| {
                    cell.term == row.term && cell.safety == Safety::Committed
                };
                row.term > 1 && row.cells.iter().any(own)
            })
        },
        conclusion: "A copy of an old entry can still be overwritten by a leader that lacks it. An entry of the present term on a majority rules that out, for itself and all before it.",
    },
    Lesson {
        slug: "partition",
        title: "A partition, and after it",
        question: "Cut the leader off with one follower. Which side can still commit?",
        guesses: [
            "Both sides",
            "The side with three nodes",
            "The side with the leader",
        ],
        right: 1,
        task: "Press Partition, wait for the other side to elect a leader, and press Heal.",
        is_done: |picture, history| {
            picture.sides.is_empty()
                && has_healed(history)
                && elections(history) > 1
                && picture.leader.is_some()
        },
        conclusion: "Only one side can have a majority, so only one can go on. The other finds out by the higher term, and follows.",
    },
    Lesson {
        slug: "stale-reads",
        title: "A leader that does not know",
        question: "A leader is cut off and has heard of no other. For how long may it answer reads from its own memory?",
        guesses: [
            "For ever: it leads",
            "As long as its lease lasts",
            "Not at all",
        ],
        right: 1,
        task: "Cut the leader off with Partition, and wait until it gives up by itself.",
        is_done: |picture, _| {
            let lone = picture.sides.get(1);
            lone.is_some_and(|side| {
                let leads = |view: &&quorate_sim::NodeView| {
                    view.raft
                        .as_ref()
                        .is_some_and(|raft| raft.role == Role::Leader)
                };
                let mut leaders = picture.nodes.iter().filter(leads);
                picture.now.as_secs() > 0 && leaders.all(|view| !side.contains(&view.id))
            })
        },
        conclusion: "The others wait for an election timeout before they vote, and the lease is shorter than that. So no other leader can have written while it lasts.",
    },
    Lesson {
        slug: "membership",
        title: "New voters",
        question: "A crowd comes, and the group of five voters grows to seven. Which group decides while it changes?",
        guesses: [
            "The old five",
            "The new seven",
            "A majority of the old and one of the new",
        ],
        right: 2,
        task: "Run until the new nodes vote: the panel Raft has a row for each.",
        is_done: |picture, _| picture.log.voters.len() > 5,
        conclusion: "If either could decide alone, two leaders could be elected in one term: one by the old group, one by the new.",
    },
    Lesson {
        slug: "add-wins",
        title: "Removed here, added there",
        question: "n1 removes the milk while n3, which is cut off, adds it once more. Is there milk when they meet again?",
        guesses: [
            "No: removed is removed",
            "Yes",
            "That depends on their clocks",
        ],
        right: 1,
        task: "Run until the network is whole again, and compare the replicas in the panel Sets.",
        is_done: |picture, history| {
            picture.sides.is_empty() && has_healed(history) && everywhere(picture, "milk", true)
        },
        conclusion: "A removal takes away the adds that it has seen, by their names. The other add has another name.",
    },
    Lesson {
        slug: "resurrection",
        title: "The milk that came back",
        question: "n3 is cut off and still has the milk. The others removed it, and have forgotten the removal since. Does the milk come back?",
        guesses: [
            "Yes: no replica remembers the removal",
            "No",
            "Only if n3 changes something",
        ],
        right: 1,
        task: "Run until the network is whole again. The table has the same list in a set that keeps removals for four seconds.",
        is_done: |picture, history| {
            picture.sides.is_empty() && has_healed(history) && everywhere(picture, "milk", false)
        },
        conclusion: "A set that keeps removals for a while brings it back, as in the right column. Here a version vector remembers, in a few bytes, which adds were seen: one that was seen and is not there was removed.",
    },
    Lesson {
        slug: "crowd",
        title: "A crowd, and patience",
        question: "The load triples within a minute. Why does the fleet not shrink as soon as the crowd is gone?",
        guesses: [
            "Nodes cannot be stopped",
            "It waits whether the load stays low",
            "It forgets to",
        ],
        right: 1,
        task: "Run until the fleet has grown and shrunk again. The panel Scaling says why at each step.",
        is_done: |_, history| {
            has(history, |kind| kind == MarkKind::ScaleOut)
                && has(history, |kind| kind == MarkKind::ScaleIn)
        },
        conclusion: "Growing late costs requests, and shrinking early costs them a minute later. So a fleet grows at once, and shrinks after a cooldown.",
    },
];

fn has(history: &History, is_one: impl Fn(MarkKind) -> bool) -> bool {
    history.marks().iter().any(|mark| is_one(mark.kind))
}

fn elections(history: &History) -> usize {
    history.leaders().len()
}

/// What the action is called in a history.
const HEALED: &str = "the network heals";

/// Whether a network that was cut has become whole.
fn has_healed(history: &History) -> bool {
    let mut marks = history.marks().iter();
    marks.any(|mark| mark.kind == MarkKind::Action && mark.text == HEALED)
}

/// Whether every replica has an element, or none.
fn everywhere(picture: &Snapshot, element: &str, there: bool) -> bool {
    let mut replicas = picture.sets.replicas.iter();
    replicas.all(|replica| replica.elements.iter().any(|live| live.name == element) == there)
}

#[cfg(test)]
mod tests {
    use quorate::{Micros, NodeId};
    use quorate_sim::{Action, Focus, Lab};

    use super::*;
    use crate::partition;
    use quorate_engine::run::lessons;

    /// The run of a lesson where it opens.
    fn opened(lesson: &Lesson) -> Lab {
        let (scenario, opening) = lessons::find(lesson.slug).expect("the engine has its run");
        assert_eq!(
            scenario.name, lesson.title,
            "by which the page knows the run"
        );
        let mut lab = Lab::new(scenario, None).expect("lessons are valid");
        lab.advance(opening.at, u64::MAX);
        lab
    }

    fn is_done(lesson: &Lesson, lab: &Lab) -> bool {
        (lesson.is_done)(&lab.snapshot(&Focus::default()), lab.history())
    }

    /// Does what the task says, as far as it is more than to run.
    fn do_by_hand(lesson: &Lesson, lab: &mut Lab) {
        let picture = lab.snapshot(&Focus::default());
        let leader = picture.leader.unwrap_or(NodeId(1));
        let cut = Action::Partition {
            groups: partition::around(&picture, leader),
        };
        match lesson.slug {
            "old-entries" => lab.act(Action::Crash { node: leader }).unwrap(),
            "stale-reads" => lab.act(cut).unwrap(),
            "partition" => {
                lab.act(cut).unwrap();
                lab.advance(lab.now() + Micros::from_secs(4), u64::MAX);
                assert!(!is_done(lesson, lab), "the network is not whole yet");
                lab.act(Action::Heal).unwrap();
            }
            _ => {}
        }
    }

    #[test]
    fn a_lesson_knows_when_its_task_is_done() {
        for lesson in &LESSONS {
            let mut lab = opened(lesson);
            assert!(
                !is_done(lesson, &lab),
                "{} is done before it began",
                lesson.slug
            );
            do_by_hand(lesson, &mut lab);
            let until = lab.end().min(lab.now() + Micros::from_secs(600));
            while !is_done(lesson, &lab) {
                assert!(lab.now() < until, "{} is never done", lesson.slug);
                lab.advance(lab.now() + Micros::from_millis(500), u64::MAX);
            }
        }
    }
}
