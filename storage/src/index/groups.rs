//! Lists the ordinary groups. Their keys lie among those of the direct chats and of the users' self
//! groups, which are usually far more numerous. An index key stays when its group is deleted, so
//! the caller must check that the group still has a head.

use bytes::Bytes;
use folkmoot_wire::row::RowKey;

use crate::{Batch, Direction, Place, Read, StoreError, Table, keys};

/// The key prefixes of the ordinary groups in `[from, to)` that this node has or once had: at most
/// `limit`, in order.
///
/// # Errors
/// When the store fails.
pub fn group_candidates(
    read: &dyn Read,
    from: &[u8],
    to: &[u8],
    limit: usize,
) -> Result<Vec<Bytes>, StoreError> {
    let key = keys::node::group;
    let found = read.scan(Table::Node, &key(from), &key(to), limit, Direction::Forward)?;
    let prefix = key(&[]).len();
    Ok(found.iter().map(|(key, _)| key.slice(prefix..)).collect())
}

/// Adds the index key for the row with this key, if it is the group row of an ordinary group.
pub(super) fn put(key: &[u8], out: &mut Batch) {
    if let Ok((place, RowKey::Group)) = Place::parse_row_key(key)
        && place.group.is_group()
    {
        out.put(Table::Node, keys::node::group(&place.key()), Bytes::new());
    }
}
