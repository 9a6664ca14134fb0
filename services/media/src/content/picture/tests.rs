use std::io::Cursor;

use image::{ImageFormat, RgbImage, Rgba, RgbaImage};

use super::{decode, encode};

/// A picture of 16 by 16 pixels whose header names another size.
fn claiming(format: ImageFormat, side: u16) -> Vec<u8> {
    let mut bytes = Cursor::new(Vec::new());
    RgbImage::new(16, 16).write_to(&mut bytes, format).unwrap();
    let mut bytes = bytes.into_inner();
    match format {
        ImageFormat::Jpeg => {
            let frame = bytes.windows(2).position(|pair| pair == b"\xff\xc0");
            bytes[frame.unwrap() + 5..][..4].copy_from_slice(&side.to_be_bytes().repeat(2));
        }
        ImageFormat::Png => {
            bytes[16..24].copy_from_slice(&u32::from(side).to_be_bytes().repeat(2));
            let checksum = crc32fast::hash(&bytes[12..29]);
            bytes[29..33].copy_from_slice(&checksum.to_be_bytes());
        }
        ImageFormat::Gif => bytes[6..10].copy_from_slice(&side.to_le_bytes().repeat(2)),
        _ => {
            let last = u32::from(side - 1);
            bytes[21..25].copy_from_slice(&((last << 14) | last).to_le_bytes());
        }
    }
    bytes
}

#[test]
fn a_few_bytes_that_claim_many_pixels_are_not_decoded() {
    use ImageFormat::{Gif, Jpeg, Png, WebP};
    for format in [Jpeg, Png, Gif, WebP] {
        for (side, is_decoded) in [(16, true), (7_000, false)] {
            let picture = decode(&claiming(format, side), format, true).expect("a picture");
            assert_eq!(picture.width, u32::from(side), "{format:?}");
            assert_eq!(picture.thumbhash.is_empty(), !is_decoded, "{format:?}");
        }
    }
}

#[test]
fn white_and_black_differ_from_transparent_in_a_preview() {
    let brightness = |pixel| {
        let picture = RgbaImage::from_pixel(8, 8, Rgba(pixel));
        let jpeg = encode(&picture.into(), None).unwrap();
        image::load_from_memory(&jpeg).unwrap().to_luma8()[(4, 4)].0[0]
    };
    for line in [[0, 0, 0, 255], [255; 4]] {
        assert!(brightness(line).abs_diff(brightness([0; 4])) > 80);
    }
}
