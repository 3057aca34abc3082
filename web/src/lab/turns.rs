//! Work that is spread over frames.
//!
//! Making, laying out and painting all that a picture of fifty nodes changes takes several frames' time, in which the
//! stage would stand still and no click would be heard. So each piece waits for its turn, and a frame has one.

use std::cell::RefCell;
use std::collections::VecDeque;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_sim::Snapshot;

use crate::lab::state::LabState;

/// Up to so many nodes, all text follows a picture at once.
const FEW: usize = 12;

/// Returns whether there was anything left to do. If not, the next one has its turn.
type Work = Box<dyn FnOnce() -> bool>;

thread_local! {
    static WAITING: RefCell<VecDeque<Work>> = RefCell::default();
    static LAST: RefCell<Option<Box<dyn FnOnce()>>> = RefCell::default();
}

/// Does `work` in a task of its own, after a frame, when all that came before it has had its turn.
pub fn take(work: impl FnOnce() -> bool + 'static) {
    let is_first = WAITING.with_borrow_mut(|waiting| {
        waiting.push_back(Box::new(work));
        waiting.len() == 1
    });
    if is_first {
        after_frame();
    }
}

/// Does `work` once nothing else waits for a turn. It replaces earlier such work that is still waiting.
pub fn take_last(work: impl FnOnce() + 'static) {
    if LAST.replace(Some(Box::new(work))).is_none() {
        take(do_last);
    }
}

fn do_last() -> bool {
    if WAITING.with_borrow(|waiting| !waiting.is_empty()) {
        take(do_last);
    } else if let Some(work) = LAST.take() {
        work();
    }
    true
}

fn after_frame() {
    request_animation_frame(|| _ = Timeout::new(0, next).forget());
}

fn next() {
    while let Some(work) = WAITING.with_borrow_mut(VecDeque::pop_front) {
        // What `work` adds to an empty queue asks for its frame itself.
        let are_more = WAITING.with_borrow(|waiting| !waiting.is_empty());
        let has_worked = work();
        if are_more && has_worked {
            after_frame();
        }
        if has_worked || !are_more {
            return;
        }
    }
}

/// Nothing until its turn, and then the view.
pub fn soon(view: impl Into<ViewFn>) -> AnyView {
    show(view.into())
}

fn show(view: ViewFn) -> AnyView {
    let is_due = RwSignal::new(false);
    take(move || is_due.try_set(true).is_none());
    when(is_due.into(), view)
}

/// Nothing until it `is_due`, and then the view.
pub fn when(is_due: Signal<bool>, view: ViewFn) -> AnyView {
    (move || is_due.get().then(|| untrack(|| view.run()))).into_any()
}

/// Whether the text of a picture is too much for one frame.
pub fn is_large(picture: &Snapshot) -> bool {
    picture.nodes.len() > FEW
}

/// As [`LabState::view`], and as it was last while it `waits`. In a large fleet it follows in its turn, and is empty
/// until the first.
pub fn view<T>(
    state: LabState,
    waits: Signal<bool>,
    derive: impl Fn(&Snapshot) -> T + Send + Sync + 'static,
) -> Memo<T>
where
    T: Clone + Default + PartialEq + Send + Sync + 'static,
{
    let (is_large, had_turn) = follow(state, waits);
    Memo::new(move |last: Option<&T>| match (is_large.get(), last) {
        (true, _) if had_turn.get() => derive(&state.reading.read_untracked()),
        (true, _) => last.cloned().unwrap_or_default(),
        (false, Some(last)) if waits.get() => last.clone(),
        (false, _) => derive(&state.reading.read()),
    })
}

/// Whether the fleet is large, and a signal that is set in a turn after each of its readings.
fn follow(state: LabState, waits: Signal<bool>) -> (Memo<bool>, RwSignal<bool>) {
    let is_large = state.view(is_large);
    let had_turn = after(Signal::derive(move || {
        state.reading.track();
        is_large.get() && !waits.get()
    }));
    (is_large, had_turn)
}

/// A signal that is set in a turn after whatever `is_wanted` reads has changed, if it still is wanted then.
fn after(is_wanted: Signal<bool>) -> RwSignal<bool> {
    let (had_turn, is_waiting) = (RwSignal::new(false), StoredValue::new(false));
    Effect::new(move |_| {
        if !is_wanted.get() || is_waiting.get_value() {
            return;
        }
        is_waiting.set_value(true);
        take(move || {
            let is_there = is_waiting.try_set_value(false).is_none();
            is_there && is_wanted.get_untracked() && had_turn.try_set(true).is_none()
        });
    });
    had_turn
}
