//! Numbers and measures as text.

use quorate_base::Micros;
use quorate_engine::format::thousands;

/// The change from `old` to `new`, such as `−12.5%`.
pub fn change(new: f64, old: f64) -> String {
    if old == 0.0 {
        return "–".into();
    }
    let percent = (new / old - 1.0) * 100.0;
    let sign = if percent < 0.0 { '−' } else { '+' };
    format!("{sign}{}%", decimal(percent.abs(), 1))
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

/// Such as `9 min 15 s`. A zoomed chart can have only seconds of overload.
pub fn duration(time: Micros) -> String {
    match (thousands(time.as_secs() / 60), time.as_secs() % 60) {
        (minutes, 0) => format!("{minutes} min"),
        (minutes, seconds) => format!("{minutes} min {seconds} s"),
    }
}

/// Rounds as the advisor's sentences do, which send a tie to the even digit. The page shows both side by side.
pub fn minutes(minutes: f64) -> String {
    let rounded: f64 = format!("{minutes:.1}").parse().unwrap_or(minutes);
    decimal(rounded, usize::from(rounded.fract() != 0.0))
}

pub fn hours(node_seconds: u64) -> f64 {
    node_seconds as f64 / 3_600.0
}

pub fn cost(node_hours: f64, price: f64) -> String {
    format!("${}", decimal(node_hours * price, 2))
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
