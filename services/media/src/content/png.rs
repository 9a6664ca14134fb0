//! The chunks of a PNG.

use std::io::{self, Read, Write};

use super::{exif, read_array, read_up_to, skip};

/// The chunks that affect how a picture looks. Programs put metadata into many others.
const KEPT: [&[u8; 4]; 18] = [
    b"IHDR", b"PLTE", b"IDAT", b"CgBI", b"tRNS", b"gAMA", b"cHRM", b"sRGB", b"iCCP", b"cICP",
    b"mDCV", b"cLLI", b"sBIT", b"bKGD", b"pHYs", b"acTL", b"fcTL", b"fdAT",
];
const SIGNATURE_BYTES: u64 = 8;
const CHECKSUM_BYTES: u64 = 4;

/// Copies a PNG without its metadata, except the orientation. Like browsers, it accepts wrong
/// checksums and a missing end.
pub(super) fn copy(input: &mut impl Read, output: &mut impl Write) -> io::Result<()> {
    output.write_all(&read_up_to(input, SIGNATURE_BYTES)?)?;
    while let (Some(length_bytes), Some(name)) = (read_array(input)?, read_array::<4>(input)?) {
        let length = u64::from(u32::from_be_bytes(length_bytes));
        let rest = length + CHECKSUM_BYTES;
        match &name {
            b"IEND" => break,
            b"eXIf" => {
                if let Some(orientation) = exif::orientation_only(input, length)? {
                    write_chunk(output, &name, &orientation)?;
                }
                skip(input, CHECKSUM_BYTES)?;
            }
            name if KEPT.contains(&name) => {
                output.write_all(&length_bytes)?;
                output.write_all(name)?;
                if io::copy(&mut input.by_ref().take(rest), output)? < rest {
                    return Ok(());
                }
            }
            _ => skip(input, rest)?,
        }
    }
    write_chunk(output, b"IEND", &[])
}

fn write_chunk(output: &mut impl Write, name: &[u8; 4], content: &[u8]) -> io::Result<()> {
    let chunk = [name, content].concat();
    output.write_all(&(content.len() as u32).to_be_bytes())?;
    output.write_all(&chunk)?;
    output.write_all(&crc32fast::hash(&chunk).to_be_bytes())
}
