//! Finds the rule of each command.

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, Command, ForApplication, Kind, SetApplyVersion};
use folkmoot_wire::{Code, GroupId, version};

use crate::answer::{Answer, done, invalid, refuse};
use crate::deliveries;
use crate::rules::{
    access, applicants, application, balances, bots, contacts, create, invites, joins, members,
    messages, packets, person, polls, private, push, reactions, roles, row_commands, settings,
    slow, tombstones,
};
use crate::shard::{acks, directory, import_group, moves, positions, split};
use crate::state::group::Group;
use crate::state::request::{Request, Source};
use crate::state::{State, Step};

/// What a build answers to a command that it does not know.
const NO_OPERATION: &str = "the command has no operation";

/// Applies one command.
pub(crate) fn run(state: &mut State, step: &Step, command: Command) -> Answer {
    let Some(op) = command.op else {
        return refuse(Code::UnknownRequest, NO_OPERATION);
    };
    let id = || GroupId::from_slice(&command.group).map_err(invalid);
    match op {
        Op::SetApplyVersion(op) => set_apply_version(state, op),
        Op::ResolveUser(op) => directory::resolve_user(state, op),
        Op::SplitOff(op) => split::split_off(state, op),
        Op::BeginOutbox(op) => split::begin_outbox(state, op),
        Op::OutboxAck(op) => acks::outbox_ack(state, op),
        Op::DueDone(op) => acks::due_done(state, op),
        Op::KeepPositions(_) if !state.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, NO_OPERATION)
        }
        Op::KeepPositions(op) => positions::keep(state, op),
        Op::ClaimPushToken(_) if !state.supports(version::APPLY_PUSH_OWNERS) => refuse(
            Code::UnknownRequest,
            "not all nodes know the owners of push tokens yet",
        ),
        Op::ClaimPushToken(op) => directory::claim_push_token(state, op),

        Op::BeginMove(_)
        | Op::FenceGroup(_)
        | Op::EndMove(_)
        | Op::AbortMove(_)
        | Op::SetRedirect(_)
        | Op::DropGroup(_)
        | Op::ImportGroup(_)
        | Op::ActivateGroup(_)
        | Op::CancelImport(_) => move_command(state, id()?, op),
        op => match state.redirect(&id()?)? {
            Some(redirect) => Ok(redirect),
            None => group_command(&mut Group::new(id()?, step, state), op),
        },
    }
}

fn group_command(group: &mut Group, op: Op) -> Answer {
    match op {
        Op::Append(op) => append_for_user(group, op),
        Op::Cursors(op) => row_commands::move_cursors(group, op),
        Op::SelfRows(op) => row_commands::merge_selves(group, op),
        Op::Collect(op) => tombstones::collect(group, op),
        Op::Delivery(op) => deliveries::deliver(group, op),
        Op::TurnDown(op) => applicants::turn_down(group, op),
        Op::NewDelivery(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "the command does not apply to a group",
        ),
        Op::NewDelivery(op) => deliveries::deliver(group, op),
        Op::React(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support reactions yet")
        }
        Op::React(op) => reactions::react(group, op),
        Op::Vote(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support polls yet")
        }
        Op::Vote(op) => polls::vote(group, op),
        Op::ClosePoll(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support polls yet")
        }
        Op::ClosePoll(op) => polls::close(group, op),
        Op::Take(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support red packets yet",
        ),
        Op::Take(op) => packets::take(group, op),
        Op::SettlePacket(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support red packets yet",
        ),
        Op::SettlePacket(op) => packets::settle(group, op),
        Op::ChangeAccount(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support accounts yet")
        }
        Op::ChangeAccount(op) => balances::change_account(group, op),
        Op::SetInvite(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support invitations yet",
        ),
        Op::SetInvite(op) => invites::set(group, op),
        Op::AskToJoin(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support invitations yet",
        ),
        Op::AskToJoin(op) => applicants::ask_to_join(group, op),
        Op::SetPerson(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support names of users yet",
        ),
        Op::SetPerson(op) => person::set(group, op),
        Op::SetContact(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support friends yet")
        }
        Op::SetContact(op) => contacts::set(group, op),
        Op::SetOwn(_) if !group.supports(version::APPLY_CHAT) => {
            refuse(Code::UnknownRequest, "not all nodes support drafts yet")
        }
        Op::SetOwn(op) => private::set(group, op),
        Op::Tell(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support private notices yet",
        ),
        Op::Tell(op) => private::send_notice(group, op),
        Op::ChangePush(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support push notifications yet",
        ),
        Op::ChangePush(op) => push::change(group, op),
        Op::ChangeBots(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support webhooks and bots yet",
        ),
        Op::ChangeBots(op) => bots::change(group, op),
        Op::SetAccess(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support disabled users yet: try again after the upgrade",
        ),
        Op::SetAccess(op) => access::set(group, op),
        Op::ForApplication(_) if !group.supports(version::APPLY_CHAT) => refuse(
            Code::UnknownRequest,
            "not all nodes support applications yet: try again after the upgrade",
        ),
        Op::ForApplication(op) => append_for_application(group, op),
        _ => refuse(
            Code::UnknownRequest,
            "the command does not apply to a group",
        ),
    }
}

fn move_command(state: &mut State, id: GroupId, op: Op) -> Answer {
    if let Some(redirect) = moves::redirect(state, &id)? {
        return Ok(redirect);
    }
    match op {
        Op::BeginMove(op) => moves::begin(state, id, op),
        Op::FenceGroup(op) => moves::fence(state, id, op),
        Op::EndMove(op) => moves::end(state, id, op),
        Op::AbortMove(op) => moves::abort(state, id, op),
        Op::SetRedirect(op) => moves::set_redirect(state, id, op),
        Op::DropGroup(op) => moves::drop_group(state, id, op),
        Op::ImportGroup(op) => import_group::import(state, id, op),
        Op::ActivateGroup(op) => import_group::activate(state, id, op),
        Op::CancelImport(op) => import_group::cancel(state, id, op),
        _ => refuse(Code::UnknownRequest, "the command is not a step of a move"),
    }
}

/// Runs the rule for the kind of entry that an append asks for.
fn judge(group: &mut Group, request: &Request) -> Answer {
    match request.kind {
        Kind::Message | Kind::Action => messages::post(group, request),
        Kind::Notice => messages::notice(group, request),
        Kind::Edit => messages::edit(group, request),
        Kind::Recall => messages::recall(group, request),
        Kind::Create => create::create(group, request),
        Kind::Dissolve => create::dissolve(group, request),
        Kind::Join => joins::join(group, request),
        Kind::Leave => members::leave(group, request),
        Kind::Rename => members::rename(group, request),
        Kind::Ban => members::ban(group, request),
        Kind::Unban => members::unban(group, request),
        Kind::Role => roles::assign(group, request),
        Kind::Mute => roles::mute(group, request),
        Kind::Profile => settings::change(group, request),
        Kind::Slow => slow::set(group, request),
        Kind::Listed | Kind::Unspecified => {
            refuse(Code::Invalid, "clients cannot send entries of this kind")
        }
    }
}

fn append_for_user(group: &mut Group, op: Append) -> Answer {
    append(group, op, &Source::User)
}

fn append_for_application(group: &mut Group, op: ForApplication) -> Answer {
    let (op, source) = application::check(group, op)?;
    append(group, op, &source)
}

/// Judges an append, unless an earlier attempt already has its answer.
fn append(group: &mut Group, mut append: Append, source: &Source) -> Answer {
    let poll = polls::take_rules(group, &mut append)?;
    settings::take_kind(group, &mut append)?;
    packets::check_rules(group, &mut append)?;
    let mut request = Request::check(append, poll, source)?;
    let known = match source {
        Source::Application {
            earlier: Some(earlier),
            ..
        } => group.deduplicate_for_application(&mut request, *earlier)?,
        Source::Application { earlier: None, .. } | Source::User => group.deduplicate(&request)?,
    };
    if let Some(outcome) = known {
        return Ok(outcome);
    }
    let answer = judge(group, &request);
    group.remember_without_entry(&request, &answer)?;
    answer
}

fn set_apply_version(state: &mut State, set: SetApplyVersion) -> Answer {
    state.raise_apply_version(set.version)?;
    done()
}

#[cfg(test)]
mod tests;
