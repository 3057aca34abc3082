//! The fields of a described cluster as a form has them: each with a label, a text and a check of what was typed.

use std::ops::RangeInclusive;

use quorate_base::Micros;

use super::{Cluster, ClusterError};
use crate::measure::typed::{self, Refusal};
use crate::measure::{Subject, units};
use crate::scenario::limits;
use crate::wire_enum;

/// The value of [`Field::Leader`] that leaves the choice to the first election.
const ANY: &str = "any";
const MAX_NAME_LENGTH: usize = 24;
/// The characters that separate the parts of a description, which a name therefore cannot have.
const SEPARATORS: [char; 3] = [',', ':', '/'];
const PING: RangeInclusive<Micros> = Micros::ZERO..=Micros::from_secs(1);
/// In thousandths of an edit per second.
const EDITS: RangeInclusive<u32> = 10..=*limits::EDIT_RATE.end();
const PAUSE: RangeInclusive<Micros> = Micros::from_millis(1)..=Micros::from_secs(60);
const ABSENCE: RangeInclusive<Micros> = Micros::from_secs(1)..=Micros::from_secs(86_400);

/// A field of a [`Cluster`]. Regions are named by their index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The name of a region.
    Name(usize),
    /// The number of voters in a region.
    Voters(usize),
    /// The round trip between two regions, in either order.
    Ping(usize, usize),
    /// The number of elements in the set.
    Elements,
    /// The length of an element, in bytes.
    ElementBytes,
    /// The edits of the set in a second.
    Edits,
    /// The kind of fault.
    Fault,
    /// The region that goes silent, or that has the node which does.
    FaultRegion,
    /// The region of the leader before the fault.
    Leader,
    /// How long the leader pauses.
    Pause,
    /// How long the absent node is away.
    Absence,
}

wire_enum! { Field {
    0 Name(region),
    1 Voters(region),
    2 Ping(a, b),
    3 Elements,
    4 ElementBytes,
    5 Edits,
    6 Fault,
    7 FaultRegion,
    8 Leader,
    9 Pause,
    10 Absence,
} }

/// What goes wrong in a described cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    Leader,
    Node,
    Region,
    Kill,
    Pause,
}

impl Fault {
    /// Each fault with its value and its label.
    pub(crate) const ALL: [(Self, &str, &str); 5] = [
        (Self::Leader, "leader", "The leader goes silent"),
        (Self::Node, "node", "A node goes silent"),
        (Self::Region, "region", "A region goes silent"),
        (Self::Kill, "kill", "The leader’s process is killed"),
        (Self::Pause, "pause", "The leader pauses"),
    ];

    pub(super) fn has_region(self) -> bool {
        matches!(self, Self::Node | Self::Region)
    }
}

impl Cluster {
    /// Returns a field's label.
    pub fn label(&self, field: Field) -> String {
        match field {
            Field::Name(region) => format!("Name of region {}", region.saturating_add(1)),
            Field::Voters(region) => format!("Voters in {}", self.name(region)),
            Field::Ping(a, b) => {
                let [a, b] = [a.min(b), a.max(b)].map(|region| self.name(region));
                format!("Ping time between {a} and {b}")
            }
            Field::Elements => "Elements in the set".into(),
            Field::ElementBytes => "Bytes in an element".into(),
            Field::Edits => "Edits per second".into(),
            Field::Fault => "Fault".into(),
            Field::FaultRegion => "Region of the fault".into(),
            Field::Leader => "Leader’s region".into(),
            Field::Pause => "Length of the pause".into(),
            Field::Absence => "Length of the absence".into(),
        }
    }

    /// Returns a field's content, as [`set`](Self::set) reads it. It is empty for a region that does not exist.
    pub fn text(&self, field: Field) -> String {
        if !self.has(field) {
            return String::new();
        }
        match field {
            Field::Name(region) => self.name(region).into(),
            Field::Voters(region) => self.regions[region].voters.to_string(),
            Field::Ping(a, b) => {
                let ping = self.regions[a.max(b)].pings[a.min(b)];
                format!("{} ms", units::decimal(ping.0, 1_000))
            }
            Field::Elements => self.elements.to_string(),
            Field::ElementBytes => self.element_bytes.to_string(),
            Field::Edits => units::decimal(self.edits_milli.into(), 1_000),
            Field::Fault => Fault::ALL[self.fault as usize].1.into(),
            Field::FaultRegion => self.name(self.fault_region).into(),
            Field::Leader => self.leader.map_or(ANY, |region| self.name(region)).into(),
            Field::Pause => units::time(self.pause),
            Field::Absence => units::time(self.absence),
        }
    }

    /// Returns the value and the label of each option of a menu, or nothing for a field that is typed.
    pub fn options(&self, field: Field) -> Vec<(String, String)> {
        let regions = (self.regions.iter()).map(|site| (site.name.as_str(), site.name.as_str()));
        let options: Vec<(&str, &str)> = match field {
            Field::Fault => Fault::ALL.map(|(_, value, label)| (value, label)).into(),
            Field::FaultRegion => regions.collect(),
            Field::Leader => [(ANY, "Any region")].into_iter().chain(regions).collect(),
            _ => Vec::new(),
        };
        let owned = |(value, label): (&str, &str)| (value.into(), label.into());
        options.into_iter().map(owned).collect()
    }

    /// Returns whether a field has an effect on a subject's question, given the other fields.
    pub fn uses(&self, field: Field, subject: Subject) -> bool {
        let has_fault = matches!(subject, Subject::Elections | Subject::Tombstones);
        let has_choice = self.regions() > 1;
        match field {
            Field::Name(_) | Field::Voters(_) | Field::Ping(..) => true,
            Field::Elements | Field::ElementBytes | Field::Edits => {
                matches!(subject, Subject::Merges | Subject::Tombstones)
            }
            Field::Fault => has_fault,
            Field::FaultRegion => has_fault && has_choice && self.fault.has_region(),
            Field::Leader => subject == Subject::Elections && has_choice,
            Field::Pause => subject == Subject::Elections && self.fault == Fault::Pause,
            Field::Absence => subject == Subject::Tombstones,
        }
    }

    /// Sets a field to what a user has typed or chosen. Two regions may have one name until [`check`](Self::check), so
    /// that names can be changed in any order.
    ///
    /// # Errors
    ///
    /// Fails without a change if the text does not fit the field.
    pub fn set(&mut self, field: Field, text: &str) -> Result<(), ClusterError> {
        if !self.has(field) {
            return Err(ClusterError::general("Regions", "there is no such region"));
        }
        let text = text.trim();
        self.try_set(field, text).map_err(|refusal| match refusal {
            Refusal::Invalid => self.error(field, &self.expected(field, text)),
            Refusal::Ambiguous(question) => self.error(field, &question),
        })
    }

    fn try_set(&mut self, field: Field, text: &str) -> Result<(), Refusal> {
        let region = self.region_named(text).ok_or(Refusal::Invalid);
        match field {
            Field::Name(_) if name_refusal(text).is_some() => return Err(Refusal::Invalid),
            Field::Name(region) => self.regions[region].name = text.into(),
            Field::Voters(region) => {
                self.regions[region].voters = whole(text, &(1..=*limits::VOTERS.end()))?;
            }
            Field::Ping(a, b) => {
                self.regions[a.max(b)].pings[a.min(b)] = typed::read(text, |text| {
                    // `ping` prints milliseconds.
                    let ping = units::scaled(text, 1_000).map(Micros);
                    ping.or_else(|| units::duration(text))
                        .filter(|ping| PING.contains(ping))
                })?;
            }
            Field::Elements => self.elements = whole(text, &limits::ELEMENTS)?,
            Field::ElementBytes => {
                let number = text.trim_end_matches("bytes").trim_end_matches('B');
                self.element_bytes = whole(number.trim_end(), &limits::GENERATED_BYTES)?;
            }
            Field::Edits => {
                self.edits_milli = typed::read(text.trim_end_matches("/s"), |text| {
                    let rate = u32::try_from(units::scaled(text, 1_000)?).ok();
                    rate.filter(|rate| EDITS.contains(rate))
                })?;
            }
            Field::Fault => {
                let fault = Fault::ALL.iter().find(|(_, name, _)| *name == text);
                self.fault = fault.ok_or(Refusal::Invalid)?.0;
            }
            Field::FaultRegion => self.fault_region = region?,
            Field::Leader if text == ANY => self.leader = None,
            Field::Leader => self.leader = Some(region?),
            Field::Pause => self.pause = duration(text, &PAUSE)?,
            Field::Absence => self.absence = duration(text, &ABSENCE)?,
        }
        Ok(())
    }

    /// Says what a field accepts instead of the `refused` text.
    fn expected(&self, field: Field, refused: &str) -> String {
        let text = match field {
            Field::Name(_) => return name_refusal(refused).unwrap_or_default(),
            Field::Voters(_) => "use a whole number from 1 to 9",
            Field::Ping(..) => "use a round trip of at most 1 s, such as 66 ms or 90.5 ms",
            Field::Elements => "use a whole number from 1 to 1,000,000",
            Field::ElementBytes => "use a whole number from 8 to 1,000. A UUID has 36",
            Field::Edits => "use a number from 0.01 to 10,000, with at most three decimals",
            Field::Pause => "use a time from 1 ms to 60 s with its unit, such as 600 ms",
            Field::Absence => "use a time from 1 s to 24 h with its unit, such as 10 min",
            Field::Fault | Field::FaultRegion | Field::Leader => {
                let values: Vec<String> = self.options(field).into_iter().map(|it| it.0).collect();
                return format!("use one of {}", values.join(", "));
            }
        };
        text.into()
    }

    fn has(&self, field: Field) -> bool {
        match field {
            Field::Name(region) | Field::Voters(region) => region < self.regions(),
            Field::Ping(a, b) => a != b && a.max(b) < self.regions(),
            _ => true,
        }
    }

    pub(crate) fn name(&self, region: usize) -> &str {
        self.regions.get(region).map_or("", |site| &site.name)
    }
}

/// Says what is wrong with the name of a region, if anything is.
fn name_refusal(name: &str) -> Option<String> {
    Some(if name.is_empty() {
        "type a name, such as Paris".into()
    } else if name.eq_ignore_ascii_case(ANY) {
        format!("“{ANY}” stands for any region. Use another name")
    } else if name.chars().count() > MAX_NAME_LENGTH {
        format!("use at most {MAX_NAME_LENGTH} characters")
    } else if !name.starts_with(char::is_alphanumeric) {
        // A command would take a name that begins with a hyphen for an option.
        "begin with a letter or a digit".into()
    } else if name.contains(SEPARATORS) || name.contains(char::is_control) {
        "use no comma, colon, slash or control character".into()
    } else {
        return None;
    })
}

fn whole(text: &str, range: &RangeInclusive<u32>) -> Result<u32, Refusal> {
    typed::read(text, |text| {
        text.parse().ok().filter(|number| range.contains(number))
    })
}

fn duration(text: &str, range: &RangeInclusive<Micros>) -> Result<Micros, Refusal> {
    typed::read(text, |text| {
        units::duration(text).filter(|time| range.contains(time))
    })
}
