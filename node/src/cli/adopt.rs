//! `adopt`, and what other commands print about paused and adopted credentials.

use folkmoot_ops::AdminClient;
use folkmoot_ops::api::keys::{Adoption, CredentialNames};

use super::output::{json_lines, out, printable};

/// The help of `--adopt` in the commands that end a person's rights.
pub(super) const HELP: &str = "Take over the person's keys, hooks, bots and backup, so that they do not pause. The person may still know the secrets";

pub(super) async fn run(api: &AdminClient, request: Adoption) -> anyhow::Result<()> {
    let reply = api
        .submit::<CredentialNames>("/v1/credentials/adopt", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    if reply.body.is_empty() {
        return out!("nothing is paused");
    }
    print_adopted(Some(&reply.body))
}

pub(super) fn print_adopted(names: Option<&CredentialNames>) -> anyhow::Result<()> {
    print("adopted", names)?;
    for line in names.map(advice).unwrap_or_default() {
        out!("{line}")?;
    }
    Ok(())
}

/// What is left to do after the adoption of these credentials.
fn advice(adopted: &CredentialNames) -> Vec<&'static str> {
    let keys = (!adopted.keys.is_empty()).then_some(
        "The former creator may still know the secret of each adopted key. Replace these keys, and the incoming webhooks that they have created.",
    );
    let backup = adopted.backup.then_some(
        "The backup goes to the same place, with the same recovery key. If the former creator can still reach that place, move the backup or replace its access key.",
    );
    keys.into_iter().chain(backup).collect()
}

pub(super) fn print_paused(names: Option<&CredentialNames>) -> anyhow::Result<()> {
    print("paused until an owner runs `folkmoot adopt`", names)?;
    for setting in names.iter().flat_map(|names| &names.settings) {
        if let Some(effect) = effect_of_pause(setting) {
            out!("{}: {effect}", printable(setting))?;
        }
    }
    Ok(())
}

/// What users notice while this setting is paused.
fn effect_of_pause(setting: &str) -> Option<&'static str> {
    Some(match setting {
        "s3_bucket" | "s3_endpoint" => "uploads are refused, and archiving waits",
        "media_url" => "the nodes send all files themselves",
        "ledger_url" => "new red packets are refused, and payments wait",
        _ if setting.starts_with("provider:") => {
            "nobody can sign in through it. If no owner can sign in another way, run `folkmoot adopt --setting provider:NAME` on a node's machine"
        }
        _ if setting.starts_with("jwt_") => "the client tokens that it verifies are refused",
        _ => return None,
    })
}

fn print(title: &str, names: Option<&CredentialNames>) -> anyhow::Result<()> {
    match names.filter(|names| !names.is_empty()) {
        Some(names) => out!("{title}: {}", printable(&names.to_string())),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests;
