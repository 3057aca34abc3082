//! Parses a server's URL, and opens a WebSocket to it.

use std::fmt::{self, Display};
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use http::{HeaderMap, HeaderName, HeaderValue, Uri, header};
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use tokio::net::{TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::handshake::{Socket, is_lasting, upgrade};
use crate::error::{Error, ErrorKind};

/// Browsers escape these and all non-ASCII characters, so the same URL names the same document there.
const ESCAPED: &AsciiSet = &CONTROLS.add(b' ').add(b'"').add(b'<').add(b'>').add(b'`');

/// How long one address may take before the next is tried beside it.
const HEAD_START: Duration = Duration::from_millis(500);

#[derive(Clone)]
pub(super) struct Endpoint {
    uri: Uri,
    is_secure: bool,
    headers: HeaderMap,
    /// The URL without its credentials and its query, which can hold secrets.
    shown: String,
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}

impl Endpoint {
    pub(super) fn parse(url: &str, headers: &[(&str, &str)]) -> Result<Self, Error> {
        // In an invalid URL, a password can contain any delimiter.
        let public = url
            .rsplit('@')
            .next()
            .and_then(|it| it.split(['?', '#']).next());
        let invalid = || {
            let what = "expected a URL such as ws://127.0.0.1:8080/name";
            Error::new(ErrorKind::BadArgument, public.unwrap_or_default(), what)
        };
        let uri =
            Uri::try_from(utf8_percent_encode(url, ESCAPED).to_string()).map_err(|_| invalid())?;
        let is_secure = match uri.scheme_str() {
            Some("ws" | "http") => false,
            Some("wss" | "https") => true,
            _ => return Err(invalid()),
        };
        let authority = uri.authority().ok_or_else(invalid)?;
        let (credentials, address) = authority
            .as_str()
            .rsplit_once('@')
            .unwrap_or(("", authority.as_str()));
        // `Uri` ignores an invalid port and a fragment, which would select another server or document.
        let has_port = authority.port().is_some() || address == authority.host();
        if authority.host().is_empty() || !has_port || url.contains('#') {
            return Err(invalid());
        }
        let mut endpoint = Self {
            uri: uri.clone(),
            is_secure,
            headers: HeaderMap::new(),
            shown: format!(
                "{}://{address}{}",
                uri.scheme_str().unwrap_or_default(),
                uri.path()
            ),
        };
        if is_secure && !cfg!(feature = "tls") {
            let what = "enable the feature `tls` of quorate-client to use this URL";
            return Err(endpoint.error(ErrorKind::Unsupported, what));
        }
        for (name, value) in headers {
            endpoint.add_header(name, value)?;
        }
        if !endpoint.headers.contains_key(header::HOST) {
            endpoint.add_header("Host", address)?;
        }
        if !credentials.is_empty() && !endpoint.headers.contains_key(header::AUTHORIZATION) {
            let separator = (!credentials.contains(':')).then_some(b':');
            let pair: Vec<u8> = percent_decode_str(credentials).chain(separator).collect();
            endpoint.add_header(
                "Authorization",
                &format!("Basic {}", BASE64_STANDARD.encode(pair)),
            )?;
        }
        Ok(endpoint)
    }

    fn add_header(&mut self, name: &str, value: &str) -> Result<(), Error> {
        const RESERVED: [&str; 5] = [
            "connection",
            "upgrade",
            "sec-websocket-key",
            "sec-websocket-version",
            "sec-websocket-extensions",
        ];
        let what = match (HeaderName::try_from(name), HeaderValue::try_from(value)) {
            (Err(_), _) => {
                "a header's name is invalid. Pass the name and the value separately.".into()
            }
            (Ok(name), _) if RESERVED.contains(&name.as_str()) => {
                format!("the client sets the header {name} itself")
            }
            (Ok(name), Err(_)) => format!("the value of the header {name} has a control character"),
            (Ok(name), Ok(value)) => {
                self.headers.append(name, value);
                return Ok(());
            }
        };
        Err(self.error(ErrorKind::BadArgument, what))
    }

    pub(super) async fn dial(&self) -> io::Result<Socket> {
        let addresses = lookup_host((self.host(), self.port())).await?.collect();
        self.dial_any(addresses).await
    }

    /// Returns the first WebSocket that opens, so a silent address does not hide the others.
    async fn dial_any(&self, addresses: Vec<SocketAddr>) -> io::Result<Socket> {
        let (mut waiting, mut attempts) = (addresses.into_iter(), JoinSet::new());
        let mut failure = io::Error::other("the host has no address");
        loop {
            if let Some(address) = waiting.next() {
                attempts.spawn(self.clone().dial_one(address));
            }
            tokio::select! {
                ended = attempts.join_next() => match ended.transpose()? {
                    Some(Ok(socket)) => return Ok(socket),
                    // A rejected certificate says more than another address that is unreachable.
                    Some(Err(_)) if is_lasting(&failure) => {}
                    Some(Err(error)) => failure = error,
                    None => return Err(failure),
                },
                () = sleep(HEAD_START), if waiting.len() > 0 => {}
                () = sleep(20 * HEAD_START), if is_lasting(&failure) => return Err(failure),
            }
        }
    }

    async fn dial_one(self, address: SocketAddr) -> io::Result<Socket> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        #[cfg(feature = "tls")]
        if self.is_secure {
            let stream = super::tls::connect(self.host(), stream).await?;
            return upgrade(Box::new(stream), &self.uri, &self.headers).await;
        }
        upgrade(Box::new(stream), &self.uri, &self.headers).await
    }

    fn host(&self) -> &str {
        self.uri.host().unwrap_or_default().trim_matches(['[', ']'])
    }

    fn port(&self) -> u16 {
        let default = if self.is_secure { 443 } else { 80 };
        self.uri.port_u16().unwrap_or(default)
    }

    /// The server's address, the same for every way to write it in a URL.
    pub(super) fn server(&self) -> String {
        format!("{}:{}", self.host().to_ascii_lowercase(), self.port())
    }

    /// The segments of the document's name. Like the server, this decodes them and skips empty ones.
    pub(super) fn name(&self) -> Vec<String> {
        let segments = self.uri.path().split('/').filter(|it| !it.is_empty());
        segments
            .map(|it| percent_decode_str(it).decode_utf8_lossy().into_owned())
            .collect()
    }

    pub(super) fn error(&self, kind: ErrorKind, what: impl Display) -> Error {
        Error::new(kind, &self.shown, what)
    }

    pub(super) fn closed(&self) -> Error {
        self.error(
            ErrorKind::Closed,
            "the connection was closed. Await `synced` or `saved` before you close it.",
        )
    }
}

#[cfg(test)]
mod tests {
    use futures_util::StreamExt;
    use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
    use tokio::net::TcpListener;

    use super::*;
    use crate::Document;

    async fn listen() -> (SocketAddr, TcpListener) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        (listener.local_addr().unwrap(), listener)
    }

    /// Answers one request with 500 headers and a ping, and returns the request's lines.
    async fn answer(listener: &TcpListener, status: u16) -> Vec<String> {
        let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
        let mut request = Vec::new();
        while let Some(line) = lines.next_line().await.unwrap().filter(|it| !it.is_empty()) {
            request.push(line);
        }
        let key = request
            .iter()
            .find_map(|it| it.strip_prefix("Sec-WebSocket-Key: "))
            .unwrap();
        let digest =
            sha1_smol::Sha1::from(format!("{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11")).digest();
        let (accept, added) = (
            BASE64_STANDARD.encode(digest.bytes()),
            "X-Policy: on\r\n".repeat(500),
        );
        let response =
            format!("HTTP/1.1 {status} \r\n{added}sec-websocket-accept: {accept}\r\n\r\n");
        lines
            .get_mut()
            .write_all(&[response.as_bytes(), &[0x89, 0]].concat())
            .await
            .unwrap();
        request
    }

    #[tokio::test]
    async fn a_proxy_behind_a_silent_address_gets_the_headers_and_may_add_any() {
        let ((silent, _unanswered), (address, listener)) = (listen().await, listen().await);
        let endpoint =
            Endpoint::parse("ws://ada:p%40ss@localhost/a?b", &[("X-Team", "red")]).unwrap();
        let (socket, request) = tokio::join!(
            endpoint.dial_any(vec![silent, address]),
            answer(&listener, 101)
        );
        assert!(socket.unwrap().next().await.unwrap().unwrap().is_ping());
        let expected = [
            "GET /a?b HTTP/1.1",
            "x-team: red",
            "host: localhost",
            "authorization: Basic YWRhOnBAc3M=",
        ];
        assert_eq!(request[..4], expected);
    }

    #[tokio::test]
    async fn waiters_learn_of_a_lasting_failure_but_not_of_the_password() {
        let (doc, (address, listener)) = (Document::new(), listen().await);
        let connection = doc
            .connect(&format!("ws://ada:secret@{address}/a?key=secret"), "")
            .unwrap();
        let proxy = async { (answer(&listener, 503).await, answer(&listener, 401).await) };
        let (synced, saved, _) = tokio::join!(connection.synced(), connection.saved(), proxy);
        assert_eq!(synced, saved);
        let mut shown = format!("{synced:?} {connection:?}");
        for url in [
            "ftp://a:secret@[::1]",
            "ws://a:secret/#?@[::1]:0",
            "ws://a:secret@[::1]:99999",
        ] {
            shown += &Endpoint::parse(url, &[]).unwrap_err().to_string();
        }
        for header in [
            ("Cookie", "secret\n"),
            ("Cookie: secret", ""),
            ("Upgrade", "secret"),
        ] {
            shown += &Endpoint::parse("ws://[::1]:0", &[header])
                .unwrap_err()
                .to_string();
        }
        assert!(
            synced.unwrap_err().to_string().contains("status 401") && !shown.contains("secret"),
            "{shown}"
        );
    }
}
