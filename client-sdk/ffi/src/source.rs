//! What an application uploads: a file, or from Python also bytes with a name.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_client::proto::Attachment;
use folkmoot_client::{Group, Upload};

use crate::datum::{Datum, Input};
use crate::failure::{Failure, Result};
use crate::options::create_private_folder;
use crate::shared::Shared;
use crate::types::{Type, Typed};

pub(crate) enum Source {
    File(PathBuf),
    Memory { name: String, content: Bytes },
}

impl Typed for Source {
    const TYPE: Type = Type::Plain("source");
}

impl Input for Source {
    fn from_datum(datum: Datum) -> Result<Self> {
        let Datum::Items { value: mut pair } = datum else {
            return PathBuf::from_datum(datum).map(Self::File);
        };
        let content = Bytes::from_datum(pair.pop().unwrap_or(Datum::Absent))?;
        let name = String::from_datum(pair.pop().unwrap_or(Datum::Absent))?;
        if Path::new(&name).file_name() != Some(name.as_ref()) {
            return Err(Failure::invalid(format!(
                "{name:?} is no name of a file: leave out its folders"
            )));
        }
        Ok(Self::Memory { name, content })
    }
}

/// A temporary folder, which is deleted on drop. The Rust SDK uploads only files.
pub(crate) struct Scratch(PathBuf);

impl Drop for Scratch {
    fn drop(&mut self) {
        // The next client tries again.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}

impl Source {
    /// Prepares the upload. Keep the returned temporary folder, if any, until the upload has ended.
    pub(crate) async fn open(self, shared: &Shared) -> Result<(Upload, Option<Scratch>)> {
        static NEXT_FOLDER: AtomicU64 = AtomicU64::new(0);
        let (name, content) = match self {
            Self::File(path) => return Ok((Upload::open(path).await?, None)),
            Self::Memory { name, content } => (name, content),
        };
        let number = NEXT_FOLDER.fetch_add(1, Ordering::Relaxed).to_string();
        let scratch = Scratch(shared.session.settings.scratch_folder().join(number));
        create_private_folder(&scratch.0)?;
        let path = scratch.0.join(name);
        let written = tokio::fs::write(&path, content).await;
        written.map_err(|error| Failure::file("write", &path, &error))?;
        Ok((Upload::open(path).await?, Some(scratch)))
    }

    pub(crate) async fn upload(self, shared: &Shared, group: &Group) -> Result<Attachment> {
        let (mut upload, _scratch) = self.open(shared).await?;
        Ok(group.upload(&mut upload).await?)
    }
}
