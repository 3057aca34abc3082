//! The files of a release: the npm tarball, the programs, the site, and their checksums.

use std::fs;
use std::path::Path;

use clap::Args;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::tools::{Tool, Toolbox};
use crate::workspace::{Workspace, copy_directory, empty_directory};
use crate::{notices, pack, page, process, site};

const VERSION: &str = env!("CARGO_PKG_VERSION");
const CHECKSUMS: &str = "SHA256SUMS";

/// How to build the files.
#[derive(Debug, Args)]
pub(crate) struct Options {
    /// Fail unless this git tag names the version of the checkout
    #[arg(long)]
    tag: Option<String>,
}

/// Builds the files into `target/release-files`, and prints their checksums.
pub(crate) fn build(workspace: &Workspace, options: &Options) -> Result<(), Error> {
    options.tag.as_deref().map_or(Ok(()), check_tag)?;
    let profile = Profile::Release;
    let needed = [pack::tools(profile), page::tools(profile), &[Tool::About]].concat();
    let tools = Toolbox::complete(workspace, &needed)?;
    let files = workspace.target().join("release-files");
    let staged = files.with_extension("staged");
    empty_directory(&files)?;
    empty_directory(&staged)?;
    let notices = notices::write(workspace, &tools)?;

    pack::pack(workspace, &tools, profile)?;
    copy_directory(&notices, &workspace.path("npm/dist/notices"))?;
    let tarball = pack::archive(workspace, &tools, profile)?;
    // npm silently leaves out whatever `files` in its manifest does not cover.
    check_notices(&tarball)?;
    copy_into(&tarball, &files)?;

    page::build(workspace, &tools, profile)?;
    let folder = staged.join(format!("quorate-site-{VERSION}"));
    copy_directory(&workspace.path("dist"), &folder)?;
    site::add_package(&folder, &tarball)?;
    archive(workspace, &folder, &notices, &files)?;

    for (package, program) in [("quorate-cli", "quorate"), ("quorate-tags", "quorate-tags")] {
        let mut cargo = cargo::command(workspace);
        cargo::hide_home(&mut cargo, &host()?);
        process::run(cargo.args(["build", "--release", "--locked", "--package", package]))?;
        let folder = staged.join(format!("{package}-{VERSION}-{}", host()?));
        empty_directory(&folder)?;
        copy_into(&workspace.target().join("release").join(program), &folder)?;
        archive(workspace, &folder, &notices, &files)?;
    }

    let checksums = write_checksums(&files)?;
    print!("\n{}:\n{checksums}", files.display());
    Ok(())
}

fn check_tag(tag: &str) -> Result<(), Error> {
    if tag == format!("v{VERSION}") {
        return Ok(());
    }
    Err(Error::Other(format!(
        "the tag is `{tag}`, but Cargo.toml has version {VERSION}; change the version, or use the tag `v{VERSION}`"
    )))
}

fn check_notices(archive: &Path) -> Result<(), Error> {
    let names = process::capture(process::command("tar").arg("-tf").arg(archive))?;
    if names.contains("/notices/crates.txt") {
        return Ok(());
    }
    Err(Error::Other(format!(
        "{} lacks the third-party notices; check `files` in npm/package.json",
        archive.display()
    )))
}

/// The target that the programs are compiled for.
fn host() -> Result<String, Error> {
    let host = process::capture(process::command("rustc").args(["--print", "host-tuple"]))?;
    Ok(host.trim().to_owned())
}

/// Adds the licences and the notices to a folder, and packs it into `files` under its own name.
fn archive(
    workspace: &Workspace,
    folder: &Path,
    notices: &Path,
    files: &Path,
) -> Result<(), Error> {
    copy_directory(notices, &folder.join("notices"))?;
    for licence in ["LICENSE-APACHE", "LICENSE-MIT"] {
        copy_into(&workspace.path(licence), folder)?;
    }
    let name = folder.file_name().unwrap_or_default();
    process::run(
        process::command("tar")
            .arg("-czf")
            .arg(files.join(format!("{}.tar.gz", name.display())))
            .arg(name)
            .current_dir(folder.join("..")),
    )
}

/// Writes the checksums of all files in a folder, as `sha256sum --check` reads them, and returns them.
fn write_checksums(files: &Path) -> Result<String, Error> {
    let script =
        "if command -v sha256sum >/dev/null; then sha256sum -- *; else shasum -a 256 -- *; fi";
    let mut shell = process::command("sh");
    let checksums = process::capture(shell.args(["-c", script]).current_dir(files))?;
    let file = files.join(CHECKSUMS);
    fs::write(&file, &checksums).map_err(Error::file(&file))?;
    Ok(checksums)
}

fn copy_into(file: &Path, folder: &Path) -> Result<(), Error> {
    let copy = folder.join(file.file_name().unwrap_or_default());
    fs::copy(file, copy).map(drop).map_err(Error::file(file))
}

#[cfg(test)]
mod tests {
    use std::{env, fs};

    use super::{VERSION, archive, check_notices, check_tag, host, write_checksums};
    use crate::process;
    use crate::workspace::{Workspace, empty_directory};

    #[test]
    fn only_the_tag_of_this_version_is_accepted() {
        check_tag(&format!("v{VERSION}")).unwrap();
        for tag in [VERSION, "v0.2.0", &format!("v{VERSION}-rc1")] {
            assert!(check_tag(tag).is_err(), "{tag}");
        }
    }

    #[test]
    fn the_host_is_one_word_that_names_the_processor() {
        let host = host().unwrap();
        assert!(host.starts_with(env::consts::ARCH) && !host.contains(char::is_whitespace));
    }

    #[test]
    fn an_archive_without_notices_is_rejected() {
        let root = env::temp_dir().join(format!("quorate-notices-{}", std::process::id()));
        let [folder, notices] = ["package", "generated"].map(|name| root.join(name));
        empty_directory(&notices).unwrap();
        empty_directory(&folder).unwrap();
        let accepted = ["other.txt", "crates.txt"].map(|name| {
            fs::write(notices.join(name), "").unwrap();
            archive(&Workspace::locate().unwrap(), &folder, &notices, &root).unwrap();
            check_notices(&root.join("package.tar.gz")).is_ok()
        });
        fs::remove_dir_all(&root).unwrap();
        assert_eq!(accepted, [false, true]);
    }

    #[test]
    fn an_archive_has_one_folder_with_licences_notices_and_a_checksum() {
        let root = env::temp_dir().join(format!("quorate-release-{}", std::process::id()));
        let [folder, notices, files] =
            ["site-1.2.3", "generated", "files"].map(|name| root.join(name));
        empty_directory(&notices).unwrap();
        empty_directory(&folder).unwrap();
        empty_directory(&files).unwrap();
        fs::write(folder.join("index.html"), "").unwrap();
        fs::write(files.join("abc.tgz"), "abc").unwrap();
        fs::write(notices.join("crates.txt"), "").unwrap();
        archive(&Workspace::locate().unwrap(), &folder, &notices, &files).unwrap();
        write_checksums(&files).unwrap();

        let mut tar = process::command("tar");
        let names = process::capture(tar.arg("-tf").arg(files.join("site-1.2.3.tar.gz"))).unwrap();
        let checksums = fs::read_to_string(files.join("SHA256SUMS")).unwrap();
        fs::remove_dir_all(&root).unwrap();
        let mut names: Vec<_> = names.lines().collect();
        names.sort_unstable();
        let inside = [
            "",
            "LICENSE-APACHE",
            "LICENSE-MIT",
            "index.html",
            "notices/",
            "notices/crates.txt",
        ];
        assert_eq!(names, inside.map(|name| format!("site-1.2.3/{name}")));
        let of_abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  abc.tgz\n";
        assert!(checksums.starts_with(of_abc), "{checksums}");
        assert!(checksums.ends_with("  site-1.2.3.tar.gz\n"), "{checksums}");
    }
}
