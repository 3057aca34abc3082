//! TLS around the connections between nodes. The secret still authenticates both ends inside it.

use std::error::Error;
use std::sync::Arc;
use std::{fmt, io};

use tokio::net::TcpStream;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig, crypto};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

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
    server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
}

impl Tls {
    pub(crate) fn new(pem: &Pem) -> Result<Self, Box<dyn Error>> {
        let mut roots = RootCertStore::empty();
        for authority in CertificateDer::pem_slice_iter(&pem.authorities) {
            roots.add(authority?)?;
        }
        if roots.is_empty() {
            return Err("the authorities hold no certificate".into());
        }
        let chain = CertificateDer::pem_slice_iter(&pem.chain).collect::<Result<_, _>>()?;
        #[allow(
            deprecated,
            reason = "it builds quickly, and an application can install a post-quantum provider"
        )]
        let fallback = || Arc::new(crypto::ring::default_provider());
        let provider = crypto::CryptoProvider::get_default()
            .cloned()
            .unwrap_or_else(fallback);
        let server = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(chain, PrivateKeyDer::from_pem_slice(&pem.key)?)?;
        let client = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_no_client_auth();
        Ok(Self {
            server: server.into(),
            client: client.into(),
        })
    }

    /// `dialed` is the `host:port` of the peer, if this node has opened the connection.
    pub(crate) async fn wrap(
        &self,
        stream: TcpStream,
        dialed: Option<&str>,
    ) -> io::Result<TlsStream<TcpStream>> {
        let Some(address) = dialed else {
            let acceptor = TlsAcceptor::from(Arc::clone(&self.server));
            return Ok(acceptor.accept(stream).await?.into());
        };
        let host = address.rsplit_once(':').map_or(address, |(host, _)| host);
        let name = ServerName::try_from(host.trim_matches(['[', ']']).to_owned())
            .map_err(io::Error::other)?;
        let connector = TlsConnector::from(Arc::clone(&self.client));
        Ok(connector.connect(name, stream).await?.into())
    }
}
