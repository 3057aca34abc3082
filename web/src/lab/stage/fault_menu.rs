//! The "More…" menus, which offer the node and link faults that have no button of their own.
//!
//! With these menus, the visitor can inject the same faults as a scenario. A menu applies its choice at once and then
//! resets, so that the same fault can be chosen twice in a row.

use leptos::prelude::*;
use quorate_base::{Micros, NodeId};
use quorate_raft::Role;
use quorate_sim::{Action, DiskChange, LinkChange, NodeView, ProcessState};

use crate::lab::state::LabState;

/// A menu item: its label and its action.
type Choice = (&'static str, Action);

/// The range of a slow disk's fsync time.
const SLOW_SYNC_MIN: Micros = Micros::from_millis(80);
const SLOW_SYNC_MAX: Micros = Micros::from_millis(160);
/// The range of a slow link's latency.
const HIGH_LATENCY_MIN: Micros = Micros::from_millis(150);
const HIGH_LATENCY_MAX: Micros = Micros::from_millis(300);
/// The bandwidth of a throttled link.
const THROTTLED_BYTES_PER_SECOND: u64 = 4_096;
/// The drift of a faulty clock: 2%.
const DRIFT_PPM: i32 = 20_000;
/// The size of a clock jump: one second.
const JUMP_MICROS: i64 = 1_000_000;

/// The items of a node's menu.
pub(in crate::lab) fn node_choices(view: &NodeView) -> Vec<Choice> {
    let node = view.id;
    let disk = DiskChange::of(node);
    let slow = DiskChange {
        sync_min: Some(SLOW_SYNC_MIN),
        sync_max: Some(SLOW_SYNC_MAX),
        ..disk
    };
    let torn = DiskChange {
        torn_permille: Some(1_000),
        ..disk
    };
    let skips_fsync = DiskChange {
        lying_permille: Some(1_000),
        ..disk
    };
    let kill = ("Kill the process", Action::Kill { node });
    let process = match view.process {
        ProcessState::Paused => vec![("Resume", Action::Resume { node }), kill],
        ProcessState::Crashed => vec![("Restart with empty disks", Action::RestartEmpty { node })],
        _ => vec![("Pause", Action::Pause { node }), kill],
    };
    let machine = [
        ("Disk: slow", Action::Disk(slow)),
        ("Disk: tear writes on a crash", Action::Disk(torn)),
        ("Disk: skip fsync", Action::Disk(skips_fsync)),
        ("Disk: back to normal", Action::MendDisk { node }),
        ("Disk: erase", Action::LoseDisk { node }),
        ("Clock: 2% fast", drift(node, DRIFT_PPM)),
        ("Clock: 2% slow", drift(node, -DRIFT_PPM)),
        ("Clock: no drift", drift(node, 0)),
        (
            "Clock: jump ahead 1 s",
            Action::Jump {
                node,
                by: JUMP_MICROS,
            },
        ),
        (
            "Clock: jump back 1 s",
            Action::Jump {
                node,
                by: -JUMP_MICROS,
            },
        ),
    ];
    let role = view.raft.as_ref().map(|raft| raft.role);
    let transfer = (role == Some(Role::Follower)).then_some((
        "Transfer leadership to this node",
        Action::Transfer { node },
    ));
    process.into_iter().chain(transfer).chain(machine).collect()
}

/// The items of a link's menu: each fault once for each direction.
pub(in crate::lab) fn link_choices(a: NodeId, b: NodeId) -> Vec<(String, Action)> {
    let one_way = |from: NodeId, to: NodeId| {
        let cut = Action::CutOneWay {
            from: vec![from],
            to: vec![to],
        };
        let link = LinkChange::between(from, to);
        let slow = LinkChange {
            latency_min: Some(HIGH_LATENCY_MIN),
            latency_max: Some(HIGH_LATENCY_MAX),
            ..link
        };
        let throttled = LinkChange {
            bytes_per_second: Some(THROTTLED_BYTES_PER_SECOND),
            ..link
        };
        let duplicating = LinkChange {
            duplicate_permille: Some(500),
            ..link
        };
        let ordered = LinkChange {
            overtake_permille: Some(0),
            ..link
        };
        [
            (format!("{from} to {to}: cut"), cut),
            (format!("{from} to {to}: high latency"), Action::Link(slow)),
            (
                format!("{from} to {to}: limit to 4 kB/s"),
                Action::Link(throttled),
            ),
            (
                format!("{from} to {to}: duplicate 50% of messages"),
                Action::Link(duplicating),
            ),
            (
                format!("{from} to {to}: deliver in order"),
                Action::Link(ordered),
            ),
        ]
    };
    one_way(a, b).into_iter().chain(one_way(b, a)).collect()
}

/// A menu of actions. If an exercise leaves only one, it is a button.
#[component]
pub(in crate::lab) fn FaultMenu(
    /// The menu's name for screen readers.
    label: String,
    /// The choices, in order.
    #[prop(into)]
    choices: Signal<Vec<(String, Action)>>,
) -> impl IntoView {
    let state = expect_context::<LabState>();
    let choices = Memo::new(move |_| {
        let mut offered = choices.get();
        offered.retain(|(_, action)| state.offers(action.kind()));
        offered
    });
    let chosen = RwSignal::new(String::new());
    let choose = move |value: String| {
        let index = value.parse::<usize>().ok();
        let action = index.and_then(|index| choices.read_untracked().get(index).cloned());
        if let Some((_, action)) = action {
            state.act(action);
        }
        // Set the value and then clear it, so that the `<select>` returns to "More…".
        chosen.set(value);
        chosen.set(String::new());
    };
    let options = move || {
        let choices = choices.get().into_iter().enumerate();
        let options = choices.map(|(index, (text, _))| {
            view! { <option value=index.to_string()>{text}</option> }
        });
        options.collect_view()
    };
    let button = move || {
        let [(text, action)] = <[_; 1]>::try_from(choices.get()).ok()?;
        let press = move |_| state.act(action.clone());
        Some(view! { <button class="btn small" type="button" on:click=press>{text}</button> })
    };
    view! {
        {button}
        <select
            class="input small"
            aria-label=label
            hidden=move || choices.read().len().lt(&2)
            prop:value=chosen
            on:change=move |event| choose(event_target_value(&event))
        >
            <option value="">"More…"</option>
            {options}
        </select>
    }
}

fn drift(node: NodeId, ppm: i32) -> Action {
    Action::Drift { node, ppm }
}
