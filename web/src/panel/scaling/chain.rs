//! One decision of the autoscaler, from the samples to the answer.

use leptos::prelude::*;
use quorate::Micros;

use crate::format;
use crate::icon::{Icon, IconName};
use crate::protocol::{DecisionMark, DecisionWords, Request};
use crate::state::LabState;

/// The decision in view: the latest, until the user turns back.
#[component]
pub(super) fn DecisionChain() -> impl IntoView {
    let state = expect_context::<LabState>();
    let record = Memo::new(move |_| {
        let (notes, end) = (state.notes.read(), state.run.read().end);
        Record::new(notes.decision.clone()?, &notes.decisions, end)
    });
    let turn = move |to: fn(&Record) -> Option<Micros>| {
        move |_| {
            let record = record.read_untracked();
            if let Some(at) = record.as_ref().and_then(to) {
                let is_latest = record.as_ref().is_some_and(|record| record.latest == at);
                // Without a time the latest is shown, whichever that is.
                state.ask(&Request::SetDecision((!is_latest).then_some(at)));
            }
        }
    };
    let lacks = move |to: fn(&Record) -> Option<Micros>| {
        move || record.read().as_ref().and_then(to).is_none()
    };
    let title = move || match record.read().as_ref() {
        Some(record) => format!("Decision at {}", record.time),
        None => String::from("No decision yet"),
    };
    let waiting = move || {
        record.read().is_none().then(|| {
            view! {
                <p class="sub">
                    "The leader's autoscaler looks at the fleet from time to time. Every look is a
                    decision, and its reasons will be here."
                </p>
            }
        })
    };
    view! {
        <section class="sect">
            <header>
                <h2>{title}</h2>
                {move || record.read().as_ref().map(Record::outcome)}
                <span class="end">
                    <button
                        class="btn icon small"
                        type="button"
                        aria-label="Previous decision"
                        disabled=lacks(|record| record.before)
                        on:click=turn(|record| record.before)
                    >
                        <Icon name=IconName::Prev />
                    </button>
                    <button
                        class="btn icon small"
                        type="button"
                        aria-label="Next decision"
                        disabled=lacks(|record| record.after)
                        on:click=turn(|record| record.after)
                    >
                        <Icon name=IconName::Next />
                    </button>
                </span>
            </header>
            {waiting}
            <ol class="chain" hidden=move || record.read().is_none()>
                {move || record.read().as_ref().map(Record::steps)}
            </ol>
        </section>
        {move || record.read().as_ref().map(Record::counterfactual)}
    }
}

/// A decision, ready to print, and its neighbours.
#[derive(Clone, Debug, PartialEq)]
struct Record {
    words: DecisionWords,
    /// When it was made, as the clock writes it.
    time: String,
    before: Option<Micros>,
    after: Option<Micros>,
    latest: Micros,
}

impl Record {
    /// The decision among the others. `end` is the end of the run, which decides how times are written.
    fn new(words: DecisionWords, decisions: &[DecisionMark], end: Micros) -> Option<Self> {
        let made = words.mark.at;
        let at = decisions.iter().position(|mark| mark.at == made)?;
        Some(Self {
            time: format::moment(made, end),
            before: at.checked_sub(1).map(|before| decisions[before].at),
            after: decisions.get(at + 1).map(|mark| mark.at),
            latest: decisions.last()?.at,
            words,
        })
    }

    fn outcome(&self) -> impl IntoView + use<> {
        let DecisionMark {
            current, target, ..
        } = self.words.mark;
        let (class, words) = if current == target {
            ("badge", format!("{current} nodes, no change"))
        } else {
            ("badge accent", format!("{current} → {target} nodes"))
        };
        view! { <span class=class>{words}</span> }
    }

    fn steps(&self) -> impl IntoView + use<> {
        let step = |name: String, detail: String, value: String, class: &'static str| {
            view! {
                <li class=class>
                    <b>{name}</b>
                    <span class="why">{detail}</span>
                    <span class="to">{value}</span>
                </li>
            }
        };
        let steps = self.words.steps.clone();
        let last = steps.len().saturating_sub(1);
        let rows = steps.into_iter().enumerate().map(|(at, each)| {
            let (class, detail) = match (each.binding, at == last) {
                (true, _) => ("binding", each.detail),
                (false, true) => ("done", format!("{}, {}", each.detail, self.ordered())),
                (false, false) => ("", each.detail),
            };
            step(each.name, detail, each.value, class)
        });
        rows.collect_view()
    }

    /// By whom it was made, and what became of it.
    fn ordered(&self) -> String {
        let DecisionWords {
            by, term, index, ..
        } = &self.words;
        match index {
            Some(index) => format!("by leader {by} in term {term} as entry {index}"),
            None => format!("by leader {by} in term {term}"),
        }
    }

    fn counterfactual(&self) -> impl IntoView + use<> {
        view! {
            <div class="callout accent">
                <Icon name=IconName::Help />
                <p>
                    <b>"What would change it. "</b>
                    {self.words.what_would_change_it.clone()}
                </p>
            </div>
        }
    }
}
