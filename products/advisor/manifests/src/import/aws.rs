//! Imports the scaling policies of EC2 Auto Scaling and Application Auto Scaling.
//!
//! Templates and the output of [`ec2::export`](crate::ec2::export) both use the field names of the AWS API.

use quorate_autoscale::application_scaling::{
    ApplicationScaling, ApplicationScalingSettings, Steps, TargetTracking,
};
use quorate_autoscale::hpa::Hpa;
use quorate_autoscale::step_scaling::{
    AdjustmentType, StepAdjustment, StepScaling, StepScalingSettings,
};
use quorate_autoscale::{Policy, Signal, Strategy};
use quorate_base::Micros;

use super::alarm::{self, Action};
use super::bounded;
use crate::choose::{Candidate, Format};
use crate::yaml::{Fields, Node};
use crate::{CloudError, Note, sketch};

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
    let is_service = group.has("MaxCapacity");
    let (min, max) = if is_service {
        ("MinCapacity", "MaxCapacity")
    } else {
        ("MinSize", "MaxSize")
    };
    let bounds = (
        group.required(min, Fields::count)?,
        group.required(max, Fields::count)?,
    );
    if group.has("ScheduledActions") {
        notes.push(Note::unmodelled(
            group.path("ScheduledActions"),
            NO_SCHEDULE,
        ));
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
            None if rule.policy.has("PredictiveScalingConfiguration")
                || rule.policy.has("PredictiveScalingPolicyConfiguration") =>
            {
                notes.push(
                    rule.policy
                        .unmodelled("ignored: a policy has no predictive scaling"),
                );
            }
            None if rule.alarms.is_empty() => {
                notes.push(
                    rule.policy
                        .unmodelled("ignored: no alarm in the file invokes it"),
                );
            }
            None => steps.push(rule),
        }
    }
    if targets.is_empty() && steps.is_empty() {
        return Err(group.refuse(&"no alarm invokes a scaling policy of this group; add its CloudWatch alarms to the file"));
    }
    let strategy = if is_service {
        let settings = application_scaling(&mut group, targets, steps, notes)?;
        Strategy::ApplicationScaling(
            ApplicationScaling::new(settings).map_err(|error| group.refuse(&error))?,
        )
    } else if targets.is_empty() {
        let settings = step_scaling(&mut group, steps, notes)?;
        Strategy::StepScaling(StepScaling::new(settings).map_err(|error| group.refuse(&error))?)
    } else {
        let message =
            "ignored: the policy of an EC2 group cannot combine steps with target tracking";
        notes.extend(steps.iter().map(|rule| rule.policy.unmodelled(message)));
        let mut tracked = Vec::new();
        for fields in targets {
            notes.push(fields.unmodelled(
                "target tracking is approximated by the hpa strategy, which here scales out \
                 after 3 minutes and in after 15",
            ));
            tracked.push(target_tracking(fields, Micros::ZERO, notes)?);
        }
        Strategy::Hpa(
            Hpa::new(sketch::tracking_as_hpa(&tracked)).map_err(|error| group.refuse(&error))?,
        )
    };
    bounded(strategy, bounds, None, &group, notes)
}

/// Reads the policies of a scalable target of Application Auto Scaling.
fn application_scaling(
    target: &mut Fields<'_>,
    tracking: Vec<Fields<'_>>,
    rules: Vec<Rule<'_>>,
    notes: &mut Vec<Note>,
) -> Result<ApplicationScalingSettings, CloudError> {
    let service = target.text("ServiceNamespace").unwrap_or_default();
    let has_cooldown = !matches!(&*service, "dynamodb" | "comprehend" | "lambda");
    let default_cooldown = Micros::from_secs(if has_cooldown { 300 } else { 0 });
    let mut settings = ApplicationScalingSettings::default();
    settings.targets.clear();
    for fields in tracking {
        notes.push(fields.note(
            "assuming that target tracking scales out after 3 minutes above the target, \
             and in after 15 below 90% of it",
        ));
        settings
            .targets
            .push(target_tracking(fields, default_cooldown, notes)?);
    }
    for Rule { mut policy, alarms } in rules {
        let mut fields = policy.mapping("StepScalingPolicyConfiguration")?;
        let cooldown = fields.seconds("Cooldown")?.unwrap_or(default_cooldown);
        let action = action(&mut fields, notes)?;
        let mut steps = Steps::new(Vec::new(), cooldown);
        for alarm in alarms {
            steps.alarms.extend(alarm::policies(alarm, &action, notes)?);
        }
        settings.steps.push(steps);
    }
    if let Some(mut state) = target.optional_mapping("SuspendedState")? {
        settings.suspend_scale_out = state.flag("DynamicScalingOutSuspended")? == Some(true);
        settings.suspend_scale_in = state.flag("DynamicScalingInSuspended")? == Some(true);
    }
    Ok(settings)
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
    for Rule {
        policy: mut fields,
        alarms,
    } in rules
    {
        let is_simple = !fields.has("StepAdjustments");
        if is_simple {
            cooldowns.push(fields.seconds("Cooldown")?.unwrap_or(default_cooldown));
        } else {
            cooldowns.push(Micros::ZERO);
            instance_warmup = instance_warmup.max(
                fields
                    .seconds("EstimatedInstanceWarmup")?
                    .unwrap_or(default_warmup),
            );
        }
        let action = action(&mut fields, notes)?;
        for alarm in alarms {
            policies.extend(alarm::policies(alarm, &action, notes)?);
        }
    }
    let shortest = cooldowns.iter().copied().min().unwrap_or(Micros::ZERO);
    if cooldowns.iter().any(|&each| each != shortest) {
        notes.push(group.unmodelled(&format!(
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

fn action(fields: &mut Fields<'_>, notes: &mut Vec<Note>) -> Result<Action, CloudError> {
    let field = "MetricAggregationType";
    if fields
        .optional_text(field)?
        .is_some_and(|kind| kind != "Average")
    {
        notes.push(Note::unmodelled(
            fields.path(field),
            "the policy uses the latest value instead",
        ));
    }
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

fn target_tracking(
    mut fields: Fields<'_>,
    default_cooldown: Micros,
    notes: &mut Vec<Note>,
) -> Result<TargetTracking, CloudError> {
    let signal =
        if let Some(mut metric) = fields.optional_mapping("PredefinedMetricSpecification")? {
            alarm::signal(&metric.text("PredefinedMetricType")?, &fields, notes)?
        } else {
            let mut metric = fields.mapping("CustomizedMetricSpecification")?;
            let name = metric.optional_text("MetricName")?;
            let signal = alarm::signal(name.as_deref().unwrap_or("custom"), &fields, notes)?;
            alarm::check_statistic(&signal, &mut metric, notes)?;
            signal
        };
    let mut target = fields.required("TargetValue", Fields::milli)?;
    if matches!(signal, Signal::Cpu | Signal::Memory) {
        // CloudWatch reports resources in percent.
        target /= 100;
    }
    let mut policy = TargetTracking::new(signal, target);
    policy.scale_out_cooldown = fields
        .seconds("ScaleOutCooldown")?
        .unwrap_or(default_cooldown);
    policy.scale_in_cooldown = fields
        .seconds("ScaleInCooldown")?
        .unwrap_or(default_cooldown);
    policy.disable_scale_in = fields.flag("DisableScaleIn")? == Some(true);
    fields.leave_unmodelled(notes, super::IGNORED);
    Ok(policy)
}
