//! Numbers and measures as text.

pub use quorate_advisor::report::figures::{cost, decimal, hours, minutes};
use quorate_base::Micros;
use quorate_engine::shared::format::thousands;

/// The change from `old` to `new`, such as `−12.5%`.
pub fn change(new: f64, old: f64) -> String {
    if old == 0.0 {
        return "–".into();
    }
    let percent = (new / old - 1.0) * 100.0;
    let sign = if percent < 0.0 { '−' } else { '+' };
    format!("{sign}{}%", decimal(percent.abs(), 1))
}

/// Such as `9 min 15 s`. A zoomed chart can have only seconds of overload.
pub fn duration(time: Micros) -> String {
    match (thousands(time.as_secs() / 60), time.as_secs() % 60) {
        (minutes, 0) => format!("{minutes} min"),
        (minutes, seconds) => format!("{minutes} min {seconds} s"),
    }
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
