//! Findings about paused credentials, and about a backup or settings that a former owner may have
//! set.

use folkmoot_backup::settings::Settings as BackupSettings;
use folkmoot_moderation::settings::Settings;
use folkmoot_ops::api::keys::CredentialNames;
use folkmoot_replication::meta::creators::{Credential, is_backup_in_doubt, settings_in_doubt};
use folkmoot_replication::meta::{began_before_18, has_refused_old_webhook};
use folkmoot_wire::proto::MetaState;

use super::finding::{Area, Finding};
use crate::survey::Survey;

pub(super) fn of(survey: &Survey) -> Option<Finding> {
    let state = survey.placement.state();
    let mut paused = paused_credentials(state, survey.now_ms);
    // Report old webhooks only if one has been refused, because most clusters have none.
    paused.old_webhooks &= has_refused_old_webhook(state, survey.now_ms);
    let text = "Keys, hooks, bots, settings, the check or the backup are paused until an owner adopts them";
    let meaning = "Their creators could no longer create them, or a restore has undone their removal, so they do not work. The events of hooks wait, the check counts as down, and the backup saves nothing. A provider signs nobody in, a key verifies no client tokens, and a push service gets no notifications. A bucket takes no uploads and no archived messages, a CDN is not used, and a ledger gets no payments. Adopt those that you still need and trust, and replace or remove the others.";
    let finding = Finding::new(Area::Connections, "credentials_paused", text, meaning);
    (!paused.is_empty()).then(|| finding.because(&paused.to_string()).next("folkmoot adopt"))
}

pub(super) fn of_backup(survey: &Survey) -> Option<Finding> {
    let url = backup_in_doubt(survey.placement.state(), survey.now_ms)?;
    let text = "An owner who has left may have chosen the backup's location";
    let meaning = "Its creator is unknown, so the backup keeps running. If the location and the recovery key are yours, adopt it. Otherwise begin a backup elsewhere, with a new key.";
    let finding = Finding::new(Area::Backup, "unknown_backup_creator", text, meaning);
    Some(finding.because(&url).next("folkmoot adopt --backup"))
}

pub(super) fn of_settings(survey: &Survey) -> Option<Finding> {
    let names = settings_in_doubt(survey.placement.state()).join(", ");
    let text = "An owner who has left may have chosen roles or settings that are still in force";
    let meaning = "Pausing them could lock everybody out. Adopt each one that you trust, and replace or remove the others.";
    let finding = Finding::new(Area::Connections, "settings_in_doubt", text, meaning);
    (!names.is_empty()).then(|| finding.because(&names).next("folkmoot adopt"))
}

/// The URL of the backup, if it runs although an owner who has left may have chosen it.
pub(crate) fn backup_in_doubt(state: &MetaState, now_ms: u64) -> Option<String> {
    let settings = BackupSettings::of(state).filter(|settings| settings.series.is_some())?;
    is_backup_in_doubt(state, now_ms).then_some(settings.location.url)
}

/// Lists everything that can be paused when its creator leaves: the keys, hooks, bots and settings.
/// Also lists the moderation check, the backup and the webhooks from before apply version 18, each
/// only if the cluster may have it.
pub(crate) fn all_credentials(
    state: &MetaState,
    now_ms: u64,
) -> impl Iterator<Item = Credential<'_>> {
    let has_check = Settings::of(state).is_ok_and(|settings| settings.check.is_some());
    let check = has_check.then_some(Credential::Check(state.check_by.as_ref()));
    let has_backup = BackupSettings::of(state).is_some_and(|settings| settings.series.is_some());
    let backup = has_backup.then_some(Credential::Backup(state.backup_by.as_ref()));
    // Assume that an upgraded cluster has old webhooks, because only their groups know whether any
    // exist.
    let old_webhooks = Credential::OldWebhooks(state.old_webhooks_by.as_ref());
    let old_webhooks = began_before_18(state).then_some(old_webhooks);
    let others = [check, backup, old_webhooks].into_iter().flatten();
    Credential::all(state, now_ms).chain(others)
}

/// The names of all paused credentials.
pub(crate) fn paused_credentials(state: &MetaState, now_ms: u64) -> CredentialNames {
    let all = all_credentials(state, now_ms);
    credential_names(all.filter(|one| one.pause(state, now_ms).is_some()))
}

/// The names of these credentials.
pub(crate) fn credential_names<'a>(all: impl Iterator<Item = Credential<'a>>) -> CredentialNames {
    let mut names = CredentialNames::default();
    for one in all {
        match one {
            Credential::Key(key) => names.keys.push(key.name.clone()),
            Credential::Hook(hook) => names.hooks.push(hook.id),
            Credential::Bot(_) => names.bots.push(one.kind_and_name().1),
            Credential::Setting(setting) => names.settings.push(setting.name.clone()),
            Credential::Check(_) => names.check = true,
            Credential::Backup(_) => names.backup = true,
            Credential::OldWebhooks(_) => names.old_webhooks = true,
        }
    }
    names
}

#[cfg(test)]
mod tests;
