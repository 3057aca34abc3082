//! The steps of an explanation, and the text formatting that all explanations share.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use super::fixed::Decimal;
use crate::Micros;

/// Implements `Display` for an enum from one string literal per variant.
macro_rules! impl_display {
    ($name:ident { $($variant:ident => $text:literal,)+ }) => {
        impl core::fmt::Display for $name {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                f.write_str(match self { $(Self::$variant => $text,)+ })
            }
        }
    };
}

pub(crate) use impl_display;

/// One step in the human-readable explanation of a decision.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Step {
    /// The stage of the evaluation that this step describes.
    pub name: StepName,
    /// A description of the step, including its numbers.
    pub detail: String,
    /// The result of the step as a short string, usually a number of nodes.
    pub value: String,
    /// Whether this step determined the target size.
    pub binding: bool,
}

/// The name of one step in the explanation of a scaling decision.
///
/// The variants are roughly in the order of evaluation. Each strategy (scaling algorithm) uses only some of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum StepName {
    /// The step that counts the nodes with usable metrics.
    Samples,
    /// The step that counts the nodes in each lifecycle state.
    Classified,
    /// The step that adjusts the proposed size if the observed node count differs from the requested ("ordered") size.
    Ordered,
    /// The step that measures the current load.
    Demand,
    /// The step that forecasts future load.
    Forecast,
    /// The step that computes the range of sizes that suit the load.
    Band,
    /// The step that computes a proposed size for each metric separately.
    Proposals,
    /// The step that derives a single size from the proposals.
    Winner,
    /// The step that determines the strategy's mode, such as Knative's panic mode for sudden bursts.
    Mode,
    /// The step that compares the proposed size with recent proposals, to prevent flapping.
    Stabilized,
    /// The step that checks whether a cooldown blocks scaling.
    Cooldown,
    /// The step that limits how much the size may change at once.
    RateLimited,
    /// The step that applies the minimum and maximum fleet size.
    Bounded,
    /// The step that applies any other guard (a limit that holds for every strategy), such as the cost ceiling.
    Guarded,
    /// The final step, which gives the target size.
    Proposed,
}

impl_display!(StepName {
    Samples => "Samples",
    Classified => "Classified",
    Ordered => "Ordered",
    Demand => "Demand",
    Forecast => "Forecast",
    Band => "Band",
    Proposals => "Proposals",
    Winner => "Winner",
    Mode => "Mode",
    Stabilized => "Stabilized",
    Cooldown => "Cooldown",
    RateLimited => "Rate limited",
    Bounded => "Bounded",
    Guarded => "Guarded",
    Proposed => "Proposed",
});

/// Builds explanation steps from `(name, (detail, value))` pairs. `binding` names the step that determined the target
/// size.
pub(super) fn explanation_steps(
    binding: StepName,
    steps: impl IntoIterator<Item = (StepName, (String, String))>,
) -> Vec<Step> {
    let step = |(name, (detail, value))| Step {
        name,
        detail,
        value,
        binding: name == binding,
    };
    steps.into_iter().map(step).collect()
}

pub(super) fn join(parts: impl Iterator<Item = String>, separator: &str) -> String {
    parts.collect::<Vec<_>>().join(separator)
}

/// Displays a node count: `1 node`, `2 nodes`.
pub(super) struct Nodes(pub(super) u64);

impl fmt::Display for Nodes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} {}",
            self.0,
            if self.0 == 1 { "node" } else { "nodes" }
        )
    }
}

/// Displays thousandths as a percentage, omitting a zero fraction: `80%`, `39.9%`.
pub(super) struct Percent(pub(super) i64);

impl fmt::Display for Percent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 % 10 == 0 {
            write!(f, "{}%", self.0 / 10)
        } else {
            write!(f, "{}%", Decimal::new(self.0, 1, 1))
        }
    }
}

/// Returns the phrase that compares `value` with `limit`.
pub(super) fn side(value: i64, limit: i64) -> &'static str {
    match value.cmp(&limit) {
        Ordering::Less => "below",
        Ordering::Equal => "exactly at",
        Ordering::Greater => "above",
    }
}

/// Displays a duration in seconds, omitting a zero fraction: `38 s`, `0.250 s`.
pub(super) struct Span(pub(super) Micros);

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let micros = self.0.0;
        if micros.is_multiple_of(1_000_000) {
            write!(f, "{} s", micros / 1_000_000)
        } else {
            write!(f, "{} s", self.0)
        }
    }
}
