//! Points at the parts of the page that a pause talks about.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element};

use crate::lab::state::LabState;
use crate::lab::turns;
use crate::protocol::stories::{Phase, StoryView};
use crate::shared::url;

/// The space that is left around the parts, in pixels.
const MARGIN: f64 = 14.0;

/// A style sheet that outlines what the headline of a pause names.
pub(super) fn highlights(story: &StoryView) -> String {
    let is_paused = matches!(story.phase, Phase::Waiting | Phase::Ended) && !story.is_seeking;
    let part = story.focus.split(' ').next().filter(|_| is_paused);
    part.map_or_else(String::new, |it| {
        ["[data-part~='", it, "']{outline:var(--highlight)}"].concat()
    })
}

/// In a narrow window, the pictures scroll between the headline and the card. Each pause scrolls to its parts.
pub(super) fn keep_in_view(state: LabState) {
    // The goal changes while the visitor acts, and the page must not scroll then.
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
        if let Some(story) = pause.get().filter(|_| !url::is_embedded()) {
            // Large pictures are drawn over several turns.
            turns::take_last(move || _ = scroll_to(&story));
        }
    });
}

fn scroll_to(story: &StoryView) -> Option<()> {
    let (headline, card) = (boxes(".lead").pop()?, boxes(".story").pop()?);
    // In a wide window, the card is beside the stage and covers nothing.
    if card.left() >= headline.right() {
        return None;
    }
    let parts: Vec<_> = story
        .focus
        .split(' ')
        .flat_map(|part| boxes(&format!("[data-part~='{part}']")))
        .collect();
    let top = parts.iter().map(|it| it.top()).reduce(f64::min)?;
    let bottom = parts.iter().map(|it| it.bottom()).reduce(f64::max)?;
    let mut distance = bottom + MARGIN - card.top();
    // Once a chapter has begun, the pictures need the room of the navigation.
    if story.done > 0 {
        distance = distance.max(boxes(".masthead").pop()?.bottom());
    }
    window().scroll_by_with_x_and_y(0.0, distance.min(top - headline.height()));
    Some(())
}

/// Where the visible elements that match a selector are.
fn boxes(selector: &str) -> Vec<DomRect> {
    let Ok(all) = document().query_selector_all(selector) else {
        return Vec::new();
    };
    let elements =
        (0..all.length()).filter_map(|index| all.item(index)?.dyn_into::<Element>().ok());
    elements
        .map(|it| it.get_bounding_client_rect())
        .filter(|it| it.height() > 0.0)
        .collect()
}
