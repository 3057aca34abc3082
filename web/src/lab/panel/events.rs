//! The Events panel: a filterable table of the run's events, newest first.
//!
//! A run produces thousands of events a second, so the history keeps only the newest. The filter searches those, and
//! also all elections, decisions, faults and violations of the run. The table shows one page at a time.

use std::borrow::Cow;
use std::collections::BTreeSet;

use leptos::prelude::*;
use quorate_base::Micros;
use quorate_sim::{EventRow, History, Mark, MarkKind};
use wasm_bindgen::JsCast;
use web_sys::Element;

use crate::format;
use crate::lab::paged::Paged;
use crate::lab::state::{LabState, Selection};
use crate::lab::turns;
use crate::shared::icon::{Icon, IconName};

/// The table of events and its filter.
#[component]
pub(super) fn EventsPanel() -> impl IntoView {
    let state = expect_context::<LabState>();
    let filter = RwSignal::new(Filter::default());
    let paged = Paged::new();
    let page = turns::view(state, false.into(), move |_| {
        let (filter, max_rows) = (filter.read(), paged.most());
        // The history matches `state.frame`, which may be newer than `state.reading`.
        let (now, end) = (state.frame.read_untracked().now, state.run.read().end);
        state.with_history(|history| Page::new(known_events(history), &filter, max_rows, now, end))
    });
    let caption = move || {
        let page = page.read();
        let prefix = if page.has_more { "the newest " } else { "" };
        format!(
            "{prefix}{}",
            format::count(page.rows.len(), "event", "events")
        )
    };
    let selected = Memo::new(move |_| match state.selection.get() {
        Selection::Event(event) => Some(event),
        _ => None,
    });
    // One click handler on the table serves all rows.
    let go_to_event = move |event: web_sys::MouseEvent| {
        let target = event
            .target()
            .and_then(|target| target.dyn_into::<Element>().ok());
        let row = target.and_then(|target| target.closest("[data-event]").ok().flatten());
        let number = row.and_then(|row| row.get_attribute("data-event")?.parse::<u64>().ok());
        let found = number.and_then(|number| page.read_untracked().find(number));
        if let Some((number, at)) = found {
            state.selection.set(Selection::Event(number));
            state.visit(at);
        }
    };
    // The list is not keyed, so each row keeps its DOM elements and only its text changes.
    let rows = move || {
        let (rows, selected) = (page.read().rows.clone(), selected.get());
        rows.into_iter()
            .map(|row| row.view(selected))
            .collect_view()
    };
    view! {
        <section class="sect events">
            <header>
                <h2>"Events"</h2>
                <span class="sub">{caption}</span>
                <Filters filter page />
            </header>
            <div class="scroll-x" tabindex="0" role="region" aria-label="Events, newest first">
                <table class="table tight" on:click=go_to_event>
                    <thead>
                        <tr>
                            <th scope="col">"time"</th>
                            <th scope="col">"node"</th>
                            <th scope="col">"kind"</th>
                            <th scope="col">"description"</th>
                        </tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
            </div>
            {paged.button("Older events", Signal::derive(move || page.read().has_more))}
        </section>
    }
}

#[component]
fn Filters(filter: RwSignal<Filter>, page: Memo<Page>) -> impl IntoView {
    let kinds = Memo::new(move |_| page.read().kinds.clone());
    let options = move || {
        let option = |kind: &'static str| view! { <option value=kind>{kind}</option> };
        kinds.get().into_iter().map(option).collect_view()
    };
    view! {
        <span class="end">
            <label class="search">
                <Icon name=IconName::Search />
                <input
                    class="input"
                    type="search"
                    placeholder="filter"
                    aria-label="Filter events by text or node"
                    on:input:target=move |event| {
                        filter.update(|filter| filter.text = event.target().value().to_lowercase());
                    }
                />
            </label>
            <select
                class="select small"
                aria-label="Kind of event"
                on:change:target=move |event| {
                    filter.update(|filter| filter.kind = event.target().value());
                }
            >
                <option value="">"all kinds"</option>
                {options}
            </select>
        </span>
    }
}

/// Returns all known events, newest first: the recent events, and then the older marks except commits and merges.
fn known_events(history: &History) -> impl Iterator<Item = Cow<'_, EventRow>> {
    let oldest = history.events().next().map_or(u64::MAX, |row| row.event);
    let marks = history.marks();
    let older_marks = &marks[..marks.partition_point(|mark| mark.event < oldest)];
    let is_frequent = |mark: &&Mark| matches!(mark.kind, MarkKind::Commit | MarkKind::Merge);
    let rare_marks = older_marks
        .iter()
        .rev()
        .filter(move |mark| !is_frequent(mark));
    let older_rows = rare_marks.map(|mark| {
        Cow::Owned(EventRow {
            at: mark.at,
            event: mark.event,
            kind: mark.kind.name(),
            node: mark.node,
            text: mark.text.clone(),
        })
    });
    history.events().rev().map(Cow::Borrowed).chain(older_rows)
}

/// The criteria that an event must meet to be listed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Filter {
    /// Lower-case text to find in the description or the kind, or a node's exact name. If empty, every event matches.
    text: String,
    /// The kind of event to show. If empty, every kind matches.
    kind: String,
}

impl Filter {
    fn passes(&self, row: &EventRow) -> bool {
        (self.kind.is_empty() || row.kind == self.kind)
            && (self.text.is_empty()
                || row.text.to_lowercase().contains(&self.text)
                || row.kind.contains(&self.text)
                || row.node.is_some_and(|node| node.to_string() == self.text))
    }
}

/// The rows that are shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Page {
    rows: Vec<Row>,
    /// Whether more events match than are shown.
    has_more: bool,
    /// The kinds of all events, including those on later pages and those that the filter rejects.
    kinds: BTreeSet<&'static str>,
}

/// One event, formatted for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Row {
    event: u64,
    at: Micros,
    /// `at`, formatted like the run's clock.
    time: String,
    node: String,
    kind: &'static str,
    text: String,
    /// Whether the event is later than the current time, which happens after a rewind.
    is_in_future: bool,
}

impl Row {
    fn view(self, selected: Option<u64>) -> impl IntoView {
        view! {
            <tr
                class=if self.is_in_future { "ahead" } else { "" }
                aria-selected=(selected == Some(self.event)).to_string()
                data-event=self.event.to_string()
            >
                <th scope="row" class="mono">
                    <button type="button" class="link" title="Go to this event">
                        {self.time}
                    </button>
                </th>
                <td>{self.node}</td>
                <td>{self.kind}</td>
                <td class="wide">{self.text}</td>
            </tr>
        }
    }
}

impl Page {
    fn new<'a>(
        newest_first: impl Iterator<Item = Cow<'a, EventRow>>,
        filter: &Filter,
        max_rows: usize,
        now: Micros,
        end: Micros,
    ) -> Self {
        let mut page = Self::default();
        for row in newest_first {
            page.kinds.insert(row.kind);
            if page.has_more || !filter.passes(&row) {
                continue;
            }
            if page.rows.len() == max_rows {
                page.has_more = true;
                continue;
            }
            page.rows.push(Row {
                event: row.event,
                at: row.at,
                time: format::moment(row.at, end),
                node: row.node.map_or_default(|node| node.to_string()),
                kind: row.kind,
                is_in_future: row.at > now,
                text: row.into_owned().text,
            });
        }
        page
    }

    fn find(&self, event: u64) -> Option<(u64, Micros)> {
        self.rows
            .iter()
            .find(|row| row.event == event)
            .map(|row| (row.event, row.at))
    }
}

#[cfg(test)]
mod tests {
    use quorate_base::NodeId;

    use super::*;

    const MOST_ROWS: usize = 10;

    fn row(event: u64, kind: &'static str, text: &str) -> EventRow {
        EventRow {
            at: Micros(event),
            event,
            kind,
            node: Some(NodeId(event % 3)),
            text: text.into(),
        }
    }

    fn page(rows: &[EventRow], text: &str, kind: &str) -> Page {
        let filter = Filter {
            text: text.into(),
            kind: kind.into(),
        };
        let rows = rows.iter().rev().map(Cow::Borrowed);
        Page::new(rows, &filter, MOST_ROWS, Micros(5), Micros::from_secs(60))
    }

    #[test]
    fn the_filter_looks_at_text_node_and_kind() {
        let rows = [
            row(1, "role", "n1 leads term 1"),
            row(2, "fault", "n2 Crashes"),
            row(6, "role", "n3"),
        ];
        let events = |page: Page| page.rows.iter().map(|row| row.event).collect::<Vec<_>>();
        assert_eq!(events(page(&rows, "", "")), [6, 2, 1]);
        assert_eq!(events(page(&rows, "crashes", "")), [2]);
        assert_eq!(events(page(&rows, "n2", "")), [2]);
        assert_eq!(events(page(&rows, "", "role")), [6, 1]);
        assert_eq!(events(page(&rows, "fau", "")), [2]);
        assert!(page(&rows, "", "").rows[0].is_in_future);
        assert_eq!(page(&rows, "nothing", "").kinds.len(), 2);
    }

    #[test]
    fn the_table_is_bounded_and_says_so() {
        let rows: Vec<_> = (0..=MOST_ROWS as u64)
            .map(|event| row(event, "role", ""))
            .collect();
        let all = page(&rows, "", "");
        assert_eq!((all.rows.len(), all.has_more), (MOST_ROWS, true));
        assert!(!page(&rows[1..], "", "").has_more);
        let with_older = [vec![row(0, "fault", "")], rows].concat();
        assert!(page(&with_older, "", "").kinds.contains("fault"));
    }
}
