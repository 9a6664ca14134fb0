//! The webhooks that post into a group, and the bots that serve it: one row of the group.

use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::{BotsValue, ChangeBots, GroupKind, Role, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, version};

use super::authority::Checked;
use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, done, refuse};

impl ChatMachine {
    pub(super) fn supports_bots(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    /// Adds or removes a webhook or a bot.
    pub(super) fn change_bots(&mut self, group: GroupId, change: ChangeBots) -> Answer {
        if !self.supports_bots() {
            let detail = "not all nodes support webhooks and bots yet";
            return refuse(Code::UnknownRequest, detail);
        }
        if let Err(fault) = self.may_change_bots(&group, &change)? {
            return Ok(Err(fault));
        }
        let Some(wanted) = change.change else {
            return refuse(Code::Invalid, "the command changes nothing");
        };
        let before = self.bots(&group)?;
        let mut now = match changed(before.clone(), wanted, self.text_unit()) {
            Ok(now) => now,
            Err(fault) => return Ok(Err(fault)),
        };
        if now != before {
            now.change += 1;
            self.put_value(group, RowKey::Bots, row::Value::Bots(now))?;
        }
        done()
    }

    /// Ends the webhooks of a user who is no longer an admin. The user knows their URLs, and could
    /// otherwise post after a ban.
    pub(super) fn end_webhooks_by(
        &mut self,
        group: GroupId,
        user: UserId,
    ) -> Result<(), ApplyError> {
        if self.apply_version() < version::APPLY_ENDS_WEBHOOKS {
            return Ok(());
        }
        let mut value = self.bots(&group)?;
        let before = value.webhooks.len();
        let creator = user.to_bytes();
        value.webhooks.retain(|webhook| webhook.by != creator);
        if value.webhooks.len() == before {
            return Ok(());
        }
        value.change += 1;
        self.put_value(group, RowKey::Bots, row::Value::Bots(value))
    }

    fn may_change_bots(&mut self, group: &GroupId, change: &ChangeBots) -> Checked<()> {
        let Some(value) = self.group_value(group)? else {
            return Ok(Err(Code::NotFound.into()));
        };
        if !change.user.is_empty() {
            let user = match UserId::from_slice(&change.user) {
                Ok(user) => user,
                Err(error) => return Ok(Err(Fault::new(Code::Invalid, error.to_string()))),
            };
            match self.active_member(group, &user)? {
                Ok(member) if member.rank() < Role::Admin as i32 => {
                    let detail = "only admins decide about webhooks and bots";
                    return Ok(Err(Fault::new(Code::Forbidden, detail)));
                }
                Ok(_) => {}
                Err(fault) => return Ok(Err(fault)),
            }
        }
        Ok(if value.kind() != GroupKind::Group {
            let detail = "only ordinary groups have webhooks and bots";
            Err(Fault::new(Code::Forbidden, detail))
        } else if value.dissolved {
            Err(Code::Dissolved.into())
        } else {
            Ok(())
        })
    }

    fn bots(&mut self, group: &GroupId) -> Result<BotsValue, ApplyError> {
        let row = self.view.row(group, RowKey::Bots)?;
        match row.and_then(|row| row.value) {
            None => Ok(BotsValue::default()),
            Some(row::Value::Bots(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "bots")),
        }
    }
}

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
                return Err(Fault::new(Code::Invalid, "the bot has no name"));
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
