//! The page's state. Effects turn its changes into requests, and the worker's replies update it.
//!
//! [`State::saved`] is the value that the user has set. The rest is computed from it.

use std::cell::RefCell;
use std::collections::VecDeque;

use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use quorate_engine::shared::thread;
use quorate_web::shared::connection::Connection;
use quorate_web::shared::{address, download, url};
use wasm_bindgen::prelude::*;
use web_sys::{File, Worker};

use super::tuning::{self, Phase};
use crate::intake::Dropped;
use crate::link::{self, Saved, View};
use crate::protocol::{
    Chart, Export, Failure, Format, Job, Moment, Opening, Overview, Point, Problem, Range, Reading,
    Reply, Request, Scores, Sizes, Tuned,
};
use crate::settings::{Entry, Settings};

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

thread_local! {
    /// The drops that the worker has not answered. It gets one at a time, because each depends on the one before.
    static DROPS: RefCell<VecDeque<Vec<File>>> = RefCell::default();
}

#[derive(Clone, Copy, Default)]
pub struct State {
    pub settings: RwSignal<Settings>,
    pub opening: RwSignal<Opening>,
    /// Present if the recording is open.
    pub reading: RwSignal<Option<Reading>>,
    /// The refusals and notices of the last drop.
    pub problems: RwSignal<Vec<Problem>>,
    pub progress: RwSignal<Option<(String, f64)>>,
    pub scores: RwSignal<Option<Scores>>,
    /// Why the current settings cannot be replayed.
    pub error: RwSignal<Option<Failure>>,
    /// Whether the scores are for earlier settings.
    pub is_busy: RwSignal<bool>,
    pub phase: RwSignal<Phase>,
    /// The latest findings. They are for earlier settings unless the phase is [`Phase::Done`].
    pub tuned: RwSignal<Tuned>,
    pub last_tuning: StoredValue<u32>,
    /// Whether to save the report once the tuning ends.
    pub wants_report: StoredValue<bool>,
    pub overview: RwSignal<Overview>,
    pub range: RwSignal<Range>,
    pub chart: RwSignal<Chart>,
    /// Whether the chart draws every policy, and not only the user's and the selected one.
    pub draws_all: RwSignal<bool>,
    pub tick: RwSignal<Option<usize>>,
    pub moment: RwSignal<Option<Moment>>,
    pub sweep: RwSignal<Sweep>,
    pub export: RwSignal<Export>,
    pub format: RwSignal<Format>,
    pub exports_without_advice: RwSignal<bool>,
    pub toast: RwSignal<String>,
    last_job: StoredValue<u32>,
    /// The replies to earlier jobs are about other files, and are ignored.
    first_job: StoredValue<u32>,
    repetitions: RwSignal<u32>,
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
        connection().listen(move |reply, _| state.receive(reply));
        let files: Vec<File> =
            HANDED_OVER.with(|files| files.iter().map(JsCast::unchecked_into).collect());
        // A user who drops files on another page cannot see the files that this page had.
        state.follow_address(files.is_empty());
        state.open(files.into_iter());

        let job = state.setting(|settings| Job {
            id: 0,
            recording: settings.recording.clone(),
            inputs: settings.inputs.clone(),
            policies: settings.replayed(),
            first_version: settings.first_version(),
        });
        Effect::new(move |earlier: Option<Job>| {
            state.repetitions.track();
            state.last_job.update_value(|id| *id += 1);
            let job = Job {
                id: state.last_job.get_value(),
                ..job.get()
            };
            state.begin(&job, earlier.as_ref());
            job
        });
        tuning::start_when_settled(state);
        let service = state.setting(move |it| (it.inputs.clone(), state.sizes()));
        Effect::new(move || {
            service.with(|_| state.reading.track());
            state.clear_sweep();
        });
        // Dropping the previous timer cancels it.
        Effect::new(move |_: Option<Option<Timeout>>| {
            (!state.toast.read().is_empty())
                .then(|| Timeout::new(6_000, move || state.toast.set(String::new())))
        });
        state
    }

    pub fn saved(self) -> Saved {
        let (range, duration) = (
            self.range.get(),
            self.reading
                .read()
                .as_ref()
                .map(|reading| reading.duration.0),
        );
        let view = View {
            range: if Some(range.length) == duration {
                Range::default()
            } else {
                range
            },
            tick: self.tick.get(),
            draws_all: self.draws_all.get(),
            format: self.format.get(),
            exports_without_advice: self.exports_without_advice.get(),
        };
        Saved {
            settings: self.settings.get(),
            view,
        }
    }

    pub fn restore(self, Saved { settings, view }: Saved) {
        let has_same_recording = self.settings.read_untracked().recording == settings.recording;
        self.settings.set(settings);
        self.problems.write().clear();
        self.range.set(view.range);
        self.tick.set(view.tick);
        self.draws_all.set(view.draws_all);
        self.format.set(view.format);
        self.exports_without_advice.set(view.exports_without_advice);
        if has_same_recording {
            self.fit_view();
        }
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
            .map_or_default(|it| it.unit.clone())
    }

    pub fn sizes(self) -> Sizes {
        self.scores.read().as_ref().map_or_default(|it| it.sizes)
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

    /// Changes the list of policies, which can make another manifest describe the service.
    pub fn edit_list(self, change: impl FnOnce(&mut Vec<Entry>)) {
        self.edit(|settings| {
            let earlier = settings.service().cloned();
            change(&mut settings.policies);
            settings.repair();
            settings.leave(earlier.as_ref());
        });
    }

    /// Restores the page's value, and keeps every later one. If `resumes`, a plain address continues the last visit.
    fn follow_address(self, resumes: bool) {
        self.open_link(&address::read(resumes));
        address::follow(move |fragment| self.open_link(&fragment));
        Effect::new(move |_| {
            let saved = self.saved();
            // An untouched page has a plain address.
            let fragment = (saved != Saved::default()).then(|| link::write(&saved));
            address::write(&fragment.unwrap_or_default(), address::Entry::Same);
        });
    }

    fn open_link(self, fragment: &str) {
        match link::read(fragment) {
            Some(saved) => self.restore(saved),
            None if fragment.is_empty() => self.restore(Saved::default()),
            None => self.problems.write().push(Problem::new(
                "This link cannot be opened.",
                "It is incomplete, or from a newer version. Ask for the whole link. Its settings were not applied.",
            )),
        }
    }

    /// The page's value, as a link has it.
    pub fn fragment(self) -> String {
        link::write(&untrack(|| self.saved()))
    }

    /// Gives a change that discards the user's values its own entry in the browser's history, so Back undoes it.
    pub fn undoably(self, change: impl FnOnce()) {
        let earlier = self.fragment();
        change();
        let later = self.fragment();
        if later != earlier {
            address::write(&earlier, address::Entry::Same);
            address::write(&later, address::Entry::New);
        }
    }

    /// Makes a change that concerns the files. Back undoes it.
    pub fn change_files(self, change: impl FnOnce(&mut Settings) -> Vec<Problem>) {
        let mut settings = self.settings.get_untracked();
        self.problems.set(change(&mut settings));
        settings.repair();
        if settings == *self.settings.read_untracked() {
            return;
        }
        self.undoably(|| {
            if settings.recording != self.settings.read_untracked().recording {
                self.range.set(Range::default());
                self.tick.set(None);
            }
            self.settings.set(settings);
        });
    }

    pub fn edit_policy(self, name: &str, change: impl FnOnce(&mut Entry)) {
        self.edit_list(|policies| {
            if let Some(entry) = policies.iter_mut().find(|entry| entry.name == name) {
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
        let files: Vec<_> = files.collect();
        if files.is_empty() {
            return;
        }
        DROPS.with_borrow_mut(|drops| drops.push_back(files));
        if DROPS.with_borrow(VecDeque::len) == 1 {
            self.post_drop();
        }
    }

    fn post_drop(self) {
        if let Some(files) = DROPS.with_borrow(|drops| drops.front().cloned()) {
            let message: js_sys::Array = files.into_iter().collect();
            message.unshift(&thread::encode(&*self.settings.read_untracked()));
            connection().post(&message);
        }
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

    /// Sends the job again although it has not changed.
    pub fn repeat_job(self) {
        *self.repetitions.write() += 1;
    }

    /// Sends a job. The figures of the `earlier` one stay until the answer, unless they are about other files.
    fn begin(self, job: &Job, earlier: Option<&Job>) {
        let own_file = |job: &Job| job.policies.first().and_then(|own| own.file.clone());
        let has_same_recording = earlier.is_some_and(|earlier| earlier.recording == job.recording);
        if !has_same_recording {
            self.opening.set(Opening::Pending);
            self.reading.set(None);
        }
        if !has_same_recording || earlier.map(own_file) != Some(own_file(job)) {
            self.first_job.set_value(job.id);
            self.clear_figures(None);
        }
        self.phase.set(Phase::Waiting);
        self.is_busy.set(true);
        send(&Request::Compare(Box::new(job.clone())));
    }

    fn clear_figures(self, error: Option<Failure>) {
        self.error.set(error);
        self.scores.set(None);
        self.tuned.set(Tuned::default());
        self.overview.set(Overview::default());
        self.chart.set(Chart::default());
        self.moment.set(None);
        self.export.set(Export::default());
        self.wants_report.set_value(false);
    }

    fn set_opening(self, id: u32, opening: Opening) {
        let reading = match &opening {
            Opening::Read(reading) => Some(Reading::clone(reading)),
            _ => None,
        };
        if reading.is_none() {
            self.is_busy.set(id != self.last_job.get_value());
        }
        if opening != *self.opening.read_untracked() {
            self.opening.set(opening);
            self.reading.set(reading);
            self.fit_view();
        }
    }

    /// Limits the range and the selected moment to the recording. An empty range becomes the whole recording.
    fn fit_view(self) {
        let Range { from, length } = self.range.get_untracked();
        self.show(
            from as f64,
            if length == 0 { f64::MAX } else { length as f64 },
        );
        if let Some(reading) = &*self.reading.read_untracked() {
            self.tick
                .update(|tick| *tick = tick.filter(|&tick| tick < reading.rows));
        }
    }

    fn take(self, dropped: &Dropped) {
        let earlier = self.settings.read_untracked().own.clone();
        self.change_files(|settings| settings.take(dropped));
        // A file can be new to the worker although the settings name it already. Refused files change nothing.
        if !(dropped.recordings.is_empty()
            && dropped.autoscalers.is_empty()
            && dropped.workloads.is_empty())
        {
            self.repeat_job();
        }
        let (count, own) = (
            dropped.autoscalers.len(),
            self.settings.read_untracked().own.clone(),
        );
        if count > 1 && own != earlier {
            self.toast.set(format!(
                "{count} autoscalers were added. “Your autoscaler” is now {own}."
            ));
        }
        DROPS.with_borrow_mut(VecDeque::pop_front);
        self.post_drop();
    }

    fn receive(self, reply: Reply) {
        if matches!(
            reply,
            Reply::Dropped(_)
                | Reply::Opened(..)
                | Reply::Problem(_)
                | Reply::Compared(..)
                | Reply::Save(..)
        ) {
            self.progress.set(None);
        }
        match reply {
            Reply::Progress(activity, share) => self.progress.set(Some((activity, share))),
            Reply::Opened(id, _) | Reply::Compared(id, _) if id < self.first_job.get_value() => {}
            // Without scores, these are late answers about figures that have been cleared.
            Reply::Chart(_) | Reply::Overview(_) | Reply::Moment(_) | Reply::Export(_)
                if self.scores.read_untracked().is_none() => {}
            Reply::Dropped(dropped) => self.take(&dropped),
            Reply::SampleManifest(entry) => self.change_files(|settings| {
                settings.open_sample_manifest(*entry);
                Vec::new()
            }),
            Reply::Opened(id, opening) => self.set_opening(id, opening),
            Reply::Problem(problem) => self.problems.write().push(problem),
            Reply::Tuning(id, share) => tuning::advance(self, id, share),
            Reply::Tuned(id, tuned) => tuning::finish(self, id, tuned),
            Reply::Compared(id, result) => {
                self.is_busy.set(id != self.last_job.get_value());
                match result {
                    Ok(scores) => {
                        self.error.set(None);
                        self.scores.set(Some(*scores));
                    }
                    Err(failure) => self.clear_figures(Some(failure)),
                }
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
    connection().send(request);
}

fn connection() -> Connection {
    Connection::new(WORKER.with(Worker::clone))
}
