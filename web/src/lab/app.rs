//! The root component of the laboratory: starts its background tasks and lays out the page.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use crate::lab::deferred::{self, Step};
use crate::lab::embed::EmbedBar;
use crate::lab::files::FileInput;
use crate::lab::help::HelpDialog;
use crate::lab::lead::Lead;
use crate::lab::live::LiveRegion;
use crate::lab::notice_bar::NoticeBar;
use crate::lab::panel::{Completed, Side};
use crate::lab::repaint;
use crate::lab::share::{Caption, IsShareFormOpen};
use crate::lab::stage::Stage;
use crate::lab::state::LabState;
use crate::lab::timeline::Timeline;
use crate::lab::tip::Tip;
use crate::lab::{animation, builder, exercise, keys};
use crate::protocol::RunSource;
use crate::shared::address;
use crate::shared::masthead::{Page, masthead};
use crate::shared::moment::{self, Moment};
use crate::shared::url;

/// The laboratory.
#[component]
pub fn App() -> impl IntoView {
    let state = expect_context::<LabState>();
    deferred::start();
    repaint::watch(state);
    animation::start(state);
    provide_context(Completed::load());
    provide_context(IsShareFormOpen(RwSignal::new(false)));
    provide_context(exercise::IsFormOpen(RwSignal::new(false)));
    let (_, moment) = requested_run();
    state.set_pending_moment(moment);
    // The fragment changes when the user presses Back or edits the URL.
    address::follow(move |fragment| {
        if !fragment.is_empty() {
            state.open_link(&fragment);
        }
    });
    Effect::new(move |_| {
        let run = state.run.read();
        if !run.name.is_empty() {
            document().set_title(&format!("{} · Quorate", run.name));
        }
    });

    keys::listen(state);

    let is_embedded = url::is_embedded();
    let header = if is_embedded {
        EmbedBar().into_any()
    } else {
        Step::Masthead.makes(move || {
            masthead(Page::Laboratory {
                subject: state.subject.read_only(),
                on_theme_switch: Callback::new(move |()| repaint::request(state)),
            })
        })
    };
    view! {
        <SkipLink />
        <div
            class="app"
            class:embed=is_embedded
            class:plain=move || !state.is_advanced.get()
            class:turn=move || state.is_turn()
            class:in-exercise=move || state.is_exercise()
            class:guided=move || state.is_guided()
            data-parts=move || state.story.get().map(|story| story.parts)
            data-focus=move || state.story.get().map(|story| story.focus)
        >
            {header}
            <div class="notices">
                {Step::Masthead.makes(|| view! { <Caption /><NoticeBar /> })}
            </div>
            <main class="page lab" id=MAIN_ID tabindex="-1">
                {Step::Lead.makes(Lead)}
                {Step::Side.makes(exercise::story_or_exercise)}
                {Step::Stage.makes(Stage)}
                {(!is_embedded).then(|| Step::Side.makes(Side))}
                {Step::Timeline.makes(|| view! { <Tip /> })}
            </main>
            {Step::Timeline.makes(Timeline)}
        </div>
        {Step::Side.makes(|| view! { <LiveRegion /><FileInput /><HelpDialog /> })}
        {Step::Side.makes(builder::dialog)}
        {Step::Side.makes(exercise::dialog)}
    }
}

/// Returns the run and the moment that the URL names.
pub fn requested_run() -> (RunSource, Moment) {
    match address::read(false).as_str() {
        "" => (RunSource::Default, Moment::default()),
        fragment => moment::resumed(fragment),
    }
}

/// The id of the main landmark.
const MAIN_ID: &str = "main";

/// A link that moves the focus past the masthead. A plain fragment link would overwrite the run in the URL.
#[component]
fn SkipLink() -> impl IntoView {
    let skip = move |event: web_sys::MouseEvent| {
        event.prevent_default();
        let main = document().query_selector("main").ok().flatten();
        if let Some(main) = main.and_then(|main| main.dyn_into::<HtmlElement>().ok()) {
            // If this fails, the focus stays where it is.
            let _ = main.focus();
        }
    };
    view! {
        <a class="skip btn primary" href="#main" on:click=skip>
            "Skip to the laboratory"
        </a>
    }
}
