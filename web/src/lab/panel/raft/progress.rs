//! The table of the leader's replication progress with each peer.

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_raft::ProgressState;
use quorate_sim::{ProgressView, Snapshot};

use crate::format;
use crate::lab::state::LabState;
use crate::lab::turns;

/// One row per peer of the leader.
#[component]
pub(super) fn ProgressTable() -> impl IntoView {
    let state = expect_context::<LabState>();
    let caption = state.view(caption);
    let is_suspended = Signal::stored(false);
    let rows = turns::view(state, is_suspended, move |snapshot| {
        let patience = state.run.read_untracked().patience;
        let elected_at = state.with_history(|history| {
            let mut terms = history.leaders().iter();
            terms
                .rfind(|term| Some(term.node) == snapshot.leader && term.from <= snapshot.now)
                .map(|term| term.from)
        });
        let tenure = elected_at.map_or(Micros::MAX, |at| snapshot.now.since(at));
        snapshot
            .log
            .progress
            .iter()
            .map(|peer| Row::new(peer, patience, tenure))
            .collect::<Vec<_>>()
    });
    view! {
        <section class="sect">
            <header>
                <h2>"Peers of the leader"</h2>
                <span class="sub">{caption}</span>
            </header>
            <div class="scroll-x" tabindex="0" role="region" aria-label="Replication progress of each peer">
                <table class="table tight">
                    <thead>
                        <tr>
                            <th scope="col">"peer"</th>
                            <th scope="col">"state"</th>
                            <th scope="col" class="r">"match"</th>
                            <th scope="col" class="r">"next"</th>
                            <th scope="col" class="r">"in flight"</th>
                            <th scope="col" class="r">"last heard"</th>
                            <th scope="col" class="r">"lag"</th>
                        </tr>
                    </thead>
                    <tbody>{move || rows.get().into_iter().map(Row::view).collect_view()}</tbody>
                </table>
            </div>
        </section>
    }
}

/// One peer, formatted for display.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Row {
    peer: String,
    state: &'static str,
    match_index: String,
    next_index: String,
    in_flight: String,
    last_heard: String,
    /// Whether the peer has not replied for longer than a follower would wait for its leader.
    is_silent: bool,
    lag: String,
}

impl Row {
    /// A peer counts as silent after `patience` without a reply. `tenure` is the time since the leader was elected.
    fn new(peer: &ProgressView, patience: Micros, tenure: Micros) -> Self {
        let dash_if_zero = |number: u64| match number {
            0 => String::from("–"),
            _ => number.to_string(),
        };
        let is_silent = peer.last_heard > patience;
        // The leader can only estimate a silent peer's lag, so the number is shown as a lower bound.
        let at_least = if is_silent { "≥ " } else { "" };
        Self {
            peer: peer.peer.to_string(),
            state: match peer.state {
                ProgressState::Probe => "probe",
                ProgressState::Replicate => "replicate",
                ProgressState::Snapshot => "snapshot",
            },
            match_index: dash_if_zero(peer.match_index),
            next_index: peer.next_index.to_string(),
            in_flight: peer.in_flight.to_string(),
            // For a peer that has never replied, the leader counts from its own election.
            last_heard: if peer.last_heard >= tenure {
                "not in this term".into()
            } else {
                format!("{} ago", format::span(peer.last_heard))
            },
            is_silent,
            lag: format!("{at_least}{}", peer.lag),
        }
    }

    fn view(self) -> impl IntoView {
        view! {
            <tr>
                <th scope="row">{self.peer}</th>
                <td>{self.state}</td>
                <td class="r mono">{self.match_index}</td>
                <td class="r mono">{self.next_index}</td>
                <td class="r mono">{self.in_flight}</td>
                <td class=if self.is_silent { "r u-bad" } else { "r" }>{self.last_heard}</td>
                <td class="r mono">{self.lag}</td>
            </tr>
        }
    }
}

/// Returns a summary such as `leader n4, term 5, 7 voters, 2 learners`.
fn caption(snapshot: &Snapshot) -> String {
    let Some((leader, term)) = snapshot.leader.zip(leader_term(snapshot)) else {
        return String::from("no leader");
    };
    let voters = format::count(snapshot.log.voters.len(), "voter", "voters");
    let learners = match snapshot.log.learners.len() {
        0 => String::new(),
        count => format!(", {}", format::count(count, "learner", "learners")),
    };
    format!("leader {leader}, term {term}, {voters}{learners}")
}

fn leader_term(snapshot: &Snapshot) -> Option<u64> {
    let leader = snapshot.leader?;
    let row = snapshot.log.rows.iter().find(|row| row.node == leader)?;
    Some(row.term)
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::*;

    fn row(last_heard: Micros, match_index: u64) -> Row {
        let peer = ProgressView {
            peer: NodeId(3),
            state: ProgressState::Probe,
            match_index,
            next_index: 46,
            in_flight: 0,
            last_heard,
            lag: 8,
        };
        Row::new(&peer, Micros::from_millis(300), Micros::from_secs(5))
    }

    #[test]
    fn a_silent_peer_is_marked_and_its_lag_is_a_guess() {
        let silent = row(Micros::from_millis(1_200), 0);
        assert_eq!(
            (silent.last_heard.as_str(), silent.lag.as_str()),
            ("1.2 s ago", "≥ 8")
        );
        assert_eq!(silent.match_index, "–");
        assert!(silent.is_silent);
        assert_eq!(row(Micros::from_secs(5), 0).last_heard, "not in this term");
        let heard = row(Micros::from_millis(31), 45);
        assert_eq!(
            (heard.last_heard.as_str(), heard.lag.as_str()),
            ("31 ms ago", "8")
        );
        assert_eq!(heard.match_index, "45");
        assert!(!heard.is_silent);
    }
}
