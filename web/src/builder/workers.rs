//! The workers of a seed sweep. Each is another instance of the engine's compiled module.

use std::cell::{Cell, RefCell};
use std::ops::RangeInclusive;
use std::rc::Rc;

use js_sys::{Array, Uint8Array};
use leptos::prelude::window;
use quorate_sim::wire::{from_bytes, to_bytes};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::{Event, MessageEvent, Worker};

use crate::protocol::builder::{Plan, SWEEP_WORKER, Trial};

const NOT_LOADED: &str = "Part of the page could not be downloaded. Check your connection and try \
                          again, or reload the page.";

#[wasm_bindgen]
extern "C" {
    /// Defined in `lab.html`, which holds the compiled module.
    #[wasm_bindgen(js_name = quorateStartWorker)]
    fn start_worker(name: &str) -> Worker;
}

/// Receives the result of each seed, or the reason why a worker failed.
pub(super) type Report = Rc<dyn Fn(Result<Trial, String>)>;

/// A worker that takes seeds from a shared queue. Dropping it terminates the worker.
#[derive(Debug)]
pub(super) struct SeedWorker {
    worker: Worker,
    _listener: Closure<dyn Fn(Event)>,
}

/// Starts workers for the seeds from 1 to `seeds`, and leaves one core to the page.
pub(super) fn start(plan: &Plan, seeds: u64, report: &Report) -> Vec<SeedWorker> {
    let cores = window().navigator().hardware_concurrency();
    let queue = Rc::new(RefCell::new(1..=seeds));
    let workers = (1..=u32::try_from(seeds).unwrap_or(u32::MAX))
        .take_while(|&number| number == 1 || f64::from(number) < cores);
    workers
        .map(|_| SeedWorker::start(plan.clone(), Rc::clone(&queue), Rc::clone(report)))
        .collect()
}

impl SeedWorker {
    fn start(plan: Plan, queue: Rc<RefCell<RangeInclusive<u64>>>, report: Report) -> Self {
        let worker = start_worker(SWEEP_WORKER);
        let (port, current) = (worker.clone(), Cell::new(0));
        let listener = Closure::<dyn Fn(Event)>::new(move |event: Event| {
            let Some(data) = event.dyn_ref().map(MessageEvent::data) else {
                return report(Err(NOT_LOADED.to_owned()));
            };
            // A panic arrives as a title and a message.
            if let Some(panic) = data.dyn_ref::<Array>() {
                let (seed, message) = (current.get(), panic.get(1).as_string().unwrap_or_default());
                return report(Err(format!("Seed {seed} crashed the simulator: {message}")));
            }
            // Any other message is a result, or says that the worker is ready.
            if let Some(seed) = queue.borrow_mut().next() {
                current.set(seed);
                let job = to_bytes(&(plan.clone(), seed));
                // Bytes can always be sent.
                let _ = port.post_message(&Uint8Array::from(job.as_slice()));
            }
            if let Some(bytes) = data.dyn_ref::<Uint8Array>() {
                report(from_bytes(&bytes.to_vec()).map_err(|error| error.to_string()));
            }
        });
        worker.set_onmessage(Some(listener.as_ref().unchecked_ref()));
        worker.set_onerror(Some(listener.as_ref().unchecked_ref()));
        Self {
            worker,
            _listener: listener,
        }
    }
}

impl Drop for SeedWorker {
    fn drop(&mut self) {
        self.worker.set_onmessage(None);
        self.worker.set_onerror(None);
        self.worker.terminate();
    }
}
