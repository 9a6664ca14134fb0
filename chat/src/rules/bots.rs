//! The webhooks that post into a group, and the bots that serve it: one row of the group.

use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::{BotsValue, ChangeBots, GroupKind};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, UserId, limits, version};

use super::encrypted;
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;

/// Adds or removes a webhook or a bot.
pub(crate) fn change(group: &mut Group, change: ChangeBots) -> Answer {
    check_allowed(group, &change)?;
    let Some(mut wanted) = change.change else {
        return refuse(Code::Invalid, "the command changes nothing");
    };
    if let Change::AddWebhook(new) = &mut wanted
        && !group.supports(version::APPLY_18)
    {
        // An older replica would drop these fields.
        new.key.clear();
        new.key_creator.clear();
    }
    let before: BotsValue = group.row_or_default(RowKey::Bots)?;
    let mut after = changed(before.clone(), wanted, group.text_unit())?;
    if after != before {
        after.change += 1;
        group.put(RowKey::Bots, after)?;
    }
    done()
}

/// Revokes the webhooks that `user` created, when that user is no longer an admin. The user knows
/// the webhooks' URLs, and could otherwise post after a ban.
pub(super) fn end_webhooks_by(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    // Before version 15, webhooks outlast the rights of their creator. From then on, they end with
    // them.
    if !group.supports(version::APPLY_15) {
        return Ok(());
    }
    let mut value: BotsValue = group.row_or_default(RowKey::Bots)?;
    let before = value.webhooks.len();
    let creator = user.to_bytes();
    value.webhooks.retain(|webhook| webhook.by != creator);
    if value.webhooks.len() == before {
        return Ok(());
    }
    value.change += 1;
    group.put(RowKey::Bots, value)
}

/// Checks that this change of webhooks or bots is allowed. A change without a user comes from an
/// application.
fn check_allowed(group: &mut Group, change: &ChangeBots) -> Checked<()> {
    let value = group.value()?.ok_or(Code::NotFound)?;
    if !change.user.is_empty() {
        let user = UserId::from_slice(&change.user).map_err(invalid)?;
        if !group.active_member(user)?.is_admin() {
            let detail = "only admins decide about webhooks and bots";
            return refuse(Code::Forbidden, detail);
        }
    }
    if value.kind() != GroupKind::Group {
        let detail = "only ordinary groups have webhooks and bots";
        return refuse(Code::Forbidden, detail);
    }
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    encrypted::refuse_feature(group, "webhooks or bots")
}

/// Returns the group's webhooks and bots after `change`. Refuses invalid names, and more webhooks
/// or bots than the limits allow.
fn changed(mut value: BotsValue, change: Change, unit: Unit) -> Result<BotsValue, Fault> {
    match change {
        Change::AddWebhook(new) => {
            if new.hash.is_empty() || !(1..=limits::NICK_MAX).contains(&unit.length(&new.name)) {
                let most = limits::NICK_MAX;
                let detail = format!("a webhook needs a secret, and a name of up to {most} {unit}");
                return Err(Fault::new(Code::Invalid, detail));
            }
            if value.webhooks.iter().all(|held| held.hash != new.hash) {
                value.webhooks.push(new);
            }
        }
        Change::RevokeWebhook(hash) => value.webhooks.retain(|held| held.hash != hash),
        Change::AddBot(name) => {
            if !(1..=limits::NICK_MAX).contains(&unit.length(&name)) {
                let detail = format!("a bot needs a name of up to {} {unit}", limits::NICK_MAX);
                return Err(Fault::new(Code::Invalid, detail));
            }
            if !value.bots.contains(&name) {
                value.bots.push(name);
            }
        }
        Change::RemoveBot(name) => value.bots.retain(|held| *held != name),
    }
    let (webhooks, bots) = (limits::GROUP_WEBHOOKS, limits::GROUP_BOTS);
    match value.webhooks.len() > webhooks || value.bots.len() > bots {
        true => {
            let detail = format!("a group can have at most {webhooks} webhooks and {bots} bots");
            Err(Fault::new(Code::TooLarge, detail))
        }
        false => Ok(value),
    }
}

#[cfg(test)]
mod tests;
