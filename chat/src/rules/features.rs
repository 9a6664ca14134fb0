//! Features that an application has turned off in a group. Applications themselves can still use
//! them.

use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{GroupFeature, GroupValue, SetOff};
use folkmoot_wire::{Code, Fault};

use super::encrypted;
use crate::answer::{Answer, Checked, done, refuse};
use crate::state::group::Group;
use crate::state::request::Request;

/// Replaces the list of the features that are turned off.
pub(crate) fn set_off(group: &mut Group, mut set: SetOff) -> Answer {
    let is_known = |number: &i32| *number > 0 && GroupFeature::try_from(*number).is_ok();
    if !set.off.iter().all(is_known) {
        return refuse(Code::Invalid, "off: a feature is unknown");
    }
    set.off.sort_unstable();
    set.off.dedup();
    let is_chat = group.id().self_user().is_none() && !group.id().is_record();
    let mut value = group.value()?.filter(|_| is_chat).ok_or(Code::NotFound)?;
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    if value.off != set.off {
        value.off = set.off;
        let age = group.next_age(&value)?;
        group.put_value(age, value)?;
    }
    done()
}

/// Refuses notes, stickers or scheduling if that feature is turned off. All three are always off in
/// an encrypted conversation, because nodes could read their content.
pub(super) fn require(group: &mut Group, feature: GroupFeature) -> Checked<()> {
    encrypted::refuse_feature(group, "notes, stickers or scheduled messages")?;
    Ok(check(&group.value()?.unwrap_or_default(), feature)?)
}

fn check(value: &GroupValue, feature: GroupFeature) -> Result<(), Fault> {
    if !value.off.contains(&(feature as i32)) {
        return Ok(());
    }
    let name = feature.as_str_name().trim_start_matches("GROUP_FEATURE_");
    let detail = format!("this group has no {}", name.to_ascii_lowercase());
    Err(Fault::new(Code::Forbidden, detail))
}

/// Refuses a message, a notice or an edit that uses a feature which is turned off.
pub(super) fn check_entry(value: &GroupValue, request: &Request) -> Result<(), Fault> {
    let is_application = request.by_application || !request.writer.key_name.is_empty();
    if value.off.is_empty() || is_application {
        return Ok(());
    }
    let append = &request.append;
    let uses = [
        (GroupFeature::Polls, request.poll.is_some()),
        (GroupFeature::Packets, append.packet.is_some()),
        (GroupFeature::Timers, append.keep_ms > 0),
        (GroupFeature::Threads, append.thread > 0),
        (
            GroupFeature::Files,
            append.holds & (holds::MEDIA | holds::FILE) != 0,
        ),
    ];
    let mut used = uses.into_iter().filter(|(_, is_used)| *is_used);
    used.try_for_each(|(feature, _)| check(value, feature))
}

#[cfg(test)]
mod tests;
