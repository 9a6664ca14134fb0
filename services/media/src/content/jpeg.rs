//! The segments of a JPEG.

use std::io::{self, BufRead, Write};

use super::{exif, read_array, read_up_to};

const START: u8 = 0xd8;
const END: u8 = 0xd9;
const SCAN: u8 = 0xda;
const JFIF: u8 = 0xe0;
const EXIF: u8 = 0xe1;
const PROFILE: u8 = 0xe2;
/// The marker of the Adobe segment, which says how the colours are stored.
const ADOBE: u8 = 0xee;
const COMMENT: u8 = 0xfe;

/// Copies a JPEG without metadata, and without the videos and pictures that phones append.
pub(super) fn copy(input: &mut impl BufRead, output: &mut impl Write) -> io::Result<()> {
    output.write_all(&[0xff, START])?;
    let (mut has_picture, mut is_in_scan) = (false, false);
    loop {
        // Outside of a scan, bytes between two segments are garbage.
        let marker = match is_in_scan {
            true => next_marker(input, output)?,
            false => next_marker(input, &mut io::sink())?,
        };
        let marker = match marker {
            None => break,
            Some(START | END) if has_picture => break,
            // An escaped byte of picture data, or a restart marker: no segment follows.
            Some(marker @ (..0xc0 | 0xd0..=END)) => {
                if is_in_scan {
                    output.write_all(&[0xff, marker])?;
                }
                continue;
            }
            Some(marker) => marker,
        };
        let Some(length) = read_array(input)? else {
            break;
        };
        let length = u16::from_be_bytes(length).saturating_sub(2);
        if let Some(content) = kept_part(marker, read_up_to(input, length.into())?)? {
            output.write_all(&[0xff, marker])?;
            output.write_all(&(content.len() as u16 + 2).to_be_bytes())?;
            output.write_all(&content)?;
        }
        is_in_scan = marker == SCAN;
        has_picture |= is_in_scan;
    }
    output.write_all(&[0xff, END])
}

/// Returns the part of a segment's content to keep, or `None` to drop the segment.
fn kept_part(marker: u8, content: Vec<u8>) -> io::Result<Option<Vec<u8>>> {
    let is_kept = match marker {
        EXIF if content.starts_with(exif::PREFIX) => {
            let orientation = exif::orientation_only(&mut &content[..], content.len() as u64)?;
            return Ok(orientation.map(|orientation| [exif::PREFIX, &orientation].concat()));
        }
        JFIF => content.starts_with(b"JFIF\0"),
        PROFILE => content.starts_with(b"ICC_PROFILE\0"),
        ADOBE => content.starts_with(b"Adobe"),
        0xe1..=0xef | COMMENT => false,
        _ => true,
    };
    Ok(is_kept.then_some(content))
}

/// Copies the bytes before the next marker, and returns the marker. `None` at the end.
fn next_marker(input: &mut impl BufRead, output: &mut impl Write) -> io::Result<Option<u8>> {
    loop {
        let buffer = input.fill_buf()?;
        let data = buffer.split(|&byte| byte == 0xff).next();
        let data = data.unwrap_or_default();
        if data.is_empty() {
            break;
        }
        output.write_all(data)?;
        let length = data.len();
        input.consume(length);
    }
    loop {
        match read_array(input)? {
            Some([0xff]) => {}
            marker => return Ok(marker.map(|[marker]| marker)),
        }
    }
}

/// Whether one scan has the whole picture, in a JPEG that [`copy`] wrote. With several scans, a
/// decoder needs three times the memory.
pub(super) fn has_one_scan(jpeg: &[u8]) -> bool {
    let mut rest = jpeg.get(2..).unwrap_or_default();
    let mut components = None;
    while let [0xff, marker, high, low, content @ ..] = rest {
        match *marker {
            // Start-of-frame markers: 0xc0 and 0xc1 are sequential, 0xc2 is progressive, 0xc3 is
            // lossless.
            0xc0 | 0xc1 => components = content.get(5),
            0xc2 | 0xc3 => return false,
            SCAN => return components.is_some() && components == content.first(),
            _ => {}
        }
        let length = usize::from(u16::from_be_bytes([*high, *low]));
        rest = rest.get(2 + length..).unwrap_or_default();
    }
    false
}
