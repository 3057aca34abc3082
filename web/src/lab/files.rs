//! Opens files that the user drops on the page or chooses in the file dialog.

use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{File, FileList, HtmlInputElement};

use crate::lab::file_cache;
use crate::lab::state::LabState;
use crate::notice::Offer;
use crate::shared::drag::carries_file;

/// The id of the hidden file input, so that any button can open its dialog.
const INPUT_ID: &str = "file-input";

#[wasm_bindgen]
extern "C" {
    /// Opens policies and traces in the workbench, and passes any other file to the file input. See
    /// `shared/handover.js`.
    #[wasm_bindgen(js_name = quorateRouteDrop)]
    fn route_drop(files: &FileList, awaits_trace: bool);
}

/// The hidden file input, and the overlay that is shown while a file is dragged over the page.
#[component]
pub fn FileInput() -> impl IntoView {
    let state = expect_context::<LabState>();
    let is_hovering = RwSignal::new(false);

    window_event_listener(ev::dragover, move |event| {
        if !carries_file(&event) {
            return;
        }
        // Without this the browser would leave the page and open the file.
        event.prevent_default();
        is_hovering.set(true);
    });
    window_event_listener(ev::dragleave, move |event| {
        // `dragleave` also fires between elements. It has no related target only when the drag leaves the page.
        if event.related_target().is_none() {
            is_hovering.set(false);
        }
    });
    window_event_listener(ev::drop, move |event| {
        if !carries_file(&event) {
            return;
        }
        event.prevent_default();
        is_hovering.set(false);
        if let Some(files) = event.data_transfer().and_then(|transfer| transfer.files()) {
            let awaits_trace = state.notice.with(|notice| {
                notice
                    .as_ref()
                    .is_some_and(|notice| matches!(notice.offers[..], [Offer::ChooseFile]))
            });
            route_drop(&files, awaits_trace);
        }
    });
    let on_change = move |event: web_sys::Event| {
        let input = event_target::<HtmlInputElement>(&event);
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            open_and_cache(state, file);
        }
        // Clear the input, so that choosing the same file again fires `change`.
        input.set_value("");
    };
    view! {
        <input
            id=INPUT_ID
            type="file"
            accept=".csv,.tsv,.txt,.log,.json,.jsonl,.ndjson,text/*,application/json"
            aria-label="Load trace or scenario file"
            hidden
            on:change=on_change
        />
        <div class="veil" hidden=move || !is_hovering.get()>
            <p>
                <b>"Drop the file here."</b>
                " Open a scenario (JSON), or compare traffic and policies in the workbench."
            </p>
        </div>
    }
}

/// Sends a file to the engine, and caches it so that a reload or a link can find it again.
fn open_and_cache(state: LabState, file: File) {
    state.open_file(&file);
    spawn_local(async move {
        // If caching fails, the page asks the user for the file when it next needs it.
        let _ = file_cache::store(file).await;
    });
}

/// Opens the file dialog.
pub fn choose() {
    let input = document().get_element_by_id(INPUT_ID);
    if let Some(input) = input.and_then(|input| input.dyn_into::<HtmlInputElement>().ok()) {
        input.click();
    }
}
