//! The line under the stage while nothing is selected: the key of the ring, or the state of the other pictures.

use leptos::prelude::*;
use quorate_sim::{LinkView, Snapshot};

use super::hover::link_words;
use crate::canvas::{Glyph, GlyphKind};
use crate::state::LabState;
use crate::subject::Subject;

/// Only the first two lines are shown.
const GLYPHS: [GlyphKind; 16] = [
    GlyphKind::Leader,
    GlyphKind::Follower,
    GlyphKind::Candidate,
    GlyphKind::Timer,
    GlyphKind::Vote,
    GlyphKind::Heartbeat,
    GlyphKind::Append,
    GlyphKind::Reply,
    GlyphKind::Lost,
    GlyphKind::PreCandidate,
    GlyphKind::PreVote,
    GlyphKind::Proposal,
    GlyphKind::Crashed,
    GlyphKind::Worker,
    GlyphKind::CutLink,
    GlyphKind::LossyLink,
];

/// The most faulty links that are named.
const MOST_LINKS: usize = 2;

/// The line.
#[component]
pub(super) fn Key() -> impl IntoView {
    let state = expect_context::<LabState>();
    move || match state.subject.get() {
        Subject::Elections => glyphs(state),
        subject => summary(state, subject),
    }
}

fn glyphs(state: LabState) -> AnyView {
    let newest = state.view(|picture| {
        let rafts = picture.nodes.iter().filter_map(|node| node.raft.as_ref());
        rafts.map(|raft| raft.term).max().unwrap_or(0)
    });
    let entry = move |kind: GlyphKind| {
        let term = if kind == GlyphKind::Worker {
            0.into()
        } else {
            Signal::from(newest)
        };
        view! { <span><Glyph kind term />{kind.name()}</span> }
    };
    view! {
        <div class="key" role="note" aria-label="Stage legend">
            <span>"Select a node or a link."</span>
            {GLYPHS.map(entry).collect_view()}
        </div>
    }
    .into_any()
}

fn summary(state: LabState, subject: Subject) -> AnyView {
    let agreement = Memo::new(move |_| {
        let notes = &state.notes.read().stage;
        (notes.agreement.clone(), notes.is_converged, notes.is_slowed)
    });
    let badges = move || {
        let (text, is_converged, is_slowed) = agreement.get();
        view! {
            <b class=if is_converged { "badge ok" } else { "badge warn" }>{text}</b>
            <b class="badge accent" hidden=!is_slowed>"Slow motion"</b>
        }
    };
    let links = state.view(link_faults);
    view! {
        <p class="summary" role="note" aria-label="Summary of the stage">
            {subject.shows_sets().then_some(badges)}
            <span>{move || links.get().unwrap_or_else(|| "Select a node to crash or isolate it.".into())}</span>
        </p>
    }
    .into_any()
}

/// The faults of single links, which these pictures do not draw. A partition shows on the nodes.
fn link_faults(snapshot: &Snapshot) -> Option<String> {
    let is_partitioned = snapshot.sides.len() > 1;
    let faulty = snapshot
        .links
        .iter()
        .filter(|link| !(is_partitioned && link.state.is_cut()));
    let describe = |link: &LinkView| {
        format!(
            "{}–{}: {}.",
            link.a,
            link.b,
            link_words(snapshot, (link.a, link.b))
        )
    };
    let mut named: Vec<_> = faulty.clone().take(MOST_LINKS).map(describe).collect();
    let more = faulty.count() - named.len();
    named.extend((more > 0).then(|| format!("{more} more links are faulty.")));
    (!named.is_empty()).then(|| named.join(" "))
}
