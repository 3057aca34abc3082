//! A client that the tests in `npm/consumers/documents/rust-client` control. Each command and each reply is one line of
//! JSON.

use std::convert::Infallible;
use std::time::Duration;
use std::{env, future};

use quorate_client::sync::{Event, Origin};
use quorate_client::{Connection, ConnectionState, Document, Error, Events, Token};
use quorate_crdt::Replicated;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, BufReader, stdin};
use tokio::time;

#[derive(Default)]
struct Client {
    doc: Document,
    connection: Option<Connection>,
    events: Option<Events>,
}

impl Client {
    async fn run(&mut self, command: &[&str]) -> Result<Value, Error> {
        let doc = &self.doc;
        let connection = || self.connection.as_ref().expect("a connection");
        match *command {
            ["open", directory] => self.doc = Document::open(directory).await?,
            ["connect", url, token] => self.connection = Some(doc.connect(url, token)?),
            ["connect", url] => self.connection = Some(doc.connect(url, numbered_tokens())?),
            ["push", item] => drop(
                doc.edit(|edit| edit.list("items").push(item))
                    .expect("an edit"),
            ),
            ["show", state] => doc.set_presence(state).expect("JSON"),
            ["prune"] => drop(doc.prune()),
            ["stored"] => doc.saved().await?,
            ["synced"] => connection().synced().await?,
            ["saved"] => connection().saved().await?,
            ["disconnect"] => connection().close().await?,
            ["close"] => doc.close().await?,
            ["listen"] => self.events = Some(doc.events()),
            ["skip", seconds] => {
                time::pause();
                time::advance(Duration::from_secs(seconds.parse().expect("a number"))).await;
                time::resume();
            }
            _ => return Ok(self.query(command).await),
        }
        Ok(Value::Null)
    }

    async fn query(&mut self, command: &[&str]) -> Value {
        let connection = || self.connection.as_ref().expect("a connection");
        match *command {
            ["items"] => self
                .doc
                .read(|doc| doc.to::<Value>().expect("JSON")["items"].take()),
            ["replicas"] => self.doc.read(|doc| doc.context().len()).into(),
            ["presence"] => self.doc.presence::<String>().into_values().collect(),
            ["event"] => match self.events.as_mut().expect("a listener").next().await {
                Some(Event::Changes {
                    origin: Origin::REMOTE,
                    ..
                }) => "remote".into(),
                Some(Event::Changes { .. }) => "local".into(),
                Some(Event::Presence { .. }) => "presence".into(),
                other => format!("{other:?}").into(),
            },
            ["state"] => describe(&connection().state()),
            ["until", field, value] => {
                let mut states = connection().watch();
                let state = states
                    .wait_for(|state| describe(state)[field] == value)
                    .await;
                describe(&state.expect("the state is reached"))
            }
            ["ended"] => {
                let mut states = connection().watch();
                while states.changed().await.is_ok() {}
                describe(&connection().state())
            }
            _ => panic!("unknown command {command:?}"),
        }
    }
}

fn numbered_tokens() -> Token {
    let mut count = 0;
    Token::from_fn(move || {
        count += 1;
        future::ready(Ok::<_, Infallible>(count.to_string()))
    })
}

fn describe(state: &ConnectionState) -> Value {
    json!({
        "status": format!("{:?}", state.status),
        "error": state.error.as_ref().map(ToString::to_string),
        "access": if state.is_read_only { "read" } else { "write" },
        "edits": if state.has_unsaved_edits { "unsaved" } else { "saved" },
    })
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    // `cargo test` runs this program too.
    if !env::args().any(|argument| argument == "--controlled") {
        return Ok(());
    }
    let mut client = Client::default();
    let mut lines = BufReader::new(stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let command: Vec<&str> = serde_json::from_str(&line)?;
        // The limit ends this process if its test has died.
        let reply = match time::timeout(Duration::from_secs(300), client.run(&command)).await? {
            Ok(value) => json!({ "value": value }),
            Err(error) => {
                json!({ "kind": format!("{:?}", error.kind()), "message": error.to_string() })
            }
        };
        println!("{reply}");
    }
    Ok(())
}
