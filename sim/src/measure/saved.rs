//! The file that Measure saves: a scenario, with the description that it was built from and the comparison on it.

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::change::MAX_VALUES;
use super::{Change, Question, Source, Subject};
use crate::scenario::{CLUSTER, MEASURE, Scenario, ScenarioError};

/// The content of a scenario file, as Measure and `quorate run` use it.
#[derive(Clone, Debug, PartialEq)]
pub struct Saved {
    /// The cluster.
    pub source: Source,
    /// The comparison that was shown when the file was saved, if the file has one.
    pub setup: Option<Setup>,
}

/// Everything besides the cluster that the figures of a comparison depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Setup {
    /// What is measured.
    pub subject: Subject,
    /// The changes that all rows share.
    pub fixed: Vec<Change>,
    /// The change of each row. There is at least one, and all have the same path.
    pub compared: Vec<Change>,
    /// The seeds of each row are 1 to this number.
    pub seeds: u64,
}

/// A [`Setup`] as the file has it, with the names of the command line's options.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    subject: String,
    set: Vec<String>,
    sweep: Vec<String>,
    seeds: u64,
}

impl Saved {
    /// Reads a scenario file. If the scenario of a description was edited after it was saved, only that scenario
    /// counts.
    ///
    /// # Errors
    ///
    /// Fails as [`Scenario::parse`] does, and if the file's comparison is malformed.
    pub fn parse(json: &str) -> Result<Self, ScenarioError> {
        let scenario = Scenario::parse(json)?;
        let tree: Value = serde_json::from_str(json).unwrap_or_default();
        let setup = tree.get(MEASURE).map(Setup::read).transpose();
        let setup = setup.map_err(|what| ScenarioError::Setting {
            path: MEASURE.into(),
            what,
        })?;
        let Some(description) = tree[CLUSTER].as_str() else {
            let source = scenario.into();
            return Ok(Self { source, setup });
        };
        let source = description.parse().ok().map(Source::Cluster);
        let described = source.map(|source| Self { source, setup });
        Ok(described
            .filter(|it| it.gives(&scenario))
            .unwrap_or_else(|| Self {
                source: scenario.into(),
                setup: None,
            }))
    }

    /// Writes the file. The scenario of a description is that of the first row, which other programs can play. A
    /// built-in example becomes an ordinary scenario.
    ///
    /// # Errors
    ///
    /// Fails if the first row cannot be prepared.
    pub fn to_json(source: &Source, setup: &Setup) -> Result<String, ScenarioError> {
        let texts = |changes: &[Change]| changes.iter().map(Change::to_string).collect();
        let mut fields = vec![(
            MEASURE,
            json!(Stored {
                subject: setup.subject.name().into(),
                set: texts(&setup.fixed),
                sweep: texts(&setup.compared),
                seeds: setup.seeds,
            }),
        )];
        let scenario = match source {
            // The changes apply to what the question adds to a scenario, so that one is saved as it came.
            Source::Scenario(own) => return Ok(own.to_json_with(&fields)),
            Source::BuiltIn => return Ok(setup.subject.scenario().to_json_with(&fields)),
            Source::Cluster(cluster) => {
                fields.insert(0, (CLUSTER, cluster.to_string().into()));
                prepared(source, setup.subject, &setup.first_row())?
            }
        };
        Ok(scenario.to_json_with(&fields))
    }

    /// Returns whether saving this description gives `scenario`.
    fn gives(&self, scenario: &Scenario) -> bool {
        if let Some(setup) = &self.setup {
            return prepared(&self.source, setup.subject, &setup.first_row()).as_ref()
                == Ok(scenario);
        }
        // Files of earlier releases name no subject, and their elements have no length.
        let changes = [Change::new("/workload/element_bytes", "0")];
        let is_its = |subject| prepared(&self.source, subject, &changes).as_ref() == Ok(scenario);
        Subject::ALL.into_iter().any(is_its)
    }
}

impl Setup {
    fn read(value: &Value) -> Result<Self, String> {
        let stored = Stored::deserialize(value).map_err(|error| error.to_string())?;
        let changes = |texts: &[String]| {
            texts
                .iter()
                .map(|text| text.parse())
                .collect::<Result<Vec<Change>, _>>()
        };
        let (fixed, compared) = (changes(&stored.set)?, changes(&stored.sweep)?);
        let has_one_path = compared.array_windows().all(|[a, b]| a.path == b.path);
        if !has_one_path || !(1..=MAX_VALUES).contains(&(compared.len() as u64)) {
            return Err(format!(
                "`sweep` must have 1 to {MAX_VALUES} values of one setting"
            ));
        }
        if stored.seeds == 0 {
            return Err("`seeds` must be at least 1".into());
        }
        let names = Subject::ALL.map(Subject::name).join(", ");
        Ok(Self {
            subject: Subject::named(&stored.subject)
                .ok_or(format!("`subject` must be one of {names}"))?,
            fixed,
            compared,
            seeds: stored.seeds,
        })
    }

    fn first_row(&self) -> Vec<Change> {
        self.fixed
            .iter()
            .chain(self.compared.first())
            .cloned()
            .collect()
    }
}

fn prepared(
    source: &Source,
    subject: Subject,
    changes: &[Change],
) -> Result<Scenario, ScenarioError> {
    let source = source.clone();
    Ok(Question { subject, source }.prepare(changes)?.scenario)
}
