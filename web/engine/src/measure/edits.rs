//! Applies the visitor's edits to a comparison. A refused edit changes nothing.

use quorate_sim::Scenario;
use quorate_sim::measure::{Knob, Subject};

use super::comparison::{Comparison, Layout, MAX_VALUES, OwnCluster, first_values, is_plain};
use super::menus::Choice;
use super::plan::{self, Plan};
use super::protocol::Edit;
use crate::shared::format;
use crate::shared::subject::Subject as PageSubject;

pub(super) struct Edited {
    pub plan: Plan,
    /// Says which value was left out, because it does not fit the new cluster.
    pub warning: Option<String>,
}

/// Returns the plan after an edit, or a message that says why the edit is refused.
pub(super) fn apply(plan: &Plan, edit: Edit, last_run: Option<&str>) -> Result<Edited, String> {
    let mut comparison = Comparison {
        selection: None,
        ..plan.comparison.clone()
    };
    match edit {
        Edit::Ask(subject) => {
            let subject = measured_subject(subject);
            if subject == comparison.subject {
                return keeping_valid_values(plan.comparison.clone());
            }
            comparison = Comparison {
                own: comparison.own,
                is_table: comparison.is_table,
                ..Comparison::first(subject)
            };
        }
        Edit::Choose { menu, option } => {
            let dropdown = plan
                .dropdowns
                .iter()
                .find(|dropdown| dropdown.menu.kind == menu);
            if let Some(choice) = dropdown.and_then(|dropdown| dropdown.choices.get(option)) {
                choose(&mut comparison, *choice, last_run)?;
            }
        }
        Edit::SetValue { row, text } => return set_value(comparison, row, &text),
        Edit::RemoveValue(row) => {
            if row < comparison.values.len() && comparison.values.len() > 1 {
                comparison.values.remove(row);
            }
        }
        Edit::UseFile { name, text } => {
            let own =
                read_file(&text).map_err(|reason| format!("{name} was not loaded: {reason}."))?;
            use_cluster(&mut comparison, Some(own), Layout::default());
        }
    }
    keeping_valid_values(comparison)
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

fn read_file(text: &str) -> Result<OwnCluster, String> {
    // The page has cut a large file short, so the parser would report a wrong size.
    if text.len() > Scenario::MAX_BYTES {
        return Err(format!(
            "a scenario has at most {} MiB",
            Scenario::MAX_BYTES >> 20
        ));
    }
    OwnCluster::new(Scenario::parse(text).map_err(|error| error.to_string())?)
}

fn choose(
    comparison: &mut Comparison,
    choice: Choice,
    last_run: Option<&str>,
) -> Result<(), String> {
    match choice {
        Choice::Knob(knob) => use_knob(comparison, knob),
        Choice::BuiltIn(layout) => use_cluster(comparison, None, layout),
        Choice::LastRun => {
            let fragment = last_run.ok_or(
                "This tab has no run from the laboratory yet. Open the laboratory, and under Advanced and Scenario, \
                 click Build…. Then return to Measure.",
            )?;
            let own = Scenario::from_fragment(fragment)
                .map_err(|error| error.to_string())
                .and_then(OwnCluster::new)
                .map_err(|reason| {
                    format!("The laboratory's last run cannot be measured: {reason}.")
                })?;
            use_cluster(comparison, Some(own), Layout::default());
        }
        Choice::Loss(percent) => comparison.loss_percent = percent,
        Choice::Failure(failure) => comparison.failure = failure,
        Choice::Runs(runs) => comparison.runs = runs,
        Choice::Own | Choice::File => {}
    }
    Ok(())
}

fn use_knob(comparison: &mut Comparison, knob: Knob) {
    (comparison.knob, comparison.values) = (knob, first_values(&knob));
}

fn use_cluster(comparison: &mut Comparison, own: Option<OwnCluster>, layout: Layout) {
    // The visitor's cluster brings its own network and faults.
    if own.is_some() {
        (comparison.loss_percent, comparison.failure) = (None, None);
    }
    (comparison.own, comparison.layout) = (own, layout);
    let knobs = comparison.knobs();
    if !knobs.contains(&comparison.knob) {
        use_knob(comparison, knobs[0]);
    }
}

/// Leaves out the values that the cluster cannot take. Refusing the cluster would leave no way to choose others.
fn keeping_valid_values(mut comparison: Comparison) -> Result<Edited, String> {
    let mut first_error = None;
    for value in std::mem::take(&mut comparison.values) {
        match plan::prepare(&comparison, &value) {
            Ok(_) => comparison.values.push(value),
            Err(reason) => _ = first_error.get_or_insert(reason),
        }
    }
    match first_error {
        Some(reason) if comparison.values.is_empty() => Err(format!(
            "No value fits this cluster: {reason}. Change the values or the cluster."
        )),
        _ => Ok(Edited {
            plan: Plan::new(comparison).map_err(|reason| refusal(&reason))?,
            warning: first_error.map(|reason| {
                format!("Values that do not fit this cluster were left out: {reason}.")
            }),
        }),
    }
}

fn set_value(mut comparison: Comparison, row: usize, text: &str) -> Result<Edited, String> {
    let value = read_value(&comparison.knob, text)?;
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
        plan: Plan::new(comparison).map_err(|reason| refusal(&reason))?,
        warning: None,
    })
}

/// Turns what was typed, which may be an edited label such as `After 20 s`, into a value.
fn read_value(knob: &Knob, text: &str) -> Result<String, String> {
    let text = text.trim().to_ascii_lowercase();
    if let Some(value) = knob
        .values
        .iter()
        .find(|value| knob.label(value).eq_ignore_ascii_case(&text))
    {
        return Ok((*value).to_owned());
    }
    let value = text.trim_start_matches("after ").replace(' ', "");
    // Every knob suggests at least two values. The first may be a special case without a unit, such as `never`.
    let example = knob.values[1];
    let is_number = |value: &str| {
        value
            .chars()
            .all(|next| next.is_ascii_digit() || next == '.')
    };
    if value.contains(',') {
        return Err(
            "Type one value without a comma. For a fraction, use a point, as in 0.5.".into(),
        );
    }
    if !is_plain(&value) {
        return Err(format!(
            "Type one value, such as “{}”.",
            knob.label(example)
        ));
    }
    // The scenario would take a bare number as microseconds or thousandths.
    let has_unit = example.starts_with(|first: char| first.is_ascii_digit()) && !is_number(example);
    if has_unit && is_number(&value) {
        return Err(format!(
            "Add a unit to {value}, as in “{}”.",
            knob.label(example)
        ));
    }
    Ok(value)
}

fn refusal(reason: &str) -> String {
    format!("{}.", format::sentence(reason))
}
