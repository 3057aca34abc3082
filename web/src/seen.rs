//! Whether an element can be seen.
//!
//! Elements with `content-visibility: auto` are laid out only near what can be seen of the page. What the others would
//! say need not be worked out either: with fifty replicas that is nearly all there is. "Near" is still three times as
//! many rows as the panel shows, so while a large fleet runs, those that are scrolled away wait, too.

use js_sys::{Array, Function, Reflect};
use leptos::prelude::*;
use quorate_sim::Snapshot;
use wasm_bindgen::prelude::{Closure, wasm_bindgen};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Element;

use crate::state::LabState;
use crate::turns;

#[wasm_bindgen]
extern "C" {
    type IntersectionObserver;

    #[wasm_bindgen(constructor)]
    fn new(callback: &Function) -> IntersectionObserver;

    #[wasm_bindgen(method)]
    fn observe(this: &IntersectionObserver, element: &Element);

    #[wasm_bindgen(method)]
    fn disconnect(this: &IntersectionObserver);
}

/// What the browser has said of an element. It is seen until the browser says otherwise, which old ones never do.
#[derive(Clone, Copy, Debug)]
pub struct Seen {
    is_laid_out: RwSignal<bool>,
    is_in_sight: RwSignal<bool>,
}

impl Seen {
    /// Of an element that sends its `contentvisibilityautostatechange` to [`Self::follow`].
    pub fn new() -> Self {
        Self {
            is_laid_out: RwSignal::new(true),
            is_in_sight: RwSignal::new(true),
        }
    }

    /// The browser has begun to lay it out, or has ceased to.
    pub fn follow(self, event: &web_sys::Event) {
        self.is_laid_out.set(!is_set(event, "skipped"));
    }

    /// Also follows whether the element is scrolled away, as long as the caller's owner lives.
    pub fn watch(self, element: impl Fn() -> Option<Element> + 'static) {
        let observer = StoredValue::new_local(None::<IntersectionObserver>);
        Effect::new(move |_| {
            let Some(element) = element() else { return };
            let changed = Closure::<dyn Fn(Array)>::new(move |changes: Array| {
                let is_in_sight = is_set(&changes.at(-1), "isIntersecting");
                self.is_in_sight.try_set(is_in_sight);
            });
            let created = IntersectionObserver::new(changed.into_js_value().unchecked_ref());
            created.observe(&element);
            observer.set_value(Some(created));
        });
        on_cleanup(move || {
            observer.try_with_value(|it| it.as_ref().map(IntersectionObserver::disconnect));
        });
    }

    /// As [`turns::view`], which waits while the element is not seen.
    pub fn view<T>(
        self,
        state: LabState,
        derive: impl Fn(&Snapshot) -> T + Send + Sync + 'static,
    ) -> Memo<T>
    where
        T: Clone + Default + PartialEq + Send + Sync + 'static,
    {
        let is_busy = move || state.running.get() && turns::is_large(&state.reading.read());
        let waits = move || !self.is_laid_out.get() || (!self.is_in_sight.get() && is_busy());
        turns::view(state, Signal::derive(waits), derive)
    }
}

impl Default for Seen {
    fn default() -> Self {
        Self::new()
    }
}

fn is_set(object: &JsValue, name: &str) -> bool {
    Reflect::get(object, &name.into()).is_ok_and(|value| value.is_truthy())
}
