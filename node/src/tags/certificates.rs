//! Renewing the certificate of a running tag node.

use std::time::SystemTime;

use super::{TagError, TagNode};
use crate::StartError;
use crate::tls::Pem;
use crate::transport::Endpoint;

impl TagNode {
    /// Replaces the settings of [`TagConfig::tls`](super::TagConfig::tls) for new connections. Open ones continue.
    ///
    /// # Errors
    ///
    /// Fails like [`Node::set_tls`](crate::Node::set_tls). The node then keeps its settings.
    pub fn set_tls(
        &self,
        chain: impl Into<Vec<u8>>,
        key: impl Into<Vec<u8>>,
        authorities: impl Into<Vec<u8>>,
    ) -> Result<(), TagError> {
        let Some(tls) = &self.0.peers.settings().tls else {
            return Err(
                StartError::Tls("the node was started without `TagConfig::tls`".into()).into(),
            );
        };
        Ok(tls.replace(&Pem {
            chain: chain.into(),
            key: key.into(),
            authorities: authorities.into(),
        })?)
    }

    /// Returns the earliest expiry of a certificate in this node's chain, or `None` without TLS.
    pub fn certificate_expiry(&self) -> Option<SystemTime> {
        self.0.peers.settings().tls.as_ref()?.expiry()
    }
}
