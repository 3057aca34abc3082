//! The encoding of the messages of [`protocol`](crate::protocol).

use quorate_sim::wire::{DecodeError, Reader, Wire};
use quorate_sim::{wire_enum, wire_struct};

use crate::intake::Dropped;
use crate::protocol::{
    Advice, Chart, Column, Doubt, Explanation, Export, Fact, Failure, Field, Format, Frontier, Job,
    Line, Metric, Moment, Offer, OfferRow, Opening, Overview, Point, Problem, Range, Reading,
    Reply, Request, Scored, Scores, Sizes, Spot, Suggestion, Tuned, Warning,
};
use crate::settings::{Entry, Settings};
use crate::source::{FileId, Source};

/// Carries a value as the text that links and reports have for it. The advisor's types cannot implement [`Wire`],
/// because the advisor does not depend on the simulator.
mod json {
    use quorate_sim::wire::{DecodeError, Reader, Wire};
    use serde::Serialize;
    use serde::de::DeserializeOwned;

    pub fn write(value: &impl Serialize, bytes: &mut Vec<u8>) {
        let text = serde_json::to_string(value).expect("a message is plain data");
        text.write(bytes);
    }

    pub fn read<T: DeserializeOwned>(reader: &mut Reader<'_>) -> Result<T, DecodeError> {
        let offset = reader.offset();
        serde_json::from_str(&String::read(reader)?).map_err(|_| Reader::bad_value(offset, "JSON"))
    }
}

macro_rules! as_in_links {
    ($($type:ty),+) => {
        $(impl Wire for $type {
            fn write(&self, bytes: &mut Vec<u8>) {
                json::write(self, bytes);
            }

            fn read(reader: &mut Reader<'_>) -> Result<Self, DecodeError> {
                json::read(reader)
            }
        })+
    };
}

as_in_links!(Settings, Entry, Source, FileId);

wire_enum! { Request {
    0 OpenSampleManifest,
    1 SaveRecording,
    2 Compare(value),
    3 Tune(value),
    4 StopTuning,
    5 Chart { range, time_marks, drawn },
    6 Explain { tick, policy },
    7 NextOverload { after, policy },
    8 Sweep { id, policy, paths },
    9 StopSweep,
    10 Export(policy, format, is_advised),
    11 Report { headline, price },
} }
wire_enum! { Reply {
    0 Progress(activity, share),
    1 Dropped(value),
    2 SampleManifest(value),
    3 Opened(id, opening),
    4 Problem(value),
    5 Compared(id, result),
    6 Tuning(id, share),
    7 Tuned(id, tuned),
    8 Chart(value),
    9 Overview(value),
    10 Moment(value),
    11 Overload(value),
    12 Swept { id, total, point },
    13 Export(value),
    14 Save(name, text),
} }
wire_struct! { Job { id, recording, inputs via json, policies, first_version } }
wire_enum! { Opening { 0 Pending, 1 LacksFiles(value), 2 Asks(value), 3 Read(value) } }
wire_struct! { Failure { sentences, field } }
wire_enum! { Field { 0 Details, 1 Anywhere, 2 Policy(value) } }
wire_struct! { Reading { name, is_generated, unit, is_cpu, rows, step, duration, columns, facts, notes, offers } }
wire_struct! { OfferRow { caption, offers } }
wire_struct! { Offer { label, source } }
wire_struct! { Problem { title, detail, is_error, offers } }
wire_struct! { Scores {
    policies, unscored, oracle via json, sizes, capacity, cpu_limit, fit, request_duration, metrics, interval,
    warnings, command, exported,
} }
wire_struct! { Sizes {
    rate_milli, request_millis, cpu_request_milli, cpu_limit_milli, start_up_seconds, overload_percent,
    peak_nodes, min_nodes, max_nodes,
} }
wire_struct! { Fact { basis via json, text } }
wire_struct! { Metric { name, source via json } }
wire_struct! { Warning { text, remedy via json } }
wire_struct! { Tuned { headline, asks_for_load_test, verdict, warnings, advice, budget, frontiers } }
wire_struct! { Advice { method, caveats, period, today via json, suggestions } }
wire_struct! { Suggestion { kind, entry, outcome via json, doubt, diff, file } }
wire_struct! { Frontier { name, points, matched } }
wire_struct! { Scored { name, score via json, max_nodes } }
wire_struct! { Range { from, length } }
wire_struct! { Chart {
    range, caption, time_marks, node_marks, rate_per_node, demand, recorded, proposed, difference, lines, columns,
} }
wire_struct! { Overview { chart, spots, doubt, laboratory } }
wire_enum! { Doubt { 0 Untested, 1 UnknownDemand } }
wire_struct! { Line { name, fleet, band, overload, overloaded } }
wire_struct! { Column { left, tick, time, rate, needed, ready } }
wire_struct! { Moment { at, time, rate, needed, decisions, laboratory } }
wire_struct! { Explanation { name, ready, reason, would_change } }
wire_struct! { Point { entry, spot } }
wire_struct! { Spot { hours, minutes, flips } }
wire_enum! { Format { 0 Hpa, 1 Ec2, 2 Azure, 3 Json } }
wire_struct! { Export { file, text, notes } }
wire_struct! { Dropped { recordings, has_refused_recording, autoscalers, completed, workloads, awaited, refusals } }
