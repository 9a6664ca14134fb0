//! The release 58b039a: three nodes without a bucket, their files, and a backup in a folder.

use std::fs;

use super::REGIONS;
use super::programs::{JWT_SECRET, Release};

/// The data keeps the path of its backup, so that path is the same on every machine.
const BACKUP: &str = "/proc/self/cwd/backup";
const VALUES: &str = "expected/values.jsonl";

fn unpack() -> Release {
    Release::unpack("58b039a", 28650)
}

/// The nodes call `hook.mjs`, and the programs sign their own tokens.
fn flags() -> [String; 2] {
    [
        "--outgoing-networks=127.0.0.1".to_owned(),
        format!("--jwt-secret={JWT_SECRET}"),
    ]
}

#[test]
fn its_data_and_files_open_whole_and_its_program_passes() {
    let release = unpack();
    let _hook = release.start_services("hook.mjs");
    for region in REGIONS {
        let verified = release.json(&["node", "verify", "--data", region]);
        assert_eq!(verified["opens"], true, "{region}");
    }
    let flags = flags();
    let _nodes = (release.data).start_regions(&flags.each_ref().map(String::as_str));
    release.passes(&["read.mjs", VALUES, "eu", "us", "ap"]);
    release.passes(&["program.mjs"]);
}

#[test]
fn its_backup_restores_with_all_files() {
    let release = unpack();
    for region in REGIONS {
        fs::remove_dir_all(release.data.path(region)).expect("a folder");
    }
    release.json(&["backup", "check", BACKUP, "--key=recovery.txt", "--deep"]);
    release.json(&[
        "restore",
        BACKUP,
        "--key=recovery.txt",
        "--data=restored",
        "--require-files",
    ]);
    let flags = flags();
    let _node = (release.data).start_restored(&flags.each_ref().map(String::as_str));
    release.passes(&["read.mjs", VALUES, "eu"]);
}
