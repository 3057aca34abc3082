//! A short description of a cluster in its operator's terms, which serves all four questions.
//!
//! - `fields`: reads and shows each field as a form does.
//! - `text`: the whole description as one line, for links, files and the command line.
//! - `scenario`: turns the description into the scenario of a question.

mod fields;
mod scenario;
mod text;

use std::collections::BTreeMap;

use quorate_base::Micros;

pub(super) use fields::Fault;
pub use fields::Field;

use super::knobs::{self, Knob};
use super::measures::{grouped, real};
use super::{Subject, posing};
use crate::scenario::limits;

/// The most regions. Each has a voter.
const MAX_REGIONS: usize = *limits::VOTERS.end() as usize;
/// The most edits during an absence. Each takes about a kilobyte while a run is checked.
const MAX_MISSED_EDITS: u64 = 1_000_000;
/// The ping times of a region that was just added.
const NEW_PING: Micros = Micros::from_millis(50);

/// The regions of a cluster, their ping times, the replicated set, and a fault.
///
/// ```
/// use quorate_sim::measure::{Cluster, Field};
///
/// let mut cluster: Cluster = "paris:2,oslo:1/ping:30".parse()?;
/// cluster.set(Field::Fault, "kill")?;
/// assert_eq!(cluster.to_string(), "paris:2,oslo:1/ping:30/fault:kill");
/// # Ok::<(), quorate_sim::measure::ClusterError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cluster {
    /// There is at least one.
    regions: Vec<Site>,
    pub(super) elements: u32,
    pub(super) element_bytes: u32,
    /// The edits in a thousand seconds. Each replaces one element.
    pub(super) edits_milli: u32,
    pub(super) fault: Fault,
    /// The region that goes silent, or that has the node which does.
    fault_region: usize,
    /// The region of the leader, or `None` for whichever voter wins.
    pub(super) leader: Option<usize>,
    pub(super) pause: Micros,
    pub(super) absence: Micros,
}

/// A region of a described cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Site {
    name: String,
    voters: u32,
    /// The round trip to each earlier region.
    pings: Vec<Micros>,
}

/// The reason why a description of a cluster is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct ClusterError {
    /// The field to correct, if it is one.
    pub field: Option<Field>,
    /// A sentence that starts with the field's label.
    pub message: String,
}

impl Default for Cluster {
    /// Returns five voters in three regions, with a small set. The leader goes silent.
    fn default() -> Self {
        let site = |name: &str, voters, pings: &[u64]| Site {
            name: name.into(),
            voters,
            pings: pings.iter().copied().map(Micros::from_millis).collect(),
        };
        Self {
            regions: vec![
                site("east", 2, &[]),
                site("west", 2, &[70]),
                site("europe", 1, &[140, 200]),
            ],
            elements: 200,
            element_bytes: 10,
            edits_milli: 1_000,
            fault: Fault::Leader,
            fault_region: 0,
            leader: None,
            pause: Micros::from_secs(1),
            absence: posing::ABSENCE,
        }
    }
}

impl Cluster {
    /// Returns the number of regions.
    pub fn regions(&self) -> usize {
        self.regions.len()
    }

    /// Adds a region with one voter.
    ///
    /// # Errors
    ///
    /// Fails if there are nine regions already.
    pub fn add_region(&mut self) -> Result<(), ClusterError> {
        if self.regions() == MAX_REGIONS {
            let what = format!("a cluster has at most {MAX_REGIONS}");
            return Err(ClusterError::general("Regions", &what));
        }
        let mut names = (self.regions() + 1..).map(|number| format!("region-{number}"));
        let name = names.find(|name| self.region_named(name).is_none());
        self.regions.push(Site {
            name: name.expect("only nine names are taken"),
            voters: 1,
            pings: vec![NEW_PING; self.regions()],
        });
        Ok(())
    }

    /// Removes a region, unless it is the only one. A fault in it moves to the first region.
    pub fn remove_region(&mut self, index: usize) {
        if index >= self.regions() || self.regions() == 1 {
            return;
        }
        self.regions.remove(index);
        for later in &mut self.regions[index..] {
            later.pings.remove(index);
        }
        let follow =
            |region: usize| (region != index).then(|| region - usize::from(region > index));
        self.fault_region = follow(self.fault_region).unwrap_or(0);
        self.leader = self.leader.and_then(follow);
    }

    /// Checks what [`set`](Self::set) cannot, because it depends on several fields.
    ///
    /// # Errors
    ///
    /// Fails if two regions have one name, unless there are 3 to 9 voters in all, or if the set and the edits that the
    /// absent node misses are too large to simulate.
    pub fn check(&self) -> Result<(), ClusterError> {
        for (region, site) in self.regions.iter().enumerate() {
            if let Some(first) = self.region_named(&site.name).filter(|it| *it != region) {
                let (number, taken) = (first + 1, self.name(first));
                let what = format!("region {number} is also called “{taken}”. Rename one of them");
                return Err(self.error(Field::Name(region), &what));
            }
        }
        let voters = self.voters();
        if !limits::VOTERS.contains(&voters) {
            let (fewest, most) = limits::VOTERS.into_inner();
            let what =
                format!("the regions have {voters} in all, but a cluster needs {fewest} to {most}");
            return Err(ClusterError {
                field: Some(Field::Voters(self.regions() - 1)),
                ..ClusterError::general("Voters", &what)
            });
        }
        if self.missed_edits() > MAX_MISSED_EDITS {
            let [missed, most] = [self.missed_edits(), MAX_MISSED_EDITS]
                .map(real)
                .map(grouped);
            let what = format!(
                "the absent node would miss {missed} edits, and at most {most} can be simulated. Shorten the absence, \
                 or lower the edits per second"
            );
            return Err(self.error(Field::Absence, &what));
        }
        let elements = u64::from(self.elements) + self.missed_edits();
        if elements * u64::from(self.element_bytes) > limits::SET_BYTES {
            let what = format!(
                "the set and the edits during the absence would have more than {} MB, which cannot be simulated. Use \
                 fewer or shorter elements",
                limits::SET_BYTES / 1_000_000
            );
            return Err(self.error(Field::ElementBytes, &what));
        }
        Ok(())
    }

    /// Returns the settings of the description that are worth comparing for a subject.
    pub(super) fn knobs(&self, subject: Subject) -> Vec<Knob> {
        let all = [
            (Field::Leader, knobs::LEADER_REGION),
            (Field::Fault, knobs::FAULT),
            (Field::Pause, knobs::PAUSE),
            (Field::Absence, knobs::ABSENCE),
        ];
        let used = (all.into_iter()).filter(|(field, _)| self.uses(*field, subject));
        used.map(|(_, knob)| knob).collect()
    }

    /// Returns values that fit this cluster, if the knob's own do not.
    pub(super) fn first_values(&self, knob: &Knob) -> Option<Vec<String>> {
        let numbers = |all: [u64; 3]| all.map(|number| number.to_string()).into();
        let voters = u64::from(self.voters());
        let missed = self.missed_edits();
        match *knob {
            knobs::LEADER_REGION => {
                let names = self.regions.iter().map(|site| site.name.clone());
                Some(names.take(5).collect())
            }
            knobs::FEWEST_NODES => Some(numbers([voters, voters + 1, 2 * voters])),
            knobs::TOMBSTONE_LIMIT if missed > 200 => {
                let size = 10_u64.pow(missed.ilog10());
                Some(numbers([size / 10, size, 10 * size]))
            }
            _ => None,
        }
    }

    /// Estimates the set's events that all replicas together process in one run.
    pub(super) fn events(&self, subject: Subject) -> u64 {
        let edits = match subject {
            Subject::Merges => u64::from(self.edits_milli) / 100,
            Subject::Tombstones => self.missed_edits(),
            Subject::Elections | Subject::Scaling => return 0,
        };
        u64::from(self.voters()) * (u64::from(self.elements) + 2 * edits)
    }

    fn voters(&self) -> u32 {
        self.regions.iter().map(|site| site.voters).sum()
    }

    fn missed_edits(&self) -> u64 {
        self.absence.as_secs() * u64::from(self.edits_milli) / 1_000
    }

    /// Finds a region. Case does not matter, and a hyphen may stand for a space, which a shell needs quoted.
    fn region_named(&self, name: &str) -> Option<usize> {
        let key = |name: &str| name.to_lowercase().replace(' ', "-");
        (self.regions.iter()).position(|site| key(&site.name) == key(name))
    }

    /// Returns the round trips from a region to the earlier ones, by their names.
    fn pings_of(&self, site: &Site) -> BTreeMap<String, Micros> {
        let names = self.regions.iter().map(|earlier| earlier.name.clone());
        names.zip(site.pings.iter().copied()).collect()
    }

    fn error(&self, field: Field, what: &str) -> ClusterError {
        ClusterError {
            field: Some(field),
            ..ClusterError::general(&self.label(field), what)
        }
    }
}

impl ClusterError {
    fn general(label: &str, what: &str) -> Self {
        let message = format!("{label}: {what}.");
        Self {
            field: None,
            message,
        }
    }
}
