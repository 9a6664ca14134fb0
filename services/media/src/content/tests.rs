use std::io;

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::codecs::webp::WebPEncoder;
use image::{ImageEncoder, ImageFormat, Rgb, RgbImage};

use super::metadata::{self, Cleaned};
use super::picture::{self, Picture};
use super::{jpeg, kind};

fn has(bytes: &[u8], text: &[u8]) -> bool {
    bytes.windows(text.len()).any(|part| part == text)
}

#[test]
fn the_content_decides_about_the_type() {
    let header = b"\x1a\x45\xdf\xa3\x9f\x42\x86\x81\x01\x42\xf7\x81\x01\x42\xf2\x81\x04\x42\xf3\x81\x08\x42\x82\x84webm";
    let webm = [&header[..], &[0; 256]].concat();
    let cases: [(&[u8], &str, &str); 8] = [
        (b"\xff\xd8\xff\xe0....", "text/html", "image/jpeg"),
        (b"hello", "image/png", "text/plain"),
        (b"{}", "application/json; charset=utf-8", "application/json"),
        (b"\0\x01", "image/png", "application/octet-stream"),
        (b"\0\x01", "application/x-own", "application/x-own"),
        (&webm, "audio/webm;codecs=opus", "audio/webm"),
        (b"<html><body>", "text/plain", "text/html"),
        (b"", "a b/c", "text/plain"),
    ];
    for (start, claimed, found) in cases {
        assert_eq!(kind::of(start, claimed), found, "{claimed}");
    }
}

/// The file that members receive for this upload.
fn cleaned(upload: &[u8]) -> io::Result<Vec<u8>> {
    let folder = tempfile::tempdir()?;
    let (path, copy) = (folder.path().join("upload"), folder.path().join("copy"));
    std::fs::write(&path, upload)?;
    match metadata::remove(&path, &copy)? {
        Cleaned::InPlace => std::fs::read(path),
        Cleaned::Copy => std::fs::read(copy),
    }
}

fn shown(upload: &[u8]) -> io::Result<Option<Picture>> {
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(file.path(), cleaned(upload)?)?;
    picture::read(file.path(), &kind::of(upload, ""))
}

fn sides(upload: &[u8]) -> io::Result<Option<(u32, u32)>> {
    Ok(shown(upload)?.map(|picture| (picture.width, picture.height)))
}

/// EXIF metadata: the picture is rotated by 90 degrees, and the camera's name is a secret.
const EXIF: &[u8] = b"MM\0\x2a\0\0\0\x08\0\x02\x01\x0f\0\x02\0\0\0\x07\0\0\0\x26\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0secret\0";

/// A picture that is 10 pixels wide and 20 high as it is shown.
fn photo(format: ImageFormat) -> Vec<u8> {
    fn write(mut encoder: impl ImageEncoder) {
        encoder.set_exif_metadata(EXIF.to_vec()).expect("EXIF");
        let picture = RgbImage::from_fn(20, 10, |x, y| Rgb([(x * y) as u8, 255, x as u8]));
        picture.write_with_encoder(encoder).expect("a picture");
    }
    let mut bytes = Vec::new();
    match format {
        ImageFormat::Jpeg => write(JpegEncoder::new(&mut bytes)),
        ImageFormat::Png => write(PngEncoder::new(&mut bytes)),
        _ => write(WebPEncoder::new_lossless(&mut bytes)),
    }
    bytes
}

fn position(bytes: &[u8], text: &[u8]) -> usize {
    let found = bytes.windows(text.len()).position(|part| part == text);
    found.expect("the file has these bytes")
}

#[test]
fn pictures_keep_only_their_pixels_and_their_orientation() -> io::Result<()> {
    for format in [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP] {
        let upload = [&photo(format)[..], b"XMP \x06\0\0\0secret"].concat();
        let clean = cleaned(&upload)?;
        assert!(!has(&clean, b"secret"), "{format:?}");
        assert_eq!(sides(&upload)?, Some((10, 20)), "{format:?}");
        let pixels = |bytes| image::load_from_memory(bytes).expect("a picture");
        assert!(pixels(&clean) == pixels(&upload), "{format:?}");
        // This parser checks sizes and checksums.
        let parsed = img_parts::DynImage::from_bytes(clean.clone().into());
        assert!(parsed.is_ok_and(|picture| picture.is_some()), "{format:?}");
    }
    Ok(())
}

#[test]
fn pictures_that_are_cut_off_lose_their_metadata() -> io::Result<()> {
    for format in [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP] {
        let upload = photo(format);
        for length in 0..upload.len() {
            let clean = cleaned(&upload[..length])?;
            assert!(!has(&clean, b"secret"), "{format:?} {length}");
        }
    }
    Ok(())
}

#[test]
fn jpegs_lose_their_metadata_wherever_they_stand() -> io::Result<()> {
    let plain = cleaned(&photo(ImageFormat::Jpeg))?;
    let (start, end) = plain.split_at(plain.len() - 2);
    let comment = b"\xff\xfe\0\x08secret";
    let behind_the_scan = [start, comment, end].concat();
    let with_garbage = [&plain[..2], comment, b"secret\xff", &plain[2..]].concat();
    let without_end = [start, &photo(ImageFormat::Jpeg)].concat();
    for upload in [behind_the_scan, with_garbage, without_end] {
        assert_eq!(cleaned(&upload)?, plain);
    }
    // The decoder does not know arithmetic coding.
    let mut unknown = photo(ImageFormat::Jpeg);
    let frame = position(&unknown, b"\xff\xc0");
    unknown[frame + 1] = 0xc9;
    assert_eq!(cleaned(&unknown)?.len(), plain.len());
    assert!(!has(&cleaned(&unknown)?, b"secret"));
    Ok(())
}

#[test]
fn pictures_that_are_too_large_to_decode_are_shown_without_a_preview() -> io::Result<()> {
    let claiming = |coding: u8, width: u16, height: u16| {
        let mut jpeg = photo(ImageFormat::Jpeg);
        let frame = position(&jpeg, b"\xff\xc0");
        jpeg[frame + 1] = coding;
        jpeg[frame + 5..frame + 7].copy_from_slice(&height.to_be_bytes());
        jpeg[frame + 7..frame + 9].copy_from_slice(&width.to_be_bytes());
        jpeg
    };
    let (sequential, progressive) = (claiming(0xc0, 20, 10), claiming(0xc2, 12_000, 9_000));
    assert!(jpeg::has_one_scan(&sequential) && !jpeg::has_one_scan(&progressive));
    let picture = shown(&progressive)?.expect("a picture");
    assert_eq!((picture.width, picture.height), (9_000, 12_000));
    assert!(picture.preview.is_none());
    assert_eq!(sides(&claiming(0xc0, 60_000, 60_000))?, None);
    Ok(())
}

#[test]
fn previews_keep_a_profile_that_fits_their_colours() -> io::Result<()> {
    for (space, is_kept) in [(b"RGB ", true), (b"CMYK", false)] {
        let profile = [&[0; 16][..], space, b"Display P3"].concat();
        let mut upload = Vec::new();
        let mut encoder = JpegEncoder::new(&mut upload);
        encoder.set_icc_profile(profile.clone()).expect("a profile");
        let picture = RgbImage::new(700, 16);
        picture.write_with_encoder(encoder).expect("a JPEG");
        assert!(has(&cleaned(&upload)?, &profile));
        let preview = shown(&upload)?.and_then(|picture| picture.preview);
        assert_eq!(has(&preview.expect("a preview").bytes, &profile), is_kept);
    }
    Ok(())
}

#[test]
fn pngs_with_wrong_checksums_or_without_an_end_are_pictures() -> io::Result<()> {
    let png = photo(ImageFormat::Png);
    let (header, rest) = png.split_at(33);
    let chunks = b"\0\0\0\x06tEXtsecretBAD!\0\0\0\x06caBXsecretBAD!\0\0\0\x04gAMA\0\0\xb1\x8fBAD!";
    let upload = [header, chunks, &rest[..rest.len() - 12]].concat();
    assert_eq!(sides(&upload)?, Some((10, 20)));
    assert!(!has(&cleaned(&upload)?, b"secret"));
    Ok(())
}

#[test]
fn gifs_lose_comments_and_need_no_end() -> io::Result<()> {
    let start = b"GIF89a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff";
    let comment = b"\x21\xfe\x06secret\0";
    let picture = b"\x21\xf9\x04\0\x0a\0\0\0\x2c\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0";
    let gif = |middle: &[u8]| [&start[..], picture, middle, picture, b"\x3b"].concat();
    let upload = gif(comment);
    assert_eq!(cleaned(&upload)?, gif(b""));
    for length in start.len() + picture.len() - 1..upload.len() {
        assert!(!has(&cleaned(&upload[..length])?, b"secret"), "{length}");
        assert_eq!(sides(&upload[..length])?, Some((1, 1)), "{length}");
    }
    Ok(())
}

#[test]
fn files_that_only_begin_like_pictures_or_videos_stay() -> io::Result<()> {
    for text in ["", "GIFT IDEAS for Ann", "The free lunch", "The ftyp box"] {
        assert_eq!(cleaned(text.as_bytes())?, text.as_bytes());
    }
    Ok(())
}

/// A box of a movie.
fn atom(name: &[u8; 4], content: &[&[u8]]) -> Vec<u8> {
    let content = content.concat();
    let size = (content.len() as u32 + 8).to_be_bytes();
    [&size[..], name, &content].concat()
}

fn numbers(values: &[u32]) -> Vec<u8> {
    values
        .iter()
        .flat_map(|value| value.to_be_bytes())
        .collect()
}

#[test]
fn videos_of_all_brands_lose_their_metadata_in_place() -> io::Result<()> {
    let video = |brand: &[u8], is_clean: bool| {
        let secret = |name| match is_clean {
            true => atom(b"free", &[&[0; 6]]),
            false => atom(name, &[b"secret"]),
        };
        let track = atom(b"trak", &[&atom(b"tkhd", &[b"size"]), &secret(b"udta")]);
        let movie = atom(b"moov", &[&track, &secret(b"meta"), &secret(b"udta")]);
        let (start, data) = (atom(b"ftyp", &[brand]), atom(b"mdat", &[b"udta"]));
        let end = [b"uuid", b"meta", b"free"].map(secret).concat();
        [start, data, movie, end].concat()
    };
    for brand in [b"isom", b"M4V ", b"3gp4", b"qt  ", b"XAVC"] {
        assert_eq!(cleaned(&video(brand, false))?, video(brand, true));
    }
    let upload = video(b"isom", false);
    for length in 0..upload.len() {
        assert!(!has(&cleaned(&upload[..length])?, b"secret"), "{length}");
    }
    Ok(())
}

#[test]
fn videos_lose_the_track_with_their_route() -> io::Result<()> {
    let track = |kind: &[u8], offsets: [u32; 2]| {
        let tables = [
            atom(b"stco", &[&numbers(&[0, 2]), &numbers(&offsets)]),
            atom(b"stsc", &[&numbers(&[0, 2, 1, 2, 1, 2, 1, 1])]),
            atom(b"stsz", &[&numbers(&[0, 0, 3, 2, 4, 5])]),
        ];
        let information = atom(b"minf", &[&atom(b"stbl", &[&tables.concat()])]);
        let handler = atom(b"hdlr", &[&[0; 8], kind]);
        atom(b"trak", &[&atom(b"mdia", &[&handler, &information])])
    };
    let pictures = track(b"vide", [26, 37]);
    let upload = [
        atom(b"ftyp", &[b"mp41"]),
        atom(b"mdat", &[b"secretFRAME1placeFRAME"]),
        atom(b"moov", &[&pictures, &track(b"meta", [20, 32])]),
    ];
    let clean = cleaned(&upload.concat())?;
    assert!(has(&clean, b"mdat\0\0\0\0\0\0FRAME1\0\0\0\0\0FRAME"));
    assert!(has(&clean, &pictures) && !has(&clean, b"meta"));
    Ok(())
}

/// A rotated picture with EXIF metadata beside its pixels, and XMP metadata in the box `idat`.
fn heif(brand: &[u8]) -> Vec<u8> {
    let item = |id, kind: &[u8]| atom(b"infe", &[&[2, 0, 0, 0, 0, id, 0, 0], kind, b"\0"]);
    let items = [item(1, b"av01"), item(2, b"Exif"), item(3, b"mime")].concat();
    let place =
        |id, method, offset| [&[0, id, 0, method, 0, 0, 0, 1][..], &numbers(&[offset, 6])].concat();
    let places = [place(1, 0, 24), place(2, 0, 30), place(3, 1, 2)].concat();
    let size = |width, height| atom(b"ispe", &[&numbers(&[0, width, height])]);
    let properties = atom(
        b"ipco",
        &[&size(4, 3), &size(40, 30), &atom(b"irot", &[&[3]])],
    );
    let associations = atom(
        b"ipma",
        &[&numbers(&[0, 2]), &[0, 9, 1, 1, 0, 1, 2, 2, 0x83]],
    );
    let meta = [
        atom(b"pitm", &[&[0, 0, 0, 0, 0, 1]]),
        atom(b"iinf", &[&[0, 0, 0, 0, 0, 3], &items]),
        atom(b"iloc", &[&[1, 0, 0, 0, 0x44, 0, 0, 3], &places]),
        atom(b"iprp", &[&properties, &associations]),
        atom(b"idat", &[b"<<secret>>"]),
    ];
    let start = atom(b"ftyp", &[brand, &[0; 4]]);
    let data = atom(b"mdat", &[b"PIXELSsecret"]);
    [start, data, atom(b"meta", &[&[0; 4], &meta.concat()])].concat()
}

#[test]
fn heic_and_avif_pictures_lose_their_metadata() -> io::Result<()> {
    for brand in [b"heic", b"avif"] {
        let clean = cleaned(&heif(brand))?;
        assert!(has(&clean, b"PIXELS\0\0\0\0\0\0") && has(&clean, b"<<\0\0\0\0\0\0>>"));
        assert!(has(&clean, b"av01") && !has(&clean, b"Exif"));
        assert_eq!(cleaned(&clean)?, clean);
    }
    assert_eq!(sides(&heif(b"avif"))?, Some((30, 40)));
    assert_eq!(sides(&heif(b"heic"))?, None, "few browsers show it");
    Ok(())
}

#[test]
fn damaged_boxes_are_cleaned_or_refused() {
    let upload = heif(b"avif");
    let mut refusals = 0;
    for at in 0..upload.len() {
        for byte in [0, 1, 0xff] {
            let mut damaged = upload.clone();
            damaged[at] = byte;
            if let Err(error) = shown(&damaged) {
                assert_eq!(error.kind(), io::ErrorKind::InvalidData, "{at}");
                refusals += 1;
            }
        }
    }
    assert!(refusals > 0);
}
