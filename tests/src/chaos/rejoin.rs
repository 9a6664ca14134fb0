//! Nodes with damaged or lost data: the node refuses to run or repairs itself, and the operator
//! replaces a node that cannot run.

use std::time::Duration;

use anyhow::{Context, bail};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::field::{Field, PATIENCE};
use super::machine::Machine;

/// A node finds damage when it opens the store, or soon afterwards.
const FOUND: Duration = Duration::from_secs(8);
const LOOK: Duration = Duration::from_millis(200);

/// Starts a node with a damaged folder. If it refuses, a new node joins in its place.
///
/// # Errors
/// If the node neither runs nor reports a reason, or cannot join again.
pub async fn after_damage(
    field: &Field,
    machine: &Machine,
    damaged: &str,
) -> anyhow::Result<String> {
    machine.set_damaged(true);
    machine.start(&field.binary(), &[])?;
    let status = match machine.ends_within(FOUND).await? {
        Some(status) => status,
        None => match machine.becomes_ready(PATIENCE).await {
            Ok(()) => return Ok(format!("{damaged}: the node runs anyway")),
            // On a busy machine, the node needs longer to reach the damage.
            Err(unready) => machine.ends_within(LOOK).await?.ok_or(unready)?,
        },
    };
    if status.success() {
        bail!("{} ended with success on damaged data", machine.name());
    }
    let why = machine.last_words();
    anew(field, machine).await?;
    Ok(format!(
        "{damaged}: refused ({why}), replaced by a new node"
    ))
}

/// Kills a node and destroys its disk, at a moment when the cluster says that it survives this.
/// A new node joins in its place.
///
/// # Errors
/// If the cluster never says so, or the new node cannot join.
pub async fn after_disk_loss(field: &Field, machine: &Machine) -> anyhow::Result<String> {
    let end = Instant::now() + PATIENCE;
    while let Some(region) = fragile_region(machine).await? {
        if Instant::now() > end {
            bail!("the cluster does not promise to survive a lost disk: {region}");
        }
        sleep(LOOK).await;
    }
    machine.kill().await?;
    anew(field, machine).await?;
    Ok("replaced by a new node".to_owned())
}

/// A region that would not survive the loss of a node, as `region ls` shows it on this machine.
async fn fragile_region(machine: &Machine) -> anyhow::Result<Option<Value>> {
    let answer = machine.place()?.api.get("/v1/regions").await?;
    let regions = answer["regions"].as_array().context("no list of regions")?;
    let survives = |region: &Value| region["survives"] == "node" || region["survives"] == "region";
    Ok(regions.iter().find(|region| !survives(region)).cloned())
}

/// Replaces nodes that found changed bytes later, while reading them.
///
/// # Errors
/// If a node cannot join again.
pub async fn late(field: &Field) -> anyhow::Result<Vec<String>> {
    let mut said = Vec::new();
    for machine in field.machines.iter().filter(|machine| machine.gave_up()) {
        let why = machine.last_words();
        anew(field, machine).await?;
        said.push(format!("{} found the damage ({why})", machine.name()));
    }
    Ok(said)
}

/// Does what an operator does: empties the folder, joins a new node, and removes the
/// old one from the cluster.
async fn anew(field: &Field, machine: &Machine) -> anyhow::Result<()> {
    let before = number_of(field, machine).await?;
    machine.disk.wipe()?;
    machine.set_damaged(false);
    machine.start(&field.binary(), &field.invitation().await?)?;
    machine.becomes_ready(PATIENCE).await?;
    forget(field, before).await
}

/// The number of a machine's node in the cluster: the one with its name that has not
/// left.
async fn number_of(field: &Field, machine: &Machine) -> anyhow::Result<u64> {
    let api = field.founder()?.place()?.api;
    let nodes = api.get("/v1/nodes").await?;
    let nodes = nodes["nodes"].as_array().context("no list of nodes")?;
    let named = nodes.iter().filter(|node| node["name"] == machine.name());
    let numbers = named.filter_map(|node| node["node"].as_u64());
    numbers
        .max()
        .context("the cluster does not know the new node yet")
}

/// Runs `node decommission` for a dead node. The cluster refuses that until the founder
/// knows the new node.
async fn forget(field: &Field, node: u64) -> anyhow::Result<()> {
    let api = field.founder()?.place()?.api;
    let end = Instant::now() + PATIENCE;
    for step in ["drain", "remove?accept_loss=true"] {
        let path = format!("/v1/nodes/{node}/{step}");
        while let Err(error) = api.post(&path, &json!({})).await {
            if Instant::now() > end {
                let shards = api.get("/v1/shards").await.unwrap_or(Value::Null);
                return Err(error).with_context(|| format!("{step} of the old node: {shards}"));
            }
            sleep(LOOK).await;
        }
    }
    Ok(())
}
