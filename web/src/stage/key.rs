//! The key of the stage: a fixed list for each subject. Only its first two lines are shown.

use leptos::prelude::*;

use crate::canvas::{Glyph, GlyphKind};
use crate::state::LabState;
use crate::subject::Subject;

/// A picture and its meaning.
#[derive(Clone, Copy, Debug)]
enum Entry {
    /// A glyph under its own name.
    Shape(GlyphKind),
    /// A class of `web/styles/stage.css`, the text inside the sample, and the meaning.
    Sample(&'static str, &'static str, &'static str),
}

use Entry::{Sample, Shape};

const ELECTIONS: &[Entry] = &[
    Shape(GlyphKind::Leader),
    Shape(GlyphKind::Follower),
    Shape(GlyphKind::Candidate),
    Shape(GlyphKind::Timer),
    Shape(GlyphKind::Vote),
    Shape(GlyphKind::Heartbeat),
    Shape(GlyphKind::Append),
    Shape(GlyphKind::Reply),
    Shape(GlyphKind::Lost),
    Shape(GlyphKind::PreCandidate),
    Shape(GlyphKind::PreVote),
    Shape(GlyphKind::Proposal),
    Shape(GlyphKind::Crashed),
    Shape(GlyphKind::Worker),
    Shape(GlyphKind::CutLink),
    Shape(GlyphKind::LossyLink),
];

const MERGES: &[Entry] = &[
    Sample("group t1", "A", "same letter, same elements"),
    Sample("element", "x", "element"),
    Sample("merged", "x", "just merged"),
    Sample("removed", "x", "tombstone"),
    Sample("delta", "+x", "delta"),
    Shape(GlyphKind::SetAck),
    Shape(GlyphKind::Lost),
];

const TOMBSTONES: &[Entry] = &[
    Sample("removed", "x", "tombstone"),
    Sample("safe", "x", "safe to prune"),
    Sample("pip", "", "node has it"),
    Sample("pip open", "", "node lacks it"),
    Sample("arc behind", "", "node is behind"),
    Sample("delta", "−x", "delta"),
    Shape(GlyphKind::SetAck),
];

const SCALING: &[Entry] = &[
    Shape(GlyphKind::Leader),
    Sample("arc", "", "CPU"),
    Sample("arc progress", "", "boot or drain progress"),
    Sample("threshold", "", "scaling threshold"),
    Sample("", "queue:", "requests waiting at this node"),
    Shape(GlyphKind::Control),
];

/// The key.
#[component]
pub(super) fn Key() -> impl IntoView {
    let state = expect_context::<LabState>();
    let subject = state.subject;
    // Only Elections colours by term.
    let term = state.view(move |picture| {
        let rafts = picture.nodes.iter().filter_map(|node| node.raft.as_ref());
        let newest = rafts.map(|raft| raft.term).max();
        newest
            .filter(|_| subject.get() == Subject::Elections)
            .unwrap_or(0)
    });
    let entry = move |entry: &Entry| {
        let (picture, meaning) = match *entry {
            Shape(kind) => {
                let term = if kind == GlyphKind::Worker {
                    0.into()
                } else {
                    Signal::from(term)
                };
                (view! { <Glyph kind term /> }.into_any(), kind.name())
            }
            Sample(class, text, meaning) => {
                (view! { <i class=class>{text}</i> }.into_any(), meaning)
            }
        };
        view! { <span>{picture}{meaning}</span> }
    };
    let entries = move || {
        let entries = match subject.get() {
            Subject::Elections => ELECTIONS,
            Subject::Merges => MERGES,
            Subject::Tombstones => TOMBSTONES,
            Subject::Scaling => SCALING,
        };
        entries.iter().map(entry).collect_view()
    };
    view! {
        <div class="key" role="note" aria-label="Stage legend">
            <span>"Select a node or a link."</span>
            {entries}
        </div>
    }
}
