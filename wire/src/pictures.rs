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
mod tests {
    use super::pixels_to_decode;
    use crate::limits::{PICTURE_PIXELS, decoded_pixels};

    fn chunk(name: &str, content: &[u8]) -> Vec<u8> {
        let length = u32::try_from(content.len()).unwrap().to_le_bytes();
        let padding = vec![0; content.len() % 2];
        [name.as_bytes(), &length[..], content, &padding[..]].concat()
    }

    #[test]
    fn a_frame_of_a_webp_counts_if_it_is_larger_than_its_canvas() {
        let frame = chunk("VP8 ", b"\0\0\0\x9d\x01\x2a\xff\x3f\xff\x3f");
        let with_alpha = [chunk("ALPH", &[0; 3]), frame.clone()].concat();
        let animated = chunk("ANMF", &[vec![0; 16], with_alpha.clone()].concat());
        let header = [b"RIFF\0\0\0\0WEBP".to_vec(), chunk("VP8X", &[0; 10])].concat();
        for body in [frame, with_alpha, animated] {
            let file = [header.clone(), body].concat();
            assert_eq!(pixels_to_decode(&file, 16, 16), 16_383 * 16_383);
            assert_eq!(pixels_to_decode(&file[..file.len() - 1], 16, 16), 256);
        }
    }

    #[test]
    fn even_a_blank_png_with_one_bit_for_a_pixel_is_decoded() {
        // Deflate packs at most 1,032 bytes into one.
        let bytes = usize::try_from(PICTURE_PIXELS / 8 / 1_032).unwrap();
        assert!(decoded_pixels(bytes) >= PICTURE_PIXELS);
    }
}
