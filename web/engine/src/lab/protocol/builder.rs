//! The messages of the cluster builder's form.

use quorate_sim::{wire_enum, wire_struct};

/// What the user has typed into the form. All other settings come from the current scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Submission {
    /// The label and the text of each edited field.
    pub entries: Vec<(&'static str, String)>,
    /// What to do if the entries are valid.
    pub intent: Intent,
}

/// The purpose of a [`Submission`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Intent {
    /// Only return the form.
    #[default]
    Review,
    /// Open the cluster in the laboratory.
    Run,
}

/// The answer to a [`Submission`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Form {
    /// The purpose of the submission.
    pub intent: Intent,
    /// Every field, always in the same order.
    pub fields: Vec<Field>,
    /// One sentence for each automatic adjustment or warning.
    pub notes: Vec<String>,
    /// The first error. If there is one, the intent was not carried out.
    pub error: Option<String>,
}

/// One field of the form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Field {
    /// The heading of its group.
    pub group: &'static str,
    /// Its label, which is unique.
    pub label: &'static str,
    /// Its unit, or an empty string.
    pub unit: &'static str,
    /// The options of a drop-down. Empty for a number.
    pub choices: Vec<&'static str>,
    /// Its value.
    pub text: String,
    /// Whether the other settings make it irrelevant.
    pub is_hidden: bool,
    /// Whether the form changed it to fit another field.
    pub is_adjusted: bool,
    /// What is wrong with the user's entry.
    pub error: Option<String>,
}

wire_struct!(Submission { entries, intent });
wire_enum!(Intent {
    0 Review,
    1 Run,
});
wire_struct!(Form {
    intent,
    fields,
    notes,
    error
});
wire_struct!(Field {
    group,
    label,
    unit,
    choices,
    text,
    is_hidden,
    is_adjusted,
    error
});
