//! Finds accounts by an e-mail address, or by a user name at a provider. An index key has only 16
//! bits of the name's checksum, too few to reveal the name, and stays when a range of rows is
//! deleted. So a match is only a candidate: the caller must compare the account's row.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::words::sign_in_name;

use super::place_of;
use crate::{Batch, Direction, Op, Read, StoreError, Table, keys, value};

/// The key prefixes of the groups in `[from, to)` whose account row may have this address or user
/// name: at most `limit`, in order.
///
/// # Errors
/// When the store fails.
pub fn account_candidates(
    read: &dyn Read,
    name: &str,
    from: &[u8],
    to: &[u8],
    limit: usize,
) -> Result<Vec<Bytes>, StoreError> {
    let key = |place: &[u8]| keys::node::account(checksum(name), place);
    let found = read.scan(Table::Node, &key(from), &key(to), limit, Direction::Forward)?;
    let prefix = key(&[]).len();
    Ok(found.iter().map(|(key, _)| key.slice(prefix..)).collect())
}

/// If `op` sets or deletes an account's row, adds the changes of its index keys to `out`.
pub(super) fn note(read: &dyn Read, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
    let (table, key, row) = match op {
        Op::Put { table, key, value } => (*table, key, Some(value)),
        Op::Delete { table, key } => (*table, key, None),
        Op::DeleteRange { .. } => return Ok(()),
    };
    if table == Table::Rows && matches!(place_of(key), Some((_, RowKey::Credentials))) {
        let before = read.get(Table::Rows, key)?;
        for former in before.iter().flat_map(|before| keys_of(key, before)) {
            out.delete(Table::Node, former);
        }
        if let Some(row) = row {
            put(key, row, out);
        }
    }
    Ok(())
}

/// Adds the keys for a row, if it is that of an account.
pub(super) fn put(key: &[u8], stored: &Bytes, out: &mut Batch) {
    for key in keys_of(key, stored) {
        out.put(Table::Node, key, Bytes::new());
    }
}

/// The index keys for the addresses and user names in a row. Empty if it is no account's row, or is
/// unreadable: reads of the row itself report the error.
fn keys_of(key: &[u8], stored: &Bytes) -> BTreeSet<Bytes> {
    let Some((place, RowKey::Credentials)) = place_of(key) else {
        return BTreeSet::new();
    };
    let decoded: Row = value::decode_value(stored.clone()).unwrap_or_default();
    let Some(row::Value::Credentials(account)) = decoded.value else {
        return BTreeSet::new();
    };
    let identities = account.identities.iter();
    let names = identities.flat_map(|held| [&held.email, &held.user_name]);
    let names = names
        .chain([&account.email])
        .filter(|name| !name.is_empty());
    names
        .map(|name| keys::node::account(checksum(name), place))
        .collect()
}

fn checksum(name: &str) -> [u8; 2] {
    let [first, second, ..] = crc32fast::hash(sign_in_name(name).as_bytes()).to_be_bytes();
    [first, second]
}

#[cfg(test)]
mod tests;
