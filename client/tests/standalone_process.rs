//! A standalone CRDT that the tests in `npm/consumers/documents/rust-client` control. Each command and each reply is
//! one line of JSON, with bytes in Base64.

use std::error::Error;
use std::{env, io};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use quorate_base::{Micros, NodeId};
use quorate_crdt::{
    Answer, GCounter, Greeting, LoadError, LwwRegister, OrSet, PnCounter, PruneOptions, ReplicaId,
    Replicated, Update,
};
use serde_json::{Value, json};

type Outcome<T = ()> = Result<T, Box<dyn Error>>;

/// What differs between the types.
struct Type<T> {
    new: fn(ReplicaId) -> T,
    decode: fn(&[u8]) -> Result<T, LoadError>,
    /// Takes the name of a JavaScript method, and its first argument.
    edit: fn(&mut T, Micros, &str, &str) -> Outcome,
    show: fn(&T) -> Value,
}

const SET: Type<OrSet<String>> = Type {
    new: OrSet::new,
    decode: OrSet::load_as_saved,
    edit: |set, now, method, element| {
        match method {
            "add" => drop(set.add(now, element)?),
            _ => drop(set.remove(now, element)?),
        }
        Ok(())
    },
    show: |set| set.iter().collect(),
};

const G_COUNTER: Type<GCounter> = Type {
    new: GCounter::new,
    decode: GCounter::load_as_saved,
    edit: |counter, now, _, by| Ok(counter.increment(now, by.parse()?).map(drop)?),
    show: |counter| json!(counter.value()),
};

const PN_COUNTER: Type<PnCounter> = Type {
    new: PnCounter::new,
    decode: PnCounter::load_as_saved,
    edit: |counter, now, method, by| {
        match method {
            "increment" => drop(counter.increment(now, by.parse()?)?),
            _ => drop(counter.decrement(now, by.parse()?)?),
        }
        Ok(())
    },
    show: |counter| json!(counter.value()),
};

const REGISTER: Type<LwwRegister<String>> = Type {
    new: LwwRegister::new,
    decode: LwwRegister::load_as_saved,
    edit: |register, now, method, value| {
        match method {
            "set" => drop(register.set(now, value)?),
            _ => drop(register.clear(now)?),
        }
        Ok(())
    },
    show: |register| json!(register.get()),
};

impl<T: Replicated> Type<T> {
    fn serve(&self) -> Outcome {
        let mut replica = (self.new)(ReplicaId::first(NodeId(1)));
        for line in io::stdin().lines() {
            let command: Vec<String> = serde_json::from_str(&line?)?;
            let command: Vec<&str> = command.iter().map(String::as_str).collect();
            match self.run(&mut replica, &command) {
                Ok(value) => println!("{}", json!({ "value": value })),
                Err(error) => println!(
                    "{}",
                    json!({ "kind": "Error", "message": error.to_string() })
                ),
            }
        }
        Ok(())
    }

    /// A command that returns no bytes returns the value.
    fn run(&self, replica: &mut T, command: &[&str]) -> Outcome<Value> {
        let base64 = |bytes: Vec<u8>| Value::from(STANDARD.encode(bytes));
        match *command {
            ["edit", now, method, argument] => {
                (self.edit)(replica, Micros(now.parse()?), method, argument)?;
            }
            ["prune", now] => {
                let options = PruneOptions {
                    max_tombstones: 0,
                    ..PruneOptions::default()
                };
                replica.prune(Micros(now.parse()?), &options);
            }
            ["greeting"] => return Ok(base64(replica.greeting().encode())),
            ["answer", request] => {
                let answer = replica.answer(&Greeting::decode(&STANDARD.decode(request)?)?);
                return Ok(answer.map_or(Value::Null, |answer| base64(answer.encode())));
            }
            ["fullState"] => return Ok(base64(replica.full_state().encode())),
            ["apply", update] => match STANDARD.decode(update)? {
                bytes if Answer::is_answer(&bytes) => {
                    drop(replica.accept(&Answer::decode(&bytes)?)?);
                }
                bytes => drop(replica.join(&Update::decode(&bytes)?)?),
            },
            ["encode"] => return Ok(base64(replica.encode())),
            ["show", saved] => return Ok((self.show)(&(self.decode)(&STANDARD.decode(saved)?)?)),
            _ => return Err(format!("unknown command {command:?}").into()),
        }
        Ok((self.show)(replica))
    }
}

fn main() -> Outcome {
    // `cargo test` runs this program too, without the variable.
    match env::var("QUORATE_CLASS").as_deref() {
        Ok("OrSet") => SET.serve(),
        Ok("GCounter") => G_COUNTER.serve(),
        Ok("PnCounter") => PN_COUNTER.serve(),
        Ok("LwwRegister") => REGISTER.serve(),
        _ => Ok(()),
    }
}
