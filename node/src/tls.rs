//! TLS around the connections between nodes. The secret still authenticates both ends inside it.

use std::error::Error;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{fmt, io};

use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio_rustls::rustls::Error::InvalidCertificate;
use tokio_rustls::rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{
    self, CertificateError, ClientConfig, RootCertStore, ServerConfig, crypto,
};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

use crate::error::StartError;

const DAY: Duration = Duration::from_hours(24);
/// How long before the expiry of its certificate a node starts to warn.
const WARNING_DAYS: u32 = 14;

#[derive(Clone)]
pub(crate) struct Pem {
    pub(crate) chain: Vec<u8>,
    pub(crate) key: Vec<u8>,
    pub(crate) authorities: Vec<u8>,
}

impl fmt::Debug for Pem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("<hidden>")
    }
}

#[derive(Debug)]
pub(crate) struct Tls {
    current: watch::Sender<Credentials>,
    /// The host at which the peers dial this node, and whether that is configured or only where it listens.
    host: Option<ServerName<'static>>,
    is_host_configured: bool,
    /// Set while the certificate looks wrong, and no peer has accepted it.
    is_in_doubt: AtomicBool,
}

impl Tls {
    /// `advertised` is the address at which the peers dial this node, if that is configured.
    pub(crate) fn new(
        pem: Option<&Pem>,
        listen: &str,
        advertised: Option<&String>,
        is_restart: bool,
    ) -> Result<Option<Self>, StartError> {
        let Some(pem) = pem else {
            return Ok(None);
        };
        let address = advertised.map_or(listen, String::as_str);
        let is_wildcard = address
            .parse()
            .is_ok_and(|it: SocketAddr| it.ip().is_unspecified());
        let tls = Self {
            current: watch::Sender::new(Credentials::new(pem).map_err(invalid)?),
            host: host_of(address).ok().filter(|_| !is_wildcard),
            is_host_configured: advertised.is_some(),
            is_in_doubt: AtomicBool::new(false),
        };
        if let Some(doubt) = tls.check(&tls.current.borrow())? {
            let doubt = describe(doubt);
            tracing::warn!(
                "the peers may refuse this node's certificate ({doubt}): check it, and `advertise`"
            );
            // Only the peers know, but they dial neither a new node nor one without an address.
            tls.is_in_doubt
                .store(is_restart && !address.is_empty(), Ordering::Relaxed);
        }
        Ok(Some(tls))
    }

    pub(crate) fn replace(&self, pem: &Pem) -> Result<(), StartError> {
        let new = Credentials::new(pem).map_err(invalid)?;
        // The open connections would hide a wrong certificate until they break.
        if let Some(doubt) = self.check(&new)?
            && self.current.borrow().doubt(self.host.as_ref()).is_none()
        {
            return Err(invalid(doubt));
        }
        let roots = self.current.borrow().roots.clone();
        if new.verify_against(&roots, UnixTime::now()).is_err() {
            tracing::warn!(
                "the previous authorities do not sign the new certificate: \
                 a peer that still has only those will refuse the next connection"
            );
        }
        self.is_in_doubt
            .fetch_and(new.doubt(self.host.as_ref()).is_some(), Ordering::Relaxed);
        self.current.send_replace(new);
        Ok(())
    }

    /// Fails if the peers will certainly refuse the certificate, and returns the reason if they might.
    fn check(&self, credentials: &Credentials) -> Result<Option<rustls::Error>, StartError> {
        if let Some(host) = self.host.as_ref().filter(|_| self.is_host_configured) {
            credentials.verify_host(host).map_err(invalid)?;
        }
        match credentials.verify_chain(UnixTime::now()) {
            Err(error) if !is_untrusted(&error) => Err(invalid(error)),
            _ => Ok(credentials.doubt(self.host.as_ref())),
        }
    }

    /// The earliest expiry of a certificate in the chain.
    pub(crate) fn expiry(&self) -> Option<SystemTime> {
        self.current.borrow().expiry()
    }

    /// Warns daily, and after each replacement, while a certificate of the chain is about to expire.
    pub(crate) async fn watch_expiry(self: Arc<Self>) {
        let mut current = self.current.subscribe();
        loop {
            let now = SystemTime::now();
            if let Some(end) = self.expiry().filter(|&end| end < now + DAY * WARNING_DAYS) {
                let expiry = match end.duration_since(now) {
                    Ok(left) => format!("expires in {} hours", left.as_secs() / 3600),
                    Err(_) => "has expired".into(),
                };
                tracing::warn!("this node's certificate {expiry}: renew it, and reload or restart");
            }
            let _ = tokio::time::timeout(DAY, current.changed()).await;
        }
    }

    /// `dialed` is the `host:port` of the peer, if this node has opened the connection.
    pub(crate) async fn wrap(
        &self,
        stream: TcpStream,
        dialed: Option<&str>,
    ) -> io::Result<TlsStream<TcpStream>> {
        let Some(address) = dialed else {
            let acceptor = TlsAcceptor::from(Arc::clone(&self.current.borrow().server));
            let accepted = acceptor.accept(stream).await?;
            self.is_in_doubt.store(false, Ordering::Relaxed);
            return Ok(accepted.into());
        };
        let connector = TlsConnector::from(Arc::clone(&self.current.borrow().client));
        let connected = connector.connect(host_of(address)?, stream).await?;
        // A node that can only dial would look healthy, and the rollout would continue until no node can be dialed.
        // The handshake comes first, so that two nodes in doubt confirm each other.
        if self.is_in_doubt.load(Ordering::Relaxed) {
            return Err(io::Error::other(
                "no peer has accepted this node's certificate yet; check its host and its authority, \
                 or advertise an empty address if no peer can dial this node",
            ));
        }
        Ok(connected.into())
    }
}

#[derive(Debug)]
struct Credentials {
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
    chain: Vec<CertificateDer<'static>>,
    roots: RootCertStore,
}

impl Credentials {
    fn new(pem: &Pem) -> Result<Self, Box<dyn Error>> {
        let mut roots = RootCertStore::empty();
        for authority in CertificateDer::pem_slice_iter(&pem.authorities) {
            roots.add(authority?)?;
        }
        if roots.is_empty() {
            return Err("the authorities hold no certificate".into());
        }
        let chain = CertificateDer::pem_slice_iter(&pem.chain).collect::<Result<Vec<_>, _>>()?;
        if chain.is_empty() {
            return Err("the chain holds no certificate".into());
        }
        #[allow(
            deprecated,
            reason = "it builds quickly, and an application can install a post-quantum provider"
        )]
        let fallback = || Arc::new(crypto::ring::default_provider());
        let provider = crypto::CryptoProvider::get_default()
            .cloned()
            .unwrap_or_else(fallback);
        let server = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_protocol_versions(&[&TLS13])?
            .with_no_client_auth()
            .with_single_cert(chain.clone(), PrivateKeyDer::from_pem_slice(&pem.key)?)?;
        let client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])?
            .with_root_certificates(roots.clone())
            .with_no_client_auth();
        Ok(Self {
            server: server.into(),
            client: client.into(),
            chain,
            roots,
        })
    }

    fn verify_host(&self, host: &ServerName<'_>) -> Result<(), rustls::Error> {
        verify_server_name(&ParsedCertificate::try_from(&self.chain[0])?, host)
    }

    /// `rustls` reveals a date only in an error, so this goes back in time until no certificate has expired.
    fn expiry(&self) -> Option<SystemTime> {
        let (mut time, mut expiry) = (UnixTime::since_unix_epoch(Duration::MAX), None);
        while let Err(InvalidCertificate(CertificateError::ExpiredContext { not_after, .. })) =
            self.verify_chain(time)
            && not_after < time
        {
            time = not_after;
            expiry = Some(UNIX_EPOCH + Duration::from_secs(time.as_secs()));
        }
        expiry
    }

    fn verify_chain(&self, time: UnixTime) -> Result<(), rustls::Error> {
        self.verify_against(&self.roots, time)
    }

    fn verify_against(&self, roots: &RootCertStore, time: UnixTime) -> Result<(), rustls::Error> {
        let own = ParsedCertificate::try_from(&self.chain[0])?;
        let algorithms = self
            .client
            .crypto_provider()
            .signature_verification_algorithms;
        verify_server_cert_signed_by_trust_anchor(
            &own,
            roots,
            &self.chain[1..],
            time,
            algorithms.all,
        )
    }

    /// Returns a problem that the peers do not have if they trust other authorities, or dial another host.
    fn doubt(&self, host: Option<&ServerName<'_>>) -> Option<rustls::Error> {
        let untrusted = self
            .verify_chain(UnixTime::now())
            .err()
            .filter(is_untrusted);
        untrusted.or_else(|| self.verify_host(host?).err())
    }
}

/// An authority with the issuer's name but another key causes an error about the signature.
fn is_untrusted(error: &rustls::Error) -> bool {
    matches!(
        error,
        InvalidCertificate(
            CertificateError::UnknownIssuer
                | CertificateError::BadSignature
                | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. }
        )
    )
}

fn host_of(address: &str) -> io::Result<ServerName<'static>> {
    let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
    ServerName::try_from(host.trim_matches(['[', ']']).to_owned()).map_err(io::Error::other)
}

fn invalid(error: impl fmt::Display) -> StartError {
    StartError::Tls(describe(error))
}

/// `rustls` assumes that the certificate which it checks is a peer's.
fn describe(error: impl fmt::Display) -> String {
    error
        .to_string()
        .replace("invalid peer certificate", "invalid certificate")
}
