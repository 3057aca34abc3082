//! The chart of the tile Scaling: load and capacity over the last seconds.

use std::fmt::Write as _;

use leptos::prelude::*;
use quorate_base::Micros;

use super::parts::text;
use super::session::Session;
use crate::format;
use crate::protocol::dashboard::{CHART_SPAN, Sample, Scaling};
use crate::shared::canvas::real;

/// The top of the scale in requests per second: a little more than the largest fleet serves.
const TOP: f64 = 840.0;
/// The time for which a sample holds.
const SAMPLE: Micros = Micros::from_secs(1);

/// The samples up to a moment. Coordinates are percentages from the top left corner.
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
        100.0 - 100.0 * f64::from(rate) / TOP
    }

    /// The path of one series. It has only the corners, so it stays the same while the series does.
    fn steps(&self, value: fn(&Sample) -> u32) -> String {
        let mut path = format!("M0 {:.1}", Self::y(self.samples.first().map_or(0, value)));
        for pair in self
            .samples
            .windows(2)
            .filter(|it| value(&it[0]) != value(&it[1]))
        {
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

/// The path of the areas in which the load exceeds the capacity.
fn overload(plot: &Plot<'_>) -> String {
    let rectangle = |it: &Sample| {
        let (left, right) = (plot.x(it.at), plot.x(it.at + SAMPLE));
        let (top, bottom) = (Plot::y(it.load), Plot::y(it.capacity));
        format!("M{left:.1} {top:.1}H{right:.1}V{bottom:.1}H{left:.1}z")
    };
    let overloaded = plot.samples.iter().filter(|it| it.load > it.capacity);
    overloaded.map(rectangle).collect()
}

pub(super) fn view(session: Session) -> AnyView {
    let path = move |draw: fn(&Plot<'_>) -> String| {
        text(move || {
            session.with(|view| {
                let samples = &view.scaling.samples;
                let stepped = samples.last().filter(|_| session.is_motion_reduced.get());
                let now = stepped.map_or(view.at, |it| it.at + SAMPLE);
                draw(&Plot { samples, now })
            })
        })
    };
    let key = move |describe: fn(&Scaling, Sample) -> String| {
        text(move || {
            session.with(|it| {
                describe(
                    &it.scaling,
                    it.scaling.samples.last().copied().unwrap_or_default(),
                )
            })
        })
    };
    let overload = path(overload);
    view! {
        <svg class="load-chart" viewBox="0 0 100 100" preserveAspectRatio="none">
            <path class="area" d=path(|it| it.steps(|it| it.load) + "V100H0z") />
            <path class="overload" d=overload />
            <path class="load" d=path(|it| it.steps(|it| it.load)) />
            <path class="capacity" d=path(|it| it.steps(|it| it.capacity)) />
        </svg>
        <div class="series">
            <span>{key(|_, latest| format!("Load {}", latest.load))}</span>
            <span class="capacity">{key(capacity)}</span>
            <span class="overload" hidden=move || overload.read().is_empty()>"Overload"</span>
        </div>
    }
    .into_any()
}

fn capacity(scaling: &Scaling, latest: Sample) -> String {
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
