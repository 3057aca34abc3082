//! The meters below the log table, which count the copies of a write and the votes of a ballot.
//!
//! All meters share one "Majority" line, because committing and electing need the same majority.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::logs::{Meter, Verdict};

/// A meter, and the `data-part` name by which a story points at it.
#[derive(Clone, Debug, PartialEq)]
struct NamedMeter {
    meter: Meter,
    part: &'static str,
}

/// The meters of the latest writes, followed by that of the selected ballot.
pub(super) fn view(state: LabState) -> AnyView {
    let meters = Memo::new(move |_| {
        let notes = state.notes.read();
        let copies = notes.stage.log.meters.iter().map(|meter| NamedMeter {
            meter: meter.clone(),
            part: "copies",
        });
        // A story hides the ballots that it does not discuss, because they could reveal the answer to its question.
        let shows_votes = !state.is_guided() || state.is_turn() || state.is_about("votes");
        let shown_ballot = if shows_votes {
            notes.ballot.as_ref()
        } else {
            None
        };
        let votes = shown_ballot.map(|ballot| NamedMeter {
            meter: ballot.meter.clone(),
            part: "votes",
        });
        copies.chain(votes).collect::<Vec<_>>()
    });
    let style = move || {
        let voters = meters.read().first()?.meter.voters;
        let majority_percent = (voters / 2 + 1) * 100 / voters.max(1);
        let count = meters.read().len();
        Some(format!("--majority:{majority_percent}%;--meters:{count}"))
    };
    view! {
        <div class="meters" style=style>
            <p class="mark" hidden=move || meters.read().is_empty()><span>"Majority"</span></p>
            {move || meters.get().into_iter().map(meter_view).collect_view()}
        </div>
    }
    .into_any()
}

fn meter_view(NamedMeter { meter, part }: NamedMeter) -> impl IntoView {
    let class = match meter.verdict {
        Verdict::Committed | Verdict::Elected | Verdict::MayCampaign => "meter won",
        Verdict::Lost => "meter lost",
        Verdict::NotCommitted | Verdict::Counting | Verdict::NotElected => "meter",
    };
    view! {
        <p class=class data-part=part>
            <b>{meter.label}</b>
            <i style=format!("--count:{};--voters:{}", meter.count, meter.voters)></i>
            " "<span>{format!("{} of {}", meter.count, meter.voters)}</span>
            " "<b>{meter.verdict.label()}</b>
        </p>
    }
}
