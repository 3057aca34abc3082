//! Builds a scenario for each subject with the number of nodes that the visitor chooses.

use quorate_autoscale::Policy;
use quorate_base::{Micros, NodeId};
use quorate_sim::{Action, Scenario, TimedAction};
use quorate_traces::LoadSpec;

use super::chapters::script::{self, MILK, N1};
use super::first_look::Opening;
use crate::shared::speed::Speed;
use crate::shared::subject::Subject;

/// The maximum number of voters. Raft gains nothing from more, and every write would wait for more of them.
const MAX_VOTERS: u32 = 9;
/// The time at which these runs open. By then, the nodes that do not vote have joined.
const OPENING: Micros = Micros::from_secs(8);

/// When and how fast a cluster for this subject opens.
pub(crate) fn opening(subject: Subject) -> Opening {
    let speed = Speed::at(match subject {
        Subject::Merges | Subject::Tombstones => 4,
        Subject::Elections => 2,
        Subject::Scaling => 7,
    });
    Opening {
        speed,
        subject,
        at: OPENING,
    }
}

/// A cluster of this many nodes that shows the subject.
pub(crate) fn cluster(subject: Subject, nodes: u32) -> Scenario {
    let mut scenario = match subject {
        Subject::Merges => fixed_fleet(script::eggs_and_milk(), nodes, &[script::add(N1, "tea")]),
        Subject::Tombstones => {
            let node = NodeId(nodes.into());
            let actions = [Action::Isolate { node }, script::remove(N1, MILK)];
            fixed_fleet(script::eggs_and_milk(), nodes, &actions)
        }
        Subject::Elections => fixed_fleet(script::cluster(3, Vec::new()), nodes, &[]),
        Subject::Scaling => growing_fleet(nodes),
    };
    if subject.shows_sets() {
        // To prune, a node must hear from every other.
        scenario.sets.fanout = (nodes / 6).max(2);
    }
    scenario.name = format!("{nodes} nodes");
    scenario.until = Micros::from_secs(1_200);
    scenario.raft.max_voters = MAX_VOTERS;
    scenario.raft.max_learners = 0;
    scenario
}

/// Gives a scenario a fleet of exactly `nodes` nodes, and schedules `actions` just after [`OPENING`]. The autoscaler
/// starts the nodes that do not vote, to reach its minimum.
fn fixed_fleet(mut scenario: Scenario, nodes: u32, actions: &[Action]) -> Scenario {
    scenario.voters = nodes.min(MAX_VOTERS);
    scenario.service.startup = Micros::from_secs(1);
    // Otherwise the others would stop waiting for an offline node after a minute.
    scenario.sets.fence_after = scenario.sets.prune.stability_threshold;
    scenario.sets.prune.interval = Micros::from_secs(1);
    let mut scenario = script::with_fleet(&scenario, nodes, nodes);
    let (policy, interval) = (&scenario.autoscale, Micros::from_secs(2));
    let eager = Policy::with_interval(policy.strategy().clone(), policy.guards().clone(), interval);
    scenario.autoscale = eager.expect("the interval is not zero");
    for (action, step) in actions.iter().cloned().zip(1..) {
        let at = OPENING + Micros::from_millis(250 * step);
        scenario.actions.push(TimedAction::new(at, action));
    }
    scenario
}

/// A fleet that needs all of its nodes for a flash crowd.
fn growing_fleet(nodes: u32) -> Scenario {
    let voters = nodes.div_ceil(2).clamp(3, MAX_VOTERS);
    let load = LoadSpec::FlashCrowd {
        base: (50 * voters).into(),
        peak: (75 * nodes).max(110 * voters).into(),
        at_s: 30,
        rise_s: 30,
        hold_s: 420,
        fall_s: 60,
    };
    Scenario {
        load,
        ..script::steady(voters, nodes)
    }
}
