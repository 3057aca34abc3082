//! Why a command could not be carried out: always something about its input.

use std::path::PathBuf;

use quorate::autoscale::Strategy;
use quorate::crdt::inspect;
use quorate_advisor::comparison::ComparisonError;
use quorate_advisor::study::StudyError;
use quorate_advisor::sweep::SweepError;
use quorate_lincheck::format::ReadError;
use quorate_manifests::CloudError;
use quorate_recordings::OpenError;
use quorate_sim::ScenarioError;
use quorate_sim::exercise::AnswerError;

/// Bad input: what it was, where, and what to do.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Failure {
    /// A file could not be read.
    #[error("{path}: {1}", path = .0.display())]
    Unreadable(PathBuf, std::io::Error),
    /// A name that is neither a file nor a built-in scenario.
    #[error("{0}: no such file or built-in scenario; run `quorate scenarios` for a list")]
    UnknownScenario(String),
    /// A scenario file that is none.
    #[error("{path}: {1}", path = .0.display())]
    Scenario(PathBuf, ScenarioError),
    /// A link, or a file with a link or a scenario, that is invalid. It comes with its name.
    #[error("{0}: {1}")]
    Answer(String, AnswerError),
    /// A file that is not read as a load.
    #[error("{path}: {1}", path = .0.display())]
    Load(PathBuf, OpenError),
    /// A history of client operations that is none.
    #[error("{0}: {1}")]
    History(String, ReadError),
    /// A file that is not a readable document.
    #[error("{path}: {1}", path = .0.display())]
    Document(PathBuf, inspect::OpenError),
    /// The directory of a Raft node cannot be read.
    #[error("{path}: {1}", path = .0.display())]
    RaftDirectory(PathBuf, String),
    /// None of the logs has an event. The text names each log with the cause.
    #[error("{0}")]
    NoEvents(String),
    /// Two copies of a document cannot be merged.
    #[error("{0}")]
    Copies(inspect::CompareError),
    /// A file could not be written.
    #[error("{path}: {1}", path = .0.display())]
    Unwritable(PathBuf, std::io::Error),
    /// A name that is neither a file nor a strategy.
    #[error(
        "{0}: no such file or strategy; the strategies are {kinds}",
        kinds = Strategy::KINDS.join(", ")
    )]
    UnknownPolicy(String),
    /// A policy file that is none: what is wrong, with its place.
    #[error("{path}: {1}", path = .0.display())]
    Policy(PathBuf, String),
    /// A manifest that is none.
    #[error("{path}: {1}", path = .0.display())]
    Manifest(PathBuf, CloudError),
    /// The state of an autoscaler that is none: what is wrong, with its place.
    #[error("{path}: {1}", path = .0.display())]
    State(PathBuf, String),
    /// The recording, the policies and the options do not make a study.
    #[error("{0}{hint}", hint = option_for(.0))]
    Study(#[from] StudyError),
    /// The policies cannot be compared.
    #[error("{0}")]
    Comparison(ComparisonError),
    /// The policy cannot be searched.
    #[error("{0}")]
    Sweep(SweepError),
    /// A line of the input.
    #[error("line {0}: {1}")]
    Line(u64, String),
    /// Standard input could not be read, or standard output not be written.
    #[error("{0}")]
    Stream(std::io::Error),
    /// The options do not fit each other or the scenario.
    #[error("{0}")]
    Options(String),
    /// The cluster could not be set up.
    #[error("{0}")]
    SetUp(ScenarioError),
}

const fn option_for(error: &StudyError) -> &'static str {
    match error {
        StudyError::NoCpuRequest => " with --cpu-request",
        StudyError::NoUnit => " with --unit requests, --unit cores or --unit millicores",
        StudyError::Cpu(_) => " (--cpu-request, --cpu-limit, --slo)",
        _ => "",
    }
}
