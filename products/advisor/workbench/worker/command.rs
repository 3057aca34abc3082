//! The command line that gives the page's numbers.

use quorate_advisor::study::{Capacity, Inputs};
use quorate_advisor::{Sensors, Timing, decimal};
use quorate_autoscale::Strategy;
use quorate_base::Micros;
use quorate_manifests::Pod;
use quorate_recordings::shell_word;

use super::export::PREFIX;
use super::results::Results;
use super::setup::{Member, Setup};
use crate::settings::Entry;

/// The start of the name of the file that [`joining`] writes.
const JOINED: &str = "joined-";

/// Names only the inputs that were given, so that the command derives the others as the page did.
pub fn of(results: &Results) -> String {
    let (recording, setup, inputs) = (&results.recording, &results.setup, &results.setup.inputs);
    let verb = if results.own().is_some() {
        "advise"
    } else {
        "scale"
    };
    let mut parts: Vec<_> = setup.members.iter().filter_map(joining).collect();
    parts.push(format!(
        "quorate {verb} {}",
        shell_word(recording.trace().name())
    ));
    let pod = exported_pod(setup);
    parts.extend(recording.attempt.flags());
    let mut option = |name: &str, value: Option<String>| {
        parts.extend(value.map(|value| format!("--{name} {}", shell_word(&value))));
    };
    let mut mappings: Vec<_> = inputs.mappings.iter().map(ToString::to_string).collect();
    for member in &setup.members {
        option("policy", Some(argument(member)));
        // An export lacks the mappings that were recognized in its manifest.
        for mapping in member.entry.mappings.iter().map(ToString::to_string) {
            let is_used = setup
                .assumptions
                .iter()
                .any(|it| it.mapping.as_ref() == Some(&mapping));
            if member.argument.is_none() && is_used && !mappings.contains(&mapping) {
                mappings.push(mapping);
            }
        }
    }
    for mapping in mappings {
        option("metric", Some(mapping));
    }
    match inputs.capacity {
        Some(Capacity::PeakNodes(nodes)) => option("peak-nodes", Some(nodes.to_string())),
        Some(_) => option(
            "capacity",
            Some(decimal(setup.study.rate_per_replica_milli())),
        ),
        None => {}
    }
    option(
        "request-duration",
        inputs
            .request_duration
            .map(|it| format!("{}ms", it.as_millis())),
    );
    option(
        "start-up",
        inputs
            .start_up
            .map(Micros::as_secs)
            .or(pod.start_up_seconds)
            .map(|seconds| format!("{seconds}s")),
    );
    option(
        "slo",
        inputs.slo_utilization.map(|it| (it / 10).to_string()),
    );
    option(
        "cpu-request",
        inputs
            .cpu_request_milli
            .or(pod.cpu_request_milli)
            .map(|milli| format!("{milli}m")),
    );
    option(
        "cpu-limit",
        inputs
            .cpu_limit_milli
            .or(limit(pod, inputs))
            .map(|milli| format!("{milli}m")),
    );
    option(
        "overload-budget",
        inputs
            .overload_budget
            .map(|it| format!("{}s", it.as_secs())),
    );
    option("min-nodes", inputs.min_nodes.map(|it| it.to_string()));
    option("max-nodes", inputs.max_nodes.map(|it| it.to_string()));
    match inputs.timing {
        Timing::Prompt => option("timing", Some("prompt".into())),
        Timing::Strict => option("timing", Some("strict".into())),
        _ => {}
    }
    parts.extend(inputs.sensors.map(sensor_options));
    parts.join(" ")
}

/// The nearest preset, and an option for each difference from it.
fn sensor_options(sensors: Sensors) -> String {
    let name = sensors.pipeline().unwrap_or(Sensors::PRESETS[0].0);
    let preset = Sensors::named(name).expect("it is a preset");
    let values = |it: Sensors| {
        let time = |time: Micros| format!("{}ms", time.as_millis());
        let percent = |per_mille: u32| decimal(u64::from(per_mille) * 100);
        let reports = match (it.served, it.backlog) {
            (true, true) => "served,backlog",
            (true, false) => "served",
            (false, true) => "backlog",
            (false, false) => "none",
        };
        [
            ("reports", reports.to_owned()),
            ("scrape-interval", time(it.scrape_interval)),
            ("sample-window", time(it.window)),
            ("sample-delay", time(it.delay)),
            ("missing-samples", percent(it.missing)),
            ("start-up-cpu", percent(it.start_up_cpu)),
            ("warm-up", time(it.warm_up)),
        ]
    };
    let mut options = vec![format!("--sensors {name}")];
    for ((option, value), (_, usual)) in values(sensors).into_iter().zip(values(preset)) {
        if value != usual {
            options.push(format!("--{option} {value}"));
        }
    }
    options.join(" ")
}

/// The pod that the options have to describe, because an export lacks the workload.
fn exported_pod(setup: &Setup) -> Pod {
    let mut members = setup.members.iter();
    if members.any(|member| member.subject.manifest.is_some()) {
        return Pod::default();
    }
    setup.members[0].entry.pod
}

/// The limit that gives a replica the CPU of `pod`. No option says that there is none, but the model treats
/// 1,000 times the request as none.
fn limit(pod: Pod, inputs: &Inputs) -> Option<u64> {
    let request = inputs.cpu_request_milli.or(pod.cpu_request_milli);
    pod.cpu_limit_milli.or(request
        .filter(|_| pod.is_unlimited)
        .map(|request| request.saturating_mul(1_000)))
}

/// The command that puts an autoscaler and its workload into one file, which is how `quorate` reads them.
fn joining(member: &Member) -> Option<String> {
    let entry = &member.entry;
    let (file, workload) = (entry.file.as_ref()?, entry.workload.as_ref()?);
    member.argument.as_ref()?;
    Some(format!(
        "awk 'FNR == 1 {{ print \"---\" }} 1' {} {} > {} &&",
        shell_word(&file.name),
        shell_word(&workload.name),
        shell_word(&format!("{JOINED}{}", file.name))
    ))
}

fn argument(member: &Member) -> String {
    let path = member.argument.as_ref();
    path.map_or_else(
        || format!("{PREFIX}{}.json", member.entry.name),
        |path| spelled(&member.entry, path),
    )
}

/// The name that the command gives to the policy of `path`. It refuses two policies of one name.
pub fn policy_name(entry: &Entry, path: &str) -> String {
    let argument = spelled(entry, path);
    match argument.rsplit_once('#') {
        Some((_, selector)) => selector.rsplit('/').next().unwrap_or(selector).into(),
        None => stem(&argument).into(),
    }
}

fn spelled(entry: &Entry, path: &str) -> String {
    if entry.workload.is_some() {
        format!("{JOINED}{path}")
    } else if entry.is_from_manifest()
        && entry.selector().is_none()
        && Strategy::of_kind(stem(path)).is_some()
    {
        // The command would call the policy of `hpa.yaml` "hpa", like the built-in one.
        format!("{path}#{}", entry.stem)
    } else {
        path.into()
    }
}

fn stem(path: &str) -> &str {
    path.rsplit_once('.').map_or(path, |(stem, _)| stem)
}
