//! Detects series that come from several clusters. The copies from a pair of Prometheus servers do not count.

use std::collections::BTreeSet;

use super::{Labels, Matrix, Series, label};

/// The labels that commonly name a cluster.
pub(super) const LABELS: &str = "cluster, cluster_name, cluster_id, k8s_cluster, k8s_cluster_name, kubernetes_cluster, \
                                 env, environment, region, datacenter, tenant_id, __tenant_id__";

/// Returns a question if the series of `pods`, or the counts of `replicas`, are those of several clusters.
pub(super) fn question(pods: &Matrix, replicas: &Matrix) -> Option<String> {
    let names = replicas.keys().flat_map(Labels::keys).map(String::as_str);
    let others = names.filter(|it| it.contains("cluster"));
    let by_label = LABELS.split(", ").chain(others).find_map(|name| {
        [pods, replicas].into_iter().find_map(|matrix| {
            // A label that was added during the recording is no second cluster.
            choices(name, matrix.keys().filter(|it| it.contains_key(name)))
        })
    });
    let choices = by_label.or_else(|| {
        let pairs = replicas
            .iter()
            .flat_map(|one| replicas.iter().map(move |other| (one, other)));
        // The most similar pair differs in its cluster, and not also in its Prometheus replica.
        let differing = pairs
            .filter(|(one, other)| disagree(one.1, other.1))
            .map(|(one, other)| differing_names(one.0, other.0))
            .min_by_key(Vec::len)?;
        // The labels of kube-state-metrics' own pod would not select the series of cAdvisor.
        let is_of_exporter =
            |name: &&String| matches!(name.as_str(), "instance" | "job" | "node" | "pod" | "uid");
        choices(
            differing.into_iter().min_by_key(is_of_exporter)?,
            replicas.keys(),
        )
    })?;
    Some(format!(
        "its series come from several clusters. Which one is it? Add {choices}"
    ))
}

fn differing_names<'a>(one: &'a Labels, other: &'a Labels) -> Vec<&'a String> {
    let names = one.keys().chain(other.keys());
    names.filter(|&it| one.get(it) != other.get(it)).collect()
}

fn choices<'a>(name: &str, series: impl Iterator<Item = &'a Labels>) -> Option<String> {
    let values: BTreeSet<_> = series.map(|it| label(it, name)).collect();
    let options: Vec<_> = values
        .iter()
        .map(|value| format!("--selector '{name}={value:?}'"))
        .collect();
    (options.len() > 1).then(|| options.join(" or "))
}

/// Two copies of one replica count differ only just after it has changed.
fn disagree(one: &Series, other: &Series) -> bool {
    let shared = || {
        one.iter()
            .filter_map(|(time, value)| Some(value - other.get(time)?))
    };
    shared().filter(|it| it.abs() > 0.5).count() > (shared().count() / 3).max(3)
}
