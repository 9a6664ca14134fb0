//! Changes of a group's settings. Those of its name, topic, announcement and pins change the
//! profile, and the others the row of the group.

use folkmoot_crdt::profile::{Profile, ProfileError};
use folkmoot_wire::entry::APPEND_SETTINGS;
use folkmoot_wire::proto::{GroupValue, Kind, SettingsChange, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, limits, version};

use super::posting::may_set;
use super::sequence::{Append, Request};
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// Makes an ordinary change of the profile out of an append with settings.
pub(super) fn take_kind(append: &mut Append, apply_version: u32) -> Result<(), Fault> {
    if append.kind != APPEND_SETTINGS {
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if apply_version < version::APPLY_CHAT {
        return Err(Fault::new(
            Code::Invalid,
            "not all nodes support changes of settings yet: try again after the upgrade",
        ));
    }
    append.kind = Kind::Profile as i32;
    Ok(())
}

impl ChatMachine {
    pub(super) fn supports_settings(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    pub(super) fn set(&mut self, step: &Step, request: &Request, change: SettingsChange) -> Answer {
        let actor = match self.require_member(request)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        let allowed = may_set(&actor.group, actor.sender.rank(), &change);
        if let Err(fault) = allowed.and_then(|()| check(&change, self.text_unit())) {
            return Ok(Err(fault));
        }
        let before = self.load_profile(request)?;
        if change.pin > 0 && !before.pins().contains(&change.pin) {
            if let Err(fault) = self.target(&request.group, &request.sender, change.pin)? {
                return Ok(Err(fault));
            }
            if self.reactions(&request.group, change.pin)?.closed {
                return refuse(Code::TargetNotFound, "the message was recalled");
            }
            if before.pins().len() >= limits::PINS {
                let most = limits::PINS;
                let detail = format!("a group can have {most} pinned messages: unpin one first");
                return refuse(Code::TooLarge, detail);
            }
        }
        let profile = match edited(&before, &request.append.id, &change) {
            Ok(profile) => profile,
            Err(error) => return Ok(Err(refusal(&error))),
        };
        let group = GroupValue {
            name: change.name.unwrap_or_else(|| actor.group.name.clone()),
            open: change.open.unwrap_or(actor.group.open),
            member_cap: change.member_cap.unwrap_or(actor.group.member_cap),
            rules: change.rules.or(actor.group.rules),
            picture: match change.picture {
                Some(picture) if picture.thumbnail.is_empty() => picture.object,
                Some(picture) => picture.thumbnail,
                None => actor.group.picture.clone(),
            },
            ..actor.group.clone()
        };
        let same = profile.fingerprint_input() == before.fingerprint_input();
        if same && group == actor.group {
            return done();
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        if group != actor.group {
            let (seq, quiet) = (header.seq, 0);
            self.put_group_value(
                request.group,
                GroupValue {
                    seq,
                    quiet,
                    ..group
                },
            )?;
        }
        if !same {
            self.put_bytes_row(request.group, RowKey::Profile, profile.save())?;
        }
        Self::committed(&header)
    }

    /// Removes the pin of a message that is being recalled.
    pub(super) fn unpin_recalled(&mut self, request: &Request) -> Result<(), ApplyError> {
        let (group, seq) = (request.group, request.append.target);
        if !self.supports_settings() || self.reactions(&group, seq)?.closed {
            return Ok(());
        }
        let row = self.view.row(&group, RowKey::Profile)?;
        let Some(row::Value::Profile(document)) = row.and_then(|row| row.value) else {
            return Ok(());
        };
        // Loading a long document takes milliseconds, and most messages were never pinned. The
        // documents are not compressed, so the bytes of one contain all of its keys.
        let key = seq.to_string();
        if !document
            .windows(key.len())
            .any(|part| part == key.as_bytes())
        {
            return Ok(());
        }
        let before = self.load_profile(request)?;
        if !before.pins().contains(&seq) {
            return Ok(());
        }
        let unpin = SettingsChange {
            unpin: seq,
            ..SettingsChange::default()
        };
        match edited(&before, &request.append.id, &unpin) {
            Ok(profile) => self.put_bytes_row(group, RowKey::Profile, profile.save()),
            // The change makes the content smaller, so it always fits.
            Err(error) => Err(ApplyError::Corrupt {
                group,
                what: error.to_string(),
            }),
        }
    }
}

/// The profile after a change. All replicas make the same bytes.
fn edited(before: &Profile, id: &[u8], change: &SettingsChange) -> Result<Profile, ProfileError> {
    let mut profile = before.clone();
    if let Some(text) = &change.announcement {
        // A different author than for the other fields, which belong to another state.
        let author = [id, b"a"].concat();
        profile.edit_since(&change.announcement_version, &author, |editor| {
            editor.set_announcement(text)
        })?;
    }
    profile.edit(id, |editor| {
        if let Some(name) = &change.name {
            editor.set_name(name)?;
        }
        if let Some(topic) = &change.topic {
            editor.set_topic(topic)?;
        }
        if change.pin > 0 {
            editor.pin(change.pin)?;
        }
        if change.unpin > 0 {
            editor.unpin(change.unpin)?;
        }
        Ok(())
    })?;
    profile.settle(before, limits::PROFILE_HISTORY, limits::PROFILE_MAX)
}

pub(super) fn refusal(error: &ProfileError) -> Fault {
    let code = match error {
        ProfileError::TooLarge { .. } => Code::TooLarge,
        _ => Code::Invalid,
    };
    Fault::new(code, error.to_string())
}

/// Checks the form of a change.
fn check(change: &SettingsChange, unit: Unit) -> Result<(), Fault> {
    let texts = [
        ("name", &change.name, limits::NAME_MAX, unit),
        ("topic", &change.topic, limits::TOPIC_MAX, unit),
        (
            "announcement",
            &change.announcement,
            limits::ANNOUNCEMENT_MAX,
            Unit::Bytes,
        ),
    ];
    for (what, text, most, unit) in texts {
        let got = unit.length(text.as_deref().unwrap_or_default());
        if got > most {
            let detail = format!("the {what} has {got} {unit}, at most {most} are allowed");
            return Err(Fault::new(Code::TooLarge, detail));
        }
    }
    if change
        .name
        .as_ref()
        .is_some_and(|name| name.trim().is_empty())
    {
        return Err(Fault::new(Code::Invalid, "the name is empty"));
    }
    if let Some(picture) = &change.picture
        && !picture.object.is_empty()
        && !picture.r#type.starts_with("image/")
    {
        return Err(Fault::new(Code::Invalid, "the file is not a picture"));
    }
    let caps = 1..=limits::MEMBER_CAP_MAX;
    if change.member_cap.is_some_and(|cap| !caps.contains(&cap)) {
        let most = limits::MEMBER_CAP_MAX;
        let detail = format!("a group can have 1 to {most} members");
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}
