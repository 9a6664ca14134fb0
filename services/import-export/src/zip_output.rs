//! Writes a ZIP archive from front to back, so that its reader need not wait for the end.

use std::fs::File;
use std::io::{self, BufWriter, Seek, Write};

use serde::Serialize;
use zip::write::{SimpleFileOptions, StreamWriter};
use zip::{CompressionMethod, ZipWriter};

use crate::json;

/// From this size on a file needs ZIP64, which some old programs cannot read.
const LARGE: u64 = 3 << 30;

pub(crate) struct ZipOutput<'a> {
    zip: ZipWriter<StreamWriter<&'a mut dyn Write>>,
    attachments: u64,
}

impl<'a> ZipOutput<'a> {
    pub(crate) fn new(output: &'a mut dyn Write) -> Self {
        Self {
            zip: ZipWriter::new_stream(output),
            attachments: 0,
        }
    }

    /// Starts a new file in the archive, and returns its writer. `size` is an estimate, in bytes.
    pub(crate) fn begin(&mut self, path: &str, size: u64) -> anyhow::Result<&mut dyn Write> {
        let options = SimpleFileOptions::default()
            .compression_method(CompressionMethod::Deflated)
            .compression_level(Some(1))
            .large_file(size >= LARGE);
        self.zip.start_file(path, options)?;
        Ok(&mut self.zip)
    }

    /// Returns a unique path for an attachment with this name, valid on every operating system.
    pub(crate) fn attachment_path(&mut self, name: &str) -> String {
        self.attachments += 1;
        let name = name.replace(|c: char| c.is_control() || r#"/\:*?"<>|"#.contains(c), "_");
        let name = &name[name.ceil_char_boundary(name.len().saturating_sub(200))..];
        format!(
            "files/{}-{}",
            self.attachments,
            name.trim_end_matches(['.', ' '])
        )
    }

    pub(crate) fn add_lines<T: Serialize>(
        &mut self,
        path: &str,
        records: impl IntoIterator<Item = T>,
    ) -> anyhow::Result<()> {
        let file = self.begin(path, 0)?;
        let mut records = records.into_iter();
        records.try_for_each(|record| json::write_line(file, &record))
    }

    /// Adds the content of `spool`, a temporary file that was filled while other files went into
    /// the archive.
    pub(crate) fn add_spool(&mut self, path: &str, spool: BufWriter<File>) -> anyhow::Result<()> {
        let mut spool = spool.into_inner().map_err(io::IntoInnerError::into_error)?;
        let size = spool.stream_position()?;
        spool.rewind()?;
        io::copy(&mut spool, self.begin(path, size)?)?;
        Ok(())
    }

    pub(crate) fn finish(self) -> anyhow::Result<()> {
        Ok(self.zip.finish()?.into_inner().flush()?)
    }
}
