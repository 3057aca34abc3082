//! What to try next: one thing at a time, from the first crash to a rising load.
//!
//! It stands where the facts of a selection would, so it is never in the way. A step that was taken, by whatever
//! button, is not offered again, and all of them can be dismissed.

use leptos::prelude::*;
use quorate::NodeId;
use quorate_sim::{Action, ProcessState, Snapshot};

use crate::icon::{Icon, IconName};
use crate::partition;
use crate::protocol::Door;
use crate::state::LabState;
use crate::tab::Tab;

/// The key under which it is stored that the steps were taken or dismissed.
const STORAGE_KEY: &str = "quorate.invited";

/// What is added on both sides of a partition.
const ELEMENT: &str = "milk";

/// A step, in the order in which they are offered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Crash,
    Restart,
    Cut,
    AddOnBothSides,
    Heal,
    Load,
    Over,
}

impl Step {
    /// What is left to try. Without a leader there is nothing to do to it.
    fn after(self, picture: &Snapshot) -> Self {
        let is_cut = picture.sides.len() > 1;
        let is_down = crashed(picture).is_some();
        match self {
            Self::Crash if is_down => Self::Restart,
            Self::Restart if !is_down => Self::Cut,
            Self::Cut if is_cut => Self::AddOnBothSides,
            Self::AddOnBothSides | Self::Heal if !is_cut => Self::Load,
            Self::AddOnBothSides if is_on_both_sides(picture) => Self::Heal,
            step => step,
        }
    }

    /// The node that it is about; nothing if there is none now.
    fn node(self, picture: &Snapshot) -> Option<NodeId> {
        match self {
            Self::Crash | Self::Cut => picture.leader,
            Self::Restart => crashed(picture).filter(|_| picture.leader.is_some()),
            Self::AddOnBothSides | Self::Heal | Self::Load => {
                picture.nodes.first().map(|view| view.id)
            }
            Self::Over => None,
        }
    }

    /// The button, and what it is good for.
    fn words(self, node: NodeId) -> (String, &'static str) {
        match self {
            Self::Crash => (
                format!("Crash the leader, {node}"),
                "The others notice its silence, and elect another.",
            ),
            Self::Restart => (
                format!("Start {node} again"),
                "It finds its log on its disk, and is sent the rest.",
            ),
            Self::Cut => (
                format!("Cut {node} off with a minority"),
                "Only one side can still commit.",
            ),
            Self::AddOnBothSides => (
                format!("Add “{ELEMENT}” on both sides"),
                "Neither waits for the other.",
            ),
            Self::Heal => (
                "Heal the network".into(),
                "Both sides will show the same, and nothing is lost.",
            ),
            Self::Load => (
                "Let a crowd come".into(),
                "The leader orders more nodes, and says why.",
            ),
            Self::Over => (String::new(), ""),
        }
    }

    fn take(self, state: LabState, node: NodeId) {
        let picture = state.frame.get_untracked();
        match self {
            Self::Crash => state.act(Action::Crash { node }),
            Self::Restart => state.act(Action::Restart { node }),
            Self::Cut => state.act(Action::Partition {
                groups: partition::around(&picture, node),
            }),
            Self::AddOnBothSides => {
                state.tab.set(Tab::Sets);
                for node in picture
                    .sides
                    .iter()
                    .filter_map(|side| side.first().copied())
                {
                    let element = ELEMENT.into();
                    state.act(Action::Add { node, element });
                }
            }
            Self::Heal => state.act(Action::Heal),
            Self::Load => state.open(Door::Preset("flash-crowd".into())),
            Self::Over => {}
        }
    }
}

/// A node that is down.
fn crashed(picture: &Snapshot) -> Option<NodeId> {
    let mut nodes = picture.nodes.iter();
    let down = nodes.find(|view| view.process == ProcessState::Crashed);
    down.map(|view| view.id)
}

/// Whether the element was added on every side of a partition.
fn is_on_both_sides(picture: &Snapshot) -> bool {
    let has = |node: &NodeId| {
        let mut replicas = picture.sets.replicas.iter();
        let replica = replicas.find(|replica| replica.node == *node);
        replica.is_some_and(|replica| replica.elements.iter().any(|e| e.name == ELEMENT))
    };
    picture.sides.iter().all(|side| side.iter().any(has))
}

/// The step that is next. It outlives the invitation, which makes way for every selection.
#[derive(Clone, Copy, Debug)]
pub(super) struct Next(RwSignal<Step>);

impl Next {
    /// Goes on with what happens in any run, as long as the caller's owner lives.
    pub(super) fn follow(state: LabState) -> Self {
        let step = RwSignal::new(if is_dismissed() {
            Step::Over
        } else {
            Step::Crash
        });
        Effect::new(move |_| {
            let next = step.get().after(&state.reading.read());
            if next != step.get_untracked() {
                step.set(next);
            }
        });
        Self(step)
    }

    /// Nothing more is offered, at later visits either.
    fn end(self) {
        self.0.set(Step::Over);
        if let Ok(Some(storage)) = window().local_storage() {
            // A browser that stores nothing invites again next time.
            let _ = storage.set_item(STORAGE_KEY, "dismissed");
        }
    }
}

/// The invitation, or what else there is to say while nothing is selected.
#[component]
pub(super) fn Invitation(
    next: Next,
    /// What is said where there is nothing to try.
    hint: Signal<String>,
) -> impl IntoView {
    let (state, Next(step)) = (expect_context::<LabState>(), next);
    // A lesson has its own tasks.
    let is_lesson = move || state.tab.get() == Tab::Lessons;
    let node = Memo::new(move |_| {
        let node = step.get().node(&state.reading.read());
        node.filter(|_| !is_lesson())
    });
    let card = move || {
        let now = step.get();
        let node = node.get()?;
        let (words, reason) = now.words(node);
        let take = move |_| {
            now.take(state, node);
            if now == Step::Load {
                next.end();
            }
        };
        Some(view! {
            <div class="invitation" role="group" aria-label="Try this">
                <button class="btn primary" type="button" on:click=take>
                    {words}
                </button>
                <span class="sub">{reason}</span>
                <button
                    class="btn ghost icon small"
                    type="button"
                    aria-label="No more suggestions"
                    title="No more suggestions"
                    on:click=move |_| next.end()
                >
                    <Icon name=IconName::Cross />
                </button>
            </div>
        })
    };
    move || card().map_or_else(|| view! { <p>{hint}</p> }.into_any(), IntoAny::into_any)
}

fn is_dismissed() -> bool {
    let storage = window().local_storage().ok().flatten();
    storage.is_some_and(|storage| {
        storage
            .get_item(STORAGE_KEY)
            .is_ok_and(|item| item.is_some())
    })
}

#[cfg(test)]
mod tests {
    use super::super::figure::tests::fresh;
    use super::*;

    #[test]
    fn steps_follow_what_happens_by_whatever_button() {
        let mut picture = fresh();
        assert_eq!(Step::Crash.after(&picture), Step::Crash);
        picture.nodes[0].process = ProcessState::Crashed;
        assert_eq!(Step::Crash.after(&picture), Step::Restart);
        assert_eq!(Step::Restart.after(&picture), Step::Restart);
        assert_eq!(Step::Restart.node(&picture), None, "without a leader");
        picture.nodes[0].process = ProcessState::Running;
        assert_eq!(Step::Restart.after(&picture), Step::Cut);
        let side = |ids: &[u64]| ids.iter().copied().map(NodeId).collect::<Vec<_>>();
        picture.sides = vec![side(&[3, 4, 5]), side(&[1, 2])];
        assert_eq!(Step::Cut.after(&picture), Step::AddOnBothSides);
        assert_eq!(Step::AddOnBothSides.after(&picture), Step::AddOnBothSides);
        picture.sides.clear();
        assert_eq!(Step::AddOnBothSides.after(&picture), Step::Load);
        assert_eq!(Step::Heal.after(&picture), Step::Load);
    }
}
