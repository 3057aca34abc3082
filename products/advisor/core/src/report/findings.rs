//! The sections of a report that come from a study: headline, assumptions, warnings, advice and frontiers.

use super::figures::{cost, cost_cell, decimal, minutes};
use super::key::Key;
use super::scatter;
use super::text::{Escaped, Markup};
use crate::comparison::Comparison;
use crate::study::{Advice, Basis, Findings, Offer, Outcome};

/// The headline, and what it rests on.
pub(super) fn summary(findings: &Findings, price: Option<f64>, out: &mut Markup) {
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
    if let Some(price) = price {
        out.put(format_args!("<li>A replica-hour costs ${price}.</li>"));
    }
    out.put(format_args!("</ul></section>\n"));
    if let Some(found) = &findings.advice {
        advice(found, price, out);
    }
}

fn advice(advice: &Advice, price: Option<f64>, out: &mut Markup) {
    let method = [advice.caveats.join(" "), advice.method()].join(" ");
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"advice\"><h2 id=\"advice\">Advice for {}</h2>\
         <p>{}</p><div class=\"columns\">",
        Escaped(&advice.policy),
        Escaped(method.trim_start())
    ));
    // If the demand is unknown, so is the cost of serving it.
    let price = price.filter(|_| !advice.is_demand_unknown);
    let mut put = |title, proposed| offer(title, proposed, advice.today, price, out);
    put("Cheaper by one untested step", &advice.cheapest);
    put("Safest with no more cost", &advice.safest);
    if let Some(trade_off) = &advice.trade_off {
        put("Much safer, at a price", trade_off);
    }
    out.put(format_args!("</div></section>\n"));
}

fn offer(title: &str, offer: &Offer, today: Outcome, price: Option<f64>, out: &mut Markup) {
    out.put(format_args!(
        "<div class=\"offer\"><h3>{title}</h3><p>{}</p>",
        Escaped(&offer.text)
    ));
    if let Some(proposal) = &offer.proposal {
        if let Some(price) = price {
            let [before, after] =
                [today, proposal.whole].map(|outcome| cost(outcome.billed_node_hours, price));
            out.put(format_args!("<p>Cost: {before} \u{2192} {after}</p>"));
        }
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
    price: Option<f64>,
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
         <svg class=\"chart scatter\" role=\"img\" aria-label=\"Overload against billed replica-hours; the costs \
         at equal overload are in the next table\">"
    ));
    scatter::frontiers(&keyed, out);
    out.put(format_args!(
        "</svg></div></section>\n<section class=\"pane\" aria-labelledby=\"equal\"><h2 id=\"equal\">Cost at \
         equal overload</h2><p>Each policy has its cheapest setting with at most {} minutes of \
         overload.</p><div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-labelledby=\"equal\"><table>\
         <thead><tr><th>policy</th><th>billed replica-hours</th>{}<th>minutes of overload</th><th>flips</th>\
         <th>settings</th></tr></thead><tbody>",
        minutes(budget),
        price.map_or("", |_| "<th>cost</th>")
    ));
    for (frontier, key) in keyed {
        out.put(format_args!(
            "<tr><th>{} {}</th>",
            key.letter,
            Escaped(&frontier.policy)
        ));
        match &frontier.matched {
            Some(point) => out.put(format_args!(
                "<td>{}</td>{}<td>{}</td><td>{}</td><td class=\"words\">{}</td></tr>",
                decimal(point.outcome.billed_node_hours, 1),
                cost_cell(point.outcome.billed_node_hours, price),
                minutes(point.outcome.under_provisioned_min),
                point.outcome.flips,
                Escaped(&point.settings())
            )),
            None => out.put(format_args!(
                "<td class=\"words\" colspan=\"{}\">No setting that was tried meets the limit.</td></tr>",
 4 + usize::from(price.is_some())
            )),
        }
    }
    out.put(format_args!("</tbody></table></div></section>\n</div>\n"));
}
