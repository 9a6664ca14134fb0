//! What users keep for themselves about a group: a draft, deleted messages, private notices, and
//! a time without notifications. It is a row in the user's self group, so that all devices of the
//! user have it and nobody else.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{OwnValue, PrivateNotice, Role, SetOwn, Tell, ToldEffect, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, hiding, limits, version, without};

use super::authority::Checked;
use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    fn supports_own(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    /// Changes what the user of this self group keeps about another group.
    pub(super) fn set_own(&mut self, step: &Step, group: GroupId, set: SetOwn) -> Answer {
        if !self.supports_own() {
            return refuse(Code::UnknownRequest, "not all nodes support drafts yet");
        }
        let (Some(_), Ok(about)) = (group.self_user(), GroupId::from_slice(&set.group)) else {
            return refuse(Code::Invalid, "the command needs a user and a group");
        };
        // The self group is created a moment after its user.
        if self.group_value(&group)?.is_none() {
            return refuse(Code::NotFound, "");
        }
        let before = self.own(&group, about)?;
        if before == OwnValue::default() && self.is_full(&group)? {
            return refuse(Code::TooLarge, "there are too many contacts and groups");
        }
        let now = match changed(step, &before, set) {
            Ok(now) => now,
            Err(fault) => return Ok(Err(fault)),
        };
        if now != before {
            self.put_own(step, group, about, now)?;
        }
        done()
    }

    /// Sends a private notice to a member of this group.
    pub(super) fn tell(&mut self, step: &Step, group: GroupId, tell: Tell) -> Answer {
        if !self.supports_own() {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support private notices yet",
            );
        }
        let by_bot = self.supports_bots() && !tell.bot.is_empty();
        let sender = match by_bot {
            true => Ok(None),
            false => UserId::from_slice(&tell.sender).map(Some),
        };
        let (Ok(user), Ok(sender)) = (UserId::from_slice(&tell.user), sender) else {
            return refuse(Code::Invalid, "a notice needs two users");
        };
        let (most, unit) = (limits::NOTICE_MAX, self.text_unit());
        if unit.length(&tell.text) + unit.length(&tell.bot) > most {
            let detail = format!("a notice can have at most {most} {unit}");
            return refuse(Code::TooLarge, detail);
        }
        if let Some(sender) = sender
            && let Err(fault) = self.may_tell(step, &group, &sender)?
        {
            return Ok(Err(fault));
        }
        if !self.member_state(&group, &user)?.is_member() {
            return refuse(Code::TargetNotFound, "this user is no member of the group");
        }
        let notice = PrivateNotice {
            id: tell.id,
            sender: if by_bot { Bytes::new() } else { tell.sender },
            text: tell.text,
            bot: if by_bot { tell.bot } else { String::new() },
            ..PrivateNotice::default()
        };
        self.send_notice(step, group, user, notice)?;
        done()
    }

    /// Whether this user may send private notices.
    fn may_tell(&mut self, step: &Step, group: &GroupId, sender: &UserId) -> Checked<()> {
        let admin = match self.active_member(group, sender)? {
            Ok(member) => member,
            Err(fault) => return Ok(Err(fault)),
        };
        let now = self.now(step, group)?.millis();
        let until = admin.authority.muted_until_ms;
        Ok(if admin.rank() < Role::Admin as i32 {
            let detail = "only admins can send private notices";
            Err(Fault::new(Code::Forbidden, detail))
        } else if until > now {
            let detail = format!("muted until {until} ms");
            Err(Fault::new(Code::Muted, detail).retry_after(until - now))
        } else {
            Ok(())
        })
    }

    /// Shows a notice to one member, after the newest entry of the group. Fill in its id, sender
    /// and text. The id makes sure that a repeated command shows it only once.
    pub(super) fn send_notice(
        &mut self,
        step: &Step,
        group: GroupId,
        user: UserId,
        notice: PrivateNotice,
    ) -> Result<(), ApplyError> {
        let behind = self.view.head(&group)?.map_or(0, |head| head.seq);
        let at_ms = self.now(step, &group)?.millis();
        let told = ToldEffect {
            group: group.to_bytes(),
            notice: Some(PrivateNotice {
                behind,
                at_ms,
                until_ms: at_ms + limits::NOTICE_MS,
                ..notice
            }),
        };
        self.send_effect(user.self_group(), Effect::Told(told));
        Ok(())
    }

    /// Takes a private notice for the user of this self group.
    pub(super) fn notice_told(
        &mut self,
        step: &Step,
        group: GroupId,
        effect: &ToldEffect,
    ) -> Result<(), ApplyError> {
        let (Ok(about), Some(notice)) = (GroupId::from_slice(&effect.group), &effect.notice) else {
            return Ok(());
        };
        if let Ok(sender) = UserId::from_slice(&notice.sender)
            && self.contact(&group, sender)?.blocked
        {
            return Ok(());
        }
        let mut own = self.own(&group, about)?;
        let is_new = own == OwnValue::default();
        let is_known = own.notices.iter().any(|held| held.id == notice.id);
        if is_known || (is_new && self.is_full(&group)?) {
            return Ok(());
        }
        own.notices.push(notice.clone());
        if own.notices.len() > limits::NOTICES {
            own.notices.remove(0);
        }
        if self.apply_version() >= version::APPLY_CHARACTERS {
            // A page of these rows must fit into a frame.
            let size = |notice: &PrivateNotice| notice.text.len() + notice.bot.len();
            while own.notices.iter().map(size).sum::<usize>() > limits::NOTICES_BYTES {
                own.notices.remove(0);
            }
        }
        self.put_own(step, group, about, own)
    }

    fn own(&mut self, group: &GroupId, about: GroupId) -> Result<OwnValue, ApplyError> {
        let row = self.view.row(group, RowKey::Own(about))?;
        match row.and_then(|row| row.value) {
            None => Ok(OwnValue::default()),
            Some(row::Value::Own(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "own")),
        }
    }

    fn put_own(
        &mut self,
        step: &Step,
        group: GroupId,
        about: GroupId,
        mut own: OwnValue,
    ) -> Result<(), ApplyError> {
        let now = step.proposed.millis();
        own.notices.retain(|notice| notice.until_ms > now);
        own.changed = next_change(step, &own);
        self.put_value(group, RowKey::Own(about), row::Value::Own(own))
    }
}

/// The timestamp of the next change. The clock of a new home may be behind that of the former one.
fn next_change(step: &Step, before: &OwnValue) -> u64 {
    let after = Hlc::from_u64(before.changed).next();
    step.proposed.max(after).as_u64()
}

fn changed(step: &Step, before: &OwnValue, set: SetOwn) -> Result<OwnValue, Fault> {
    let mut now = before.clone();
    if let Some(draft) = set.draft {
        if draft.len() > limits::DRAFT_MAX {
            let detail = format!("a draft can have at most {} bytes", limits::DRAFT_MAX);
            return Err(Fault::new(Code::TooLarge, detail));
        }
        // Otherwise another device has changed the draft, and its text must not vanish.
        if draft != now.draft && set.after == now.drafted {
            now.draft = draft;
            now.drafted = next_change(step, before);
        }
    }
    for range in set.hide {
        if range.from == 0 {
            return Err(Fault::new(Code::Invalid, "the first entry has the seq 1"));
        }
        without!(HidesAdd => { now.hidden.clear(); });
        if range.from == 1 {
            // The user clears the conversation.
            now.notices.retain(|notice| notice.behind > range.to());
        }
        hiding::hide(&mut now.hidden, range);
    }
    if now.hidden.len() > limits::HIDDEN_RANGES {
        let detail = "too many deleted messages in this conversation: clear it to delete more";
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if let Some(until) = set.muted_until_ms
        && set.hlc > now.muted_hlc
    {
        // No later setting could replace one with a timestamp far in the future.
        if Hlc::from_u64(set.hlc).millis() > step.proposed.millis() + limits::HLC_DRIFT_MS {
            let detail = "the timestamp of the setting is in the future";
            return Err(Fault::new(Code::ClockDrift, detail));
        }
        (now.muted_until_ms, now.muted_hlc) = (until, set.hlc);
    }
    Ok(now)
}
