//! The load of the whole run as one small curve, on which a click goes to its moment.

use std::fmt::Write as _;

use leptos::html::Div;
use leptos::prelude::*;
use quorate::Micros;

use crate::format;
use crate::state::LabState;

/// The curve is drawn in thousandths of its length and of its highest point.
const FULL: u64 = 1_000;

/// The curve, and where the run stands on it.
#[component]
pub(super) fn Overview() -> impl IntoView {
    let state = expect_context::<LabState>();
    let frame = NodeRef::<Div>::new();
    let area = state.of_run(|run| area(&run.curve));
    let end = state.of_run(|run| run.end);
    let now = state.view(|picture| picture.now);
    let place = move || now.get().0.saturating_mul(FULL) / end.get().0.max(1);
    let peak = state.of_run(|run| {
        let peak = run.curve.iter().max().copied().unwrap_or(0);
        format::exact_rate(peak)
    });
    let go = move |event: web_sys::MouseEvent| {
        let Some(frame) = frame.get_untracked() else {
            return;
        };
        let bounds = frame.get_bounding_client_rect();
        let share = (f64::from(event.client_x()) - bounds.left()) / bounds.width().max(1.0);
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "clamped to 0..=1000"
        )]
        let part = (share * 1_000.0).clamp(0.0, 1_000.0) as u64;
        state.seek(Micros(end.get_untracked().0 / FULL * part));
    };
    view! {
        <div class="overview">
            <b>"Load" <small>"requests/s"</small></b>
            <div node_ref=frame on:click=go title="Click to go to that time">
                <svg viewBox="0 0 1000 1000" preserveAspectRatio="none" aria-hidden="true">
                    <path class="c-area" d=area />
                    <line class="c-now" x1=place x2=place y1="0" y2="1000" />
                </svg>
            </div>
            <span><span class="mono" title="Peak load">{peak}</span><small>"peak"</small></span>
        </div>
    }
}

/// The area under the curve.
fn area(curve: &[u64]) -> String {
    let highest = curve.iter().max().copied().unwrap_or(0).max(1);
    let steps = (curve.len() as u64).saturating_sub(1).max(1);
    let mut path = format!("M0 {FULL}");
    for (place, rate) in (0..).zip(curve) {
        let height = u128::from(*rate) * u128::from(FULL) * 9 / 10 / u128::from(highest);
        let y = u128::from(FULL) - height;
        // Writing to a string cannot fail.
        let _ = write!(path, "L{} {y}", place * FULL / steps);
    }
    path + "L1000 1000Z"
}

#[cfg(test)]
mod tests {
    use super::area;

    #[test]
    fn the_highest_point_leaves_a_tenth_free() {
        assert_eq!(
            area(&[0, 50, 100]),
            "M0 1000L0 1000L500 550L1000 100L1000 1000Z"
        );
        assert_eq!(area(&[]), "M0 1000L1000 1000Z");
    }
}
