//! Inspects uploaded files: detects their type, removes metadata and makes previews. These
//! functions block, and they decode untrusted input.

mod boxes;
mod exif;
mod gif;
mod heif;
mod jpeg;
pub(crate) mod kind;
pub(crate) mod metadata;
mod movie;
pub(crate) mod picture;
mod png;
#[cfg(test)]
mod tests;
mod webp;

use std::io::{self, Read};

/// Reads `count` bytes, or fewer if the input ends before.
fn read_up_to(input: &mut impl Read, count: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    input.take(count).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Reads `N` bytes. `None` if the input ends before.
fn read_array<const N: usize>(input: &mut impl Read) -> io::Result<Option<[u8; N]>> {
    let mut bytes = [0; N];
    match input.read_exact(&mut bytes) {
        Ok(()) => Ok(Some(bytes)),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
        Err(error) => Err(error),
    }
}

/// Skips `count` bytes, or all if the input ends before.
fn skip(input: &mut impl Read, count: u64) -> io::Result<()> {
    io::copy(&mut input.take(count), &mut io::sink()).map(drop)
}
