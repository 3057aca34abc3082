//! Where things are: the root, the build directory, the members, the versions in the lock file.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};

use toml::Table;

use crate::error::Error;

/// The checkout this program was built from.
#[derive(Debug)]
pub(crate) struct Workspace {
    root: PathBuf,
}

/// A crate of the workspace.
#[derive(Debug)]
pub(crate) struct Member {
    pub(crate) name: String,
    /// Its folder, from the root.
    pub(crate) folder: PathBuf,
}

impl Workspace {
    /// The workspace that holds this crate.
    pub(crate) fn locate() -> Result<Self, Error> {
        // `cargo run` states the directory at run time; the one of build time serves a binary that
        // is started by hand.
        let member = env::var_os("CARGO_MANIFEST_DIR")
            .map_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")), PathBuf::from);
        let root = member.parent().unwrap_or(Path::new(".")).to_path_buf();
        if root.join("Cargo.toml").is_file() {
            Ok(Self { root })
        } else {
            Err(Error::Other(format!(
                "{} has no Cargo.toml",
                root.display()
            )))
        }
    }

    /// The top of the checkout.
    pub(crate) fn root(&self) -> &Path {
        &self.root
    }

    /// A path inside the checkout.
    pub(crate) fn path(&self, relative: &str) -> PathBuf {
        self.root.join(relative)
    }

    /// Where cargo builds.
    pub(crate) fn target(&self) -> PathBuf {
        env::var_os("CARGO_TARGET_DIR").map_or_else(
            || self.root.join("target"),
            |directory| self.root.join(directory),
        )
    }

    /// The default members, which are the crates that are tested natively.
    pub(crate) fn native_crates(&self) -> Result<Vec<Member>, Error> {
        let root = self.manifest("")?;
        let folders = root.get("workspace").and_then(|table| {
            let members = table.get("default-members")?;
            members.as_array()
        });
        let folders = folders
            .into_iter()
            .flatten()
            .filter_map(toml::Value::as_str);
        let mut members = Vec::new();
        for folder in folders {
            let manifest = self.manifest(folder)?;
            let name = manifest.get("package").and_then(|it| text(it, "name"));
            let name = name.ok_or_else(|| Error::Other(format!("{folder} has no package")))?;
            members.push(Member {
                name: name.to_owned(),
                folder: folder.into(),
            });
        }
        Ok(members)
    }

    fn manifest(&self, folder: &str) -> Result<Table, Error> {
        let path = self.path(folder).join("Cargo.toml");
        let text = fs::read_to_string(&path).map_err(Error::file(&path))?;
        text.parse()
            .map_err(|error| Error::Other(format!("{}: {error}", path.display())))
    }

    /// The version of a package in `Cargo.lock`, which is the one that gets compiled.
    pub(crate) fn locked_version(&self, package: &str) -> Result<String, Error> {
        let path = self.path("Cargo.lock");
        let text = fs::read_to_string(&path).map_err(Error::file(&path))?;
        locked_version(&text, package)
            .ok_or_else(|| Error::Other(format!("Cargo.lock names no package `{package}`")))
    }
}

/// The version a lock file gives for a package.
fn locked_version(lock: &str, package: &str) -> Option<String> {
    let lock: Table = lock.parse().ok()?;
    let packages = lock.get("package")?.as_array()?;
    let named = packages
        .iter()
        .find(|entry| text(entry, "name") == Some(package))?;
    text(named, "version").map(str::to_owned)
}

fn text<'a>(value: &'a toml::Value, key: &str) -> Option<&'a str> {
    value.get(key)?.as_str()
}

/// Copies a directory with everything in it, except for `node_modules`.
pub(crate) fn copy_directory(from: &Path, to: &Path) -> Result<(), Error> {
    fs::create_dir_all(to).map_err(Error::file(to))?;
    for entry in fs::read_dir(from).map_err(Error::file(from))? {
        let path = entry.map_err(Error::file(from))?.path();
        let name = path.file_name().unwrap_or_default();
        if name == "node_modules" {
            continue;
        }
        if path.is_dir() {
            copy_directory(&path, &to.join(name))?;
        } else {
            fs::copy(&path, to.join(name)).map_err(Error::file(&path))?;
        }
    }
    Ok(())
}

/// Creates a directory, without what an earlier build left in it.
pub(crate) fn empty_directory(directory: &Path) -> Result<(), Error> {
    if directory.exists() {
        fs::remove_dir_all(directory).map_err(Error::file(directory))?;
    }
    fs::create_dir_all(directory).map_err(Error::file(directory))
}

#[cfg(test)]
mod tests {
    use super::locked_version;

    const LOCK: &str = r#"
version = 4
[[package]]
name = "wasm-bindgen"
version = "0.2.130"
[[package]]
name = "wasm-bindgen-test"
version = "0.3.80"
"#;

    #[test]
    fn the_lock_file_answers_for_the_exact_name() {
        assert_eq!(
            locked_version(LOCK, "wasm-bindgen").as_deref(),
            Some("0.2.130")
        );
        assert_eq!(locked_version(LOCK, "wasm"), None);
    }
}
