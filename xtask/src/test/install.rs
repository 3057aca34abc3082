//! Runs every command in the tables of `docs/install.md`, each in a new project outside the checkout.
//!
//! The source is a clone of `HEAD`. It gets the npm package that was just built, and nothing is optimized, because
//! three more release builds would prove nothing new.

use std::path::{Path, PathBuf};
use std::{env, fs};

use super::context::{Context, Ran, before_counting};
use crate::counts::Counts;
use crate::error::Error;
use crate::process;

/// The page whose commands are tested.
const MANUAL: &str = "docs/install.md";

/// Clones the checkout in `$SOURCE`, and adds what `cargo xtask pack` would build there.
const CLONE: &str = r#"git clone --quiet "$SOURCE" checkout && cd checkout && mkdir target &&
    cp -R "$TARBALLS" target/npm && cp -R "$SOURCE/npm/dist" npm/dist && git add --force npm/dist &&
    git -c user.name=test -c user.email=test@example.org commit --quiet --message "Add the built package""#;

/// Packages every crate that can be published, and looks for both licences in each.
const PACKAGE: &str = r#"private=$(git grep -l '^publish = false' | xargs grep -hm1 '^name' | cut -d'"' -f2) &&
    cargo package --quiet --workspace --no-verify $(printf -- '--exclude=%s ' $private) &&
    for crate in target/package/*.crate; do [ "$(tar tf "$crate" | grep -c /LICENSE-)" = 2 ] || exit; done"#;

/// Does everything that publishing the npm package does, except for the upload.
const PUBLISH: &str = "npm publish --dry-run --loglevel=warn ./target/npm/*.tgz";

/// The oldest and the newest npm that the manual names. Each also runs the commands of the npm package.
const NPM_VERSIONS: [u32; 2] = [10, 12];

/// Installs again from the lock file, with the settings that the manual tells users to keep.
const INSTALL_AGAIN: &str =
    "printf 'install-links=true\\nallow-git=root\\n' >.npmrc && npm ci --loglevel=error";

/// For each heading of the manual: how to create a project, and how to use what was installed in it.
const PRODUCTS: [(&str, &str, &str); 5] = [
    (
        "## The npm package",
        "echo '{}' >package.json",
        r#"node --input-type=module -e 'import { Doc, init } from "quorate"; await init();
           const doc = new Doc(); doc.list("items").push("milk"); process.exit(doc.toJSON().items[0] === "milk" ? 0 : 1)'"#,
    ),
    (
        "## The crate",
        "cargo init --quiet --name project",
        "echo 'fn main() { assert_eq!(quorate::Micros::from_secs(1).0, 1_000_000); }' >src/main.rs && cargo run --quiet",
    ),
    (
        "## The Raft node",
        "cargo init --quiet --name project",
        "echo 'fn main() { let _ = quorate_node::NodeId(1); }' >src/main.rs && cargo check --quiet",
    ),
    ("## The tag server", "true", "bin/quorate-tags --version"),
    (
        "## The command line",
        "true",
        "bin/quorate run five-nodes --until 3s | grep 'every invariant held'",
    ),
];

/// One row of a table: the command, and the one to run in the checkout before it.
#[derive(Debug, PartialEq, Eq)]
struct Method<'a> {
    install: &'a str,
    prepare: Option<&'a str>,
}

/// Tests every way to install.
pub(super) fn run(context: &Context) -> Ran {
    let manual = context.workspace.path(MANUAL);
    let manual = fs::read_to_string(&manual).map_err(Error::file(&manual));
    let folder = env::temp_dir().join(format!("quorate-install-{}", std::process::id()));
    let counts = manual.and_then(|manual| run_in(context, &manual, &folder));
    // Only disk space is at stake.
    let _ = fs::remove_dir_all(&folder);
    counts.map_err(before_counting)
}

fn run_in(context: &Context, manual: &str, folder: &Path) -> Result<Counts, Error> {
    shell(context, CLONE, folder)?;
    let checkout = folder.join("checkout");
    shell(context, PACKAGE, &checkout)?;
    shell(context, PUBLISH, &checkout)?;
    let mut counts = Counts::one(true);
    let mut products: Vec<_> = PRODUCTS
        .map(|(heading, create, use_it)| (heading, create.to_owned(), use_it.to_owned()))
        .into();
    for version in NPM_VERSIONS {
        let (heading, create, use_it) = PRODUCTS[0];
        let select = install_npm(context, version, folder)?;
        let use_twice = format!("{use_it} && {INSTALL_AGAIN} && {use_it}");
        products.push((heading, format!("{select} && {create}"), use_twice));
    }
    for (heading, create, use_it) in products {
        for Method { install, prepare } in methods(manual, heading) {
            let project: PathBuf =
                folder.join(format!("project-{}", counts.passed + counts.failed));
            let install = install
                .replace("URL", "file://CHECKOUT")
                .replace("CHECKOUT", &format!("'{}'", checkout.display()));
            let prepare = prepare.filter(|command| *command != "cargo xtask pack");
            let outcome = prepare
                .map_or(Ok(()), |command| shell(context, command, &checkout))
                .and_then(|()| {
                    shell(
                        context,
                        &format!("{create} && {install} && {use_it}"),
                        &project,
                    )
                });
            match outcome {
                Ok(()) => counts.passed += 1,
                Err(error) => {
                    eprintln!("error: {error}");
                    counts.failed += 1;
                    counts.failures.push(install);
                }
            }
        }
    }
    Ok(counts)
}

/// Installs a major version of npm, and returns a shell command that selects it.
fn install_npm(context: &Context, version: u32, folder: &Path) -> Result<String, Error> {
    let prefix = folder.join(format!("npm-{version}"));
    let install = format!("npm install --loglevel=error --prefix . npm@{version}");
    shell(context, &install, &prefix)?;
    Ok(format!(
        "PATH='{}'/node_modules/.bin:$PATH && npm --version | grep '^{version}\\.'",
        prefix.display()
    ))
}

/// The rows of the table under a heading.
fn methods<'a>(manual: &'a str, heading: &str) -> impl Iterator<Item = Method<'a>> {
    let section = manual
        .lines()
        .skip_while(move |line| *line != heading)
        .skip(1);
    let rows = section.take_while(|line| !line.starts_with("## "));
    rows.filter(|line| line.starts_with('|')).filter_map(|row| {
        let mut commands = row.split('`').skip(1).step_by(2);
        Some(Method {
            install: commands.next()?,
            prepare: commands.next(),
        })
    })
}

fn shell(context: &Context, script: &str, folder: &Path) -> Result<(), Error> {
    fs::create_dir_all(folder).map_err(Error::file(folder))?;
    let target = context.workspace.target();
    process::run(
        context
            .in_background("sh")
            .args(["-c", script])
            .current_dir(folder)
            .env("SOURCE", context.workspace.root())
            .env("TARBALLS", target.join("npm"))
            .env_remove("CARGO_TARGET_DIR")
            .env("CARGO_BUILD_BUILD_DIR", target.join("install"))
            .env("CARGO_INSTALL_ROOT", folder)
            .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
            .env("CARGO_PROFILE_RELEASE_LTO", "off"),
    )
}

#[cfg(test)]
mod tests {
    use super::{Method, PRODUCTS, methods};

    #[test]
    fn the_manual_has_three_methods_for_each_product() {
        let manual = include_str!("../../../docs/install.md");
        for (heading, ..) in PRODUCTS {
            assert_eq!(methods(manual, heading).count(), 3, "{heading}");
        }
        let tarball = Method {
            install: concat!(
                "npm install CHECKOUT/target/npm/quorate-",
                env!("CARGO_PKG_VERSION"),
                ".tgz"
            ),
            prepare: Some("cargo xtask pack"),
        };
        assert_eq!(methods(manual, PRODUCTS[0].0).next(), Some(tarball));
    }
}
