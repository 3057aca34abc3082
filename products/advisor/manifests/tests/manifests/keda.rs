//! Decisions of imported KEDA `ScaledObject`s.

use jiff::Timestamp;
use quorate::Micros;
use quorate::autoscale::guard::GuardSettings;
use quorate::autoscale::{Guards, Policy};
use quorate_manifests::hpa::{self, NodeSize};
use serde_json::json;

use crate::fleet::{Fleet, read, unmodelled};

const QUEUE: &str =
    "{type: redis, name: jobs, metadata: {listLength: '10', activationListLength: '3'}}";

fn object(spec: &str, triggers: &str) -> String {
    format!(
        "apiVersion: keda.sh/v1alpha1\nkind: ScaledObject\nmetadata: {{name: mail, annotations: {{}}}}\n\
         spec: {{scaleTargetRef: {{name: mail}}, triggers: [{triggers}], {spec}}}\n"
    )
}

fn annotated(annotation: &str) -> String {
    object("", QUEUE).replacen("{}", &format!("{{autoscaling.keda.sh/{annotation}}}"), 1)
}

fn cron(zone: &str, start: &str, end: &str) -> String {
    format!(
        "{{type: cron, metadata: {{timezone: {zone}, start: '{start}', end: '{end}', desiredReplicas: '13'}}}}"
    )
}

fn seconds(utc: &str) -> u64 {
    let time: Timestamp = format!("{utc}Z").parse().unwrap();
    time.as_second().unsigned_abs()
}

#[test]
fn an_empty_fleet_starts_at_the_first_poll_above_the_activation_value() {
    let mut fleet = Fleet::new(&object("pollingInterval: 60", QUEUE), 0);
    assert_eq!(fleet.sizes([(0, 3), (45, 40), (60, 40)]), [0, 0, 1]);
    assert_eq!(fleet.said, "A trigger is active: adding 1 node (0 to 1).");
    assert_eq!(fleet.see(75, 40), 4);
}

#[test]
fn the_cooldown_decides_on_zero_regardless_of_the_stabilization_window() {
    let mut short = Fleet::new(&object("cooldownPeriod: 60", QUEUE), 5);
    assert_eq!(short.sizes([(0, 50), (30, 2), (60, 2)]), [5, 5, 0]);
    let mut long = Fleet::new(&object("cooldownPeriod: 900", QUEUE), 5);
    assert_eq!(long.sizes([(0, 50), (600, 0)]), [5, 1]);
    assert_eq!(long.see(840, 0), 1);
    assert_eq!(
        long.said,
        "No trigger is active: keeping 1 node, because the cooldown has not ended (60 s left)."
    );
    assert_eq!(long.see(900, 0), 0);
}

#[test]
fn a_fleet_that_was_never_active_waits_only_for_the_initial_cooldown() {
    assert_eq!(Fleet::new(&object("", QUEUE), 2).see(1_000, 0), 0);
    let mut fleet = Fleet::new(&object("initialCooldownPeriod: 120", QUEUE), 2);
    assert_eq!(fleet.sizes([(1_000, 0), (1_090, 0), (1_120, 0)]), [2, 2, 0]);
}

#[test]
fn an_idle_fleet_jumps_between_zero_and_the_minimum() {
    let mut fleet = Fleet::new(&object("idleReplicaCount: 0, minReplicaCount: 6", QUEUE), 0);
    assert_eq!(
        fleet.sizes([(0, 0), (30, 5), (300, 0), (330, 0)]),
        [0, 6, 6, 0]
    );
    let mut never_idle = Fleet::new(&object("minReplicaCount: 6", QUEUE), 0);
    assert_eq!(never_idle.sizes([(0, 0), (900, 0)]), [6, 6]);
}

#[test]
fn each_fallback_behavior_applies_after_the_threshold() {
    for (behavior, from_3, from_8) in [
        ("static", 5, 5),
        ("currentReplicas", 3, 8),
        ("currentReplicasIfHigher", 5, 8),
        ("currentReplicasIfLower", 3, 5),
    ] {
        let spec = format!("fallback: {{failureThreshold: 2, replicas: 5, behavior: {behavior}}}");
        for trigger in [QUEUE, &QUEUE.replace("name:", "metricType: Value, name:")] {
            for (start, end) in [(3, from_3), (8, from_8)] {
                let mut fleet = Fleet::new(&object(&spec, trigger), start);
                let sizes = [0, 400, 800].map(|at| fleet.see(at, None));
                assert_eq!(sizes, [start, start, end], "{behavior}: {}", fleet.said);
            }
        }
    }
}

#[test]
fn a_success_resets_the_failures_and_a_failure_never_stops_the_fleet() {
    let mut fleet = Fleet::new(
        &object("fallback: {failureThreshold: 1, replicas: 4}", QUEUE),
        2,
    );
    let values = [(0, None), (30, Some(20)), (60, None), (90, None)];
    assert_eq!(values.map(|(at, value)| fleet.see(at, value)), [2, 2, 2, 4]);
    let mut without = Fleet::new(&object("", QUEUE), 2);
    assert_eq!([0, 900].map(|at| without.see(at, None)), [2, 2]);
}

#[test]
fn annotations_pause_and_activate() {
    for (annotation, busy, idle, empty) in [
        ("paused: 'false'", 4, 0, 1),
        ("paused: 'true'", 2, 2, 0),
        ("paused-scale-out: 'true'", 2, 0, 0),
        ("paused-scale-in: 'true'", 4, 2, 1),
        ("paused-replicas: '0'", 0, 0, 0),
        ("paused-replicas: '7'", 7, 7, 7),
        ("force-activation: 'true'", 4, 1, 1),
    ] {
        let size = |nodes, value| {
            Fleet::new(&annotated(annotation), nodes).sizes([(0, value), (400, value)])
        };
        assert_eq!(
            (size(2, 40)[1], size(2, 0)[1], size(0, 40)[0]),
            (busy, idle, empty),
            "{annotation}"
        );
    }
}

#[test]
fn a_cron_trigger_alone_starts_sizes_and_stops_the_fleet() {
    let mut fleet = Fleet::new(
        &object(
            "minReplicaCount: 3, idleReplicaCount: 0",
            &cron("UTC", "0 1 * * *", "0 2 * * *"),
        ),
        0,
    );
    assert!(fleet.policy.reads_clock());
    let times = [3_570, 3_600, 3_615, 3_630, 3_645];
    assert_eq!(times.map(|at| fleet.see(at, None)), [0, 3, 6, 12, 13]);
    assert_eq!(
        fleet.said,
        "An open cron window asks for 13 nodes: adding 1 node (12 to 13)."
    );
    assert_eq!(
        [7_185, 7_215, 7_500].map(|at| fleet.see(at, None)),
        [13, 13, 0]
    );
    assert!(!read(&object("", QUEUE)).unwrap().policy.reads_clock());
}

#[test]
fn cron_windows_follow_the_expression_and_the_zone() {
    #[rustfmt::skip]
    let cases = [
        ("America/New_York", "0 9 * * *", "0 17 * * *", "2025-03-09T13:00", "2025-03-08T13:00"),
        ("Australia/Sydney", "0 22 * * *", "0 6 * * *", "2025-01-10T11:00", "2025-07-10T11:00"),
        // The clock skips 02:30 in March, and repeats it in October.
        ("Europe/Berlin", "30 2 * * *", "45 2 * * *", "2025-03-29T01:35", "2025-03-30T01:35"),
        ("Europe/Berlin", "30 2 * * *", "45 2 * * *", "2025-10-26T01:35", "2025-10-26T01:00"),
        ("UTC", "0 8 * * Mon-FRI", "0 18 ? * 1-5", "2025-06-06T09:00", "2025-06-07T09:00"),
        // KEDA only looks ahead, so an end without a start keeps the window open on Saturday.
        ("UTC", "0 8 * * 1-5", "0 18 * * *", "2025-06-07T03:00", "2025-06-09T03:00"),
        // A day and a weekday are alternatives, unless one is a wildcard.
        ("UTC", "0 8 4 * sun", "0 9 4 * sun", "2025-06-04T08:00", "2025-06-05T08:00"),
        ("UTC", "0 8 */10 * sun", "0 9 */10 * sun", "2025-06-08T08:00", "2025-06-10T08:00"),
        ("UTC", "10/20 3,4 * * *", "0-59/20 * * * *", "2025-06-04T04:35", "2025-06-04T04:45"),
        ("UTC", "0 0 29 feb *", "0 12 29 2 *", "2028-02-29T06:00", "2027-02-28T06:00"),
        ("UTC", "TZ=Asia/Tokyo 0 9 * * *", "TZ=Asia/Tokyo 0 10 * * *", "2025-06-04T00:00", "2025-06-04T09:00"),
    ];
    for (zone, start, end, open, closed) in cases {
        let size = |at| Fleet::new(&object("", &cron(zone, start, end)), 0).see(seconds(at), None);
        assert_eq!((size(open), size(closed)), (1, 0), "{start} in {zone}");
    }
}

#[test]
fn a_changed_schedule_or_clock_applies_at_once() {
    let mut fleet = Fleet::new(&object("", &cron("UTC", "0 5 * * *", "0 6 * * *")), 0);
    assert_eq!(fleet.see(0, None), 0);
    let late = fleet.policy.clone();
    fleet.policy = read(&object("", &cron("UTC", "0 0 * * *", "0 6 * * *")))
        .unwrap()
        .policy;
    assert_eq!(fleet.see(60, None), 1);
    let guards = GuardSettings {
        utc_at_zero: Micros::from_secs(5 * 3_600),
        ..late.guards().settings().clone()
    };
    fleet.policy = Policy::new(late.strategy().clone(), Guards::new(guards).unwrap()).unwrap();
    assert_eq!(fleet.see(120, None), 4);
}

#[test]
fn an_invalid_cron_trigger_is_refused() {
    for (zone, start, problem) in [
        ("Europe/Atlantis", "0 8 * * *", "unknown time zone"),
        ("UTC", "@daily", "start needs five fields"),
        ("UTC", "0 8 * * 7", "start needs weekdays"),
        ("UTC", "0 9-8 * * *", "start needs hours"),
        ("UTC", "*/0 8 * * *", "start needs minutes"),
        ("UTC", "0 8 30 2 *", "start matches no date"),
        ("UTC", "0 9 * * *", "end must differ"),
    ] {
        let error = read(&object("", &cron(zone, start, "0 9 * * *"))).unwrap_err();
        assert_eq!(error.path, "spec.triggers[0].metadata");
        assert!(error.to_string().contains(problem), "{error}");
    }
}

#[test]
fn each_scaler_has_its_own_fields_and_defaults() {
    for (kind, metadata, target, activation) in [
        ("activemq", "activationTargetQueueSize: '2'", 10, 2),
        ("temporal", "activationTargetQueueSize: ''", 5, 0),
        ("pulsar", "activationMsgBacklogThreshold: '7'", 10, 7),
        ("artemis-queue", "queueLength: '4'", 4, 10),
        ("kafka", "threshold: '4', activationThreshold: '2'", 10, 0),
        ("rabbitmq", "queueLength: '4', activationValue: '2'", 4, 2),
        (
            "redis-streams",
            "consumerGroup: a, lagCount: '8', activationLagCount: '1'",
            8,
            1,
        ),
        ("redis-streams", "pendingEntriesCount: '8'", 5, 0),
        ("selenium-grid", "activationThreshold: '3'", 1, 3),
        (
            "external",
            "targetValue: '6', activationTargetValue: '2'",
            6,
            2,
        ),
    ] {
        let trigger = format!("{{type: {kind}, name: jobs, metadata: {{{metadata}}}}}");
        let strategy = json!(read(&object("", &trigger)).unwrap().policy.strategy());
        let found = [
            &strategy["metrics"][0]["target"],
            &strategy["activation"]["jobs"],
        ];
        assert_eq!(
            found.map(|value| value.as_i64().unwrap_or(0) / 1_000),
            [target, activation],
            "{kind}"
        );
    }
    let formula =
        "advanced: {scalingModifiers: {formula: jobs, target: '4', activationTarget: '2'}}";
    let strategy = json!(read(&object(formula, QUEUE)).unwrap().policy.strategy());
    assert_eq!(strategy["activation"], json!({"composite-metric": 2_000}));
}

#[test]
fn only_lost_settings_are_marked_as_not_modelled() {
    let spec =
        "cooldownPeriod: 60, minReplicaCount: 2, fallback: {failureThreshold: 1, replicas: 4}";
    let text = object(
        spec,
        &format!("{QUEUE}, {}", cron("UTC", "0 1 * * *", "0 2 * * *")),
    );
    assert_eq!(unmodelled(&text), [""; 0]);
    let cached = text.replace("name: jobs", "useCachedMetrics: true");
    assert_eq!(unmodelled(&cached), ["spec.triggers[0].useCachedMetrics"]);
    let as_hpa = hpa::import(&text, NodeSize::default()).unwrap();
    assert_eq!(
        as_hpa
            .notes
            .iter()
            .filter(|note| note.is_unmodelled())
            .count(),
        4
    );
}

#[test]
fn an_export_is_the_hpa_that_keda_generates() {
    for text in [
        object("idleReplicaCount: 0, minReplicaCount: 3", QUEUE),
        annotated("paused-scale-in: 'true'"),
        annotated("paused-replicas: '3'"),
    ] {
        let found = read(&text).unwrap();
        let size = NodeSize::default();
        let exported = hpa::export_back(&found.policy, found.identity, &found.sources, size);
        let generated = hpa::import(&text, size).unwrap().policy().unwrap();
        assert_eq!(read(&exported.text).unwrap().policy, generated);
        assert!(
            exported
                .notes
                .iter()
                .any(|note| note.path == "strategy.activation")
        );
    }
}

#[test]
fn a_manifest_for_keda_1_is_refused_with_the_way_out() {
    let text = object("", QUEUE).replace("Ref: {name:", "Ref: {deploymentName:");
    let error = quorate_manifests::read(&text, None, NodeSize::default()).unwrap_err();
    assert!(
        error.to_string().contains("rename `deploymentName`"),
        "{error}"
    );
}
