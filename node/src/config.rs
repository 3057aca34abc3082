//! The settings of a node.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use quorate_base::{Micros, NodeId};
use quorate_host::{OnDivergence, Options};

/// The settings of a [`Node`](crate::Node). Pass them on every start.
///
/// ```
/// use quorate_node::{Config, NodeId};
///
/// let config = Config::new(NodeId(1), "data/1", "replace this example secret")
///     .listen("127.0.0.1:7101")
///     .peers([(NodeId(2), "127.0.0.1:7102"), (NodeId(3), "127.0.0.1:7103")]);
/// ```
#[derive(Clone, Debug)]
#[must_use]
pub struct Config {
    pub(crate) directory: PathBuf,
    /// The first is the node's own.
    pub(crate) secrets: Vec<Secret>,
    pub(crate) advertise: Option<String>,
    pub(crate) verifies_snapshots: bool,
    #[cfg(feature = "tls")]
    pub(crate) tls: Option<crate::tls::Pem>,
    pub(crate) file_mode: Option<u32>,
    pub(crate) version: u32,
    pub(crate) listen: String,
    pub(crate) peers: BTreeMap<NodeId, String>,
    pub(crate) request_timeout: Duration,
    pub(crate) id: NodeId,
    election_timeout: Option<Duration>,
    snapshot_bytes: Option<u64>,
    max_log_bytes: Option<u64>,
    max_requests: Option<usize>,
    pub(crate) restore_up_to: Option<u64>,
    resets_time: bool,
    divergence: OnDivergence,
}

impl Config {
    /// Creates the default settings for node `id`, which keeps its files in `directory`.
    ///
    /// All nodes of a group need the same `secret` of at least 16 bytes. Make it random, and give each group its own.
    pub fn new(id: NodeId, directory: impl Into<PathBuf>, secret: impl Into<Vec<u8>>) -> Self {
        Self {
            directory: directory.into(),
            secrets: vec![Secret(secret.into())],
            advertise: None,
            verifies_snapshots: true,
            #[cfg(feature = "tls")]
            tls: None,
            file_mode: None,
            version: 0,
            listen: "127.0.0.1:0".into(),
            peers: BTreeMap::new(),
            request_timeout: Duration::from_secs(10),
            id,
            election_timeout: None,
            snapshot_bytes: None,
            max_log_bytes: None,
            max_requests: None,
            restore_up_to: None,
            resets_time: false,
            divergence: OnDivergence::default(),
        }
    }

    /// Sets the `host:port` on which the node accepts its peers. The default is a free port on `127.0.0.1`.
    pub fn listen(mut self, address: impl Into<String>) -> Self {
        self.listen = address.into();
        self
    }

    /// Adds the `host:port` of other nodes. The list may include the node itself, so all nodes can use the same one.
    ///
    /// Founders need each other's addresses, and a joining node needs the leader's. Members learn the rest from the
    /// group. An address in this list takes precedence over a learned one.
    pub fn peers(mut self, peers: impl IntoIterator<Item = (NodeId, impl Into<String>)>) -> Self {
        let peers = peers.into_iter().map(|(id, address)| (id, address.into()));
        self.peers.extend(peers);
        self
    }

    /// Sets the `host:port` that the other members learn for this node. If it is empty, they learn none.
    ///
    /// The default is the node's own entry in [`Config::peers`], or else the address on which it listens. In place of
    /// `0.0.0.0`, it uses the local address of its first connection.
    pub fn advertise(mut self, address: impl Into<String>) -> Self {
        self.advertise = Some(address.into());
        self
    }

    /// Also accepts peers that use `secret`.
    ///
    /// To rotate the secret, restart the nodes one at a time, three times: accept the new secret, then use it and
    /// accept the old one, and then drop the old one.
    pub fn accept_secret(mut self, secret: impl Into<Vec<u8>>) -> Self {
        self.secrets.push(Secret(secret.into()));
        self
    }

    /// Encrypts all connections with TLS 1.3. It needs the feature `tls`, and must be set on all nodes or on none.
    ///
    /// The arguments are PEM: this node's certificate chain and private key, and the authorities that sign the
    /// certificates of its peers. Each certificate must name the host at which its node is dialed.
    /// It uses the default crypto provider of `rustls` if you have installed one, and otherwise `ring`.
    ///
    /// The node does not start if its certificate has expired, or does not name the host in [`Config::advertise`] or in
    /// its own entry of [`Config::peers`]. It warns daily from 14 days before the expiry; renew the certificate with
    /// [`Node::set_tls`](crate::Node::set_tls). This is not mutual TLS: the secret authenticates the node that dials.
    #[cfg(feature = "tls")]
    pub fn tls(
        mut self,
        chain: impl Into<Vec<u8>>,
        key: impl Into<Vec<u8>>,
        authorities: impl Into<Vec<u8>>,
    ) -> Self {
        self.tls = Some(crate::tls::Pem {
            chain: chain.into(),
            key: key.into(),
            authorities: authorities.into(),
        });
        self
    }

    /// Sets the version of your application, which is 0 by default. Raise it when you add a command or a field, and use
    /// those only once [`Status::version`](crate::Status::version) has reached it. From then on, a node with a lower
    /// version stops, unless you call [`Node::lower_version`](crate::Node::lower_version).
    pub fn version(mut self, version: u32) -> Self {
        self.version = version;
        self
    }

    /// Sets whether each snapshot is loaded once before it replaces the log, as it is by default.
    ///
    /// The check briefly needs memory for a second copy of the state. Without it, a snapshot that your type cannot read
    /// is noticed only at the next start, when the log is gone.
    pub fn verify_snapshots(mut self, verifies: bool) -> Self {
        self.verifies_snapshots = verifies;
        self
    }

    /// Sets what the node does if a majority of the voters agrees on another reply to a command than its own.
    ///
    /// By default, it stops with [`Stop::Diverged`](crate::Stop::Diverged), and starts again only if a replay of its
    /// log gives the majority's reply. With [`OnDivergence::Warn`], it logs an error, and keeps answering from its own
    /// state.
    pub fn divergence(mut self, action: OnDivergence) -> Self {
        self.divergence = action;
        self
    }

    /// Sets the permissions of the files that the node writes, including backups. The default is `0o600`.
    ///
    /// With `0o640`, a backup job in the same Unix group can read them, and can enter the directories that the node
    /// creates. Existing directories are not changed. The owner can always read and write.
    pub fn file_mode(mut self, mode: u32) -> Self {
        self.file_mode = Some(mode & 0o666 | 0o600);
        self
    }

    /// Sets how long a follower waits for a silent leader before it starts an election. The default is half a second.
    /// If the leader's connection closes, the follower does not wait.
    ///
    /// Use the same value on all nodes, and make it at least ten times the round trip between them.
    pub fn election_timeout(mut self, timeout: Duration) -> Self {
        self.election_timeout = Some(timeout);
        self
    }

    /// Sets the time after which a request fails. The default is ten seconds.
    ///
    /// [`Node::with_timeout`](crate::Node::with_timeout) overrides it for some requests.
    pub fn request_timeout(mut self, timeout: Duration) -> Self {
        self.request_timeout = timeout;
        self
    }

    /// Sets the growth of the log that triggers a snapshot. The default is 16 MiB.
    ///
    /// The log may also grow by a quarter of the previous snapshot, up to [`Config::max_log_bytes`]. With a durable
    /// [`StateStore`](crate::StateStore), the node drops its log at this size, and takes no snapshot.
    pub fn snapshot_bytes(mut self, bytes: u64) -> Self {
        self.snapshot_bytes = Some(bytes);
        self
    }

    /// Limits the growth of the log between two snapshots, however large they are. By default, there is no limit.
    ///
    /// The log is kept in memory, so set this for a large store that is not durable. Commands are slowed down to about
    /// this many bytes in the time of one snapshot. A leader keeps more for a member that is catching up.
    pub fn max_log_bytes(mut self, bytes: u64) -> Self {
        self.max_log_bytes = Some(bytes);
        self
    }

    /// Makes [`Node::restore`](crate::Node::restore) drop the entries after `index`, even if they were acknowledged.
    ///
    /// Use it to get past a damaged journal, or a command that stops every node. Other ways to start ignore it.
    pub fn restore_up_to(mut self, index: u64) -> Self {
        self.restore_up_to = Some(index);
        self
    }

    /// Sets whether [`Node::restore`](crate::Node::restore) sets the group's time to this node's clock, even if that
    /// moves it back. By default, it does not. Other ways to start ignore it.
    pub fn reset_time(mut self, resets: bool) -> Self {
        self.resets_time = resets;
        self
    }

    /// Sets the number of open requests at which new ones are refused. The default is 65,536.
    pub fn max_requests(mut self, count: usize) -> Self {
        self.max_requests = Some(count.clamp(1, tokio::sync::Semaphore::MAX_PERMITS));
        self
    }

    /// Returns the address at which the peers dial this node, if the settings say so.
    pub(crate) fn own_address(&self) -> Option<&String> {
        self.advertise.as_ref().or(self.peers.get(&self.id))
    }

    pub(crate) fn options(&self, seed: u64) -> Options {
        let mut options = Options::new(self.id, seed);
        options.version = self.version;
        options.snapshot_bytes = self.snapshot_bytes.unwrap_or(options.snapshot_bytes);
        options.resets_time = self.resets_time;
        options.divergence = self.divergence;
        options.max_log_bytes = self.max_log_bytes.unwrap_or(options.max_log_bytes);
        options.max_requests = self.max_requests.unwrap_or(options.max_requests);
        match self.election_timeout {
            Some(timeout) => options.with_election_timeout(micros(timeout)),
            None => options,
        }
    }
}

/// The key that a group shares. It never appears in debug output.
#[derive(Clone)]
pub(crate) struct Secret(pub(crate) Vec<u8>);

impl Secret {
    pub(crate) const MIN_BYTES: usize = 16;
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("<hidden>")
    }
}

pub(crate) fn micros(duration: Duration) -> Micros {
    duration.as_micros().try_into().map_or(Micros::MAX, Micros)
}
