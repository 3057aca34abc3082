//! Studies: the metrics that a policy gets, the capacity of a replica, and what is said about both.

use quorate::Micros;
use quorate_advisor::comparison::{ComparisonOptions, PolicyRun, compare};
use quorate_advisor::study::{
    Basis, Capacity, Columns, Inputs, Manifest, Study, StudyError, Subject, WarningKind,
};
use quorate_advisor::{MetricMapping, decimal};
use quorate_manifests::hpa::NodeSize;
use quorate_traces::{Refinement, Trace};

/// Rows of `step` minutes from Monday, 2025-03-03, with these requests per second. `None` is a missing row.
pub(crate) fn trace(step: u64, rates: impl IntoIterator<Item = Option<u64>>) -> Trace {
    let rows = (0_u64..).zip(rates).filter_map(|(row, rate)| {
        Some(format!(
            "{},{}\n",
            1_740_960_000 + row * step * 60,
            rate? * step * 60
        ))
    });
    let text: String = ["time,count\n".to_owned()]
        .into_iter()
        .chain(rows)
        .collect();
    quorate_recordings::parse("load", &text).unwrap()
}

pub(crate) fn subject(text: &str) -> Subject {
    let found = quorate_manifests::read(text, None, NodeSize::default()).unwrap();
    Subject::imported("web", found, Manifest::new("web.yaml", text, None))
}

pub(crate) fn hpa(metric: &str) -> Subject {
    subject(&format!(
        "---\n{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {{name: web}}, spec: {{
          scaleTargetRef: {{kind: Deployment, name: web}}, maxReplicas: 80, metrics: [{metric}]}}}}"
    ))
}

pub(crate) fn external(name: &str, average: u32) -> String {
    format!(
        "{{type: External, external: {{metric: {{name: {name}}},
          target: {{type: AverageValue, averageValue: {average}}}}}}}"
    )
}

fn resource(name: &str, percent: u32) -> String {
    format!(
        "{{type: Resource, resource: {{name: {name}, target: {{type: Utilization, averageUtilization: {percent}}}}}}}"
    )
}

/// Columns that have one value each, in whole units.
#[derive(Default)]
struct Constant(Vec<String>, Vec<u64>);

impl Constant {
    fn new(columns: &[(&str, u64)]) -> Self {
        let (names, values) = columns
            .iter()
            .map(|&(name, value)| (name.to_owned(), value))
            .unzip();
        Self(names, values)
    }
}

impl Columns for Constant {
    fn names(&self) -> &[String] {
        &self.0
    }

    fn read(&mut self, name: &str) -> Result<Vec<Option<u64>>, String> {
        let index = self.0.iter().position(|it| it == name).unwrap();
        Ok(vec![Some(self.1[index] * 1_000); 60])
    }
}

fn inputs(capacity: Option<u64>, mappings: &[&str]) -> Inputs {
    let mut inputs = Inputs::default();
    inputs.capacity = capacity.map(|rate| Capacity::RateMilli(rate * 1_000));
    inputs.mappings = mappings.iter().map(|it| it.parse().unwrap()).collect();
    inputs
}

/// An hour of 1,000 requests per second.
fn steady() -> Trace {
    trace(1, [Some(1_000); 60])
}

fn study(
    subjects: &[Subject],
    inputs: &Inputs,
    columns: &[(&str, u64)],
) -> Result<Study, StudyError> {
    Study::new(
        &steady(),
        Refinement::default(),
        &mut Constant::new(columns),
        subjects,
        inputs,
    )
}

fn runs(study: &Study, trace: &Trace) -> Vec<PolicyRun> {
    let options = ComparisonOptions {
        model: study.model(),
        ..ComparisonOptions::default()
    };
    let recording = study.recording(trace).unwrap();
    compare(&recording, &study.contenders(), options, |_| {})
        .unwrap()
        .policies
}

fn final_fleet(study: &Study) -> u32 {
    *runs(study, &steady())[0].series.ready_max.last().unwrap()
}

#[test]
fn a_mapping_gives_a_metric_its_value_and_unit() {
    let pods =
        "{type: Pods, pods: {metric: {name: x}, target: {type: AverageValue, averageValue: 40}}}";
    let total =
        "{type: External, external: {metric: {name: x}, target: {type: Value, value: 3000}}}";
    for (metric, mapping, fleet) in [
        (external("x", 50), "x=rps", 20),
        (external("x", 2_000), "x=rpm", 30),
        (external("x", 50), "x=rps*0.5", 10),
        (external("x", 10), "x=concurrency", 10),
        (external("x", 4), "x=queue", 25),
        (external("x", 10), "x=column:lag", 17),
        (external("x", 10), "x=90", 9),
        (pods.into(), "x=rps", 25),
        (total.into(), "x=rpm/replica", 20),
        (resource("memory", 10), "memory=cpu*0.5", 20),
    ] {
        let mut inputs = inputs(Some(250), &[mapping]);
        inputs.request_duration = Some(Micros::from_millis(100));
        let study = study(&[hpa(&metric)], &inputs, &[("lag", 170)]);
        assert_eq!(final_fleet(&study.unwrap()), fleet, "{mapping}");
    }
}

#[test]
fn a_queue_holds_the_requests_that_wait() {
    // The requests in flight alone would need one replica, which serves a quarter of the load.
    let study = study(
        &[hpa(&external("x", 100))],
        &inputs(Some(250), &["x=queue"]),
        &[],
    )
    .unwrap();
    assert!(runs(&study, &steady())[0].score.largest_fleet > 5);
}

#[test]
fn a_policy_without_its_metric_gets_no_score_and_the_others_do() {
    for (metric, name) in [
        (external("parcels", 5), "parcels"),
        (resource("memory", 60), "memory"),
    ] {
        let other = Subject::built_in("quorate", quorate::autoscale::Policy::default());
        let study = study(&[hpa(&metric), other], &Inputs::default(), &[]).unwrap();
        assert_eq!(study.findings().unscored[0].metrics, [name]);
        let names: Vec<_> = study.contenders().into_iter().map(|it| it.name).collect();
        assert_eq!(names, ["quorate"]);
    }
}

#[test]
fn a_column_with_the_name_of_a_metric_supplies_it_with_a_warning() {
    let study = study(
        &[hpa(&external("parcels", 5))],
        &Inputs::default(),
        &[("Parcels", 300)],
    )
    .unwrap();
    assert_eq!(final_fleet(&study), 60);
    assert_eq!(
        study.findings().warnings[0].kind,
        WarningKind::RecordedMetric
    );
}

#[test]
fn a_constant_that_prevents_scaling_down_gets_a_warning() {
    let has_warning = |metric: String, mapping| {
        let study = study(&[hpa(&metric)], &inputs(None, &[mapping]), &[]).unwrap();
        let mut warnings = study.findings().warnings.iter();
        warnings.any(|it| it.kind == WarningKind::ConstantNearTarget)
    };
    assert!(has_warning(resource("memory", 80), "memory=64"));
    assert!(!has_warning(resource("memory", 80), "memory=63"));
    // This one falls with the number of replicas.
    assert!(!has_warning(external("parcels", 5), "parcels=300"));
}

#[test]
fn each_policy_gets_its_own_mapping_of_a_shared_name() {
    let with = |name: &str, mapping: &str| {
        let mut subject = hpa(&external("x", 2_000));
        (subject.name, subject.mappings) = (name.into(), vec![mapping.parse().unwrap()]);
        subject
    };
    let study = study(
        &[with("a", "x=rpm"), with("b", "x=rps*20")],
        &inputs(Some(250), &[]),
        &[],
    );
    let fleets: Vec<_> = runs(&study.unwrap(), &steady())
        .iter()
        .map(|it| it.score.largest_fleet)
        .collect();
    assert_eq!(fleets, [30, 10]);
}

#[test]
fn a_mistyped_metric_or_column_is_refused_with_the_known_names() {
    let error = |mapping| {
        let study = study(
            &[hpa(&external("x", 5))],
            &inputs(None, &[mapping]),
            &[("lag", 1)],
        );
        study.unwrap_err().to_string()
    };
    assert_eq!(
        error("y=rps"),
        "no policy reads a metric named `y`; the policies read x"
    );
    assert!(error("x=column:leg").ends_with("it has lag"));
}

#[test]
fn a_mapping_survives_its_text_form() {
    for text in [
        "a=rps",
        "a=rps*60/replica",
        "a=column:in flight*0.001",
        "memory=40",
        "a=queue*2.5",
    ] {
        assert_eq!(text.parse::<MetricMapping>().unwrap().to_string(), text);
    }
    for text in [
        "a",
        "=rps",
        "a=",
        "a=rsp",
        "a=rps*",
        "a=rps*-1",
        "a=column:",
        "a=0.0001",
    ] {
        assert!(text.parse::<MetricMapping>().is_err(), "{text}");
    }
}

#[test]
fn the_capacity_is_derived_from_the_best_evidence() {
    let (cpu, rate) = (resource("cpu", 50), external("rps", 70));
    for (metric, columns, capacity, basis) in [
        (
            &cpu,
            &[("replicas", 10), ("cpu", 40)][..],
            "250",
            Basis::Derived,
        ),
        (&cpu, &[("replicas", 10)], "200", Basis::Derived),
        (
            &rate,
            &[("replicas", 10), ("cpu", 40)],
            "250",
            Basis::Derived,
        ),
        (&rate, &[("replicas", 10)], "100", Basis::Assumed),
        // A fleet at its maximum says nothing, so the peak is assumed to fill half of that maximum.
        (&cpu, &[("replicas", 80)], "25", Basis::Assumed),
        (&cpu, &[], "25", Basis::Assumed),
    ] {
        let study = study(&[hpa(metric)], &Inputs::default(), columns).unwrap();
        let found = (
            decimal(study.rate_per_replica_milli()),
            study.findings().assumptions[0].basis,
        );
        assert_eq!(found, (capacity.to_owned(), basis), "{columns:?}");
    }
}

#[test]
fn a_given_capacity_is_questioned_if_the_recording_contradicts_it() {
    let text = |capacity| {
        let columns = [("replicas", 10), ("cpu", 40)];
        let study = study(
            &[hpa(&resource("cpu", 50))],
            &inputs(Some(capacity), &[]),
            &columns,
        )
        .unwrap();
        study.findings().assumptions[0].text.clone()
    };
    assert!(text(15_000).contains("It would be 250, going by the columns"));
    assert!(!text(300).contains("250"));
}

#[test]
fn concurrency_is_the_rate_times_the_duration() {
    let service = subject(
        "{apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web},
          spec: {template: {spec: {containerConcurrency: 10}}}}",
    );
    let mut inputs = inputs(Some(250), &[]);
    // A pod that serves 250 requests a second, ten at a time, takes 40 ms for each.
    let assumed = study(std::slice::from_ref(&service), &inputs, &[]).unwrap();
    assert_eq!(assumed.request_duration(), Micros::from_millis(40));
    inputs.request_duration = Some(Micros::from_millis(210));
    assert_eq!(final_fleet(&study(&[service], &inputs, &[]).unwrap()), 30);
}

#[test]
fn a_schedule_follows_the_calendar_across_a_gap() {
    let scaled = subject(
        "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: {name: web}, spec: {scaleTargetRef: {name: web},
          triggers: [{type: cron, metadata:
            {timezone: Europe/Berlin, start: 0 9 * * *, end: 0 11 * * *, desiredReplicas: '3'}}]}}",
    );
    // Hourly rows without those from 02:00 to 05:00 UTC. The window is from 08:00 to 10:00 UTC.
    let trace = trace(
        60,
        (0..14).map(|hour| (!(2..6).contains(&hour)).then_some(0)),
    );
    let mut inputs = inputs(Some(1), &[]);
    inputs.start_up = Some(Micros::ZERO);
    let study = Study::new(
        &trace,
        Refinement::default(),
        &mut Constant::default(),
        &[scaled],
        &inputs,
    )
    .unwrap();
    let ready = &runs(&study, &trace)[0].series.ready_max;
    assert_eq!((ready[3], ready[5], ready[9]), (0, 3, 0), "{ready:?}");
}

#[test]
fn a_target_at_the_overload_line_and_a_low_maximum_are_warnings() {
    let kinds = |percent, capacity| {
        let study = study(
            &[hpa(&resource("cpu", percent))],
            &inputs(Some(capacity), &[]),
            &[],
        )
        .unwrap();
        study
            .findings()
            .warnings
            .iter()
            .map(|it| it.kind)
            .collect::<Vec<_>>()
    };
    assert_eq!(kinds(79, 100), []);
    assert_eq!(kinds(80, 100), [WarningKind::NoHeadroom]);
    assert_eq!(kinds(79, 10), [WarningKind::PolicyMaximum]);
}
