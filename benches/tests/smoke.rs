//! Runs the benchmark as a process, against the `folkmoot` that `make bench` builds beside it.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// The JSON report of the benchmark with `args`.
fn report(args: &[&str]) -> Value {
    let folder = tempfile::tempdir().expect("a folder");
    let output = Command::new(env!("CARGO_BIN_EXE_folkmoot-bench"))
        .args(args)
        .arg("--json")
        .arg("--data")
        .arg(folder.path())
        .output()
        .expect("the benchmark runs");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}");
    let left = std::fs::read_dir(folder.path()).expect("the folder");
    assert_eq!(left.count(), 0, "the benchmark leaves nothing behind");
    serde_json::from_slice(&output.stdout).expect("JSON")
}

/// Small but complete: creates a cluster, groups and sixteen users; every message is
/// committed and delivered once; nothing is left behind.
#[test]
fn the_benchmark_measures_a_real_node() {
    let args = ["path", "--only", "folkmoot", "--replicas", "1"];
    let size = ["--runs", "1", "--seconds", "1", "--groups", "3"];
    let report = report(&[&args[..], &size].concat());
    let row = &report["rows"][0];
    assert_eq!(row["peer"], "folkmoot");
    assert_eq!(row["replicas"], 1);
    let cells = row["cells"].as_array().expect("measurements");
    assert_eq!(cells.len(), 5);
    for cell in cells {
        for figure in cell["figures"].as_array().expect("figures") {
            assert!(figure["median"].as_f64() > Some(0.0), "{cell}");
        }
        assert!(cell["server_cpu"]["median"].as_f64().is_some(), "{cell}");
    }
}

/// The run fails if an operation is refused or a listener misses an entry.
#[test]
fn the_measurements_that_only_folkmoot_has_run() {
    let args = ["path", "--quick", "--replicas", "1", "--seconds", "0.5"];
    let cells = ["--groups", "3", "--cells", "mixed,largest,fanout"];
    let report = report(&[&args[..], &cells].concat());
    let cells = report["rows"][0]["cells"].as_array().expect("measurements");
    assert_eq!(cells.len(), 3);
    assert_eq!(cells[0]["figures"][1]["figure"], "cpu_micros");
    assert!(cells[0]["figures"][1]["median"].as_f64() > Some(0.0));
}

#[test]
fn the_parts_of_a_message_are_measured() {
    let report = report(&["costs", "--quick"]);
    for part in ["commit", "read_mark", "sign_in"] {
        assert!(report["micros"][part].as_f64() > Some(0.0), "{report}");
    }
    for size in ["small", "large"] {
        let arrival = &report["micros"]["app"][size]["arrival"];
        assert!(arrival.as_f64() > Some(0.0), "{report}");
    }
}

#[test]
fn the_memory_of_each_node_is_measured_beside_new_groups() {
    let report = report(&["groups", "--groups", "30", "--messages", "1"]);
    for node in 0..3 {
        assert!(report["after"][node].as_u64() > Some(0), "{report}");
    }
}

#[test]
fn commits_are_measured_until_expired_messages_have_left_the_disk() {
    let report = report(&["expiry", "--mb", "50", "--purge-every", "2"]);
    assert!(report["before"].as_u64() > Some(50_000_000), "{report}");
    assert!(report["commits"].as_u64() > Some(0), "{report}");
}

#[test]
fn two_builds_are_compared_in_turns() {
    let bench = Path::new(env!("CARGO_BIN_EXE_folkmoot-bench"));
    let baseline = bench.with_file_name("folkmoot").display().to_string();
    let args = ["path", "--only", "folkmoot", "--baseline", &baseline];
    let size = ["--replicas", "1", "--runs", "2", "--seconds", "1"];
    let report = report(&[&args[..], &size, &["--cells", "latency"]].concat());
    let ratios = report["ratios"].as_array().expect("ratios");
    let cpu = ratios.iter().find(|ratio| ratio["figure"] == "cpu_micros");
    let cpu = cpu.expect("a ratio of CPU per message");
    assert_eq!(cpu["to"], format!("baseline {baseline}"));
    assert_eq!(cpu["runs"].as_array().map(Vec::len), Some(2));
}

#[test]
fn all_listeners_receive_all_messages() {
    let hosts = "websocket,websocket-no-window,quic,floor-tcp,floor-tls,floor-quic";
    let args = ["fanout", "--only", hosts, "--listeners", "20"];
    let report = report(&[&args[..], &["--rates", "50", "--seconds", "1"]].concat());
    let cells = report["cells"].as_array().expect("measurements");
    assert_eq!(cells.len(), 12);
    for cell in cells {
        assert_eq!(cell["lost"], 0, "{cell}");
        assert!(cell["deliveries_per_second"].as_f64() > Some(0.0), "{cell}");
        assert!(cell["delay_ms"]["p99"].as_f64() > Some(0.0), "{cell}");
    }
}

/// A run fails if a delivery is lost.
#[test]
fn many_listeners_and_busy_groups_are_compared_with_a_thousand() {
    for command in ["listeners", "busy-groups"] {
        let report = report(&[command, "--count=1000", "--rate=1000", "--seconds=1"]);
        assert!(report["ratio"].as_f64() > Some(0.0), "{report}");
    }
}

/// A run fails unless every viewer has every message once and in order.
#[test]
fn viewers_like_the_app_go_through_all_phases_of_a_room() {
    let size = ["--viewers=250", "--seconds=1", "--rewrites=2", "--slow=10"];
    let app = report(&[&["room"], &size[..]].concat());
    let rows = app["rows"].as_array().expect("rows");
    assert_eq!(rows.len(), 12, "{app}");
    assert!(rows[1]["requests"]["MarkRead"].is_null(), "{app}");
    assert!(
        rows[2]["requests"]["MarkRead"].as_f64() > Some(0.0),
        "{app}"
    );
}

/// A run fails at a commit that is no message, a lost message, lost taps, or a wrong number of
/// viewers. It also fails at more than five frames a second. Signals and the chat make 4.5, and a
/// shorter run would leave no room for a heartbeat and a late frame.
#[test]
fn visitors_in_three_regions_watch_and_tap() {
    let report = report(&["room", "--watchers=120", "--regions=3", "--seconds=10"]);
    let (arrive, tap) = (&report["rows"][0], &report["rows"][3]);
    assert_eq!(arrive["commits"], 0, "{report}");
    assert_eq!(tap["entries"], 6, "{report}");
    assert!(tap["frames"].as_f64() > Some(1.0), "{report}");
    assert!(tap["hearts"]["fewest"].as_u64() > Some(0), "{report}");
}

#[test]
fn idle_connections_stay_and_are_measured() {
    let args = [
        "connections",
        "--quick",
        "--only",
        "websocket,quic,floor-tcp",
    ];
    let report = report(&[&args[..], &["--connections", "30", "--groups", "3"]].concat());
    let rows = report["rows"].as_array().expect("rows");
    assert_eq!(rows.len(), 3);
    for row in rows {
        assert!(row["empty"].as_u64() > Some(0), "{row}");
    }
}

#[test]
fn a_file_is_read_through_another_region() {
    let report = report(&["download", "--mb", "10"]);
    for read in ["first", "cached"] {
        assert!(report[read]["seconds"].as_f64() > Some(0.0), "{report}");
    }
}

#[test]
fn an_upload_is_measured_with_its_replicas() {
    let report = report(&["upload", "--mb", "1", "--runs", "1"]);
    let row = &report["rows"][1];
    assert_eq!(row["nodes"], 3, "{report}");
    assert!(
        row["replicated_ms"]["median"].as_f64() > Some(0.0),
        "{report}"
    );
}

#[test]
fn a_call_is_measured() {
    let report = report(&["calls", "--viewers", "2", "--runs", "1", "--seconds", "2"]);
    for figure in [&report["picture"]["delivered"], &report["commits"]["mbit"]] {
        assert!(figure["median"].as_f64() > Some(0.0), "{report}");
    }
}
