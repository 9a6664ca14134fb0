//! Removes metadata from pictures and videos, such as the place where they were taken. Keeps the
//! orientation and the colour profile.
//!
//! This step decodes no picture and holds little of the file in memory, so it works for files of
//! every size and coding. A damaged picture keeps the parts that can be recognised.

use std::fs::{File, OpenOptions};
use std::io::{self, BufReader, BufWriter, Seek, Write};
use std::path::Path;

use super::{gif, jpeg, movie, png, read_up_to, webp};

/// Where the result is after the metadata was removed: in the upload or in the copy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cleaned {
    /// The upload was cleaned in place, and has kept its size. A file of an unsupported format is
    /// unchanged.
    InPlace,
    Copy,
}

type CopyPicture = fn(&mut BufReader<File>, &mut BufWriter<File>) -> io::Result<()>;

/// Removes the metadata from `upload`, or writes a `copy` without them. Only the content decides
/// about the format.
///
/// # Errors
/// When a file cannot be read or written. `InvalidData`: the file has metadata that cannot be
/// removed.
pub(crate) fn remove(upload: &Path, copy: &Path) -> io::Result<Cleaned> {
    let mut file = OpenOptions::new().read(true).write(true).open(upload)?;
    let start = read_up_to(&mut file, 12)?;
    let copy_picture: CopyPicture = match &start[..] {
        [0xff, 0xd8, 0xff, ..] => jpeg::copy,
        [0x89, b'P', b'N', b'G', b'\r', b'\n', 0x1a, b'\n', ..] => png::copy,
        [b'G', b'I', b'F', b'8', b'7' | b'9', b'a', ..] => gif::copy,
        _ if start.starts_with(b"RIFF") && start.ends_with(b"WEBP") => webp::copy,
        _ => return movie::erase_metadata(&file).map(|()| Cleaned::InPlace),
    };
    file.rewind()?;
    let mut output = BufWriter::new(File::create(copy)?);
    copy_picture(&mut BufReader::new(file), &mut output)?;
    output.flush()?;
    Ok(Cleaned::Copy)
}
