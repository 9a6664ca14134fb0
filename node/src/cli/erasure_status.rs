//! `user erase --status`.

use folkmoot_backup::calendar::second;
use folkmoot_ops::AdminClient;
use serde_json::Value;

use super::output::{json_lines, out};
use super::table::text;

/// `person`: a part of a path, such as the id.
pub(super) async fn run(api: &AdminClient, person: &str) -> anyhow::Result<()> {
    let status = api.get(&format!("/v1/people/{person}/erasure")).await?;
    if api.json {
        return json_lines(&status);
    }
    let id = text(&status["id"]);
    match status["state"].as_str().unwrap_or_default() {
        "certified" => print_certificate(&id, &status["certificate"]),
        "purging" => print_purges(&id, &status),
        "held" => out!("{id} is disabled. The erasure waits for the end of a hold"),
        "waiting" => out!("The erasure of {id} waits: {}", text(&status["detail"])),
        _ => out!(
            "Erasing {id}: {} of {} groups are done",
            status["groups_done"],
            status["groups"]
        ),
    }
}

fn time(ms: &Value) -> String {
    second(ms.as_u64().unwrap_or_default())
}

fn print_purges(id: &str, status: &Value) -> anyhow::Result<()> {
    out!("{id} is erased. The certificate follows when all nodes have purged their files:")?;
    for (node, purged) in status["nodes"].as_object().into_iter().flatten() {
        match &purged["purged_ms"] {
            Value::Null => out!("  node {node}: not yet ({})", text(&purged["detail"]))?,
            ms => out!("  node {node}: {}", time(ms))?,
        }
    }
    match &status["backup_error"] {
        Value::Null => Ok(()),
        error => out!("It also waits for the backup: {}", text(error)),
    }
}

fn print_certificate(id: &str, certificate: &Value) -> anyhow::Result<()> {
    out!("Certificate of the erasure of {id}")?;
    out!("  begun: {}", time(&certificate["begun_ms"]))?;
    out!("  gone from all groups: {}", time(&certificate["swept_ms"]))?;
    for (node, ms) in certificate["purged_ms"].as_object().into_iter().flatten() {
        out!("  gone from the files of node {node}: {}", time(ms))?;
    }
    match certificate["noted_in_backup"] == true {
        true => out!("A restore from the backup repeats the erasure")?,
        false => out!("No backup knows of the erasure: repeat it after a restore")?,
    }
    out!("What stays:")?;
    for what in certificate["stays"].as_array().into_iter().flatten() {
        out!("  {}", text(what))?;
    }
    out!(
        "This is entry {} in the audit log of {}, with the hash {}",
        certificate["seq"],
        text(&certificate["region"]),
        text(&certificate["hash"])
    )
}
