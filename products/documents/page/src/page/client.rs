//! The page's state, and its side of the conversation with the worker.

use std::cell::RefCell;
use std::collections::VecDeque;

use gloo_timers::callback::Timeout;
use js_sys::{Array, Date, Reflect, Uint8Array};
use leptos::prelude::*;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{MessageEvent, Worker};

use super::field::Field;
use crate::protocol::{self, Action, Device, Edit, Reply, Report, Request, Step, View};

/// A longer pause changes nothing, and would only make links longer.
const LONGEST_PAUSE_MS: f64 = 10_000.0;

// `devices.js` defines these.
#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = quorate, js_name = setValue)]
    fn set_value(value: &str);
    #[wasm_bindgen(js_namespace = quorate, js_name = keepFiles)]
    fn keep_files(files: &Array, is_added: bool);
    #[wasm_bindgen(js_namespace = quorate)]
    fn download(name: &str, bytes: &Uint8Array);
    #[wasm_bindgen(js_namespace = quorate)]
    fn reveal(id: &str);
}

/// What the views read.
#[derive(Clone, Copy)]
pub(super) struct State {
    pub(super) view: RwSignal<View>,
    pub(super) report: RwSignal<Report>,
    /// The progress of opening files, or why that failed.
    pub(super) notice: RwSignal<String>,
}

#[derive(Default)]
struct Client {
    worker: Option<Worker>,
    /// Whether the worker has started and has answered every request.
    is_idle: bool,
    /// Requests, each with its files.
    queue: VecDeque<(Request, Array)>,
    fields: [Field; 3],
    /// When the worker's clock last moved, by the page's clock.
    moved_at_ms: f64,
    /// Whether the visitor has seen the devices or used them. Until then, their script waits.
    is_clock_running: bool,
    /// How long after `moved_at_ms` the worker has its next step.
    wait_ms: Option<u32>,
    next_advance: Option<Timeout>,
    /// The files of the request in flight, and whether they are added to the open one.
    opening: Option<(Array, bool)>,
    epoch: u32,
}

thread_local! {
    static CLIENT: RefCell<Client> = RefCell::default();
}

/// Connects to the worker that `devices.js` has started.
pub(super) fn connect(state: State, worker: Worker) {
    let listener = Closure::<dyn Fn(MessageEvent)>::new(move |event: MessageEvent| {
        let data = event.data();
        // `devices.js` shows a panic, which arrives as a string.
        if data.is_string() {
            return;
        }
        if !data.is_null() {
            receive(state, protocol::decode(&data));
        }
        with_client(&mut |client| client.is_idle = true);
    });
    worker.set_onmessage(Some(listener.as_ref().unchecked_ref()));
    listener.forget();
    let _ = worker.post_message(&wasm_bindgen::module());
    CLIENT.with_borrow_mut(|client| client.worker = Some(worker));
}

pub(super) fn send(request: Request) {
    send_with(request, Array::new());
}

/// Lets the devices' script play.
pub(super) fn start_clock() {
    CLIENT.with_borrow_mut(|client| {
        if !std::mem::replace(&mut client.is_clock_running, true) {
            client.moved_at_ms = Date::now();
            client.schedule_advance();
        }
    });
}

pub(super) fn act(action: Action) {
    send(Request::Act(Step {
        after_ms: 0,
        action,
    }));
}

pub(super) fn edit(device: Device, edit: Edit) {
    act(Action::Edit(device, edit));
}

/// Opens an array of files, alone or beside the one that is open. After a reload, `value` has their steps.
pub(super) fn open(state: State, files: Array, is_added: bool, value: Option<String>) {
    let name = |file: JsValue| Reflect::get(&file, &"name".into()).ok()?.as_string();
    let names: Vec<String> = files.iter().filter_map(name).collect();
    if !names.is_empty() {
        state
            .notice
            .set(format!("Reading {}…", names.join(" and ")));
        if value.is_none() {
            reveal("own");
        }
        send_with(
            Request::Open {
                names,
                is_added,
                value,
            },
            files,
        );
    }
}

/// Changes a device's text field, and then sends what was typed.
pub(super) fn with_field(device: Device, change: &dyn Fn(&mut Field)) {
    with_client(&mut |client| change(&mut client.fields[device]));
}

fn send_with(request: Request, files: Array) {
    CLIENT.with_borrow_mut(|client| client.queue.push_back((request, files)));
    with_client(&mut |_| ());
}

fn with_client(change: &mut dyn FnMut(&mut Client)) {
    CLIENT.with_borrow_mut(|client| {
        change(client);
        client.send_next();
    });
}

fn receive(state: State, mut reply: Reply) {
    CLIENT.with_borrow_mut(|client| client.receive(&mut reply));
    if let Some((name, bytes)) = reply.download {
        download(&name, &Uint8Array::from(bytes.as_slice()));
    }
    if let Some(problem) = reply.problem {
        state.notice.set(problem);
    }
    if let Some(report) = reply.report {
        state.notice.set(String::new());
        state.report.set(report);
    }
    state.view.set(reply.view);
}

impl Client {
    fn receive(&mut self, reply: &mut Reply) {
        let is_new = std::mem::replace(&mut self.epoch, reply.view.epoch) != reply.view.epoch;
        for (device, field) in self.fields.iter_mut().enumerate() {
            let runs = reply.view.screens[device].text.iter().flatten();
            let text: String = runs.map(|run| run.text.as_str()).collect();
            field.receive(&text, std::mem::take(&mut reply.incoming[device]));
            if is_new {
                field.reset();
            }
        }
        self.wait_ms = reply.wait_ms;
        self.schedule_advance();
        if let Some((files, is_added)) = self.opening.take()
            && reply.problem.is_none()
        {
            keep_files(&files, is_added);
        }
        set_value(&reply.value);
    }

    fn schedule_advance(&mut self) {
        let wait_ms = self.wait_ms.filter(|_| self.is_clock_running);
        let wait_ms = wait_ms.map(|it| it.saturating_sub(self.elapsed_ms()));
        self.next_advance = wait_ms.map(|it| Timeout::new(it, || send(Request::Advance)));
    }

    /// Sends what was typed, or else the oldest request.
    fn send_next(&mut self) {
        if !self.is_idle {
            return;
        }
        let typed = self
            .fields
            .iter_mut()
            .enumerate()
            .find_map(|(device, field)| {
                let action = Action::Edit(device, Edit::Type(field.sync()?));
                Some((
                    Request::Act(Step {
                        after_ms: 0,
                        action,
                    }),
                    Array::new(),
                ))
            });
        let Some((mut request, message)) = typed.or_else(|| self.queue.pop_front()) else {
            return;
        };
        if let Request::Act(step) = &mut request {
            step.after_ms = self.elapsed_ms();
            self.is_clock_running = true;
        }
        if let Request::Act(_) | Request::Advance | Request::Start { .. } | Request::Open { .. } =
            request
        {
            self.moved_at_ms = Date::now();
        }
        // Files that come with a value were restored from the kept ones.
        if let Request::Open {
            is_added,
            value: None,
            ..
        } = request
        {
            self.opening = Some((Array::from(&message), is_added));
        }
        message.unshift(&protocol::encode(&request));
        if let Some(worker) = &self.worker {
            self.is_idle = worker.post_message(&message).is_err();
        }
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the value is clamped"
    )]
    fn elapsed_ms(&self) -> u32 {
        (Date::now() - self.moved_at_ms).clamp(0.0, LONGEST_PAUSE_MS) as u32
    }
}
