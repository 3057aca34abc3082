//! The messages of the form in which the visitor describes their cluster.

use quorate_sim::measure::Field;
use quorate_sim::{wire_enum, wire_struct};

/// What the visitor does with the form. Only [`Self::Submit`] changes the comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Describe {
    /// Show the form.
    Open,
    /// Hide the form, and keep what was typed.
    Close,
    /// Set a field to what the visitor typed or chose.
    Set {
        /// The field.
        field: Field,
        /// Its new content.
        text: String,
    },
    /// Add a region after the others.
    AddRegion,
    /// Remove the region with this index.
    RemoveRegion(usize),
    /// Measure the described cluster, if it is valid.
    Submit,
}

/// The open form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Form {
    /// The rows of the table of regions.
    pub regions: Vec<Region>,
    /// The other fields.
    pub settings: Vec<Input>,
    /// A sentence for each error, which names its field.
    pub problems: Vec<String>,
}

/// A row of the table of regions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Region {
    /// Its name.
    pub name: Input,
    /// The number of its voters.
    pub voters: Input,
    /// Its ping time to each earlier region.
    pub pings: Vec<Input>,
}

/// A field of the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Input {
    /// What it sets.
    pub field: Field,
    /// Its label.
    pub label: String,
    /// Its content, or the value of its chosen option.
    pub text: String,
    /// The value and the label of each option, if it is a drop-down.
    pub options: Vec<(String, String)>,
    /// Whether one of the form's problems is about this field.
    pub is_invalid: bool,
}

impl Form {
    /// Finds a field, if the form shows it.
    pub fn input(&self, field: Field) -> Option<&Input> {
        let regions = self.regions.iter();
        let in_table = regions.flat_map(|region| {
            [&region.name, &region.voters]
                .into_iter()
                .chain(&region.pings)
        });
        in_table
            .chain(&self.settings)
            .find(|input| input.field == field)
    }
}

wire_enum!(Describe {
    0 Open,
    1 Close,
    2 Set { field, text },
    3 AddRegion,
    4 RemoveRegion(index),
    5 Submit,
});
wire_struct!(Form {
    regions,
    settings,
    problems
});
wire_struct!(Region {
    name,
    voters,
    pings
});
wire_struct!(Input {
    field,
    label,
    text,
    options,
    is_invalid
});
