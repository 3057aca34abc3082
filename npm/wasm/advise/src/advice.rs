//! `quorate advise` for JavaScript.

use quorate_advisor::Sensors;
use quorate_advisor::study::{
    Capacity, Inputs, Manifest, Study, StudyError, Subject, Tuning, own_period,
};
use quorate_base::Micros;
use quorate_json as json;
use quorate_manifests::Quantity;
use quorate_manifests::hpa::NodeSize;
use quorate_recordings::Choices;
use quorate_traces::LoadUnit;
use quorate_wasm::argument::{self, Fields};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::json::stringify;
use quorate_wasm::plain::plain;
use quorate_wasm::policy::{optional_duration, optional_setting};
use quorate_wasm::trace;
use quorate_wasm::tree::tree;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

const OPTIONS: [&str; 11] = [
    "name",
    "file",
    "capacity",
    "cpu_request",
    "cpu_limit",
    "slo_percent",
    "start_up_micros",
    "request_duration_micros",
    "overload_budget_micros",
    "metrics",
    "sensors",
];

/// Replays a recording under the autoscaler of a manifest, and returns the findings.
#[wasm_bindgen]
pub fn advise(
    recording: &JsValue,
    manifest: &JsValue,
    options: &JsValue,
) -> Result<JsValue, QuorateError> {
    let options = Fields::of(options, "options", &OPTIONS)?;
    let subject = subject(argument::text(manifest, "manifest")?, &options)?;
    let inputs = inputs(&options)?;

    let known = [&trace::FIELDS[..], &["unit"]].concat();
    let fields = Fields::of(recording, "trace", &known)?;
    let name = argument::text(&fields.get("name")?, "trace.name")?;
    let mut file = trace::file(&fields)?;
    let mut choices = trace::said(&fields, Choices::default())?;
    choices.detects_unit = true;
    if let Some(unit) = text(&fields, "unit")? {
        let names: Vec<_> = LoadUnit::ALL.iter().map(|it| it.name()).collect();
        let unknown = || {
            QuorateError::bad_argument(format!(
                "trace.unit must be one of {}, not {unit}",
                names.join(", ")
            ))
        };
        choices.unit = Some(LoadUnit::named(&unit).ok_or_else(unknown)?);
    }
    let opened = quorate_recordings::open(&name, &mut file, &choices, &mut |_| {})
        .map_err(trace::refusal)?;

    let refused = |error: StudyError| QuorateError::bad_argument(error.to_string());
    let ticks = own_period(&opened.trace, &subject.policy);
    let mut columns = (&opened, &mut file, &choices);
    let study = Study::new(
        &opened.trace,
        ticks,
        &mut columns,
        std::slice::from_ref(&subject),
        &inputs,
    )
    .map_err(refused)?;
    let tuning = Tuning::new(&study, &opened.trace, Some(&subject.name)).map_err(refused)?;
    plain(&tuning.advice_only().finish())
}

fn subject(manifest: String, options: &Fields<'_>) -> Result<Subject, QuorateError> {
    let name = text(options, "name")?;
    let file = text(options, "file")?.unwrap_or_else(|| "manifest.yaml".to_owned());
    let found = quorate_manifests::read(&manifest, name.as_deref(), NodeSize::default()).map_err(
        |error| {
            QuorateError::new(Code::BadManifest, error.to_string())
                .at(error.place.line, error.place.column)
        },
    )?;
    Ok(Subject::imported(
        found.identity.name.clone(),
        found,
        Manifest::new(file, manifest, name.as_deref()),
    ))
}

fn inputs(options: &Fields<'_>) -> Result<Inputs, QuorateError> {
    let whole = |name| argument::optional_whole(&options.get(name)?, name);
    let duration = |name| optional_duration(&options.get(name)?, name);
    let mut inputs = Inputs::default();
    inputs.capacity = thousandths(options, "capacity")?.map(Capacity::RateMilli);
    inputs.cpu_request_milli = thousandths(options, "cpu_request")?;
    inputs.cpu_limit_milli = thousandths(options, "cpu_limit")?;
    inputs.slo_utilization =
        whole("slo_percent")?.map(|percent| u32::try_from(percent * 10).unwrap_or(u32::MAX));
    inputs.start_up =
        optional_setting(&options.get("start_up_micros")?, "start_up_micros")?.map(Micros);
    inputs.request_duration = duration("request_duration_micros")?.map(Micros);
    inputs.overload_budget = duration("overload_budget_micros")?.map(Micros);
    inputs.sensors = sensors(&options.get("sensors")?)?;
    let metrics = options.get("metrics")?;
    if !metrics.is_undefined() {
        for name in argument::keys(&metrics, "options.metrics")? {
            let source = argument::text(
                &argument::property(&metrics, "options.metrics", &name)?,
                &name,
            )?;
            let mapping = format!("{name}={source}").parse();
            inputs.mappings.push(mapping.map_err(|error| {
                QuorateError::bad_argument(format!("options.metrics: {error}"))
            })?);
        }
    }
    Ok(inputs)
}

fn sensors(value: &JsValue) -> Result<Option<Sensors>, QuorateError> {
    if value.is_undefined() {
        return Ok(None);
    }
    let text = stringify(value, "options.sensors").map_err(QuorateError::bad_argument)?;
    let sensors = tree(&text).and_then(|mut tree| {
        json::check_units(&tree)?;
        json::read_durations(&mut tree)?;
        json::read(&tree)
    });
    sensors
        .map(Some)
        .map_err(|error| QuorateError::bad_argument(error.within("options.sensors").to_string()))
}

fn text(fields: &Fields<'_>, name: &'static str) -> Result<Option<String>, QuorateError> {
    let value = fields.get(name)?;
    (!value.is_undefined())
        .then(|| argument::text(&value, name))
        .transpose()
}

/// A number, or a Kubernetes quantity such as `250m`.
fn thousandths(fields: &Fields<'_>, name: &'static str) -> Result<Option<u64>, QuorateError> {
    let written = match fields.get(name)?.as_f64() {
        Some(number) => Some(format!("{number:.3}")),
        None => text(fields, name)?,
    };
    let parse = |written: String| match written.parse() {
        Ok(Quantity { milli: milli @ 1.. }) => Ok(milli.unsigned_abs()),
        _ => Err(QuorateError::bad_argument(format!(
            "options.{name} must be an amount above zero, not {written}"
        ))),
    };
    written.map(parse).transpose()
}
