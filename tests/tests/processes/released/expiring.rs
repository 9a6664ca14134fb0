//! Data of releases whose sessions and messages expire. Its programs run with a clock from
//! libfaketime, so that today's date plays no part.

use std::ffi::OsStr;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use folkmoot_demo::supervisor::clean_command;
use folkmoot_tests::chaos::enclosure::faketime;
use tempfile::TempDir;

use super::{REGIONS, ports, released, unpack, wait_until_ready};
use crate::node::{Node, command};

/// When the data of a release was made, in seconds since 1970.
fn made_at(commit: &str) -> i128 {
    match commit {
        "58b039a" => 1_760_011_200, // 2025-10-09 12:00 UTC
        _ => 1_755_000_000,         // 2025-08-12 12:00 UTC
    }
}

/// The unpacked `three-regions.tar.gz` of such a release.
pub struct Expiring {
    folder: TempDir,
    /// The first port of `eu`.
    first_port: u16,
    /// When the data was made, in seconds since 1970.
    made: i128,
    /// Seconds from the real clock to that of the programs.
    offset: i128,
}

impl Expiring {
    /// The clock starts two hours after the data was made.
    pub fn unpack(commit: &str, first_port: u16) -> Self {
        let mut data = Self {
            folder: unpack(&released(commit).join("three-regions.tar.gz")),
            first_port,
            made: made_at(commit),
            offset: 0,
        };
        data.set_age(2 * 3_600);
        data
    }

    /// Sets the clock of the programs that start afterwards.
    pub fn set_age(&mut self, seconds: i128) {
        let now = SystemTime::now().duration_since(UNIX_EPOCH);
        self.offset = self.made + seconds - i128::from(now.expect("a clock").as_secs());
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// The `url` of the cluster: the `local_http` of `eu`.
    pub fn url(&self) -> String {
        format!("http://localhost:{}", self.first_port + 3)
    }

    /// A program in the unpacked folder, with the clock.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = clean_command(program);
        command
            // The nodes continue the backup in their working folder.
            .current_dir(self.folder.path())
            .env("LD_PRELOAD", faketime().expect("libfaketime"))
            .env("FAKETIME", format!("{:+}", self.offset))
            .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
            .env("NO_FAKE_STAT", "1")
            .env("TZ", "UTC");
        // A backup in a bucket takes its account from these.
        for (name, _) in std::env::vars_os() {
            if name.to_string_lossy().starts_with("AWS_") {
                command.env_remove(name);
            }
        }
        command
            .env("AWS_ACCESS_KEY_ID", "test")
            .env("AWS_SECRET_ACCESS_KEY", "test-secret")
            .env("NO_PROXY", "127.0.0.1,localhost")
            .env("no_proxy", "127.0.0.1,localhost");
        command
    }

    pub fn folkmoot(&self) -> Command {
        self.command(command().get_program())
    }

    /// Starts the three nodes with these flags too, and waits until they are ready.
    pub fn start_regions(&self, more: &[&str]) -> Vec<Node> {
        let first_ports = (self.first_port..).step_by(10);
        let start = |(region, port)| self.start(region, port, &format!("--region={region}"), more);
        wait_until_ready(REGIONS.into_iter().zip(first_ports).map(start).collect())
    }

    /// Starts the folder `restored` in the place of `eu`, and waits until it is ready.
    pub fn start_restored(&self, more: &[&str]) -> Vec<Node> {
        let config = "--config=restored/restored.toml";
        wait_until_ready(vec![self.start("restored", self.first_port, config, more)])
    }

    fn start(&self, name: &str, first_port: u16, flag: &str, more: &[&str]) -> Node {
        let url = format!("--url={}", self.url());
        let http = format!("--local-http=127.0.0.1:{}", first_port + 3);
        let flags = [
            flag,
            &url,
            &http,
            "--swim=lan",
            "--acme=off",
            "--link-previews=off",
        ];
        let (data, flags) = (self.path(name), [&flags, more].concat());
        let node = Node::spawn_at(ports(first_port), self.folkmoot(), &data, &flags, &[]);
        // Some versions of libfaketime leave these behind when their process is killed.
        for name in ["faketime_shm", "sem.faketime_sem"] {
            let _ = fs::remove_file(format!("/dev/shm/{name}_{}", node.at.pid));
        }
        node
    }
}
