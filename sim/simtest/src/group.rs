//! The test of a state machine that is written in Rust.

use std::fmt::{self, Debug};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use quorate_base::Random;
use quorate_host::machine::{StateMachine, decode, encode, encode_command};

use crate::check::{Failure, Subject, check};
use crate::faults::{Faults, Setup};

/// A simulated group that runs the state machine `M`. The [crate documentation](crate) has an example.
///
/// States are compared with `PartialEq`, so derive it: a field that it ignores is not checked.
pub struct Group<'a, M: StateMachine> {
    setup: Setup,
    commands: Generator<'a, M>,
}

struct Generator<'a, M: StateMachine>(Generate<'a, M::Command>);

type Generate<'a, Command> = Box<dyn FnMut(&mut Random) -> Command + 'a>;

impl<'a, M> Group<'a, M>
where
    M: StateMachine<Command: Debug, Reply: Debug> + PartialEq + Debug,
{
    /// Creates a group of `nodes` voters, from 1 to 9, whose clients send what `commands` generates.
    ///
    /// Draw keys from a small range, so that commands affect each other. A seed executes a few hundred commands.
    pub fn new(nodes: usize, commands: impl FnMut(&mut Random) -> M::Command + 'a) -> Self {
        Self {
            setup: Setup::new(nodes),
            commands: Generator(Box::new(commands)),
        }
    }

    /// Limits the faults. By default, all are injected.
    #[must_use]
    pub fn faults(mut self, faults: Faults) -> Self {
        self.setup.faults = faults;
        self
    }

    /// Runs each seed.
    ///
    /// # Panics
    ///
    /// With a report, at the first seed that fails.
    #[track_caller]
    pub fn check(self, seeds: Range<u64>) {
        if let Err(failure) = self.try_check(seeds) {
            let (seed, next) = (failure.seed, failure.seed + 1);
            panic!("{failure}\nTo repeat this run, use `check({seed}..{next})`.");
        }
    }

    /// Runs each seed, and returns the total number of executed commands.
    ///
    /// # Errors
    ///
    /// The first seed that fails.
    ///
    /// # Panics
    ///
    /// If `seeds` is empty, or the number of nodes is out of range.
    pub fn try_check(mut self, seeds: Range<u64>) -> Result<usize, Failure> {
        assert!(!seeds.is_empty(), "the range {seeds:?} has no seed");
        let mut context = Context::from_waker(Waker::noop());
        let run = |seed| match pin!(check(&mut self.commands, self.setup, seed)).poll(&mut context)
        {
            Poll::Ready(result) => result,
            Poll::Pending => unreachable!("a Rust state machine never waits"),
        };
        seeds.map(run).sum()
    }
}

impl<M: StateMachine> Debug for Group<'_, M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut group = f.debug_struct("Group");
        group.field("setup", &self.setup).finish_non_exhaustive()
    }
}

#[derive(Default)]
struct Replica<M> {
    machine: M,
    /// The view that the last snapshot was written from, and a copy that shares nothing with the machine.
    frozen: Option<(M, M)>,
}

impl<M> Subject for Generator<'_, M>
where
    M: StateMachine<Command: Debug, Reply: Debug> + PartialEq + Debug,
{
    type Instance = Replica<M>;
    type Command = Vec<u8>;

    fn generate(&mut self, random: &mut Random) -> Result<Vec<u8>, String> {
        let command = (self.0)(random);
        encode_command(&command).map_err(|error| format!("{command:?}: {error}"))
    }

    fn start(&mut self) -> Result<Replica<M>, String> {
        Ok(Replica::default())
    }

    fn apply(&mut self, replica: &mut Replica<M>, command: &Vec<u8>) -> Result<Vec<u8>, String> {
        let command = decode(command).map_err(|error| error.to_string())?;
        let reply = guard("`apply`", || replica.machine.apply(command))?;
        if replica
            .frozen
            .as_ref()
            .is_some_and(|(view, copy)| view != copy)
        {
            return Err(
                "the result of `freeze` has changed: it must share no mutable state".into(),
            );
        }
        let bytes = encode(&reply).and_then(|bytes| decode::<M::Reply>(&bytes).map(|_| bytes));
        bytes.map_err(|error| format!("the reply {reply:?} cannot be sent: {error}"))
    }

    async fn copy(&mut self, replica: &mut Replica<M>) -> Result<Replica<M>, String> {
        let view = replica.machine.freeze();
        let machine = round_trip(view.as_ref().unwrap_or(&replica.machine))?;
        if let Some(view) = view {
            // A copy that differs at once is the snapshot's fault, and is reported as that.
            let copy = round_trip(&view)?;
            replica.frozen = (copy == view).then_some((view, copy));
        }
        let frozen = None;
        Ok(Replica { machine, frozen })
    }

    async fn compare(&mut self, pair: [&Replica<M>; 2]) -> Result<Option<[String; 2]>, String> {
        let differ = pair[0].machine != pair[1].machine;
        Ok(differ.then(|| pair.map(|replica| format!("{:?}", replica.machine))))
    }

    fn describe_command(&self, command: &Vec<u8>) -> String {
        decode::<M::Command>(command).map_or_else(|error| error.to_string(), |it| format!("{it:?}"))
    }

    fn describe_reply(&self, reply: &[u8]) -> String {
        decode::<M::Reply>(reply).map_or_else(|error| error.to_string(), |it| format!("{it:?}"))
    }
}

fn round_trip<M: StateMachine>(machine: &M) -> Result<M, String> {
    let mut bytes = Vec::new();
    let written = guard("`write_snapshot`", || machine.write_snapshot(&mut bytes))?;
    written.map_err(|error| format!("the snapshot cannot be written: {error}"))?;
    let mut rest = bytes.as_slice();
    let copy = guard("`read_snapshot`", || M::read_snapshot(&mut rest))?;
    match copy.map_err(|error| format!("the snapshot cannot be read: {error}"))? {
        copy if rest.is_empty() => Ok(copy),
        _ => Err(format!(
            "the last {} bytes of the snapshot were not read",
            rest.len()
        )),
    }
}

fn guard<T>(name: &str, call: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(call)).map_err(|payload| {
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or_else(|| payload.downcast_ref::<&str>().copied());
        format!("{name} panicked: {}", text.unwrap_or("no message"))
    })
}
