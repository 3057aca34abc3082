//! Several server processes on one database, with clients that connect to any of them.
//!
//! Servers crash and pause. Requests fail before or after they take effect, or take effect long after they timed out.
//! Announcements are lost, and in some runs the database fails over to a standby that lags. Clients often discard
//! their copy, so they cannot make up for what the servers lose.

use std::collections::{BTreeSet, VecDeque};

use quorate::crdt::doc::{Doc, DocBug};
use quorate::crdt::sync::shared::{Reply, Request, SharedLog};
use quorate::crdt::sync::{Event, LinkId, LinkOptions, Origin, Role, SyncError};
use quorate::crdt::{Dot, ReplicaId, Replicated, Update, VersionVector};
use quorate::{Micros, Random};
use quorate_testing::op;

use super::bulk::{Bulk, Theme};
use super::database::Database;
use super::oracle::{Call, Losses, Oracle, Property, Verdict, View};
use super::peers::Steps;
use super::session::Session;
use super::users::{Texts, Users};
use super::{erasure, is_varied};

/// Rare situations, each of which 5% of the runs must reach.
pub(super) const SITUATIONS: &[&str] = &[
    "append after unread rows",
    "compaction",
    "conflicting append",
    "edit of a reader declined",
    "late append",
    "mark in a nested text",
    "mark restored",
    "one ID at two servers",
    "part of a mark removed",
    "reconciliation",
    "rows lost in a failover",
];

const STEPS: usize = 500;
const SERVERS: usize = 3;
const CLIENTS: usize = 4;
/// The client with read-only access.
const READER: usize = 0;
/// The oracle's number for the database.
const DATABASE: usize = 0;

struct Server {
    session: Session,
    log: SharedLog,
    request: Option<Request>,
    reply: Option<Reply>,
    is_paused: bool,
}

struct Client {
    session: Session,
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
    /// Whether messages are held up on their way to the server, and to the client.
    is_stalled: [bool; 2],
}

pub(super) struct Cluster {
    random: Random,
    mutant: Option<DocBug>,
    now: Micros,
    database: Database,
    /// An earlier state of the database, in the runs with asynchronous replication.
    standby: Option<Database>,
    prunes: bool,
    /// See [`is_varied`].
    is_varied: bool,
    /// Every event that was ever committed.
    committed: VersionVector,
    /// Requests whose senders have given up on them.
    strays: Vec<Request>,
    servers: Vec<Server>,
    clients: Vec<Client>,
    users: Users,
    bulk: Vec<Bulk>,
    pub(super) oracle: Oracle,
}

impl Cluster {
    pub(super) fn new(seed: u64, mutant: Option<DocBug>) -> Self {
        let mut random = Random::new(seed);
        let mut oracle = Oracle::default();
        oracle.reuses_ids = random.chance(250);
        // The other topology has the large cases of text and lists more often.
        let theme = if seed.is_multiple_of(3) {
            Theme::of(seed)
        } else {
            Theme::Small
        };
        let mut users = Users::new(random.next_u64(), Texts::of(seed, false));
        users.roaming = if is_varied(seed) { 500 } else { 0 };
        let mut cluster = Self {
            mutant,
            now: Micros::from_secs(1_000_000_000),
            database: Database::new(),
            standby: random.chance(250).then(Database::new),
            prunes: random.chance(300),
            is_varied: is_varied(seed),
            committed: VersionVector::new(),
            strays: Vec::new(),
            servers: Vec::new(),
            clients: Vec::new(),
            users,
            bulk: theme.bulk(),
            oracle,
            random,
        };
        cluster.servers = (0..SERVERS).map(|_| cluster.new_server()).collect();
        cluster.clients = (0..CLIENTS).map(|_| cluster.new_client()).collect();
        cluster
    }

    pub(super) fn run(&mut self) -> Verdict<Losses> {
        for _ in 0..STEPS {
            self.now = self.now + Micros::from_millis(1 + self.random.below(50));
            let (server, client) = (self.random.index(SERVERS), self.random.index(CLIENTS));
            match self.random.below(100) {
                0..12 => self.edit(client)?,
                12..14 => self.clients[client]
                    .session
                    .undo_or_redo(&mut self.oracle, self.now)?,
                14 if self.prunes => {
                    let session = &mut self.servers[server].session;
                    session.doc.prune_all();
                    session.observe(&mut self.oracle, Call::Other)?;
                }
                14..20 => self.poll(server),
                20..56 => drop(self.advance_request(server)?),
                56..92 => {
                    self.connect(client, server);
                    for _ in 0..=self.random.below(8) {
                        self.exchange(client)?;
                    }
                }
                92..94 if self.is_varied => {
                    if let Some(socket) = &mut self.clients[client].socket {
                        socket.is_stalled = [(); 2].map(|()| self.random.chance(400));
                    }
                }
                _ => self.fault(server, client)?,
            }
        }
        let losses = self.recover()?;
        // Under a reused ID, deleted data can come back.
        if !self.oracle.reuses_ids {
            self.check_erasure()?;
        }
        Ok(losses)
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
                    self.oracle.reached.insert("late append");
                }
            }
            _ => return self.replicate_or_fail_over(),
        }
        Ok(())
    }

    fn replicate_or_fail_over(&mut self) -> Verdict {
        let Some(standby) = &mut self.standby else {
            return Ok(());
        };
        if self.random.chance(600) {
            standby.clone_from(&self.database);
        } else if standby.head() != self.database.head() {
            let (lost, kept) = (self.database.contents()?, standby.contents()?);
            self.oracle
                .fail_over(lost.doc().context(), kept.doc().context());
            self.database.clone_from(standby);
            self.oracle.reached.insert("rows lost in a failover");
        }
        Ok(())
    }

    /// Ends the faults, waits for silence, and checks the outcome.
    fn recover(&mut self) -> Verdict<Losses> {
        self.check_database()?;
        self.servers
            .iter_mut()
            .for_each(|server| server.is_paused = false);
        for socket in self.clients.iter_mut().filter_map(|it| it.socket.as_mut()) {
            socket.is_stalled = [false; 2];
        }
        // A server cannot compare two events with one ID after one was pruned. Its copy differs until it reloads.
        if self.oracle.has_reuse() && self.prunes {
            self.settle()?;
            (0..SERVERS).for_each(|server| self.restart(server));
        }
        // A confirmation compares contents, which may start a reconciliation that the others then have to follow.
        for _ in 0..CLIENTS {
            self.settle()?;
            (0..CLIENTS).for_each(|client| self.confirm(client));
        }
        self.settle()?;
        let stored = self.database.contents()?;
        let stored = stored.doc();
        for (index, client) in self.clients.iter_mut().enumerate() {
            client.session.check(&mut self.oracle, true)?;
            let doc = client.session.doc.doc();
            let is_equal = if index == READER {
                doc.context().covers(stored.context())
            } else {
                doc.to_json() == stored.to_json()
            };
            Property::Liveness.require(is_equal, || {
                format!(
                    "{index} has {:.900}, the database {:.900}",
                    doc.to_json().text,
                    stored.to_json().text
                )
            })?;
            let is_confirmed = client
                .socket
                .as_ref()
                .is_some_and(|it| it.awaited.is_none());
            Property::Liveness.require(is_confirmed, || "a confirmation never came".into())?;
        }
        let view = self.check_database()?;
        self.oracle.check_outcome(&view)
    }

    fn settle(&mut self) -> Verdict {
        for _ in 0..5_000 {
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

    /// Erases marked data at the first server, while the others still have it and keep writing.
    fn check_erasure(&mut self) -> Verdict {
        let [written, deleted] = erasure::marked_updates(&mut self.random);
        self.servers[1]
            .session
            .doc
            .apply(self.now, &written, Origin::REMOTE)
            .expect("an update");
        self.race_until(Self::is_idle)?;
        erasure::check_stored(&self.database.updates(), true)?;
        self.servers[0]
            .session
            .doc
            .apply(self.now, &deleted, Origin::REMOTE)
            .expect("an update");
        // The other servers may have every tombstone already, so that only the pruning is new to them.
        if self.random.chance(500) {
            self.servers[0].session.doc.step(0, Doc::sweep);
            self.race_until(Self::is_idle)?;
        }
        for Server { session, .. } in &mut self.servers[1..] {
            // Without its tombstones, a server appends its full state.
            session
                .doc
                .keep_tombstones([0, 5_000][self.random.index(2)]);
            for _ in 0..self.random.below(4) {
                session.doc.set(0, "busy", "true");
            }
        }
        erasure::erase(&mut self.servers[0].session.doc, self.now)?;
        self.race_until(|cluster| cluster.servers[0].session.doc.is_stored())?;
        erasure::check_stored(&self.database.updates(), false)?;
        for request in &self.strays {
            self.database.perform(request);
        }
        self.race_until(Self::is_idle)?;
        erasure::check_stored(&self.database.updates(), false)?;
        let mut servers = self.servers.iter_mut();
        servers.try_for_each(|server| erasure::check_new_client(&mut server.session.doc))
    }

    fn is_idle(&self) -> bool {
        let mut servers = self.servers.iter();
        servers.all(|server| {
            server.session.doc.is_stored() && server.log.cursor() == self.database.head()
        })
    }

    /// Interleaves the servers' requests, of which some time out, without the oracle.
    fn race_until(&mut self, is_done: fn(&Self) -> bool) -> Verdict {
        for _ in 0..5_000 {
            if is_done(self) {
                return Ok(());
            }
            let index = self.random.index(SERVERS);
            self.poll(index);
            let Server {
                session,
                log,
                request,
                ..
            } = &mut self.servers[index];
            let Some(sent) = request.take() else {
                *request = op!(log, next_request(&mut session.doc));
                continue;
            };
            let reply = if self.random.chance(100) {
                self.strays.push(sent);
                Reply::Retry
            } else {
                self.database.perform(&sent)
            };
            op!(
                log,
                finish(&mut session.doc, self.now, reply, Origin::REMOTE)
            )
            .expect("a readable log");
        }
        Property::Liveness.require(false, || "the requests never end".into())
    }

    fn check_database(&mut self) -> Verdict<View> {
        let mut readers = self.clients[READER].ids.iter();
        Property::Access.require(readers.all(|id| self.committed.get(*id) == 0), || {
            "an edit of the reader was stored".into()
        })?;
        self.oracle
            .check_store(self.database.contents()?.doc(), DATABASE)
    }

    fn new_session(&mut self) -> Session {
        let seed = self.random.next_u64();
        Session::new(&mut self.oracle, seed, self.mutant, self.prunes)
    }

    fn new_server(&mut self) -> Server {
        let mut session = self.new_session();
        let mut log = SharedLog::attach(&mut session.doc);
        op!(log, set_slack([0, 1_000, 100_000][self.random.index(3)]));
        Server {
            session,
            log,
            request: None,
            reply: None,
            is_paused: false,
        }
    }

    fn new_client(&mut self) -> Client {
        let mut session = self.new_session();
        if self.random.chance(500) {
            session.watch(false);
        }
        Client {
            session,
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
            op!(log, refresh());
        }
    }

    /// Sends a server's request, performs it, or delivers its reply. Returns whether there was one.
    fn advance_request(&mut self, index: usize) -> Verdict<bool> {
        if let Some(request) = self.servers[index].request.take() {
            self.servers[index].reply = Some(self.perform(&request));
            return Ok(true);
        }
        let Server {
            session,
            log,
            request,
            reply,
            is_paused: false,
        } = &mut self.servers[index]
        else {
            return Ok(false);
        };
        let doc = &mut session.doc;
        let finished = reply
            .take()
            .map(|reply| op!(log, finish(doc, self.now, reply, Origin::REMOTE)));
        *request = op!(log, next_request(doc));
        let is_busy = finished.is_some() || request.is_some();
        if let Some(Ok(())) = finished {
            session.observe(&mut self.oracle, Call::Other)?;
            session.check(&mut self.oracle, false)?;
        } else if let Some(Err(error)) = finished {
            Property::Durability.require(error.is_reused_id() && self.oracle.reuses_ids, || {
                format!("server {index} cannot read the log: {error}")
            })?;
            self.oracle.reached.insert("one ID at two servers");
            self.restart(index);
        }
        Ok(is_busy)
    }

    fn perform(&mut self, request: &Request) -> Reply {
        let reply = self.database.perform(request);
        match (request, &reply) {
            (Request::Append(append), &Reply::Appended(number)) => {
                if let Ok(update) = Update::decode(&append.bytes) {
                    self.committed.join(update.context());
                } else {
                    // Only a document can read a packed row.
                    let stored = self.database.contents().expect("the rows fit");
                    self.committed.join(stored.doc().context());
                }
                let has_unread = number > append.after.number + 1;
                self.oracle
                    .reached
                    .extend(has_unread.then_some("append after unread rows"));
                self.oracle
                    .reached
                    .extend(append.snapshot.as_ref().map(|_| "compaction"));
            }
            (Request::Append(_), _) => _ = self.oracle.reached.insert("conflicting append"),
            _ => {}
        }
        reply
    }

    fn edit(&mut self, index: usize) -> Verdict {
        let other = &self.clients[1 + self.random.index(CLIENTS - 1)];
        let taken = other.session.doc.doc().store().replica();
        let Client { session, ids, .. } = &mut self.clients[index];
        if self.oracle.reuses_ids && index != READER {
            let last = Dot::new(taken, session.doc.doc().context().get(taken));
            session.doc.take_over(last);
        }
        let known = session.doc.doc().context().clone();
        match self
            .bulk
            .pop_if(|_| index != READER && self.random.chance(200))
        {
            Some(bulk) => {
                _ = session.edit_in_bulk(&mut self.oracle, &mut self.users, self.now, bulk)?;
            }
            None => session.edit(&mut self.oracle, &mut self.users, self.now)?,
        }
        session.commit(&mut self.oracle, self.now)?;
        if self.is_varied && index != READER && self.random.chance(300) {
            session.undo_and_redo(&mut self.oracle, self.now)?;
        }
        let written = session
            .doc
            .doc()
            .context()
            .iter()
            .filter(|&(id, last)| last > known.get(id));
        ids.extend(written.map(|(id, _)| id));
        self.confirm(index);
        Ok(())
    }

    fn confirm(&mut self, client: usize) {
        if let Client {
            session,
            socket: Some(socket),
            ..
        } = &mut self.clients[client]
        {
            socket.awaited = Some(session.doc.confirm(socket.client_link));
        }
    }

    fn connect(&mut self, client: usize, server: usize) {
        let Client {
            session, socket, ..
        } = &mut self.clients[client];
        if socket.is_some() || !self.servers[server].log.is_current() {
            return;
        }
        let mut options = LinkOptions::new(Role::Server);
        options.is_read_only = client == READER;
        let client_link = session.doc.connect(LinkOptions::new(Role::Client));
        session.doc.start(client_link);
        *socket = Some(Socket {
            server,
            client_link,
            server_link: self.servers[server].session.doc.connect(options),
            to_server: VecDeque::new(),
            awaited: None,
            is_stalled: [false; 2],
        });
    }

    fn hang_up(&mut self, client: usize) {
        let client = &mut self.clients[client];
        if let Some(socket) = client.socket.take() {
            client.session.doc.disconnect(socket.client_link);
            self.servers[socket.server]
                .session
                .doc
                .disconnect(socket.server_link);
        }
    }

    /// Delivers up to one message in each direction. Returns whether there was any.
    fn exchange(&mut self, index: usize) -> Verdict<bool> {
        let Client {
            session,
            socket: Some(socket),
            ..
        } = &mut self.clients[index]
        else {
            return Ok(false);
        };
        while let Some(message) = session.next_message(socket.client_link) {
            socket.to_server.push_back(message);
        }
        let Server {
            session: server,
            is_paused: false,
            ..
        } = &mut self.servers[socket.server]
        else {
            return Ok(false);
        };
        let (oracle, mut outcomes) = (&mut self.oracle, Vec::new());
        if !socket.is_stalled[0]
            && let Some(message) = socket.to_server.pop_front()
        {
            outcomes.push(server.receive(oracle, self.now, socket.server_link, &message)?);
        }
        if !socket.is_stalled[1]
            && let Some(message) = server.next_message(socket.server_link)
        {
            outcomes.push(session.receive(oracle, self.now, socket.client_link, &message)?);
        }
        self.observe(index)?;
        if let Some(Err(error)) = outcomes.iter().find(|outcome| outcome.is_err()) {
            Property::Liveness
                .require(*error == SyncError::Stuck && self.oracle.reuses_ids, || {
                    format!("the connection of {index} fails: {error}")
                })?;
            self.hang_up(index);
        }
        Ok(!outcomes.is_empty())
    }

    /// Checks a client's confirmations when they arrive, and that it was sent only committed events.
    fn observe(&mut self, index: usize) -> Verdict {
        let (
            Client {
                session,
                ids,
                socket,
            },
            mut is_saved,
        ) = (&mut self.clients[index], false);
        while let Some(event) = session.next_event()? {
            let (Event::Confirmed { revision, .. } | Event::Declined { revision, .. }) = event
            else {
                continue;
            };
            if matches!(event, Event::Declined { .. }) {
                Property::Access.require(index == READER, || "a writer was declined".into())?;
                self.oracle.reached.insert("edit of a reader declined");
            } else {
                is_saved |= self
                    .oracle
                    .acknowledge(&session.witness, revision, DATABASE);
            }
            if let Some(socket) = socket {
                socket.awaited.take_if(|awaited| *awaited <= revision);
            }
        }
        session.check(&mut self.oracle, false)?;
        let doc = session.doc.doc();
        ids.insert(doc.store().replica());
        let early = doc
            .context()
            .iter()
            .find(|(id, last)| !ids.contains(id) && *last > self.committed.get(*id));
        Property::Durability.require(early.is_none(), || {
            format!("{index} was sent {early:?} before it was committed")
        })?;
        if is_saved {
            self.check_database()?;
        }
        Ok(())
    }
}
