//! Commands of application servers. An application acts as one of its users, or by itself.

use bytes::Bytes;
use folkmoot_wire::proto::{Append, ForApplication, Kind};
use folkmoot_wire::{ClientMsgId, Code, version};

use crate::answer::{Checked, invalid, refuse};
use crate::state::group::Group;
use crate::state::request::{Source, Writer};

/// Runs the checks that apply only to applications, and returns the command's append with its
/// origin. The caller then runs the rules for all appends.
pub(crate) fn check(group: &Group, asked: ForApplication) -> Checked<(Append, Source)> {
    let Some(append) = asked.append else {
        return refuse(Code::Invalid, "the command is empty");
    };
    // Applications cannot use the private groups of users.
    if group.id().self_user().is_some() {
        return Err(Code::NotFound.into());
    }
    let kind = append.kind();
    let needs_subject = matches!(
        kind,
        Kind::Join | Kind::Leave | Kind::Role | Kind::Mute | Kind::Ban | Kind::Unban
    );
    if append.sender.is_empty() && needs_subject && append.subject.is_empty() {
        return refuse(Code::Invalid, "the command does not name a user");
    }
    if append.sender.is_empty() && kind == Kind::Rename {
        return refuse(Code::Forbidden, "members can only rename themselves");
    }
    let earlier = match asked.earlier_id.len() {
        0 => None,
        _ => Some(ClientMsgId::from_slice(&asked.earlier_id).map_err(invalid)?),
    };
    // Before version 15, an entry does not name its key or webhook. From then on, it does.
    let writer = match group.supports(version::APPLY_15) {
        true => Writer {
            key_name: asked.key_name,
            webhook_name: asked.webhook_name,
            webhook_by: match group.supports(version::APPLY_17) {
                true => asked.webhook_by,
                false => Bytes::new(),
            },
            is_team: asked.by_team && group.supports(version::APPLY_18),
        },
        false => Writer::default(),
    };
    Ok((append, Source::Application { earlier, writer }))
}

#[cfg(test)]
mod tests;
