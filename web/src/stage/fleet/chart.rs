//! The selected policy over time: capacity against load, its decisions, and what the fleet waited for.

use leptos::html::Div;
use leptos::prelude::*;
use quorate::Micros;
use quorate_sim::{ProcessState, Snapshot};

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
    /// The number of ready nodes from now on, as those that boot become ready.
    coming: Vec<(Micros, u64)>,
    /// In whole seconds, so that the chart changes no more often than its samples.
    now: Micros,
    /// The capacity of a node and the top of the axis, in thousandths of a request per second.
    per_node: u64,
    top: u64,
}

impl Plot {
    fn new(state: LabState, snapshot: &Snapshot) -> Option<Self> {
        let (notes, fleet) = (state.notes.read_untracked(), state.run.read().fleet);
        let (note, per_node) = (notes.stage.fleet.clone(), u64::from(fleet.capacity) * 1_000);
        // Just after a change of subject, the notes are still those of the earlier one.
        if note.scores.is_empty() {
            return None;
        }
        let boots = snapshot.nodes.iter().filter_map(|node| match node.process {
            ProcessState::Starting { until } => Some(until.min(note.span)),
            _ => None,
        });
        let mut boots: Vec<_> = boots.collect();
        boots.sort_unstable();
        let coming: Vec<_> = boots
            .into_iter()
            .zip(u64::from(snapshot.scaling.ready) + 1..)
            .collect();
        // All policies share the scale, so that their tabs can be compared.
        let sizes = note.scores.iter().flat_map(|it| &it.ready).chain(&coming);
        let capacity = sizes.map(|it| it.1 * per_node).max()?;
        let highest = note.load.iter().map(|it| it.1).fold(capacity, u64::max);
        let quarter = (highest * 9 / 32).max(1);
        Some(Self {
            top: 4 * quarter.next_multiple_of(10_u64.pow(quarter.ilog10())),
            decisions: notes.decisions.clone(),
            now: Micros::from_secs(snapshot.now.as_secs()),
            coming,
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

    fn steps(&self, samples: &[(Micros, u64)], unit: u64) -> String {
        let step = |it: &(Micros, u64)| format!("H{:.1}V{:.1}", self.x(it.0), self.y(it.1 * unit));
        samples.iter().map(step).collect::<Vec<_>>().concat()
    }

    /// The capacity that the booting nodes will add to the `ready` ones.
    fn forecast(&self, ready: u64) -> String {
        let end = self
            .coming
            .last()
            .map_or(self.x(self.now), |it| (self.x(it.0) + 5.0).min(100.0));
        let steps = self.steps(&self.coming, self.per_node);
        format!(
            "M{:.1} {:.1}{steps}H{end:.1}",
            self.x(self.now),
            self.y(ready * self.per_node)
        )
    }

    fn description(&self) -> String {
        let score = &self.note.scores[0];
        let peak = |samples: &[(Micros, u64)]| samples.iter().map(|it| it.1).max().unwrap_or(0);
        format!(
            "The load has peaked at {} requests a second, and the capacity at {}. The fleet was overloaded for {} s.",
            format::exact_rate(peak(&self.note.load)),
            format::exact_rate(peak(&score.ready) * self.per_node),
            score.overloaded_seconds,
        )
    }

    fn line(&self, samples: &[(Micros, u64)], unit: u64) -> String {
        let steps = self.steps(samples, unit);
        format!(
            "M0 {:.1}{steps}H{:.1}",
            self.y(samples.first().map_or(0, |it| it.1) * unit),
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
        // Another policy is drawn only while a story talks about it, or compares the selected one with ours.
        let story = state.story.get().filter(|_| state.is_guided());
        let is_named = |kind| {
            story.iter().any(|it| {
                it.is_about(&format!("policies.{kind}"))
                    || kind == "quorate" && it.is_about("rival")
            })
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
        names.extend(
            self.coming
                .last()
                .map(|it| name("coming", "After boot", it.1 * self.per_node)),
        );
        let tick = |quarter: u64| {
            let at = Micros(self.note.span.0 / 4 * quarter);
            let time = format::tick(at, Micros::from_secs(1), self.note.span);
            let rate = format::exact_rate(self.top / 4 * quarter);
            view! { <p class="tick" style=format!("--at:{}%", 25 * quarter)><i>{rate}</i><i>{time}</i></p> }
        };
        // The area under the capacity covers that under the load, so only the overload stays red.
        view! {
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label=self.description()>
                <path class="overload" d=format!("{load}V100H0") />
                <path class="room" d=format!("{capacity}V100H0") />
                <path class="grid" d="M0 0H100M0 25H100M0 50H100M0 75H100M0 100H100" />
                <path class="demand" d=load />
                <path class="rival" d=rival.map(|it| self.line(&it.ready, self.per_node)).unwrap_or_default() />
                <path class="capacity" d=capacity />
                <path class="capacity coming" d=self.forecast(nodes) />
            </svg>
            {(0..=4).map(tick).collect_view()}
            <p class="names">{names}<span>"requests/s"</span></p>
        }
        .into_any()
    }

    /// Buttons are at least `gap` apart. Orders get one before checks do, and later ones before earlier ones. An order
    /// without room is only a dot, and counts in the label of the nearest order that has a button.
    fn decisions(&self, state: LabState, gap: f64) -> AnyView {
        let mut ranked: Vec<_> = self.decisions.iter().rev().collect();
        ranked.sort_by_key(|it| !is_order(it));
        let mut with_room: Vec<Micros> = Vec::new();
        for mark in ranked {
            if with_room
                .iter()
                .all(|it| (self.x(*it) - self.x(mark.at)).abs() >= gap)
            {
                with_room.push(mark.at);
            }
        }
        let orders = || self.decisions.iter().filter(|it| is_order(it));
        let nearest_button = |at: Micros| {
            let buttons = orders().map(|it| it.at).filter(|it| with_room.contains(it));
            buttons.min_by_key(|it| it.0.abs_diff(at.0))
        };
        let total = |at| -> i64 {
            orders()
                .filter(|it| nearest_button(it.at) == Some(at))
                .map(|it| i64::from(it.target) - i64::from(it.current))
                .sum()
        };
        let button = |mark: &DecisionMark| {
            let at = mark.at;
            let capacity = value_at(&self.note.scores[0].ready, at) * self.per_node;
            let style = format!("left:{:.1}%;top:{:.1}%", self.x(at), self.y(capacity));
            if !with_room.contains(&at) {
                return view! { <i class="order" style=style></i> }.into_any();
            }
            let change = is_order(mark).then(|| format!("{:+}", total(at)));
            let time = format::tick(at, Micros::from_secs(1), at);
            let label = format!("{} at {time}", change.as_deref().unwrap_or("Check"));
            let class = if is_order(mark) { "order" } else { "check" };
            let is_shown = move || state.shown_decision() == Some(at);
            view! {
                <button
                    class=class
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
        let is_drawn = |it: &&DecisionMark| is_order(it) || with_room.contains(&it.at);
        self.decisions
            .iter()
            .filter(is_drawn)
            .map(button)
            .collect_view()
            .into_any()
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

/// Whether a decision has resized the fleet, or is doing so.
const fn is_order(mark: &DecisionMark) -> bool {
    mark.current != mark.target && !mark.is_dropped
}

fn value_at(samples: &[(Micros, u64)], at: Micros) -> u64 {
    samples.iter().rfind(|it| it.0 <= at).map_or(0, |it| it.1)
}

pub(super) fn chart(state: LabState) -> AnyView {
    let frame = NodeRef::<Div>::new();
    let width = width::observed(move || frame.get().map(Into::into));
    let plot = state.view(move |snapshot| Plot::new(state, snapshot));
    let gap = move || 100.0 * BUTTON_REM / width.get().max(1.0);
    view! {
        <section class="chart" aria-label="Load and capacity over time" data-part="chart">
            <div class="plot" node_ref=frame>
                {move || plot.read().as_ref().map(|it| it.lines(state))}
                {move || plot.read().as_ref().map(|it| it.decisions(state, gap()))}
            </div>
            {move || plot.read().as_ref().map(Plot::waits)}
        </section>
    }
    .into_any()
}
