//! The `wasm-bindgen` command with only the options that trunk and xtask pass.
//!
//! The package `wasm-bindgen-cli` also contains the test runner, whose HTTP client and server take almost as long to
//! compile as the generator. The first page and the npm package need not wait for those.

use std::env;
use std::error::Error;

use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn Error>> {
    // The library's defaults differ from the command's.
    let mut bindgen = Bindgen::new();
    bindgen.typescript(true).omit_default_module_path(false);
    let mut directory = None;
    for argument in env::args().skip(1) {
        match argument.split_once('=').unwrap_or((&argument, "")) {
            ("--version", "") => {
                let version = wasm_bindgen_shared::version();
                println!("wasm-bindgen {version}");
                return Ok(());
            }
            ("--target", "web") => _ = bindgen.web(true)?,
            ("--no-typescript", "") => _ = bindgen.typescript(false),
            ("--out-name", name) => _ = bindgen.out_name(name),
            ("--out-dir", path) => directory = Some(path.to_owned()),
            _ if argument.starts_with('-') => {
                let advice = "run `cargo xtask tools` to install the full wasm-bindgen";
                return Err(format!("{argument} is not supported; {advice}").into());
            }
            _ => _ = bindgen.input_path(&argument),
        }
    }
    Ok(bindgen.generate(directory.ok_or("pass --out-dir=DIRECTORY")?)?)
}
