//! Handles the items of HEIF, HEIC and AVIF pictures (ISO/IEC 23008-12). The box `meta` describes
//! both the pictures and their metadata, so it cannot be erased as a whole.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;

use super::boxes::{Atom, BoxFile, Fields, damaged, find};

/// The types of the items with EXIF and XMP metadata.
const METADATA: [&[u8; 4]; 2] = [b"Exif", b"mime"];
/// Bytes of the version and the flags, before the boxes in `meta`.
const VERSION_BYTES: u64 = 4;

/// Whether this `meta` box describes pictures, and not just a video.
pub(super) fn has_pictures(file: &BoxFile, meta: &Atom) -> io::Result<bool> {
    let atoms = file.children(meta, VERSION_BYTES)?;
    Ok(find(&atoms, b"pitm").or(find(&atoms, b"iinf")).is_some())
}

/// Zeroes the items that hold metadata, and changes their type to one that readers skip.
pub(super) fn erase_metadata(file: &BoxFile, meta: &Atom) -> io::Result<()> {
    let atoms = file.children(meta, VERSION_BYTES)?;
    let Some(list) = find(&atoms, b"iinf") else {
        return Ok(());
    };
    let count_bytes = if file.read_start(list, 1)? == [0] {
        2
    } else {
        4
    };
    let (mut items, mut types_at) = (BTreeSet::new(), Vec::new());
    for entry in file.children(list, VERSION_BYTES + count_bytes)? {
        let start = file.read_start(&entry, 14)?;
        let mut fields = Fields(&start);
        let id_bytes = match (&entry.name, fields.version_and_flags()) {
            (b"infe", Ok((2, _))) => 2,
            (b"infe", Ok((3, _))) => 4,
            _ => continue,
        };
        let (item, _protection) = (fields.number(id_bytes)?, fields.number(2)?);
        if METADATA.contains(&&fields.name()?) {
            items.insert(item);
            types_at.push(entry.content.start + VERSION_BYTES + id_bytes + 2);
        }
    }
    if !items.is_empty() {
        erase_items(file, &atoms, &items)?;
    }
    (types_at.into_iter()).try_for_each(|at| file.rename_to_free(at))
}

/// Erases the data of items. The box `iloc` has the ranges of each item.
fn erase_items(file: &BoxFile, atoms: &[Atom], items: &BTreeSet<u64>) -> io::Result<()> {
    let locations = file.read(&find(atoms, b"iloc").ok_or_else(damaged)?.content)?;
    let mut fields = Fields(&locations);
    let (version, _) = fields.version_and_flags()?;
    let widths = fields.number(2)?;
    let [offset_bytes, length_bytes, base_bytes, index_bytes] =
        [12, 8, 4, 0].map(|shift| (widths >> shift) & 0xf);
    let (method_bytes, index_bytes) = if version == 0 {
        (0, 0)
    } else {
        (2, index_bytes)
    };
    let id_bytes = if version < 2 { 2 } else { 4 };
    let inline_data = find(atoms, b"idat").map(|data| data.content.start);
    for _ in 0..fields.number(id_bytes)? {
        let item = fields.number(id_bytes)?;
        let origin = match fields.number(method_bytes)? & 0xf {
            0 => Some(0),
            1 => inline_data,
            _ => None,
        };
        let is_in_this_file = fields.number(2)? == 0;
        let base = fields.number(base_bytes)?;
        for _ in 0..fields.number(2)? {
            file.count_step(0)?;
            fields.number(index_bytes)?;
            let (offset, length) = (fields.number(offset_bytes)?, fields.number(length_bytes)?);
            if is_in_this_file && items.contains(&item) {
                let start = origin.ok_or_else(damaged)?.saturating_add(base);
                file.zero(start.saturating_add(offset), length)?;
            }
        }
    }
    Ok(())
}

/// The width and the height of the main picture, as it is shown.
pub(super) fn dimensions(file: &File) -> io::Result<(u32, u32)> {
    let file = BoxFile::new(file)?;
    let atoms = file.list(0..file.size)?;
    let atoms = file.children(find(&atoms, b"meta").ok_or_else(damaged)?, VERSION_BYTES)?;
    let main = file.read_start(find(&atoms, b"pitm").ok_or_else(damaged)?, 8)?;
    let mut fields = Fields(&main);
    let (version, _) = fields.version_and_flags()?;
    let main = fields.number(if version == 0 { 2 } else { 4 })?;
    let tables = file.children_of(&atoms, b"iprp")?;
    let properties = file.children_of(&tables, b"ipco")?;
    let associations = file.read(&find(&tables, b"ipma").ok_or_else(damaged)?.content)?;
    let (mut sides, mut is_turned) = (None, false);
    for number in properties_of(main, &associations)? {
        // The numbers begin at 1.
        let Some(property) = number.checked_sub(1).and_then(|at| properties.get(at)) else {
            continue;
        };
        let content = file.read_start(property, 12)?;
        let mut fields = Fields(&content);
        match &property.name {
            b"ispe" => {
                fields.version_and_flags()?;
                sides = Some((fields.number(4)? as u32, fields.number(4)? as u32));
            }
            // The rotation, in quarter turns.
            b"irot" => is_turned = fields.number(1)? % 2 == 1,
            _ => {}
        }
    }
    let (width, height) = sides.ok_or_else(damaged)?;
    Ok(if is_turned {
        (height, width)
    } else {
        (width, height)
    })
}

/// The numbers of an item's properties, from the content of the box `ipma`.
fn properties_of(wanted: u64, associations: &[u8]) -> io::Result<Vec<usize>> {
    let mut fields = Fields(associations);
    let (version, flags) = fields.version_and_flags()?;
    // The highest bit is no part of the number.
    let (number_bytes, mask) = if flags & 1 == 0 {
        (1, 0x7f)
    } else {
        (2, 0x7fff)
    };
    for _ in 0..fields.number(4)? {
        let item = fields.number(if version == 0 { 2 } else { 4 })?;
        let numbers = (0..fields.number(1)?)
            .map(|_| Ok((fields.number(number_bytes)? & mask) as usize))
            .collect::<io::Result<Vec<usize>>>()?;
        if item == wanted {
            return Ok(numbers);
        }
    }
    Err(damaged())
}
