//! Numbers as text, and the sentence that states the result.

use std::cmp::Ordering::{Equal, Greater, Less};

use quorate::Micros;
use quorate_engine::format::thousands;
use quorate_sim::replay::comparison::ScoreRow;

/// Compares a candidate with a baseline. The wording does not depend on which policies they are.
pub fn verdict((name, ours): (&str, &ScoreRow), (baseline, theirs): (&str, &ScoreRow)) -> String {
    let cost = ours.billed_node_seconds.cmp(&theirs.billed_node_seconds);
    let overload = ours.under_provisioned.cmp(&theirs.under_provisioned);
    let percent = match cost_change(ours.billed_node_seconds, theirs).abs() {
        percent if percent < 1.0 => "less than 1%".to_owned(),
        percent => decimal(percent, 0) + "%",
    };
    let cost_text = match cost {
        Less => format!("is {percent} cheaper than"),
        Equal => "costs the same as".into(),
        Greater => format!("is {percent} more expensive than"),
    };
    let difference = ours
        .under_provisioned
        .0
        .abs_diff(theirs.under_provisioned.0);
    let amount = minutes(Micros(difference));
    let unit = if amount == "1" { "minute" } else { "minutes" };
    let overload_text = match overload {
        Less => format!("{amount} fewer {unit} of overload"),
        Equal if ours.under_provisioned == Micros::ZERO => "no overload under either".into(),
        Equal => "the same amount of overload".into(),
        Greater => format!("{amount} more {unit} of overload"),
    };
    let is_trade_off = cost != Equal && cost == overload.reverse();
    let conjunction = if is_trade_off { "but has" } else { "with" };
    format!("{name} {cost_text} {baseline}, {conjunction} {overload_text}.")
}

/// The cost above the baseline's, in percent.
pub fn cost_change(billed_node_seconds: u64, baseline: &ScoreRow) -> f64 {
    (billed_node_seconds as f64 / baseline.billed_node_seconds.max(1) as f64 - 1.0) * 100.0
}

/// A number that is not negative, such as `1,234.50`.
pub fn decimal(value: f64, places: usize) -> String {
    let unit = 10_u64.pow(places as u32);
    let scaled = (value * unit as f64).round() as u64;
    match places {
        0 => thousands(scaled),
        _ => format!("{}.{:0places$}", thousands(scaled / unit), scaled % unit),
    }
}

pub fn minutes(time: Micros) -> String {
    decimal(
        time.0 as f64 / 60e6,
        if time.0.is_multiple_of(60_000_000) {
            0
        } else {
            2
        },
    )
}

pub fn hours(node_seconds: u64) -> String {
    decimal(node_seconds as f64 / 3_600.0, 1)
}

pub fn cost(node_seconds: u64, price: f64) -> String {
    format!("${}", decimal(node_seconds as f64 / 3_600.0 * price, 2))
}

/// A rate with at least three significant digits.
pub fn rate(value: f64) -> String {
    let places = if value > 0.0 {
        (2.0 - value.log10().floor()).clamp(0.0, 6.0)
    } else {
        0.0
    };
    decimal(value, places as usize)
}
