//! `user erase --status`.

use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::people::{Erasure, ErasureCertificate, ErasureState, PurgeTimes};

use super::output::{json_lines, out};
use super::table::text;

/// Prints the progress or the certificate of an erasure. `person` is the URL path segment that
/// names the person, such as the id.
pub(super) async fn run(api: &AdminClient, person: &str) -> anyhow::Result<()> {
    let path = format!("/v1/people/{person}/erasure");
    let reply = api.read::<Erasure>(&path, &[]).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let status = reply.body;
    let id = text(&status.id);
    if let Some(certificate) = &status.certificate {
        return print_certificate(&id, certificate);
    }
    match status.state {
        ErasureState::Purging => print_purges(&id, &status),
        ErasureState::Held => out!("{id} is disabled. The erasure waits for the end of a hold"),
        ErasureState::Waiting => out!("The erasure of {id} waits: {}", text(&status.detail)),
        _ => out!(
            "Erasing {id}: {} of {} groups are done",
            status.groups_done,
            status.groups
        ),
    }
}

fn print_purges(id: &str, status: &Erasure) -> anyhow::Result<()> {
    out!("{id} is erased. The certificate follows when all nodes have purged their files:")?;
    for (node, purged) in &status.nodes {
        match purged.purged_ms {
            None => out!("  node {node}: not yet ({})", text(&purged.detail))?,
            Some(ms) => out!("  node {node}: {}", format_rfc3339(ms))?,
        }
    }
    match &status.backup_error {
        None => Ok(()),
        Some(error) => out!("It also waits for the backup: {}", text(error)),
    }
}

fn print_certificate(id: &str, certificate: &ErasureCertificate) -> anyhow::Result<()> {
    out!("Certificate of the erasure of {id}")?;
    out!("  begun: {}", format_rfc3339(certificate.begun_ms))?;
    out!(
        "  gone from all groups: {}",
        format_rfc3339(certificate.swept_ms)
    )?;
    if let PurgeTimes::ByNode(times) = &certificate.purged_ms {
        for (node, ms) in times {
            out!(
                "  gone from the files of node {node}: {}",
                format_rfc3339(*ms)
            )?;
        }
    }
    match certificate.noted_in_backup {
        true => out!("A restore from the backup repeats the erasure")?,
        false => out!("No backup knows of the erasure: repeat it after a restore")?,
    }
    out!("What stays:")?;
    for what in &certificate.stays {
        out!("  {}", text(what))?;
    }
    out!(
        "This is entry {} in the audit log of {}, with the hash {}",
        certificate.seq,
        text(&certificate.region),
        text(&certificate.hash)
    )
}
