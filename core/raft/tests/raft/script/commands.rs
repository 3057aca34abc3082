//! The commands of a script.

use std::sync::Arc;

use quorate_base::{Micros, NodeId};
use quorate_raft::sessions::{Call, Command};
use quorate_raft::{
    Boundary, Input, MemberChange, Membership, MembershipChange, Restored, Snapshot,
    SnapshotOutcome, Transition,
};
use quorate_testkit::Selector;

use super::Stop;
use super::settings::{default_config, set};
use super::strangers;
use super::wire::{Choice, link};
use super::words::{Words, node, senseless};
use super::world::{self, World};

impl World {
    /// Does what a line says.
    pub(super) fn command(&mut self, words: &mut Words<'_>) -> Result<(), Stop> {
        for node in self.cluster.nodes.values_mut() {
            node.reads.clear();
            node.abandoned_reads.clear();
            node.role_change = None;
        }
        let verb = words.word("a command")?;
        let outcome = self.group_command(verb, words);
        if let Some(words) = self.cluster.ledger.findings() {
            return Err(Stop::Violated(words));
        }
        outcome?;
        words.end()
    }

    /// What a script tells the group, the wire or the clock.
    fn group_command(&mut self, verb: &str, words: &mut Words<'_>) -> Result<(), Stop> {
        let cluster = &mut self.cluster;
        match verb {
            "group" => return self.form_group(words),
            "set" => return self.change_settings(words),
            "slow" => return self.slow_down(words, true),
            "fast" => return self.slow_down(words, false),
            "deliver" => {
                for message in Choice::parse(words)?.take(&mut cluster.wire)? {
                    self.receive(message)?;
                }
            }
            "drop" => drop(Choice::parse(words)?.take(&mut cluster.wire)?),
            "duplicate" => {
                let first = Choice::parse(words)?.take(&mut cluster.wire.clone())?;
                cluster.wire.extend(first);
            }
            "hold" => cluster.hold(Choice::parse(words)?.selector),
            "release" => cluster.release(),
            "lose" => cluster.lose(Choice::parse(words)?.selector),
            "cut" => self.cut(link(words.word("a link")?)?),
            "isolate" => {
                for id in words.nodes() {
                    self.node(id)?;
                    for other in self.cluster.ids() {
                        self.cut((id, other));
                        self.cut((other, id));
                    }
                }
            }
            "heal" => cluster.heal(),
            "settle" => cluster.settle(),
            "pass" => cluster.now = cluster.now + millis(words)?,
            "advance" => cluster.run(millis(words)?),
            "inject" => {
                let message = strangers::message(words, |position| self.prefix_hash_at(position))?;
                self.receive(message)?;
            }
            verb => return self.node_command(verb, words),
        }
        Ok(())
    }

    /// What a script tells one node or its host.
    fn node_command(&mut self, verb: &str, words: &mut Words<'_>) -> Result<(), Stop> {
        let id = words.node()?;
        self.node(id)?;
        let cluster = &mut self.cluster;
        match verb {
            "elect" => {
                cluster.campaign(id);
                if !cluster.leaders().contains(&id) {
                    return Err(Stop::Senseless(format!("{id} was not elected")));
                }
            }
            "persist" => repeat(words, || cluster.sync_some(id, 1))?,
            "apply" => repeat(words, || cluster.apply(id, 1))?,
            "crash" => {
                let torn = if words.takes("torn") {
                    words.number("units")?
                } else {
                    0
                };
                cluster.crash(id, usize::try_from(torn).unwrap());
            }
            "restart" => cluster.restart(id),
            "timeout" => {
                let timeout = millis(words)?;
                let raft = cluster.node(id).raft.as_mut();
                raft.unwrap().set_randomized_election_timeout(timeout);
            }
            "clock" => {
                let error = words.word("an error such as +5%")?;
                let percent = error
                    .strip_suffix('%')
                    .and_then(|it| it.parse::<i64>().ok());
                let percent = percent.ok_or_else(|| senseless("an error such as +5%", error))?;
                cluster.node(id).clock_error = percent * 10_000;
            }
            "snapshot" | "compact" => {
                let index = words.number("an index")?;
                let outcome = match verb {
                    "snapshot" => cluster.take_snapshot(id, index),
                    _ => cluster.compact(id, index),
                };
                outcome.map_err(|error| Stop::Refused(error.to_string()))?;
            }
            _ => {
                let input = input(verb, words)?;
                return self.step(id, input);
            }
        }
        Ok(())
    }

    fn cut(&mut self, (from, to): (NodeId, NodeId)) {
        self.cluster.lose(Selector {
            from: Some(from),
            to: Some(to),
            kind: None,
        });
    }

    /// The hash of the log at a position that some node has, or zero.
    fn prefix_hash_at(&self, (index, term): (u64, u64)) -> u128 {
        let rafts = self
            .cluster
            .nodes
            .values()
            .filter_map(|node| node.raft.as_ref());
        let mut logs = rafts.map(quorate_raft::Raft::log);
        let log = logs.find(|log| log.term_at(index) == Some(term));
        log.and_then(|log| log.prefix_hash_at(index))
            .unwrap_or_default()
    }

    fn form_group(&mut self, words: &mut Words<'_>) -> Result<(), Stop> {
        let voters = words.nodes();
        let (mut witnesses, mut learners, mut outsiders) = (Vec::new(), Vec::new(), Vec::new());
        let mut position = Boundary::default();
        while let Some(word) = words.next() {
            match word {
                "witnesses" => witnesses = words.nodes(),
                "learners" => learners = words.nodes(),
                "outsiders" => outsiders = words.nodes(),
                "at" => {
                    let (index, term) = words.position()?;
                    let prefix_hash = u128::from(index);
                    position = Boundary {
                        index,
                        term,
                        prefix_hash,
                    };
                }
                other => return Err(senseless("witnesses, learners, outsiders or at", other)),
            }
        }
        let members = [&voters[..], &witnesses, &learners].concat();
        let membership = Membership::new(voters, witnesses, learners)
            .map_err(|error| Stop::Senseless(error.to_string()))?;
        self.cluster = world::group(membership.clone());
        for id in members {
            let snapshot = Snapshot {
                position,
                membership: membership.clone(),
            };
            self.add_node(id, Restored::at(snapshot))?;
        }
        for id in outsiders {
            self.add_node(id, Restored::default())?;
        }
        Ok(())
    }

    fn add_node(&mut self, id: NodeId, restored: Restored) -> Result<(), Stop> {
        let mut config = default_config(id, self.bug);
        for (of, setting) in &self.settings {
            if of.is_none_or(|of| of == id) {
                set(&mut config, &mut Words::of(setting))?;
            }
        }
        self.cluster.add_with_disk(config, restored);
        Ok(())
    }

    /// Settings of all nodes or of one: before the group is formed, or for the next start.
    fn change_settings(&mut self, words: &mut Words<'_>) -> Result<(), Stop> {
        let of = words.peek().and_then(node);
        if of.is_some() {
            words.next();
        }
        let setting = words.rest().join(" ");
        for node in self.cluster.nodes.values_mut() {
            if of.is_none_or(|of| of == node.config.id) {
                set(&mut node.config, &mut Words::of(&setting))?;
            }
        }
        self.settings.push((of, setting));
        Ok(())
    }

    fn slow_down(&mut self, words: &mut Words<'_>, is_slow: bool) -> Result<(), Stop> {
        let part = words.word("disk or state-machine")?;
        for id in words.nodes() {
            self.node(id)?;
            let node = self.cluster.node(id);
            match part {
                "disk" => node.has_slow_disk = is_slow,
                "state-machine" => node.has_slow_state_machine = is_slow,
                other => return Err(senseless("disk or state-machine", other)),
            }
        }
        Ok(())
    }
}

/// The input of a node that a verb stands for.
fn input(verb: &str, words: &mut Words<'_>) -> Result<Input, Stop> {
    Ok(match verb {
        "tick" => Input::Tick,
        "campaign" => Input::Campaign,
        "propose" => Input::Propose {
            payload: payload(&words.rest().join(" ")),
        },
        "propose-batch" => {
            let payloads = words.rest().into_iter().map(payload).collect();
            Input::ProposeBatch { payloads }
        }
        "open" => Input::Propose {
            payload: Command::Open.encode(),
        },
        "call" => Input::Propose {
            payload: call(words)?,
        },
        "close" => {
            let session = words.number("a session")?;
            Input::Propose {
                payload: Command::Close { session }.encode(),
            }
        }
        "change" => Input::ProposeMembership {
            change: change(words)?,
        },
        "leave" => Input::ProposeMembership {
            change: MembershipChange::leave(),
        },
        "read" => Input::Read {
            id: words.number("the name of the read")?,
        },
        "transfer" => Input::TransferLeadership { to: words.node()? },
        "forget-leader" => Input::ForgetLeader,
        "quiesce" => Input::Quiesce,
        "report" => report(words)?,
        other => return Err(senseless("a command", other)),
    })
}

/// `2 1 x`: in session 2, as the first command, x. A fourth word is up to where the client has the
/// replies.
fn call(words: &mut Words<'_>) -> Result<Arc<[u8]>, Stop> {
    let (session, sequence) = (words.number("a session")?, words.number("a number")?);
    let text = words.word("a command")?;
    let acknowledged = if words.peek().is_some() {
        words.number("a number")?
    } else {
        0
    };
    let payload = text.as_bytes();
    Ok(Command::Call(Call {
        session,
        sequence,
        acknowledged,
        payload,
    })
    .encode())
}

fn change(words: &mut Words<'_>) -> Result<MembershipChange, Stop> {
    let mut change = MembershipChange::default();
    while let Some(word) = words.next() {
        match word {
            "auto" => change.transition = Transition::Auto,
            "implicit" => change.transition = Transition::Implicit,
            "explicit" => change.transition = Transition::Explicit,
            _ => {
                let of: fn(NodeId) -> MemberChange = match word {
                    "add-voter" => MemberChange::AddVoter,
                    "add-learner" => MemberChange::AddLearner,
                    "add-witness" => MemberChange::AddWitness,
                    "remove" => MemberChange::Remove,
                    other => return Err(senseless("a change", other)),
                };
                change.changes.push(of(words.node()?));
            }
        }
    }
    Ok(change)
}

/// What the host of a leader reports about a member.
fn report(words: &mut Words<'_>) -> Result<Input, Stop> {
    let peer = words.node()?;
    match words.word("unreachable or snapshot")? {
        "unreachable" => Ok(Input::Unreachable { peer }),
        "snapshot" => {
            let outcome = match words.word("arrived or failed")? {
                "arrived" => SnapshotOutcome::Arrived,
                "failed" => SnapshotOutcome::Failed,
                other => return Err(senseless("arrived or failed", other)),
            };
            Ok(Input::SnapshotSent { to: peer, outcome })
        }
        other => Err(senseless("unreachable or snapshot", other)),
    }
}

/// Once, a number of times, or until there is no more.
fn repeat(words: &mut Words<'_>, mut once: impl FnMut() -> bool) -> Result<(), Stop> {
    if words.takes("all") {
        while once() {}
        return Ok(());
    }
    let times = if words.peek().is_some() {
        words.number("how often")?
    } else {
        1
    };
    for _ in 0..times {
        if !once() {
            return Err(Stop::Senseless("there is nothing left to do".to_owned()));
        }
    }
    Ok(())
}

fn payload(text: &str) -> Arc<[u8]> {
    Arc::from(text.as_bytes())
}

fn millis(words: &mut Words<'_>) -> Result<Micros, Stop> {
    words.number("milliseconds").map(Micros::from_millis)
}
