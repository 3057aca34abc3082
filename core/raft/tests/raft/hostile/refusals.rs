//! Every reason for which an input is refused, at least once, and what it says.

use std::sync::Arc;

use quorate_base::Micros;
use quorate_raft::{
    Body, Boundary, Cause, Entries, Entry, EntryKind, Forwarding, Input, MAX_BATCH, MemberChange,
    MembershipChange, Message, Raft, ReadPolicy, RemovalPolicy, Snapshot, SnapshotContent,
    StepError, Transition, Verdict,
};
use quorate_testkit::{Cluster, n};

use super::roles::{self, Posed, message, stepped};

/// The place of a variant among all of them. A new one has to be reached here.
fn place(error: &StepError) -> usize {
    match error {
        StepError::WrongRecipient { .. } => 0,
        StepError::UnknownSender { .. } => 1,
        StepError::TermOutOfRange { .. } => 2,
        StepError::FromTheFuture { .. } => 3,
        StepError::ImpossiblePosition { .. } => 4,
        StepError::UnknownRound { .. } => 5,
        StepError::EntryTerm { .. } => 6,
        StepError::PrefixHashMismatch { .. } => 7,
        StepError::OverwritesCommitted { .. } => 8,
        StepError::SecondLeader { .. } => 9,
        StepError::CommitBeyondLog { .. } => 10,
        StepError::AnswerBeyondLog { .. } => 11,
        StepError::NoLeader => 12,
        StepError::NotLeader { .. } => 13,
        StepError::Removed => 14,
        StepError::BatchSize { .. } => 15,
        StepError::TooMuchUncommitted { .. } => 16,
        StepError::MembershipPending { .. } => 17,
        StepError::Membership(_) => 18,
        StepError::BrokenChange { .. } => 19,
        StepError::NotAProposal { .. } => 20,
        StepError::NotTransferable { .. } => 21,
        StepError::NotElectable => 22,
        StepError::LeaseHeld { .. } => 23,
        StepError::NotIdle => 24,
        StepError::QuiescedBeyondLog { .. } => 25,
        StepError::SnapshotOutOfRange { .. } => 26,
        StepError::CompactsBeyondSnapshot { .. } => 27,
        StepError::UnknownPeer { .. } => 28,
        StepError::UnknownIo { .. } => 29,
        StepError::AppliedOutOfRange { .. } => 30,
    }
}

/// How many places there are.
const PLACES: usize = 31;

/// An input, the node that refuses it, and what that says.
struct Case {
    raft: Raft,
    now: Micros,
    input: Input,
    says: &'static str,
}

impl Case {
    fn of(raft: Raft, now: Micros, input: Input) -> Self {
        Self {
            raft,
            now,
            input,
            says: "",
        }
    }

    fn says(mut self, says: &'static str) -> Self {
        self.says = says;
        self
    }
}

#[test]
fn every_refusal_is_reached_and_reads_well() {
    let mut reached = [false; PLACES];
    let cases = [
        positions(),
        messages(),
        answers(),
        proposals(),
        memberships(),
        elections(),
        reports(),
    ];
    for case in cases.into_iter().flatten() {
        let mut raft = case.raft.clone();
        let what = format!("{:?}", case.input);
        let Err(error) = raft.step(case.now, case.input) else {
            panic!("{what} is taken");
        };
        assert_eq!(error.to_string(), case.says, "{what}");
        assert_eq!(format!("{raft:?}"), format!("{:?}", case.raft), "{what}");
        reached[place(&error)] = true;
    }
    let missed: Vec<_> = (0..PLACES).filter(|place| !reached[*place]).collect();
    assert!(missed.is_empty(), "nothing reaches the variants {missed:?}");
}

/// An input to a node of the group.
fn to(group: &Cluster, id: u64, input: Input) -> Case {
    Case::of(group.raft(n(id)).clone(), group.now, input)
}

/// A message to a node of the group, in the term of that.
fn said(group: &Cluster, from: u64, id: u64, body: Body) -> Case {
    let message = message(from, group.raft(n(id)), body);
    to(group, id, Input::Receive(message))
}

fn append(previous: (u64, u64), entries: Entries) -> Body {
    Body::Append {
        previous_index: previous.0,
        previous_term: previous.1,
        entries,
        commit_index: 0,
    }
}

fn offered(index: u64, prefix_hash: u128) -> Body {
    let position = Boundary {
        index,
        term: 1,
        prefix_hash,
    };
    let membership = roles::members();
    Body::Snapshot {
        snapshot: Arc::new(Snapshot {
            position,
            membership,
        }),
        content: SnapshotContent::State,
    }
}

/// One entry of a term, after a log of this hash.
fn entry(previous_hash: u128, term: u64, kind: EntryKind) -> Entries {
    let entry = Entry::new(previous_hash, term, kind, Arc::default());
    Entries::new(previous_hash, vec![entry]).unwrap()
}

/// Places in a log where none can be. The log of the group is a no-op and five commands of term 1,
/// committed everywhere.
fn positions() -> Vec<Case> {
    let group = roles::led_group();
    let refused = |from, body| said(&group, from, 2, body);
    let hash = |index| group.raft(n(2)).log().prefix_hash_at(index).unwrap();
    let after = |index, term| entry(hash(index), term, EntryKind::NoOp);
    let pre_vote = |last_index, last_term| Body::PreVote {
        last_index,
        last_term,
    };
    // A candidate has no entry of its own term yet.
    let vote = Body::Vote {
        last_index: 4,
        last_term: 1,
        cause: Cause::Election,
    };
    let strange = entry(7, 1, EntryKind::NoOp);
    let mut overwriting = message(3, group.raft(n(2)), append((5, 1), after(5, 2)));
    overwriting.term = 2;
    vec![
        refused(3, pre_vote(4, 0)).says("n3 sent an invalid log position: index 4, term 0"),
        refused(3, pre_vote(4, 2)).says("n3 sent an invalid log position: index 4, term 2"),
        refused(3, vote).says("n3 sent an invalid log position: index 4, term 1"),
        refused(1, offered(0, 0)).says("n1 sent an invalid log position: index 0, term 1"),
        refused(1, offered(6, 7)).says("the prefix hash of entry 6 does not match the log"),
        refused(1, append((6, 1), after(6, 2))).says("appended entry 7 has out-of-order term 2"),
        refused(1, append((6, 1), strange))
            .says("the prefix hash of entry 6 does not match the log"),
        refused(1, append((6, 1), Entries::none(7)))
            .says("the prefix hash of entry 6 does not match the log"),
        // Another payload where the logs already agree.
        refused(1, append((4, 1), after(4, 1)))
            .says("the prefix hash of entry 5 does not match the log"),
        to(&group, 2, Input::Receive(overwriting))
            .says("append would overwrite committed entry 6 (commit index 6)"),
    ]
}

fn messages() -> Vec<Case> {
    let group = roles::led_group();
    let refused = |from, body| said(&group, from, 2, body);
    let heartbeat = |commit_index| Body::Heartbeat {
        commit_index,
        round: 9,
        sent_at: Micros(0),
    };
    let verdict = Verdict::Granted;
    let pre_vote_reply = Body::PreVoteReply {
        verdict: Verdict::Refused,
        proposed_term: 5,
    };
    let hash = group.raft(n(2)).log().last_prefix_hash();
    let changed = entry(hash, 1, EntryKind::Membership);
    let altered = |from, body, alter: fn(&mut Message)| {
        let mut message = message(from, group.raft(n(2)), body);
        alter(&mut message);
        to(&group, 2, Input::Receive(message))
    };
    vec![
        altered(1, heartbeat(6), |it| it.to = n(3)).says("the message is for another node, n3"),
        altered(1, heartbeat(6), |it| it.term = 1 << 61)
            .says("term 2305843009213693952 in a message from n1 is out of range"),
        altered(3, Body::VoteReply { verdict }, |it| it.term = 5)
            .says("n3 refers to term 5, but this node is only in term 1"),
        refused(3, pre_vote_reply).says("n3 refers to term 5, but this node is only in term 1"),
        refused(1, append((6, 1), changed)).says("n1 sent an invalid membership change"),
        refused(3, heartbeat(6)).says("n3 claims to lead term 1, which n1 leads"),
        refused(1, heartbeat(7)).says("heartbeat commits index 7, but the log ends at 6"),
        refused(1, Body::Quiesce { commit_index: 9 })
            .says("told to quiesce at index 9, but the log ends at 6"),
    ]
}

fn answers() -> Vec<Case> {
    let group = roles::led_group();
    let refused = |from, body| said(&group, from, 1, body);
    let forwarded = |kind| Body::Propose {
        kind,
        payload: Arc::default(),
    };
    let accepted = |match_index| Body::AppendAccepted { match_index };
    let unasked = Body::HeartbeatReply {
        round: 99,
        sent_at: Micros(0),
    };
    vec![
        refused(6, accepted(6)).says("sender n6 is not a known peer"),
        refused(1, accepted(6)).says("sender n1 is not a known peer"),
        refused(2, accepted(7)).says("n2 replied about index 7, but the log ends at 6"),
        refused(2, unasked).says("n2 acknowledged heartbeat 99, which was never sent"),
        refused(2, forwarded(EntryKind::NoOp)).says("n2 forwarded an invalid proposal"),
        refused(2, forwarded(EntryKind::Membership)).says("n2 sent an invalid membership change"),
        refused(2, Body::TransferLeadership { to: n(4) })
            .says("cannot transfer leadership to n4: not a full voter"),
    ]
}

fn one(payload: &[u8]) -> Input {
    Input::Propose {
        payload: payload.into(),
    }
}

fn change<const N: usize>(changes: [MemberChange; N]) -> Input {
    Input::ProposeMembership {
        change: MembershipChange {
            transition: Transition::Auto,
            changes: changes.into(),
        },
    }
}

fn proposals() -> Vec<Case> {
    let group = roles::led_group();
    let batch = |proposals| Input::ProposeBatch {
        payloads: vec![Arc::default(); proposals],
    };
    let lone = stepped(group.raft(n(2)), group.now, Input::ForgetLeader);
    let silent = roles::group(|config| config.forwarding = Forwarding::Off);
    let mut full = roles::group(|config| config.max_uncommitted_bytes = 10);
    full.input(n(1), one(&[0; 11])).unwrap();
    let mut retired = roles::group(|config| config.removal = RemovalPolicy::KeepLeading);
    let removal = change([MemberChange::Remove(n(1))]);
    retired.input(n(1), removal).unwrap();
    retired.settle();
    vec![
        to(&group, 1, batch(0)).says("a batch must have 1 to 1048576 proposals, not 0"),
        to(&group, 1, batch(MAX_BATCH + 1))
            .says("a batch must have 1 to 1048576 proposals, not 1048577"),
        Case::of(lone, group.now, one(b"x")).says("no leader is known"),
        to(&silent, 2, one(b"x")).says("not the leader; the leader is n1"),
        to(&full, 1, one(b"x")).says("11 bytes are uncommitted (limit 10); retry later"),
        to(&retired, 1, one(b"x")).says("this leader is no longer a voter of the group"),
    ]
}

fn memberships() -> Vec<Case> {
    let group = roles::led_group();
    let refused = |input| to(&group, 1, input);
    let mut posed = roles::all().into_iter();
    let joint = posed.find(|posed| posed.name == "joint leader");
    let Posed { raft, now, .. } = joint.unwrap();
    let leave = Input::ProposeMembership {
        change: MembershipChange::leave(),
    };
    let mut changing = group.raft(n(1)).clone();
    let learner = || change([MemberChange::AddLearner(n(6))]);
    changing.step(group.now, learner()).unwrap();
    vec![
        Case::of(raft, now, learner())
            .says("the group is in a joint configuration; leave it first"),
        Case::of(changing, group.now, learner())
            .says("retry the membership change after entry 7 is applied (applied index: 6)"),
        refused(leave).says("the group is not in a joint configuration"),
        refused(change([MemberChange::AddLearner(n(4))]))
            .says("node n4 cannot change to or from a witness: remove it, then add it again"),
        refused(change([1, 2, 3].map(|id| MemberChange::Remove(n(id)))))
            .says("the group needs a voter that can lead"),
        refused(change(
            [5, 6, 7, 8, 9, 10].map(|id| MemberChange::AddVoter(n(id))),
        ))
        .says("a group can have at most 9 voters, not 10"),
    ]
}

fn elections() -> Vec<Case> {
    let group = roles::led_group();
    let lease = ReadPolicy::Lease { max_drift_ppm: 0 };
    let trusting = roles::group(|config| config.reads = lease);
    let promised = "cannot campaign until the leader's lease ends at 1.300 s";
    vec![
        to(&group, 4, Input::Campaign).says("this node is not eligible to lead"),
        to(&trusting, 2, Input::Campaign).says(promised),
        to(&trusting, 2, Input::ForgetLeader).says(promised),
        to(&group, 2, Input::Quiesce).says("not the leader; the leader is n1"),
        Case::of(roles::ahead(&group), group.now, Input::Quiesce)
            .says("cannot quiesce: a member lags or work is pending"),
    ]
}

fn reports() -> Vec<Case> {
    let group = roles::led_group();
    let refused = |input| to(&group, 1, input);
    vec![
        refused(Input::TransferLeadership { to: n(5) })
            .says("cannot transfer leadership to n5: not a full voter"),
        refused(Input::Unreachable { peer: n(6) }).says("n6 is not a follower of this node"),
        refused(Input::Persisted { io: 99 }).says("write 99 was never requested; the latest is 7"),
        refused(Input::Applied { index: 7 }).says("applied index 7 is outside 6..=6"),
        refused(Input::Applied { index: 5 }).says("applied index 5 is outside 6..=6"),
        refused(Input::SnapshotTaken { index: 7 }).says("snapshot index 7 is outside 0..=6"),
        refused(Input::Compact { index: 1 })
            .says("cannot compact to index 1: the snapshot ends at 0"),
    ]
}
