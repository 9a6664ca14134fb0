//! `login`, `logout` and `console`, and the saved login with which other commands reach a cluster.

use std::io::IsTerminal;
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use clap::{ArgMatches, Args};
use folkmoot_cluster::environment::SystemRandom;
use folkmoot_node_admin::api_keys;
use folkmoot_ops::api::keys::RevokedKey;
use folkmoot_ops::api::session::{ConsoleLink, LoginCode, NewLogin, Session};
use folkmoot_ops::{AdminClient, Folder};
use folkmoot_transport::Trust;
use serde::{Deserialize, Serialize};

use super::output::{json_or_text, note, out};
use super::table;

const FILE: &str = "login.json";
/// Interval at which `login` asks whether the person has confirmed the code.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum number of consecutive failed requests while `login` waits for the confirmation.
const FAILURES_MAX: u32 = 5;

/// What `login` saves.
#[derive(Serialize, Deserialize)]
struct Saved {
    url: String,
    key: String,
    /// The pinned fingerprint of the server's certificate, if no authority has signed it.
    fingerprint: Option<String>,
}

/// Let the commands on this machine act with your role in a cluster, for 30 days
#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// Address of the app, such as chat.example.org
    #[arg(value_name = None)]
    address: String,
    #[arg(from_global)]
    fingerprint: Option<String>,
    #[arg(from_global)]
    json: bool,
}

fn folder() -> Option<Folder> {
    let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty());
    let home = || Some(PathBuf::from(variable("HOME")?).join(".config"));
    let base = variable("XDG_CONFIG_HOME")
        .map(PathBuf::from)
        .or_else(home)?;
    Some(Folder::new(base.join("folkmoot")))
}

fn saved() -> anyhow::Result<Option<Saved>> {
    let Some(folder) = folder().filter(|folder| folder.path().join(FILE).exists()) else {
        return Ok(None);
    };
    let saved = serde_json::from_str(&folder.read(FILE)?).with_context(|| {
        let path = folder.path().join(FILE);
        format!("{} is damaged: run `folkmoot login` again", path.display())
    })?;
    Ok(Some(saved))
}

fn trust(fingerprint: Option<&String>) -> anyhow::Result<Trust> {
    let Some(text) = fingerprint.filter(|text| !text.is_empty()) else {
        return Ok(Trust::Public);
    };
    Ok(Trust::Pinned(text.parse().context("--fingerprint")?))
}

/// The API key in `FOLKMOOT_KEY`, which scripts set.
pub(super) fn key_of_script() -> Option<String> {
    let key = std::env::var("FOLKMOOT_KEY").ok()?;
    Some(key.trim().to_owned()).filter(|key| !key.is_empty())
}

/// Creates the client for a URL in `--at-admin`. The saved key is sent only to the address for
/// which it was saved.
pub(super) fn client_of_url(url: &str, matches: &ArgMatches) -> anyhow::Result<AdminClient> {
    let (json, fingerprint) = (matches.get_flag("json"), matches.get_one("fingerprint"));
    let api = AdminClient::remote(url, &trust(fingerprint)?, json)?;
    if let Some(key) = key_of_script() {
        return Ok(api.with_key(key));
    }
    match saved()?.filter(|saved| api.origin() == Some(saved.url.as_str())) {
        Some(saved) => saved.client(matches),
        None => anyhow::bail!(
            "there is no key for {url}: run `folkmoot login {url}`, or set FOLKMOOT_KEY"
        ),
    }
}

/// The client of the saved login, if there is one.
pub(super) fn saved_client(matches: &ArgMatches) -> anyhow::Result<Option<AdminClient>> {
    let Some(saved) = saved()? else {
        return Ok(None);
    };
    // Show the address, so that nobody mistakes the remote cluster for a node on this machine.
    if std::io::stderr().is_terminal() {
        note!("at {}", saved.url);
    }
    saved.client(matches).map(Some)
}

impl Saved {
    fn client(self, matches: &ArgMatches) -> anyhow::Result<AdminClient> {
        let fingerprint = matches.get_one("fingerprint").or(self.fingerprint.as_ref());
        let api = AdminClient::remote(&self.url, &trust(fingerprint)?, matches.get_flag("json"))?;
        Ok(api.with_key(self.key))
    }
}

pub(super) async fn login(flags: Flags) -> anyhow::Result<()> {
    let folder = folder().context("there is no place for the key: set HOME")?;
    let fingerprint = flags.fingerprint.as_ref();
    let api = AdminClient::remote(&flags.address, &trust(fingerprint)?, flags.json)?;
    let url = api.origin().unwrap_or_default().to_owned();
    let key = api_keys::generate(&SystemRandom);
    let hash = hex::encode(api_keys::hash_of_limited(&key));
    let request = NewLogin {
        hash,
        device: device(),
    };
    let asked = api.submit::<LoginCode>("/v1/logins", &request).await?.body;
    note!(
        "Open {}/console/#/login and type this code:\n\n    {}\n",
        asked.console.as_deref().unwrap_or(&url),
        asked.code
    );
    let mut failures = 0;
    loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        match api.submit::<LoginCode>("/v1/logins", &request).await {
            Ok(reply) if reply.body.confirmed => break,
            Ok(_) => failures = 0,
            Err(error) if failures == FAILURES_MAX => return Err(error),
            Err(_) => failures += 1,
        }
    }
    let saved = Saved {
        url: url.clone(),
        key: key.clone(),
        fingerprint: fingerprint.cloned(),
    };
    let mut builder = std::fs::DirBuilder::new();
    let created = builder.recursive(true).mode(0o700).create(folder.path());
    created.with_context(|| format!("cannot create {}", folder.path().display()))?;
    folder.write(FILE, &serde_json::to_vec_pretty(&saved)?)?;
    let api = api.with_key(key);
    let session = api.read::<Session>("/v1/session", &[]).await?;
    let line = format!(
        "The commands on this machine now go to {url}, with the role {}. `folkmoot logout` ends that",
        session.body.role.name()
    );
    json_or_text(api.json, &session.json, &line)
}

/// The name of this machine, as shown to the person who confirms the code.
fn device() -> String {
    let user = std::env::var("USER").unwrap_or_else(|_| "somebody".to_owned());
    let host = std::fs::read_to_string("/etc/hostname").unwrap_or_default();
    match host.trim() {
        "" => format!("{user} on {}", std::env::consts::OS),
        host => format!("{user}@{host}"),
    }
}

pub(super) async fn logout(args: &ArgMatches) -> anyhow::Result<()> {
    let (Some(folder), Some(saved)) = (folder(), saved()?) else {
        return out!("this machine has no login");
    };
    let url = saved.url.clone();
    let api = saved.client(args)?;
    let revoked = api.submit::<RevokedKey>("/v1/logout", &()).await;
    std::fs::remove_file(folder.path().join(FILE)).context("cannot remove the saved key")?;
    if let Err(error) = revoked {
        note!(
            "{url} has not revoked the key: {error:#}. An owner can check that with `folkmoot key ls`"
        );
    }
    out!("this machine has forgotten its key for {url}")
}

pub(super) async fn console(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.submit::<ConsoleLink>("/v1/console-link", &()).await?;
    json_or_text(api.json, &reply.json, &table::text(&reply.body.link))
}
