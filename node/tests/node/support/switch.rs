//! Proxies between the nodes, which break connections on request.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::eventually;

#[derive(Clone, Default)]
pub(crate) struct Switch {
    state: watch::Sender<State>,
    /// The number of connections that have reached a node.
    connections: watch::Sender<u64>,
}

#[derive(Default)]
struct State {
    addresses: BTreeMap<u64, SocketAddr>,
    isolated: Option<u64>,
    /// Connections of an earlier epoch stay open, and deliver nothing.
    epoch: u64,
    /// The number of bytes after which a new connection stops delivering.
    quota: Option<usize>,
}

impl Switch {
    /// Returns an address at which node `from` can reach node `to`, whatever its current port.
    pub(crate) fn route(&self, from: u64, to: u64) -> String {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let (listener, switch) = (TcpListener::from_std(listener).unwrap(), self.clone());
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(switch.clone().connect(stream, from, to));
            }
        });
        address.to_string()
    }

    pub(crate) fn plug(&self, id: u64, address: Option<SocketAddr>) {
        self.state.send_modify(|state| {
            state.addresses.remove(&id);
            state.addresses.extend(address.map(|address| (id, address)));
        });
    }

    /// Closes and refuses the connections of one node, or of none.
    pub(crate) fn isolate(&self, id: Option<u64>) {
        self.state.send_modify(|state| state.isolated = id);
    }

    /// Makes all existing connections lose their data without closing, as a firewall can.
    pub(crate) fn silence(&self) {
        self.state.send_modify(|state| state.epoch += 1);
    }

    pub(crate) fn set_quota(&self, bytes: Option<usize>) {
        self.state.send_modify(|state| state.quota = bytes);
    }

    /// Waits for three more connections. A node dials again only after its last connection has ended.
    pub(crate) async fn wait_for_redials(&self) {
        let mut connections = self.connections.subscribe();
        let target = *connections.borrow() + 3;
        let reached = eventually(connections.wait_for(|count| *count >= target)).await;
        reached.unwrap();
    }

    async fn connect(self, mut near: TcpStream, from: u64, to: u64) -> Option<()> {
        let is_cut = |state: &State| state.isolated.is_some_and(|id| id == from || id == to);
        let (address, epoch, quota) = {
            let state = self.state.borrow();
            let address = state.addresses.get(&to).filter(|_| !is_cut(&state))?;
            (*address, state.epoch, state.quota.unwrap_or(usize::MAX))
        };
        let mut far = TcpStream::connect(address).await.ok()?;
        near.set_nodelay(true).and(far.set_nodelay(true)).ok()?;
        self.connections.send_modify(|count| *count += 1);
        let ((near_in, near_out), (far_in, far_out)) = (near.split(), far.split());
        let forth = self.forward(near_in, far_out, epoch, quota);
        let back = self.forward(far_in, near_out, epoch, quota);
        let mut state = self.state.subscribe();
        tokio::select! {
            _ = async { tokio::join!(forth, back) } => None,
            _ = state.wait_for(is_cut) => None,
        }
    }

    async fn forward(
        &self,
        mut input: ReadHalf<'_>,
        mut output: WriteHalf<'_>,
        epoch: u64,
        mut quota: usize,
    ) {
        let mut buffer = vec![0; 16 << 10];
        while let Ok(count @ 1..) = input.read(&mut buffer).await {
            quota = quota.saturating_sub(count);
            let delivers = quota > 0 && self.state.borrow().epoch == epoch;
            if delivers && output.write_all(&buffer[..count]).await.is_err() {
                break;
            }
        }
        let _ = output.shutdown().await;
    }
}
