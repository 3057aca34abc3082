//! The chapters of the guided course: an introduction for each subject, followed by further chapters.

pub(crate) mod chapter;
mod elections;
mod merges;
mod migrations;
mod scaling;
pub(crate) mod script;
mod tombstones;
pub(crate) mod turns;

use quorate_sim::Scenario;

use crate::lab::protocol::stories::Listing;
use crate::shared::subject::Subject;
use chapter::Chapter;

/// The chapters of a subject, in order.
pub(crate) const fn chapters(subject: Subject) -> &'static [Chapter] {
    match subject {
        Subject::Merges => &merges::CHAPTERS,
        Subject::Tombstones => &tombstones::CHAPTERS,
        Subject::Elections => &elections::CHAPTERS,
        Subject::Scaling => &scaling::CHAPTERS,
    }
}

/// All chapters, in the order of the course.
pub(crate) fn all() -> impl Iterator<Item = (Subject, &'static Chapter)> {
    let introductions = Subject::ALL.map(|subject| (subject, &chapters(subject)[0]));
    let further = |subject| {
        chapters(subject)[1..]
            .iter()
            .map(move |chapter| (subject, chapter))
    };
    introductions
        .into_iter()
        .chain(Subject::ALL.into_iter().flat_map(further))
}

/// The entry of a chapter in the table of contents.
pub(crate) const fn listing((subject, chapter): (Subject, &Chapter)) -> Listing {
    Listing {
        slug: chapter.slug,
        title: chapter.title,
        subject,
    }
}

/// The table of contents.
pub(crate) fn listings() -> Vec<Listing> {
    all().map(listing).collect()
}

/// The chapter that a run began as.
pub(crate) fn chapter_of(scenario: &Scenario) -> Option<&'static Chapter> {
    let slug = migrations::slug(&scenario.name);
    let has_name = |chapter: &&Chapter| {
        chapter.slug == slug || chapter.turn.is_some_and(|turn| turn.name == slug)
    };
    let chapter = all().map(|(_, chapter)| chapter).find(has_name);
    // An exercise that was made from a chapter has a card of its own.
    chapter.filter(|_| scenario.goal.is_none())
}

/// The subject of the chapter that a run began as.
pub(crate) fn subject_of(scenario: &Scenario) -> Option<Subject> {
    let slug = chapter_of(scenario)?.slug;
    all().find_map(|(subject, chapter)| (chapter.slug == slug).then_some(subject))
}
