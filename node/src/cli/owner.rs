//! The command `owner`, which prints a link that makes somebody an owner. A cluster without an
//! owner also prints it at the start.

use std::sync::Arc;
use std::time::Duration;

use clap::Command;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::roles::has_owner;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::roles::OwnerLink;
use tokio::time::sleep;

use super::output::{json_lines, note, out, print_without_waiting};

const ADVICE: &str = "Open it to become an owner of this server. It works once, for a day";
/// The first and the maximum delay between attempts to store the link while the cluster starts.
const RETRY_DELAYS: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(5));

pub(super) fn command() -> Command {
    Command::new("owner").about(
        "Print a link that makes its user an owner of the cluster; the previous link stops working",
    )
}

pub(super) async fn run(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.submit::<OwnerLink>("/v1/owner-link", &()).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", reply.body.link)?;
    note!("{ADVICE}");
    Ok(())
}

/// Prints a link if this node has founded a cluster with accounts, and nobody is its owner.
pub(super) async fn print_first_link(running: Arc<Running>) {
    let lacks_owner = || !has_owner(running.placement().state());
    if running.sign_in.url().is_none() || !running.identity.founder || !lacks_owner() {
        return;
    }
    // Do not print the link under systemd: its journal would keep the secret, and has more readers
    // than the data folder.
    if std::env::var_os("JOURNAL_STREAM").is_some() {
        tracing::warn!("this server has no owner yet: get the link with `sudo folkmoot owner`");
        return;
    }
    let mut pause = RETRY_DELAYS.0;
    while lacks_owner() {
        if let Ok(link) = running.sign_in.owner_link(None).await {
            let text = format!("the owner's link: {}\n{ADVICE}", link.url);
            return print_without_waiting(std::io::stdout(), &text);
        }
        sleep(pause).await;
        pause = (pause * 2).min(RETRY_DELAYS.1);
    }
}
