//! Exports a policy as an Azure autoscale setting for a virtual machine scale set.
//!
//! Like most policies, Azure scales out if any rule fires, and scales in only if all scale-in rules fire. If several
//! scale-out rules fire, the largest result wins. Each step of a step policy therefore becomes one rule with only a
//! lower threshold.
//!
//! Sources: the template reference of `Microsoft.Insights/autoscalesettings`, 2022-10-01, and the
//! supported metrics of `Microsoft.Compute/virtualMachineScaleSets`.

use quorate_autoscale::Policy;
use quorate_base::Micros;
use serde::Serialize;

use super::ec2::Unitless;
use super::sketch::{Ladder, Signal, Sketch, Source, Unit};
use super::{Exported, Note};

#[derive(Serialize)]
struct Resource {
    #[serde(rename = "type")]
    kind: &'static str,
    #[serde(rename = "apiVersion")]
    api_version: &'static str,
    name: String,
    location: &'static str,
    properties: Properties,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Properties {
    name: String,
    enabled: bool,
    target_resource_uri: String,
    profiles: [Profile; 1],
}

#[derive(Serialize)]
struct Profile {
    name: &'static str,
    capacity: Capacity,
    rules: Vec<Rule>,
}

/// Numbers in quotes, as the API has them.
#[derive(Serialize)]
struct Capacity {
    minimum: String,
    maximum: String,
    default: String,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Rule {
    metric_trigger: Trigger,
    scale_action: Action,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Trigger {
    metric_name: String,
    metric_namespace: &'static str,
    metric_resource_uri: String,
    time_grain: &'static str,
    statistic: &'static str,
    time_window: String,
    time_aggregation: &'static str,
    operator: &'static str,
    threshold: f64,
}

#[derive(Serialize)]
struct Action {
    direction: &'static str,
    #[serde(rename = "type")]
    kind: &'static str,
    value: String,
    cooldown: String,
}

/// The most rules of a profile.
const MAX_RULES: usize = 10;
/// The most instances of a scale set.
const MAX_INSTANCES: u32 = 1_000;
/// The longest pause after an action.
const MAX_COOLDOWN: Micros = Micros::from_secs(7 * 86_400);
/// The shortest time over which Azure averages.
const WINDOW: Micros = Micros::from_secs(300);
/// The longest time over which Azure averages.
const MAX_WINDOW: Micros = Micros::from_secs(43_200);

/// Exports `policy` as the closest Azure autoscale setting, named `name`, for the scale set with the resource ID
/// `target`.
pub fn export(policy: &Policy, name: &str, target: &str) -> Exported {
    let mut sketch = Sketch::of(policy);
    let mut notes = std::mem::take(&mut sketch.notes);
    fit(&mut sketch.signals, &mut notes);
    let mut rules = Vec::new();
    for signal in &sketch.signals {
        if let Some(ladder) = &signal.up {
            additions(signal, ladder, &sketch, target, &mut rules, &mut notes);
        }
    }
    for signal in &sketch.signals {
        if let Some(ladder) = &signal.down {
            removal(signal, ladder, &sketch, target, &mut rules, &mut notes);
        }
        source(signal, &mut notes);
    }
    notes.push(Note::new(
        "timeWindow",
        "Azure averages over at least 5 minutes, so it reacts later than the policy would",
    ));
    let bounds = policy.bounds();
    limits(bounds.max_nodes(), &sketch, target, &mut notes);
    let resource = Resource {
        kind: "Microsoft.Insights/autoscalesettings",
        api_version: "2022-10-01",
        name: name.to_owned(),
        location: "[resourceGroup().location]",
        properties: Properties {
            name: name.to_owned(),
            enabled: true,
            target_resource_uri: target.to_owned(),
            profiles: [Profile {
                name: "quorate",
                capacity: Capacity {
                    minimum: bounds.min_nodes().to_string(),
                    maximum: bounds.max_nodes().to_string(),
                    default: bounds.min_nodes().to_string(),
                },
                rules,
            }],
        },
    };
    let text = serde_json::to_string_pretty(&resource).expect("plain data has a JSON form");
    Exported { text, notes }
}

/// Leaves steps out until the rules fit into a profile. Of each metric the first step and the largest stay
/// longest; then metrics go, the last one first.
fn fit(signals: &mut Vec<Signal>, notes: &mut Vec<Note>) {
    let rules = |signal: &Signal| {
        let up = signal.up.as_ref().map_or(0, |up| up.bands.len());
        up + usize::from(signal.down.is_some())
    };
    let wanted: usize = signals.iter().map(rules).sum();
    if wanted <= MAX_RULES {
        return;
    }
    notes.push(Note::new(
        "rules",
        format!(
            "Azure allows {MAX_RULES} rules in a profile, but {wanted} are needed: \
             intermediate steps are omitted"
        ),
    ));
    while signals.iter().map(rules).sum::<usize>() > MAX_RULES {
        let ladders = signals.iter_mut().filter_map(|signal| signal.up.as_mut());
        let longest = ladders.max_by_key(|ladder| ladder.bands.len());
        match longest.filter(|ladder| ladder.bands.len() > 1) {
            Some(ladder) => drop(ladder.bands.remove(1)),
            None => notes.extend(signals.pop().map(|signal| {
                let path = format!("metric {}", signal.source.name());
                Note::new(
                    path,
                    "omitted because of the rule limit; scale-in ignores this metric",
                )
            })),
        }
    }
}

/// Notes what Azure would refuse, and what has to be filled in.
fn limits(max_nodes: u32, sketch: &Sketch, target: &str, notes: &mut Vec<Note>) {
    let words = "set to the resource group's location by a template expression; outside a template, write \
     the region, such as westeurope";
    notes.push(Note::new("location", words));
    if !target.starts_with("/subscriptions/") {
        let words = format!(
            "`{target}` is not a resource ID; use \
             /subscriptions/…/resourceGroups/…/providers/Microsoft.Compute/virtualMachineScaleSets/…"
        );
        notes.push(Note::new("targetResourceUri", words));
    }
    if max_nodes > MAX_INSTANCES {
        let words = format!("a scale set has at most {MAX_INSTANCES} instances");
        notes.push(Note::new("capacity.maximum", words));
    }
    if sketch.down_pause > MAX_WINDOW {
        let words = "shortened to 12 hours, the longest window that Azure allows; the cooldown still \
             applies";
        notes.push(Note::new("timeWindow", words));
    }
    if sketch.up_pause.max(sketch.down_pause) > MAX_COOLDOWN {
        notes.push(Note::new(
            "cooldown",
            "shortened to one week, the longest that Azure allows",
        ));
    }
}

fn additions(
    signal: &Signal,
    ladder: &Ladder,
    sketch: &Sketch,
    target: &str,
    rules: &mut Vec<Rule>,
    notes: &mut Vec<Note>,
) {
    if ladder.unit == Unit::Percent {
        notes.push(Note::new(
            format!("metric {}", signal.source.name()),
            format!(
                "Azure has no minimum step: a percentage of a small fleet may be fewer than \
                 {} nodes",
                ladder.at_least
            ),
        ));
    }
    for band in &ladder.bands {
        let threshold = ladder.threshold.saturating_add(band.from);
        rules.push(Rule {
            metric_trigger: trigger(&signal.source, target, WINDOW, Side::AtOrAbove, threshold),
            scale_action: action("Increase", ladder.unit, band.by, sketch.up_pause),
        });
    }
}

/// All rules that remove must agree, so only the nearest band can be one.
fn removal(
    signal: &Signal,
    ladder: &Ladder,
    sketch: &Sketch,
    target: &str,
    rules: &mut Vec<Rule>,
    notes: &mut Vec<Note>,
) {
    let Some(band) = ladder.bands.first() else {
        return;
    };
    if ladder.bands.len() > 1 {
        notes.push(Note::new(
            format!("metric {}", signal.source.name()),
            "scale-in uses only the smallest step, because Azure scales in only when all \
             rules agree",
        ));
    }
    let window = sketch.down_pause.max(WINDOW).min(MAX_WINDOW);
    rules.push(Rule {
        metric_trigger: trigger(
            &signal.source,
            target,
            window,
            Side::AtOrBelow,
            ladder.threshold,
        ),
        scale_action: action("Decrease", ladder.unit, band.by, sketch.down_pause),
    });
}

/// Notes which metrics have to be delivered.
fn source(signal: &Signal, notes: &mut Vec<Note>) {
    let words = match &signal.source {
        Source::Cpu | Source::Memory => return,
        Source::Queue | Source::PerNode(_) => {
            "must be published as a custom metric of the scale set, as an average per node"
        }
        Source::Fleet(_) => "must be published as a custom metric of the scale set",
    };
    notes.push(Note::new(format!("metric {}", signal.source.name()), words));
}

/// On which side of its threshold a metric starts a rule.
#[derive(Clone, Copy, Debug)]
enum Side {
    AtOrAbove,
    AtOrBelow,
}

impl Side {
    const fn other(self) -> Self {
        match self {
            Self::AtOrAbove => Self::AtOrBelow,
            Self::AtOrBelow => Self::AtOrAbove,
        }
    }
}

fn trigger(source: &Source, target: &str, window: Micros, side: Side, threshold: i64) -> Trigger {
    let (metric_namespace, metric_name, side, threshold) = match source {
        Source::Cpu => ("", "Percentage CPU", side, threshold),
        // Measured from outside, so it is what is free.
        Source::Memory => {
            let free = (1_000 - threshold).max(0);
            ("", "Available Memory Percentage", side.other(), free)
        }
        other => ("quorate", other.name(), side, threshold),
    };
    Trigger {
        metric_name: metric_name.to_owned(),
        metric_namespace,
        metric_resource_uri: target.to_owned(),
        time_grain: "PT1M",
        statistic: "Average",
        time_window: duration(window),
        time_aggregation: "Average",
        operator: match side {
            Side::AtOrAbove => "GreaterThanOrEqual",
            Side::AtOrBelow => "LessThanOrEqual",
        },
        threshold: Unitless::of(source).value(threshold),
    }
}

fn action(direction: &'static str, unit: Unit, by: u32, pause: Micros) -> Action {
    Action {
        direction,
        kind: match unit {
            Unit::Nodes => "ChangeCount",
            Unit::Percent => "PercentChangeCount",
            Unit::Exact => "ExactCount",
        },
        value: by.to_string(),
        cooldown: duration(pause.min(MAX_COOLDOWN)),
    }
}

/// Whole minutes in ISO 8601, at least one, rounded up.
fn duration(time: Micros) -> String {
    format!("PT{}M", time.as_secs().div_ceil(60).max(1))
}
