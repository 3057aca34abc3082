//! The logs that only versions up to 0.7.0 write, for clusters that have or had no name.

use quorate_base::codec::Reader;
use quorate_crdt::Store;
use quorate_replica::ChangeLogError;
use quorate_replica::internal::change_log::read_record;

/// Replays a record of a plain change log. A log without a name has only those, and one that adopted its name begins
/// with them.
pub(super) fn replay_plain_record(
    store: &mut Option<Store>,
    reader: Reader<'_>,
    offset: usize,
) -> Result<(), ChangeLogError> {
    *store = Some(read_record(reader, store.take(), offset)?);
    Ok(())
}
