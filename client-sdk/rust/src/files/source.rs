//! Where the bytes of an upload come from.

#[cfg(test)]
mod tests;

use std::io::SeekFrom;
use std::ops::Range;
use std::path::{Path, PathBuf};

use bytes::Bytes;
use tokio::io::{AsyncReadExt, AsyncSeekExt};

use super::place;
use crate::error::{ClientError, Result};

/// Number of bytes at the start of a photo that are searched for the GPS location. Cameras write it
/// within this range.
const METADATA: u64 = 1024 * 1024;
/// Maximum number of MP4 boxes to inspect in a movie.
const BOXES: usize = 10_000;

/// The content of an upload: a file on disk, whose start may be replaced by bytes in memory.
#[derive(Clone)]
pub(super) struct Source {
    pub(super) path: PathBuf,
    pub(super) size: u64,
    /// Bytes in memory that replace the start of the file, or all of it.
    pub(super) start: Bytes,
    /// The boxes of a movie that are uploaded as empty `free` boxes: the offset of each box's name,
    /// and the range of its content.
    pub(super) blanked: Vec<(u64, Range<u64>)>,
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
        for (name, content) in &self.blanked {
            for at in offset.max(*name)..content.end.min(offset + length as u64) {
                let byte = &mut bytes[(at - offset) as usize];
                if at < name + 4 {
                    *byte = b"free"[(at - name) as usize];
                } else if at >= content.start {
                    *byte = 0;
                }
            }
        }
        Ok(bytes)
    }

    /// Finds the boxes of an MP4 or MOV file in which phones store the GPS location. Returns the
    /// offset of each box's name, and the range of its content.
    async fn metadata_of_movie(&self) -> Result<Vec<(u64, Range<u64>)>> {
        let (mut found, mut unread) = (Vec::new(), vec![(0, self.size, false)]);
        let number = |bytes: &[u8]| {
            bytes
                .iter()
                .fold(0_u64, |sum, byte| (sum << 8) | u64::from(*byte))
        };
        for _ in 0..BOXES {
            let Some((at, end, is_inside)) = unread.pop() else {
                break;
            };
            let mut header = self.read(at, 16).await?;
            header.resize(16, 0);
            let (skip, size) = match number(&header[..4]) {
                0 => (8, end - at),
                1 => (16, number(&header[8..])),
                size => (8, size),
            };
            if (skip..=end - at).contains(&size) {
                unread.push((at + size, end, is_inside));
                match &header[4..8] {
                    b"moov" | b"trak" => unread.push((at + skip, at + size, true)),
                    b"udta" | b"meta" if is_inside => found.push((at + 4, at + skip..at + size)),
                    _ => {}
                }
            }
        }
        Ok(found)
    }

    /// Returns this source without the GPS location at which a photo or a movie was taken.
    pub(super) async fn without_location(self) -> Result<Self> {
        let mut start = self.read(0, METADATA.max(self.start.len() as u64)).await?;
        place::erase(&mut start);
        let blanked = match start.get(4..8) == Some(b"ftyp") {
            true => self.metadata_of_movie().await?,
            false => Vec::new(),
        };
        Ok(Self {
            start: start.into(),
            blanked,
            ..self
        })
    }
}

pub(super) fn unreadable(path: &Path, error: &std::io::Error) -> ClientError {
    ClientError::Config(format!("cannot read {}: {error}", path.display()))
}
