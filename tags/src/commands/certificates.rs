//! The certificate of a node, for its clients and its peers.

use std::path::PathBuf;
use std::sync::Arc;

use clap::Args;
use quorate_node::tags::{TagConfig, TagNode};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::{Result, cryptography, read};

#[derive(Args, Default)]
#[allow(clippy::struct_field_names, reason = "they are the names of options")]
pub(super) struct Certificates {
    /// This node's certificate chain, as PEM. It turns on TLS for clients and peers. SIGHUP reloads all three files
    #[arg(long, env = "QUORATE_TAGS_TLS_CERT", requires_all = ["tls_key", "tls_ca"])]
    tls_cert: Option<PathBuf>,
    /// The key of that certificate
    #[arg(long, env = "QUORATE_TAGS_TLS_KEY", requires = "tls_cert")]
    tls_key: Option<PathBuf>,
    /// The authorities that sign the nodes' certificates
    #[arg(long, env = "QUORATE_TAGS_TLS_CA", requires = "tls_cert")]
    tls_ca: Option<PathBuf>,
}

impl Certificates {
    /// Turns on TLS for the peers, and returns it for the clients.
    pub(super) fn configure(&self, config: TagConfig) -> Result<(TagConfig, Option<TlsAcceptor>)> {
        Ok(match self.load()? {
            Some(([chain, key, authorities], tls)) => {
                (config.tls(chain, key, authorities), Some(tls))
            }
            None => (config, None),
        })
    }

    /// Does the same for a running node. An error changes nothing.
    pub(super) fn reload(&self, node: &TagNode) -> Result<TlsAcceptor> {
        let ([chain, key, authorities], tls) = self.load()?.ok_or("the node has no --tls-cert")?;
        node.set_tls(chain, key, authorities)?;
        Ok(tls)
    }

    fn load(&self) -> Result<Option<([Vec<u8>; 3], TlsAcceptor)>> {
        let (Some(chain), Some(key), Some(authorities)) =
            (&self.tls_cert, &self.tls_key, &self.tls_ca)
        else {
            return Ok(None);
        };
        let (chain, key) = (read(chain)?, read(key)?);
        let tls = acceptor(&chain, &key)
            .map_err(|error| format!("cannot use --tls-cert with --tls-key: {error}"))?;
        Ok(Some(([chain, key, read(authorities)?], tls)))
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
