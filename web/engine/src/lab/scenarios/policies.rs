//! The scaling policy of a scenario: its default for each kind, and the settings that the sliders change.

use quorate_autoscale::hpa::{Hpa, HpaMetric};
use quorate_autoscale::kpa::Kpa;
use quorate_autoscale::quorate::Quorate;
use quorate_autoscale::threshold::Threshold;
use quorate_autoscale::{Policy, Strategy};
use quorate_sim::Scenario;
pub(crate) use quorate_sim::exercise::settings::default_policy as default_of;

use crate::lab::protocol::scaling::{Setting, Tuning};
use crate::lab::protocol::stage::POLICIES;

/// Whether the scenario is compared with this policy even if the visitor has never selected it.
pub(crate) fn is_standard(policy: &Policy, scenario: &Scenario) -> bool {
    let kind = policy.strategy().kind();
    POLICIES.iter().any(|(listed, ..)| *listed == kind)
        && default_of(kind, scenario).as_ref() == Some(policy)
}

/// The slider positions that correspond to a scenario.
pub(crate) fn tuning_of(scenario: &Scenario) -> Tuning {
    let setting = match scenario.autoscale.strategy() {
        Strategy::Threshold(threshold) => Some(Setting::Cooldown(threshold.settings().cooldown)),
        Strategy::Hpa(hpa) => match hpa.settings().metrics[..] {
            [HpaMetric::Utilization { target_percent, .. }, ..] => {
                target_percent.try_into().ok().map(Setting::Target)
            }
            _ => None,
        },
        Strategy::Kpa(kpa) => Some(Setting::Target(kpa.settings().target_percentage)),
        Strategy::Quorate(quorate) => {
            Some(Setting::Target(quorate.settings().slo_utilization / 10))
        }
        _ => None,
    };
    Tuning {
        setting,
        startup: scenario.service.startup,
    }
}

/// The scenario with these settings, if its policy allows them.
pub(crate) fn tuned(scenario: &Scenario, tuning: Tuning) -> Option<Scenario> {
    let mut scenario = scenario.clone();
    scenario.service.startup = tuning.startup;
    // A target is rounded to whole percents, so one that was not moved is left as it is.
    if tuning.setting != tuning_of(&scenario).setting {
        let policy = &scenario.autoscale;
        let strategy = with_setting(policy.strategy(), tuning.setting?)?;
        let interval = policy.evaluation_interval();
        scenario.autoscale =
            Policy::with_interval(strategy, policy.guards().clone(), interval).ok()?;
    }
    Some(scenario)
}

/// The strategy with one setting replaced. `None` if it has no such setting, or rejects the value.
fn with_setting(strategy: &Strategy, setting: Setting) -> Option<Strategy> {
    match (strategy, setting) {
        (Strategy::Threshold(threshold), Setting::Cooldown(length)) => {
            let mut settings = *threshold.settings();
            settings.cooldown = length;
            Threshold::new(settings).ok().map(Strategy::Threshold)
        }
        (Strategy::Hpa(hpa), Setting::Target(percent)) => {
            let mut settings = hpa.settings().clone();
            let HpaMetric::Utilization { target_percent, .. } = settings.metrics.first_mut()?
            else {
                return None;
            };
            *target_percent = percent.try_into().ok()?;
            Hpa::new(settings).ok().map(Strategy::Hpa)
        }
        (Strategy::Kpa(kpa), Setting::Target(percent)) => {
            let mut settings = kpa.settings().clone();
            settings.target_percentage = percent;
            Kpa::new(settings).ok().map(Strategy::Kpa)
        }
        (Strategy::Quorate(quorate), Setting::Target(percent)) => {
            let mut settings = *quorate.settings();
            settings.slo_utilization = percent.checked_mul(10)?;
            Quorate::new(settings).ok().map(Strategy::Quorate)
        }
        _ => None,
    }
}
