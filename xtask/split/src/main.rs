//! Cuts the WebAssembly modules of the page in three, so that the first picture waits for what it needs and not for
//! lessons, files and everything else that a run may want later.
//!
//! Trunk calls it after a release build, with the folder that it has built into. What is later, `web/later.txt`
//! says. The program fetches those parts by itself (`web/engine/src/part.rs`). A module that cannot do that stays
//! whole.
//!
//! Binaryen has a program for this, `wasm-split`, which its npm package lacks, and that is where most machines get
//! `wasm-opt` from.
//!
//! It also renumbers the functions and locals of each part, so that it compresses better. With the arguments
//! `arrange FILE`, it does only that, to a module of the npm package.

#![allow(
    clippy::cast_possible_truncation,
    reason = "a module counts in 32 bits"
)]

mod arrange;
mod comments;
mod cut;
mod error;
mod part;
mod survey;

use std::collections::hash_map::DefaultHasher;
use std::ffi::OsStr;
use std::hash::Hasher;
use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use cut::Cut;
use error::Error;
use part::Part;
use survey::Survey;

/// The paths of what is later.
const LATER: &str = include_str!("../../../web/later.txt");

/// The module that stays whole, because its first result needs nearly all of it.
const WORKBENCH: &str = "quorate-workbench";

/// Names a folder for what tells how to change `web/later.txt`: the functions of each first part.
const REPORTS: &str = "QUORATE_SPLIT_REPORTS";

/// Makes a line of `web/later.txt` that matches no function an error. Otherwise it is a warning, because another
/// compiler version may inline the function, and the page works all the same.
const STRICT: &str = "QUORATE_SPLIT_STRICT";

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<(), String> {
    if let [_, command, file] = &env::args_os().collect::<Vec<_>>()[..]
        && command == "arrange"
    {
        return arrange_file(Path::new(file))
            .map_err(|error| format!("{}: {error}", file.display()));
    }
    let of_trunk = |name: &str| env::var_os(format!("TRUNK_{name}"));
    let folder = of_trunk("STAGING_DIR")
        .ok_or("run this as a Trunk hook, or with the arguments `arrange FILE`")?;
    // A development build stays whole, to save time.
    if of_trunk("PROFILE").as_deref() != Some(OsStr::new("release")) {
        return Ok(());
    }
    cut_all(Path::new(&folder))
}

fn arrange_file(path: &Path) -> Result<(), Error> {
    Ok(fs::write(path, arrange::arrange(&fs::read(path)?)?.0)?)
}

fn cut_all(folder: &Path) -> Result<(), String> {
    let of_file = |path: &Path, error: &Error| format!("{}: {error}", path.display());
    let entries = fs::read_dir(folder).map_err(|error| of_file(folder, &error.into()))?;
    let mut functions = Vec::new();
    for entry in entries {
        let path = entry
            .map_err(|error| of_file(folder, &error.into()))?
            .path();
        let name = path.file_name().and_then(OsStr::to_str);
        if let Some(name) = name.and_then(|name| name.strip_suffix(Part::First.ending()))
            && name != WORKBENCH
        {
            cut(&path, name, &mut functions).map_err(|error| of_file(&path, &error))?;
        }
    }
    let page = folder.join("lab.html");
    fs::read_to_string(&page)
        .and_then(|text| fs::write(&page, comments::remove(&text)))
        .map_err(|error| of_file(&page, &error.into()))?;
    let unmatched = part::unmatched(LATER, &functions);
    if unmatched.is_empty() {
        return Ok(());
    }
    let message = format!(
        "these lines of web/later.txt match no function. Correct or remove them, or mark the function \
         `#[inline(never)]`:\n{}",
        unmatched.join("\n")
    );
    if env::var_os(STRICT).is_some() {
        return Err(message);
    }
    eprintln!("warning: {message}");
    Ok(())
}

/// Splits one module, and adds the names of its functions to `functions`.
fn cut(path: &Path, name: &str, functions: &mut Vec<String>) -> Result<(), Error> {
    let module = fs::read(path)?;
    let survey = Survey::of(&module)?;
    if survey.has_other_imports {
        return Err(Error::Unknown("an import that is no function"));
    }
    functions.extend(
        survey
            .defined()
            .map(|(function, _)| survey.name(function).to_owned()),
    );
    let Some(cut) = Cut::through(survey, |function| Part::of(function, LATER)) else {
        return Ok(());
    };
    let (first, indices) = arrange::arrange(&cut.first(&module)?)?;
    if let Some(folder) = env::var_os(REPORTS) {
        fs::write(
            Path::new(&folder).join(format!("{name}.txt")),
            cut.report(&indices),
        )?;
    }
    let mut hasher = DefaultHasher::new();
    let mut files = vec![(Part::First, first)];
    for part in Part::LATER {
        let (bytes, _) = arrange::arrange(&cut.later(part)?)?;
        hasher.write(&bytes);
        files.push((part, bytes));
    }
    // All say it, so that a browser joins no parts of two versions.
    let address = format!("{name}{}?{:016x}", Part::Rest.ending(), hasher.finish());
    for (part, bytes) in &mut files {
        cut::sign(bytes, &address);
        wasmparser::Validator::new().validate_all(bytes)?;
        let file = format!("{name}{}", part.ending());
        println!("{file}: {} bytes", bytes.len());
        fs::write(path.with_file_name(file), bytes)?;
    }
    tell_size(&path.with_file_name("lab.html"), name, files[0].1.len())
}

/// Corrects the size that the bar of the download counts towards: Trunk gives it that of the whole module, before it
/// was optimised. A worker has no bar.
fn tell_size(page: &Path, name: &str, size: usize) -> Result<(), Error> {
    let text = fs::read_to_string(page)?;
    let module = format!("{name}{}', ", Part::First.ending());
    if let Some((before, after)) = text.split_once(&module) {
        let after = after.trim_start_matches(|digit: char| digit.is_ascii_digit());
        fs::write(page, format!("{before}{module}{size}{after}"))?;
    }
    Ok(())
}
