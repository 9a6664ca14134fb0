//! Shrinks the picture of a page until it fits into a message.

use std::io::Cursor;

use bytes::Bytes;
use folkmoot_wire::limits::decoded_pixels;
use folkmoot_wire::limits::previews::{PICTURE_MAX, SOURCE_PIXELS};
use folkmoot_wire::pictures::pixels_to_decode;
use image::codecs::jpeg::JpegEncoder;
use image::imageops::overlay;
use image::{DynamicImage, ImageDecoder, ImageReader, Limits, Rgba, RgbaImage};

/// The settings to try in turn until the picture is small enough: the longest side in pixels, and
/// the JPEG quality from 1 to 100.
const ATTEMPTS: [(u32, u8); 3] = [(256, 70), (192, 55), (112, 45)];
/// Minimum width and height, in pixels. Smaller pictures are tracking pixels, and show nothing.
const SIDE_MIN: u32 = 16;

/// A small JPEG without the metadata of the original. `None` if the bytes are no picture, or one
/// with too many or too few pixels.
pub(crate) fn shrink(bytes: &[u8]) -> Option<Bytes> {
    let reader = ImageReader::new(Cursor::new(bytes)).with_guessed_format();
    let mut decoder = reader.ok()?.into_decoder().ok()?;
    let (width, height) = decoder.dimensions();
    let pixels_max = SOURCE_PIXELS.min(decoded_pixels(bytes.len()));
    if width.min(height) < SIDE_MIN || pixels_to_decode(bytes, width, height) > pixels_max {
        return None;
    }
    // A frame of a GIF may be larger than the picture.
    let mut memory = Limits::default();
    memory.max_alloc = Some(pixels_max * 8);
    decoder.set_limits(memory).ok()?;
    let orientation = decoder.orientation().ok();
    let mut picture = DynamicImage::from_decoder(decoder).ok()?;
    if let Some(orientation) = orientation {
        picture.apply_orientation(orientation);
    }
    for (side, quality) in ATTEMPTS {
        if picture.width().max(picture.height()) > side {
            picture = picture.thumbnail(side, side);
        }
        let mut ground = RgbaImage::from_pixel(picture.width(), picture.height(), Rgba([255; 4]));
        overlay(&mut ground, &picture.to_rgba8(), 0, 0);
        let mut jpeg = Vec::new();
        let encoder = JpegEncoder::new_with_quality(&mut jpeg, quality);
        DynamicImage::ImageRgba8(ground)
            .to_rgb8()
            .write_with_encoder(encoder)
            .ok()?;
        if jpeg.len() <= PICTURE_MAX {
            return Some(jpeg.into());
        }
    }
    None
}
