//! Releases that come with programs of their own, which compare the values.

use std::fs;
use std::net::TcpStream;
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

use folkmoot_demo::supervisor::Process;
use serde_json::Value;

use super::expiring::Expiring;
use super::released;
use crate::node::{command, json, until};

/// The secret with which the programs sign tokens for their users.
pub const JWT_SECRET: &str = "a test secret that signs the tokens of this fixture";

/// The data, and beside it the programs with the TypeScript SDK of this checkout.
pub struct Release {
    pub data: Expiring,
    first_port: u16,
}

impl Release {
    pub fn unpack(commit: &str, first_port: u16) -> Self {
        let data = Expiring::unpack(commit, first_port);
        let release = released(commit);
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
        Self { data, first_port }
    }

    /// Starts the program that plays the other systems, such as the receiver of a hook.
    pub fn start_services(&self, program: &str) -> Process {
        let mut node = Command::new("node");
        node.arg(program).current_dir(self.data.path(""));
        let services = Process::start(&mut node, &self.data.path("services.log"));
        let mut services = services.expect("Node is installed");
        until("the services", || {
            services.must_run().expect("the services run");
            TcpStream::connect(("127.0.0.1", self.first_port + 30)).ok()
        });
        services
    }

    /// Runs a program of the release, which prints what differs.
    pub fn passes(&self, args: &[&str]) {
        let admin = format!("127.0.0.1:{}", self.first_port + 2);
        let status = (self.data.command("node"))
            .args(args)
            .env("FOLKMOOT", command().get_program())
            .env("FOLKMOOT_AT_ADMIN", admin)
            .env("JWT_SECRET", JWT_SECRET)
            // With this, a program would overwrite the expected values.
            .env_remove("WRITE")
            .status();
        assert!(status.expect("Node is installed").success(), "{args:?}");
    }

    /// Runs a command that must succeed.
    pub fn json(&self, args: &[&str]) -> Value {
        let output = self.data.folkmoot().arg("--json").args(args).output();
        json(&output.expect("the command runs"))
    }
}
