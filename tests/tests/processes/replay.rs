//! Three regions as real processes replay a real channel: runs `folkmoot demo` without
//! a browser, and checks its exports instead of its own report.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::full_size;
use super::log::{bundled, check_one_log, check_speakers, regions, said, said_in};
use super::node::command;

/// The export of the group from each region, and the report.
fn replayed(file: &Path, extra: &[&str]) -> (Vec<String>, Value) {
    let folder = tempfile::tempdir().expect("a folder");
    let output = command()
        .args(["demo", "--headless", "--exit", "--replay"])
        .arg(file)
        .arg("--export")
        .arg(folder.path())
        .args(extra)
        .output()
        .expect("the demo runs");
    assert!(
        output.status.success(),
        "{}\n{}",
        String::from_utf8_lossy(&output.stdout),
        String::from_utf8_lossy(&output.stderr)
    );
    let name = file.file_stem().and_then(|name| name.to_str());
    let report = fs::read(folder.path().join("report.json")).expect("the report");
    let report = serde_json::from_slice(&report).expect("JSON");
    (regions(folder.path(), name.expect("a name")), report)
}

/// Lines are sent one at a time, which is slow, so only `FULL_SIZE` replays the whole log.
#[test]
fn three_regions_have_the_log_in_the_order_of_the_file() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("channel.txt");
    let whole = fs::read_to_string(bundled()).expect("the log");
    let lines = (whole.split_inclusive('\n')).take(if full_size() { usize::MAX } else { 250 });
    fs::write(&file, lines.collect::<String>()).expect("written");
    let (regions, _) = replayed(&file, &["--wan", "0.1"]);
    assert_eq!(regions.len(), 3);
    let log = check_one_log(&regions);
    assert_eq!(said_in(&log), said(&file));
}

#[test]
fn pipelined_over_six_nodes_each_line_once_and_each_speaker_in_order() {
    let (regions, report) = replayed(
        &bundled(),
        &["--wan", "0", "--pipelined", "--nodes-per-region", "2"],
    );
    assert_eq!(regions.len(), 3);
    check_speakers(&said_in(&check_one_log(&regions)), &said(&bundled()));
    // One copy per region. Nodes that wait for a processor send the same entries in more packets,
    // and more heartbeats, so this test runs alone: see .config/nextest.toml.
    let ratio = report["bytes"]["ratio"].as_f64().expect("a ratio");
    assert!(
        ratio <= 1.3,
        "{ratio} bytes between regions to one of entries"
    );
}
