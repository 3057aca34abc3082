//! A described cluster as one line: `paris:2,oslo:1/ping:30/elements:5000/fault:kill`.
//!
//! Links and saved files have this form, so a part keeps its name, and its default where it is left out.

use std::fmt;
use std::str::FromStr;

use super::{Cluster, ClusterError, Field};

const PING: &str = "ping";

/// The fields after the regions and their ping times, with their names.
pub(super) const PARTS: [(&str, Field); 8] = [
    ("elements", Field::Elements),
    ("bytes", Field::ElementBytes),
    ("edits", Field::Edits),
    ("fault", Field::Fault),
    ("in", Field::FaultRegion),
    ("leader", Field::Leader),
    ("pause", Field::Pause),
    ("absence", Field::Absence),
];

impl Cluster {
    /// Returns the ping times in the order of a table's rows: from the first region to each later one, and so on.
    fn ping_fields(&self) -> Vec<Field> {
        let count = self.regions();
        let row = |a| (a + 1..count).map(move |b| Field::Ping(a, b));
        (0..count).flat_map(row).collect()
    }

    fn read_regions(text: &str) -> Result<Self, ClusterError> {
        let mut cluster = Self::default();
        cluster.regions.clear();
        for (index, region) in text.split(',').enumerate() {
            let (name, voters) = region.split_once(':').ok_or_else(|| {
                let what = "begin with each region and its voters, as in paris:2,oslo:1/ping:30";
                ClusterError::general("Regions", what)
            })?;
            cluster.add_region()?;
            cluster.set(Field::Name(index), name)?;
            cluster.set(Field::Voters(index), voters)?;
        }
        Ok(cluster)
    }

    fn read_pings(&mut self, text: Option<&str>) -> Result<(), ClusterError> {
        let fields = self.ping_fields();
        let pings: Vec<&str> = text.into_iter().flat_map(|it| it.split(',')).collect();
        if pings.len() != fields.len() {
            let (regions, count) = (self.regions(), fields.len());
            let what = format!(
                "give one for each pair of regions, as in /ping:66,90.5,144, with a point for a fraction. \
                 That is {count} for {regions}"
            );
            return Err(ClusterError::general("Ping times", &what));
        }
        (fields.into_iter().zip(pings)).try_for_each(|(field, ping)| self.set(field, ping))
    }
}

impl FromStr for Cluster {
    type Err = ClusterError;

    fn from_str(text: &str) -> Result<Self, ClusterError> {
        let mut parts = text.split('/');
        let mut cluster = Self::read_regions(parts.next().unwrap_or_default())?;
        let (mut pings, mut seen) = (None, Vec::new());
        for part in parts {
            let (name, value) = part.split_once(':').unwrap_or((part, ""));
            let field = PARTS.iter().find(|(known, _)| *known == name);
            if seen.contains(&name) || field.is_none() && name != PING {
                let name: String = name.chars().take(20).collect();
                let known = PARTS.map(|(name, _)| name).join(", ");
                let what =
                    format!("“{name}” is repeated or unknown. The parts are {PING}, {known}");
                return Err(ClusterError::general("Cluster", &what));
            }
            seen.push(name);
            match field {
                Some((_, field)) => cluster.set(*field, value)?,
                None => pings = Some(value),
            }
        }
        cluster.read_pings(pings)?;
        cluster.check()?;
        Ok(cluster)
    }
}

impl fmt::Display for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let regions = (self.regions.iter()).map(|site| format!("{}:{}", site.name, site.voters));
        f.write_str(&regions.collect::<Vec<_>>().join(","))?;
        let ping = |field| self.text(field).replace(" ms", "");
        let pings: Vec<String> = self.ping_fields().into_iter().map(ping).collect();
        if !pings.is_empty() {
            write!(f, "/{PING}:{}", pings.join(","))?;
        }
        let defaults = Self {
            regions: self.regions.clone(),
            ..Self::default()
        };
        for (name, field) in PARTS {
            let text = match field {
                _ if self.text(field) == defaults.text(field) => continue,
                Field::Pause | Field::Absence => self.text(field).replace(' ', ""),
                _ => self.text(field),
            };
            write!(f, "/{name}:{text}")?;
        }
        Ok(())
    }
}
