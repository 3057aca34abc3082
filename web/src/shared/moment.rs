//! Parses and writes the part of a link that describes a moment of a run: the time, speed, panel, selection and
//! caption.
//!
//! A link is `#`, the encoded scenario, and then the moment's parameters: `#v1.…&t=12.384&panel=raft&say=Look%20here`.
//! Without a time, the run starts from its beginning. The name of a subject alone, as in `#merges`, is also a valid
//! link.

use std::fmt::Write as _;

use quorate_base::{Micros, NodeId};

use crate::protocol::link::{self, Bookmark, View};
use crate::protocol::{Link, RunSource};
use crate::shared::preferences;
use crate::shared::selection::Selection;
use crate::speed::Speed;
use crate::subject::Subject;
use crate::tab::Tab;

/// The maximum length of a caption, in characters.
pub const LONGEST_CAPTION: usize = 140;

/// The parameters of a link, apart from the scenario.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Moment {
    /// The simulated time.
    pub at: Option<Micros>,
    /// The playback speed.
    pub speed: Option<Speed>,
    /// The open panel.
    pub tab: Option<Tab>,
    /// The subject. A link leaves it out if the panel implies it.
    pub subject: Option<Subject>,
    /// What is selected.
    pub selection: Selection,
    /// The caption that the link's author wrote.
    pub caption: String,
    /// The reader's answer, if the run is a story.
    pub guess: Option<usize>,
    /// The time of the scaling decision that is shown, unless that is the latest.
    pub decision: Option<Micros>,
    /// The injected bug, as the name of the rule that the nodes break.
    pub rule: Option<String>,
    /// The encoded rows of the run's recorded load.
    pub load: Option<String>,
    /// Whether Scaling shows all four policies.
    pub shows_race: bool,
    /// Whether the stage is shown as tables.
    pub shows_table: bool,
    /// The visitor's choices that the engine keeps.
    pub view: View,
}

/// Returns the run and the moment that a URL fragment names.
pub fn destination(fragment: &str) -> (RunSource, Moment) {
    let (link, mut moment) = parse(fragment);
    // Unlike `#merges`, this does not resume the last run. Earlier releases listed the chapters at `#lessons`.
    if matches!(fragment, "course" | "lessons") {
        return (RunSource::Chapter(("merges", 0)), moment);
    }
    if fragment == Tab::Bugs.slug() {
        moment.tab = Some(Tab::Bugs);
        return (RunSource::Subject(Subject::Merges), moment);
    }
    match Subject::named(&link.scenario) {
        Some(subject) => (RunSource::Subject(subject), moment),
        None => (RunSource::Link(link), moment),
    }
}

/// Like [`destination`], but the name of a subject resumes the visitor's last run of that subject, if there is one.
pub fn resumed(fragment: &str) -> (RunSource, Moment) {
    let (source, requested) = destination(fragment);
    let RunSource::Subject(subject) = source else {
        return (source, requested);
    };
    let Some((link, mut moment)) = preferences::last_run(subject).as_deref().map(parse) else {
        return (source, requested);
    };
    moment.subject = Some(subject);
    moment.tab = requested.tab.or(moment.tab);
    (RunSource::Resume((subject, link)), moment)
}

/// Splits a URL fragment into the run's link and the moment. Ignores unknown and invalid parameters.
pub fn parse(fragment: &str) -> (Link, Moment) {
    let link = Link::parse(fragment);
    let Bookmark { at, decision, view } = link.bookmark.clone();
    let mut moment = Moment {
        at,
        decision,
        view,
        speed: link.speed,
        rule: link.bug.clone(),
        load: link.load.clone(),
        ..Moment::default()
    };
    for (name, value) in link::parameters(fragment) {
        match name {
            // In links of earlier releases, this panel is all that names the subject.
            "panel" if value == "sets" => moment.subject = Some(Subject::Merges),
            "panel" => moment.tab = Tab::ALL.into_iter().find(|tab| tab.slug() == value),
            "subject" => moment.subject = Subject::named(value),
            "race" => moment.shows_race = value == "1",
            "table" => moment.shows_table = value == "1",
            "guess" => moment.guess = value.parse().ok(),
            "select" => moment.selection = parse_selection(value),
            "say" => {
                let text = js_sys::decode_uri_component(value).map_or_default(String::from);
                moment.caption = text.chars().take(LONGEST_CAPTION).collect();
            }
            _ => {}
        }
    }
    (link, moment)
}

impl Moment {
    /// Returns the parameters to append to the encoded scenario. Each starts with `&`.
    pub fn write(&self) -> String {
        let mut text = String::new();
        let mut add = |name, value: &dyn std::fmt::Display| {
            // Writing to a string cannot fail.
            let _ = write!(text, "&{name}={value}");
        };
        if let Some(at) = self.at {
            add("t", &link::seconds(at));
        }
        if let Some(speed) = self.speed {
            add("speed", &speed.stop());
        }
        if let Some(tab) = self.tab {
            add("panel", &tab.slug());
        }
        if let (Some(subject), None) = (self.subject, self.tab.and_then(Subject::of)) {
            add("subject", &subject.slug());
        }
        if let Some(rule) = &self.rule {
            add("rule", rule);
        }
        if let Some(guess) = self.guess {
            add("guess", &guess);
        }
        if let Some(Micros(at)) = self.decision {
            add("decision", &at);
        }
        for (name, is_on) in [("race", self.shows_race), ("table", self.shows_table)] {
            if is_on {
                add(name, &1);
            }
        }
        match self.selection {
            Selection::None => {}
            Selection::Node(node) => add("select", &node),
            Selection::Link(a, b) => add("select", &format_args!("{a}-{b}")),
            Selection::Entry(index) => add("select", &format_args!("entry-{index}")),
            Selection::Event(event) => add("select", &format_args!("event-{event}")),
        }
        if !self.caption.is_empty() {
            add(
                "say",
                &String::from(js_sys::encode_uri_component(&self.caption)),
            );
        }
        // The view and the load can be long, so they come last: a truncated link still has all other parameters.
        let load = self.load.as_ref().map(|load| format!("&load={load}"));
        format!("{text}{}{}", self.view, load.unwrap_or_default())
    }
}

/// Parses `n3`, `n1-n4`, `entry-17` or `event-90210`. Anything else selects nothing.
fn parse_selection(text: &str) -> Selection {
    let node = |text: &str| text.strip_prefix('n')?.parse().ok().map(NodeId);
    let number = |text: &str| text.parse().ok();
    let found = match text.split_once('-') {
        None => node(text).map(Selection::Node),
        Some(("entry", index)) => number(index).map(Selection::Entry),
        Some(("event", event)) => number(event).map(Selection::Event),
        Some((a, b)) => node(a).zip(node(b)).map(|(a, b)| Selection::Link(a, b)),
    };
    found.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moment_survives_its_link() {
        for selection in [
            Selection::None,
            Selection::Node(NodeId(3)),
            Selection::Link(NodeId(1), NodeId(4)),
            Selection::Entry(17),
            Selection::Event(90_210),
        ] {
            let moment = Moment {
                at: Some(Micros(12_384_050)),
                speed: Some(Speed::REAL_TIME),
                tab: Some(Tab::Events),
                subject: Some(Subject::Tombstones),
                selection,
                caption: String::new(),
                guess: Some(2),
                decision: Some(Micros(45_000_000)),
                rule: Some("vote_is_durable".into()),
                load: Some("eJ-_".into()),
                shows_race: true,
                shows_table: true,
                view: View {
                    ballot: Some(3),
                    ..View::default()
                },
            };
            let (link, read) = parse(&format!("v1.abc&do=9.prune.0{}", moment.write()));
            assert_eq!(link.old_actions.as_deref(), Some("9.prune.0"));
            assert_eq!(read, moment);
            assert_eq!(
                (link.scenario.as_str(), link.bookmark.at),
                ("v1.abc", moment.at)
            );
        }
    }

    #[test]
    fn the_removed_panel_of_sets_still_selects_merges() {
        let (_, moment) = parse("v1.abc&t=12&panel=sets");
        assert_eq!((moment.subject, moment.tab), (Some(Subject::Merges), None));
    }

    #[test]
    fn a_link_of_a_run_alone_starts_it() {
        let (link, moment) = parse("v1.abc");
        assert_eq!((link.bookmark.at, link.speed), (None, None));
        assert_eq!(moment.write(), "");
    }

    #[test]
    fn whole_seconds_are_short_and_nonsense_is_left_out() {
        let moment = Moment {
            at: Some(Micros::from_secs(60)),
            ..Moment::default()
        };
        assert_eq!(moment.write(), "&t=60");
        let (_, moment) = parse("v1.abc&t=soon&panel=kitchen&select=n&speed=-1&colour=red");
        assert_eq!(moment, Moment::default());
    }
}
