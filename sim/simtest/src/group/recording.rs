//! Records what a state machine stores, and replays it at another time or with a later version.
//!
//! After the header, each step has its index, position and time as varints. The command, the reply and any snapshot
//! follow, each after its length.

use std::error::Error;
use std::fmt::Debug;

use quorate_base::Micros;
use quorate_base::codec::{Reader, put_bytes, put_varint};
use quorate_host::Context;
use quorate_host::machine::{StateMachine, decode, encode_named};

use super::{Generator, Replica, load, save};
use crate::check::failure::excerpts;
use crate::check::{Failure, Problem, Subject, generate};

const HEADER: &[u8] = b"quorate recording 1\n";
const COMMANDS: usize = 300;
const SNAPSHOT_INTERVAL: usize = 10;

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
    let steps = recorded
        .strip_prefix(HEADER)
        .ok_or("the bytes are not a result of `Group::record`")?;
    let (mut reader, mut replica) = (Reader::new(steps), Replica::default());
    let mut step = |number| -> Result<(), Box<dyn Error>> {
        let mut context = Context::default();
        (context.index, context.position, context.time) =
            (reader.varint()?, reader.varint()?, Micros(reader.varint()?));
        let command = reader.bytes()?.to_vec();
        let reply = subject.apply_in(&mut replica, &command, context)?;
        let expected = encode_named(&decode::<M::Reply>(reader.bytes()?)?)?;
        if reply != expected {
            let what = format!("replies to {}", subject.describe_command(&command));
            return Err(difference(
                &what,
                &[&expected, &reply].map(|it| subject.describe_reply(it)),
            ));
        }
        if number % SNAPSHOT_INTERVAL == 0 {
            let stored: M = load(reader.bytes()?)?;
            if stored != replica.machine {
                return Err(difference(
                    "states",
                    &[&stored, &replica.machine].map(|it| format!("{it:?}")),
                ));
            }
        }
        Ok(())
    };
    (1..=COMMANDS)
        .try_for_each(|number| step(number).map_err(|error| format!("command {number}: {error}")))
}

fn difference(what: &str, values: &[String; 2]) -> Box<dyn Error> {
    let [recorded, replayed] = excerpts(values);
    format!("the {what} differ:\n  recorded  {recorded}\n  replayed  {replayed}").into()
}
