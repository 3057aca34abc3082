//! Explains each bug: how to find the step at which it acts, what the correct rule does there, and what a user loses.
//!
//! `{node}` and `{detail}` are filled in from the run.

use quorate_raft::Role;
use quorate_sim::{FlightKind, NoticeKind};

use super::cause::Sign::{self, Before, Differs, LastViolation, StateDiffers, Violation};
use super::cause::is_crash;

/// The explanation of one bug.
#[derive(Debug)]
pub(super) struct Explanation {
    bug: &'static str,
    pub(super) sign: Sign,
    /// What a node does wrong at that step.
    pub(super) mistake: &'static str,
    /// What happens there without the bug.
    pub(super) correct: &'static str,
    /// What a user loses through the bug.
    pub(super) loss: &'static str,
}

impl Explanation {
    /// The explanation of the card with this bug.
    pub(super) fn of(bug: &str) -> &'static Self {
        let found = EXPLANATIONS
            .iter()
            .find(|explanation| explanation.bug == bug);
        found.expect("every card has an explanation")
    }
}

const LOST_EDIT: &str = "An edit that was saved disappears, or never reaches some replicas.";
const LOST_DELETE: &str = "Deleted data stays or comes back, and no later sync removes it.";
const DIVERGENCE: &str = "Replicas show different data, and no later sync repairs them.";
const LOST_WRITE: &str = "A write that the cluster confirmed is gone.";
const SPLIT_BRAIN: &str =
    "Two nodes can lead at once and confirm conflicting writes, one of which is then lost.";
const OVER_BUDGET: &str =
    "The change budget no longer limits how fast the fleet and its cost grow.";

static EXPLANATIONS: &[Explanation] = &[
    Explanation {
        bug: "delta_attaches",
        sign: Violation("but does not show it"),
        mistake: "{node} merges a delta although it missed the one before, and counts the missed events as seen.",
        correct: "{node} rejects the delta and asks for the events that it lacks.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "full_state_is_joined",
        sign: Violation("its counter fell back"),
        mistake: "{node} replaces its state with a full state from a peer, which lacks the edits that {node} has not \
                  sent yet.",
        correct: "{node} merges the full state into its own, and keeps its edits.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "durable_before_shown",
        sign: LastViolation(" sent "),
        mistake: "{node} sends an edit that is not on its disk yet. After a crash, it keeps its replica ID, and \
                  gives the same event ID to another edit.",
        correct: "{node} holds the edit back until the disk has confirmed it.",
        loss: DIVERGENCE,
    },
    Explanation {
        bug: "counter_outlives_events",
        sign: Violation("restarted as"),
        mistake: "{node} restarts under its old ID and counts on from its last live event, so its next edits reuse \
                  IDs that its peers have seen.",
        correct: "{node} starts a new session, so its next edits have IDs that no peer has seen.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "close_needs_equality",
        sign: Differs(is_append),
        mistake: "{node} proposes to close a departed replica, although some nodes lack its last events.",
        correct: "{node} waits until every node has the same events from that replica.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "forgetting_raises_floor",
        sign: Violation("discarded tombstones"),
        mistake: "{node} prunes a tombstone that a peer has not seen, and keeps no record of doing so.",
        correct: "{node} advances its pruning horizon, so it later sends that peer a full state, which removes the \
                  element.",
        loss: LOST_DELETE,
    },
    Explanation {
        bug: "delta_stays_above_floor",
        sign: Violation("still shows"),
        mistake: "{node} receives a delta from a peer that has pruned a tombstone, so it counts the delete as seen \
                  without applying it.",
        correct: "The peer sees that {node} is behind its pruning horizon, and sends a full state.",
        loss: LOST_DELETE,
    },
    Explanation {
        bug: "floor_comes_with_full_state",
        sign: Violation("discarded tombstones"),
        mistake: "{node} merges a full state without its pruning horizon, and so believes that it has tombstones \
                  that it never received.",
        correct: "{node} adopts the pruning horizon, so it passes the delete on in a full state.",
        loss: LOST_DELETE,
    },
    Explanation {
        bug: "superseding_add_is_journalled",
        sign: Violation("discarded tombstones"),
        mistake: "{node} adds an element again and leaves no tombstone for the earlier add, so its peers keep that \
                  add.",
        correct: "{node} leaves a tombstone, which removes the earlier add on every replica.",
        loss: LOST_DELETE,
    },
    Explanation {
        bug: "readmitted_keeps_dots",
        sign: Violation("which created only"),
        mistake: "{node} rejoins and gives a new ID to another replica's add. A delete of that copy misses the \
                  original.",
        correct: "{node} keeps the add's ID, so one delete removes it everywhere.",
        loss: LOST_DELETE,
    },
    Explanation {
        bug: "commits_own_term_only",
        sign: Violation("by counting replicas"),
        mistake: "{detail}. A later leader can still overwrite that entry.",
        correct: "{node} waits until a majority also has an entry of its own term.",
        loss: LOST_WRITE,
    },
    Explanation {
        bug: "vote_is_durable",
        sign: LastViolation("sent its vote"),
        mistake: "{detail}. After a crash, it has forgotten that vote and votes again.",
        correct: "{node} answers only once the vote is on its disk.",
        loss: SPLIT_BRAIN,
    },
    Explanation {
        bug: "ack_is_durable",
        sign: LastViolation("acknowledged index"),
        mistake: "{detail}. The leader counts a copy that a crash erases.",
        correct: "{node} answers only once the entry is on its disk, so the client gets no confirmation yet.",
        loss: LOST_WRITE,
    },
    Explanation {
        bug: "commit_needs_quorum",
        sign: LastViolation("without a quorum"),
        mistake: "{detail}.",
        correct: "{node} waits until a majority has stored the entry, so the client gets no confirmation yet.",
        loss: LOST_WRITE,
    },
    Explanation {
        bug: "leader_checks_quorum",
        sign: Differs(is_role_change),
        mistake: "{node} has not heard from a majority for an election timeout, but stays leader. Its heartbeats \
                  prevent an election.",
        correct: "{node} steps down, and the others elect a leader that can hear them.",
        loss: "The cluster accepts no writes, although a majority of its nodes is healthy.",
    },
    Explanation {
        bug: "pre_vote_checks_log",
        sign: Differs(is_role_change),
        mistake: "{node} wins a pre-vote although its log is out of date, and starts an election that it cannot win.",
        correct: "The other nodes refuse the pre-vote, so {node} does not raise the term.",
        loss: "The cluster has no leader and accepts no writes.",
    },
    Explanation {
        bug: "entries_before_hard_state",
        sign: Before("cannot start", |kind, _| is_crash(kind)),
        mistake: "{node} crashes during a disk write that has stored the new commit index, but not yet the entries.",
        correct: "{node} stores the entries first, so it can start from any part of that write.",
        loss: "A node stays down until an operator replaces it.",
    },
    Explanation {
        bug: "transfer_skips_pre_vote",
        sign: Differs(is_role_change),
        mistake: "{node} is told to take over and asks for pre-votes, which the others refuse because they still \
                  hear the leader.",
        correct: "{node} skips the pre-vote and starts the election at once.",
        loss: "You cannot move leadership before maintenance, so stopping the leader causes an outage.",
    },
    Explanation {
        bug: "lease_allows_for_drift",
        sign: Violation("served a lease read"),
        mistake: "{detail}. By its slow clock, the lease has not expired.",
        correct: "{node} shortens its lease by the possible drift, so it must ask a majority before it answers.",
        loss: "A read returns an old value after a newer write was confirmed.",
    },
    Explanation {
        bug: "sessions_apply_once",
        sign: Violation("already been executed"),
        mistake: "{detail}.",
        correct: "{node} recognizes the retry by its number in the session, and skips it.",
        loss: "A write takes effect twice, and can overwrite a newer one.",
    },
    Explanation {
        bug: "cut_only_conflicts",
        sign: Violation("truncated its log"),
        mistake: "{detail}. The cause is a delayed append of older entries.",
        correct: "{node} sees that the append conflicts with nothing, and keeps its log.",
        loss: LOST_WRITE,
    },
    Explanation {
        bug: "bounds_hold",
        sign: LastViolation("decided to scale"),
        mistake: "{detail}.",
        correct: "{node} limits the target to the bounds.",
        loss: "You pay for more nodes than the maximum that you set.",
    },
    Explanation {
        bug: "cooldown_holds_both_directions",
        sign: Differs(is_decision),
        mistake: "{node} scales {detail} during the cooldown after a scale-out.",
        correct: "{node} keeps the fleet as it is until the cooldown ends.",
        loss: "Nodes are removed just after you paid to start them, and are missing at the next peak.",
    },
    Explanation {
        bug: "budget_window_slides",
        sign: Differs(is_decision),
        mistake: "{node} scales {detail}, because a new period has reset the change budget.",
        correct: "{node} counts every change within the last window, and waits.",
        loss: OVER_BUDGET,
    },
    Explanation {
        bug: "budget_share_is_of_the_start",
        sign: Differs(is_decision),
        mistake: "{node} scales {detail}, because it takes the percentage of a fleet that has already grown.",
        correct: "{node} takes the percentage of the size at the start of the window, and waits.",
        loss: OVER_BUDGET,
    },
    Explanation {
        bug: "returning_worker_rejoins",
        sign: Differs(is_new_term),
        mistake: "{node} ignores the leader that adds it to the Raft group again.",
        correct: "{node} accepts the leader's entries and catches up.",
        loss: "You pay for a node that never stores the log, so it cannot replace a failed voter.",
    },
    Explanation {
        bug: "old_log_is_not_membership",
        sign: Before("still lacks", |kind, _| *kind == NoticeKind::Ready),
        mistake: "{node} boots, finds its old log and acts as a member of the Raft group, which no longer sends it \
                  anything.",
        correct: "{node} starts as an outsider, and gets its updates from the leader until it is added again.",
        loss: "A node serves data that is out of date.",
    },
    Explanation {
        bug: "successor_finishes_removals",
        sign: Before("neither completed", |kind, _| is_elected(kind)),
        mistake: "{node} becomes leader and ignores the removal that its predecessor ordered.",
        correct: "{node} finds the unfinished removal in the log, and shuts the drained node down.",
        loss: "You keep paying for a node that serves nothing.",
    },
    Explanation {
        bug: "one_order_at_a_time",
        sign: Violation("issued order"),
        mistake: "{detail}.",
        correct: "{node} issues no order until the open one has finished.",
        loss: "The fleet shrinks faster than its load can be measured, and can end up too small.",
    },
    Explanation {
        bug: "cut_keeps_killers",
        sign: Violation("but does not show it"),
        mistake: "{node} receives part of a delta that removes an old value, but leaves out the write that replaced \
                  it.",
        correct: "The sender splits the delta so that both reach {node} together.",
        loss: "A value disappears from a replica until the rest of the delta arrives.",
    },
    Explanation {
        bug: "stamps_are_hybrid",
        sign: Violation("stamped write"),
        mistake: "{detail}.",
        correct: "{node} stamps its write later than every write that it has seen, whatever its clock says.",
        loss: "A newer write can lose to an older one, because one node's clock is behind.",
    },
    Explanation {
        bug: "reports_end_with_epoch",
        sign: Differs(is_append),
        mistake: "{node} proposes to close a departed replica, using a report that is older than the fence and omits \
                  its last event.",
        correct: "{node} discards the old reports, and waits for new ones from every node.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "freeze_is_durable",
        sign: Violation("but has only"),
        mistake: "{node} has fenced a replica without waiting for its disk, and now acknowledges events that a crash \
                  would erase.",
        correct: "{node} acknowledges only what its disk has confirmed, the fence included.",
        loss: "A crash can erase edits that other replicas believe to be saved.",
    },
    Explanation {
        bug: "fenced_is_not_heard",
        sign: Before("its counter fell back", is_merge_from_named),
        mistake: "{node} merges an update from {detail}, which it has fenced. The replicas then close {detail} \
                  without that update.",
        correct: "{node} rejects the update, and {detail} brings it along when it rejoins.",
        loss: LOST_EDIT,
    },
    Explanation {
        bug: "vote_outlives_role",
        sign: Before("changed its stored vote", |kind, _| is_role_change(kind)),
        mistake: "{node} steps down and erases its vote, so it could vote again in the same term.",
        correct: "{node} keeps its vote until the term ends.",
        loss: SPLIT_BRAIN,
    },
    Explanation {
        bug: "change_after_own_commit",
        sign: Violation("appended a membership change"),
        mistake: "{detail}.",
        correct: "{node} refuses the change until the earlier entry is applied.",
        loss: SPLIT_BRAIN,
    },
    Explanation {
        bug: "campaign_after_change",
        sign: Violation("not a quorum of the newest"),
        mistake: "{detail}.",
        correct: "{node} counts votes by the newest membership in its log, so these votes do not elect it.",
        loss: SPLIT_BRAIN,
    },
    Explanation {
        bug: "stale_write_proves_nothing",
        sign: StateDiffers,
        mistake: "{node} finishes an old disk write, and counts it for entries that a new leader has replaced since.",
        correct: "{node} waits for the disk write that holds the new entries.",
        loss: "A crash can erase an entry that was counted as stored, and with it a confirmed write.",
    },
];

fn is_append(kind: &NoticeKind) -> bool {
    matches!(
        kind,
        NoticeKind::Sent {
            kind: FlightKind::Append { entries: 1.. },
            ..
        }
    )
}

fn is_decision(kind: &NoticeKind) -> bool {
    matches!(kind, NoticeKind::Decided { .. })
}

fn is_elected(kind: &NoticeKind) -> bool {
    matches!(kind, NoticeKind::Role { to, .. } if *to == Role::Leader)
}

fn is_new_term(kind: &NoticeKind) -> bool {
    matches!(kind, NoticeKind::Term { .. })
}

fn is_role_change(kind: &NoticeKind) -> bool {
    matches!(kind, NoticeKind::Role { .. })
}

/// Whether a replica merges an update from the author of an event that the witness names.
fn is_merge_from_named(kind: &NoticeKind, witness: &str) -> bool {
    matches!(kind, NoticeKind::Merged { from, .. } if witness.contains(&format!(" {from}·")))
}
