//! Observes the width of an element in rem, so that a drawing inside it can scale with the page's font size.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};

use crate::shared::canvas::root_font_size;

/// Returns a signal with the inner width of an element in rem. It is zero until the element is in the document, and is
/// updated until the caller's reactive owner is disposed of.
pub fn observed(element: impl Fn() -> Option<Element> + 'static) -> RwSignal<f64> {
    let width = RwSignal::new(0.0);
    let observer = StoredValue::new_local(None::<ResizeObserver>);
    Effect::new(move |_| {
        let Some(element) = element() else { return };
        let target = element.clone();
        let measure = Closure::<dyn Fn()>::new(move || {
            let rem = f64::from(target.client_width()) / root_font_size();
            if (width.get_untracked() - rem).abs() > f64::EPSILON {
                width.set(rem);
            }
        });
        // Every browser that runs WebAssembly has `ResizeObserver`.
        let Ok(created) = ResizeObserver::new(measure.as_ref().unchecked_ref()) else {
            return;
        };
        created.observe(&element);
        measure.forget();
        observer.set_value(Some(created));
    });
    on_cleanup(move || {
        observer.try_with_value(|observer| observer.as_ref().map(ResizeObserver::disconnect));
    });
    width
}
