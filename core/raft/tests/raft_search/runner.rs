//! Runs a list of searches on all cores, and reports their results.

use std::env;
use std::num::NonZero;
use std::sync::Mutex;
use std::thread;
use std::time::Instant;

use crate::search::{Extent, Failure};

/// Returns the number of levels that `QUORATE_DEPTH` adds to every search.
pub(crate) fn extra_depth() -> usize {
    let depth = env::var("QUORATE_DEPTH").map_or(Ok(0), |text| text.parse());
    depth.expect("QUORATE_DEPTH is a number")
}

/// Returns the text that `QUORATE_SEARCH` requires in the name of a search.
pub(crate) fn selection() -> String {
    env::var("QUORATE_SEARCH").unwrap_or_default()
}

/// Runs the selected searches, and fails with a shortest run of each that fails.
pub(crate) fn run_all<S: Sync>(
    searches: &[S],
    name: impl Fn(&S) -> &str + Sync,
    run: impl Fn(&S) -> Result<Extent, Failure> + Sync,
) {
    let selection = selection();
    let queue = Mutex::new(searches.iter().filter(|it| name(it).contains(&selection)));
    let next = || queue.lock().unwrap().next();
    let failures = Mutex::new(Vec::new());
    let work = || {
        while let Some(search) = next() {
            let (name, started) = (name(search), Instant::now());
            match run(search) {
                Ok(extent) => println!("{name}: {extent:?} in {:.1?}", started.elapsed()),
                Err(failure) => failures.lock().unwrap().push(report(name, &failure)),
            }
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().map_or(1, NonZero::get) {
            scope.spawn(work);
        }
    });
    let mut failures = failures.into_inner().unwrap();
    failures.sort_by_key(String::len);
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

fn report(name: &str, Failure { broken, run }: &Failure) -> String {
    format!(
        "In the search \"{name}\", this run {broken}\n\
         To keep it as a test, paste it into the `tests.rs` beside that search:\n\n\
         let run = {run:#?};\nassert_eq!(replay({name:?}, &run), Ok(()));\n"
    )
}
