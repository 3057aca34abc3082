//! Computes the build ID, with which `quorate fuzz-merge` recognizes results of other sources.
//!
//! The ID needs no git repository, and does not depend on the machine, the checkout's location or its line endings.

use std::path::{Path, PathBuf};
use std::{fs, io};

use xxhash_rust::xxh3::Xxh3;

/// The sources that determine the result of a seed. An edit to their code recompiles this crate anyway.
const IN_WORKSPACE: &[&str] = &[
    "src/fuzz",
    "../Cargo.lock",
    "../core/autoscale/src",
    "../core/base/src",
    "../core/crdt/src",
    "../core/host/src",
    "../core/raft/src",
    "../core/replica/src",
    "../sim/json/src",
    "../sim/lincheck/src",
    "../sim/src",
    "../sim/testkit/src",
    "../sim/traces/src",
];

/// A packaged crate has no libraries beside it, but its lock file has their checksums.
const IN_PACKAGE: &[&str] = &["src/fuzz", "Cargo.lock"];

fn main() -> io::Result<()> {
    let package = Path::new(".");
    for source in sources(package) {
        println!("cargo::rerun-if-changed={}", source.display());
    }
    let (version, hash) = (env!("CARGO_PKG_VERSION"), hash(package)?);
    println!("cargo::rustc-env=QUORATE_BUILD_ID={version}+{hash:016x}");
    Ok(())
}

/// Hashes the sources of the package in this directory.
pub(crate) fn hash(package: &Path) -> io::Result<u64> {
    let mut hasher = Xxh3::new();
    for source in sources(package) {
        add(&mut hasher, &source)?;
    }
    Ok(hasher.digest())
}

fn sources(package: &Path) -> impl Iterator<Item = PathBuf> {
    let in_workspace = package.join("../sim/src").is_dir();
    let names = if in_workspace {
        IN_WORKSPACE
    } else {
        IN_PACKAGE
    };
    // Cargo would rerun this script in every build if it watched a path that does not exist.
    names
        .iter()
        .map(|name| package.join(name))
        .filter(|path| path.exists())
}

fn add(hasher: &mut Xxh3, path: &Path) -> io::Result<()> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // Editors and file managers leave hidden files.
    if name.starts_with('.') {
        return Ok(());
    }
    if path.is_dir() {
        let mut entries = fs::read_dir(path)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        for entry in entries {
            add(hasher, &entry.path())?;
        }
    } else if name == "Cargo.lock" || path.extension().is_some_and(|it| it == "rs") {
        let text = fs::read_to_string(path)?.replace('\r', "");
        hasher.update(format!("{name}\0{text}\0").as_bytes());
    }
    Ok(())
}
