//! A map of strings in `redb`. A snapshot is the revision, followed by each key and value with its length.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::sync::Arc;

use quorate_node::{Context, StateStore};
use redb::backends::FileBackend;
use redb::{
    Database, Durability, ReadOnlyTable, ReadableDatabase, ReadableTable, TableDefinition,
    WriteTransaction,
};

/// The log and the cache are what a node keeps in memory.
pub(crate) const MAX_LOG_BYTES: u64 = 32 << 20;
const CACHE_BYTES: usize = 16 << 20;
const VALUES: TableDefinition<&str, &str> = TableDefinition::new("values");

type View = ReadOnlyTable<&'static str, &'static str>;

#[derive(Clone)]
pub(crate) struct Store {
    /// The table as of the last commit. A clone of the store keeps this view while commands continue.
    view: Arc<View>,
    database: Arc<Database>,
    /// The number of writes.
    pub(crate) revision: u64,
}

impl Store {
    /// The node rebuilds the database at every start, so a temporary file will do, and never needs a repair.
    pub(crate) fn create(directory: &Path) -> Result<Self, redb::Error> {
        let file = FileBackend::new(tempfile::tempfile_in(directory)?);
        let database = Database::builder()
            .set_cache_size(CACHE_BYTES)
            .create_with_backend(file)?;
        Ok(Self {
            view: commit(&database, |_| Ok(()))?,
            database: Arc::new(database),
            revision: 0,
        })
    }

    pub(crate) fn get(&self, key: &str) -> redb::Result<Option<String>> {
        Ok(self.view.get(key)?.map(|value| value.value().into()))
    }

    fn change(
        &mut self,
        change: impl FnOnce(&WriteTransaction) -> Result<(), redb::Error>,
    ) -> io::Result<()> {
        self.view = commit(&self.database, change).map_err(io::Error::other)?;
        Ok(())
    }
}

impl StateStore for Store {
    type Command = (String, String);
    /// The new revision.
    type Reply = u64;

    fn apply_command(&mut self, (key, value): Self::Command, _: Context) -> io::Result<u64> {
        self.change(|transaction| {
            transaction.open_table(VALUES)?.insert(&*key, &*value)?;
            Ok(())
        })?;
        self.revision += 1;
        Ok(self.revision)
    }

    fn clear_state(&mut self) -> io::Result<()> {
        self.revision = 0;
        self.change(|transaction| Ok(transaction.delete_table(VALUES).map(drop)?))
    }

    fn write_state(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.revision.to_be_bytes())?;
        for row in self.view.iter().map_err(io::Error::other)? {
            let (key, value) = row.map_err(io::Error::other)?;
            for text in [key.value(), value.value()] {
                out.write_all(&(text.len() as u64).to_be_bytes())?;
                out.write_all(text.as_bytes())?;
            }
        }
        Ok(())
    }

    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        self.revision = read_number(input)?;
        self.change(|transaction| {
            let mut table = transaction.open_table(VALUES)?;
            read_rows(input, |key, value| {
                Ok(table.insert(key, value).map(drop)?)
            })
        })
    }

    fn check_state(input: &mut dyn Read) -> io::Result<()> {
        read_number(input)?;
        read_rows(input, |_, _| Ok(()))
    }

    fn freeze_state(&self) -> Option<Self> {
        Some(self.clone())
    }
}

/// Commits a change without a sync, because the node's log is already durable. Returns a view of the result.
fn commit(
    database: &Database,
    change: impl FnOnce(&WriteTransaction) -> Result<(), redb::Error>,
) -> Result<Arc<View>, redb::Error> {
    let mut transaction = database.begin_write()?;
    transaction.set_durability(Durability::None)?;
    change(&transaction)?;
    // This creates the table if it is missing.
    transaction.open_table(VALUES)?;
    transaction.commit()?;
    Ok(Arc::new(database.begin_read()?.open_table(VALUES)?))
}

fn read_rows<E: From<io::Error>>(
    input: &mut dyn Read,
    mut visit: impl FnMut(&str, &str) -> Result<(), E>,
) -> Result<(), E> {
    let mut input = BufReader::new(input);
    while !input.fill_buf()?.is_empty() {
        visit(&read_text(&mut input)?, &read_text(&mut input)?)?;
    }
    Ok(())
}

fn read_text(input: &mut dyn Read) -> io::Result<String> {
    let length = read_number(input)?;
    let text = io::read_to_string(input.take(length))?;
    if text.len() as u64 != length {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(text)
}

fn read_number(input: &mut dyn Read) -> io::Result<u64> {
    let mut bytes = [0; 8];
    input.read_exact(&mut bytes)?;
    Ok(u64::from_be_bytes(bytes))
}
