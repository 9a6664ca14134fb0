//! Where the bytes of an upload come from.

use std::io::SeekFrom;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use tokio::io::{AsyncReadExt, AsyncSeekExt};

use super::place;
use crate::error::{ClientError, Result};

/// Cameras write the place into this many bytes at the start of a photo.
const METADATA: u64 = 1024 * 1024;

#[derive(Clone)]
pub(super) struct Source {
    pub(super) path: PathBuf,
    pub(super) size: u64,
    /// Replaces the start of the file, or all of it.
    pub(super) start: Bytes,
}

impl Source {
    /// `length` bytes from `offset` on, or fewer at the end.
    pub(super) async fn read(&self, offset: u64, length: u64) -> Result<Vec<u8>> {
        let length = length.min(self.size.saturating_sub(offset)) as usize;
        let known = usize::try_from(offset)
            .ok()
            .and_then(|offset| self.start.get(offset..))
            .unwrap_or_default();
        let mut bytes = known[..known.len().min(length)].to_vec();
        if known.len() < length {
            let fault = |error: std::io::Error| unreadable(&self.path, &error);
            let mut file = tokio::fs::File::open(&self.path).await.map_err(fault)?;
            file.seek(SeekFrom::Start(offset + known.len() as u64))
                .await
                .map_err(fault)?;
            bytes.resize(length, 0);
            file.read_exact(&mut bytes[known.len()..])
                .await
                .map_err(fault)?;
        }
        Ok(bytes)
    }

    /// The same file without the place at which a photo was taken.
    pub(super) async fn without_place(self) -> Result<Self> {
        let mut start = self.read(0, METADATA.max(self.start.len() as u64)).await?;
        place::erase(&mut start);
        Ok(Self {
            start: start.into(),
            ..self
        })
    }
}

pub(super) fn unreadable(path: &Path, error: &std::io::Error) -> ClientError {
    ClientError::Config(format!("cannot read {}: {error}", path.display()))
}
