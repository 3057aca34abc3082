//! The table type of every benchmark.
//!
//! `xtask` includes this file by path, so it may use only the standard library.

/// Labelled rows of text. An empty cell was not measured.
#[derive(Debug)]
pub struct Table {
    /// The header, then the rows. Each starts with its label.
    lines: Vec<Vec<String>>,
}

impl Table {
    /// Creates a table without rows.
    pub fn new(title: &str, columns: impl IntoIterator<Item: ToString>) -> Self {
        let mut table = Self { lines: Vec::new() };
        table.row(title, columns);
        table
    }

    /// Appends a row.
    pub fn row(&mut self, label: &str, cells: impl IntoIterator<Item: ToString>) {
        let mut line = vec![label.to_owned()];
        line.extend(cells.into_iter().map(|cell| cell.to_string()));
        self.lines.push(line);
    }

    /// Formats the table as Markdown, after an empty line.
    pub fn markdown(&self) -> String {
        let line = |cells: &Vec<String>| format!("| {} |\n", cells.join(" | "));
        let rule = "---:|".repeat(self.lines[0].len() - 1);
        let rows: String = self.lines[1..].iter().map(line).collect();
        format!("\n{}|---|{rule}\n{rows}", line(&self.lines[0]))
    }
}

#[cfg(test)]
mod tests {
    use super::Table;

    #[test]
    fn a_cell_that_was_not_measured_stays_empty() {
        let mut table = Table::new("work", ["a", "b"]);
        table.row("x", [1, 2]);
        table.row("y", ["", "3"]);
        assert_eq!(
            table.markdown(),
            "\n| work | a | b |\n|---|---:|---:|\n| x | 1 | 2 |\n| y |  | 3 |\n"
        );
    }
}
