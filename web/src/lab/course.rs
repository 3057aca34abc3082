//! Navigation through the chapters of the course, for the story's buttons and the arrow keys.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::stories::{Listing, Phase, StoryView};
use crate::protocol::{Direction, Origin, Request, RunSource};
use crate::shared::moment::Moment;
use crate::shared::url;

impl LabState {
    /// Returns the chapter before or after that of `story`. Returns `None` in an embedded page, which shows only one
    /// chapter.
    pub fn adjacent_chapter(self, story: &StoryView, direction: Direction) -> Option<Listing> {
        let chapters = &self.run.read().chapters;
        let index = chapters
            .iter()
            .position(|chapter| *chapter == story.listing)?;
        let beside = match direction {
            Direction::Back => index.checked_sub(1)?,
            Direction::Forward => index + 1,
        };
        chapters
            .get(beside)
            .copied()
            .filter(|_| !url::is_embedded())
    }

    /// Opens a chapter at the pause after `done` of its steps.
    pub fn open_chapter(self, chapter: Listing, done: usize) {
        self.open(RunSource::Chapter((chapter.slug, done)));
    }

    /// Whether another run would discard actions or settings that the visitor chose. Those of a story's steps do not
    /// count.
    pub fn has_own_edits(self) -> bool {
        let run = self.run.read_untracked();
        untrack(|| !self.is_guided() || self.is_turn())
            && (run.is_edited || run.origin == Origin::Own)
    }

    /// Whether [`Self::start_over`] would discard anything that the visitor chose.
    pub fn loses_by_starting_over(self) -> bool {
        if self.has_own_start() {
            return self.run.read_untracked().is_edited;
        }
        self.has_own_edits()
    }

    /// Whether the run is an exercise, a cluster with settings of its own, or a moment that somebody has shared.
    fn has_own_start(self) -> bool {
        let is_own = self.run.read_untracked().origin == Origin::Own;
        let has_caption = !self.caption.read_untracked().is_empty();
        self.story.read_untracked().is_none() && (is_own || has_caption)
    }

    /// Returns to the run's own start if it has one, and otherwise to its story.
    pub fn start_over(self) {
        if !self.has_own_start() {
            return self.start_story();
        }
        self.open(RunSource::Start);
        self.set_pending_moment(Moment {
            caption: self.caption.get_untracked(),
            ..Moment::default()
        });
    }

    /// Restarts the visitor's turn or the open chapter. If no chapter is open, starts the subject's first chapter.
    pub fn start_story(self) {
        let story = self.story.get_untracked();
        if let Some(story) = story.as_ref().filter(|story| story.phase == Phase::Turn) {
            return self.open_chapter(story.listing, story.done);
        }
        let open = story.map(|story| story.listing);
        let mut chapters = self.run.get_untracked().chapters.into_iter();
        let first_of_subject =
            || chapters.find(|chapter| chapter.subject == self.subject.get_untracked());
        if let Some(chapter) = open.or_else(first_of_subject) {
            self.open_chapter(chapter, 0);
        }
    }

    /// Goes to the previous pause or plays the next step, also across chapters. A step that is playing is skipped.
    pub fn turn_page(self, direction: Direction) {
        let Some(story) = self.story.get_untracked() else {
            return;
        };
        let (chapter, done) = (story.listing, story.done);
        match (direction, story.phase) {
            (_, Phase::Aside) => {}
            (Direction::Forward, Phase::Playing) if self.running.get_untracked() => {
                self.open_chapter(chapter, done + 1);
            }
            (Direction::Forward, Phase::Waiting | Phase::Playing) => self.ask(&Request::Continue),
            (Direction::Forward, Phase::Ended) if story.has_turn && !url::is_embedded() => {
                self.open_chapter(chapter, done + 1);
            }
            (Direction::Back, Phase::Playing) => self.open_chapter(chapter, done),
            (Direction::Back, _) if done > 0 => self.open_chapter(chapter, done - 1),
            _ => {
                if let Some(beside) = untrack(|| self.adjacent_chapter(&story, direction)) {
                    // The previous chapter opens at its end, and the next one at its start.
                    let done = match direction {
                        Direction::Back => usize::MAX,
                        Direction::Forward => 0,
                    };
                    self.open_chapter(beside, done);
                }
            }
        }
    }
}
