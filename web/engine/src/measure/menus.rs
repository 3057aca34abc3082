//! The drop-downs among the settings: the label of each option, and what choosing it does.

use quorate_sim::Scenario;
use quorate_sim::measure::{Field, Knob, Source};

use super::comparison::{
    Comparison, FAILURE, Failure, LOSS, LOSS_PERCENTS, Layout, Metrics, NODE_COUNTS, RUN_COUNTS,
    VOTERS,
};
use super::protocol::{Menu, MenuKind};
use crate::shared::format;

#[derive(Debug)]
pub(super) struct Dropdown {
    pub menu: Menu,
    /// One for each of the menu's options.
    pub choices: Vec<Choice>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Choice {
    Knob(Knob),
    BuiltIn(Layout),
    /// The visitor's cluster that is already loaded.
    Own,
    LastRun,
    /// The page handles this option, which must be the last of its menu.
    File,
    /// The percentage of messages to lose. With `None`, the scenario's loss stays unchanged.
    Loss(Option<u32>),
    /// With `None`, the leader fails as the scenario says.
    Failure(Option<Failure>),
    Metrics(Metrics),
    Runs(u64),
    /// A setting to give one value for all rows. `None` is the title of that menu.
    Hold(Option<Knob>),
}

impl Dropdown {
    fn new(kind: MenuKind, options: Vec<(Choice, String)>, current: Choice) -> Self {
        let (choices, options): (Vec<Choice>, _) = options.into_iter().unzip();
        let chosen = choices.iter().position(|choice| *choice == current);
        let chosen = chosen.unwrap_or_default();
        Self {
            menu: Menu {
                kind,
                options,
                chosen,
            },
            choices,
        }
    }
}

pub(super) fn dropdowns(comparison: &Comparison) -> Vec<Dropdown> {
    let knobs = comparison.question.knobs().into_iter();
    let knobs = knobs.map(|knob| (Choice::Knob(knob), knob.title.to_owned()));
    let runs = RUN_COUNTS.map(|runs| {
        (
            Choice::Runs(runs),
            format!("{} for each value", format::thousands(runs)),
        )
    });
    let mut dropdowns = vec![
        Dropdown::new(
            MenuKind::Setting,
            knobs.collect(),
            Choice::Knob(comparison.knob),
        ),
        clusters(comparison),
        Dropdown::new(MenuKind::Runs, runs.into(), Choice::Runs(comparison.runs)),
    ];
    if comparison.knob.path != LOSS {
        dropdowns.push(losses(comparison));
    }
    if comparison.knob.path != FAILURE {
        dropdowns.extend(failures(comparison));
    }
    dropdowns.extend(comparison.offers_metrics().then(|| metrics(comparison)));
    dropdowns.extend(holdable(comparison));
    dropdowns
}

/// The settings that can get one value for all rows, if there are any.
fn holdable(comparison: &Comparison) -> Option<Dropdown> {
    let mut options = vec![(Choice::Hold(None), "Set another setting…".to_owned())];
    let knobs = comparison.holdable().into_iter();
    options.extend(knobs.map(|knob| (Choice::Hold(Some(knob)), knob.title.to_owned())));
    (options.len() > 1).then(|| Dropdown::new(MenuKind::Hold, options, Choice::Hold(None)))
}

fn metrics(comparison: &Comparison) -> Dropdown {
    let options = [
        (Metrics::Real, "Late metrics, noisy load"),
        (Metrics::Perfect, "Perfect metrics, smooth load"),
    ];
    let options = options.map(|(metrics, label)| (Choice::Metrics(metrics), label.to_owned()));
    Dropdown::new(
        MenuKind::Metrics,
        options.into(),
        Choice::Metrics(comparison.metrics),
    )
}

/// The ways in which the leader can fail, if the question is about that.
fn failures(comparison: &Comparison) -> Option<Dropdown> {
    let (_, base) = *comparison.base_failures().first()?;
    let choice = |failure| Choice::Failure((failure != base).then_some(failure));
    let label = |failure| match failure {
        Failure::Crash => "The leader crashes silently",
        Failure::Kill => "The leader’s process is killed",
    };
    let options = Failure::ALL.map(|failure| (choice(failure), label(failure).to_owned()));
    let current = choice(comparison.failure.unwrap_or(base));
    Some(Dropdown::new(MenuKind::Failure, options.into(), current))
}

fn clusters(comparison: &Comparison) -> Dropdown {
    let built_in = comparison.subject().scenario();
    let compares_nodes = comparison.knob.path == VOTERS;
    // `None` leaves the scenario's number of nodes unchanged. The built-in number needs no change, and neither does a
    // number that each row replaces.
    let nodes_override = |count: u32| {
        if count == built_in.voters || compares_nodes {
            None
        } else {
            Some(count)
        }
    };
    let mut options = Vec::new();
    for is_one_region in [false, true] {
        for count in NODE_COUNTS {
            let layout = Layout {
                nodes: nodes_override(count),
                is_one_region,
            };
            let label = cluster_label(&built_in, layout, compares_nodes);
            if options.iter().all(|(_, other)| *other != label) {
                options.push((Choice::BuiltIn(layout), label));
            }
        }
    }
    let current = if let Some(name) = own_name(&comparison.question.source) {
        let name: String = name.chars().take(40).collect();
        options.push((Choice::Own, format!("Your cluster: {name}")));
        Choice::Own
    } else {
        Choice::BuiltIn(Layout {
            nodes: comparison.layout.nodes.and_then(nodes_override),
            ..comparison.layout
        })
    };
    options.push((Choice::LastRun, "Your cluster, from the laboratory".into()));
    options.push((Choice::File, "Your cluster, from a file…".into()));
    Dropdown::new(MenuKind::Cluster, options, current)
}

/// The name of the visitor's cluster. A described one is named after its regions.
fn own_name(source: &Source) -> Option<String> {
    match source {
        Source::BuiltIn => None,
        Source::Cluster(cluster) => {
            let names = (0..cluster.regions()).map(|region| cluster.text(Field::Name(region)));
            Some(names.collect::<Vec<_>>().join(", "))
        }
        Source::Scenario(own) => Some(own.name.clone()),
    }
}

fn cluster_label(built_in: &Scenario, layout: Layout, compares_nodes: bool) -> String {
    let count = layout.nodes.unwrap_or(built_in.voters);
    let nodes = match built_in.fleet_bounds() {
        _ if compares_nodes => "Nodes".to_owned(),
        (fewest, most) if fewest < most => format!("{count} to {most} nodes"),
        _ => format!("{count} nodes"),
    };
    match built_in.regions.len() {
        regions if regions <= 1 || layout.is_one_region => format!("{nodes} in one region"),
        3 => format!("{nodes} in three regions"),
        regions => format!("{nodes} in {regions} regions"),
    }
}

fn losses(comparison: &Comparison) -> Dropdown {
    let base_permille = comparison
        .base()
        .map_or(0, |base| base.network.loss_permille);
    let mut permilles: Vec<u32> = LOSS_PERCENTS.map(|percent| percent * 10).into();
    if let Err(index) = permilles.binary_search(&base_permille) {
        permilles.insert(index, base_permille);
    }
    let choice = |permille: u32| {
        if permille == base_permille {
            Choice::Loss(None)
        } else {
            Choice::Loss(Some(permille / 10))
        }
    };
    let label = |permille: u32| match format::tenths(permille.into()).trim_end_matches(".0") {
        "0" => "No messages lost".to_owned(),
        percent => format!("{percent}% of messages lost"),
    };
    let options = permilles
        .into_iter()
        .map(|permille| (choice(permille), label(permille)));
    let current = comparison
        .loss_percent
        .map_or(base_permille, |percent| percent * 10);
    Dropdown::new(MenuKind::Loss, options.collect(), choice(current))
}
