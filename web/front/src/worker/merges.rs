//! Sentences about concurrent edits. The facts and the rules come from [`inspect::compare`](quorate_crdt::inspect).

use quorate_crdt::inspect::{Action, Comparison, Edit, Outcome};

use super::session::Session;
use super::text::{count, quote, shorten};
use crate::protocol::{DEVICES, Device, Sentence};

/// Describes the first conflict that a delivery decided. `comparison` is that of the receiver and the sender before it.
pub(super) fn conflict(
    session: &Session,
    comparison: &Comparison,
    devices: [Device; 2],
) -> Option<Sentence> {
    let version = session.version(devices[0]);
    // The sender may have made further edits, which have not arrived yet.
    let has_arrived = |edit: &Edit| edit.dot.is_none_or(|dot| version.contains(dot));
    let conflict = comparison
        .conflicts
        .items
        .iter()
        .find(|it| has_arrived(&it.second))?;
    let side = |edit: &Edit, device: Device| {
        let name = edit
            .writer()
            .map_or_else(|| DEVICES[device].to_owned(), |id| session.writers.name(id));
        let what = match (session.browser.is_example(), edit.action) {
            (true, Action::Wrote) if edit.preview == "true" => "ticked an item".to_owned(),
            (true, Action::Wrote) if edit.preview == "false" => "unticked an item".to_owned(),
            (true, Action::Created | Action::Wrote) => "added an item".to_owned(),
            (true, Action::Deleted) => "deleted an item".to_owned(),
            _ => what_happened(edit),
        };
        (name, what)
    };
    let (first, second) = (
        side(&conflict.first, devices[0]),
        side(&conflict.second, devices[1]),
    );
    let outcome = match conflict.outcome {
        Outcome::First => format!("{} wins", first.0),
        Outcome::Second => format!("{} wins", second.0),
        Outcome::Both => "both edits are kept".to_owned(),
    };
    Some(Sentence {
        lead: format!(
            "{} {} while {} {}: {outcome}.",
            first.0, first.1, second.0, second.1
        ),
        rest: conflict.rule.sentence().to_owned(),
    })
}

pub(super) fn without_conflict([to, from]: [Device; 2]) -> Sentence {
    Sentence {
        lead: format!(
            "{} merged its edits with those from {}.",
            DEVICES[to], DEVICES[from]
        ),
        rest: "They did not conflict, so all are kept.".to_owned(),
    }
}

/// `typed “milk”`, `wrote 7`, `deleted 3 characters`.
pub(super) fn what_happened(edit: &Edit) -> String {
    let verb = edit.action.name();
    match edit.action {
        Action::Typed | Action::Added => {
            format!("{verb} {}", quote(edit.preview.trim_matches(' ')))
        }
        Action::Created => format!("{verb} a {}", edit.preview),
        Action::DeletedText => match usize::try_from(edit.events) {
            Ok(characters) => format!("deleted {}", count(characters, "character")),
            Err(_) => verb.to_owned(),
        },
        _ if edit.preview.is_empty() => format!("{verb} it"),
        _ => format!("{verb} {}", shorten(&edit.preview, 40)),
    }
}
