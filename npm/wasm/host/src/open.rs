//! Starts a node from the contents of its directory.

use std::cell::RefCell;

use quorate_base::{Micros, NodeId};
use quorate_host::{File, Framing, Node, OnDivergence, Options, Stored};
use quorate_wasm::raft::exact;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::numbers::{now, whole};
use crate::tasks::Tasks;
use crate::{Host, errors};

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = r"
export interface Settings {
  id: number;
  /** The founders of a new group. Without any, the node restarts from its directory. */
  founders: number[];
  /** Whether a node without founders is new, and waits to be added. */
  joins: boolean;
  seed: bigint;
  electionTimeout: number;
  snapshotBytes: number;
  divergence: string;
  version: number;
  /** Whether the contents are those of another directory, from which this node founds a new group. */
  restores: boolean;
  upTo?: number;
  resetTime: boolean;
  /** The names that an error gives the class, and its options for the storage and for the founders. */
  className: string;
  storageOption: string;
  membersOption: string;
}
export interface Contents {
  names: string[];
  journal?: Uint8Array;
  roster?: Uint8Array;
  backup?: Uint8Array;
}
";

#[wasm_bindgen]
extern "C" {
    #[wasm_bindgen(typescript_type = "Settings")]
    pub type Settings;
    #[wasm_bindgen(method, getter)]
    fn id(this: &Settings) -> f64;
    #[wasm_bindgen(method, getter)]
    fn founders(this: &Settings) -> Vec<f64>;
    #[wasm_bindgen(method, getter)]
    pub(crate) fn joins(this: &Settings) -> bool;
    #[wasm_bindgen(method, getter)]
    fn seed(this: &Settings) -> u64;
    #[wasm_bindgen(method, getter, js_name = electionTimeout)]
    fn election_timeout(this: &Settings) -> f64;
    #[wasm_bindgen(method, getter, js_name = snapshotBytes)]
    fn snapshot_bytes(this: &Settings) -> f64;
    #[wasm_bindgen(method, getter)]
    fn divergence(this: &Settings) -> String;
    #[wasm_bindgen(method, getter)]
    fn version(this: &Settings) -> u32;
    #[wasm_bindgen(method, getter)]
    fn restores(this: &Settings) -> bool;
    #[wasm_bindgen(method, getter, js_name = upTo)]
    fn up_to(this: &Settings) -> Option<f64>;
    #[wasm_bindgen(method, getter, js_name = resetTime)]
    fn reset_time(this: &Settings) -> bool;
    #[wasm_bindgen(method, getter, js_name = className)]
    pub(crate) fn class_name(this: &Settings) -> String;
    #[wasm_bindgen(method, getter, js_name = storageOption)]
    pub(crate) fn storage_option(this: &Settings) -> String;
    #[wasm_bindgen(method, getter, js_name = membersOption)]
    pub(crate) fn members_option(this: &Settings) -> String;

    #[wasm_bindgen(typescript_type = "Contents")]
    pub type Contents;
    #[wasm_bindgen(method, getter)]
    fn names(this: &Contents) -> Vec<String>;
    #[wasm_bindgen(method, getter)]
    fn journal(this: &Contents) -> Option<Vec<u8>>;
    #[wasm_bindgen(method, getter)]
    fn backup(this: &Contents) -> Option<Vec<u8>>;
    #[wasm_bindgen(method, getter)]
    fn roster(this: &Contents) -> Option<Vec<u8>>;
}

#[wasm_bindgen]
impl Host {
    /// Founds, restores or joins a group, or restarts the node that the directory holds.
    #[wasm_bindgen(constructor)]
    pub fn new(settings: &Settings, contents: &Contents) -> Result<Host, JsValue> {
        let (options, stored) = (options(settings), read(settings, contents)?);
        let (torn_bytes, has_snapshot) = (stored.torn_bytes(), stored.has_snapshot());
        let founders = settings.founders().into_iter().map(whole).map(NodeId);
        let founders: Vec<_> = founders.collect();
        let node = if settings.restores() {
            stored
                .into_new_group(&options)
                .and_then(|stored| Node::open(options, stored, now()))
        } else if !founders.is_empty() || settings.joins() {
            Node::create(options, stored, &founders, now())
        } else {
            Node::open(options, stored, now())
        };
        Ok(Self {
            node: RefCell::new(node.map_err(|error| errors::of_open(error, settings))?),
            tasks: Tasks::default(),
            frame: RefCell::default(),
            torn_bytes,
            has_snapshot,
            dialed: RefCell::default(),
        })
    }

    /// The size of a last write that a crash interrupted.
    #[wasm_bindgen(getter, js_name = tornBytes)]
    pub fn torn_bytes(&self) -> usize {
        self.torn_bytes
    }

    /// Whether the node starts from a snapshot, and not from the state of its machine.
    #[wasm_bindgen(getter, js_name = hasSnapshot)]
    pub fn has_snapshot(&self) -> bool {
        self.has_snapshot
    }
}

fn options(settings: &Settings) -> Options {
    let mut options = Options::new(NodeId(whole(settings.id())), settings.seed())
        .with_election_timeout(Micros(whole(settings.election_timeout())));
    options.framing = Framing::Json;
    options.snapshot_bytes = whole(settings.snapshot_bytes());
    options.version = settings.version();
    options.resets_time = settings.reset_time();
    match &*settings.divergence() {
        "stop" => options.divergence = OnDivergence::Stop,
        "warn" => options.divergence = OnDivergence::Warn,
        "ignore" => options.audits = false,
        _ => {}
    }
    // `RaftNode` queues any number of requests, and only their timeouts end them.
    (options.max_requests, options.max_queued_bytes) = (usize::MAX, usize::MAX);
    options
}

fn read(settings: &Settings, contents: &Contents) -> Result<Stored, JsValue> {
    let (names, journal, roster) = (contents.names(), contents.journal(), contents.roster());
    let snapshots = names.iter().filter_map(|name| File::snapshot_index(name));
    let stored = if settings.restores() {
        let up_to = settings.up_to().map(whole);
        Stored::read_source(
            journal.as_deref(),
            contents.backup().as_deref(),
            snapshots,
            up_to,
        )
        .map(|stored| stored.with_source_roster(roster.as_deref()))
    } else {
        Stored::read(journal.as_deref(), roster.as_deref(), snapshots)
    }
    .map_err(|error| errors::of_open(error, settings))?;
    exact::check_restored(stored.raft())?;
    Ok(stored)
}
