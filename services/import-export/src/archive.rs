//! The files of an archive as people save it: a ZIP, an unpacked folder, or a single file.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context, bail};
use folkmoot_wire::limits::packs::ARCHIVE_FILES;
use icu_normalizer::ComposingNormalizerBorrowed;
use zip::ZipArchive;
use zip::read::Config;
use zip::unstable::read::ZipIterable;

const DAMAGED: &str = "the ZIP archive is cut off or damaged: download or copy it again";

enum Place {
    InZip(usize),
    OnDisk(PathBuf),
}

struct Item {
    place: Place,
    size: u64,
    is_used: AtomicBool,
}

/// The index of an archive's files. Only indexed files can be read, so a path in a record never
/// leads out of the archive.
#[derive(Default)]
pub(crate) struct Archive {
    zip: Option<ZipArchive<SharedFile>>,
    single_file: Option<PathBuf>,
    items: BTreeMap<String, Item>,
    /// Paths that cannot be read: symbolic links, and the files outside the folder that `enter`
    /// chose.
    unreadable: Vec<String>,
}

impl Archive {
    pub(crate) fn open(path: &Path) -> anyhow::Result<Self> {
        let mut archive = Self::default();
        if fs::metadata(path)?.is_dir() {
            archive.add_folder(path, "")?;
            return Ok(archive);
        }
        let file = File::open(path)?;
        let mut start = [0; 2];
        match file.read_exact_at(&mut start, 0).map(|()| &start) {
            Ok(b"PK") => return Self::of_zip(file),
            Ok(b"\x1f\x8b") => {
                bail!("the file is compressed with gzip: unpack it, and import the folder")
            }
            Ok(_) => {}
            Err(_) => bail!("the file is empty"),
        }
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        archive.add(
            &name,
            Place::OnDisk(path.to_owned()),
            file.metadata()?.len(),
        )?;
        archive.single_file = Some(path.to_owned());
        Ok(archive)
    }

    /// If the archive is a single file, adds the folder with this name that lies beside it.
    pub(crate) fn add_folder_beside(&mut self, name: &str) -> anyhow::Result<()> {
        let beside = (self.single_file.as_ref()).map(|file| file.with_file_name(name));
        match beside.filter(|folder| folder.is_dir()) {
            Some(folder) => self.add_folder(&folder, &format!("{name}/")),
            None => Ok(()),
        }
    }

    pub(crate) fn of_zip(file: File) -> anyhow::Result<Self> {
        let (file, position) = (Arc::new(file), 0);
        let file = SharedFile { file, position };
        // Check the number of files first, from the end of the archive, because `ZipArchive` loads
        // the whole directory.
        let end = ZipIterable::try_new(file.clone(), Config::default()).context(DAMAGED)?;
        check_count(end.len())?;
        let zip = ZipArchive::new(file).context(DAMAGED)?;
        let mut archive = Self::default();
        for index in 0..zip.len() {
            let entry = zip.by_index_data(index)?;
            // Slack writes names in UTF-8 without saying so.
            let name = match std::str::from_utf8(entry.name_raw()) {
                Ok(name) => name.into(),
                Err(_) => entry.name()?,
            };
            if entry.is_file() {
                archive.add(&name, Place::InZip(index), entry.size())?;
            } else if !entry.is_dir() {
                archive.add_link(&name)?;
            }
        }
        archive.zip = Some(zip);
        Ok(archive)
    }

    /// Adds the files of a folder recursively. Follows no symbolic links: in an unpacked archive,
    /// one could point to any file of this machine.
    fn add_folder(&mut self, folder: &Path, prefix: &str) -> anyhow::Result<()> {
        let entries = fs::read_dir(folder);
        for entry in entries.with_context(|| format!("cannot read {}", folder.display()))? {
            let entry = entry?;
            let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
            let about = entry.metadata()?;
            if about.is_dir() {
                self.add_folder(&entry.path(), &format!("{name}/"))?;
            } else if about.is_file() {
                self.add(&name, Place::OnDisk(entry.path()), about.len())?;
            } else {
                self.add_link(&name)?;
            }
        }
        Ok(())
    }

    fn check_room(&self) -> anyhow::Result<()> {
        check_count(self.items.len() + self.unreadable.len() + 1)
    }

    fn add_link(&mut self, path: &str) -> anyhow::Result<()> {
        self.check_room()?;
        self.unreadable.push(normalized(path));
        Ok(())
    }

    fn add(&mut self, path: &str, place: Place, size: u64) -> anyhow::Result<()> {
        self.check_room()?;
        let path = normalized(path);
        let is_of_macos =
            |part: &str| matches!(part, "__MACOSX" | ".DS_Store") || part.starts_with("._");
        if !path.split('/').any(is_of_macos) {
            let is_used = AtomicBool::new(false);
            self.items.insert(
                path,
                Item {
                    place,
                    size,
                    is_used,
                },
            );
        }
        Ok(())
    }

    /// Finds the least deeply nested file whose name satisfies `fits`, and makes its folder the
    /// root of the archive. Returns the file's name.
    pub(crate) fn enter(&mut self, fits: impl Fn(&str) -> bool) -> Option<String> {
        let name_of = |path: &str| path.rsplit('/').next().unwrap_or_default().to_owned();
        let found = self.items.keys().filter(|path| fits(&name_of(path)));
        let path = found.min_by_key(|path| path.matches('/').count())?.clone();
        let name = name_of(&path);
        let folder = &path[..path.len() - name.len()];
        for (path, item) in std::mem::take(&mut self.items) {
            if let Some(inside) = path.strip_prefix(folder) {
                self.items.insert(inside.to_owned(), item);
            } else {
                self.unreadable.push(path);
            }
        }
        Some(name)
    }

    /// Marks a file as used, so that [`Self::rest`] omits it. Reading a file marks it too.
    pub(crate) fn take(&self, path: &str) {
        if let Some(item) = self.items.get(&normalized(path)) {
            item.is_used.store(true, Ordering::Relaxed);
        }
    }

    /// The paths of all files that were not marked as used, including the unreadable ones.
    pub(crate) fn rest(&self) -> impl Iterator<Item = &String> {
        let items = self.items.iter();
        let rest = items.filter(|(_, item)| !item.is_used.load(Ordering::Relaxed));
        rest.map(|(path, _)| path).chain(&self.unreadable)
    }

    /// The paths that begin with `prefix`, in order.
    pub(crate) fn paths(&self, prefix: &str) -> Vec<String> {
        let prefix = normalized(prefix);
        let later = self.items.range(prefix.clone()..).map(|(path, _)| path);
        let found = later.take_while(|path| path.starts_with(&prefix));
        found.cloned().collect()
    }

    /// The size of a file in bytes, if it exists.
    pub(crate) fn size(&self, path: &str) -> Option<u64> {
        self.items.get(&normalized(path)).map(|item| item.size)
    }

    /// Passes the content of a file to `read`, which may read other files meanwhile.
    pub(crate) fn read<T>(
        &self,
        path: &str,
        read: impl FnOnce(&mut dyn Read) -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        self.take(path);
        let open = || {
            let item = self.items.get(&normalized(path));
            let item = item.context("the archive has no such file")?;
            match &item.place {
                Place::OnDisk(path) => read(&mut File::open(path)?),
                Place::InZip(index) => {
                    let mut zip = self.zip.clone().context("the archive is no ZIP")?;
                    // A damaged archive may understate the size.
                    let mut content = zip.by_index(*index)?.take(item.size.saturating_add(1));
                    read(&mut content)
                }
            }
        };
        open().with_context(|| path.to_owned())
    }
}

fn check_count(files: usize) -> anyhow::Result<()> {
    if files > ARCHIVE_FILES {
        bail!("the archive has more than {ARCHIVE_FILES} files: import it in parts");
    }
    Ok(())
}

/// Normalizes a path to forward slashes and Unicode NFC, because Windows writes backslashes, and
/// macOS separates accents from their letters.
fn normalized(path: &str) -> String {
    let path = ComposingNormalizerBorrowed::new_nfc().normalize(path);
    path.replace('\\', "/").trim_start_matches("./").to_owned()
}

/// An open file whose clones each have their own position.
#[derive(Clone)]
struct SharedFile {
    file: Arc<File>,
    position: u64,
}

impl Read for SharedFile {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read_at(buffer, self.position)?;
        self.position += count as u64;
        Ok(count)
    }
}

impl Seek for SharedFile {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(position) => Some(position),
            SeekFrom::Current(offset) => self.position.checked_add_signed(offset),
            SeekFrom::End(offset) => self.file.metadata()?.len().checked_add_signed(offset),
        };
        self.position = position.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.position)
    }
}

#[cfg(test)]
mod tests;
