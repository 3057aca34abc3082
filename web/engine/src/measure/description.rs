//! The form in which the visitor describes their cluster. [`Cluster`] has its labels and its checks.

use quorate_sim::measure::{Cluster, ClusterError, Field, Subject};

use super::comparison::{Comparison, ELEMENT_BYTES, VOTERS};
use super::protocol::form::{Form, Input, Region};

/// The fields below the table of regions, in order.
const SETTINGS: [Field; 8] = [
    Field::Fault,
    Field::FaultRegion,
    Field::Pause,
    Field::Leader,
    Field::Absence,
    Field::Elements,
    Field::ElementBytes,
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
        self.refused.retain(|refused| refused.field != field);
        if self.cluster.set(field, &text).is_err() {
            self.refused.push(Refused { field, text });
        }
        // The voters are often wrong in total while they are entered, so only a repeated name is shown at once.
        let problem = self.cluster.check().err();
        self.problem = problem.filter(|problem| matches!(problem.field, Some(Field::Name(_))));
    }

    pub(super) fn add_region(&mut self) {
        self.problem = self.cluster.add_region().err();
    }

    pub(super) fn remove_region(&mut self, region: usize) {
        let (before, shown) = (self.cluster.clone(), self.settings());
        self.cluster.remove_region(region);
        if self.cluster == before {
            return;
        }
        self.refused.retain_mut(|refused| {
            let field = without_region(refused.field, region);
            field.map(|field| refused.field = field).is_some()
        });
        let has_moved = |field: &Field| {
            shown.contains(field) && self.cluster.text(*field) != before.text(*field)
        };
        let moved: Vec<Field> = [Field::FaultRegion, Field::Leader]
            .into_iter()
            .filter(has_moved)
            .collect();
        let sentence = |field: &Field| {
            let [old, new] = [&before, &self.cluster].map(|cluster| cluster.text(*field));
            format!(
                "{}: {old} was removed, so it is now “{new}”.",
                before.label(*field)
            )
        };
        let message = moved.iter().map(sentence).collect::<Vec<_>>().join(" ");
        self.problem = moved.first().map(|field| ClusterError {
            field: Some(*field),
            message,
        });
    }

    /// The message for each refused text. It is written when it is shown, because it has the names of regions.
    fn refusals(&self) -> Vec<String> {
        // A field that the form does not show could not be corrected, and has no effect.
        let shown = self.settings();
        let is_shown = |it: &&Refused| shown.contains(&it.field) || !SETTINGS.contains(&it.field);
        let refusal = |it: &Refused| self.cluster.clone().set(it.field, &it.text).err();
        let errors = self.refused.iter().filter(is_shown).filter_map(refusal);
        errors.map(|error| error.message).collect()
    }

    /// Hands the description to `measure` if all of it is valid, and closes the form if that accepts it.
    pub(super) fn submit<T>(
        &mut self,
        measure: impl FnOnce(Cluster) -> Result<T, String>,
    ) -> Option<T> {
        self.problem = self.cluster.check().err();
        if self.problem.is_some() || !self.refusals().is_empty() {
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
        let refusals = self.refusals().into_iter();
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

/// The field that takes the place of `field` when a region is removed, or `None` if it goes with that region.
fn without_region(field: Field, removed: usize) -> Option<Field> {
    let follow =
        |region: usize| (region != removed).then(|| region - usize::from(region > removed));
    Some(match field {
        Field::Name(region) => Field::Name(follow(region)?),
        Field::Voters(region) => Field::Voters(follow(region)?),
        Field::Ping(a, b) => Field::Ping(follow(a)?, follow(b)?),
        other => other,
    })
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
    let changes = [comparison.fixed(), comparison.compared()].concat();
    let is_replaced = |field: &Field| {
        let path = match field {
            Field::ElementBytes => ELEMENT_BYTES,
            Field::Edits => "/workload/replacements_per_second_milli",
            _ => return false,
        };
        changes.iter().any(|change| change.path == path)
    };
    let used = used(comparison)
        .into_iter()
        .filter(|field| !is_replaced(field));
    let mut lines: Vec<_> = [voters].into_iter().chain(used.map(line)).collect();
    lines.retain(|(label, _)| label != comparison.knob.title);
    if comparison.knob.path == VOTERS {
        lines.remove(0);
    }
    Some(lines)
}
