//! What a node remembers once a majority has outvoted it, and when it may use its data again.

use serde_json::Value;

use crate::error::OpenError;
use crate::frame::AuditKind;
use crate::options::Options;
use crate::roster_file::hex;
use crate::stored::{State, Stored};

/// A majority of the voters has another result or another snapshot than this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "this node has diverged from the majority: the {} at index {index} differs; check that {}; then restart \
     this node. If it still refuses, remove it from its group, and add one with a new ID. If the difference is \
     harmless, set the option `divergence` to warn",
    kind_name(*kind), advice(*kind)
)]
pub struct Outvoted {
    /// Whether the replies to a command or the bytes of a snapshot differ.
    pub kind: AuditKind,
    /// The log index at which they differ.
    pub index: u64,
    /// The hash of the majority. The peers forget it after a few thousand entries.
    pub(crate) hash: u64,
}

impl Outvoted {
    pub(crate) fn to_json(self) -> alloc::string::String {
        let Self { kind, index, hash } = self;
        alloc::format!(r#"["{}",{index},"{hash:016x}"]"#, kind_name(kind))
    }

    pub(crate) fn from_json(json: &Value) -> Option<Self> {
        let mut kinds = AuditKind::ALL.into_iter();
        Some(Self {
            kind: kinds.find(|kind| json[0] == kind_name(*kind))?,
            index: json[1].as_u64()?,
            hash: hex(&json[2])?,
        })
    }
}

impl Stored {
    /// Returns the difference that the node has to replay before it runs, if there is one.
    ///
    /// Fails if the state from which the node starts already has the effect of that entry. No replay undoes that.
    pub(crate) fn check_outvoted(&self, options: &Options) -> Result<Option<Outvoted>, OpenError> {
        let Some(outvoted) = self.outvoted.filter(|it| options.stops_on(it.kind)) else {
            return Ok(None);
        };
        let state_index = match self.state {
            State::Resumed => self.restored.applied_index,
            _ => self.restored.snapshot.position.index,
        };
        if state_index >= outvoted.index {
            return Err(OpenError::Diverged(outvoted));
        }
        Ok(Some(outvoted))
    }
}

fn kind_name(kind: AuditKind) -> &'static str {
    match kind {
        AuditKind::Result => "result",
        AuditKind::Snapshot => "snapshot",
    }
}

fn advice(kind: AuditKind) -> &'static str {
    match kind {
        AuditKind::Result => {
            "`apply` is deterministic, that it reports a failure of its storage, and that a release which changes \
             its results raises `version`"
        }
        AuditKind::Snapshot => {
            "`apply` is deterministic, and that equal states serialize to equal bytes"
        }
    }
}
