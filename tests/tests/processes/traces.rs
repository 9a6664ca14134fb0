//! Searches the files of a node for texts.
//!
//! Table files are compressed with LZ4, which replaces only what a block has had before. So the first
//! copy of a text stays readable if nothing in it repeats: take [`unique`] texts. The words of the
//! search index cannot be found in this way.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use memchr::memmem;

/// Either end of a text counts, because a chance match may cut the other one.
const PART: usize = 12;

/// A text that shares nothing with those of other names. It is in lower case, like nicks in keys.
pub fn unique(name: &str) -> String {
    let hash = blake3::hash(name.as_bytes());
    let letter = |byte: &u8| char::from(b'a' + byte % 26);
    hash.as_bytes().iter().map(letter).collect()
}

/// The texts that are in a folder, each with its files.
pub fn found_in(folder: &Path, texts: &[&str]) -> BTreeMap<String, Vec<PathBuf>> {
    let mut found = BTreeMap::<String, Vec<PathBuf>>::new();
    let mut paths = vec![folder.to_owned()];
    while let Some(path) = paths.pop() {
        if let Ok(items) = fs::read_dir(&path) {
            paths.extend(items.flatten().map(|item| item.path()));
        } else if !path.ends_with("ballast") {
            // A running node may have deleted the file.
            let content = fs::read(&path).unwrap_or_default();
            let has = |part: &str| memmem::find(&content, part.as_bytes()).is_some();
            for text in texts {
                if has(&text[..PART]) || has(&text[text.len() - PART..]) {
                    found
                        .entry((*text).to_owned())
                        .or_default()
                        .push(path.clone());
                }
            }
        }
    }
    found
}
