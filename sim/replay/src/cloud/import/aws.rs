//! Imports the scaling policies of EC2 Auto Scaling and Application Auto Scaling.
//!
//! Templates and the output of [`ec2::export`](crate::cloud::ec2::export) both use the field names of the AWS API.

use quorate_autoscale::hpa::{Hpa, HpaMetric, HpaSettings, ResourceName, SelectPolicy};
use quorate_autoscale::step_scaling::{
    AdjustmentType, StepAdjustment, StepScaling, StepScalingSettings,
};
use quorate_autoscale::{Policy, Signal, Strategy};
use quorate_base::Micros;

use super::alarm::{self, Action};
use super::bounded;
use crate::cloud::choose::{Candidate, Format};
use crate::cloud::yaml::{Fields, Node};
use crate::cloud::{CloudError, Note};

pub(super) const NO_SCHEDULE: &str = "ignored: a policy has no scheduled actions";

/// A scaling policy and the alarms that invoke it.
pub(super) struct Rule<'a> {
    pub(super) policy: Fields<'a>,
    pub(super) alarms: Vec<Fields<'a>>,
}

/// The document, if it is an export for EC2.
pub(super) fn candidate(document: &Node) -> Option<Candidate> {
    let name = document.text_at(&["AutoScalingGroup", "AutoScalingGroupName"])?;
    Some(Candidate {
        format: Format::Ec2,
        name: name.to_owned(),
        node: document.clone().into(),
    })
}

/// Reads an export. An alarm has the name of its policy, or lists the policy's ARN.
pub(super) fn exported_policy(
    document: &Node,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    let mut fields = Fields::of("", document)?;
    let mut rules = Vec::new();
    for mut policy in fields.list("ScalingPolicies")? {
        let name = policy.text("PolicyName")?;
        let suffix = format!(":policyName/{name}");
        let is_arn = |action: &Node| {
            action
                .text_at(&[])
                .is_some_and(|arn| arn.ends_with(&suffix))
        };
        let mut alarms = Vec::new();
        for (index, alarm) in document.items_at(&["MetricAlarms"]).iter().enumerate() {
            if alarm.text_at(&["AlarmName"]) == Some(&name)
                || alarm.items_at(&["AlarmActions"]).iter().any(is_arn)
            {
                alarms.push(Fields::of(&format!("MetricAlarms[{index}]"), alarm)?);
            }
        }
        rules.push(Rule { policy, alarms });
    }
    policy(fields.mapping("AutoScalingGroup")?, rules, notes)
}

pub(super) fn policy(
    mut group: Fields<'_>,
    rules: Vec<Rule<'_>>,
    notes: &mut Vec<Note>,
) -> Result<Policy, CloudError> {
    let (min, max) = if group.has("MaxCapacity") {
        ("MinCapacity", "MaxCapacity")
    } else {
        ("MinSize", "MaxSize")
    };
    let bounds = (
        group.required(min, Fields::count)?,
        group.required(max, Fields::count)?,
    );
    if group.has("ScheduledActions") {
        notes.push(Note::new(group.path("ScheduledActions"), NO_SCHEDULE));
    }
    let (mut targets, mut steps) = (Vec::new(), Vec::new());
    for mut rule in rules {
        let of_ec2 = rule
            .policy
            .optional_mapping("TargetTrackingConfiguration")?;
        let of_service = rule
            .policy
            .optional_mapping("TargetTrackingScalingPolicyConfiguration")?;
        match of_ec2.or(of_service) {
            Some(target) => targets.push(target),
            None if rule.alarms.is_empty() => {
                notes.push(rule.policy.note("ignored: no alarm in the file invokes it"));
            }
            None => steps.push(rule),
        }
    }
    let strategy = if !targets.is_empty() {
        let message = "ignored: a policy cannot combine steps with target tracking";
        notes.extend(steps.iter().map(|rule| rule.policy.note(message)));
        Strategy::Hpa(
            Hpa::new(target_tracking(targets, notes)?).map_err(|error| group.refuse(&error))?,
        )
    } else if steps.is_empty() {
        return Err(group.refuse(&"no alarm invokes a scaling policy of this group; add its CloudWatch alarms to the file"));
    } else {
        let settings = step_scaling(&mut group, steps, notes)?;
        Strategy::StepScaling(StepScaling::new(settings).map_err(|error| group.refuse(&error))?)
    };
    bounded(strategy, bounds, None, &group, notes)
}

fn step_scaling(
    group: &mut Fields<'_>,
    rules: Vec<Rule<'_>>,
    notes: &mut Vec<Note>,
) -> Result<StepScalingSettings, CloudError> {
    let cooldown = group
        .seconds("Cooldown")?
        .or(group.seconds("DefaultCooldown")?);
    let default_cooldown = cooldown.unwrap_or(Micros::from_secs(300));
    // -1 turns the default warm-up off.
    let warmup = group
        .signed("DefaultInstanceWarmup")?
        .and_then(|seconds| u32::try_from(seconds).ok());
    let default_warmup = warmup.map_or(default_cooldown, |seconds| {
        Micros::from_secs(seconds.into())
    });
    let (mut policies, mut cooldowns, mut instance_warmup) = (Vec::new(), Vec::new(), Micros::ZERO);
    for Rule { mut policy, alarms } in rules {
        let of_service = policy.optional_mapping("StepScalingPolicyConfiguration")?;
        let has_cooldown = of_service.is_some() || !policy.has("StepAdjustments");
        let mut fields = of_service.unwrap_or(policy);
        if has_cooldown {
            cooldowns.push(fields.seconds("Cooldown")?.unwrap_or(default_cooldown));
        } else {
            cooldowns.push(Micros::ZERO);
            instance_warmup = instance_warmup.max(
                fields
                    .seconds("EstimatedInstanceWarmup")?
                    .unwrap_or(default_warmup),
            );
        }
        let action = action(&mut fields)?;
        for alarm in alarms {
            policies.extend(alarm::policies(alarm, &action, notes)?);
        }
    }
    let shortest = cooldowns.iter().copied().min().unwrap_or(Micros::ZERO);
    if cooldowns.iter().any(|&each| each != shortest) {
        notes.push(group.note(&format!(
            "its policies have different cooldowns; all use the shortest, {shortest} s"
        )));
    } else if shortest == Micros::ZERO && cooldown > Some(Micros::ZERO) {
        notes.push(
            group.note("its default cooldown is not imported, because step policies ignore it"),
        );
    }
    Ok(StepScalingSettings {
        policies,
        instance_warmup,
        cooldown: shortest,
    })
}

fn action(fields: &mut Fields<'_>) -> Result<Action, CloudError> {
    let step = |fields: &mut Fields<'_>| {
        Ok::<_, CloudError>(StepAdjustment {
            lower_bound: fields.milli("MetricIntervalLowerBound")?,
            upper_bound: fields.milli("MetricIntervalUpperBound")?,
            adjustment: fields.required("ScalingAdjustment", Fields::signed)?,
        })
    };
    let mut steps = Vec::new();
    for mut item in fields.list("StepAdjustments")? {
        steps.push(step(&mut item)?);
    }
    if steps.is_empty() {
        steps.push(step(fields)?);
    }
    let names = "ChangeInCapacity, ExactCapacity, PercentChangeInCapacity";
    let types = [
        AdjustmentType::ChangeInCapacity,
        AdjustmentType::ExactCapacity,
        AdjustmentType::PercentChangeInCapacity,
    ];
    Ok(Action {
        adjustment_type: fields
            .keyword("AdjustmentType", names, &types)?
            .unwrap_or_default(),
        min_adjustment_magnitude: fields.count("MinAdjustmentMagnitude")?.unwrap_or(0),
        steps,
    })
}

/// AWS does not publish this algorithm. It scales in proportion to the metric, as `hpa` does.
fn target_tracking(
    targets: Vec<Fields<'_>>,
    notes: &mut Vec<Note>,
) -> Result<HpaSettings, CloudError> {
    let mut settings = HpaSettings {
        metrics: Vec::new(),
        ..HpaSettings::default()
    };
    let mut scales_in = false;
    for mut fields in targets {
        notes.push(fields.note(
            "target tracking is approximated by the hpa strategy, which here scales out after 3 minutes and in after 15",
        ));
        let name = match fields.optional_mapping("PredefinedMetricSpecification")? {
            Some(mut metric) => metric.text("PredefinedMetricType")?,
            None => fields
                .mapping("CustomizedMetricSpecification")?
                .optional_text("MetricName")?
                .unwrap_or_else(|| "custom".to_owned()),
        };
        let target = fields.required("TargetValue", Fields::milli)?;
        let target_percent = i32::try_from(target / 1_000).unwrap_or(i32::MAX);
        settings
            .metrics
            .push(match alarm::signal(&name, &fields, notes)? {
                Signal::Cpu => HpaMetric::Utilization {
                    resource: ResourceName::Cpu,
                    target_percent,
                },
                Signal::Memory => HpaMetric::Utilization {
                    resource: ResourceName::Memory,
                    target_percent,
                },
                Signal::Fleet(name) => HpaMetric::FleetValue { name, target },
                _ => HpaMetric::NodeAverage {
                    name: fields.metric_name(&name)?,
                    target,
                },
            });
        scales_in |= fields.flag("DisableScaleIn")? != Some(true);
        fields.leave(notes, super::IGNORED);
    }
    let behavior = settings.behavior.get_or_insert_default();
    behavior.scale_up.stabilization_window = Some(Micros::from_secs(180));
    behavior.scale_down.stabilization_window = Some(Micros::from_secs(900));
    behavior.scale_down.select_policy = (!scales_in).then_some(SelectPolicy::Disabled);
    Ok(settings)
}
