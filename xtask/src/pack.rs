//! The npm package: a few wasm modules for the web, the hand-written entries around them, a tarball.
//!
//! `wasm-pack build` would do the first part, but it writes a `package.json` without an exports map
//! and a `.gitignore` that empties the tarball, so the four steps are done here by name.
//!
//! The modules are apart, so that a page downloads only what it uses.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::thread;

use clap::Args;

use crate::cargo::{self, FEW_LOCALS, Profile, SMALL_FRAMES};
use crate::error::Error;
use crate::process;
use crate::tools::{Tool, Toolbox};
use crate::workspace::{Workspace, copy_directory, empty_directory};

/// What building the package needs.
pub(crate) const fn tools(profile: Profile) -> &'static [Tool] {
    match profile {
        Profile::Development => &[Tool::WasmTarget, Tool::WasmBindgen, Tool::Node],
        Profile::Release => &[
            Tool::WasmTarget,
            Tool::WasmOpt,
            Tool::WasmBindgen,
            Tool::Node,
        ],
    }
}

/// A WebAssembly module of the package.
#[derive(Debug)]
struct Module {
    /// The name of its generated files.
    name: &'static str,
    /// Its directory in `npm/wasm`.
    directory: &'static str,
    /// How far the compiler optimises the crates of this project, as a TOML value.
    compiled: &'static str,
    /// Options for LLVM when the module is linked.
    linked: &'static [&'static str],
    /// What `wasm-opt` shall look at.
    optimised: &'static [&'static str],
}

/// The slowest to build comes first: `wasm-opt` works on it while the others are compiled.
const MODULES: [Module; 11] = [
    // Whole campaigns may run in it. Higher levels make it a fifth faster, but double its build time.
    Module {
        name: "quorate_simulation",
        directory: "simulation",
        compiled: "'s'",
        linked: &[FEW_LOCALS],
        optimised: &["-O1"],
    },
    // Optimized for size, with the smallest functions inlined. At `s` it is a seventh larger and hardly faster.
    // A second round of `wasm-opt` saves almost a kilobyte after gzip, and a third a few hundred bytes.
    Module {
        name: "quorate",
        directory: "main",
        compiled: "'z'",
        linked: &["-inline-threshold=15", FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-O3", "-O3", "-O3", KEEP_REPETITIONS, MERGE_SIMILAR],
    },
    Module {
        name: "quorate_autoscale",
        directory: "autoscale",
        compiled: "'z'",
        linked: &[FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-Oz", KEEP_REPETITIONS],
    },
    Module {
        name: "quorate_manifests",
        directory: "manifests",
        compiled: "'z'",
        linked: &[],
        optimised: &["-Oz", KEEP_REPETITIONS],
    },
    Module {
        name: "quorate_advise",
        directory: "advise",
        compiled: "'z'",
        linked: &[],
        optimised: &["-Oz"],
    },
    // Mostly servers load it, so its speed matters more than its size.
    Module {
        name: "quorate_host",
        directory: "host",
        compiled: "'s'",
        linked: &[FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-O3", "-O3", KEEP_REPETITIONS, MERGE_SIMILAR],
    },
    // Only tests in Node load it.
    Module {
        name: "quorate_check",
        directory: "check",
        compiled: "'s'",
        linked: &[FEW_LOCALS],
        optimised: &["-O1"],
    },
    // Built like the main module, so that a set is as fast in both.
    Module {
        name: "quorate_crdt",
        directory: "crdt",
        compiled: "'z'",
        linked: &["-inline-threshold=15", FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-O3", "-O3", "-O3", KEEP_REPETITIONS, MERGE_SIMILAR],
    },
    Module {
        name: "quorate_replica",
        directory: "replica",
        compiled: "'z'",
        linked: &["-inline-threshold=15", FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-O3", "-O3", "-O3", KEEP_REPETITIONS, MERGE_SIMILAR],
    },
    Module {
        name: "quorate_raft",
        directory: "raft",
        compiled: "'z'",
        linked: &["-inline-threshold=15", FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-O3", "-O3", "-O3", KEEP_REPETITIONS, MERGE_SIMILAR],
    },
    Module {
        name: "quorate_legacy",
        directory: "legacy",
        compiled: "'z'",
        linked: &[FEW_LOCALS, SMALL_FRAMES],
        optimised: &["-Oz", "-Oz", KEEP_REPETITIONS],
    },
];

/// Otherwise `wasm-opt` puts every function that has one caller into it. The functions that come of
/// that are so large that engines compile them badly: the simulator was a fifteenth slower, and larger
/// after gzip. `index.html` passes this option and the next two as well.
pub(crate) const INLINED_AT_MOST: &str = "--one-caller-inline-max-function-size=20";

/// A repeated expression compresses better than a local that holds its value. Engines eliminate it anyway.
pub(crate) const KEEP_REPETITIONS: &str = "--skip-pass=local-cse";

/// Functions that differ only in constants share one body. `-Oz` includes this.
const MERGE_SIMILAR: &str = "--merge-similar-functions";

/// The first thousand bytes are the far end of the stack, so a small offset cannot lead there.
pub(crate) const LOW_MEMORY: &str = "--low-memory-unused";

/// The generated types name `Symbol.dispose`; without this line a consumer whose `lib` is older
/// than that gets an error in our file.
const DISPOSABLE: &str = "/// <reference lib=\"esnext.disposable\" />\n";

/// Where the generated types begin to say how the module is loaded, in names that only the DOM has.
const LOADING: &str = "export type InitInput";

/// The same for our own scripts, which are the only ones that load it.
const LOAD: &str =
    "declare const load: import(\"./shared/module.js\").Load;\nexport default load;\n";

/// What to build.
#[derive(Debug, Default, Args)]
pub(crate) struct PackOptions {
    /// Build only these modules, such as `quorate_raft`, and keep the others from the last build
    #[arg(long, value_name = "MODULE", value_parser = MODULES.map(|module| module.name))]
    only: Vec<String>,
}

/// Builds and packs, setting up what is missing, and prints where the tarball is.
pub(crate) fn pack_alone(workspace: &Workspace, options: &PackOptions) -> Result<(), Error> {
    let tools = Toolbox::complete(workspace, tools(Profile::Release))?;
    let is_wanted =
        |name: &str| options.only.is_empty() || options.only.iter().any(|it| it == name);
    let dist = workspace.path("npm/dist");
    let (wanted, kept): (Vec<&Module>, _) =
        MODULES.iter().partition(|module| is_wanted(module.name));
    let kept = generated(&dist, &kept)?;
    empty_directory(&dist)?;
    for (file, bytes) in kept {
        fs::write(&file, bytes).map_err(Error::file(&file))?;
    }
    let tarball = build(workspace, &tools, Profile::Release, &wanted)?;
    println!("{}", tarball.display());
    Ok(())
}

/// Builds `npm/dist/` and packs it; returns the tarball.
pub(crate) fn pack(
    workspace: &Workspace,
    tools: &Toolbox,
    profile: Profile,
) -> Result<PathBuf, Error> {
    tools.require(self::tools(profile))?;
    let wanted: Vec<&Module> = MODULES.iter().collect();
    empty_directory(&workspace.path("npm/dist"))?;
    let tarball = build(workspace, tools, profile, &wanted);
    if profile == Profile::Development {
        // npm installs and publishes whatever is there, which must never be a development build.
        empty_directory(&workspace.path("npm/dist"))?;
    }
    tarball
}

/// The directory of the tarball.
pub(crate) fn destination(workspace: &Workspace, profile: Profile) -> PathBuf {
    workspace.target().join(match profile {
        Profile::Development => "npm-dev",
        Profile::Release => "npm",
    })
}

/// The directory with the files that are in the tarball.
pub(crate) fn staged(workspace: &Workspace, profile: Profile) -> PathBuf {
    destination(workspace, profile).with_extension("staged")
}

fn build(
    workspace: &Workspace,
    tools: &Toolbox,
    profile: Profile,
    wanted: &[&Module],
) -> Result<PathBuf, Error> {
    let dist = workspace.path("npm/dist");
    // For a release, Cargo compiles one module at a time, and the last step of that takes one core.
    thread::scope(|scope| {
        let mut finishing = Vec::new();
        for module in wanted {
            let compiled = compile(workspace, module, profile)?;
            let dist = &dist;
            finishing.push(scope.spawn(move || {
                finish(workspace, module, profile, &compiled, dist, tools)?;
                Ok(process::cpu_time())
            }));
        }
        finishing.into_iter().try_for_each(|module| {
            module
                .join()
                .expect("no step panics")
                .map(process::add_cpu_time)
        })
    })?;
    copy_entries(&workspace.path("npm/src"), &dist)?;
    tools.install_locked(&workspace.path("npm"))?;
    write_types(workspace, tools)?;
    declare(workspace, tools, profile)?;
    process::run(
        tools
            .command("node")
            .arg("minify.js")
            .current_dir(workspace.path("npm")),
    )?;
    for licence in ["LICENSE-MIT", "LICENSE-APACHE"] {
        copy(&workspace.path(licence), &dist.join(licence))?;
    }
    archive(workspace, tools, profile)
}

/// Makes the files of the package from a compiled module.
fn finish(
    workspace: &Workspace,
    module: &Module,
    profile: Profile,
    compiled: &Path,
    dist: &Path,
    tools: &Toolbox,
) -> Result<(), Error> {
    let name = module.name;
    bind(compiled, name, dist, tools)?;
    if profile == Profile::Release {
        let file = dist.join(format!("{name}_bg.wasm"));
        optimise(&file, module, tools)?;
        arrange(workspace, &file)?;
    }
    complete_types(&dist.join(format!("{name}.d.ts")))?;
    process::run(
        tools
            .command("node")
            .args(["loader.js", name])
            .current_dir(workspace.path("npm")),
    )?;
    let unused = dist.join(format!("{name}_bg.wasm.d.ts"));
    fs::remove_file(&unused).map_err(Error::file(&unused))
}

/// The generated files of these modules, as the last build left them.
fn generated(dist: &Path, modules: &[&Module]) -> Result<Vec<(PathBuf, Vec<u8>)>, Error> {
    let endings = [".js", ".d.ts", "_bg.wasm", "_bg.embedded.js"];
    let files = modules
        .iter()
        .flat_map(|module| endings.map(|ending| dist.join(format!("{}{ending}", module.name))));
    files
        .map(|file| {
            let bytes = fs::read(&file).map_err(Error::file(&file))?;
            Ok((file, bytes))
        })
        .collect()
}

/// Compiles a module, and returns its file.
fn compile(workspace: &Workspace, module: &Module, profile: Profile) -> Result<PathBuf, Error> {
    let mut cargo = cargo::command(workspace);
    let mut directory = workspace.target();
    if profile == Profile::Development {
        // The first call builds all modules, with the page's features, and so with the page's kernel.
        cargo.arg("build").args(cargo::page(profile));
        cargo.envs([cargo::OPTIMIZED_CRDTS]);
        cargo.args(["--package=quorate-wasm-*", "--lib"]);
    } else {
        // Cargo locks its directory, and the page is linked at the same time.
        directory.push("npm-build");
        cargo::hide_home(&mut cargo, cargo::WASM);
        cargo
            .args([
                "rustc",
                "--target",
                cargo::WASM,
                "--profile",
                profile.name(),
            ])
            .args(cargo::optimized_at(profile.name(), module.compiled))
            .arg(format!("--package=quorate-wasm-{}", module.directory))
            .arg("--target-dir")
            .arg(&directory);
        if !module.linked.is_empty() {
            cargo.args(["--", &format!("-Cllvm-args={}", module.linked.join(" "))]);
        }
    }
    process::run(&mut cargo)?;
    let file = format!("quorate_wasm_{}.wasm", module.directory);
    Ok(directory.join(cargo::WASM).join(profile.name()).join(file))
}

fn bind(module: &Path, name: &str, dist: &Path, tools: &Toolbox) -> Result<(), Error> {
    process::run(
        tools
            .command("wasm-bindgen")
            .args(["--target=web", &format!("--out-name={name}")])
            .arg(format!("--out-dir={}", dist.display()))
            .arg(module),
    )
}

fn optimise(file: &Path, module: &Module, tools: &Toolbox) -> Result<(), Error> {
    let better = file.with_extension("better");
    process::run(
        tools
            .command("wasm-opt")
            .args(module.optimised)
            .args([INLINED_AT_MOST, LOW_MEMORY])
            .args(["--strip-producers", "--strip-target-features"])
            .arg(file)
            .arg("--output")
            .arg(&better),
    )?;
    fs::rename(&better, file).map_err(Error::file(file))
}

/// Finishes a module of a release build: erases the builder's directories, and makes it compress better.
pub(crate) fn arrange(workspace: &Workspace, file: &Path) -> Result<(), Error> {
    crate::home::erase(file)?;
    process::run(
        cargo::command(workspace)
            .args(["run", "--quiet", "--profile", "tool"])
            .args(["--package", "quorate-arrange"])
            .arg(file),
    )
}

/// Makes the generated types hold for every consumer: also for one whose `lib` is old, or has no DOM.
fn complete_types(file: &Path) -> Result<(), Error> {
    let text = fs::read_to_string(file).map_err(Error::file(file))?;
    let Some((classes, _)) = text.split_once(LOADING) else {
        let sentence = format!("{} has no line `{LOADING}…`", file.display());
        return Err(Error::Other(sentence));
    };
    fs::write(file, [DISPOSABLE, classes, LOAD].concat()).map_err(Error::file(file))
}

/// Writes the types of scenarios and policies, which the types of the package pass on.
fn write_types(workspace: &Workspace, tools: &Toolbox) -> Result<(), Error> {
    let schema = workspace.path("docs/scenario.schema.json");
    process::run(
        tools
            .command("node")
            .args([Path::new("types.js"), &schema])
            .arg("dist/scenario-types.d.ts")
            .current_dir(workspace.path("npm")),
    )
}

/// Writes the type declarations of the scripts. Only the development build, which CI makes, also checks their types.
fn declare(workspace: &Workspace, tools: &Toolbox, profile: Profile) -> Result<(), Error> {
    process::run(
        tools
            .command("node")
            .arg("declarations.js")
            .args((profile == Profile::Release).then_some("--noCheck"))
            .current_dir(workspace.path("npm")),
    )
}

/// Copies the hand-written scripts and types, folder by folder; one that would replace a generated file
/// is refused.
fn copy_entries(source: &Path, dist: &Path) -> Result<(), Error> {
    let mut entries = Vec::new();
    for entry in fs::read_dir(source).map_err(Error::file(source))? {
        let path = entry.map_err(Error::file(source))?.path();
        if path.is_dir() {
            copy_entries(&path, &dist.join(path.file_name().unwrap_or_default()))?;
        } else if matches!(path.extension().and_then(OsStr::to_str), Some("js" | "ts")) {
            entries.push(path);
        }
    }
    if !entries.is_empty() {
        fs::create_dir_all(dist).map_err(Error::file(dist))?;
    }
    entries.sort();
    for entry in entries {
        let copied = dist.join(entry.file_name().unwrap_or_default());
        if copied.exists() {
            return Err(Error::Other(format!(
                "{} has the name of a generated file; rename it",
                entry.display()
            )));
        }
        copy(&entry, &copied)?;
    }
    Ok(())
}

/// Lays out the package's files in a new directory. The manual is part of the package, beside the README that links
/// to it.
fn stage(workspace: &Workspace, directory: &Path) -> Result<(), Error> {
    empty_directory(directory)?;
    copy_directory(&workspace.path("npm/dist"), &directory.join("dist"))?;
    // These keep their paths in the repository, so that the manual's links work in both.
    for folder in [
        "docs",
        "client/examples",
        "core/examples",
        "node/examples",
        "npm/examples",
    ] {
        copy_directory(&workspace.path(folder), &directory.join(folder))?;
    }
    empty_directory(&directory.join("tags"))?;
    for file in ["CHANGELOG.md", "core/README.md", "tags/openapi.json"] {
        copy(&workspace.path(file), &directory.join(file))?;
    }
    copy(
        &workspace.path("npm/package.json"),
        &directory.join("package.json"),
    )?;
    let (source, staged) = (workspace.path("npm/README.md"), directory.join("README.md"));
    let readme = fs::read_to_string(&source).map_err(Error::file(&source))?;
    fs::write(&staged, readme.replace("](../", "](")).map_err(Error::file(&staged))
}

/// Packs `npm/dist` as it is, and returns the tarball.
pub(crate) fn archive(
    workspace: &Workspace,
    tools: &Toolbox,
    profile: Profile,
) -> Result<PathBuf, Error> {
    let destination = &destination(workspace, profile);
    empty_directory(destination)?;
    let staged = staged(workspace, profile);
    stage(workspace, &staged)?;
    let output = process::capture(
        tools
            .command("npm")
            .args(["pack", "--silent", "--pack-destination"])
            .arg(destination)
            .current_dir(staged),
    )?;
    match output
        .lines()
        .last()
        .map(str::trim)
        .filter(|name| !name.is_empty())
    {
        Some(name) => Ok(destination.join(name)),
        None => Err(Error::Other("npm pack named no tarball".to_owned())),
    }
}

fn copy(from: &Path, to: &Path) -> Result<(), Error> {
    fs::copy(from, to).map(drop).map_err(Error::file(from))
}
