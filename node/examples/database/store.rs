//! A durable map of strings in `redb`. A snapshot is the revision, followed by each key and value with its length.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::sync::Arc;

use quorate_node::{Context, StateStore};
use redb::{
    Database, ReadOnlyTable, ReadableDatabase, ReadableTable, TableDefinition, WriteTransaction,
};

const CACHE_BYTES: usize = 16 << 20;
/// A snapshot is loaded in transactions of this size. One huge sync would delay the journal's.
const LOAD_BYTES: usize = 8 << 20;
const VALUES: TableDefinition<&str, &str> = TableDefinition::new("values");
/// One row, with the revision and the node's bookmark.
const PROGRESS: TableDefinition<(), (u64, &[u8])> = TableDefinition::new("progress");

pub(crate) struct Store {
    /// The changes since the last commit. A crash or a drop discards them, and the node applies them again.
    transaction: Option<WriteTransaction>,
    /// The values of a frozen store.
    view: Option<ReadOnlyTable<&'static str, &'static str>>,
    database: Arc<Database>,
    /// The number of writes.
    pub(crate) revision: u64,
}

impl Store {
    /// Opens a database, or creates it.
    pub(crate) fn open(file: &Path) -> Result<Self, redb::Error> {
        let database = Database::builder()
            .set_cache_size(CACHE_BYTES)
            .create(file)?;
        // Otherwise a power failure could remove a new file.
        File::open(std::path::absolute(file)?.with_file_name(""))?.sync_all()?;
        let transaction = database.begin_write()?;
        let revision = transaction
            .open_table(PROGRESS)?
            .get(())?
            .map_or(0, |row| row.value().0);
        Ok(Self {
            transaction: Some(transaction),
            view: None,
            database: Arc::new(database),
            revision,
        })
    }

    pub(crate) fn get(&self, key: &str) -> io::Result<Option<String>> {
        self.run(|it| {
            Ok(it
                .open_table(VALUES)?
                .get(key)?
                .map(|row| row.value().into()))
        })
    }

    fn put(&self, key: &str, value: &str) -> io::Result<()> {
        self.run(|it| Ok(it.open_table(VALUES)?.insert(key, value).map(drop)?))
    }

    fn run<T>(
        &self,
        work: impl FnOnce(&WriteTransaction) -> Result<T, redb::Error>,
    ) -> io::Result<T> {
        let transaction = self
            .transaction
            .as_ref()
            .ok_or(io::ErrorKind::Unsupported)?;
        work(transaction).map_err(io::Error::other)
    }

    fn commit(&mut self) -> io::Result<()> {
        let mut transaction = self.transaction.take().ok_or(io::ErrorKind::Unsupported)?;
        // Without this, a start after a crash reads the whole file.
        transaction.set_quick_repair(true);
        transaction.commit().map_err(io::Error::other)?;
        self.transaction = Some(self.database.begin_write().map_err(io::Error::other)?);
        Ok(())
    }
}

impl StateStore for Store {
    type Command = (String, String);
    /// The new revision.
    type Reply = u64;

    fn apply_command(&mut self, (key, value): Self::Command, _: Context) -> io::Result<u64> {
        self.put(&key, &value)?;
        self.revision += 1;
        Ok(self.revision)
    }

    fn state_bookmark(&self) -> io::Result<Option<Vec<u8>>> {
        let stored = self.run(|it| {
            Ok(it
                .open_table(PROGRESS)?
                .get(())?
                .map(|row| row.value().1.to_vec()))
        })?;
        Ok(Some(stored.unwrap_or_default()))
    }

    fn commit_state(&mut self, bookmark: &[u8]) -> io::Result<()> {
        let row = (self.revision, bookmark);
        self.run(|it| Ok(it.open_table(PROGRESS)?.insert((), row).map(drop)?))?;
        self.commit()
    }

    fn clear_state(&mut self) -> io::Result<()> {
        self.revision = 0;
        self.run(|it| Ok(it.delete_table(VALUES).map(drop)?))
    }

    fn write_state(&self, out: &mut dyn Write) -> io::Result<()> {
        out.write_all(&self.revision.to_be_bytes())?;
        match &self.view {
            Some(view) => write_rows(view, out).map_err(io::Error::other),
            None => self.run(|it| write_rows(&it.open_table(VALUES)?, out)),
        }
    }

    fn restore_state(&mut self, input: &mut dyn Read) -> io::Result<()> {
        self.revision = read_number(input)?;
        let mut bytes = 0;
        read_rows(input, |key, value| {
            bytes += key.len() + value.len();
            if bytes > LOAD_BYTES {
                bytes = 0;
                self.commit()?;
            }
            self.put(key, value)
        })
    }

    fn check_state(input: &mut dyn Read) -> io::Result<()> {
        read_number(input)?;
        read_rows(input, |_, _| Ok(()))
    }

    fn freeze_state(&self) -> Option<Self> {
        Some(Self {
            transaction: None,
            view: Some(self.database.begin_read().ok()?.open_table(VALUES).ok()?),
            database: Arc::clone(&self.database),
            revision: self.revision,
        })
    }
}

fn write_rows(
    table: &impl ReadableTable<&'static str, &'static str>,
    out: &mut dyn Write,
) -> Result<(), redb::Error> {
    for row in table.iter()? {
        let (key, value) = row?;
        for text in [key.value(), value.value()] {
            out.write_all(&(text.len() as u64).to_be_bytes())?;
            out.write_all(text.as_bytes())?;
        }
    }
    Ok(())
}

fn read_rows(
    input: &mut dyn Read,
    mut visit: impl FnMut(&str, &str) -> io::Result<()>,
) -> io::Result<()> {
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
