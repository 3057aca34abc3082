//! Several server processes on one database, with clients that connect to any of them.
//!
//! Servers crash and pause. Requests fail before or after they take effect, or take effect long after they timed out.
//! Announcements are lost, and in some runs the database fails over to a standby that lags. Clients often discard
//! their copy, so they cannot make up for what the servers lose.

use std::collections::{BTreeSet, VecDeque};

use quorate::crdt::doc::DocRule;
use quorate::crdt::sync::shared::{Reply, Request, SharedLog};
use quorate::crdt::sync::{Event, LinkId, LinkOptions, Origin, Role, SyncError, SyncedDoc};
use quorate::crdt::{Dot, News, ReplicaId, Replicated, VersionVector};
use quorate::{Micros, Random};

use super::database::Database;
use super::mirror;
use super::oracle::{Oracle, Property, Verdict};
use super::users::Users;

/// Rare situations that a few hundred seeds must reach.
pub(super) const SITUATIONS: [&str; 7] = [
    "append after unread rows",
    "conflicting append",
    "late append",
    "compaction",
    "rows lost in a failover",
    "one ID at two servers",
    "edit of a reader declined",
];

const STEPS: usize = 500;
const SERVERS: usize = 3;
const CLIENTS: usize = 4;
/// The client with read-only access.
const READER: usize = 0;
/// The oracle's number for the database.
const DATABASE: usize = 0;

struct Server {
    doc: SyncedDoc,
    log: SharedLog,
    request: Option<Request>,
    reply: Option<Reply>,
    is_paused: bool,
}

struct Client {
    doc: SyncedDoc,
    session: usize,
    /// The replica IDs that it has written under.
    ids: BTreeSet<ReplicaId>,
    socket: Option<Socket>,
}

struct Socket {
    server: usize,
    client_link: LinkId,
    server_link: LinkId,
    to_server: VecDeque<Vec<u8>>,
    awaited: Option<u64>,
}

pub(super) struct Cluster {
    random: Random,
    mutant: Option<DocRule>,
    now: Micros,
    database: Database,
    /// An earlier state of the database, in the runs with asynchronous replication.
    standby: Option<Database>,
    /// How many edits were made before the last failover, which may lose them.
    at_risk: usize,
    /// Every event that was ever committed.
    committed: VersionVector,
    /// Requests whose senders have given up on them.
    strays: Vec<Request>,
    servers: Vec<Server>,
    clients: Vec<Client>,
    sessions: usize,
    users: Users,
    pub(super) oracle: Oracle,
    pub(super) reached: BTreeSet<&'static str>,
}

impl Cluster {
    pub(super) fn new(seed: u64, mutant: Option<DocRule>) -> Self {
        let mut random = Random::new(seed);
        let mut oracle = Oracle::default();
        (oracle.reuses_ids, oracle.prunes) = (random.chance(250), random.chance(250));
        let mut cluster = Self {
            mutant,
            now: Micros::from_secs(1_000_000_000),
            database: Database::new(),
            standby: random.chance(250).then(Database::new),
            at_risk: 0,
            committed: VersionVector::new(),
            strays: Vec::new(),
            servers: Vec::new(),
            clients: Vec::new(),
            sessions: 0,
            users: Users::new(random.next_u64(), seed % 2 == 1),
            oracle,
            reached: BTreeSet::new(),
            random,
        };
        cluster.servers = (0..SERVERS).map(|_| cluster.new_server()).collect();
        cluster.clients = (0..CLIENTS).map(|_| cluster.new_client()).collect();
        cluster
    }

    pub(super) fn run(&mut self) -> Verdict {
        for _ in 0..STEPS {
            self.now = self.now + Micros::from_millis(1 + self.random.below(50));
            let (server, client) = (self.random.index(SERVERS), self.random.index(CLIENTS));
            match self.random.below(100) {
                0..14 => self.edit(client),
                14..20 => self.poll(server),
                20..56 => drop(self.advance_request(server)?),
                56..92 => {
                    self.connect(client, server);
                    for _ in 0..=self.random.below(8) {
                        self.exchange(client)?;
                    }
                }
                _ => self.fault(server, client)?,
            }
        }
        self.recover()
    }

    fn fault(&mut self, server: usize, client: usize) -> Verdict {
        match self.random.below(12) {
            0 => self.restart(server),
            1 | 2 => self.servers[server].is_paused = self.random.chance(300),
            3 | 4 => self.hang_up(client),
            5 | 6 => {
                self.hang_up(client);
                self.clients[client] = self.new_client();
            }
            7 | 8 => {
                let Server { request, reply, .. } = &mut self.servers[server];
                if request.is_some() || reply.is_some() {
                    self.strays.extend(request.take());
                    *reply = Some(Reply::Retry);
                }
            }
            9 => {
                if let Some(request) = self.strays.pop()
                    && let Reply::Appended(_) = self.perform(&request)
                {
                    self.reached.insert("late append");
                }
            }
            _ => return self.replicate_or_fail_over(),
        }
        Ok(())
    }

    fn replicate_or_fail_over(&mut self) -> Verdict {
        self.check_database()?;
        let Some(standby) = &mut self.standby else {
            return Ok(());
        };
        if self.random.chance(600) {
            standby.clone_from(&self.database);
        } else if standby.head() != self.database.head() {
            self.database.clone_from(standby);
            self.at_risk = self.oracle.edits.len();
            self.reached.insert("rows lost in a failover");
        }
        Ok(())
    }

    /// Ends the faults, waits for silence, and checks the outcome.
    fn recover(&mut self) -> Verdict {
        self.check_database()?;
        self.servers
            .iter_mut()
            .for_each(|server| server.is_paused = false);
        // A server cannot compare two events with one ID after one was pruned. Its copy differs until it reloads.
        if self.oracle.reuses_ids && self.oracle.prunes {
            self.settle()?;
            (0..SERVERS).for_each(|server| self.restart(server));
        }
        // A confirmation compares contents, which may start a reconciliation that the others then have to follow.
        for _ in 0..CLIENTS {
            self.settle()?;
            (0..CLIENTS).for_each(|client| self.confirm(client));
        }
        self.settle()?;
        let stored = self.database.document()?;
        for (index, client) in self.clients.iter().enumerate() {
            let doc = client.doc.doc();
            let is_equal = if index == READER {
                doc.context().covers(stored.context())
            } else {
                doc.to_json() == stored.to_json()
            };
            Property::Liveness.require(is_equal, || {
                format!(
                    "{index} has {:?}, the database {:?}",
                    doc.to_json(),
                    stored.to_json()
                )
            })?;
            let is_confirmed = client
                .socket
                .as_ref()
                .is_some_and(|it| it.awaited.is_none());
            Property::Liveness.require(is_confirmed, || "a confirmation never came".into())?;
        }
        self.check_database()
    }

    fn settle(&mut self) -> Verdict {
        for _ in 0..2_000 {
            let mut is_busy = false;
            for server in 0..SERVERS {
                self.poll(server);
                is_busy |= self.advance_request(server)?;
            }
            for client in 0..CLIENTS {
                self.connect(client, client % SERVERS);
                is_busy |= self.exchange(client)?;
            }
            if !is_busy {
                return Ok(());
            }
        }
        Property::Liveness.require(false, || "the requests never end".into())
    }

    fn check_database(&mut self) -> Verdict {
        for edit in &mut self.oracle.edits[..self.at_risk] {
            edit.saved_in.clear();
        }
        let mut readers = self.clients[READER].ids.iter();
        Property::Access.require(readers.all(|id| self.committed.get(*id) == 0), || {
            "an edit of the reader was stored".into()
        })?;
        let stored = mirror::parse(&self.database.document()?.to_json());
        self.oracle.check_saved(&stored, Some(DATABASE))
    }

    fn new_doc(&mut self) -> SyncedDoc {
        let mut doc = super::new_doc(self.random.next_u64(), self.mutant);
        if self.oracle.prunes {
            doc.keep_tombstones(self.random.index(8));
        }
        doc
    }

    fn new_server(&mut self) -> Server {
        let mut doc = self.new_doc();
        let mut log = SharedLog::attach(&mut doc);
        log.set_slack([0, 1_000, 100_000][self.random.index(3)]);
        Server {
            doc,
            log,
            request: None,
            reply: None,
            is_paused: false,
        }
    }

    fn new_client(&mut self) -> Client {
        self.sessions += 1;
        Client {
            doc: self.new_doc(),
            session: self.sessions,
            ids: BTreeSet::new(),
            socket: None,
        }
    }

    fn restart(&mut self, server: usize) {
        for client in 0..CLIENTS {
            if matches!(&self.clients[client].socket, Some(socket) if socket.server == server) {
                self.hang_up(client);
            }
        }
        self.strays.extend(self.servers[server].request.take());
        self.servers[server] = self.new_server();
    }

    fn poll(&mut self, server: usize) {
        let log = &mut self.servers[server].log;
        if log.cursor() != self.database.head() {
            log.refresh();
        }
    }

    /// Sends a server's request, performs it, or delivers its reply. Returns whether there was one.
    fn advance_request(&mut self, index: usize) -> Verdict<bool> {
        if let Some(request) = self.servers[index].request.take() {
            self.servers[index].reply = Some(self.perform(&request));
            return Ok(true);
        }
        let Server {
            doc,
            log,
            request,
            reply,
            is_paused: false,
        } = &mut self.servers[index]
        else {
            return Ok(false);
        };
        let finished = reply
            .take()
            .map(|reply| log.finish(doc, self.now, reply, Origin::REMOTE));
        *request = log.next_request(doc);
        let is_busy = finished.is_some() || request.is_some();
        if let Some(Err(error)) = finished {
            Property::Durability.require(error.is_reused_id() && self.oracle.reuses_ids, || {
                format!("server {index} cannot read the log: {error}")
            })?;
            self.reached.insert("one ID at two servers");
            self.restart(index);
        }
        Ok(is_busy)
    }

    fn perform(&mut self, request: &Request) -> Reply {
        let reply = self.database.perform(request);
        match (request, &reply) {
            (Request::Append(append), &Reply::Appended(number)) => {
                let update = News::decode(&append.bytes).expect("an update");
                self.committed.join(update.context());
                let has_unread = number > append.after.number + 1;
                self.reached
                    .extend(has_unread.then_some("append after unread rows"));
                self.reached
                    .extend(append.snapshot.as_ref().map(|_| "compaction"));
            }
            (Request::Append(_), _) => drop(self.reached.insert("conflicting append")),
            _ => {}
        }
        reply
    }

    fn edit(&mut self, index: usize) {
        let other = &self.clients[1 + self.random.index(CLIENTS - 1)];
        let taken = other.doc.doc().store().replica();
        let Client {
            doc, session, ids, ..
        } = &mut self.clients[index];
        if self.oracle.reuses_ids
            && index != READER
            && doc.take_over(Dot::new(taken, doc.doc().context().get(taken)))
        {
            self.oracle.reused.insert(taken);
        }
        let edit = self.users.edit(doc.begin(), self.now, *session);
        doc.commit(self.now, Origin::NONE);
        ids.insert(doc.doc().store().replica());
        self.oracle
            .edits
            .extend(edit.into_iter().filter(|_| index != READER));
        self.confirm(index);
    }

    fn confirm(&mut self, client: usize) {
        if let Client {
            doc,
            socket: Some(socket),
            ..
        } = &mut self.clients[client]
        {
            socket.awaited = Some(doc.confirm(socket.client_link));
        }
    }

    fn connect(&mut self, client: usize, server: usize) {
        let Client { doc, socket, .. } = &mut self.clients[client];
        if socket.is_some() || !self.servers[server].log.is_current() {
            return;
        }
        let mut options = LinkOptions::new(Role::Server);
        options.is_read_only = client == READER;
        let client_link = doc.connect(LinkOptions::new(Role::Client));
        doc.start(client_link);
        *socket = Some(Socket {
            server,
            client_link,
            server_link: self.servers[server].doc.connect(options),
            to_server: VecDeque::new(),
            awaited: None,
        });
    }

    fn hang_up(&mut self, client: usize) {
        let client = &mut self.clients[client];
        if let Some(socket) = client.socket.take() {
            client.doc.disconnect(socket.client_link);
            self.servers[socket.server]
                .doc
                .disconnect(socket.server_link);
        }
    }

    /// Delivers up to one message in each direction. Returns whether there was any.
    fn exchange(&mut self, index: usize) -> Verdict<bool> {
        let Client {
            doc,
            socket: Some(socket),
            ..
        } = &mut self.clients[index]
        else {
            return Ok(false);
        };
        while let Some(message) = doc.next_message(socket.client_link) {
            socket.to_server.push_back(message);
        }
        let Server {
            doc: server,
            is_paused: false,
            ..
        } = &mut self.servers[socket.server]
        else {
            return Ok(false);
        };
        let up = socket.to_server.pop_front();
        let up = up.map(|message| server.receive(self.now, socket.server_link, &message));
        let down = server.next_message(socket.server_link);
        let down = down.map(|message| doc.receive(self.now, socket.client_link, &message));
        let is_busy = up.is_some() || down.is_some();
        self.observe(index)?;
        if let Some(error) = [up, down].into_iter().find_map(|outcome| outcome?.err()) {
            Property::Liveness
                .require(error == SyncError::Stuck && self.oracle.reuses_ids, || {
                    format!("the connection of {index} fails: {error}")
                })?;
            self.hang_up(index);
        }
        Ok(is_busy)
    }

    /// Records a client's confirmations, and checks that it was sent only committed events.
    fn observe(&mut self, index: usize) -> Verdict {
        let Client {
            doc,
            session,
            ids,
            socket,
        } = &mut self.clients[index];
        while let Some(event) = doc.next_event() {
            let (Event::Confirmed { revision, .. } | Event::Declined { revision, .. }) = event
            else {
                continue;
            };
            if matches!(event, Event::Declined { .. }) {
                Property::Access.require(index == READER, || "a writer was declined".into())?;
                self.reached.insert("edit of a reader declined");
            }
            self.oracle.report_saved(*session, revision, DATABASE);
            if let Some(socket) = socket {
                socket.awaited.take_if(|awaited| *awaited <= revision);
            }
        }
        ids.insert(doc.doc().store().replica());
        let mut seen = doc.doc().context().iter();
        let early = seen.find(|(id, last)| !ids.contains(id) && *last > self.committed.get(*id));
        Property::Durability.require(early.is_none(), || {
            format!("{index} was sent {early:?} before it was committed")
        })
    }
}
