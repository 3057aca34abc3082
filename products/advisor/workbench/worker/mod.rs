//! The worker: it holds the files and the latest results, and answers the page's requests.
//!
//! A job names all that its figures depend on. Whatever the worker keeps from earlier jobs only saves time.
//!
//! Replays run as tasks that pause regularly. The other requests are answered in those pauses, from the latest
//! complete results.

mod answers;
mod chart;
mod combine;
mod command;
mod export;
mod laboratory;
mod manifests;
mod opening;
mod reader;
mod recording;
mod results;
mod setup;
mod sorting;
mod store;
mod sweep;
mod tuning;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use js_sys::futures::spawn_local;
use js_sys::{Array, Date};
use quorate_engine::shared::failure;
use quorate_engine::shared::thread::{self, decode, scope};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::MessageEvent;

use crate::protocol::{Failure, Field, Job, Opening, Reply, Request};
use crate::samples;
use manifests::{Manifests, Text};
use opening::Open;
use reader::Reader;
use recording::Recording;
use results::Results;
use setup::Setup;
use store::Store;

/// The time between two pauses of a task, and between two progress reports.
const SLICE_MS: f64 = 60.0;

/// A comparison may continue this long although a newer one waits, so that results appear during a drag.
const GRACE_MS: f64 = 1_000.0;

#[derive(Default)]
struct Worker {
    store: Store,
    reader: RefCell<Reader>,
    manifests: Manifests,
    open: RefCell<Option<Open>>,
    results: RefCell<Option<Rc<Results>>>,
    next_job: RefCell<Option<Job>>,
    is_comparing: Cell<bool>,
    /// The ID of the sweep that may continue.
    sweep: Cell<Option<u32>>,
    /// The ID of the tuning that may continue.
    tuning: Cell<Option<u32>>,
}

pub fn start() {
    failure::install_hook(|_, detail| {
        // Posting fails only if the page is gone.
        let _ = scope().post_message(&Array::of1(&detail.into()));
    });
    let worker: &'static Worker = Box::leak(Box::default());
    let listener =
        Closure::<dyn Fn(MessageEvent)>::new(|event: MessageEvent| match event.data().dyn_into() {
            Ok(dropped) => spawn_local(worker.sort(dropped)),
            Err(request) => worker.handle(decode(&request)),
        });
    scope().set_onmessage(Some(listener.into_js_value().unchecked_ref()));
}

impl Worker {
    fn handle(&'static self, request: Request) {
        let results = self.results.borrow().clone();
        match (request, results) {
            (Request::OpenSampleManifest, _) => {
                let id = samples::manifest_id();
                let text = self.store.get(&id).and_then(|file| Text::read(&id, &file));
                for entry in text.iter().flat_map(|text| text.entries(&[])) {
                    send(&Reply::SampleManifest(Box::new(entry)));
                }
            }
            (Request::SaveRecording, _) => {
                if let Some(Open {
                    reading,
                    csv: Some(csv),
                    ..
                }) = &*self.open.borrow()
                {
                    send(&Reply::Save(reading.name.clone(), csv.clone()));
                }
            }
            (Request::Compare(job), _) => {
                self.tuning.set(None);
                self.next_job.replace(Some(*job));
                if !self.is_comparing.replace(true) {
                    spawn_local(self.compare());
                }
            }
            (Request::StopSweep, _) => self.sweep.set(None),
            (Request::StopTuning, _) => self.tuning.set(None),
            // The page asks again when it receives the next scores.
            (_, None) => {}
            (Request::Tune(id), Some(results)) => {
                self.tuning.set(Some(id));
                spawn_local(async move { tuning::run(&results, id, &self.tuning).await });
            }
            (
                Request::Chart {
                    range,
                    time_marks,
                    drawn,
                },
                Some(results),
            ) => {
                send(&Reply::Chart(chart::draw(
                    &results, range, time_marks, &drawn,
                )));
            }
            (Request::Explain { tick, policy }, Some(results)) => {
                send(&Reply::Moment(results.explain(tick, &policy)));
            }
            (Request::NextOverload { after, policy }, Some(results)) => {
                send(&Reply::Overload(results.next_overload(after, &policy)));
            }
            (Request::Sweep { id, policy, paths }, Some(results)) => {
                self.sweep.set(Some(id));
                spawn_local(
                    async move { sweep::run(&results, &policy, &paths, id, &self.sweep).await },
                );
            }
            (Request::Export(policy, format, is_advised), Some(results)) => {
                if let Some(export) = export::policy(&results, &policy, format, is_advised) {
                    send(&Reply::Export(export));
                }
            }
            (Request::Report { headline, price }, Some(results)) => {
                send(&export::report(&results, headline, price));
            }
        }
    }

    async fn sort(&self, message: Array) {
        let settings = decode(&message.shift());
        let files = message.iter().map(JsCast::unchecked_into).collect();
        send(&Reply::Dropped(sorting::sort(self, &settings, files).await));
    }

    /// Opens the recording of a job, and tells the page how that went.
    async fn open(&self, job: &Job) -> Option<Rc<Recording>> {
        let manifests = job.policies.iter().filter_map(|entry| entry.file.as_ref());
        let missing = self
            .store
            .load(job.recording.files().chain(manifests).cloned().collect())
            .await;
        let current = self.open.take().filter(|open| open.source == job.recording);
        if current.is_none() {
            self.results.take();
        }
        let opened = current.map_or_else(
            || opening::open(&job.recording, &self.store, &mut self.reader.borrow_mut()),
            Ok,
        );
        match opened {
            Ok(open) => {
                send(&Reply::Opened(
                    job.id,
                    Opening::Read(Box::new(open.reading.clone())),
                ));
                let recording = Rc::clone(&open.recording);
                self.open.replace(Some(open));
                Some(recording)
            }
            Err(mut opening) => {
                let own = job.policies.first().and_then(|entry| entry.file.as_ref());
                if let Opening::LacksFiles(names) = &mut opening
                    && !names.is_empty()
                {
                    names.extend(
                        own.filter(|file| missing.contains(file))
                            .map(|file| file.name.clone()),
                    );
                }
                send(&Reply::Opened(job.id, opening));
                None
            }
        }
    }

    /// Runs the newest job until none is waiting.
    async fn compare(&self) {
        while let Some(job) = self.next_job.take() {
            let Some(recording) = self.open(&job).await else {
                continue;
            };
            let previous = self.results.borrow().clone();
            let (id, started) = (job.id, Date::now());
            let is_obsolete =
                || self.next_job.borrow().is_some() && Date::now() - started > GRACE_MS;
            self.manifests.retain(&job.policies);
            let setup = Setup::new(&recording, job, &|entry| {
                self.manifests.of(entry, &self.store)
            });
            let results = match setup {
                Ok(setup) => Results::compute(&recording, setup, previous.as_deref(), is_obsolete)
                    .await
                    .map_err(|error| Failure::new(&error, Field::Anywhere)),
                Err(error) => Err(error),
            };
            match results {
                Ok(Some(results)) => {
                    send(&Reply::Compared(id, Ok(Box::new(results.scores()))));
                    let today = results.own().map(|it| it.timeline.score().into());
                    let overview = chart::overview(&results, results.own(), Vec::from_iter(today));
                    send(&Reply::Overview(overview));
                    self.results.replace(Some(Rc::new(results)));
                }
                Ok(None) => {}
                Err(failure) => {
                    self.results.take();
                    send(&Reply::Compared(id, Err(failure)));
                }
            }
            pause().await;
        }
        self.is_comparing.set(false);
    }
}

/// Divides long work into slices of time.
struct Slices {
    started: f64,
}

impl Slices {
    fn new() -> Self {
        Self {
            started: Date::now(),
        }
    }

    /// Returns whether the current slice is over, and starts the next one if it is.
    fn is_over(&mut self) -> bool {
        let is_over = (Date::now() - self.started).abs() >= SLICE_MS;
        if is_over {
            *self = Self::new();
        }
        is_over
    }

    /// Reports progress once per slice.
    fn report(&mut self, activity: &str, done: u64, total: u64) {
        if self.is_over() {
            send(&Reply::Progress(
                activity.into(),
                done as f64 / total.max(1) as f64,
            ));
        }
    }
}

/// Lets the worker handle the requests that are waiting.
async fn pause() {
    TimeoutFuture::new(0).await;
}

fn send(reply: &Reply) {
    thread::send(reply);
}
