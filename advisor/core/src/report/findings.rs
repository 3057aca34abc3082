//! The sections of a report that come from a study: headline, assumptions, warnings, advice and frontiers.

use super::key::Key;
use super::scatter;
use super::text::{Escaped, Markup};
use crate::comparison::Comparison;
use crate::study::{Advice, Basis, Findings, Offer};

/// The headline, and what it rests on.
pub(super) fn summary(findings: &Findings, out: &mut Markup) {
    out.put(format_args!(
        "<section class=\"pane\" aria-label=\"Result\">"
    ));
    for sentence in &findings.headline {
        out.put(format_args!(
            "<p class=\"headline\">{}</p>",
            Escaped(sentence)
        ));
    }
    if let Some(fit) = &findings.fit {
        out.put(format_args!("<p>{}</p>", Escaped(&fit.text)));
    }
    let unscored = findings.unscored.iter().map(|it| &it.text);
    for text in unscored.chain(findings.warnings.iter().map(|it| &it.text)) {
        out.put(format_args!(
            "<p class=\"warning\"><b>Warning:</b> {}</p>",
            Escaped(text)
        ));
    }
    out.put(format_args!("<h2>Assumptions</h2><ul class=\"notes\">"));
    for assumption in &findings.assumptions {
        let mark = if assumption.basis == Basis::Assumed {
            "<b>Assumed:</b> "
        } else {
            ""
        };
        out.put(format_args!("<li>{mark}{}</li>", Escaped(&assumption.text)));
    }
    out.put(format_args!("</ul></section>\n"));
    if let Some(it) = &findings.advice {
        advice(it, out);
    }
}

fn advice(advice: &Advice, out: &mut Markup) {
    let method = [advice.caveats.join(" "), advice.method()].join(" ");
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"advice\"><h2 id=\"advice\">Advice for {}</h2>\
         <p>{}</p><div class=\"columns\">",
        Escaped(&advice.policy),
        Escaped(method.trim_start())
    ));
    offer("Cheaper by one untested step", &advice.cheapest, out);
    offer("Safest with no more cost", &advice.safest, out);
    if let Some(trade_off) = &advice.trade_off {
        offer("Much safer, at a price", trade_off, out);
    }
    out.put(format_args!("</div></section>\n"));
}

fn offer(title: &str, offer: &Offer, out: &mut Markup) {
    out.put(format_args!(
        "<div class=\"offer\"><h3>{title}</h3><p>{}</p>",
        Escaped(&offer.text)
    ));
    if let Some(proposal) = &offer.proposal {
        out.put(format_args!("<ul class=\"notes\">"));
        for change in &proposal.changes {
            out.put(format_args!(
                "<li>Change {}.</li>",
                Escaped(&change.to_string())
            ));
        }
        out.put(format_args!("</ul>"));
        if let Some(diff) = &proposal.diff {
            out.put(format_args!("<pre>{}</pre>", Escaped(diff)));
        }
    }
    out.put(format_args!("</div>"));
}

/// Cost against overload for every tuned policy, as a chart and as a table.
pub(super) fn frontiers(
    findings: &Findings,
    comparison: &Comparison,
    keys: &[Key],
    out: &mut Markup,
) {
    let Some(budget) = findings.overload_budget_min else {
        return;
    };
    let key_of = |name: &str| {
        let mut runs = comparison.policies.iter().zip(keys);
        runs.find(|(run, _)| run.name == name).map(|(_, key)| *key)
    };
    let frontiers = findings.frontiers.iter();
    let keyed: Vec<_> = frontiers
        .filter_map(|it| Some((it, key_of(&it.policy)?)))
        .collect();
    out.put(format_args!(
        "<div class=\"scores\">\n<section class=\"pane\" aria-labelledby=\"frontiers\">\
         <h2 id=\"frontiers\">Cost against overload</h2><p>Each line joins the best settings of one policy on \
         the whole recording. The large mark is its present setting.</p><div class=\"box\">\
         <svg class=\"chart scatter\" role=\"img\" aria-label=\"Overload against billed node-hours; the costs \
         at equal overload are in the next table\">"
    ));
    scatter::frontiers(&keyed, out);
    out.put(format_args!(
        "</svg></div></section>\n<section class=\"pane\" aria-labelledby=\"equal\"><h2 id=\"equal\">Cost at \
         equal overload</h2><p>Each policy has its cheapest setting with at most {budget:.1} minutes of \
         overload.</p><div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-labelledby=\"equal\"><table>\
         <thead><tr><th>policy</th><th>billed node-hours</th><th>minutes short</th><th>flips</th>\
         <th>settings</th></tr></thead><tbody>"
    ));
    for (frontier, key) in keyed {
        out.put(format_args!(
            "<tr><th>{} {}</th>",
            key.letter,
            Escaped(&frontier.policy)
        ));
        match &frontier.matched {
            Some(point) => out.put(format_args!(
                "<td>{:.1}</td><td>{:.1}</td><td>{}</td><td class=\"words\">{}</td></tr>",
                point.outcome.billed_node_hours,
                point.outcome.under_provisioned_min,
                point.outcome.flips,
                Escaped(&point.settings())
            )),
            None => out.put(format_args!(
                "<td class=\"words\" colspan=\"4\">No setting that was tried meets the limit.</td></tr>"
            )),
        }
    }
    out.put(format_args!("</tbody></table></div></section>\n</div>\n"));
}
