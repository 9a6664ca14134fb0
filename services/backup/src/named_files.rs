//! The uploaded files that entries and rows name. A backup is complete when it has all of them.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_ports::media::{RECORD, files_of, files_of_row, object_name};
use folkmoot_storage::value::decode_value;
use folkmoot_storage::{Direction, Read, Table, keys};
use folkmoot_wire::proto::Row;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, ObjectId};

/// Entries or rows that are read at once.
const PAGE: usize = 256;

/// The uploaded files that a store refers to. Each has its group, and the seq of an entry that
/// refers to it, or `None` if only a row does.
#[derive(Debug, Default)]
pub struct NamedFiles(BTreeMap<ObjectId, (GroupId, Option<u64>)>);

impl NamedFiles {
    /// Collects the files from all entries and rows of a store. Skips damaged ones: they show no
    /// file to anybody, and must not stop a restore. The deep check reports them when it verifies
    /// the groups.
    ///
    /// # Errors
    /// When the store fails.
    pub fn of(store: &dyn Read) -> anyhow::Result<Self> {
        let mut named = BTreeMap::new();
        let mut archived = BTreeMap::new();
        each(store, Table::Rows, |key, value| {
            let row: Row = decode_value(value).unwrap_or_default();
            match (keys::rows::parse(key), &row.value) {
                (Ok((group, RowKey::Part(last))), Some(Value::Part(part)))
                    if !part.files.is_empty() =>
                {
                    archived.insert((group, last), part.files.clone());
                }
                // The keys of stale parts sort after those of the group's parts, so the part is
                // already in `archived`.
                (Ok((group, RowKey::StalePart(last))), Some(Value::StalePart(stale))) => {
                    let files = archived.entry((group, last));
                    files.and_modify(|files| stale.drop_files(files));
                }
                _ => {}
            }
            for file in files_of_row(row) {
                named.insert(file, (keys::rows::parse(key)?.0, None));
            }
            Ok(())
        })?;
        for ((group, _), entries) in archived {
            for entry in entries {
                let place = (group, Some(entry.message));
                named.extend(entry.objects().map(|file| (file, place)));
            }
        }
        each(store, Table::Log, |key, value| {
            for file in files_of(&decode_value(value).unwrap_or_default()) {
                let (group, seq) = keys::log::parse(key)?;
                named.insert(file, (group, Some(seq)));
            }
            Ok(())
        })?;
        Ok(Self(named))
    }

    /// Whether the object with this name is one of the files, or its record.
    pub(crate) fn needs(&self, object: &str) -> bool {
        let id = object.trim_end_matches(RECORD).rsplit('/').next();
        let file = id.and_then(|id| id.parse::<ObjectId>().ok());
        file.is_some_and(|file| self.0.contains_key(&file))
    }

    /// Forgets the files that were no longer named at a `later` time.
    pub fn keep_those_in(&mut self, later: &Self) {
        self.0.retain(|file, _| later.0.contains_key(file));
    }

    /// The names of the files and of their records.
    pub(crate) fn objects(&self) -> Vec<String> {
        let names = self.0.keys().map(object_name);
        names
            .flat_map(|name| [format!("{name}{RECORD}"), name])
            .collect()
    }

    /// Returns a description of each file for which `is_meant` is true. The predicate is called
    /// with the object name of the file's bytes and with that of its record.
    pub(crate) fn describe(&self, is_meant: impl Fn(&str) -> bool) -> Vec<String> {
        let mut lines = Vec::new();
        for (file, (group, seq)) in &self.0 {
            let name = object_name(file);
            if is_meant(&name) || is_meant(&format!("{name}{RECORD}")) {
                lines.push(match seq {
                    Some(seq) => format!("the file {name} of entry {seq} in group {group}"),
                    None => format!("the file {name} of a picture, sticker or scheduled message in group {group}"),
                });
            }
        }
        lines
    }
}

/// Calls `visit` for each key and value of a table. The keys that it gets begin with their group,
/// even if the group has moved to another region.
pub(crate) fn each(
    store: &dyn Read,
    table: Table,
    mut visit: impl FnMut(&Bytes, Bytes) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let whole_table = (Bytes::new(), keys::TABLE_END);
    each_in_range(store, table, whole_table, |key, value| {
        visit(&keys::migrated::group_key(&key), value)
    })
}

/// Calls `visit` for each key from `from` up to `to`, as it is stored, and its value.
pub(crate) fn each_in_range(
    store: &dyn Read,
    table: Table,
    (mut from, to): (Bytes, &[u8]),
    mut visit: impl FnMut(Bytes, Bytes) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    loop {
        let page = store.scan(table, &from, to, PAGE, Direction::Forward)?;
        let Some((last, _)) = page.last() else {
            return Ok(());
        };
        from = keys::successor(last);
        for (key, value) in page {
            visit(key, value)?;
        }
    }
}
