//! Cuts the WebAssembly modules of the page in two, so that the first picture waits for what it needs and not for
//! lessons, files and everything else that a run may want later.
//!
//! Trunk calls it after a release build, with the folder that it has built into. What is later, `web/later.txt`
//! says. The program fetches the rest by itself (`web/src/rest.rs`). A module that cannot do that stays whole.
//!
//! Binaryen has a program for this, `wasm-split`, which its npm package lacks, and that is where most machines get
//! `wasm-opt` from.

#![allow(
    clippy::cast_possible_truncation,
    reason = "a module counts in 32 bits"
)]

mod error;
mod halves;
mod survey;

use std::collections::hash_map::DefaultHasher;
use std::ffi::OsStr;
use std::hash::Hasher;
use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use error::Error;
use halves::Cut;
use survey::Survey;

/// The paths of what is later.
const LATER: &str = include_str!("../../web/later.txt");

/// How wasm-bindgen ends the name of a module, and how the rest of it ends.
const MODULE: &str = "_bg.wasm";
const REST: &str = "_rest.wasm";

/// Names a folder for what tells how to change `web/later.txt`: the functions of each first half.
const REPORTS: &str = "QUORATE_SPLIT_REPORTS";

fn main() -> ExitCode {
    let of_trunk = |name: &str| env::var_os(format!("TRUNK_{name}"));
    let Some(folder) = of_trunk("STAGING_DIR") else {
        eprintln!("error: this is called by trunk, when it has built the page");
        return ExitCode::FAILURE;
    };
    // While the page is worked on, what counts is how soon it is built.
    if of_trunk("PROFILE").as_deref() != Some(OsStr::new("release")) {
        return ExitCode::SUCCESS;
    }
    match cut_all(Path::new(&folder)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn cut_all(folder: &Path) -> Result<(), String> {
    let of_file = |path: &Path, error: &Error| format!("{}: {error}", path.display());
    let entries = fs::read_dir(folder).map_err(|error| of_file(folder, &error.into()))?;
    for entry in entries {
        let path = entry
            .map_err(|error| of_file(folder, &error.into()))?
            .path();
        let name = path.file_name().and_then(OsStr::to_str);
        if let Some(name) = name.and_then(|name| name.strip_suffix(MODULE)) {
            cut(&path, name).map_err(|error| of_file(&path, &error))?;
        }
    }
    Ok(())
}

fn cut(path: &Path, name: &str) -> Result<(), Error> {
    let module = fs::read(path)?;
    let Some(cut) = Cut::through(Survey::of(&module)?, is_later) else {
        return Ok(());
    };
    let (mut first, mut rest) = (cut.first(&module)?, cut.second()?);
    let file = format!("{name}{REST}");
    let mut hasher = DefaultHasher::new();
    hasher.write(&rest);
    // Both say it, so that a browser joins no halves of two versions.
    let address = format!("{file}?{:016x}", hasher.finish());
    for half in [&mut first, &mut rest] {
        halves::sign(half, &address);
        wasmparser::Validator::new().validate_all(half)?;
    }
    if let Some(folder) = env::var_os(REPORTS) {
        fs::write(Path::new(&folder).join(format!("{name}.txt")), cut.report())?;
    }
    println!("{name}: {} bytes first, {} later", first.len(), rest.len());
    fs::write(path.with_file_name(file), rest)?;
    fs::write(path, &first)?;
    tell_size(&path.with_file_name("index.html"), name, first.len())
}

/// Corrects the size that the bar of the download counts towards: Trunk gives it that of the whole module, before it
/// was optimised. A worker has no bar.
fn tell_size(page: &Path, name: &str, size: usize) -> Result<(), Error> {
    let (text, module) = (fs::read_to_string(page)?, format!("{name}{MODULE}', "));
    if let Some((before, after)) = text.split_once(&module) {
        let after = after.trim_start_matches(|digit: char| digit.is_ascii_digit());
        fs::write(page, format!("{before}{module}{size}{after}"))?;
    }
    Ok(())
}

/// Whether a function, by its name, is of no use to the first picture.
fn is_later(function: &str) -> bool {
    let has = |line: &str, sign| {
        line.strip_prefix(sign)
            .is_some_and(|path| function.contains(path))
    };
    let mut lines = LATER
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'));
    !LATER.lines().any(|line| has(line, "!")) && lines.any(|line| has(line, ""))
}
