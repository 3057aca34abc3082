//! A queue that spreads work over animation frames.
//!
//! With fifty nodes, updating all views for one snapshot takes several frames. Done at once, it would freeze the stage
//! and delay clicks. So each piece of work waits in the queue for its *turn*, and each frame has one turn.

use std::cell::RefCell;
use std::collections::VecDeque;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_sim::Snapshot;

use crate::lab::state::LabState;

/// With up to this many nodes, all text updates at once, without the queue.
const MAX_SMALL_FLEET: usize = 12;

/// A queued piece of work. It returns `false` if it had nothing to do, and the next piece then runs in the same turn.
type Work = Box<dyn FnOnce() -> bool>;

thread_local! {
    static QUEUE: RefCell<VecDeque<Work>> = RefCell::default();
    /// The work of [`take_last`].
    static LAST: RefCell<Option<Box<dyn FnOnce()>>> = RefCell::default();
}

/// Queues `work`. It runs in a task of its own, after an animation frame and after all work queued before it.
///
/// `work` returns whether it did anything. If not, it does not use up the turn.
pub fn take(work: impl FnOnce() -> bool + 'static) {
    let is_first = QUEUE.with_borrow_mut(|queue| {
        queue.push_back(Box::new(work));
        queue.len() == 1
    });
    if is_first {
        schedule_turn();
    }
}

/// Runs `work` once the queue is empty. It replaces the work of an earlier call that has not run yet.
pub fn take_last(work: impl FnOnce() + 'static) {
    if LAST.replace(Some(Box::new(work))).is_none() {
        take(run_last);
    }
}

/// Runs the work of [`take_last`] if the queue is empty, and otherwise goes to the back of the queue.
fn run_last() -> bool {
    if QUEUE.with_borrow(|queue| !queue.is_empty()) {
        take(run_last);
    } else if let Some(work) = LAST.take() {
        work();
    }
    true
}

fn schedule_turn() {
    request_animation_frame(|| _ = Timeout::new(0, run_turn).forget());
}

/// Runs queued work until one piece does something, and schedules another turn if more is waiting.
fn run_turn() {
    while let Some(work) = QUEUE.with_borrow_mut(VecDeque::pop_front) {
        // Check before running `work`: if it adds to an empty queue, `take` schedules the next turn itself.
        let has_more = QUEUE.with_borrow(|queue| !queue.is_empty());
        let has_worked = work();
        if !has_more {
            return;
        }
        if has_worked {
            schedule_turn();
            return;
        }
    }
}

/// Renders nothing at first, and `view` when its turn comes.
pub fn soon(view: impl Into<ViewFn>) -> AnyView {
    show(view.into())
}

/// The body of [`soon`]. It is not generic, so the binary has one copy of it.
fn show(view: ViewFn) -> AnyView {
    let is_due = RwSignal::new(false);
    // `try_set` returns `None` on success, and the value if the view has been removed.
    take(move || is_due.try_set(true).is_none());
    when(is_due.into(), view)
}

/// Renders `view` while `is_due` is true. Signals that are read while it is built are not tracked.
pub fn when(is_due: Signal<bool>, view: ViewFn) -> AnyView {
    (move || is_due.get().then(|| untrack(|| view.run()))).into_any()
}

/// Whether the snapshot has too many nodes for all its text to update in one frame.
pub fn is_large(snapshot: &Snapshot) -> bool {
    snapshot.nodes.len() > MAX_SMALL_FLEET
}

/// Like [`LabState::view`], but the memo keeps its last value while `is_suspended` is true.
///
/// In a large fleet, the memo updates only when its turn comes, and has the default value until its first turn.
pub fn view<T>(
    state: LabState,
    is_suspended: Signal<bool>,
    derive: impl Fn(&Snapshot) -> T + Send + Sync + 'static,
) -> Memo<T>
where
    T: Clone + Default + PartialEq + Send + Sync + 'static,
{
    let Pacing { is_large, had_turn } = pacing(state, is_suspended);
    Memo::new(move |last: Option<&T>| match (is_large.get(), last) {
        (true, _) if had_turn.get() => derive(&state.reading.read_untracked()),
        (true, _) => last.cloned().unwrap_or_default(),
        (false, Some(last)) if is_suspended.get() => last.clone(),
        (false, _) => derive(&state.reading.read()),
    })
}

/// The signals that decide when the memo of [`view`] updates.
struct Pacing {
    is_large: Memo<bool>,
    /// In a large fleet, this is set in a turn after each new snapshot. Setting it again notifies the memo again.
    had_turn: RwSignal<bool>,
}

fn pacing(state: LabState, is_suspended: Signal<bool>) -> Pacing {
    let is_large = state.view(is_large);
    let had_turn = signal_in_turn(Signal::derive(move || {
        state.reading.track();
        is_large.get() && !is_suspended.get()
    }));
    Pacing { is_large, had_turn }
}

/// Returns a signal that is set in a turn after each change of the signals that `is_wanted` reads, if `is_wanted` is
/// still true then. At most one such turn is queued at a time.
fn signal_in_turn(is_wanted: Signal<bool>) -> RwSignal<bool> {
    let (had_turn, is_queued) = (RwSignal::new(false), StoredValue::new(false));
    Effect::new(move |_| {
        if !is_wanted.get() || is_queued.get_value() {
            return;
        }
        is_queued.set_value(true);
        take(move || {
            // The `try_` setters return `None` on success. They fail if the owning view has been removed.
            let is_mounted = is_queued.try_set_value(false).is_none();
            is_mounted && is_wanted.get_untracked() && had_turn.try_set(true).is_none()
        });
    });
    had_turn
}
