//! Converts pointer events on the track into canvas coordinates, and selects the mark under the pointer.

use leptos::ev::PointerEvent;
use leptos::html::Div;
use leptos::prelude::*;
use quorate_sim::Mark;
use web_sys::{Element, MouseEvent};

use super::View;
use super::hover::mark_at;
use super::scale::Scale;
use crate::lab::state::Selection;
use crate::shared::canvas::{Extent, Point};

/// An element that contains a canvas and receives its pointer events.
#[derive(Clone, Copy, Debug)]
pub(super) struct Surface {
    /// The element.
    pub(super) node: NodeRef<Div>,
    /// Its size.
    pub(super) extent: ReadSignal<Extent>,
}

impl Surface {
    /// The pointer's position in canvas units, or `None` if the element has no size yet.
    pub(super) fn point(&self, event: &MouseEvent) -> Option<Point> {
        let bounds = self.node.get_untracked()?.get_bounding_client_rect();
        let unit = self.extent.get_untracked().unit;
        let x = f64::from(event.client_x()) - bounds.left();
        let y = f64::from(event.client_y()) - bounds.top();
        (unit > 0.0).then(|| Point::new(x / unit, y / unit))
    }

    /// Captures the pointer and returns its position, if the primary button was pressed.
    ///
    /// The element then receives all of the pointer's events, even when the pointer leaves it.
    pub(super) fn press(&self, event: &PointerEvent) -> Option<Point> {
        let is_primary_button = event.button() == 0;
        if !is_primary_button {
            return None;
        }
        let at = self.point(event)?;
        let element = self.node.get_untracked()?;
        let element: &Element = element.as_ref();
        // Capturing fails only if the pointer is already gone, and then there is nothing to drag.
        let _ = element.set_pointer_capture(event.pointer_id());
        Some(at)
    }
}

/// Selects the mark nearest to `x` that satisfies `is_eligible`, and seeks to its time. Returns whether there was one.
pub(super) fn select_mark(
    view: View,
    scale: &Scale,
    x: f64,
    is_eligible: impl Fn(&Mark) -> bool,
) -> bool {
    let nearest = view.state.with_history(|history| {
        mark_at(history, scale, x, is_eligible).map(|mark| (mark.event, mark.at))
    });
    let Some((event, at)) = nearest else {
        return false;
    };
    view.state.selection.set(Selection::Event(event));
    view.seek(at);
    true
}
