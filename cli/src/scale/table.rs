//! Tables of advice.

use std::fmt;

/// Rows of equal length. The first and the last column are text, and the others are numbers.
pub(super) struct Table<const N: usize>(pub(super) Vec<[String; N]>);

impl<const N: usize> Table<N> {
    pub(super) fn new(headings: [&str; N]) -> Self {
        Self(vec![headings.map(str::to_owned)])
    }
}

impl<const N: usize> fmt::Display for Table<N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let widths: [usize; N] = std::array::from_fn(|column| {
            self.0
                .iter()
                .map(|row| row[column].chars().count())
                .max()
                .unwrap_or(0)
        });
        for row in &self.0 {
            for (column, (cell, width)) in row.iter().zip(widths).enumerate() {
                match column {
                    0 => write!(f, "{cell:width$}")?,
                    _ if column + 1 < N => write!(f, "  {cell:>width$}")?,
                    _ if cell.is_empty() => writeln!(f)?,
                    _ => writeln!(f, "  {cell}")?,
                }
            }
        }
        Ok(())
    }
}
