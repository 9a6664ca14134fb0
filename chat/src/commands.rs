//! The table of commands: the rule of each command, and the first apply version that has it.
//!
//! No `match` here has a default arm, so the compiler names a command of the schema that has no
//! row, and a kind of entry that has no rule.

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, Command, FenceCuts, ForApplication, Kind, Reported, SetApplyVersion,
};
use folkmoot_wire::{Code, Fault, GroupId, version};

use crate::answer::{Answer, done, refuse};
use crate::deliveries;
use crate::rules::blocks;
use crate::rules::{
    access, applicants, application, archive, balances, bots, contacts, create, credentials, cut,
    history, invites, joins, members, messages, packets, person, polls, private, push, reactions,
    records, roles, row_commands, settings, slow, timers, tombstones,
};
use crate::rules::{calls, case_notices, cases, erasure, freeze, holds, rule_reports, sweeps};
use crate::rules::{devices, encrypted, features, notes, rekeys, scheduled, stickers, threads};
use crate::rules::{made, streamed, takedown};
use crate::shard::{acks, directory, import_group, moves, positions, split};
use crate::state::group::Group;
use crate::state::request::{Request, Source};
use crate::state::{State, Step, dedup};

/// What a build answers to a command that it does not know.
const NO_OPERATION: &str = "the command has no operation";

/// Refuses a command that is newer than the apply version of the shard.
macro_rules! require_version {
    ($state:ident, APPLY_OLDEST) => {};
    ($state:ident, $first:ident, $refusal:expr) => {
        if !$state.supports(version::$first) {
            return refuse(Code::UnknownRequest, $refusal);
        }
    };
}

/// Writes [`run`]. A row has the command, its rule and its first apply version. Unless that is the
/// oldest one, the text of the refusal for shards with a lower version follows.
macro_rules! commands {
    (
        group: { $($group_op:ident: $group_rule:path, $group_first:ident $(, $group_refusal:expr)?;)* }
        moves: { $($move_op:ident: $move_rule:path, $move_first:ident $(, $move_refusal:expr)?;)* }
        shard: { $($shard_op:ident: $shard_rule:path, $shard_first:ident $(, $shard_refusal:expr)?;)* }
    ) => {
        /// Applies one command.
        pub(crate) fn run(state: &mut State, step: &Step, command: Command) -> Answer {
            let actor = command.op.as_ref().and_then(blocks::actor_of);
            match command.op {
                $(Some(Op::$group_op(op)) => {
                    let id = group_id(state, &command.group)?;
                    if let Some(redirect) = state.redirect(&id)? {
                        return Ok(redirect);
                    }
                    require_version!(state, $group_first $(, $group_refusal)?);
                    let mut group = Group::new(id, step, state);
                    blocks::check(&mut group, actor)?;
                    $group_rule(&mut group, op)
                })*
                $(Some(Op::$move_op(op)) => {
                    let id = group_id(state, &command.group)?;
                    if let Some(redirect) = moves::redirect(state, &id)? {
                        return Ok(redirect);
                    }
                    require_version!(state, $move_first $(, $move_refusal)?);
                    $move_rule(state, id, op)
                })*
                $(Some(Op::$shard_op(op)) => {
                    require_version!(state, $shard_first $(, $shard_refusal)?);
                    $shard_rule(state, op)
                })*
                None => refuse(Code::UnknownRequest, NO_OPERATION),
            }
        }
    };
}

commands! {
    // For a group that is at home in this shard: `fn(&mut Group, Op) -> Answer`.
    group: {
        Append:         append_for_user,            APPLY_OLDEST;
        Cursors:        row_commands::move_cursors, APPLY_OLDEST;
        SelfRows:       row_commands::merge_selves, APPLY_OLDEST;
        Collect:        tombstones::collect,        APPLY_OLDEST;
        CutLog:         cut::cut,                   APPLY_RETENTION, NO_OPERATION;
        DropCopies:     holds::drop_copies,         APPLY_MODERATION, NO_OPERATION;
        AddPart:        archive::add_part,          APPLY_ARCHIVE, NO_OPERATION;
        ReplacePart:    archive::replace_part,      APPLY_ARCHIVE, NO_OPERATION;
        Delivery:       deliveries::deliver,        APPLY_OLDEST;
        // Changes nothing before `AskToJoin` has made an applicant.
        TurnDown:       applicants::turn_down,      APPLY_OLDEST;
        NewDelivery:    deliveries::deliver,        APPLY_CHAT, "the command does not apply to a group";
        React:          reactions::react,           APPLY_CHAT, "not all nodes support reactions yet";
        Vote:           polls::vote,                APPLY_CHAT, "not all nodes support polls yet";
        ClosePoll:      polls::close,               APPLY_CHAT, "not all nodes support polls yet";
        Take:           packets::take,              APPLY_CHAT, "not all nodes support red packets yet";
        SettlePacket:   packets::settle,            APPLY_CHAT, "not all nodes support red packets yet";
        ChangeAccount:  balances::change_account,   APPLY_CHAT, "not all nodes support accounts yet";
        SetInvite:      invites::set,               APPLY_CHAT, "not all nodes support invitations yet";
        AskToJoin:      applicants::ask_to_join,    APPLY_CHAT, "not all nodes support invitations yet";
        SetPerson:      person::set,                APPLY_CHAT, "not all nodes support names of users yet";
        SetDetails:     person::set_details,        APPLY_APP_DATA, "not all nodes support pictures, status and data of users yet: try again after the upgrade";
        SetContact:     contacts::set,              APPLY_CHAT, "not all nodes support friends yet";
        SetOwn:         private::set,               APPLY_CHAT, "not all nodes support drafts yet";
        Tell:           private::send_notice,       APPLY_CHAT, "not all nodes support private notices yet";
        ChangePush:     push::change,               APPLY_CHAT, "not all nodes support push notifications yet";
        ChangePushWithKey: push::change,            APPLY_PUSH_KEYS, "not all nodes support sealed push notifications yet: try again after the upgrade";
        ChangePushWithCall: push::change_with_call, APPLY_CALLS, "not all nodes support calls yet: try again after the upgrade";
        ChangeBots:     bots::change,               APPLY_CHAT, "not all nodes support webhooks and bots yet";
        EditNote:       notes::edit,                APPLY_NOTES, "not all nodes support notes yet: try again after the upgrade";
        RemoveNote:     notes::remove,              APPLY_NOTES, "not all nodes support notes yet: try again after the upgrade";
        RestartNote:    notes::restart,             APPLY_NOTE_VERSIONS, NO_OPERATION;
        SetSticker:     stickers::set,              APPLY_NOTES, "not all nodes support stickers yet: try again after the upgrade";
        AddScheduled:   scheduled::add,             APPLY_NOTES, "not all nodes support scheduled messages yet: try again after the upgrade";
        MoveScheduled:  scheduled::reschedule,      APPLY_NOTES, "not all nodes support scheduled messages yet: try again after the upgrade";
        ReplaceScheduled: scheduled::replace,       APPLY_EDITS_SCHEDULED, "not all nodes can edit scheduled messages yet: try again after the upgrade";
        SendScheduled:  scheduled::send,            APPLY_NOTES, "not all nodes support scheduled messages yet: try again after the upgrade";
        ChangeSignIn:   credentials::change,        APPLY_ACCOUNTS, "not all nodes support accounts yet: try again after the upgrade";
        SetAccountInvite: invites::set_for_accounts, APPLY_ACCOUNTS, "not all nodes support accounts yet: try again after the upgrade";
        SetGuestInvite: invites::set_for_guests,    APPLY_TEAMS, "not all nodes support guests yet: try again after the upgrade";
        SetKind:        person::set_kind,           APPLY_TEAMS, "not all nodes support kinds of users yet: try again after the upgrade";
        SetQuietTime:   person::set_quiet_time,     APPLY_TEAMS, "not all nodes support quiet times yet: try again after the upgrade";
        SetOff:         features::set_off,          APPLY_TEAMS, "not all nodes can turn features off yet: try again after the upgrade";
        Refuse:         dedup::refusals::refuse_once, APPLY_MODERATION, "not all nodes support word lists yet: try again after the upgrade";
        Reported:       append_reported,            APPLY_MODERATION, "not all nodes support word lists yet: try again after the upgrade";
        SettleFiles:    rule_reports::settle_files, APPLY_MODERATION, NO_OPERATION;
        Freeze:         freeze::set,                APPLY_MODERATION, "not all nodes can freeze groups yet: try again after the upgrade";
        SetThread:      threads::mark,              APPLY_THREADS, "not all nodes support followed threads yet: try again after the upgrade";
        SetAccess:      access::set,                APPLY_CHAT, "not all nodes support disabled users yet: try again after the upgrade";
        BeginSweep:     sweeps::begin,              APPLY_MODERATION, "not all nodes support sweeps yet: try again after the upgrade";
        EraseUser:      sweeps::erase_user,         APPLY_MODERATION, "not all nodes support erasure yet: try again after the upgrade";
        AdvanceSweep:   sweeps::advance,            APPLY_MODERATION, NO_OPERATION;
        ForgetUser:     erasure::forget_user,       APPLY_MODERATION, NO_OPERATION;
        RecallAll:      erasure::recall_all,        APPLY_MODERATION, "not all nodes support sweeps yet: try again after the upgrade";
        TakeDown:       takedown::take_down,        APPLY_RECOVERY, NO_OPERATION;
        RemoveItems:    made::remove_items,         APPLY_RECOVERY, "not all nodes let moderators remove notes and stickers yet: try again after the upgrade";
        AddHistory:     history::add,               APPLY_IMPORTS, "not all nodes support imports yet: try again after the upgrade";
        AppendRecord:   records::append,            APPLY_RECORDS, "not all nodes support the audit log yet";
        FileReport:     cases::report,              APPLY_MODERATION, "not all nodes support reports yet: try again after the upgrade";
        DecideCase:     cases::decide,              APPLY_MODERATION, "not all nodes support reports yet: try again after the upgrade";
        AnswerCase:     cases::answer,              APPLY_MODERATION, "not all nodes support reports yet: try again after the upgrade";
        MarkNotice:     case_notices::mark,         APPLY_MODERATION, "not all nodes support reports yet: try again after the upgrade";
        KeepEvidence:   records::keep,              APPLY_MODERATION, "not all nodes support evidence yet: try again after the upgrade";
        ChangeDevices:  devices::change,            APPLY_ENCRYPTION, "not all nodes support encryption yet: try again after the upgrade";
        EndLeaves:      rekeys::end_leaves,         APPLY_ENCRYPTION, NO_OPERATION;
        ChangeCall:     calls::change,              APPLY_CALLS, "not all nodes support calls yet: try again after the upgrade";
        ForApplication: append_for_application,     APPLY_CHAT, "not all nodes support applications yet: try again after the upgrade";
    }
    // For a group that changes its home: `fn(&mut State, GroupId, Op) -> Answer`.
    moves: {
        BeginMove:     moves::begin,           APPLY_OLDEST;
        FenceGroup:    moves::fence,           APPLY_OLDEST;
        EndMove:       moves::end,             APPLY_OLDEST;
        AbortMove:     moves::abort,           APPLY_OLDEST;
        SetRedirect:   moves::set_redirect,    APPLY_OLDEST;
        DropGroup:     moves::drop_group,      APPLY_OLDEST;
        ImportGroup:   import_group::import,   APPLY_OLDEST;
        ActivateGroup: import_group::activate, APPLY_OLDEST;
        CancelImport:  import_group::cancel,   APPLY_OLDEST;
    }
    // For the whole shard: `fn(&mut State, Op) -> Answer`.
    shard: {
        SetApplyVersion: set_apply_version,           APPLY_OLDEST;
        ResolveUser:     directory::resolve_user,     APPLY_OLDEST;
        SplitOff:        split::split_off,            APPLY_OLDEST;
        BeginOutbox:     split::begin_outbox,         APPLY_OLDEST;
        OutboxAck:       acks::outbox_ack,            APPLY_OLDEST;
        // Changes nothing before a red packet has made a task.
        DueDone:         acks::due_done,              APPLY_OLDEST;
        KeepPositions:   positions::keep,             APPLY_CHAT, NO_OPERATION;
        FenceCuts:       fence_cuts,                  APPLY_RETENTION, "not all nodes support retention yet: try again after the upgrade";
        FenceRecalls:    fence_cuts,                  APPLY_MODERATION, NO_OPERATION;
        ForgetSubjects:  directory::forget_subjects,  APPLY_MODERATION, NO_OPERATION;
        ClaimPushToken:  directory::claim_push_token, APPLY_PUSH_OWNERS, "not all nodes know the owners of push tokens yet";
        ClaimGroupKey:   directory::claim_group_key,  APPLY_LIVE, "not all nodes support keys of groups yet: try again after the upgrade";
    }
}

fn group_id(state: &State, bytes: &[u8]) -> Result<GroupId, Fault> {
    encrypted::group_id(bytes, state.supports(version::APPLY_ENCRYPTION))
}

/// Runs the rule for the kind of entry that an append asks for.
fn judge(group: &mut Group, request: &Request) -> Answer {
    erasure::check_append(group, request)?;
    if request.kind == Kind::Edit && request.append.streaming != 0 {
        return streamed::edit(group, request);
    }
    freeze::check_change(group, request)?;
    blocks::check_entry(group, request)?;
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
        Kind::Rekey => rekeys::rekey(group, request),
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

#[allow(clippy::boxed_local, reason = "the schema has the box")]
fn append_reported(group: &mut Group, op: Box<Reported>) -> Answer {
    let outcome = match (op.for_application, op.append) {
        (Some(asked), _) => append_for_application(group, asked)?,
        (None, Some(append)) => append_for_user(group, append)?,
        (None, None) => done()?,
    };
    rule_reports::store(group, op.report.unwrap_or_default(), &outcome)?;
    Ok(outcome)
}

/// Judges an append, unless an earlier attempt already has its answer.
fn append(group: &mut Group, mut append: Append, source: &Source) -> Answer {
    if group.id().is_record() && group.supports(version::APPLY_RECORDS) {
        return Err(Code::NotFound.into());
    }
    streamed::take_kind(group, &mut append)?;
    settings::take_version(group, &mut append)?;
    timers::take_kind(group, &mut append)?;
    let poll = polls::take_rules(group, &mut append)?;
    settings::take_kind(group, &mut append)?;
    packets::check_rules(group, &mut append)?;
    calls::take_kind(group, &mut append, source)?;
    encrypted::take_parts(group, &mut append, source)?;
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

fn fence_cuts(state: &mut State, fence: FenceCuts) -> Answer {
    state.applied.cut_fence = state.applied.cut_fence.max(fence.meta_version);
    done()
}

fn set_apply_version(state: &mut State, set: SetApplyVersion) -> Answer {
    state.raise_apply_version(set.version)?;
    done()
}

#[cfg(test)]
mod tests;
