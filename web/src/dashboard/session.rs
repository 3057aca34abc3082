//! The state that the dashboard's views share, and the clock that drives the engine.

use js_sys::Array;
use leptos::prelude::*;
use quorate_base::Micros;
use quorate_engine::dashboard::protocol::{
    Address, Control, Flight, Frame, PAUSED, Progress, Request, View,
};
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, IntersectionObserver, IntersectionObserverEntry, MediaQueryList};

use super::address;
use super::cursor::Cursor;
use crate::shared::connection::Connection;

/// The most that one animation frame advances the run. After a longer gap, as when the tab was hidden, the run
/// continues where it was instead of jumping ahead.
const MAX_STEP_MS: f64 = 100.0;

/// The signals that the views read. Only the engine's frames and the methods below change them.
#[derive(Clone, Copy)]
pub(super) struct Session {
    view: RwSignal<View>,
    now: RwSignal<Micros>,
    flights: RwSignal<Vec<Flight>>,
    address: RwSignal<Address>,
    is_playing: RwSignal<bool>,
    /// Whether the visitor has pressed Play or acted on the cluster. Until then, nothing is announced to screen
    /// readers.
    is_engaged: RwSignal<bool>,
    pub(super) is_motion_reduced: ReadSignal<bool>,
    /// Whether the visitor taps instead of clicking.
    pub(super) is_touch: ReadSignal<bool>,
    pub(super) cursor: Cursor,
    clock: StoredValue<Clock, LocalStorage>,
}

/// Drives the engine. It requests an animation frame only after the engine has answered the previous one, so requests
/// never pile up.
struct Clock {
    engine: Connection,
    is_in_view: bool,
    is_frame_requested: bool,
    /// The time of the last animation frame. `None` if the clock has been stopped since then.
    last_frame_ms: Option<f64>,
}

impl Session {
    pub(super) fn new(engine: Connection) -> Self {
        let is_motion_reduced = watch_media_query("(prefers-reduced-motion: reduce)");
        Self {
            view: RwSignal::default(),
            now: RwSignal::default(),
            flights: RwSignal::default(),
            address: RwSignal::default(),
            is_playing: RwSignal::new(!is_motion_reduced.get_untracked()),
            is_engaged: RwSignal::default(),
            is_motion_reduced,
            is_touch: watch_media_query("(pointer: coarse)"),
            cursor: Cursor::new(),
            clock: StoredValue::new_local(Clock {
                engine,
                is_in_view: false,
                is_frame_requested: false,
                last_frame_ms: None,
            }),
        }
    }

    /// Reads the engine's latest view.
    pub(super) fn with<T>(self, read: impl FnOnce(&View) -> T) -> T {
        read(&self.view.read())
    }

    pub(super) fn now(self) -> Micros {
        self.now.get()
    }

    /// Returns the messages in flight, or none if the visitor prefers reduced motion.
    pub(super) fn flights(self) -> Vec<Flight> {
        if self.is_motion_reduced.get() {
            return Vec::new();
        }
        self.flights.get()
    }

    pub(super) fn address(self) -> Address {
        self.address.get()
    }

    pub(super) fn is_playing(self) -> bool {
        self.is_playing.get()
    }

    pub(super) fn is_engaged(self) -> bool {
        self.is_engaged.get()
    }

    /// Stores a frame from the engine, and requests the next animation frame.
    pub(super) fn apply_frame(self, frame: Frame) {
        if let Some(view) = frame.view {
            self.cursor.stay_within(&view.nodes);
            self.keep(&view);
            if view.progress == Progress::Restoring {
                self.send(&Request::Look);
            }
            self.view.set(view);
        }
        if let Some(address) = frame.address {
            self.address.set(address);
        }
        if *self.flights.read_untracked() != frame.flights {
            self.flights.set(frame.flights);
        }
        self.now.set(frame.now);
        self.request_frame();
    }

    /// Stores the value of a new view.
    fn keep(self, view: &View) {
        let is_playing = self.is_playing.get_untracked();
        let suffix = if is_playing { "" } else { PAUSED };
        let is_notable = !is_playing || view.sentence != self.view.read_untracked().sentence;
        let value = format!("{}{suffix}", view.value);
        address::keep(&value, view.is_taken_over, is_notable);
    }

    /// Restores what a stored value describes.
    pub(super) fn open(self, value: String) {
        let is_paused = value.ends_with(PAUSED) || self.is_motion_reduced.get_untracked();
        self.is_playing.set(!is_paused);
        self.send(&Request::Open(value));
    }

    /// Starts the tour again.
    pub(super) fn replay(self) {
        address::leave();
        self.play(&Request::Open(String::new()));
    }

    /// Acts on the cluster. `None` stands for a control that is disabled.
    pub(super) fn act(self, control: Option<Control>) {
        if let Some(control) = control {
            self.play(&Request::Act(control));
        }
    }

    pub(super) fn toggle_playing(self) {
        if self.is_playing.get_untracked() {
            self.is_playing.set(false);
            // The last view can be a tenth of a second old, and "Look closer" opens the moment of the view.
            self.send(&Request::Look);
        } else {
            self.play(&Request::Look);
        }
    }

    /// Sends `request` and starts playing.
    fn play(self, request: &Request) {
        self.is_engaged.set(true);
        self.is_playing.set(true);
        self.send(request);
    }

    /// Stops the clock while `root` is out of view. In a hidden tab, the browser withholds the animation frames.
    pub(super) fn pause_while_hidden(self, root: &Element) {
        let on_change = Closure::<dyn Fn(Array)>::new(move |entries: Array| {
            let latest: IntersectionObserverEntry = entries.at(-1).unchecked_into();
            self.clock.write_value().is_in_view = latest.is_intersecting();
            self.request_frame();
        });
        let observer = IntersectionObserver::new(on_change.into_js_value().unchecked_ref());
        observer.expect("the callback is a function").observe(root);
    }

    fn send(self, request: &Request) {
        self.clock.read_value().engine.send(request);
    }

    /// Requests an animation frame, unless the clock is stopped or one is already requested.
    fn request_frame(self) {
        let mut clock = self.clock.write_value();
        let is_live = self.view.read_untracked().progress == Progress::Live;
        if !is_live || !clock.is_in_view || !self.is_playing.get_untracked() {
            clock.last_frame_ms = None;
        } else if !std::mem::replace(&mut clock.is_frame_requested, true) {
            let on_frame = Closure::once_into_js(move |time_ms: f64| self.advance(time_ms));
            // The request fails only while the page is being torn down.
            let _ = window().request_animation_frame(on_frame.unchecked_ref());
        }
    }

    /// Asks the engine to advance by the time since the last animation frame.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the value is clamped"
    )]
    fn advance(self, time_ms: f64) {
        let mut clock = self.clock.write_value();
        clock.is_frame_requested = false;
        if self.is_playing.get_untracked() {
            let last_ms = clock.last_frame_ms.replace(time_ms).unwrap_or(time_ms);
            let step_micros = (time_ms - last_ms).clamp(0.0, MAX_STEP_MS) * 1_000.0;
            clock
                .engine
                .send(&Request::Advance(Micros(step_micros as u64)));
        }
    }
}

/// Returns a signal that tracks whether a media query matches.
fn watch_media_query(query: &str) -> ReadSignal<bool> {
    let list = window().match_media(query).ok().flatten();
    let (matches, set_matches) = signal(list.as_ref().is_some_and(MediaQueryList::matches));
    if let Some(list) = list {
        let observed = list.clone();
        let on_change = Closure::<dyn Fn()>::new(move || set_matches.set(observed.matches()));
        list.set_onchange(Some(on_change.into_js_value().unchecked_ref()));
    }
    matches
}
