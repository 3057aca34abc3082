//! The line below the stage while nothing is selected: the ring's legend for Elections, and a summary for other
//! subjects.

use leptos::prelude::*;
use quorate_raft::Role;
use quorate_sim::{LinkState, LinkView, Snapshot};

use super::hover::describe_link;
use super::{figure, motion};
use crate::lab::state::LabState;
use crate::shared::canvas::{Glyph, GlyphKind};
use crate::subject::Subject;

/// The maximum number of faulty links that the summary names.
const MAX_LINKS: usize = 2;

/// The legend or the summary, depending on the subject.
#[component]
pub(super) fn Legend() -> impl IntoView {
    let state = expect_context::<LabState>();
    move || match state.subject.get() {
        Subject::Elections => glyphs(state),
        subject => summary(state, subject),
    }
}

/// The legend: each glyph that is on the ring, with its name.
fn glyphs(state: LabState) -> AnyView {
    let newest_term = state.view(|snapshot| {
        let rafts = snapshot.nodes.iter().filter_map(|node| node.raft.as_ref());
        rafts.map(|raft| raft.term).max().unwrap_or(0)
    });
    // During an election, the followers still have the colour of the old term.
    let follower_term = state.view(|snapshot| {
        let rafts = snapshot.nodes.iter().filter_map(|node| node.raft.as_ref());
        let followers = rafts.filter(|raft| raft.role == Role::Follower);
        followers.map(|raft| raft.term).max().unwrap_or(0)
    });
    let kinds = state.view(visible_glyphs);
    let entry = move |kind: GlyphKind| {
        let term = match kind {
            GlyphKind::Worker => 0.into(),
            GlyphKind::Follower => Signal::from(follower_term),
            _ => Signal::from(newest_term),
        };
        view! { <span><Glyph kind term />{kind.name()}{(kind == GlyphKind::Worker).then_some(" (no vote)")}</span> }
    };
    view! {
        <div class="key" role="note" aria-label="Stage legend">
            <For each=move || kinds.get() key=|kind| kind.name() children=entry />
        </div>
    }
    .into_any()
}

/// The distinct glyphs on the ring. Messages come last, because they appear and disappear most often.
fn visible_glyphs(snapshot: &Snapshot) -> Vec<GlyphKind> {
    let nodes = snapshot.nodes.iter().map(figure::kind);
    // A partition is drawn as a border, and the links that it cuts are not drawn.
    let is_drawn = |link: &&LinkView| snapshot.sides.is_empty() || !link.state.is_cut();
    let links = snapshot
        .links
        .iter()
        .filter(is_drawn)
        .map(|link| match link.state {
            LinkState::Cut | LinkState::CutForth | LinkState::CutBack => GlyphKind::CutLink,
            LinkState::Lossy(_) => GlyphKind::LossyLink,
            LinkState::Changed => GlyphKind::ChangedLink,
        });
    // Always list heartbeats and replies while there is a leader. Otherwise their entries would flicker.
    let heartbeats = snapshot
        .leader
        .iter()
        .flat_map(|_| [GlyphKind::Heartbeat, GlyphKind::Reply]);
    let messages = snapshot.flights.iter().map(|flight| {
        if flight.lost {
            GlyphKind::Lost
        } else {
            motion::glyph(flight.kind)
        }
    });
    let mut kinds = Vec::new();
    for kind in nodes
        .chain([GlyphKind::Timer])
        .chain(links)
        .chain(heartbeats)
        .chain(messages)
    {
        if !kinds.contains(&kind) {
            kinds.push(kind);
        }
    }
    kinds
}

/// The summary: whether the replicas agree, followed by the faulty links or a hint.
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
    let has_tombstones = Memo::new(move |_| state.notes.read().stage.has_tombstones());
    let hint = move || {
        if subject.shows_sets() && has_tombstones.get() {
            "Amber tombstone: some node has not confirmed it. Green: all have."
        } else if state.offers("crash") && state.offers("isolate") {
            "Select a node to crash or isolate it."
        } else {
            "Select a node to see its details."
        }
    };
    view! {
        <p class="summary" role="note" aria-label="Summary of the stage">
            {subject.shows_sets().then_some(badges)}
            <span>{move || links.get().unwrap_or_else(|| hint().into())}</span>
        </p>
    }
    .into_any()
}

/// Describes the faults of individual links, which only the ring draws. Returns `None` if there are none.
///
/// The links that a partition cuts are omitted, because the nodes show the partition.
fn link_faults(snapshot: &Snapshot) -> Option<String> {
    // `sides` lists only voters. An isolated worker is therefore recognized by the number of cut links.
    let cut_links = snapshot.links.iter().filter(|link| link.state.is_cut());
    let is_partitioned =
        snapshot.sides.len() > 1 || cut_links.count() >= snapshot.nodes.len().max(10) - 1;
    let faulty = snapshot
        .links
        .iter()
        .filter(|link| !(is_partitioned && link.state.is_cut()));
    let describe = |link: &LinkView| {
        format!(
            "{}–{}: {}.",
            link.a,
            link.b,
            describe_link(snapshot, (link.a, link.b))
        )
    };
    let mut named: Vec<_> = faulty.clone().take(MAX_LINKS).map(describe).collect();
    let more = faulty.count() - named.len();
    named.extend(
        (more > 0)
            .then(|| crate::format::count(more, "more link is faulty.", "more links are faulty.")),
    );
    (!named.is_empty()).then(|| named.join(" "))
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::super::figure::tests::fresh;
    use super::*;

    /// A snapshot in which the links from n1 to the next nodes have these states.
    fn with_links(states: &[LinkState]) -> Snapshot {
        let link = |(state, peer): (&LinkState, u64)| LinkView {
            a: NodeId(1),
            b: NodeId(peer),
            state: *state,
        };
        Snapshot {
            links: states.iter().zip(2..).map(link).collect(),
            ..fresh()
        }
    }

    #[test]
    fn lossy_links_are_no_partition_that_would_hide_a_cut_one() {
        let mut states = [LinkState::Lossy(300); 10];
        states[0] = LinkState::Cut;
        assert!(
            link_faults(&with_links(&states))
                .unwrap()
                .starts_with("n1–n2: cut.")
        );
    }

    #[test]
    fn a_slow_link_is_not_called_lossy() {
        let kinds = visible_glyphs(&with_links(&[LinkState::Changed]));
        assert!(kinds.contains(&GlyphKind::ChangedLink) && !kinds.contains(&GlyphKind::LossyLink));
    }
}
