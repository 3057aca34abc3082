//! The command line that both benchmark programs share. Each adds its own workloads and subjects.

use std::process::ExitCode;
use std::time::Duration;

use clap::{Parser, Subcommand, ValueEnum};

use crate::report::Report;
use crate::sample::Effort;

/// The input of every workload.
#[derive(Clone, Debug)]
pub struct Plan<N> {
    /// How many samples to take.
    pub effort: Effort,
    /// The libraries to measure, in order.
    pub subjects: Vec<N>,
}

/// Compare Quorate with other libraries on the same workloads. See bench/README.md.
#[derive(Debug, Parser)]
#[command(max_term_width = 100)]
struct Arguments<W: Subcommand, N: ValueEnum + Send + Sync + 'static> {
    #[command(subcommand)]
    choice: Choice<W>,
    /// Samples per figure; `add` takes 100 times as many
    #[arg(long, global = true, default_value_t = 9)]
    repetitions: usize,
    /// Stop sampling a figure after this many seconds
    #[arg(long, global = true, default_value_t = 10.0)]
    patience: f64,
    /// Libraries to measure [default: all]
    #[arg(long, global = true, value_enum, value_delimiter = ',')]
    subjects: Vec<N>,
    /// Print JSON instead of tables
    #[arg(long, global = true, conflicts_with = "summary")]
    json: bool,
    /// Print only the medians, in one table per workload
    #[arg(long, global = true)]
    summary: bool,
}

#[derive(Debug, Subcommand)]
enum Choice<W: Subcommand> {
    #[command(flatten)]
    One(W),
    /// Every workload that compares libraries, at its default size
    All,
}

/// Parses the command line, measures and prints. `all` names the workloads of the subcommand `all`.
pub fn main<W: Subcommand, N: ValueEnum + Send + Sync + 'static>(
    all: &[&str],
    measure: fn(&W, &Plan<N>, &mut Report) -> Result<(), String>,
) -> ExitCode {
    let arguments = Arguments::<W, N>::parse();
    let mut plan = Plan {
        effort: Effort {
            repetitions: arguments.repetitions,
            patience: Duration::try_from_secs_f64(arguments.patience).unwrap_or(Duration::ZERO),
        },
        subjects: arguments.subjects,
    };
    if plan.subjects.is_empty() {
        plan.subjects = N::value_variants().to_vec();
    }
    let defaults = |name: &&str| Arguments::<W, N>::parse_from(["", name]).choice;
    let choices = match arguments.choice {
        Choice::All => all.iter().map(defaults).collect(),
        one @ Choice::One(_) => vec![one],
    };
    let mut report = Report::default();
    for choice in choices {
        if let Choice::One(workload) = choice
            && let Err(reason) = measure(&workload, &plan, &mut report)
        {
            eprintln!("error: {reason}");
            return ExitCode::FAILURE;
        }
    }
    if arguments.json {
        println!("{}", report.json());
    } else {
        print!("{}", report.markdown(arguments.summary));
    }
    ExitCode::SUCCESS
}
