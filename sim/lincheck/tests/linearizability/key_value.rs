//! Histories of a key-value store: slow clients that append, read and now and then overwrite.

use quorate_base::Random;
use quorate_lincheck::{Answer, Call, History, Recorder, Register, Specification, Value};

/// The shape of a history of one key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Store {
    pub(crate) operations: usize,
    pub(crate) clients: usize,
    /// How many different strings are written.
    pub(crate) values: u64,
    pub(crate) put_permille: u32,
    pub(crate) unknown_permille: u32,
    /// How many reads return a random earlier value.
    pub(crate) stale_permille: u32,
}

impl Store {
    /// Simulates the store. The history is linearizable unless a read is stale.
    pub(crate) fn history(&self, seed: u64) -> History<Call, Answer> {
        let mut random = Random::new(seed);
        let mut recorder = Recorder::default();
        let mut states = vec![None];
        let mut open: Vec<Option<(Call, Option<Answer>)>> = vec![None; self.clients];
        let mut calls = 0;
        for at in 1.. {
            if calls == self.operations && open.iter().all(Option::is_none) {
                break;
            }
            let index = random.index(self.clients);
            let client = index as u64;
            match open[index].take() {
                None if calls == self.operations => {}
                None => {
                    let call = self.draw(&mut random);
                    recorder.call(at, client, "x".into(), call.clone()).unwrap();
                    open[index] = Some((call, None));
                    calls += 1;
                }
                Some(_) if random.chance(self.unknown_permille) => {
                    recorder.give_up(at, client).unwrap();
                }
                Some((_, Some(answer))) => recorder.answer(at, client, answer).unwrap(),
                Some((call, None)) => {
                    let answer = self.serve(&call, &mut states, &mut random);
                    open[index] = Some((call, Some(answer)));
                }
            }
        }
        recorder.finish()
    }

    fn draw(&self, random: &mut Random) -> Call {
        let text = format!("{};", random.below(self.values)).into();
        if random.chance(self.put_permille) {
            Call::Write(Some(Value::Text(text)))
        } else if random.chance(550) {
            Call::Append(text)
        } else {
            Call::Read
        }
    }

    fn serve(&self, call: &Call, states: &mut Vec<Option<Value>>, random: &mut Random) -> Answer {
        let state = states.last().unwrap();
        if *call != Call::Read {
            states.push(Register::default().apply(state, call, None).unwrap());
            Answer::Done
        } else if random.chance(self.stale_permille) {
            Answer::Found(states[random.index(states.len())].clone())
        } else {
            Answer::Found(state.clone())
        }
    }
}
