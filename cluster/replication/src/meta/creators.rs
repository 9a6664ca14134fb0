//! The rule for API keys, hooks, bots, webhooks, settings, the moderation check and the backup: a
//! credential works only while its creator could create it.
//!
//! Otherwise it is paused. Nothing stores that: each use derives it from the roles and keys in the
//! meta state. An owner can adopt a credential, and so become its creator.

use std::fmt;

use folkmoot_wire::proto::{
    AdoptCredentials, ApiKey, BotRecord, Creator, Hook, IncomingWebhook, MetaState, SettingCreator,
};
use folkmoot_wire::{Code, Fault, GroupId, UserId, version};

use super::checks::{check_supported, supports};
use super::{setting_creators, times};

/// The key of the setting that lists the users for whom an owner or an API key has asked for a
/// client token before apply version 18: their ids, separated by spaces, or `*` for all users.
pub const OLD_TOKEN_USERS: &str = "old_token_users";
/// The name of the role that may do everything.
pub const OWNER: &str = "owner";
const OPERATOR: &str = "operator";
/// Maximum length of a chain of API keys that were created by other keys. A cluster cannot have
/// more keys than this, so a longer chain is a cycle.
const CHAIN_MAX: usize = 200;

/// Something that gives another system lasting access to the cluster.
#[derive(Debug, Clone, Copy)]
pub enum Credential<'a> {
    Key(&'a ApiKey),
    Hook(&'a Hook),
    Bot(&'a BotRecord),
    /// The moderation check, represented by its creator, [`MetaState::check_by`].
    Check(Option<&'a Creator>),
    /// The backup, represented by its creator, [`MetaState::backup_by`]. The owner who sets it up
    /// can read all data.
    Backup(Option<&'a Creator>),
    /// All webhooks that applications or client tokens from the admin API created before apply version
    /// 18, given by [`MetaState::old_webhooks_by`]. They do not name their keys.
    OldWebhooks(Option<&'a Creator>),
    /// A provider, a role or a key of the shared configuration. A setting that must never be paused
    /// is reported by [`settings_in_doubt`] instead.
    Setting(&'a SettingCreator),
}

/// Why a credential is paused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pause {
    /// The person who created it is disabled, or no longer has the necessary role.
    CreatorLeft,
    /// The key that created it is revoked, expired or paused.
    CreatingKeyEnded,
    /// An earlier release did not record its creator, who may be an owner who has left.
    CreatorUnknown,
    /// It was removed or replaced, and a restore has brought it back.
    Removed,
}

impl fmt::Display for Pause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::CreatorLeft => "its creator is disabled or has lost the necessary role",
            Self::CreatingKeyEnded => "the key that created it no longer works",
            Self::CreatorUnknown => "its creator is unknown, and an owner has left",
            Self::Removed => "it was removed or replaced, and a restore has brought it back",
        })
    }
}

impl<'a> Credential<'a> {
    /// Lists all API keys, hooks, bots and settings. Leaves out expired keys, and the keys of
    /// laptops, which are sessions. Also leaves out the check and the backup, because only their
    /// services know whether they exist.
    pub fn all(state: &'a MetaState, now_ms: u64) -> impl Iterator<Item = Self> {
        let keys = state.api_keys.iter();
        let keys = keys.filter(move |key| key.user.is_empty() && !is_expired(key, now_ms));
        let hooks = state.hooks.iter().flat_map(|all| &all.hooks);
        (keys.map(Self::Key))
            .chain(hooks.map(Self::Hook))
            .chain(state.bots.iter().map(Self::Bot))
            .chain(state.setting_creators.iter().map(Self::Setting))
    }

    /// The kind of this credential, and the name or number by which commands address it. The name
    /// is empty for the kinds of which a cluster has only one.
    #[must_use]
    pub fn kind_and_name(self) -> (&'static str, String) {
        match self {
            Self::Key(key) => ("key", key.name.clone()),
            Self::Hook(hook) => ("hook", hook.id.to_string()),
            Self::Bot(record) => ("bot", bot_name(record).to_owned()),
            Self::Setting(setting) => ("setting", setting.name.clone()),
            Self::Check(_) => ("check", String::new()),
            Self::Backup(_) => ("backup", String::new()),
            Self::OldWebhooks(_) => ("old-webhooks", String::new()),
        }
    }

    /// Who created or adopted this credential. `None`: it was created on the machine of a node, or
    /// by an earlier release.
    #[must_use]
    pub fn creator(self) -> Option<&'a Creator> {
        match self {
            Self::Key(key) => key.by.as_ref(),
            Self::Hook(hook) => hook.by.as_ref(),
            Self::Bot(record) => record.by.as_ref(),
            Self::Setting(setting) => setting.by.as_ref(),
            Self::Check(by) | Self::Backup(by) | Self::OldWebhooks(by) => by,
        }
    }

    /// Why this credential is paused. `None`: it works.
    #[must_use]
    pub fn pause(self, state: &'a MetaState, now_ms: u64) -> Option<Pause> {
        if matches!(self, Self::Setting(setting) if !setting_creators::can_pause(&setting.name)) {
            return None;
        }
        if is_removed(self.creator()) {
            return Some(Pause::Removed);
        }
        if (self.creator()).is_some_and(|by| by.user[..] == *setting_creators::ANY_FORMER_OWNER) {
            return Some(Pause::CreatorUnknown);
        }
        // A stopped backup risks all data, so an unknown creator does not pause it. For a setting,
        // only a departure after the upgrade counts, which the check above covers.
        let is_vital = matches!(self, Self::Backup(_) | Self::Setting(_));
        let by_person = |one: Self| {
            let pause = one.pause_by_person(state);
            pause.filter(|pause| !is_vital || *pause != Pause::CreatorUnknown)
        };
        if let Some(pause) = by_person(self) {
            return Some(pause);
        }
        let mut link = self;
        for _ in 0..=CHAIN_MAX {
            let by = link.creator().filter(|by| !by.key.is_empty())?;
            match creating_key(state, by, now_ms).map(Self::Key) {
                Some(key) if by_person(key).is_none() => link = key,
                _ => break,
            }
        }
        Some(Pause::CreatingKeyEnded)
    }

    /// Checks that this credential is not paused.
    ///
    /// # Errors
    /// `forbidden`, with the reason of the pause and the command that ends it.
    pub fn check(self, state: &'a MetaState, now_ms: u64) -> Result<(), Fault> {
        let Some(pause) = self.pause(state, now_ms) else {
            return Ok(());
        };
        let (kind, name) = self.kind_and_name();
        let (subject, option) = match name.is_empty() {
            true => (kind.to_owned(), kind.to_owned()),
            false => (format!("{kind} {name}"), format!("{kind} {name:?}")),
        };
        let detail = format!(
            "the {subject} is paused, because {pause}. An owner can adopt it: `folkmoot adopt --{option}`"
        );
        Err(Fault::new(Code::Forbidden, detail))
    }

    /// Why this credential must pause because of the person who created it, directly or with a key
    /// of theirs. `None`: that person gives no reason.
    fn pause_by_person(self, state: &MetaState) -> Option<Pause> {
        let Some(by) = self.creator() else {
            return (self.may_be_of_former_owner(state)).then_some(Pause::CreatorUnknown);
        };
        let may_create = match role_of_person(state, &by.user) {
            OWNER => true,
            OPERATOR => matches!(self, Self::Hook(hook) if !needs_owner(hook)),
            _ => by.user.is_empty(),
        };
        (!may_create).then_some(Pause::CreatorLeft)
    }

    /// Whether an owner who has left may have created this credential, which names no creator. Since
    /// apply version 17, only keys and hooks from the machine of a node name none.
    fn may_be_of_former_owner(self, state: &MetaState) -> bool {
        let created_ms = match self {
            Self::Key(key) if !key.user.is_empty() => return false,
            Self::Key(key) => Some(key.created_ms),
            Self::Hook(hook) => Some(hook.created_ms),
            // Never pause these during the upgrade to version 18, when nobody can adopt or replace
            // them.
            Self::Check(_) | Self::Backup(_) | Self::OldWebhooks(_)
                if !supports(state, version::APPLY_18) =>
            {
                return false;
            }
            Self::Bot(_)
            | Self::Check(_)
            | Self::Backup(_)
            | Self::OldWebhooks(_)
            | Self::Setting(_) => None,
        };
        let is_not_after = |time: Option<u64>| {
            time.is_some_and(|time| created_ms.is_none_or(|created| created <= time))
        };
        let is_unknown = created_ms.is_none() || is_not_after(times::upgraded_ms(state));
        is_unknown && has_owner_left_since(state, created_ms.unwrap_or(0))
    }
}

/// Whether this is the placeholder creator of a removed credential that a restore has brought back:
/// see [`Pause::Removed`].
#[must_use]
pub fn is_removed(creator: Option<&Creator>) -> bool {
    creator.is_some_and(|by| by.user[..] == *setting_creators::REMOVED)
}

/// Whether an owner has lost the role or been disabled at this time or later, or may have.
pub(super) fn has_owner_left_since(state: &MetaState, time_ms: u64) -> bool {
    // Earlier releases did not note every departure.
    times::get(state, times::OWNER_LEFT).is_some_and(|left_ms| time_ms <= left_ms)
        || (state.roles.iter()).any(|held| held.role == OWNER && held.disabled)
}

/// Whether the setting `name`, a provider or a key of the shared configuration, is paused.
#[must_use]
pub fn is_setting_paused(state: &MetaState, name: &str) -> bool {
    let mut all = state.setting_creators.iter();
    // The creator of a setting has no key that could expire, so the time does not matter.
    all.any(|held| held.name == name && Credential::Setting(held).pause(state, 0).is_some())
}

/// Whether the provider with this name is paused: neither its sign-ins nor its sessions work.
#[must_use]
pub fn is_provider_paused(state: &MetaState, name: &str) -> bool {
    !name.is_empty() && is_setting_paused(state, &setting_creators::of_provider(name))
}

/// The names of the settings that stay in force although they were, or may have been, set by an
/// owner who has left.
#[must_use]
pub fn settings_in_doubt(state: &MetaState) -> Vec<String> {
    let all = state.setting_creators.iter();
    let in_doubt = all.filter(|held| {
        let one = Credential::Setting(held);
        one.pause_by_person(state).is_some() && one.pause(state, 0).is_none()
    });
    in_doubt.map(|held| held.name.clone()).collect()
}

/// Whether the backup runs although an owner who has left may have chosen its place and its key.
#[must_use]
pub fn is_backup_in_doubt(state: &MetaState, now_ms: u64) -> bool {
    let backup = Credential::Backup(state.backup_by.as_ref());
    let Some(by) = backup.creator() else {
        return backup.may_be_of_former_owner(state);
    };
    let key = creating_key(state, by, now_ms).map(Credential::Key);
    backup.pause(state, now_ms).is_none()
        && key.is_some_and(|key| key.pause(state, now_ms).is_some())
}

/// Whether something that `user` created at `created_ms` may really be the work of an owner or an
/// API key, with a client token from before apply version 18: see [`OLD_TOKEN_USERS`].
fn may_be_of_old_token(state: &MetaState, user: UserId, created_ms: u64) -> bool {
    let is_old = times::get(state, times::UPGRADED_TO_18).is_some_and(|time| created_ms <= time);
    let users = (state.settings.iter()).find(|held| held.key == OLD_TOKEN_USERS);
    is_old
        && users.is_some_and(|users| users.value == "*" || users.value.contains(&user.to_string()))
}

/// Whether an invitation link has ended, because an owner who has left may have created it with a client
/// token of an earlier release. Nobody adopts it: its user creates a new one.
#[must_use]
pub fn has_old_link_ended(state: &MetaState, user: UserId, made_ms: u64) -> bool {
    may_be_of_old_token(state, user, made_ms) && has_owner_left_since(state, 0)
}

/// Whether a webhook is paused. Webhooks are stored in their groups, where no owner can list and
/// adopt them. So an application's webhook is paused whenever the API key that created it is. Once
/// that key is revoked, the webhook depends on the key's creator instead, and so survives an
/// ordinary rotation of keys.
#[must_use]
pub fn is_webhook_paused(state: &MetaState, webhook: &IncomingWebhook, now_ms: u64) -> bool {
    let user = UserId::from_slice(&webhook.by);
    if user.is_ok_and(|user| !may_be_of_old_token(state, user, webhook.created_ms)) {
        return false;
    }
    if webhook.key.is_empty() {
        let all = Credential::OldWebhooks(state.old_webhooks_by.as_ref());
        return all.pause(state, now_ms).is_some();
    }
    let person = &webhook.key_creator;
    match key_at(state, &webhook.key, webhook.created_ms) {
        Some(key) => Credential::Key(key).pause(state, now_ms).is_some(),
        None => !person.is_empty() && role_of_person(state, person) != OWNER,
    }
}

/// Whether a hook gets the events of direct chats.
#[must_use]
pub fn gets_direct_chats(hook: &Hook) -> bool {
    match hook.groups.is_empty() {
        true => !hook.without_direct_chats,
        false => named_groups(hook).any(|group| group.is_direct()),
    }
}

/// Whether only an owner may create this hook: it gets direct chats, blocks, changed users, or a
/// record such as the audit log.
#[must_use]
pub fn needs_owner(hook: &Hook) -> bool {
    gets_direct_chats(hook)
        || hook.gets_users()
        || named_groups(hook).any(|group| group.is_record())
}

/// The groups to which a hook is limited.
pub fn named_groups(hook: &Hook) -> impl Iterator<Item = GroupId> {
    let groups = hook.groups.iter();
    groups.filter_map(|id| GroupId::from_slice(id).ok())
}

/// The `Creator` to record for something that this API key creates now.
#[must_use]
pub fn creator_with_key(key: &ApiKey, now_ms: u64) -> Creator {
    Creator {
        user: (key.by.as_ref().map(|by| by.user.clone())).unwrap_or_default(),
        key: key.name.clone(),
        claimed: String::new(),
        // The clock of the node that created the key may be ahead.
        at_ms: now_ms.max(key.created_ms),
    }
}

/// The key that this creator used, unless it is revoked or has expired.
pub(super) fn creating_key<'a>(
    state: &'a MetaState,
    by: &Creator,
    now_ms: u64,
) -> Option<&'a ApiKey> {
    key_at(state, &by.key, by.at_ms).filter(|key| !is_expired(key, now_ms))
}

/// The key that had this name at this time, unless it is revoked. A later key with the same name is
/// another key.
fn key_at<'a>(state: &'a MetaState, name: &str, at_ms: u64) -> Option<&'a ApiKey> {
    let mut keys = state.api_keys.iter();
    keys.find(|key| key.name == name && key.created_ms <= at_ms)
}

/// The role of a person. Empty: the person has no role, or is disabled.
pub(super) fn role_of_person<'a>(state: &'a MetaState, user: &[u8]) -> &'a str {
    let record = state.roles.iter().find(|held| held.user[..] == *user);
    let is_disabling = state.disabling.iter().any(|held| held[..] == *user);
    let record = record.filter(|held| !held.disabled && !is_disabling);
    record.map_or("", |held| &held.role)
}

fn is_expired(key: &ApiKey, now_ms: u64) -> bool {
    (1..=now_ms).contains(&key.expires_ms)
}

fn bot_name(record: &BotRecord) -> &str {
    record.bot.as_ref().map_or("", |bot| &bot.name)
}

/// Gives credentials a new creator. Refuses if one of them would not work afterwards.
pub(super) fn adopt(
    state: &mut MetaState,
    now: u64,
    adopt: &AdoptCredentials,
) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_18)?;
    let by = adopt.by.clone().unwrap_or_default();
    let missing = |kind: &str, name: &dyn fmt::Display| {
        Fault::new(
            Code::NotFound,
            format!("there is no {kind} {name} to adopt"),
        )
    };
    // A refusal must change nothing.
    let mut after = state.clone();
    for name in &adopt.keys {
        let mut keys = after.api_keys.iter_mut();
        let key = keys.find(|key| key.name == *name && key.user.is_empty());
        key.ok_or_else(|| missing("key", name))?.by = Some(by.clone());
    }
    for id in &adopt.hooks {
        let mut hooks = after.hooks.iter_mut().flat_map(|all| &mut all.hooks);
        let hook = hooks.find(|hook| hook.id == *id);
        hook.ok_or_else(|| missing("hook", id))?.by = Some(by.clone());
    }
    for name in &adopt.bots {
        let bot = after.bots.iter_mut().find(|bot| bot_name(bot) == name);
        bot.ok_or_else(|| missing("bot", name))?.by = Some(by.clone());
    }
    for name in &adopt.settings {
        let mut settings = after.setting_creators.iter_mut();
        let setting = settings.find(|held| held.name == *name);
        let person = setting_creators::person(by.user.clone());
        setting.ok_or_else(|| missing("setting", name))?.by = Some(person);
    }
    let mut others = Vec::new();
    if adopt.check {
        after.check_by = Some(by.clone());
        others.push(Credential::Check(Some(&by)));
    }
    if adopt.backup {
        after.backup_by = Some(by.clone());
        others.push(Credential::Backup(Some(&by)));
    }
    if adopt.old_webhooks {
        after.old_webhooks_by = Some(by.clone());
        others.push(Credential::OldWebhooks(Some(&by)));
    }
    let stays_paused =
        |one: Credential<'_>| one.creator() == Some(&by) && one.pause(&after, now).is_some();
    let has_left = !by.user.is_empty() && role_of_person(state, &by.user) != OWNER;
    if (has_left && !adopt.settings.is_empty())
        || Credential::all(&after, now).chain(others).any(stays_paused)
    {
        let detail = "only an owner can adopt, and a key can adopt neither itself nor a key on which it depends";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    *state = after;
    Ok(0)
}

#[cfg(test)]
mod tests;
