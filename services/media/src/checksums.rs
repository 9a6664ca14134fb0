//! The parts of a file, and the checksums that reveal a damaged one.

use std::io::{self, Read};
use std::ops::Range;
use std::path::Path;

use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, limits};

/// The size of a part, in bytes.
pub(crate) const PART: u64 = limits::MEDIA_PART as u64;

/// The size of the file, in bytes.
pub(crate) fn size_of(record: &StoredObject) -> u64 {
    record.attachment.as_ref().map_or(0, |file| file.size)
}

/// The numbers of all parts.
pub(crate) fn parts_of(record: &StoredObject) -> Range<u64> {
    0..size_of(record).div_ceil(PART)
}

/// The byte range of the part `number` within its file.
pub(crate) fn range(record: &StoredObject, number: u64) -> Result<Range<u64>, Fault> {
    if !parts_of(record).contains(&number) {
        return Err(Fault::new(Code::Invalid, "the file has no such part"));
    }
    let from = number * PART;
    Ok(from..size_of(record).min(from.saturating_add(PART)))
}

/// Whether `bytes` match the size and the checksum of the part `number`. Older files may have no
/// checksums, and then only the size is checked.
pub(crate) fn fits(record: &StoredObject, number: u64, bytes: &[u8]) -> bool {
    let sum = usize::try_from(number)
        .ok()
        .and_then(|at| record.checksums.get(at));
    range(record, number).is_ok_and(|range| range.end - range.start == bytes.len() as u64)
        && sum.is_none_or(|sum| *sum == crc32fast::hash(bytes))
}

/// The checksums of all parts of a file on disk.
pub(crate) async fn of_file(path: &Path) -> io::Result<Vec<u32>> {
    let path = path.to_owned();
    let sums = tokio::task::spawn_blocking(move || {
        let (file, mut sums, mut part) = (std::fs::File::open(path)?, Vec::new(), Vec::new());
        while (&file).take(PART).read_to_end(&mut part)? > 0 {
            sums.push(crc32fast::hash(&part));
            part.clear();
        }
        Ok(sums)
    });
    sums.await.map_err(io::Error::other)?
}
