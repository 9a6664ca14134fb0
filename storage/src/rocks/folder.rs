//! The folder of a store: its format, and the lock against a second process.
//!
//! `FORMAT` says that the folder is a store, and in which format; it is written first.
//! `LOCK` is locked while a process has the store open. `data/` belongs to RocksDB, and
//! `journal/` to the journal.

use std::fs::{self, File, OpenOptions, TryLockError};
use std::io::{ErrorKind, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use crate::StoreError;
use crate::error::failed;

/// The store format that this build writes. It also reads all earlier formats. What each
/// format added: 2: groups can migrate ([`crate::keys::migrated`]); 3: a shard can have
/// fewer slots than at its creation; 4: the index of members; 5: rows can come from
/// changes without entries, which an earlier build would sort wrongly; 6: a member's row
/// can say where its cursor began, which an earlier build would drop when it writes the
/// row again; 7: names of users, reactions, and the index of replies and edits; 8: Raft logs
/// and votes are in the journal.
pub const FORMAT_VERSION: u32 = 8;

const FORMAT: &str = "FORMAT";
const FORMAT_NEW: &str = "FORMAT.new";
const LOCK: &str = "LOCK";
const DATA: &str = "data";
const MAGIC: &str = "folkmoot store ";

/// A folder that contains a store. Dropping this releases the lock.
pub(super) struct Folder {
    path: PathBuf,
    _lock: Option<File>,
}

impl Folder {
    /// Locks the folder for writing. Creates a store if the folder is empty or missing.
    pub(super) fn open(path: &Path) -> Result<Self, StoreError> {
        fs::create_dir_all(path).map_err(|e| failed("create the folder", path, &e))?;
        match read_format(path)? {
            Some(text) => drop(check_format(path, &text)?),
            None => check_empty(path)?,
        }
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(false)
            .open(path.join(LOCK))
            .map_err(|e| failed("open", &path.join(LOCK), &e))?;
        locked(path, file.try_lock())?;
        // Only the owner may read messages. If the folder has another owner, this fails and
        // the permissions stay.
        let _ = fs::set_permissions(path, fs::Permissions::from_mode(0o700));
        // Another process may have created a store before this one got the lock. Its format
        // stays, unless it is an older one.
        let version = match read_format(path)? {
            Some(text) => check_format(path, &text)?,
            None => 0,
        };
        if version < FORMAT_VERSION {
            write_format(path).map_err(|e| failed("write in", path, &e))?;
        }
        Ok(Self {
            path: path.to_owned(),
            _lock: Some(file),
        })
    }

    /// Locks the folder for reading. Writes nothing, not even a lock file.
    pub(super) fn open_read_only(path: &Path) -> Result<Self, StoreError> {
        let missing = || StoreError::Missing {
            path: path.to_owned(),
        };
        if !path.is_dir() {
            return Err(missing());
        }
        let Some(text) = read_format(path)? else {
            check_empty(path)?;
            return Err(missing());
        };
        check_format(path, &text)?;
        let lock = match File::open(path.join(LOCK)) {
            Ok(file) => {
                locked(path, file.try_lock_shared())?;
                Some(file)
            }
            // The lock file can be missing, for example in a copy of the folder.
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(error) => return Err(failed("open", &path.join(LOCK), &error)),
        };
        Ok(Self {
            path: path.to_owned(),
            _lock: lock,
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The subfolder that belongs to RocksDB.
    pub(super) fn data(&self) -> PathBuf {
        self.path.join(DATA)
    }

    /// Whether RocksDB has created its database, and with it the file `CURRENT`, which names the
    /// current manifest.
    pub(super) fn has_database(&self) -> bool {
        self.data().join("CURRENT").exists()
    }
}

/// Converts the result of an attempt to lock the folder `path`.
fn locked(path: &Path, result: Result<(), TryLockError>) -> Result<(), StoreError> {
    match result {
        Ok(()) => Ok(()),
        Err(TryLockError::WouldBlock) => Err(StoreError::Locked {
            path: path.to_owned(),
        }),
        Err(TryLockError::Error(error)) => Err(failed("lock", &path.join(LOCK), &error)),
    }
}

/// The content of the file `FORMAT`, or `None` if it does not exist.
fn read_format(path: &Path) -> Result<Option<String>, StoreError> {
    match fs::read(path.join(FORMAT)) {
        Ok(bytes) => Ok(Some(String::from_utf8_lossy(&bytes).into_owned())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(failed("read", &path.join(FORMAT), &error)),
    }
}

/// The version of the format, if this build can read it.
fn check_format(path: &Path, text: &str) -> Result<u32, StoreError> {
    let Some(version) = text.trim_end().strip_prefix(MAGIC) else {
        return Err(StoreError::Foreign {
            path: path.to_owned(),
            found: FORMAT.into(),
        });
    };
    match version.parse::<u32>() {
        Ok(version @ 1..=FORMAT_VERSION) => Ok(version),
        Ok(0) | Err(_) => Err(StoreError::Corrupt {
            detail: format!("{} contains {text:?}", path.join(FORMAT).display()),
        }),
        Ok(_) => Err(StoreError::NewerFormat {
            path: path.to_owned(),
            found: version.to_owned(),
            supported: FORMAT_VERSION,
        }),
    }
}

/// Rejects a folder with other data. Ignores what an interrupted first start leaves, and
/// what file systems put into their root folders.
fn check_empty(path: &Path) -> Result<(), StoreError> {
    let read = |e: std::io::Error| failed("read", path, &e);
    for item in fs::read_dir(path).map_err(read)? {
        let name = item.map_err(read)?.file_name();
        if ![LOCK, FORMAT_NEW, "lost+found"]
            .iter()
            .any(|ours| name == *ours)
        {
            return Err(StoreError::Foreign {
                path: path.to_owned(),
                found: name.to_string_lossy().into_owned(),
            });
        }
    }
    Ok(())
}

/// Writes the format file atomically.
fn write_format(path: &Path) -> std::io::Result<()> {
    let new = path.join(FORMAT_NEW);
    let mut file = File::create(&new)?;
    writeln!(file, "{MAGIC}{FORMAT_VERSION}")?;
    file.sync_all()?;
    fs::rename(&new, path.join(FORMAT))?;
    File::open(path)?.sync_all()?;
    match path.parent() {
        // The name of the folder must be durable too.
        Some(parent) if parent.is_dir() => File::open(parent)?.sync_all(),
        _ => Ok(()),
    }
}
