//! Tells a table with one row per request from one with one row per time step.

use quorate_traces::time::DateOrder;

use super::{Draft, Load};
use crate::cell::Cell;
use crate::choices::{Answer, Choices, Meaning, Question};
use crate::names;
use crate::rows::SeriesChoice;
use crate::spacing::{self, FEWEST_INTERVALS};
use crate::time::TimeForm;

/// The metric of k6 that counts requests.
const REQUESTS_OF_K6: &str = "http_reqs";

impl Draft<'_> {
    /// The load if every row is a request. `numbers` are the numeric columns.
    pub(super) fn requests(
        &self,
        numbers: &[usize],
        are_arrivals: bool,
        choices: &Choices,
    ) -> Result<Option<Load>, Question> {
        let is_chosen = choices.numbers == Some(Meaning::Events);
        if !is_chosen && (choices.column.is_some() || choices.numbers.is_some()) {
            return Ok(None);
        }
        // k6 writes one row per request and metric.
        let metric = self.first(&|column| {
            self.name(column).starts_with("metric")
                && self.cells(column).any(|cell| cell.text == REQUESTS_OF_K6)
        });
        if is_chosen || metric.is_some() {
            return Ok(Some(Load::Events(
                metric.map(|column| (column, REQUESTS_OF_K6)),
            )));
        }
        let is_count =
            |&column: &usize| names::counts_requests(self.name(column)) && !self.is_serial(column);
        let has = |words: &[&str]| {
            let has = |column| {
                let name = self.name(column).to_ascii_lowercase();
                words.iter().any(|word| name.contains(word))
            };
            self.first(&has).is_some()
        };
        let is_jmeter = has(&["elapsed"]) && has(&["label"]);
        let is_log =
            is_jmeter || has(&["status"]) && has(&["method", "uri", "url", "path", "request"]);
        let are_arrivals = are_arrivals && choices.series == SeriesChoice::default();
        let has_details = self.describe_requests(numbers);
        let (is_likely, is_certain) = if numbers.iter().any(is_count) {
            (is_log && are_arrivals, false)
        } else if is_log {
            // Totals by path and status have the columns of a log, but keep to a step.
            let has_step = !are_arrivals && self.rows.len() > FEWEST_INTERVALS;
            (
                true,
                is_jmeter || has_details || !has_step || !choices.strict,
            )
        } else {
            (are_arrivals, are_arrivals && has_details)
        };
        if is_certain {
            return Ok(Some(Load::Events(None)));
        }
        if is_likely && choices.strict {
            let what = "each row may be one request, or hold the load in a column";
            let mut question = self.question(what.into(), numbers, false);
            question.answers.insert(0, Answer::events());
            return Err(question);
        }
        Ok(None)
    }

    /// Whether all these columns are named like details of a single request.
    pub(super) fn describe_requests(&self, columns: &[usize]) -> bool {
        columns
            .iter()
            .all(|&column| names::describes_request(self.name(column)))
    }

    /// Whether the times look like those of single requests.
    pub(super) fn are_arrivals(
        &self,
        time: usize,
        clock: Option<usize>,
        form: Option<TimeForm>,
        labels: &[usize],
    ) -> bool {
        let read = |row: &[Cell]| {
            let clock = clock.map(|clock| &*row[clock].text);
            let read = |order| {
                form.unwrap_or(TimeForm::Text(order))
                    .read(&row[time].text, clock)
            };
            DateOrder::ALL
                .into_iter()
                .find_map(read)
                .map(|(_, time)| time)
        };
        let (mut all, mut first_series) = (Vec::new(), Vec::new());
        for row in self.rows {
            let time = read(row);
            all.extend(time);
            if labels
                .iter()
                .all(|&label| row[label].text == self.rows[0][label].text)
            {
                first_series.extend(time);
            }
        }
        // Several series share their times, but each of them keeps to a step.
        let is_series =
            first_series.len() > FEWEST_INTERVALS && !spacing::are_arrivals(&first_series);
        !is_series && spacing::are_arrivals(&all)
    }

    /// Whether a column numbers the rows, though perhaps not quite in order.
    fn is_serial(&self, column: usize) -> bool {
        let mut numbers: Vec<u64> = self
            .cells(column)
            .filter_map(|cell| cell.text.parse().ok())
            .collect();
        numbers.sort_unstable();
        let successors = numbers
            .array_windows()
            .filter(|[one, next]| next - one == 1)
            .count();
        4 * successors > 3 * self.rows.len()
    }
}
