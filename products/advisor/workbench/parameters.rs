//! The numbers in a policy that have a slider and can be swept.

use serde_json::Value;

/// The JSON pointer to a policy's minimum size.
pub const MIN_NODES: &str = "/guards/bounds/min_nodes";

/// The JSON pointer to a policy's maximum size.
pub const MAX_NODES: &str = "/guards/bounds/max_nodes";

/// The end of each parameter's JSON pointer, its label and its scale. The most influential come first.
const KNOWN: [(&str, &str, Scale); 29] = [
    (
        "/cover",
        "Headroom factor",
        Scale::new("×", 1e3, 0.0, 4.0, 0.05),
    ),
    ("/hold_micros", "Scale-in delay", SECONDS),
    ("/slo_utilization", "Utilization limit", PER_MILLE),
    ("/start_up_micros", "Expected start-up", SECONDS),
    ("/cpu_up", "Scale out above", PER_MILLE),
    ("/cpu_down", "Scale in below", PER_MILLE),
    ("/target_percent", "Target utilization", PERCENT),
    ("/target_percentage", "Target utilization", PERCENT),
    (
        "/target_value/target",
        "Target value",
        Scale::new("", 1.0, 0.0, 0.0, 0.01),
    ),
    ("/target", "Target value", METRIC),
    ("/watermarks/high", "High watermark", METRIC),
    ("/watermarks/low", "Low watermark", METRIC),
    ("/alarm/threshold", "Alarm threshold", METRIC),
    (
        "/scale_down/stabilization_window_micros",
        "Scale-in window",
        SECONDS,
    ),
    (
        "/scale_up/stabilization_window_micros",
        "Scale-out window",
        SECONDS,
    ),
    ("/downscale_stabilization_micros", "Stabilization", SECONDS),
    (
        "/strategy/tolerance_millionths",
        "Tolerance",
        Scale::new("%", 1e4, 0.0, 30.0, 1.0),
    ),
    ("/scale_down_delay_micros", "Scale-in delay", SECONDS),
    (
        "/stable_window_micros",
        "Stable window",
        Scale {
            min: 10.0,
            ..SECONDS
        },
    ),
    (
        "/panic_threshold_percentage",
        "Panic threshold",
        Scale::new("%", 1.0, 110.0, 500.0, 10.0),
    ),
    ("/capacity_per_node", "Target per replica", METRIC),
    ("/cooldown_micros", "Cooldown", SECONDS),
    (
        "/cooldown_on_scale_up_micros",
        "Scale-out cooldown",
        SECONDS,
    ),
    (
        "/upscale_forbidden_window_micros",
        "Scale-out cooldown",
        SECONDS,
    ),
    (
        "/downscale_forbidden_window_micros",
        "Scale-in cooldown",
        SECONDS,
    ),
    ("/instance_warmup_micros", "Instance warm-up", SECONDS),
    (
        "/queue_up",
        "Queue limit",
        Scale::new("", 1.0, 0.0, 0.0, 1.0),
    ),
    (MIN_NODES, "Minimum replicas", Scale { max: 50.0, ..NODES }),
    (MAX_NODES, "Maximum replicas", NODES),
];

pub const SECONDS: Scale = Scale::new("s", 1e6, 0.0, 900.0, 5.0);
pub const PER_MILLE: Scale = Scale::new("%", 10.0, 10.0, 100.0, 1.0);
pub const NODES: Scale = Scale::new("", 1.0, 1.0, 200.0, 1.0);
const PERCENT: Scale = Scale::new("%", 1.0, 30.0, 100.0, 1.0);
const METRIC: Scale = Scale::new("", 1e3, 0.0, 0.0, 0.01);

/// How a number is displayed. The range limits the slider and the sweep, but not a typed value.
#[derive(Clone, Copy, PartialEq)]
pub struct Scale {
    pub unit: &'static str,
    /// Stored units per displayed unit.
    factor: f64,
    pub min: f64,
    /// Zero if the range depends on the policy's original value.
    pub max: f64,
    pub step: f64,
}

impl Scale {
    const fn new(unit: &'static str, factor: f64, min: f64, max: f64, step: f64) -> Self {
        Self {
            unit,
            factor,
            min,
            max,
            step,
        }
    }

    /// Rounds to a multiple of the step.
    fn snap(self, value: f64) -> f64 {
        ((value / self.step).round() * self.step * 100.0).round() / 100.0
    }

    /// The scale with a range that includes `value`.
    fn around(self, value: f64) -> Self {
        let (min, max) = if self.max > 0.0 {
            (self.min, self.max)
        } else {
            (value * 0.5, value * 1.5)
        };
        Self {
            min: self.snap(min.min(value)),
            max: self.snap(max.max(value)),
            ..self
        }
    }

    /// At most `count` evenly spaced values.
    pub fn values(self, count: u32) -> Vec<f64> {
        let spacing = (self.max - self.min) / f64::from(count - 1);
        let mut values: Vec<_> = (0..count)
            .map(|index| self.snap(self.min + spacing * f64::from(index)))
            .collect();
        values.dedup();
        values
    }
}

#[derive(Clone, PartialEq)]
pub struct Parameter {
    pub path: String,
    pub label: String,
    pub scale: Scale,
}

impl Parameter {
    /// The parameters of a policy. Those that occur several times, such as one per metric, are numbered.
    pub fn all(policy: &Value) -> Vec<Self> {
        let (mut numbers, mut parameters) = (Vec::new(), Vec::new());
        collect_numbers(policy, "", &mut numbers);
        for (ending, label, scale) in KNOWN {
            let found: Vec<_> = numbers
                .extract_if(.., |(path, _)| path.ends_with(ending))
                .collect();
            let is_repeated = found.len() > 1;
            parameters.extend((1..).zip(found).map(|(number, (path, value))| Self {
                path,
                label: if is_repeated {
                    format!("{label} ({number})")
                } else {
                    label.into()
                },
                scale: scale.around(value / scale.factor),
            }));
        }
        parameters
    }

    pub fn get(&self, policy: &Value) -> f64 {
        policy
            .pointer(&self.path)
            .and_then(Value::as_f64)
            .unwrap_or_default()
            / self.scale.factor
    }

    /// The label with the value, such as `Cooldown: 60 s`.
    pub fn describe(&self, policy: &Value) -> String {
        let space = if self.scale.unit == "s" { "\u{a0}" } else { "" };
        format!(
            "{}: {}{space}{}",
            self.label,
            self.get(policy),
            self.scale.unit
        )
    }

    pub fn set(&self, policy: &mut Value, value: f64) {
        if let Some(field) = policy.pointer_mut(&self.path) {
            let stored = value * self.scale.factor;
            *field = if field.is_f64() {
                stored.into()
            } else {
                (stored.round() as i64).into()
            };
        }
    }
}

fn collect_numbers(value: &Value, path: &str, numbers: &mut Vec<(String, f64)>) {
    match value {
        Value::Object(fields) => {
            for (name, field) in fields {
                collect_numbers(field, &format!("{path}/{name}"), numbers);
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_numbers(item, &format!("{path}/{index}"), numbers);
            }
        }
        _ => numbers.extend(value.as_f64().map(|number| (path.to_owned(), number))),
    }
}
