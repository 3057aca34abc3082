//! What happens to a member.

use js_sys::Array;
use quorate_base::NodeId;
use quorate_raft::{Input, MemberChange, MembershipChange, Message, SnapshotOutcome, Transition};
use std::sync::Arc;
use wasm_bindgen::{JsCast, JsValue};

use super::config::nodes;
use quorate_wasm::argument::{self, Fields, property, shown};
use quorate_wasm::error::{Code, QuorateError};
use quorate_wasm::raft::exact;

const KINDS: &str = "tick, receive, propose, propose_batch, change_members, read, transfer, campaign, \
                     forget_leader, quiesce, persisted, applied, snapshot_taken, compact, snapshot_sent, \
                     unreachable";

/// An input: an object whose field `do` says which it is.
pub(super) fn read(input: &JsValue) -> Result<Input, QuorateError> {
    // Refuses what is no object.
    argument::keys(input, "input")?;
    let kind = property(input, "input", "do")?;
    let fields = |known: &[&str]| Fields::of(input, "input", &[&["do"], known].concat());
    let alone = |input: Input| fields(&[]).map(|_| input);
    let number = |key: &str| argument::whole(&fields(&[key])?.get(key)?, &format!("input.{key}"));
    match kind.as_string().as_deref() {
        Some("tick") => alone(Input::Tick),
        Some("receive") => {
            let bytes = argument::bytes(&fields(&["bytes"])?.get("bytes")?, "input.bytes")?;
            let message = Message::decode(&bytes)
                .map_err(|error| QuorateError::new(Code::BadBytes, error.to_string()))?;
            exact::check_message(&message)?;
            Ok(Input::Receive(message))
        }
        Some("propose") => {
            let payload = fields(&["payload"])?.get("payload")?;
            let payload = argument::bytes(&payload, "input.payload")?.into();
            Ok(Input::Propose { payload })
        }
        Some("propose_batch") => {
            let payloads = payloads(&fields(&["payloads"])?.get("payloads")?)?;
            Ok(Input::ProposeBatch { payloads })
        }
        Some("change_members") => {
            let known = ["voters", "witnesses", "learners", "remove", "transition"];
            let change = change(&fields(&known)?)?;
            Ok(Input::ProposeMembership { change })
        }
        Some("read") => Ok(Input::Read { id: number("id")? }),
        Some("transfer") => Ok(Input::TransferLeadership {
            to: NodeId(number("to")?),
        }),
        Some("campaign") => alone(Input::Campaign),
        Some("forget_leader") => alone(Input::ForgetLeader),
        Some("quiesce") => alone(Input::Quiesce),
        Some("persisted") => Ok(Input::Persisted { io: number("io")? }),
        Some("applied") => Ok(Input::Applied {
            index: number("index")?,
        }),
        Some("snapshot_taken") => Ok(Input::SnapshotTaken {
            index: number("index")?,
        }),
        Some("compact") => Ok(Input::Compact {
            index: number("index")?,
        }),
        Some("snapshot_sent") => {
            let fields = fields(&["to", "arrived"])?;
            let to = NodeId(argument::whole(&fields.get("to")?, "input.to")?);
            let arrived = argument::optional_flag(&fields.get("arrived")?, "input.arrived")?;
            let outcome = if arrived {
                SnapshotOutcome::Arrived
            } else {
                SnapshotOutcome::Failed
            };
            Ok(Input::SnapshotSent { to, outcome })
        }
        Some("unreachable") => Ok(Input::Unreachable {
            peer: NodeId(number("peer")?),
        }),
        _ => {
            let what = format!("input.do is {}; expected one of {KINDS}", shown(&kind));
            Err(QuorateError::bad_argument(what))
        }
    }
}

fn payloads(value: &JsValue) -> Result<Vec<Arc<[u8]>>, QuorateError> {
    let Some(list) = value.dyn_ref::<Array>().filter(|_| Array::is_array(value)) else {
        let what = format!("input.payloads must be an array, not {}", shown(value));
        return Err(QuorateError::bad_argument(what));
    };
    let payload = |value: JsValue| argument::bytes(&value, "a payload in input.payloads");
    list.iter()
        .map(|value| payload(value).map(Into::into))
        .collect()
}

/// What happens to each node of a list.
type ToMember = fn(NodeId) -> MemberChange;

/// A change of membership. Nothing at all leaves a joint configuration.
fn change(fields: &Fields<'_>) -> Result<MembershipChange, QuorateError> {
    let kinds: [(&str, ToMember); 4] = [
        ("remove", MemberChange::Remove),
        ("voters", MemberChange::AddVoter),
        ("witnesses", MemberChange::AddWitness),
        ("learners", MemberChange::AddLearner),
    ];
    let mut changes = Vec::new();
    for (key, change) in kinds {
        let nodes = nodes(&fields.get(key)?, &format!("input.{key}"))?;
        changes.extend(nodes.into_iter().map(change));
    }
    let transition = fields.get("transition")?;
    let transition = match transition.as_string().as_deref() {
        None if transition.is_undefined() => Transition::Auto,
        Some("auto") => Transition::Auto,
        Some("implicit") => Transition::Implicit,
        Some("explicit") => Transition::Explicit,
        _ => {
            let what = "input.transition must be auto, implicit or explicit, not";
            let what = format!("{what} {}", shown(&transition));
            return Err(QuorateError::bad_argument(what));
        }
    };
    Ok(MembershipChange {
        transition,
        changes,
    })
}
