//! Turns a described cluster into the scenario of a question.

use quorate_base::{Micros, NodeId};

use super::text::PARTS;
use super::{Cluster, ClusterError, Fault, Field};
use crate::measure::posing::{self, ABSENCE_AT, AFTERMATH, LEADER_FAULT_AT};
use crate::measure::{Change, Subject, built_in, knobs};
use crate::scenario::action::{Action, Target, TimedAction};
use crate::scenario::{Region, Scenario, ScenarioError, limits};

/// The one-way latency within a data center. It varies between regions as well.
const LATENCY_MIN: Micros = Micros(200);
const LATENCY_MAX: Micros = Micros(800);

impl Cluster {
    /// Applies and removes the changes that concern the description: paths below `/cluster`, and the number of voters,
    /// which decides the nodes of the fault.
    pub(crate) fn take_changes(
        &self,
        subject: Subject,
        changes: &mut Vec<Change>,
    ) -> Result<Self, ScenarioError> {
        let mut cluster = self.clone();
        cluster.check()?;
        // The load of a spike follows the described size, and must stay the same in all rows.
        let is_own = |change: &mut Change| {
            change.path.starts_with("/cluster/")
                || change.path == knobs::NODES.path && subject != Subject::Scaling
        };
        for change in changes.extract_if(.., is_own) {
            if let Some(name) = change.path.strip_prefix("/cluster/") {
                let known = PARTS.map(|(name, _)| name).join(", ");
                let unknown = || change.error(format!("no such part; the parts are {known}"));
                let (_, field) = PARTS
                    .iter()
                    .find(|part| part.0 == name)
                    .ok_or_else(unknown)?;
                cluster.set(*field, &change.value)?;
            } else {
                let voters = change.value.parse().ok();
                let voters = voters.filter(|voters| limits::VOTERS.contains(voters));
                cluster.resize(voters.ok_or_else(|| change.error("must be from 3 to 9".into()))?);
            }
        }
        cluster.check()?;
        let needed = [
            (Field::Leader, cluster.leader),
            (Field::FaultRegion, Some(cluster.fault_region)),
        ];
        for (field, region) in needed {
            if cluster.uses(field, subject) && region.is_some_and(|it| cluster.nodes(it).is_empty())
            {
                let what = format!("{} has no voter with so few nodes", cluster.text(field));
                return Err(cluster.error(field, &what).into());
            }
        }
        Ok(cluster)
    }

    /// Returns the scenario of a subject's question. The description must be [valid](Self::check).
    pub(crate) fn scenario(&self, subject: Subject) -> Scenario {
        let mut scenario = built_in::shipped(subject, "Your cluster", self.voters());
        scenario.network.latency_min = LATENCY_MIN;
        scenario.network.latency_max = LATENCY_MAX;
        let region = |(index, site)| {
            let mut delay_to = self.pings_of(site);
            for time in delay_to.values_mut() {
                // A round trip has the link's own latency twice.
                *time = Micros(time.since(LATENCY_MIN + LATENCY_MAX).0 / 2);
            }
            Region {
                name: self.name(index).into(),
                nodes: self.nodes(index),
                delay_to,
            }
        };
        scenario.regions = self.regions.iter().enumerate().map(region).collect();
        if self.uses(Field::Elements, subject) {
            scenario.workload.elements = self.elements;
            scenario.workload.element_bytes = self.element_bytes;
            scenario.workload.replacements_per_second_milli = self.edits_milli;
            scenario.workload.replace_anywhere = true;
        }
        scenario.actions = match subject {
            Subject::Elections => self.failover_actions(),
            Subject::Tombstones => self.absence_actions(),
            Subject::Merges | Subject::Scaling => return posing::pose(subject, scenario),
        };
        let last = scenario.actions.last().expect("the fault has an action");
        // Runs with different pauses last equally long, so that their rates of elections compare.
        scenario.until = match subject {
            Subject::Elections => (LEADER_FAULT_AT + AFTERMATH).max(last.at + Micros::from_secs(1)),
            _ => last.at + AFTERMATH,
        };
        scenario
    }

    /// Returns the shortest round trip that can be simulated, if a ping time is shorter.
    pub(crate) fn raised_ping(&self) -> Option<Micros> {
        let shortest = LATENCY_MIN + LATENCY_MAX;
        let mut pings = self.regions.iter().flat_map(|site| &site.pings);
        pings.any(|ping| *ping < shortest).then_some(shortest)
    }

    /// Returns the region that the leader is put in. A fault elsewhere would cause no failover, so by default the
    /// leader is where the fault is.
    pub(crate) fn leader_region(&self) -> Option<usize> {
        self.leader
            .or(self.fault.has_region().then_some(self.fault_region))
    }

    fn failover_actions(&self) -> Vec<TimedAction> {
        let mut actions = Vec::new();
        if let Some(region) = self.leader_region() {
            let node = self.nodes(region)[0];
            actions.push(TimedAction::new(Micros::ZERO, Action::Campaign { node }));
            // Another voter may win all the same. This has no effect if the chosen one leads.
            let halfway = Micros(LEADER_FAULT_AT.0 / 2);
            actions.push(TimedAction::new(halfway, Action::Transfer { node }));
        }
        let hits_leader = self.leader_region() == Some(self.fault_region);
        let targets = match self.fault {
            Fault::Node if hits_leader => vec![Target::Leader],
            _ => self.targets(),
        };
        actions.extend(self.fault_actions(LEADER_FAULT_AT, &targets));
        if self.fault == Fault::Pause {
            actions.extend(self.return_actions(LEADER_FAULT_AT + self.pause, &targets));
        }
        actions
    }

    fn absence_actions(&self) -> Vec<TimedAction> {
        let targets = self.targets();
        let returns = self.return_actions(ABSENCE_AT + self.absence, &targets);
        [self.fault_actions(ABSENCE_AT, &targets), returns].concat()
    }

    /// Returns the nodes that fail.
    fn targets(&self) -> Vec<Target> {
        let nodes = self.nodes(self.fault_region).into_iter().map(Target::from);
        match self.fault {
            Fault::Node => nodes.take(1).collect(),
            Fault::Region => nodes.collect(),
            Fault::Leader | Fault::Kill | Fault::Pause => vec![Target::Leader],
        }
    }

    fn fault_actions(&self, at: Micros, targets: &[Target]) -> Vec<TimedAction> {
        let action = |&node: &Target| match self.fault {
            Fault::Kill => Action::Kill { node },
            Fault::Pause => Action::Pause { node },
            Fault::Leader | Fault::Node | Fault::Region => Action::Crash { node },
        };
        let actions = targets.iter().map(action);
        actions.map(|action| TimedAction { at, action }).collect()
    }

    fn return_actions(&self, at: Micros, targets: &[Target]) -> Vec<TimedAction> {
        let action = |target: &Target| {
            let node = target.id().map_or(Target::OldLeader, Target::from);
            match self.fault {
                Fault::Pause => Action::Resume { node },
                _ => Action::Restart { node },
            }
        };
        let actions = targets.iter().map(action);
        actions.map(|action| TimedAction { at, action }).collect()
    }

    /// Returns the voters of a region. IDs are dealt to the regions in turn, so the first few are spread over all.
    fn nodes(&self, region: usize) -> Vec<NodeId> {
        let in_round = |round| {
            let sites = self.regions.iter().enumerate();
            sites.filter_map(move |(index, site)| (site.voters > round).then_some(index))
        };
        let places = (0..*limits::VOTERS.end()).flat_map(in_round).zip(1..);
        let own = places.filter(|(place, _)| *place == region);
        own.map(|(_, id)| NodeId(id)).collect()
    }

    /// Changes the number of voters, and keeps them as evenly spread as that allows. A region may be left with none.
    fn resize(&mut self, voters: u32) {
        while self.voters() != voters {
            let grows = self.voters() < voters;
            let counts = self.regions.iter_mut().map(|site| &mut site.voters);
            if grows {
                *counts.min().expect("there is a region") += 1;
            } else {
                *counts.max().expect("there is a region") -= 1;
            }
        }
    }
}

impl From<ClusterError> for ScenarioError {
    fn from(error: ClusterError) -> Self {
        let (path, what) = (String::new(), error.message.trim_end_matches('.').into());
        Self::Setting { path, what }
    }
}
