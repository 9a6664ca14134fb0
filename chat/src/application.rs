//! Commands of application servers. An application acts as one of its users, or by itself.

use folkmoot_wire::proto::{ForApplication, Kind};
use folkmoot_wire::{ClientMsgId, Code, GroupId, version};

use super::sequence::{Source, Writer};
use super::{Answer, ChatMachine, Step, refuse};

impl ChatMachine {
    pub(super) fn for_application(
        &mut self,
        step: &Step,
        group: GroupId,
        asked: ForApplication,
    ) -> Answer {
        if !self.supports_applications() {
            let detail = "not all nodes support applications yet: try again after the upgrade";
            return refuse(Code::UnknownRequest, detail);
        }
        let Some(append) = asked.append else {
            return refuse(Code::Invalid, "the command is empty");
        };
        // Applications cannot use the private groups of users.
        if group.self_user().is_some() {
            return refuse(Code::NotFound, "");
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
            _ => match ClientMsgId::from_slice(&asked.earlier_id) {
                Ok(id) => Some(id),
                Err(error) => return refuse(Code::Invalid, error.to_string()),
            },
        };
        let writer = match self.apply_version() >= version::APPLY_NAMES_WRITERS {
            true => Writer {
                key_name: asked.key_name,
                webhook_name: asked.webhook_name,
            },
            false => Writer::default(),
        };
        let source = Source::Application { earlier, writer };
        self.append(step, group, append, &source)
    }
}
