//! The chunks of a WebP picture.

use std::io::{self, Read, Seek, SeekFrom, Write};

use super::{exif, read_array, read_up_to, skip};

/// The chunks that affect how a picture looks.
const KEPT: [&[u8; 4]; 7] = [
    b"VP8X", b"VP8 ", b"VP8L", b"ALPH", b"ANIM", b"ANMF", b"ICCP",
];
const HEADER_BYTES: u64 = 12;
/// The offset of the header's size field, which counts the bytes that follow it.
const SIZE_AT: u64 = 4;
/// The offset of the flags, in a file that begins with a `VP8X` chunk.
const FLAGS_AT: u64 = 20;
const HAS_XMP: u8 = 0b0100;
const HAS_EXIF: u8 = 0b1000;

/// Copies a WebP picture without its metadata, except the orientation.
pub(super) fn copy(input: &mut impl Read, output: &mut (impl Write + Seek)) -> io::Result<()> {
    output.write_all(&read_up_to(input, HEADER_BYTES)?)?;
    let (mut flags, mut exif_flag, mut is_first) = (None, 0, true);
    while let (Some(name), Some(length_bytes)) = (read_array::<4>(input)?, read_array(input)?) {
        // Each chunk is padded to an even length.
        let length = u64::from(u32::from_le_bytes(length_bytes)).next_multiple_of(2);
        if &name == b"EXIF" {
            if let Some(orientation) = exif::orientation_only(input, length)? {
                output.write_all(&name)?;
                output.write_all(&(orientation.len() as u32).to_le_bytes())?;
                output.write_all(&orientation)?;
                exif_flag = HAS_EXIF;
            }
        } else if KEPT.contains(&&name) {
            let mut content = input.by_ref().take(length);
            let first_byte = read_up_to(&mut content, 1)?;
            if is_first && &name == b"VP8X" {
                flags = first_byte.first().copied();
            }
            output.write_all(&[&name[..], &length_bytes, &first_byte].concat())?;
            io::copy(&mut content, output)?;
        } else {
            skip(input, length)?;
        }
        is_first = false;
    }
    let size = output.stream_position()?.saturating_sub(SIZE_AT + 4);
    output.seek(SeekFrom::Start(SIZE_AT))?;
    output.write_all(&u32::try_from(size).unwrap_or(u32::MAX).to_le_bytes())?;
    if let Some(flags) = flags {
        output.seek(SeekFrom::Start(FLAGS_AT))?;
        output.write_all(&[(flags & !(HAS_XMP | HAS_EXIF)) | exif_flag])?;
    }
    Ok(())
}
