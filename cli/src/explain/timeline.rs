//! Orders the lines by their times, and by Raft's terms where the two disagree.

use std::collections::{BTreeMap, BTreeSet};

use super::elections::{Election, LOGGING_DELAY};
use super::event::{Event, Time};
use super::words::{date, time_of_day};

#[derive(Debug)]
pub(super) struct Line {
    pub(super) at: Time,
    pub(super) precision: Precision,
    /// The line comes after the elections up to this term.
    pub(super) term: u64,
    pub(super) text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Precision {
    Exact,
    /// The terms put the line after one with a later time.
    Contradicted,
    /// The event has no time, and this is the time of an earlier one.
    NotBefore,
    Unknown,
}

impl Line {
    pub(super) const fn new(at: Time, term: u64, text: String) -> Self {
        Self {
            at,
            precision: Precision::Exact,
            term,
            text,
        }
    }
}

/// When one node learned of each leader.
///
/// A trouble is reported late, so the `term` of its event may be newer than its beginning.
#[derive(Debug)]
pub(super) struct KnownTerms {
    learned: Vec<(Time, u64)>,
    terms: BTreeSet<u64>,
}

impl KnownTerms {
    pub(super) fn of(history: &[Event]) -> Self {
        let learned = history
            .iter()
            .filter_map(|it| Some((it.at, it.election()?.0)));
        let learned: Vec<_> = learned.collect();
        let terms = learned.iter().map(|(_, term)| *term).collect();
        Self { learned, terms }
    }

    /// Returns the last term whose leader the node knew at that time, or 0.
    pub(super) fn at(&self, time: Time) -> u64 {
        let known = self.learned.partition_point(|(at, _)| *at <= time);
        self.learned[..known].last().map_or(0, |(_, term)| *term)
    }

    /// Returns the last term whose election precedes the event.
    pub(super) fn before(&self, event: &Event) -> u64 {
        let term = event.term.unwrap_or(0);
        if self.terms.contains(&term) {
            // A node enters a term before it learns who has won it.
            self.at(event.at).max(term.saturating_sub(1))
        } else {
            term
        }
    }
}

/// Returns the elections and the other lines in one order. The elections must be in the order of their terms.
///
/// A node that is cut off stays in an old term, so a term only says what a line comes after.
pub(super) fn by_terms(elections: &[Election], others: Vec<Line>) -> Vec<Line> {
    let mut positions = BTreeMap::new();
    let mut placed = Vec::new();
    let mut latest = Time::MIN;
    for election in elections {
        latest = latest.max(election.at);
        positions.insert(election.term, latest);
        let mut line = Line::new(election.at, election.term, election.text());
        if election.at < latest {
            line.precision = Precision::Contradicted;
        }
        placed.push((latest, line));
    }
    for mut line in others {
        let election = positions.range(..=line.term).next_back();
        let position = election.map_or(line.at, |(_, at)| line.at.max(*at));
        if position - line.at > LOGGING_DELAY && line.precision == Precision::Exact {
            line.precision = Precision::Contradicted;
        }
        placed.push((position, line));
    }
    let is_election = |index: usize| index < elections.len();
    let mut placed: Vec<_> = placed.into_iter().enumerate().collect();
    placed.sort_by_key(|(index, (position, line))| {
        (*position, line.term, !is_election(*index), line.at)
    });
    placed.into_iter().map(|(_, (_, line))| line).collect()
}

/// Like [`by_terms`], for logs whose terms cannot be compared.
pub(super) fn by_clocks(elections: &[Election], mut lines: Vec<Line>) -> Vec<Line> {
    lines.extend(
        elections
            .iter()
            .map(|it| Line::new(it.at, it.term, it.text())),
    );
    lines.sort_by_key(|line| line.at);
    lines
}

/// Returns the text of the lines, with a heading for each day.
pub(super) fn text(lines: &[Line]) -> Vec<String> {
    let mut text = Vec::new();
    let mut day = None;
    for line in lines {
        let mark = match line.precision {
            Precision::Exact => ' ',
            Precision::Contradicted => '*',
            Precision::NotBefore => '+',
            Precision::Unknown => {
                text.push(format!("no time     {}", line.text));
                continue;
            }
        };
        let date = date(line.at);
        if day.replace(date) != Some(date) {
            text.push(format!("{date} (UTC)"));
        }
        text.push(format!("{}{mark} {}", time_of_day(line.at), line.text));
    }
    text
}
