//! Messages, and commands that change messages.

use folkmoot_wire::proto::{EntryHeader, Kind, MemberAuthority, Role};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::authority::{Actor, Checked};
use super::packets::has_money;
use super::sequence::Request;
use super::{Answer, ApplyError, ChatMachine, Step};

impl ChatMachine {
    pub(super) fn post(&mut self, step: &Step, request: &Request) -> Answer {
        let actor = match self.require_poster(request)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        if let Err(fault) = self.check_post(request, &actor)? {
            return Ok(Err(fault));
        }
        if request.append.mentions_all && actor.sender.rank() < Role::Admin as i32 {
            return super::refuse(Code::Forbidden, "only admins can mention all members");
        }
        if let Some(fault) = Self::too_soon(request, &actor) {
            return Ok(Err(fault));
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        self.update_sender_row(request, actor, &header)?;
        if let Some(rules) = request.poll {
            self.open_poll(request.group, header.seq, rules)?;
        }
        self.add_packet(step, request, header.seq)?;
        Self::committed(&header)
    }

    /// Updates the row of a member who posted, if something changes. A member
    /// who was only added now takes part, and slow mode needs the time of the
    /// message.
    fn update_sender_row(
        &mut self,
        request: &Request,
        actor: Actor,
        header: &EntryHeader,
    ) -> Result<(), ApplyError> {
        let posted_ms = Self::posted_ms(request, &actor);
        let before = actor.sender.authority;
        if posted_ms.is_none() && !before.only_added {
            return Ok(());
        }
        let authority = MemberAuthority {
            seq: header.seq,
            quiet: 0,
            posted_ms: posted_ms.unwrap_or(before.posted_ms),
            changed_seq: match before.changed_seq {
                0 => before.seq,
                changed => changed,
            },
            only_added: false,
            ..before
        };
        self.put_member(request.group, request.sender, authority, actor.sender.own)
    }

    /// Notices speak for the group, so only admins and bridges can send them.
    pub(super) fn notice(&mut self, step: &Step, request: &Request) -> Answer {
        let actor = match self.require_role(request, Role::Admin)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        if let Err(fault) = self.require_poster(request)? {
            return Ok(Err(fault));
        }
        self.say(step, request, &actor)
    }

    /// Replaces the content of the sender's own message or action.
    pub(super) fn edit(&mut self, step: &Step, request: &Request) -> Answer {
        let actor = match self.require_poster(request)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        let responses = self.reactions(&request.group, request.append.target)?;
        match self.target_of(request)? {
            Ok(_) if responses.closed => {
                super::refuse(Code::TargetNotFound, "the message was recalled")
            }
            // Votes would be for something that nobody has read.
            Ok(_) if responses.poll.is_some() => {
                super::refuse(Code::Forbidden, "nobody can edit a message with a poll")
            }
            Ok(_) if responses.packet.is_some() => {
                super::refuse(Code::Forbidden, "nobody can edit a red packet")
            }
            Ok(target) if target.sender == request.append.sender => {
                match Self::too_late(request, &actor, &target) {
                    Some(fault) => Ok(Err(fault)),
                    None => self.say(step, request, &actor),
                }
            }
            Ok(_) => super::refuse(Code::Forbidden, "you can only edit your own messages"),
            Err(fault) => Ok(Err(fault)),
        }
    }

    /// Recalls a message. Members recall their own messages, and admins all
    /// messages.
    pub(super) fn recall(&mut self, step: &Step, request: &Request) -> Answer {
        let actor = match self.require_member(request)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        let target = match self.target_of(request)? {
            Ok(target) => target,
            Err(fault) => return Ok(Err(fault)),
        };
        let own = target.sender == request.append.sender;
        if !own && actor.sender.rank() < Role::Admin as i32 {
            return super::refuse(
                Code::Forbidden,
                "only admins can recall messages of other members",
            );
        }
        if let Some(fault) = Self::too_late(request, &actor, &target) {
            return Ok(Err(fault));
        }
        if has_money(&self.reactions(&request.group, request.append.target)?) {
            return super::refuse(
                Code::Forbidden,
                "nobody can recall a red packet that still contains money",
            );
        }
        let answer = self.say(step, request, &actor)?;
        self.unpin_recalled(request)?;
        self.close_reactions(request.group, request.append.target)?;
        Ok(answer)
    }

    fn say(&mut self, step: &Step, request: &Request, actor: &Actor) -> Answer {
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        Self::committed(&header)
    }

    /// The message that the command changes.
    fn target_of(&mut self, request: &Request) -> Checked<EntryHeader> {
        self.target(&request.group, &request.sender, request.append.target)
    }

    /// The message with this seq, if the user can see it.
    pub(super) fn target(
        &mut self,
        group: &GroupId,
        user: &UserId,
        seq: u64,
    ) -> Checked<EntryHeader> {
        let missing = || Ok(Err(Fault::from(Code::TargetNotFound)));
        let visible = self.member_state(group, user)?.authority.visible_from;
        if seq < visible {
            return missing();
        }
        let Some(entry) = self.view.entry(group, seq)? else {
            return missing();
        };
        match entry.decode_header() {
            Ok(header) if matches!(header.kind(), Kind::Message | Kind::Action) => Ok(Ok(header)),
            Ok(_) => missing(),
            Err(error) => Err(ApplyError::Corrupt {
                group: *group,
                what: format!("entry {seq}: {error}"),
            }),
        }
    }
}
