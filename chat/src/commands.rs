//! The table of commands: the rule of each command, and the first apply version that has it.
//!
//! No `match` here has a default arm, so the compiler names a command of the schema that has no
//! row, and a kind of entry that has no rule.

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, Command, FenceCuts, ForApplication, Kind, Reported, SetApplyVersion,
};
use folkmoot_wire::{Code, Fault, GroupId, version};

use crate::answer::{Answer, Checked, TOO_NEW, done, refuse};
use crate::deliveries;
use crate::rules::{
    access, applicants, application, archive, balances, bots, contacts, create, credentials, cut,
    history, invites, joins, members, messages, packets, person, polls, private, push, reactions,
    records, roles, row_commands, settings, slow, timers, tombstones,
};
use crate::rules::{blocks, pairs};
use crate::rules::{calls, case_notices, cases, erasure, freeze, holds, rule_reports, sweeps};
use crate::rules::{content_types, deletion, group_key, migration, streamed, takedown};
use crate::rules::{devices, encrypted, features, notes, rekeys, scheduled, stickers, threads};
use crate::shard::{acks, directory, import_group, moves, positions, split};
use crate::state::group::Group;
use crate::state::request::{Request, Source};
use crate::state::{State, Step, dedup};

/// Refuses a command that is newer than the apply version of the shard.
fn require_version(state: &State, first: u32) -> Checked<()> {
    match state.supports(first) {
        true => Ok(()),
        false => refuse(Code::UnknownRequest, TOO_NEW),
    }
}

/// Generates [`run`] from a table. Each line has a command, its rule and its first apply version.
macro_rules! commands {
    (
        group: { $($group_op:ident: $group_rule:path, $group_first:ident;)* }
        moves: { $($move_op:ident: $move_rule:path, $move_first:ident;)* }
        shard: { $($shard_op:ident: $shard_rule:path, $shard_first:ident;)* }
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
                    require_version(state, version::$group_first)?;
                    let mut group = Group::new(id, step, state);
                    blocks::check(&mut group, actor)?;
                    $group_rule(&mut group, op)
                })*
                $(Some(Op::$move_op(op)) => {
                    let id = group_id(state, &command.group)?;
                    if let Some(redirect) = moves::redirect(state, &id)? {
                        return Ok(redirect);
                    }
                    require_version(state, version::$move_first)?;
                    $move_rule(state, id, op)
                })*
                $(Some(Op::$shard_op(op)) => {
                    require_version(state, version::$shard_first)?;
                    $shard_rule(state, op)
                })*
                None => refuse(Code::UnknownRequest, "the command has no operation"),
            }
        }
    };
}

commands! {
    // For a group that is at home in this shard: `fn(&mut Group, Op) -> Answer`.
    group: {
        Append:         append_for_user,            APPLY_12;
        Cursors:        row_commands::move_cursors, APPLY_12;
        SelfRows:       row_commands::merge_selves, APPLY_12;
        Collect:        tombstones::collect,        APPLY_12;
        CutLog:         cut::cut,                   APPLY_15;
        DropCopies:     holds::drop_copies,         APPLY_16;
        AddPart:        archive::add_part,          APPLY_16;
        ReplacePart:    archive::replace_part,      APPLY_16;
        Delivery:       deliveries::deliver,        APPLY_12;
        // Has no effect until `AskToJoin` has stored a request to join.
        TurnDown:       applicants::turn_down,      APPLY_12;
        NewDelivery:    deliveries::deliver,        APPLY_14;
        React:          reactions::react,           APPLY_14;
        Vote:           polls::vote,                APPLY_14;
        ClosePoll:      polls::close,               APPLY_14;
        Take:           packets::take,              APPLY_14;
        SettlePacket:   packets::settle,            APPLY_14;
        ChangeAccount:  balances::change_account,   APPLY_14;
        SetInvite:      invites::set,               APPLY_14;
        AskToJoin:      applicants::ask_to_join,    APPLY_14;
        AskToJoinAsGuest: applicants::ask_to_join,  APPLY_18;
        SetPerson:      person::set,                APPLY_14;
        SetDetails:     person::set_details,        APPLY_15;
        SetContact:     contacts::set,              APPLY_14;
        CopyBlock:      pairs::copy_block,          APPLY_18;
        SetOwn:         private::set,               APPLY_14;
        Tell:           private::send_notice,       APPLY_14;
        ChangePush:     push::change,               APPLY_14;
        ChangePushWithKey: push::change,            APPLY_15;
        ChangePushWithCall: push::change_with_call, APPLY_16;
        ChangeBots:     bots::change,               APPLY_14;
        EditNote:       notes::edit,                APPLY_15;
        RemoveNote:     notes::remove,              APPLY_15;
        RestartNote:    notes::restart,             APPLY_16;
        SetSticker:     stickers::set,              APPLY_15;
        AddScheduled:   scheduled::add,             APPLY_15;
        MoveScheduled:  scheduled::reschedule,      APPLY_15;
        ReplaceScheduled: scheduled::replace,       APPLY_16;
        SendScheduled:  scheduled::send,            APPLY_15;
        ChangeSignIn:   credentials::change,        APPLY_15;
        SetAccountInvite: invites::set_for_accounts, APPLY_15;
        SetGuestInvite: invites::set_for_guests,    APPLY_16;
        SetKind:        person::set_kind,           APPLY_16;
        SetQuietTime:   person::set_quiet_time,     APPLY_16;
        SetOff:         features::set_off,          APPLY_16;
        Refuse:         dedup::refusals::refuse_once, APPLY_16;
        Reported:       append_reported,            APPLY_16;
        SettleFiles:    rule_reports::settle_files, APPLY_16;
        Freeze:         freeze::set,                APPLY_16;
        SetThread:      threads::mark,              APPLY_16;
        ReadMentions:   threads::read_mentions,     APPLY_18;
        SetAccess:      access::set,                APPLY_14;
        BeginSweep:     sweeps::begin,              APPLY_16;
        EraseUser:      sweeps::erase_user,         APPLY_16;
        EraseUserKeepingMessages: sweeps::erase_user_keeping_messages, APPLY_18;
        AdvanceSweep:   sweeps::advance,            APPLY_16;
        ForgetUser:     erasure::forget_user,       APPLY_16;
        RecallAll:      erasure::recall_all,        APPLY_16;
        RecallAllKeepingMessages: erasure::recall_all, APPLY_18;
        TakeDown:       takedown::take_down,        APPLY_17;
        DeleteGroup:    deletion::delete,           APPLY_18;
        SetGroupKey:    group_key::set,             APPLY_18;
        RemoveItems:    content_types::remove_items,         APPLY_17;
        AddHistory:     history::add,               APPLY_15;
        MigrateMessages: migration::migrate,        APPLY_18;
        AppendRecord:   records::append,            APPLY_15;
        FileReport:     cases::report,              APPLY_16;
        DecideCase:     cases::decide,              APPLY_16;
        AnswerCase:     cases::answer,              APPLY_16;
        ImportCase:     cases::moves::import,       APPLY_18;
        DropCase:       cases::moves::drop_case,    APPLY_18;
        EraseEvidence:  cases::moves::erase_evidence, APPLY_18;
        MarkNotice:     case_notices::mark,         APPLY_16;
        KeepEvidence:   records::keep,              APPLY_16;
        ChangeDevices:  devices::change,            APPLY_16;
        EndLeaves:      rekeys::end_leaves,         APPLY_16;
        ChangeCall:     calls::change,              APPLY_16;
        ForApplication: append_for_application,     APPLY_14;
    }
    // For a group that changes its home: `fn(&mut State, GroupId, Op) -> Answer`.
    moves: {
        BeginMove:     moves::begin,           APPLY_12;
        FenceGroup:    moves::fence,           APPLY_12;
        EndMove:       moves::end,             APPLY_12;
        AbortMove:     moves::abort,           APPLY_12;
        SetRedirect:   moves::set_redirect,    APPLY_12;
        DropGroup:     moves::drop_group,      APPLY_12;
        ImportGroup:   import_group::import,   APPLY_12;
        ActivateGroup: import_group::activate, APPLY_12;
        CancelImport:  import_group::cancel,   APPLY_12;
    }
    // For the whole shard: `fn(&mut State, Op) -> Answer`.
    shard: {
        SetApplyVersion: set_apply_version,           APPLY_12;
        ResolveUser:     directory::resolve_user,     APPLY_12;
        SplitOff:        split::split_off,            APPLY_12;
        BeginOutbox:     split::begin_outbox,         APPLY_12;
        OutboxAck:       acks::outbox_ack,            APPLY_12;
        // Has no effect until a red packet has added a task.
        DueDone:         acks::due_done,              APPLY_12;
        KeepPositions:   positions::keep,             APPLY_14;
        FenceCuts:       fence_cuts,                  APPLY_15;
        FenceRecalls:    fence_cuts,                  APPLY_16;
        ForgetSubjects:  directory::forget_subjects,  APPLY_16;
        ClaimPushToken:  directory::claim_push_token, APPLY_15;
        ClaimGroupKey:   directory::claim_group_key,  APPLY_17;
    }
}

fn group_id(state: &State, bytes: &[u8]) -> Result<GroupId, Fault> {
    encrypted::group_id(bytes, state.supports(version::APPLY_16))
}

/// Runs the rule for the kind of entry that an append asks for.
fn run_rule(group: &mut Group, request: &Request) -> Answer {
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

/// Checks and applies an append. A retry gets the stored answer of the earlier attempt.
fn append(group: &mut Group, mut append: Append, source: &Source) -> Answer {
    if group.id().is_record() && group.supports(version::APPLY_15) {
        return Err(Code::NotFound.into());
    }
    streamed::normalize_kind(group, &mut append)?;
    settings::normalize_version(group, &mut append)?;
    timers::normalize_kind(group, &mut append)?;
    let poll = polls::take_rules(group, &mut append)?;
    settings::normalize_kind(group, &mut append)?;
    packets::check_rules(group, &mut append)?;
    calls::normalize_kind(group, &mut append, source)?;
    encrypted::normalize_parts(group, &mut append, source)?;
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
    let answer = run_rule(group, &request);
    if answer.is_ok() && pairs::depends_on(request.kind) {
        pairs::update(group)?;
    }
    group.remember_without_entry(&request, &answer)?;
    answer
}

/// Makes the shard refuse deletions that were planned with a meta state older than
/// `fence.meta_version`, which may lack the newest retention limits and legal holds.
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
