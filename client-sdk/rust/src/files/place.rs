//! Erases the GPS location in a JPEG or HEIF photo, which no node can do for an encrypted file. All
//! other bytes keep their offsets.

#[cfg(test)]
mod tests;

/// The Exif tag that points to the directory with the GPS location.
const GPS: usize = 0x8825;
/// The size in bytes of a field in an Exif directory.
const FIELD: usize = 12;
/// Maximum number of fields in an Exif directory, and of metadata blocks in a photo.
const ITEMS_MAX: usize = 256;

/// Zeroes the GPS location in the photo's Exif and XMP data. Other file types stay unchanged.
pub(super) fn erase(photo: &mut [u8]) {
    let is_heif = matches!(
        photo.get(4..12),
        Some(b"ftypheic" | b"ftypheix" | b"ftypmif1" | b"ftypavif")
    );
    if !is_heif && !photo.starts_with(b"\xff\xd8\xff") {
        return;
    }
    for start in offsets_after(photo, b"Exif\0\0") {
        erase_in_exif(&mut photo[start..]);
    }
    for start in offsets_after(photo, b"exif:GPSL") {
        // In XMP, the value of a latitude or longitude follows its name.
        let value = photo[start..].iter_mut().take(48);
        let value =
            value.skip_while(|byte| byte.is_ascii_alphabetic() || b"=\"'>".contains(&**byte));
        for byte in value.take_while(|byte| byte.is_ascii_digit() || b",.-".contains(&**byte)) {
            if byte.is_ascii_digit() {
                *byte = b'0';
            }
        }
    }
}

/// Returns the offset just after each occurrence of `mark`, for at most `ITEMS_MAX` occurrences.
fn offsets_after(bytes: &[u8], mark: &[u8]) -> Vec<usize> {
    let found = bytes
        .windows(mark.len())
        .enumerate()
        .filter(|(_, window)| *window == mark);
    found
        .map(|(at, _)| at + mark.len())
        .take(ITEMS_MAX)
        .collect()
}

/// Zeroes the GPS directory in Exif data. Returns `None` if there is no location.
fn erase_in_exif(tiff: &mut [u8]) -> Option<()> {
    let is_big_endian = match tiff.get(..4)? {
        b"MM\0*" => true,
        b"II*\0" => false,
        _ => return None,
    };
    let number = |tiff: &[u8], at: usize, length: usize| {
        let bytes = tiff.get(at..)?.get(..length)?.iter();
        let add = |sum: usize, byte: &u8| (sum << 8) | usize::from(*byte);
        Some(if is_big_endian {
            bytes.fold(0, add)
        } else {
            bytes.rfold(0, add)
        })
    };
    let fields = |tiff: &[u8], directory: usize| {
        let count = number(tiff, directory, 2)?.min(ITEMS_MAX);
        Some((0..count).map(move |index| directory + 2 + index * FIELD))
    };
    let pointer =
        fields(tiff, number(tiff, 4, 4)?)?.find(|at| number(tiff, *at, 2) == Some(GPS))?;
    let directory = number(tiff, pointer + 8, 4).filter(|at| *at >= 8)?;
    for at in fields(tiff, directory)? {
        let unit: usize = match number(tiff, at + 2, 2)? {
            3 | 8 => 2,
            4 | 9 | 11 => 4,
            5 | 10 | 12 => 8,
            _ => 1,
        };
        let (length, start) = (
            unit.saturating_mul(number(tiff, at + 4, 4)?),
            number(tiff, at + 8, 4)?,
        );
        // A value of up to four bytes is stored in the field itself. A longer one is at `start`.
        if (5..=ITEMS_MAX).contains(&length)
            && let Some(value) = tiff.get_mut(start..start.saturating_add(length))
        {
            value.fill(0);
        }
        tiff.get_mut(at..at + FIELD)?.fill(0);
    }
    tiff.get_mut(directory..directory + 2)?.fill(0);
    Some(())
}
