//! The JavaScript object that carries out a node's outputs.

use quorate_host::{AuditKind, Job, Operation, Output, RequestId, Stop};
use quorate_wasm::plain::{as_bytes, plain};
use serde::Serialize;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::numbers::{number, unix_time};
use crate::{Host, errors};

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = r#"
/** An argument named `view` points into the module's memory. It is valid until the driver next calls the host. */
export interface Driver {
  ready(): void;
  store(job: number, operations: Operation[]): void;
  send(link: number, type: number, view: Uint8Array): void;
  sendSnapshot(link: number, index: number, message: Uint8Array): void;
  disconnect(link: number): void;
  learn(peer: number, address: string): void;
  execute(view: Uint8Array, index: number, time: number): Executed;
  writeSnapshot(file: string, sessions: Uint8Array): void;
  restore(index: number): void;
  read(requests: Float64Array): void;
  answer(requests: Float64Array, view: Uint8Array): void;
  resolve(request: number, session?: number): void;
  reject(request: number, code: any, message: string): void;
  diverged(kind: "result" | "snapshot", index: number, peer: number, outvoted: boolean): void;
  warn(message: string): void;
  report(event: string): void;
  stopped(code: any, message: string): void;
}
export interface Executed {
  /** One JSON value for each command, joined by commas. */
  answers: string;
  /** The text that must be equal on all nodes, if it is not `answers`. */
  compared?: string;
}
export type Operation =
  | { do: "write" | "append"; file: string; bytes: Uint8Array }
  | { do: "sync" | "remove"; file: string }
  | { do: "rename"; file: string; to: string }
  | { do: "syncDirectory" };
"#;

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(typescript_type = "Driver")]
    pub type Driver;
    #[wasm_bindgen(method, catch)]
    fn ready(this: &Driver) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn store(this: &Driver, job: f64, operations: JsValue) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn send(this: &Driver, link: f64, kind: u8, contents: &[u8]) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch, js_name = sendSnapshot)]
    fn send_snapshot(this: &Driver, link: f64, index: f64, message: Vec<u8>)
    -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn disconnect(this: &Driver, link: f64) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn learn(this: &Driver, peer: f64, address: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    pub(crate) fn execute(
        this: &Driver,
        commands: &[u8],
        index: f64,
        time: f64,
    ) -> Result<Executed, JsValue>;
    #[wasm_bindgen(method, catch, js_name = writeSnapshot)]
    pub(crate) fn write_snapshot(
        this: &Driver,
        file: &str,
        sessions: Vec<u8>,
    ) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    pub(crate) fn restore(this: &Driver, index: f64) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    pub(crate) fn read(this: &Driver, requests: Vec<f64>) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn answer(this: &Driver, requests: &[f64], replies: &[u8]) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn resolve(this: &Driver, request: f64, session: Option<f64>) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn reject(this: &Driver, request: f64, code: &str, message: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn diverged(
        this: &Driver,
        kind: &str,
        index: f64,
        peer: f64,
        is_outvoted: bool,
    ) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn warn(this: &Driver, message: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn report(this: &Driver, event: &str) -> Result<(), JsValue>;
    #[wasm_bindgen(method, catch)]
    fn stopped(this: &Driver, code: &str, message: &str) -> Result<(), JsValue>;

    pub(crate) type Executed;
    #[wasm_bindgen(method, getter)]
    pub(crate) fn answers(this: &Executed) -> String;
    #[wasm_bindgen(method, getter)]
    pub(crate) fn compared(this: &Executed) -> Option<String>;
}

impl Host {
    /// Tells the driver the addresses that the node has learned. That of a removed member is empty.
    pub(crate) fn report_addresses(&self, driver: &Driver) -> Result<(), JsValue> {
        if *self.dialed.borrow() == self.node.borrow().profiles() {
            return Ok(());
        }
        let current = self.node.borrow().profiles().to_vec();
        for old in self.dialed.replace(current.clone()) {
            driver.learn(number(old.id.0), "")?;
        }
        current
            .iter()
            .try_for_each(|it| driver.learn(number(it.id.0), &it.address))
    }

    /// Passes the node's events to the driver, as JSON.
    pub(crate) fn report_events(&self, driver: &Driver) -> Result<(), JsValue> {
        let next = || self.node.borrow_mut().poll_event();
        while let Some(event) = next() {
            driver.report(&event.to_json(unix_time()))?;
        }
        Ok(())
    }

    pub(crate) fn perform(&self, driver: &Driver, output: Output) -> Result<(), JsValue> {
        match output {
            Output::Ready => driver.ready(),
            Output::Store(Job { id, operations }) => {
                let operations: Vec<_> = operations.into_iter().map(FileOperation::from).collect();
                driver.store(number(id.0), plain(&operations)?)
            }
            Output::Task(task) => self.add_task(driver, task),
            Output::Send { link, frame } => {
                let mut contents = self.frame.take();
                frame.encode_into(&mut contents);
                driver.send(number(link.0), frame.kind(), &contents)?;
                contents.clear();
                self.frame.replace(contents);
                Ok(())
            }
            Output::SendSnapshot {
                link,
                index,
                message,
            } => driver.send_snapshot(number(link.0), number(index), message.encode()),
            Output::Disconnect(link) => driver.disconnect(number(link.0)),
            Output::Executed { requests, replies } => {
                driver.answer(&request_numbers(&requests), &replies)
            }
            Output::SessionOpened { request, session } => {
                driver.resolve(number(request.0), Some(number(session)))
            }
            Output::Done(request) => driver.resolve(number(request.0), None),
            Output::Failed { request, error } => {
                let (code, message) = errors::of_request(&error);
                driver.reject(number(request.0), code, &message)
            }
            Output::Diverged(found) => {
                let kind = match found.kind {
                    AuditKind::Result => "result",
                    AuditKind::Snapshot => "snapshot",
                };
                let (index, peer) = (number(found.index), number(found.peer.0));
                driver.diverged(kind, index, peer, found.is_outvoted)
            }
            Output::Warning(warning) => driver.warn(&warning.to_string()),
            Output::Stopped(reason) => {
                let code = match reason {
                    Stop::Excluded(_) | Stop::Contradicted(_) => "excluded",
                    Stop::Outdated(_) => "outdated",
                    Stop::Diverged(_) => "diverged",
                    Stop::RestoreFailed(_) | Stop::FirstStateFailed(_) => "snapshot-failed",
                    // The driver has asked for every other stop.
                    _ => return Ok(()),
                };
                driver.stopped(code, &reason.to_string())
            }
        }
    }
}

pub(crate) fn request_numbers(requests: &[RequestId]) -> Vec<f64> {
    requests.iter().map(|request| number(request.0)).collect()
}

/// An [`Operation`] with file names.
#[derive(Serialize)]
#[serde(tag = "do", rename_all = "camelCase")]
enum FileOperation {
    Write {
        file: String,
        #[serde(serialize_with = "as_bytes")]
        bytes: Vec<u8>,
    },
    Append {
        file: String,
        #[serde(serialize_with = "as_bytes")]
        bytes: Vec<u8>,
    },
    Sync {
        file: String,
    },
    Rename {
        file: String,
        to: String,
    },
    Remove {
        file: String,
    },
    SyncDirectory,
}

impl From<Operation> for FileOperation {
    fn from(operation: Operation) -> Self {
        match operation {
            Operation::Write { file, bytes } => Self::Write {
                file: file.to_string(),
                bytes,
            },
            Operation::Append { file, bytes } => Self::Append {
                file: file.to_string(),
                bytes,
            },
            Operation::Sync(file) => Self::Sync {
                file: file.to_string(),
            },
            Operation::Rename { from, to } => Self::Rename {
                file: from.to_string(),
                to: to.to_string(),
            },
            Operation::Remove(file) => Self::Remove {
                file: file.to_string(),
            },
            Operation::SyncDirectory => Self::SyncDirectory,
        }
    }
}
