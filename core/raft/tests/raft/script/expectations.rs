//! Compares what a script expects with what is there.

use quorate_base::NodeId;

use super::Stop;
use super::facts::{self, Facts, KEYS};
use super::wire::{Choice, link};
use super::words::{Words, senseless};
use super::world::World;

/// What is otherwise than expected; `None` if nothing is.
pub(super) fn check(world: &World, expected: &str) -> Result<Option<String>, Stop> {
    let mut words = Words::of(expected);
    if words.takes("wire") {
        return check_wire(world, &mut words);
    }
    let nodes = if words.takes("all") {
        world.cluster.ids()
    } else {
        words.nodes()
    };
    if nodes.is_empty() {
        return Err(senseless("nodes, `all` or `wire`", expected));
    }
    let mut differences = Vec::new();
    for id in nodes {
        let difference = check_node(world, id, words.clone())?;
        differences.extend(difference.map(|actual| format!("{id} {actual}")));
    }
    Ok((!differences.is_empty()).then(|| differences.join("\n             ")))
}

fn check_node(world: &World, id: NodeId, mut words: Words<'_>) -> Result<Option<String>, Stop> {
    let node = world.node(id)?;
    if words.takes("disk") {
        return compare(&facts::of_disk(&node.disk), &words.rest());
    }
    let (is_about_membership, is_about_counted) =
        (words.takes("membership"), words.takes("counts"));
    if !is_about_membership && !is_about_counted && !words.takes("peers") {
        return compare(&facts::of_node(world, node), &words.rest());
    }
    let Some(raft) = &node.raft else {
        return Ok(Some("down".to_owned()));
    };
    if is_about_membership {
        return compare(&facts::of_membership(raft.membership()), &words.rest());
    }
    if is_about_counted {
        return compare(
            &facts::of_membership(raft.counted_membership()),
            &words.rest(),
        );
    }
    let mut differences = Vec::new();
    for clause in words.rest().join(" ").split(',') {
        let mut words = Words::of(clause);
        let peer = words.node()?;
        let difference = match raft.progress(peer) {
            Some(progress) => compare(&facts::of_progress(progress), &words.rest())?,
            None => (words.peek() != Some("nothing")).then(|| "nothing".to_owned()),
        };
        differences.extend(difference.map(|actual| format!("{peer} {actual}")));
    }
    Ok((!differences.is_empty()).then(|| format!("peers {}", differences.join(", "))))
}

/// `n1->n2 append commit 3, heartbeat` is all there is on that link, in this order; `empty` is the
/// whole wire.
fn check_wire(world: &World, words: &mut Words<'_>) -> Result<Option<String>, Stop> {
    let messages: Vec<_> = if words.takes("empty") {
        words.end()?;
        world.cluster.wire.iter().collect()
    } else {
        let ends = words.word("a link")?;
        link(ends)?;
        let selector = Choice::parse(&mut Words::of(ends))?.selector;
        let wire = world.cluster.wire.iter();
        wire.filter(|message| selector.matches(message)).collect()
    };
    let actual: Vec<Facts> = messages
        .iter()
        .map(|message| facts::of_message(message))
        .collect();
    let expected = words.rest().join(" ");
    let expected: Vec<&str> = match expected.as_str() {
        "" | "nothing" => Vec::new(),
        some => some.split(',').collect(),
    };
    let mut is_equal = expected.len() == actual.len();
    for (facts, expected) in actual.iter().zip(&expected) {
        let words: Vec<&str> = expected.split_whitespace().collect();
        is_equal &= compare(facts, &words)?.is_none();
    }
    let shown = messages
        .iter()
        .zip(&actual)
        .map(|(message, facts)| format!("{}->{} {}", message.from, message.to, facts.join(" ")));
    Ok((!is_equal).then(|| shown.collect::<Vec<_>>().join(", ")))
}

/// The facts of the keys that are expected, if one of them is not as expected. `?` alone shows
/// everything.
fn compare(facts: &Facts, expected: &[&str]) -> Result<Option<String>, Stop> {
    if expected == ["?"] {
        return Ok(Some(facts.join(" ")));
    }
    let mut clauses: Vec<Vec<&str>> = Vec::new();
    for word in expected {
        let is_value = clauses
            .last()
            .is_some_and(|clause| !takes_key(clause, word));
        match clauses.last_mut() {
            Some(clause) if is_value => clause.push(word),
            _ if KEYS.contains(word) => clauses.push(vec![word]),
            _ => return Err(senseless("something that can be seen", word)),
        }
    }
    let is_there = |clause: &Vec<&str>| facts.contains(&clause.join(" "));
    if clauses.iter().all(is_there) {
        return Ok(None);
    }
    Ok(Some(facts.join(" ")))
}

/// Whether `word` begins a new fact after what there is of `clause`.
fn takes_key(clause: &[&str], word: &str) -> bool {
    KEYS.contains(&word) && !matches!(clause, ["command" | "change", ..])
}
