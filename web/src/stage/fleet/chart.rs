//! The selected policy over time: capacity against load, its decisions, and what the fleet waited for.

use leptos::html::Div;
use leptos::prelude::*;
use quorate::Micros;

use crate::canvas::real;
use crate::protocol::stage::{FleetNote, WAITS, policy_name};
use crate::protocol::{DecisionMark, Request};
use crate::state::LabState;
use crate::{format, width};

/// The room that the button of a decision needs, in rem.
const BUTTON_REM: f64 = 1.7;

/// What is drawn. Coordinates are percentages from the top left corner.
#[derive(Clone, Debug, PartialEq)]
struct Plot {
    note: FleetNote,
    decisions: Vec<DecisionMark>,
    /// In whole seconds, so that the chart changes no more often than its samples.
    now: Micros,
    /// The capacity of a node and the top of the axis, in thousandths of a request per second.
    per_node: u64,
    top: u64,
}

impl Plot {
    fn new(state: LabState, now: Micros) -> Option<Self> {
        let (notes, fleet) = (state.notes.read_untracked(), state.run.read().fleet);
        let (note, per_node) = (notes.stage.fleet.clone(), u64::from(fleet.capacity) * 1_000);
        // All policies share the scale, so that their tabs can be compared.
        let sizes = note.scores.iter().flat_map(|it| &it.ready);
        let capacity = sizes.map(|it| it.1 * per_node).max()?;
        let highest = note.load.iter().map(|it| it.1).fold(capacity, u64::max);
        let quarter = (highest * 9 / 32).max(1);
        Some(Self {
            top: 4 * quarter.next_multiple_of(10_u64.pow(quarter.ilog10())),
            decisions: notes.decisions.clone(),
            now: Micros::from_secs(now.as_secs()),
            note,
            per_node,
        })
    }

    fn x(&self, at: Micros) -> f64 {
        real(at.0) * 100.0 / real(self.note.span.0)
    }

    fn y(&self, rate: u64) -> f64 {
        100.0 - real(rate) * 100.0 / real(self.top)
    }

    fn line(&self, samples: &[(Micros, u64)], unit: u64) -> String {
        let step = |it: &(Micros, u64)| format!("H{:.1}V{:.1}", self.x(it.0), self.y(it.1 * unit));
        let steps = samples.iter().map(step).collect::<Vec<_>>().concat();
        format!(
            "M0 {:.1}{steps}H{:.1}",
            self.y(samples[0].1 * unit),
            self.x(self.now)
        )
    }

    fn lines(&self, state: LabState) -> AnyView {
        let ready = &self.note.scores[0].ready;
        let (load, capacity) = (
            self.line(&self.note.load, 1),
            self.line(ready, self.per_node),
        );
        let (rate, nodes) = (
            value_at(&self.note.load, self.now),
            value_at(ready, self.now),
        );
        // Another policy is drawn only while a story talks about it.
        let story = state.story.get().filter(|_| state.is_guided());
        let is_named = |kind| {
            story
                .iter()
                .any(|it| it.is_about(&format!("policies.{kind}")))
        };
        let rival = self.note.scores[1..].iter().find(|it| is_named(it.policy));
        let name = |part: &'static str, label: &str, rate: u64| {
            view! { <b data-part=part>{format!("{label} {}", format::exact_rate(rate))}</b> }
        };
        let own = rival.map_or("Capacity", |_| policy_name(self.note.policy));
        let mut names = vec![
            name("load", "Load", rate),
            name("capacity", own, nodes * self.per_node),
        ];
        names.extend(rival.map(|it| {
            let capacity = value_at(&it.ready, self.now) * self.per_node;
            name("rival", policy_name(it.policy), capacity)
        }));
        let tick = |quarter: u64| {
            let at = Micros(self.note.span.0 / 4 * quarter);
            let time = format::tick(at, Micros::from_secs(1), self.note.span);
            let rate = format::exact_rate(self.top / 4 * quarter);
            view! { <p class="tick" style=format!("--at:{}%", 25 * quarter)><i>{rate}</i><i>{time}</i></p> }
        };
        // The area under the capacity covers that under the load, so only the overload stays red.
        view! {
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                <path class="overload" d=format!("{load}V100H0") />
                <path class="room" d=format!("{capacity}V100H0") />
                <path class="grid" d="M0 0H100M0 25H100M0 50H100M0 75H100M0 100H100" />
                <path class="demand" d=load />
                <path class="rival" d=rival.map(|it| self.line(&it.ready, self.per_node)).unwrap_or_default() />
                <path class="capacity" d=capacity />
            </svg>
            {(0..=4).map(tick).collect_view()}
            <p class="names">{names}{rival.is_none().then_some("requests/s")}</p>
        }
        .into_any()
    }

    /// A decision that is less than `gap` before a later one is only a dot.
    fn decisions(&self, state: LabState, gap: f64) -> AnyView {
        let mut free = f64::INFINITY;
        let button = |mark: &DecisionMark| {
            let (at, current, target) = (mark.at, mark.current, mark.target);
            let capacity = value_at(&self.note.scores[0].ready, at) * self.per_node;
            let style = format!("left:{:.1}%;top:{:.1}%", self.x(at), self.y(capacity));
            if self.x(at) > free {
                return view! { <i class="order" style=style></i> }.into_any();
            }
            free = self.x(at) - gap;
            let change = format!("{:+}", i64::from(target) - i64::from(current));
            let label = format!("{change} at {}", format::tick(at, Micros::from_secs(1), at));
            let is_shown = move || state.shown_decision() == Some(at);
            view! {
                <button
                    class=if mark.is_dropped { "order dropped" } else { "order" }
                    type="button"
                    style=style
                    aria-label=label
                    aria-pressed=move || is_shown().to_string()
                    on:click=move |_| state.ask(&Request::SetDecision(Some(at)))
                >
                    {change}
                </button>
            }
            .into_any()
        };
        let mut buttons: Vec<_> = self.decisions.iter().rev().map(button).collect();
        buttons.reverse();
        buttons.into_any()
    }

    fn waits(&self) -> AnyView {
        let waits = &self.note.waits;
        let ends = waits.iter().skip(1).map(|it| it.0).chain([self.now]);
        let bar = |(&(from, key), to): (&(Micros, &str), Micros)| {
            let (key, label) = WAITS.into_iter().find(|it| it.0 == key && from < to)?;
            let style = format!(
                "left:{:.1}%;width:{:.1}%",
                self.x(from),
                self.x(to.since(from))
            );
            let title = format!("{label}: {} s", to.since(from).as_secs());
            Some(
                view! { <p data-wait=key data-part=key style=style title=title><span>{label}</span></p> },
            )
        };
        let entry = |(key, label): (&'static str, &'static str)| {
            let is_used = waits.iter().any(|it| it.1 == key && it.0 < self.now);
            is_used.then(|| view! { <span><i data-wait=key></i>{label}</span> })
        };
        view! {
            <div class="waits"><i>"Waits for"</i>{waits.iter().zip(ends).filter_map(bar).collect_view()}</div>
            <p class="swatches">
                <span data-part="overload"><i data-wait="overload"></i>"Overload"</span>
                {WAITS.into_iter().filter_map(entry).collect_view()}
            </p>
        }
        .into_any()
    }
}

fn value_at(samples: &[(Micros, u64)], at: Micros) -> u64 {
    samples.iter().rfind(|it| it.0 <= at).map_or(0, |it| it.1)
}

pub(super) fn chart(state: LabState) -> AnyView {
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let plot = state.view(move |snapshot| Plot::new(state, snapshot.now));
    let gap = move || 100.0 * BUTTON_REM / width.get().max(1.0);
    let decision = Memo::new(move |_| {
        let notes = state.notes.read();
        let it = notes.decision.as_ref().filter(|_| !state.keeps_secret())?;
        let time = format::tick(it.mark.at, Micros::from_secs(1), it.mark.at);
        Some(format!("{time} · {}", it.reason))
    });
    view! {
        <div class="chart">
            <div class="plot" node_ref=frame>
                {move || plot.read().as_ref().map(|it| it.lines(state))}
                {move || plot.read().as_ref().map(|it| it.decisions(state, gap()))}
            </div>
            {move || plot.read().as_ref().filter(|_| !state.keeps_secret()).map(Plot::waits)}
        </div>
        <p class="sentence" data-part="decision" hidden=move || decision.read().is_none()>{decision}</p>
    }
    .into_any()
}
