//! Built-in example scenarios.
//!
//! Each preset behaves as described with any seed. Where that depends on a particular node or timeout, the preset's
//! actions fix the choice.

#[cfg(test)]
mod tests;

use quorate_autoscale::{Policy, Strategy, Threshold, ThresholdSettings};
use quorate_base::{Micros, NodeId};
use quorate_traces::LoadSpec;

use crate::measure::Subject;
use crate::scenario::action::{Action, LinkChange, TimedAction};
use crate::scenario::{Scenario, threshold_policy};

/// A built-in example scenario for the simulator, with a title for menus and a name for the command line.
#[derive(Clone, Debug)]
pub struct Preset {
    /// The preset's name on the command line.
    pub slug: &'static str,
    /// The preset's title in a menu.
    pub title: &'static str,
    /// A one-sentence description of what the preset demonstrates.
    pub about: &'static str,
    /// The scenario.
    pub scenario: Scenario,
}

/// Returns all built-in example scenarios, beginning with the one to show first.
pub fn all() -> Vec<Preset> {
    vec![
        preset(
            "five-nodes",
            "Five nodes at work",
            about::FIVE_NODES,
            five_nodes(),
        ),
        preset(
            "leader-cut-off",
            "Leader cut off from its quorum",
            about::CUT,
            leader_cut_off(),
        ),
        preset(
            "refused-vote",
            "A split vote and a refusal",
            about::REFUSAL,
            refused_vote(),
        ),
        preset(
            "three-carts",
            "A partition and three carts",
            about::CARTS,
            three_carts(),
        ),
        preset(
            "tombstones",
            "Two tombstones and a partition",
            about::TOMBSTONES,
            tombstones(),
        ),
        preset("flash-crowd", "Flash crowd", about::FLASH, flash_crowd()),
        preset(
            "diurnal",
            "Two days in ten minutes",
            about::DIURNAL,
            diurnal(),
        ),
        preset("bad-network", "A bad network", about::BAD, bad_network()),
        preset("long-day", "A long day", about::LONG_DAY, long_day()),
    ]
}

/// Returns the scenarios of the four questions that [`measure`](crate::measure) answers.
pub fn questions() -> Vec<Preset> {
    let of = |subject: Subject| Preset {
        slug: subject.slug(),
        title: subject.scenario_title(),
        about: subject.about(),
        scenario: subject.example(),
    };
    Subject::ALL.map(of).into()
}

/// Returns the built-in example or question with this command-line name, or `None` if there is none.
pub fn find(slug: &str) -> Option<Preset> {
    all()
        .into_iter()
        .chain(questions())
        .find(|preset| preset.slug == slug)
}

mod about {
    pub(super) const FIVE_NODES: &str =
        "Five nodes elect a leader, replicate a log, merge sets and scale with the load.";
    pub(super) const CUT: &str =
        "A partition cuts off the leader and one follower. The other three elect a new leader.";
    pub(super) const REFUSAL: &str =
        "The leader crashes. After a split vote n2 wins, although n4 has a newer log and refuses.";
    pub(super) const CARTS: &str =
        "Both sides of a partition edit a shopping cart. The copies merge when it heals.";
    pub(super) const TOMBSTONES: &str =
        "One tombstone reaches every node and is pruned. Another waits for a node.";
    pub(super) const FLASH: &str =
        "Traffic triples within a minute. The autoscaler adds nodes, and removes them later.";
    pub(super) const DIURNAL: &str =
        "Traffic rises and falls twice, and the number of nodes follows it.";
    pub(super) const LONG_DAY: &str =
        "A full day of traffic on 5 to 50 nodes. You can replace it with a recorded trace.";
    pub(super) const BAD: &str =
        "The network drops 10% of messages and duplicates 5%, while nodes crash in turn.";
}

fn preset(
    slug: &'static str,
    title: &'static str,
    about: &'static str,
    scenario: Scenario,
) -> Preset {
    let scenario = Scenario {
        name: title.into(),
        ..scenario
    };
    Preset {
        slug,
        title,
        about,
        scenario,
    }
}

fn five_nodes() -> Scenario {
    let crowd = LoadSpec::FlashCrowd {
        base: 200,
        peak: 700,
        at_s: 40,
        rise_s: 20,
        hold_s: 90,
        fall_s: 30,
    };
    let mut scenario = Scenario {
        until: Micros::from_secs(600),
        load: crowd,
        ..Scenario::quiet("", 5)
    };
    scenario.autoscale = threshold_policy(5, 9);
    scenario.sets.prune.stability_threshold = Micros::from_secs(60);
    scenario.sets.prune.interval = Micros::from_secs(20);
    scenario
}

fn leader_cut_off() -> Scenario {
    let mut scenario = Scenario {
        until: Micros::from_secs(60),
        ..Scenario::quiet("", 5)
    };
    scenario.autoscale = threshold_policy(5, 5);
    scenario.actions = vec![
        at(0, Action::Campaign { node: NodeId(1) }),
        at(6_000, partition(&[&[3, 4, 5], &[1, 2]])),
        at(18_000, Action::Heal),
        at(30_000, Action::Crash { node: NodeId(4) }),
        at(36_000, Action::Restart { node: NodeId(4) }),
    ];
    scenario
}

fn refused_vote() -> Scenario {
    /// The longest election timeout, in milliseconds.
    const LONGEST_TIMEOUT: u64 = 599;

    let mut scenario = Scenario {
        until: Micros::from_secs(50),
        ..Scenario::quiet("", 5)
    };
    // Fixed delays decide which request arrives first. A client's write could leave n2 behind the others.
    scenario.network.latency_min = Micros::from_millis(10);
    scenario.network.latency_max = scenario.network.latency_min;
    scenario.disk.sync_min = Micros::from_millis(1);
    scenario.disk.sync_max = scenario.disk.sync_min;
    scenario.workload.client_operations_per_second_milli = 0;
    let (node, key, value) = (NodeId(1), 0, 1);
    scenario.actions = vec![
        at(0, Action::Campaign { node }),
        at(1_000, election_timeout(2, LONGEST_TIMEOUT)),
        at(1_000, election_timeout(3, LONGEST_TIMEOUT)),
        at(1_000, election_timeout(4, LONGEST_TIMEOUT)),
        at(1_000, election_timeout(5, LONGEST_TIMEOUT)),
        // The leader's last entry reaches only n4.
        at(1_500, partition(&[&[2, 3, 5], &[1, 4]])),
        at(1_510, Action::Put { node, key, value }),
        at(1_600, Action::Crash { node }),
        at(1_610, Action::Heal),
        // n4 and n5 are candidates before either hears of the other, and each reaches another voter first.
        at(1_849, slow_link(4, 5, 50)),
        at(1_849, slow_link(5, 4, 50)),
        at(1_849, slow_link(4, 3, 15)),
        at(1_849, slow_link(5, 2, 15)),
        at(1_850, Action::Campaign { node: NodeId(4) }),
        at(1_850, Action::Campaign { node: NodeId(5) }),
        at(1_880, Action::Heal),
        // n2 is the first to try again.
        at(2_000, election_timeout(2, 380)),
        at(2_000, election_timeout(3, LONGEST_TIMEOUT)),
        at(2_000, election_timeout(4, LONGEST_TIMEOUT)),
        at(2_000, election_timeout(5, LONGEST_TIMEOUT)),
    ];
    scenario
}

fn three_carts() -> Scenario {
    let mut scenario = Scenario {
        until: Micros::from_secs(90),
        ..Scenario::quiet("", 3)
    };
    scenario.autoscale = threshold_policy(3, 3);
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.sets.prune.stability_threshold = Micros::from_secs(20);
    scenario.sets.prune.interval = Micros::from_secs(5);
    let add = |node, element: &str| Action::Add {
        node: NodeId(node),
        element: element.into(),
    };
    let remove = |node, element: &str| Action::Remove {
        node: NodeId(node),
        element: element.into(),
    };
    scenario.actions = vec![
        at(2_000, add(1, "milk")),
        at(2_500, add(2, "bread")),
        at(3_000, add(3, "eggs")),
        at(6_000, partition(&[&[1, 2], &[3]])),
        at(8_000, remove(1, "milk")),
        at(9_000, add(3, "milk")),
        at(10_000, remove(2, "bread")),
        at(11_000, add(3, "tea")),
        at(20_000, Action::Heal),
    ];
    scenario
}

fn tombstones() -> Scenario {
    let mut scenario = Scenario {
        until: Micros::from_secs(300),
        ..Scenario::quiet("", 3)
    };
    scenario.autoscale = threshold_policy(3, 3);
    scenario.workload.set_operations_per_second_milli = 0;
    scenario.sets.sync_interval = Micros::from_secs(1);
    scenario.sets.prune.stability_threshold = Micros::from_secs(10);
    scenario.sets.prune.interval = Micros::from_secs(3);
    let node = NodeId(1);
    let add = |element: &str| Action::Add {
        node,
        element: element.into(),
    };
    let remove = |element: &str| Action::Remove {
        node,
        element: element.into(),
    };
    // The partition outlasts the age limit, so n1 and n2 prune the tombstone of milk before n3 has seen it.
    scenario.actions = vec![
        at(500, add("milk")),
        at(600, add("bread")),
        at(700, add("eggs")),
        at(3_100, remove("bread")),
        at(6_500, partition(&[&[1, 2], &[3]])),
        at(7_000, remove("milk")),
        at(20_000, Action::Heal),
    ];
    scenario
}

fn flash_crowd() -> Scenario {
    let crowd = LoadSpec::FlashCrowd {
        base: 260,
        peak: 900,
        at_s: 60,
        rise_s: 60,
        hold_s: 180,
        fall_s: 120,
    };
    let mut scenario = Scenario {
        until: Micros::from_secs(900),
        load: crowd,
        ..Scenario::quiet("", 5)
    };
    scenario.autoscale = threshold_policy(5, 14);
    scenario
}

fn diurnal() -> Scenario {
    let day = LoadSpec::Diurnal {
        low: 120,
        high: 800,
        period_s: 300,
    };
    let mut scenario = Scenario {
        until: Micros::from_secs(600),
        load: day,
        ..Scenario::quiet("", 5)
    };
    // With the default settings, a night of two minutes would end before the fleet has shrunk.
    let settings = ThresholdSettings {
        cpu_down: 500,
        cooldown: Micros::from_secs(10),
        ..ThresholdSettings::default()
    };
    let strategy = Strategy::Threshold(Threshold::new(settings).expect("the cooldown is valid"));
    let guards = threshold_policy(5, 14).guards().clone();
    scenario.autoscale = Policy::new(strategy, guards).expect("the smallest fleet is not empty");
    scenario
}

fn long_day() -> Scenario {
    let day = LoadSpec::Diurnal {
        low: 300,
        high: 3_500,
        period_s: 86_400,
    };
    let mut scenario = Scenario {
        until: Micros::from_secs(86_400),
        load: day,
        ..Scenario::quiet("", 5)
    };
    scenario.autoscale = threshold_policy(5, 50);
    scenario.workload.client_operations_per_second_milli = 500;
    scenario.workload.set_operations_per_second_milli = 200;
    scenario.service.startup = Micros::from_secs(60);
    scenario
}

fn bad_network() -> Scenario {
    let mut scenario = Scenario {
        until: Micros::from_secs(120),
        ..Scenario::quiet("", 5)
    };
    scenario.autoscale = threshold_policy(5, 5);
    scenario.network.loss_permille = 100;
    scenario.network.duplicate_permille = 50;
    scenario.network.latency_max = Micros::from_millis(60);
    scenario.actions = (0..10)
        .flat_map(|round| {
            let node = NodeId(1 + round % 5);
            let start = 8_000 + round * 10_000;
            [
                at(start, Action::Crash { node }),
                at(start + 4_000, Action::Restart { node }),
            ]
        })
        .collect();
    scenario
}

fn at(millis: u64, action: Action) -> TimedAction {
    TimedAction::new(Micros::from_millis(millis), action)
}

fn election_timeout(node: u64, millis: u64) -> Action {
    Action::ElectionTimeout {
        node: NodeId(node),
        timeout: Micros::from_millis(millis),
    }
}

fn slow_link(from: u64, to: u64, millis: u64) -> Action {
    let latency = Some(Micros::from_millis(millis));
    Action::Link(LinkChange {
        latency_min: latency,
        latency_max: latency,
        ..LinkChange::between(NodeId(from), NodeId(to))
    })
}

fn partition(groups: &[&[u64]]) -> Action {
    let group = |ids: &&[u64]| ids.iter().map(|&id| NodeId(id)).collect();
    Action::Partition {
        groups: groups.iter().map(group).collect(),
    }
}
