//! Chooses settings on the first half of a recording, and tests them on the second.

use quorate_base::Micros;
use quorate_manifests::edit;
use quorate_traces::arithmetic::scaled;

use super::dials::{Dial, Dials};
use super::search::{Bill, Goal, Plan, Player, Search};
use super::tuning::{follows_load, minimums};
use super::verdict::{minutes, percent_less};
use super::{Advice, Findings, Offer, Period, Proposal, Study, Subject, Warning, WarningKind};
use crate::feed::{Feed, Rows};
use crate::number::{Count, Span};

/// The shortest recording that gets advice.
const MIN_DURATION: Micros = Micros::from_secs(12 * 3_600);
const MIN_ROWS: usize = 96;

/// Below this, neither half holds a whole day.
const TWO_DAYS: Micros = Micros::from_secs(48 * 3_600);

/// The advice for one policy, in progress.
#[derive(Clone, Debug)]
pub(super) struct Advising<'a> {
    study: &'a Study,
    subject: &'a Subject,
    /// The number of ticks on which settings are chosen.
    split: u64,
    /// The result of today's settings on the chosen and on the tested part.
    today: (Bill, Bill),
    /// Whether today's settings are overloaded for at least 1% of the first part.
    is_overloaded: bool,
    /// `None` if the recording is too short.
    pub(super) search: Option<Search>,
}

impl<'a> Advising<'a> {
    pub(super) fn new(
        study: &'a Study,
        player: &Player<'_>,
        subject: &'a Subject,
        feed: &Feed,
    ) -> Self {
        let recording = &player.recording;
        let split = recording.length() / 2;
        // Settings must meet their limit in both halves of the first part. Those that meet it by luck rarely do.
        let ends = [split / 2, split, recording.length()];
        let bills = player.play(&subject.name, &subject.policy, &ends);
        let chosen_today = Bill::sum(&bills[..2]);
        let is_overloaded = chosen_today.overload.0 >= (duration(player).0 / 200).max(1);
        let goals = &[Goal::Cheapest, Goal::Safest, Goal::Tenth];
        let plan = Plan {
            goals: &goals[..if is_overloaded { 3 } else { 2 }],
            ends: ends[..2].to_vec(),
            limits: bills[..2].to_vec(),
            minimums: minimums(player, subject, split),
        };
        let moves = |dial: &Dial| !holds_target(study, subject) && follows_load(dial, feed);
        let is_long_enough =
            duration(player) >= MIN_DURATION && recording.trace().rows().len() >= MIN_ROWS;
        Self {
            study,
            subject,
            split,
            today: (chosen_today, bills[2]),
            is_overloaded,
            search: is_long_enough.then(|| {
                Search::new(
                    &subject.name,
                    Dials::of(subject),
                    moves,
                    plan,
                    recording.interval(),
                )
            }),
        }
    }

    /// Adds the advice, its sentence of the headline and its warnings.
    pub(super) fn report(&self, player: &Player<'_>, findings: &mut Findings) {
        let (name, recording) = (&self.subject.name, &player.recording);
        let [cheapest, safest] = [Goal::Cheapest, Goal::Safest].map(|goal| match &self.search {
            Some(search) => self.offer(player, search, goal),
            None => refusal(format!(
                "The recording is too short: it has {} in {}, and advice needs 12 h in {MIN_ROWS} rows.",
                Span(duration(player)),
                Count(recording.trace().rows().len() as u64, "row")
            )),
        });
        let search = self
            .search
            .as_ref()
            .filter(|_| self.is_overloaded && safest.proposal.is_none());
        let trade_off = search.map(|search| self.offer(player, search, Goal::Tenth));
        let trade_off = trade_off.filter(|it| it.proposal.is_some());
        findings
            .headline
            .push(self.headline([Some(&cheapest), Some(&safest), trade_off.as_ref()]));
        let offers = [&cheapest, &safest].into_iter().chain(&trade_off);
        let minimums =
            offers.filter_map(|it| Some(it.proposal.as_ref()?.policy.bounds().min_nodes()));
        findings
            .warnings
            .extend(self.warnings(player, minimums.min()));
        findings.advice = Some(Advice {
            policy: name.clone(),
            file: self.subject.manifest.as_ref().map(|it| it.path.clone()),
            chosen_on: self.period(player, 0, self.split),
            tested_on: self.period(player, self.split, recording.length()),
            today: self.today.1.outcome(),
            cheapest,
            safest,
            trade_off,
        });
    }

    fn warnings(&self, player: &Player<'_>, advised_minimum: Option<u32>) -> Vec<Warning> {
        let (name, duration) = (&self.subject.name, duration(player));
        let percent = scaled(
            Bill::sum(&[self.today.0, self.today.1]).overload.0,
            100,
            duration.0,
        );
        let overloaded =
            format!("With today's settings, {name} is overloaded for {percent}% of the recording.");
        let is_searched = self.search.is_some();
        let candidates = [
            (percent >= 10, WarningKind::Overloaded, &overloaded[..]),
            (
                is_searched && holds_target(self.study, self.subject),
                WarningKind::FixedTarget,
                "The advice leaves the target alone, because the size of a replica or of a request was assumed from \
                 it. Give the real values to tune it too.",
            ),
            (
                advised_minimum.is_some_and(|it| it < self.subject.policy.bounds().min_nodes()),
                WarningKind::LowerMinimum,
                "The advice lowers the minimum. The replay has no failures, so keep the replicas that you need for \
                 availability.",
            ),
            (
                is_searched && duration < TWO_DAYS,
                WarningKind::ShortRecording,
                "The recording is shorter than two days, so the advice was tested on other times of day than it was \
                 chosen on. A week is better.",
            ),
        ];
        let warning = |(applies, kind, text): (bool, WarningKind, &str)| {
            applies.then(|| Warning {
                kind,
                policy: Some(name.clone()),
                text: text.to_owned(),
            })
        };
        candidates.into_iter().filter_map(warning).collect()
    }

    fn headline(&self, offers: [Option<&Offer>; 3]) -> String {
        let name = &self.subject.name;
        let mut offers = [Goal::Cheapest, Goal::Safest, Goal::Tenth]
            .into_iter()
            .zip(offers);
        let best = offers.find_map(|(goal, offer)| Some((goal, offer?.proposal.as_ref()?)));
        let Some((goal, proposal)) = best else {
            let reason = match self.search {
                Some(_) if holds_target(self.study, self.subject) => {
                    "no other minimum or delay did better, and its target was not tuned"
                }
                Some(_) => "no other settings did better on both halves of the recording",
                None => "the recording is too short for advice",
            };
            return format!("Keep {name} as it is: {reason}.");
        };
        let (today, tested) = (self.today.1.outcome(), proposal.tested);
        let (cost, old_cost) = (tested.billed_node_hours, today.billed_node_hours);
        let relief = percent_less(tested.under_provisioned_min, today.under_provisioned_min);
        let gain = match goal {
            Goal::Cheapest => format!(
                "cost by {}, with no more overload",
                percent_less(cost, old_cost)
            ),
            Goal::Tenth if cost > old_cost => {
                let percent = ((cost / old_cost - 1.0) * 100.0).max(1.0);
                return format!(
                    "Keep {name} as it is, or pay {percent:.0}% more to cut its overload by {relief}."
                );
            }
            Goal::Safest | Goal::Tenth => format!("overload by {relief}, at no more cost"),
        };
        let count = Count(proposal.changes.len() as u64, "setting");
        format!("Change {count} of {name} to cut its {gain}.")
    }

    fn offer(&self, player: &Player<'_>, search: &Search, goal: Goal) -> Offer {
        let (chosen_today, tested_today) = self.today;
        let (slack_permille, claim) = match goal {
            Goal::Cheapest => (5, "cheaper without more overload"),
            Goal::Safest => (50, "safer without more cost"),
            Goal::Tenth => (5, "much safer"),
        };
        if goal == Goal::Safest && tested_today.overload == Micros::ZERO {
            return refusal(
                "Today's settings have no overload on the second half of the recording.".to_owned(),
            );
        }
        let best = search.best(goal, slack_permille);
        let best = best.filter(|&(_, bill)| is_gain(goal, bill, chosen_today));
        let Some((values, edited)) =
            best.and_then(|(values, _)| Some((values, search.dials.apply(values)?)))
        else {
            return refusal(format!(
                "No settings were {claim} on the first half of the recording."
            ));
        };
        let bills = player.play(
            &search.name,
            &edited.policy,
            &[self.split, player.recording.length()],
        );
        let (tested, today) = (bills[1].outcome(), tested_today.outcome());
        let result = format!(
            "{:.1} node-hours and {} of overload, against {:.1} and {} today",
            tested.billed_node_hours,
            minutes(tested.under_provisioned_min),
            today.billed_node_hours,
            minutes(today.under_provisioned_min)
        );
        if !is_gain(goal, bills[1], tested_today) {
            return refusal(format!(
                "The best settings of the first half were not {claim} on the second: {result}."
            ));
        }
        let files = self.subject.manifest.as_ref().zip(edited.manifest.as_ref());
        Offer {
            text: format!("On the second half of the recording: {result}."),
            proposal: Some(Proposal {
                changes: search.dials.changes(values),
                tested,
                whole: Bill::sum(&bills).outcome(),
                diff: files.map(|(old, new)| edit::diff(&old.path, &old.text, new)),
                manifest: edited.manifest,
                policy: edited.policy,
            }),
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "the figure is for display")]
    fn period(&self, player: &Player<'_>, from: u64, to: u64) -> Period {
        let (trace, interval) = (player.recording.trace(), player.recording.interval().0);
        let offset = Rows::of(trace, self.study.refinement.gaps).offset(Micros(from * interval));
        Period {
            start: trace.date_time(offset).to_string(),
            hours: ((to - from) * interval) as f64 / 3.6e9,
        }
    }
}

/// Whether the model of the service was guessed from this policy's target.
fn holds_target(study: &Study, subject: &Subject) -> bool {
    study.sizing.follows_target && subject.manifest.is_some()
}

/// Whether `bill` is enough better than `today` to be worth a change: by 1% of the cost, or by 5% of the overload and
/// a minute. A trade-off must halve the overload.
fn is_gain(goal: Goal, bill: Bill, today: Bill) -> bool {
    let ((value, limited), (old, limit)) = (goal.measures(bill), goal.measures(today));
    let least = match goal {
        Goal::Cheapest => (old / 100).max(1),
        Goal::Safest => (old / 20).max(Micros::from_secs(60).0),
        Goal::Tenth => return limit > 0 && limited <= limit / 2,
    };
    limited <= limit && old.saturating_sub(value) >= least
}

fn duration(player: &Player<'_>) -> Micros {
    Micros(
        player
            .recording
            .interval()
            .0
            .saturating_mul(player.recording.length()),
    )
}

const fn refusal(text: String) -> Offer {
    Offer {
        text,
        proposal: None,
    }
}
