//! The sentences that compare tuned policies at equal overload.

use super::{Frontier, Subject};

pub(super) fn is_ours(subject: &Subject) -> bool {
    subject.policy.strategy().kind() == "quorate"
}

/// Compares our policy with the cheapest HPA, and names any other policy that is cheaper than both. Returns `None` for
/// a single policy.
pub(super) fn comparison(policies: &[(&Subject, &Frontier)], budget_min: f64) -> Option<String> {
    if policies.len() < 2 {
        return None;
    }
    let cheapest = |is_meant: &dyn Fn(&Subject) -> bool| {
        let meant = policies.iter().filter(|(subject, _)| is_meant(subject));
        meant
            .map(|&(_, it)| it)
            .min_by(|one, other| cost(one).total_cmp(&cost(other)))
    };
    let overall = cheapest(&|_| true)?;
    let ours = cheapest(&is_ours).unwrap_or(overall);
    let is_hpa = |it: &Subject| it.name != ours.policy && it.policy.strategy().kind() == "hpa";
    let rival = cheapest(&is_hpa).or_else(|| cheapest(&|it| it.name != ours.policy))?;
    let (better, worse) = if cost(rival) < cost(ours) {
        (rival, ours)
    } else {
        (ours, rival)
    };
    let (name, other) = (&better.policy, &worse.policy);
    let result = match (&better.matched, &worse.matched) {
        (Some(_), Some(_)) if is_close(better, worse) => {
            format!("{name} and {other} cost about the same")
        }
        (Some(low), Some(high)) => {
            let gain = percent_less(cost(better), cost(worse));
            // The search may end before a policy is as lean as the budget allows.
            let caveat = match [low, high].map(|it| it.outcome.under_provisioned_min) {
                [more, less] if more - less > (more / 4.0).max(10.0) => {
                    format!(", which has only {}", minutes(less))
                }
                _ => String::new(),
            };
            format!("{name} is {gain} cheaper than {other}{caveat}")
        }
        (Some(_), None) => format!("{name} meets that limit, and {other} does not"),
        (None, _) => format!("neither {name} nor {other} meets that limit"),
    };
    let limit = if budget_min > 0.0 {
        format!("at most {} of", minutes(budget_min))
    } else {
        "no".to_owned()
    };
    let text =
        format!("With each policy tuned for {limit} overload in the whole recording, {result}.");
    if overall.matched.is_none() || is_close(overall, better) {
        return Some(text);
    }
    Some(format!("{text} The cheapest is {}.", overall.policy))
}

fn cost(frontier: &Frontier) -> f64 {
    frontier
        .matched
        .as_ref()
        .map_or(f64::INFINITY, |it| it.outcome.billed_node_hours)
}

/// Whether `low` saves less than 1% of the cost of `high`.
fn is_close(low: &Frontier, high: &Frontier) -> bool {
    cost(low) > cost(high) * 0.99
}

/// The percentage by which `new` is below `old`, such as `12%`.
pub(super) fn percent_less(new: f64, old: f64) -> String {
    let percent = (1.0 - new / old) * 100.0;
    // Only a complete reduction may read as 100%.
    format!(
        "{:.0}%",
        if new > 0.0 {
            percent.clamp(1.0, 99.0)
        } else {
            percent
        }
    )
}

pub(super) fn minutes(minutes: f64) -> String {
    let number = format!("{minutes:.1}");
    format!("{} min", number.trim_end_matches(".0"))
}
