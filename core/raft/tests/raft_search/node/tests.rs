//! Runs the searches of one node, and shows that they can fail.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::Mutex;

use quorate_raft::Input;
use quorate_testing::operations_of;
use quorate_testkit::{Rule, RuleSet};

use super::Search;
use super::model::Node;
use super::suite::searches;
use crate::host::Event;
use crate::runner::{extra_depth, run_all, selection};
use crate::search::{Broken, take};

const REFERENCE: &str = include_str!("../../../../../docs/reference/raft.md");

#[test]
fn no_short_sequence_of_inputs_breaks_a_rule() {
    let covered = Mutex::new((RuleSet::default(), BTreeSet::new()));
    run_all(
        &searches(),
        |it| &it.name,
        |search| {
            let (mut node, start) = Node::start(search, |_| {})?;
            let extent = node.search(start, extra_depth())?;
            let (rules, types) = &mut *covered.lock().unwrap();
            *rules = rules.union(node.tested());
            types.extend(node.accepted().flat_map(types_of));
            Ok(extent)
        },
    );
    if !selection().is_empty() {
        return;
    }
    let (rules, types) = covered.into_inner().unwrap();
    let untested: Vec<_> = Rule::ALL
        .iter()
        .filter(|it| !rules.contains(**it))
        .collect();
    assert!(
        untested.is_empty(),
        "no step could have broken {untested:?}"
    );
    let all = operations_of(&["quorate::raft::Input", "quorate::raft::Body"]);
    let missing: Vec<_> = all.iter().filter(|it| !types.contains(*it)).collect();
    assert!(missing.is_empty(), "the alphabet lacks {missing:?}");
}

#[test]
fn the_reference_lists_every_rule() {
    let rows = Rule::ALL
        .iter()
        .map(|it| format!("| `{it:?}` | {} | {} |\n", it.statement(), it.property()));
    let table: String = rows.collect();
    assert!(
        REFERENCE.contains(&format!("|---|\n{table}\n")),
        "the table should be:\n{table}"
    );
}

#[test]
fn a_promise_outlasts_a_refusal_and_a_restart() {
    let run = [
        "n3 t2 pre-vote-reply refused for 2",
        "+almost n3 t2 vote 1@1",
    ];
    assert_eq!(replay("a promise", &run), Ok(()));
    assert_eq!(
        replay("a promise", &["restart torn 0", "+almost campaign"]),
        Ok(())
    );
}

/// The other injected bugs only harm liveness, or are outside the step function.
#[cfg(feature = "mutants")]
#[test]
fn the_searches_find_the_injected_bugs() {
    use quorate_raft::Bug;

    let bugs = [
        (
            Bug::CommitsOlderTerm,
            "elected with defaults",
            Rule::CommitsOwnTerm,
        ),
        (
            Bug::StepDownForgetsVote,
            "candidate with defaults",
            Rule::OneVotePerTerm,
        ),
        (
            Bug::VotesBeforeStoring,
            "a slow voter",
            Rule::SendsDurableTerm,
        ),
        (
            Bug::AcksBeforeStoring,
            "a slow leader",
            Rule::SendsDurableTerm,
        ),
        (
            Bug::CommitsWithoutQuorum,
            "elected with defaults",
            Rule::CommitHasQuorum,
        ),
        (
            Bug::AllowsOverlappingChanges,
            "changes of a new leader",
            Rule::OneChangeAtATime,
        ),
        (
            Bug::CampaignsWithAppliedMembership,
            "a candidate with the change add n4",
            Rule::MembershipFollowsLog,
        ),
        (
            Bug::TrustsStaleWrites,
            "a replaced write, synced",
            Rule::AppliesInOrder,
        ),
        (
            Bug::TruncatesWithoutConflict,
            "follower with defaults",
            Rule::DeletesOnlyConflicts,
        ),
        (
            Bug::CommitsBeyondMatch,
            "follower with defaults",
            Rule::FollowerCommitsOnlyMatches,
        ),
        (
            Bug::StoresHardStateFirst,
            "a slow follower",
            Rule::RestartRecoversDisk,
        ),
        (
            Bug::PreVoteIgnoresLog,
            "candidate with defaults",
            Rule::PreVoteIsHarmless,
        ),
        (Bug::LeaseLastsTooLong, "a lease", Rule::LeaseAllowsForDrift),
    ];
    for (bug, name, rule) in bugs {
        let search = named(name);
        let start = || Node::start(&search, |config| config.injected_bug = Some(bug));
        let failure = start()
            .and_then(|(mut node, start)| node.search(start, 0))
            .expect_err(name);
        println!("{bug:?}: {failure:?}");
        assert_eq!(failure.broken, Broken::Rule(rule), "{bug:?}");
        if let Ok((mut node, mut state)) = start() {
            let replayed = failure
                .run
                .iter()
                .try_for_each(|it| take(&mut node, &mut state, it).map(drop));
            assert_eq!(replayed, Err(failure.broken), "{bug:?}");
        }
    }
}

/// Repeats a run that a search has printed. An input that the node now rejects has no effect.
fn replay(name: &str, run: &[&str]) -> Result<(), Broken> {
    let search = named(name);
    let (mut node, mut state) = Node::start(&search, |_| {}).map_err(|it| it.broken)?;
    run.iter()
        .try_for_each(|it| take(&mut node, &mut state, it).map(drop))
}

fn named(name: &str) -> Search {
    let found = searches().into_iter().find(|it| it.name == name);
    found.unwrap_or_else(|| panic!("no search is named \"{name}\""))
}

/// Returns the variants of `Input` and `Body` that an event passes to the node.
fn types_of(event: &Event) -> Vec<String> {
    let name = |of, value: &dyn Debug| format!("{of}::{}", first_word(&format!("{value:?}")));
    match event {
        Event::Input(input @ Input::Receive(message)) => {
            vec![name("Input", input), name("Body", &message.body)]
        }
        Event::Input(input) => vec![name("Input", input)],
        Event::Sync { .. } => vec!["Input::Persisted".into()],
        Event::Apply { .. } => vec!["Input::Applied".into()],
        Event::Wait(_) | Event::Snapshot | Event::Restart { .. } => Vec::new(),
    }
}

fn first_word(text: &str) -> &str {
    text.split([' ', '(']).next().unwrap()
}
