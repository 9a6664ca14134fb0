//! The table of requests. A request of `ClientFrame` in the schema does not compile without a
//! line here.

use std::future::ready;
use std::ops::ControlFlow;
use std::sync::Arc;

use folkmoot_actions::kinds::UserRight;
use folkmoot_wire::limits::{CREATE_SENDS, NOTE_SENDS, PROFILE_SENDS};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use futures_util::TryFutureExt;

use super::answer::{Handler, ReplySize, answer};
use super::arguments::invalid;
use super::cost::{
    Cost, FREE, STOP_SENDS, adds, draft_sends, list, rekey_cost, rekey_lists, replaces, send_cost,
    sends_by_size,
};
use super::streamed;
use super::{
    activation, bots, contacts, create, cursors, digest, edges, groups, heartbeat, history,
    invites, meetings, members, messages, packets, people, polls, presence, previews, private,
    profile, push, receipts, responses, send, settings, signals,
};
use super::{bans, calls, directory, keys, mentions, notes, reports, scheduled, stickers, threads};
use crate::session::activation_queue::ActivationRequest::{Activate, Deactivate};
use crate::session::{PendingRequest, Session};

/// Marks a request that users of all kinds may send.
const ALL: Option<UserRight> = None;
/// The handler checks the rights itself, because the required right, or whether the user may reach
/// another user, depends on the request's content.
const BY_CONTENT: Option<UserRight> = None;
/// Marks a request that needs the right to create groups. `INVITE` and `DIRECTORY` work alike.
const CREATE: Option<UserRight> = Some(UserRight::Create);
const INVITE: Option<UserRight> = Some(UserRight::Invite);
const DIRECTORY: Option<UserRight> = Some(UserRight::Directory);

requests! {
    session, pending;

    // These requests run concurrently and in any order. The handler is an `async fn` that returns
    // the reply. Each line has: the right that the user's kind needs, the `Cost`, the memory of the
    // request's decoded lists, the `ReplySize`, the handler.
    answered {
        // Groups
        CreateGroup(r): CREATE, adds(CREATE_SENDS, r), 0, Small, create::create_group(session, r);
        OpenDirect(r): BY_CONTENT, adds(1, r), 0, Small, create::open_direct(session, &r);
        GetGroup(r): ALL, FREE, 0, Small, groups::get_group(session, &r.group);
        FindGroup(r): BY_CONTENT, FREE, 0, Small, super::watching::find_group(session, &r);
        ListGroups(r): ALL, FREE, list(&r.groups), Large, groups::list_groups(session, &r);
        GetUnread(r): ALL, FREE, 0, Large, groups::get_unread(session, &r);
        GetProfile(r): ALL, FREE, 0, Large, profile::get_profile(session, &r.group);
        GetSettings(r): ALL, FREE, 0, Large, settings::get_settings(session, &r.group);
        DigestRows(r): ALL, FREE, 0, Small, digest::digest_rows(session, &r.group);

        // Members
        GetMembers(r): ALL, FREE, list(&r.users), Large, members::get_members(session, &r);
        GetBan(r): ALL, FREE, 0, Small, bans::get(session, &r);
        UpdateSelf(r): ALL, replaces(1), 0, Small, profile::update_self(session, r);
        WatchPresence(r): BY_CONTENT, FREE, list(&r.users), Small, presence::watch(session, &r);
        Typing(r): ALL, FREE, 0, Small, presence::typing(session, &r);
        SendSignal(r): ALL, FREE, 0, Small, signals::send(session, r);

        // Read cursors. `MarkRead` is free because the edge commits the read marks of all users
        // together. A mark causes a command of its own only if it ends a mention.
        MarkRead(r): ALL, FREE, 0, Small, cursors::mark_read(session, &r);
        GetCursors(r): ALL, FREE, list(&r.users), Large, cursors::get_cursors(session, &r);
        GetReceipts(r): ALL, FREE, list(&r.seqs), Small, receipts::get_receipts(session, &r);
        GetReaders(r): ALL, FREE, 0, Large, receipts::get_readers(session, &r);

        // Threads and the inbox
        MarkThread(r): ALL, replaces(1), 0, Small, threads::mark(session, &r);
        MarkMentions(r): ALL, replaces(1), list(&r.seqs), Small, mentions::mark(session, &r);
        GetInbox(r): ALL, FREE, list(&r.groups), Large, threads::inbox(session, &r).map_ok(Body::Inbox);

        // Messages, reactions and polls
        GetMessages(r): ALL, FREE, list(&r.seqs), Large, messages::get_messages(session, r);
        PreviewLink(r): ALL, FREE, 0, Small, previews::preview_link(session, &r);
        Search(r): ALL, FREE, 0, Large, messages::search(session, r);
        ReactTo(r): ALL, adds(1, r), 0, Small, responses::react(session, r);
        GetResponses(r): ALL, FREE, 0, Large, responses::responses(session, &r).map_ok(Body::Responses);
        GetReactors(r): ALL, FREE, 0, Large, responses::get_reactors(session, &r);
        VoteIn(r): ALL, adds(1, r), list(&r.choices), Small, polls::vote(session, r);
        EndPoll(r): ALL, replaces(1), 0, Small, polls::end(session, &r);

        // Notes, stickers and scheduled messages
        GetNotes(r): ALL, FREE, 0, Large, notes::list(session, &r);
        GetNote(r): ALL, FREE, 0, Large, notes::get(session, &r);
        WriteNote(r): ALL, replaces(NOTE_SENDS), list(&r.changes), Small, notes::write(session, r);
        DeleteNote(r): ALL, replaces(1), 0, Small, notes::delete(session, &r);
        GetStickers(r): ALL, FREE, 0, Large, stickers::get(session, &r);
        AddSticker(r): ALL, replaces(NOTE_SENDS), 0, Small, stickers::add(session, r);
        RemoveSticker(r): ALL, replaces(1), 0, Small, stickers::remove(session, r);
        GetScheduled(r): ALL, FREE, 0, Large, scheduled::get(session, &r);
        Schedule(r): ALL, adds(NOTE_SENDS, r), r.message.as_ref().map_or(0, |m| list(&m.mentions)),
            Small, scheduled::add(session, r);
        EditScheduled(r): ALL, replaces(NOTE_SENDS), r.message.as_ref().map_or(0, |m| list(&m.mentions)),
            Small, scheduled::edit(session, r);
        Reschedule(r): ALL, replaces(NOTE_SENDS), 0, Small, scheduled::reschedule(session, &r);

        // Streamed messages. The handler charges the quota for the bytes of a piece.
        AppendPiece(r): ALL, FREE, 0, Small, streamed::append(session, &r);
        GetStreamText(r): ALL, FREE, 0, Large, streamed::get_text(session, &r);
        StopStream(r): ALL, adds(STOP_SENDS, r), 0, Small, streamed::stop(session, &r);

        // Red packets
        SendPacket(r): ALL, adds(1, r), 0, Small, packets::send(session, r);
        TakeShare(r): ALL, adds(1, r), 0, Small, packets::take(session, &r);
        GetBalance(_): ALL, FREE, 0, Small, packets::balance(session);

        // Calls
        StartCall(r): ALL, adds(1, r), list(&r.ring), Small, calls::start(session, r);
        AnswerRing(r): ALL, adds(1, r), 0, Small, calls::answer(session, &r);
        JoinCall(r): ALL, replaces(1), 0, Large, calls::join(session, r);
        LeaveCall(r): ALL, FREE, 0, Small, calls::leave(session, &r);
        GetCall(r): ALL, FREE, 0, Large, calls::get(session, &r);

        // People and contacts
        GetPeople(r): ALL, FREE, list(&r.users), Small, people::get_people(session, &r);
        GetDetails(r): BY_CONTENT, FREE, list(&r.users), Large, people::get_details(session, &r);
        UpdateDetails(r): ALL, replaces(1), 0, Small, people::update_details(session, r);
        FindUser(r): BY_CONTENT, FREE, 0, Small, people::find_user(session, &r);
        SetCard(r): BY_CONTENT, replaces(1), 0, Small, people::set_card(session, r);
        UpdateContact(r): BY_CONTENT, replaces(1), 0, Small, contacts::update(session, r);
        GetDirectory(r): DIRECTORY, FREE, 0, Large, directory::get(session, &r);
        GetContacts(r): ALL, FREE, 0, Large, contacts::list(session, &r).map_ok(Body::Contacts);

        // Invitations and meetings
        PreviewGroup(r): BY_CONTENT, FREE, 0, Small, invites::preview(session, &r);
        JoinBy(r): BY_CONTENT, adds(1, r), 0, Small, invites::join(session, r);
        ChangeInvite(r): BY_CONTENT, replaces(1), 0, Small, invites::change(session, r);
        GetInvites(r): ALL, FREE, 0, Large, invites::list(session, &r);
        AnswerApplicant(r): INVITE, adds(1, r), 0, Small, invites::answer(session, r);
        Meet(r): CREATE, FREE, 0, Small, meetings::meet(session, &r);
        EnterMeeting(r): CREATE, adds(CREATE_SENDS, r), 0, Small, meetings::enter(session, &r);
        LeaveMeeting(r): ALL, FREE, 0, Small, meetings::leave(session, &r);

        // What only one user sees
        UpdateOwn(r): ALL, replaces(draft_sends(r)), list(&r.hide), Small, private::update(session, r);
        GetOwn(r): ALL, FREE, 0, Large, private::states(session, &r).map_ok(Body::Own);
        TellMember(r): ALL, replaces(1), 0, Small, private::tell(session, r);
        GetPush(_): ALL, FREE, 0, Small, push::get(session);
        SetPush(r): ALL, replaces(1), 0, Small, push::set(session, r);

        // Reports
        SendReport(r): ALL, replaces(1), 0, Small, reports::report(session, r);
        AnswerNotice(r): ALL, replaces(1), 0, Small, reports::answer(session, r);

        // The keys of encrypted conversations. `Rekey` must not wait behind the messages that need it.
        Rekey(r): ALL, rekey_cost(r), rekey_lists(r), Small, keys::rekey(session, r);
        GiveUpLeaves(r): ALL, replaces(1), 0, Small, keys::give_up_leaves(session, &r);
        GetGroupKeys(r): ALL, FREE, 0, Large, keys::get_group_keys(session, &r);
        GetKeyCopies(r): ALL, FREE, 0, Large, keys::get_copies(session, &r);
        GetDevices(r): ALL, FREE, list(&r.users), Large, keys::get_devices(session, &r);
        GetOwnKeys(_): ALL, FREE, 0, Large, keys::get_own(session);
        SetDevices(r): ALL, replaces(sends_by_size(r)), r.devices.as_ref().map_or(0, |d| list(&d.devices)),
            Large, keys::set_devices(session, r);
        ReportUnreadable(r): ALL, replaces(1), 0, Small, ready(Ok(keys::count_unreadable(session, r)));

        // Bots
        GetBots(r): ALL, FREE, 0, Small, bots::get(session, &r);
        CreateWebhook(r): ALL, replaces(1), 0, Small, bots::create_webhook(session, r);
        RevokeWebhook(r): ALL, replaces(1), 0, Small, bots::revoke_webhook(session, r);

        // The connection
        FindEdges(r): ALL, FREE, list(&r.round_trips), Small, edges::find_edges(session, &r);
    }

    // These start in the order of their arrival: the session reads nothing until the handler
    // returns. So the handler replies to `pending` at once, or passes it to a queue or a task.
    // Each line has: the `Cost`, the memory of the lists, the handler. They are open to all kinds
    // of users, except for the entries that `send` checks.
    // Rare handlers with large futures are boxed, because every frame allocates the largest one.
    in_order {
        Send(r): send_cost(r), list(&r.mentions) + list(&r.removed_mentions) + list(&r.files),
            send::send(session, pending, r).await;
        UpdateProfile(r): adds(PROFILE_SENDS, r), list(&r.changes),
            Box::pin(send::update_profile(session, pending, r)).await;
        SetGroupData(r): adds(PROFILE_SENDS, r), 0,
            Box::pin(settings::set_data(session, pending, r)).await;
        ChangeSettings(r): adds(PROFILE_SENDS, r), 0,
            Box::pin(settings::change(session, pending, r)).await;
        Activate(r): FREE, list(&r.groups), activation::queue(session, Activate(pending, r));
        Deactivate(r): FREE, list(&r.groups), activation::queue(session, Deactivate(pending, r));
        History(r): FREE, 0, session.spawn(history::reply(Arc::clone(session), pending, r));
        Ping(_): FREE, 0, heartbeat::ping(session, pending).await;
        SetAway(r): FREE, 0, presence::set_away(session, pending, r.away).await;
        Hello(r): FREE, list(&r.features) + list(&r.active),
            pending.reply(Err(invalid("this session has already had its Hello"))).await;
        Goodbye(_): FREE, 0, return ControlFlow::Break(());
    }
}

/// What the session needs to know before it accepts a request.
#[derive(Default)]
pub(crate) struct Needs {
    pub(crate) cost: Cost,
    /// The memory that the request's repeated fields take once decoded, in addition to its frame,
    /// in bytes.
    pub(crate) list_bytes: usize,
}

/// Generates `needs` and `start` from the table of requests. The reader of a connection calls both,
/// and each is one `match`.
macro_rules! requests {
    (
        $session:ident, $pending:ident;
        answered {
            $($name:ident($r:pat): $right:expr, $cost:expr, $lists:expr, $size:ident, $handler:expr;)+
        }
        in_order { $($o_name:ident($o_r:pat): $o_cost:expr, $o_lists:expr, $o_handler:expr;)+ }
    ) => {
        #[allow(unused_variables, reason = "a line may need the request only for its handler")]
        pub(crate) fn needs(request: &Request) -> Needs {
            match request {
                $(Request::$name($r) => Needs { cost: $cost, list_bytes: $lists },)+
                $(Request::$o_name($o_r) => Needs { cost: $o_cost, list_bytes: $o_lists },)+
            }
        }

        /// Starts the handler of a request. `Break`: the client has ended the session.
        #[allow(unused_variables, reason = "a line may need the request only for its lists")]
        #[allow(unreachable_code, reason = "the handler of `Goodbye` returns")]
        pub(crate) async fn start(
            $session: &Arc<Session>,
            $pending: PendingRequest,
            request: Request,
        ) -> ControlFlow<()> {
            let admitted = super::watching::admit($session, &request);
            if let Err(fault) = admitted.and_then(|()| super::encrypted::refuse_plain(&request)) {
                $pending.reply_first(Err(fault)).await;
                return ControlFlow::Continue(());
            }
            if let Some(moderation) = $session.moderation()
                && let Err(fault) = super::screening::admit($session, &**moderation, &request).await
            {
                $pending.reply_first(Err(fault)).await;
                return ControlFlow::Continue(());
            }
            let (size, handler): (ReplySize, Handler) = match request {
                $(Request::$name($r) => {
                    let $session = Arc::clone($session);
                    let handler = async move {
                        let $session = &$session;
                        if let Some(right) = $right {
                            Box::pin($session.require(right)).await?;
                        }
                        $handler.await
                    };
                    (ReplySize::$size, Box::pin(handler))
                })+
                $(Request::$o_name($o_r) => {
                    $o_handler;
                    return ControlFlow::Continue(());
                })+
            };
            answer($session, $pending, size, handler).await;
            ControlFlow::Continue(())
        }
    };
}
// This import allows the table to use the macro above its definition.
use requests;
