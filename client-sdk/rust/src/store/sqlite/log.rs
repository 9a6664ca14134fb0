//! Stores and indexes the log entries that the user has seen.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::GroupId;
use folkmoot_wire::entry::chain_from;
use folkmoot_wire::proto::{EntryHeader, Kind};
use folkmoot_words::Text;
use prost::Message as _;
use rusqlite::{OptionalExtension, Row, params};

use super::database::{Database, responses_name};
use crate::core::messages::Message;
use crate::entry::Entry;
use crate::searchable::searchable;

/// Number of entries stored between two checks of the store's limits on size and age.
const CHECK_EVERY: usize = 1_000;

/// The stored form of an entry, in the column `entry` of the table `entries`.
#[derive(Clone, PartialEq, prost::Message)]
struct StoredEntry {
    #[prost(message, optional, tag = "1")]
    header: Option<EntryHeader>,
    #[prost(bytes = "bytes", tag = "2")]
    body: Bytes,
    #[prost(bytes = "bytes", tag = "3")]
    chain: Bytes,
    #[prost(bool, tag = "4")]
    erased: bool,
}

/// Returns the associated data that binds an encrypted entry to its group and seq.
fn place(group: &GroupId, seq: u64) -> Vec<u8> {
    [&group.as_bytes()[..], &seq.to_be_bytes()].concat()
}

impl Database {
    /// Stores entries, and deletes the texts that they recall.
    pub(super) fn keep(&mut self, entries: &[Entry]) -> rusqlite::Result<()> {
        // No sync is needed: the edge can send again the entries that a crash loses.
        self.sync_writes(false)?;
        let write = self.db.unchecked_transaction()?;
        for entry in entries {
            self.keep_one(entry)?;
        }
        write.commit()?;
        self.kept += entries.len();
        if self.kept >= CHECK_EVERY {
            self.kept = 0;
            self.delete_oldest()?;
        }
        Ok(())
    }

    fn keep_one(&self, entry: &Entry) -> rusqlite::Result<()> {
        let (group, seq) = (entry.group, entry.seq());
        let is_edit = entry.kind() == Kind::Edit;
        let message = if is_edit { entry.header.target } else { seq };
        match self.entry(&group, seq)? {
            // The edge has blanked this entry. Blank it here too, because this device may never get
            // the recall.
            Some(known) if known.chain == entry.chain && entry.header.blank => {
                return self.blank(&group, message);
            }
            Some(known) if known.chain == entry.chain && known.unreadable().is_some() => {
                self.replace(entry)?;
                if known.header.erase_at_ms != entry.header.erase_at_ms {
                    self.schedule_expiry(entry)?;
                }
                return self.refresh(&group, message);
            }
            Some(known) if known.chain == entry.chain && entry.header.anonymous => {
                return self.remove_nick(&group, seq);
            }
            Some(known) if known.chain == entry.chain => return Ok(()),
            // The chains differ, so the group's history was replaced.
            Some(_) => self.forget(&group)?,
            None => {}
        }
        let time = Hlc::from_u64(entry.header.hlc).millis().cast_signed();
        let target = match entry.kind() {
            Kind::Edit | Kind::Recall => entry.header.target,
            _ => 0,
        };
        let insert =
            "INSERT INTO entries (group_id, seq, target, time, entry) VALUES (?1, ?2, ?3, ?4, ?5)";
        self.db.prepare_cached(insert)?.execute(params![
            &group.as_bytes()[..],
            seq.cast_signed(),
            target.cast_signed(),
            time,
            self.sealed(entry)?
        ])?;
        self.schedule_expiry(entry)?;
        for kept in &entry.header.anonymizes {
            self.remove_nick(&group, *kept)?;
        }
        let changed = if target > 0 { target } else { seq };
        self.refresh(&group, changed)
    }

    fn sealed(&self, entry: &Entry) -> rusqlite::Result<Vec<u8>> {
        let kept = StoredEntry {
            header: Some(entry.header.clone()),
            body: entry.body.clone(),
            chain: Bytes::copy_from_slice(&entry.chain),
            erased: entry.erased,
        };
        let place = place(&entry.group, entry.seq());
        let sealed = self.seal.seal(&place, kept.encode_to_vec());
        sealed.ok_or(rusqlite::Error::InvalidQuery)
    }

    /// Reads the columns `group_id`, `seq` and `entry`. `None` if the value is
    /// damaged.
    pub(super) fn read(&self, row: &Row<'_>) -> rusqlite::Result<Option<Entry>> {
        let group: Vec<u8> = row.get(0)?;
        let seq = row.get::<_, i64>(1)?.cast_unsigned();
        let sealed: Vec<u8> = row.get(2)?;
        Ok(GroupId::from_slice(&group).ok().and_then(|group| {
            let open = self.seal.open(&place(&group, seq), sealed)?;
            let kept = StoredEntry::decode(&open[..]).ok()?;
            Some(Entry {
                group,
                header: kept.header?,
                body: kept.body,
                chain: chain_from(&kept.chain).ok()?,
                erased: kept.erased,
                follows: true,
            })
        }))
    }

    pub(super) fn entry(&self, group: &GroupId, seq: u64) -> rusqlite::Result<Option<Entry>> {
        let sql = "SELECT group_id, seq, entry FROM entries WHERE group_id = ?1 AND seq = ?2";
        let mut select = self.db.prepare_cached(sql)?;
        let values = params![&group.as_bytes()[..], seq.cast_signed()];
        let entry = select.query_row(values, |row| self.read(row)).optional()?;
        Ok(entry.flatten())
    }

    /// The edits and recalls of a message, in order.
    fn changes(&self, group: &GroupId, target: u64) -> rusqlite::Result<Vec<Entry>> {
        // Without `INDEXED BY`, SQLite reads the whole group in the order of `seq`, to avoid a sort.
        let sql = "SELECT group_id, seq, entry FROM entries INDEXED BY changes
            WHERE group_id = ?1 AND target = ?2 AND target > 0 ORDER BY seq";
        let mut select = self.db.prepare_cached(sql)?;
        let values = params![&group.as_bytes()[..], target.cast_signed()];
        let rows = select.query_map(values, |row| self.read(row))?;
        rows.filter_map(Result::transpose).collect()
    }

    /// Indexes the current text of a message, or deletes all its texts if it
    /// was recalled.
    fn refresh(&self, group: &GroupId, seq: u64) -> rusqlite::Result<()> {
        let changes = self.changes(group, seq)?;
        let recalled = changes.iter().any(|entry| entry.kind() == Kind::Recall);
        if changes.iter().any(|entry| entry.header.forgets) {
            return self.blank(group, seq);
        }
        let Some(entry) = self.entry(group, seq)? else {
            if recalled {
                changes.into_iter().try_for_each(|edit| self.erase(edit))?;
            }
            return Ok(());
        };
        if changes.is_empty() && entry.text().is_none() {
            return Ok(());
        }
        if recalled {
            self.unindex(group, seq)?;
            self.erase(entry)?;
            return changes.into_iter().try_for_each(|edit| self.erase(edit));
        }
        if self.seal.has_key() {
            return Ok(());
        }
        self.unindex(group, seq)?;
        self.index(&self.message(entry)?)
    }

    /// Deletes all versions of the text of a message whose recall this store has not seen.
    pub(super) fn delete_text(&self, recalled: &Entry) -> rusqlite::Result<()> {
        let (group, seq) = (&recalled.group, recalled.seq());
        let known = self.entry(group, seq)?;
        if (known.as_ref()).is_some_and(|known| known.chain != recalled.chain) {
            return Ok(());
        }
        if recalled.header.blank {
            return self.blank(group, seq);
        }
        self.unindex(group, seq)?;
        let mut versions = self.changes(group, seq)?.into_iter().chain(known);
        versions.try_for_each(|version| self.erase(version))
    }

    /// Removes text and nick from an entry and its edits.
    fn blank(&self, group: &GroupId, seq: u64) -> rusqlite::Result<()> {
        self.unindex(group, seq)?;
        self.rewrite_versions(group, seq, Entry::blank)
    }

    /// Removes the nick from an entry and its edits, and keeps their texts.
    fn remove_nick(&self, group: &GroupId, seq: u64) -> rusqlite::Result<()> {
        self.rewrite_versions(group, seq, |entry| entry.header.nick.clear())
    }

    /// Applies `change` to an entry and to its edits, and stores them again.
    fn rewrite_versions(
        &self,
        group: &GroupId,
        seq: u64,
        change: fn(&mut Entry),
    ) -> rusqlite::Result<()> {
        let changes = self.changes(group, seq)?.into_iter();
        let edits = changes.filter(|by| by.kind() == Kind::Edit);
        for mut entry in edits.chain(self.entry(group, seq)?) {
            change(&mut entry);
            self.replace(&entry)?;
        }
        Ok(())
    }

    fn index(&self, message: &Message) -> rusqlite::Result<()> {
        let text = searchable(message);
        if text.is_empty() {
            return Ok(());
        }
        let insert = "INSERT INTO words (rowid, text)
            SELECT id, ?3 FROM entries WHERE group_id = ?1 AND seq = ?2";
        let group = &message.entry.group.as_bytes()[..];
        let text = Text::new(&text);
        let values = params![group, message.seq().cast_signed(), text.words()];
        self.db.prepare_cached(insert)?.execute(values).map(drop)
    }

    /// Builds the index anew from the entries. Call this in a transaction.
    pub(super) fn rebuild_index(&self) -> rusqlite::Result<()> {
        if self.seal.has_key() {
            return Ok(());
        }
        self.db
            .execute("INSERT INTO words (words) VALUES ('delete-all')", [])?;
        let sql = "SELECT group_id, seq, entry FROM entries WHERE target = 0";
        let mut select = self.db.prepare(sql)?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            if let Some(entry) = self.read(row)? {
                self.index(&self.message(entry)?)?;
            }
        }
        Ok(())
    }

    pub(super) fn unindex(&self, group: &GroupId, seq: u64) -> rusqlite::Result<()> {
        let delete = "DELETE FROM words WHERE rowid =
            (SELECT id FROM entries WHERE group_id = ?1 AND seq = ?2)";
        let values = params![&group.as_bytes()[..], seq.cast_signed()];
        self.db.prepare_cached(delete)?.execute(values).map(drop)
    }

    /// Deletes the body of an entry.
    pub(super) fn erase(&self, mut entry: Entry) -> rusqlite::Result<()> {
        if entry.body.is_empty() {
            return Ok(());
        }
        entry.body = Bytes::new();
        entry.erased = true;
        self.replace(&entry)
    }

    fn replace(&self, entry: &Entry) -> rusqlite::Result<()> {
        let update = "UPDATE entries SET entry = ?3 WHERE group_id = ?1 AND seq = ?2";
        let (group, seq) = (&entry.group.as_bytes()[..], entry.seq().cast_signed());
        let values = params![group, seq, self.sealed(entry)?];
        self.db.prepare_cached(update)?.execute(values).map(drop)
    }

    /// Deletes the entries of a group and the reactions to them, and shrinks the file.
    pub(super) fn forget_history(&self, group: &GroupId) -> rusqlite::Result<()> {
        let delete = self.db.unchecked_transaction()?;
        self.forget(group)?;
        delete.commit()?;
        self.shrink()
    }

    /// Deletes the entries of a group and the reactions to them, within the caller's transaction.
    fn forget(&self, group: &GroupId) -> rusqlite::Result<()> {
        self.set_sealed(&responses_name(*group), None)?;
        self.forget_gaps(group)?;
        let group = &group.as_bytes()[..];
        let words = "DELETE FROM words WHERE rowid IN (SELECT id FROM entries WHERE group_id = ?1)";
        self.db.execute(words, [group])?;
        let entries = "DELETE FROM entries WHERE group_id = ?1";
        self.db.execute(entries, [group]).map(drop)
    }

    /// Returns up to `limit` consecutive entries that end just before the seq `before`, or else
    /// with the newest entry. Stops at a gap.
    pub(super) fn page(
        &self,
        group: GroupId,
        before: Option<u64>,
        limit: usize,
    ) -> rusqlite::Result<Vec<Entry>> {
        let sql = "SELECT group_id, seq, entry FROM entries
            WHERE group_id = ?1 AND seq < ?2 ORDER BY seq DESC LIMIT ?3";
        let mut select = self.db.prepare_cached(sql)?;
        let end = before.map_or(i64::MAX, u64::cast_signed);
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let mut rows = select.query(params![&group.as_bytes()[..], end, limit])?;
        let mut page: Vec<Entry> = Vec::new();
        while let Some(row) = rows.next()? {
            let next = page.last().map(Entry::seq).or(before);
            match self.read(row)? {
                Some(entry) if next.is_none_or(|next| entry.seq() + 1 == next) => page.push(entry),
                _ => break,
            }
        }
        page.reverse();
        Ok(page)
    }

    /// The message of an entry, with its edits.
    pub(super) fn message(&self, entry: Entry) -> rusqlite::Result<Message> {
        let changes = self.changes(&entry.group, entry.seq())?;
        Ok(Message::with_changes(entry, &changes))
    }

    /// Deletes entries that are too old, and the oldest tenth if the file is too
    /// large. Ages count from the newest entry, so that a wrong clock of the
    /// device deletes nothing.
    fn delete_oldest(&self) -> rusqlite::Result<()> {
        let number = |sql: &str| self.db.query_row(sql, [], |row| row.get::<_, i64>(0));
        let newest = number("SELECT coalesce(max(time), 0) FROM entries")?;
        let age = i64::try_from(self.settings.max_age.as_millis()).unwrap_or(i64::MAX);
        self.delete_before(newest.saturating_sub(age))?;
        let pages = number("PRAGMA page_count")? - number("PRAGMA freelist_count")?;
        let bytes = (pages * number("PRAGMA page_size")?).cast_unsigned();
        if bytes > self.settings.max_bytes {
            let tenth = number("SELECT count(*) FROM entries")? / 10;
            let sql = "SELECT time FROM entries ORDER BY time LIMIT 1 OFFSET ?1";
            let time = self.db.query_row(sql, [tenth], |row| row.get::<_, i64>(0));
            self.delete_before(time.optional()?.map_or(0, |time| time + 1))?;
            // Until it is optimized, the index keeps the trigrams of deleted texts.
            self.db
                .execute("INSERT INTO words (words) VALUES ('optimize')", [])?;
        }
        self.shrink()
    }

    /// Gives the free pages back to the system.
    fn shrink(&self) -> rusqlite::Result<()> {
        // Each row frees one page, and `execute_batch` reads only the first row.
        let mut vacuum = self.db.prepare("PRAGMA incremental_vacuum")?;
        let mut pages = vacuum.query([])?;
        let mut has_freed = false;
        while pages.next()?.is_some() {
            has_freed = true;
        }
        if has_freed {
            // Only a checkpoint makes the file shorter.
            self.db.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)")?;
        }
        Ok(())
    }

    fn delete_before(&self, time: i64) -> rusqlite::Result<()> {
        let delete = self.db.unchecked_transaction()?;
        let words = "DELETE FROM words WHERE rowid IN (SELECT id FROM entries WHERE time < ?1)";
        delete.execute(words, [time])?;
        delete.execute("DELETE FROM entries WHERE time < ?1", [time])?;
        delete.commit()
    }
}
