//! Defines the "Your turn" exercises, which end the introductory chapters, and judges whether a run meets their goals.
//!
//! A goal is judged from the run alone, so every route to it counts, and a rewind or a link gives the same verdict.

use quorate_base::{Micros, NodeId};
use quorate_crdt::Store;
use quorate_sim::sets::removals;
use quorate_sim::watch::Cluster;
use quorate_sim::writes::letter;
use quorate_sim::{Action, Focus, Lab, Scenario, Snapshot};

use super::chapter::{Chapter, Task};
use super::script::{MILK, N1, N2, N3, N4};
use crate::lab::protocol::scaling::Setting;
use crate::lab::protocol::stories::Goal;
use crate::lab::scenarios::policies;
use crate::lab::views::tombstones::Tracker;
use crate::shared::format::{self, names};
use crate::shared::offline;

/// An exercise in which the visitor controls the run and tries to meet a goal.
#[derive(Debug)]
pub(crate) struct Turn {
    /// The name of its scenario, by which a link returns to the goal.
    pub(crate) name: &'static str,
    /// The number of the chapter's steps that its run begins with.
    pub(crate) after: usize,
    /// A position on the scale of speeds.
    pub(crate) speed_stop: usize,
    /// The headline that is shown until the visitor acts.
    pub(crate) headline: &'static str,
    pub(crate) text: &'static str,
    /// The parts of the page that the goal needs.
    pub(crate) focus: &'static str,
    /// Judges a run. The second argument is the time at which the turn began.
    pub(crate) judge: fn(&Lab, Micros) -> Goal,
    pub(crate) solution: Solution,
}

/// What "Show me" does.
#[derive(Debug)]
pub(crate) enum Solution {
    /// Plays these tasks, and pauses at the last. Each has its time in milliseconds since the start of the turn.
    Play(&'static [(u64, Task)]),
    /// Moves the policy's slider to this setting.
    Tune(Setting),
}

impl Turn {
    /// The run with which the turn begins.
    pub(crate) fn run(&self, chapter: &Chapter) -> Scenario {
        let mut scenario = chapter.run(self.after);
        scenario.name = self.name.into();
        scenario
    }
}

pub(crate) const MERGES: Turn = Turn {
    name: "merges-turn",
    after: 0,
    speed_stop: 4,
    headline: "Your turn: make the removal win.\nAll three replicas hold milk again.",
    text: "Add milk again on one replica. Then *make the removal win*, so that milk is on no replica while all \
           are online.\nEach card has a switch, a field to add an element, and a cross to remove one.",
    focus: "milk",
    judge: removal_wins,
    solution: Solution::Play(&[
        (0, Task::Add(N3, MILK)),
        (1_000, Task::Remove(N1, MILK)),
        (2_000, Task::Watch),
    ]),
};

pub(crate) const TOMBSTONES: Turn = Turn {
    name: "tombstones-turn",
    after: 2,
    speed_stop: 4,
    headline: "Your turn: prune at the right moment.\nn3 is offline, and has missed the removal.",
    text: "*Prune the tombstone without making n3 need the full state.*\n\
           Use the switches on the cards, and “Prune anyway”, which does not wait for the other nodes.",
    focus: "tombstone",
    judge: prunes_safely,
    solution: Solution::Play(&[
        (0, Task::Heal),
        (2_000, Task::PruneAll),
        (2_500, Task::Watch),
    ]),
};

pub(crate) const ELECTIONS: Turn = Turn {
    name: "elections-turn",
    after: 7,
    speed_stop: 0,
    headline: "Your turn: save a write of the minority.\nn3 leads all five nodes.",
    text: "*Write C on the minority's side, and make it survive.*\n\
           Use “Partition”, “Write a value” and “Heal”. Each starts the clock. The small button above pauses it.",
    focus: "n3 faults",
    judge: minority_write_survives,
    solution: Solution::Play(&[
        (0, Task::CutOff([N3, N4])),
        (20, Task::Write(N3)),
        (70, Task::Heal),
        (250, Task::Watch),
    ]),
};

pub(crate) const SCALING: Turn = Turn {
    name: "spike-turn",
    after: 5,
    speed_stop: 6,
    headline: "Your turn: shorten the overload.\nMove a slider, and the same spike comes again.",
    text: "*Keep the overload under 70 s.*",
    focus: "comparison",
    judge: overload_is_short,
    solution: Solution::Tune(Setting::Cooldown(Micros::from_secs(25))),
};

/// The overload must be shorter than this, in seconds.
const LONGEST_OVERLOAD: u64 = 70;

/// What the visitor has done since the turn began.
fn actions_since(lab: &Lab, start: Micros) -> impl DoubleEndedIterator<Item = &Action> {
    let past = lab.world().past_actions().iter();
    past.filter(move |(at, _)| *at >= start)
        .map(|(_, action)| action)
}

/// Says which nodes are down or offline, if any.
fn absence(lab: &Lab) -> Option<String> {
    let (cluster, all) = (Cluster(lab.world()), [N1, N2, N3]);
    let offline = offline::among(cluster, all.into_iter());
    let is_away = |node: &_| {
        offline.contains(node) || cluster.replicas().all(|(running, _)| running != *node)
    };
    let away: Vec<_> = all.into_iter().filter(is_away).collect();
    let verb = if away.len() == 1 { "is" } else { "are" };
    (!away.is_empty()).then(|| format!("{} {verb} not online", names(&away)))
}

fn removal_wins(lab: &Lab, start: Micros) -> Goal {
    let is_add = |action: &Action| matches!(action, Action::Add { element, .. } if element == MILK);
    let is_removal =
        |action: &Action| matches!(action, Action::Remove { element, .. } if element == MILK);
    if !actions_since(lab, start).any(is_add) {
        return Goal::Open("First add milk again on one replica.".into());
    }
    let replicas = lab.snapshot(&Focus::default()).sets.replicas;
    let holders: Vec<_> = replicas
        .iter()
        .filter(|replica| replica.elements.iter().any(|element| element.name == MILK))
        .map(|replica| replica.node)
        .collect();
    let last_edit = actions_since(lab, start).rfind(|action| is_add(action) || is_removal(action));
    match absence(lab) {
        None if holders.is_empty() => {
            Goal::Met("The removal had seen the new add, so it cancelled that too.".into())
        }
        None if holders.len() == replicas.len() && last_edit.is_some_and(is_removal) => Goal::Open(
            "The add won, because the removal had not seen it. Now every replica has seen it."
                .into(),
        ),
        None => Goal::Open(format!("Milk is still on {}.", names(&holders))),
        Some(absence) => Goal::Open(format!(
            "{absence}. A removal cancels only the adds that it has seen."
        )),
    }
}

fn prunes_safely(lab: &Lab, _: Micros) -> Goal {
    let cluster = Cluster(lab.world());
    if let Some(node) = cluster
        .watcher::<Tracker>()
        .and_then(|tracker| tracker.needed_full_state)
    {
        return Goal::Missed(format!(
            "{node} needed the full state, because the tombstone was pruned before {node} had seen it."
        ));
    }
    let stores: Vec<&Store> = cluster
        .replicas()
        .map(|(_, replica)| replica.store())
        .collect();
    let is_pruned = stores.iter().all(|store| removals(store).is_empty());
    let have_all_seen = stores
        .array_windows()
        .all(|[one, next]| one.context() == next.context());
    match absence(lab) {
        // All three nodes must be running, because one that is down may still have the tombstone on its disk.
        _ if is_pruned && have_all_seen && stores.len() == 3 => Goal::Met(
            "n3 got the tombstone in a small delta first. After that, no replica needed it.".into(),
        ),
        Some(absence) if is_pruned => Goal::Open(format!("The tombstone is gone, but {absence}.")),
        _ if have_all_seen => Goal::Open(
            "Every replica has seen the removal, and the tombstone is still there.".into(),
        ),
        _ => Goal::Open("Not every replica has seen the removal yet.".into()),
    }
}

fn minority_write_survives(lab: &Lab, _: Micros) -> Goal {
    // The first two writes, A and B, are the chapter's own.
    let visitor_writes = lab.world().writes().get(2..).unwrap_or_default();
    if let Some(write) = visitor_writes
        .iter()
        .find(|write| write.is_from_minority && write.is_committed)
    {
        let name = letter(write.value);
        return Goal::Met(format!(
            "{name} reached a majority before a leader without {name} was elected."
        ));
    }
    let Some(write) = visitor_writes.last() else {
        return Goal::Open(before_the_write(&lab.snapshot(&Focus::default())));
    };
    let name = letter(write.value);
    if !write.is_from_minority {
        Goal::Missed(format!(
            "You wrote {name} to a leader that had a majority, so {name} was never in danger."
        ))
    } else if write.is_superseded || write.holders.is_empty() {
        Goal::Missed(format!(
            "{name} is lost: the majority elected a leader without it. Heal sooner."
        ))
    } else {
        Goal::Open(format!(
            "{name} needs a majority before the others elect a new leader."
        ))
    }
}

/// Says what a write on the minority's side still needs.
fn before_the_write(snapshot: &Snapshot) -> String {
    if snapshot.sides.len() < 2 {
        return "Cut the leader off, and then write.".into();
    }
    let is_minority = |side: &&Vec<NodeId>| 2 * side.len() <= snapshot.log.voters.len();
    let mut cut_off = snapshot.sides.iter().filter(is_minority).flatten();
    match cut_off.find(|node| Some(**node) == snapshot.leader) {
        Some(leader) => format!("{leader} is cut off, and still leads. Write now."),
        None => "No node leads on the minority's side. Heal, and cut the leader off again.".into(),
    }
}

fn overload_is_short(lab: &Lab, start: Micros) -> Goal {
    // The script acts only at time zero, to choose the leader. The spike must be the only action after that.
    let actions = lab.scenario().actions.iter();
    let later_actions = actions.filter(|timed| timed.at > Micros::ZERO).count();
    if later_actions != 1 || lab.now() < start {
        return Goal::Missed(
            "This is no longer the whole spike, or no longer the same one.".into(),
        );
    }
    let seconds = lab.world().totals().overloaded_seconds;
    if seconds >= LONGEST_OVERLOAD {
        return Goal::Open(format!("The fleet is overloaded for {seconds} s."));
    }
    let orders = lab.world().orders().decisions();
    let second_order = orders.filter(|order| order.committed_at.is_some()).nth(1);
    let at = second_order.map_or(start, |order| order.view.at);
    let startup = policies::tuning_of(lab.scenario()).startup.as_secs();
    Goal::Met(format!(
        "{seconds} s. The second order comes at {}, and its nodes serve {startup} s later.",
        format::tick(at, Micros::from_secs(1), at)
    ))
}
