//! The stories, as the engine describes them to the page.

use quorate_base::Micros;
use quorate_sim::{wire_enum, wire_struct};

use crate::shared::subject::Subject;

/// A chapter's entry in the table of contents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    /// The name that opens it.
    pub slug: &'static str,
    /// Its title.
    pub title: &'static str,
    /// Its subject.
    pub subject: Subject,
}

/// A chapter, and the reader's progress through it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoryView {
    /// The chapter.
    pub listing: Listing,
    /// The label of each step.
    pub steps: Vec<&'static str>,
    /// Whether the last of them is the visitor's turn: an exercise in which they try to meet a goal on their own.
    pub has_turn: bool,
    /// The number of steps that are finished.
    pub done: usize,
    /// When the last step ends.
    pub end: Micros,
    /// What the run is doing.
    pub phase: Phase,
    /// The narration, with a paragraph on each line. `*` surrounds a new term.
    pub text: &'static str,
    /// The parts of the page that the current pause, or else the coming one, talks about. The first is outlined.
    pub focus: &'static str,
    /// The parts that any pause of the chapter talks about.
    pub parts: String,
    /// The number of steps before the prediction.
    pub asked_after: usize,
    /// The number of steps after which the run shows the answer.
    pub answered_after: usize,
    /// What the reader predicts.
    pub question: &'static str,
    /// The answers to choose from.
    pub answers: Vec<&'static str>,
    /// The index of the correct answer.
    pub right: usize,
    /// The state of the chapter's goal, during the visitor's turn.
    pub goal: Option<Goal>,
    /// Whether the run is still seeking to this step, so that the stage shows an earlier moment.
    pub is_seeking: bool,
}

/// How far the visitor has come with the goal of a chapter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Goal {
    /// It can still be met. The text says where the visitor stands.
    Open(String),
    /// It can no longer be met in this run. The text says why.
    Missed(String),
    /// It is met. The text says why that worked.
    Met(String),
}

/// How a run relates to its chapter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Phase {
    /// The next step has not begun.
    Waiting,
    /// A step is in progress.
    Playing,
    /// The last step is finished.
    Ended,
    /// The visitor tries to meet the chapter's goal.
    Turn,
    /// The reader is doing something else, so the narration may not hold.
    #[default]
    Aside,
}

impl StoryView {
    /// Whether the story points at the elements that have this word in their attribute `data-part`.
    pub fn is_about(&self, part: &str) -> bool {
        self.phase != Phase::Aside && self.focus.split(' ').any(|focused| focused == part)
    }

    /// Whether the page must leave out the explanations that would give away the answer.
    pub fn hides_answer(&self) -> bool {
        match self.phase {
            Phase::Waiting => self.done <= self.asked_after,
            Phase::Playing => self.done < self.asked_after,
            Phase::Ended | Phase::Turn | Phase::Aside => false,
        }
    }
}

wire_struct!(Listing {
    slug,
    title,
    subject
});
wire_struct!(StoryView {
    listing,
    steps,
    has_turn,
    done,
    end,
    phase,
    text,
    focus,
    parts,
    asked_after,
    answered_after,
    question,
    answers,
    right,
    goal,
    is_seeking,
});
wire_enum!(Goal {
    0 Open(text),
    1 Missed(text),
    2 Met(text),
});
wire_enum!(Phase {
    0 Waiting,
    1 Playing,
    2 Ended,
    3 Aside,
    4 Turn,
});
