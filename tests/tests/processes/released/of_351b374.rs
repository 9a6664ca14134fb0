//! The release 351b374. Its own programs compare the values; these tests give them a cluster.
//!
//! With `FULL_SIZE`, the cluster also starts again after 400 days.

use std::fs;
use std::net::TcpStream;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use folkmoot_demo::supervisor::Process;
use serde_json::Value;

use super::expiring::Expiring;
use super::{REGIONS, read, released};
use crate::full_size;
use crate::node::{command, json, until};

const COMMIT: &str = "351b374";
const BACKUP: &str = "s3://bucket/backup?endpoint=http://127.0.0.1:28630";
/// The nodes call `services.mjs`.
const FLAGS: &[&str] = &["--outgoing-networks=127.0.0.1"];

/// The data, and beside it the programs with the TypeScript SDK of this checkout.
struct Release {
    data: Expiring,
}

impl Release {
    fn unpack() -> Self {
        let data = Expiring::unpack(COMMIT, 28600);
        let release = released(COMMIT);
        // Copies, because Node looks for packages beside the target of a link.
        for program in fs::read_dir(release.join("programs")).expect("a folder") {
            let program = program.expect("a file");
            let copy = data.path("").join(program.file_name());
            fs::copy(program.path(), copy).expect("a copy");
        }
        let link = |target: &Path, name: &str| symlink(target, data.path(name)).expect("a link");
        link(&release.join("expected"), "expected");
        link(&release.join("expected/given.json"), "given.json");

        let sdk = release.join("../../../client-sdk/web");
        fs::create_dir_all(data.path("node_modules/@folkmoot")).expect("a folder");
        link(&sdk, "node_modules/@folkmoot/client");
        for package in ["node_modules/fflate", "node_modules/node-sqlite3-wasm"] {
            let installed = sdk.join(package);
            assert!(installed.is_dir(), "run `make deps-npm` for {package}");
            link(&installed, package);
        }
        Self { data }
    }

    /// Starts the bucket, the application's check, the hook and the provider.
    fn start_services(&self) -> Process {
        let mut node = Command::new("node");
        node.arg("services.mjs").current_dir(self.data.path(""));
        let services = Process::start(&mut node, &self.data.path("services.log"));
        let mut services = services.expect("Node is installed");
        until("the services", || {
            services.must_run().expect("the services run");
            TcpStream::connect("127.0.0.1:28630").ok()
        });
        services
    }

    /// Runs a program of the release, which prints what differs.
    fn passes(&self, args: &[&str]) {
        let status = (self.data.command("node"))
            .args(args)
            .env("FOLKMOOT", command().get_program())
            .env("FOLKMOOT_AT_ADMIN", "127.0.0.1:28602")
            // With this, a program would overwrite the expected values.
            .env_remove("WRITE")
            .status();
        assert!(status.expect("Node is installed").success(), "{args:?}");
    }

    /// Runs a command that must succeed.
    fn json(&self, args: &[&str]) -> Value {
        let output = self.data.folkmoot().arg("--json").args(args).output();
        json(&output.expect("the command runs"))
    }

    /// The same, and keeps the output for `shapes.mjs`.
    fn note(&self, command: &str, flags: &[&str]) -> Value {
        let args: Vec<&str> = command.split(' ').chain(flags.iter().copied()).collect();
        let output = self.json(&args);
        let file = self.data.path(&format!("{command}.json"));
        fs::write(file, output.to_string()).expect("a file");
        output
    }

    fn restore(&self) {
        let flags = [
            BACKUP,
            "--key=recovery.txt",
            "--data=restored",
            "--require-files",
        ];
        self.note("restore", &flags);
    }
}

#[test]
fn its_commands_flags_keys_and_exports_remain() {
    Release::unpack().passes(&["shapes.mjs", "expected", "names"]);
}

#[test]
fn its_data_and_devices_open_whole_and_its_program_passes() {
    let mut release = Release::unpack();
    let _services = release.start_services();
    release.restore();
    for region in REGIONS {
        let verified = release.note("node verify", &["--data", region]);
        assert_eq!(verified["opens"], true, "{region}");
    }
    release.json(&["audit", "verify", "expected/audit.jsonl"]);

    let mut nodes = release.data.start_regions(FLAGS);
    release.passes(&["read.mjs", "expected", "soon"]);
    release.passes(&["shapes.mjs", "expected", "reads"]);
    release.json(&["--at-admin", &nodes[0].at.admin, "backup", "now"]);
    if full_size() {
        for mut node in nodes.drain(..) {
            assert!(node.stop().success());
        }
        release.data.set_age(400 * 86_400);
    }
    release.note("backup check --deep", &[BACKUP, "--key=recovery.txt"]);
    if full_size() {
        nodes.extend(release.data.start_regions(FLAGS));
        release.passes(&["read.mjs", "expected", "later"]);
    }
    release.passes(&["program.mjs"]);
    release.passes(&["shapes.mjs", "expected", "changes"]);
}

#[test]
fn its_backup_restores_and_keeps_an_erasure() {
    let release = Release::unpack();
    let _services = release.start_services();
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

    release.restore();
    let _node = release.data.start_restored(FLAGS);
    release.passes(&["read.mjs", "expected", "restored"]);
}
