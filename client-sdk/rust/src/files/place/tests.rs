use super::erase;

/// A JPEG whose directory at byte 26 of the Exif block has one latitude.
fn photo(directory: &[u8; 14], latitude: u8, xmp: &str) -> Vec<u8> {
    let parts: [&[u8]; 7] = [
        b"\xff\xd8\xff\xe1\0\x4cExif\0\0MM\0*\0\0\0\x08",
        b"\0\x01\x88\x25\0\x04\0\0\0\x01\0\0\0\x1a\0\0\0\0",
        directory,
        &[0; 4],
        &[latitude; 24],
        xmp.as_bytes(),
        b" pixels 123",
    ];
    parts.concat()
}

#[test]
fn only_the_place_goes_and_a_cut_photo_does_no_harm() {
    let taken = photo(
        b"\0\x01\0\x02\0\x05\0\0\0\x03\0\0\0\x2c",
        7,
        "exif:GPSLatitude=\"52,31.2N\"",
    );
    let mut sent = taken.clone();
    erase(&mut sent);
    assert_eq!(sent, photo(&[0; 14], 0, "exif:GPSLatitude=\"00,00.0N\""));
    for length in 0..taken.len() {
        erase(&mut taken.clone()[..length]);
    }
    let mut other_file = taken[1..].to_vec();
    erase(&mut other_file);
    assert_eq!(other_file, taken[1..]);
}
