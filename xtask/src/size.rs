//! Compares the download sizes with their budgets.
//!
//! Sizes are taken after `gzip -9`, which every server has. xtask/README.md says how to set a budget.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use crate::cargo::Profile;
use crate::counts::Counts;
use crate::error::Error;
use crate::pack;
use crate::page;
use crate::process;
use crate::tools::Toolbox;
use crate::workspace::Workspace;

/// Whether only the page of the three devices loads a file.
fn is_devices(name: &str) -> bool {
    name == "documents.html" || (name.contains("devices") && !is_picture(name))
}

/// Whether only the workbench loads a file.
fn is_workbench(name: &str) -> bool {
    name.contains("workbench")
}

/// Whether the laboratory loads a file. The dashboard and Measure load the same modules, and have smaller HTML files.
fn is_laboratory(name: &str) -> bool {
    let is_other = is_devices(name) || is_workbench(name) || is_picture(name);
    !is_other && !["index.html", "measure.html", "manual"].contains(&name)
}

/// No page waits for a picture.
fn is_picture(name: &str) -> bool {
    Path::new(name).extension() == Some(OsStr::new("webp"))
}

/// What compresses as a server does.
const GZIP: &str = "gzip";

/// A limit on what is downloaded, in bytes after gzip.
#[derive(Debug)]
struct Budget {
    what: &'static str,
    /// Directory of the build.
    directory: &'static str,
    part: Part,
    bytes: u64,
}

/// Which files of a build are downloaded together.
#[derive(Debug)]
enum Part {
    /// What a page loads that imports this script: the script, and whatever the files name.
    Entry(&'static str),
    /// The files with such names.
    Named(fn(&str) -> bool),
}

const BUDGETS: [Budget; 15] = [
    Budget {
        what: "npm package, documents (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("index.js"),
        // Text takes a sixth of it, and so do sync, undo, presence and the log format together.
        bytes: 310_000,
    },
    Budget {
        what: "npm package, sets, counters and registers (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("sets/crdt/index.js"),
        bytes: 125_100,
    },
    Budget {
        what: "npm package, tag replica (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("sets/replica/index.js"),
        bytes: 169_200,
    },
    Budget {
        what: "npm package, tags in a browser (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("sets/replica/browser/index.js"),
        bytes: 188_700,
    },
    Budget {
        what: "npm package, autoscaling (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("autoscaling/autoscale/index.js"),
        bytes: 249_400,
    },
    Budget {
        what: "npm package, manifests (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("autoscaling/manifests/index.js"),
        bytes: 232_700,
    },
    Budget {
        what: "npm package, advise (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("autoscaling/advise/index.js"),
        bytes: 545_800,
    },
    Budget {
        what: "npm package, legacy formats (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("sets/legacy/index.js"),
        // Converting a set needs the event store and its encoding.
        bytes: 123_100,
    },
    Budget {
        what: "npm package, Raft (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("raft/index.js"),
        bytes: 89_600,
    },
    Budget {
        what: "npm package, host of RaftNode (wasm and its script)",
        directory: "npm/dist",
        part: Part::Entry("quorate_host.js"),
        bytes: 188_300,
    },
    Budget {
        what: "npm package, Raft in a browser (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("raft/browser/index.js"),
        // The library that encodes the `state` of a machine takes 4 kB of it.
        bytes: 224_700,
    },
    Budget {
        what: "npm package, simulator (wasm and scripts)",
        directory: "npm/dist",
        part: Part::Entry("simulation/index.js"),
        // It holds nine autoscaling strategies, the Raft host, and every fault and invariant with its JSON and its
        // messages.
        bytes: 1_066_700,
    },
    Budget {
        what: "three devices",
        directory: "dist",
        part: Part::Named(is_devices),
        // One module serves as its page and as its worker.
        bytes: 417_400,
    },
    Budget {
        what: "cluster laboratory",
        directory: "dist",
        part: Part::Named(is_laboratory),
        // The page and its worker. The dashboard and Measure load the same two modules.
        bytes: 1_950_000,
    },
    Budget {
        what: "Scaling workbench",
        directory: "dist",
        part: Part::Named(is_workbench),
        // One module serves as its page and as its worker.
        bytes: 983_800,
    },
];

/// Builds both and measures them.
pub(crate) fn run(workspace: &Workspace) -> Result<(), Error> {
    if process::find_on_path(GZIP).is_none() {
        let what =
            "sizes are those after gzip, which is missing. Install it: sudo apt-get install gzip";
        return Err(Error::Other(what.to_owned()));
    }
    let needed = [page::tools(Profile::Release), pack::tools(Profile::Release)];
    let tools = Toolbox::complete(workspace, &needed.concat())?;
    page::build(workspace, &tools, Profile::Release)?;
    pack::pack(workspace, &tools, Profile::Release)?;
    let counts = measure(workspace)?;
    match counts.failed {
        0 => Ok(()),
        over => Err(Error::Other(format!(
            "{over} of {} over budget",
            BUDGETS.len()
        ))),
    }
}

/// Measures what has been built; a build within its budget counts as a test that passed.
pub(crate) fn measure(workspace: &Workspace) -> Result<Counts, Error> {
    let mut counts = Counts::default();
    for budget in &BUDGETS {
        let files = budget.part.files(&workspace.path(budget.directory))?;
        let (mut raw, mut compressed) = (0, 0);
        for file in &files {
            refuse_home(file)?;
            let sizes = sizes(file)?;
            println!(
                "{:>10} {:>10}  {}",
                sizes.raw,
                sizes.compressed,
                file.display()
            );
            raw += sizes.raw;
            compressed += sizes.compressed;
        }
        let within = !files.is_empty() && compressed <= budget.bytes;
        println!(
            "{raw:>10} {compressed:>10}  {}: {} of {} bytes after gzip",
            budget.what,
            if within {
                "within its budget"
            } else {
                "OVER ITS BUDGET"
            },
            budget.bytes
        );
        counts += Counts::one(within);
    }
    Ok(counts)
}

/// Fails if a file names the builder's home directory, which would also make its size depend on the machine.
fn refuse_home(file: &Path) -> Result<(), Error> {
    let bytes = fs::read(file).map_err(Error::file(file))?;
    match std::env::home_dir().map(|home| home.join("").display().to_string()) {
        Some(home) if home.len() > 1 && String::from_utf8_lossy(&bytes).contains(&home) => {
            Err(Error::Other(format!(
                "{} contains {home}; find the code that embeds this path",
                file.display()
            )))
        }
        _ => Ok(()),
    }
}

#[derive(Debug)]
struct Sizes {
    raw: u64,
    compressed: u64,
}

fn sizes(file: &Path) -> Result<Sizes, Error> {
    let raw = fs::metadata(file).map_err(Error::file(file))?.len();
    let output = process::command(GZIP)
        .args(["-9", "--stdout"])
        .arg(file)
        .output();
    let compressed = output.map_err(Error::file(file))?.stdout.len() as u64;
    Ok(Sizes { raw, compressed })
}

impl Part {
    /// The files in `directory` that belong to it.
    fn files(&self, directory: &Path) -> Result<BTreeSet<PathBuf>, Error> {
        match self {
            Self::Entry(script) => {
                let script = directory.join(script);
                let mut files = BTreeSet::new();
                follow(
                    script.canonicalize().map_err(Error::file(&script))?,
                    &mut files,
                )?;
                Ok(files)
            }
            Self::Named(is_wanted) => {
                let entries = fs::read_dir(directory).map_err(Error::file(directory))?;
                let paths = entries.map(|entry| Ok(entry.map_err(Error::file(directory))?.path()));
                let is_part = |path: &PathBuf| {
                    let name = path.file_name().and_then(OsStr::to_str);
                    name.is_some_and(is_wanted)
                };
                paths
                    .filter(|path| path.as_ref().map_or(true, is_part))
                    .collect()
            }
        }
    }
}

/// Adds `file` and, if it is a script, every file that it names.
fn follow(file: PathBuf, files: &mut BTreeSet<PathBuf>) -> Result<(), Error> {
    let text = match file.extension().and_then(OsStr::to_str) {
        Some("js") => fs::read_to_string(&file).map_err(Error::file(&file))?,
        _ => String::new(),
    };
    let directory = file.parent().unwrap_or(&file).to_owned();
    if !files.insert(file) {
        return Ok(());
    }
    for name in named(&text) {
        // One file may have several names: `../error.js` and `./error.js`. A name without a file stands in a
        // message or a comment.
        if let Ok(path) = directory.join(name).canonicalize() {
            follow(path, files)?;
        }
    }
    Ok(())
}

/// The names of scripts and modules that stand in quotes.
fn named(script: &str) -> impl Iterator<Item = &str> {
    ["\"", "'"].into_iter().flat_map(move |quote| {
        [".js", ".wasm"].into_iter().flat_map(move |extension| {
            let ends = script.match_indices(extension);
            ends.filter_map(move |(at, _)| {
                let end = at + extension.len();
                let start = script[..at].rfind(quote)? + quote.len();
                script[end..]
                    .starts_with(quote)
                    .then(|| &script[start..end])
            })
        })
    })
}

#[cfg(test)]
mod tests {
    use super::named;

    #[test]
    fn a_script_names_what_it_imports_and_what_it_loads() {
        let script = r#"
            // That file's name is not "here.ts".
            import load, * as generated from "./quorate.js";
            export * from '../error.js';
            fetch(new URL('quorate_bg.wasm', import.meta.url));
        "#;
        let names: Vec<&str> = named(script).collect();
        assert_eq!(names, ["./quorate.js", "../error.js", "quorate_bg.wasm"]);
    }
}
