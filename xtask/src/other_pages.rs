//! Builds the pages that trunk does not: the laboratory, Measure, the three devices and the workbench.

use std::fs;
use std::path::Path;

use crate::cargo::{self, Profile};
use crate::error::Error;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{pack, process};

/// A page of the site.
#[derive(Debug)]
pub(crate) struct Page {
    /// The folder of its HTML file and its scripts.
    folder: &'static str,
    /// The HTML file.
    pub(crate) name: &'static str,
    /// The scripts that it does not inline.
    scripts: &'static [&'static str],
    module: Option<Module>,
}

/// A WebAssembly module that only one page loads.
#[derive(Debug)]
struct Module {
    package: &'static str,
    /// The optimization level of `wasm-opt`.
    level: &'static str,
}

/// The pages that load the dashboard's modules, and have none of their own.
pub(crate) const WITHOUT_MODULES: [Page; 2] = [
    Page {
        folder: "web/src/lab",
        name: "lab.html",
        scripts: &["after-start.js"],
        module: None,
    },
    Page {
        folder: "web/src/measure",
        name: "measure.html",
        scripts: &[],
        module: None,
    },
];

/// The pages that take a while to build, in the order of their builds.
pub(crate) const WITH_MODULES: [Page; 2] = [
    Page {
        folder: "products/documents/page",
        name: "documents.html",
        scripts: &[
            "devices.js",
            "devices-drafts.js",
            "devices-files.js",
            "devices-focus.js",
            "devices-worker.js",
        ],
        module: Some(Module {
            package: "quorate-devices",
            level: "-Oz",
        }),
    },
    Page {
        folder: "products/advisor/workbench",
        name: "workbench.html",
        scripts: &["workbench.js", "workbench-worker.js"],
        module: Some(Module {
            package: "quorate-workbench",
            level: "-Os",
        }),
    },
];

impl Page {
    /// Writes the page's files into `directory`.
    pub(crate) fn build(
        &self,
        workspace: &Workspace,
        profile: Profile,
        directory: &Path,
    ) -> Result<(), Error> {
        if let Some(module) = &self.module {
            module.build(workspace, profile, directory)?;
        }
        let folder = workspace.path(self.folder);
        for script in self.scripts {
            let source = folder.join(script);
            fs::copy(&source, directory.join(script)).map_err(Error::file(&source))?;
        }
        let read = |file: &Path| fs::read_to_string(file).map_err(Error::file(file));
        let html = inlined(&read(&folder.join(self.name))?, |path| {
            read(&workspace.path(path))
        })?;
        let page = directory.join(self.name);
        fs::write(&page, html).map_err(Error::file(&page))
    }
}

impl Module {
    fn build(
        &self,
        workspace: &Workspace,
        profile: Profile,
        directory: &Path,
    ) -> Result<(), Error> {
        let name = self.package;
        let mut cargo = cargo::command(workspace);
        if profile == Profile::Release {
            cargo::release_page(&mut cargo);
        }
        process::run(
            cargo
                .args(["build", "--locked", "--package", name, "--bin", name])
                .args(cargo::page(profile)),
        )?;
        let compiled = workspace.target().join(cargo::WASM).join(profile.name());
        process::run(
            Toolbox::complete(workspace, &[Tool::WasmBindgen])?
                .command("wasm-bindgen")
                .args(["--target=web", "--no-typescript"])
                .arg(format!("--out-dir={}", directory.display()))
                .arg(compiled.join(format!("{name}.wasm"))),
        )?;
        if profile == Profile::Development {
            return Ok(());
        }
        let file = directory.join(format!("{name}_bg.wasm"));
        process::run(
            Toolbox::complete(workspace, &[Tool::WasmOpt])?
                .command("wasm-opt")
                .args([
                    self.level,
                    "--strip-producers",
                    pack::INLINED_AT_MOST,
                    pack::KEEP_REPETITIONS,
                    pack::LOW_MEMORY,
                ])
                .arg(&file)
                .arg("--output")
                .arg(&file),
        )?;
        pack::arrange(workspace, &file)
    }
}

/// Replaces each line `<link data-inline href="PATH">` with that style sheet or script, which saves a request.
fn inlined(html: &str, read: impl Fn(&str) -> Result<String, Error>) -> Result<String, Error> {
    let expand = |line: &str| {
        let link = line.strip_prefix(r#"<link data-inline href=""#);
        let Some(path) = link.and_then(|rest| rest.strip_suffix(r#"">"#)) else {
            return Ok(format!("{line}\n"));
        };
        let is_style = Path::new(path).extension().is_some_and(|end| end == "css");
        let element = if is_style { "style" } else { "script" };
        Ok(format!("<{element}>\n{}</{element}>\n", read(path)?))
    };
    html.lines().map(expand).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_marked_links_are_inlined() {
        let html = "<link data-inline href=\"a.css\">\r\n<link href=\"b.css\">\n<link data-inline href=\"c.js\">";
        assert_eq!(
            super::inlined(html, |path| Ok(format!("{path}\n"))).unwrap(),
            "<style>\na.css\n</style>\n<link href=\"b.css\">\n<script>\nc.js\n</script>\n"
        );
    }
}
