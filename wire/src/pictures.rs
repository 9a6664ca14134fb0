//! How many pixels a decoder produces for a picture.

use std::iter::successors;

/// The number of pixels that decoding a picture produces: `width` times `height` from its header,
/// or more if it is a WebP with a larger lossy frame. A WebP decoder compares such a frame with the
/// header only after decoding it.
#[must_use]
pub fn pixels_to_decode(bytes: &[u8], width: u32, height: u32) -> u64 {
    let webp = bytes.get(8..).and_then(|rest| rest.strip_prefix(b"WEBP"));
    let all = chunks(webp).flat_map(|chunk| {
        // A frame of an animation has 16 bytes of its own, and then at most two chunks that are decoded.
        let inner = chunk.get(24..).filter(|_| chunk.starts_with(b"ANMF"));
        chunks(inner).take(2).chain([chunk])
    });
    let named = u64::from(width) * u64::from(height);
    all.filter_map(lossy_pixels).fold(named, u64::max)
}

/// Iterates over RIFF chunks, and yields the rest of the file from the start of each. A chunk has a
/// name, a length, and content that is padded to an even length.
fn chunks(first: Option<&[u8]>) -> impl Iterator<Item = &[u8]> {
    successors(first, |&chunk| {
        let length = u32::from_le_bytes(*chunk.get(4..)?.first_chunk()?);
        let end = 8 + u64::from(length).next_multiple_of(2);
        chunk.get(usize::try_from(end).ok()?..)
    })
}

/// The number of pixels of the lossy (VP8) frame in a chunk; `None` if it has none. It looks for
/// the frame's start code, because the chunk after an alpha channel is decoded whatever its name.
fn lossy_pixels(chunk: &[u8]) -> Option<u64> {
    let sides = chunk.get(11..)?.strip_prefix(b"\x9d\x01\x2a")?;
    let side = |at: usize| Some(u16::from_le_bytes(*sides.get(at..)?.first_chunk()?) & 0x3fff);
    Some(u64::from(side(0)?) * u64::from(side(2)?))
}

#[cfg(test)]
mod tests;
