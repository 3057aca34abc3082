//! The page's state. Effects turn its changes into requests, and the worker's replies update it.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_web::shared::{download, url};
use wasm_bindgen::prelude::*;
use web_sys::{File, MessageEvent, Worker};

use super::tuning::{self, Phase};
use crate::link;
use crate::protocol::{
    self, Chart, Export, Job, Moment, Overview, Point, Problem, Range, Reading, Reply, Request,
    Scores, Sizes, Tuned,
};
use crate::settings::{Entry, Settings, Source};

/// The chart shows at least this many ticks.
const MIN_TICKS: u64 = 20;

#[wasm_bindgen]
extern "C" {
    /// Started by `workbench.js`.
    #[wasm_bindgen(thread_local_v2, js_name = quorateWorker)]
    static WORKER: Worker;

    /// The files that were dropped on the laboratory.
    #[wasm_bindgen(thread_local_v2, js_name = quorateFiles)]
    static HANDED_OVER: js_sys::Array;
}

#[derive(Clone, Copy, Default)]
pub struct State {
    pub settings: RwSignal<Settings>,
    pub reading: RwSignal<Option<Reading>>,
    pub problems: RwSignal<Vec<Problem>>,
    pub progress: RwSignal<Option<(String, f64)>>,
    pub scores: RwSignal<Option<Scores>>,
    /// Why the current settings cannot be replayed.
    pub error: RwSignal<Option<String>>,
    /// Whether the scores are for earlier settings.
    pub is_busy: RwSignal<bool>,
    pub phase: RwSignal<Phase>,
    /// The latest findings. They are for earlier settings unless the phase is [`Phase::Done`].
    pub tuned: RwSignal<Tuned>,
    pub last_tuning: StoredValue<u32>,
    /// Whether to save the report once the tuning ends.
    pub wants_report: StoredValue<bool>,
    /// Whether the user wants advice although the capacity of a replica is assumed.
    pub accepts_guess: StoredValue<bool>,
    pub overview: RwSignal<Overview>,
    pub range: RwSignal<Range>,
    pub chart: RwSignal<Chart>,
    /// Whether the chart draws every policy, and not only the user's and the selected one.
    pub draws_all: RwSignal<bool>,
    pub tick: RwSignal<Option<usize>>,
    pub moment: RwSignal<Option<Moment>>,
    pub sweep: RwSignal<Sweep>,
    pub export: RwSignal<Export>,
    pub toast: RwSignal<String>,
    last_job: StoredValue<u32>,
    /// Counts dropped manifests. A file can be new to the worker although a link brought its policy.
    imports: RwSignal<u32>,
}

#[derive(Default)]
pub struct Sweep {
    pub id: u32,
    pub policy: String,
    pub is_running: bool,
    pub done: usize,
    pub total: usize,
    pub points: Vec<Point>,
}

impl State {
    pub fn start() -> Self {
        let state = Self::default();
        let listener = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(reply) = protocol::decode(&event.data()) {
                state.receive(reply);
            }
        });
        WORKER.with(|worker| worker.set_onmessage(Some(listener.into_js_value().unchecked_ref())));
        state.read_link();
        window_event_listener(leptos::ev::hashchange, move |_| state.read_link());
        HANDED_OVER.with(|files| post(files));

        let replayed = state.setting(|it| (it.inputs.clone(), it.replayed(), it.first_version()));
        Effect::new(move || {
            let (inputs, policies, first_version) = replayed.get();
            state.imports.track();
            state.phase.set(Phase::Waiting);
            if state.reading.read().is_some() {
                state.last_job.update_value(|id| *id += 1);
                state.is_busy.set(true);
                send(&Request::Compare(Box::new(Job {
                    id: state.last_job.get_value(),
                    inputs,
                    policies,
                    first_version,
                })));
            }
        });
        tuning::start_when_settled(state);
        let service = state.setting(move |it| (it.inputs.clone(), state.sizes()));
        Effect::new(move || {
            service.with(|_| state.reading.track());
            state.clear_sweep();
        });
        // Dropping the previous timer cancels it.
        Effect::new(move |_: Option<Timeout>| {
            state.settings.track();
            Timeout::new(300, move || state.write_link())
        });
        Effect::new(move |_: Option<Option<Timeout>>| {
            (!state.toast.read().is_empty())
                .then(|| Timeout::new(6_000, move || state.toast.set(String::new())))
        });
        state
    }

    /// A value that is derived from the settings.
    pub fn setting<T: PartialEq + Send + Sync + 'static>(
        self,
        get: impl Fn(&Settings) -> T + Send + Sync + 'static,
    ) -> Memo<T> {
        Memo::new(move |_| get(&self.settings.read()))
    }

    /// The text after a value of the load.
    pub fn unit(self) -> String {
        self.reading
            .read()
            .as_ref()
            .map(|it| it.unit.clone())
            .unwrap_or_default()
    }

    pub fn sizes(self) -> Sizes {
        self.scores
            .read()
            .as_ref()
            .map(|it| it.sizes)
            .unwrap_or_default()
    }

    /// The name of the measure that advice weighs against cost.
    pub fn measure(self) -> String {
        format!(
            "Minutes of overload (CPU above {}%)",
            self.sizes().overload_percent
        )
    }

    /// Whether the selected policy has a score.
    pub fn is_selected_scored(self) -> bool {
        let scores = self.scores.read();
        scores
            .as_ref()
            .is_some_and(|it| it.of(&self.settings.read().selected).is_some())
    }

    /// Adds a policy to the list, and selects it.
    pub fn adopt(self, entry: &Entry) {
        self.edit(|it| it.selected = it.add(entry.clone()));
        let name = self.settings.read_untracked().selected.clone();
        self.toast.set(format!("{name} was added to the policies."));
    }

    pub fn edit(self, change: impl FnOnce(&mut Settings)) {
        let mut settings = self.settings.write();
        change(&mut settings);
        settings.repair();
    }

    pub fn edit_policy(self, name: &str, change: impl FnOnce(&mut Entry)) {
        self.edit(|settings| {
            if let Some(entry) = settings.policies.iter_mut().find(|it| it.name == name) {
                change(entry);
            }
        });
    }

    /// The CSS classes that give a policy its colour and its dash pattern.
    pub fn style(self, name: &str) -> String {
        let settings = self.settings.read();
        let index = settings
            .policies
            .iter()
            .position(|it| it.name == name)
            .unwrap_or(0);
        let is_compared = name == settings.selected || name == settings.own;
        format!(
            "series p{} {}",
            index % 10,
            if is_compared { "compared" } else { "" }
        )
    }

    pub fn open(self, files: impl Iterator<Item = File>) {
        self.problems.write().clear();
        post(&files.collect::<js_sys::Array>());
    }

    /// Shows a range of the recording, limited to the recording's ends.
    pub fn show(self, from: f64, length: f64) {
        if let Some(Reading { step, duration, .. }) = &*self.reading.read_untracked() {
            let length = (length as u64).max(MIN_TICKS * step.0).min(duration.0);
            // The marks of the time axis are computed in whole seconds.
            let from = ((from / 1e6).round() as u64 * 1_000_000).min(duration.0 - length);
            self.range.set(Range { from, length });
        }
    }

    pub fn clear_sweep(self) {
        send(&Request::StopSweep);
        self.sweep.update(|sweep| {
            *sweep = Sweep {
                id: sweep.id + 1,
                ..Sweep::default()
            }
        });
    }

    pub fn copy(self, text: String, confirmation: &'static str) {
        leptos::task::spawn_local(async move {
            let refusal =
                "The browser blocked the clipboard. Copy the text or the address by hand.";
            self.toast.set(
                if url::copy(&text).await {
                    confirmation
                } else {
                    refusal
                }
                .into(),
            );
        });
    }

    pub fn write_link(self) {
        let settings = self.settings.read_untracked();
        if url::fragment().is_some() || *settings != Settings::default() {
            url::write(&link::write(&settings), url::Entry::Same);
        }
    }

    fn read_link(self) {
        match url::fragment().map(|it| link::read(&it)) {
            Some(Some(settings)) => self.settings.set(settings),
            Some(None) => self.problems.write().push(Problem::new(
                "This link cannot be opened.",
                "It is incomplete, or from a newer version. Ask for the whole link. Its settings were not applied.",
            )),
            None => {}
        }
        match &self.settings.read_untracked().recording {
            Source::Sample(sample) => send(&Request::OpenSample(*sample)),
            Source::File(name)
                if self
                    .reading
                    .read_untracked()
                    .as_ref()
                    .is_some_and(|it| it.name == *name) => {}
            Source::File(_) => self.set_reading(None),
        }
    }

    fn set_reading(self, reading: Option<Reading>) {
        self.reading.set(reading);
        self.scores.set(None);
        self.accepts_guess.set_value(false);
        self.overview.set(Overview::default());
        self.chart.set(Chart::default());
        self.tick.set(None);
        self.moment.set(None);
        self.show(0.0, f64::MAX);
    }

    fn import(self, entries: Vec<Entry>) {
        let count = entries.len();
        self.edit(|it| it.import(entries));
        *self.imports.write() += 1;
        if count > 1 {
            let own = self.settings.read_untracked().own.clone();
            self.toast.set(format!(
                "{count} autoscalers were added. “Your autoscaler” is now {own}."
            ));
        }
    }

    fn receive(self, reply: Reply) {
        if matches!(
            reply,
            Reply::Recording(_) | Reply::Problem(_) | Reply::Compared(..) | Reply::Save(..)
        ) {
            self.progress.set(None);
        }
        match reply {
            Reply::Progress(activity, share) => self.progress.set(Some((activity, share))),
            Reply::Recording(reading) => {
                let source = reading
                    .sample
                    .map_or_else(|| Source::File(reading.name.clone()), Source::Sample);
                self.edit(|it| it.set_recording(source, reading.is_cpu));
                self.set_reading(Some(reading));
            }
            Reply::Policies(entries) => self.import(entries),
            Reply::Problem(problem) => {
                // A question that is asked again has new answers.
                let mut problems = self.problems.write();
                problems.retain(|it| it.offers.is_empty() || it.title != problem.title);
                problems.push(problem);
            }
            Reply::Tuning(id, share) => tuning::advance(self, id, share),
            Reply::Tuned(id, tuned) => tuning::finish(self, id, tuned),
            Reply::Compared(id, result) => {
                self.is_busy.set(id != self.last_job.get_value());
                self.error
                    .set(result.map(|scores| self.scores.set(Some(*scores))).err());
            }
            Reply::Chart(chart) => self.chart.set(chart),
            Reply::Overview(overview) => self.overview.set(overview),
            Reply::Moment(moment) => self.moment.set(self.tick.get_untracked().map(|_| moment)),
            Reply::Overload(None) => {
                let name = self.settings.read_untracked().selected.clone();
                let state = if untrack(|| self.is_selected_scored()) {
                    "is never overloaded"
                } else {
                    "has no score"
                };
                self.toast.set(format!("{name} {state}."));
            }
            Reply::Overload(Some((tick, at))) => {
                self.tick.set(Some(tick));
                let range = self.range.get_untracked();
                if !(0.0..1.0).contains(&range.position(at)) {
                    self.show(at.0 as f64 - range.length as f64 / 2.0, range.length as f64);
                }
            }
            Reply::Swept { id, total, point } => self.sweep.update(|sweep| {
                if sweep.id == id && sweep.is_running {
                    sweep.points.extend(point.map(|point| *point));
                    sweep.done += 1;
                    sweep.total = total;
                    sweep.is_running = sweep.done < total;
                }
            }),
            Reply::Export(export) => self.export.set(export),
            Reply::Save(name, text) => download::text(&name, &text),
        }
    }
}

pub fn send(request: &Request) {
    post(&protocol::encode(request));
}

fn post(message: &JsValue) {
    WORKER
        .with(|worker| worker.post_message(message))
        .expect("text and files can be posted");
}
