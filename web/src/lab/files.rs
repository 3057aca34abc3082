//! Files the user gives to the page: dropped anywhere on it, or chosen in a dialog.

use leptos::ev;
use leptos::prelude::*;
use leptos::task::spawn_local;
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{File, FileList, HtmlInputElement};

use crate::lab::keep;
use crate::lab::state::LabState;
use crate::notice::Offer;
use crate::shared::drag::carries_file;

/// The id of the hidden file input, so that any button can open its dialog.
const INPUT_ID: &str = "file-input";

#[wasm_bindgen]
extern "C" {
    /// Opens policies and traces in the workbench, and passes any other file to the file input. See `shared/handover.js`.
    #[wasm_bindgen(js_name = quorateRouteDrop)]
    fn route_drop(files: &FileList, awaits_trace: bool);
}

/// The hidden file input and the veil shown while a file hovers over the page.
#[component]
pub fn FileDoor() -> impl IntoView {
    let state = expect_context::<LabState>();
    let hovering = RwSignal::new(false);

    window_event_listener(ev::dragover, move |event| {
        if !carries_file(&event) {
            return;
        }
        // Without this the browser would leave the page and open the file.
        event.prevent_default();
        hovering.set(true);
    });
    window_event_listener(ev::dragleave, move |event| {
        // It also fires between elements; only at the edge of the page there is no next one.
        if event.related_target().is_none() {
            hovering.set(false);
        }
    });
    window_event_listener(ev::drop, move |event| {
        if !carries_file(&event) {
            return;
        }
        event.prevent_default();
        hovering.set(false);
        if let Some(files) = event.data_transfer().and_then(|transfer| transfer.files()) {
            let awaits_trace = state.notice.with(|notice| {
                notice
                    .as_ref()
                    .is_some_and(|it| matches!(it.offers[..], [Offer::ChooseFile]))
            });
            route_drop(&files, awaits_trace);
        }
    });
    let chosen = move |event: web_sys::Event| {
        let input = event_target::<HtmlInputElement>(&event);
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            take(state, file);
        }
        // Choosing the same file again must be a change again.
        input.set_value("");
    };
    view! {
        <input
            id=INPUT_ID
            type="file"
            accept=".csv,.tsv,.txt,.log,.json,.jsonl,.ndjson,text/*,application/json"
            aria-label="Load trace or scenario file"
            hidden
            on:change=chosen
        />
        <div class="veil" hidden=move || !hovering.get()>
            <p>
                <b>"Drop the file here."</b>
                " Open a scenario (JSON), or compare traffic and policies in the workbench."
            </p>
        </div>
    }
}

/// Has a file read, and kept for the next time.
fn take(state: LabState, file: File) {
    state.open_file(&file);
    spawn_local(async move {
        // A browser that keeps nothing asks for it again.
        let _ = keep::keep(file).await;
    });
}

/// Opens the file dialog.
pub fn choose() {
    let input = document().get_element_by_id(INPUT_ID);
    if let Some(input) = input.and_then(|input| input.dyn_into::<HtmlInputElement>().ok()) {
        input.click();
    }
}
