//! Files that say what is in them by themselves: bytes in, their content out.

use std::collections::BTreeSet;
use std::path::Path;

use serde_json::Value;

use crate::releases::{self, Files, READS, assert_same};

/// What reads the files with this extension, and says what is in them.
pub(crate) type Reader = (&'static str, fn(&[u8]) -> Value);

/// A file as it is written today.
#[derive(Debug)]
pub(crate) struct Sample {
    /// Its name.
    pub(crate) file: &'static str,
    /// What is in it.
    pub(crate) bytes: Vec<u8>,
    /// What the value that was written says of itself.
    pub(crate) says: Value,
}

/// Every file of every release reads as it did, and so does what is written today.
pub(crate) fn check(folder: &str, readers: &[Reader], samples: &[Sample]) {
    let folder = Path::new(folder);
    let mut today: Files = samples
        .iter()
        .map(|sample| (sample.file.into(), sample.bytes.clone()))
        .collect();
    releases::insert_reads(
        &mut today,
        samples.iter().map(|sample| (sample.file, &sample.says)),
    );
    releases::add(folder, &today);
    for (release, files) in releases::all(folder) {
        let expected = releases::reads(&files);
        let names: BTreeSet<&str> = files.keys().map(String::as_str).collect();
        let known = expected.keys().map(String::as_str).chain([READS]);
        assert_eq!(names, known.collect(), "{release}");
        for (file, expected) in expected {
            let found = read(readers, &file, &files[&file]);
            assert_same(&expected, &found, &format!("{release}/{file}"));
        }
    }
    for Sample { file, bytes, says } in samples {
        assert_same(says, &read(readers, file, bytes), file);
    }
}

fn read(readers: &[Reader], file: &str, bytes: &[u8]) -> Value {
    let extension = file.rsplit('.').next().unwrap();
    let reader = readers.iter().find(|(name, _)| *name == extension);
    let (_, read) = reader.unwrap_or_else(|| panic!("nothing reads {file}"));
    read(bytes)
}
