//! The bar of an embedded page (`?embed`), and the code that embeds one.

use leptos::prelude::*;

use crate::lab::bug_badge::bug_badge;
use crate::lab::play_button::PlayButton;
use crate::lab::state::LabState;
use crate::shared::url;

/// Replaces the masthead: play or pause, the subject, and a link to the full page at this moment.
#[component]
pub fn EmbedBar() -> impl IntoView {
    let state = expect_context::<LabState>();
    let full_page = move || {
        // `fragment` tracks no signals, so track those that change the link.
        state.reading.track();
        state.run.track();
        state.subject.track();
        state.shows_race.track();
        state.selection.track();
        format!("{}#{}", url::page(), state.fragment().unwrap_or_default())
    };
    view! {
        <header class="embed-bar">
            <PlayButton />
            <b>{move || state.subject.get().title()}</b>
            <span class="sub">{state.of_run(|run| run.name.clone())}</span>
            {bug_badge(state)}
            <a href=full_page target="_blank">"Open in Quorate"</a>
        </header>
    }
}

/// Returns the HTML of an `<iframe>` that embeds the laboratory. `page` is its URL, and `fragment` names the run and
/// the moment.
pub fn code(page: &str, fragment: &str, subject: &str) -> String {
    let address = format!("{page}?embed#{fragment}");
    let source = html_escape::encode_double_quoted_attribute(&address);
    format!(
        r#"<iframe src="{source}" title="Quorate: {subject}" width="100%" height="720" style="border:0"></iframe>"#
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_address_is_escaped_for_html() {
        let code = super::code("/lab/", "v1.abc&t=2&rule=\"", "Merges");
        assert!(
            code.starts_with(r#"<iframe src="/lab/?embed#v1.abc&amp;t=2&amp;rule=&quot;" title="#)
        );
    }
}
