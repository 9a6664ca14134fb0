//! Reads and erases the boxes of which MP4, QuickTime, 3GP, HEIF and AVIF files consist
//! (ISO/IEC 14496-12).

use std::cell::Cell;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;

/// Maximum number of reads and writes for one file. A video needs one for each fragment, and for
/// each chunk of a metadata track.
const STEPS_MAX: u64 = 2_000_000;
/// Maximum total of the bytes read and written, as a multiple of the file's size.
const PASSES_MAX: u64 = 8;
/// The largest box that is read into memory, in bytes.
const READ_MAX: u64 = 16 * 1024 * 1024;
/// A buffer of zeros for overwriting data in blocks.
static ZEROS: [u8; 64 * 1024] = [0; 64 * 1024];
/// Length of a box's header, which holds its size and its name.
const HEADER_BYTES: u64 = 8;

/// The error for a file whose metadata cannot be found reliably.
pub(super) fn damaged() -> io::Error {
    io::ErrorKind::InvalidData.into()
}

/// A box. QuickTime calls it an atom.
#[derive(Debug, Clone)]
pub(super) struct Atom {
    pub(super) name: [u8; 4],
    start: u64,
    pub(super) content: Range<u64>,
    /// The box claims to extend past the end of its parent or of the file.
    pub(super) is_cut_off: bool,
}

/// The first box with this name.
pub(super) fn find<'a>(atoms: &'a [Atom], name: &[u8; 4]) -> Option<&'a Atom> {
    atoms.iter().find(|atom| &atom.name == name)
}

/// A file of boxes. It limits the work that a hostile file can cause.
pub(super) struct BoxFile<'a> {
    file: &'a File,
    pub(super) size: u64,
    steps: Cell<u64>,
    bytes: Cell<u64>,
}

impl<'a> BoxFile<'a> {
    pub(super) fn new(file: &'a File) -> io::Result<Self> {
        Ok(Self {
            file,
            size: file.metadata()?.len(),
            steps: Cell::new(0),
            bytes: Cell::new(0),
        })
    }

    /// Counts one read or write of `bytes` bytes. Fails once the file's limit of work is exceeded.
    pub(super) fn count_step(&self, bytes: u64) -> io::Result<()> {
        self.steps.set(self.steps.get() + 1);
        self.bytes.set(self.bytes.get().saturating_add(bytes));
        let bytes_max = self.size.saturating_mul(PASSES_MAX);
        match self.steps.get() <= STEPS_MAX && self.bytes.get() <= bytes_max {
            true => Ok(()),
            false => Err(damaged()),
        }
    }

    pub(super) fn read(&self, range: &Range<u64>) -> io::Result<Vec<u8>> {
        let length = range.end.saturating_sub(range.start);
        if length > READ_MAX {
            return Err(damaged());
        }
        self.count_step(length)?;
        let mut bytes = vec![0; length as usize];
        self.file.read_exact_at(&mut bytes, range.start)?;
        Ok(bytes)
    }

    /// The first `count` bytes of a box's content, or all if it has fewer.
    pub(super) fn read_start(&self, atom: &Atom, count: u64) -> io::Result<Vec<u8>> {
        let Range { start, end } = atom.content;
        self.read(&(start..end.min(start + count)))
    }

    /// The box at the start of a range, if there is one.
    pub(super) fn first(&self, range: Range<u64>) -> io::Result<Option<Atom>> {
        let Range { start, end } = range;
        let header = self.read(&(start..end.min(start + 2 * HEADER_BYTES)))?;
        let mut fields = Fields(&header);
        let (Ok(size), Ok(name)) = (fields.number(4), fields.name()) else {
            return Ok(None);
        };
        let (size, header_bytes) = match size {
            0 => (end - start, HEADER_BYTES),
            1 => (fields.number(8).unwrap_or(0), 2 * HEADER_BYTES),
            size => (size, HEADER_BYTES),
        };
        Ok((size >= header_bytes).then(|| Atom {
            name,
            start,
            content: start + header_bytes..end.min(start.saturating_add(size)),
            is_cut_off: size > end - start,
        }))
    }

    /// The boxes in a range, as far as they can be recognised.
    pub(super) fn list(&self, mut range: Range<u64>) -> io::Result<Vec<Atom>> {
        let mut atoms = Vec::new();
        while let Some(atom) = self.first(range.clone())? {
            range.start = atom.content.end;
            atoms.push(atom);
        }
        Ok(atoms)
    }

    /// Lists the boxes inside `parent`, skipping the first `fields` bytes, which are its own
    /// fields.
    pub(super) fn children(&self, parent: &Atom, fields: u64) -> io::Result<Vec<Atom>> {
        self.list(parent.content.start + fields..parent.content.end)
    }

    /// Lists the children of the first box with this name. Empty if there is no such box.
    pub(super) fn children_of(&self, atoms: &[Atom], name: &[u8; 4]) -> io::Result<Vec<Atom>> {
        find(atoms, name).map_or(Ok(Vec::new()), |parent| self.children(parent, 0))
    }

    /// Overwrites `length` bytes from `start` with zeros, but not past the end of the file.
    pub(super) fn zero(&self, start: u64, length: u64) -> io::Result<()> {
        let end = start.saturating_add(length).min(self.size);
        self.count_step(end.saturating_sub(start))?;
        for at in (start..end).step_by(ZEROS.len()) {
            let count = (end - at).min(ZEROS.len() as u64);
            self.file.write_all_at(&ZEROS[..count as usize], at)?;
        }
        Ok(())
    }

    /// Overwrites the four-byte name at the offset `at` with `free`, which readers skip.
    pub(super) fn rename_to_free(&self, at: u64) -> io::Result<()> {
        self.file.write_all_at(b"free", at)
    }

    /// Turns a box into free space with zeros. No offset in the file changes.
    pub(super) fn erase(&self, atom: &Atom) -> io::Result<()> {
        self.zero(atom.content.start, atom.content.end - atom.content.start)?;
        self.rename_to_free(atom.start + 4)
    }
}

/// The fields of a box that have not been read yet.
pub(super) struct Fields<'a>(pub(super) &'a [u8]);

impl Fields<'_> {
    /// Reads a number of at most 8 bytes.
    pub(super) fn number(&mut self, bytes: u64) -> io::Result<u64> {
        let split = self.0.split_at_checked(bytes as usize);
        let (digits, rest) = split.filter(|_| bytes <= 8).ok_or_else(damaged)?;
        self.0 = rest;
        let add = |number: u64, digit: &u8| (number << 8) | u64::from(*digit);
        Ok(digits.iter().fold(0, add))
    }

    pub(super) fn name(&mut self) -> io::Result<[u8; 4]> {
        Ok((self.number(4)? as u32).to_be_bytes())
    }

    /// Reads the version and the flags with which many boxes begin.
    pub(super) fn version_and_flags(&mut self) -> io::Result<(u64, u64)> {
        Ok((self.number(1)?, self.number(3)?))
    }
}
