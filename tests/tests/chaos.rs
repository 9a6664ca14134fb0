//! Short runs of `make chaos`: real nodes in their own namespaces. Without the
//! necessary privileges they fail, and say what to do.

use std::process::Command;

use serde_json::Value;

/// Runs the chaos test, which must find no violation. The counts in `seen` must be above zero.
fn passes(args: &[&str], seen: &[&str]) {
    let output = Command::new(env!("CARGO_BIN_EXE_folkmoot-chaos"))
        .args([
            "--node",
            env!("CARGO_BIN_EXE_folkmoot-under-test"),
            "--json",
        ])
        .args(args)
        .output()
        .expect("chaos runs");
    let said = String::from_utf8_lossy(&output.stdout);
    let complained = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}\n{complained}");
    let report: Value = serde_json::from_str(&said).expect("JSON");
    assert_eq!(report["violations"], serde_json::json!([]));
    let always = [
        "/faults/0/count",
        "/messages/acknowledged",
        "/files",
        "/entries_read",
    ];
    for seen in always.iter().chain(seen) {
        let count = report.pointer(seen).and_then(Value::as_u64);
        assert!(count.is_some_and(|count| count > 0), "{seen} in {said}");
    }
}

/// The demo's log with `FULL_SIZE`, and otherwise its first lines.
fn log_to_replay() -> String {
    let lines = match std::env::var_os("FULL_SIZE") {
        Some(_) => usize::MAX,
        None => 250,
    };
    let log = include_str!("../../demo/irc/2010-03-08.txt");
    log.split_inclusive('\n').take(lines).collect()
}

#[test]
fn nine_nodes_under_faults_lose_and_duplicate_nothing() {
    let folder = tempfile::tempdir().expect("a folder");
    let log = folder.path().join("log.txt");
    std::fs::write(&log, log_to_replay()).expect("written");
    let logs = format!("--logs={}", log.display());
    let faults = "--faults=kill,pause,isolate,mute,loss,no-routes,region-cut,clock-far,disk-full";
    passes(
        &["--seconds=20", "--seed=5", faults, &logs],
        &["/replay/entries"],
    );
}

/// One disk is lost. With `FULL_SIZE`, several are lost one after the other, and nodes are killed.
fn three_nodes_with_default_settings_survive_a_lost_disk(regions: &str) {
    let [seconds, faults] = match std::env::var_os("FULL_SIZE") {
        Some(_) => ["--seconds=45", "--faults=disk-loss,kill"],
        None => ["--seconds=1", "--faults=disk-loss"],
    };
    let args = [
        "--defaults",
        regions,
        "--seed=5",
        "--rate=6",
        seconds,
        faults,
    ];
    passes(&args, &[]);
}

#[test]
fn a_lost_disk_loses_no_file_in_one_region() {
    three_nodes_with_default_settings_survive_a_lost_disk("1");
}

#[test]
fn a_lost_disk_loses_no_file_in_three_regions() {
    three_nodes_with_default_settings_survive_a_lost_disk("3");
}
