//! Highlights the parts of the page that a story's pause describes, and scrolls them into view.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element};

use crate::lab::state::LabState;
use crate::lab::turns;
use crate::protocol::stories::{Phase, StoryView};
use crate::shared::url;

/// The space that is left around the parts, in pixels.
const MARGIN: f64 = 14.0;

/// Returns a style sheet that outlines the first part in the story's focus, while the story is paused.
pub(super) fn highlights(story: &StoryView) -> String {
    let is_paused = matches!(story.phase, Phase::Waiting | Phase::Ended) && !story.is_seeking;
    match story.focus.split(' ').next() {
        Some(part) if is_paused => ["[data-part~='", part, "']{outline:var(--highlight)}"].concat(),
        _ => String::new(),
    }
}

/// Scrolls to the described parts at each pause. This matters in a narrow window, where the stage scrolls between the
/// headline and the story's card.
pub(super) fn keep_in_view(state: LabState) {
    // The memo leaves out the goal. It changes while the visitor acts, and the page must not scroll then.
    let pause = Memo::new(move |_| {
        let story = state.story.get()?;
        let is_paused =
            matches!(story.phase, Phase::Waiting | Phase::Ended | Phase::Turn) && !story.is_seeking;
        is_paused.then_some(StoryView {
            goal: None,
            ..story
        })
    });
    Effect::new(move |_| {
        if let Some(story) = pause.get()
            && !url::is_embedded()
        {
            // A large stage is drawn over several frames, so wait until it is complete.
            turns::take_last(move || _ = scroll_to(&story));
        }
    });
}

/// Scrolls until the focused parts are above the card, but never moves their top under the headline. Returns `None` if
/// it did not scroll.
fn scroll_to(story: &StoryView) -> Option<()> {
    let headline = visible_rects(".lead").pop()?;
    let card = visible_rects(".story").pop()?;
    // In a wide window, the card is beside the stage and covers nothing.
    if card.left() >= headline.right() {
        return None;
    }
    let parts: Vec<_> = story
        .focus
        .split(' ')
        .flat_map(|part| visible_rects(&format!("[data-part~='{part}']")))
        .collect();
    let top = parts.iter().map(|rect| rect.top()).reduce(f64::min)?;
    let bottom = parts.iter().map(|rect| rect.bottom()).reduce(f64::max)?;
    let mut distance = bottom + MARGIN - card.top();
    // After the first step, also scroll the masthead out of view, because the stage needs its space.
    if story.done > 0 {
        distance = distance.max(visible_rects(".masthead").pop()?.bottom());
    }
    window().scroll_by_with_x_and_y(0.0, distance.min(top - headline.height()));
    Some(())
}

/// Returns the bounding rectangles of the visible elements that match `selector`.
fn visible_rects(selector: &str) -> Vec<DomRect> {
    let Ok(nodes) = document().query_selector_all(selector) else {
        return Vec::new();
    };
    let elements =
        (0..nodes.length()).filter_map(|index| nodes.item(index)?.dyn_into::<Element>().ok());
    elements
        .map(|element| element.get_bounding_client_rect())
        .filter(|rect| rect.height() > 0.0)
        .collect()
}
