//! `quorate-arrange FILE` rewrites a WebAssembly module so that it compresses better.

#![allow(
    clippy::cast_possible_truncation,
    reason = "a module counts in 32 bits"
)]

mod arrange;
mod error;
mod locals;
mod order;
mod survey;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use error::Error;

fn main() -> ExitCode {
    let Some(file) = env::args_os().nth(1) else {
        eprintln!("usage: quorate-arrange FILE");
        return ExitCode::FAILURE;
    };
    match arrange_file(Path::new(&file)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {}: {error}", file.display());
            ExitCode::FAILURE
        }
    }
}

fn arrange_file(path: &Path) -> Result<(), Error> {
    Ok(fs::write(path, arrange::arrange(&fs::read(path)?)?)?)
}
