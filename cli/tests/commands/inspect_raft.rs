//! `quorate inspect` on the directory of a Raft node.

use std::collections::BTreeMap;
use std::fs;

use quorate::raft::sessions::{Call, Command};
use quorate::raft::{Config, Input, MemberChange, Membership, MembershipChange, Raft, Restored};
use quorate::{Micros, NodeId};
use quorate_host::Framing;
use quorate_host::machine::encode;
use serde_json::json;

use crate::common::{folder, json, quorate, refusal};

/// Entry 2 adds a learner. Entries 3 and 4 have the commands of the two kinds of node.
fn journal() -> Vec<u8> {
    let members = Membership::of_voters([NodeId(1)]).unwrap();
    let mut raft = Raft::new(
        Config::new(NodeId(1)),
        Restored::fresh(members),
        Micros::ZERO,
    )
    .unwrap();
    let propose = |payload: &[u8]| {
        let call = Command::Call(Call {
            session: 1,
            sequence: 1,
            acknowledged: 0,
            payload,
        });
        Input::Propose {
            payload: [&[0; 8], &*call.encode()].concat().into(),
        }
    };
    let named = encode(&BTreeMap::from([(7, String::from("\u{202e}"))])).unwrap();
    let change = MembershipChange::one(MemberChange::AddLearner(NodeId(2)));
    let now = Micros::from_secs(1);
    for mut input in [
        Input::Tick,
        Input::ProposeMembership { change },
        propose(&Framing::Binary.join([&*named, &[1, 255]])),
        propose(br#"[{"buy":1}]"#),
    ] {
        while let Some(persist) = &raft.step(now, input).unwrap().persist {
            input = Input::Persisted { io: persist.io };
        }
        raft.step(
            now,
            Input::Applied {
                index: raft.commit_index(),
            },
        )
        .unwrap();
    }
    raft.journal_after(0)
}

#[test]
fn a_stopped_node_is_shown_and_left_unchanged() {
    let directory = folder("raft-node");
    let torn = [journal(), vec![0; 3]].concat();
    fs::create_dir_all(&directory).unwrap();
    fs::write(format!("{directory}/journal"), &torn).unwrap();
    fs::write(
        format!("{directory}/node.json"),
        r#"{"id":1,"disk":"00000000000000a1","peers":{}}"#,
    )
    .unwrap();

    let report = json(&["inspect", &directory, "--json", "--limit", "2"]);
    let facts = ["voters", "learners", "term", "last_index", "torn_bytes"].map(|key| &report[key]);
    assert_eq!(json!(facts), json!([[1], [2], 1, 4, 3]));
    assert_eq!(report["entries"][1]["commands"], json!([{ "buy": 1 }]));
    let text = quorate(&["inspect", &directory, "--entry", "3"]).stdout;
    assert!(
        text.contains(r#"0: {"7":"\u202e"}"#) && text.contains(r#"1: "0x01ff""#),
        "{text}"
    );
    assert!(refusal(&["inspect", &directory, "--entry", "9"]).contains("not in the log"));
    assert_eq!(fs::read(format!("{directory}/journal")).unwrap(), torn);
    assert_eq!(fs::read_dir(directory).unwrap().count(), 2);
}
