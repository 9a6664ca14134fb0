//! Enforces a block in the direct group of the two users, and in their conversations of two. The
//! blocked user cannot add or change anything that the other user sees, but can still read, recall
//! their own messages, and leave a conversation of two.
//!
//! Every check of a mute also refuses a blocked user. No `match` here has a default arm, so the
//! compiler demands a decision for each new command and kind of entry.

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Kind, RekeyBody};
use folkmoot_wire::{UserId, version};

use crate::answer::Checked;
use crate::state::group::Group;
use crate::state::request::Request;

/// Returns the user to check for a block before this command runs, or `None` if no check is needed
/// here.
#[rustfmt::skip]
pub(crate) fn actor_of(op: &Op) -> Option<UserId> {
    let user = match op {
        Op::ClosePoll(op) => &op.user,
        Op::RemoveNote(op) => &op.user,
        Op::SetSticker(op) => &op.user,
        Op::AddScheduled(op) => &op.user,
        Op::ReplaceScheduled(op) => &op.user,
        // These commands append entries, which `check_entry` checks.
        Op::Append(_) | Op::Reported(_) | Op::ForApplication(_)
        | Op::SendScheduled(_) => return None,
        // The rules of these commands already refuse muted members.
        Op::React(_) | Op::Vote(_) | Op::EditNote(_) | Op::Tell(_)
        | Op::ChangeCall(_) => return None,
        // These commands take nothing from the other user, and show no text.
        Op::Cursors(_) | Op::SelfRows(_) | Op::SetThread(_) | Op::Take(_) | Op::MoveScheduled(_)
        | Op::RestartNote(_) | Op::EndLeaves(_) | Op::ReadMentions(_) => return None,
        // Members never run these commands in a direct group. In a conversation of two, a blocked
        // member cannot invite, and their webhooks cannot post.
        Op::Collect(_) | Op::CutLog(_) | Op::DropCopies(_) | Op::AddPart(_) | Op::ReplacePart(_)
        | Op::Delivery(_) | Op::TurnDown(_) | Op::NewDelivery(_) | Op::SettlePacket(_)
        | Op::ChangeAccount(_) | Op::SetInvite(_) | Op::AskToJoin(_) | Op::SetPerson(_)
        | Op::SetDetails(_) | Op::SetContact(_) | Op::CopyBlock(_) | Op::SetOwn(_)
        | Op::ChangePush(_) | Op::AskToJoinAsGuest(_)
        | Op::ChangePushWithKey(_) | Op::ChangePushWithCall(_) | Op::ChangeBots(_)
        | Op::ChangeSignIn(_) | Op::SetAccountInvite(_) | Op::SetGuestInvite(_) | Op::SetKind(_)
        | Op::SetQuietTime(_) | Op::SetOff(_) | Op::Refuse(_) | Op::SettleFiles(_) | Op::Freeze(_)
        | Op::SetAccess(_) | Op::BeginSweep(_) | Op::EraseUser(_) | Op::AdvanceSweep(_)
        | Op::ForgetUser(_) | Op::RecallAll(_) | Op::AddHistory(_) | Op::AppendRecord(_)
        | Op::EraseUserKeepingMessages(_) | Op::RecallAllKeepingMessages(_)
        | Op::MigrateMessages(_)
        | Op::FileReport(_) | Op::DecideCase(_) | Op::AnswerCase(_) | Op::MarkNotice(_)
        | Op::ImportCase(_) | Op::DropCase(_) | Op::EraseEvidence(_)
        | Op::KeepEvidence(_) | Op::ChangeDevices(_) | Op::BeginMove(_) | Op::FenceGroup(_)
        | Op::EndMove(_) | Op::AbortMove(_) | Op::SetRedirect(_) | Op::DropGroup(_)
        | Op::DeleteGroup(_) | Op::SetGroupKey(_)
        | Op::ImportGroup(_) | Op::ActivateGroup(_) | Op::CancelImport(_) | Op::SetApplyVersion(_)
        | Op::ResolveUser(_) | Op::SplitOff(_) | Op::BeginOutbox(_) | Op::OutboxAck(_)
        | Op::DueDone(_) | Op::KeepPositions(_) | Op::FenceCuts(_) | Op::FenceRecalls(_)
        | Op::ForgetSubjects(_) | Op::ClaimPushToken(_) | Op::ClaimGroupKey(_) | Op::TakeDown(_)
        | Op::RemoveItems(_) => return None,
    };
    UserId::from_slice(user).ok()
}

/// Refuses an entry that a block prevents.
pub(crate) fn check_entry(group: &mut Group, request: &Request) -> Checked<()> {
    let is_prevented = match request.kind {
        Kind::Profile | Kind::Rename => true,
        // A restart invalidates the other user's keys. Other rekeys are allowed, so that new
        // devices can read.
        Kind::Rekey => {
            (request.body::<RekeyBody>()).is_ok_and(|body| body.restart && body.number > 1)
        }
        // The rules of these kinds already refuse muted members.
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => false,
        Kind::Recall | Kind::Create => false,
        // A blocked admin could repeat these for ever, most of them with a reason that the other
        // user reads. A direct group has no admins.
        Kind::Ban | Kind::Unban | Kind::Role | Kind::Mute | Kind::Slow => !group.id().is_direct(),
        // No member of a direct group may send these. A blocked member may end a conversation of
        // two, and the rule for joins does not let them add anybody.
        Kind::Dissolve | Kind::Join | Kind::Leave | Kind::Listed | Kind::Unspecified => false,
    };
    let is_checked = is_prevented && !request.by_application;
    check(group, is_checked.then_some(request.sender))
}

/// Refuses `user` if the other member has blocked them, with the same error that their messages
/// get. `None` skips the check.
pub(crate) fn check(group: &mut Group, user: Option<UserId>) -> Checked<()> {
    // Before version 17, a mute in a direct chat is not checked here. From then on, it refuses the
    // command.
    let Some(user) = user.filter(|_| group.supports(version::APPLY_17)) else {
        return Ok(());
    };
    let (member, now) = (group.member(user)?, group.now()?);
    match group.id().is_direct() {
        true => member.require_unmuted(now)?,
        false => member.require_unblocked(now)?,
    }
    Ok(())
}
