//! Storage for the positions of a stream. It cannot use the read cursor, which sending moves, or
//! the position in the local store, which views move.

use std::io::{self, ErrorKind, Write};
use std::path::PathBuf;

use async_trait::async_trait;
use folkmoot_wire::GroupId;

use crate::core::incoming::Position;
use crate::store::StoreError;

/// Stores the positions of one stream of one user, for example in your database. The stream returns
/// any error of either method.
#[async_trait]
pub trait Positions: Send + Sync + 'static {
    /// The position that was last saved for this group.
    async fn load(&self, group: GroupId) -> Result<Option<Position>, StoreError>;

    /// Replaces the position of this group.
    async fn save(&self, group: GroupId, position: Position) -> Result<(), StoreError>;
}

/// Stores a stream's positions in a folder, with a small file for each group.
#[derive(Debug, Clone)]
pub struct PositionFiles {
    folder: PathBuf,
}

impl PositionFiles {
    /// Uses `folder`, which is created when the first position is saved.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        Self {
            folder: folder.into(),
        }
    }

    fn path(&self, group: GroupId) -> PathBuf {
        self.folder.join(format!("{group}.position"))
    }

    /// Replaces the file atomically, so that a crash leaves the old or the new position.
    fn write(&self, group: GroupId, position: Position) -> io::Result<()> {
        let mut folder = std::fs::DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut folder, 0o700);
        folder.recursive(true).create(&self.folder)?;
        let path = self.path(group);
        let new = path.with_extension("new");
        let mut file = std::fs::File::create(&new)?;
        file.write_all(&position.to_bytes())?;
        file.sync_data()?;
        std::fs::rename(&new, path)
    }
}

// The I/O blocks on purpose: on another thread, a cancelled save could finish after the next one.
#[async_trait]
impl Positions for PositionFiles {
    async fn load(&self, group: GroupId) -> Result<Option<Position>, StoreError> {
        match std::fs::read(self.path(group)) {
            // Earlier releases could leave an empty file at a loss of power.
            Ok(bytes) if bytes.is_empty() => Ok(None),
            Ok(bytes) => Position::from_bytes(&bytes).map(Some).ok_or_else(|| {
                let damage = "it is damaged; without it, the group begins again";
                StoreError::io(&self.path(group), "read", damage)
            }),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            Err(error) => Err(StoreError::io(&self.path(group), "read", error)),
        }
    }

    async fn save(&self, group: GroupId, position: Position) -> Result<(), StoreError> {
        let written = self.write(group, position);
        // Thousands of syncs in a row must not starve the other tasks of this thread.
        tokio::task::yield_now().await;
        written.map_err(|error| StoreError::io(&self.path(group), "write", error))
    }
}
