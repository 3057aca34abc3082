//! Human-readable descriptions of actions.

use core::fmt;

use quorate_base::Micros;

use super::{Action, DiskChange, LinkChange, Target};

impl<N: Copy + fmt::Display + Into<Target>> fmt::Display for Action<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Crash { node } => write!(f, "{node} crashes"),
            Self::Kill { node } => write!(f, "{node} is killed"),
            Self::Restart { node } => write!(f, "{node} restarts"),
            Self::RestartEmpty { node } => write!(f, "{node} restarts with empty disks"),
            Self::Pause { node } => write!(f, "{node} is paused"),
            Self::Resume { node } => write!(f, "{node} resumes"),
            Self::Isolate { node } => write!(f, "{node} is isolated"),
            Self::Partition { groups } => {
                f.write_str("partition")?;
                for (i, group) in groups.iter().enumerate() {
                    f.write_str(if i == 0 { " " } else { " | " })?;
                    write_nodes(f, group)?;
                }
                Ok(())
            }
            Self::Cut { a, b } => write!(f, "{a}–{b} is cut"),
            Self::CutOneWay { from, to } => {
                f.write_str("messages are blocked from ")?;
                write_nodes(f, from)?;
                f.write_str(" to ")?;
                write_nodes(f, to)
            }
            Self::Mend { a, b } => write!(f, "{a}–{b} is restored"),
            Self::Lossy { a, b, permille } => write!(f, "{a}–{b} loses {}", Percent(*permille)),
            Self::Link(change) => write!(f, "{change}"),
            Self::Heal => f.write_str("the network heals"),
            Self::Disk(change) => write!(f, "{change}"),
            Self::MendDisk { node } => write!(f, "the disks of {node} are back to normal"),
            Self::LoseDisk { node } => write!(f, "{node} loses its disks"),
            Self::Drift { node, ppm } => write!(f, "the clock of {node} drifts by {ppm} ppm"),
            Self::Jump { node, by } => {
                let sign = if *by < 0 { "back " } else { "" };
                let span = Micros(by.unsigned_abs());
                write!(f, "the clock of {node} jumps {sign}by {span} s")
            }
            Self::Campaign { node } => write!(f, "{node} starts an election"),
            Self::Transfer { node } => write!(f, "leadership is transferred to {node}"),
            Self::Put { node, key, value } => {
                write!(f, "a client asks {node} to set key {key} to {value}")
            }
            Self::Get { node, key } => write!(f, "a client asks {node} for key {key}"),
            Self::Add { node, element } => write!(f, "add {element} at {node}"),
            Self::Remove { node, element } => write!(f, "remove {element} at {node}"),
            Self::Prune { node } => write!(f, "{node} prunes"),
            Self::PruneAll => f.write_str("every replica prunes all of its tombstones"),
            Self::Write { node } => write!(f, "a value is written at {node}"),
            Self::SetLoad {
                requests_per_second: rate,
            } => write!(f, "the load changes to {rate} requests a second"),
            Self::Spike {
                requests_per_second: rate,
            } => write!(f, "a spike adds {rate} requests a second"),
            Self::ElectionTimeout { node, timeout } => {
                write!(f, "the election timeout of {node} is set to {timeout} s")
            }
            Self::DelaySync { node, by } => write!(f, "{node} starts no sync round for {by} s"),
            Self::Answer { nodes: Some(nodes) } => write!(f, "the rule proposes a size of {nodes}"),
            Self::Answer { nodes: None } => f.write_str("the rule gives no answer"),
            Self::EndAnswers { .. } => f.write_str("the rule's recorded answers end"),
        }
    }
}

impl<N: fmt::Display> fmt::Display for LinkChange<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} to {}:", self.from, self.to)?;
        let mut list = SettingList::default();
        list.span(f, "latency at least", self.latency_min)?;
        list.span(f, "latency at most", self.latency_max)?;
        list.share(f, "delayed", self.tail_permille)?;
        list.span(f, "mean delay", self.tail_mean)?;
        list.share(f, "lost", self.loss_permille)?;
        list.share(f, "duplicated", self.duplicate_permille)?;
        list.share(f, "reordered", self.overtake_permille)?;
        if let Some(rate) = self.bytes_per_second {
            list.start_item(f)?;
            write!(f, " {rate} B/s")?;
        }
        list.finish(f)
    }
}

impl<N: fmt::Display> fmt::Display for DiskChange<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "disks of {}:", self.node)?;
        let mut list = SettingList::default();
        list.span(f, "fsync takes at least", self.sync_min)?;
        list.span(f, "fsync takes at most", self.sync_max)?;
        list.share(f, "torn writes", self.torn_permille)?;
        list.share(f, "skipped syncs", self.lying_permille)?;
        list.finish(f)
    }
}

/// Writes the changed settings as a comma-separated list, and skips those that are `None`.
#[derive(Default)]
struct SettingList {
    has_items: bool,
}

impl SettingList {
    /// Starts an item, with a comma unless it is the first.
    fn start_item(&mut self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.has_items { "," } else { "" };
        self.has_items = true;
        f.write_str(separator)
    }

    fn span(
        &mut self,
        f: &mut fmt::Formatter<'_>,
        name: &str,
        span: Option<Micros>,
    ) -> fmt::Result {
        let Some(Micros(span)) = span else {
            return Ok(());
        };
        self.start_item(f)?;
        match span % 1_000 {
            0 if span % 1_000_000 == 0 && span > 0 => write!(f, " {name} {} s", span / 1_000_000),
            0 => write!(f, " {name} {} ms", span / 1_000),
            part => write!(f, " {name} {}.{part:03} ms", span / 1_000),
        }
    }

    fn share(
        &mut self,
        f: &mut fmt::Formatter<'_>,
        name: &str,
        permille: Option<u32>,
    ) -> fmt::Result {
        let Some(permille) = permille else {
            return Ok(());
        };
        self.start_item(f)?;
        write!(f, " {} {name}", Percent(permille))
    }

    /// Ends the list, with "unchanged" if it is empty.
    fn finish(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.has_items { "" } else { " unchanged" })
    }
}

/// Thousandths as a percentage: `100%`, `2.5%`.
struct Percent(u32);

impl fmt::Display for Percent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.0 / 10, self.0 % 10) {
            (whole, 0) => write!(f, "{whole}%"),
            (whole, tenths) => write!(f, "{whole}.{tenths}%"),
        }
    }
}

/// A list of up to this many nodes is written in full.
const SHORT_LIST: usize = 12;

/// Writes a list of nodes, such as `n1 n2 n3`. A long list abbreviates consecutive IDs, as in `n1 n5…n50`.
fn write_nodes<N: Copy + fmt::Display + Into<Target>>(
    f: &mut fmt::Formatter<'_>,
    nodes: &[N],
) -> fmt::Result {
    let is_long = nodes.len() > SHORT_LIST;
    let is_next = |a: N, b: N| match (a.into(), b.into()) {
        (Target::Node(a), Target::Node(b)) => a.0.checked_add(1) == Some(b.0),
        _ => false,
    };
    let runs = nodes.chunk_by(|a, b| is_long && is_next(*a, *b));
    for (index, run) in runs.enumerate() {
        f.write_str(if index == 0 { "" } else { " " })?;
        match run {
            [first, second] => write!(f, "{first} {second}")?,
            [first, .., last] => write!(f, "{first}…{last}")?,
            [only] => write!(f, "{only}")?,
            [] => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::*;

    fn partition(first: impl Iterator<Item = u64>, second: &[u64]) -> String {
        let second = second.iter().copied().map(NodeId).collect();
        let groups = vec![first.map(NodeId).collect(), second];
        Action::Partition { groups }.to_string()
    }

    #[test]
    fn a_partition_of_a_fleet_fits_a_line() {
        let fleet = [1, 3, 4].into_iter().chain(8..=50);
        assert_eq!(
            partition(fleet, &[5, 6, 7]),
            "partition n1 n3 n4 n8…n50 | n5 n6 n7"
        );
        assert_eq!(partition(3..=5, &[1, 2]), "partition n3 n4 n5 | n1 n2");
    }
}
