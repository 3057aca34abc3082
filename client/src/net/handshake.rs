//! The opening handshake of a WebSocket (RFC 6455, section 4.1).
//!
//! Proxies add headers to the response, and no WebSocket library lets its caller raise the limit on their number:
//! `tokio-websockets` reads 25, `soketto` 32, `fastwebsockets` and `yawc` 100, and `tungstenite` 124.

use std::io;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use http::{HeaderMap, Uri};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio_websockets::{ClientBuilder, WebSocketStream};

use crate::system::random;

const KEY_SUFFIX: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const LONGEST_RESPONSE: u64 = 1 << 20;

pub(super) trait Transport: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Transport for T {}

pub(super) type Socket = WebSocketStream<BufReader<Box<dyn Transport>>>;

/// Whether another attempt will fail too, until someone changes a setting. rustls uses the same kind of error.
pub(super) fn is_lasting(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::InvalidData
}

pub(super) fn lasting(what: impl Into<String>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, what.into())
}

pub(super) async fn upgrade(
    stream: Box<dyn Transport>,
    uri: &Uri,
    headers: &HeaderMap,
) -> io::Result<Socket> {
    let key = BASE64_STANDARD.encode([random(), random()].map(u64::to_le_bytes).concat());
    let query = uri
        .query()
        .map_or_else(String::new, |query| format!("?{query}"));
    let mut request = format!("GET {}{query} HTTP/1.1\r\n", uri.path()).into_bytes();
    let own = [
        ("Upgrade", "websocket"),
        ("Connection", "Upgrade"),
        ("Sec-WebSocket-Key", &key),
        ("Sec-WebSocket-Version", "13"),
    ];
    let headers = headers
        .iter()
        .map(|(name, value)| (name.as_str(), value.as_bytes()));
    for (name, value) in headers.chain(own.map(|(name, value)| (name, value.as_bytes()))) {
        request.extend([name.as_bytes(), b": ", value, b"\r\n"].concat());
    }
    request.extend(b"\r\n");
    // The buffer stays with the socket, because the first frames can arrive with the response.
    let mut stream = BufReader::new(stream);
    stream.write_all(&request).await?;
    stream.flush().await?;

    let (mut response, mut lines) = (Vec::new(), 0);
    let mut limited = (&mut stream).take(LONGEST_RESPONSE);
    while !response.ends_with(b"\n\r\n") && !response.ends_with(b"\n\n") {
        if limited.read_until(b'\n', &mut response).await? == 0 {
            return Err(io::Error::other(
                "the server sent no complete HTTP response",
            ));
        }
        lines += 1;
    }
    check(&response, lines, &key)?;
    Ok(ClientBuilder::new().take_over(stream))
}

fn check(bytes: &[u8], lines: usize, key: &str) -> io::Result<()> {
    let mut headers = vec![httparse::EMPTY_HEADER; lines];
    let mut response = httparse::Response::new(&mut headers);
    response
        .parse(bytes)
        .map_err(|cause| lasting(format!("the response is not HTTP ({cause})")))?;
    let status = response.code.unwrap_or_default();
    let what = format!("the server or a proxy answered with HTTP status {status}");
    match status {
        101 => {}
        408 | 425 | 429 | 500.. => return Err(io::Error::other(what)),
        _ => {
            return Err(lasting(
                what + ". Check the URL and the headers, and that the proxy passes WebSockets.",
            ));
        }
    }
    let expected = BASE64_STANDARD.encode(
        sha1_smol::Sha1::from([key, KEY_SUFFIX].concat())
            .digest()
            .bytes(),
    );
    let accept = response
        .headers
        .iter()
        .find(|it| it.name.eq_ignore_ascii_case("Sec-WebSocket-Accept"));
    if accept.is_none_or(|accept| accept.value != expected.as_bytes()) {
        return Err(lasting("the response lacks the right Sec-WebSocket-Accept"));
    }
    Ok(())
}
