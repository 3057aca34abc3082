//! The events of one file, or the reason why it has none.

use super::controller::{self, Orders};
use super::event::Event;
use super::json;
use crate::output::count;

#[derive(Debug, Default)]
pub(super) struct Log {
    pub(super) events: Vec<Event>,
    pub(super) orders: Orders,
    lines: u64,
    /// The advice for a file that is not text in UTF-8.
    wrong_format: Option<&'static str>,
    /// The number of lines that look like events in JSON, but are not.
    damaged: u64,
    first_damaged: Option<u64>,
    has_events_as_text: bool,
}

impl Log {
    pub(super) fn add_line(&mut self, bytes: &[u8]) {
        self.lines += 1;
        if self.lines == 1 {
            self.wrong_format = wrong_format(bytes);
        }
        let line = String::from_utf8_lossy(bytes);
        let record = line.contains("event").then(|| json::find(&line)).flatten();
        if let Some(record) = &record {
            if let Some(event) = Event::read(&record.fields) {
                return self.events.push(event);
            }
            if controller::is_event(&record.fields) {
                return self.orders.add(record);
            }
        }
        // The program's own lines may have the key `event` too, so that key alone is no sign of damage.
        let is_cut_off = record.is_none() && !line.trim_end().ends_with('}');
        if line.contains("\"event\":") && (is_cut_off || line.contains("\"at_micros\":")) {
            self.damaged += 1;
            self.first_damaged.get_or_insert(self.lines);
        } else if line.contains("at_micros") && !line.contains("\"at_micros") {
            self.has_events_as_text = true;
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.events.is_empty() && self.orders.is_empty()
    }

    /// Says why the file has no events, or which were lost.
    pub(super) fn problem(&self) -> Option<String> {
        let damage = self.first_damaged.map(|first| {
            let lines = count(self.damaged, "line");
            format!("skipped {lines} with a cut-off or invalid event, starting at line {first}")
        });
        if !self.is_empty() {
            return damage;
        }
        let cause = if self.lines == 0 {
            "it is empty".into()
        } else if let Some(advice) = self.wrong_format {
            advice.into()
        } else if let Some(damage) = damage {
            damage
        } else if self.has_events_as_text {
            "its events are not JSON; log them with `JSON.stringify(event)`, or with the JSON format of \
             `tracing-subscriber`"
                .into()
        } else {
            format!(
                "{} read, but none has an event as JSON; pass `onEvent: (event) => \
                 console.log(JSON.stringify(event))` to the node, or install a `tracing` subscriber that writes JSON",
                count(self.lines, "line")
            )
        };
        Some(format!("no events: {cause}"))
    }
}

fn wrong_format(start: &[u8]) -> Option<&'static str> {
    match start {
        [0x1f, 0x8b, ..] | [0x28, 0xb5, 0x2f, 0xfd, ..] => {
            Some("it is compressed; decompress it into `quorate explain -`")
        }
        [0xff, 0xfe, ..] | [0xfe, 0xff, ..] | [0, b'{', ..] | [b'{', 0, ..] => {
            Some("it is in UTF-16; convert it to UTF-8")
        }
        _ => None,
    }
}
