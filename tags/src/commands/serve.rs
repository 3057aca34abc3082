//! Running nodes until a signal arrives.

use std::collections::BTreeSet;
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use clap::{Args, value_parser};
use futures_util::future::try_join_all;
use quorate_crdt::keyspace::{KeyKind, Registry};
use quorate_node::NodeId;
use quorate_node::tags::{TagConfig, TagNode};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_util::sync::CancellationToken;
use tracing::Level;

use super::backup::explain;
use super::{Result, cryptography, read};
use crate::http::{self, Access, BATCH_IDS, Server, is_loopback};

pub(super) const DEFAULT_FOLDER: &str = "quorate-tags-data";
pub(super) const DEFAULT_CLUSTER: &str = "local";
/// With the refusals and the peers, this stays below the common limit of 1,024 open files.
const DEFAULT_CONNECTIONS: u32 = 512;
/// Everyone knows it, so it is used only where any local program may write anyway.
const LOOPBACK_SECRET: &str = "for loopback only";
const TOKEN_BYTES: usize = 16;

#[derive(Args, Default)]
pub(crate) struct Serve {
    /// The node's folder
    #[arg(long, env = "QUORATE_TAGS_DIR", default_value = DEFAULT_FOLDER)]
    dir: PathBuf,
    /// The address of the HTTP API
    #[arg(
        long,
        env = "QUORATE_TAGS_LISTEN",
        default_value = "127.0.0.1:7400",
        value_name = "HOST:PORT"
    )]
    listen: String,
    /// The cluster's name. Give every cluster its own
    #[arg(long, env = "QUORATE_TAGS_CLUSTER", default_value = DEFAULT_CLUSTER)]
    cluster: String,
    /// This node's ID, which --members needs [default: 1]
    #[arg(long, env = "QUORATE_TAGS_ID")]
    id: Option<u64>,
    /// All nodes, including this one, with their addresses for peers
    #[arg(
        long,
        env = "QUORATE_TAGS_MEMBERS",
        value_name = "ID=HOST:PORT,...",
        requires = "id"
    )]
    #[arg(value_delimiter = ',', value_parser = member)]
    members: Vec<(NodeId, String)>,
    /// Where to listen for peers [default: this node's address in --members]
    #[arg(long, env = "QUORATE_TAGS_PEER_LISTEN", value_name = "HOST:PORT")]
    peer_listen: Option<String>,
    /// The secret that all nodes share, of at least 16 characters
    #[arg(long, env = "QUORATE_TAGS_SECRET", hide_env_values = true)]
    secret: Option<String>,
    /// The access token for all requests, of at least 16 characters
    #[arg(long, env = "QUORATE_TAGS_TOKEN", hide_env_values = true)]
    token: Option<String>,
    /// A second access token, which allows only reads
    #[arg(
        long,
        env = "QUORATE_TAGS_READ_TOKEN",
        hide_env_values = true,
        requires = "token"
    )]
    read_token: Option<String>,
    /// This node's certificate chain, as PEM. It turns on TLS for clients and peers
    #[arg(long, env = "QUORATE_TAGS_TLS_CERT", requires_all = ["tls_key", "tls_ca"])]
    tls_cert: Option<PathBuf>,
    /// The key of that certificate
    #[arg(long, env = "QUORATE_TAGS_TLS_KEY", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// The authorities that sign the nodes' certificates
    #[arg(long, env = "QUORATE_TAGS_TLS_CA", requires = "tls_cert")]
    tls_ca: Option<PathBuf>,
    /// The most connections of clients. Keep it well below `ulimit -n`
    #[arg(long, env = "QUORATE_TAGS_MAX_CONNECTIONS", default_value_t = DEFAULT_CONNECTIONS)]
    #[arg(value_parser = value_parser!(u32).range(1..1_000_000))]
    max_connections: u32,
    /// What to log: error, warn, info or debug [default: info]
    #[arg(long, env = "QUORATE_TAGS_LOG")]
    log: Option<Level>,
}

#[derive(Args)]
pub(crate) struct Cluster {
    /// The folder for the nodes' folders
    #[arg(long, env = "QUORATE_TAGS_DIR", default_value = "quorate-tags-cluster")]
    dir: PathBuf,
    /// The first of six ports on loopback: three for HTTP, and then three for peers
    #[arg(long, env = "QUORATE_TAGS_PORT", default_value_t = 7401, value_parser = value_parser!(u64).range(1..65_531))]
    port: u64,
}

impl Cluster {
    pub(crate) fn nodes(&self) -> [Serve; 3] {
        let address = |number| format!("127.0.0.1:{}", self.port + number - 1);
        [1, 2, 3].map(|id| Serve {
            dir: self.dir.join(id.to_string()),
            listen: address(id),
            cluster: "local-cluster".into(),
            id: Some(id),
            members: (1..=3).map(|id| (NodeId(id), address(3 + id))).collect(),
            max_connections: DEFAULT_CONNECTIONS / 3,
            ..Serve::default()
        })
    }
}

/// One thread serves HTTP and the peers. Each store, and each query, has its own.
#[tokio::main(flavor = "current_thread")]
pub(crate) async fn run(nodes: &[Serve]) -> Result {
    let logger = tracing_subscriber::fmt()
        .with_max_level(nodes[0].log.unwrap_or(Level::INFO))
        .with_target(false);
    // The log may be on the disk that is full. Reporting that error would panic.
    logger
        .log_internal_errors(false)
        .with_writer(io::stderr)
        .init();
    let (stop, signal) = (CancellationToken::new(), signal()?);
    let trigger = stop.clone();
    tokio::spawn(async move {
        signal.await;
        tracing::info!("stopping");
        trigger.cancel();
    });
    try_join_all(nodes.iter().map(|node| node.serve(stop.clone()))).await?;
    tracing::info!("stopped");
    Ok(())
}

impl Serve {
    async fn serve(&self, stop: CancellationToken) -> Result {
        self.check_options()?;
        self.check_exposure(self.members.iter().map(|(_, address)| address))?;
        let (config, tls) = self.config()?;
        let node = TagNode::start(config).await.map_err(explain)?;
        // The members may have been changed through the API.
        self.check_exposure(node.members().values())?;
        let listener = TcpListener::bind(&self.listen).await;
        let listener = listener.map_err(|error| {
            format!(
                "cannot listen on {} ({error}); choose another address",
                self.listen
            )
        })?;
        let (id, scheme) = (
            self.id.unwrap_or(1),
            if tls.is_some() { "https" } else { "http" },
        );
        tracing::info!(
            "node {id} of the cluster {:?} serves {scheme}://{}",
            self.cluster,
            listener.local_addr()?
        );
        if tls.is_none() && !is_loopback(&self.listen) {
            tracing::warn!(
                "tokens and tags travel unencrypted; set --tls-cert, unless the network is private"
            );
        }
        let access = Access::new(
            self.token.as_deref(),
            self.read_token.as_deref(),
            self.secret.is_some(),
        );
        let server = Server::new(node.clone(), self.cluster.clone(), id, access, stop);
        tokio::select! {
            () = http::serve(server, listener, tls, self.max_connections as usize) => node.close().await,
            () = node.stopped() => return Err("the store has failed; start the node again".into()),
        }
        Ok(())
    }

    fn check_options(&self) -> Result {
        let is_valid = |token: &String| {
            token.len() >= TOKEN_BYTES && token.bytes().all(|it| it.is_ascii_graphic())
        };
        if !self.token.iter().chain(&self.read_token).all(is_valid) {
            return Err(format!(
                "an access token needs at least {TOKEN_BYTES} ASCII characters, without spaces"
            )
            .into());
        }
        if self.read_token.is_some() && [&self.token, &self.secret].contains(&&self.read_token) {
            return Err("--read-token must differ from --token and --secret".into());
        }
        if self
            .members
            .iter()
            .map(|(id, _)| id)
            .collect::<BTreeSet<_>>()
            .len()
            < self.members.len()
        {
            return Err("--members lists an ID twice".into());
        }
        Ok(())
    }

    fn check_exposure<'a>(&'a self, members: impl Iterator<Item = &'a String>) -> Result {
        let exposed = members
            .chain(&self.peer_listen)
            .chain([&self.listen])
            .find(|address| !is_loopback(address));
        if let Some(address) = exposed.filter(|_| self.secret.is_none() || self.token.is_none()) {
            return Err(format!(
                "{address} is not on loopback, so set --secret for peers and --token for clients; \
                 `openssl rand -hex 32` makes one"
            )
            .into());
        }
        Ok(())
    }

    fn config(&self) -> Result<(TagConfig, Option<TlsAcceptor>)> {
        // On loopback, a local program must not get around the token by acting as a peer.
        let secret = self
            .secret
            .as_deref()
            .or(self.token.as_deref())
            .unwrap_or(LOOPBACK_SECRET);
        let registry = Registry::new().key(BATCH_IDS, KeyKind::Set)?;
        let mut config = TagConfig::new(
            &self.cluster,
            NodeId(self.id.unwrap_or(1)),
            &self.dir,
            secret,
        )
        .members(self.members.clone())
        .store(|store| store.replica.registry = registry);
        if let Some(address) = &self.peer_listen {
            config = config.listen(address);
        }
        let (Some(chain), Some(key), Some(authorities)) =
            (&self.tls_cert, &self.tls_key, &self.tls_ca)
        else {
            return Ok((config, None));
        };
        let (chain, key) = (read(chain)?, read(key)?);
        let tls = acceptor(&chain, &key)
            .map_err(|error| format!("cannot use --tls-cert with --tls-key: {error}"))?;
        Ok((config.tls(chain, key, read(authorities)?), Some(tls)))
    }
}

fn acceptor(chain: &[u8], key: &[u8]) -> Result<TlsAcceptor> {
    let chain = CertificateDer::pem_slice_iter(chain).collect::<std::result::Result<_, _>>()?;
    let config = ServerConfig::builder_with_provider(cryptography())
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_single_cert(chain, PrivateKeyDer::from_pem_slice(key)?)?;
    Ok(Arc::new(config).into())
}

fn member(text: &str) -> std::result::Result<(NodeId, String), &'static str> {
    let member = text
        .trim()
        .split_once('=')
        .and_then(|(id, address)| Some((NodeId(id.parse().ok()?), address.into())));
    member.ok_or("expected a number and an address, as in 1=10.0.0.1:7500")
}

#[cfg(unix)]
fn signal() -> io::Result<impl Future<Output = ()>> {
    use tokio::signal::unix::{SignalKind, signal};

    let (mut terminate, mut interrupt) = (
        signal(SignalKind::terminate())?,
        signal(SignalKind::interrupt())?,
    );
    Ok(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    })
}

#[cfg(not(unix))]
fn signal() -> io::Result<std::future::Pending<()>> {
    Err(io::Error::other("a node needs a Unix system, such as WSL"))
}
