//! Builds the cluster laboratory.

use std::path::Path;
use std::{env, fs};

use crate::cargo::Profile;
use crate::error::Error;
use crate::tools::{Tool, Toolbox};
use crate::workspace::Workspace;
use crate::{pack, page, process};

/// The laboratory's page.
pub(crate) const PAGE: &str = "lab.html";

/// Tells the dashboard the files that it shares with the laboratory, because some of their names have a hash.
pub(crate) const MODULE_LIST: &str = "lab-modules.json";

/// Writes the laboratory's files into `directory`.
pub(crate) fn build(
    workspace: &Workspace,
    profile: Profile,
    directory: &Path,
) -> Result<(), Error> {
    let mut trunk = if process::find_on_path("trunk").is_some() {
        process::command("trunk")
    } else {
        Toolbox::complete(workspace, &[Tool::Trunk])?.command("trunk")
    };
    page::configure(&mut trunk, "build", profile);
    // Trunk would read its hook's variables as options.
    for (name, _) in env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("TRUNK_"))
    {
        trunk.env_remove(name);
    }
    process::run(
        trunk
            .arg("--dist")
            .arg(directory)
            .current_dir(workspace.path("web")),
    )?;

    let mut modules = Vec::new();
    for entry in fs::read_dir(directory).map_err(Error::file(directory))? {
        let name = entry.map_err(Error::file(directory))?.file_name();
        modules.extend(
            name.into_string()
                .ok()
                .filter(|it| it.ends_with("_bg.wasm")),
        );
    }
    modules.sort();
    if profile == Profile::Release {
        shrink(workspace, directory, &modules)?;
    }
    write_module_list(directory, &modules)
}

/// Names the page's script and module, and gives the total size of both modules for the progress bar.
fn write_module_list(directory: &Path, modules: &[String]) -> Result<(), Error> {
    let mut bytes = 0;
    for file in modules.iter().map(|name| directory.join(name)) {
        bytes += fs::metadata(&file).map_err(Error::file(&file))?.len();
    }
    let module = modules.iter().find(|it| it.starts_with("quorate-web"));
    let module =
        module.ok_or_else(|| Error::Other("trunk built no module `quorate-web`".into()))?;
    let script = module.replace("_bg.wasm", ".js");
    let text = format!(r#"{{"script": {script:?}, "module": {module:?}, "bytes": {bytes}}}"#);
    let list = directory.join(MODULE_LIST);
    fs::write(&list, text).map_err(Error::file(&list))
}

/// Makes the modules compress better, and gives the page their final sizes.
fn shrink(workspace: &Workspace, directory: &Path, modules: &[String]) -> Result<(), Error> {
    let page = directory.join(PAGE);
    let mut html = fs::read_to_string(&page).map_err(Error::file(&page))?;
    for name in modules {
        let file = directory.join(name);
        pack::arrange(workspace, &file)?;
        // Trunk gives the progress bar the size that the module had before it was optimized.
        if let Some((before, after)) = html.split_once(&format!("{name}', ")) {
            let size = fs::metadata(&file).map_err(Error::file(&file))?.len();
            let after = after.trim_start_matches(|digit: char| digit.is_ascii_digit());
            html = format!("{before}{name}', {size}{after}");
        }
    }
    fs::write(&page, html).map_err(Error::file(&page))
}
