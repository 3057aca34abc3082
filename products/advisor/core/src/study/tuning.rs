//! Runs the searches of a study: one for each policy on the whole recording, and one for the advice.

use quorate_traces::Trace;
use quorate_traces::arithmetic::product;

use super::advice::Advising;
use super::dials::{Dial, Dials};
use super::metrics::MEMORY;
use super::player::{Bill, Player, percentile};
use super::search::Search;
use super::selection::Selection;
use super::{Findings, Frontier, Point, Study, StudyError, Subject, verdict};
use crate::Source;
use crate::comparison::Progress;
use crate::feed::Feed;
use crate::sweep::pareto_front;

/// Tunes every policy of a [`Study`] with the same effort, and compares their costs at equal overload.
///
/// It runs one replay at a time, so that you can show progress, or drop it to cancel.
#[derive(Clone, Debug)]
pub struct Tuning<'a> {
    study: &'a Study,
    player: Player<'a>,
    /// The player of the advice, which the user's bounds do not restrict.
    free_player: Player<'a>,
    /// The result of the policy whose overload is the budget.
    reference: Bill,
    /// One for each scored policy.
    searches: Vec<Search>,
    advising: Option<Advising<'a>>,
    total: u64,
}

impl<'a> Tuning<'a> {
    /// Prepares the searches. If `advised` names a policy, the findings include advice for it, and its overload is the
    /// budget of the comparison. Otherwise the budget is the overload of the first `quorate` policy, or of the first.
    ///
    /// # Errors
    ///
    /// Fails if no policy has a score, or if `advised` has none.
    pub fn new(
        study: &'a Study,
        trace: &'a Trace,
        advised: Option<&str>,
    ) -> Result<Self, StudyError> {
        let mut scored = study.scored.iter();
        let reference = match advised {
            Some(name) => scored.find(|(it, _)| it.name == name),
            None => scored
                .find(|(it, _)| verdict::is_ours(it))
                .or(study.scored.first()),
        };
        let Some((reference, feed)) = reference else {
            let mut unscored = study.findings.unscored.iter();
            let reason = unscored.find(|it| advised.is_none_or(|name| it.policy == name));
            let text = reason.map_or("there is no such policy to tune", |it| &it.text);
            return Err(StudyError::NoScore(text.to_owned()));
        };
        let player = study.player(trace)?;
        let free_player = study.free_player(trace)?;
        let bill = player.play(&reference.name, &reference.policy);
        let minimums = minimums(&player, reference);
        let search = |(subject, feed): &(Subject, Feed)| {
            let least = u32::from(subject.policy.strategy().needs_a_node());
            let minimums: Vec<_> = minimums.iter().map(|&it| it.max(least)).collect();
            let (dials, interval) = (Dials::of(subject), player.recording.interval());
            Search::new(
                &subject.name,
                dials,
                |dial| follows_load(dial, feed),
                &minimums,
                bill.overload,
                interval,
            )
        };
        let mut tuning = Self {
            study,
            reference: bill,
            searches: study.scored.iter().map(search).collect(),
            advising: advised.map(|_| Advising::new(study, &free_player, reference, feed)),
            player,
            free_player,
            total: 0,
        };
        tuning.total = tuning.ticks_left();
        Ok(tuning)
    }

    /// Skips the comparison at equal overload, so that the findings have no frontiers.
    #[must_use]
    pub fn advice_only(mut self) -> Self {
        self.searches.clear();
        self.total = self.ticks_left();
        self
    }

    /// Runs at most one replay. Returns `false` if none was left.
    pub fn advance(&mut self) -> bool {
        let advice = self
            .advising
            .as_mut()
            .and_then(|it| it.selection.as_mut().ok());
        advice.is_some_and(|search| search.advance(&self.free_player))
            || self
                .searches
                .iter_mut()
                .any(|search| search.advance(&self.player))
    }

    /// Returns the progress in ticks. The total is an upper bound.
    pub fn progress(&self) -> Progress {
        Progress {
            done: self.total - self.ticks_left(),
            total: self.total,
        }
    }

    /// Runs the remaining replays, and returns the study's findings with the results.
    pub fn finish(mut self) -> Findings {
        while self.advance() {}
        let mut findings = self.study.findings.clone();
        if let Some(advising) = &self.advising {
            advising.report(&self.free_player, &mut findings);
        }
        let subjects = self.study.scored.iter().map(|(subject, _)| subject);
        for (subject, search) in subjects.clone().zip(&mut self.searches) {
            let mut frontier = frontier(&self.player, subject, search);
            // Readers compare the proposals with this figure, so it must come from the same fleet.
            if let Some(advising) = &self.advising
                && findings
                    .advice
                    .as_ref()
                    .is_some_and(|it| it.policy == subject.name)
            {
                frontier.current = advising.today.outcome();
            }
            findings.frontiers.push(frontier);
        }
        let budget = self.reference.outcome().under_provisioned_min;
        findings.overload_budget_min = Some(budget);
        let compared: Vec<_> = subjects.zip(&findings.frontiers).collect();
        let verdict = verdict::comparison(&compared, budget);
        findings.headline.extend(verdict);
        findings
    }

    fn ticks_left(&self) -> u64 {
        let advice = self
            .advising
            .as_ref()
            .and_then(|it| it.selection.as_ref().ok());
        let replays = self.searches.iter().map(Search::replays_left);
        replays
            .chain(advice.map(Selection::replays_left))
            .sum::<u64>()
            * self.player.recording.length()
    }
}

fn frontier(player: &Player<'_>, subject: &Subject, search: &mut Search) -> Frontier {
    search.try_values(player, search.dials.values());
    let current = player.play(&subject.name, &subject.policy);
    let point = |(values, bill)| Point::new(&search.dials, values, bill);
    let trials: Vec<_> = search.trials().collect();
    let axes = trials
        .iter()
        .map(|(_, bill)| [bill.node_seconds, bill.overload.0]);
    let axes: Vec<_> = axes.collect();
    let mut front = pareto_front(&axes);
    front.dedup_by_key(|index| axes[*index]);
    Frontier {
        policy: subject.name.clone(),
        current: current.outcome(),
        matched: search.best().map(point),
        points: front
            .into_iter()
            .map(|index| point(trials[index]))
            .collect(),
        tried: trials.len(),
    }
}

/// Whether the metric of a target changes with the load. The replay says nothing about a target on a constant,
/// and a target on memory guards against failures that it does not model.
pub(super) fn follows_load(dial: &Dial, feed: &Feed) -> bool {
    let mut mappings = feed.formulas.iter().map(|it| &it.mapping);
    let mapping = mappings.find(|it| Some(&it.metric) == dial.metric.as_ref());
    mapping.is_none_or(|it| it.source != Source::Constant && it.metric != MEMORY)
}

/// The minimums to try: the policy's own, two, and the demand at two quantiles.
///
/// A minimum is lowered to no less than two, because the replay knows nothing of failures.
pub(super) fn minimums(player: &Player<'_>, subject: &Subject) -> Vec<u32> {
    let (model, bounds) = (&player.model, subject.policy.bounds());
    let mut ticks_by_demand = vec![0_u64; model.bounds.max_nodes() as usize + 1];
    for count in player.recording.counts() {
        let load = product(count, model.peak_nodes);
        ticks_by_demand[model.demanded(load, player.recording.full_milli()) as usize] += 1;
    }
    let floor = bounds.min_nodes().min(2);
    let [low, high] =
        [30, 80].map(|it| percentile(&ticks_by_demand, it).clamp(floor, bounds.max_nodes()));
    let own = bounds.min_nodes();
    let mut minimums = vec![floor, own.min(low), own.clamp(low, high), own.max(high)];
    minimums.dedup();
    minimums
}
