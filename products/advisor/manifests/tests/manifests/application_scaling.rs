//! Decisions of Application Auto Scaling policies that are imported from `CloudFormation` templates.

use quorate::Micros;
use quorate::autoscale::Policy;
use quorate_manifests::hpa::{self, NodeSize};
use quorate_manifests::{ec2, vmss};
use serde_json::json;

use crate::fleet::{Fleet, read, unmodelled};

const TARGET: &str = "\
Parameters:
  Service: {Type: String, Default: mail}
Resources:
  Tasks:
    Type: AWS::ApplicationAutoScaling::ScalableTarget
    Properties:
      ServiceNamespace: ecs
      ScalableDimension: ecs:service:DesiredCount
      ResourceId: !Sub service/${Cluster.Name}/${Service}
      MinCapacity: 1
      MaxCapacity: 50
";

fn policy(id: &str, configuration: &str) -> String {
    format!(
        "  {id}:\n    Type: AWS::ApplicationAutoScaling::ScalingPolicy\n    \
         Properties: {{ScalingTargetId: !Ref Tasks, {configuration}}}\n"
    )
}

fn steps(id: &str, cooldown: u32, comparison: &str, threshold: u32, steps: &str) -> String {
    let configuration = format!(
        "StepScalingPolicyConfiguration: {{Cooldown: {cooldown}, StepAdjustments: [{steps}]}}"
    );
    format!(
        "{}  {id}Alarm:\n    Type: AWS::CloudWatch::Alarm\n    Properties: {{MetricName: CPUUtilization, Period: 60, \
         EvaluationPeriods: 1, ComparisonOperator: {comparison}, Threshold: {threshold}, AlarmActions: [!Ref {id}]}}\n",
        policy(id, &configuration)
    )
}

fn grow(cooldown: u32) -> String {
    let bands = "{MetricIntervalLowerBound: 0, MetricIntervalUpperBound: 10, ScalingAdjustment: 2}, \
                 {MetricIntervalLowerBound: 10, ScalingAdjustment: 5}";
    steps("Grow", cooldown, "GreaterThanThreshold", 80, bands)
}

fn shrink(cooldown: u32) -> String {
    steps(
        "Shrink",
        cooldown,
        "LessThanThreshold",
        20,
        "{MetricIntervalUpperBound: 0, ScalingAdjustment: -1}",
    )
}

fn tracking(metric: &str, more: &str) -> String {
    let metric_type = format!("PredefinedMetricType: ECSServiceAverage{metric}Utilization");
    let settings =
        format!("TargetValue: 50, PredefinedMetricSpecification: {{{metric_type}}}, {more}");
    policy(
        metric,
        &format!("TargetTrackingScalingPolicyConfiguration: {{{settings}}}"),
    )
}

fn template(policies: &[String]) -> String {
    TARGET.to_owned() + &policies.concat()
}

/// The size after a decision every minute until `last`, at a constant CPU usage.
fn hold(fleet: &mut Fleet, first: u64, last: u64, cpu: i64) -> u32 {
    for minute in first..=last {
        fleet.see(minute * 60, cpu);
    }
    fleet.nodes
}

#[test]
fn a_larger_step_adds_the_difference_during_the_cooldown() {
    let mut fleet = Fleet::new(&template(&[grow(240)]), 10);
    assert_eq!(
        fleet.sizes([(0, 85), (60, 85), (120, 95), (180, 95), (300, 85)]),
        [12, 12, 15, 15, 15]
    );
    assert!(
        fleet.said.contains("count towards this scale-out"),
        "{}",
        fleet.said
    );
    assert_eq!(fleet.see(360, 85), 17);
}

#[test]
fn a_scale_out_ends_the_scale_in_cooldown() {
    let mut fleet = Fleet::new(&template(&[grow(60), shrink(900)]), 10);
    assert_eq!(fleet.sizes([(0, 10), (120, 10)]), [9, 9]);
    assert_eq!(
        fleet.said,
        "CPU is at 10%, below 20%: keeping 9 nodes, because the cooldown has not ended (780 s left)."
    );
    assert_eq!(
        fleet.sizes([(180, 85), (240, 10), (1_080, 10), (1_140, 10)]),
        [11, 10, 10, 9]
    );
}

#[test]
fn a_reported_scale_in_starts_only_scale_in_cooldowns() {
    let mut fleet = Fleet::new(&template(&[grow(900), shrink(120)]), 10);
    fleet.resize(0, 8);
    assert_eq!(fleet.sizes([(60, 10), (120, 10)]), [8, 7]);
}

#[test]
fn alarms_count_minutes_at_any_interval() {
    let mut fleet = Fleet::new(&template(&[grow(0)]), 10);
    let (strategy, guards) = (
        fleet.policy.strategy().clone(),
        fleet.policy.guards().clone(),
    );
    fleet.policy = Policy::with_interval(strategy, guards, Micros::from_secs(30)).unwrap();
    assert_eq!(
        fleet.sizes([(0, 85), (30, 85), (60, 85), (90, 85)]),
        [10, 12, 12, 14]
    );
}

#[test]
fn target_tracking_keeps_both_cooldowns() {
    let mut fleet = Fleet::new(
        &template(&[tracking(
            "CPU",
            "ScaleOutCooldown: 600, ScaleInCooldown: 120",
        )]),
        10,
    );
    assert_eq!(
        fleet.sizes([(0, 75), (60, 75), (120, 75), (180, 75), (240, 90)]),
        [10, 10, 15, 15, 18]
    );
    assert_eq!(hold(&mut fleet, 5, 30, 45), 18);
    assert_eq!(hold(&mut fleet, 31, 44, 25), 18);
    assert_eq!(
        fleet.sizes([(45 * 60, 25), (46 * 60, 25), (47 * 60, 25)]),
        [9, 9, 5]
    );
}

#[test]
fn target_tracking_scales_in_only_if_every_enabled_policy_agrees() {
    let end = |policies: &[String]| hold(&mut Fleet::new(&template(policies), 10), 0, 14, 10);
    let (cpu, off) = (tracking("CPU", ""), "DisableScaleIn: true");
    assert_eq!(end(&[cpu.clone(), tracking("Memory", "")]), 10);
    assert_eq!(end(&[cpu, tracking("Memory", off)]), 2);
    assert_eq!(end(&[tracking("CPU", off)]), 10);
    assert_eq!(end(&[tracking("CPU", off), shrink(300)]), 7);
}

#[test]
fn a_suspended_direction_and_a_disabled_alarm_do_not_scale() {
    let text = template(&[grow(60), shrink(60)]);
    let suspended = text.replace(
        "MinCapacity: 1",
        "MinCapacity: 1\n      SuspendedState: {DynamicScalingInSuspended: true}",
    );
    assert_eq!(
        Fleet::new(&suspended, 10).sizes([(0, 10), (60, 85)]),
        [10, 12]
    );
    let disabled = text.replace("Threshold: 80", "Threshold: 80, ActionsEnabled: false");
    assert_eq!(
        Fleet::new(&disabled, 10).sizes([(0, 85), (60, 10)]),
        [10, 9]
    );
}

#[test]
fn a_policy_may_name_its_target_by_resource_id() {
    let with = |id: &str| {
        let names = format!(
            "ServiceNamespace: ecs, ScalableDimension: 'ecs:service:DesiredCount', ResourceId: {id}"
        );
        template(&[
            grow(60),
            tracking("CPU", "").replace("ScalingTargetId: !Ref Tasks", &names),
        ])
    };
    let targets = |text: &str| {
        json!(read(text).unwrap().policy.strategy())["targets"]
            .as_array()
            .unwrap()
            .len()
    };
    for id in [
        "!Sub 'service/${Cluster.Name}/${Service}'",
        "{'Fn::Sub': 'service/${Cluster.Name}/mail'}",
        "!Join [/, [service, !GetAtt [Cluster, Name], !Ref Service]]",
    ] {
        assert_eq!(
            (targets(&with(id)), unmodelled(&with(id)).len()),
            (1, 0),
            "{id}"
        );
    }
    let other = with("!Sub 'service/${Cluster.Name}/shop'");
    assert_eq!(targets(&other), 0);
    assert_eq!(unmodelled(&other), ["Resources.CPU"]);
}

#[test]
fn schedules_and_forecasts_are_marked_as_not_modelled() {
    let forecast = policy(
        "Forecast",
        "PredictiveScalingPolicyConfiguration: {Mode: ForecastAndScale}",
    );
    let text = template(&[grow(60), forecast]).replace(
        "MinCapacity: 1",
        "MinCapacity: 1\n      ScheduledActions: [{}]",
    );
    assert_eq!(
        unmodelled(&text),
        [
            "Resources.Tasks.Properties.ScheduledActions",
            "Resources.Forecast.Properties"
        ]
    );
}

#[test]
fn exports_keep_the_targets_and_the_steps() {
    let found = read(&template(&[tracking("CPU", "")])).unwrap();
    let exported = hpa::export(&found.policy, found.identity, NodeSize::default());
    assert!(
        exported.text.contains("averageUtilization: 50"),
        "{}",
        exported.text
    );
    let policy = read(&template(&[grow(60), shrink(60)])).unwrap().policy;
    let again = read(&ec2::export(&policy, "web", Micros::ZERO).text)
        .unwrap()
        .policy;
    assert_eq!(
        json!(again.strategy())["policies"][1],
        json!(policy.strategy())["steps"][1]["alarms"][0]
    );
    assert!(
        vmss::export(&policy, "web", "web")
            .text
            .contains("Percentage CPU")
    );
}
