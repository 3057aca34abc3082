//! The result in one sentence, with warnings where that sentence could mislead.

use leptos::prelude::*;
use quorate_web::icon::{Icon, IconName};

use super::assumptions::{FLEET_LIMIT, set_bounds, set_peak_nodes};
use super::controls::{select, text_button};
use super::state::State;
use crate::parameters::{MAX_NODES, Parameter};
use crate::protocol::{Scored, Scores};
use crate::settings::{Entry, Origin, Settings, Source};
use crate::text;

pub fn card(state: State) -> impl IntoView {
    let names = state.setting(|it| {
        it.enabled()
            .map(|it| (it.name.clone(), it.name.clone()))
            .collect()
    });
    let (candidate, baseline) = (
        state.setting(|it| it.candidate.clone()),
        state.setting(|it| it.baseline.clone()),
    );
    let set_candidate = Callback::new(move |name| state.edit(|it| it.candidate = name));
    let set_baseline = Callback::new(move |name| state.edit(|it| it.baseline = name));
    let progress = move || {
        let (activity, share) = state.progress.get()?;
        let label = format!("{activity}: {:.0}%", share * 100.0);
        Some(
            view! { <label class="progress sub">{label}<progress value=share.to_string()></progress></label> },
        )
    };
    view! {
        <section class="card verdict" aria-label="Result" aria-busy=move || state.is_busy.get().to_string()>
            <p role="status" class:u-bad=move || state.error.read().is_some()>
                {move || sentence(state).unwrap_or_else(|| "Replaying…".into())}
            </p>
            <div class="row">
                {select("Candidate", names, candidate.into(), set_candidate)}
                {select("Baseline", names, baseline.into(), set_baseline)}
            </div>
            {progress}
        </section>
        <div class="warnings">{move || warnings(state)}</div>
    }
}

fn sentence(state: State) -> Option<String> {
    let (settings, scores) = (state.settings.read(), state.scores.read());
    if let Some(error) = state.error.get() {
        return Some(format!("These settings cannot be replayed. {error}."));
    }
    if let (None, Source::File(name)) = (&*state.reading.read(), &settings.recording) {
        return Some(format!(
            "Drop {name} to see the result. A link does not contain the recording."
        ));
    }
    if settings.candidate == settings.baseline {
        return Some("Choose two different policies to compare them.".into());
    }
    let label = |name: &str| {
        let is_own = settings.entry(name).is_some_and(Entry::is_from_file);
        if is_own {
            format!("your policy “{name}”")
        } else {
            name.to_owned()
        }
    };
    let (ours, theirs) = (
        scores.as_ref()?.of(&settings.candidate)?,
        scores.as_ref()?.of(&settings.baseline)?,
    );
    if let Some(it) = [theirs, ours]
        .into_iter()
        .find(|it| !it.unmeasured.is_empty())
    {
        return Some(format!(
            "No fair comparison yet: {} reads metrics that the recording lacks.",
            label(&it.name)
        ));
    }
    Some(text::verdict(
        (&ours.name, &ours.score),
        (&label(&theirs.name), &theirs.score),
    ))
}

fn warnings(state: State) -> Vec<AnyView> {
    let (settings, scores) = (state.settings.read(), state.scores.read());
    let (Some(scores), model) = (scores.as_ref(), settings.model) else {
        return Vec::new();
    };
    let needed = model
        .peak_nodes
        .saturating_mul(1_000)
        .div_ceil(model.slo_utilization.max(1));
    let mut warnings = Vec::new();
    let is_built_in = |policy: &Scored| {
        settings
            .entry(&policy.name)
            .is_some_and(|it| it.origin == Origin::BuiltIn)
    };
    let raise = || {
        Some(text_button("Raise the maximum", move || {
            state.edit(|it| raise_maximum(it, needed));
        }))
    };
    if needed > model.bounds.max_nodes() {
        let text = format!(
            "The peak needs {needed} nodes. Demand above the fleet maximum is not counted as overload."
        );
        warnings.push(warning(text, raise()));
    } else if let Some(it) = scores
        .policies
        .iter()
        .find(|it| is_built_in(it) && it.max_nodes < needed)
    {
        let text = format!(
            "The peak needs {needed} nodes, but {} allows only {}.",
            it.name, it.max_nodes
        );
        warnings.push(warning(text, raise()));
    }
    for policy @ Scored {
        name, max_nodes, ..
    } in &scores.policies
    {
        if !is_built_in(policy) && *max_nodes < needed {
            let text = format!(
                "{name} allows {max_nodes} nodes, but the peak needs {needed}. Check how much one node can serve."
            );
            let peak_nodes = max_nodes.saturating_mul(model.slo_utilization) / 1_000;
            let fit = move || state.edit(|it| set_peak_nodes(&mut it.model, peak_nodes));
            warnings.push(warning(
                text,
                Some(text_button(
                    &format!("Fit the peak to {max_nodes} nodes"),
                    fit,
                )),
            ));
        }
        warnings.extend(metric_warning(state, policy));
    }
    warnings.extend(minimum_warning(state, scores));
    let context = [
        target_note(&settings),
        better_policy_note(&settings, scores),
    ];
    let context: Vec<String> = context.into_iter().flatten().collect();
    warnings.extend((!context.is_empty()).then(|| warning(context.join(" "), None)));
    warnings
}

fn metric_warning(state: State, policy: &Scored) -> Option<AnyView> {
    let Scored {
        name, unmeasured, ..
    } = policy.clone();
    if unmeasured.is_empty() {
        let text = format!(
            "{name} scales on requests or concurrency, which a replay counts per row. Check that its target fits."
        );
        return policy.counts_requests.then(|| warning(text, None));
    }
    let text = format!(
        "{name} reads {}, which a replay does not provide. Its score is unreliable.",
        unmeasured.join(", ")
    );
    let can_ignore = state.settings.read().entry(&name)?.can_ignore(&unmeasured);
    let ignore = move || state.edit_policy(&name, |it| it.ignored.clone_from(&unmeasured));
    Some(warning(
        text,
        can_ignore.then(|| text_button("Use only its other metrics", ignore)),
    ))
}

/// A candidate can look cheaper merely because its fleet may be smaller.
fn minimum_warning(state: State, scores: &Scores) -> Option<AnyView> {
    let settings = state.settings.read();
    let (ours, theirs) = (
        scores.of(&settings.candidate)?,
        scores.of(&settings.baseline)?,
    );
    let (own, min, max) = (
        settings.model.bounds.clamp(ours.min_nodes),
        theirs.min_nodes,
        settings.model.bounds.max_nodes(),
    );
    let text = format!(
        "{} keeps at least {min} nodes, but {} may shrink to {own}, which can make it look cheaper.",
        theirs.name, ours.name
    );
    let level = move || state.edit(|it| set_bounds(&mut it.model, min, max.max(min)));
    (own < min).then(|| {
        warning(
            text,
            Some(text_button(
                &format!("Set the fleet minimum to {min}"),
                level,
            )),
        )
    })
}

/// A baseline that aims at the overload line crosses it often, which flatters any candidate.
fn target_note(settings: &Settings) -> Option<String> {
    let Entry { name, policy, .. } = settings.entry(&settings.baseline)?;
    let parameters = Parameter::all(policy).into_iter();
    let targets = parameters.filter(|it| it.path.ends_with("/target_percent"));
    let target = targets.map(|it| it.get(policy)).reduce(f64::min)?;
    (target * 10.0 >= f64::from(settings.model.slo_utilization)).then(|| {
        format!(
            "{name} targets {target}% utilization, which leaves no margin below the overload line."
        )
    })
}

fn better_policy_note(settings: &Settings, scores: &Scores) -> Option<String> {
    let ours = scores.of(&settings.candidate)?;
    let better = scores.policies.iter().find(|it| {
        it.name != settings.baseline
            && it.unmeasured.is_empty()
            && it.score.billed_node_seconds < ours.score.billed_node_seconds
            && it.score.under_provisioned < ours.score.under_provisioned
    })?;
    Some(format!(
        "{} beats {} on both cost and overload.",
        better.name, ours.name
    ))
}

/// Gives the fleet and the built-in policies room for twice the peak.
fn raise_maximum(settings: &mut Settings, needed: u32) {
    let bounds = settings.model.bounds;
    let max = needed
        .saturating_mul(2)
        .max(bounds.max_nodes())
        .min(FLEET_LIMIT);
    set_bounds(&mut settings.model, bounds.min_nodes(), max);
    let built_in = settings
        .policies
        .iter_mut()
        .filter(|it| it.origin == Origin::BuiltIn);
    for field in built_in.filter_map(|it| it.policy.pointer_mut(MAX_NODES)) {
        *field = max.into();
    }
}

fn warning(text: String, remedy: Option<AnyView>) -> AnyView {
    view! { <div class="callout warn" role="note"><Icon name=IconName::Warn /><p>{text}</p>{remedy}</div> }.into_any()
}
