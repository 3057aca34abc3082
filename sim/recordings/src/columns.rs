//! Reads the columns that a recording has besides its load, such as the number of replicas.

use quorate_traces::Row;

use super::{Choices, Meaning, OpenError, Opened, TextFile, find, refused};

impl Opened {
    /// Returns the names of the file's numeric columns, other than the times and the load.
    ///
    /// Tables and lists of JSON objects can have such columns. Logs and the responses of monitoring systems have none.
    pub fn columns(&self) -> &[String] {
        &self.columns
    }

    /// Reads one of the [`columns`](Self::columns), in thousandths, with one value for each of the trace's rows.
    ///
    /// `source` and `choices` must be those from which the trace was opened, and `name` may be in any case. The values
    /// are gauges, so they are not converted as rates or counters are. An empty cell becomes `None`. Where the trace
    /// combines several rows of the file, the value is their mean.
    ///
    /// # Errors
    ///
    /// Fails if there is no such column, if `source` cannot be read, or if a cell is invalid and `choices` does not
    /// skip invalid rows.
    ///
    /// # Examples
    ///
    /// ```
    /// use quorate_recordings::{Choices, TextFile};
    ///
    /// let csv = "time,requests,replicas\n08:00,600,2\n08:01,900,\n08:02,1500,3\n";
    /// let (mut file, choices) = (TextFile::from_text(csv), Choices::default());
    /// let opened = quorate_recordings::open("web", &mut file, &choices, &mut |_| {})?;
    /// assert_eq!(opened.columns(), ["replicas"]);
    /// let replicas = opened.column("replicas", &mut file, &choices)?;
    /// assert_eq!(replicas, [Some(2_000), None, Some(3_000)]);
    /// # Ok::<(), quorate_recordings::OpenError>(())
    /// ```
    pub fn column(
        &self,
        name: &str,
        source: &mut TextFile<'_>,
        choices: &Choices,
    ) -> Result<Vec<Option<u64>>, OpenError> {
        if !self
            .columns
            .iter()
            .any(|own| own.eq_ignore_ascii_case(name))
        {
            let others = match &self.columns[..] {
                [] => "it has only the load".to_owned(),
                names => format!("besides the load, it has {}", names.join(", ")),
            };
            return Err(refused(&format!(
                "the recording has no numeric column `{name}`; {others}"
            )));
        }
        let choices = Choices {
            column: Some(name.to_owned()),
            numbers: Some(Meaning::Counts),
            ..choices.clone()
        };
        let content = find(source, &choices, &mut |_| {})?.content;
        let rows = self.trace.rows();
        let Some((_, start)) = content.start else {
            return Ok(vec![None; rows.len()]);
        };
        let time_of = |index: usize| {
            let aligned = || Some(self.trace.start_instant().later(rows.get(index)?.offset));
            self.recorded_times.get(index).copied().or_else(aligned)
        };
        let before = |time| {
            content
                .rows
                .partition_point(|cell| start.later(cell.offset) < time)
        };
        let value = |index| {
            let from = time_of(index)?;
            let end = from.later(self.trace.step());
            let until = time_of(index + 1).map_or(end, |next| next.min(end));
            mean(&content.rows[before(from)..before(until)])
        };
        Ok((0..rows.len()).map(value).collect())
    }
}

fn mean(cells: &[Row]) -> Option<u64> {
    let values = cells.iter().map(|cell| cell.count_milli);
    values
        .fold(0, u64::saturating_add)
        .checked_div(cells.len() as u64)
}
