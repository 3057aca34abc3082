//! The fields of a described cluster as a form has them: each with a label, a text and a check of what was typed.

use std::ops::RangeInclusive;

use quorate_base::Micros;

use super::text::PARTS;
use super::{Cluster, ClusterError};
use crate::measure::{Subject, units};
use crate::scenario::limits;
use crate::wire::{DecodeError, Reader, Wire};

/// The value of [`Field::Leader`] that leaves the choice to the first election.
const ANY: &str = "any";
const MAX_NAME_LENGTH: usize = 24;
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

// `wire_enum` has no form for a variant with two unnamed values.
impl Wire for Field {
    fn write(&self, bytes: &mut Vec<u8>) {
        let numbers: [usize; 3] = match *self {
            Self::Name(region) => [0, region, 0],
            Self::Voters(region) => [1, region, 0],
            Self::Ping(a, b) => [2, a, b],
            other => {
                let part = PARTS.iter().position(|(_, field)| *field == other);
                [3, part.expect("every other field is a part"), 0]
            }
        };
        for number in numbers {
            number.write(bytes);
        }
    }

    fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
        let offset = reader.offset();
        let mut number = || usize::read(reader);
        Ok(match [number()?, number()?, number()?] {
            [0, region, _] => Self::Name(region),
            [1, region, _] => Self::Voters(region),
            [2, a, b] => Self::Ping(a, b),
            [3, part, _] if part < PARTS.len() => PARTS[part].1,
            _ => return Err(Reader::bad_value(offset, "Field")),
        })
    }
}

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
            Field::Elements | Field::Edits => {
                matches!(subject, Subject::Merges | Subject::Tombstones)
            }
            Field::Fault => has_fault,
            Field::FaultRegion => has_fault && has_choice && self.fault.has_region(),
            Field::Leader => subject == Subject::Elections && has_choice,
            Field::Pause => subject == Subject::Elections && self.fault == Fault::Pause,
            Field::Absence => subject == Subject::Tombstones,
        }
    }

    /// Sets a field to what a user has typed or chosen.
    ///
    /// # Errors
    ///
    /// Fails without a change if the text does not fit the field.
    pub fn set(&mut self, field: Field, text: &str) -> Result<(), ClusterError> {
        if !self.has(field) {
            return Err(ClusterError::general("Regions", "there is no such region"));
        }
        self.try_set(field, text.trim()).ok_or_else(|| {
            let what = self.expected(field, text.trim());
            self.error(field, &what)
        })
    }

    fn try_set(&mut self, field: Field, text: &str) -> Option<()> {
        match field {
            Field::Name(region) => {
                let name = text.replace(' ', "-");
                let is_free = self.region_named(&name).is_none_or(|other| other == region);
                self.regions[region].name = (is_free && is_name(&name)).then_some(name)?;
            }
            Field::Voters(region) => {
                self.regions[region].voters = number(text, 1, &(1..=*limits::VOTERS.end()))?;
            }
            Field::Ping(a, b) => {
                // `ping` prints milliseconds.
                let ping = units::scaled(text, 1_000).map(Micros);
                let ping = ping.or_else(|| units::duration(text));
                self.regions[a.max(b)].pings[a.min(b)] = ping.filter(|ping| PING.contains(ping))?;
            }
            Field::Elements => self.elements = number(text, 1, &limits::ELEMENTS)?,
            Field::Edits => self.edits_milli = number(text.trim_end_matches("/s"), 1_000, &EDITS)?,
            Field::Fault => self.fault = Fault::ALL.iter().find(|(_, name, _)| *name == text)?.0,
            Field::FaultRegion => self.fault_region = self.region_named(text)?,
            Field::Leader if text == ANY => self.leader = None,
            Field::Leader => self.leader = Some(self.region_named(text)?),
            Field::Pause => self.pause = units::duration(text).filter(|it| PAUSE.contains(it))?,
            Field::Absence => {
                self.absence = units::duration(text).filter(|it| ABSENCE.contains(it))?;
            }
        }
        Some(())
    }

    /// Says what a field accepts instead of the `refused` text.
    fn expected(&self, field: Field, refused: &str) -> String {
        let text = match field {
            Field::Name(_) => return self.name_refusal(&refused.replace(' ', "-")),
            Field::Voters(_) => "use a whole number from 1 to 9",
            Field::Ping(..) => "use a round trip of at most 1 s, such as 66 ms",
            Field::Elements => "use a whole number from 1 to 1,000,000",
            Field::Edits => "use a number from 0.01 to 10,000, with a point for a fraction",
            Field::Pause => "use a time from 1 ms to 60 s with its unit, such as 600 ms",
            Field::Absence => "use a time from 1 s to 24 h with its unit, such as 10 min",
            Field::Fault | Field::FaultRegion | Field::Leader => {
                let values: Vec<String> = self.options(field).into_iter().map(|it| it.0).collect();
                return format!("use one of {}", values.join(", "));
            }
        };
        text.into()
    }

    fn name_refusal(&self, name: &str) -> String {
        if let Some(other) = self.region_named(name) {
            let (number, taken) = (other + 1, self.name(other));
            format!("region {number} is already called “{taken}”. Use another name")
        } else if name.is_empty() {
            "type a name, such as paris".into()
        } else if name.eq_ignore_ascii_case(ANY) {
            format!("“{ANY}” stands for any region. Use another name")
        } else if name.chars().count() > MAX_NAME_LENGTH {
            format!("use at most {MAX_NAME_LENGTH} characters")
        } else {
            "use only the letters a to z, digits, hyphens and underscores, and begin with a letter or a digit".into()
        }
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

/// Returns whether a name needs no escaping in a link or a shell, and cannot be taken for an option.
fn is_name(name: &str) -> bool {
    let is_allowed = |next: char| next.is_ascii_alphanumeric() || "-_".contains(next);
    name.starts_with(|first: char| first.is_ascii_alphanumeric())
        && name.len() <= MAX_NAME_LENGTH
        && name.chars().all(is_allowed)
        && !name.eq_ignore_ascii_case(ANY)
}

/// Reads a number times `factor`. A comma may separate thousands, but is refused where it could mark a fraction.
fn number(text: &str, factor: u64, range: &RangeInclusive<u32>) -> Option<u32> {
    let is_grouped = !text.starts_with('0') && text.split(',').skip(1).all(|it| it.len() == 3);
    if text.contains(',') && !is_grouped {
        return None;
    }
    let number = units::scaled(&text.replace(',', ""), factor)?;
    u32::try_from(number).ok().filter(|it| range.contains(it))
}
