//! The lessons, as the engine describes them to the page.

use quorate::Micros;
use quorate_sim::{Action, wire_enum, wire_struct};

use crate::subject::Subject;

/// The catalogue, and the lesson that the current run belongs to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Course {
    /// All lessons, in order.
    pub catalogue: Vec<Listing>,
    /// The open lesson.
    pub open: Option<OpenLesson>,
}

/// A lesson's entry in the catalogue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Listing {
    /// The name that opens it.
    pub slug: &'static str,
    /// Its title.
    pub title: &'static str,
    /// Its chapter.
    pub chapter: Subject,
}

/// The text of a lesson, and where its run is heading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OpenLesson {
    /// Its position in the catalogue.
    pub number: usize,
    /// The situation, and what the reader should predict.
    pub question: &'static str,
    /// The answers to choose from.
    pub answers: Vec<&'static str>,
    /// The position of the right answer.
    pub right: usize,
    /// Where to look while the run moves.
    pub watch: &'static str,
    /// A help that does not give the answer away.
    pub hint: &'static str,
    /// Why the right answer is right.
    pub reason: &'static str,
    /// Where the run is heading.
    pub outlook: Outlook,
}

/// Where a lesson's run is heading, given the reader's actions so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outlook {
    /// The reader has yet to act.
    Task {
        /// The text of the button.
        label: String,
        /// What the button does.
        action: Action,
    },
    /// The run shows the answer at this time, and pauses there.
    KeyMoment(Micros),
    /// The reader has changed the run, and it no longer shows the answer.
    OffCourse,
}

wire_struct!(Course { catalogue, open });
wire_struct!(Listing {
    slug,
    title,
    chapter
});
wire_struct!(OpenLesson {
    number,
    question,
    answers,
    right,
    watch,
    hint,
    reason,
    outlook,
});
wire_enum!(Outlook {
    0 Task { label, action },
    1 KeyMoment(at),
    2 OffCourse,
});
