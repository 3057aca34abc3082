//! The gRPC client that drives both systems.

use std::time::{Duration, Instant};

use bytes::Bytes;
use h2::client::SendRequest;
use http::{Request, Uri};
use tokio::net::TcpStream;

use crate::Result;
use crate::grpc::{self, Message};

/// One HTTP/2 connection. Its clones share it, as the callers of etcd's own client do.
#[derive(Clone, Debug)]
pub(crate) struct Client {
    requests: SendRequest<Bytes>,
    put: Uri,
}

impl Client {
    /// Connects to a server that may still be starting.
    pub(crate) async fn connect(address: &str) -> Result<Self> {
        let deadline = Instant::now() + Duration::from_secs(120);
        let stream = loop {
            match TcpStream::connect(address).await {
                Err(_) if Instant::now() < deadline => {
                    tokio::time::sleep(Duration::from_millis(20)).await;
                }
                result => break result?,
            }
        };
        stream.set_nodelay(true)?;
        let (requests, connection) = h2::client::Builder::new()
            .initial_connection_window_size(grpc::WINDOW_BYTES)
            .handshake(stream)
            .await?;
        tokio::spawn(connection);
        let put = format!("http://{address}{}", grpc::PUT).parse()?;
        Ok(Self { requests, put })
    }

    pub(crate) async fn put(&self, key: usize, value: &[u8]) -> Result<()> {
        let request = Message::default()
            .with_bytes(grpc::KEY, key.to_string().as_bytes())
            .with_bytes(grpc::VALUE, value);
        self.call(self.put.clone(), &request).await.map(drop)
    }

    /// Returns the store's revision, which every write increments, from a linearizable read.
    pub(crate) async fn revision(&self) -> Result<u64> {
        let request = Message::default().with_bytes(grpc::KEY, b"absent");
        let response = self.call(self.uri(grpc::RANGE)?, &request).await?;
        Ok(response.header().number(grpc::REVISION))
    }

    pub(crate) async fn is_leader(&self) -> Result<bool> {
        let (uri, request) = (self.uri(grpc::STATUS)?, Message::default());
        let status = self.call(uri, &request).await?;
        Ok(status.number(grpc::LEADER) == status.header().number(grpc::MEMBER_ID))
    }

    fn uri(&self, method: &'static str) -> Result<Uri> {
        let mut parts = self.put.clone().into_parts();
        parts.path_and_query = Some(method.parse()?);
        Ok(Uri::from_parts(parts)?)
    }

    async fn call(&self, uri: Uri, message: &Message) -> Result<Message> {
        let request = Request::post(uri)
            .header("content-type", "application/grpc")
            .header("te", "trailers")
            .body(())?;
        let mut requests = self.requests.clone().ready().await?;
        let (response, mut body) = requests.send_request(request, false)?;
        body.send_data(message.to_body()?, true)?;
        let (head, mut body) = response.await?.into_parts();
        let message = Message::from_body(&mut body).await?;
        let trailers = body.trailers().await?.unwrap_or(head.headers);
        match trailers.get("grpc-status") {
            Some(status) if status == "0" => Ok(message),
            _ => Err(format!("the request failed: {trailers:?}").into()),
        }
    }
}
