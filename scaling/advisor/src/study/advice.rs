//! Searches settings on the first half of a recording, selects on the third quarter, and reports on the rest.
//!
//! A part that rejects a change joins the selection of a smaller one. If no part is left for a test, a warning says so.

use quorate_base::Micros;
use quorate_manifests::edit;
use quorate_traces::arithmetic::scaled;

use super::dials::{Dial, Dials};
use super::player::{Bill, Player};
use super::scope::Scope;
use super::search::{Goal, Plan, Search};
use super::selection::{Candidate, Selection, is_gain, is_harmless};
use super::tuning::{follows_load, minimums};
use super::verdict::minutes;
use super::{
    Advice, Findings, Offer, Period, Proposal, Study, Subject, Warning, WarningKind, headline,
};
use crate::feed::{Feed, Rows};
use crate::number::Span;

/// The shortest recording that gets advice.
const MIN_DURATION: Micros = Micros::from_secs(12 * 3_600);
const MIN_ROWS: usize = 96;

/// Below this, the tested part does not hold a whole day.
const FOUR_DAYS: Micros = Micros::from_secs(96 * 3_600);

/// The end of each part of the recording, in eighths.
const EIGHTHS: [u64; 5] = [2, 4, 6, 7, 8];
/// The parts on which the search runs. Settings must meet their limit in each, which they rarely do by luck.
const SEARCHED: usize = 2;
/// The parts that the selection sees at first.
const SEEN: usize = 3;
const ALL: usize = EIGHTHS.len();

const GOALS: &[Goal; 3] = &[Goal::Cheapest, Goal::Safest, Goal::Tenth];

/// The advice for one policy, in progress.
#[derive(Clone, Debug)]
pub(super) struct Advising<'a> {
    scope: Scope<'a>,
    /// The tick at which each part ends, and the bill of today's settings for it.
    ends: [u64; 5],
    today: Vec<Bill>,
    /// Whether today's settings are overloaded for at least 1% of the searched parts.
    is_overloaded: bool,
    /// The search, or the reason why the recording allows no advice.
    pub(super) search: Result<Search, String>,
}

/// The first sentence, an offer for each goal, and the number of parts that chose them.
struct Answer {
    headline: String,
    offers: [Offer; 3],
    seen: usize,
}

impl Answer {
    fn has_proposal(&self) -> bool {
        self.offers.iter().any(|it| it.proposal.is_some())
    }
}

/// The first part of the reported period, after `seen` parts have chosen.
const fn first_reported(seen: usize) -> usize {
    if seen == ALL { SEEN } else { seen }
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
        let ends = EIGHTHS.map(|eighths| player.recording.length() * eighths / 8);
        let today = player.play(&subject.name, &subject.policy, &ends);
        let is_overloaded =
            Bill::sum(&today[..SEARCHED]).overload.0 >= (player.duration().0 / 200).max(1);
        let search = check_recording(scope, player).map(|()| {
            let dials = Dials::of(subject).within(study.given_bounds);
            let plan = Plan {
                goals: &GOALS[..if is_overloaded { 3 } else { 2 }],
                ends: ends[..SEARCHED].to_vec(),
                limits: today[..SEARCHED].to_vec(),
                minimums: match scope.holds_bounds(&dials) {
                    Some(_) => Vec::new(),
                    None => minimums(player, subject, ends[SEARCHED - 1]),
                },
                limits_depth: true,
            };
            let moves =
                |dial: &Dial| scope.holds_target(dial).is_none() && follows_load(dial, feed);
            Search::new(
                &subject.name,
                dials,
                moves,
                |policy| scope.is_safe(policy),
                plan,
                player.recording.interval(),
            )
        });
        Self {
            scope,
            ends,
            today,
            is_overloaded,
            search,
        }
    }

    /// The bill of today's settings for the whole recording.
    pub(super) fn whole_today(&self) -> Bill {
        Bill::sum(&self.today)
    }

    /// Adds the advice, its sentence of the headline and its warnings.
    pub(super) fn report(&self, player: &Player<'_>, findings: &mut Findings) {
        let subject = self.scope.subject;
        let answer = match &self.search {
            Ok(search) => self.answer(player, search),
            Err(reason) => Answer {
                headline: format!("No advice for {}: {reason}.", subject.title()),
                offers: GOALS.map(|_| refusal(format!("There is no advice, because {reason}."))),
                seen: SEEN,
            },
        };
        let [cheapest, safest, trade_off] = answer.offers;
        let reported = first_reported(answer.seen);
        let advice = Advice {
            policy: subject.name.clone(),
            file: subject.manifest.as_ref().map(|it| it.path.clone()),
            chosen_on: self.period(player, 0, self.ends[answer.seen - 1]),
            tested_on: self.period(player, self.ends[reported - 1], player.recording.length()),
            today: Bill::sum(&self.today[reported..]).outcome(),
            trade_off: Some(trade_off)
                .filter(|it| it.proposal.is_some() && safest.proposal.is_none()),
            cheapest,
            safest,
        };
        findings.headline.push(answer.headline);
        if answer.seen == ALL {
            findings.warnings.push(Warning {
                kind: WarningKind::Untested,
                policy: Some(subject.name.clone()),
                text: "The best change failed at the end of the recording, so the whole recording chose a smaller one. \
                       No load was left to test that on, and its figures may be optimistic."
                    .to_owned(),
            });
        }
        if let Ok(search) = &self.search {
            findings
                .warnings
                .extend(self.warnings(player, &search.dials, &advice));
        }
        // Someone who has to record again after a mismatch needs to know this too.
        if (MIN_DURATION..FOUR_DAYS).contains(&player.duration()) {
            findings.warnings.push(Warning {
                kind: WarningKind::ShortRecording,
                policy: Some(subject.name.clone()),
                text: "The recording leaves less than a day of load to test advice on. Record two weeks if you can."
                    .to_owned(),
            });
        }
        findings.advice = Some(advice);
    }

    fn answer(&self, player: &Player<'_>, search: &Search) -> Answer {
        let title = self.scope.subject.title();
        let dials = &search.dials;
        let mut selection = Selection {
            scope: self.scope,
            player,
            dials,
            ends: &self.ends,
            today: &self.today,
            seen: SEEN,
        };
        if self.scope.holds_bounds(dials).is_none()
            && let Some(candidate) = selection.higher_maximum()
        {
            let [new, old] =
                [&candidate.bills, &self.today].map(|bills| Bill::sum(bills).outcome());
            let [tested, tested_today] =
                [&candidate.bills, &self.today].map(|bills| Bill::sum(&bills[SEEN..]).outcome());
            // Measured against a fleet that cannot grow, other settings would look better than they are.
            let postponed =
                || refusal("Raise the maximum first, and then record the load again.".to_owned());
            return Answer {
                headline: format!(
                    "{} {} {}",
                    headline::instruction(title, dials, &candidate.values),
                    headline::relief(new, old, "the whole recording"),
                    headline::price(tested, tested_today, &self.last_period(player, SEEN))
                ),
                offers: [postponed(), postponed(), self.offer(dials, candidate, SEEN)],
                seen: SEEN,
            };
        }
        let choose = |selection: &Selection<'_>, goal| {
            let slack_permille = if goal == Goal::Safest { 50 } else { 5 };
            let (boldest, _) = search
                .best(goal, slack_permille)
                .filter(|_| goal != Goal::Tenth || self.is_overloaded)?;
            selection.choose(goal, boldest)
        };
        let mut chosen = GOALS.map(|goal| (goal, choose(&selection, goal)));
        // If the next part rejects the leading change, a smaller one may hold. That part then no longer counts as
        // a test.
        let leading = chosen
            .iter()
            .find_map(|(goal, it)| Some((*goal, it.as_ref()?)));
        if let Some((goal, candidate)) = leading
            && !is_harmless(goal, candidate.bills[SEEN], self.today[SEEN])
        {
            selection.seen += 1;
            chosen = GOALS.map(|goal| (goal, choose(&selection, goal)));
        }
        let seen = selection.seen;
        // A smaller change can avoid harm. It cannot bring a gain that the larger one lacks.
        let does_harm = chosen.iter().any(|(goal, candidate)| {
            candidate.as_ref().is_some_and(|it| {
                !is_harmless(
                    *goal,
                    Bill::sum(&it.bills[seen..]),
                    Bill::sum(&self.today[seen..]),
                )
            })
        });
        let tested = self.judge(&selection, chosen);
        // A proposal that passed a test is worth more than a larger gain without one.
        if tested.has_proposal() || !does_harm {
            return tested;
        }
        selection.seen = ALL;
        let untested = self.judge(
            &selection,
            GOALS.map(|goal| (goal, choose(&selection, goal))),
        );
        if untested.has_proposal() {
            untested
        } else {
            tested
        }
    }

    /// Proposes the candidates that are a gain in the reported period.
    fn judge(&self, selection: &Selection<'_>, chosen: [(Goal, Option<Candidate>); 3]) -> Answer {
        let &Selection {
            player,
            dials,
            seen,
            ..
        } = selection;
        let title = self.scope.subject.title();
        let reported = first_reported(seen);
        let today = Bill::sum(&self.today[reported..]);
        let period = self.last_period(player, reported);
        let mut reason = if self.scope.is_within_bounds(&self.scope.subject.policy) {
            "none of the settings that were tried did better".to_owned()
        } else {
            "no settings within the given minimum and maximum did better".to_owned()
        };
        let mut first = None;
        let offers = chosen.map(|(goal, candidate)| {
            let claim = match goal {
                Goal::Cheapest => "cheaper without more overload",
                Goal::Safest => "safer without more cost",
                Goal::Tenth => "much safer",
            };
            let Some(candidate) = candidate else {
                return refusal(format!(
                    "None of the settings that were tried were {claim} throughout."
                ));
            };
            let tested = Bill::sum(&candidate.bills[reported..]);
            if !is_gain(goal, tested, today) {
                reason = format!("the best change did not hold in {period} of the recording");
                return refusal(format!(
                    "The best settings were not {claim} in {period}: {}.",
                    comparison(tested, today)
                ));
            }
            let gain = match goal {
                Goal::Cheapest => headline::saving(tested.outcome(), today.outcome(), &period),
                _ => headline::relief(tested.outcome(), today.outcome(), &period),
            };
            first.get_or_insert(format!(
                "{} {gain}",
                headline::instruction(title, dials, &candidate.values)
            ));
            self.offer(dials, candidate, seen)
        });
        Answer {
            headline: first.unwrap_or_else(|| self.without_change(player, &reason)),
            offers,
            seen,
        }
    }

    /// Such as `the last 12 h`, for the parts from `first` on.
    fn last_period(&self, player: &Player<'_>, first: usize) -> String {
        let ticks = player.recording.length() - self.ends[first - 1];
        format!(
            "the last {}",
            Span(Micros(ticks * player.recording.interval().0))
        )
    }

    /// The headline if nothing is proposed. It does not recommend settings that a warning objects to.
    fn without_change(&self, player: &Player<'_>, reason: &str) -> String {
        let title = self.scope.subject.title();
        if !self.scope.is_safe(&self.scope.subject.policy) {
            format!(
                "No advice for {title}: its CPU target is too close to its CPU limit. Lower the target, or raise the limit."
            )
        } else if self.heavy_overload_percent(player).is_some() {
            format!("No advice for {title}: it is often overloaded, but {reason}.")
        } else {
            format!("Keep {title} as it is: {reason}.")
        }
    }

    /// The share of the recording in which today's settings are overloaded, if that is a tenth or more.
    fn heavy_overload_percent(&self, player: &Player<'_>) -> Option<u64> {
        let percent = scaled(Bill::sum(&self.today).overload.0, 100, player.duration().0);
        (percent >= 10).then_some(percent)
    }

    fn offer(&self, dials: &Dials, candidate: Candidate, seen: usize) -> Offer {
        let Candidate {
            values,
            edited,
            bills,
        } = candidate;
        let reported = first_reported(seen);
        let tested = Bill::sum(&bills[reported..]);
        let part = if seen == ALL {
            "last quarter"
        } else {
            "tested part"
        };
        let files = self
            .scope
            .subject
            .manifest
            .as_ref()
            .zip(edited.manifest.as_ref());
        Offer {
            text: format!(
                "On the {part} of the recording: {}.",
                comparison(tested, Bill::sum(&self.today[reported..]))
            ),
            proposal: Some(Proposal {
                summary: headline::summary(dials, &values),
                changes: dials.changes(&values),
                tested: tested.outcome(),
                whole: Bill::sum(&bills).outcome(),
                diff: files.map(|(old, new)| edit::diff(&old.path, &old.text, new)),
                manifest: edited.manifest,
                policy: edited.policy,
            }),
        }
    }

    fn warnings(&self, player: &Player<'_>, dials: &Dials, advice: &Advice) -> Vec<Warning> {
        let subject = self.scope.subject;
        let mut warnings = Vec::new();
        let mut warn = |kind, text: &str| {
            warnings.push(Warning {
                kind,
                policy: Some(subject.name.clone()),
                text: text.to_owned(),
            });
        };
        if let Some(percent) = self.heavy_overload_percent(player) {
            let text = format!(
                "With today's settings, {} is overloaded for {percent}% of the recording.",
                subject.title()
            );
            warn(WarningKind::Overloaded, &text);
        }
        for dial in dials
            .all
            .iter()
            .filter(|dial| follows_load(dial, self.scope.feed))
        {
            if let Some(reason) = self.scope.holds_target(dial) {
                warn(
                    WarningKind::FixedTarget,
                    &format!("The advice keeps the {}, because {reason}.", dial.noun()),
                );
            }
        }
        if let Some(reason) = self.scope.holds_bounds(dials) {
            warn(
                WarningKind::FixedBounds,
                &format!("The advice keeps the minimum and the maximum, because {reason}."),
            );
        }
        let minimum = subject.policy.bounds().min_nodes();
        if advice
            .proposals()
            .any(|(_, it)| it.policy.bounds().min_nodes() < minimum)
        {
            warn(
                WarningKind::LowerMinimum,
                "A proposal lowers the minimum. The replay has no failures, so keep the replicas that you need for \
                 availability.",
            );
        }
        warnings
    }

    #[expect(clippy::cast_precision_loss, reason = "the figure is for display")]
    fn period(&self, player: &Player<'_>, from: u64, to: u64) -> Period {
        let (trace, interval) = (player.recording.trace(), player.recording.interval().0);
        let offset =
            Rows::of(trace, self.scope.study.refinement.gaps).offset(Micros(from * interval));
        Period {
            start: trace.date_time(offset).to_string(),
            hours: ((to - from) * interval) as f64 / 3.6e9,
        }
    }
}

fn check_recording(scope: Scope<'_>, player: &Player<'_>) -> Result<(), String> {
    let rows = player.recording.trace().rows().len();
    match &scope.study.findings.fit {
        Some(fit) if fit.policy == scope.subject.name && !fit.is_close() => Err(format!(
            "the replay differs from the recorded replicas by {:.1}%",
            fit.error_percent
        )),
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

fn comparison(new: Bill, today: Bill) -> String {
    let [new, today] = [new, today].map(Bill::outcome);
    format!(
        "{:.1} replica-hours and {} of overload, against {:.1} and {} today",
        new.billed_node_hours,
        minutes(new.under_provisioned_min),
        today.billed_node_hours,
        minutes(today.under_provisioned_min)
    )
}

const fn refusal(text: String) -> Offer {
    Offer {
        text,
        proposal: None,
    }
}
