//! What a user takes along: the scenario as a file, the stage and the timeline as pictures.

use leptos::prelude::*;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};

use crate::download;
use crate::notice::Notice;
use crate::part::{MISSING, Part, REMEDY};
use crate::protocol::Request;
use crate::state::LabState;

/// The menu of what can be saved.
#[component]
pub fn SaveMenu() -> impl IntoView {
    let state = expect_context::<LabState>();
    let chosen = RwSignal::new(String::new());
    let choose = move |value: String| {
        match value.as_str() {
            "scenario" => state.ask(&Request::Write),
            class => {
                let class = class.to_owned();
                Part::Extras.then(Box::new(move |is_here| {
                    if is_here {
                        save_picture(&class);
                    } else {
                        state.notice.set(Some(Notice::error(MISSING, REMEDY)));
                    }
                }));
            }
        }
        // The first line again, so that the same can be chosen twice.
        chosen.set(value);
        chosen.set(String::new());
    };
    view! {
        <select
            class="select save"
            aria-label="Save"
            prop:value=chosen
            on:change=move |event| choose(event_target_value(&event))
        >
            <option value="">"Save…"</option>
            <option value="scenario">"Scenario (JSON)"</option>
            <option value="stage">"Stage (PNG)"</option>
            <option value="timeline">"Timeline (PNG)"</option>
        </select>
    }
}

/// Saves the part of the page that has this class, all its canvases laid over each other. Not inlined, since
/// `web/later.txt` names it.
#[inline(never)]
fn save_picture(part: &str) {
    let element = document()
        .query_selector(&format!(".{part}-canvas"))
        .ok()
        .flatten();
    let address = element.and_then(|element| picture_of(&element).ok().flatten());
    if let Some(address) = address {
        download::address(&format!("{part}.png"), &address);
    }
}

fn picture_of(element: &Element) -> Result<Option<String>, JsValue> {
    let frame = element.get_bounding_client_rect();
    let density = window().device_pixel_ratio();
    let sheet: HtmlCanvasElement = document().create_element("canvas")?.dyn_into()?;
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the size of a window"
    )]
    let pixels = |length: f64| (length * density).round() as u32;
    sheet.set_width(pixels(frame.width()));
    sheet.set_height(pixels(frame.height()));
    let Some(context) = sheet.get_context("2d")? else {
        return Ok(None);
    };
    let context: CanvasRenderingContext2d = context.dyn_into()?;
    let body: Element = document().body().ok_or(JsValue::NULL)?.into();
    if let Some(style) = window().get_computed_style(&body)? {
        context.set_fill_style_str(&style.get_property_value("background-color")?);
    }
    context.fill_rect(0.0, 0.0, frame.width() * density, frame.height() * density);
    let layers = element.query_selector_all("canvas.layer")?;
    for layer in (0..layers.length()).filter_map(|place| layers.item(place)) {
        let layer: HtmlCanvasElement = layer.dyn_into()?;
        let place = layer.get_bounding_client_rect();
        context.draw_image_with_html_canvas_element_and_dw_and_dh(
            &layer,
            (place.left() - frame.left()) * density,
            (place.top() - frame.top()) * density,
            place.width() * density,
            place.height() * density,
        )?;
    }
    sheet.to_data_url().map(Some)
}
