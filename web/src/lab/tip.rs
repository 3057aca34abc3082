//! Shows tooltips for elements that have the keyboard focus.
//!
//! Browsers show a `title` only on hover. This module also shows the title of an element with the attribute `data-tip`
//! while the element has the keyboard focus, until Escape is pressed.

use leptos::ev;
use leptos::prelude::*;
use web_sys::Element;

use crate::lab::state::LabState;

/// The minimum distance from the tooltip to its element and to the window's sides, in pixels.
const GAP: f64 = 8.0;
/// The maximum width of the tooltip, in pixels.
const MAX_WIDTH: f64 = 340.0;

/// The content and the position of the tooltip.
#[derive(PartialEq, Eq)]
struct Tooltip {
    text: String,
    style: String,
}

/// The page's single tooltip.
#[component]
pub fn Tip() -> impl IntoView {
    let state = expect_context::<LabState>();
    let shown = RwSignal::new(None::<Tooltip>);
    let is_wanted = RwSignal::new(false);
    let refresh = move || {
        let tip = match document().active_element() {
            Some(focused) if is_wanted.get_untracked() => tip_of(&focused),
            _ => None,
        };
        if *shown.read_untracked() != tip {
            shown.set(tip);
        }
    };
    window_event_listener(ev::focusin, move |event| {
        let has_tip = event_target::<Element>(&event).matches("[data-tip]:focus-visible");
        is_wanted.set(has_tip.unwrap_or(false));
    });
    window_event_listener(ev::focusout, move |_| is_wanted.set(false));
    window_event_listener(ev::scroll, move |_| refresh());
    window_event_listener(ev::keydown, move |event| {
        if event.key() == "Escape" {
            is_wanted.set(false);
        }
    });
    Effect::new(move |_| {
        if is_wanted.get() {
            state.reading.track();
        }
        // Wait for the next frame, when the element has the title and the position for this snapshot.
        request_animation_frame(refresh);
    });
    let text = move || Some(shown.read().as_ref()?.text.clone());
    let style = move || Some(shown.read().as_ref()?.style.clone());
    view! {
        <p class="tip" role="tooltip" style=style hidden=move || shown.read().is_none()>
            {text}
        </p>
    }
}

/// Returns the tooltip of an element, or `None` if it has no title.
fn tip_of(element: &Element) -> Option<Tooltip> {
    let text = element
        .get_attribute("title")
        .filter(|title| !title.is_empty())?;
    let bounds = element.get_bounding_client_rect();
    let page = document().document_element()?;
    let window_size = (page.client_width().into(), page.client_height().into());
    let middle = f64::midpoint(bounds.left(), bounds.right());
    let style = place(middle, (bounds.top(), bounds.bottom()), window_size);
    Some(Tooltip { text, style })
}

/// Returns the style that positions the tooltip inside the window, above or below its element, whichever has more room.
///
/// `middle`, `top` and `bottom` describe the element, and `width` and `height` the window.
fn place(middle: f64, (top, bottom): (f64, f64), (width, height): (f64, f64)) -> String {
    let max_width = MAX_WIDTH.min(width - 2.0 * GAP);
    let center = middle
        .min(width - GAP - max_width / 2.0)
        .max(GAP + max_width / 2.0);
    let (side, distance) = if top > height - bottom {
        ("bottom", height - top)
    } else {
        ("top", bottom)
    };
    format!(
        "left:{center:.0}px;{side}:{:.0}px;max-width:{max_width:.0}px",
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
