//! Chooses the safest of the actions that the checks propose.
//!
//! A *check* is a metric and a strategy, and its *vote* is the action that it proposes. If votes were summed or
//! averaged, two idle metrics could outvote an overloaded one. Instead, the vote that keeps the most capacity wins.

use super::{Action, Direction};

/// What the Nomad Autoscaler does if a check (metric rule) fails: ignore that check, or abort the evaluation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(inline))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum OnError {
    /// Ignore the failed check and use the other checks.
    #[default]
    Ignore,
    /// Abort the evaluation without scaling.
    Fail,
}

/// Returns how to handle a failed check. The check's own setting takes precedence over the policy's. If neither is set,
/// the result is `Ignore`.
pub(crate) fn on_error(check: Option<OnError>, policy: Option<OnError>) -> OnError {
    check.or(policy).unwrap_or_default()
}

/// One check's proposed action and its group, as input to [`winner`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Vote<'a> {
    /// The name of the check's group, or an empty string if it has no group.
    pub(crate) group: &'a str,
    /// The action that the check proposes, or `None` if it has no result.
    pub(crate) action: Option<&'a Action>,
}

/// Returns the index of the vote with the safest action, or `None` if no vote has an action. `vote(index)` returns the
/// vote for each index in `0..count`.
///
/// Within a named group, votes for no change count only if the whole group votes for no change. One check can therefore
/// scale down although the rest of its group wants no change. A tie goes to the earliest vote. O(n²) for n votes.
pub(super) fn winner<'a>(count: usize, vote: impl Fn(usize) -> Vote<'a>) -> Option<usize> {
    let safer = |winner: usize, other: usize| match (vote(winner).action, vote(other).action) {
        (Some(first), Some(second)) if !second_is_safer(first, second) => winner,
        (Some(_), None) => winner,
        _ => other,
    };
    let is_first_of_group =
        |index: &usize| (0..*index).all(|other| vote(other).group != vote(*index).group);
    (0..count)
        .filter(is_first_of_group)
        .filter_map(|first| winner_of_group(first, count, &vote, safer))
        .reduce(safer)
}

/// Returns the index of the winning vote in the group whose first member has the index `first`.
///
/// The votes without a group name are treated as one group, in which votes for no change always count.
fn winner_of_group<'a>(
    first: usize,
    count: usize,
    vote: &impl Fn(usize) -> Vote<'a>,
    safer: impl Fn(usize, usize) -> usize,
) -> Option<usize> {
    let group = vote(first).group;
    let members = || (first..count).filter(|index| vote(*index).group == group);
    let direction = |index: usize| vote(index).action.map(|action| action.direction);
    let wants_no_change = |index: usize| direction(index) == Some(Direction::None);
    if !group.is_empty() && members().all(wants_no_change) {
        return Some(first);
    }
    members()
        .filter(|&index| {
            direction(index).is_some() && (group.is_empty() || !wants_no_change(index))
        })
        .reduce(safer)
}

fn second_is_safer(first: &Action, second: &Action) -> bool {
    let changes_count = first.direction != Direction::None;
    second.direction > first.direction
        || (changes_count && second.direction == first.direction && second.count > first.count)
}
