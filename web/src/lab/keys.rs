//! Keyboard shortcuts. One table, [`SHORTCUTS`], defines both the key bindings and the help dialog.
//!
//! The listener is on the window, so shortcuts work wherever the focus is. It ignores keys that the focused element
//! needs, such as letters in a text field and Space on a button.

use leptos::ev;
use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_sim::Action;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, KeyboardEvent};

use crate::lab::help;
use crate::lab::state::{LabState, Selection};
use crate::notice::Notice;
use crate::partition;
use crate::protocol::{Direction, Request};
use crate::shared::theme;

/// The action that a key triggers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// Run or pause.
    ToggleRunning,
    /// One step of the story back or forward.
    Page(Direction),
    /// One event back or forward.
    Step(Direction),
    /// One mark back or forward.
    Mark(Direction),
    /// To the start.
    ToStart,
    /// To the end.
    ToEnd,
    /// Decrease or increase the playback speed.
    Speed(Direction),
    /// Select a node by its number.
    SelectNode(u64),
    /// Inject a fault into the selected node.
    Fault(Fault),
    /// Switch between the light and dark themes.
    Theme,
    /// Open the help dialog.
    Help,
    /// Dismiss the notice, or clear the selection if there is no notice.
    Clear,
}

/// What a key does to the selected node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Crash the node's machine.
    Crash,
    /// Kill the node's process.
    Kill,
    /// Restart the node.
    Restart,
    /// Cut the node's links to all other nodes.
    Isolate,
    /// Put the node on the minority side of a partition. If a link is already cut, heal the network instead.
    Partition,
    /// Make the node start an election.
    Campaign,
}

/// One row of the help dialog, and its key bindings.
#[derive(Clone, Copy, Debug)]
pub struct Shortcut {
    /// The keys as printed on a keyboard.
    pub shown: &'static [&'static str],
    /// The description in the help dialog.
    pub help: &'static str,
    /// The bindings, by `KeyboardEvent.key`. Letters are in lower case. Shift with `,` or `.` is written as `<` or `>`,
    /// whatever the keyboard layout.
    keys: &'static [(&'static str, Command)],
}

/// All shortcuts, in the order of the help dialog.
pub const SHORTCUTS: &[Shortcut] = &[
    Shortcut {
        shown: &["Space"],
        help: "Run or pause",
        keys: &[(" ", Command::ToggleRunning)],
    },
    Shortcut {
        shown: &["←", "→"],
        help: "Go to the previous or next step of the story",
        keys: &[
            ("ArrowLeft", Command::Page(Direction::Back)),
            ("ArrowRight", Command::Page(Direction::Forward)),
        ],
    },
    Shortcut {
        shown: &[",", "."],
        help: "Step one event back or forward",
        keys: &[
            (",", Command::Step(Direction::Back)),
            (".", Command::Step(Direction::Forward)),
        ],
    },
    Shortcut {
        shown: &["Shift ,", "Shift ."],
        help: "Go to the previous or next event of the subject",
        keys: &[
            ("<", Command::Mark(Direction::Back)),
            (">", Command::Mark(Direction::Forward)),
        ],
    },
    Shortcut {
        shown: &["Home", "End"],
        help: "Go to the start or the end of the run",
        keys: &[("Home", Command::ToStart), ("End", Command::ToEnd)],
    },
    Shortcut {
        shown: &["[", "]"],
        help: "Slow down or speed up",
        keys: &[
            ("[", Command::Speed(Direction::Back)),
            ("]", Command::Speed(Direction::Forward)),
        ],
    },
    Shortcut {
        shown: &["1", "…", "9"],
        help: "Select node n1 … n9",
        keys: &[
            ("1", Command::SelectNode(1)),
            ("2", Command::SelectNode(2)),
            ("3", Command::SelectNode(3)),
            ("4", Command::SelectNode(4)),
            ("5", Command::SelectNode(5)),
            ("6", Command::SelectNode(6)),
            ("7", Command::SelectNode(7)),
            ("8", Command::SelectNode(8)),
            ("9", Command::SelectNode(9)),
        ],
    },
    Shortcut {
        shown: &["C"],
        help: "Crash the selected node, so that it goes silent",
        keys: &[("c", Command::Fault(Fault::Crash))],
    },
    Shortcut {
        shown: &["K"],
        help: "Kill the selected node’s process, so that its connections close",
        keys: &[("k", Command::Fault(Fault::Kill))],
    },
    Shortcut {
        shown: &["R"],
        help: "Restart the selected node",
        keys: &[("r", Command::Fault(Fault::Restart))],
    },
    Shortcut {
        shown: &["I"],
        help: "Isolate the selected node from all others",
        keys: &[("i", Command::Fault(Fault::Isolate))],
    },
    Shortcut {
        shown: &["P"],
        help: "Partition the selected node (or the leader) into a minority. Press again to heal",
        keys: &[("p", Command::Fault(Fault::Partition))],
    },
    Shortcut {
        shown: &["E"],
        help: "Make the selected node start an election",
        keys: &[("e", Command::Fault(Fault::Campaign))],
    },
    Shortcut {
        shown: &["Ctrl Z", "Ctrl Shift Z"],
        help: "Undo or redo your last action",
        // `undo_or_redo` handles these keys, because they have modifiers.
        keys: &[],
    },
    Shortcut {
        shown: &["T"],
        help: "Switch between the light and dark themes",
        keys: &[("t", Command::Theme)],
    },
    Shortcut {
        shown: &["?"],
        help: "Show these shortcuts",
        keys: &[("?", Command::Help)],
    },
    Shortcut {
        shown: &["Esc"],
        help: "Dismiss the notice, or clear the selection",
        keys: &[("Escape", Command::Clear)],
    },
];

/// Returns the command that is bound to a key, if any. The arguments are the `key`, `code` and `shiftKey` of the
/// keyboard event.
pub fn command(key: &str, code: &str, shift: bool) -> Option<Command> {
    let lower = key.to_ascii_lowercase();
    let key = match (code, shift) {
        ("Comma", true) => "<",
        ("Period", true) => ">",
        _ if key.chars().count() == 1 => &lower,
        _ => key,
    };
    let keys = SHORTCUTS.iter().flat_map(|shortcut| shortcut.keys);
    keys.copied()
        .find_map(|(name, command)| (name == key).then_some(command))
}

/// Handles the shortcuts for the lifetime of the page.
pub fn listen(state: LabState) {
    window_event_listener(ev::keydown, move |event| {
        if event.default_prevented() || is_for_focused_element(&event) {
            return;
        }
        if let Some(request) = undo_or_redo(&event) {
            event.prevent_default();
            state.ask(&request);
            return;
        }
        if has_modifier(&event) {
            return;
        }
        let Some(command) = command(&event.key(), &event.code(), event.shift_key()) else {
            return;
        };
        // Outside a story, the arrow keys scroll.
        if matches!(command, Command::Page(_)) && !untrack(|| state.is_guided()) {
            return;
        }
        event.prevent_default();
        execute(state, command);
    });
}

/// Returns the request for Ctrl+Z, Ctrl+Shift+Z or Ctrl+Y. The Command key works like Ctrl.
fn undo_or_redo(event: &KeyboardEvent) -> Option<Request> {
    let is_command = (event.ctrl_key() || event.meta_key()) && !event.alt_key();
    match (event.key().to_ascii_lowercase().as_str(), event.shift_key()) {
        ("z", false) if is_command => Some(Request::Undo),
        ("z", true) | ("y", _) if is_command => Some(Request::Redo),
        _ => None,
    }
}

fn has_modifier(event: &KeyboardEvent) -> bool {
    // Brackets need AltGr on many layouts, which some systems report as Ctrl and Alt.
    (event.ctrl_key() || event.meta_key() || event.alt_key())
        && !event.get_modifier_state("AltGraph")
}

/// Whether the focused element has its own use for the key.
fn is_for_focused_element(event: &KeyboardEvent) -> bool {
    let Some(target) = event
        .target()
        .and_then(|target| target.dyn_into::<HtmlElement>().ok())
    else {
        return false;
    };
    if target
        .closest("dialog")
        .is_ok_and(|dialog| dialog.is_some())
    {
        return true;
    }
    match target.tag_name().as_str() {
        // The menu of chapters keeps the focus after a choice, and the reader wants to go on from there.
        "SELECT" if target.matches(".story *") == Ok(true) => {
            !matches!(event.key().as_str(), "Escape" | "ArrowLeft" | "ArrowRight")
        }
        "INPUT" | "SELECT" | "TEXTAREA" => event.key() != "Escape",
        "A" => event.key() == "Enter",
        "BUTTON" | "SUMMARY" => matches!(event.key().as_str(), " " | "Enter"),
        _ => false,
    }
}

fn execute(state: LabState, command: Command) {
    match command {
        Command::ToggleRunning => state.toggle_running(),
        Command::Page(direction) => state.turn_page(direction),
        Command::Step(direction) => state.ask(&Request::Step(direction)),
        Command::Mark(direction) => state.seek_mark(direction),
        Command::ToStart => state.seek(Micros::ZERO),
        Command::ToEnd => state.ask(&Request::ToTheEnd),
        Command::Speed(Direction::Back) => state.set_speed(state.speed.get_untracked().slower()),
        Command::Speed(Direction::Forward) => state.set_speed(state.speed.get_untracked().faster()),
        Command::SelectNode(number) => select_node(state, NodeId(number)),
        Command::Fault(fault) => inject_fault(state, fault),
        Command::Theme => {
            theme::switch();
            super::repaint::request(state);
        }
        Command::Clear if state.notice.read_untracked().is_some() => state.notice.set(None),
        Command::Clear => state.selection.set(Selection::None),
        Command::Help => help::open(),
    }
}

fn select_node(state: LabState, id: NodeId) {
    let exists = state
        .frame
        .read_untracked()
        .nodes
        .iter()
        .any(|node| node.id == id);
    if exists {
        state.selection.set(Selection::Node(id));
    }
}

/// Applies a fault to the selected node. Without a selected node, a partition applies to the leader.
fn inject_fault(state: LabState, fault: Fault) {
    let frame = state.frame.get_untracked();
    let selected = match state.selection.get_untracked() {
        Selection::Node(node) => Some(node),
        _ if fault == Fault::Partition => frame.leader,
        _ => None,
    };
    let Some(node) = selected else {
        let remedy = "Click a node on the stage, or press its number, and try again.";
        state
            .notice
            .set(Some(Notice::info("No node is selected.", remedy)));
        return;
    };
    state.act(match fault {
        Fault::Crash => Action::Crash { node },
        Fault::Kill => Action::Kill { node },
        Fault::Restart => Action::Restart { node },
        Fault::Isolate => Action::Isolate { node },
        Fault::Campaign => Action::Campaign { node },
        Fault::Partition if frame.links.iter().any(|link| link.state.is_cut()) => Action::Heal,
        Fault::Partition => Action::Partition {
            groups: partition::around(&frame, node),
        },
    });
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_key_is_bound_once() {
        let keys: Vec<_> = SHORTCUTS
            .iter()
            .flat_map(|shortcut| shortcut.keys)
            .map(|(key, _)| *key)
            .collect();
        let distinct: BTreeSet<_> = keys.iter().collect();
        assert_eq!(distinct.len(), keys.len());
    }

    #[test]
    fn letters_work_in_both_cases_and_marks_on_every_layout() {
        assert_eq!(command("C", "KeyC", true), command("c", "KeyC", false));
        assert_eq!(
            command("c", "KeyC", false),
            Some(Command::Fault(Fault::Crash))
        );
        // Shift and the comma key give `<` on an American keyboard, `;` on a German one.
        for key in ["<", ";"] {
            assert_eq!(
                command(key, "Comma", true),
                Some(Command::Mark(Direction::Back))
            );
        }
        assert_eq!(
            command(",", "Comma", false),
            Some(Command::Step(Direction::Back))
        );
        assert_eq!(command("7", "Digit7", false), Some(Command::SelectNode(7)));
        assert_eq!(command("x", "KeyX", false), None);
        assert_eq!(command("F5", "F5", false), None);
    }
}
