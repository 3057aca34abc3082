//! The tests that need no server. The others are in `npm/consumers/documents/rust-client`.

use std::future;
use std::panic::{AssertUnwindSafe, catch_unwind};

use futures_util::FutureExt;
use tokio::sync::mpsc;
use tokio::time::Instant;

use crate::{Document, ErrorKind, Status, Token};

/// Never dialed, because these tests provide no token.
const URL: &str = "ws://127.0.0.1:0/list";

fn no_token() -> Token {
    Token::from_fn(future::pending::<Result<String, String>>)
}

#[tokio::test(start_paused = true)]
async fn pauses_double_up_to_thirty_seconds_and_vary() {
    let (sender, mut attempts) = mpsc::unbounded_channel();
    let token = Token::from_fn(move || {
        sender.send(Instant::now()).unwrap();
        future::ready(Err("no token"))
    });
    let doc = Document::new();
    doc.connect(URL, token).unwrap();
    let mut last = attempts.recv().await.unwrap();
    let mut has_varied = false;
    for mean in [
        250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000,
    ] {
        let next = attempts.recv().await.unwrap();
        let pause = (next - last).as_millis();
        assert!(pause.abs_diff(mean) <= mean / 2, "{pause} ms for {mean} ms");
        has_varied |= pause != mean;
        last = next;
    }
    assert!(has_varied);
    drop(doc);
    assert_eq!(attempts.recv().await, None);
}

#[tokio::test(start_paused = true)]
async fn a_hanging_attempt_times_out_and_closing_fails_the_waiters() {
    let doc = Document::new();
    let connection = doc.connect(URL, no_token()).unwrap();
    connection
        .watch()
        .wait_for(|state| state.status == Status::Closed)
        .await
        .unwrap();
    assert_eq!(
        connection.state().error.unwrap().kind(),
        ErrorKind::Unavailable
    );
    // Spawning also checks that the futures are `Send`.
    let all = async move {
        tokio::join!(
            connection.synced(),
            connection.saved(),
            doc.saved(),
            doc.close()
        )
    };
    let (synced, saved, ..) = tokio::spawn(all).await.unwrap();
    assert_eq!(synced.unwrap_err().kind(), ErrorKind::Closed);
    assert_eq!(saved.unwrap_err().kind(), ErrorKind::Closed);
}

#[tokio::test(start_paused = true)]
async fn closing_fails_if_the_edits_are_only_in_memory() {
    for closes_document in [false, true] {
        let doc = Document::new();
        let connection = doc.connect(URL, no_token()).unwrap();
        doc.edit(|edit| edit.list("items").push("milk")).unwrap();
        let outcome = if closes_document {
            doc.close().await
        } else {
            connection.close().await
        };
        let error = outcome.unwrap_err();
        assert!(error.to_string().contains("has not confirmed"), "{error}");
        assert_eq!(connection.state().status, Status::Closed);
        assert_eq!(doc.close().await, Ok(()));
    }
}

#[tokio::test]
async fn invalid_urls_fail_at_once() {
    let error = |url| {
        Document::new()
            .connect(url, no_token())
            .err()
            .map(|error| error.kind())
    };
    for url in [
        "",
        "list",
        "ftp://[::1]/a",
        "ws://:0/a",
        "ws://[::1]:99999/a",
        "ws://[::1]:0/a#b",
    ] {
        assert_eq!(error(url), Some(ErrorKind::BadArgument), "{url}");
    }
    assert_eq!(error("wss://[::1]/a").is_none(), cfg!(feature = "tls"));
}

#[tokio::test]
async fn a_document_has_one_name_on_each_server() {
    let doc = Document::new();
    doc.connect(URL, no_token()).unwrap().close().await.unwrap();
    let error = doc
        .clone()
        .connect("ws://127.0.0.1:0/other", no_token())
        .unwrap_err();
    assert_eq!(error.kind(), ErrorKind::BadArgument);
    assert!(error.to_string().contains("connected to /list"), "{error}");
    for url in [
        URL,
        "http://user@127.0.0.1:0/%6cist/?key=1",
        "ws://[::1]:0/other",
    ] {
        assert!(doc.connect(url, no_token()).is_ok(), "{url}");
    }
}

#[test]
fn a_panic_ends_its_transaction() {
    let doc = Document::new();
    let mut events = doc.events();
    let edit = || {
        doc.edit(|edit| {
            edit.list("items").push("milk").unwrap();
            panic!("a bug in the application");
        });
    };
    assert!(catch_unwind(AssertUnwindSafe(edit)).is_err());
    assert!(events.next().now_or_never().flatten().is_some());
}

#[test]
fn calling_a_document_in_its_own_closure_panics_and_leaves_it_usable() {
    let (doc, other) = (Document::new(), Document::new());
    let count = |doc: &Document| doc.read(|doc| doc.list("items").len());
    let calls: [&dyn Fn() -> usize; 2] =
        [&|| doc.edit(|_| count(&doc)), &|| doc.read(|_| count(&doc))];
    for call in calls {
        let panic = catch_unwind(AssertUnwindSafe(call)).unwrap_err();
        assert!(panic.downcast_ref::<&str>().unwrap().contains("`transact`"));
    }
    doc.edit(|edit| edit.list("items").push(&count(&other)))
        .unwrap();
    assert_eq!(count(&doc), 1);
}

#[cfg(unix)]
#[test]
fn dropping_a_document_writes_its_edits_and_releases_the_directory() {
    let directory = std::env::temp_dir().join(crate::system::random_name("quorate-"));
    for run in 0..4 {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap();
        let doc = runtime.block_on(Document::open(&directory)).unwrap();
        assert_eq!(doc.read(|doc| doc.list("runs").len()), run);
        doc.edit(|edit| edit.list("runs").push(&run)).unwrap();
        match run {
            0 => drop(doc),
            1 => drop(runtime),
            _ => drop(runtime.spawn(async move { doc.events().next().await })),
        }
    }
    std::fs::remove_dir_all(directory).unwrap();
}

#[test]
fn the_guide_shows_the_example() {
    let guide = std::fs::read_to_string("../docs/guides/rust-client.md").unwrap();
    assert!(guide.contains(include_str!("../examples/todos.rs")));
    assert!(guide.contains(include_str!("../examples/board.rs")));
}
