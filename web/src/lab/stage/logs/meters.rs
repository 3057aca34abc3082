//! The meters below the logs. Copies and votes share one mark, because both rules use the same majority.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::logs::{Meter, Verdict};

pub(super) fn view(state: LabState) -> AnyView {
    let all = Memo::new(move |_| {
        let notes = state.notes.read();
        let copies = notes
            .stage
            .log
            .meters
            .iter()
            .map(|it| (it.clone(), "copies"));
        // A story leaves out the ballots that it does not talk about. They could give its answer away.
        let is_shown = !state.is_guided() || state.is_turn() || state.is_about("votes");
        let ballot = notes.ballot.iter().filter(|_| is_shown);
        let votes = ballot.map(|it| (it.meter.clone(), "votes"));
        copies.chain(votes).collect::<Vec<_>>()
    });
    let mark = move || {
        let voters = all.read().first()?.0.voters;
        let percent = (voters / 2 + 1) * 100 / voters.max(1);
        Some(format!(
            "--majority:{percent}%;--meters:{}",
            all.read().len()
        ))
    };
    view! {
        <div class="meters" style=mark>
            <p class="mark" hidden=move || all.read().is_empty()><span>"Majority"</span></p>
            {move || all.get().into_iter().map(meter).collect_view()}
        </div>
    }
    .into_any()
}

fn meter((meter, part): (Meter, &'static str)) -> impl IntoView {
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
