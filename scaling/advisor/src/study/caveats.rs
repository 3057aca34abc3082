//! The warnings on advice, and the assumptions that stand beside its diff.

use super::advice::Advising;
use super::dials::Dials;
use super::metrics::MEMORY;
use super::player::Player;
use super::selection::HEAVY_OVERLOAD_PERCENT;
use super::tuning::follows_load;
use super::verdict::percent_less;
use super::{Advice, Warning, WarningKind};
use crate::Source;
use crate::feed::Formula;

const UNTESTED: &str = "No pod has used as much CPU as an untested step needs. Undo the step if latency rises, or \
    else run this again in a week.";
const EVEN: &str =
    "The recording has no data on single pods, so this assumes that they share the load evenly.";
const UNEVEN: &str =
    "The load is uneven. More replicas help only if they take load from the busiest pod.";
const UNCHECKED: &str = "The replay is unchecked, and is assumed to match your service. To check it, give your \
    autoscaler's manifest and a column `replicas`.";
const THROTTLED: &str =
    "Pods were throttled, so there is no untested step. Check their CPU limits.";

impl Advising<'_> {
    pub(super) fn warning(&self, kind: WarningKind, text: &str) -> Warning {
        Warning {
            kind,
            policy: Some(self.scope.subject.name.clone()),
            text: text.to_owned(),
        }
    }

    /// What a reader must know before applying a proposal.
    pub(super) fn caveats(&self, advice: &Advice) -> Vec<Warning> {
        let (study, subject) = (self.scope.study, self.scope.subject);
        let mut caveats = Vec::new();
        let mut warn = |kind, text: &str| caveats.push(self.warning(kind, text));
        if advice.proposals().any(|(_, it)| it.is_untested) {
            warn(WarningKind::Untested, UNTESTED);
        }
        if let Some(it) = &advice.possibility {
            let saving = percent_less(it.outcome.billed_node_hours, advice.today.billed_node_hours);
            let text = format!(
                "If the pods can use more, {saving} could be saved in the end ({}).",
                it.summary
            );
            warn(WarningKind::Possibility, &text);
        }
        if study.levels.is_cut_off {
            let text = format!(
                "The usage of {} stops at {}% of the CPU request, so its pods seem to be saturated there. Keep the \
                 CPU target at {}% or less. The demand above that level is unknown, so the cost can rise further. \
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
