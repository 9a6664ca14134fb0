//! Searches the files of a node for texts.
//!
//! Table files are compressed with LZ4, which replaces only what a block has had before. So the first
//! copy of a text stays readable if nothing in it repeats: take [`unique`] texts. The words of the
//! search index cannot be found in this way.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use memchr::memmem;

/// Any part of this length counts as the text, because chance matches may cut both of its ends.
const PART: usize = 12;
/// The distance between the parts that are searched for. The last part is always among them.
const STEP: usize = 5;

/// A text that shares nothing with those of other names. It is in lower case, like nicks in keys.
pub fn unique(name: &str) -> String {
    let hash = blake3::hash(name.as_bytes());
    let letter = |byte: &u8| char::from(b'a' + byte % 26);
    hash.as_bytes().iter().map(letter).collect()
}

/// The texts that are in a folder, each with its files.
pub fn found_in(folder: &Path, texts: &[&str]) -> BTreeMap<String, Vec<PathBuf>> {
    assert!(texts.iter().all(|text| text.len() >= PART), "{texts:?}");
    let mut found = BTreeMap::<String, Vec<PathBuf>>::new();
    let mut paths = vec![folder.to_owned()];
    while let Some(path) = paths.pop() {
        if let Ok(items) = fs::read_dir(&path) {
            paths.extend(items.flatten().map(|item| item.path()));
        } else if !path.ends_with("ballast") {
            // A running node may have deleted the file.
            let content = fs::read(&path).unwrap_or_default();
            let has = |part: &[u8]| memmem::find(&content, part).is_some();
            for text in texts {
                let parts = || text.as_bytes().windows(PART);
                if parts().step_by(STEP).chain(parts().next_back()).any(has) {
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
