//! A valid comparison, with what follows from it: the scenario of each row, its assumptions, and the drop-downs.

use quorate_sim::Scenario;
use quorate_sim::measure::{self, Change, Prepared, Question, Source, Subject};

use super::comparison::Comparison;
use super::link;
use super::menus::{self, Dropdown};

#[derive(Debug)]
pub(super) struct Plan {
    /// Only its selection and its choice of the table may change in place, because nothing here depends on them.
    pub comparison: Comparison,
    pub rows: Vec<PlannedRow>,
    pub dropdowns: Vec<Dropdown>,
    /// What the answer depends on, and the visitor did not set.
    pub assumptions: Vec<String>,
    /// The visitor's scenario for a link. Every view has that link, and compressing a scenario is slow.
    pub own_fragment: Option<String>,
    /// The address that plays the visitor's cluster in the laboratory.
    pub laboratory: Option<String>,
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
        let comparison = Comparison::first(Question::built_in(subject));
        Self::new(comparison).expect("the built-in comparisons are valid")
    }

    /// Prepares each row, or returns a sentence that says which value is invalid.
    pub(super) fn new(comparison: Comparison) -> Result<Self, String> {
        let mut prepared: Vec<Prepared> = Vec::new();
        for value in &comparison.values {
            let row = prepare(&comparison, value)?;
            if prepared.iter().any(|other| other.scenario == row.scenario) {
                let (title, label) = (comparison.knob.title, comparison.knob.label(value));
                return Err(format!("{title}: {label} is in the comparison already."));
            }
            prepared.push(row);
        }
        let compared = comparison.compared();
        let rows: Vec<_> = compared.chunks(1).zip(&prepared).collect();
        let source = &comparison.question.source;
        let own_row = compared
            .first()
            .zip(prepared.first())
            .filter(|_| *source != Source::BuiltIn);
        Ok(Self {
            assumptions: measure::assumptions(&rows),
            own_fragment: match source {
                Source::Scenario(own) => Some(own.to_fragment()),
                Source::BuiltIn | Source::Cluster(_) => None,
            },
            laboratory: own_row
                .map(|(change, row)| link::to_cluster(comparison.subject(), &row.scenario, change)),
            rows: prepared.into_iter().map(PlannedRow::from).collect(),
            dropdowns: menus::dropdowns(&comparison),
            comparison,
        })
    }
}

impl From<Prepared> for PlannedRow {
    fn from(Prepared { scenario, .. }: Prepared) -> Self {
        let json = scenario.to_json();
        Self { scenario, json }
    }
}

/// Prepares the scenario for one value, with the changes in the order in which the command line applies them.
pub(super) fn prepare(comparison: &Comparison, value: &str) -> Result<Prepared, String> {
    let mut changes = comparison.fixed();
    changes.push(Change::new(comparison.knob.path, value));
    let prepared = comparison.question.prepare(&changes);
    prepared.map_err(|error| comparison.knob.refusal(value, &error))
}
