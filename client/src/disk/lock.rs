//! The lock that gives a directory to one process. It must agree with `npm/src/shared/disk/lock.js`, which explains it.
//!
//! Node.js cannot lock files, so the lock is a listening Unix socket, named `lock-RANDOM-HOST-KERNEL`.

use std::fs::{self, File, Permissions};
use std::io::{self, ErrorKind};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use futures_util::FutureExt;
use rustix::fs::{AtFlags, CWD, Timespec, Timestamps, UTIME_NOW, utimensat};
use sha2::{Digest, Sha256};
use tokio::net::UnixStream;
use tokio::task::JoinSet;

use super::files;
use crate::system::random_name;

const PREFIX: &str = "lock-";
/// The longest socket path that every system accepts.
const SOCKET_PATH_BYTES: usize = 103;
const RENEW: Duration = Duration::from_secs(10);
const STALE: Duration = Duration::from_secs(60);
const HELD: &str =
    "another process uses it, or this process has opened it already. Close it there first.";

/// Holds a directory until it is dropped or the process ends.
#[derive(Debug)]
pub(super) struct Lock {
    file: PathBuf,
    /// A runtime that shuts down drops its tasks while a write may still run, so the task has only a duplicate.
    listener: UnixListener,
    task: JoinSet<()>,
}

impl Lock {
    /// Fails with [`ErrorKind::ResourceBusy`] if the directory is locked.
    pub(super) fn acquire(directory: &Path) -> io::Result<Self> {
        let machine = Machine::identify();
        let name = format!(
            "{}-{}-{}",
            random_name(PREFIX),
            machine.host,
            machine.kernel
        );
        with_short_path(directory, SOCKET_PATH_BYTES - name.len() - 1, |alias| {
            // Listen before looking for others: of two processes that start together, at least one sees the other.
            let mut lock = Self {
                listener: UnixListener::bind(alias.join(&name))?,
                file: directory.join(&name),
                task: JoinSet::new(),
            };
            // Other users must be able to connect, or they could not tell a stale lock from a held one.
            files::if_found(fs::set_permissions(
                &lock.file,
                Permissions::from_mode(0o777),
            ))?;
            let names = files::names_with_prefix(directory, PREFIX)?;
            for other in names.iter().filter(|other| **other != name) {
                let file = directory.join(other);
                require_no_listener(&alias.join(other), &file)?;
                machine.require_no_remote_owner(other, &file)?;
                files::remove(&file)?;
            }
            // Between `bind` and `listen` the socket looks stale, so another process may have removed it.
            if !lock.file.try_exists()? {
                return Err(busy(HELD));
            }
            lock.listener.set_nonblocking(true)?;
            let listener = lock.listener.try_clone()?.try_into()?;
            lock.task.spawn(maintain(listener, lock.file.clone()));
            Ok(lock)
        })
    }
}

impl Drop for Lock {
    fn drop(&mut self) {
        // A socket that stays behind is stale, and the next owner removes it.
        let _ = fs::remove_file(&self.file);
    }
}

/// Renews the lock for other machines. Also accepts connections, because on macOS a full backlog looks like no owner.
async fn maintain(listener: tokio::net::UnixListener, file: PathBuf) {
    let now = Timespec {
        tv_sec: 0,
        tv_nsec: UTIME_NOW,
    };
    let mut renewals = tokio::time::interval(RENEW);
    loop {
        tokio::select! {
            Ok(_) = listener.accept() => continue,
            _ = renewals.tick() => {}
        }
        let times = Timestamps {
            last_access: now,
            last_modification: now,
        };
        let file = file.clone();
        tokio::task::spawn_blocking(move || utimensat(CWD, file, &times, AtFlags::empty()));
    }
}

fn require_no_listener(address: &Path, file: &Path) -> io::Result<()> {
    // A Unix socket refuses at once. A blocking call would hang on the full backlog of a suspended owner.
    let Some(Err(error)) = UnixStream::connect(address).now_or_never() else {
        return Err(busy(HELD));
    };
    if matches!(
        error.kind(),
        ErrorKind::ConnectionRefused | ErrorKind::NotFound
    ) {
        return Ok(());
    }
    Err(busy(&format!(
        "another process may be using it ({error}). If none is, delete {}.",
        file.display()
    )))
}

fn busy(reason: &str) -> io::Error {
    io::Error::new(ErrorKind::ResourceBusy, reason)
}

/// Digests of the host name and of the running kernel's ID.
struct Machine {
    host: String,
    kernel: String,
}

impl Machine {
    fn identify() -> Self {
        let digest = |bytes: &[u8]| {
            let hash = Sha256::digest(bytes);
            format!(
                "{:08x}",
                u32::from_be_bytes([hash[0], hash[1], hash[2], hash[3]])
            )
        };
        let host = digest(rustix::system::uname().nodename().to_bytes());
        let boot_id = fs::read("/proc/sys/kernel/random/boot_id");
        let kernel = boot_id.map_or_else(|_| host.clone(), |id| digest(&id));
        Self { host, kernel }
    }

    /// A socket of another machine refuses connections even while its owner runs, so its age decides.
    fn require_no_remote_owner(&self, name: &str, file: &Path) -> io::Result<()> {
        let parts: Vec<&str> = name.split('-').collect();
        // The same kernel is a restarted container, and the same host name is a rebooted machine.
        let is_remote = matches!(parts[..], [_, _, host, kernel, ..] if host != self.host && kernel != self.kernel);
        if is_remote
            && let Some(metadata) = files::if_found(fs::metadata(file))?
            && let Ok(left) = (metadata.modified()? + STALE).duration_since(SystemTime::now())
        {
            return Err(busy(&format!(
                "a process on another machine uses it. Give each machine its own directory. \
                 If that process has ended, try again in {} s, or delete {}.",
                left.as_secs() + 1,
                file.display()
            )));
        }
        Ok(())
    }
}

/// Calls `work` with a path of at most `bytes` bytes that leads to the directory.
fn with_short_path<R>(
    directory: &Path,
    bytes: usize,
    work: impl FnOnce(&Path) -> io::Result<R>,
) -> io::Result<R> {
    if directory.as_os_str().len() <= bytes {
        return work(directory);
    }
    // Linux has an alias for every open directory, which needs no writable temporary directory.
    let handle = File::open(directory)?;
    let alias = PathBuf::from(format!("/proc/self/fd/{}", handle.as_raw_fd()));
    if alias.exists() {
        return work(&alias);
    }
    let link = Path::new("/tmp").join(random_name("quorate-"));
    symlink(directory, &link)?;
    let result = work(&link);
    let _ = fs::remove_file(link);
    result
}
