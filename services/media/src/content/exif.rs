//! Reduces EXIF metadata to the orientation, without which a photo lies on its side.

use std::io::{self, Read};

use bytes::BufMut;
use image::metadata::Orientation;

use super::{read_up_to, skip};

/// The prefix of EXIF metadata in a JPEG. Some programs also write it in other formats.
pub(super) const PREFIX: &[u8] = b"Exif\0\0";
/// Maximum number of bytes of the metadata that are searched for the orientation.
const SEARCHED: u64 = 1024 * 1024;

/// Consumes `length` bytes of EXIF metadata, and returns metadata with only their orientation.
/// `None` if the picture is upright.
pub(super) fn orientation_only(input: &mut impl Read, length: u64) -> io::Result<Option<Vec<u8>>> {
    let exif = read_up_to(input, length.min(SEARCHED))?;
    skip(input, length.saturating_sub(SEARCHED))?;
    let orientation = Orientation::from_exif_chunk(exif.strip_prefix(PREFIX).unwrap_or(&exif));
    let turned = orientation.filter(|orientation| *orientation != Orientation::NoTransforms);
    Ok(turned.map(encode))
}

fn encode(orientation: Orientation) -> Vec<u8> {
    let mut exif = b"MM\0\x2a".to_vec();
    exif.put_u32(8); // where the first directory begins
    exif.put_u16(1); // number of its entries
    exif.put_u16(0x0112); // orientation
    exif.put_u16(3); // a number of 16 bits
    exif.put_u32(1);
    exif.put_u16(u16::from(orientation.to_exif()));
    exif.put_u16(0);
    exif.put_u32(0); // no further directory
    exif
}
