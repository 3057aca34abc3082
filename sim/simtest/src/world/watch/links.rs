//! What a node may send on each link, and what it must have told its peers.

use quorate_base::codec::Reader;
use quorate_base::{Micros, NodeId};
use quorate_host::entry::Entry;
use quorate_host::{Frame, Framing, Identity, Input, LinkId, Node, Output, Status};
use quorate_raft::roster::{Disk, DiskId};
use quorate_raft::{Body, Message};

use super::files::roster_of;
use super::{Checked, Watch, require};

const DIGEST_INTERVAL: Micros = Micros::from_millis(200);
const CLOCK_INTERVAL: Micros = Micros::from_secs(2);

pub(super) struct Link {
    id: LinkId,
    pub(super) peer: Identity,
    is_congested: bool,
    was_congested: bool,
    pub(super) heard: Option<Announced>,
    told: Option<(Announced, Micros)>,
    /// Whether the node has promised the peer anything.
    has_promised: bool,
    /// The last index whose digest was sent, and how many frames have repeated a digest.
    digested: u64,
    repeated_digests: u32,
    /// The index of the last entry that was sent.
    appended: u64,
}

/// An announcement, as `FORMAT.md` of the host describes it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Announced {
    group: Option<u64>,
    pub(super) applied: u64,
    version: u64,
    is_saving: bool,
    is_backlogged: bool,
}

impl Announced {
    fn of(frame: &Frame) -> Option<Self> {
        let mut bytes = Vec::new();
        frame.encode_into(&mut bytes);
        let mut reader = Reader::new(&bytes);
        let flags = reader.byte().ok()?;
        Some(Self {
            group: reader.varint().ok().filter(|_| flags & 1 != 0),
            applied: reader.varint().ok()?,
            version: reader.varint().ok()?,
            is_saving: flags & 4 != 0,
            is_backlogged: flags & 8 != 0,
        })
    }
}

impl Watch {
    pub(super) fn newest_link(&self, peer: NodeId) -> Option<&Link> {
        self.links.iter().rfind(|link| link.peer.id == peer)
    }

    pub(super) fn link_input(&mut self, input: &Input) {
        match *input {
            Input::Connected { link, peer } => self.links.push(Link {
                id: link,
                peer,
                is_congested: false,
                was_congested: false,
                heard: None,
                told: None,
                has_promised: false,
                digested: 0,
                repeated_digests: 0,
                appended: 0,
            }),
            Input::Disconnected(link) => self.links.retain(|it| it.id != link),
            Input::Congested { link, is_congested } => {
                if let Some(link) = self.link_mut(link) {
                    (link.is_congested, link.was_congested) = (is_congested, true);
                }
            }
            Input::Frame {
                link,
                frame: ref frame @ Frame::Announcement(_),
            } => {
                if let Some(link) = self.link_mut(link) {
                    link.heard = Announced::of(frame);
                }
            }
            _ => {}
        }
    }

    pub(super) fn link_output(
        &mut self,
        now: Micros,
        disk: &crate::disk::Disk,
        output: &Output,
    ) -> Checked {
        match output {
            Output::Disconnect(link)
            | Output::Send {
                link,
                frame: Frame::Excluded(_),
            } => self.links.retain(|it| it.id != *link),
            Output::SendSnapshot { link, message, .. } => {
                self.check_message(*link, message, disk)?;
            }
            Output::Send { link, frame } => self.check_frame(now, *link, frame, disk)?,
            _ => {}
        }
        Ok(())
    }

    pub(super) fn check_announcements(
        &self,
        now: Micros,
        node: &Node,
        status: &Status,
        is_durable: bool,
    ) -> Checked {
        let raft = node.raft();
        let committed = raft.commit_index().min(raft.stable_index());
        let backlog = raft.log().range(self.assigned + 1..committed + 1);
        let is_full = backlog.map(|(_, it)| it.payload_bytes()).sum::<u64>() > self.backlog_limit();
        let is_healthy = self.applied >= raft.commit_index() && status.disk_stall == Micros::ZERO;
        let is_saving = self.files.saving.is_some_and(|(_, since)| since < now);
        let is_done = self.files.saving.is_none() && self.files.is_idle() && !is_durable;
        for link in &self.links {
            let (told, at) = link.told.ok_or("has not announced itself")?;
            require!(
                (told.group, told.version) == (status.group, u64::from(self.options.version))
                    && now.since(at) < CLOCK_INTERVAL
                    && if told.is_backlogged {
                        !is_healthy
                    } else {
                        !is_full
                    }
                    && if told.is_saving { !is_done } else { !is_saving },
                "has left {} with the outdated {told:?}",
                link.peer.id
            );
            let is_owed = status.leader == Some(link.peer.id) && told.applied != self.applied;
            require!(
                told.applied <= self.applied
                    && (!is_owed || node.deadline() <= now + self.options.raft.heartbeat_interval),
                "does not tell its leader what it has applied"
            );
        }
        Ok(())
    }

    /// Every peer that can compare the results gets their digests soon.
    pub(super) fn check_digests(&mut self, now: Micros) -> Checked {
        let mut due = 0;
        for (index, reported_at) in &mut self.results {
            if *reported_at.get_or_insert(now) + DIGEST_INTERVAL <= now {
                due = *index;
            }
        }
        self.results.retain(|(index, _)| *index >= due);
        let (is_binary, version) = (
            self.options.framing == Framing::Binary,
            self.options.version,
        );
        for link in &self.links {
            let is_comparable = link
                .heard
                .is_some_and(|it| is_binary || it.version == u64::from(version));
            require!(
                if is_comparable {
                    link.was_congested || link.digested >= due
                } else {
                    link.digested == 0
                },
                "has sent {} digests up to {}, and not {due}",
                link.peer.id,
                link.digested
            );
        }
        Ok(())
    }

    fn link_mut(&mut self, id: LinkId) -> Option<&mut Link> {
        self.links.iter_mut().find(|link| link.id == id)
    }

    fn check_frame(
        &mut self,
        now: Micros,
        id: LinkId,
        frame: &Frame,
        disk: &crate::disk::Disk,
    ) -> Checked {
        match (frame, self.link_mut(id)) {
            (Frame::Message(message), _) => self.check_message(id, message, disk)?,
            (Frame::Batch(messages), _) => {
                for message in messages {
                    self.check_message(id, message, disk)?;
                }
            }
            (Frame::Announcement(_), Some(link)) => {
                link.told = Announced::of(frame).map(|it| (it, now));
            }
            (Frame::Digests(_, digests), Some(link)) => {
                // A new link gets all digests, and some of those may be in the next regular frame too.
                link.repeated_digests += u32::from(digests[0].index <= link.digested);
                link.digested = digests[digests.len() - 1].index;
                require!(link.repeated_digests <= 1, "keeps repeating its digests");
            }
            (Frame::Roster(disks), _) => {
                let roster = roster_of(disk);
                for (node, known) in disks {
                    if let Disk::Known(known) = known {
                        require!(
                            is_listed(&roster, *node, *known),
                            "shares a disk that it has not stored"
                        );
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn check_message(
        &mut self,
        id: LinkId,
        message: &Message,
        disk: &crate::disk::Disk,
    ) -> Checked {
        let (to, body) = (message.to, &message.body);
        let link = self.links.iter_mut().rfind(|link| link.peer.id == to);
        let Some(link) = link.filter(|link| link.id == id) else {
            return Err(format!("does not use its newest link to {to}"));
        };
        let is_snapshot = matches!(body, Body::Snapshot { .. });
        require!(
            is_snapshot || !link.is_congested,
            "sends {to} a message on a congested link"
        );
        require!(
            !(is_snapshot || matches!(body, Body::Append { .. }))
                || link.heard.is_none_or(|it| !it.is_backlogged),
            "sends entries to {to}, which has asked for none"
        );
        match body {
            Body::AppendAccepted { .. } | Body::VoteReply { .. } if !link.has_promised => {
                link.has_promised = true;
                require!(
                    is_listed(&roster_of(disk), to, link.peer.disk),
                    "answers {to} before storing its disk"
                );
            }
            Body::Append {
                previous_index,
                entries,
                ..
            } if !entries.is_empty() => {
                self.waste += usize::from(*previous_index < link.appended);
                link.appended = previous_index + entries.len() as u64;
            }
            Body::AppendRejected { .. } | Body::Snapshot { .. } | Body::PreVote { .. } => {
                self.waste += 1;
            }
            Body::Propose { payload, .. } => {
                let is_repeat =
                    Entry::decode(payload).is_some_and(|it| !self.marks.insert(it.mark));
                self.waste += usize::from(is_repeat);
            }
            _ => {}
        }
        Ok(())
    }
}

fn is_listed(roster: &str, node: NodeId, disk: DiskId) -> bool {
    roster.contains(&format!("[{},\"{:016x}\"]", node.0, disk.0))
}
