//! Renders a comparison as a single HTML or SVG file.
//!
//! A report needs no scripts, servers or external fonts. It shows the three main measures of every policy next to the
//! oracle's, then each policy against the load on a shared scale, with a table behind every chart. It ends with the
//! command that reproduces it. It follows the reader's light or dark theme, and never conveys meaning by colour alone.
//!
//! Equal data give equal bytes. All external text (names, reasons, settings) is escaped in one place, `text`.

mod axis;
mod calendar;
#[doc(hidden)]
pub mod figures;
mod findings;
mod key;
mod line;
mod page;
mod palette;
mod panel;
mod picture;
mod scatter;
mod sections;
mod table;
mod text;

use quorate_base::Micros;

use super::comparison::Comparison;
use super::number;
use super::study::Findings;
use super::sweep::Sweep;

/// The contents of an HTML or SVG report on a policy comparison.
#[derive(Clone, Copy, Debug)]
pub struct Report<'a> {
    /// The comparison to report.
    pub comparison: &'a Comparison,
    /// A parameter sweep to include, if any.
    pub sweep: Option<&'a Sweep>,
    /// The command line that reproduces this report; may be empty.
    pub command: &'a str,
}

impl Report<'_> {
    /// Renders the report as one HTML file. With `findings`, it begins with the headline, assumptions, warnings and
    /// advice of that study.
    pub fn to_html(&self, findings: Option<&Findings>) -> String {
        page::html(self, findings, None)
    }

    /// Renders the report like [`Report::to_html`], and adds the costs at `price` dollars for a replica-hour.
    pub fn to_html_with_costs(&self, findings: Option<&Findings>, price: f64) -> String {
        page::html(self, findings, Some(price))
    }

    /// Renders the charts and the scores as one SVG file, 1,200 units wide.
    pub fn to_svg(&self) -> String {
        picture::svg(self)
    }
}

/// Returns the tick marks of a value axis: round numbers from zero to at least `largest`, in at most `steps` steps.
pub fn value_marks(largest: u64, steps: u64) -> Vec<u64> {
    axis::Axis::from_zero(largest, steps).marks().collect()
}

/// Returns at most `most` tick marks for a time axis that begins at `start`, such as `1998-04-30T21:30:00`. Each mark
/// is a position on an axis of the given `length`, with its label.
pub fn time_marks(start: &str, duration: Micros, most: u64, length: u64) -> Vec<(u64, String)> {
    let marks = calendar::Calendar::beginning(start).marks(duration, most);
    marks
        .into_iter()
        .map(|mark| (mark.place.of(length), mark.label))
        .collect()
}

/// Formats a duration as a report prints it, such as `45 s`, `1 h 30 min` or `88 d 6 h`.
pub fn duration_text(duration: Micros) -> String {
    number::Span(duration).to_string()
}
