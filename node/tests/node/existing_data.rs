//! A node erases no data that it did not write.

use std::fs;
use std::io::{self, Read, Write};
use std::sync::{Arc, Mutex};

use quorate_node::{Context, Node, NodeId, StateStore};

use crate::support::Group;

/// A database that outlives its node, and does nothing to protect its rows.
#[derive(Clone)]
struct Database {
    rows: Arc<Mutex<Vec<u8>>>,
    /// `None` if the store is not durable.
    bookmark: Option<Vec<u8>>,
}

impl Database {
    fn new(rows: &[u8], is_durable: bool) -> Self {
        Self {
            rows: Arc::new(Mutex::new(rows.into())),
            bookmark: is_durable.then(Vec::new),
        }
    }

    fn rows(&self) -> Vec<u8> {
        self.rows.lock().unwrap().clone()
    }
}

impl StateStore for Database {
    type Command = u8;
    type Reply = ();

    fn apply_command(&mut self, row: u8, _: Context) -> io::Result<()> {
        self.rows.lock().unwrap().push(row);
        Ok(())
    }

    fn is_empty(&self) -> io::Result<bool> {
        Ok(self.rows().is_empty())
    }

    fn clear_state(&mut self) -> io::Result<()> {
        self.rows.lock().unwrap().clear();
        Ok(())
    }

    fn write_state(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.rows())
    }

    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        input.read_to_end(&mut self.rows.lock().unwrap()).map(drop)
    }

    fn state_bookmark(&self) -> io::Result<Option<Vec<u8>>> {
        Ok(self.bookmark.clone())
    }

    fn commit_state(&mut self, bookmark: &[u8]) -> io::Result<()> {
        self.bookmark = Some(bookmark.into());
        Ok(())
    }
}

/// Runs node 1 until it has the row 7, and has written a backup to directory 100.
async fn run_once(group: &Group, database: Database) {
    let node = Node::create_with(group.config(1), [NodeId(1)], database);
    let node = node.await.unwrap();
    node.propose(7).await.unwrap();
    node.backup(group.directory(100)).await.unwrap();
    node.close().await.unwrap();
}

#[tokio::test]
async fn a_new_node_refuses_a_store_with_rows() {
    for is_durable in [false, true] {
        let group = Group::empty();
        run_once(&group, Database::new(&[], is_durable)).await;
        let used = Database::new(&[1, 2, 3], is_durable);
        for result in [
            Node::create_with(group.config(2), [NodeId(2)], used.clone()).await,
            Node::join_with(group.config(2), used.clone()).await,
            Node::restore_with(group.config(2), group.directory(100), used.clone()).await,
        ] {
            let message = result.unwrap_err().to_string();
            assert!(message.contains("pass an empty database"), "{message}");
        }
        // The refusals have left no node behind, whose restart would clear the store.
        let opened = Node::open_with(group.config(2), used.clone()).await;
        assert!(opened.unwrap_err().to_string().contains("holds no node"));
        assert_eq!(used.rows(), [1, 2, 3]);
    }
}

#[tokio::test]
async fn a_restart_rebuilds_the_rows_that_the_node_wrote() {
    for is_durable in [false, true] {
        let (group, database) = (Group::empty(), Database::new(&[], is_durable));
        run_once(&group, database.clone()).await;
        let again = Node::create_with(group.config(1), [NodeId(1)], database.clone()).await;
        assert!(again.unwrap_err().to_string().contains("open it instead"));
        let node = Node::open_with(group.config(1), database).await.unwrap();
        assert_eq!(node.read(Database::rows).await.unwrap(), [7]);
    }
}

#[tokio::test]
async fn a_node_removes_only_its_own_unfinished_files() {
    let group = Group::empty();
    let names = ["new-3", "new-incoming-4", "new-customers-2026"];
    let files = names.map(|name| group.directory(1).join(name));
    fs::create_dir_all(group.directory(1)).unwrap();
    for file in &files {
        fs::write(file, "contents").unwrap();
    }
    run_once(&group, Database::new(&[], false)).await;
    assert_eq!(files.map(|file| file.exists()), [false, false, true]);
}
