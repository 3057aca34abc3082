//! Pods with requests and limits, and recordings of their CPU usage.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use quorate::Micros;
use quorate_advisor::Sensors;
use quorate_advisor::comparison::{Figures, Timeline};
use quorate_advisor::study::{Capacity, Findings, Inputs, Study, Tuning, WarningKind, own_period};
use quorate_manifests::Pod;
use quorate_recordings::{Choice, Choices, TextFile};
use quorate_traces::Trace;

use crate::study::subject;

/// An HPA, and a Deployment whose pods request 200m.
pub(crate) fn manifest(target: &str, limit: u64, [min, max]: [u64; 2]) -> String {
    let kind = if target.ends_with('m') {
        "AverageValue, averageValue"
    } else {
        "Utilization, averageUtilization"
    };
    format!(
        "\
kind: Deployment
metadata: {{name: web}}
spec: {{template: {{spec: {{containers: [{{resources: {{requests: {{cpu: 200m}}, limits: {{cpu: {limit}m}}}}}}]}}}}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: web, namespace: shop}}
spec:
  scaleTargetRef: {{kind: Deployment, name: web}}
  minReplicas: {min}
  maxReplicas: {max}
  metrics: [{{type: Resource, resource: {{name: cpu, target: {{type: {kind}: {target}}}}}}}]
"
    )
}

/// Twelve hours of five-minute rows.
pub(crate) fn table(columns: &str, mut cells: impl FnMut(u64) -> String) -> String {
    let mut text = format!("time,{columns}\n");
    for row in 0..144 {
        writeln!(text, "{},{}", 1_740_960_000 + row * 300, cells(row)).unwrap();
    }
    text
}

pub(crate) fn open(
    csv: &str,
    choices: &Choices,
    manifest: &str,
    inputs: &Inputs,
) -> Result<(Trace, Study), String> {
    let (mut file, mut choices) = (TextFile::from_text(csv), choices.clone());
    choices.detects_unit = true;
    let opened = quorate_recordings::open("load", &mut file, &choices, &mut |_| {})
        .map_err(|it| it.to_string())?;
    let subject = subject(manifest);
    let ticks = own_period(&opened.trace, &subject.policy);
    let study = Study::new(
        &opened.trace,
        ticks,
        &mut (&opened, &mut file, &choices),
        &[subject],
        inputs,
    );
    Ok((opened.trace, study.map_err(|it| it.to_string())?))
}

/// `manifest` with a declaration that a pod can use `millicores`.
pub(crate) fn declared(manifest: &str, millicores: u64) -> String {
    let annotations = format!("annotations: {{quorate/full-at-millicores: {millicores}m}}");
    manifest.replace("{name: web}", &format!("{{name: web, {annotations}}}"))
}

pub(crate) fn advise(csv: &str, manifest: &str) -> Findings {
    let (trace, study) = open(csv, &Choices::default(), manifest, &Inputs::default()).unwrap();
    Tuning::new(&study, &trace, Some("web"))
        .unwrap()
        .advice_only()
        .finish()
}

fn timeline((trace, study): &(Trace, Study)) -> Timeline {
    let mut timeline = Timeline::of(
        &study.recording(trace).unwrap(),
        study.model(),
        &study.contenders()[0],
    )
    .unwrap();
    while timeline.advance(trace) {}
    timeline
}

fn last_fleet(csv: &str, choices: &Choices, manifest: &str) -> Result<u32, String> {
    let opened = open(csv, choices, manifest, &Inputs::default())?;
    Ok(timeline(&opened).supply().last().unwrap().ready())
}

#[test]
fn two_cores_give_twenty_replicas_in_every_spelling() {
    let manifest = manifest("50", 200, [2, 60]);
    for (columns, cells) in [
        ("cpu_cores", "2"),
        ("CPU(cores)", "2000m"),
        ("usage_millicores,replicas", "2000,20"),
        ("replicas,cpu_cores_per_pod", "10,0.2"),
        ("CPUUtilization,pods", "40,25"),
        ("cpu,replicas", "40%,25"),
        ("cpu_requests,cpu_usage_cores,memory", "4,2,900"),
    ] {
        let csv = table(columns, |_| cells.into());
        assert_eq!(
            last_fleet(&csv, &Choices::default(), &manifest),
            Ok(20),
            "{columns}"
        );
    }
    let sum = Choices::default().with(Choice::Sum);
    let restarts = table("cpu_seconds_total a,cpu_seconds_total b", |row| {
        format!("{},{}", row * 300, (row % 50 + 1) * 300)
    });
    let opened = open(&restarts, &sum, &manifest, &Inputs::default()).unwrap();
    assert_eq!(timeline(&opened).score().largest_fleet, 20);
    let with_pod_level = table("container,cpu_cores", |row| {
        format!("app,2\n{},,2", 1_740_960_000 + row * 300)
    });
    assert_eq!(last_fleet(&with_pod_level, &sum, &manifest), Ok(20));
}

#[test]
fn an_ambiguous_recording_gets_a_question() {
    for (columns, cells, question) in [
        ("cpu", "2", "--unit cores"),
        ("avg_cores,replicas", "2,3", "--unit cores-per-replica"),
        ("utilization,replicas", "0.5,3", "--unit fraction"),
        ("cpu_percent", "50", "Add a column `replicas`"),
        ("usage,requests", "2,4", "--column usage"),
        ("value", "2", "give its unit"),
    ] {
        let result = last_fleet(
            &table(columns, |_| cells.into()),
            &Choices::default(),
            &manifest("50", 200, [2, 60]),
        );
        assert!(
            result.as_ref().is_err_and(|it| it.contains(question)),
            "{columns}: {result:?}"
        );
    }
}

#[test]
fn a_pod_reports_its_usage_up_to_its_limit() {
    let csv = table("cores", |row| if row < 9 { "0.1" } else { "2" }.into());
    for (target, limit, replicas) in [
        ("200", 800, 5),
        ("200", 400, 2),
        ("100m", 200, 20),
        ("91", 200, 2),
    ] {
        let fleet = last_fleet(&csv, &Choices::default(), &manifest(target, limit, [2, 20]));
        assert_eq!(fleet, Ok(replicas), "{target} of {limit}m");
    }
}

#[test]
fn a_pod_adds_up_its_requests_but_is_full_when_its_main_container_is() {
    let others = "initContainers: [{resources: {requests: {cpu: 9}}}, \
        {restartPolicy: Always, resources: {requests: {cpu: 50m}}}], \
        containers: [{resources: {limits: {cpu: 100m}}}, ";
    let text = manifest("50", 400, [2, 9]).replace("containers: [", others);
    let pod = Pod::of(&text, None);
    assert_eq!(
        (pod.cpu_request_milli, pod.cpu_limit_milli),
        (Some(350), Some(400))
    );
    let annotated = "{name: web, annotations: {quorate/full-at-millicores: 300m}}";
    let pod = Pod::of(&text.replace("{name: web}", annotated), None);
    assert_eq!(pod.cpu_limit_milli, Some(300));
    let elsewhere = text.replace("{name: web}", "{name: web, namespace: test}");
    assert_eq!(Pod::of(&elsewhere, None), Pod::default());
}

#[test]
fn a_saved_measurement_is_no_declaration() {
    let (full, limit) = ("quorate/full-at-millicores", "quorate/limit-at-millicores");
    let saved = "quorate/by-container: 'true'";
    for (annotations, expected) in [
        (String::new(), (400, false)),
        (format!("{full}: 300"), (300, true)),
        (format!("{saved}, {limit}: 350"), (350, false)),
        (format!("{saved}, {limit}: 350, {full}: 300"), (300, true)),
        (format!("{saved}, {limit}: 0, {full}: 900"), (900, true)),
        // As version 0.7.0 saved it.
        (format!("{saved}, {full}: 350"), (350, false)),
    ] {
        let metadata = format!("{{name: web, annotations: {{{annotations}}}}}");
        let text = manifest("50", 400, [2, 9]).replace("{name: web}", &metadata);
        let pod = Pod::of(&text, None);
        let found = (pod.cpu_limit_milli.unwrap(), pod.is_ceiling_declared);
        assert_eq!(found, expected, "{annotations}");
    }
}

#[test]
fn errors_in_opposite_directions_prevent_advice() {
    let csv = table("cores,replicas", |row| {
        format!("2,{}", if row < 72 { 15 } else { 25 })
    });
    let findings = advise(&csv, &manifest("50", 200, [2, 60]));
    assert!((findings.fit.unwrap().error_percent - 25.0).abs() < 0.1);
    let kinds: Vec<_> = findings.warnings.iter().map(|it| it.kind).collect();
    assert_eq!(
        kinds,
        [WarningKind::ReplayMismatch, WarningKind::ShortRecording]
    );
    assert_eq!(findings.advice.unwrap().proposals().count(), 0);
}

#[test]
fn a_timeline_agrees_with_the_score_for_rows_of_any_length() {
    for step in [1, 7, 20, 300] {
        let rows =
            (0..1_000).map(|row| format!("{},{}", 1_740_960_000 + row * step, 1 + row / 40 % 3));
        let csv = format!("time,cores\n{}", rows.collect::<Vec<_>>().join("\n"));
        let opened = open(
            &csv,
            &Choices::default(),
            &manifest("70", 200, [2, 60]),
            &Inputs::default(),
        )
        .unwrap();
        let (trace, study) = &opened;
        let contenders = study.contenders();
        let figures = Figures::of(
            &study.recording(trace).unwrap(),
            study.model(),
            "web",
            &contenders[0].policy,
        )
        .unwrap();
        let timeline = timeline(&opened);
        let overload = timeline.overload(0..400) + timeline.overload(400..1_000);
        assert_eq!(
            format!("{:.0}", figures.under_provisioned_min * 60.0),
            overload.as_secs().to_string()
        );
        assert!(overload > Micros::ZERO && timeline.decision(trace, 999).is_some());
    }
}

#[test]
fn the_replay_costs_what_the_real_controller_did() {
    let directory = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/controller"));
    let mut inputs = Inputs::default();
    inputs.capacity = Some(Capacity::RateMilli(100_000));
    inputs.start_up = Some(Micros::from_secs(60));
    inputs.sensors = Some(Sensors::PERFECT);
    for name in [
        "plain",
        "window",
        "rates",
        "external",
        "stuck",
        "average-value",
        "burst",
        "high-target",
    ] {
        let [csv, manifest] = ["csv", "yaml"]
            .map(|end| fs::read_to_string(directory.join(name).with_extension(end)).unwrap());
        let (_, study) = open(&csv, &Choices::default(), &manifest, &inputs).unwrap();
        let fit = study.findings().fit.as_ref().unwrap();
        assert!(fit.error_percent < 0.01, "{name}: {}", fit.text);
    }
}

#[test]
fn a_replay_with_the_real_delay_is_closest_to_the_controller_with_late_metrics() {
    let [csv, manifest] = [
        include_str!("../controller/late-metrics.csv"),
        include_str!("../controller/late-metrics.yaml"),
    ];
    let errors = [0, 15, 30, 45, 60].map(|delay| {
        let mut inputs = Inputs::default();
        inputs.capacity = Some(Capacity::RateMilli(100_000));
        inputs.start_up = Some(Micros::from_secs(60));
        inputs.sensors = Some(Sensors {
            delay: Micros::from_secs(delay),
            ..Sensors::PERFECT
        });
        let (_, study) = open(csv, &Choices::default(), manifest, &inputs).unwrap();
        study.findings().fit.as_ref().unwrap().error_percent
    });
    println!("errors in percent: {errors:.2?}");
    let real = errors[2];
    assert!(errors.iter().all(|other| real <= *other), "{errors:?}");
    assert!(real < errors[0] / 2.0, "{errors:?}");
}

#[test]
fn an_excerpt_follows_owners_and_workload_references() {
    let owner = "ownerReferences: [{kind: ScaledObject, name: keda, controller: true}]";
    let text = manifest("50", 400, [2, 9]).replace("namespace: shop", owner)
        + "---
{kind: ScaledObject, metadata: {name: keda}, spec: {scaleTargetRef: {kind: Rollout, name: argo}}}
---
{kind: Rollout, metadata: {name: argo}, spec: {workloadRef: {kind: Deployment, name: web}}}";
    let excerpts = quorate_manifests::excerpts(&text).unwrap();
    assert_eq!((excerpts.len(), excerpts[0].name.as_str()), (1, "keda"));
    assert_eq!(excerpts[0].template.containers[0].cpu_limit, Some(400));
}

#[test]
fn flaggers_copy_is_judged_and_its_source_is_named() {
    let source = declared(&manifest("30", 400, [2, 90]), 400);
    let owner = "shop, ownerReferences: [{kind: Canary, name: web, controller: true}]";
    let copy = source.replace("web", "web-primary").replace("shop", owner);
    let excerpts = quorate_manifests::excerpts(&format!("{source}---\n{copy}")).unwrap();
    assert!(excerpts[0].obstacle.is_some() && excerpts[1].obstacle.is_none());
    let advice = advise(&table("cores", |_| "2".into()), &copy)
        .advice
        .unwrap();
    assert!(advice.reason.is_none() && advice.caveats.concat().contains("Change web,"));
}

#[test]
fn recorded_memory_limits_a_saving_or_decides_the_size() {
    let memory = "metrics: [{type: Resource, resource: {name: memory, \
        target: {type: Utilization, averageUtilization: 70}}},";
    for (base, expected) in [(200, "30% → 55%"), (500, "memory decides")] {
        let recorded = format!(
            "{{name: web, annotations: {{quorate/memory-base-bytes: {base}, quorate/memory-bytes-per-core: 5000}}}}"
        );
        let text = manifest("30", 400, [2, 90])
            .replace("{name: web}", &recorded)
            .replace("cpu: 200m", "cpu: 200m, memory: 1000")
            .replace("metrics: [", memory);
        let findings = advise(&table("cores", |_| "2".into()), &text);
        let said = findings.headline.concat() + &findings.advice.unwrap().caveats.concat();
        assert!(said.contains(expected), "{said}");
    }
}

#[test]
fn a_pod_with_a_limit_needs_no_request_in_every_container() {
    let request = |pod: &str, containers: &str| {
        let text = format!(
            "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\n\
             spec: {{maxReplicas: 9, scaleTargetRef: {{kind: Deployment, name: web}}}}\n---\n\
             apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: web}}\n\
             spec: {{template: {{spec: {{resources: {{{pod}}}, containers: [{containers}]}}}}}}"
        );
        Pod::of(&text, None).cpu_request_milli
    };
    let (limit, bare) = ("limits: {cpu: 800m}", "{name: a}, {name: b}");
    let partly = "{name: a, resources: {requests: {cpu: 300m}}}, {name: b}";
    assert_eq!(request(limit, bare), Some(800));
    assert_eq!(request(limit, partly), Some(300));
    assert_eq!(
        request("requests: {cpu: 500m}, limits: {cpu: 800m}", partly),
        Some(500)
    );
    assert_eq!(request("", partly), None);
}
