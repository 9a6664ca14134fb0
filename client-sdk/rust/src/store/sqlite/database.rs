//! The SQLite file: its tables, and the state that the client must not lose.

mod keys;
mod pause;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::ErrorKind;
use std::path::Path;
use std::str::FromStr;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::entry::chain_from;
use folkmoot_wire::proto::{GroupSummary, Groups, OwnStates, Send};
use folkmoot_wire::{ClientMsgId, DeviceId, GroupId, UserId};
use prost::Message;
use rusqlite::{Connection, ErrorCode, MAIN_DB, OptionalExtension, params};
use tracing::warn;

use super::Settings;
use super::seal::Seal;
use crate::core::timeline::Point;
use crate::store::file::{FileStore, beside, private};
use crate::store::{Claim, Identity, Record, Saved, SavedMessage, StoreError};

/// Marks the file as a store of this client (`PRAGMA application_id`).
const APPLICATION: i32 = 0x666d_6f74;
/// The version of the tables (`PRAGMA user_version`). Earlier versions differ only in how texts are
/// indexed for search.
const VERSION: i32 = 3;
/// The value of `PRAGMA auto_vacuum` with which a file can shrink.
const INCREMENTAL: i32 = 2;
/// The name under which the table `state` stores the list of groups.
const GROUPS: &str = "groups";
/// The name under which the table `state` stores the contacts.
pub(super) const CONTACTS: &str = "contacts";
/// The name under which the table `state` stores the user's private data about groups.
pub(super) const OWN: &str = "own";
/// The prefix of a draft's name in the table `state`. The group's id follows it.
const DRAFT: &str = "draft ";
/// The prefix of the name of a note's unsent edits in the table `state`. The key of the edits
/// follows it.
const NOTE_EDITS: &str = "note edits ";

/// Creates the tables. `entries` holds the log. `words` is the search index: each row has the id of
/// an entry and the words of its searchable text.
const TABLES: &str = "
    CREATE TABLE state (name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;
    CREATE TABLE outbox (
        local INTEGER PRIMARY KEY, group_id BLOB NOT NULL, client_msg_id BLOB, send BLOB NOT NULL
    );
    CREATE TABLE read_positions (group_id BLOB PRIMARY KEY, seq INTEGER NOT NULL, chain BLOB) WITHOUT ROWID;
    CREATE TABLE entries (
        id INTEGER PRIMARY KEY, group_id BLOB NOT NULL, seq INTEGER NOT NULL,
        target INTEGER NOT NULL, time INTEGER NOT NULL, entry BLOB NOT NULL,
        UNIQUE (group_id, seq)
    );
    CREATE INDEX changes ON entries (group_id, target) WHERE target > 0;
    CREATE INDEX times ON entries (time);
    CREATE VIRTUAL TABLE words USING fts5(text, content='', contentless_delete=1, tokenize='trigram');
";

/// Creates the tables for expiry: `timers` has the time at which a message disappears, and
/// `periods` a group's retention period, both in milliseconds. Earlier versions ignore these
/// tables, so they can still open the file.
const DEADLINES: &str = "
    CREATE TABLE IF NOT EXISTS timers (
        at INTEGER, group_id BLOB, seq INTEGER, PRIMARY KEY (at, group_id, seq)
    ) WITHOUT ROWID;
    CREATE TABLE IF NOT EXISTS periods (group_id BLOB PRIMARY KEY, keep INTEGER NOT NULL) WITHOUT ROWID;
";

pub(super) struct Database {
    pub(super) db: Connection,
    pub(super) seal: Seal,
    /// Number of entries stored since `max_bytes` and `max_age` were last enforced.
    pub(super) kept: usize,
    /// Nothing expires before this time, in milliseconds since 1970. `None`: no expiry is
    /// scheduled.
    pub(super) next_expiry_ms: Cell<Option<u64>>,
    /// Whether the search index is outdated and could not be rebuilt. Searches then scan all
    /// messages.
    pub(super) has_old_index: bool,
    /// Whether the file stays closed between its uses.
    pub(super) is_paused: bool,
    /// Whether a pause has closed the file. `db` then has no tables.
    is_closed: bool,
    pub(super) settings: Settings,
    saved: Saved,
    /// Whether the file lacks records that `saved` has, as after a failed write.
    behind: bool,
}

/// Why a file was not opened.
enum Refused {
    Damaged(rusqlite::Error),
    /// The file cannot be used, but the client can continue with a database in memory.
    Unusable(StoreError),
    /// The client cannot continue: the file is in use, or was encrypted with another key.
    Final(StoreError),
}

impl Database {
    /// Opens the file. If the file is damaged or unusable, returns a new or an in-memory database
    /// instead, together with the reason.
    ///
    /// # Errors
    /// If another client uses the file, or it was sealed with another key.
    pub(super) fn open(settings: Settings) -> Result<(Self, Option<StoreError>), StoreError> {
        let path = settings.path.clone();
        let mut opened = Self::open_file(&settings, &path);
        // Open the file outside SQLite only after SQLite has rejected it. `create_file` explains
        // why.
        let old = match &opened {
            Err(Refused::Damaged(_)) => old_store(&path)?,
            _ => None,
        };
        if old.is_some() {
            opened = Self::open_file(&settings, &path);
        }
        match opened {
            Ok(mut database) => {
                if let Some(old) = old {
                    database.write(old.records())?;
                }
                Ok((database, None))
            }
            Err(Refused::Damaged(error)) => {
                let lost = StoreError::io(&path, "read it, and moved it away", error);
                let moved = move_away(&path).is_ok();
                let new = moved
                    .then(|| Self::open_file(&settings, &path).ok())
                    .flatten();
                let database = match new {
                    Some(new) => new,
                    None => Self::in_memory(&settings)?,
                };
                Ok((database, Some(lost)))
            }
            Err(Refused::Unusable(error)) => Ok((Self::in_memory(&settings)?, Some(error))),
            Err(Refused::Final(error)) => Err(error),
        }
    }

    fn open_file(settings: &Settings, path: &Path) -> Result<Self, Refused> {
        let refuse = |error: rusqlite::Error| match error.sqlite_error_code() {
            Some(ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt) => Refused::Damaged(error),
            Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked) => {
                Refused::Final(StoreError::InUse {
                    path: path.display().to_string(),
                })
            }
            _ => Refused::Unusable(StoreError::io(path, "open it", error)),
        };
        let unusable = |error| Refused::Unusable(StoreError::io(path, "open it", error));
        create_file(path).map_err(unusable)?;
        let db = Connection::open(path).map_err(refuse)?;
        if db.is_readonly(MAIN_DB).map_err(refuse)? {
            return Err(unusable(std::io::Error::from(ErrorKind::PermissionDenied)));
        }
        let lock = "PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT;";
        db.busy_timeout(Duration::ZERO).map_err(refuse)?;
        db.execute_batch(lock).map_err(refuse)?;
        let version = |name: &str| db.pragma_query_value(None, name, |row| row.get::<_, i32>(0));
        let found = (
            version("application_id").map_err(refuse)?,
            version("user_version").map_err(refuse)?,
        );
        if !matches!(found, (0, 0) | (APPLICATION, 1..=VERSION)) {
            return Err(Refused::Unusable(StoreError::Foreign {
                path: path.display().to_string(),
            }));
        }
        let setup = "
            PRAGMA journal_mode = WAL;
            PRAGMA secure_delete = ON;";
        db.execute_batch(setup).map_err(refuse)?;
        if found == (0, 0) {
            create(&db).map_err(refuse)?;
        }
        if let Err(error) = db.execute_batch(DEADLINES) {
            warn!(%error, "the local store cannot add its tables for expiring messages");
        }
        let mut database = Self::new(db, settings);
        database.check_key()?;
        database.saved = database.read_state().map_err(refuse)?;
        // The next two steps need disk space. If they fail, the store still works, and the next
        // client tries again.
        if (1..VERSION).contains(&found.1)
            && let Err(error) = database.upgrade_index()
        {
            warn!(%error, "the local store cannot rebuild its index: searches are slower");
            database.has_old_index = true;
        }
        if let Err(error) = database.allow_shrinking() {
            warn!(%error, "the local store cannot rewrite its file: the file does not shrink");
        }
        Ok(database)
    }

    fn upgrade_index(&self) -> rusqlite::Result<()> {
        let upgrade = self.db.unchecked_transaction()?;
        self.rebuild_index()?;
        upgrade.pragma_update(None, "user_version", VERSION)?;
        upgrade.commit()
    }

    /// Turns on `auto_vacuum` if it is off, which rewrites the file. Even a new file needs this:
    /// taking the lock writes its first page, and from then on `auto_vacuum` takes effect only with
    /// `VACUUM`.
    fn allow_shrinking(&self) -> rusqlite::Result<()> {
        let db = &self.db;
        if db.pragma_query_value(None, "auto_vacuum", |row| row.get::<_, i32>(0))? == INCREMENTAL {
            return Ok(());
        }
        db.execute_batch(
            "PRAGMA auto_vacuum = INCREMENTAL; VACUUM; PRAGMA wal_checkpoint(TRUNCATE);",
        )
    }

    fn in_memory(settings: &Settings) -> Result<Self, StoreError> {
        let fail = |error: rusqlite::Error| StoreError::io(&settings.path, "work in memory", error);
        let db = Connection::open_in_memory().map_err(fail)?;
        create(&db).map_err(fail)?;
        Ok(Self::new(db, settings))
    }

    fn new(db: Connection, settings: &Settings) -> Self {
        Self {
            db,
            seal: Seal::new(settings.key.as_ref()),
            kept: 0,
            next_expiry_ms: Cell::new(Some(0)),
            has_old_index: false,
            is_paused: false,
            is_closed: false,
            settings: settings.clone(),
            saved: Saved::default(),
            behind: false,
        }
    }

    /// Checks the key by decrypting a test value. Writes that value if the file has none yet.
    fn check_key(&self) -> Result<(), Refused> {
        const PLACE: &[u8] = b"key";
        if let Some(sealed) = self.value("key") {
            if self.seal.open(PLACE, sealed).as_deref() == Some(PLACE) {
                return Ok(());
            }
            let reason = "it was sealed with another key, or without one";
            let error = StoreError::io(&self.settings.path, "decrypt it", reason);
            return Err(Refused::Final(error));
        }
        let sealed = self.seal.seal(PLACE, PLACE.to_vec()).unwrap_or_default();
        let set = self.set("key", &sealed);
        set.map_err(|error| Refused::Unusable(self.failed("write to it", &error)))
    }

    pub(super) fn saved(&self) -> &Saved {
        &self.saved
    }

    pub(super) fn failed(&self, what: &'static str, error: &rusqlite::Error) -> StoreError {
        StoreError::io(&self.settings.path, what, error)
    }

    /// Reads a value from the table `state`, without decrypting it. `None` if it is missing or the
    /// query fails.
    pub(super) fn value(&self, name: &str) -> Option<Vec<u8>> {
        let sql = "SELECT value FROM state WHERE name = ?1";
        let value = self.db.query_row(sql, [name], |row| row.get(0));
        value.optional().ok().flatten()
    }

    /// Writes a value into the table `state`, without encrypting it.
    pub(super) fn set(&self, name: &str, value: &[u8]) -> rusqlite::Result<()> {
        let sql = "INSERT OR REPLACE INTO state (name, value) VALUES (?1, ?2)";
        self.db.execute(sql, params![name, value]).map(drop)
    }

    pub(super) fn edges(&self) -> Vec<String> {
        let text = String::from_utf8(self.value("edges").unwrap_or_default());
        text.unwrap_or_default()
            .lines()
            .map(str::to_owned)
            .collect()
    }

    /// Stores the addresses of the edges. Ignores errors, because the next client can also find the
    /// edges without this list.
    pub(super) fn remember_edges(&self, edges: &[String]) {
        let _ = self.set("edges", edges.join("\n").as_bytes());
    }

    /// Stores a Protobuf message under `name`. Ignores errors, because the next client can also get
    /// the data from the edge.
    pub(super) fn cache(&self, name: &str, message: &impl Message) {
        let _ = self.set_sealed(name, Some(message.encode_to_vec()));
    }

    /// Reads a message that `cache` stored. Returns an empty message if the value is missing or
    /// damaged.
    pub(super) fn cached<M: Message + Default>(&self, name: &str) -> M {
        let sealed = self.value(name).unwrap_or_default();
        let value = self.seal.open(name.as_bytes(), sealed);
        let message = value.and_then(|value| M::decode(&value[..]).ok());
        message.unwrap_or_default()
    }

    pub(super) fn keep_groups(&self, groups: Vec<GroupSummary>) {
        let list = Groups {
            groups,
            ..Groups::default()
        };
        self.cache(GROUPS, &list);
    }

    pub(super) fn groups(&self) -> Vec<GroupSummary> {
        self.cached::<Groups>(GROUPS).groups
    }

    /// Encrypts and stores a value, or deletes it if `value` is `None`.
    pub(super) fn set_sealed(&self, name: &str, value: Option<Vec<u8>>) -> rusqlite::Result<()> {
        let Some(value) = value else {
            let sql = "DELETE FROM state WHERE name = ?1";
            return self.db.execute(sql, [name]).map(drop);
        };
        let sealed = self.seal.seal(name.as_bytes(), value);
        self.set(name, &sealed.ok_or(rusqlite::Error::InvalidQuery)?)
    }

    /// Decrypts the values whose names begin with `prefix`, and returns them keyed by the rest of
    /// the name. Skips damaged values.
    fn sealed_values<K: FromStr + Ord>(
        &self,
        prefix: &str,
    ) -> rusqlite::Result<BTreeMap<K, Bytes>> {
        let sql = "SELECT name, value FROM state WHERE name LIKE ?1 || '%'";
        let mut select = self.db.prepare_cached(sql)?;
        let rows = select.query_map([prefix], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let mut values = BTreeMap::new();
        for row in rows {
            let (name, sealed): (String, Vec<u8>) = row?;
            let key = name.strip_prefix(prefix).and_then(|key| key.parse().ok());
            let value = self.seal.open(name.as_bytes(), sealed).map(Bytes::from);
            values.extend(key.zip(value));
        }
        Ok(values)
    }

    pub(super) fn keep_draft(&self, group: GroupId, text: Option<String>) {
        let _ = self.set_sealed(&format!("{DRAFT}{group}"), text.map(String::into_bytes));
    }

    pub(super) fn drafts(&self) -> rusqlite::Result<Vec<(GroupId, String)>> {
        let drafts = self.sealed_values::<GroupId>(DRAFT)?.into_iter();
        let drafts =
            drafts.filter_map(|(group, text)| Some((group, String::from_utf8(text.into()).ok()?)));
        Ok(drafts.collect())
    }

    pub(super) fn keep_note_edits(&self, key: u64, edits: Option<Bytes>) -> rusqlite::Result<()> {
        self.sync_writes(true)?;
        self.set_sealed(&format!("{NOTE_EDITS}{key}"), edits.map(Vec::from))
    }

    pub(super) fn note_edits(&self) -> rusqlite::Result<BTreeMap<u64, Bytes>> {
        self.sealed_values(NOTE_EDITS)
    }

    pub(super) fn own(&self) -> OwnStates {
        self.cached(OWN)
    }

    /// Stores records. After an error they are in memory, and the next call
    /// writes them too.
    pub(super) fn write(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        for record in &records {
            self.saved.apply(record.clone());
        }
        let everything = self.behind.then(|| self.saved.records());
        let sync = records.iter().any(Record::needs_sync) || self.behind;
        let written = self.write_now(everything.as_deref(), &records, sync);
        self.behind = written.is_err();
        written.map_err(|error| self.failed("write to it", &error))
    }

    /// Writes `records` in one transaction. If `everything` is given, writes that instead, and
    /// replaces the stored outbox and read positions. With `sync`, waits for the disk.
    fn write_now(
        &self,
        everything: Option<&[Record]>,
        records: &[Record],
        sync: bool,
    ) -> rusqlite::Result<()> {
        self.sync_writes(sync)?;
        let write = self.db.unchecked_transaction()?;
        if everything.is_some() {
            write.execute_batch("DELETE FROM outbox; DELETE FROM read_positions;")?;
        }
        for record in everything.unwrap_or(records) {
            self.write_record(record)?;
        }
        write.commit()
    }

    /// Sets whether later transactions are synced to disk when they commit.
    pub(super) fn sync_writes(&self, sync: bool) -> rusqlite::Result<()> {
        let mode = if sync { "FULL" } else { "NORMAL" };
        self.db.pragma_update(None, "synchronous", mode)
    }

    fn write_record(&self, record: &Record) -> rusqlite::Result<()> {
        let run = |sql: &str, values: &[&dyn rusqlite::ToSql]| {
            self.db.prepare_cached(sql)?.execute(values).map(drop)
        };
        match record {
            Record::Device(device) => self.set("device", &device.0.to_be_bytes()),
            Record::Identity(identity) => {
                let value = [&identity.cluster[..], identity.user.as_bytes()].concat();
                self.set("identity", &value)
            }
            Record::Claim(claim) => self.set("claim", &claim.to_bytes()),
            Record::Queued { local, group, send } => {
                let sealed = self.seal.seal(&local.to_be_bytes(), send.encode_to_vec());
                let sealed = sealed.ok_or(rusqlite::Error::InvalidQuery)?;
                run(
                    "INSERT OR REPLACE INTO outbox (local, group_id, send) VALUES (?1, ?2, ?3)",
                    &[&local.cast_signed(), &&group.as_bytes()[..], &sealed],
                )
            }
            Record::Assigned { local, id } => run(
                "UPDATE outbox SET client_msg_id = ?2 WHERE local = ?1",
                &[&local.cast_signed(), &&id.to_bytes()[..]],
            ),
            Record::Settled { local } | Record::Refused { local } => run(
                "DELETE FROM outbox WHERE local = ?1",
                &[&local.cast_signed()],
            ),
            Record::Read { group, point } => run(
                "INSERT OR REPLACE INTO read_positions (group_id, seq, chain) VALUES (?1, ?2, ?3)",
                &[
                    &&group.as_bytes()[..],
                    &point.seq.cast_signed(),
                    &point.chain.as_ref().map(|chain| &chain[..]),
                ],
            ),
        }
    }

    fn read_state(&self) -> rusqlite::Result<Saved> {
        let mut saved = Saved {
            device: self.value("device").and_then(|value| {
                let value: [u8; 8] = value.try_into().ok()?;
                Some(DeviceId(u64::from_be_bytes(value)))
            }),
            identity: self.value("identity").and_then(|value| {
                let (cluster, user) = value.split_at_checked(16)?;
                Some(Identity {
                    cluster: cluster.try_into().ok()?,
                    user: UserId::from_slice(user).ok()?,
                })
            }),
            claim: (self.value("claim"))
                .and_then(|value| Claim::from_bytes(&value))
                .unwrap_or_default(),
            ..Saved::default()
        };
        let mut outbox = self
            .db
            .prepare("SELECT local, group_id, client_msg_id, send FROM outbox")?;
        let mut rows = outbox.query([])?;
        while let Some(row) = rows.next()? {
            let local = row.get::<_, i64>(0)?.cast_unsigned();
            let id: Option<Vec<u8>> = row.get(2)?;
            let send = self.seal.open(&local.to_be_bytes(), row.get(3)?);
            let send = send.and_then(|send| Send::decode(&send[..]).ok());
            if let (Ok(group), Some(send)) = (GroupId::from_slice(&row.get::<_, Vec<u8>>(1)?), send)
            {
                let id = id.and_then(|id| ClientMsgId::from_slice(&id).ok());
                saved.outbox.insert(local, SavedMessage { group, id, send });
            }
        }
        let mut positions = self
            .db
            .prepare("SELECT group_id, seq, chain FROM read_positions")?;
        let mut rows = positions.query([])?;
        while let Some(row) = rows.next()? {
            let chain: Option<Vec<u8>> = row.get(2)?;
            let point = Point {
                seq: row.get::<_, i64>(1)?.cast_unsigned(),
                chain: chain.and_then(|chain| chain_from(&chain).ok()),
            };
            if let Ok(group) = GroupId::from_slice(&row.get::<_, Vec<u8>>(0)?) {
                saved.read.insert(group, point);
            }
        }
        Ok(saved)
    }
}

/// The name under which the table `state` stores a group's reactions and votes.
pub(super) fn responses_name(group: GroupId) -> String {
    format!("responses {group}")
}

fn create(db: &Connection) -> rusqlite::Result<()> {
    let create = db.unchecked_transaction()?;
    create.execute_batch(TABLES)?;
    create.execute_batch(DEADLINES)?;
    create.pragma_update(None, "application_id", APPLICATION)?;
    create.pragma_update(None, "user_version", VERSION)?;
    create.commit()
}

/// Creates the file, which only its owner can read, unless it exists.
///
/// It never opens an existing file: on Unix, closing any descriptor of a file
/// ends all locks of this process on it, also those of another client.
fn create_file(path: &Path) -> std::io::Result<()> {
    // Another client must not lock the new file before it is closed here.
    static CREATING: Mutex<()> = Mutex::new(());
    let _creating = CREATING.lock().unwrap_or_else(PoisonError::into_inner);
    match private(OpenOptions::new().write(true).create_new(true)).open(path) {
        Err(error) if error.kind() != ErrorKind::AlreadyExists => Err(error),
        _ => Ok(()),
    }
}

/// If a `FileStore` wrote the file, returns its state and renames the file by appending `.old`.
///
/// # Errors
/// If a client still uses that store.
fn old_store(path: &Path) -> Result<Option<Saved>, StoreError> {
    match FileStore::read(path) {
        Ok(saved) => {
            let moved = std::fs::rename(path, beside(path, ".old"));
            Ok(moved.ok().map(|()| saved))
        }
        Err(error @ StoreError::InUse { .. }) => Err(error),
        Err(_) => Ok(None),
    }
}

/// Renames a damaged file by appending `.damaged`, so that somebody can still recover data from it.
fn move_away(path: &Path) -> std::io::Result<()> {
    for log in ["-wal", "-shm"] {
        // SQLite's `-wal` and `-shm` files may not exist.
        let _ = std::fs::rename(beside(path, log), beside(path, &format!(".damaged{log}")));
    }
    std::fs::rename(path, beside(path, ".damaged"))
}
