//! A visit to the dashboard, which keeps what the page would show.

use quorate_base::{Micros, NodeId};
use quorate_engine::dashboard::Dashboard;
use quorate_engine::dashboard::protocol::{
    Address, Control, Flight, Node, Progress, Purpose, Request, Sentence, View,
};
use quorate_sim::wire::{from_bytes, to_bytes};

pub(crate) const STEP: Micros = Micros::from_millis(100);

pub(crate) struct Visit {
    dashboard: Dashboard,
    pub(crate) now: Micros,
    pub(crate) view: View,
    pub(crate) flights: Vec<Flight>,
    pub(crate) address: Address,
    /// The last view of each moment so far.
    pub(crate) views: Vec<View>,
}

impl Visit {
    pub(crate) fn open() -> Self {
        Self::of(Dashboard::default())
    }

    pub(crate) fn of(dashboard: Dashboard) -> Self {
        let mut visit = Self {
            dashboard,
            now: Micros::ZERO,
            view: View::default(),
            flights: Vec::new(),
            address: Address::default(),
            views: Vec::new(),
        };
        visit.send(Request::Look);
        visit
    }

    /// A new page that has opened a value.
    pub(crate) fn restored(value: &str) -> Self {
        let mut visit = Self::open();
        visit.restore(value);
        visit
    }

    /// Opens a value, and asks for views until it is restored, as the page does.
    pub(crate) fn restore(&mut self, value: &str) {
        self.send(Request::Open(value.into()));
        while self.view.progress == Progress::Restoring {
            self.send(Request::Look);
        }
    }

    /// The tour at this millisecond.
    pub(crate) fn at(millis: u64) -> Self {
        let mut visit = Self::open();
        visit.send(Request::Advance(
            Micros::from_millis(millis).since(visit.now),
        ));
        visit.send(Request::Look);
        visit
    }

    pub(crate) fn send(&mut self, request: Request) {
        assert_eq!(from_bytes(&to_bytes(&request)).as_ref(), Ok(&request));
        let frame = self.dashboard.answer(request);
        assert_eq!(from_bytes(&to_bytes(&frame)).as_ref(), Ok(&frame));
        (self.now, self.flights) = (frame.now, frame.flights);
        if let Some(address) = frame.address {
            self.address = address;
        }
        if let Some(view) = frame.view {
            self.views.pop_if(|last| last.at == view.at);
            self.views.push(view.clone());
            self.view = view;
        }
    }

    pub(crate) fn wait(&mut self, span: Micros) {
        let end = self.now + span;
        while self.now < end {
            self.send(Request::Advance(STEP.min(end.since(self.now))));
        }
    }

    /// Waits for a view that meets a condition, for at most a simulated minute.
    #[track_caller]
    pub(crate) fn wait_for(&mut self, condition: impl Fn(&View) -> bool) {
        let end = self.now + Micros::from_secs(60);
        while !condition(&self.view) {
            assert!(
                self.now < end,
                "it did not happen:\n{}",
                summary(&self.view)
            );
            self.wait(STEP);
        }
    }

    pub(crate) fn act(&mut self, control: Control) {
        self.send(Request::Act(control));
    }

    #[track_caller]
    pub(crate) fn press(&mut self, label: &str) {
        let button = self.view.buttons.iter().find(|it| it.label == label);
        let control = button.and_then(|it| it.control);
        self.act(control.unwrap_or_else(|| panic!("no “{label}” in {:?}", self.view.buttons)));
    }

    pub(crate) fn control(&self, purpose: Purpose) -> Option<Control> {
        self.view.buttons[purpose as usize].control
    }

    pub(crate) fn node(&self, id: u64) -> &Node {
        let mut nodes = self.view.nodes.iter();
        nodes.find(|it| it.id == NodeId(id)).expect("it is there")
    }

    pub(crate) fn said(&self) -> String {
        both_lines(&self.view.sentence)
    }
}

pub(crate) fn headline(sentence: &Sentence) -> String {
    match &sentence.rest {
        Some((element, end)) => format!("{}{}{end}", sentence.start, element.name()),
        None => sentence.start.clone(),
    }
}

pub(crate) fn both_lines(sentence: &Sentence) -> String {
    format!("{} / {}", headline(sentence), sentence.detail)
}

/// All texts of a view, on one line.
pub(crate) fn summary(view: &View) -> String {
    let texts = [
        &both_lines(&view.sentence),
        &view.merges.text,
        &view.tombstones.text,
        &view.elections.text,
        &view.scaling.text,
        &view.scaling.reason,
    ];
    format!("{}: {}", view.at, texts.map(String::as_str).join(" | "))
}
