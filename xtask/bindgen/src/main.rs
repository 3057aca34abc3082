//! Generates JavaScript bindings, in place of the program of `wasm-bindgen-cli`.
//!
//! It takes only the options that this project's builds need.

use std::error::Error;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
use wasm_bindgen_cli_support::Bindgen;

/// Quorate's reduced build of wasm-bindgen. For further options, install wasm-bindgen-cli.
#[derive(Debug, Parser)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
struct Arguments {
    #[arg(required_unless_present = "version")]
    input: Option<PathBuf>,
    #[arg(long, value_parser = ["web"], required_unless_present = "version")]
    target: Option<String>,
    #[arg(long, default_value = ".")]
    out_dir: PathBuf,
    #[arg(long)]
    out_name: Option<String>,
    #[arg(long)]
    keep_debug: bool,
    #[arg(long)]
    no_demangle: bool,
    #[arg(long)]
    no_typescript: bool,
    #[arg(short = 'V', long)]
    version: bool,
}

fn main() -> ExitCode {
    match run(Arguments::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:?}");
            ExitCode::FAILURE
        }
    }
}

fn run(arguments: Arguments) -> Result<(), Box<dyn Error>> {
    let Some(input) = arguments.input else {
        println!("wasm-bindgen {}", wasm_bindgen_shared::version());
        return Ok(());
    };
    let mut bindgen = Bindgen::new();
    if let Some(name) = &arguments.out_name {
        bindgen.out_name(name);
    }
    // The library and the command line differ in their default for the module's path.
    bindgen
        .web(true)?
        .input_path(input)
        .omit_default_module_path(false)
        .keep_debug(arguments.keep_debug)
        .demangle(!arguments.no_demangle)
        .typescript(!arguments.no_typescript);
    Ok(bindgen.generate(arguments.out_dir)?)
}
