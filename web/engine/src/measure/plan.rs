//! A valid comparison, with what follows from it: the scenario of each row, and the drop-downs.

use quorate_sim::Scenario;
use quorate_sim::measure::{Change, Subject};

use super::comparison::Comparison;
use super::menus::{self, Dropdown};

#[derive(Debug)]
pub(super) struct Plan {
    /// Only its selection and its choice of the table may change in place, because nothing here depends on them.
    pub comparison: Comparison,
    pub rows: Vec<PlannedRow>,
    pub dropdowns: Vec<Dropdown>,
}

#[derive(Debug)]
pub(super) struct PlannedRow {
    pub scenario: Scenario,
    /// The scenario as a runner gets it. It also identifies the row's results.
    pub json: String,
}

impl Plan {
    /// The plan with which a subject opens.
    pub(super) fn first(subject: Subject) -> Self {
        Self::new(Comparison::first(subject)).expect("the built-in comparisons are valid")
    }

    /// Prepares each row, or says which value is invalid.
    pub(super) fn new(comparison: Comparison) -> Result<Self, String> {
        if !comparison.knobs().contains(&comparison.knob) {
            return Err(format!(
                "“{}” needs the built-in cluster",
                comparison.knob.title
            ));
        }
        let mut rows: Vec<PlannedRow> = Vec::new();
        for value in &comparison.values {
            let scenario = prepare(&comparison, value)?;
            if rows.iter().any(|row| row.scenario == scenario) {
                return Err(format!(
                    "{} is in the comparison already",
                    comparison.knob.label(value)
                ));
            }
            let json = scenario.to_json();
            rows.push(PlannedRow { scenario, json });
        }
        Ok(Self {
            dropdowns: menus::dropdowns(&comparison),
            comparison,
            rows,
        })
    }
}

/// Returns the scenario for one value, with the changes in the order in which the command line applies them.
pub(super) fn prepare(comparison: &Comparison, value: &str) -> Result<Scenario, String> {
    let mut changes = comparison.fixed();
    changes.push(Change::new(comparison.knob.path, value));
    let scenario = comparison.subject.prepare(&comparison.base(), &changes);
    scenario.map_err(|error| format!("“{}” does not work ({error})", comparison.knob.label(value)))
}
