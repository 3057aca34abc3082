//! The ballot of an election or pre-vote: each voter's answer, with the reason.

use leptos::prelude::*;

use crate::canvas::glyph::term_class;
use crate::icon::{Icon, IconName};
use crate::protocol::Request;
use crate::protocol::ballots::{Answer, BallotView, VoteRow};
use crate::state::LabState;

/// The ballot that the headline is about.
#[component]
pub fn BallotCard() -> impl IntoView {
    let state = expect_context::<LabState>();
    let ballot = use_ballot(state);
    let content = move || {
        match ballot.get() {
        Some(ballot) => sheet(state, ballot),
        None => view! {
            <h2>"Ballot"</h2>
            <p class="sub">"No node has asked for votes yet. Each answer will appear here with its reason."</p>
        }
        .into_any(),
    }
    };
    view! { <section class="ballot" aria-label="Ballot" data-part="ballot">{content}</section> }
}

/// The ballot that is shown.
pub(crate) fn use_ballot(state: LabState) -> Memo<Option<BallotView>> {
    Memo::new(move |_| {
        // At the pace of the headline, so that the two agree.
        state.reading.track();
        state.notes.read_untracked().ballot.clone()
    })
}

fn sheet(state: LabState, ballot: BallotView) -> AnyView {
    let button = |number: Option<u64>, label: String| {
        view! {
            <button
                class="btn small"
                type="button"
                aria-disabled=number.is_none().then_some("true")
                aria-current=(number == Some(ballot.number)).then_some("true")
                on:click=move |_| {
                    if let Some(number) = number {
                        state.ask(&Request::ShowBallot(number));
                    }
                }
            >
                {label}
            </button>
        }
    };
    let related = ballot.related.into_iter();
    let related: Vec<_> = related
        .map(|(number, label)| button(Some(number), label))
        .collect();
    let steps = vec![
        button(ballot.earlier, "Earlier".into()),
        button(ballot.later, "Later".into()),
    ];
    let mut above: Vec<_> = ballot.rows.into_iter().map(row).collect();
    let below = above.split_off(ballot.line_after);
    view! {
        <header>
            <h2>{ballot.title}</h2>
            <span class=format!("term {}", term_class(ballot.term))>{format!("term {}", ballot.term)}</span>
            <span class="sub">"Terms of its last entries"</span>
        </header>
        <ul>{above}</ul>
        <p class="majority" class:missed=!ballot.is_won data-part="majority">{ballot.majority}</p>
        <ul>{below}</ul>
        <p class="sub">{ballot.note}</p>
        <footer>{related}<span>{steps}</span></footer>
    }
    .into_any()
}

fn row(row: VoteRow) -> impl IntoView {
    let (class, icon) = match row.answer {
        Answer::Yes => ("yes", IconName::Check),
        Answer::No => ("no", IconName::Cross),
        Answer::Waiting => ("none", IconName::Clock),
        Answer::NoReply => ("none", IconName::Minus),
    };
    let cell = |(index, term): (u64, u64)| {
        let title = format!("Entry {index}, of term {term}");
        view! { <span class=term_class(term) title=title>{term.to_string()}</span> }
    };
    let log = if row.is_log_decisive {
        "tail decisive"
    } else {
        "tail"
    };
    view! {
        <li class=class title=row.reason.clone()>
            <b>{row.node.to_string()}</b>
            <span class="answer"><Icon name=icon />{row.answer.label()}</span>
            <span>{row.reason.clone()}</span>
            <span class=log>{row.log.into_iter().map(cell).collect_view()}</span>
        </li>
    }
}
