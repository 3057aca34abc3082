//! What a pointer gets by resting on something, for the keyboard.
//!
//! Browsers show a `title` to the pointer only. So the title of an element with the attribute `data-tip` is shown
//! beside it while the keyboard's focus is on it, until Escape is pressed.

use leptos::ev;
use leptos::prelude::*;
use web_sys::Element;

use crate::lab::state::LabState;

/// Between the tip and its element, and between the tip and the edge of the window, in pixels.
const GAP: f64 = 8.0;
/// The widest tip, in pixels.
const WIDTH: f64 = 340.0;

/// The one tip of the page.
#[component]
pub fn Tip() -> impl IntoView {
    let state = expect_context::<LabState>();
    let shown = RwSignal::new(None::<(String, String)>);
    let is_wanted = RwSignal::new(false);
    let look = move || {
        let focused = document().active_element();
        let tip = focused
            .as_ref()
            .filter(|_| is_wanted.get_untracked())
            .and_then(tip_of);
        if *shown.read_untracked() != tip {
            shown.set(tip);
        }
    };
    window_event_listener(ev::focusin, move |event| {
        let has_tip = event_target::<Element>(&event).matches("[data-tip]:focus-visible");
        is_wanted.set(has_tip.unwrap_or(false));
    });
    window_event_listener(ev::focusout, move |_| is_wanted.set(false));
    window_event_listener(ev::scroll, move |_| look());
    window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" {
            is_wanted.set(false);
        }
    });
    Effect::new(move |_| {
        if is_wanted.get() {
            state.reading.track();
        }
        // By then the element has the words and the place of this picture.
        request_animation_frame(look);
    });
    let words = move || Some(shown.read().as_ref()?.0.clone());
    let style = move || Some(shown.read().as_ref()?.1.clone());
    view! {
        <p class="tip" role="tooltip" style=style hidden=move || shown.read().is_none()>
            {words}
        </p>
    }
}

/// The words of an element, and where they stand.
fn tip_of(element: &Element) -> Option<(String, String)> {
    let words = element.get_attribute("title");
    let words = words.filter(|words| !words.is_empty())?;
    let (bounds, page) = (
        element.get_bounding_client_rect(),
        document().document_element()?,
    );
    let window = (page.client_width().into(), page.client_height().into());
    let middle = f64::midpoint(bounds.left(), bounds.right());
    Some((
        words,
        place(middle, (bounds.top(), bounds.bottom()), window),
    ))
}

/// The style that puts a tip above or below an element, where there is more room, and inside the window.
fn place(middle: f64, (top, bottom): (f64, f64), (width, height): (f64, f64)) -> String {
    let room = WIDTH.min(width - 2.0 * GAP);
    let center = middle.min(width - GAP - room / 2.0).max(GAP + room / 2.0);
    let (side, distance) = if top > height - bottom {
        ("bottom", height - top)
    } else {
        ("top", bottom)
    };
    format!(
        "left:{center:.0}px;{side}:{:.0}px;max-width:{room:.0}px",
        distance + GAP
    )
}

#[cfg(test)]
mod tests {
    use super::place;

    #[test]
    fn a_tip_stays_in_the_window_and_off_its_element() {
        let laptop = (1_366.0, 650.0);
        assert_eq!(
            place(600.0, (100.0, 120.0), laptop),
            "left:600px;top:128px;max-width:340px"
        );
        assert_eq!(
            place(1_360.0, (600.0, 640.0), laptop),
            "left:1188px;bottom:58px;max-width:340px"
        );
        assert_eq!(
            place(5.0, (0.0, 20.0), (320.0, 640.0)),
            "left:160px;top:28px;max-width:304px"
        );
    }
}
