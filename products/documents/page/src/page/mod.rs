//! The interactive parts of the page. The rest is in `documents.html`.

mod client;
mod device;
mod field;
mod inside;
mod network;
mod own;

use js_sys::Array;
use leptos::prelude::*;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Worker;

use crate::protocol::{Device, Request, Sentence};
use client::State;

/// The class that gives each device its colour.
const COLOURS: [&str; 3] = ["t1", "t3", "t4"];

// `devices.js` defines these.
#[wasm_bindgen]
extern "C" {
    /// Returns the worker, and calls `on_start` with the link and whether motion is welcome, now and for each new link.
    /// Calls `on_seen` whenever the devices scroll into view.
    #[wasm_bindgen(js_namespace = quorate)]
    fn attach(
        on_start: &JsValue,
        on_seen: &JsValue,
        on_touch: &JsValue,
        on_files: &JsValue,
    ) -> Worker;
    #[wasm_bindgen(js_namespace = quorate)]
    fn fail(detail: &str);
    #[wasm_bindgen(js_namespace = quorate, js_name = startOver)]
    fn start_over();
}

pub(crate) fn start() {
    std::panic::set_hook(Box::new(|info| fail(&info.to_string())));
    let state = State {
        view: RwSignal::default(),
        report: RwSignal::default(),
        notice: RwSignal::default(),
    };
    mount("demo", state, demo);
    mount("inside", state, inside::view);
    mount("report", state, own::view);
    let on_start = |link, plays| client::send(Request::Start { link, plays });
    let on_files = move |files, is_added, value| client::open(state, files, is_added, value);
    let worker = attach(
        &Closure::<dyn Fn(Option<String>, bool)>::new(on_start).into_js_value(),
        &Closure::<dyn Fn()>::new(client::start_clock).into_js_value(),
        &Closure::<dyn Fn()>::new(|| client::send(Request::StopScript)).into_js_value(),
        &Closure::<dyn Fn(Array, bool, Option<String>)>::new(on_files).into_js_value(),
    );
    client::connect(state, worker);
}

fn mount(id: &str, state: State, view: fn(State) -> AnyView) {
    let parent = document().get_element_by_id(id);
    let parent = parent
        .expect("documents.html has the element")
        .unchecked_into();
    leptos::mount::mount_to(parent, move || view(state)).forget();
}

fn demo(state: State) -> AnyView {
    let is_starting = move || state.view.read().epoch == 0;
    view! {
        <div class="devices" inert=is_starting>
            {(0..3).map(|device| device::view(state, device)).collect::<Vec<_>>()}
        </div>
        {network::view(state)}
    }
    .into_any()
}

/// Returns a reactive text that changes only when its value does, so that a screen reader hears it once.
fn text(read: impl Fn() -> String + Send + Sync + 'static) -> Memo<String> {
    shared_text(Box::new(read))
}

/// One copy of the memo's code serves all texts.
fn shared_text(read: Box<dyn Fn() -> String + Send + Sync>) -> Memo<String> {
    Memo::new(move |_| read())
}

/// The key of a list item, and the function that builds it when it is new.
type Item = ([usize; 2], Box<dyn FnOnce() -> AnyView + Send>);

fn item(key: [usize; 2], build: impl FnOnce() -> AnyView + Send + 'static) -> Item {
    (key, Box::new(build))
}

/// A list whose items keep their elements. One copy of its code serves all lists.
fn keyed(items: Box<dyn Fn() -> Vec<Item> + Send>) -> AnyView {
    view! { <For each=items key=|it| it.0 children=|it| it.1() /> }.into_any()
}

fn sentence(read: impl Fn() -> Sentence + Copy + Send + Sync + 'static) -> AnyView {
    let (lead, rest) = (text(move || read().lead), text(move || read().rest));
    view! { <b>{lead}</b>" "<span>{rest}</span> }.into_any()
}

/// A button that is hidden while its label is empty.
fn button(class: &'static str, label: Memo<String>, on_click: Box<dyn Fn()>) -> AnyView {
    let is_hidden = move || label.read().is_empty();
    let click = move |_| on_click();
    view! { <button class=class type="button" hidden=is_hidden on:click=click>{label}</button> }
        .into_any()
}

fn colour(writer: Option<Device>) -> &'static str {
    writer.map_or("t0", |device| COLOURS[device])
}

/// `label` if the condition holds, and otherwise nothing.
fn label_if(condition: bool, label: &str) -> String {
    if condition { label } else { "" }.to_owned()
}
