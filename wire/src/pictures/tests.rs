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
