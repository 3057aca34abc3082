//! Records what a state machine stores, and replays it at another time or with a later version.
//!
//! After the header, each step has its index, position and time as varints. The command, the reply and any snapshot
//! follow, each after its length. The [limits](super::rollback) of the types come last, except in version 0.3.0.

use std::error::Error;
use std::fmt::Debug;

use quorate_base::Micros;
use quorate_base::codec::{DecodeError, Reader, put_bytes, put_varint};
use quorate_host::Context;
use quorate_host::machine::{StateMachine, decode, encode};

use super::{Generator, Replica, load, save};
use crate::check::failure::excerpts;
use crate::check::{Failure, Problem, Subject, generate};

const HEADER: &[u8] = b"quorate recording 1\n";
const COMMANDS: usize = 300;
const SNAPSHOT_INTERVAL: usize = 10;

pub(super) struct Step<'a> {
    context: Context,
    pub(super) command: &'a [u8],
    pub(super) reply: &'a [u8],
    pub(super) snapshot: Option<&'a [u8]>,
}

/// Returns the steps of a recording, and the bytes that follow them.
pub(super) fn parse(recorded: &[u8]) -> Result<(Vec<Step<'_>>, &[u8]), String> {
    const INVALID: &str = "the bytes are not a result of `Group::record`";
    let mut reader = Reader::new(recorded.strip_prefix(HEADER).ok_or(INVALID)?);
    let step = |number| {
        let mut context = Context::default();
        (context.index, context.position, context.time) =
            (reader.varint()?, reader.varint()?, Micros(reader.varint()?));
        Ok(Step {
            context,
            command: reader.bytes()?,
            reply: reader.bytes()?,
            snapshot: (number % SNAPSHOT_INTERVAL == 0)
                .then(|| reader.bytes())
                .transpose()?,
        })
    };
    let steps: Result<_, DecodeError> = (1..=COMMANDS).map(step).collect();
    Ok((steps.map_err(|_| INVALID)?, reader.ahead()))
}

pub(super) fn record<M>(subject: &mut Generator<'_, M>, seed: u64) -> Result<Vec<u8>, Failure>
where
    M: StateMachine<Command: Debug, Reply: Debug> + PartialEq + Debug,
{
    let failed = |error: String| Failure::without_steps(seed, Problem::Error, &error);
    let (mut out, mut replica) = (HEADER.to_vec(), Replica::default());
    for (number, (command, context)) in (1..).zip(generate(subject, seed, COMMANDS)?) {
        for value in [context.index, context.position, context.time.0] {
            put_varint(&mut out, value);
        }
        put_bytes(&mut out, &command);
        put_bytes(
            &mut out,
            &subject
                .apply_in(&mut replica, &command, context)
                .map_err(failed)?,
        );
        if number % SNAPSHOT_INTERVAL == 0 {
            put_bytes(&mut out, &save(&replica.machine).map_err(failed)?);
        }
    }
    Ok(out)
}

pub(super) fn replay<M>(subject: &mut Generator<'_, M>, recorded: &[u8]) -> Result<(), String>
where
    M: StateMachine<Command: Debug, Reply: Debug> + PartialEq + Debug,
{
    let (steps, _) = parse(recorded)?;
    let mut replica = Replica::default();
    let mut run = |step: Step<'_>| -> Result<(), Box<dyn Error>> {
        let command = step.command.to_vec();
        let reply = subject.apply_in(&mut replica, &command, step.context)?;
        let expected = encode(&decode::<M::Reply>(step.reply)?)?;
        if reply != expected {
            let what = format!("replies to {}", subject.describe_command(&command));
            return Err(difference(
                &what,
                &[&expected, &reply].map(|it| subject.describe_reply(it)),
            ));
        }
        if let Some(snapshot) = step.snapshot {
            let stored: M = load(snapshot)?;
            if stored != replica.machine {
                return Err(difference(
                    "states",
                    &[&stored, &replica.machine].map(|it| format!("{it:?}")),
                ));
            }
        }
        Ok(())
    };
    (1..).zip(steps).try_for_each(|(number, step)| {
        run(step).map_err(|error| format!("command {number}: {error}"))
    })
}

fn difference(what: &str, values: &[String; 2]) -> Box<dyn Error> {
    let [recorded, replayed] = excerpts(values);
    format!("the {what} differ:\n  recorded  {recorded}\n  replayed  {replayed}").into()
}
