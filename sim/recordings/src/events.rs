//! Requests one by one, as logs have them, counted into steps.

use quorate_base::Micros;
use quorate_traces::Sums;
use quorate_traces::time::{Clock, Instant};

use super::choices::Choices;
use crate::rows::{Content, TraceError};

const SECOND: i64 = 1_000_000;

/// How many requests came in each second, in thousandths.
#[derive(Debug, Default)]
pub(crate) struct Events {
    seconds: Sums,
    clock: Option<Clock>,
}

impl Events {
    /// Counts so many requests at a time. Logs are written when a request ends, so they come in no order.
    pub(crate) fn count(&mut self, (clock, Instant(micros)): (Clock, Instant), milli: u64) {
        self.clock.get_or_insert(clock);
        let count = self.seconds.entry(micros.div_euclid(SECOND)).or_default();
        *count = count.saturating_add(milli);
    }

    /// How many requests were counted.
    pub(crate) fn len(&self) -> u64 {
        self.seconds.values().sum::<u64>() / 1_000
    }

    /// The requests by second, minute or hour, whichever is enough for the length of the log. A step without
    /// any has a row, too: nothing came in.
    pub(crate) fn into_content(self, choices: &Choices) -> Result<Content, TraceError> {
        let mut content = Content::new(choices.limits, choices.bad_rows);
        let (Some((&first, _)), Some((&last, _)), Some(clock)) = (
            self.seconds.first_key_value(),
            self.seconds.last_key_value(),
            self.clock,
        ) else {
            return Ok(content);
        };
        let step = match last - first {
            0..7_200 => 1,
            7_200..1_209_600 => 60,
            _ => 3_600,
        };
        let mut steps = Sums::new();
        for (second, milli) in self.seconds {
            *steps.entry(second.div_euclid(step)).or_default() += milli;
        }
        for at in first.div_euclid(step)..=last.div_euclid(step) {
            if content.is_full() {
                let limit = choices.limits.rows;
                return Err(TraceError::TooManyRows { line: 1, limit });
            }
            let time = Instant(at * step * SECOND);
            let milli = steps.get(&at).copied().unwrap_or(0);
            content
                .push((clock, time), "", milli)
                .expect("steps ascend");
        }
        Ok(content)
    }
}

/// How long a step of a log with this content is; for words only.
pub(crate) fn step(content: &Content) -> Micros {
    content
        .rows
        .get(1)
        .map_or(Micros::from_secs(1), |row| row.offset)
}
