//! Makes a page's module and its generated script smaller to download.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use crate::error::Error;
use crate::pack;
use crate::workspace::Workspace;

/// An import's name is this prefix, a description and a hash.
const PREFIX: &str = "__wbg_";
const HASH_DIGITS: usize = 16;
/// These still tell the module of another build apart.
const KEPT_DIGITS: usize = 4;

/// Rewrites `NAME_bg.wasm` and `NAME.js`.
pub(crate) fn shrink(workspace: &Workspace, module: &Path) -> Result<(), Error> {
    pack::arrange(workspace, module)?;
    let name = module.file_name().unwrap_or_default().to_string_lossy();
    let script = module.with_file_name(name.replace("_bg.wasm", ".js"));
    let mut code = fs::read_to_string(&script).map_err(Error::file(&script))?;
    let mut bytes = fs::read(module).map_err(Error::file(module))?;
    shorten_imports(&mut code, &mut bytes);
    fs::write(&script, without_indentation(&code)).map_err(Error::file(&script))?;
    fs::write(module, bytes).map_err(Error::file(module))
}

pub(crate) fn without_indentation(text: &str) -> String {
    let lines = text
        .lines()
        .map(str::trim_start)
        .filter(|it| !it.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

/// Names keep their length, so no offset in the module changes. Their zeros take no room after compression.
fn shorten_imports(code: &mut String, module: &mut [u8]) {
    // Of two names that would become equal, one stays as it is.
    let mut names = BTreeMap::new();
    for name in code.split(|it: char| !it.is_ascii_alphanumeric() && it != '_') {
        let (_, hash) = name.rsplit_once('_').unwrap_or_default();
        if name.starts_with(PREFIX) && hash.len() == HASH_DIGITS {
            let width = name.len() - PREFIX.len();
            names.insert(
                format!("{PREFIX}{:0>width$}", &hash[..KEPT_DIGITS]),
                name.to_owned(),
            );
        }
    }
    for (short, name) in names {
        // The imports come before everything else that has names.
        if let Some(at) = module
            .windows(name.len())
            .position(|it| it == name.as_bytes())
        {
            module[at..at + name.len()].copy_from_slice(short.as_bytes());
            *code = code.replace(&name, &short);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sides_get_the_same_distinct_names() {
        let mut code = "__wbg_a_1234567890abcdef: __wbg_b_1234ffffffffffff, __wbg_init".to_owned();
        let mut module = code.clone().into_bytes();
        shorten_imports(&mut code, &mut module);
        assert_eq!(
            code,
            "__wbg_a_1234567890abcdef: __wbg_000000000000001234, __wbg_init"
        );
        assert_eq!(module, code.as_bytes());
    }
}
