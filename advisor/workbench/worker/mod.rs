//! The worker: it holds the recording and the latest results, and answers the page's requests.
//!
//! Replays run as tasks that pause regularly. The other requests are answered in those pauses, from the latest
//! complete results.

mod chart;
mod combine;
mod command;
mod export;
mod files;
mod kept;
mod laboratory;
mod manifests;
mod recording;
mod results;
mod setup;
mod sweep;
mod tuning;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo_timers::future::TimeoutFuture;
use js_sys::futures::spawn_local;
use js_sys::{Array, Date};
use quorate_engine::failure;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{DedicatedWorkerGlobalScope, MessageEvent};

use crate::protocol::{self, Job, Reply, Request};
use files::Files;
use results::Results;
use setup::Setup;

/// The time between two pauses of a task, and between two progress reports.
const SLICE_MS: f64 = 60.0;

/// A comparison may continue this long although a newer one waits, so that results appear during a drag.
const GRACE_MS: f64 = 1_000.0;

#[derive(Default)]
struct Worker {
    files: RefCell<Files>,
    results: RefCell<Option<Rc<Results>>>,
    next_job: RefCell<Option<Job>>,
    is_comparing: Cell<bool>,
    /// The ID of the sweep that may continue.
    sweep: Cell<Option<u32>>,
    /// The ID of the tuning that may continue.
    tuning: Cell<Option<u32>>,
}

pub fn start() {
    failure::install_hook(|_, detail| post(&Array::of1(&detail.into())));
    let worker: &'static Worker = Box::leak(Box::default());
    let listener =
        Closure::<dyn Fn(MessageEvent)>::new(|event: MessageEvent| {
            match protocol::decode(&event.data()) {
                Some(request) => worker.handle(request),
                None if !Array::is_array(&event.data()) => {
                    worker
                        .files
                        .borrow_mut()
                        .restore(kept::Kept::read(&event.data().unchecked_into()));
                }
                None => worker
                    .files
                    .borrow_mut()
                    .open(&event.data().unchecked_into()),
            }
        });
    scope().set_onmessage(Some(listener.into_js_value().unchecked_ref()));
}

impl Worker {
    fn handle(&'static self, request: Request) {
        let mut files = self.files.borrow_mut();
        let results = self
            .results
            .borrow()
            .clone()
            .filter(|it| files.is_current(&it.recording));
        match (request, results) {
            (Request::OpenSample(sample), _) => files.open_sample(sample),
            (Request::OpenSampleManifest, _) => files.open_sample_manifest(),
            (Request::Accept(offer), _) => files.accept(offer),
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
            (Request::Report(headline), Some(results)) => send(&export::report(&results, headline)),
        }
    }

    /// Runs the newest job until none is waiting.
    async fn compare(&self) {
        while let Some(job) = self.next_job.take() {
            let Some(recording) = self.files.borrow().recording() else {
                break;
            };
            let previous = self.results.borrow().clone();
            let (id, started) = (job.id, Date::now());
            let is_obsolete = || {
                !self.files.borrow().is_current(&recording)
                    || self.next_job.borrow().is_some() && Date::now() - started > GRACE_MS
            };
            let setup = Setup::new(&recording, job, &self.files.borrow().manifests);
            let results = match setup {
                Ok(setup) => {
                    Results::compute(&recording, setup, previous.as_deref(), is_obsolete).await
                }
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
                Err(error) => send(&Reply::Compared(id, Err(error.to_string()))),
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
    post(&protocol::encode(reply));
}

fn post(message: &JsValue) {
    // This fails only if the page is gone.
    let _ = scope().post_message(message);
}

fn scope() -> DedicatedWorkerGlobalScope {
    js_sys::global().unchecked_into()
}
