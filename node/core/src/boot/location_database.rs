//! The database that maps clients' IP addresses to locations. The node reloads it when its file
//! changes.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_steering::{Database, Steering};
use tokio::task::spawn_blocking;
use tokio_util::task::AbortOnDropHandle;

use crate::config::Config;

/// Interval between two checks of the file.
const CHECK_INTERVAL: Duration = Duration::from_secs(60);

/// Loads the configured database into `steering`, and reloads it after each change until the handle
/// is dropped.
pub(super) fn keep(
    config: &Config,
    steering: &Arc<Steering>,
) -> anyhow::Result<Option<AbortOnDropHandle<()>>> {
    let Some(path) = config.optional("location_database") else {
        return Ok(None);
    };
    let mut file = WatchedFile::new(path.into());
    let steering = Arc::clone(steering);
    let loaded = load(&mut file, &steering);
    loaded.with_context(|| format!("`location_database`: {path}"))?;
    let task = tokio::spawn(reload(file, steering));
    Ok(Some(AbortOnDropHandle::new(task)))
}

/// Loads the database into `steering` if its file has changed. Returns whether it loaded a
/// database.
fn load(file: &mut WatchedFile, steering: &Steering) -> anyhow::Result<bool> {
    let Some(bytes) = file.read_if_changed()? else {
        return Ok(false);
    };
    steering.replace_database(Database::open(bytes)?);
    Ok(true)
}

async fn reload(mut file: WatchedFile, steering: Arc<Steering>) {
    loop {
        tokio::time::sleep(CHECK_INTERVAL).await;
        let steering = Arc::clone(&steering);
        // Checking a large database takes seconds.
        let loading = spawn_blocking(move || {
            match load(&mut file, &steering) {
                Ok(true) => tracing::info!("using a new `location_database`"),
                Ok(false) => {}
                Err(error) => {
                    let why = format!("{error:#}");
                    tracing::warn!(why, "cannot read `location_database`: keeping the old one");
                }
            }
            file
        });
        match loading.await {
            Ok(watched) => file = watched,
            Err(_) => return,
        }
    }
}

struct WatchedFile {
    path: PathBuf,
    /// The file's modification time in seconds and its size, as of the last read.
    version: Option<(i64, u64)>,
}

impl WatchedFile {
    fn new(path: PathBuf) -> Self {
        Self {
            path,
            version: None,
        }
    }

    fn read_if_changed(&mut self) -> std::io::Result<Option<Vec<u8>>> {
        let metadata = fs::metadata(&self.path)?;
        let version = Some((metadata.mtime(), metadata.len()));
        if version == self.version {
            return Ok(None);
        }
        let bytes = fs::read(&self.path)?;
        self.version = version;
        Ok(Some(bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_version_of_the_file_is_read_once() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("city.mmdb");
        let mut file = WatchedFile::new(path.clone());
        assert!(file.read_if_changed().is_err());
        for content in ["May", "June"] {
            fs::write(&path, content).unwrap();
            assert_eq!(file.read_if_changed().unwrap(), Some(content.into()));
            assert_eq!(file.read_if_changed().unwrap(), None);
        }
    }
}
