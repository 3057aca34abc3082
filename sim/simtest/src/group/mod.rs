//! The test of a state machine that is written in Rust.

mod item;
mod recording;
mod rollback;

use std::fmt::{self, Debug};
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::pin::pin;
use std::task::{self, Poll, Waker};
use std::time::{Duration, Instant};

use quorate_base::Random;
use quorate_host::Context;
use quorate_host::machine::{Snapshot, StateMachine, decode, encode, panic_message};

use crate::check::{Failure, Problem, Subject, check, check_long};
use crate::faults::{Faults, Setup};

/// A simulated group that runs the state machine `M`. The [crate documentation](crate) has an example.
///
/// States are compared with `PartialEq`, so derive it: a field that it ignores is not checked.
pub struct Group<'a, M: StateMachine> {
    setup: Setup,
    commands: Generator<'a, M>,
}

struct Generator<'a, M: StateMachine>(Generate<'a, M, M::Command>);

type Generate<'a, M, Command> = Box<dyn FnMut(&mut Random, &M) -> Command + 'a>;

impl<'a, M> Group<'a, M>
where
    M: StateMachine<Command: Debug, Reply: Debug> + PartialEq + Debug,
{
    /// Creates a group of `nodes` voters, from 1 to 9, whose clients send what `commands` generates.
    ///
    /// Draw keys from a small range, so that commands affect each other. A seed executes a few hundred commands.
    pub fn new(nodes: usize, mut commands: impl FnMut(&mut Random) -> M::Command + 'a) -> Self {
        Self::with_state(nodes, move |random, _| commands(random))
    }

    /// Creates a group like [`Group::new`], whose generator also sees the current state.
    ///
    /// Use it if commands refer to something that the machine has issued, such as a token or the ID of a job.
    pub fn with_state(
        nodes: usize,
        commands: impl FnMut(&mut Random, &M) -> M::Command + 'a,
    ) -> Self {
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

    /// Runs each seed. It also runs the first one for longer, and again a second later.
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

    /// Runs the checks of [`Group::check`], and returns the total number of commands in the seeds.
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
        let first = seeds.start;
        let early = recording::record(&mut self.commands, first);
        let recorded_at = Instant::now();
        let count = seeds
            .map(|seed| finish(check(&mut self.commands, self.setup, seed)))
            .sum::<Result<_, _>>()?;
        finish(check_long(&mut self.commands, first))?;
        // All instances so far ran almost together, so they would agree on a clock that counts seconds.
        std::thread::sleep(Duration::from_secs(1).saturating_sub(recorded_at.elapsed()));
        recording::replay(&mut self.commands, &early?).map_err(|error| {
            Failure::without_steps(
                first,
                Problem::Nondeterminism,
                &format!("A second later, {error}"),
            )
        })?;
        Ok(count)
    }

    /// Returns the commands, replies and snapshots of a short run. Keep them in a file with each release, for
    /// [`Group::check_upgrade`].
    ///
    /// # Errors
    ///
    /// If the state machine fails.
    pub fn record(mut self) -> Result<Vec<u8>, Failure> {
        let mut recorded = recording::record(&mut self.commands, 0)?;
        rollback::append_limits::<M>(&mut recorded)
            .map_err(|error| Failure::without_steps(0, Problem::Error, &error))?;
        Ok(recorded)
    }

    /// Checks that this state machine reads what an earlier version has [recorded](Group::record), and that the
    /// commands still lead to the same replies and snapshots. It also checks that the earlier version can read these
    /// values as this one writes them, which a rolling upgrade needs.
    ///
    /// # Errors
    ///
    /// The first value that cannot be read, or differs.
    pub fn check_upgrade(mut self, recorded: &[u8]) -> Result<(), Failure> {
        recording::replay(&mut self.commands, recorded)
            .and_then(|()| rollback::check::<M>(recorded))
            .map_err(|error| Failure::without_steps(0, Problem::Upgrade, &error))
    }
}

fn finish<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut task::Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result,
        Poll::Pending => unreachable!("a Rust state machine never waits"),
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
        self.generate_for(&Replica::default(), random)
    }

    fn generate_for(
        &mut self,
        replica: &Replica<M>,
        random: &mut Random,
    ) -> Result<Vec<u8>, String> {
        let command = (self.0)(random, &replica.machine);
        encode(&command).map_err(|error| format!("{command:?}: {error}"))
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
        encode(&reply).map_err(|error| format!("the reply {reply:?} cannot be sent: {error}"))
    }

    fn apply_in(
        &mut self,
        replica: &mut Replica<M>,
        command: &Vec<u8>,
        context: Context,
    ) -> Result<Vec<u8>, String> {
        guard("`before_apply`", || replica.machine.before_apply(context))?;
        self.apply(replica, command)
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
    load(&save(machine)?)
}

fn save<M: Snapshot>(machine: &M) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let written = guard("`write_snapshot`", || machine.write_named(&mut bytes))?;
    written.map_err(|error| format!("the snapshot cannot be written: {error}"))?;
    Ok(bytes)
}

fn load<M: Snapshot>(mut rest: &[u8]) -> Result<M, String> {
    let copy = guard("`read_snapshot`", || M::read_named(&mut rest))?;
    match copy.map_err(|error| format!("the snapshot cannot be read: {error}"))? {
        copy if rest.is_empty() => Ok(copy),
        _ => Err(format!(
            "the last {} bytes of the snapshot were not read",
            rest.len()
        )),
    }
}

fn guard<T>(name: &str, call: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(call))
        .map_err(|payload| format!("{name} panicked: {}", panic_message(&*payload)))
}
