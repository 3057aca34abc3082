//! The parts of the page, from the verdict to the small print.

use super::super::Timing;
use super::super::comparison::{Comparison, PolicyRun};
use super::super::sweep::{Search, Sweep};
use super::Report;
use super::calendar::Calendar;
use super::figures::{in_hours, in_minutes};
use super::key::Key;
use super::number::{Count, Grouped, Percent, Span};
use super::panel::{Lane, Panel, dates, node_axis};
use super::scatter;
use super::table;
use super::text::{Escaped, Markup};

/// The score table and the three axes.
pub(super) fn scores(comparison: &Comparison, keys: &[Key], price: Option<f64>, out: &mut Markup) {
    out.put(format_args!(
        "<div class=\"scores\">\n<section class=\"pane\" aria-labelledby=\"axes\">\
         <h2 id=\"axes\">Overload, cost and flips</h2><p>Each mark is a policy. \
         The area of its ring and the number beside its name show its flips. The oracle knows \
         the load in advance: it is the cheapest fleet that is never overloaded. Both scales are \
         stretched near the oracle.</p><div class=\"box\">\
         <svg class=\"chart scatter\" role=\"img\" aria-label=\"Minutes of overload against replica-hours; \
         the numbers are in the table of scores\">"
    ));
    scatter::policies(comparison, keys, out);
    out.put(format_args!(
        "</svg></div></section>\n<section class=\"pane\" aria-labelledby=\"scores\">\
         <h2 id=\"scores\">Scores</h2><p>Lower is better in every column; the best main scores are \
         marked. A policy is beaten if another is at least as good in minutes of overload, ready replica-hours \
         and flips, and better in one. Unbeaten policies are different trade-offs.</p>"
    ));
    table::scores(comparison, keys, price, out);
    out.put(format_args!(
        "<ul class=\"notes\"><li>Minutes of overload: time with too few ready replicas to serve the \
         arriving load within the service level.</li><li>Flip: a change that reverses the previous \
         one within {}.</li><li>θ: missing (U) or surplus (O) replicas per needed replica, averaged \
         over time. τ: share of the time with missing or surplus replicas. υ: share of the time in \
         which supply and demand changed in different directions.</li><li>Vs oracle: extra billed \
         replica time compared with the oracle. Both pay for starting replicas.</li></ul></section>\n\
         </div>\n",
        Span(comparison.model.flip_window)
    ));
}

/// A panel per policy.
pub(super) fn panels(comparison: &Comparison, keys: &[Key], out: &mut Markup) {
    let axis = node_axis(comparison);
    let marks = Calendar::beginning(&comparison.trace.start).marks(comparison.duration(), 8);
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"load\"><h2 id=\"load\">Policies over time</h2><p>All charts use the same scale. {}</p><ul class=\"legend\">\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"demand\" d=\"M0 3H28V12H0Z\"/><path class=\"demand-edge\" d=\"M0 3H28\"/>\
         </svg>needed</li>\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"spread f0\" d=\"M0 2H28V10H0Z\"/><path class=\"swatch p0\" d=\"M0 2H28\"/>\
         </svg>ready</li>\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"starting\" d=\"M0 2H28V10H0Z\"/></svg>starting</li>\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"short\" d=\"M6 1H9V11H6ZM17 1H18V11H17Z\"/></svg>replicas missing</li>\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"flip\" d=\"M6 1H7V11H6ZM17 1H18V11H17Z\"/></svg>flips</li>\
         <li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"queue\" d=\"M0 11H6V3H14V7H20V11Z\"/></svg>queued work (separate scale)</li></ul></section>\n<div class=\"columns\">\n",
        Bucket(comparison)
    ));
    for (run, key) in comparison.policies.iter().zip(keys) {
        let panel = Panel {
            comparison,
            run,
            key: *key,
            axis: &axis,
            dates: &marks,
        };
        panel_section(&panel, out);
    }
    out.put(format_args!("</div>\n"));
}

/// What one bucket of the charts is.
struct Bucket<'a>(&'a Comparison);

impl std::fmt::Display for Bucket<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Comparison {
            bucket_ticks,
            interval,
            ..
        } = self.0;
        if *bucket_ticks == 1 {
            return f.write_str("Every tick is drawn.");
        }
        let span = Span(quorate_base::Micros(
            interval.0.saturating_mul(*bucket_ticks),
        ));
        write!(
            f,
            "Each step covers {span} and shows the peak of needed replicas and the range of ready replicas."
        )
    }
}

fn panel_section(panel: &Panel<'_>, out: &mut Markup) {
    let (comparison, run) = (panel.comparison, panel.run);
    let letter = panel.key.letter;
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"policy-{letter}\"><h3 id=\"policy-{letter}\">{}\
         </h3><p class=\"verdict\"><span><b>{}</b> min of overload</span>\
         <span><b>{}</b> billed replica-hours</span><span><b>{}</b> {}</span><span>{}</span>\
         <span>{}</span></p><div class=\"box\">",
        table::Who {
            run,
            key: panel.key
        },
        in_minutes(run.score.under_provisioned),
        in_hours(run.score.billed_node_seconds),
        Grouped(run.score.flips),
        if run.score.flips == 1 {
            "flip"
        } else {
            "flips"
        },
        Count(run.score.actions, "change"),
        Count(run.moments.breach_count, "overload")
    ));
    out.put(format_args!(
        "<svg class=\"chart plot\" role=\"img\" aria-label=\"{}: needed and ready replicas over time; \
         the numbers are in the table below\">",
        Escaped(&run.name)
    ));
    panel.plot(out);
    out.put(format_args!("</svg>"));
    for lane in [Lane::Short, Lane::Flips, Lane::Queue] {
        out.put(format_args!(
            "<svg class=\"chart lane-box\" aria-hidden=\"true\">"
        ));
        panel.lane(lane, out);
        out.put(format_args!("</svg>"));
    }
    out.put(format_args!(
        "<svg class=\"chart dates\" aria-hidden=\"true\">"
    ));
    dates(panel.dates, out);
    out.put(format_args!(
        "</svg></div>\n<details><summary>Table</summary>"
    ));
    table::series(comparison, run, out);
    out.put(format_args!("</details>\n"));
    moments(comparison, run, out);
    out.put(format_args!("</section>\n"));
}

fn moments(comparison: &Comparison, run: &PolicyRun, out: &mut Markup) {
    let moments = &run.moments;
    if !moments.breaches.is_empty() {
        out.put(format_args!(
            "<details><summary>{}</summary>",
            Kept {
                shown: moments.breaches.len() as u64,
                of: moments.breach_count,
                what: "overload",
                worst: "worst"
            }
        ));
        table::breaches(comparison, &moments.breaches, out);
        out.put(format_args!("</details>\n"));
    }
    if !moments.flips.is_empty() {
        out.put(format_args!(
            "<details><summary>{}</summary>",
            Kept {
                shown: moments.flips.len() as u64,
                of: run.score.flips,
                what: "flip",
                worst: "largest"
            }
        ));
        table::moments(
            comparison,
            "Flips, scrolls sideways",
            moments.flips.iter(),
            out,
        );
        out.put(format_args!("</details>\n"));
    }
    if !moments.first.is_empty() {
        let kept = (moments.first.len() + moments.last.len()) as u64;
        let changes = if kept == run.score.actions {
            format!("All {} changes", Grouped(kept))
        } else {
            format!(
                "The first {} and the last {} of {} changes",
                moments.first.len(),
                moments.last.len(),
                Grouped(run.score.actions)
            )
        };
        out.put(format_args!("<details><summary>{changes}</summary>"));
        let all = moments.first.iter().chain(&moments.last);
        table::moments(comparison, "Changes, scrolls sideways", all, out);
        out.put(format_args!("</details>\n"));
    }
}

/// `The worst 24 of 93 shortages`, `The only flip`, `All 3 flips`.
struct Kept {
    shown: u64,
    of: u64,
    what: &'static str,
    worst: &'static str,
}

impl std::fmt::Display for Kept {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (shown, of, what) = (Grouped(self.shown), Grouped(self.of), self.what);
        match (self.shown, self.of) {
            (1, 1) => write!(f, "The only {what}"),
            (some, all) if some == all => write!(f, "All {of} {what}s"),
            _ => write!(f, "The {} {shown} of {of} {what}s", self.worst),
        }
    }
}

/// The points of a search and their front.
pub(super) fn search(sweep: &Sweep, out: &mut Markup) {
    let points = sweep.points.len();
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"search\"><h2 id=\"search\">Settings search</h2><p>{} of {} combinations and the original policy (0). {}{}</p>",
        Grouped((points.saturating_sub(1)) as u64),
        Grouped(sweep.grid_points),
        How(sweep),
        Refused(sweep.refused_count)
    ));
    out.put(format_args!(
        "<ul class=\"legend\"><li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" \
         aria-hidden=\"true\"><path class=\"front\" d=\"M0 2H14V10H28\"/>\
         <circle class=\"on-front\" cx=\"14\" cy=\"6\" r=\"4.5\"/></svg>Pareto front of \
         minutes of overload and replica-hours</li><li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" \
         aria-hidden=\"true\"><circle class=\"on-flips\" cx=\"14\" cy=\"6\" r=\"3.5\"/></svg>\
         on the front if flips also count</li><li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" \
         aria-hidden=\"true\"><circle class=\"point\" cx=\"14\" cy=\"6\" r=\"2.5\"/></svg>\
         beaten</li><li><svg class=\"swatch-box\" viewBox=\"0 0 28 12\" aria-hidden=\"true\">\
         <path class=\"as-is\" d=\"M14-1L21 6L14 13L7 6Z\"/></svg>original</li></ul>\
         <div class=\"box\"><svg class=\"chart scatter\" role=\"img\" aria-label=\"Minutes of overload \
         against replica-hours of all points; the front is in the table below\">"
    ));
    super::scatter::search(sweep, out);
    out.put(format_args!("</svg></div>\n<h3>Pareto front</h3>"));
    let mut places: Vec<usize> = sweep.front_with_flips.clone();
    places.extend(
        sweep
            .front
            .iter()
            .filter(|place| !sweep.front_with_flips.contains(place)),
    );
    if !places.contains(&0) {
        places.insert(0, 0);
    }
    let shown = places.len().min(table::MAX_POINTS);
    table::points(
        sweep,
        "Pareto front, scrolls sideways",
        places.into_iter().take(shown),
        out,
    );
    out.put(format_args!(
        "<details><summary>{}</summary>",
        if points > table::MAX_POINTS {
            format!(
                "The first {} of {} points; all are in the CSV",
                table::MAX_POINTS,
                Grouped(points as u64)
            )
        } else {
            format!("All {} points", Grouped(points as u64))
        }
    ));
    let all = 0..points.min(table::MAX_POINTS);
    table::points(sweep, "All points, scrolls sideways", all, out);
    out.put(format_args!("</details></section>\n"));
}

/// On what points were chosen.
struct How<'a>(&'a Sweep);

impl std::fmt::Display for How<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Search::Random { seed, .. } = self.0.search {
            write!(f, "Sampled at random with seed {seed}. ")?;
        }
        match &self.0.split {
            None => f.write_str(
                "Selected on the whole recording, so expect worse results on other load. ",
            ),
            Some(split) => write!(
                f,
                "Selected on the first {} ticks ({} %); the other {} were replayed only for the selected points and fill the test columns. ",
                Grouped(split.training_ticks),
                Percent(u64::from(split.training_permille) * 10),
                Grouped(split.test_ticks)
            ),
        }
    }
}

/// How many points were no policy.
struct Refused(u64);

impl std::fmt::Display for Refused {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            0 => Ok(()),
            1 => f.write_str("One invalid combination was skipped."),
            many => write!(f, "{} invalid combinations were skipped.", Grouped(many)),
        }
    }
}

/// How the numbers came about, and how to make them again.
pub(super) fn method(report: &Report<'_>, keys: &[Key], out: &mut Markup) {
    let comparison = report.comparison;
    let trace = &comparison.trace;
    out.put(format_args!(
        "<section class=\"pane\" aria-labelledby=\"method\"><h2 id=\"method\">Method\
         </h2>"
    ));
    if !report.command.is_empty() {
        out.put(format_args!("<pre>{}</pre>", Escaped(report.command)));
    }
    let timing = match comparison.model.timing {
        Timing::Strict | Timing::Exact => "the end of the observed tick",
        Timing::Prompt => "the start of the observed tick",
    };
    out.put(format_args!(
        "<ul class=\"notes\"><li>File: {} rows every {}, content hash <code>{}</code>.{}</li>\
         <li>A decision takes effect at {timing}. A new replica is ready {} later. \
         Surplus replicas are removed at once, starting replicas first.</li>\
         <li>Each policy is evaluated once per tick. It sees the metrics of its own \
         fleet, not the recording. {}</li><li>Unfinished work waits for the next tick. Overload counts only newly \
         arriving work.</li><li>The replay is deterministic: the same file, policies and options produce \
         an identical report.</li></ul>",
        Grouped(trace.rows),
        Span(trace.step),
        Escaped(&trace.hash),
        if trace.missing_rows == 0 {
            String::new()
        } else {
            format!(
                " {} rows are missing; unless the gaps were filled, later dates are shifted by that much.",
                Grouped(trace.missing_rows)
            )
        },
        Span(comparison.model.start_up),
        Escaped(&comparison.model.sensors.to_string())
    ));
    for (run, key) in comparison.policies.iter().zip(keys) {
        let json = quorate_json::policy_text(&run.policy);
        out.put(format_args!(
            "<details><summary>{} {}: the policy</summary><pre>{}</pre></details>\n",
            key.letter,
            Escaped(&run.name),
            Escaped(&json)
        ));
    }
    out.put(format_args!("</section>\n"));
}
