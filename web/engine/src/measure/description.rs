//! The form in which the visitor describes their cluster. [`Cluster`] has its labels and its checks.

use quorate_sim::measure::{Cluster, ClusterError, Field, Subject};

use super::comparison::{Comparison, VOTERS};
use super::protocol::form::{Form, Input, Region};

/// The fields below the table of regions, in order.
const SETTINGS: [Field; 7] = [
    Field::Fault,
    Field::FaultRegion,
    Field::Pause,
    Field::Leader,
    Field::Absence,
    Field::Elements,
    Field::Edits,
];

/// A description while it is edited. It outlasts the form, so closing that loses nothing.
#[derive(Debug, Default)]
pub(super) struct Draft {
    cluster: Cluster,
    /// The description that the edits began with.
    origin: Cluster,
    /// The texts that their fields did not accept. Each stays in its field, so that the visitor can correct it.
    refused: Vec<Refused>,
    /// What is wrong with the description as a whole.
    problem: Option<ClusterError>,
    /// The settings that the rows use, if each has a fault of its own.
    used: Vec<Field>,
    pub is_open: bool,
}

#[derive(Debug)]
struct Refused {
    field: Field,
    text: String,
    message: String,
}

impl Draft {
    /// Starts from the described cluster that is measured, unless the draft already has edits of that one.
    pub(super) fn follow(&mut self, comparison: &Comparison) {
        let measured = comparison.cluster();
        if let Some(cluster) = measured.filter(|cluster| **cluster != self.origin) {
            *self = Self {
                cluster: cluster.clone(),
                origin: cluster.clone(),
                ..Self::default()
            };
        }
    }

    pub(super) fn open(&mut self, comparison: &Comparison) {
        self.used = if compares_faults(comparison) {
            used(comparison)
        } else {
            Vec::new()
        };
        self.is_open = true;
    }

    pub(super) fn set(&mut self, field: Field, text: String) {
        self.problem = None;
        self.refused.retain(|refused| refused.field != field);
        if let Err(error) = self.cluster.set(field, &text) {
            let message = error.to_string();
            self.refused.push(Refused {
                field,
                text,
                message,
            });
        }
        // A field that the form no longer shows could not be corrected.
        let shown = self.settings();
        self.refused
            .retain(|refused| shown.contains(&refused.field) || !SETTINGS.contains(&refused.field));
    }

    pub(super) fn add_region(&mut self) {
        self.problem = self.cluster.add_region().err();
    }

    pub(super) fn remove_region(&mut self, region: usize) {
        self.cluster.remove_region(region);
        self.problem = None;
        // The later regions have other indices now.
        self.refused
            .retain(|refused| SETTINGS.contains(&refused.field));
    }

    /// Hands the description to `measure` if all of it is valid, and closes the form if that accepts it.
    pub(super) fn submit<T>(
        &mut self,
        measure: impl FnOnce(Cluster) -> Result<T, String>,
    ) -> Option<T> {
        self.problem = self.cluster.check().err();
        if self.problem.is_some() || !self.refused.is_empty() {
            return None;
        }
        match measure(self.cluster.clone()) {
            Ok(accepted) => {
                self.origin = self.cluster.clone();
                self.is_open = false;
                Some(accepted)
            }
            Err(message) => {
                self.problem = Some(ClusterError {
                    field: None,
                    message,
                });
                None
            }
        }
    }

    /// The form, while it is open.
    pub(super) fn form(&self) -> Option<Form> {
        let region = |index| Region {
            name: self.input(Field::Name(index)),
            voters: self.input(Field::Voters(index)),
            pings: (0..index)
                .map(|other| self.input(Field::Ping(other, index)))
                .collect(),
        };
        let shown = self.settings().into_iter();
        let refusals = self.refused.iter().map(|refused| refused.message.clone());
        self.is_open.then(|| Form {
            regions: (0..self.cluster.regions()).map(region).collect(),
            settings: shown.map(|field| self.input(field)).collect(),
            problems: refusals
                .chain(self.problem.as_ref().map(ToString::to_string))
                .collect(),
        })
    }

    /// One description serves all questions, so the form has every setting that any of them uses.
    fn settings(&self) -> Vec<Field> {
        let is_shown = |field: &Field| {
            let mut subjects = Subject::ALL.into_iter();
            self.used.contains(field) || subjects.any(|subject| self.cluster.uses(*field, subject))
        };
        SETTINGS.into_iter().filter(is_shown).collect()
    }

    fn input(&self, field: Field) -> Input {
        let refused = self.refused.iter().find(|refused| refused.field == field);
        let is_blamed = self
            .problem
            .as_ref()
            .is_some_and(|problem| problem.field == Some(field));
        Input {
            field,
            label: self.cluster.label(field),
            text: refused.map_or_else(|| self.cluster.text(field), |refused| refused.text.clone()),
            options: self.cluster.options(field),
            is_invalid: refused.is_some() || is_blamed,
        }
    }
}

/// The described settings that any row depends on. A row with a fault of its own can need further ones.
fn used(comparison: &Comparison) -> Vec<Field> {
    let Some(cluster) = comparison.cluster() else {
        return Vec::new();
    };
    let mut clusters = vec![cluster.clone()];
    if compares_faults(comparison) {
        let with_fault = |fault: &String| {
            let mut row = cluster.clone();
            row.set(Field::Fault, fault).ok().map(|()| row)
        };
        clusters = comparison.values.iter().filter_map(with_fault).collect();
    }
    let is_used = |field: &Field| {
        clusters
            .iter()
            .any(|row| row.uses(*field, comparison.subject()))
    };
    SETTINGS.into_iter().filter(is_used).collect()
}

fn compares_faults(comparison: &Comparison) -> bool {
    comparison.knob.path == "/cluster/fault"
}

/// The label and the value of each described setting that the comparison depends on, and does not replace.
pub(super) fn summary(comparison: &Comparison) -> Option<Vec<(String, String)>> {
    let cluster = comparison.cluster()?;
    let line = |field| {
        let text = cluster.text(field);
        let option = cluster
            .options(field)
            .into_iter()
            .find(|(value, _)| *value == text);
        (
            cluster.label(field),
            option.map_or(text, |(_, label)| label),
        )
    };
    let voters = (0..cluster.regions()).map(|region| cluster.text(Field::Voters(region)));
    let voters = ("Voters".to_owned(), voters.collect::<Vec<_>>().join(" + "));
    let used = used(comparison).into_iter();
    let mut lines: Vec<_> = [voters].into_iter().chain(used.map(line)).collect();
    lines.retain(|(label, _)| label != comparison.knob.title);
    if comparison.knob.path == VOTERS {
        lines.remove(0);
    }
    Some(lines)
}
