//! A policy with other values at some places.

use quorate_autoscale::Policy;
use serde_json::Value;

use super::error::SweepError;

/// The policy `base` with `values` at `paths`.
pub(super) fn assemble(
    base: &Value,
    paths: &[String],
    values: &[Value],
) -> Result<Policy, SweepError> {
    let mut json = base.clone();
    for (path, value) in paths.iter().zip(values) {
        let place = json
            .pointer_mut(path)
            .ok_or_else(|| no_such_path(base, path))?;
        *place = value.clone();
    }
    quorate_json::policy(json).map_err(|error| refused(paths, values, error.into_fault().what))
}

pub(super) fn refused(paths: &[String], values: &[Value], reason: String) -> SweepError {
    SweepError::Refused {
        settings: paths.iter().cloned().zip(values.iter().cloned()).collect(),
        reason,
    }
}

/// Names what there is at the deepest part of `path` that exists.
pub(super) fn no_such_path(policy: &Value, path: &str) -> SweepError {
    let mut known = path;
    while let Some(end) = known.rfind('/') {
        known = &known[..end];
        if let Some(place) = policy.pointer(known) {
            let keys = place.as_object().into_iter().flatten();
            let instead = keys.map(|(key, _)| format!("{known}/{key}")).collect();
            return SweepError::NoSuchPath {
                path: path.to_owned(),
                instead,
            };
        }
    }
    SweepError::NoSuchPath {
        path: path.to_owned(),
        instead: Vec::new(),
    }
}
