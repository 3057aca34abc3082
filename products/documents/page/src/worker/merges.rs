//! Sentences about concurrent edits. The facts and the rules come from [`inspect::compare`](quorate_doc::inspect).

use quorate_crdt::Dot;
use quorate_doc::inspect::{Action, Comparison, Conflict, Edit, Outcome};

use super::example;
use super::session::Session;
use super::text::{count, quote, shorten};
use crate::protocol::{DEVICES, Device, Sentence};

/// Describes each conflict between a receiver and a sender, and returns it with the ID of the sender's edit.
///
/// Call it before the delivery: afterwards, no device may have the name of a deleted item.
pub(super) fn conflicts(
    session: &Session,
    comparison: &Comparison,
    devices: [Device; 2],
) -> Vec<(Option<Dot>, Sentence)> {
    let describe = |conflict: &Conflict| {
        let edits = [&conflict.first, &conflict.second];
        let titles = [0, 1].map(|side| item_title(session, edits[side], devices[side]));
        let [first, second] = [0, 1].map(|side| {
            let name = edits[side].writer().map(|id| session.writers.name(id));
            // A deleted item has its title only in the other copy.
            let title = titles[side].as_ref().or(titles[1 - side].as_ref());
            (
                name,
                title.map_or_else(
                    || what_happened(edits[side]),
                    |it| item_edit(edits[side], it),
                ),
            )
        });
        // A pruned deletion has no writer. The device that holds it may only have received it from the third one.
        let winner =
            |name: &Option<String>| format!("{} wins", name.as_deref().unwrap_or("the deletion"));
        let outcome = match (conflict.outcome, joined_words(session, comparison, edits)) {
            (Outcome::First, _) => winner(&first.0),
            (Outcome::Second, _) => winner(&second.0),
            (Outcome::Both, Some(word)) => {
                format!("both edits are kept, and join as {}", quote(&word))
            }
            (Outcome::Both, None) => "both edits are kept".to_owned(),
        };
        let lead = format!(
            "{} {} while {} {}: {outcome}.",
            first.0.as_deref().unwrap_or("Another device"),
            first.1,
            second.0.as_deref().unwrap_or("another device"),
            second.1
        );
        let rest = conflict.rule.sentence().to_owned();
        (conflict.second.dot, Sentence { lead, rest })
    };
    comparison.conflicts.items.iter().map(describe).collect()
}

/// The title of the example's item that a device wrote to.
fn item_title(session: &Session, edit: &Edit, device: Device) -> Option<String> {
    if !session.browser.is_example() || edit.action == Action::Deleted {
        return None;
    }
    let index = edit.path.split('/').nth(2)?.parse().ok()?;
    let doc = session.doc(device);
    Some(example::title_of(
        doc,
        doc.item(&example::checklist(), index)?,
    ))
}

fn item_edit(edit: &Edit, title: &str) -> String {
    let verb = match (edit.action, edit.preview.as_str()) {
        (Action::Wrote, "true") => "ticked",
        (Action::Wrote, "false") => "unticked",
        (Action::Created | Action::Wrote, _) => "added",
        (action, _) => action.name(),
    };
    format!("{verb} {}", quote(title))
}

/// The word that two insertions form in the merged text, if no space separates them.
fn joined_words(session: &Session, comparison: &Comparison, [a, b]: [&Edit; 2]) -> Option<String> {
    if a.action != Action::Typed || b.action != Action::Typed {
        return None;
    }
    let text = comparison.merged.read_text(&session.browser.text()?);
    [(a, b), (b, a)].into_iter().find_map(|(left, right)| {
        let end = left.preview.rsplit([' ', '\n']).next()?;
        let start = right.preview.split([' ', '\n']).next()?;
        let is_joined = text.contains(&format!("{}{}", left.preview, right.preview));
        (is_joined && !end.is_empty() && !start.is_empty()).then(|| format!("{end}{start}"))
    })
}

pub(super) fn without_conflict([to, from]: [Device; 2]) -> Sentence {
    Sentence {
        lead: format!(
            "{} merged its copy with that of {}.",
            DEVICES[to], DEVICES[from]
        ),
        rest: "The edits did not conflict, so all are kept.".to_owned(),
    }
}

/// `typed “milk”`, `wrote 7`, `deleted 3 characters`.
pub(super) fn what_happened(edit: &Edit) -> String {
    let verb = edit.action.name();
    match edit.action {
        Action::Typed | Action::Added => match edit.preview.trim_matches(' ') {
            "" => format!("{verb} {}", quote(&edit.preview)),
            trimmed => format!("{verb} {}", quote(trimmed)),
        },
        Action::Created => format!("{verb} a {}", edit.preview),
        Action::DeletedText => match usize::try_from(edit.events) {
            // The number is unknown once the tombstone is pruned.
            Ok(0) | Err(_) => verb.to_owned(),
            Ok(characters) => format!("deleted {}", count(characters, "character")),
        },
        Action::DeletedMarks => verb.into(),
        _ if edit.preview.is_empty() => format!("{verb} it"),
        _ => format!("{verb} {}", shorten(&edit.preview, 40)),
    }
}
