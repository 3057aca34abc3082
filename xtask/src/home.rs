//! Erases the builder's home directory from a WebAssembly module, whose panic messages name source files.
//!
//! The compiler's option for that is not enough. A plain `trunk build` never gets it, `RUSTFLAGS` replaces it, and
//! Cargo splits it at spaces.

use std::path::Path;
use std::{env, fs};

use crate::error::Error;

/// Erases the home directory and Cargo's directory from the source paths in a module.
pub(crate) fn erase(file: &Path) -> Result<(), Error> {
    let mut bytes = fs::read(file).map_err(Error::file(file))?;
    let cargo_home = env::var_os("CARGO_HOME").map(Into::into);
    for directory in [env::home_dir(), cargo_home].into_iter().flatten() {
        overwrite(&mut bytes, &directory.to_string_lossy());
    }
    fs::write(file, bytes).map_err(Error::file(file))
}

/// Replaces `directory` with `~///…`. The length stays, because the code holds the addresses of all strings.
fn overwrite(bytes: &mut [u8], directory: &str) {
    let directory = directory.trim_end_matches(['/', '\\']).as_bytes();
    if directory.is_empty() {
        return;
    }
    for start in 0..bytes.len() {
        if bytes[start..]
            .strip_prefix(directory)
            .is_some_and(is_source)
        {
            bytes[start..start + directory.len()].fill(b'/');
            bytes[start] = b'~';
        }
    }
}

/// Whether the rest of a source file's path follows. A short directory such as `/app` can also occur in other data.
fn is_source(rest: &[u8]) -> bool {
    let path = rest.split(u8::is_ascii_control).next().unwrap_or_default();
    matches!(path, [b'/' | b'\\', ..]) && path.windows(3).any(|end| end == b".rs")
}

#[cfg(test)]
mod tests {
    fn erased(text: &str, directory: &str) -> String {
        let mut bytes = text.as_bytes().to_vec();
        super::overwrite(&mut bytes, directory);
        String::from_utf8(bytes).unwrap()
    }

    #[test]
    fn source_paths_lose_the_directory_and_keep_their_length() {
        assert_eq!(
            erased("x/u/Zoë B/.cargo/a.rs\0/u/Zoë B/b.rs", "/u/Zoë B/"),
            "x~/////////.cargo/a.rs\0~/////////b.rs"
        );
        assert_eq!(erased(r"C:\A B\c.rs", r"C:\A B"), r"~/////\c.rs");
    }

    #[test]
    fn other_data_stays() {
        let data = "/app/name\0/apple/a.rs\0/app";
        for directory in ["/app", "/"] {
            assert_eq!(erased(data, directory), data);
        }
    }
}
