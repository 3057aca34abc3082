//! Advice, and the comparison at equal overload.

use quorate::autoscale::{Guards, Policy, Strategy};
use quorate_advisor::comparison::Figures;
use quorate_advisor::study::{
    Advice, Capacity, Findings, Inputs, NoColumns, Study, Subject, Tuning, WarningKind,
};
use quorate_traces::{Refinement, Trace};

use crate::study::{external, hpa, subject, trace};

const MANIFEST: &str = "\
# Owned by the checkout team.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web}
  minReplicas: 3
  maxReplicas: 80
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 40 # after the outage
";

/// A day of ten-minute rows that rise and fall evenly between 400 and 1,120 requests per second.
fn day() -> impl Iterator<Item = u64> + Clone {
    (0..144_u64).map(|row| 1_120 - 10 * row.abs_diff(72))
}

fn days(count: usize) -> Trace {
    trace(10, day().cycle().take(144 * count).map(Some))
}

fn built_in(kind: &str) -> Subject {
    let policy = Policy::new(Strategy::of_kind(kind).unwrap(), Guards::default());
    Subject::built_in(kind, policy.unwrap())
}

fn study(trace: &Trace, subjects: &[Subject], inputs: &Inputs) -> Study {
    Study::new(
        trace,
        Refinement::default(),
        &mut NoColumns,
        subjects,
        inputs,
    )
    .unwrap()
}

fn tune(trace: &Trace, subjects: &[Subject], inputs: &Inputs) -> Findings {
    let study = study(trace, subjects, inputs);
    Tuning::new(&study, trace, Some(&subjects[0].name))
        .unwrap()
        .finish()
}

fn known_capacity() -> Inputs {
    let mut inputs = Inputs::default();
    inputs.capacity = Some(Capacity::PeakNodes(40));
    inputs
}

fn advise(trace: &Trace, subject: Subject) -> Advice {
    tune(trace, &[subject], &known_capacity()).advice.unwrap()
}

#[test]
fn the_changed_file_keeps_its_comments_and_reproduces_the_promise() {
    let trace = days(4);
    let advice = advise(&trace, subject(MANIFEST));
    let proposal = advice.cheapest.proposal.unwrap();
    assert!(proposal.tested.billed_node_hours < 0.95 * advice.today.billed_node_hours);
    assert!(proposal.tested.under_provisioned_min <= advice.today.under_provisioned_min);

    let [change] = &proposal.changes[..] else {
        panic!("{:?}", proposal.changes);
    };
    let manifest = proposal.manifest.unwrap();
    let target = format!(": {} #", change.to.trim_end_matches('%'));
    assert_eq!(manifest, MANIFEST.replace(": 40 #", &target));
    assert!(
        proposal
            .diff
            .unwrap()
            .contains("\n-        averageUtilization: 40 # after the outage\n")
    );

    let changed = subject(&manifest);
    assert_eq!(advise(&trace, changed.clone()).today, proposal.tested);
    let study = study(&trace, std::slice::from_ref(&changed), &Inputs::default());
    let whole = Figures::of(
        &study.recording(&trace).unwrap(),
        study.model(),
        "web",
        &changed.policy,
    )
    .unwrap();
    assert_eq!(
        whole.under_provisioned_min.to_bits(),
        proposal.whole.under_provisioned_min.to_bits()
    );
    assert_eq!(
        whole.billed_node_hours.to_bits(),
        proposal.whole.billed_node_hours.to_bits()
    );
}

#[test]
fn the_safest_settings_have_less_overload_at_no_more_cost() {
    // A high minimum wastes the night, and a high target overloads the day.
    let wasteful = MANIFEST
        .replace("minReplicas: 3", "minReplicas: 42")
        .replace(": 40 #", ": 88 #");
    let advice = advise(&days(4), subject(&wasteful));
    let tested = advice.safest.proposal.unwrap().tested;
    assert!(tested.under_provisioned_min < advice.today.under_provisioned_min / 2.0);
    assert!(tested.billed_node_hours <= advice.today.billed_node_hours);
}

#[test]
fn a_maximum_below_the_peak_is_the_headline_of_an_unchecked_replay() {
    let manifest = MANIFEST.replace("maxReplicas: 80", "maxReplicas: 9");
    // The peak of 1,120 requests per second needs 14 replicas that serve 80 each without overload.
    let mut inputs = Inputs::default();
    inputs.capacity = Some(Capacity::RateMilli(100_000));
    let findings = tune(&days(2), &[subject(&manifest)], &inputs);
    let headline = &findings.headline[0];
    assert!(
        headline.starts_with("web allows 9 replicas, but the peak needs 14."),
        "{headline}"
    );
    assert_eq!(findings.advice.unwrap().proposals().count(), 0);
}

#[test]
fn an_unchecked_replay_does_not_justify_a_higher_cost() {
    let sale = quorate_recordings::parse(
        "sale",
        include_str!("../../../../../sim/traces/data/flash_day.csv"),
    )
    .unwrap();
    let findings = tune(&sale, &[built_in("hpa")], &known_capacity());
    for kind in [WarningKind::Overloaded, WarningKind::UncheckedReplay] {
        assert!(findings.warnings.iter().any(|it| it.kind == kind));
    }
    assert_eq!(findings.advice.unwrap().trade_off, None);
    assert_eq!(advise(&days(2), subject(MANIFEST)).trade_off, None);
}

#[test]
fn a_memory_target_stays_and_a_lower_minimum_is_a_warning() {
    let memory = "  - {type: Resource, resource: {name: memory, target: {type: Utilization, averageUtilization: 80}}}\n";
    let manifest = MANIFEST.replace("minReplicas: 3", "minReplicas: 60") + memory;
    let mut inputs = known_capacity();
    inputs.mappings.push("memory=cpu*0.5".parse().unwrap());
    let findings = tune(&days(2), &[subject(&manifest)], &inputs);
    let proposal = findings.advice.unwrap().cheapest.proposal.unwrap();
    assert!(proposal.manifest.unwrap().ends_with(memory));
    assert!(
        findings
            .warnings
            .iter()
            .any(|it| it.kind == WarningKind::LowerMinimum)
    );
}

#[test]
fn a_short_recording_gets_a_comparison_but_no_advice() {
    let trace = trace(1, day().map(Some));
    let findings = tune(
        &trace,
        &[subject(MANIFEST), built_in("quorate")],
        &Inputs::default(),
    );
    let advice = findings.advice.unwrap();
    assert_eq!(
        (advice.cheapest.proposal, advice.safest.proposal),
        (None, None)
    );
    assert!(findings.headline[0].contains("too short"));
    assert_eq!(findings.frontiers.len(), 2);
}

#[test]
fn a_target_is_not_tuned_against_a_capacity_that_was_assumed_from_it() {
    let (trace, subjects) = (days(2), [hpa(&external("rps", 20))]);
    let changes_target = |findings: &Findings| {
        let proposal = &findings.advice.as_ref().unwrap().cheapest.proposal;
        proposal
            .iter()
            .flat_map(|it| &it.changes)
            .any(|it| it.setting.contains("averageValue"))
    };
    let mut inputs = Inputs::default();
    let assumed = tune(&trace, &subjects, &inputs);
    assert!(!changes_target(&assumed));
    assert!(
        assumed
            .warnings
            .iter()
            .any(|it| it.kind == WarningKind::FixedTarget)
    );
    inputs.capacity = Some(Capacity::RateMilli(50_000));
    assert!(changes_target(&tune(&trace, &subjects, &inputs)));
}

#[test]
fn every_strategy_is_tuned_to_the_same_overload_and_the_headline_names_the_cheaper() {
    let trace = days(2);
    let subjects = [
        vec![subject(MANIFEST)],
        Strategy::KINDS.map(built_in).into(),
    ]
    .concat();
    let findings = tune(&trace, &subjects, &Inputs::default());
    let budget = findings.overload_budget_min.unwrap();
    let cost = |name: &str| {
        let frontier = findings
            .frontiers
            .iter()
            .find(|it| it.policy == name)
            .unwrap();
        let matched = frontier.matched.as_ref().unwrap().outcome;
        assert!(
            matched.under_provisioned_min <= budget && frontier.tried > 20,
            "{name}"
        );
        matched.billed_node_hours
    };
    for kind in Strategy::KINDS {
        cost(kind);
    }
    assert!(cost("quorate") < cost("web").min(cost("hpa")));
    assert!(
        findings.headline[1].contains(", quorate is "),
        "{:?}",
        findings.headline
    );
}

#[test]
fn the_headline_says_when_an_hpa_is_cheaper() {
    // Short bursts, for which a forecast adds headroom in vain.
    let trace = trace(
        5,
        (0..288).map(|row| Some(if row % 24 == 23 { 1_000 } else { 200 })),
    );
    let findings = tune(
        &trace,
        &["hpa", "quorate"].map(built_in),
        &Inputs::default(),
    );
    let [hpa, ours] = [0, 1].map(|index| {
        findings.frontiers[index]
            .matched
            .as_ref()
            .unwrap()
            .outcome
            .billed_node_hours
    });
    let claim = format!(
        "hpa is {:.0}% cheaper than quorate",
        100.0 - 100.0 * hpa / ours
    );
    assert!(
        findings.headline[1].contains(&claim),
        "{claim} {:?}",
        findings.headline
    );
}

#[test]
fn another_format_gets_a_list_of_values() {
    let job = r#"scaling "web" {
        min = 2
        max = 80
        policy {
            check "cpu" {
                source = "nomad-apm"
                query = "avg_cpu"
                strategy "target-value" { target = 40 }
            }
        }
    }"#;
    let proposal = advise(&days(2), subject(job)).cheapest.proposal.unwrap();
    assert_eq!((&proposal.diff, &proposal.manifest), (&None, &None));
    assert_eq!(
        (
            &proposal.changes[0].setting[..],
            &proposal.changes[0].from[..]
        ),
        ("cpu target", "40")
    );
}

#[test]
fn progress_rises_to_its_total() {
    let trace = days(1);
    let study = study(&trace, &[built_in("hpa")], &Inputs::default());
    let mut tuning = Tuning::new(&study, &trace, Some("hpa")).unwrap();
    let mut done = tuning.progress().done;
    while tuning.advance() {
        assert!(tuning.progress().done > done);
        done = tuning.progress().done;
    }
    assert!(done > 0 && done == tuning.progress().total);
}
