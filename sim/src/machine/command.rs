//! The commands in the replicated log, and their encoding.
//!
//! Clients write keys, replicas change their membership, the leader's autoscaler issues orders, and the leader stops
//! workers. All of them share one log, so that every node sees these changes in the same order.

use std::fmt;
use std::sync::Arc;

use quorate_autoscale::controller::Effect;
use quorate_base::codec::{DecodeError, Kind, Reader, frame, put_bytes, put_varint, unframe};
use quorate_base::{Micros, NodeId};
use quorate_json as json;
use quorate_raft::sessions;

use super::controller_state::SavedController;
use super::values::Operation;

// The tags that identify the kind of an encoded command.
const TAG_CLIENT: u64 = 0;
const TAG_REPLICAS: u64 = 1;
const TAG_SCALING: u64 = 2;
const TAG_STOP: u64 = 3;
const TAG_WRITE: u64 = 4;

/// A command of the replicated state machine.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Command {
    /// A client opens a session, or makes a call in one.
    Client(ClientCommand),
    /// The membership of the replicated sets changes.
    Replicas(quorate_crdt::Entry),
    /// A leader's autoscaler decided something.
    Scaling(Box<Scaling>),
    /// Switches off a worker that has left the Raft group and the sets.
    Stop { worker: NodeId },
    /// Writes a value without a session, for the `write` action.
    Write { value: u64 },
}

/// A client's command, with the ID of its request. The node that received the request responds when it applies the
/// entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ClientCommand {
    pub(crate) client: NodeId,
    pub(crate) request: u32,
    /// An encoded [`sessions::Command`].
    pub(crate) body: Arc<[u8]>,
}

/// An autoscaler's orders together with its state. They share one entry, so that the saved state includes every order
/// that was issued.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Scaling {
    /// The term of the leader that decided. The command is ignored in an entry of any other term.
    pub(crate) term: u64,
    /// The time of the decision.
    pub(crate) decided_at: Micros,
    pub(crate) orders: Vec<Effect>,
    pub(crate) state: SavedController,
}

impl Command {
    /// Encodes the command as the payload of a log entry.
    pub(crate) fn encode(&self) -> Arc<[u8]> {
        let bytes = frame(Kind::Command, |out| match self {
            Self::Client(command) => {
                put_varint(out, TAG_CLIENT);
                put_varint(out, command.client.0);
                put_varint(out, u64::from(command.request));
                put_bytes(out, &command.body);
            }
            Self::Replicas(entry) => {
                put_varint(out, TAG_REPLICAS);
                put_bytes(out, &entry.encode());
            }
            Self::Scaling(scaling) => {
                put_varint(out, TAG_SCALING);
                put_varint(out, scaling.term);
                put_varint(out, scaling.decided_at.0);
                put_bytes(out, &scaling.orders_as_json());
                put_bytes(out, scaling.state.as_bytes());
            }
            Self::Stop { worker } => {
                put_varint(out, TAG_STOP);
                put_varint(out, worker.0);
            }
            Self::Write { value } => {
                put_varint(out, TAG_WRITE);
                put_varint(out, *value);
            }
        });
        Arc::from(bytes)
    }

    /// Reads what [`encode`](Self::encode) wrote.
    pub(crate) fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        let mut reader = unframe(Kind::Command, bytes)?;
        let offset = reader.offset();
        let command = match reader.varint()? {
            TAG_CLIENT => Self::Client(ClientCommand {
                client: NodeId(reader.varint()?),
                request: read_request(&mut reader)?,
                body: Arc::from(reader.bytes()?),
            }),
            TAG_REPLICAS => Self::Replicas(quorate_crdt::Entry::decode(reader.bytes()?)?),
            TAG_SCALING => Self::Scaling(Box::new(Scaling {
                term: reader.varint()?,
                decided_at: Micros(reader.varint()?),
                orders: read_orders(&mut reader)?,
                state: SavedController::read(&mut reader)?,
            })),
            TAG_STOP => Self::Stop {
                worker: NodeId(reader.varint()?),
            },
            TAG_WRITE => Self::Write {
                value: reader.varint()?,
            },
            _ => return Err(Reader::bad_value(offset, "a command")),
        };
        reader.finish()?;
        Ok(command)
    }
}

impl Scaling {
    fn orders_as_json(&self) -> Vec<u8> {
        serde_json::to_vec(&self.orders).expect("plain data has a JSON form")
    }
}

fn read_orders(reader: &mut Reader<'_>) -> Result<Vec<Effect>, DecodeError> {
    let offset = reader.offset();
    let text = str::from_utf8(reader.bytes()?).ok();
    text.and_then(|text| json::read(&json::tree(text).ok()?).ok())
        .ok_or_else(|| Reader::bad_value(offset, "the orders of an autoscaler as JSON"))
}

fn read_request(reader: &mut Reader<'_>) -> Result<u32, DecodeError> {
    let offset = reader.offset();
    u32::try_from(reader.varint()?).map_err(|_| Reader::bad_value(offset, "a 32-bit number"))
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client(command) => command.fmt(f),
            Self::Replicas(entry) => match entry {
                quorate_crdt::Entry::Fence { replica } => write!(f, "fence {replica}"),
                quorate_crdt::Entry::Close { replica, at, .. } => {
                    write!(f, "close {replica} at {at}")
                }
                quorate_crdt::Entry::Readmit { replica, .. } => write!(f, "admit {replica}"),
                quorate_crdt::Entry::Expire { replica, .. } => write!(f, "expire {replica}"),
            },
            Self::Scaling(scaling) => scaling.fmt(f),
            Self::Stop { worker } => write!(f, "stop {worker}"),
            Self::Write { value } => write!(f, "write {}", crate::writes::letter(*value)),
        }
    }
}

impl fmt::Display for ClientCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match sessions::Command::decode(&self.body) {
            Ok(sessions::Command::Open) => f.write_str("open a session"),
            Ok(sessions::Command::Close { .. }) => f.write_str("close a session"),
            Ok(sessions::Command::Call(call)) => match Operation::decode(call.payload) {
                Ok(operation) => operation.fmt(f),
                Err(error) => error.fmt(f),
            },
            Err(error) => error.fmt(f),
        }
    }
}

impl fmt::Display for Scaling {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(order) = self.orders.last() else {
            return f.write_str("scaling evaluated");
        };
        match order {
            Effect::Drain { nodes, .. } => write!(f, "drain {}", list(nodes)),
            Effect::CancelDrain { nodes, .. } => write!(f, "cancel draining {}", list(nodes)),
            Effect::ScaleTo { from, to, .. } => write!(f, "scale from {from} to {to}"),
        }
    }
}

fn list(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    names.join(" ")
}

#[cfg(test)]
mod tests {
    use quorate_autoscale::controller::OrderId;
    use quorate_crdt::{Entry, ReplicaId};

    use super::*;

    #[test]
    fn commands_survive_a_round_trip() {
        let order = OrderId { term: 3, number: 1 };
        let scaling = Scaling {
            term: 3,
            decided_at: Micros(12_345),
            orders: vec![Effect::Drain {
                order,
                nodes: vec![NodeId(7)],
            }],
            state: SavedController::default(),
        };
        let client = ClientCommand {
            client: NodeId(1_001),
            request: 9,
            body: sessions::Command::Open.encode(),
        };
        let replica = ReplicaId::first(NodeId(7));
        for command in [
            Command::Client(client),
            Command::Replicas(Entry::Fence { replica }),
            Command::Scaling(Box::new(scaling)),
            Command::Stop { worker: NodeId(7) },
            Command::Write { value: 300 },
        ] {
            assert_eq!(Command::decode(&command.encode()), Ok(command));
        }
        assert!(Command::decode(b"nonsense").is_err());
    }
}
