//! The chart in the Scaling tile: load and capacity over the last seconds.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_engine::dashboard::protocol::{CHART_SPAN, Sample, Scaling};

use super::parts::text;
use super::session::Session;
use crate::format;
use crate::shared::canvas::real;

/// The top of the scale in requests per second: a little more than the largest fleet serves.
const MAX_RATE: f64 = 840.0;
/// The time that one sample covers.
const SAMPLE_INTERVAL: Micros = Micros::from_secs(1);

/// The samples up to `now`, and their coordinates in percent from the top left corner.
struct Plot<'a> {
    samples: &'a [Sample],
    now: Micros,
}

impl Plot<'_> {
    fn x(&self, at: Micros) -> f64 {
        let age = self.now.since(at).min(CHART_SPAN);
        100.0 - 100.0 * real(age.0) / real(CHART_SPAN.0)
    }

    fn y(rate: u32) -> f64 {
        100.0 - 100.0 * f64::from(rate) / MAX_RATE
    }

    /// Returns the SVG path of one series as a step line. The path has only the corners, so it does not change while
    /// the series is constant.
    fn steps(&self, value: fn(&Sample) -> u32) -> String {
        let mut path = format!("M0 {:.1}", Self::y(self.samples.first().map_or(0, value)));
        let changes = self
            .samples
            .array_windows()
            .filter(|[one, next]| value(one) != value(next));
        for pair in changes {
            // Writing to a string cannot fail.
            let _ = write!(
                path,
                "H{:.1}V{:.1}",
                self.x(pair[1].at),
                Self::y(value(&pair[1]))
            );
        }
        path + "H100"
    }
}

/// Returns the SVG path of the areas in which the load exceeds the capacity.
fn overload_path(plot: &Plot<'_>) -> String {
    let rectangle = |sample: &Sample| {
        let (left, right) = (plot.x(sample.at), plot.x(sample.at + SAMPLE_INTERVAL));
        let (top, bottom) = (Plot::y(sample.load), Plot::y(sample.capacity));
        format!("M{left:.1} {top:.1}H{right:.1}V{bottom:.1}H{left:.1}z")
    };
    let overloaded = plot
        .samples
        .iter()
        .filter(|sample| sample.load > sample.capacity);
    overloaded.map(rectangle).collect()
}

/// Draws the chart and its legend.
pub(super) fn view(session: Session) -> AnyView {
    let path = move |draw: fn(&Plot<'_>) -> String| {
        text(move || {
            session.with(|view| {
                let samples = &view.scaling.samples;
                let now = match samples.last() {
                    // With reduced motion, the chart moves once per sample instead of scrolling.
                    Some(latest) if session.is_motion_reduced.get() => latest.at + SAMPLE_INTERVAL,
                    _ => view.at,
                };
                draw(&Plot { samples, now })
            })
        })
    };
    let legend = move |describe: fn(&Scaling, Sample) -> String| {
        text(move || {
            session.with(|view| {
                let latest = view.scaling.samples.last().copied().unwrap_or_default();
                describe(&view.scaling, latest)
            })
        })
    };
    let overload = path(overload_path);
    view! {
        <svg class="load-chart" viewBox="0 0 100 100" preserveAspectRatio="none">
            <path class="area" d=path(|plot| plot.steps(|sample| sample.load) + "V100H0z") />
            <path class="overload" d=overload />
            <path class="load" d=path(|plot| plot.steps(|sample| sample.load)) />
            <path class="capacity" d=path(|plot| plot.steps(|sample| sample.capacity)) />
        </svg>
        <div class="series">
            <span>{legend(|_, latest| format!("Load {}", latest.load))}</span>
            <span class="capacity">{legend(capacity_label)}</span>
            <span class="overload" hidden=move || overload.read().is_empty()>"Overload"</span>
        </div>
    }
    .into_any()
}

fn capacity_label(scaling: &Scaling, latest: Sample) -> String {
    let fleet = format::count(scaling.fleet as usize, "node", "nodes");
    if scaling.serving < scaling.fleet {
        format!(
            "Capacity {} ({} of {fleet})",
            latest.capacity, scaling.serving
        )
    } else {
        format!("Capacity {} ({fleet})", latest.capacity)
    }
}
