//! The alphabet of the searches: all that can happen next, within some bounds.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::rc::Rc;

use crate::driver::{Fingerprints, Model};
use crate::process::{Input, Setup};
use crate::subject::{Content, MEMBERS};
use crate::world::{Runner, World};

/// The first number is a member, and the second an element or a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Add(usize, usize),
    Remove(usize, usize),
    /// Only a search's situation has it.
    AddBulk(usize),
    Tick(usize),
    Prune(usize),
    Write(usize),
    /// The packet at this place in the network arrives.
    Deliver(usize),
    ReadLog(usize),
    Fence(usize),
    /// The member adds a peer to its list, or removes it.
    ChangeList(usize, usize),
    Leave(usize),
    Wait(usize),
    /// An orderly stop, and a new start.
    Reopen(usize),
    Restart(usize),
    EmptyDisk(usize),
    /// An episode: two members exchange messages for two rounds. Those to the third can arrive later.
    Sync(usize, usize),
    SyncAll,
    /// Ends a run with the check that the members converge.
    Heal,
}

/// How often each kind of action may still happen.
#[derive(Clone, Copy, Debug, Hash)]
pub(crate) struct Limits {
    pub(crate) elements: usize,
    pub(crate) edits: u8,
    pub(crate) ticks: u8,
    pub(crate) prunings: u8,
    pub(crate) deliveries: u8,
    pub(crate) changes: u8,
    pub(crate) waits: u8,
    pub(crate) restarts: u8,
    pub(crate) emptied_disks: u8,
    pub(crate) episodes: u8,
    /// Whether a write is an action of its own. Otherwise it completes at once.
    pub(crate) has_slow_disks: bool,
    /// Whether a member prunes each tombstone at once, even if a peer lacks it.
    pub(crate) prunes_early: bool,
}

/// No limit.
pub(crate) const ANY: u8 = u8::MAX;
/// Healing takes hundreds of steps, so only one state in this many is healed.
const HEALS_ONE_IN: u64 = 8;

#[derive(Clone)]
pub(crate) struct State {
    world: World,
    left: Limits,
}

pub(crate) struct Cluster {
    runner: Runner,
    healed: Fingerprints,
}

impl Cluster {
    pub(crate) fn new(setup: Setup) -> Self {
        Self {
            runner: Runner::new(setup),
            healed: Fingerprints::new(),
        }
    }

    /// Runs some actions from the first start. All their packets can still arrive.
    pub(crate) fn situation(&mut self, actions: &[Action], left: Limits) -> State {
        let mut world = World::new(&self.runner.setup);
        for &action in actions {
            self.act(&mut world, action, false);
        }
        State { world, left }
    }

    fn act(&mut self, world: &mut World, action: Action, has_slow_disks: bool) {
        let runner = &mut self.runner;
        runner.remembers = false;
        let (at, input) = match action {
            Action::Add(at, element) => (at, Input::Add(element)),
            Action::Remove(at, element) => (at, Input::Remove(element)),
            Action::AddBulk(at) => (at, Input::AddBulk),
            Action::Tick(at) => (at, Input::Tick),
            Action::Prune(at) => (at, Input::Prune),
            Action::Write(at) => (at, Input::Write),
            Action::Deliver(place) => {
                let packet = Rc::clone(&world.network[place]);
                match packet.content {
                    Content::Message { to, .. } => (to, Input::Receive(packet)),
                    Content::Proposal(_) => return world.commit(&packet),
                }
            }
            Action::ReadLog(at) => (at, Input::ReadLog(Rc::clone(&world.log))),
            Action::Fence(at) => return world.fence(at),
            Action::ChangeList(at, peer) => {
                let mut list = world.processes[at].host.list;
                list[peer] = !list[peer];
                (at, Input::SetMembers(list))
            }
            Action::Leave(at) => return world.gone = Some(at),
            Action::Wait(at) => (at, Input::Wait),
            Action::Reopen(at) => {
                let packets = [
                    world.give(runner, at, &Input::Seal),
                    world.flush(runner, at),
                ];
                world.post(packets.concat());
                (at, Input::Restart)
            }
            Action::Restart(at) => (at, Input::Restart),
            Action::EmptyDisk(at) => (at, Input::EmptyDisk),
            Action::Sync(one, other) => return episode(world, runner, &[one, other]),
            Action::SyncAll => return episode(world, runner, &MEMBERS),
            Action::Heal => return world.heal(runner),
        };
        runner.remembers = true;
        let mut packets = world.give(runner, at, &input);
        if !has_slow_disks {
            packets.extend(world.flush(runner, at));
        }
        world.post(packets);
    }

    fn actions_of(&self, at: usize, State { world, left }: &State) -> Vec<Action> {
        let process = &world.processes[at];
        let mut actions = vec![Action::Tick(at), Action::Prune(at)];
        actions.extend([Action::Restart(at), Action::EmptyDisk(at)]);
        let elements = process.view.memory.has_element.into_iter();
        for (element, is_present) in elements.enumerate().take(left.elements) {
            actions.push(Action::Add(at, element));
            actions.extend(is_present.then_some(Action::Remove(at, element)));
        }
        actions.extend(process.is_writing().then_some(Action::Write(at)));
        actions.extend(world.gone.is_none().then_some(Action::Leave(at)));
        let later = world.members().filter(|&peer| peer > at);
        actions.extend(later.map(|peer| Action::Sync(at, peer)));
        if self.runner.setup.has_log {
            actions.push(Action::Fence(at));
            actions.extend((!world.log.is_empty()).then_some(Action::ReadLog(at)));
        } else {
            let peers = MEMBERS.into_iter().filter(|&peer| peer != at);
            actions.extend(peers.map(|peer| Action::ChangeList(at, peer)));
            actions.extend((!process.view.is_waiting).then_some(Action::Wait(at)));
            actions.push(Action::Reopen(at));
        }
        actions
    }
}

fn episode(world: &mut World, runner: &mut Runner, members: &[usize]) {
    for _ in 0..2 {
        let packets = world.round(runner, members);
        world.post(packets);
    }
}

fn fingerprint_of_members(world: &World) -> u64 {
    let mut hasher = DefaultHasher::new();
    world.hash_members(&mut hasher);
    hasher.finish()
}

impl Model for Cluster {
    type State = State;
    type Action = Action;

    fn actions(&self, state: &State) -> Vec<Action> {
        let world = &state.world;
        let mut actions = vec![Action::Heal];
        actions.extend(world.members().flat_map(|at| self.actions_of(at, state)));
        actions.extend(world.gone.is_none().then_some(Action::SyncAll));
        for (place, packet) in world.network.iter().enumerate() {
            let is_lost =
                matches!(packet.content, Content::Message { to, .. } if Some(to) == world.gone);
            actions.extend((!is_lost).then_some(Action::Deliver(place)));
        }
        actions.retain(|&action| state.left.after(action).is_some());
        actions
    }

    fn step(&mut self, state: &State, action: Action) -> Option<State> {
        if action == Action::Heal {
            let members = fingerprint_of_members(&state.world);
            if members.is_multiple_of(HEALS_ONE_IN) && self.healed.insert(members) {
                self.act(&mut state.world.clone(), action, false);
            }
            return None;
        }
        let (mut world, left) = (state.world.clone(), state.left.after(action)?);
        self.act(&mut world, action, left.has_slow_disks);
        if left.deliveries == 0 {
            world.network.clear();
        }
        Some(State { world, left })
    }

    fn comment(&self, state: &State, action: Action) -> Option<String> {
        match action {
            Action::Deliver(place) => Some(state.world.network[place].to_string()),
            _ => None,
        }
    }
}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.world.hash_members(hasher);
        (&self.world.network, self.left).hash(hasher);
    }
}

impl Limits {
    fn after(mut self, action: Action) -> Option<Self> {
        let count = match action {
            Action::Add(..) | Action::Remove(..) | Action::AddBulk(_) => &mut self.edits,
            Action::Tick(_) => &mut self.ticks,
            Action::Prune(_) => &mut self.prunings,
            Action::Deliver(_) => &mut self.deliveries,
            Action::Fence(_) | Action::ChangeList(..) | Action::Leave(_) => &mut self.changes,
            Action::Wait(_) => &mut self.waits,
            Action::Reopen(_) | Action::Restart(_) => &mut self.restarts,
            Action::EmptyDisk(_) => &mut self.emptied_disks,
            Action::Sync(..) | Action::SyncAll => &mut self.episodes,
            Action::Write(_) | Action::ReadLog(_) | Action::Heal => return Some(self),
        };
        if *count < ANY {
            *count = count.checked_sub(1)?;
        }
        Some(self)
    }
}
