//! The blocks of a GIF.

use std::io::{self, Read, Write};

use super::{read_array, read_up_to};

const EXTENSION: u8 = 0x21;
const PICTURE: u8 = 0x2c;
const END: u8 = 0x3b;
/// The label of the extension with the delay and the transparent colour of a picture.
const CONTROL: u8 = 0xf9;
const APPLICATION: u8 = 0xff;
/// The application extensions that are kept: they hold the loop count or the colour profile.
const KEPT: [&[u8]; 3] = [b"NETSCAPE", b"ANIMEXTS", b"ICCRGBG1"];

/// Copies a GIF without metadata. Like browsers, it accepts a file that ends too early.
pub(super) fn copy(input: &mut impl Read, output: &mut impl Write) -> io::Result<()> {
    let header = read_up_to(input, 13)?;
    let colours = read_up_to(input, header.get(10).copied().map_or(0, table_bytes))?;
    output.write_all(&[header, colours].concat())?;
    loop {
        match read_array(input)? {
            Some([PICTURE]) => {
                let Some(header) = read_array::<9>(input)? else {
                    break;
                };
                // The local colour table, and one byte with the LZW code size.
                let length = table_bytes(header[8]) + 1;
                let colours = read_up_to(input, length)?;
                if (colours.len() as u64) < length {
                    break;
                }
                output.write_all(&[&[PICTURE][..], &header, &colours].concat())?;
                copy_blocks(read_block(input)?, input, output)?;
            }
            Some([EXTENSION]) => {
                let Some([label]) = read_array(input)? else {
                    break;
                };
                let first = read_block(input)?;
                let is_known = KEPT.iter().any(|name| first.starts_with(name));
                if (label == CONTROL && first.len() >= 4) || (label == APPLICATION && is_known) {
                    output.write_all(&[EXTENSION, label])?;
                    copy_blocks(first, input, output)?;
                } else {
                    copy_blocks(first, input, &mut io::sink())?;
                }
            }
            // Some programs write the terminator of a picture's data twice.
            Some([0]) => {}
            _ => break,
        }
    }
    output.write_all(&[END])
}

/// Size of the table of colours that follows these flags.
fn table_bytes(flags: u8) -> u64 {
    match flags & 0x80 {
        0 => 0,
        _ => 3 << ((flags & 7) + 1),
    }
}

/// Reads a block of data, which begins with its length. An empty block ends the data.
fn read_block(input: &mut impl Read) -> io::Result<Vec<u8>> {
    let [length] = read_array(input)?.unwrap_or([0]);
    read_up_to(input, length.into())
}

/// Writes `block`, and copies the blocks that follow it.
fn copy_blocks(
    mut block: Vec<u8>,
    input: &mut impl Read,
    output: &mut impl Write,
) -> io::Result<()> {
    while !block.is_empty() {
        output.write_all(&[block.len() as u8])?;
        output.write_all(&block)?;
        block = read_block(input)?;
    }
    output.write_all(&[0])
}
