//! The current POSIX `TZ` rule of each IANA time zone.
//!
//! The whole database would be too large for the WebAssembly modules. To update the table from a compiled one, run
//! `QUORATE_WRITE_ZONES_FROM=/usr/share/zoneinfo cargo test -p quorate-manifests --lib time_zones`.

/// After a comment, each line has a rule and the names of its zones. A `*` marks a zone whose rule has changed since
/// 2024.
const TABLE: &str = include_str!("../../data/time_zones.txt");

/// Returns the rule of the zone called `name`, and whether it has changed recently.
pub(super) fn rule(name: &str) -> Option<(&'static str, bool)> {
    TABLE.lines().skip(1).find_map(|line| {
        let mut words = line.split(' ');
        let rule = words.next()?;
        let zone = words.find(|zone| zone.trim_end_matches('*') == name)?;
        Some((rule, zone.ends_with('*')))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::fs;
    use std::path::Path;

    use jiff::tz::TimeZone;
    use jiff::{SignedDuration, Timestamp};
    use quorate_autoscale::keda::{CronTrigger, Keda, KedaSettings};
    use quorate_autoscale::{Bounds, Guards, Observation, Policy, State, Strategy, target};
    use quorate_base::Micros;

    use super::*;

    const START: Timestamp = Timestamp::constant(1_704_067_200, 0);

    /// The rule at the end of a compiled zone, and whether the zone has deviated from it since 2024.
    fn compiled(directory: &Path, name: &str) -> Option<(String, bool)> {
        let bytes = fs::read(directory.join(name)).ok()?;
        let rule = String::from_utf8_lossy(&bytes).lines().last()?.to_owned();
        let (zone, posix) = (
            TimeZone::tzif(name, &bytes).ok()?,
            TimeZone::posix(&rule).ok()?,
        );
        let mut days = (0..5 * 365).map(|day| START + SignedDuration::from_hours(24 * day));
        Some((
            rule,
            days.any(|at| zone.to_offset(at) != posix.to_offset(at)),
        ))
    }

    fn write_the_table(directory: &Path) {
        let source = fs::read_to_string(directory.join("tzdata.zi")).unwrap();
        let mut rules: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
        for line in source.lines() {
            if let ["Z", name, ..] | ["L", _, name] = line.split(' ').collect::<Vec<_>>()[..] {
                let (rule, has_changed) = compiled(directory, name).unwrap();
                let mark = if has_changed { "*" } else { "" };
                rules
                    .entry(rule)
                    .or_default()
                    .insert(format!("{name}{mark}"));
            }
        }
        let version = source.lines().next().unwrap();
        let mut lines = vec![format!(
            "{version} of the IANA time zone database, which is in the public domain"
        )];
        for (rule, names) in rules {
            lines.push(format!("{rule} {}", Vec::from_iter(names).join(" ")));
        }
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/data/time_zones.txt");
        fs::write(path, lines.join("\n") + "\n").unwrap();
    }

    #[test]
    fn the_table_agrees_with_the_system_database() {
        if let Some(directory) = std::env::var_os("QUORATE_WRITE_ZONES_FROM") {
            write_the_table(Path::new(&directory));
        }
        assert_eq!(rule("Asia/Kolkata"), Some(("IST-5:30", false)));
        assert_eq!(rule("Asia"), None);
        let names = TABLE
            .lines()
            .skip(1)
            .flat_map(|line| line.split(' ').skip(1));
        let differs = |name: &&str| {
            let system = compiled(Path::new("/usr/share/zoneinfo"), name);
            system.is_some_and(|(system, _)| system != rule(name).unwrap().0)
        };
        // The system may have another version, in which a few countries have other rules.
        let different: Vec<_> = names
            .filter(|name| !name.ends_with('*'))
            .filter(differs)
            .collect();
        assert!(different.len() < 30, "{different:?}");
    }

    #[test]
    fn cron_windows_follow_local_time_under_every_rule() {
        let empty = Observation::new(Vec::new()).unwrap();
        for rule in TABLE
            .lines()
            .skip(1)
            .filter_map(|line| line.split(' ').next())
        {
            let mut settings = KedaSettings::default();
            settings
                .cron
                .push(CronTrigger::new("15 6 * * *", "0 18 * * *", 1));
            settings.cron[0].timezone_rule = Some(rule.to_owned());
            let strategy = Strategy::Keda(Keda::new(settings).unwrap());
            let policy = Policy::new(strategy, Guards::within(Bounds::new(0, 1).unwrap())).unwrap();
            let (zone, mut state) = (TimeZone::posix(rule).unwrap(), State::new());
            let days = if rule.contains(',') { 2 * 365 } else { 2 };
            for day in 0..days {
                let date = zone
                    .to_datetime(START + SignedDuration::from_hours(24 * day))
                    .date();
                for (hour, minute, expected) in [(6, 14, 0), (6, 15, 1), (17, 59, 1), (18, 0, 0)] {
                    let at = zone.to_timestamp(date.at(hour, minute, 0, 0)).unwrap();
                    let now = Micros::from_secs(at.as_second().unsigned_abs());
                    assert_eq!(
                        target(&policy, &mut state, &empty, now),
                        expected,
                        "{rule} at {at}"
                    );
                }
            }
        }
    }
}
