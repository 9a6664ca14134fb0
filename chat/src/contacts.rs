//! Friends and blocked users: rows in the self groups of both users.
//!
//! Each user's home writes only what this user wants. An effect copies it to the other user's
//! row, where a later copy replaces an earlier one. So both rows agree in the end, whatever the
//! order in which the two users act and the effects arrive. The copy also arrives while the user
//! is blocked; the edge hides it. When one of two friends ends the friendship, the home of the
//! other one ends it too, so that a new friendship needs both again.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    BlockEffect, ContactEffect, ContactHalf, ContactValue, GroupValue, ListedBody, MemberAuthority,
    SetContact, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use super::group::{Age, mismatch};
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    pub(super) fn supports_contacts(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    /// Stores what the user of a self group decided about another user.
    pub(super) fn set_contact(&mut self, step: &Step, group: GroupId, set: SetContact) -> Answer {
        if !self.supports_contacts() {
            return refuse(Code::UnknownRequest, "not all nodes support friends yet");
        }
        let (Some(me), Ok(user)) = (group.self_user(), UserId::from_slice(&set.user)) else {
            return refuse(Code::Invalid, "a contact needs two users");
        };
        if let Err(fault) = check(step, me, user, &set, self.text_unit()) {
            return Ok(Err(fault));
        }
        // The self group is created a moment after its user.
        if self.group_value(&group)?.is_none() {
            return refuse(Code::NotFound, "");
        }
        let before = self.contact(&group, user)?;
        if self.has_no_room(&group, &before)? {
            return refuse(Code::TooLarge, "there are too many contacts and groups");
        }
        let now = match decide(&before, set) {
            Ok(now) => now,
            Err(fault) => return Ok(Err(fault)),
        };
        if now == before {
            return done();
        }
        if safeguard!(TellsTheOther, now.mine != before.mine) {
            self.tell_contact(me, user, now.mine.as_ref());
        }
        if now.blocked != before.blocked {
            self.tell_direct_group(me, user, &now);
        }
        self.put_contact(step, group, user, now)?;
        done()
    }

    /// Takes a copy of what another user decided about the user of this self group.
    pub(super) fn contact_told(
        &mut self,
        step: &Step,
        group: GroupId,
        effect: &ContactEffect,
    ) -> Result<(), ApplyError> {
        let (Some(me), Ok(user), Some(half)) = (
            group.self_user(),
            UserId::from_slice(&effect.user),
            &effect.half,
        ) else {
            return Ok(());
        };
        let before = self.contact(&group, user)?;
        let held = before.theirs.as_ref().map_or(0, |held| held.hlc);
        if held >= half.hlc || self.has_no_room(&group, &before)? {
            return Ok(());
        }
        let mut now = ContactValue {
            theirs: Some(half.clone()),
            ..before
        };
        if let Some(mine) = &mut now.mine
            && mine.wants
            && half.ended >= mine.hlc
        {
            // The lowest timestamp that is later, so that each further decision wins.
            mine.hlc = Hlc::from_u64(mine.hlc).next().as_u64();
            mine.wants = false;
            mine.text.clear();
            self.tell_contact(me, user, now.mine.as_ref());
        }
        self.put_contact(step, group, user, now)
    }

    fn tell_contact(&mut self, me: UserId, user: UserId, half: Option<&ContactHalf>) {
        let copy = ContactEffect {
            user: me.to_bytes(),
            half: half.cloned(),
        };
        self.send_effect(user.self_group(), Effect::Contact(copy));
    }

    /// Mutes a member of a direct group whom the other member has blocked. All checks of mutes
    /// then apply, also while the home is unreachable.
    pub(super) fn block_told(
        &mut self,
        step: &Step,
        group: GroupId,
        effect: &BlockEffect,
    ) -> Result<(), ApplyError> {
        // If the group is created later, its creation repeats the effect.
        let (Ok(user), Some(value)) = (UserId::from_slice(&effect.user), self.group_value(&group)?)
        else {
            return Ok(());
        };
        let before = self.contact(&group, user)?;
        let Some(member) = self.member(&group, &user)? else {
            return Ok(());
        };
        if before.blocked_hlc >= effect.hlc {
            return Ok(());
        }
        let head = self.view.head(&group)?.unwrap_or_default();
        let age = Age::behind(head.seq, &value);
        let authority = MemberAuthority {
            seq: age.seq,
            quiet: age.quiet,
            changed_seq: 0,
            muted_until_ms: match effect.blocked {
                true => step.proposed.millis() + limits::BLOCK_MS,
                false => 0,
            },
            ..member.authority.unwrap_or_default()
        };
        self.put_member(group, user, authority, member.self_.unwrap_or_default())?;
        self.put_group_value(
            group,
            GroupValue {
                seq: age.seq,
                quiet: age.quiet,
                ..value
            },
        )?;
        let now = ContactValue {
            blocked: effect.blocked,
            blocked_hlc: effect.hlc,
            ..before
        };
        self.put_contact(step, group, user, now)
    }

    /// The user of this self group is in a new direct group. A block from before the group
    /// existed applies there too.
    pub(super) fn direct_group_listed(
        &mut self,
        group: GroupId,
        listed: &ListedBody,
    ) -> Result<(), ApplyError> {
        let (Some(me), Ok(peer)) = (group.self_user(), UserId::from_slice(&listed.peer)) else {
            return Ok(());
        };
        let contact = self.contact(&group, peer)?;
        if contact.blocked {
            self.tell_direct_group(me, peer, &contact);
        }
        Ok(())
    }

    fn tell_direct_group(&mut self, me: UserId, user: UserId, contact: &ContactValue) {
        let block = BlockEffect {
            user: user.to_bytes(),
            blocked: contact.blocked,
            hlc: contact.blocked_hlc,
        };
        self.send_effect(GroupId::direct(&me, &user), Effect::Block(block));
    }

    /// Whether a contact is new and cannot be stored. Strangers can add contacts to a user, so
    /// their number needs a bound.
    pub(super) fn has_no_room(
        &mut self,
        group: &GroupId,
        contact: &ContactValue,
    ) -> Result<bool, ApplyError> {
        Ok(*contact == ContactValue::default() && self.is_full(group)?)
    }

    /// Whether a private group has so many rows that it takes no new ones from others.
    pub(super) fn is_full(&mut self, group: &GroupId) -> Result<bool, ApplyError> {
        let head = self.view.head(group)?.unwrap_or_default();
        Ok(head.rows_count >= limits::CONTACT_ROWS)
    }

    pub(super) fn contact(
        &mut self,
        group: &GroupId,
        user: UserId,
    ) -> Result<ContactValue, ApplyError> {
        let row = self.view.row(group, RowKey::Contact(user))?;
        match row.and_then(|row| row.value) {
            None => Ok(ContactValue::default()),
            Some(row::Value::Contact(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "contact")),
        }
    }

    pub(super) fn put_contact(
        &mut self,
        step: &Step,
        group: GroupId,
        user: UserId,
        value: ContactValue,
    ) -> Result<(), ApplyError> {
        // The clock of a new home may be behind that of the former one.
        let after = Hlc::from_u64(value.changed).next();
        let value = ContactValue {
            changed: step.proposed.max(after).as_u64(),
            ..value
        };
        self.put_value(group, RowKey::Contact(user), row::Value::Contact(value))
    }
}

fn check(step: &Step, me: UserId, user: UserId, set: &SetContact, unit: Unit) -> Result<(), Fault> {
    if me == user {
        return Err(Fault::new(Code::Invalid, "nobody is their own contact"));
    }
    let too_large = |what: &str, max: usize| {
        let detail = format!("{what} can have at most {max} {unit}");
        Err(Fault::new(Code::TooLarge, detail))
    };
    if unit.length(&set.text) > limits::GREETING_MAX {
        return too_large("a greeting", limits::GREETING_MAX);
    }
    let remark = unit.length(set.remark.as_deref().unwrap_or_default());
    if remark.max(unit.length(&set.name)) > limits::NICK_MAX {
        return too_large("a name", limits::NICK_MAX);
    }
    // No later decision could replace one with a timestamp far in the future.
    if Hlc::from_u64(set.hlc).millis() > step.proposed.millis() + limits::HLC_DRIFT_MS {
        let detail = "the timestamp of the contact is in the future";
        return Err(Fault::new(Code::ClockDrift, detail));
    }
    Ok(())
}

/// The contact after a decision. The later one by timestamp wins, so a late retry changes
/// nothing.
fn decide(before: &ContactValue, set: SetContact) -> Result<ContactValue, Fault> {
    let mut now = before.clone();
    let mut wants = set.wants;
    if let Some(blocked) = set.blocked
        && set.hlc > now.blocked_hlc
    {
        if blocked != now.blocked {
            // Requests from the time of the block never appear.
            now.answered = received(before);
            now.invitations.clear();
        }
        (now.blocked, now.blocked_hlc) = (blocked, set.hlc);
    }
    if now.blocked {
        if wants == Some(true) {
            return Err(Fault::new(Code::Forbidden, "unblock this user first"));
        }
        wants = Some(false);
    }
    if let Some(remark) = set.remark
        && set.hlc > now.remark_hlc
    {
        (now.remark, now.remark_hlc) = (remark, set.hlc);
    }
    for invitation in &mut now.invitations {
        if invitation.group == set.decline {
            invitation.until_ms = 0;
        }
    }
    let last = before.mine.clone().unwrap_or_default();
    let is_friend = last.wants && before.theirs.as_ref().is_some_and(|theirs| theirs.wants);
    let hlc = match now.blocked {
        // A block always ends the friendship.
        true => set.hlc.max(Hlc::from_u64(last.hlc).next().as_u64()),
        false => set.hlc,
    };
    if let Some(wants) = wants
        && hlc > last.hlc
    {
        now.answered = received(before);
        // The other user does not learn that a request was declined.
        let changes = if wants { !is_friend } else { last.wants };
        if changes {
            now.mine = Some(ContactHalf {
                hlc,
                wants,
                text: if wants { set.text } else { String::new() },
                name: set.name,
                ended: if is_friend {
                    received(before)
                } else {
                    last.ended
                },
            });
            if is_friend && let Some(theirs) = &mut now.theirs {
                // As the other user's home will do.
                theirs.wants = false;
            }
        }
    }
    Ok(now)
}

/// When the other user decided last, as far as this home knows.
fn received(contact: &ContactValue) -> u64 {
    contact.theirs.as_ref().map_or(0, |theirs| theirs.hlc)
}
