//! Figures by row and column, for a reader or for a program.

/// How figures are printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    Markdown,
    /// An object of rows, each an object of columns: the names are those of the table.
    Json,
}

/// Whole numbers. Their units are in the names.
#[derive(Debug)]
pub(super) struct Table {
    pub(super) title: &'static str,
    pub(super) columns: &'static [&'static str],
    pub(super) rows: Vec<(String, Vec<Option<u64>>)>,
}

impl Table {
    pub(super) fn to(&self, form: Form) -> String {
        match form {
            Form::Markdown => self.markdown(),
            Form::Json => self.json(),
        }
    }

    fn markdown(&self) -> String {
        let mut lines = vec![
            format!("| {} | {} |", self.title, self.columns.join(" | ")),
            format!("|---|{}", "---:|".repeat(self.columns.len())),
        ];
        for (name, figures) in &self.rows {
            let cell = |figure: &Option<u64>| figure.map_or_else(String::new, |it| it.to_string());
            let cells: Vec<String> = figures.iter().map(cell).collect();
            lines.push(format!("| {name} | {} |", cells.join(" | ")));
        }
        lines.join("\n")
    }

    /// Names are plain words, which Rust quotes as JSON does.
    fn json(&self) -> String {
        let rows = self.rows.iter().map(|(name, figures)| {
            let cells = self.columns.iter().zip(figures);
            let cells =
                cells.filter_map(|(column, &figure)| Some(format!("{column:?}: {}", figure?)));
            format!("  {name:?}: {{ {} }}", cells.collect::<Vec<_>>().join(", "))
        });
        format!("{{\n{}\n}}", rows.collect::<Vec<_>>().join(",\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::{Form, Table};

    #[test]
    fn both_forms_leave_out_what_was_not_measured() {
        let table = Table {
            title: "work",
            columns: &["a", "b"],
            rows: vec![
                ("x".into(), vec![Some(1), Some(2)]),
                ("y".into(), vec![None, Some(3)]),
            ],
        };
        assert_eq!(
            table.to(Form::Markdown),
            "| work | a | b |\n|---|---:|---:|\n| x | 1 | 2 |\n| y |  | 3 |"
        );
        assert_eq!(
            table.to(Form::Json),
            "{\n  \"x\": { \"a\": 1, \"b\": 2 },\n  \"y\": { \"b\": 3 }\n}"
        );
    }
}
