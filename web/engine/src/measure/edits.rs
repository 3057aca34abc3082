//! Applies the visitor's edits to a comparison. A refused edit changes nothing.

use quorate_sim::Scenario;
use quorate_sim::measure::{Cluster, Knob, Question, Saved, Source, Subject, use_shipped_sets};

use super::comparison::{Comparison, Layout, MAX_VALUES, runnable};
use super::menus::Choice;
use super::plan::{self, Plan};
use super::protocol::Edit;
use super::saved;
use crate::shared::BUILT_CLUSTER;
use crate::shared::subject::Subject as PageSubject;

pub(super) struct Edited {
    pub plan: Plan,
    /// Says which values and settings were left out, because they do not fit the new cluster.
    pub warning: Option<String>,
}

/// What the visitor has seen before, and an edit can return to.
#[derive(Debug, Default)]
pub(super) struct Earlier {
    /// The scenario of the laboratory's last run, as a fragment.
    pub last_run: Option<String>,
    /// The latest comparison of each subject.
    comparisons: [Option<Comparison>; Subject::ALL.len()],
}

impl Earlier {
    pub(super) fn keep(&mut self, comparison: &Comparison) {
        self.comparisons[comparison.subject() as usize] = Some(comparison.clone());
    }
}

/// Returns the plan after an edit, or a message that says why the edit is refused.
pub(super) fn apply(plan: &Plan, edit: Edit, earlier: &Earlier) -> Result<Edited, String> {
    let mut comparison = Comparison {
        selection: None,
        ..plan.comparison.clone()
    };
    match edit {
        Edit::Ask(subject) => {
            return keeping_valid_values(turned_to(
                measured_subject(subject),
                &plan.comparison,
                earlier,
            ));
        }
        Edit::Choose { menu, option } => {
            let dropdown = plan
                .dropdowns
                .iter()
                .find(|dropdown| dropdown.menu.kind == menu);
            if let Some(choice) = dropdown.and_then(|dropdown| dropdown.choices.get(option)) {
                choose(&mut comparison, *choice, earlier.last_run.as_deref())?;
            }
        }
        Edit::SetValue { row, text } => return set_value(comparison, row, &text),
        Edit::RemoveValue(row) => {
            if row < comparison.values.len() && comparison.values.len() > 1 {
                comparison.values.remove(row);
            }
        }
        Edit::SetHeld { index, text } => set_held(&mut comparison, index, &text)?,
        Edit::RemoveHeld(index) => {
            if index < comparison.held.len() {
                comparison.held.remove(index);
            }
        }
        Edit::SetRuns(runs) => comparison.runs = runs,
        Edit::UseFile { name, text } => {
            let refusal = |reason: String| {
                format!("{name} was not loaded: {}.", reason.trim_end_matches('.'))
            };
            let Saved { source, setup } = read_file(&text).map_err(refusal)?;
            if let Some(setup) = setup {
                let restored = Comparison {
                    is_table: comparison.is_table,
                    ..saved::comparison(source, &setup).map_err(refusal)?
                };
                let plan = Plan::new(restored).map_err(refusal)?;
                return Ok(Edited {
                    plan,
                    warning: None,
                });
            }
            comparison.use_source(source, Layout::default());
        }
    }
    naming_lost_settings(&plan.comparison, comparison)
}

/// Returns the plan that measures a described cluster, or a message that says why it cannot.
pub(super) fn describe(plan: &Plan, cluster: Cluster) -> Result<Edited, String> {
    let mut comparison = Comparison {
        selection: None,
        ..plan.comparison.clone()
    };
    comparison.use_source(Source::Cluster(cluster), Layout::default());
    naming_lost_settings(&plan.comparison, comparison)
}

/// Plans an edited comparison, and warns of the visitor's own settings that a change of the cluster has removed.
fn naming_lost_settings(old: &Comparison, new: Comparison) -> Result<Edited, String> {
    let held = old.held.iter().filter(|held| !new.held.contains(held));
    let mut lost: Vec<&str> = held.map(|(knob, _)| knob.title).collect();
    if old.loss_percent.is_some() && new.loss_percent.is_none() {
        lost.push("Message loss");
    }
    if old.knob != new.knob && old.values != old.question.first_values(&old.knob) {
        lost.push(old.knob.title);
    }
    let has_lost = !lost.is_empty() && old.question.source != new.question.source;
    let mut edited = keeping_valid_values(new)?;
    if has_lost {
        let sentence = format!(
            "These settings do not carry over to this cluster: {}.",
            lost.join(", ")
        );
        let sentences: Vec<String> = edited.warning.into_iter().chain([sentence]).collect();
        edited.warning = Some(sentences.join(" "));
    }
    Ok(edited)
}

/// The comparison of a subject as the visitor left it, on the cluster that the page shows now.
fn turned_to(subject: Subject, shown: &Comparison, earlier: &Earlier) -> Comparison {
    if subject == shown.subject() {
        return shown.clone();
    }
    let left = earlier.comparisons[subject as usize].clone();
    let mut comparison = left.unwrap_or_else(|| Comparison::first(Question::built_in(subject)));
    let source = &shown.question.source;
    if comparison.question.source != *source {
        comparison.use_source(source.clone(), Layout::default());
        comparison.selection = None;
    }
    // Each built-in cluster has its own network, but the visitor's is the same in all questions.
    if *source != Source::BuiltIn && comparison.loss_percent != shown.loss_percent {
        comparison.loss_percent = shown.loss_percent;
        comparison.selection = None;
    }
    // The number of runs follows the visitor, unless it is only the default of a question that has another one.
    let first_runs = shown.question.seeds();
    let keeps_runs = shown.runs != first_runs || first_runs == comparison.question.seeds();
    if keeps_runs && comparison.runs != shown.runs {
        comparison.runs = shown.runs;
        comparison.selection = None;
    }
    comparison.is_table = shown.is_table;
    comparison
}

/// Converts the page's subject to the simulator's type of the same name.
fn measured_subject(subject: PageSubject) -> Subject {
    match subject {
        PageSubject::Merges => Subject::Merges,
        PageSubject::Tombstones => Subject::Tombstones,
        PageSubject::Elections => Subject::Elections,
        PageSubject::Scaling => Subject::Scaling,
    }
}

/// The builder has no field for the fanout, so its clusters are measured with the one that users ship.
fn with_shipped_fanout(mut scenario: Scenario) -> Scenario {
    let mut plain = Scenario::quiet("", scenario.voters);
    if scenario.name == BUILT_CLUSTER && scenario.sets.fanout == plain.sets.fanout {
        use_shipped_sets(&mut plain);
        scenario.sets.fanout = plain.sets.fanout;
    }
    scenario
}

fn read_file(text: &str) -> Result<Saved, String> {
    // The page has cut a large file short, so the parser would report a wrong size.
    if text.len() > Scenario::MAX_BYTES {
        return Err(format!(
            "a scenario has at most {} MiB",
            Scenario::MAX_BYTES >> 20
        ));
    }
    let Saved { source, setup } = Saved::parse(text).map_err(|error| error.to_string())?;
    runnable(source).map(|source| Saved { source, setup })
}

fn choose(
    comparison: &mut Comparison,
    choice: Choice,
    last_run: Option<&str>,
) -> Result<(), String> {
    match choice {
        Choice::Knob(knob) => comparison.use_knob(knob),
        Choice::BuiltIn(layout) => comparison.use_source(Source::BuiltIn, layout),
        Choice::LastRun => {
            let fragment = last_run.ok_or(
                "This tab has no run from the laboratory yet. Open the laboratory, and under Advanced and Scenario, \
                 click Build…. Then return to Measure.",
            )?;
            let own = Scenario::from_fragment(fragment)
                .map_err(|error| error.to_string())
                .and_then(|scenario| runnable(with_shipped_fanout(scenario).into()))
                .map_err(|reason| {
                    format!("The laboratory's last run cannot be measured: {reason}.")
                })?;
            comparison.use_source(own, Layout::default());
        }
        Choice::Loss(percent) => comparison.loss_percent = percent,
        Choice::Failure(failure) => comparison.failure = failure,
        Choice::Metrics(metrics) => comparison.metrics = metrics,
        Choice::Runs(runs) => comparison.runs = runs,
        Choice::Hold(Some(knob)) => hold(comparison, knob)?,
        Choice::Own | Choice::File | Choice::Hold(None) => {}
    }
    Ok(())
}

/// Gives a setting one value for all rows: the first of its usual values that fits each of them.
fn hold(comparison: &mut Comparison, knob: Knob) -> Result<(), String> {
    for value in comparison.question.first_values(&knob) {
        comparison.held.push((knob, value));
        let fits = |value: &String| plan::prepare(comparison, value).is_ok();
        if comparison.values.iter().all(fits) {
            return Ok(());
        }
        comparison.held.pop();
    }
    Err(format!(
        "{}: none of its usual values fits the compared values. Change those first.",
        knob.title
    ))
}

/// Replaces the value of a setting that all rows share, unless it fits none of them.
fn set_held(comparison: &mut Comparison, index: usize, text: &str) -> Result<(), String> {
    let Some(&(knob, _)) = comparison.held.get(index) else {
        return Ok(());
    };
    let value = knob.read(text)?;
    comparison.held[index].1.clone_from(&value);
    let mut refusal = String::new();
    for compared in comparison.compared() {
        let mut changes = comparison.fixed();
        changes.push(compared);
        match comparison.question.prepare(&changes) {
            Ok(_) => return Ok(()),
            Err(error) => refusal = knob.refusal(&value, &error),
        }
    }
    Err(refusal)
}

/// Leaves out the values that the cluster cannot take, and falls back on the setting's first values if none remains.
/// Refusing the cluster would leave no way to choose others.
fn keeping_valid_values(mut comparison: Comparison) -> Result<Edited, String> {
    let refusal = |value: &String| plan::prepare(&comparison, value).err();
    let Some(reason) = comparison.values.iter().find_map(refusal) else {
        let plan = Plan::new(comparison)?;
        return Ok(Edited {
            plan,
            warning: None,
        });
    };
    let valid = |mut values: Vec<String>| {
        values.retain(|value| refusal(value).is_none());
        Some(values).filter(|values| !values.is_empty())
    };
    let first_values = || valid(comparison.question.first_values(&comparison.knob));
    let Some(values) = valid(comparison.values.clone()).or_else(first_values) else {
        return Err(format!("No value fits this cluster. {reason}"));
    };
    comparison.values = values;
    comparison.selection = None;
    Ok(Edited {
        plan: Plan::new(comparison)?,
        warning: Some(format!(
            "Values that do not fit this cluster were left out. {reason}"
        )),
    })
}

fn set_value(mut comparison: Comparison, row: usize, text: &str) -> Result<Edited, String> {
    let value = comparison.knob.read(text)?;
    if let Some(old) = comparison.values.get_mut(row) {
        *old = value;
    } else if comparison.values.len() < MAX_VALUES {
        comparison.values.push(value);
    } else {
        return Err(format!(
            "A comparison has at most {MAX_VALUES} values. Remove one first."
        ));
    }
    Ok(Edited {
        plan: Plan::new(comparison)?,
        warning: None,
    })
}
