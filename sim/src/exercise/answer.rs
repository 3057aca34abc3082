//! Reads what a student hands in: a link from the laboratory, or a scenario file.

use quorate_base::Micros;

use super::Exercise;
use super::links::{self, Found};
use crate::fragment::{FragmentError, parse_seconds};
use crate::scenario::{Opened, Scenario, ScenarioError};

/// A scenario from a link or a file, with the parts of the link that matter to its grade.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    /// The scenario.
    pub scenario: Scenario,
    /// The moment of a link. A file has none, and is judged at the end of its run.
    pub moment: Option<Micros>,
    /// Whether it was read from a link.
    pub is_from_link: bool,
    /// Whether the laboratory runs it with an injected bug.
    pub has_bug: bool,
    /// The exercise from which the laboratory says that it began. Its sender can have changed that.
    pub origin: Option<Scenario>,
}

/// The reason why a text cannot be read as an [`Answer`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AnswerError {
    /// The text is neither JSON nor contains a link.
    #[error("expected a scenario in JSON, or a link from the laboratory")]
    NoLink,
    /// The text contains different links.
    #[error("there are several links; keep only one")]
    SeveralLinks,
    /// The link has a gap, after which it goes on.
    #[error("the link is split by a space or a line break; join its parts")]
    Split,
    /// The link has no moment, although the goal is judged at one.
    #[error("the link has no moment (`&t=`), so its end is missing; ask for the whole link")]
    NoMoment,
    /// The link has actions outside its scenario, as releases up to 0.7.0 wrote them.
    #[error("the link is from an earlier release; open it in the laboratory, and share it again")]
    EarlierRelease,
    /// The link's moment is not a time.
    #[error("the link's `t` is not a time in seconds")]
    Moment,
    /// The link is invalid.
    #[error(transparent)]
    Link(#[from] FragmentError),
    /// The scenario is invalid.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

impl Answer {
    /// Reads a scenario in JSON, or a text with one link. The link may be only the part after `#`.
    ///
    /// # Errors
    ///
    /// Fails if the text has no scenario or several, or if the scenario is invalid.
    pub fn parse(text: &str) -> Result<Self, AnswerError> {
        if text.trim_start().starts_with('{') {
            let opened = Opened::parse(text)?;
            let answer = Self::with(opened.scenario, &opened.laboratory.unwrap_or_default())?;
            let moment = None;
            return Ok(Self { moment, ..answer });
        }
        let found = links::find(text);
        // A web page may show the beginning of a link, and have all of it as the target.
        let is_label = |label: &Found| {
            let is_longer = |link: &Found| {
                link.fragment.len() > label.fragment.len()
                    && link.fragment.starts_with(label.fragment)
            };
            label.is_abbreviated() && found.iter().any(is_longer)
        };
        let mut links = found.iter().filter(|link| !is_label(link));
        let first = links.next().ok_or(AnswerError::NoLink)?;
        if links.any(|other| other.fragment != first.fragment) {
            return Err(AnswerError::SeveralLinks);
        }
        if found.iter().any(Found::is_split) {
            return Err(AnswerError::Split);
        }
        let link = first.fragment;
        let (scenario, parameters) = link.split_once('&').unwrap_or((link, ""));
        let mut answer = Self::with(Scenario::from_fragment(scenario)?, parameters)?;
        answer.is_from_link = true;
        Ok(answer)
    }

    /// Checks that the answer says when to judge it. The laboratory writes that into every link that it copies.
    ///
    /// # Errors
    ///
    /// Fails for a link without a moment, unless the exercise is judged on the whole run.
    pub fn check_moment(&self, exercise: &Exercise) -> Result<(), AnswerError> {
        if self.is_from_link && self.moment.is_none() && !exercise.goal().needs_whole_run() {
            return Err(AnswerError::NoMoment);
        }
        Ok(())
    }

    /// Returns whether a word is a link, as opposed to the name of a file.
    pub fn is_link(word: &str) -> bool {
        !links::find(word).is_empty()
    }

    /// Returns the exercise that the laboratory shows for this link or file.
    ///
    /// # Errors
    ///
    /// Fails if it has no goal.
    pub fn exercise(&self) -> Result<Exercise, ScenarioError> {
        Exercise::new(self.origin.as_ref().unwrap_or(&self.scenario).clone())
    }

    fn with(scenario: Scenario, parameters: &str) -> Result<Self, AnswerError> {
        let mut answer = Self::from(scenario);
        for (name, value) in parameters
            .split('&')
            .filter_map(|part| part.split_once('='))
        {
            match name {
                "t" => answer.moment = Some(parse_seconds(value).ok_or(AnswerError::Moment)?),
                "rule" => answer.has_bug = true,
                "exercise" => answer.origin = Some(Scenario::from_fragment(value)?),
                "do" => return Err(AnswerError::EarlierRelease),
                _ => {}
            }
        }
        Ok(answer)
    }
}

impl From<Scenario> for Answer {
    fn from(scenario: Scenario) -> Self {
        Self {
            scenario,
            moment: None,
            is_from_link: false,
            has_bug: false,
            origin: None,
        }
    }
}
