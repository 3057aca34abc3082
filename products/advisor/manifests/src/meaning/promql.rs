//! Works out what a `PromQL` query measures.
//!
//! The parser covers aggregations, rates, and products with numbers or replica counts. Any other query has no meaning.

use quorate_traces::arithmetic::scaled;

use super::names::{Words, is_failure_filter};
use super::{plain, requests_in};
use crate::Quantity;
use crate::mapping::{MetricMapping, Source};

const MAX_DEPTH: usize = 16;

pub(super) fn meaning(query: &str) -> Option<MetricMapping> {
    let mut parser = Parser { rest: query };
    match parser.expression(0)? {
        Term::Measure(measure) if parser.rest.trim().is_empty() => measure.finish(),
        _ => None,
    }
}

enum Term {
    /// A constant, in thousandths.
    Number(u64),
    /// A counter of requests, with the seconds of its range if it has one.
    Counter {
        is_of_proxy: bool,
        range: Option<u64>,
    },
    Measure(Measure),
    /// The number of replicas.
    Replicas,
    /// Series of any other meaning. Counting them may still yield the number of replicas.
    Other {
        is_one_per_replica: bool,
    },
}

struct Measure {
    mapping: MetricMapping,
    series: Series,
}

/// What each series of a [`Measure`] covers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Series {
    /// One replica.
    Replica,
    /// An unknown part, such as one instance of a proxy.
    Part,
    /// The whole fleet.
    Single,
}

impl Measure {
    /// An autoscaler accepts only a single series, so the series of a working query is the total.
    fn finish(self) -> Option<MetricMapping> {
        (self.mapping.factor_milli > 0).then_some(self.mapping)
    }

    fn times(mut self, numerator: u64, denominator: u64) -> Option<Term> {
        let factor = self.mapping.factor_milli;
        self.mapping.factor_milli = scaled(factor, numerator, denominator.max(1));
        // A mapping holds thousandths, which must not lose more than 1% of the factor.
        let is_exact = scaled(self.mapping.factor_milli, denominator, numerator.max(1)) == factor;
        (denominator > 0 && (is_exact || self.mapping.factor_milli >= 100))
            .then_some(Term::Measure(self))
    }

    fn aggregate(mut self, function: &str, grouping: Series) -> Option<Term> {
        let is_cpu = self.mapping.source == Source::Cpu;
        match (function, self.series) {
            (_, Series::Single) => {}
            ("sum", _) if !is_cpu => {}
            ("sum", _) => return None,
            (_, Series::Replica) if is_cpu || grouping == Series::Replica => {}
            (_, Series::Replica) => self.mapping.is_per_replica = true,
            // Each exporter of a broker reports the whole queue.
            ("max", Series::Part) if self.mapping.source == Source::Queue => {}
            _ => return None,
        }
        self.series = grouping;
        Some(Term::Measure(self))
    }
}

struct Parser<'a> {
    rest: &'a str,
}

impl<'a> Parser<'a> {
    fn expression(&mut self, depth: usize) -> Option<Term> {
        if depth > MAX_DEPTH {
            return None;
        }
        let mut left = self.operand(depth)?;
        loop {
            if self.eat("*") {
                left = match (left, self.operand(depth)?) {
                    (Term::Measure(measure), Term::Number(factor))
                    | (Term::Number(factor), Term::Measure(measure)) => {
                        measure.times(factor, 1_000)?
                    }
                    _ => return None,
                };
            } else if self.eat("/") {
                left = match (left, self.operand(depth)?) {
                    (Term::Measure(measure), Term::Number(divisor)) => {
                        measure.times(1_000, divisor)?
                    }
                    (Term::Measure(mut measure), Term::Replicas)
                        if !measure.mapping.is_per_replica
                            && measure.mapping.source != Source::Cpu =>
                    {
                        measure.mapping.is_per_replica = true;
                        Term::Measure(measure)
                    }
                    _ => return None,
                };
            } else if self.eat("or") || self.eat("OR") {
                // `or vector(0)` only replaces an empty result.
                if self.eat("on") {
                    self.enclosed("(", ')')?;
                }
                matches!(self.operand(depth)?, Term::Number(_)).then_some(())?;
            } else if self.eat("==") {
                // `up == 1` selects the replicas that are running.
                let is_up = matches!(left, Term::Other { .. });
                (is_up && matches!(self.operand(depth)?, Term::Number(1_000))).then_some(())?;
            } else {
                return Some(left);
            }
        }
    }

    fn operand(&mut self, depth: usize) -> Option<Term> {
        let term = if self.eat("(") {
            let inner = self.expression(depth + 1)?;
            self.eat(")").then_some(inner)?
        } else {
            let name = self.word();
            if name.starts_with(|c: char| c.is_ascii_digit() || c == '.') {
                let number: Quantity = name.parse().ok()?;
                return Some(Term::Number(number.milli.unsigned_abs()));
            }
            let grouping = self.grouping();
            if self.eat("(") {
                self.call(name, grouping, depth)?
            } else {
                selector(name, self.enclosed("{", '}').unwrap_or_default())?
            }
        };
        Some(match (term, self.enclosed("[", ']')) {
            (Term::Counter { is_of_proxy, .. }, Some(range)) => Term::Counter {
                is_of_proxy,
                range: seconds(range),
            },
            (term, _) => term,
        })
    }

    /// Reads a call from its first argument on.
    fn call(&mut self, name: &str, grouping: Option<Series>, depth: usize) -> Option<Term> {
        let argument = self.expression(depth + 1)?;
        if self.eat(",") {
            matches!(self.operand(depth + 1)?, Term::Number(0..=1_000)).then_some(())?;
        }
        self.eat(")").then_some(())?;
        let grouping = grouping
            .or_else(|| self.grouping())
            .unwrap_or(Series::Single);
        let function = name.to_ascii_lowercase();
        match (function.as_str(), argument) {
            ("rate" | "irate" | "increase", Term::Counter { is_of_proxy, range }) => {
                let seconds = if function == "increase" { range? } else { 1 };
                Some(measure(requests_in(seconds), is_of_proxy))
            }
            ("sum" | "avg" | "min" | "max", Term::Measure(measure)) => {
                measure.aggregate(&function, grouping)
            }
            (
                "count" | "sum",
                Term::Other {
                    is_one_per_replica: true,
                },
            )
            | ("sum" | "avg" | "min" | "max", Term::Replicas) => Some(Term::Replicas),
            (
                "scalar" | "vector" | "round" | "ceil" | "floor" | "abs" | "clamp_min"
                | "avg_over_time" | "max_over_time" | "last_over_time",
                term @ (Term::Measure(_) | Term::Number(_) | Term::Replicas),
            ) => Some(term),
            _ => None,
        }
    }

    /// Reads a `by` or `without` clause, and returns what each resulting series covers.
    fn grouping(&mut self) -> Option<Series> {
        let is_by = self.eat("by") || self.eat("BY");
        if !is_by && !self.eat("without") {
            return None;
        }
        let names_replica = Words::of(self.enclosed("(", ')')?).has("pod instance alloc");
        Some(match (is_by, names_replica) {
            (true, true) => Series::Replica,
            (true, false) | (false, true) => Series::Single,
            (false, false) => Series::Part,
        })
    }

    fn word(&mut self) -> &'a str {
        let text = self.rest.trim_start();
        let end = text.find(|c: char| !c.is_ascii_alphanumeric() && !"_:.".contains(c));
        let word;
        (word, self.rest) = text.split_at(end.unwrap_or(text.len()));
        word
    }

    /// Reads the text from `open` to the first `close` outside a string.
    fn enclosed(&mut self, open: &str, close: char) -> Option<&'a str> {
        let text = self.rest.trim_start().strip_prefix(open)?;
        let end = find_unquoted(text, close)?;
        self.rest = &text[end + 1..];
        Some(&text[..end])
    }

    fn eat(&mut self, token: &str) -> bool {
        let rest = self.rest.trim_start().strip_prefix(token);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }
}

fn measure(mapping: MetricMapping, is_of_proxy: bool) -> Term {
    let is_of_replica = !is_of_proxy && mapping.source != Source::Queue && !mapping.is_per_replica;
    let series = if is_of_replica {
        Series::Replica
    } else {
        Series::Part
    };
    Term::Measure(Measure { mapping, series })
}

/// The meaning of the series called `name` whose labels satisfy `matchers`.
fn selector(name: &str, mut matchers: &str) -> Option<Term> {
    while let Some(operator) = matchers.find(['=', '!']) {
        let end = find_unquoted(matchers, ',').unwrap_or(matchers.len());
        let (label, condition) = matchers[..end].split_at_checked(operator)?;
        let value = condition.trim_matches(['=', '!', '~', '"', '\'', '`', ' ', '\n']);
        let selects_failures = if condition.starts_with('!') {
            // Excluding a value selects failures if including any other would.
            is_failure_filter(label, "500") && !value.is_empty() && !is_failure_filter(label, value)
        } else {
            is_failure_filter(label, value)
        };
        if selects_failures || matches!(label.trim(), "le" | "quantile") {
            return None;
        }
        matchers = matchers.get(end + 1..).unwrap_or_default();
    }
    let words = Words::of(name);
    let is_of_proxy = words.is_of_proxy();
    Some(if name == "nomad_client_allocs_cpu_total_percent" {
        measure(plain(Source::Cpu), false)
    } else if name.starts_with("kube_")
        && words.has("replicas")
        && !words.has("unavailable min max")
        || name == "nomad_nomad_job_summary_running"
    {
        Term::Replicas
    } else if let Some(gauge) = words.gauge() {
        measure(gauge, is_of_proxy)
    } else if words.counts_requests() {
        Term::Counter {
            is_of_proxy,
            range: None,
        }
    } else {
        Term::Other {
            is_one_per_replica: matches!(name, "up" | "kube_pod_info" | "kube_pod_status_ready"),
        }
    })
}

fn find_unquoted(text: &str, wanted: char) -> Option<usize> {
    let (mut quote, mut is_escaped) = (None, false);
    text.find(|c| {
        let is_found = quote.is_none() && c == wanted;
        match quote {
            _ if is_escaped => {}
            Some(open) if c == open => quote = None,
            None if matches!(c, '"' | '\'' | '`') => quote = Some(c),
            _ => {}
        }
        is_escaped = !is_escaped && c == '\\';
        is_found
    })
}

/// The length of a range such as `5m`.
fn seconds(range: &str) -> Option<u64> {
    let (count, unit) = range.split_at(range.find(|c: char| !c.is_ascii_digit())?);
    let unit = match unit {
        "s" => 1,
        "m" => 60,
        "h" => 3_600,
        _ => return None,
    };
    count.parse::<u64>().ok()?.checked_mul(unit)
}
