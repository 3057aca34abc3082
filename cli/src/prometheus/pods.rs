//! Derives the size and the behaviour of a pod from its series.

use std::collections::BTreeMap;

use quorate_manifests::workload::{NEVER_FULL, Workload};

use super::{Matrix, Series, label};

/// A series for each container. That of the whole pod has an empty name.
pub(super) type Containers = BTreeMap<String, Series>;

/// The series of the container that is `measured`, or else the sum of all.
pub(super) fn total(containers: &Containers, measured: Option<&str>) -> Series {
    let counted = containers
        .iter()
        .filter(|(name, _)| measured.is_none_or(|it| it == *name));
    let mut sum = Series::new();
    for (&time, value) in counted.flat_map(|(_, series)| series) {
        *sum.entry(time).or_default() += value;
    }
    sum
}

/// The time since which every series has been within `tolerance` of its last value, unless they always were.
pub(super) fn last_change(matrix: &Matrix, tolerance: f64) -> Option<i64> {
    let times = || matrix.values().flat_map(Series::keys);
    let last = times().max()?;
    let differs = |time: &&i64| {
        matrix.values().any(|series| {
            let [then, now] = [*time, last].map(|it| series.get(it).copied().unwrap_or(0.0));
            (then - now).abs() > now * tolerance
        })
    };
    let before = times().filter(differs).max()?;
    times().filter(|&time| time > before).min().copied()
}

/// Whether a series keeps returning to values that it had before, as under a schedule.
pub(super) fn is_recurring(series: &Series) -> bool {
    let mut values: Vec<_> = series.values().collect();
    values.dedup();
    let returns = (1..values.len()).filter(|&index| values[..index].contains(&values[index]));
    returns.count() >= 2
}

/// Replaces the template's resources by the latest recorded ones. `running` names the containers that used CPU.
pub(super) fn set_resources(workload: &mut Workload, resources: &Matrix, running: &[&str]) {
    let last = resources.values().flat_map(Series::keys).max();
    for (labels, series) in resources {
        let name = label(labels, "container");
        let metric = label(labels, "__name__");
        // An init container counts only if it keeps running, as a native sidecar.
        let counts = metric.starts_with("kube_pod_container")
            || running.contains(&name)
            || workload.containers.iter().any(|it| it.name == name);
        let Some(value) = last.and_then(|time| series.get(time)).filter(|_| counts) else {
            continue;
        };
        let milli = Some(whole(value * 1e3));
        match (label(labels, "resource"), metric.ends_with("_requests")) {
            ("cpu", true) => workload.container(name).cpu_request = milli,
            ("cpu", false) => workload.container(name).cpu_limit = milli.filter(|&it| it > 0),
            ("memory", true) => workload.container(name).memory_request = milli,
            _ => {}
        }
    }
    workload.prefer_requests_of_containers();
}

/// The `load` of a pod at which its first container reaches its limit, in millicores.
pub(super) fn full_at(workload: &Workload, usage: &Containers, load: &Series) -> u64 {
    let limits = workload.containers.iter().filter_map(|container| {
        let limit = f64::from(u32::try_from(container.cpu_limit?).ok()?) / 1e3;
        // A line, unlike a share, tells a proxy that works for each request from an agent that always uses the same.
        let line = Line::fit(load, usage.get(&container.name)?)?;
        let share = line.y / line.x;
        // Noise flattens a line, which must not make the main container look roomier.
        let slope = if share > 0.5 {
            line.slope.max(share)
        } else {
            line.slope
        };
        (slope > share / 10.0).then(|| whole(1e3 * (line.x + (limit - line.y) / slope)).max(1))
    });
    limits.min().unwrap_or(NEVER_FULL)
}

/// The bytes that an idle pod uses, and those that each core of its `load` adds.
pub(super) fn memory(bytes: &Series, load: &Series) -> Option<[u64; 2]> {
    let line = Line::fit(load, bytes)?;
    let slope = line.slope.clamp(0.0, line.y / line.x);
    Some([line.y - slope * line.x, slope].map(whole))
}

/// The mean seconds until a pod is ready. `unready` has a value for each `step` in which a pod was not.
pub(super) fn start_up(unready: &Matrix, step: i64) -> Option<u64> {
    let first_run = |series: &Series| {
        let first = series.keys().next()?;
        let last = series
            .keys()
            .find(|&it| !series.contains_key(&(it + step)))?;
        Some(last + step - first)
    };
    let mut runs: Vec<_> = unready.values().filter_map(first_run).collect();
    runs.sort_unstable();
    // A pod that never becomes ready must not dominate the mean.
    let longest = 3 * runs.get(runs.len() / 2)?;
    runs.retain(|&it| it <= longest);
    (runs.len() >= 5).then(|| runs.iter().sum::<i64>().unsigned_abs() / runs.len() as u64)
}

/// A least-squares line through the means `x` and `y`.
struct Line {
    x: f64,
    y: f64,
    slope: f64,
}

impl Line {
    fn fit(xs: &Series, ys: &Series) -> Option<Self> {
        let pairs: Vec<_> = ys
            .iter()
            .filter_map(|(time, &y)| Some([*xs.get(time)?, y]))
            .collect();
        // The two series are not sampled at the same moments. Averaging removes most of that noise.
        let points: Vec<_> = pairs.chunks(20).map(means).collect();
        let [x, y] = means(&points);
        let products: Vec<_> = points
            .iter()
            .map(|it| [(it[0] - x).powi(2), (it[0] - x) * (it[1] - y)])
            .collect();
        let [variance, covariance] = means(&products);
        // A steady load shows no slope. Proportional growth is then the cautious guess.
        let slope = if variance.sqrt() > x / 100.0 {
            covariance / variance
        } else {
            y / x
        };
        (x > 0.0).then_some(Self { x, y, slope })
    }
}

#[expect(clippy::cast_precision_loss, reason = "a recording has few points")]
fn means(points: &[[f64; 2]]) -> [f64; 2] {
    [0, 1].map(|axis| points.iter().map(|it| it[axis]).sum::<f64>() / points.len().max(1) as f64)
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "the cast saturates"
)]
fn whole(value: f64) -> u64 {
    value.round() as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn series(value: impl Fn(f64) -> f64) -> Series {
        let point = |row: i32| (row.into(), value(f64::from(row) / 1e3));
        (100..300).map(point).collect()
    }

    #[test]
    fn constant_usage_is_told_from_usage_that_follows_the_load() {
        let load = series(|x| x);
        assert_eq!(memory(&series(|x| 70.0 + 90.0 * x), &load), Some([70, 90]));
        let mut workload = Workload::default();
        workload.container("app").cpu_limit = Some(500);
        workload.container("agent").cpu_limit = Some(60);
        let app = ("app".into(), series(|x| x - 0.05));
        let agent = ("agent".into(), series(|_| 0.05));
        let usage = [app, agent].into();
        assert_eq!(full_at(&workload, &usage, &load), 550);
    }

    #[test]
    fn recorded_requests_replace_a_derived_request_of_the_pod_but_not_a_stated_one() {
        let labels = [
            ("__name__", "kube_pod_container_resource_requests"),
            ("container", "app"),
            ("resource", "cpu"),
        ];
        let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let recorded = Matrix::from([(labels.into(), series(|_| 0.5))]);
        for (kind, expected) in [("limits", None), ("requests", Some(2_000))] {
            let manifest = format!(
                "kind: HorizontalPodAutoscaler
apiVersion: autoscaling/v2
metadata: {{name: web}}
spec: {{maxReplicas: 9, scaleTargetRef: {{kind: Deployment, name: web}}}}
---
kind: Deployment
metadata: {{name: web}}
spec: {{template: {{spec: {{resources: {{{kind}: {{cpu: 2}}}}, containers: [{{name: app}}]}}}}}}
"
            );
            let excerpts = quorate_manifests::excerpts(&manifest).unwrap();
            let mut workload = excerpts[0].template.clone();
            set_resources(&mut workload, &Matrix::new(), &[]);
            assert_eq!(workload.shared.cpu_request, Some(2_000));
            set_resources(&mut workload, &recorded, &[]);
            assert_eq!(workload.shared.cpu_request, expected);
        }
    }

    #[test]
    fn only_a_change_beyond_the_tolerance_cuts_the_recording() {
        let matrix = [([].into(), series(|x| if x < 0.2 { 48.0 } else { 50.0 }))].into();
        assert_eq!(last_change(&matrix, 0.0), Some(200));
        assert_eq!(last_change(&matrix, 0.1), None);
        assert!(is_recurring(&series(|x| (x * 20.0).floor() % 2.0)));
        assert!(!is_recurring(&series(|x| (x * 20.0).floor())));
    }
}
