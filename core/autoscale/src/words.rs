//! Words and numbers that all explanations share.

use alloc::string::String;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::fmt;

use super::fixed::Decimal;
use crate::Micros;

/// `Display` for an enum of which every variant has words of its own.
macro_rules! words {
    ($name:ident { $($variant:ident => $words:literal,)+ }) => {
        impl core::fmt::Display for $name {
            fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
                f.write_str(match self { $(Self::$variant => $words,)+ })
            }
        }
    };
}

pub(crate) use words;

/// One step of the chain, ready to be shown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Step {
    /// Which step.
    pub name: StepName,
    /// What happened in it, in words and with its numbers.
    pub detail: String,
    /// The result, short: mostly a number of nodes.
    pub value: String,
    /// True for the step whose rule decided.
    pub binding: bool,
}

/// The steps of a chain, roughly in order. Every strategy has those of them that it knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
#[non_exhaustive]
pub enum StepName {
    /// How many nodes came with usable data.
    Samples,
    /// How many nodes are in which state.
    Classified,
    /// What becomes of the answer while there are not as many nodes as were ordered.
    Ordered,
    /// How much work there is.
    Demand,
    /// How much work there will be.
    Forecast,
    /// How much work there was a day before.
    Season,
    /// How much room is kept free.
    Headroom,
    /// What each metric alone would want.
    Proposals,
    /// What the strategy makes of the proposals.
    Winner,
    /// In which of its modes the strategy is.
    Mode,
    /// What is left of it after windows of past recommendations.
    Stabilized,
    /// Whether the strategy may act already.
    Cooldown,
    /// How far one step may go.
    RateLimited,
    /// Whether the fleet may have that size.
    Bounded,
    /// What a guard says.
    Guarded,
    /// The answer.
    Proposed,
}

words!(StepName {
    Samples => "Samples",
    Classified => "Classified",
    Ordered => "Ordered",
    Demand => "Demand",
    Forecast => "Forecast",
    Season => "Season",
    Headroom => "Headroom",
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

/// Steps with their details and values; the one called `binding` is marked.
pub(super) fn steps_in_words(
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

/// `1 node`, `2 nodes`.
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

/// Thousandths as a percentage, without a fraction where there is none: `80%`, `39.9%`.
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

/// Where `value` lies relative to `limit`.
pub(super) fn side(value: i64, limit: i64) -> &'static str {
    match value.cmp(&limit) {
        Ordering::Less => "below",
        Ordering::Equal => "exactly at",
        Ordering::Greater => "above",
    }
}

/// A span in seconds, without a fraction where there is none: `38 s`, `0.250 s`.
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
