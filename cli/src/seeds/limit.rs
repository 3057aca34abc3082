//! `--limit`: a bound on a statistic that every row must keep.

use quorate_sim::measure::{Measure, Row, Subject, Unit, seeds_for};

use super::table::label;

/// The highest acceptable value of one statistic of one measure.
pub(super) struct Limit {
    measure: Measure,
    /// The percentile, or `None` for the [typical](Row::typical) value.
    percent: Option<u32>,
    most: f64,
    /// The measure and the statistic, in words.
    title: String,
}

impl Limit {
    /// Returns the subject of the measure that a limit names, if it names one.
    pub(super) fn subject(text: &str) -> Option<Subject> {
        let name = text.split(['.', '=']).next()?;
        let has_it = |subject: &Subject| find(*subject, name).is_some();
        Subject::ALL.into_iter().find(has_it)
    }

    /// Reads `STATISTIC=VALUE`, `MEASURE=VALUE` or `MEASURE.STATISTIC=VALUE`.
    pub(super) fn read(text: &str, subject: Subject, seeds: u64) -> Result<Self, String> {
        let (name, value) = text
            .split_once('=')
            .ok_or("expected STATISTIC=VALUE, such as p99=2s")?;
        let (measure, statistic) = match (name.split_once('.'), find(subject, name)) {
            (Some((measure, statistic)), _) => (find(subject, measure), Some(statistic)),
            (None, Some(measure)) => (Some(measure), None),
            (None, None) => (Some(subject.measures()[0]), Some(name)),
        };
        let unknown = || {
            let names: Vec<&str> = subject
                .measures()
                .iter()
                .map(|measure| measure.name())
                .collect();
            format!(
                "expected median, worst or a percentile such as p99, or one of the measures {}, or MEASURE.STATISTIC",
                names.join(", ")
            )
        };
        let measure = measure.ok_or_else(unknown)?;
        let percent = statistic
            .map(|name| percent(name).ok_or_else(unknown))
            .transpose()?;
        let needed = percent.map_or(1, seeds_for) as u64;
        if seeds < needed {
            return Err(format!(
                "this percentile needs at least {needed} seeds; raise --seeds"
            ));
        }
        let title = measure.title().to_lowercase();
        // `p99=500` would mean seconds, and so pass a configuration that was meant to keep 500 ms.
        let has_scaled_unit = matches!(
            measure.unit(),
            Unit::Seconds | Unit::Bytes | Unit::BytesPerSecond
        );
        let names_unit = name.starts_with(measure.name());
        if has_scaled_unit && !names_unit && value.parse::<f64>().is_ok_and(|number| number > 0.0) {
            return Err(format!("add a unit to `{value}`, as in 500ms, 2s or 10MB"));
        }
        let most = measure.parse(value).ok_or_else(|| {
            format!(
                "`{value}` is not a value for {title}; write a number, or one with a unit: 2s, 10MB"
            )
        })?;
        Ok(Self {
            measure,
            percent,
            most,
            title: statistic.map_or(title.clone(), |statistic| format!("{statistic} {title}")),
        })
    }

    /// Describes each row that exceeds the limit.
    pub(super) fn exceeded(&self, rows: &[Row]) -> Vec<String> {
        let Self {
            measure,
            percent,
            most,
            title,
        } = self;
        let describe = |row: &Row| {
            let value = match percent {
                Some(percent) => row.percentile(*measure, *percent),
                None => row.typical(*measure),
            };
            let place = if row.changes().is_empty() {
                String::new()
            } else {
                format!(" with {}", label(row))
            };
            // A limit that cannot be judged must not pass.
            let (count, needed) = (row.count(*measure), percent.map_or(1, seeds_for));
            if count < needed && count < row.runs().len() {
                return Some(format!(
                    "{title}{place}: only {count} runs had a failover, and this percentile needs {needed}; \
                     raise --seeds"
                ));
            }
            if let Some(value) = value.filter(|value| value > most) {
                let [value, most] = [value, *most].map(|value| measure.format(value));
                return Some(format!("{title}{place}: {value}, above {most}"));
            }
            // Only a named percentile allows for runs that never recover, and only for those that rank above it.
            let (runs, unrecovered) = (row.runs().len(), row.unrecovered());
            let allowed = runs * (100 - percent.unwrap_or(100) as usize) / 100;
            (unrecovered > allowed)
                .then(|| format!("{title}{place}: {unrecovered} of {runs} runs never recover"))
        };
        rows.iter().filter_map(describe).collect()
    }

    /// Prints the verdict, if there are limits.
    pub(super) fn print(limits: &[Self], exceeded: &[String]) {
        if !limits.is_empty() && exceeded.is_empty() {
            println!("limits        kept");
        }
        for text in exceeded {
            println!("OVER LIMIT    {text}");
        }
    }
}

fn find(subject: Subject, name: &str) -> Option<Measure> {
    let mut measures = subject.measures().iter().copied();
    measures.find(|measure| measure.name() == name)
}

fn percent(statistic: &str) -> Option<u32> {
    match statistic {
        "median" => Some(50),
        "worst" => Some(100),
        _ => (statistic.strip_prefix('p')?.parse().ok())
            .filter(|percent| (50..100).contains(percent)),
    }
}
