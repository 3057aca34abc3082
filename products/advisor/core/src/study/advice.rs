//! Turns the selected settings into advice: the proposals, a headline and warnings.

use quorate_base::Micros;
use quorate_manifests::edit;

use super::dials::Dials;
use super::player::{Bill, Player};
use super::scope::Scope;
use super::selection::{Candidate, MIN_SAVING_PERCENT, Selection};
use super::verdict::percent_less;
use super::{
    Advice, Findings, Offer, Period, Point, Proposal, Study, Subject, WarningKind, headline,
};
use crate::feed::Feed;
use crate::number::Span;

/// The shortest recording that gets advice.
const MIN_DURATION: Micros = Micros::from_secs(12 * 3_600);
const MIN_ROWS: usize = 96;

/// Below this, a recording says little about the next week. A few rows may be missing.
const FOUR_DAYS: Micros = Micros::from_secs(95 * 3_600);

/// The advice for one policy, in progress.
#[derive(Clone, Debug)]
pub(super) struct Advising<'a> {
    pub(super) scope: Scope<'a>,
    pub(super) today: Bill,
    /// The search, or the reason why there can be no advice.
    pub(super) selection: Result<Selection<'a>, String>,
}

impl<'a> Advising<'a> {
    pub(super) fn new(
        study: &'a Study,
        player: &Player<'_>,
        subject: &'a Subject,
        feed: &'a Feed,
    ) -> Self {
        let scope = Scope {
            study,
            subject,
            feed,
        };
        let today = player.play(&subject.name, &subject.policy);
        Self {
            scope,
            today,
            selection: check(scope, player).map(|()| Selection::new(scope, player, today)),
        }
    }

    /// Adds the advice, its sentence of the headline and its warnings.
    pub(super) fn report(&self, player: &Player<'_>, findings: &mut Findings) {
        let subject = self.scope.subject;
        let mut advice = self.without_proposals(player);
        let low_maximum = self.unchecked_low_maximum(player);
        let answer = match (self.take_back(player, &mut advice), &self.selection) {
            (Some(headline), _) => Ok(headline),
            (None, Ok(selection)) => {
                let answer = self.propose(player, selection, &mut advice);
                let warnings = self.warnings(player, &selection.dials, &advice);
                findings.warnings.extend(warnings);
                answer.ok_or_else(|| match &low_maximum {
                    Some(fact) => format!("it {fact}, in a replay that is unchecked"),
                    None => self.explain(player, selection, &mut advice),
                })
            }
            (None, Err(reason)) => {
                advice.cheapest = refusal(format!("There is no advice, because {reason}."));
                advice.safest = advice.cheapest.clone();
                Err(reason.clone())
            }
        };
        findings.headline.push(match &answer {
            Ok(headline) => headline.clone(),
            Err(_) if let Some(fact) = &low_maximum => format!(
                "{} {fact}. Raise its maximum if this replay matches your service. To check that, record its number \
                 of replicas too.",
                subject.title()
            ),
            Err(reason) if advice.is_kept => {
                format!("Keep {} as it is: {reason}.", subject.title())
            }
            Err(reason) => format!("No advice for {}: {reason}.", subject.title()),
        });
        advice.reason = answer.err();
        for caveat in self.caveats(player, &advice) {
            advice.caveats.push(caveat.text.clone());
            findings.warnings.push(caveat);
        }
        // Someone who has to record again after a mismatch needs to know this too.
        if (MIN_DURATION..FOUR_DAYS).contains(&player.duration()) && !self.scope.study.is_invented {
            let text =
                "The recording has less than four days of load. Record two weeks if you can.";
            findings
                .warnings
                .push(self.warning(WarningKind::ShortRecording, text));
        }
        findings.advice = Some(advice);
    }

    #[expect(clippy::cast_precision_loss, reason = "the figures are for display")]
    fn without_proposals(&self, player: &Player<'_>) -> Advice {
        let subject = self.scope.subject;
        let period = Period {
            start: player.recording.trace().start().to_string(),
            hours: player.duration().0 as f64 / 3.6e9,
        };
        let budget = self.scope.study.overload_budget.0 as f64 / 6e7;
        Advice {
            policy: subject.name.clone(),
            file: subject.manifest.as_ref().map(|it| it.path.clone()),
            chosen_on: period.clone(),
            tested_on: period,
            today: self.today.outcome(),
            cheapest: refusal(format!(
                "No change saves {MIN_SAVING_PERCENT}% within the overload budget."
            )),
            safest: refusal(
                "There is little overload, or no change halves it for free.".to_owned(),
            ),
            trade_off: None,
            budget_min_per_day: budget,
            expected_min_per_day: self.tolerated().0 as f64 / 6e7,
            reason: None,
            is_kept: false,
            is_demand_unknown: false,
            busiest_ratio: self
                .scope
                .study
                .evidence
                .usual_ratio
                .map(|it| (it / 10) as f64 / 1e2),
            possibility: None,
            load_test_percent: None,
            caveats: Vec::new(),
        }
    }

    /// The overload that a step may add to a later day, whose bursts the recording lacks. `bench/advice` checks it.
    fn tolerated(&self) -> Micros {
        let budget = self.scope.study.overload_budget;
        budget + budget + Micros::from_secs(180)
    }

    /// Proposes the earlier CPU target if the fleet has done worse since it was raised, and returns the headline.
    ///
    /// This needs no close replay, because saturated pods can be the reason for a mismatch.
    fn take_back(&self, player: &Player<'_>, advice: &mut Advice) -> Option<String> {
        let Scope { study, subject, .. } = self.scope;
        let dials = Dials::of(subject);
        let (index, earlier) = self.scope.earlier_target(&dials)?;
        let mut values = dials.values();
        if earlier >= values[index] || check_manifest(subject).is_err() {
            return None;
        }
        values[index] = earlier;
        let target = self.scope.cpu_target(&subject.policy)? / 100;
        let tolerated = self.tolerated().as_secs() / 60;
        let history = &study.evidence.history;
        let harm = history.harm(target, study.levels.overload.into(), tolerated)?;
        let instruction = headline::instruction(subject.title(), &dials, &values);
        let edited = dials.apply(&values)?;
        let bill = player.play(&subject.name, &edited.policy);
        let mut offer = self.offer(
            &dials,
            &Candidate {
                values,
                edited,
                bill,
            },
            false,
        );
        offer.text = format!("Since the target was raised, {harm}.");
        let headline = format!("{instruction} {}", offer.text);
        advice.cheapest = refusal("Undo the last change first.".to_owned());
        advice.safest = advice.cheapest.clone();
        advice.trade_off = Some(offer);
        advice.is_demand_unknown = true;
        Some(headline)
    }

    /// Adds the proposals to `advice`, and returns the headline for the first.
    fn propose(
        &self,
        player: &Player<'_>,
        selection: &Selection<'_>,
        advice: &mut Advice,
    ) -> Option<String> {
        let dials = &selection.dials;
        let today = advice.today;
        let instruction =
            |it: &Candidate| headline::instruction(self.scope.subject.title(), dials, &it.values);
        let relief = |it: &Candidate| {
            let gain = headline::relief(it.bill.outcome(), today);
            let mut text = format!("{} {gain}", instruction(it));
            if self.scope.study.levels.is_cut_off {
                text += " Its pods seem saturated, so the real cost can be far higher.";
            }
            text
        };
        let may_spend = self.scope.holds_cost().is_none();
        if let Some(candidate) = selection.higher_maximum(player) {
            // Measured against a fleet that cannot grow, other settings would look better than they are.
            advice.cheapest = refusal(
                "The maximum is too low for the replayed peak. Settle that first.".to_owned(),
            );
            advice.safest = advice.cheapest.clone();
            advice.trade_off = may_spend.then(|| self.offer(dials, &candidate, false));
            return may_spend.then(|| relief(&candidate));
        }
        let mut first = None;
        let cheapest = selection.cheapest();
        let is_larger = |it: &&Candidate| {
            cheapest.is_none_or(|own| it.bill.node_seconds < own.bill.node_seconds)
        };
        advice.possibility = selection
            .possible()
            .filter(is_larger)
            .map(|it| Point::new(dials, &it.values, it.bill));
        advice.load_test_percent = selection.withheld().map(|(_, percent)| percent);
        if let Some(candidate) = cheapest {
            advice.cheapest = self.offer(dials, candidate, true);
            let saving = headline::saving(candidate.bill.outcome(), today);
            first = Some(format!("{} {saving}", instruction(candidate)));
        }
        if let Some(candidate) = selection.safest(0) {
            advice.safest = self.offer(dials, candidate, false);
            first.get_or_insert(relief(candidate));
        } else if may_spend && let Some(candidate) = selection.safest(selection.max_price()) {
            advice.trade_off = Some(self.offer(dials, candidate, false));
            first.get_or_insert(relief(candidate));
        }
        first
    }

    /// Such as `allows 18 replicas, but the peak needs 27`, if that overloads the fleet in an unchecked replay.
    ///
    /// Such a replay justifies no proposal that costs more, but the user must learn the cause first.
    fn unchecked_low_maximum(&self, player: &Player<'_>) -> Option<String> {
        let Scope { study, subject, .. } = self.scope;
        let selection = self.selection.as_ref().ok()?;
        let (maximum, needed) = (subject.policy.bounds().max_nodes(), study.needed);
        let is_low = !subject.is_built_in && maximum < needed.min(study.model.bounds.max_nodes());
        let is_overloaded = || {
            player.percent(self.today.overload) >= 1 || selection.higher_maximum(player).is_some()
        };
        (is_low && !self.scope.is_checked() && is_overloaded())
            .then(|| format!("allows {maximum} replicas, but the peak needs {needed}"))
    }

    /// Returns the reason why nothing is proposed. Marks today's settings as kept, unless something is wrong with them.
    fn explain(
        &self,
        player: &Player<'_>,
        selection: &Selection<'_>,
        advice: &mut Advice,
    ) -> String {
        let policy = &self.scope.subject.policy;
        let is_overloaded = player.percent(self.today.overload) >= 1;
        if let Some(percent @ MIN_SAVING_PERCENT..) = selection.cost_of_memory(player) {
            format!(
                "memory decides its size, and causes {percent}% of its cost; check the memory request and target"
            )
        } else if !self.scope.is_safe(policy) && self.scope.study.levels.is_cut_off {
            "its CPU target is too close to the usage at which its pods seem saturated. Lower the target".to_owned()
        } else if !self.scope.is_safe(policy) {
            "its CPU target is too close to its CPU limit. Lower the target, or raise the limit"
                .to_owned()
        } else if let Some(reason) = self.scope.holds_cost()
            && (is_overloaded || selection.higher_maximum(player).is_some())
        {
            reason.to_owned()
        } else if is_overloaded {
            format!(
                "it is often overloaded ({:.0} min a day), and nothing halves that for {}% more cost",
                advice.today.under_provisioned_min * 24.0 / advice.tested_on.hours,
                selection.max_price()
            )
        } else if let Some(size) = self.scope.stuck_at() {
            advice.is_demand_unknown = true;
            format!(
                "it has not scaled up from {size} replicas. Either its load is steady, or its pods are saturated; \
                 if latency is high, lower the target"
            )
        } else if let Some((step, percent)) = selection.withheld() {
            advice.is_kept = true;
            let hours = step.bill.outcome().billed_node_hours;
            format!(
                "a step could save {}, but first test a pod under load at {percent}% of its CPU request",
                percent_less(hours, advice.today.billed_node_hours)
            )
        } else if advice.possibility.is_some() {
            advice.is_kept = true;
            if self.scope.rejected_target(&selection.dials).is_some() {
                advice.possibility = None;
                "its last change lowered the CPU target. If latency is still high, lower the target further"
            } else {
                "a saving needs a large step, or more CPU than a pod may be able to use, so test its pods under load first"
            }
            .to_owned()
        } else {
            advice.is_kept = true;
            let bounds = if self.scope.is_within_bounds(policy) {
                ""
            } else {
                " and the given bounds"
            };
            format!("no change saves {MIN_SAVING_PERCENT}% within the overload budget{bounds}")
        }
    }

    fn offer(&self, dials: &Dials, candidate: &Candidate, is_untested: bool) -> Offer {
        let Candidate {
            values,
            edited,
            bill,
        } = candidate;
        let manifest = self.scope.subject.manifest.as_ref();
        let files = manifest.zip(edited.manifest.as_ref());
        let gain = if is_untested {
            headline::saving
        } else {
            headline::relief
        };
        Offer {
            text: gain(bill.outcome(), self.today.outcome()),
            proposal: Some(Proposal {
                summary: headline::summary(dials, values),
                is_untested,
                changes: dials.changes(values),
                tested: bill.outcome(),
                whole: bill.outcome(),
                diff: files.map(|(old, new)| edit::diff(&old.path, &old.text, new)),
                manifest: edited.manifest.clone(),
                policy: edited.policy.clone(),
            }),
        }
    }
}

/// Fails with the reason why the autoscaler or its recording allows no advice.
fn check(scope: Scope<'_>, player: &Player<'_>) -> Result<(), String> {
    check_manifest(scope.subject)?;
    // Ignoring a history would turn the advice to undo a step into another step.
    let history = &scope.study.evidence.history;
    let has_target = scope.earlier_target(&Dials::of(scope.subject)).is_some();
    if history.target.is_some() && (history.before.is_empty() || !has_target) {
        let reason = "its last change cannot be judged. That needs its manifest and CPU request, values in \
            `earlier_cores`, and `earlier_target` in the manifest's unit";
        return Err(reason.to_owned());
    }
    let rows = player.recording.trace().rows().len();
    match &scope.study.findings.fit {
        Some(fit) if fit.policy == scope.subject.name && !fit.is_close() => {
            let cause = if scope.is_safe(&scope.subject.policy) {
                ""
            } else {
                ". Its CPU target is too close to the most that its pods can use, so lower the target"
            };
            Err(format!(
                "the replay differs from the recorded replicas by {:.1}%{cause}",
                fit.error_percent
            ))
        }
        _ if player.duration() < MIN_DURATION => Err(format!(
            "the recording is too short. It covers {}, and advice needs 12 h",
            Span(player.duration())
        )),
        _ if rows < MIN_ROWS => Err(format!(
            "the recording is too coarse. It has {rows} rows, and advice needs {MIN_ROWS}"
        )),
        _ => Ok(()),
    }
}

fn check_manifest(subject: &Subject) -> Result<(), String> {
    let manifest = subject.manifest.as_ref();
    manifest
        .and_then(|it| quorate_manifests::obstacle(&it.text, it.autoscaler.as_deref()))
        .map_or(Ok(()), Err)
}

const fn refusal(text: String) -> Offer {
    Offer {
        text,
        proposal: None,
    }
}
