//! Policies by name or from a file.

use std::path::Path;

use quorate::autoscale::{Guards, Policy, Strategy};
use quorate_advisor::study::{Manifest, Subject};
use quorate_manifests::CloudFault;
use quorate_manifests::hpa::{Identity, MetricSource, NodeSize};

use crate::failure::Failure;
use crate::input::{self, Limit};

/// A policy, and what to call it.
#[derive(Clone, Debug)]
pub(crate) struct Named {
    /// The name of the strategy, or that of the file.
    pub(crate) name: String,
    pub(crate) policy: Policy,
    /// What of the file is not in the policy.
    pub(crate) notes: Vec<String>,
    /// The target and the metric sources, if the policy came from a manifest.
    pub(crate) manifest: Option<(Identity, Vec<MetricSource>)>,
    /// The same policy, with what a study needs to know about its origin.
    pub(crate) subject: Subject,
}

/// The policy that `text` names: a strategy with its default settings within the default bounds, or
/// a file with a policy (JSON) or a manifest, where `FILE#NAME` is one of several
/// autoscalers. `size` is what a node has where a manifest counts cores and bytes.
pub(crate) fn find(text: &str, size: NodeSize) -> Result<Named, Failure> {
    if let Some(strategy) = Strategy::of_kind(text) {
        let policy = Policy::new(strategy, Guards::default())
            .map_err(|error| Failure::Options(format!("{text}: {error}")))?;
        return Ok(of(Subject::built_in(text, policy)));
    }
    let (file, chosen) = match text.rsplit_once('#') {
        Some((file, chosen)) if !Path::new(text).exists() => (file, Some(chosen)),
        _ => (text, None),
    };
    let path = Path::new(file);
    if !path.exists() {
        return Err(Failure::UnknownPolicy(text.to_owned()));
    }
    let (content, form) = input::text_and_form(path, Limit::POLICY)?;
    let stem = path.file_stem().map(|stem| stem.to_string_lossy());
    let own = chosen.and_then(|chosen| chosen.rsplit('/').next());
    let name = own.map_or_else(|| stem.unwrap_or_default().into(), str::to_owned);
    if !quorate_manifests::is_manifest(&content) {
        let policy = quorate_manifests::read_policy(&content)
            .map_err(|error| Failure::Manifest(path.into(), error))?;
        return Ok(of(Subject::new(name, policy)));
    }
    let option = |autoscaler: &str| format!("--policy {file}#{autoscaler}");
    let mut named = of_manifest(path, &content, chosen, size, option)?;
    named.subject.name.clone_from(&name);
    // The mark is part of the first line, so a diff without it would not apply.
    if let (Some(manifest), input::Form::Marked) = (&mut named.subject.manifest, form) {
        manifest.text.insert(0, '\u{feff}');
    }
    Ok(Named { name, ..named })
}

fn of(subject: Subject) -> Named {
    Named {
        name: subject.name.clone(),
        policy: subject.policy.clone(),
        notes: Vec::new(),
        manifest: None,
        subject,
    }
}

/// The policy of a manifest: of the autoscaler that `chosen` names, or of the only one. `option` says how
/// to choose one of several.
pub(crate) fn of_manifest(
    path: &Path,
    content: &str,
    chosen: Option<&str>,
    size: NodeSize,
    option: impl Fn(&str) -> String,
) -> Result<Named, Failure> {
    let found =
        quorate_manifests::read(content, chosen, size).map_err(|error| match error.fault {
            CloudFault::SeveralAutoscalers(_) => {
                let names = quorate_manifests::names(content).unwrap_or_default();
                let options: Vec<_> = names.iter().map(|name| option(name)).collect();
                Failure::Policy(
                    path.into(),
                    format!("{error}; choose with {}", options.join(" or ")),
                )
            }
            _ => Failure::Manifest(path.into(), error),
        })?;
    let is_named = !found.identity.name.is_empty();
    let file = Manifest::new(path.to_string_lossy(), content, chosen);
    Ok(Named {
        subject: Subject::imported(&found.identity.name, found.clone(), file),
        name: found.identity.name.clone(),
        policy: found.policy,
        notes: found.notes.iter().map(ToString::to_string).collect(),
        manifest: is_named.then_some((found.identity, found.sources)),
    })
}
