//! Measures `TagStore` without sockets or files. `bench/README.md` has the command.

mod node;

use std::time::Duration;
use std::{env, error, fs};

use quorate_base::{Micros, Random};
use quorate_replica::Mutation;
use quorate_replica::keyspace::{Query, TagValue};

use cpu_time::ThreadTime;
use node::{Messages, Node, tag};

const NAMES: [&str; 4] = ["scan:batch", "scan:tier", "scan:owner", "scan:region"];
const START: Micros = Micros::from_secs(1_800_000_000);
const WRITES_PER_TURN: usize = 100;

struct Workload {
    tags: usize,
    now: Micros,
    random: Random,
}

fn main() -> Result<(), Box<dyn error::Error>> {
    let mut arguments = env::args().skip(1);
    let tags = arguments
        .next()
        .ok_or("pass the number of tags, and optionally Debian's package index")?
        .parse()?;
    if tags > 0 {
        let mut workload = Workload {
            tags,
            now: START,
            random: Random::new(1),
        };
        let log = workload.one_node();
        workload.two_nodes(&log);
    }
    if let Some(index) = arguments.next() {
        debian(&fs::read_to_string(index)?);
    }
    Ok(())
}

impl Workload {
    /// Returns the log after a rewrite.
    fn one_node(&mut self) -> Vec<u8> {
        let mut node = Node::open(1, 1, &[], self.now);
        let start = ThreadTime::now();
        for first in (0..self.tags).step_by(WRITES_PER_TURN) {
            let writes: Vec<_> = (first..first + WRITES_PER_TURN).map(numbered).collect();
            node.turn(self.tick(), &Vec::new(), &writes);
        }
        row("Loading", start.elapsed());
        println!("| Heap after loading | {} MB |", node.memory / 1_000_000);
        row(
            "Restart after loading",
            Node::open(1, 1, &node.files.log, self.tick()).opening,
        );
        query(&node, &equals("scan:tier", "v0"));

        let (mut longest, mut shortest) = (Vec::new(), Vec::new());
        let start = ThreadTime::now();
        for _ in 0..2 * self.tags / WRITES_PER_TURN {
            let rewrites = node.files.rewrites;
            if shortest.is_empty() {
                longest.extend_from_slice(&node.files.log[longest.len()..]);
            }
            node.turn(self.tick(), &Vec::new(), &self.overwrites());
            if node.files.rewrites > rewrites {
                shortest.clone_from(&node.files.log);
            }
        }
        row("Two random overwrites for each tag", start.elapsed());
        row(
            "Longest turn so far, with rewrites of the log",
            node.longest_turn,
        );
        row(
            "Restart just before a rewrite",
            Node::open(1, 1, &longest, self.tick()).opening,
        );
        shortest
    }

    fn two_nodes(&mut self, log: &[u8]) {
        let mut sender = Node::open(1, 2, log, self.tick());
        row("Restart just after a rewrite", sender.opening);
        let usual = sender.memory;
        let mut receiver = Node::open(2, 2, &[], self.tick());
        self.catch_up("a fill", &mut sender, &mut receiver);
        println!(
            "| Sender's peak heap during the fill | {}% of {} MB |",
            100 * sender.peak_memory / usual,
            usual / 1_000_000
        );
        for _ in 0..self.tags / 5 / WRITES_PER_TURN {
            sender.turn(self.tick(), &Vec::new(), &self.overwrites());
        }
        self.catch_up("a catch-up", &mut sender, &mut receiver);
    }

    /// Both nodes take writes until the receiver has what the sender had at the start, and for a while after that.
    fn catch_up(&mut self, what: &str, sender: &mut Node, receiver: &mut Node) {
        let goal = sender.store.replica().store().context().clone();
        (sender.longest_turn, receiver.longest_turn) = Default::default();
        let (mut messages, mut turns_after) = (Messages::new(), 0);
        while turns_after < 100 {
            messages = sender.turn(self.tick(), &messages, &self.overwrites());
            messages = receiver.turn(self.now, &messages, &self.overwrites()[..1]);
            turns_after += usize::from(receiver.store.replica().durable().covers(&goal));
        }
        row(
            &format!("Longest turn of {what}, sender"),
            sender.longest_turn,
        );
        row(
            &format!("Longest turn of {what}, receiver"),
            receiver.longest_turn,
        );
    }

    fn tick(&mut self) -> Micros {
        self.now = self.now + Micros::from_millis(10);
        self.now
    }

    fn overwrites(&mut self) -> Vec<Mutation> {
        (0..WRITES_PER_TURN)
            .map(|_| numbered(self.random.index(self.tags)))
            .collect()
    }
}

/// An object has a key of 14 bytes and four tags.
fn numbered(number: usize) -> Mutation {
    let (object, name) = (number / NAMES.len(), number % NAMES.len());
    let value = if name == 0 {
        object / 20
    } else {
        object % (2 * name)
    };
    tag(
        &format!("obj/{object:010}"),
        NAMES[name],
        format!("v{value}").into(),
    )
}

fn debian(index: &str) {
    let mut node = Node::open(1, 1, &[], START);
    for package in index.replace("\n ", " ").split("\n\n") {
        let mut fields = package.lines().filter_map(|line| line.split_once(": "));
        let Some((_, key)) = fields.next() else {
            continue;
        };
        let writes = fields.filter_map(|(field, text)| {
            let value = match field {
                "Version" | "Section" | "Priority" | "Architecture" | "Installed-Size" => {
                    text.into()
                }
                "Depends" | "Tag" => TagValue::list(
                    text.split(',')
                        .filter_map(|it| it.split_whitespace().next()),
                ),
                _ => return None,
            };
            Some(tag(key, &format!("deb:{field}"), value))
        });
        node.turn(START, &Vec::new(), &writes.collect::<Vec<_>>());
    }
    println!(
        "| Debian: heap for {} tags | {} MB |",
        node.store.replica().store().live_len(),
        node.memory / 1_000_000
    );
    row(
        "Debian: restart",
        Node::open(1, 1, &node.files.log, START).opening,
    );
    query(
        &node,
        &equals("deb:Tag", "role::program").and(equals("deb:Tag", "implemented-in::c")),
    );
    query(
        &node,
        &equals("deb:Priority", "optional").and(equals("deb:Architecture", "amd64")),
    );
}

fn equals(name: &str, value: &str) -> Query {
    Query::equals(name.parse().expect("a tag name"), value)
}

fn query(node: &Node, query: &Query) {
    let mut samples = [(); 11].map(|()| {
        let start = ThreadTime::now();
        (node.store.find(query).len(), start.elapsed())
    });
    samples.sort_unstable();
    let (results, median) = samples[5];
    row(&format!("Query with {results} results"), median);
}

fn row(label: &str, time: Duration) {
    println!("| {label} | {time:.2?} |");
}
