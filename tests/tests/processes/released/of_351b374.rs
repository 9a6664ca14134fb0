//! The release 351b374. Its own programs compare the values; these tests give them a cluster.
//!
//! With `FULL_SIZE`, the cluster also starts again after 400 days.

use serde_json::Value;

use super::programs::Release;
use super::{REGIONS, read};
use crate::full_size;

const BACKUP: &str = "s3://bucket/backup?endpoint=http://127.0.0.1:28630";
/// The nodes call `services.mjs`.
const FLAGS: &[&str] = &["--outgoing-networks=127.0.0.1"];

fn unpack() -> Release {
    Release::unpack("351b374", 28600)
}

fn restore(release: &Release) {
    release.json(&[
        "restore",
        BACKUP,
        "--key=recovery.txt",
        "--data=restored",
        "--require-files",
    ]);
}

#[test]
fn its_data_and_devices_open_whole() {
    let mut release = unpack();
    let _services = release.start_services("services.mjs");
    restore(&release);
    for region in REGIONS {
        let verified = release.json(&["node", "verify", "--data", region]);
        assert_eq!(verified["opens"], true, "{region}");
    }
    release.json(&["audit", "verify", "expected/audit.jsonl"]);

    let mut nodes = release.data.start_regions(FLAGS);
    release.passes(&["read.mjs", "expected", "soon"]);
    release.json(&["--at-admin", &nodes[0].at.admin, "backup", "now"]);
    if full_size() {
        for mut node in nodes.drain(..) {
            assert!(node.stop().success());
        }
        release.data.set_age(400 * 86_400);
    }
    release.json(&["backup", "check", "--deep", BACKUP, "--key=recovery.txt"]);
    if full_size() {
        nodes.extend(release.data.start_regions(FLAGS));
        release.passes(&["read.mjs", "expected", "later"]);
    }
    release.passes(&["write.mjs"]);
}

#[test]
fn its_backup_restores_and_keeps_an_erasure() {
    let release = unpack();
    let _services = release.start_services("services.mjs");
    let given: Value = serde_json::from_str(&read(&release.data.path("given.json"))).expect("JSON");
    let at = format!("--at={}", given["beforeErasure"].as_str().expect("a time"));
    release.json(&[
        "restore",
        BACKUP,
        "--key=recovery.txt",
        "--data=earlier",
        &at,
    ]);
    let erased = read(&release.data.path("earlier/erased.json"));
    let ivy = given["users"]["ivy"].as_str().expect("an id");
    assert!(erased.contains(ivy), "{erased}");

    restore(&release);
    let _node = release.data.start_restored(FLAGS);
    release.passes(&["read.mjs", "expected", "restored"]);
}
