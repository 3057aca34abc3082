//! Fetches the load of one workload, and what its pods really are.

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use quorate_advisor::Model;
use quorate_advisor::study::Inputs;
use quorate_manifests::Found;
use quorate_manifests::workload::{Workload, measured_container};

use super::options::PrometheusArguments;
use super::pods::{self, Containers};
use super::queries::{self, HPA, LEVELS, PODS, READY, WORKLOAD};
use super::{Client, Matrix, Series, cluster, label};

/// The seconds between two rows.
pub(crate) const STEP: i64 = 60;
/// The step for values that rarely change.
const COARSE: i64 = 900;
const HOUR: i64 = 3_600;
const DAY: i64 = 24 * HOUR;
/// The seconds for which a ready pod may still use CPU to warm up. That must not pass for usage that it can sustain.
const WARM_UP: u64 = 600;

const SCHEDULED: &str = "its settings change regularly, so no one manifest explains its replicas. A schedule can be \
    replayed as a KEDA cron trigger";
const NO_THROTTLING: &str = "Throttling is assumed absent: container_cpu_cfs_throttled_periods_total is missing. A \
    relabelling rule probably drops it.";

pub(crate) struct Recorder<'a> {
    pub(crate) client: &'a Client,
    pub(crate) source: &'a PrometheusArguments,
    pub(crate) inputs: &'a Inputs,
    pub(crate) autoscaler: &'a Found,
    pub(crate) times: RangeInclusive<i64>,
    /// Remarks on the recording.
    pub(crate) notes: &'a mut Vec<String>,
}

/// The cores that each container uses in all pods together, and the number of those pods.
#[derive(Default)]
struct Usage {
    cores: Containers,
    pods: Series,
    replicas: Series,
    has_readiness: bool,
}

/// A column of the recording, with its name.
type Column = (&'static str, Series);

impl Recorder<'_> {
    /// Returns the recording as CSV, and corrects `workload` wherever the cluster knows better than the template.
    pub(crate) fn record(mut self, workload: &mut Workload) -> Result<String, String> {
        let counter = format!("container_cpu_usage_seconds_total{{{PODS}}}");
        let query = format!(
            "max by ({}) (count_over_time({counter}[1h]))",
            cluster::LABELS
        );
        let samples = self.matrix(&query, 3 * HOUR)?;
        let is_one_cluster = self.check_clusters(&samples)?;
        let start = *self.times.start();
        let resources = if is_one_cluster {
            self.start_at_last_change()?
        } else {
            Matrix::new()
        };
        let windows = windows(&samples);
        let usage = self.finest_usage(&windows)?;
        if is_one_cluster {
            self.measure(workload, &usage, &resources)?;
        }
        let [busiest, throttled] = self.extremes(workload, &windows, usage.has_readiness)?;
        if self.source.cpu_query.is_none() {
            self.note_missing(&[
                (
                    "kube_horizontalpodautoscaler_status_current_replicas",
                    usage.replicas.is_empty(),
                ),
                ("kube_pod_status_ready", !usage.has_readiness),
                // Containers have no series of requests if only their pod has a request.
                (
                    "kube_pod_container_resource_requests",
                    resources.is_empty() && workload.shared.cpu_request.is_none(),
                ),
            ]);
            if throttled.is_empty() && workload.containers.iter().any(|it| it.cpu_limit.is_some()) {
                self.notes.push(NO_THROTTLING.to_owned());
            }
        }
        let cores = pods::total(&usage.cores, self.measured(workload, "cpu"));
        let mut columns = vec![
            ("ready", usage.pods),
            ("busiest_cores", busiest),
            ("throttled_percent", throttled),
        ];
        if *self.times.start() > start {
            let earlier = Recorder {
                times: self.times.start() - 7 * DAY..=*self.times.start(),
                notes: &mut Vec::new(),
                ..self
            };
            columns.extend(earlier.before_change(workload, &windows, &cores)?);
        }
        self.csv(&cores, &usage.replicas, &columns)
    }

    /// The columns for the time before a change of the CPU target, at which `self.times` ends. Each of `rows` gets
    /// the values from the same time of day, and from the same weekday if the earlier settings lasted a week.
    fn before_change(
        mut self,
        workload: &Workload,
        windows: &[u32],
        rows: &Series,
    ) -> Result<Vec<Column>, String> {
        let (start, change) = (*self.times.start(), *self.times.end());
        let [mut settings, _, requests] = self.settings()?;
        let target = settings.iter().find_map(|(labels, series)| {
            let (_, &old) = series.range(..change).next_back()?;
            let has_changed = series.get(&change)?.total_cmp(&old).is_ne();
            (label(labels, "metric_name") == "cpu" && has_changed).then_some(old)
        });
        for series in settings.values_mut() {
            series.remove(&change);
        }
        // With another CPU request, the earlier target meant another usage.
        let known = settings.values().flat_map(Series::keys).min().copied();
        let since = last_change(&settings, &requests).or(known).unwrap_or(start);
        let Some(target) = target.filter(|_| since < change) else {
            return Ok(Vec::new());
        };
        self.times = since..=change - COARSE;
        let usage = self.finest_usage(windows)?;
        let [busiest, _] = self.extremes(workload, windows, usage.has_readiness)?;
        let cores = pods::total(&usage.cores, self.measured(workload, "cpu"));
        // A weekly change that comes a few hours early must still compare the same weekdays.
        let period = ((change - since + 6 * HOUR) / DAY).max(1) * DAY;
        let shifted = |series: Series| {
            let earlier = |time| series.get(&(change - period + (time - change) % period));
            rows.keys()
                .filter_map(|&time| Some((time, *earlier(time)?)))
                .collect()
        };
        let targets = cores.keys().map(|&time| (time, target)).collect();
        Ok(vec![
            ("earlier_target", shifted(targets)),
            ("earlier_cores", shifted(cores)),
            ("earlier_replicas", shifted(usage.replicas)),
            ("earlier_busiest_cores", shifted(busiest)),
        ])
    }

    /// The usage at each time, from the shortest of the `windows` that has it.
    fn finest_usage(&self, windows: &[u32]) -> Result<Usage, String> {
        let replicas = self.series(&with_window(&self.source.replicas_query, windows[0]))?;
        let mut usage = Usage::default();
        for &window in windows {
            let finer = self.usage(window, &replicas)?;
            usage.pods.extend(finer.pods);
            usage.has_readiness |= finer.has_readiness;
            for (name, series) in finer.cores {
                usage.cores.entry(name).or_default().extend(series);
            }
        }
        Ok(Usage { replicas, ..usage })
    }

    fn note_missing(&mut self, series: &[(&str, bool)]) {
        let missing: Vec<_> = series.iter().filter(|it| it.1).map(|it| it.0).collect();
        let reason = match missing.len() {
            0 => return,
            count if count < series.len() => {
                "An allow list or a relabelling rule probably drops them"
            }
            _ => {
                "Either kube-state-metrics is not scraped, or its job lacks `honor_labels: true`, so that `namespace` \
                 became `exported_namespace`"
            }
        };
        let names = missing.join(", ");
        self.notes
            .push(format!("Series are missing: {names}. {reason}."));
    }

    /// Asks which cluster is meant, unless the user's own queries choose it. Returns whether there is only one.
    fn check_clusters(&self, samples: &Matrix) -> Result<bool, String> {
        let mut replicas =
            self.matrix(&format!("kube_$kind_status_replicas{{{WORKLOAD}}}"), HOUR)?;
        if replicas.is_empty() {
            let query = format!("kube_horizontalpodautoscaler_status_current_replicas{{{HPA}}}");
            replicas = self.matrix(&query, HOUR)?;
        }
        let is_chosen =
            self.source.cpu_query.is_some() && self.source.replicas_query != queries::REPLICAS;
        match cluster::question(samples, &replicas) {
            Some(question) if !is_chosen => Err(question),
            question => Ok(question.is_none()),
        }
    }

    /// The settings of the HPA, the requests and limits of the containers, and only their CPU requests.
    fn settings(&self) -> Result<[Matrix; 3], String> {
        let names = "kube_horizontalpodautoscaler_spec_(min_replicas|max_replicas|target_metric)";
        let query = format!(
            r#"max by (__name__, metric_name, metric_target_type) ({{__name__=~"{names}", {HPA}}})"#
        );
        let settings = self.matrix(&query, COARSE)?;
        let names = "kube_pod_(init_)?container_resource_(requests|limits)";
        let query = format!(
            r#"quantile by (__name__, container, resource) (0.5, {{__name__=~"{names}", {PODS}}})"#
        );
        let resources = self.matrix(&query, COARSE)?;
        let mut requests = resources.clone();
        requests.retain(|it, _| {
            label(it, "__name__") == "kube_pod_container_resource_requests"
                && label(it, "resource") == "cpu"
        });
        Ok([settings, resources, requests])
    }

    /// Leaves out the time that today's settings cannot explain. Returns the requests and limits of the containers.
    fn start_at_last_change(&mut self) -> Result<Matrix, String> {
        let [settings, resources, requests] = self.settings()?;
        let change = last_change(&settings, &requests);
        if let Some(time) = change.and_then(|it| jiff::Timestamp::from_second(it).ok()) {
            let event = format!("its settings or CPU requests changed at {time}");
            self.times = time.as_second()..=*self.times.end();
            let length = self.times.end() - self.times.start();
            // The hours since the last change of a schedule are only its day or its night.
            if length < 96 * HOUR && settings.values().any(pods::is_recurring) {
                return Err(SCHEDULED.to_owned());
            }
            if length < 12 * HOUR {
                return Err(format!("{event}, and advice needs 12 h after that"));
            }
            self.notes.push(format!("Recorded since {event}."));
        }
        Ok(resources)
    }

    /// The mean usage of settled pods times the ready pods. A plain sum would count the CPU that pods need to start as
    /// load, and lack the pods that were not scraped.
    fn usage(&self, window: u32, replicas: &Series) -> Result<Usage, String> {
        if let Some(query) = &self.source.cpu_query {
            let mut usage = Usage::default();
            let cores = self.series(&with_window(query, window))?;
            (usage.cores, usage.pods) = ([(String::new(), cores)].into(), replicas.clone());
            drop_partial_windows(&mut usage.cores, window, *self.times.start());
            return Ok(usage);
        }
        // Each pod gets the load divided by the count, so the harmonic mean is exact while the fleet changes.
        let mean = |count: String| {
            self.series(&format!(
                "1 / avg_over_time((1 / ({count} > 0))[{window}s:30s])"
            ))
        };
        let mut ready = mean(format!("sum(max by (pod) ({READY}))"))?;
        let has_readiness = !ready.is_empty();
        if ready.is_empty() {
            ready = mean(format!(
                "max(kube_$kind_status_replicas_ready{{{WORKLOAD}}})"
            ))?;
        }
        if ready.is_empty() {
            let started = self.settled(0, false).replace(", $level", "");
            ready = mean(format!("count(max by (pod) ({started}))"))?;
        }
        // A pod warms up for a while after it is ready. The offset also excludes rates over part of a window.
        let settled = self.settled(u64::from(window) + 60, has_readiness);
        let query = format!("{} and {settled}", rate("usage_seconds", window));
        let mut cores = self.containers(&query, STEP)?;
        for series in cores.values_mut() {
            *series = joined(series, &ready, |each, count| each * count);
        }
        Ok(Usage {
            cores,
            pods: ready,
            has_readiness,
            ..Usage::default()
        })
    }

    /// Selects the containers of the pods that have been ready for `age` seconds.
    fn settled(&self, age: u64, has_readiness: bool) -> String {
        let counter = format!("container_cpu_usage_seconds_total{{{PODS}, $level}}");
        if has_readiness {
            return format!(
                "{counter} offset {age}s and on (pod) (min_over_time({READY}[{age}s]) == 1 and {READY})"
            );
        }
        let start_up = self.inputs.start_up.unwrap_or(Model::default().start_up);
        let offset = age + start_up.as_secs().max(1);
        format!("{counter} offset {offset}s and {counter}")
    }

    /// The cores of the busiest settled pod, and the highest percentage of periods in which one was throttled.
    fn extremes(
        &self,
        workload: &Workload,
        windows: &[u32],
        has_readiness: bool,
    ) -> Result<[Series; 2], String> {
        let level = match self.measured(workload, "cpu") {
            Some(name) => format!(r#"container="{}""#, queries::escaped(name)),
            None => LEVELS[usize::from(!workload.is_by_container)].to_owned(),
        };
        let highest =
            |query: String| self.series(&format!("max({query})").replace("$level", &level));
        let [mut cores, mut percent] = [Series::new(), Series::new()];
        // The user's own query may measure other pods.
        for &window in windows.iter().filter(|_| self.source.cpu_query.is_none()) {
            let settled = self.settled(u64::from(window) + WARM_UP, has_readiness);
            let [usage, throttled, periods] =
                ["usage_seconds", "cfs_throttled_periods", "cfs_periods"]
                    .map(|it| rate(it, window));
            cores.extend(highest(format!(
                "sum by (pod) (max by (pod, container) ({usage} and {settled}))"
            ))?);
            percent.extend(highest(format!(
                "100 * {throttled} / ({periods} > 0) and on (pod) ({settled})"
            ))?);
        }
        Ok([cores, percent])
    }

    /// Sets the resources of the containers, the load that fills a pod, its memory and its start-up time.
    fn measure(
        &self,
        workload: &mut Workload,
        usage: &Usage,
        resources: &Matrix,
    ) -> Result<(), String> {
        let rows = usage.cores.values().map(Series::len).max().unwrap_or(0);
        let mut running = Vec::new();
        let mut per_pod = Containers::new();
        for (name, series) in &usage.cores {
            per_pod.insert(
                name.clone(),
                joined(series, &usage.pods, |all, count| all / count.max(1.0)),
            );
            if !name.is_empty() && series.len() > rows / 2 {
                running.push(name.as_str());
            }
        }
        pods::set_resources(workload, resources, &running);
        workload.is_by_container = !running.is_empty();
        let measured = self.measured(workload, "cpu");
        let has_requests = resources
            .keys()
            .any(|it| label(it, "__name__").ends_with("_requests"));
        let is_unknown = |name: &&&str| workload.containers.iter().all(|it| it.name != **name);
        // Its usage without its request would overstate the utilization.
        if let Some(name) = running.iter().find(is_unknown)
            && !has_requests
            && measured.is_none()
            && self.inputs.cpu_request_milli.is_none()
        {
            return Err(format!(
                "the CPU request of the container or sidecar {name} is in neither Prometheus nor the input; \
                 add it to the workload, or give --cpu-request"
            ));
        }
        let load = pods::total(&per_pod, measured);
        if workload.is_by_container && load.values().any(|&it| it > 0.0) {
            workload.full_at = Some(pods::full_at(workload, &per_pod, &load));
        }
        let needed = quorate_advisor::unmeasured(&self.autoscaler.policy);
        if needed.iter().any(|it| it.as_str() == "memory") {
            let query = format!(
                "container_memory_working_set_bytes{{{PODS}, $level}} unless on (pod) {READY} == 0"
            );
            let bytes = self.containers(&query, 2 * STEP)?;
            workload.memory = pods::memory(
                &pods::total(&bytes, self.measured(workload, "memory")),
                &load,
            );
        }
        if self.inputs.start_up.is_none() {
            let unready = self.matrix(&format!("max by (pod, uid) ({READY} == 0)"), STEP)?;
            workload.start_up_seconds = pods::start_up(&unready, STEP);
        }
        Ok(())
    }

    fn measured(&self, workload: &Workload, resource: &str) -> Option<&str> {
        measured_container(&self.autoscaler.sources, resource).filter(|_| workload.is_by_container)
    }

    fn csv(
        &mut self,
        cores: &Series,
        replicas: &Series,
        others: &[Column],
    ) -> Result<String, String> {
        if cores.len() < 2 {
            return Err(
                "Prometheus has no CPU usage for its pods; check the queries with --show-queries"
                    .to_owned(),
            );
        }
        let notes = &mut *self.notes;
        let rows = self.times.end().abs_diff(*self.times.start()) / STEP.unsigned_abs() + 1;
        if let percent @ ..95 = cores.len() as u64 * 100 / rows {
            notes.push(format!(
                "Prometheus has CPU usage for only {percent}% of the time."
            ));
        }
        // The reader takes a column that starts with many empty cells for no column at all.
        let first = replicas.keys().next().copied().unwrap_or(0);
        if cores.range(..first).count() > 60 {
            notes.push("The CPU usage before the first replica count was left out.".to_owned());
        }
        let names: Vec<_> = others.iter().map(|(name, _)| *name).collect();
        let mut csv = format!("time,cpu_cores,replicas,{}\n", names.join(","));
        for (time, cores) in cores.range(first..) {
            let count = replicas.get(time).map_or_default(f64::to_string);
            let cell = |(_, series): &Column| format!("{:.3}", series.get(time).unwrap_or(&0.0));
            let cells: Vec<_> = others.iter().map(cell).collect();
            let _ = writeln!(csv, "{time},{cores:.3},{count},{}", cells.join(","));
        }
        Ok(csv)
    }

    /// Averages `query` over the pods. `max` counts a container once, although two jobs scrape it.
    fn containers(&self, query: &str, step: i64) -> Result<Containers, String> {
        let query = format!("avg by (container) (max by (pod, container) ({query}))");
        let mut containers = Containers::new();
        for level in LEVELS {
            if containers.is_empty() {
                for (labels, series) in self.matrix(&query.replace("$level", level), step)? {
                    containers.insert(label(&labels, "container").to_owned(), series);
                }
            }
        }
        Ok(containers)
    }

    fn series(&self, template: &str) -> Result<Series, String> {
        let matrix = self.matrix(template, STEP)?;
        if let count @ 2.. = matrix.len() {
            return Err(format!(
                "a query returned {count} series; combine them with sum() or max()"
            ));
        }
        Ok(matrix.into_values().next().unwrap_or_default())
    }

    fn matrix(&self, template: &str, step: i64) -> Result<Matrix, String> {
        let mut identity = self.autoscaler.identity.clone();
        identity
            .namespace
            .get_or_insert_with(|| self.source.namespace.clone());
        let query = queries::fill(template, &identity, &self.source.selector);
        if self.source.show_queries {
            eprintln!("{query}");
        }
        self.client.range(&query, &self.times, step)
    }
}

fn last_change(settings: &Matrix, requests: &Matrix) -> Option<i64> {
    // A vertical autoscaler makes small changes all the time.
    pods::last_change(settings, 0.0).max(pods::last_change(requests, 0.1))
}

fn rate(counter: &str, window: u32) -> String {
    format!("rate(container_cpu_{counter}_total{{{PODS}, $level}}[{window}s])")
}

fn with_window(template: &str, seconds: u32) -> String {
    template.replace("$window", &format!("{seconds}s"))
}

/// The rate windows for the slowest and the fastest scrape interval, from the `samples` in an hour.
fn windows(samples: &Matrix) -> Vec<u32> {
    // A rate needs two samples, also if one is late. A longer window would flatten the peaks.
    let window = |count: &f64| {
        (60..3_600)
            .step_by(30)
            .find(|&it| f64::from(it) * count >= 2.9 * 3_600.0)
    };
    let all: Vec<u32> = samples
        .values()
        .flat_map(Series::values)
        .filter_map(window)
        .collect();
    let shortest = all.iter().copied().min().unwrap_or(180);
    // A single hour with few samples is a rollout or a gap.
    match all.array_windows().map(|&[one, next]| one.min(next)).max() {
        Some(longest) if longest > shortest + shortest / 3 => vec![longest, shortest],
        _ => vec![shortest],
    }
}

/// Removes the first rates of a store, and those after a gap. They cover only part of their window, and are too low.
fn drop_partial_windows(cores: &mut Containers, window: u32, start: i64) {
    let times: Vec<i64> = pods::total(cores, None).into_keys().collect();
    let spacing = times
        .array_windows()
        .map(|[one, next]| next - one)
        .min()
        .unwrap_or(STEP);
    let mut previous = start - spacing;
    let mut complete_from = start;
    for time in times {
        if time - previous > spacing {
            complete_from = time + i64::from(window);
        }
        previous = time;
        for series in cores.values_mut().filter(|_| time < complete_from) {
            series.remove(&time);
        }
    }
}

fn joined(one: &Series, other: &Series, combine: fn(f64, f64) -> f64) -> Series {
    one.iter()
        .filter_map(|(&time, &value)| Some((time, combine(value, *other.get(&time)?))))
        .collect()
}
