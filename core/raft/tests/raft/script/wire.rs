//! Which messages a script means.

use std::collections::VecDeque;

use quorate_base::NodeId;
use quorate_raft::Message;
use quorate_testkit::Selector;

use super::Stop;
use super::words::{Words, node, senseless};

/// Some of the messages on their way: `n1->n2 append 2`, `*->n3 all`, `vote`.
#[derive(Clone, Debug)]
pub(super) struct Choice {
    pub(super) selector: Selector,
    /// The one of this number, counted from one; or all.
    nth: Option<usize>,
}

impl Choice {
    pub(super) fn parse(words: &mut Words<'_>) -> Result<Self, Stop> {
        let mut selector = Selector::default();
        let mut nth = Some(1);
        if let Some((from, to)) = words.peek().and_then(|word| word.split_once("->")) {
            words.next();
            (selector.from, selector.to) = (end_of(from)?, end_of(to)?);
        }
        while let Some(word) = words.next() {
            match word.parse() {
                Ok(number) if number > 0 => nth = Some(number),
                _ if word == "all" => nth = None,
                _ => selector.kind = Some(word.to_owned()),
            }
        }
        Ok(Self { selector, nth })
    }

    /// Takes the messages off the wire; at least one.
    pub(super) fn take(&self, wire: &mut VecDeque<Message>) -> Result<Vec<Message>, Stop> {
        let (mut matching, mut taken) = (0, Vec::new());
        wire.retain(|message| {
            let matches = self.selector.matches(message);
            matching += usize::from(matches);
            let is_taken = matches && self.nth.is_none_or(|nth| nth == matching);
            if is_taken {
                taken.push(message.clone());
            }
            !is_taken
        });
        if taken.is_empty() {
            return Err(Stop::Senseless("no such message is on its way".to_owned()));
        }
        Ok(taken)
    }
}

/// One end of a link: a node, or `*` for any.
fn end_of(word: &str) -> Result<Option<NodeId>, Stop> {
    match node(word) {
        None if word != "*" => Err(senseless("a node or *", word)),
        end => Ok(end),
    }
}

/// A link between two nodes: `n1->n2`.
pub(super) fn link(word: &str) -> Result<(NodeId, NodeId), Stop> {
    let ends = word.split_once("->");
    let link = ends.and_then(|(from, to)| Some((node(from)?, node(to)?)));
    link.ok_or_else(|| senseless("a link such as n1->n2", word))
}
