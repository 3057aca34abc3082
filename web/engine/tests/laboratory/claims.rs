//! Reads the sentences of a picture as a visitor does, and checks them against its snapshot.
//!
//! It shares no code with what writes them. A sentence about the past, such as the result of a ballot, claims nothing
//! about the snapshot.

use quorate_base::NodeId;
use quorate_engine::lab::protocol::Picture;
use quorate_raft::Role;
use quorate_sim::{ProcessState, ReplicaView, Snapshot};

/// Panics at the first false claim. Returns the number of claims that it has checked.
pub(crate) fn check(picture: &Picture) -> usize {
    let Picture {
        snapshot,
        stage,
        decision,
        ..
    } = picture;
    let causes = decision.iter().map(|it| it.cause.as_str());
    let sentences = snapshot
        .status
        .lines()
        // The time of a failover shares its line with the result of the ballot.
        .flat_map(|line| line.split(" Failover "))
        .chain([&*stage.agreement])
        .chain(causes);
    let mut checked = 0;
    for text in sentences {
        let claim = Claim {
            picture,
            snapshot,
            text,
            nodes: nodes_in(text),
            numbers: numbers_in(text),
        };
        let verdicts = [
            claim.on_agreement(),
            claim.on_elements(),
            claim.on_tombstones(),
            claim.on_raft(),
            claim.on_fleet(),
        ];
        for is_true in verdicts.into_iter().flatten() {
            assert!(
                is_true,
                "false at {}: {text}\n{}\n{:?}",
                snapshot.now, snapshot.status, snapshot.sets.replicas
            );
            checked += 1;
        }
    }
    if !stage.groups.is_empty() {
        let holders: usize = stage.groups.iter().map(|it| numbers_in(it)[0]).sum();
        assert_eq!(holders, snapshot.sets.replicas.len(), "{:?}", stage.groups);
    }
    checked
}

pub(crate) fn numbers_in(text: &str) -> Vec<usize> {
    words(text)
        .filter_map(|it| it.replace(',', "").parse().ok())
        .collect()
}

fn nodes_in(text: &str) -> Vec<NodeId> {
    let id = |word: &str| word.strip_prefix('n')?.parse().ok().map(NodeId);
    words(text).filter_map(id).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split([' ', '\''])
        .map(|word| word.trim_end_matches(['.', ',', ';']))
}

/// One sentence. Each method `on_…` returns whether it is true, or `None` if it is about something else.
struct Claim<'a> {
    picture: &'a Picture,
    snapshot: &'a Snapshot,
    text: &'a str,
    nodes: Vec<NodeId>,
    numbers: Vec<usize>,
}

impl Claim<'_> {
    fn says(&self, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| self.text.contains(phrase))
    }

    fn replica(&self, node: NodeId) -> Option<&ReplicaView> {
        self.snapshot
            .sets
            .replicas
            .iter()
            .find(|it| it.node == node)
    }

    fn count(&self, process: ProcessState) -> usize {
        self.snapshot
            .nodes
            .iter()
            .filter(|it| it.process == process)
            .count()
    }

    fn is_down(&self, node: NodeId) -> bool {
        (self.snapshot.nodes.iter()).any(|it| it.id == node && it.process == ProcessState::Crashed)
    }

    fn on_agreement(&self) -> Option<bool> {
        let replicas = &self.snapshot.sets.replicas;
        let adds = |replica: &ReplicaView| -> Vec<_> {
            replica
                .elements
                .iter()
                .flat_map(|it| it.dots.clone())
                .collect()
        };
        let equals = |one| {
            replicas
                .iter()
                .filter(|other| adds(one) == adds(other))
                .count()
        };
        let largest_group = replicas.iter().map(equals).max().unwrap_or(0);
        Some(match self.text {
            text if self.says(&["replicas"])
                && (text.starts_with("All ") || text.starts_with("Both ")) =>
            {
                let stated = if text.starts_with("Both") {
                    2
                } else {
                    self.numbers[0]
                };
                stated == replicas.len()
                    && self.says(&["running"]) == (self.count(ProcessState::Crashed) > 0)
                    && largest_group == if self.says(&["differ"]) { 1 } else { stated }
            }
            _ if self.says(&[" replicas agree;"]) => self.numbers[0] == largest_group,
            _ if self.says(&[" agree;"]) => {
                largest_group == 2 && self.replica(self.nodes[0]).map(equals) == Some(2)
            }
            _ if self.says(&["Only one replica"]) => replicas.len() == 1,
            _ if self.says(&["No replica is running"]) => replicas.is_empty(),
            _ if self.says(&["The set is empty"]) => {
                replicas.iter().all(|it| it.elements.is_empty())
            }
            _ if self.says(&["Each side accepts", "The other side learns"]) => {
                !self.snapshot.links.is_empty()
            }
            _ => return None,
        })
    }

    fn on_elements(&self) -> Option<bool> {
        let (_, rest) = self.text.split_once('“')?;
        let (element, _) = rest.split_once('”')?;
        let holds = |replica: &ReplicaView| replica.elements.iter().any(|it| it.name == element);
        let mut replicas = self.snapshot.sets.replicas.iter();
        let named = self.nodes.first().and_then(|node| self.replica(*node));
        Some(match self.text {
            _ if self.says(&["is in the set", "” stays:"]) => replicas.all(holds),
            _ if self.says(&["” is gone"]) => !replicas.any(holds),
            _ if self.says(&["” reaches", "” stays on", "keeps it once", " added “"]) => {
                holds(named?)
            }
            _ if self.says(&["removed on", "absent on"]) => !holds(named?),
            _ if self.says(&["” survives"]) => replicas.any(holds),
            _ if self.says(&["is back in the classic"]) => (self.picture.classic.iter())
                .any(|(_, names)| names.iter().any(|name| name == element)),
            _ => return None,
        })
    }

    fn on_tombstones(&self) -> Option<bool> {
        let removal = self.picture.featured.as_ref()?.life.dot;
        let replicas = &self.snapshot.sets.replicas;
        let unaware = replicas.iter().filter(|it| !it.context.contains(removal));
        let unaware: Vec<NodeId> = unaware.map(|it| it.node).collect();
        let is_any_down = self.count(ProcessState::Crashed) > 0;
        // A long list is shortened to one name and a number.
        let others = if self.says(&[" others"]) {
            self.numbers[0]
        } else {
            0
        };
        let names_unaware =
            unaware.starts_with(&self.nodes) && unaware.len() == self.nodes.len() + others;
        Some(match self.text {
            _ if self.says(&["has confirmed", "has reached every node"]) => {
                names_unaware && self.says(&["running"]) == is_any_down
            }
            _ if self.says(&["not seen the removal"]) => names_unaware,
            _ if self.says(&["It is still on"]) => self
                .nodes
                .iter()
                .all(|it| !unaware.contains(it) && !self.is_down(*it)),
            _ if self.says(&["It waits for every node"]) => {
                self.nodes.iter().all(|it| self.is_down(*it))
            }
            _ => return None,
        })
    }

    fn on_raft(&self) -> Option<bool> {
        let Snapshot { log, nodes, .. } = self.snapshot;
        let term_as_leader = |id: &NodeId| {
            let raft = nodes
                .iter()
                .find(|it| it.id == *id && !self.is_down(it.id))?
                .raft
                .as_ref()?;
            usize::try_from(raft.term)
                .ok()
                .filter(|_| raft.role == Role::Leader)
        };
        Some(match self.text {
            _ if self.says(&["still leads term"]) => {
                term_as_leader(&self.nodes[0]) == Some(self.numbers[0])
            }
            _ if self.says(&["now leads", "leads without"]) => {
                term_as_leader(&self.nodes[0]).is_some()
            }
            _ if self.says(&["o node leads"]) => {
                nodes.iter().all(|it| term_as_leader(&it.id).is_none())
            }
            _ if self.says(&["It takes"]) => {
                self.numbers
                    .starts_with(&[log.voters.len() / 2 + 1, log.voters.len()])
                    && self.nodes.iter().all(|it| self.is_down(*it))
            }
            _ if self.says(&[" votes."]) && self.says(&[" with "]) => {
                self.numbers.last() == Some(&log.voters.len())
            }
            _ if self.says(&["crashes.", "is killed."]) => {
                let node = nodes.iter().find(|it| it.id == self.nodes[0]);
                self.replica(self.nodes[0]).is_none()
                    && node.is_none_or(|it| it.is_killed == self.says(&["is killed."]))
            }
            _ if self.says(&["restarts."]) => !self.is_down(self.nodes[0]),
            _ => return None,
        })
    }

    fn on_fleet(&self) -> Option<bool> {
        let Snapshot { scaling, nodes, .. } = self.snapshot;
        let (least, most) = scaling.bounds;
        Some(match self.text {
            _ if self.says(&["node serves", "nodes serve"]) => {
                // A chapter spells its numbers out.
                let (before, _) = self.text.split_once(" node")?;
                numbers_in(before).pop()? == self.count(ProcessState::Running)
            }
            _ if self.says(&["Ready in", "are ready in"]) => {
                (nodes.iter()).any(|it| matches!(it.process, ProcessState::Starting { .. }))
            }
            _ if self.says(&["is the maximum", "The maximum is"]) => {
                self.numbers.last() == Some(&(most as usize))
            }
            _ if self.says(&["is the minimum", "The minimum is"]) => {
                self.numbers.last() == Some(&(least as usize))
            }
            _ if self.says(&["the forecast needed"]) => {
                let mut bands = self.picture.stage.fleet.band.iter();
                let at = |seconds: u64| format!("At {}:{:02},", seconds / 60, seconds % 60);
                let (_, (lower, _)) =
                    bands.find(|(time, _)| self.text.starts_with(&at(time.as_secs())))?;
                self.numbers[0] == *lower as usize
            }
            _ => return None,
        })
    }
}
