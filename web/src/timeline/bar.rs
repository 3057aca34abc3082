//! The bar beside the space-time diagram: what is in view, zoom, and the legend.

use leptos::prelude::*;

use super::scale::Scale;
use super::{View, emphasis, track};
use crate::canvas::{Glyph, GlyphKind};
use crate::format;
use crate::icon::{Icon, IconName};
use crate::subject::Subject;

/// The bar.
#[component]
pub(super) fn Bar(view: View) -> impl IntoView {
    let words = Memo::new(move |_| {
        view.state.reading.track();
        range_words(view)
    });
    view! {
        <div class="timeline-bar">
            <span class="sub nowrap">{words}</span>
            <div class="group" role="group" aria-label="Zoom">
                <button
                    class="btn icon small"
                    type="button"
                    aria-label="Zoom out"
                    title="Zoom out"
                    on:click=move |_| view.zoom_at_present(2.0)
                >
                    <Icon name=IconName::Minus />
                </button>
                <button
                    class="btn icon small"
                    type="button"
                    aria-label="Zoom in"
                    title="Zoom in"
                    on:click=move |_| view.zoom_at_present(0.5)
                >
                    <Icon name=IconName::Plus />
                </button>
                <button
                    class="btn icon small"
                    type="button"
                    aria-label="Whole run"
                    title="Whole run"
                    on:click=move |_| view.show_whole()
                >
                    <Icon name=IconName::Fit />
                </button>
            </div>
            <div class="legend" role="note" aria-label="Timeline legend">
                {move || legend(view.subject.get())}
            </div>
        </div>
    }
}

/// The marks of a subject with their names, those of the subject itself first.
fn legend(subject: Subject) -> impl IntoView {
    let mut kinds: Vec<_> = emphasis::marks(subject)
        .iter()
        .copied()
        .map(track::glyph)
        .collect();
    if subject == Subject::Scaling {
        kinds.insert(3, GlyphKind::NotCarriedOut);
    }
    kinds.rotate_left(1);
    let entry = |kind: GlyphKind| view! { <span><Glyph kind term=0 />{kind.name()}</span> };
    kinds.into_iter().map(entry).collect_view()
}

/// The range of the window and the length of the run: `0:11.49 – 0:12.43 of 0:13`.
fn range_words(view: View) -> String {
    let (from, to) = untrack(|| view.range());
    view.window.track();
    let until = view.until.get();
    let to = to.min(until);
    let scale = Scale {
        from,
        to: to.max(from),
        left: 0.0,
        right: 640.0,
    };
    // As many digits as a tick every few pixels would need.
    let (step, _) = scale.ticks(8.0);
    let start = format::tick(from, step, until);
    let end = format::tick(to, step, until);
    let whole = format::tick(until, quorate::Micros::from_secs(1), until);
    format!("{start} – {end} of {whole}")
}
