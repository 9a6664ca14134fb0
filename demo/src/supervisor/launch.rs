//! Starts one node as a process.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_ops::AdminClient;
use serde_json::json;

use super::process::Process;

/// A node that does not answer within this time is not ready.
const TIMEOUT: Duration = Duration::from_secs(2);

/// The settings with which a node is started. The caller supplies the command: the program
/// `folkmoot`, or a wrapper that executes it, for example in another network or with another clock.
#[derive(Debug, Clone)]
pub struct Launch {
    /// Its data folder.
    pub data: PathBuf,
    /// The file for its log.
    pub log: PathBuf,
    /// Address for clients and other nodes.
    pub listen: SocketAddr,
    /// Address for gossip.
    pub gossip: SocketAddr,
    /// Address of its admin API.
    pub admin: SocketAddr,
    /// All other flags.
    pub flags: Vec<String>,
}

impl Launch {
    fn with_flags(&self, mut command: Command, verb: &str) -> Command {
        command
            .arg(verb)
            .arg(format!("--data={}", self.data.display()))
            .arg(format!("--listen={}", self.listen))
            .arg(format!("--gossip={}", self.gossip))
            .arg(format!("--admin={}", self.admin))
            .args(&self.flags)
            .stdout(Stdio::null());
        command
    }

    /// Creates a cluster with this node as its founder.
    ///
    /// # Errors
    /// When `folkmoot init` fails.
    pub fn init(&self, command: Command) -> anyhow::Result<()> {
        let output = self.with_flags(command, "init").output();
        let output = output.context("creating a cluster")?;
        let said = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "init failed: {said}");
        Ok(())
    }

    /// Starts the node. `once` has additional flags for this start only.
    ///
    /// # Errors
    /// As [`Process::start`].
    pub fn start(&self, command: Command, once: &[String]) -> anyhow::Result<Process> {
        // A node that was killed has left this file.
        let _ = std::fs::remove_file(self.data.join("running.json"));
        Process::start(self.with_flags(command, "start").args(once), &self.log)
    }

    /// The flags with which another node joins through this one.
    ///
    /// # Errors
    /// When this node returns no token.
    pub async fn invitation(&self) -> anyhow::Result<Vec<String>> {
        let api = AdminClient::at(self.admin, true)?.sharing_files();
        let answer = api.post("/v1/tokens", &json!({ "region": "" })).await?;
        let token = answer["token"]
            .as_str()
            .context("the node returned no join token")?;
        Ok(vec![
            format!("--join={}", self.listen),
            format!("--token={token}"),
        ])
    }

    /// Asks the node whether it is ready.
    ///
    /// # Errors
    /// The reasons why it is not.
    pub async fn ready(&self) -> Result<(), String> {
        static HTTP: LazyLock<reqwest::Result<reqwest::Client>> = LazyLock::new(|| {
            let http = reqwest::Client::builder().no_proxy().timeout(TIMEOUT);
            // No connection pool: a pooled connection may lead to a node that has been killed
            // since.
            http.pool_max_idle_per_host(0).build()
        });
        let http = HTTP.as_ref().map_err(ToString::to_string)?;
        let url = format!("http://{}/readyz", self.admin);
        match http.get(url).send().await {
            Ok(answer) if answer.status().is_success() => Ok(()),
            Ok(answer) => Err(answer.text().await.unwrap_or_default().trim().to_owned()),
            Err(_) => Err("no answer".to_owned()),
        }
    }
}
