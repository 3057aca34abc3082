//! TLS with the system's root certificates.

use std::io;
use std::sync::Arc;

use tokio::net::TcpStream;
use tokio::sync::OnceCell;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, crypto};
use tokio_rustls::{TlsConnector, client::TlsStream};

use super::handshake::lasting;
use crate::system::blocking;

pub(super) async fn connect(host: &str, stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
    static CONNECTOR: OnceCell<TlsConnector> = OnceCell::const_new();
    let connector = CONNECTOR.get_or_try_init(|| blocking(configure)).await?;
    let name = host.to_owned().try_into().map_err(io::Error::other)?;
    connector.connect(name, stream).await
}

fn configure() -> io::Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    if roots.is_empty() {
        return Err(lasting(
            "found no root certificates. Install them, or set SSL_CERT_FILE.",
        ));
    }
    // The program's own provider comes first. `ClientConfig::builder` would panic if it links two and installs none.
    #[allow(
        deprecated,
        reason = "ring lacks post-quantum key exchange, so it is only the fallback"
    )]
    let ring = || Arc::new(crypto::ring::default_provider());
    let provider = crypto::CryptoProvider::get_default().map_or_else(ring, Arc::clone);
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(io::Error::other)?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(Arc::new(config).into())
}
