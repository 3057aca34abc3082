//! How work grows with the size of what it is done to, in instructions.
//!
//! Times cannot tell a worse algorithm from a larger set that no longer fits into a cache. Counts can.

use std::path::Path;

use super::callgrind::{collected, valgrind};
use super::table::Table;
use crate::counts::Counts;
use crate::error::Error;

/// Work whose single steps may cost only so much more at a larger size.
#[derive(Debug)]
struct Slope {
    /// As `quorate-bench-kernels` calls it.
    kernel: &'static str,
    /// What a step is.
    what: &'static str,
    /// How many steps it takes, whatever the size; `None` if that is the size.
    steps: Option<u64>,
    /// Powers of ten: the size that all are compared with, the one that tests count, and the largest.
    sizes: [u32; 3],
    /// What a step may cost, in percent of one at the first size.
    limit: u64,
}

const SLOPES: [Slope; 6] = [
    Slope {
        kernel: "raft",
        what: "Raft entry on three nodes, after n entries",
        steps: Some(2_000),
        sizes: [3, 5, 7],
        limit: 110,
    },
    Slope {
        kernel: "set-add",
        what: "add to a set of n, sent and applied",
        steps: Some(500),
        sizes: [3, 5, 7],
        limit: 200,
    },
    Slope {
        kernel: "set-merge",
        what: "delta merge of sets of n that differ by one",
        steps: Some(500),
        sizes: [3, 5, 7],
        limit: 120,
    },
    Slope {
        kernel: "set-state",
        what: "element of a set of n, encoded and decoded",
        steps: None,
        sizes: [3, 5, 7],
        limit: 140,
    },
    Slope {
        kernel: "autoscale",
        what: "one of n ticks of five policies",
        steps: None,
        sizes: [3, 4, 6],
        limit: 102,
    },
    // The first thousand events are mostly the start of the cluster.
    Slope {
        kernel: "simulator",
        what: "one of n simulated events",
        steps: None,
        sizes: [4, 5, 6],
        limit: 110,
    },
];

/// Counts each at two sizes. Each that stays within its limit is a test that passed.
pub(super) fn check(program: &Path) -> Result<Counts, Error> {
    let mut counts = Counts::default();
    for slope in &SLOPES {
        let [small, large, _] = slope.sizes;
        let (first, then) = (slope.count(program, small)?, slope.count(program, large)?);
        let is_within = slope.allows(first, then);
        let verdict = if is_within { "" } else { ": OVER THE LIMIT" };
        println!(
            "{first:>7} at 10^{small}, {then:>7} at 10^{large}  {}{verdict}",
            slope.what
        );
        counts += Counts::one(is_within);
    }
    Ok(counts)
}

/// Counts each at all sizes.
pub(super) fn table(program: &Path) -> Result<Table, Error> {
    let columns = (3..=7).map(|power| format!("10^{power}"));
    let columns = columns.chain(["limit, % of the first".to_owned()]);
    let mut table = Table::new("instructions, with n =", columns);
    for slope in &SLOPES {
        let (what, limit, [small, _, largest]) = (slope.what, slope.limit, slope.sizes);
        let mut cells = vec![String::new(); 5];
        let mut first = None;
        for power in small..=largest {
            let count = slope.count(program, power)?;
            eprintln!("{what}, n = 10^{power}: {count}");
            if !slope.allows(*first.get_or_insert(count), count) {
                return Err(Error::Other(format!(
                    "{what}: the count at 10^{power} exceeds {limit} % of the count at 10^{small}"
                )));
            }
            cells[power as usize - 3] = count.to_string();
        }
        cells.push(limit.to_string());
        table.row(what, cells);
    }
    Ok(table)
}

impl Slope {
    /// The instructions of a step at a size of ten to this power.
    fn count(&self, program: &Path, power: u32) -> Result<u64, Error> {
        let size = 10_u64.pow(power);
        let all = collected(valgrind(program).args([self.kernel, &size.to_string()]))?;
        Ok(all / self.steps.unwrap_or(size))
    }

    fn allows(&self, first: u64, then: u64) -> bool {
        then * 100 <= first * self.limit
    }
}
