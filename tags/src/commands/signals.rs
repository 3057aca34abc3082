//! The signals that stop the nodes, and the one that reloads their certificates.

use std::io;

use tokio::sync::watch;

use crate::http::Shutdown;

/// Takes `shutdown` through its stages on SIGTERM or SIGINT. The result changes with each SIGHUP.
#[cfg(unix)]
pub(super) fn handle(shutdown: Shutdown) -> io::Result<watch::Receiver<()>> {
    use tokio::signal::unix::{SignalKind, signal};

    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        shutdown.run(interrupt.recv()).await;
    });

    let mut hangup = signal(SignalKind::hangup())?;
    let (sender, reloads) = watch::channel(());
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            sender.send_replace(());
        }
    });
    Ok(reloads)
}

#[cfg(not(unix))]
pub(super) fn handle(_: Shutdown) -> io::Result<watch::Receiver<()>> {
    Err(io::Error::other("a node needs a Unix system, such as WSL"))
}
