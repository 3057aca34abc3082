//! The messages between the page and its worker. Each request gets one reply, and only one request is in flight.

use js_sys::Uint8Array;
use quorate_sim::wire::{self, Wire};
use quorate_sim::{wire_enum, wire_struct};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use crate::splice::Splice;

/// The devices, in the order of the screen.
pub(crate) const DEVICES: [&str; 3] = ["Phone", "Laptop", "Tablet"];
/// The time that a message takes to cross the network. `devices.css` animates it for as long.
pub(crate) const LATENCY_MS: u32 = 900;
/// How many conflicts of one merge are explained.
pub(crate) const MOST_CONFLICTS: usize = 8;

/// An index into [`DEVICES`].
pub(crate) type Device = usize;

#[derive(Debug)]
pub(crate) enum Request {
    /// Opens the example document. Without a link, the script plays, or is skipped to its result.
    Start {
        link: Option<String>,
        plays: bool,
    },
    /// Moves the clock to the next delivery or step of the script.
    Advance,
    StopScript,
    Act(Step),
    /// Opens the files that accompany the request, alone or beside the one that is open.
    Open {
        names: Vec<String>,
        is_added: bool,
        /// After a reload, the [`Reply::value`] that these files last had.
        value: Option<String>,
    },
    /// Expands or collapses a row of the tree, or shows more of its siblings.
    Toggle(usize),
    Save,
}

/// An action, with the time since the previous one. Links store these, so add variants only at the end.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Step {
    pub(crate) after_ms: u32,
    pub(crate) action: Action,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Action {
    /// Delivers the messages that are due.
    Deliver,
    Edit(Device, Edit),
    Connect(Device, bool),
    /// Prunes all tombstones on this device, and on those that it can reach.
    Prune(Device),
    /// Shows the container of a [`Row`] on all devices.
    Enter(usize),
    Leave,
    /// Shows the rows from this index on.
    Page(usize),
    /// Selects the device whose copy is shown from the inside.
    Inspect(Device),
}

/// A change to the container that the devices show. A number is the ID of a [`Row`].
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum Edit {
    /// Changes the text. Each splice applies to the result of the previous one.
    Type(Vec<Splice>),
    Check(usize, bool),
    Add(String),
    Remove(usize),
    Undo,
    Redo,
    /// Replaces a value with this JSON.
    Set(usize, String),
    Increment(usize),
}

#[derive(Debug, Default)]
pub(crate) struct Reply {
    pub(crate) view: View,
    /// What happened to each device's text since the last reply, apart from typing on that device.
    pub(crate) incoming: [Vec<Splice>; 3],
    /// When to send [`Request::Advance`].
    pub(crate) wait_ms: Option<u32>,
    /// The value from which the worker can restore this state. It is empty while the example is untouched.
    pub(crate) value: String,
    /// Present if it has changed.
    pub(crate) report: Option<Report>,
    /// Why the files or the link could not be opened.
    pub(crate) problem: Option<String>,
    /// The name and the contents of a file to save.
    pub(crate) download: Option<(String, Vec<u8>)>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct View {
    /// Changes whenever the devices show another text.
    pub(crate) epoch: u32,
    pub(crate) is_example: bool,
    pub(crate) screens: [Screen; 3],
    pub(crate) messages: Vec<Message>,
    pub(crate) status: String,
    /// Each conflict of the last merge, or why the last edit was refused.
    pub(crate) notices: Vec<Sentence>,
    pub(crate) inside: Inside,
}

/// What happened, and why.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sentence {
    pub(crate) lead: String,
    pub(crate) rest: String,
}

/// What one device shows.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "each sets one control")]
pub(crate) struct Screen {
    pub(crate) is_online: bool,
    /// Whether it is offline and differs from another device.
    pub(crate) is_waiting: bool,
    pub(crate) can_undo: bool,
    pub(crate) can_leave: bool,
    pub(crate) title: String,
    pub(crate) text: Option<Vec<Run>>,
    pub(crate) rows: Vec<Row>,
    /// The placeholder of the field that adds a row, or empty if there is no such field.
    pub(crate) add: String,
    /// Says which part is shown, if not everything is.
    pub(crate) part: String,
    /// The first rows of the previous and the next page.
    pub(crate) pages: [Option<usize>; 2],
}

/// Consecutive characters, with the device that typed them if they are not part of the opened document.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Run {
    pub(crate) text: String,
    pub(crate) writer: Option<Device>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    /// The same on every device, and in every reply.
    pub(crate) id: usize,
    pub(crate) label: String,
    pub(crate) control: Control,
    pub(crate) value: String,
    pub(crate) writer: Option<Device>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Control {
    /// The value is not empty if the box is ticked.
    Checkbox,
    Json,
    Counter,
    Container,
    ReadOnly,
}

/// Messages in flight from one device to another.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Message {
    pub(crate) id: usize,
    pub(crate) from: Device,
    pub(crate) to: Device,
    pub(crate) deleted: String,
    pub(crate) label: String,
    pub(crate) bytes: usize,
}

/// One device's copy, from the inside.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Inside {
    pub(crate) device: Device,
    pub(crate) cells: Vec<Cell>,
    pub(crate) size: String,
    pub(crate) tombstones: usize,
    /// The devices that have not seen all of its tombstones, including the pruned ones.
    pub(crate) is_behind: [bool; 3],
    pub(crate) pruning: Sentence,
}

/// A character, a row or a tombstone, with the ID of its event.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Cell {
    pub(crate) text: String,
    pub(crate) id: String,
    pub(crate) writer: Option<Device>,
    pub(crate) is_tombstone: bool,
}

/// The inspection of the visitor's files.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Report {
    pub(crate) headline: Sentence,
    pub(crate) warnings: Vec<String>,
    pub(crate) is_merge: bool,
    pub(crate) tables: Vec<Table>,
    pub(crate) tree: Vec<Branch>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Table {
    pub(crate) title: String,
    pub(crate) note: String,
    /// The first row holds the names of the columns.
    pub(crate) rows: Vec<Vec<String>>,
}

/// A visible row of the tree.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Branch {
    pub(crate) id: usize,
    pub(crate) depth: usize,
    pub(crate) label: String,
    pub(crate) value: String,
    pub(crate) size: String,
    /// `None` if it has no children.
    pub(crate) is_open: Option<bool>,
}

wire_enum! { Request {
    0 Start { link, plays },
    1 Advance,
    2 StopScript,
    3 Act(value),
    4 Open { names, is_added, value },
    5 Toggle(value),
    6 Save,
} }
wire_struct! { Step { after_ms, action } }
wire_enum! { Action {
    0 Deliver,
    1 Edit(device, edit),
    2 Connect(device, is_online),
    3 Prune(value),
    4 Enter(value),
    5 Leave,
    6 Page(value),
    7 Inspect(value),
} }
wire_enum! { Edit {
    0 Type(value),
    1 Check(row, is_ticked),
    2 Add(value),
    3 Remove(value),
    4 Undo,
    5 Redo,
    6 Set(row, json),
    7 Increment(value),
} }
wire_struct! { Reply { view, incoming, wait_ms, value, report, problem, download } }
wire_struct! { View { epoch, is_example, screens, messages, status, notices, inside } }
wire_struct! { Sentence { lead, rest } }
wire_struct! { Screen { is_online, is_waiting, can_undo, can_leave, title, text, rows, add, part, pages } }
wire_struct! { Run { text, writer } }
wire_struct! { Row { id, label, control, value, writer } }
wire_enum! { Control { 0 Checkbox, 1 Json, 2 Counter, 3 Container, 4 ReadOnly } }
wire_struct! { Message { id, from, to, deleted, label, bytes } }
wire_struct! { Inside { device, cells, size, tombstones, is_behind, pruning } }
wire_struct! { Cell { text, id, writer, is_tombstone } }
wire_struct! { Report { headline, warnings, is_merge, tables, tree } }
wire_struct! { Table { title, note, rows } }
wire_struct! { Branch { id, depth, label, value, size, is_open } }
wire_struct! { Splice { start, deleted, inserted } }

pub(crate) fn encode(message: &impl Wire) -> JsValue {
    Uint8Array::from(wire::to_bytes(message).as_slice()).into()
}

/// # Panics
///
/// Panics if the bytes are invalid. Both sides run one module, so that is a bug.
pub(crate) fn decode<T: Wire>(message: &JsValue) -> T {
    let message = wire::from_bytes(&Uint8Array::new(message).to_vec()).ok();
    message.expect("the page and its worker have one protocol")
}
