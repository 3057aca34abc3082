//! The figures that both a report and the workbench show, so that they round alike.
#![expect(
    clippy::cast_possible_truncation,
    clippy::cast_precision_loss,
    clippy::cast_sign_loss,
    reason = "the figures are only displayed, and the casts saturate"
)]

use quorate_base::Micros;

use crate::number::Grouped;

/// Formats a number that is not negative, such as `1,234.50`.
pub fn decimal(value: f64, places: usize) -> String {
    let unit = 10_u64.pow(places as u32);
    let scaled = (value * unit as f64).round() as u64;
    match places {
        0 => Grouped(scaled).to_string(),
        _ => format!("{}.{:0places$}", Grouped(scaled / unit), scaled % unit),
    }
}

/// Formats minutes as the sentences of the advice do, which round a tie to the even digit.
pub fn minutes(minutes: f64) -> String {
    let rounded: f64 = format!("{minutes:.1}").parse().unwrap_or(minutes);
    decimal(rounded, usize::from(rounded.fract() != 0.0))
}

/// Converts replica-seconds to replica-hours.
pub fn hours(seconds: u64) -> f64 {
    seconds as f64 / 3_600.0
}

/// Formats the cost of replica-hours at a price for each.
pub fn cost(hours: f64, price: f64) -> String {
    format!("${}", decimal(hours * price, 2))
}

pub(super) fn in_minutes(time: Micros) -> String {
    minutes(time.0 as f64 / 60e6)
}

pub(super) fn in_hours(seconds: u64) -> String {
    decimal(hours(seconds), 1)
}

/// The table cell with a cost. Without a price, the table has no such column.
pub(super) fn cost_cell(hours: f64, price: Option<f64>) -> String {
    price.map_or_else(String::new, |price| {
        format!("<td>{}</td>", cost(hours, price))
    })
}
