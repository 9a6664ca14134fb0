//! Erases the metadata in the box-based formats: MP4, M4V, M4A, QuickTime, 3GP, HEIF and AVIF.

use std::fs::File;
use std::io;

use super::boxes::{Atom, BoxFile, Fields, damaged, find};
use super::heif;

/// The boxes with which a file of these formats can begin. Old QuickTime files have no `ftyp`.
const FIRST: [&[u8; 4]; 7] = [
    b"ftyp", b"moov", b"mdat", b"wide", b"free", b"skip", b"pnot",
];
/// The boxes with metadata. Editors leave old metadata in free space. In `mpvd` and `sefd`, phones
/// append the video of a motion photo.
const ERASED: [&[u8; 4]; 9] = [
    b"udta", b"meta", b"uuid", b"XMP_", b"xml ", b"free", b"skip", b"mpvd", b"sefd",
];
/// The start of the `uuid` box that marks a 360° video.
const SPHERICAL: &[u8] = b"\xff\xcc\x82\x63\xf8\x55\x4a\x93";
/// The brand of Canon's raw photos, which cannot be developed without their `uuid` boxes.
const CANON_RAW: &[u8] = b"crx ";
/// The kinds of tracks in which action cameras and drones record their route.
const METADATA_TRACKS: [&[u8]; 2] = [b"meta", b"camm"];

/// Overwrites the metadata with zeros. A file of another format stays as it is.
pub(super) fn erase_metadata(file: &File) -> io::Result<()> {
    let file = BoxFile::new(file)?;
    let first = file.first(0..file.size)?;
    let Some(first) = first.filter(|first| FIRST.contains(&&first.name) && !first.is_cut_off)
    else {
        return Ok(());
    };
    let atoms = file.list(0..file.size)?;
    let is_cleanable = match &first.name {
        b"ftyp" => file.read_start(&first, 4)? != CANON_RAW,
        _ => find(&atoms, b"moov").is_some(),
    };
    if !is_cleanable {
        return Ok(());
    }
    for atom in &atoms {
        match &atom.name {
            b"moov" => clean_movie(&file, atom)?,
            b"meta" if heif::has_pictures(&file, atom)? => heif::erase_metadata(&file, atom)?,
            _ => erase_if_metadata(&file, atom)?,
        }
    }
    Ok(())
}

fn erase_if_metadata(file: &BoxFile, atom: &Atom) -> io::Result<()> {
    let is_spherical = &atom.name == b"uuid" && file.read_start(atom, 8)? == SPHERICAL;
    match ERASED.contains(&&atom.name) && !is_spherical {
        true => file.erase(atom),
        false => Ok(()),
    }
}

fn clean_movie(file: &BoxFile, movie: &Atom) -> io::Result<()> {
    let atoms = file.children(movie, 0)?;
    let has_fragments = find(&atoms, b"mvex").is_some();
    for atom in &atoms {
        match &atom.name {
            b"trak" => clean_track(file, atom, has_fragments)?,
            _ => erase_if_metadata(file, atom)?,
        }
    }
    Ok(())
}

fn clean_track(file: &BoxFile, track: &Atom, has_fragments: bool) -> io::Result<()> {
    let atoms = file.children(track, 0)?;
    let media = file.children_of(&atoms, b"mdia")?;
    let handler = find(&media, b"hdlr").map(|handler| file.read_start(handler, 12));
    let handler = handler.transpose()?.unwrap_or_default();
    if METADATA_TRACKS.iter().any(|kind| handler.ends_with(kind)) {
        let information = file.children_of(&media, b"minf")?;
        erase_samples(file, &file.children_of(&information, b"stbl")?)?;
        // Players refuse fragments whose track is missing.
        if !has_fragments {
            return file.erase(track);
        }
    }
    (atoms.iter().chain(&media)).try_for_each(|atom| erase_if_metadata(file, atom))
}

/// Erases the data of a track. Its tables say where each chunk begins, how many samples the chunk
/// has, and how large each sample is.
fn erase_samples(file: &BoxFile, tables: &[Atom]) -> io::Result<()> {
    let (offsets, offset_bytes) = match (find(tables, b"stco"), find(tables, b"co64")) {
        (Some(offsets), _) => (offsets, 4),
        (None, Some(offsets)) => (offsets, 8),
        (None, None) => return Ok(()),
    };
    let read = |table: Option<&Atom>| {
        let content = &table.ok_or_else(damaged)?.content;
        // Without the version and the flags.
        file.read(&(content.start + 4..content.end))
    };
    let offsets = read(Some(offsets))?;
    let (runs, sizes) = (read(find(tables, b"stsc"))?, read(find(tables, b"stsz"))?);
    let (mut offsets, mut runs, mut sizes) = (Fields(&offsets), Fields(&runs), Fields(&sizes));
    let (common_size, mut samples_left) = (sizes.number(4)?, sizes.number(4)?);
    runs.number(4)?;
    // Reads the next run of chunks with equal sample counts, as (first chunk, samples per chunk).
    let mut next_run = || {
        let run = (runs.number(4).ok()?, runs.number(4).ok()?);
        runs.number(4).ok().map(|_description| run)
    };
    let (mut run, mut samples_in_chunk) = (next_run(), 0);
    for chunk in 1..=offsets.number(4)? {
        if let Some((first_chunk, samples)) = run
            && first_chunk <= chunk
        {
            (run, samples_in_chunk) = (next_run(), samples);
        }
        let samples = samples_in_chunk.min(samples_left);
        samples_left -= samples;
        let length = match common_size {
            0 => (0..samples)
                .map(|_| sizes.number(4))
                .sum::<io::Result<u64>>()?,
            size => size * samples,
        };
        file.zero(offsets.number(offset_bytes)?, length)?;
    }
    Ok(())
}
