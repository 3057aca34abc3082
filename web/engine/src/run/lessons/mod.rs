//! The lessons: four chapters of questions, each answered by a real run.
//!
//! The engine keeps no lesson state. A run belongs to the lesson whose scenario it plays, and the reader's progress
//! follows from its actions and its clock. So a lesson is still correct after a rewind, an undo or a reload.

mod elections;
mod lesson;
mod merges;
mod scaling;
mod script;
#[cfg(test)]
mod tests;
mod tombstones;

use quorate_sim::{Mutant, Scenario};

use super::Engine;
use super::first_look::Opening;
use crate::protocol::lessons::{Course, Listing, OpenLesson, Outlook};
use crate::subject::Subject;

use lesson::Lesson;

const fn chapter(subject: Subject) -> &'static [Lesson; 3] {
    match subject {
        Subject::Merges => &merges::LESSONS,
        Subject::Tombstones => &tombstones::LESSONS,
        Subject::Elections => &elections::LESSONS,
        Subject::Scaling => &scaling::LESSONS,
    }
}

/// Every lesson with its chapter, in order.
fn all() -> impl Iterator<Item = (Subject, &'static Lesson)> {
    let lessons = |subject| chapter(subject).iter().map(move |it| (subject, it));
    Subject::ALL.into_iter().flat_map(lessons)
}

/// The scenario of a lesson, and where it opens.
pub(super) fn find(slug: &str) -> Option<(Scenario, Opening)> {
    let (subject, lesson) = all().find(|(_, lesson)| lesson.slug == slug)?;
    let opening = Opening {
        speed: lesson.speed(),
        tab: subject.tab(),
        at: lesson.opens,
    };
    Some((lesson.scenario(), opening))
}

/// Describes the lessons to the page. If the run is a lesson, sets a breakpoint at its key moment.
pub(super) fn follow(engine: &mut Engine) -> Course {
    let scenario = engine.driver.lab().scenario();
    let mut lessons = all().map(|(_, lesson)| lesson).enumerate();
    let found = lessons.find(|(_, lesson)| lesson.is_played_by(scenario));
    let open = found.map(|(number, lesson)| OpenLesson {
        number,
        question: lesson.question,
        answers: lesson.answers.to_vec(),
        right: lesson.right,
        watch: lesson.watch,
        hint: lesson.hint,
        reason: lesson.reason,
        outlook: if engine.mutant == Mutant::NONE {
            lesson.outlook(scenario)
        } else {
            Outlook::OffCourse
        },
    });
    if let Some(lesson) = &open {
        engine.driver.breakpoints.time = match lesson.outlook {
            Outlook::KeyMoment(at) => Some(at),
            Outlook::Task { .. } | Outlook::OffCourse => None,
        };
    }
    let catalogue = all().map(|(chapter, lesson)| Listing {
        slug: lesson.slug,
        title: lesson.title,
        chapter,
    });
    Course {
        catalogue: catalogue.collect(),
        open,
    }
}
