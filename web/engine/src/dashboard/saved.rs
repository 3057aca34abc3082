//! The one value that determines all that the dashboard shows, and its text in an address.
//!
//! `web/FORMAT.md` defines the text. Released links must keep opening.

use std::fmt::{self, Write as _};

use quorate_base::{Micros, NodeId};

use super::controls::{HIGH_LOAD, LOW_LOAD};
use super::protocol::{Control, Element, PAUSED};

const PREFIX: &str = "c1.";
const TIME: &str = "&t=";

/// A run ends after this many steps, which bounds the length of its address and the work of restoring it.
pub(super) const MAX_STEPS: usize = 2_000;

/// A visitor's steps, and the moment that is shown. Without steps, it is a moment of the tour.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Saved {
    /// Oldest first.
    pub(super) steps: Vec<Step>,
    pub(super) at: Micros,
}

/// A control that the visitor has used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Step {
    pub(super) at: Micros,
    pub(super) control: Control,
}

impl Saved {
    /// Reads what [`write`] has written. Returns `None` if the text is damaged.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = text.trim_suffix(PAUSED);
        let (steps, at) = text.strip_prefix(PREFIX)?.split_once(TIME)?;
        let steps = steps.split_terminator(',').take(MAX_STEPS + 1);
        let steps: Vec<Step> = steps.map(Step::parse).collect::<Option<_>>()?;
        let at = Micros(at.parse().ok()?);
        let is_in_order = steps.iter().map(|step| step.at).chain([at]).is_sorted();
        (is_in_order && steps.len() <= MAX_STEPS).then_some(Self { steps, at })
    }
}

/// Returns the text of a value. The time comes last, so a text that was cut off within its steps does not parse.
pub(super) fn write(steps: &[Step], at: Micros) -> String {
    let mut text = PREFIX.to_owned();
    for (index, step) in steps.iter().enumerate() {
        let separator = if index == 0 { "" } else { "," };
        // Writing to a string cannot fail.
        let _ = write!(text, "{separator}{step}");
    }
    format!("{text}{TIME}{}", at.0)
}

impl Step {
    fn parse(text: &str) -> Option<Self> {
        let fields: Vec<&str> = text.splitn(4, '.').collect();
        let [at, kind, number, ref rest @ ..] = fields[..] else {
            return None;
        };
        let number: u32 = number.parse().ok()?;
        let node = NodeId(number.into());
        let element = match rest {
            [name] => Some(Element::named(name.as_bytes())?),
            _ => None,
        };
        let control = match (kind, element) {
            ("add", Some(element)) => Control::Add { node, element },
            ("remove", Some(element)) => Control::Remove { node, element },
            ("cut", None) => Control::CutOff(node),
            ("reconnect", None) => Control::Reconnect(node),
            ("crash", None) => Control::Crash(node),
            ("restart", None) => Control::Restart(node),
            // The chart and the sentences are made for these two loads.
            ("load", None) if [LOW_LOAD, HIGH_LOAD].contains(&number) => Control::SetLoad(number),
            _ => return None,
        };
        let at = Micros(at.parse().ok()?);
        Some(Self { at, control })
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (kind, number, element) = match self.control {
            Control::Add { node, element } => ("add", node.0, Some(element)),
            Control::Remove { node, element } => ("remove", node.0, Some(element)),
            Control::CutOff(node) => ("cut", node.0, None),
            Control::Reconnect(node) => ("reconnect", node.0, None),
            Control::Crash(node) => ("crash", node.0, None),
            Control::Restart(node) => ("restart", node.0, None),
            Control::SetLoad(rate) => ("load", rate.into(), None),
        };
        write!(f, "{}.{kind}.{number}", self.at.0)?;
        element.map_or(Ok(()), |element| write!(f, ".{}", element.name()))
    }
}
