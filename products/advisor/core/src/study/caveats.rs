//! The warnings on advice, and the assumptions that stand beside its diff.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use quorate_traces::LoadUnit;

use super::advice::Advising;
use super::cpu::scale_up_percent;
use super::dials::Dials;
use super::metrics::MEMORY;
use super::player::Player;
use super::selection::HEAVY_OVERLOAD_PERCENT;
use super::tuning::follows_load;
use super::verdict::percent_less;
use super::{Advice, Warning, WarningKind, headline};
use crate::Source;
use crate::feed::Formula;
use crate::number::Span;

/// Overloaded rows that are less than this apart belong to one episode.
const PAUSE: Micros = Micros::from_secs(3_600);

const TRAFFIC: &str = "A fall in traffic looks the same as saturated pods, and a rise in traffic can also add \
    overload. Compare latency and the request rate before and after the change. If the step did harm, declare \
    the most CPU that a pod can use with the annotation `quorate/full-at-millicores`, so that no step repeats it.";
const EVEN: &str =
    "The recording has no data on single pods, so this assumes that they share the load evenly.";
const UNEVEN: &str =
    "The load is uneven. More replicas help only if they take load from the busiest pod.";
const UNCHECKED: &str = "The replay is unchecked, and is assumed to match your service. To check it, give your \
    autoscaler's manifest and a column `replicas`.";
const THROTTLED: &str = "Pods were throttled, so no saving is proposed. Check their CPU limits.";

impl Advising<'_> {
    pub(super) fn warning(&self, kind: WarningKind, text: &str) -> Warning {
        Warning {
            kind,
            policy: Some(self.scope.subject.name.clone()),
            text: text.to_owned(),
        }
    }

    /// What a reader must know before applying a proposal.
    pub(super) fn caveats(&self, player: &Player<'_>, advice: &Advice) -> Vec<Warning> {
        let (study, subject) = (self.scope.study, self.scope.subject);
        let mut caveats = Vec::new();
        let mut warn = |kind, text: &str| caveats.push(self.warning(kind, text));
        if let Some(step) = &advice.cheapest.proposal {
            warn(WarningKind::Untested, &self.risk(&step.policy));
        }
        if let Some(text) = advice
            .load_test_percent
            .and_then(|_| self.load_test(player))
        {
            warn(WarningKind::Untested, &text);
        }
        let is_taken_back = advice.is_demand_unknown && advice.trade_off.is_some();
        if is_taken_back {
            warn(WarningKind::HarmfulChange, TRAFFIC);
        } else if advice.trade_off.is_some() && !study.levels.is_cut_off {
            if let Some(text) = self.episodes(player) {
                warn(WarningKind::PossibleIncident, &text);
            }
            if subject.pod.is_unlimited && subject.pod.cpu_limit_milli.is_none() {
                let text = format!(
                    "The pods of {} have no CPU limit, so their overload may only mean that the CPU request is too \
                     small. If latency is fine, raise the request instead.",
                    subject.title()
                );
                warn(WarningKind::SmallRequest, &text);
            }
        }
        if let Some(it) = &advice.possibility {
            let saving = percent_less(it.outcome.billed_node_hours, advice.today.billed_node_hours);
            let text = format!(
                "If the pods can use more, {saving} could be saved in the end ({}).",
                it.summary
            );
            warn(WarningKind::Possibility, &text);
        }
        if study.levels.is_cut_off && !is_taken_back {
            let text = format!(
                "The usage of {} stops at {}% of the CPU request, so its pods seem to be saturated there. Keep the \
                 CPU target at {}% or less, and give that usage as the CPU limit in later \
                 runs, which will not show it. \
                 If it is only the load that is capped, give the real CPU limit.",
                subject.title(),
                study.levels.ceiling / 10,
                u64::from(study.levels.overload) * 100 * 7 / 8 / study.evidence.busiest(1_000)
            );
            warn(WarningKind::CpuCeiling, &text);
        }
        if study.evidence.is_throttled {
            warn(WarningKind::Throttled, THROTTLED);
        }
        match study.evidence.usual_ratio {
            None if !study.is_invented && self.selection.is_ok() => {
                warn(WarningKind::EvenLoadAssumed, EVEN);
            }
            Some(1_250..) if advice.trade_off.is_some() => warn(WarningKind::UnevenLoad, UNEVEN),
            _ => {}
        }
        if !self.scope.is_checked() {
            warn(WarningKind::UncheckedReplay, UNCHECKED);
        }
        if let Some(manifest) = &subject.manifest
            && let Some(source) =
                quorate_manifests::copied_from(&manifest.text, manifest.autoscaler.as_deref())
        {
            let text = format!(
                "Change {source}, not {source}-primary. Flagger copies it at the next promotion."
            );
            warn(WarningKind::CopiedAutoscaler, &text);
        }
        caveats
    }

    /// The step that is withheld, and how to confirm it.
    fn load_test(&self, player: &Player<'_>) -> Option<String> {
        let selection = self.selection.as_ref().ok()?;
        let (step, needed) = selection.withheld()?;
        let shown = match self.scope.study.evidence.sustained / 10 {
            0 => "does not show the usage of a pod".to_owned(),
            seen => format!("has shown only {seen}%"),
        };
        let declare = match player.recording.trace().unit() {
            None | Some(LoadUnit::Requests) => {
                "the requests per second that it can serve as the capacity"
            }
            Some(_) => {
                "the most CPU that it can use as the CPU limit of this advice, or in the annotation \
                 `quorate/full-at-millicores`"
            }
        };
        Some(format!(
            "For a step ({}), a pod of {} must serve load at {needed}% of its CPU request, and the recording {shown}. \
             Test one pod under load. Then give {declare}.",
            headline::summary(&selection.dials, &step.values),
            self.scope.subject.title()
        ))
    }

    /// What can go wrong after a step to `policy`.
    fn risk(&self, policy: &Policy) -> String {
        let title = self.scope.subject.title();
        let has_tolerance = matches!(policy.strategy().kind(), "hpa" | "keda");
        let Some(target) = self.scope.cpu_target(policy).filter(|_| has_tolerance) else {
            return format!(
                "If the replicas of {title} are saturated before they exceed its target, it may never scale up again."
            );
        };
        let needed = scale_up_percent(target, policy);
        let shown = match self.scope.study.evidence.sustained / 10 {
            _ if self.scope.study.is_ceiling_declared => {
                "You have declared that they can".to_owned()
            }
            0 => "The recording does not show whether they can".to_owned(),
            seen if seen < needed => {
                format!("The recording has not shown that usage, only {seen}%")
            }
            seen => {
                format!("The recording has shown {seen}%, but that can include background work")
            }
        };
        format!(
            "If the pods of {title} cannot reach {needed}% of their CPU request, it will never scale up on CPU \
             again. {shown}."
        )
    }

    /// When the recorded overload happened, so that the reader can recognize an incident.
    fn episodes(&self, player: &Player<'_>) -> Option<String> {
        let trace = player.recording.trace();
        let rows = self.scope.study.evidence.rows_above(player.levels.overload);
        let times: Vec<_> = rows.map(|row| trace.rows()[row].offset).collect();
        let episodes = || times.chunk_by(|one, next| next.since(*one) <= PAUSE);
        let worst = episodes().max_by_key(|it| it.len())?;
        let how_often = match episodes().count() {
            1 => "once,".to_owned(),
            count => format!("{count} times, at worst"),
        };
        Some(format!(
            "The pods of {} were overloaded {how_often} for {} from {}. If that was an incident, use a recording \
             without it.",
            self.scope.subject.title(),
            Span(Micros(trace.step().0 * worst.len() as u64)),
            trace.date_time(worst[0])
        ))
    }

    pub(super) fn warnings(
        &self,
        player: &Player<'_>,
        dials: &Dials,
        advice: &Advice,
    ) -> Vec<Warning> {
        let subject = self.scope.subject;
        let mut warnings = Vec::new();
        let mut warn = |kind, text: &str| warnings.push(self.warning(kind, text));
        if let percent @ HEAVY_OVERLOAD_PERCENT.. = player.percent(self.today.overload) {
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
        let is_constant =
            |it: &Formula| it.mapping.metric == MEMORY && it.mapping.source == Source::Constant;
        if advice.cheapest.proposal.is_some()
            && subject.pod.memory_usage.is_none()
            && self.scope.feed.formulas.iter().any(is_constant)
        {
            warn(
                WarningKind::ConstantMemory,
                "Memory is replayed as a constant. If it grows with the load, the saving is smaller.",
            );
        }
        warnings
    }
}
