//! Parses a server's URL, and opens a WebSocket to it.

use std::fmt::Display;

use http::Uri;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_websockets::{ClientBuilder, WebSocketStream};

use crate::error::{Error, ErrorKind};

/// Browsers escape these and all non-ASCII characters, so the same URL names the same document there.
const ESCAPED: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'<').add(b'>').add(b'`');

pub(super) trait Transport: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Transport for T {}

pub(super) type Socket = WebSocketStream<Box<dyn Transport>>;

#[derive(Clone, Debug)]
pub(super) struct Endpoint {
    uri: Uri,
    is_secure: bool,
}

impl Endpoint {
    pub(super) fn parse(url: &str) -> Result<Self, Error> {
        let invalid = || {
            Error::new(
                ErrorKind::BadArgument,
                url,
                "expected a URL such as ws://127.0.0.1:8080/name",
            )
        };
        let uri =
            Uri::try_from(utf8_percent_encode(url, ESCAPED).to_string()).map_err(|_| invalid())?;
        let is_secure = match uri.scheme_str() {
            Some("ws" | "http") => false,
            Some("wss" | "https") => true,
            _ => return Err(invalid()),
        };
        // `Uri` ignores an invalid port and a fragment, which would select another server or document.
        let has_address = uri.authority().is_some_and(|address| {
            !address.host().is_empty() && (address.port().is_some() || address == address.host())
        });
        if !has_address || url.contains('#') {
            return Err(invalid());
        }
        if is_secure && !cfg!(feature = "tls") {
            let what = "enable the feature `tls` of quorate-client to use this URL";
            return Err(Error::new(ErrorKind::Unsupported, url, what));
        }
        Ok(Self { uri, is_secure })
    }

    pub(super) async fn dial(&self) -> Result<Socket, tokio_websockets::Error> {
        let host = self.uri.host().unwrap_or_default().trim_matches(['[', ']']);
        let default_port = if self.is_secure { 443 } else { 80 };
        // Unlike `ClientBuilder::connect`, this tries every address of the host.
        let stream =
            TcpStream::connect((host, self.uri.port_u16().unwrap_or(default_port))).await?;
        stream.set_nodelay(true)?;
        #[cfg(feature = "tls")]
        if self.is_secure {
            return self
                .upgrade(Box::new(super::tls::connect(host, stream).await?))
                .await;
        }
        self.upgrade(Box::new(stream)).await
    }

    async fn upgrade(&self, stream: Box<dyn Transport>) -> Result<Socket, tokio_websockets::Error> {
        let (socket, _) = ClientBuilder::from_uri(self.uri.clone())
            .connect_on(stream)
            .await?;
        Ok(socket)
    }

    pub(super) fn error(&self, kind: ErrorKind, what: impl Display) -> Error {
        Error::new(kind, &self.uri, what)
    }

    pub(super) fn closed(&self) -> Error {
        self.error(
            ErrorKind::Closed,
            "the connection was closed. Await `synced` or `saved` before you close it.",
        )
    }
}
