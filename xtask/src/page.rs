//! The page: built and served by trunk, with everything trunk needs put in place first.

use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::process::Command;
use std::thread;

use clap::Args;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::tools::{TRUNK_BINDGEN_VERSION, Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{pack, process, site};

/// What a build of the page needs.
pub(crate) const fn tools(profile: Profile) -> &'static [Tool] {
    match profile {
        Profile::Development => &[Tool::WasmTarget, Tool::WasmBindgen, Tool::Trunk],
        Profile::Release => &[
            Tool::WasmTarget,
            Tool::WasmOpt,
            Tool::WasmBindgen,
            Tool::Trunk,
        ],
    }
}

/// How to build.
#[derive(Debug, Default, Args)]
pub(crate) struct BuildOptions {
    /// The address the page will have, such as <https://example.org/lab/>; without one it works at any
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
}

/// Where and how to serve.
#[derive(Debug, Args)]
pub(crate) struct ServeOptions {
    /// The port on 127.0.0.1
    #[arg(long, default_value_t = 8080, value_parser = clap::value_parser!(u16).range(1..))]
    port: u16,
    /// Open a browser tab once the page is built
    #[arg(long)]
    open: bool,
    /// Serve the optimized build that is shipped; every edit then takes minutes to rebuild
    #[arg(long)]
    release: bool,
}

/// Serves the page and rebuilds it when a source file changes, until interrupted.
pub(crate) fn serve(workspace: &Workspace, options: &ServeOptions) -> Result<(), Error> {
    let port = options.port;
    refuse_taken_port(port)?;
    let profile = Profile::release_if(options.release);
    let estimate = match profile {
        Profile::Development => "a few minutes the first time, seconds after an edit",
        Profile::Release => "many minutes the first time, minutes after an edit",
    };
    println!("Building the page: {estimate}.");
    println!("It will be at http://127.0.0.1:{port} (Ctrl-C stops it).");
    let tools = install_while_compiling(workspace, profile)?;
    let mut trunk = trunk(workspace, &tools, "serve", profile)?;
    trunk.args(["--port", &port.to_string()]);
    if options.open {
        trunk.arg("--open");
    }
    process::hand_over_to(&mut trunk)
}

/// Builds the release site with the npm package into `dist/`, setting up what is missing.
pub(crate) fn build_alone(workspace: &Workspace, options: &BuildOptions) -> Result<(), Error> {
    let needed = [tools(Profile::Release), pack::tools(Profile::Release)];
    let tools = Toolbox::complete(workspace, &needed.concat())?;
    let mut trunk = trunk(workspace, &tools, "build", Profile::Release)?;
    if let Some(url) = &options.public_url {
        trunk.args(["--public-url", url]);
    }
    process::run(&mut trunk)?;
    let tarball = pack::pack(workspace, &tools, Profile::Release)?;
    site::add_package(&workspace.path("dist"), &tarball)?;
    let Some(url) = &options.public_url else {
        return Ok(());
    };
    let page = workspace.path("dist/index.html");
    let text = fs::read_to_string(&page).map_err(Error::file(&page))?;
    fs::write(&page, with_preview_at(&text, url)).map_err(Error::file(&page))
}

/// Builds the site into `dist/` for tests and measurements.
pub(crate) fn build(workspace: &Workspace, tools: &Toolbox, profile: Profile) -> Result<(), Error> {
    tools.require(self::tools(profile))?;
    // The site shares its libraries with the npm package, whose tests need them optimized.
    process::run(trunk(workspace, tools, "build", profile)?.envs([cargo::OPTIMIZED_CRDTS]))
}

/// Installs the tools and compiles the page at the same time, because each alone leaves a core idle for long stretches.
fn install_while_compiling(workspace: &Workspace, profile: Profile) -> Result<Toolbox, Error> {
    Toolbox::require_quick(workspace, tools(profile))?;
    thread::scope(|scope| {
        scope.spawn(|| {
            process::label_output(Some("page"));
            let mut cargo = cargo::command(workspace);
            cargo.args(["build", "--locked"]).args(cargo::page(profile));
            if profile == Profile::Release {
                cargo::release_page(&mut cargo);
            }
            // Trunk reports a compile error again, and then waits for the fix.
            let _ = process::run(&mut cargo);
        });
        Toolbox::complete(workspace, tools(profile))
    })
}

/// The page with the whole address of its preview: chats and feeds follow no relative one.
fn with_preview_at(page: &str, url: &str) -> String {
    const TAG: &str = r#"property="og:image" content=""#;
    page.replacen(TAG, &format!("{TAG}{}/", url.trim_end_matches('/')), 1)
}

fn trunk(
    workspace: &Workspace,
    tools: &Toolbox,
    action: &str,
    profile: Profile,
) -> Result<Command, Error> {
    let mut trunk = tools.command("trunk");
    // Trunk then takes the program on PATH, and needs nothing in its cache.
    trunk.env(
        TRUNK_BINDGEN_VERSION,
        workspace.locked_version("wasm-bindgen")?,
    );
    configure(trunk.current_dir(workspace.root()), action, profile);
    Ok(trunk)
}

/// Gives trunk its action, and the options that all builds share.
fn configure(trunk: &mut Command, action: &str, profile: Profile) {
    trunk.arg(action);
    if profile == Profile::Release {
        cargo::release_page(trunk.arg("--release"));
    }
    // Trunk reads `NO_COLOR` as a boolean and refuses the customary `NO_COLOR=1`.
    if std::env::var_os("NO_COLOR").is_some() {
        trunk.env("NO_COLOR", "true");
    }
}

/// Says so before the build and not after it.
fn refuse_taken_port(port: u16) -> Result<(), Error> {
    match TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
        Ok(_) => Ok(()),
        Err(reason) => Err(Error::Other(format!(
            "port {port} cannot be served ({reason}); choose another: \
             cargo xtask serve --port {}",
            port.checked_add(1).unwrap_or(8080)
        ))),
    }
}

#[cfg(test)]
mod tests {
    use super::{refuse_taken_port, with_preview_at};
    use std::net::{Ipv4Addr, TcpListener};

    #[test]
    fn the_preview_gets_the_address_of_the_page() {
        for url in ["https://example.org/lab", "https://example.org/lab/"] {
            let page = with_preview_at(include_str!("../../index.html"), url);
            assert!(page.contains(r#"content="https://example.org/lab/laboratory.webp""#));
        }
    }

    #[test]
    fn a_taken_port_is_refused_with_advice() {
        let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("some port is free");
        let port = taken.local_addr().expect("it is bound").port();
        let error = refuse_taken_port(port).expect_err("it is taken");
        assert!(error.to_string().contains("--port"), "{error}");
        refuse_taken_port(0).expect("the system picks a free one");
    }
}
