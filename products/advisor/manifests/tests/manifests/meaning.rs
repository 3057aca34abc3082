//! Recognizing what the custom metrics of a manifest measure.

use quorate_manifests::hpa::NodeSize;
use serde_json::{Value, json};

/// The formulas of all mappings, or an empty string.
#[track_caller]
fn formulas(text: &str) -> String {
    let found = quorate_manifests::read(text, None, NodeSize::default()).unwrap();
    let formulas: Vec<_> = found
        .mappings
        .iter()
        .map(quorate_manifests::mapping::MetricMapping::formula)
        .collect();
    formulas.join(" ")
}

#[track_caller]
fn of_trigger(kind: &str, metadata: &Value) -> String {
    let spec = json!({"scaleTargetRef": {"name": "a"}, "triggers": [{"type": kind, "metadata": metadata}]});
    let object = json!({
        "apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "a"}, "spec": spec,
    });
    formulas(&object.to_string())
}

/// Splits lines of the form `INPUT => FORMULA`.
fn cases(table: &str) -> impl Iterator<Item = (&str, &str)> {
    let lines = table.lines().filter_map(|line| line.split_once("=>"));
    lines.map(|(input, formula)| (input.trim(), formula.trim()))
}

#[test]
fn metric_names_state_their_meaning() {
    let of = |metric: Value| {
        let external =
            json!({"metric": metric, "target": {"type": "AverageValue", "averageValue": 5}});
        let spec = json!({
            "scaleTargetRef": {"kind": "Deployment", "name": "a"}, "maxReplicas": 5,
            "metrics": [{"type": "External", "external": external}],
        });
        let object = json!({
            "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "metadata": {"name": "a"}, "spec": spec,
        });
        formulas(&object.to_string())
    };
    let table = "
        http_requests => rps
        requests-per-second => rps
        nginx.net.request_per_s => rps
        ingress_qps => rps
        loadbalancing.googleapis.com|https|request_count => rps
        requestsPerMinute => rps*60
        rps_per_pod => rps/replica
        http_requests_in_flight => concurrency
        active_requests => concurrency
        queue_messages_ready => queue
        kafka_consumergroup_lag => queue
        pubsub.googleapis.com|subscription|num_undelivered_messages => queue
        http_requests_total =>
        http_5xx_requests_per_second =>
        http_request_duration_seconds =>
        http_pending_requests =>
        pull_requests =>
        packets-per-second =>
        queue_messages_published =>
        kafka_consumer_lag_seconds =>
        active_connections =>";
    for (name, formula) in cases(table) {
        assert_eq!(of(json!({"name": name})), formula, "{name}");
    }
    let failed = json!({"name": "http_requests", "selector": {"matchLabels": {"code": "500"}}});
    assert_eq!(of(failed), "");
}

#[test]
fn promql_is_evaluated_for_its_unit() {
    let table = r#"
        sum(rate(http_requests_total{job="a}",path=~"/x,y"}[2m])) => rps
        sum by (service) (irate(istio_requests_total{response_code!~"5.*"}[1m])) or vector(0) => rps
        round(sum(rate(envoy_cluster_upstream_rq_total[1m])) by (app), 0.001) => rps
        sum(rate(http_server_requests_seconds_count{status="200"}[1m])) * 60 => rps*60
        sum(increase(traefik_service_requests_total[5m])) => rps*300
        sum(increase(nginx_ingress_controller_requests[2m])) / 120 => rps
        avg(rate(http_requests_total[1m])) => rps/replica
        avg(sum by (pod) (rate(http_requests_total[1m]))) => rps/replica
        sum(rate(http_requests_total[1m])) / count(up{job="a"} == 1) => rps/replica
        sum(rate(http_requests_total[1m])) / scalar(kube_deployment_status_replicas) => rps/replica
        job:http_requests:rate5m => rps
        sum(http_requests_in_progress) => concurrency
        max(rabbitmq_queue_messages{queue="mail"}) => queue
        sum(http_requests_total) =>
        avg(rate(nginx_ingress_controller_requests[1m])) =>
        sum(rate(http_requests_total{code=~"5.."}[1m])) =>
        sum(rate(http_requests_total{code!="200"}[1m])) =>
        sum(rate(http_requests_total[1m])) / sum(rate(http_requests_total[1h])) =>
        sum(rate(http_requests_total[1m])) > 10 =>
        sum(rate(http_request_duration_seconds_sum[1m])) =>
        sum(rate(http_request_size_bytes_count[1m])) =>
        histogram_quantile(0.9, sum(rate(http_request_duration_seconds_bucket[1m])) by (le)) =>
        sum(rate(http_requests_total[1m]) =>"#;
    for (query, formula) in cases(table) {
        let of = |query: &str| of_trigger("prometheus", &json!({"threshold": "5", "query": query}));
        assert_eq!(of(query), formula, "{query}");
        of(&query[..query.len() / 2]);
    }
    let deep = json!({"threshold": "5", "query": "(".repeat(50_000)});
    assert_eq!(of_trigger("prometheus", &deep), "");
}

#[test]
fn scalers_need_a_certain_unit() {
    let table = r#"
        kafka {} => queue
        rabbitmq {"mode": "QueueLength", "value": "5"} => queue
        rabbitmq {"mode": "MessageRate", "value": "5"} => rps
        redis-streams {"streamLength": "5"} =>
        datadog {"queryValue": "5", "query": "sum:trace.http.request.hits{env:a}.as_rate()"} => rps
        datadog {"queryValue": "5", "query": "sum:trace.http.request.hits{*}.as_count().rollup(sum, 60)"} => rps*60
        datadog {"queryValue": "5", "query": "avg:nginx.net.request_per_s{*}"} => rps/replica
        datadog {"queryValue": "5", "query": "sum:trace.http.request.hits{*}.as_count()"} =>
        aws-cloudwatch {"targetMetricValue": "5", "metricName": "RequestCount", "metricStat": "Sum"} => rps*300
        aws-cloudwatch {"targetMetricValue": "5", "metricName": "RequestCount"} =>
        new-relic {"threshold": "5", "nrql": "SELECT rate(count(*), 1 minute) FROM Transaction"} => rps*60
        new-relic {"threshold": "5", "nrql": "SELECT rate(count(*), 1 minute) FROM TransactionError"} =>
        postgresql {"targetQueryValue": "5"} =>"#;
    for (trigger, formula) in cases(table) {
        let (kind, metadata) = trigger.split_once(' ').unwrap();
        let metadata = serde_json::from_str(metadata).unwrap();
        assert_eq!(of_trigger(kind, &metadata), formula, "{trigger}");
    }
}

#[test]
fn nomad_and_cloudformation_name_their_metrics() {
    let job = |query: &str| {
        format!(
            "scaling \"web\" {{\n max = 9\n policy {{\n check \"load\" {{\n source = \"prometheus\"\n \
             query = {query}\n strategy \"target-value\" {{ target = 5 }}\n }}\n }}\n}}"
        )
    };
    assert_eq!(
        formulas(&job(
            r#""sum(rate(http_requests_total{code=\"200\"}[1m]))""#
        )),
        "rps"
    );
    assert_eq!(
        formulas(&job(
            "<<-Q\n avg(nomad_client_allocs_cpu_total_percent)\n Q"
        )),
        "cpu"
    );
    let stack = "
Resources:
  Web: {Type: 'AWS::AutoScaling::AutoScalingGroup', Properties: {MinSize: 1, MaxSize: 6}}
  Track:
    Type: AWS::AutoScaling::ScalingPolicy
    Properties:
      AutoScalingGroupName: !Ref Web
      TargetTrackingConfiguration:
        TargetValue: 900
        PredefinedMetricSpecification: {PredefinedMetricType: ALBRequestCountPerTarget}
  Unused: {Type: 'AWS::CloudWatch::Alarm', Properties: {MetricName: RequestCount, Statistic: Sum, Period: 60}}
";
    assert_eq!(formulas(stack), "rps*60/replica");
}
