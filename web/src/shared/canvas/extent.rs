//! Measures a canvas in drawing units. One unit is a sixteenth of a rem.

use gloo_timers::callback::Timeout;
use leptos::html::ElementType;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};

use crate::format;

/// The size of a canvas in drawing units, and the size of a unit in pixels.
///
/// A drawing in raw pixels would stay small when the text around it grows: on large screens, on zoomed pages, and for
/// readers who chose a larger font.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Extent {
    /// Width in units.
    pub width: f64,
    /// Height in units.
    pub height: f64,
    /// Device pixels per unit.
    pub scale: f64,
    /// CSS pixels per unit.
    pub unit: f64,
}

impl Extent {
    /// Whether the canvas is large enough to draw on. A hidden canvas is not.
    pub fn is_visible(self) -> bool {
        self.width >= 40.0 && self.height >= 30.0
    }

    /// Measures `element`.
    fn of(element: &Element) -> Self {
        let unit = root_font_size() / 16.0;
        let scale = window().device_pixel_ratio() * unit;
        Self {
            width: f64::from(element.client_width()) / unit,
            height: f64::from(element.client_height()) / unit,
            scale,
            unit,
        }
    }
}

/// The font size of the page in CSS pixels.
pub fn root_font_size() -> f64 {
    let root = document().document_element();
    let style = root.and_then(|root| window().get_computed_style(&root).ok().flatten());
    style
        .and_then(|style| style.get_property_value("font-size").ok())
        .and_then(|size| format::number(size.trim_end_matches("px")))
        .unwrap_or(16.0)
}

/// A `ResizeObserver` that disconnects when it is dropped.
struct ObserverGuard {
    observer: ResizeObserver,
    _callback: Closure<dyn FnMut()>,
}

impl Drop for ObserverGuard {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

/// The extent of an element, kept up to date by a `ResizeObserver` and by `epoch`, which changes
/// with the root font size.
///
/// Asking an element for its size on every frame would force a layout on every frame.
pub fn use_extent<E>(node: NodeRef<E>, epoch: RwSignal<u32>) -> ReadSignal<Extent>
where
    E: ElementType,
    E::Output: wasm_bindgen::JsCast + AsRef<Element> + Clone + 'static,
{
    let (extent, set_extent) = signal(Extent::default());
    let measure = move || {
        if let Some(element) = node.try_get_untracked().flatten() {
            let measured = Extent::of(element.as_ref());
            if measured != extent.get_untracked() {
                set_extent.set(measured);
            }
        }
    };
    let guard = StoredValue::new_local(None::<ObserverGuard>);
    Effect::new(move |_| {
        epoch.track();
        measure();
    });
    Effect::new(move |_| {
        let Some(element) = node.get() else { return };
        // Measure in a later task. Redrawing all canvases in the task that has just laid out the page would make that
        // task twice as long.
        let callback = Closure::<dyn FnMut()>::new(move || _ = Timeout::new(0, measure).forget());
        if let Ok(observer) = ResizeObserver::new(callback.as_ref().unchecked_ref()) {
            observer.observe(element.as_ref());
            guard.set_value(Some(ObserverGuard {
                observer,
                _callback: callback,
            }));
        }
    });
    extent
}
