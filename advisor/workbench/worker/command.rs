//! The command line that gives the page's numbers.

use quorate_advisor::study::Capacity;
use quorate_advisor::{Timing, decimal};
use quorate_autoscale::Strategy;
use quorate_traces::shell_word;

use super::results::Results;
use super::setup::Member;

/// Names only the inputs that were given, so that the command derives the others as the page did.
pub fn of(results: &Results) -> String {
    let (recording, setup, inputs) = (&results.recording, &results.setup, &results.setup.inputs);
    let verb = if results.own().is_some() {
        "advise"
    } else {
        "scale"
    };
    let mut parts = vec![format!(
        "quorate {verb} {}",
        shell_word(recording.trace().name())
    )];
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
        inputs.start_up.map(|it| format!("{}s", it.as_secs())),
    );
    option(
        "slo",
        inputs.slo_utilization.map(|it| (it / 10).to_string()),
    );
    option(
        "cpu-request",
        inputs.cpu_request_milli.map(|it| format!("{it}m")),
    );
    option(
        "cpu-limit",
        inputs.cpu_limit_milli.map(|it| format!("{it}m")),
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
    parts.join(" ")
}

fn argument(
    Member {
        entry, argument, ..
    }: &Member,
) -> String {
    let is_strategy = |file: &str| {
        file.rsplit_once('.')
            .is_some_and(|(stem, _)| Strategy::of_kind(stem).is_some())
    };
    match argument {
        // The command would call the policy of `hpa.yaml` "hpa", like the built-in one, and refuse the duplicate.
        Some(file) if entry.is_from_manifest() && is_strategy(file) && !file.contains('#') => {
            format!("{file}#{}", entry.stem)
        }
        Some(argument) => argument.clone(),
        None => format!("{}.json", entry.name),
    }
}
