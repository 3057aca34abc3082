//! The benchmarks in `bench/`.
//!
//! The libraries that they compare take minutes to build, so `bench/` is a separate workspace. Its two
//! programs, for sets and for Raft, parse their own arguments.

mod document;
mod instructions;
mod kernels;
mod part;
mod slopes;
mod subject;
#[expect(unreachable_pub, reason = "it is public in its own crate")]
#[path = "../../../bench/measure/src/table.rs"]
mod table;

pub(crate) use kernels::compare;

use clap::Args;

use self::part::{Form, Part};
use self::subject::{Subject, build, require_valgrind};
use crate::error::Error;
use crate::process;
use crate::workspace::Workspace;

/// What to measure.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// Count instructions with callgrind instead of timing, for `sets`, `raft` or both
    #[arg(long)]
    instructions: bool,
    /// Regenerate the tables in docs/benchmarks/: all of them, or those of `sets`, `growth`, `documents`, `raft`,
    /// `simulator`, `policies` or `slopes`
    #[arg(long)]
    document: bool,
    /// Record the baseline instruction counts for `cargo xtask test instructions`
    #[arg(long, exclusive = true)]
    base: bool,
    /// `[sets] WORKLOAD [OPTIONS]` or `raft WORKLOAD [OPTIONS]`, passed to the benchmark program (default: `all`;
    /// `sets help` and `raft help` list the rest); or `documents`, `simulator`, `policies` or `slopes`, which
    /// accept `--json`
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
}

/// What is to be done.
#[derive(Debug, PartialEq, Eq)]
enum Task {
    /// The program measures, with these arguments.
    Measure(Subject, Vec<String>),
    /// Instructions are counted.
    Count(Vec<Subject>),
    /// The tables of these in `docs/benchmarks/` are regenerated.
    Document(Vec<Part>),
    /// The tables of this are printed.
    Print(Part, Form),
}

impl Options {
    /// The task, from flags before or behind the name of what is measured: whatever stands behind it
    /// would otherwise be left to a program that takes minutes to build and then refuses it.
    fn task(&self) -> Result<Task, Error> {
        let mut arguments = self.arguments.clone();
        let mut flag = |name: &str, is_set: bool| {
            let before = arguments.len();
            arguments.retain(|argument| argument != name);
            is_set || arguments.len() < before
        };
        let counts = flag("--instructions", self.instructions);
        let documents = flag("--document", self.document);
        let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        match (counts, documents, &words[..]) {
            (true, false, []) => Ok(Task::Count(vec![Subject::Raft, Subject::Sets])),
            (true, false, ["raft"]) => Ok(Task::Count(vec![Subject::Raft])),
            (true, false, ["sets"]) => Ok(Task::Count(vec![Subject::Sets])),
            (true, false, _) => Err(Error::Other(
                "`--instructions` takes no workload; run one of: cargo xtask bench --instructions, \
                 cargo xtask bench raft --instructions, cargo xtask bench sets --instructions"
                    .to_owned(),
            )),
            (false, true, []) => Ok(Task::Document(Part::ALL.to_vec())),
            (false, true, [name]) if let Some(part) = Part::named(name) => {
                Ok(Task::Document(vec![part]))
            }
            (_, true, _) => Err(Error::Other(format!(
                "`--document` takes no workload; run: cargo xtask bench --document, or name one of {}",
                Part::ALL.map(Part::name).join(", ")
            ))),
            (false, false, [name, rest @ ..]) if let Some(part) = Part::named(name).filter(|it| it.is_fixed()) => {
                match rest {
                    [] => Ok(Task::Print(part, Form::Markdown)),
                    ["--json"] => Ok(Task::Print(part, Form::Json)),
                    _ => Err(Error::Other(format!("`{name}` takes only `--json`; run: cargo xtask bench {name} [--json]"))),
                }
            }
            (false, false, ["raft", ..]) => {
                Ok(Task::Measure(Subject::Raft, or_all(&arguments[1..])))
            }
            (false, false, ["sets", ..]) => {
                Ok(Task::Measure(Subject::Sets, or_all(&arguments[1..])))
            }
            (false, false, _) => Ok(Task::Measure(Subject::Sets, or_all(&arguments))),
        }
    }
}

fn or_all(arguments: &[String]) -> Vec<String> {
    match arguments {
        [] => vec!["all".to_owned()],
        _ => arguments.to_vec(),
    }
}

/// Builds the measurements and runs them.
pub(crate) fn run(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    if options.base {
        return kernels::write_base(workspace);
    }
    match options.task()? {
        Task::Measure(subject, arguments) => {
            let mut measure = process::command(build(workspace, subject)?);
            process::run(measure.args(arguments).current_dir(workspace.root()))
        }
        Task::Count(subjects) => count_instructions(workspace, &subjects),
        Task::Document(parts) => part::write(workspace, &parts),
        Task::Print(part, form) => part::print(workspace, part, form),
    }
}

fn count_instructions(workspace: &Workspace, subjects: &[Subject]) -> Result<(), Error> {
    require_valgrind(workspace)?;
    for &subject in subjects {
        let program = build(workspace, subject)?;
        match subject {
            Subject::Raft => print!("{}", instructions::of_raft(&program)?),
            Subject::Sets => instructions::of_sets(&program)?,
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::{Form, Options, Part, Subject, Task};
    use clap::{Args, Command, FromArgMatches};

    fn task(line: &str) -> Result<Task, String> {
        let command = Options::augment_args(Command::new("bench").no_binary_name(true));
        let matches = command.try_get_matches_from(line.split_whitespace());
        let options = Options::from_arg_matches(&matches.expect(line)).expect(line);
        options.task().map_err(|error| error.to_string())
    }

    #[test]
    fn a_flag_may_stand_on_either_side_of_the_subject() {
        for line in ["--instructions raft", "raft --instructions"] {
            assert_eq!(task(line), Ok(Task::Count(vec![Subject::Raft])), "{line}");
        }
        let both = vec![Subject::Raft, Subject::Sets];
        assert_eq!(task("--instructions"), Ok(Task::Count(both)));
        for line in ["--document raft", "raft --document"] {
            assert_eq!(task(line), Ok(Task::Document(vec![Part::Raft])), "{line}");
        }
        assert_eq!(task("--document"), Ok(Task::Document(Part::ALL.to_vec())));
        assert_eq!(
            task("policies"),
            Ok(Task::Print(Part::Policies, Form::Markdown))
        );
        assert_eq!(
            task("slopes --json"),
            Ok(Task::Print(Part::Slopes, Form::Json))
        );
    }

    #[test]
    fn what_cannot_be_combined_is_refused_with_what_to_run() {
        for line in [
            "raft replicate --instructions",
            "raft --instructions --document",
            "churn --document",
            "policies --fast",
        ] {
            let error = task(line).expect_err(line);
            assert!(error.contains("cargo xtask bench"), "{line}: {error}");
        }
    }

    #[test]
    fn a_program_gets_what_is_left() {
        let measure = |subject, words: &[&str]| {
            Ok(Task::Measure(
                subject,
                words.iter().map(|&word| word.to_owned()).collect(),
            ))
        };
        assert_eq!(task(""), measure(Subject::Sets, &["all"]));
        assert_eq!(task("raft"), measure(Subject::Raft, &["all"]));
        assert_eq!(
            task("churn --operations 5"),
            measure(Subject::Sets, &["churn", "--operations", "5"])
        );
        assert_eq!(
            task("raft length --json"),
            measure(Subject::Raft, &["length", "--json"])
        );
    }
}
