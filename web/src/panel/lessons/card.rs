//! The card of the open lesson: the question, the answers, and the next step or the verdict.

use std::time::Duration;

use leptos::html::H2;
use leptos::prelude::*;
use quorate::Micros;

use super::Completed;
use crate::icon::{Icon, IconName};
use crate::protocol::lessons::{Listing, OpenLesson, Outlook};
use crate::protocol::{Request, RunSource};
use crate::state::LabState;
use crate::tab::Tab;
use crate::url::Entry;

/// The hint appears by itself when the reader has been at one step for this long.
const PATIENCE: Duration = Duration::from_secs(30);

/// Where the reader is in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Guess,
    Act,
    Watch,
    Right,
    Wrong,
    OffCourse,
}

impl Step {
    /// The step at time `now` of a run that lasts until `end`.
    fn of(lesson: &OpenLesson, guess: Option<usize>, now: Micros, end: Micros) -> Self {
        let guess = guess.filter(|guess| *guess < lesson.answers.len());
        match (&lesson.outlook, guess) {
            (Outlook::OffCourse, _) => Self::OffCourse,
            (Outlook::Task { .. }, _) if now >= end => Self::OffCourse,
            (_, None) => Self::Guess,
            (Outlook::Task { .. }, _) => Self::Act,
            (Outlook::KeyMoment(at), _) if now < *at => Self::Watch,
            (_, Some(guess)) if guess == lesson.right => Self::Right,
            _ => Self::Wrong,
        }
    }

    const fn is_verdict(self) -> bool {
        matches!(self, Self::Right | Self::Wrong)
    }

    /// The style, the opening words and the text of the message.
    fn message(self, lesson: &OpenLesson, shows_hint: bool) -> [&'static str; 3] {
        match self {
            Self::Right => ["callout info", "Right. ", lesson.reason],
            Self::Wrong => ["callout warn", "Not quite. ", lesson.reason],
            Self::OffCourse => [
                "callout warn",
                "Off course. ",
                "The run has changed, so it no longer answers the question. Undo your change, or start over.",
            ],
            _ if shows_hint => ["callout accent", "Hint: ", lesson.hint],
            Self::Guess => ["callout", "", "Choose an answer first."],
            Self::Act | Self::Watch => ["callout", "", lesson.watch],
        }
    }
}

/// A lesson that is open, and the reader's progress in it.
#[derive(Clone, Copy)]
struct Reading {
    state: LabState,
    lesson: Memo<OpenLesson>,
    listing: Listing,
    previous: Option<Listing>,
    next: Option<Listing>,
    step: Memo<Step>,
    shows_hint: RwSignal<bool>,
}

impl Reading {
    fn open(self, listing: Listing) {
        self.state.open(RunSource::Lesson(listing.slug.into()));
    }

    /// The text of the main button.
    fn label(self) -> String {
        let label = match (self.step.get(), self.lesson.get().outlook) {
            (Step::OffCourse, _) => "Start over",
            (Step::Right | Step::Wrong, _) if self.next.is_some() => "Next lesson",
            (Step::Right | Step::Wrong, _) => "All lessons",
            (_, Outlook::Task { label, .. }) => return label,
            _ if self.state.running.get() => "Running…",
            _ => "Run and see",
        };
        label.into()
    }

    /// Whether the main button has nothing to do now.
    fn is_waiting(self) -> bool {
        let step = self.step.get();
        let is_running = step == Step::Watch && self.state.running.get();
        step == Step::Guess || is_running || self.state.seeking.get().is_some()
    }

    fn press(self) {
        let state = self.state;
        match (self.step.get(), self.next) {
            _ if self.is_waiting() => {}
            (Step::OffCourse, _) => self.open(self.listing),
            (Step::Right | Step::Wrong, Some(next)) => self.open(next),
            (Step::Right | Step::Wrong, None) => state.choose_tab(Tab::Lessons),
            _ => {
                state.show_tab(self.listing.chapter.tab());
                if let Outlook::Task { action, .. } = self.lesson.get().outlook {
                    state.act(action);
                }
                state.ask(&Request::Run);
            }
        }
    }

    /// Records a verdict, and offers the hint to a reader who stays at one step.
    fn follow(self) {
        let completed = expect_context::<Completed>();
        Effect::new(move |_| {
            self.shows_hint.set(false);
            if self.step.get().is_verdict() {
                completed.insert(self.listing.slug);
            }
            let offer = move || _ = self.shows_hint.try_set(true);
            if let Ok(timer) = set_timeout_with_handle(offer, PATIENCE) {
                on_cleanup(move || timer.clear());
            }
        });
    }
}

/// The card. It is built again for each run, so a restart resets the hint and moves the focus.
#[component]
pub(super) fn Card() -> impl IntoView {
    let state = expect_context::<LabState>();
    move || {
        state.run_epoch.track();
        untrack(|| {
            let course = state.run.read().course.clone();
            Some(card(state, course.open?, &course.catalogue))
        })
    }
}

fn card(state: LabState, opened: OpenLesson, catalogue: &[Listing]) -> AnyView {
    let (number, listing) = (opened.number, catalogue[opened.number]);
    let in_chapter = |all: &[Listing]| {
        all.iter()
            .filter(|it| it.chapter == listing.chapter)
            .count()
    };
    let (place, places) = (in_chapter(&catalogue[..=number]), in_chapter(catalogue));
    let lesson = state.of_run(move |run| run.course.open.as_ref().unwrap_or(&opened).clone());
    let step = Memo::new(move |_| {
        let (now, end) = (state.reading.read().now, state.run.read().end);
        Step::of(&lesson.read(), state.guess.get(), now, end)
    });
    let reading = Reading {
        state,
        lesson,
        listing,
        previous: catalogue[..number].last().copied(),
        next: catalogue.get(number + 1).copied(),
        step,
        shows_hint: RwSignal::new(false),
    };
    reading.follow();
    // The button that opened the lesson is gone, and on a narrow page the stage may be out of view.
    let heading = NodeRef::<H2>::new();
    heading.on_load(|heading| {
        let _ = heading.focus();
        // On a phone, the headline must scroll away so that the whole stage fits above the card.
        if let Ok(Some(stage)) = document().query_selector(".stage") {
            stage.scroll_into_view();
        }
    });
    view! {
        <header>
            <h2 tabindex="-1" node_ref=heading>{listing.title}</h2>
            <span class="sub">{format!("{}, {place} of {places}", listing.chapter.title())}</span>
            {tools(reading)}
        </header>
        {question(reading)}
        {next_step(reading)}
    }
    .into_any()
}

fn tools(reading: Reading) -> AnyView {
    let Reading {
        step, shows_hint, ..
    } = reading;
    let previous = reading.previous.map(|listing| {
        view! {
            <button
                class="btn ghost icon small"
                type="button"
                aria-label="Previous lesson"
                title="Previous lesson"
                on:click=move |_| reading.open(listing)
            >
                <Icon name=IconName::Prev />
            </button>
        }
    });
    view! {
        {previous}
        <button
            class="btn ghost small"
            type="button"
            hidden=move || step.get().is_verdict() || step.get() == Step::OffCourse
            aria-pressed=move || shows_hint.get().to_string()
            on:click=move |_| shows_hint.set(!shows_hint.get())
        >
            "Hint"
        </button>
        <button
            class="btn ghost small"
            type="button"
            hidden=move || step.get() == Step::OffCourse
            on:click=move |_| reading.open(reading.listing)
        >
            "Start over"
        </button>
        <button
            class="btn ghost icon small"
            type="button"
            aria-label="Leave the lesson"
            on:click=move |_| reading.state.open(RunSource::Default)
        >
            <Icon name=IconName::Cross />
        </button>
    }
    .into_any()
}

fn question(reading: Reading) -> AnyView {
    let Reading { state, step, .. } = reading;
    let lesson = reading.lesson.get();
    let answer = move |(place, text): (usize, &'static str)| {
        let choose = move |_| {
            state.guess.set(Some(place));
            state.write_url(Entry::Same);
        };
        let is_revealed = move || place == lesson.right && step.get().is_verdict();
        view! {
            <label class:right=is_revealed>
                <input
                    type="radio"
                    name="guess"
                    prop:checked=move || state.guess.get() == Some(place)
                    on:change=choose
                />
                {text}
                {move || is_revealed().then(|| view! { <b>"(correct)"</b> })}
            </label>
        }
    };
    view! {
        <fieldset disabled=move || step.get().is_verdict()>
            <legend>{lesson.question}</legend>
            {lesson.answers.into_iter().enumerate().map(answer).collect_view()}
        </fieldset>
    }
    .into_any()
}

/// The message and the main button. The button is never `disabled`, so that it keeps the focus from step to step.
fn next_step(reading: Reading) -> AnyView {
    let message = Memo::new(move |_| {
        let step = reading.step.get();
        step.message(&reading.lesson.read(), reading.shows_hint.get())
    });
    view! {
        <div class=move || message.get()[0]>
            <p role="status">
                <b>{move || message.get()[1]}</b>
                {move || message.get()[2]}
            </p>
            <button
                class="btn primary"
                type="button"
                aria-disabled=move || reading.is_waiting().to_string()
                on:click=move |_| reading.press()
            >
                {move || reading.label()}
            </button>
        </div>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use quorate_sim::Action;

    use super::*;

    fn step(outlook: Outlook, guess: Option<usize>, now: u64) -> Step {
        let lesson = OpenLesson {
            number: 0,
            question: "",
            answers: vec!["no", "yes"],
            right: 1,
            watch: "",
            hint: "",
            reason: "",
            outlook,
        };
        Step::of(&lesson, guess, Micros(now), Micros(100))
    }

    #[test]
    fn a_lesson_gives_its_verdict_only_after_a_guess_and_the_key_moment() {
        let at = |guess, now| step(Outlook::KeyMoment(Micros(50)), guess, now);
        assert_eq!(at(None, 50), Step::Guess);
        assert_eq!(at(Some(9), 50), Step::Guess, "a guess from a damaged link");
        assert_eq!(at(Some(1), 49), Step::Watch);
        assert_eq!(at(Some(1), 50), Step::Right);
        assert_eq!(at(Some(0), 100), Step::Wrong);
    }

    #[test]
    fn a_lesson_is_off_course_when_its_run_ends_before_the_task() {
        let task = || Outlook::Task {
            label: String::new(),
            action: Action::Heal,
        };
        assert_eq!(step(task(), Some(0), 99), Step::Act);
        assert_eq!(step(task(), Some(0), 100), Step::OffCourse);
    }
}
