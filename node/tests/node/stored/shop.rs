//! The state machine of the stored directories. They hold these types, so do not change them.

use std::collections::BTreeMap;

use quorate_node::StateMachine;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Shop {
    stock: BTreeMap<String, u64>,
    notes: Vec<Note>,
    /// Shows a command that was lost or repeated.
    commands: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Note(i64, f64, Option<char>, bool, Vec<u8>);

/// One variant of each shape.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Command {
    Count,
    Note(Note),
    Take(String, u64),
    Add { name: String, count: u64 },
}

impl StateMachine for Shop {
    type Command = Command;
    type Reply = Result<u64, String>;

    fn apply(&mut self, command: Command) -> Self::Reply {
        self.commands += 1;
        match command {
            Command::Count => Ok(self.stock.len() as u64),
            Command::Note(note) => {
                self.notes.push(note);
                Ok(0)
            }
            Command::Take(name, count) => {
                let left = self.stock.get_mut(&name).ok_or("sold out")?;
                *left = left.checked_sub(count).ok_or("sold out")?;
                Ok(*left)
            }
            Command::Add { name, count } => {
                let left = self.stock.entry(name).or_default();
                *left += count;
                Ok(*left)
            }
        }
    }
}

/// The commands of two rounds. Each round is followed by [`take_ticket`] in a session of its own.
pub(super) fn rounds() -> [[Command; 7]; 2] {
    let add = |name: &str, count| Command::Add {
        name: name.into(),
        count,
    };
    let notes = [
        Note(i64::MIN, 0.5, Some('雪'), true, vec![0, 255]),
        Note(-3, -1024.25, None, false, Vec::new()),
    ];
    notes.map(|note| {
        [
            add("ticket", 100),
            add("Käse 🧀", 1 << 40),
            Command::Note(note),
            Command::Take("tent".into(), 1),
            Command::Count,
            add("a", 1),
            add("", 300),
        ]
    })
}

pub(super) fn take_ticket() -> Command {
    Command::Take("ticket".into(), 1)
}
