//! A comparison as one file to read: HTML for people, SVG for documents.
//!
//! A chart that needs a script, a server or a font from elsewhere is gone in a year, and one that
//! shows a single winner hides what was paid for it. So a report is one file without scripts: the
//! three axes of every policy side by side with the oracle, then each policy over the load on a
//! scale that all of them share, with a table behind every chart, and at the end the command that
//! makes it again. Light or dark is what the reader's system says; no meaning is in a colour alone.
//!
//! Equal data give equal bytes. Every text that comes from outside (names, reasons, settings) is
//! escaped in one place, `text`.

mod axis;
mod calendar;
mod key;
mod line;
mod number;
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
use super::sweep::Sweep;

/// What is reported.
#[derive(Clone, Copy, Debug)]
pub struct Report<'a> {
    /// Policies side by side.
    pub comparison: &'a Comparison,
    /// A search, if there was one.
    pub sweep: Option<&'a Sweep>,
    /// The command that makes this report, as people would type it; may be empty.
    pub command: &'a str,
}

impl Report<'_> {
    /// The report as one HTML file.
    pub fn to_html(&self) -> String {
        page::html(self)
    }

    /// The charts and the scores as one SVG file, 1,200 units wide.
    pub fn to_svg(&self) -> String {
        picture::svg(self)
    }
}

/// The marks of a value axis: round numbers from zero to at least `largest`, in at most `steps` steps.
pub fn value_marks(largest: u64, steps: u64) -> Vec<u64> {
    axis::Axis::from_zero(largest, steps).marks().collect()
}

/// At most `most` marks of a time axis that begins at `start`, such as `1998-04-30T21:30:00`. Each mark is a position
/// on an axis of the given `length`, with its label.
pub fn time_marks(start: &str, duration: Micros, most: u64, length: u64) -> Vec<(u64, String)> {
    let marks = calendar::Calendar::beginning(start).marks(duration, most);
    marks
        .into_iter()
        .map(|mark| (mark.place.of(length), mark.label))
        .collect()
}

/// A duration as a report prints it: `45 s`, `1 h 30 min`, `88 d 6 h`.
pub fn duration_text(duration: Micros) -> String {
    number::Span(duration).to_string()
}
