//! Holds the engine's latest view, and carries out the rest of its replies: jobs, the address, and exports.

use leptos::prelude::*;
use quorate_engine::measure::protocol::form::Describe;
use quorate_engine::measure::protocol::{Edit, Export, Reply, Request, Row, View};
use quorate_sim::wire::to_bytes;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::shared::address::{self, Entry};
use crate::shared::connection::Connection;
use crate::shared::{download, preferences, url};

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(js_namespace = quorateRunners, js_name = count)]
    fn runner_count() -> usize;
    #[wasm_bindgen(js_namespace = quorateRunners, js_name = assign)]
    fn assign(runner: usize, job: Option<Vec<u8>>);
}

/// What the views of the page share.
#[derive(Clone, Copy, Debug)]
pub(super) struct MeasureState {
    engine: StoredValue<Connection, LocalStorage>,
    /// The engine's latest view.
    pub(super) view: RwSignal<View>,
    /// The result of the last attempt to copy something.
    pub(super) copied: RwSignal<String>,
    /// The number of edits that the engine has yet to answer.
    pending_edits: StoredValue<usize>,
    /// What the visitor has asked to copy while the view was out of date.
    pending_copy: StoredValue<Option<Copyable>>,
}

/// A text of the view that the visitor can copy.
#[derive(Clone, Copy, Debug)]
pub(super) enum Copyable {
    Link,
    Command,
}

impl MeasureState {
    /// Creates the state, which then follows the Back button and edits of the address.
    pub(super) fn new(engine: Connection) -> Self {
        let state = Self {
            engine: StoredValue::new_local(engine),
            view: RwSignal::default(),
            copied: RwSignal::default(),
            pending_edits: StoredValue::new(0),
            pending_copy: StoredValue::new(None),
        };
        address::follow(move |link| state.open(link));
        state
    }

    /// Opens the comparison with which the page starts.
    pub(super) fn open_address(self) {
        self.open(address::read(true));
    }

    fn open(self, link: String) {
        self.ask(&Request::Open {
            link,
            runners: runner_count(),
            last_run: preferences::last_scenario(),
        });
    }

    pub(super) fn ask(self, request: &Request) {
        self.engine.with_value(|engine| engine.send(request));
    }

    pub(super) fn edit(self, edit: Edit) {
        self.pending_edits.update_value(|count| *count += 1);
        self.ask(&Request::Edit(edit));
    }

    pub(super) fn describe(self, step: Describe) {
        self.ask(&Request::Describe(step));
    }

    pub(super) fn apply(self, reply: Reply) {
        for assignment in &reply.assignments {
            assign(assignment.runner, assignment.job.as_ref().map(to_bytes));
        }
        if reply.view.link != self.view.read_untracked().link {
            let entry = if reply.is_new_entry {
                Entry::New
            } else {
                Entry::Same
            };
            address::write(&reply.view.link, entry);
            self.copied.set(String::new());
        }
        self.view.set(reply.view);
        if let Some(file) = reply.file {
            download::text(&file.name, &file.text);
        }
        if reply.is_edit {
            self.pending_edits.update_value(|count| *count -= 1);
            let wanted = self.pending_copy.write_value().take();
            // After a refused edit, the view is not what the visitor meant to copy.
            if let Some(wanted) = wanted.filter(|_| reply.is_new_entry) {
                self.take_along(wanted);
            }
        }
    }

    /// Copies a text of the view, once the view has all of the visitor's edits.
    pub(super) fn take_along(self, wanted: Copyable) {
        if self.pending_edits.get_value() > 0 {
            return self.pending_copy.set_value(Some(wanted));
        }
        match wanted {
            Copyable::Link => self.share(),
            Copyable::Command => self.copy_command(),
        }
    }

    /// Copies the command, and saves the file that it reads.
    fn copy_command(self) {
        let command = self.view.read_untracked().command.clone();
        if command.contains(" cluster.json ") {
            self.copy(
                "Command copied. It reads cluster.json, which is in your downloads:",
                command,
            );
            self.ask(&Request::Export(Export::Cluster));
        } else {
            self.copy("Command copied:", command);
        }
    }

    /// Copies the link to this view. The address bar can lag behind it.
    fn share(self) {
        let link = address::link(&self.view.read_untracked().link);
        self.copy("Link copied:", link);
    }

    /// Copies `text`, and shows it, so that it can be copied by hand where the browser blocks the clipboard.
    fn copy(self, title: &'static str, text: String) {
        js_sys::futures::spawn_local(async move {
            let title = if url::copy(&text).await {
                title
            } else {
                "The browser blocked the clipboard. Copy this:"
            };
            self.copied.set(format!("{title}\n{text}"));
        });
    }

    /// Returns a part of the view, which notifies only when that part changes.
    pub(super) fn part<T: PartialEq + Send + Sync + 'static>(self, get: fn(&View) -> T) -> Memo<T> {
        Memo::new(move |_| get(&self.view.read()))
    }

    pub(super) fn text(self, get: fn(&View) -> String) -> Memo<String> {
        self.part(get)
    }

    /// Returns a row. It is empty between the row's removal and that of its elements.
    pub(super) fn row(self, index: usize) -> Memo<Row> {
        Memo::new(move |_| {
            self.view
                .read()
                .rows
                .get(index)
                .cloned()
                .unwrap_or_default()
        })
    }

    /// Draws each row with `draw`, and again only when their number changes.
    pub(super) fn each_row(self, draw: fn(Self, usize) -> AnyView) -> AnyView {
        let count = self.part(|view| view.rows.len());
        let rows = move || {
            (0..count.get())
                .map(|index| draw(self, index))
                .collect::<Vec<_>>()
        };
        rows.into_any()
    }
}
