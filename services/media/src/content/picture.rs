//! Previews and placeholders of pictures.

use std::fs::File;
use std::io::{self, Cursor};
use std::path::Path;

use bytes::Bytes;
use folkmoot_wire::limits;
use folkmoot_wire::pictures::pixels_to_decode;
use image::codecs::jpeg::JpegEncoder;
use image::metadata::Orientation;
use image::{
    DynamicImage, ImageDecoder, ImageEncoder, ImageFormat, ImageReader, Limits, Rgb, RgbImage,
};

use super::{heif, jpeg, read_up_to};

/// The longest side of a preview, in pixels.
const PREVIEW_SIDE: u32 = 640;
/// A picture of at most this many bytes needs no preview, unless a side exceeds `PREVIEW_SIDE`.
const SMALL: usize = 128 * 1024;
/// Quality of a preview, from 1 to 100.
const QUALITY: u8 = 78;
/// The grey behind transparent parts, as in the app: both white and black lines show on it.
const BACKGROUND: [u32; 3] = [0x9b, 0xa1, 0xa0];
/// The longest side of the picture from which the placeholder is made.
const PLACEHOLDER_SIDE: u32 = 100;
/// Maximum size of a colour profile that is copied into a preview, in bytes.
const PROFILE_MAX: usize = 1024 * 1024;
/// The byte range of a colour profile that names its colour space.
const PROFILE_SPACE: std::ops::Range<usize> = 16..20;

/// A scaled-down JPEG version of a picture.
pub(crate) struct Preview {
    pub(crate) bytes: Bytes,
    pub(crate) width: u32,
    pub(crate) height: u32,
}

/// A picture that apps can show.
#[derive(Default)]
pub(crate) struct Picture {
    /// Width in pixels, after the orientation is applied. `height` is measured in the same way.
    pub(crate) width: u32,
    pub(crate) height: u32,
    /// A blurred placeholder (ThumbHash). Empty if the node does not decode the picture.
    pub(crate) thumbhash: Vec<u8>,
    /// The preview. `None` if the picture itself is small, or the node does not decode it.
    pub(crate) preview: Option<Preview>,
}

impl Picture {
    /// A picture without a preview. `None` if it has too many pixels to be shown.
    fn with_sides((width, height): (u32, u32)) -> Option<Self> {
        let pixels = u64::from(width) * u64::from(height);
        (1..=limits::SHOWN_PIXELS).contains(&pixels).then(|| Self {
            width,
            height,
            ..Self::default()
        })
    }
}

/// Decodes a picture whose metadata is already removed. `None` if its type is unsupported, or it is
/// damaged or has too many pixels.
///
/// # Errors
/// When the file cannot be read.
pub(crate) fn read(path: &Path, kind: &str) -> io::Result<Option<Picture>> {
    let mut file = File::open(path)?;
    let format = match kind {
        "image/jpeg" => ImageFormat::Jpeg,
        "image/png" => ImageFormat::Png,
        "image/gif" => ImageFormat::Gif,
        "image/webp" => ImageFormat::WebP,
        "image/avif" => {
            return match heif::dimensions(&file) {
                Err(error) if error.kind() == io::ErrorKind::InvalidData => Ok(None),
                sides => sides.map(Picture::with_sides),
            };
        }
        _ => return Ok(None),
    };
    let bytes = read_up_to(&mut file, limits::PICTURE_BYTES)?;
    let is_whole = bytes.len() as u64 == file.metadata()?.len();
    Ok(decode(&bytes, format, is_whole))
}

/// Measures a picture, and makes its placeholder and preview. Reads only the header if the picture
/// is too large to decode, or if `bytes` is not the whole file (`is_whole` is false). Returns
/// `None` if the picture is damaged or has too many pixels to be shown.
fn decode(bytes: &[u8], format: ImageFormat, is_whole: bool) -> Option<Picture> {
    let reader = ImageReader::with_format(Cursor::new(bytes), format);
    let mut decoder = reader.into_decoder().ok()?;
    let (width, height) = decoder.dimensions();
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let mut picture = Picture::with_sides(match orientation.to_exif() {
        5.. => (height, width),
        _ => (width, height),
    })?;
    let pixels_max = match format == ImageFormat::Jpeg && jpeg::has_one_scan(bytes) {
        true => limits::PHOTO_PIXELS,
        false => limits::PICTURE_PIXELS,
    };
    let pixels_max = pixels_max.min(limits::decoded_pixels(bytes.len()));
    if !is_whole || pixels_to_decode(bytes, width, height) > pixels_max {
        return Some(picture);
    }
    // A frame of a GIF may be larger than the picture.
    let mut memory = Limits::default();
    memory.max_alloc = Some(pixels_max * 8);
    decoder.set_limits(memory).ok()?;
    let profile = decoder.icc_profile().ok().flatten();
    let mut shown = DynamicImage::from_decoder(decoder).ok()?;
    let is_small = width.max(height) <= PREVIEW_SIDE;
    if !is_small {
        shown = shown.thumbnail(PREVIEW_SIDE, PREVIEW_SIDE);
    }
    shown.apply_orientation(orientation);
    let tiny = shown
        .thumbnail(PLACEHOLDER_SIDE, PLACEHOLDER_SIDE)
        .to_rgba8();
    let (w, h) = (tiny.width() as usize, tiny.height() as usize);
    picture.thumbhash = thumbhash::rgba_to_thumb_hash(w, h, tiny.as_raw());
    if !is_small || bytes.len() > SMALL {
        picture.preview = Some(Preview {
            bytes: encode(&shown, profile)?,
            width: shown.width(),
            height: shown.height(),
        });
    }
    Some(picture)
}

/// Encodes a picture as a JPEG, with [`BACKGROUND`] behind its transparent parts.
fn encode(picture: &DynamicImage, profile: Option<Vec<u8>>) -> Option<Bytes> {
    let picture = picture.to_rgba8();
    let on_ground = |x, y| {
        let [r, g, b, alpha] = picture.get_pixel(x, y).0;
        let mix = |colour: u8, ground: u32| {
            let alpha = u32::from(alpha);
            ((u32::from(colour) * alpha + ground * (255 - alpha)) / 255) as u8
        };
        Rgb([
            mix(r, BACKGROUND[0]),
            mix(g, BACKGROUND[1]),
            mix(b, BACKGROUND[2]),
        ])
    };
    let flat = RgbImage::from_fn(picture.width(), picture.height(), on_ground);
    let mut bytes = Vec::new();
    let mut encoder = JpegEncoder::new_with_quality(&mut bytes, QUALITY);
    // A greyscale or CMYK profile would not match the RGB colours of the preview.
    if let Some(profile) = profile
        && profile.len() <= PROFILE_MAX
        && profile.get(PROFILE_SPACE) == Some(&b"RGB "[..])
    {
        encoder.set_icc_profile(profile).ok()?;
    }
    flat.write_with_encoder(encoder).ok()?;
    Some(bytes.into())
}

#[cfg(test)]
mod tests;
