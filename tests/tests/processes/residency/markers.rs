//! Marked texts, and the search for them on the disks of nodes.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, Instant};

use folkmoot_ops::Folder;
use folkmoot_storage::{Read, RocksStore, Table, keys, scan_pages};
use memchr::memmem;

use crate::node::{Node, pause};
use crate::traces::{found_in, unique};

/// How long a marker may take to reach a disk. Drafts need a few seconds.
const ARRIVAL: Duration = Duration::from_secs(60);

/// The names of markers, each with the files or keys in which it lies.
type Found = BTreeMap<String, BTreeSet<String>>;

/// All markers that a test has used. Each is the [`unique`] text of its name, which stays readable
/// in compressed files.
#[derive(Default)]
pub struct Markers(RefCell<BTreeSet<String>>);

impl Markers {
    /// Returns the marker with this name.
    pub fn mark(&self, name: String) -> String {
        let text = unique(&name);
        self.0.borrow_mut().insert(name);
        text
    }

    /// The name of each marker, by its text.
    fn names(&self) -> BTreeMap<String, String> {
        let names = self.0.borrow();
        let named = names.iter().map(|name| (unique(name), name.clone()));
        named.collect()
    }

    fn search_files(&self, folder: &Path, found: &mut Found) {
        let names = self.names();
        let texts: Vec<&str> = names.keys().map(String::as_str).collect();
        for (text, files) in found_in(folder, &texts) {
            let files = files.iter().map(|file| file.display().to_string());
            found.entry(names[&text].clone()).or_default().extend(files);
        }
    }

    /// Searches the keys and values of a stopped node. Only files show what was deleted, but only
    /// this shows what a marker belongs to.
    fn search_store(&self, data: &Path, found: &mut Found) {
        let store = RocksStore::open_read_only(Folder::new(data).store()).expect("a store");
        let journal = store.read_journal().expect("readable").expect("a journal");
        let names = self.names();
        let mut search = |read: &dyn Read, part: &str, table: Table| {
            let pages = scan_pages(read, table, keys::whole_table(), 256);
            for (key, value) in pages.flat_map(|page| page.expect("readable")) {
                let pair = [&key[..], &value[..]].concat();
                for (text, name) in &names {
                    if memmem::find(&pair, text.as_bytes()).is_some() {
                        let (data, key) = (data.display(), key.escape_ascii());
                        let place = format!("{data}: {part}, table {table}, key {key}");
                        found.entry(name.clone()).or_default().insert(place);
                    }
                }
            }
        };
        search(&journal, "journal", Table::Raft);
        for table in Table::ALL {
            search(&store, "store", table);
        }
    }

    /// Waits until each marker whose name `is_expected` lies in one of these folders.
    pub fn assert_found(&self, folders: &[&Path], is_expected: impl Fn(&str) -> bool) {
        let (start, mut found) = (Instant::now(), Found::new());
        loop {
            for folder in folders {
                self.search_files(folder, &mut found);
            }
            let mut missing = self.0.borrow().clone();
            missing.retain(|name| is_expected(name) && !found.contains_key(name));
            if missing.is_empty() {
                return;
            }
            assert!(start.elapsed() < ARRIVAL, "{folders:?} lack {missing:#?}");
            std::thread::sleep(pause(start.elapsed()));
        }
    }

    /// Checks that no Raft log in these data folders has the marker with this name.
    pub fn assert_not_in_journals(&self, folders: &[&Path], name: &str) {
        let mut found = Found::new();
        for folder in folders {
            self.search_files(&folder.join("db/journal"), &mut found);
        }
        assert_eq!(found.get(name), None, "{name}");
    }

    /// Checks the files of running nodes. A failure also names the keys.
    pub fn assert_none_in_files(&self, nodes: &mut [&mut Node]) {
        let mut found = Found::new();
        for node in nodes.iter() {
            self.search_files(&node.data, &mut found);
        }
        if !found.is_empty() {
            self.stop_and_search(nodes, &mut found);
        }
        assert!(found.is_empty(), "markers abroad: {found:#?}");
    }

    /// Stops the nodes, so that they write all that they meant to, and checks their files and keys.
    pub fn assert_none_after_stop(&self, nodes: &mut [&mut Node]) {
        self.assert_none_in_files(nodes);
        let mut found = Found::new();
        self.stop_and_search(nodes, &mut found);
        assert!(found.is_empty(), "markers abroad after a stop: {found:#?}");
    }

    fn stop_and_search(&self, nodes: &mut [&mut Node], found: &mut Found) {
        for node in nodes {
            node.stop();
            self.search_files(&node.data, found);
            self.search_store(&node.data, found);
        }
    }
}
