//! Navigation through the chapters of the course, for the story's buttons and the arrow keys.

use leptos::prelude::*;

use crate::lab::state::LabState;
use crate::protocol::stories::{Listing, Phase, StoryView};
use crate::protocol::{Direction, Request, RunSource};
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

    /// Whether another run would discard actions that the visitor chose. Those of a story's steps do not count.
    pub fn has_own_edits(self) -> bool {
        untrack(|| (!self.is_guided() || self.is_turn()) && self.run.read().is_edited)
    }

    /// Restarts the visitor's turn or the open chapter. If no chapter is open, starts the subject's first chapter.
    pub fn start_over(self) {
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
