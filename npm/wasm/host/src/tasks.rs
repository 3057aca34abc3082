//! The state machine's tasks. They wait here, in order, while the driver writes or loads a snapshot.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

use quorate_base::Micros;
use quorate_host::{Batch, Context, Execution, Input, Replicated, Report, Task};
use quorate_raft::audit::Digest;
use quorate_wasm::error::QuorateError;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::Host;
use crate::driver::{Driver, request_numbers};
use crate::errors::bad_bytes;
use crate::numbers::{now, number, whole};

#[derive(Debug, Default)]
pub(crate) struct Tasks {
    sessions: RefCell<Replicated>,
    waiting: RefCell<VecDeque<Task>>,
    is_paused: Cell<bool>,
}

#[wasm_bindgen]
impl Host {
    /// Reports the end of `driver.writeSnapshot`, with the size of the file and a hash of the state.
    #[wasm_bindgen(js_name = snapshotWritten)]
    pub fn snapshot_written(&self, bytes: f64, hash: &str) {
        self.resume(Report::SnapshotWritten {
            bytes: whole(bytes),
            digest: Some(digest(hash)),
        });
    }

    /// Reports that `driver.writeSnapshot` has failed.
    #[wasm_bindgen(js_name = abandonSnapshot)]
    pub fn abandon_snapshot(&self, reason: String) {
        self.tasks.is_paused.set(false);
        self.node.borrow_mut().abandon_snapshot(now(), reason);
    }

    /// Reports the end of `driver.restore`, with the size of the file and its session table.
    pub fn restored(&self, index: f64, bytes: f64, sessions: &[u8]) -> Result<(), QuorateError> {
        let sessions = Replicated::decode(sessions).map_err(bad_bytes)?;
        self.tasks.sessions.replace(sessions);
        let (index, bytes) = (whole(index), whole(bytes));
        self.resume(Report::Restored { index, bytes });
        Ok(())
    }

    /// Gives the state machine no more tasks.
    #[wasm_bindgen(js_name = haltMachine)]
    pub fn halt_machine(&self) {
        self.tasks.is_paused.set(true);
    }
}

impl Host {
    /// Queues a task. Reads never wait, because the node releases them only when the state can answer them.
    pub(crate) fn add_task(&self, driver: &Driver, task: Task) -> Result<(), JsValue> {
        if let Task::Read(requests) = task {
            return driver.read(request_numbers(&requests));
        }
        self.tasks.waiting.borrow_mut().push_back(task);
        Ok(())
    }

    /// Starts the next task, and returns whether it could.
    pub(crate) fn run_task(&self, driver: &Driver, now: Micros) -> Result<bool, JsValue> {
        if self.tasks.is_paused.get() {
            return Ok(false);
        }
        let task = self.tasks.waiting.borrow_mut().pop_front();
        match task {
            Some(Task::Apply(batch)) => {
                let report = self.apply(driver, &batch)?;
                self.node.borrow_mut().handle(now, Input::Report(report));
            }
            Some(Task::Snapshot { file, .. }) => {
                self.tasks.is_paused.set(true);
                let sessions = self.tasks.sessions.borrow().encode();
                driver.write_snapshot(&file.to_string(), sessions)?;
            }
            Some(Task::Restore { index }) => {
                self.tasks.is_paused.set(true);
                driver.restore(number(index))?;
            }
            Some(Task::Read(_)) | None => return Ok(false),
        }
        Ok(true)
    }

    fn apply(&self, driver: &Driver, batch: &Batch) -> Result<Report, JsValue> {
        let mut thrown = None;
        let report = self
            .tasks
            .sessions
            .borrow_mut()
            .apply(batch, |commands, context| {
                execute(driver, commands, context).map_err(|error| {
                    thrown = Some(error);
                    String::new()
                })
            });
        report.map_err(|error| thrown.unwrap_or_else(|| bad_bytes(error).into()))
    }

    fn resume(&self, report: Report) {
        self.tasks.is_paused.set(false);
        self.handle(Input::Report(report));
    }
}

fn execute(driver: &Driver, commands: &[u8], context: Context) -> Result<Execution, JsValue> {
    let executed = driver.execute(commands, number(context.index), number(context.time.0))?;
    let answers = executed.answers();
    Ok(Execution {
        digest: Some(digest(executed.compared().as_ref().unwrap_or(&answers))),
        replies: [b"[", answers.as_bytes(), b"]"].concat(),
    })
}

fn digest(text: &str) -> u64 {
    Digest::of(0, text.as_bytes()).hash
}
