//! The state machine of the nodes: it writes down the commands, each client's once.

use std::sync::Arc;

use quorate_raft::sessions::{Command, Limits, Outcome, Sessions};

use super::settings::InjectedBug;

/// What the commands led to.
#[derive(Clone, Debug)]
pub(super) struct Machine {
    /// The commands that took effect, in order.
    pub(super) commands: Vec<String>,
    pub(super) sessions: Sessions,
    /// What the last command of a session came to.
    pub(super) outcome: String,
}

impl Machine {
    pub(super) fn new(bug: InjectedBug) -> Self {
        Self {
            commands: Vec::new(),
            sessions: sessions(bug),
            outcome: "none".to_owned(),
        }
    }

    /// Applies the payload of an entry: a command of a session, or just text.
    pub(super) fn apply(&mut self, index: u64, payload: &[u8]) {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let Ok(command) = Command::decode(payload) else {
            self.commands.push(text(payload));
            return;
        };
        let commands = &mut self.commands;
        let applied = self.sessions.apply(index, command, |payload| {
            commands.push(text(payload));
            Arc::from(format!("{}", commands.len()).as_bytes())
        });
        self.outcome = match applied {
            Ok(Outcome::Opened { session, .. }) => format!("opened {session}"),
            Ok(Outcome::Executed { reply }) => format!("executed {}", text(&reply)),
            Ok(Outcome::Repeated { reply }) => format!("repeated {}", text(&reply)),
            Ok(Outcome::Acknowledged) => "acknowledged".to_owned(),
            Ok(Outcome::Closed) => "closed".to_owned(),
            Err(error) => format!("refused: {error}"),
        };
    }
}

#[cfg(feature = "mutants")]
fn sessions(bug: InjectedBug) -> Sessions {
    match bug {
        Some(bug) => Sessions::with_bug(Limits::default(), bug),
        None => Sessions::new(Limits::default()),
    }
}

#[cfg(not(feature = "mutants"))]
fn sessions(InjectedBug::None: InjectedBug) -> Sessions {
    Sessions::new(Limits::default())
}
