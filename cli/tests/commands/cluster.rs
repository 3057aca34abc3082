//! The manifests and the metrics of an invented namespace, in a real Prometheus on loopback.

use std::f64::consts::TAU;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, BufWriter, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::thread;

use quorate::Random;

/// A workload in the namespace `shop`, whose pods request 500m.
pub(crate) struct Workload {
    pub(crate) name: String,
    pub(crate) kind: &'static str,
    /// The mean CPU usage.
    pub(crate) cores: f64,
    /// The CPU target, in percent.
    pub(crate) target: u32,
    /// Another target for the first day, after which the pods are saturated.
    pub(crate) earlier_target: Option<u32>,
    /// Whether the pods differ from their template, and the store has the series that show it.
    pub(crate) is_meshed: bool,
    /// The first pod gets this many times the load of another.
    pub(crate) hot: f64,
    /// The percentage of periods in which the first pod is throttled, if the store has that series.
    pub(crate) throttled: Option<u32>,
    /// Whether the store has the number of replicas from kube-state-metrics.
    pub(crate) has_replicas: bool,
}

impl Workload {
    /// The workload and its HPA, as items of a list.
    pub(crate) fn items(&self) -> String {
        let Self {
            name, kind, target, ..
        } = self;
        format!(
            "\
- apiVersion: apps/v1
  kind: {kind}
  metadata: {{name: {name:?}, namespace: shop, annotations: {{quorate/full-at-millicores: \"1000\"}}}}
  spec:
    template:
      spec:
        containers:
        - name: app
          env: [{{name: PASSWORD, value: s3cret}}]
          resources: {{requests: {{cpu: 500m}}, limits: {{cpu: \"1\"}}}}
- apiVersion: autoscaling/v2
  kind: HorizontalPodAutoscaler
  metadata: {{name: {name:?}, namespace: shop, uid: \"1\"}}
  spec:
    maxReplicas: 40
    metrics:
    - resource:
        name: cpu
        target:
          averageUtilization: {target}
          type: Utilization
      type: Resource
    minReplicas: 2
    scaleTargetRef: {{apiVersion: apps/v1, kind: {kind}, name: {name:?}}}
  status:
    currentReplicas: 2
"
        )
    }

    /// The app has only 300m, and an injected native sidecar the rest. An unready pod has no `seconds`, and burns CPU.
    fn write_mesh(
        &self,
        out: &mut impl Write,
        pod: &str,
        seconds: Option<f64>,
        time: u32,
    ) -> io::Result<()> {
        if !self.is_meshed {
            return Ok(());
        }
        let pod = format!(r#"namespace="shop",pod={pod:?}"#);
        let is_ready = u8::from(seconds.is_some());
        let used = seconds.map_or(time.into(), |it| it / 50.0);
        writeln!(
            out,
            r#"kube_pod_status_ready{{{pod},condition="true"}} {is_ready} {time}
kube_pod_container_resource_requests{{{pod},container="app",resource="cpu"}} 0.3 {time}
kube_pod_container_resource_limits{{{pod},container="app",resource="cpu"}} 0.3 {time}
kube_pod_init_container_resource_requests{{{pod},container="proxy",resource="cpu"}} 0.2 {time}
kube_pod_init_container_resource_requests{{{pod},container="setup",resource="cpu"}} 4 {time}
container_cpu_usage_seconds_total{{{pod},container="proxy"}} {used} {time}"#
        )
    }

    /// One sample a minute. Pods come and go, containers restart daily, and half an hour is missing.
    fn write_metrics(&self, out: &mut impl Write, days: u32, end: u32) -> io::Result<()> {
        let name = &self.name;
        let mut random = Random::new(self.target.into());
        let mut pods: Vec<(String, f64)> = Vec::new();
        let mut created = 0;
        for minute in 0..=days * 1_440 {
            let time = end - days * 86_400 + minute * 60;
            let trend = self.cores * (1.0 - 0.5 * (f64::from(minute) * TAU / 1_440.0).cos());
            let (target, trend) = match self.earlier_target {
                Some(earlier) if minute < 1_440 => (earlier, trend),
                Some(_) => (self.target, self.cores / 2.0),
                None => (self.target, trend),
            };
            let cores = trend * if random.chance(500) { 1.03 } else { 0.97 };
            let replicas = (2..40_u8)
                .find(|&it| f64::from(it) * f64::from(target) / 200.0 >= trend)
                .unwrap_or(40);
            for (pod, _) in pods.split_off(pods.len().min(replicas.into())) {
                self.write_mesh(out, &pod, None, time)?;
            }
            while pods.len() < replicas.into() {
                created += 1;
                pods.push(match self.kind {
                    "StatefulSet" => (format!("{name}-{}", pods.len()), 0.0),
                    _ => (format!("{name}-7d9f8c6b54-{created:05}"), 0.0),
                });
            }
            if minute % 1_440 == 700 {
                pods[0].1 = 0.0;
            }
            let each = 60.0 * cores / (f64::from(replicas) + self.hot - 1.0);
            pods[0].1 += each * (self.hot - 1.0);
            for (_, seconds) in &mut pods {
                *seconds += each;
            }
            if (300..330).contains(&minute) {
                continue;
            }
            self.write_mesh(out, &format!("{name}-7d9f8c6b54-stuck"), None, time)?;
            for (pod, seconds) in &pods {
                self.write_mesh(out, pod, Some(*seconds), time)?;
                for container in [r#",container="app""#, ""] {
                    let labels = format!(r#"namespace="shop",pod={pod:?}{container}"#);
                    writeln!(
                        out,
                        "container_cpu_usage_seconds_total{{{labels}}} {seconds:.2} {time}"
                    )?;
                }
            }
            if let Some(percent) = self.throttled {
                let labels = format!(r#"namespace="shop",pod={:?},container="app""#, pods[0].0);
                for (metric, share) in [("periods", 100), ("throttled_periods", percent)] {
                    let count = minute * 6 * share;
                    writeln!(
                        out,
                        "container_cpu_cfs_{metric}_total{{{labels}}} {count} {time}"
                    )?;
                }
            }
            if !self.has_replicas {
                continue;
            }
            let hpa = format!(r#"namespace="shop",horizontalpodautoscaler={name:?}"#);
            let metric = "kube_horizontalpodautoscaler_spec_target_metric";
            writeln!(
                out,
                r#"{metric}{{{hpa},metric_name="cpu"}} {target} {time}"#
            )?;
            let (metric, label) = match self.kind {
                "StatefulSet" => ("status_replicas", "statefulset"),
                _ => ("status_current_replicas", "horizontalpodautoscaler"),
            };
            writeln!(
                out,
                r#"kube_{label}_{metric}{{namespace="shop",{label}={name:?}}} {replicas} {time}"#
            )?;
        }
        Ok(())
    }
}

/// What `kubectl get deploy,sts,hpa -o yaml` prints.
pub(crate) fn list(workloads: &[Workload]) -> String {
    let items: String = workloads.iter().map(Workload::items).collect();
    format!("apiVersion: v1\nitems:\n{items}kind: List\n")
}

/// The server stops when this is dropped, or when the process ends.
pub(crate) struct Prometheus {
    pub(crate) url: String,
    shell: Child,
}

impl Prometheus {
    /// Serves the `days` before the Unix time `end`. A file `web.yml` in `directory` can add TLS and passwords.
    pub(crate) fn start(
        directory: &Path,
        workloads: &[Workload],
        days: u32,
        end: u32,
    ) -> io::Result<Self> {
        fs::create_dir_all(directory)?;
        let mut metrics = BufWriter::new(File::create(directory.join("metrics"))?);
        for workload in workloads {
            workload.write_metrics(&mut metrics, days, end)?;
        }
        writeln!(metrics, "# EOF")?;
        metrics.flush()?;
        let address = TcpListener::bind("127.0.0.1:0")?.local_addr()?;
        // Debian's default storage is in /var/lib. `read` returns when the other end of its pipe is closed.
        let script = "promtool tsdb create-blocks-from openmetrics --max-block-duration=500h metrics data >&2 || exit
            rm metrics
            prometheus --config.file=/dev/null --web.listen-address=$0 \
                $(test -f web.yml && echo --web.config.file=web.yml) \
                --storage.tsdb.path=data --storage.tsdb.retention.time=100y &
            exec 2>&-; read _; kill -9 $!; wait";
        let mut shell = Command::new("sh")
            .args(["-c", script, &address.to_string()])
            .current_dir(directory)
            .stdin(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        let mut log = BufReader::new(shell.stderr.take().expect("it is piped"));
        let mut said = String::new();
        while !said.contains("Server is ready") {
            if log.read_line(&mut said)? == 0 {
                return Err(io::Error::other(said));
            }
        }
        thread::spawn(move || io::copy(&mut log, &mut io::sink()));
        Ok(Self {
            url: format!("http://{address}"),
            shell,
        })
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        // Waiting closes the shell's input.
        let _ = self.shell.wait();
    }
}
