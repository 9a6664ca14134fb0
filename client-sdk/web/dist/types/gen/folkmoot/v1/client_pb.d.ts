import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { CreateWebhook, GetBots, GroupBots, NewWebhook, RevokeWebhook } from "./bots_pb.js";
import type { AnswerRing, CallInfo, CallSeat, GetCall, JoinCall, LeaveCall, StartCall } from "./calls_pb.js";
import type { Contacts, GetContacts, SetCard, UpdateContact } from "./contacts_pb.js";
import type { GetUnread, ListGroups, MissingGroups, OtherMember, UnreadTotal } from "./conversations_pb.js";
import type { Attachment, Cipher, Covers, CursorValue, GroupValue, Head, Kind, LinkPreview, MemberSelf, MemberValue, NotifyAbout, PollRules, QuietTime, Role, Row, SealedEntry, SettingsChange, Taken } from "./entry_pb.js";
import type { AnswerApplicant, ChangeInvite, GetInvites, GroupPreview, Invites, JoinBy, Joined, PreviewGroup } from "./invites_pb.js";
import type { Devices, EncryptionMode, GetDevices, GetGroupKeys, GetKeyCopies, GetOwnKeys, GiveUpLeaves, GroupKeys, KeyCopies, KeysChanged, OwnKeys, Rekey, ReportUnreadable, SetDevices } from "./keys_pb.js";
import type { Appended, AppendPiece, FindGroup, FoundGroup, GetStreamText, SendSignal, Signals, StopStream, Streaming, StreamPiece } from "./live_pb.js";
import type { EnterMeeting, LeaveMeeting, Meet, Meeting } from "./nearby_pb.js";
import type { GetOwn, OwnStates, TellMember, UpdateOwn } from "./own_pb.js";
import type { GetPush, PushOffer, SetPush } from "./push_pb.js";
import type { AnswerNotice, SendReport } from "./reports_pb.js";
import type { Balance, EndPoll, GetBalance, GetReactors, GetResponses, Reactors, ReactTo, Responses, SendPacket, TakeShare, VoteIn } from "./responses_pb.js";
import type { Search, SearchResults } from "./search_pb.js";
import type { DeleteNote, GetNote, GetNotes, Notes, WriteNote } from "./notes_pb.js";
import type { EditScheduled, GetScheduled, Reschedule, Schedule, ScheduledChanged, ScheduledValue } from "./scheduled_pb.js";
import type { AddSticker, GetStickers, RemoveSticker, StickersValue } from "./stickers_pb.js";
import type { Directory, GetDirectory, Rights, TeamInfo } from "./team_pb.js";
import type { GetInbox, Inbox, MarkMentions, MarkThread, ThreadsChanged, UnreadMention } from "./threads_pb.js";
import type { Presences, Typing, WatchPresence } from "./watch_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/client.proto.
 */
export declare const file_folkmoot_v1_client: GenFile;
/**
 * @generated from message folkmoot.v1.ClientFrame
 */
export type ClientFrame = Message<"folkmoot.v1.ClientFrame"> & {
    /**
     * The request's id, which the reply repeats. Must be unique among the session's open requests.
     * Only SendSignal may use 0.
     *
     * @generated from field: uint64 id = 1;
     */
    id: bigint;
    /**
     * @generated from oneof folkmoot.v1.ClientFrame.request
     */
    request: {
        /**
         * @generated from field: folkmoot.v1.Hello hello = 2;
         */
        value: Hello;
        case: "hello";
    } | {
        /**
         * @generated from field: folkmoot.v1.Ping ping = 3;
         */
        value: Ping;
        case: "ping";
    } | {
        /**
         * @generated from field: folkmoot.v1.Send send = 4;
         */
        value: Send;
        case: "send";
    } | {
        /**
         * @generated from field: folkmoot.v1.Activate activate = 5;
         */
        value: Activate;
        case: "activate";
    } | {
        /**
         * @generated from field: folkmoot.v1.Deactivate deactivate = 6;
         */
        value: Deactivate;
        case: "deactivate";
    } | {
        /**
         * @generated from field: folkmoot.v1.History history = 7;
         */
        value: History;
        case: "history";
    } | {
        /**
         * @generated from field: folkmoot.v1.MarkRead mark_read = 8;
         */
        value: MarkRead;
        case: "markRead";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetCursors get_cursors = 9;
         */
        value: GetCursors;
        case: "getCursors";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetMembers get_members = 10;
         */
        value: GetMembers;
        case: "getMembers";
    } | {
        /**
         * @generated from field: folkmoot.v1.CreateGroup create_group = 11;
         */
        value: CreateGroup;
        case: "createGroup";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetGroup get_group = 12;
         */
        value: GetGroup;
        case: "getGroup";
    } | {
        /**
         * @generated from field: folkmoot.v1.ListGroups list_groups = 13;
         */
        value: ListGroups;
        case: "listGroups";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetProfile get_profile = 14;
         */
        value: GetProfile;
        case: "getProfile";
    } | {
        /**
         * @generated from field: folkmoot.v1.UpdateProfile update_profile = 15;
         */
        value: UpdateProfile;
        case: "updateProfile";
    } | {
        /**
         * @generated from field: folkmoot.v1.Goodbye goodbye = 16;
         */
        value: Goodbye;
        case: "goodbye";
    } | {
        /**
         * @generated from field: folkmoot.v1.OpenDirect open_direct = 17;
         */
        value: OpenDirect;
        case: "openDirect";
    } | {
        /**
         * @generated from field: folkmoot.v1.UpdateSelf update_self = 18;
         */
        value: UpdateSelf;
        case: "updateSelf";
    } | {
        /**
         * @generated from field: folkmoot.v1.DigestRows digest_rows = 19;
         */
        value: DigestRows;
        case: "digestRows";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetUnread get_unread = 20;
         */
        value: GetUnread;
        case: "getUnread";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetReceipts get_receipts = 21;
         */
        value: GetReceipts;
        case: "getReceipts";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetReaders get_readers = 22;
         */
        value: GetReaders;
        case: "getReaders";
    } | {
        /**
         * @generated from field: folkmoot.v1.WatchPresence watch_presence = 23;
         */
        value: WatchPresence;
        case: "watchPresence";
    } | {
        /**
         * @generated from field: folkmoot.v1.Typing typing = 24;
         */
        value: Typing;
        case: "typing";
    } | {
        /**
         * @generated from field: folkmoot.v1.FindEdges find_edges = 25;
         */
        value: FindEdges;
        case: "findEdges";
    } | {
        /**
         * @generated from field: folkmoot.v1.ReactTo react_to = 26;
         */
        value: ReactTo;
        case: "reactTo";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetResponses get_responses = 27;
         */
        value: GetResponses;
        case: "getResponses";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetReactors get_reactors = 28;
         */
        value: GetReactors;
        case: "getReactors";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetMessages get_messages = 29;
         */
        value: GetMessages;
        case: "getMessages";
    } | {
        /**
         * @generated from field: folkmoot.v1.PreviewLink preview_link = 150;
         */
        value: PreviewLink;
        case: "previewLink";
    } | {
        /**
         * @generated from field: folkmoot.v1.Search search = 130;
         */
        value: Search;
        case: "search";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetPeople get_people = 30;
         */
        value: GetPeople;
        case: "getPeople";
    } | {
        /**
         * @generated from field: folkmoot.v1.FindUser find_user = 31;
         */
        value: FindUser;
        case: "findUser";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetCard set_card = 32;
         */
        value: SetCard;
        case: "setCard";
    } | {
        /**
         * @generated from field: folkmoot.v1.VoteIn vote_in = 33;
         */
        value: VoteIn;
        case: "voteIn";
    } | {
        /**
         * @generated from field: folkmoot.v1.EndPoll end_poll = 34;
         */
        value: EndPoll;
        case: "endPoll";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetSettings get_settings = 35;
         */
        value: GetSettings;
        case: "getSettings";
    } | {
        /**
         * @generated from field: folkmoot.v1.ChangeSettings change_settings = 36;
         */
        value: ChangeSettings;
        case: "changeSettings";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetGroupData set_group_data = 42;
         */
        value: SetGroupData;
        case: "setGroupData";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetDetails get_details = 43;
         */
        value: GetDetails;
        case: "getDetails";
    } | {
        /**
         * @generated from field: folkmoot.v1.UpdateDetails update_details = 44;
         */
        value: UpdateDetails;
        case: "updateDetails";
    } | {
        /**
         * @generated from field: folkmoot.v1.SendPacket send_packet = 45;
         */
        value: SendPacket;
        case: "sendPacket";
    } | {
        /**
         * @generated from field: folkmoot.v1.TakeShare take_share = 46;
         */
        value: TakeShare;
        case: "takeShare";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetBalance get_balance = 47;
         */
        value: GetBalance;
        case: "getBalance";
    } | {
        /**
         * @generated from field: folkmoot.v1.UpdateContact update_contact = 40;
         */
        value: UpdateContact;
        case: "updateContact";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetContacts get_contacts = 41;
         */
        value: GetContacts;
        case: "getContacts";
    } | {
        /**
         * @generated from field: folkmoot.v1.UpdateOwn update_own = 50;
         */
        value: UpdateOwn;
        case: "updateOwn";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetOwn get_own = 51;
         */
        value: GetOwn;
        case: "getOwn";
    } | {
        /**
         * @generated from field: folkmoot.v1.TellMember tell_member = 52;
         */
        value: TellMember;
        case: "tellMember";
    } | {
        /**
         * @generated from field: folkmoot.v1.PreviewGroup preview_group = 55;
         */
        value: PreviewGroup;
        case: "previewGroup";
    } | {
        /**
         * @generated from field: folkmoot.v1.JoinBy join_by = 56;
         */
        value: JoinBy;
        case: "joinBy";
    } | {
        /**
         * @generated from field: folkmoot.v1.ChangeInvite change_invite = 57;
         */
        value: ChangeInvite;
        case: "changeInvite";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetInvites get_invites = 58;
         */
        value: GetInvites;
        case: "getInvites";
    } | {
        /**
         * @generated from field: folkmoot.v1.AnswerApplicant answer_applicant = 59;
         */
        value: AnswerApplicant;
        case: "answerApplicant";
    } | {
        /**
         * @generated from field: folkmoot.v1.Meet meet = 60;
         */
        value: Meet;
        case: "meet";
    } | {
        /**
         * @generated from field: folkmoot.v1.EnterMeeting enter_meeting = 61;
         */
        value: EnterMeeting;
        case: "enterMeeting";
    } | {
        /**
         * @generated from field: folkmoot.v1.LeaveMeeting leave_meeting = 62;
         */
        value: LeaveMeeting;
        case: "leaveMeeting";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetPush get_push = 63;
         */
        value: GetPush;
        case: "getPush";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetPush set_push = 64;
         */
        value: SetPush;
        case: "setPush";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetBots get_bots = 65;
         */
        value: GetBots;
        case: "getBots";
    } | {
        /**
         * @generated from field: folkmoot.v1.CreateWebhook create_webhook = 66;
         */
        value: CreateWebhook;
        case: "createWebhook";
    } | {
        /**
         * @generated from field: folkmoot.v1.RevokeWebhook revoke_webhook = 67;
         */
        value: RevokeWebhook;
        case: "revokeWebhook";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetNotes get_notes = 160;
         */
        value: GetNotes;
        case: "getNotes";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetNote get_note = 161;
         */
        value: GetNote;
        case: "getNote";
    } | {
        /**
         * @generated from field: folkmoot.v1.WriteNote write_note = 162;
         */
        value: WriteNote;
        case: "writeNote";
    } | {
        /**
         * @generated from field: folkmoot.v1.DeleteNote delete_note = 163;
         */
        value: DeleteNote;
        case: "deleteNote";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetStickers get_stickers = 164;
         */
        value: GetStickers;
        case: "getStickers";
    } | {
        /**
         * @generated from field: folkmoot.v1.AddSticker add_sticker = 165;
         */
        value: AddSticker;
        case: "addSticker";
    } | {
        /**
         * @generated from field: folkmoot.v1.RemoveSticker remove_sticker = 166;
         */
        value: RemoveSticker;
        case: "removeSticker";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetScheduled get_scheduled = 167;
         */
        value: GetScheduled;
        case: "getScheduled";
    } | {
        /**
         * @generated from field: folkmoot.v1.Schedule schedule = 168;
         */
        value: Schedule;
        case: "schedule";
    } | {
        /**
         * @generated from field: folkmoot.v1.Reschedule reschedule = 169;
         */
        value: Reschedule;
        case: "reschedule";
    } | {
        /**
         * @generated from field: folkmoot.v1.EditScheduled edit_scheduled = 170;
         */
        value: EditScheduled;
        case: "editScheduled";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetAway set_away = 37;
         */
        value: SetAway;
        case: "setAway";
    } | {
        /**
         * @generated from field: folkmoot.v1.MarkThread mark_thread = 240;
         */
        value: MarkThread;
        case: "markThread";
    } | {
        /**
         * @generated from field: folkmoot.v1.MarkMentions mark_mentions = 760;
         */
        value: MarkMentions;
        case: "markMentions";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetInbox get_inbox = 241;
         */
        value: GetInbox;
        case: "getInbox";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetDirectory get_directory = 242;
         */
        value: GetDirectory;
        case: "getDirectory";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetBan get_ban = 243;
         */
        value: GetBan;
        case: "getBan";
    } | {
        /**
         * @generated from field: folkmoot.v1.SendReport send_report = 400;
         */
        value: SendReport;
        case: "sendReport";
    } | {
        /**
         * @generated from field: folkmoot.v1.AnswerNotice answer_notice = 401;
         */
        value: AnswerNotice;
        case: "answerNotice";
    } | {
        /**
         * @generated from field: folkmoot.v1.Rekey rekey = 180;
         */
        value: Rekey;
        case: "rekey";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetGroupKeys get_group_keys = 181;
         */
        value: GetGroupKeys;
        case: "getGroupKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetKeyCopies get_key_copies = 182;
         */
        value: GetKeyCopies;
        case: "getKeyCopies";
    } | {
        /**
         * @generated from field: folkmoot.v1.GiveUpLeaves give_up_leaves = 183;
         */
        value: GiveUpLeaves;
        case: "giveUpLeaves";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetDevices get_devices = 184;
         */
        value: GetDevices;
        case: "getDevices";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetOwnKeys get_own_keys = 185;
         */
        value: GetOwnKeys;
        case: "getOwnKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetDevices set_devices = 186;
         */
        value: SetDevices;
        case: "setDevices";
    } | {
        /**
         * @generated from field: folkmoot.v1.ReportUnreadable report_unreadable = 187;
         */
        value: ReportUnreadable;
        case: "reportUnreadable";
    } | {
        /**
         * @generated from field: folkmoot.v1.StartCall start_call = 190;
         */
        value: StartCall;
        case: "startCall";
    } | {
        /**
         * @generated from field: folkmoot.v1.AnswerRing answer_ring = 191;
         */
        value: AnswerRing;
        case: "answerRing";
    } | {
        /**
         * @generated from field: folkmoot.v1.JoinCall join_call = 192;
         */
        value: JoinCall;
        case: "joinCall";
    } | {
        /**
         * @generated from field: folkmoot.v1.LeaveCall leave_call = 193;
         */
        value: LeaveCall;
        case: "leaveCall";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetCall get_call = 194;
         */
        value: GetCall;
        case: "getCall";
    } | {
        /**
         * @generated from field: folkmoot.v1.SendSignal send_signal = 500;
         */
        value: SendSignal;
        case: "sendSignal";
    } | {
        /**
         * @generated from field: folkmoot.v1.AppendPiece append_piece = 501;
         */
        value: AppendPiece;
        case: "appendPiece";
    } | {
        /**
         * @generated from field: folkmoot.v1.GetStreamText get_stream_text = 502;
         */
        value: GetStreamText;
        case: "getStreamText";
    } | {
        /**
         * @generated from field: folkmoot.v1.StopStream stop_stream = 503;
         */
        value: StopStream;
        case: "stopStream";
    } | {
        /**
         * @generated from field: folkmoot.v1.FindGroup find_group = 504;
         */
        value: FindGroup;
        case: "findGroup";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message folkmoot.v1.ClientFrame.
 * Use `create(ClientFrameSchema)` to create a new message.
 */
export declare const ClientFrameSchema: GenMessage<ClientFrame>;
/**
 * @generated from message folkmoot.v1.ServerFrame
 */
export type ServerFrame = Message<"folkmoot.v1.ServerFrame"> & {
    /**
     * id of the request that this frame answers; 0: a push
     *
     * @generated from field: uint64 id = 1;
     */
    id: bigint;
    /**
     * @generated from oneof folkmoot.v1.ServerFrame.body
     */
    body: {
        /**
         * @generated from field: folkmoot.v1.Error error = 2;
         */
        value: Error;
        case: "error";
    } | {
        /**
         * @generated from field: folkmoot.v1.Welcome welcome = 3;
         */
        value: Welcome;
        case: "welcome";
    } | {
        /**
         * @generated from field: folkmoot.v1.Pong pong = 4;
         */
        value: Pong;
        case: "pong";
    } | {
        /**
         * @generated from field: folkmoot.v1.Sent sent = 5;
         */
        value: Sent;
        case: "sent";
    } | {
        /**
         * @generated from field: folkmoot.v1.Activated activated = 6;
         */
        value: Activated;
        case: "activated";
    } | {
        /**
         * @generated from field: folkmoot.v1.Ok ok = 7;
         */
        value: Ok;
        case: "ok";
    } | {
        /**
         * @generated from field: folkmoot.v1.LogSlice log = 8;
         */
        value: LogSlice;
        case: "log";
    } | {
        /**
         * @generated from field: folkmoot.v1.Cursors cursors = 9;
         */
        value: Cursors;
        case: "cursors";
    } | {
        /**
         * @generated from field: folkmoot.v1.Members members = 10;
         */
        value: Members;
        case: "members";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupCreated group_created = 11;
         */
        value: GroupCreated;
        case: "groupCreated";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupInfo group = 12;
         */
        value: GroupInfo;
        case: "group";
    } | {
        /**
         * @generated from field: folkmoot.v1.Groups groups = 13;
         */
        value: Groups;
        case: "groups";
    } | {
        /**
         * @generated from field: folkmoot.v1.Profile profile = 14;
         */
        value: Profile;
        case: "profile";
    } | {
        /**
         * @generated from field: folkmoot.v1.Digest digest = 15;
         */
        value: Digest;
        case: "digest";
    } | {
        /**
         * @generated from field: folkmoot.v1.Unread unread = 16;
         */
        value: Unread;
        case: "unread";
    } | {
        /**
         * @generated from field: folkmoot.v1.Receipts receipts = 17;
         */
        value: Receipts;
        case: "receipts";
    } | {
        /**
         * @generated from field: folkmoot.v1.Readers readers = 18;
         */
        value: Readers;
        case: "readers";
    } | {
        /**
         * @generated from field: folkmoot.v1.Presences presences = 19;
         */
        value: Presences;
        case: "presences";
    } | {
        /**
         * @generated from field: folkmoot.v1.Edges edges = 20;
         */
        value: Edges;
        case: "edges";
    } | {
        /**
         * @generated from field: folkmoot.v1.Responses responses = 21;
         */
        value: Responses;
        case: "responses";
    } | {
        /**
         * @generated from field: folkmoot.v1.Reactors reactors = 22;
         */
        value: Reactors;
        case: "reactors";
    } | {
        /**
         * @generated from field: folkmoot.v1.Messages messages = 23;
         */
        value: Messages;
        case: "messages";
    } | {
        /**
         * @generated from field: folkmoot.v1.LinkPreview link_preview = 150;
         */
        value: LinkPreview;
        case: "linkPreview";
    } | {
        /**
         * @generated from field: folkmoot.v1.SearchResults search_results = 130;
         */
        value: SearchResults;
        case: "searchResults";
    } | {
        /**
         * @generated from field: folkmoot.v1.People people = 24;
         */
        value: People;
        case: "people";
    } | {
        /**
         * @generated from field: folkmoot.v1.Settings settings = 25;
         */
        value: Settings;
        case: "settings";
    } | {
        /**
         * @generated from field: folkmoot.v1.OwnStates own = 26;
         */
        value: OwnStates;
        case: "own";
    } | {
        /**
         * @generated from field: folkmoot.v1.Taken taken = 29;
         */
        value: Taken;
        case: "taken";
    } | {
        /**
         * @generated from field: folkmoot.v1.Balance balance = 30;
         */
        value: Balance;
        case: "balance";
    } | {
        /**
         * @generated from field: folkmoot.v1.Contacts contacts = 27;
         */
        value: Contacts;
        case: "contacts";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupPreview group_preview = 51;
         */
        value: GroupPreview;
        case: "groupPreview";
    } | {
        /**
         * @generated from field: folkmoot.v1.Joined joined = 52;
         */
        value: Joined;
        case: "joined";
    } | {
        /**
         * @generated from field: folkmoot.v1.Invites invites = 53;
         */
        value: Invites;
        case: "invites";
    } | {
        /**
         * @generated from field: folkmoot.v1.Meeting meeting = 56;
         */
        value: Meeting;
        case: "meeting";
    } | {
        /**
         * @generated from field: folkmoot.v1.PushOffer push_offer = 57;
         */
        value: PushOffer;
        case: "pushOffer";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupBots group_bots = 58;
         */
        value: GroupBots;
        case: "groupBots";
    } | {
        /**
         * @generated from field: folkmoot.v1.Notes notes = 160;
         */
        value: Notes;
        case: "notes";
    } | {
        /**
         * @generated from field: folkmoot.v1.StickersValue stickers = 161;
         */
        value: StickersValue;
        case: "stickers";
    } | {
        /**
         * @generated from field: folkmoot.v1.ScheduledValue scheduled = 162;
         */
        value: ScheduledValue;
        case: "scheduled";
    } | {
        /**
         * @generated from field: folkmoot.v1.NewWebhook new_webhook = 59;
         */
        value: NewWebhook;
        case: "newWebhook";
    } | {
        /**
         * @generated from field: folkmoot.v1.Inbox inbox = 240;
         */
        value: Inbox;
        case: "inbox";
    } | {
        /**
         * @generated from field: folkmoot.v1.Directory directory = 241;
         */
        value: Directory;
        case: "directory";
    } | {
        /**
         * @generated from field: folkmoot.v1.Ban ban = 242;
         */
        value: Ban;
        case: "ban";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupKeys group_keys = 180;
         */
        value: GroupKeys;
        case: "groupKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.KeyCopies key_copies = 181;
         */
        value: KeyCopies;
        case: "keyCopies";
    } | {
        /**
         * @generated from field: folkmoot.v1.Devices devices = 182;
         */
        value: Devices;
        case: "devices";
    } | {
        /**
         * @generated from field: folkmoot.v1.OwnKeys own_keys = 183;
         */
        value: OwnKeys;
        case: "ownKeys";
    } | {
        /**
         * @generated from field: folkmoot.v1.CallSeat call_seat = 190;
         */
        value: CallSeat;
        case: "callSeat";
    } | {
        /**
         * @generated from field: folkmoot.v1.CallInfo call = 191;
         */
        value: CallInfo;
        case: "call";
    } | {
        /**
         * @generated from field: folkmoot.v1.Appended appended = 501;
         */
        value: Appended;
        case: "appended";
    } | {
        /**
         * @generated from field: folkmoot.v1.StreamPiece stream_text = 502;
         */
        value: StreamPiece;
        case: "streamText";
    } | {
        /**
         * @generated from field: folkmoot.v1.FoundGroup found_group = 504;
         */
        value: FoundGroup;
        case: "foundGroup";
    } | {
        /**
         * answers MarkRead instead of Ok, with the feature "mark_pauses"
         *
         * @generated from field: folkmoot.v1.Marked marked = 82;
         */
        value: Marked;
        case: "marked";
    } | {
        /**
         * With the feature "deflate": the ServerFrame of a large answer, compressed with zlib (RFC
         * 1950). The inflated frame has at most `Welcome.max_frame` bytes, and its body is never
         * `deflated`.
         *
         * @generated from field: bytes deflated = 81;
         */
        value: Uint8Array;
        case: "deflated";
    } | {
        /**
         * The following bodies are pushes.
         *
         * @generated from field: folkmoot.v1.Deliver deliver = 32;
         */
        value: Deliver;
        case: "deliver";
    } | {
        /**
         * @generated from field: folkmoot.v1.Bump bump = 33;
         */
        value: Bump;
        case: "bump";
    } | {
        /**
         * for sessions with the feature "bump_lists"
         *
         * @generated from field: folkmoot.v1.Bumps bumps = 80;
         */
        value: Bumps;
        case: "bumps";
    } | {
        /**
         * @generated from field: folkmoot.v1.Gap gap = 34;
         */
        value: Gap;
        case: "gap";
    } | {
        /**
         * @generated from field: folkmoot.v1.RowsChanged rows_changed = 35;
         */
        value: RowsChanged;
        case: "rowsChanged";
    } | {
        /**
         * @generated from field: folkmoot.v1.Closing closing = 36;
         */
        value: Closing;
        case: "closing";
    } | {
        /**
         * @generated from field: folkmoot.v1.AccessLost access_lost = 37;
         */
        value: AccessLost;
        case: "accessLost";
    } | {
        /**
         * @generated from field: folkmoot.v1.Tentative tentative = 38;
         */
        value: Tentative;
        case: "tentative";
    } | {
        /**
         * @generated from field: folkmoot.v1.Presences presence_changed = 39;
         */
        value: Presences;
        case: "presenceChanged";
    } | {
        /**
         * @generated from field: folkmoot.v1.Barrier barrier = 40;
         */
        value: Barrier;
        case: "barrier";
    } | {
        /**
         * @generated from field: folkmoot.v1.StreamHeader stream_header = 41;
         */
        value: StreamHeader;
        case: "streamHeader";
    } | {
        /**
         * @generated from field: folkmoot.v1.Responses responses_changed = 42;
         */
        value: Responses;
        case: "responsesChanged";
    } | {
        /**
         * @generated from field: folkmoot.v1.GroupProfile profile_changed = 43;
         */
        value: GroupProfile;
        case: "profileChanged";
    } | {
        /**
         * for sessions with the feature "chat"
         *
         * @generated from field: folkmoot.v1.Notes notes_changed = 163;
         */
        value: Notes;
        case: "notesChanged";
    } | {
        /**
         * for sessions with the feature "chat"
         *
         * @generated from field: folkmoot.v1.Contacts contacts_changed = 45;
         */
        value: Contacts;
        case: "contactsChanged";
    } | {
        /**
         * for sessions with the feature "chat"
         *
         * @generated from field: folkmoot.v1.OwnStates own_changed = 46;
         */
        value: OwnStates;
        case: "ownChanged";
    } | {
        /**
         * for sessions with the feature "chat"
         *
         * @generated from field: folkmoot.v1.ScheduledChanged scheduled_changed = 670;
         */
        value: ScheduledChanged;
        case: "scheduledChanged";
    } | {
        /**
         * for sessions with the feature "threads"
         *
         * @generated from field: folkmoot.v1.ThreadsChanged threads_changed = 243;
         */
        value: ThreadsChanged;
        case: "threadsChanged";
    } | {
        /**
         * for sessions with the feature "encrypted"
         *
         * @generated from field: folkmoot.v1.KeysChanged keys_changed = 184;
         */
        value: KeysChanged;
        case: "keysChanged";
    } | {
        /**
         * With the feature "faces": the `user`, `name`, `picture` and `erased` of people. In a group
         * with more than 200 members, they are pushed for the senders of new entries and of history
         * pages. They are also pushed when they change for a member of an active group. A client
         * requests those that do not arrive.
         *
         * @generated from field: folkmoot.v1.People faces = 83;
         */
        value: People;
        case: "faces";
    } | {
        /**
         * for sessions with the feature "signals"
         *
         * @generated from field: folkmoot.v1.Signals signals = 84;
         */
        value: Signals;
        case: "signals";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message folkmoot.v1.ServerFrame.
 * Use `create(ServerFrameSchema)` to create a new message.
 */
export declare const ServerFrameSchema: GenMessage<ServerFrame>;
/**
 * @generated from message folkmoot.v1.Error
 */
export type Error = Message<"folkmoot.v1.Error"> & {
    /**
     * @generated from field: uint32 code = 1;
     */
    code: number;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: string message = 3;
     */
    message: string;
    /**
     * @generated from field: bool temporary = 4;
     */
    temporary: boolean;
    /**
     * @generated from field: uint64 retry_after_ms = 5;
     */
    retryAfterMs: bigint;
    /**
     * only in some cases
     *
     * @generated from field: folkmoot.v1.ErrorReason reason = 6;
     */
    reason?: ErrorReason | undefined;
};
/**
 * Describes the message folkmoot.v1.Error.
 * Use `create(ErrorSchema)` to create a new message.
 */
export declare const ErrorSchema: GenMessage<Error>;
/**
 * The specific reason behind an error code, so that an application can show it in its own words.
 *
 * @generated from message folkmoot.v1.ErrorReason
 */
export type ErrorReason = Message<"folkmoot.v1.ErrorReason"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * the limit or the word that the message names; may be empty
     *
     * @generated from field: string value = 2;
     */
    value: string;
};
/**
 * Describes the message folkmoot.v1.ErrorReason.
 * Use `create(ErrorReasonSchema)` to create a new message.
 */
export declare const ErrorReasonSchema: GenMessage<ErrorReason>;
/**
 * @generated from message folkmoot.v1.Hello
 */
export type Hello = Message<"folkmoot.v1.Hello"> & {
    /**
     * @generated from field: uint32 version_min = 1;
     */
    versionMin: number;
    /**
     * @generated from field: uint32 version_max = 2;
     */
    versionMax: number;
    /**
     * @generated from field: repeated string features = 3;
     */
    features: string[];
    /**
     * JWT
     *
     * @generated from field: string token = 4;
     */
    token: string;
    /**
     * the device draws this number once
     *
     * @generated from field: fixed64 device = 5;
     */
    device: bigint;
    /**
     * name and version of the SDK, for logs
     *
     * @generated from field: string client = 6;
     */
    client: string;
    /**
     * Groups.changed_since of the last session; empty: everything
     *
     * @generated from field: bytes changed_since = 7;
     */
    changedSince: Uint8Array;
    /**
     * groups to activate at once
     *
     * @generated from field: repeated folkmoot.v1.Resume active = 8;
     */
    active: Resume[];
    /**
     * the session begins as after SetAway
     *
     * @generated from field: bool away = 9;
     */
    away: boolean;
    /**
     * Marks a short background session, such as one that fetches a message for a notification. It
     * does not make the user online, does not suppress push notifications, and gets neither bumps nor
     * presence.
     *
     * @generated from field: bool visit = 10;
     */
    visit: boolean;
    /**
     * `own`, `contacts`, `me` and `keys` request the fields of the same names in Welcome.
     *
     * @generated from field: folkmoot.v1.GetOwn own = 11;
     */
    own?: GetOwn | undefined;
    /**
     * @generated from field: folkmoot.v1.GetContacts contacts = 12;
     */
    contacts?: GetContacts | undefined;
    /**
     * @generated from field: bool me = 13;
     */
    me: boolean;
    /**
     * @generated from field: bool keys = 14;
     */
    keys: boolean;
};
/**
 * Describes the message folkmoot.v1.Hello.
 * Use `create(HelloSchema)` to create a new message.
 */
export declare const HelloSchema: GenMessage<Hello>;
/**
 * @generated from message folkmoot.v1.Resume
 */
export type Resume = Message<"folkmoot.v1.Resume"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * the last entry that this client has; 0: none
     *
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * and the chain of this entry
     *
     * @generated from field: bytes chain = 3;
     */
    chain: Uint8Array;
    /**
     * counts for the first 4 groups of a request that have it
     *
     * @generated from field: folkmoot.v1.GetOpening opening = 4;
     */
    opening?: GetOpening | undefined;
    /**
     * a user who is no member watches the group, if it is watchable
     *
     * @generated from field: bool watch = 5;
     */
    watch: boolean;
};
/**
 * Describes the message folkmoot.v1.Resume.
 * Use `create(ResumeSchema)` to create a new message.
 */
export declare const ResumeSchema: GenMessage<Resume>;
/**
 * @generated from message folkmoot.v1.GetOpening
 */
export type GetOpening = Message<"folkmoot.v1.GetOpening"> & {
    /**
     * GroupProfile.version of the profile that the client has
     *
     * @generated from field: bytes profile_version = 1;
     */
    profileVersion: Uint8Array;
    /**
     * the number of newest entries whose responses it wants, at most 1,000
     *
     * @generated from field: uint32 responses = 2;
     */
    responses: number;
    /**
     * the client wants the user's mentions and threads in this group
     *
     * @generated from field: bool inbox = 3;
     */
    inbox: boolean;
};
/**
 * Describes the message folkmoot.v1.GetOpening.
 * Use `create(GetOpeningSchema)` to create a new message.
 */
export declare const GetOpeningSchema: GenMessage<GetOpening>;
/**
 * What a client needs to show a group. It is read after the activation, so a push that follows it
 * can be older.
 *
 * @generated from message folkmoot.v1.Opening
 */
export type Opening = Message<"folkmoot.v1.Opening"> & {
    /**
     * @generated from field: folkmoot.v1.GroupInfo info = 1;
     */
    info?: GroupInfo | undefined;
    /**
     * missing: the client has this version
     *
     * @generated from field: folkmoot.v1.GroupProfile profile = 2;
     */
    profile?: GroupProfile | undefined;
    /**
     * The owner and up to 50 admins. Only in groups with more than 200 members.
     *
     * @generated from field: repeated folkmoot.v1.Member admins = 3;
     */
    admins: Member[];
    /**
     * as for GetResponses from `responses_from` to the seq of `info.head`
     *
     * @generated from field: folkmoot.v1.Responses responses = 4;
     */
    responses?: Responses | undefined;
    /**
     * 0: the client has not asked, or has to ask itself
     *
     * @generated from field: uint64 responses_from = 5;
     */
    responsesFrom: bigint;
    /**
     * as for GetInbox with this group
     *
     * @generated from field: folkmoot.v1.Inbox inbox = 6;
     */
    inbox?: Inbox | undefined;
    /**
     * false: GetScheduled would find no message
     *
     * @generated from field: bool has_scheduled = 7;
     */
    hasScheduled: boolean;
};
/**
 * Describes the message folkmoot.v1.Opening.
 * Use `create(OpeningSchema)` to create a new message.
 */
export declare const OpeningSchema: GenMessage<Opening>;
/**
 * @generated from message folkmoot.v1.Welcome
 */
export type Welcome = Message<"folkmoot.v1.Welcome"> & {
    /**
     * @generated from field: uint32 version = 1;
     */
    version: number;
    /**
     * @generated from field: repeated string features = 2;
     */
    features: string[];
    /**
     * @generated from field: bytes user = 3;
     */
    user: Uint8Array;
    /**
     * @generated from field: uint32 node = 4;
     */
    node: number;
    /**
     * @generated from field: string region = 5;
     */
    region: string;
    /**
     * timestamp for new client_msg_ids
     *
     * @generated from field: fixed64 stamp = 6;
     */
    stamp: bigint;
    /**
     * @generated from field: uint32 heartbeat_ms = 7;
     */
    heartbeatMs: number;
    /**
     * @generated from field: folkmoot.v1.Groups changed = 8;
     */
    changed?: Groups | undefined;
    /**
     * @generated from field: repeated folkmoot.v1.Activated active = 9;
     */
    active: Activated[];
    /**
     * bytes
     *
     * @generated from field: uint32 max_frame = 10;
     */
    maxFrame: number;
    /**
     * @generated from field: string cluster = 11;
     */
    cluster: string;
    /**
     * with the feature "edges"
     *
     * @generated from field: folkmoot.v1.Edges edges = 12;
     */
    edges?: Edges | undefined;
    /**
     * missing: the cluster has no team
     *
     * @generated from field: folkmoot.v1.TeamInfo team = 240;
     */
    team?: TeamInfo | undefined;
    /**
     * missing: the cluster has no kinds of users, or the user's home does not answer
     *
     * @generated from field: folkmoot.v1.Rights rights = 241;
     */
    rights?: Rights | undefined;
    /**
     * @generated from field: folkmoot.v1.EncryptionMode encryption = 180;
     */
    encryption: EncryptionMode;
    /**
     * this edge takes the requests of calls
     *
     * @generated from field: bool calls = 190;
     */
    calls: boolean;
    /**
     * `own`, `contacts`, `me` and `keys` are the answers to GetOwn, GetContacts, GetDetails for this
     * user, and GetOwnKeys, if Hello asks for them. If one is missing, the edge could not read it at
     * once, and the client sends that request itself.
     *
     * @generated from field: folkmoot.v1.OwnStates own = 13;
     */
    own?: OwnStates | undefined;
    /**
     * @generated from field: folkmoot.v1.Contacts contacts = 14;
     */
    contacts?: Contacts | undefined;
    /**
     * @generated from field: folkmoot.v1.Person me = 15;
     */
    me?: Person | undefined;
    /**
     * @generated from field: folkmoot.v1.OwnKeys keys = 16;
     */
    keys?: OwnKeys | undefined;
    /**
     * the token names groups to watch, and no user; `user` is only for this session
     *
     * @generated from field: bool visitor = 17;
     */
    visitor: boolean;
};
/**
 * Describes the message folkmoot.v1.Welcome.
 * Use `create(WelcomeSchema)` to create a new message.
 */
export declare const WelcomeSchema: GenMessage<Welcome>;
/**
 * @generated from message folkmoot.v1.Ping
 */
export type Ping = Message<"folkmoot.v1.Ping"> & {};
/**
 * Describes the message folkmoot.v1.Ping.
 * Use `create(PingSchema)` to create a new message.
 */
export declare const PingSchema: GenMessage<Ping>;
/**
 * @generated from message folkmoot.v1.Pong
 */
export type Pong = Message<"folkmoot.v1.Pong"> & {
    /**
     * @generated from field: fixed64 stamp = 1;
     */
    stamp: bigint;
};
/**
 * Describes the message folkmoot.v1.Pong.
 * Use `create(PongSchema)` to create a new message.
 */
export declare const PongSchema: GenMessage<Pong>;
/**
 * @generated from message folkmoot.v1.Ok
 */
export type Ok = Message<"folkmoot.v1.Ok"> & {};
/**
 * Describes the message folkmoot.v1.Ok.
 * Use `create(OkSchema)` to create a new message.
 */
export declare const OkSchema: GenMessage<Ok>;
/**
 * @generated from message folkmoot.v1.Goodbye
 */
export type Goodbye = Message<"folkmoot.v1.Goodbye"> & {};
/**
 * Describes the message folkmoot.v1.Goodbye.
 * Use `create(GoodbyeSchema)` to create a new message.
 */
export declare const GoodbyeSchema: GenMessage<Goodbye>;
/**
 * Says whether the user is away from this session. Only a session that is in use suppresses push
 * notifications. The user stays online.
 *
 * @generated from message folkmoot.v1.SetAway
 */
export type SetAway = Message<"folkmoot.v1.SetAway"> & {
    /**
     * @generated from field: bool away = 1;
     */
    away: boolean;
};
/**
 * Describes the message folkmoot.v1.SetAway.
 * Use `create(SetAwaySchema)` to create a new message.
 */
export declare const SetAwaySchema: GenMessage<SetAway>;
/**
 * Asks for the best edges for this client, after it measured round trips or when it has
 * moved to another network.
 *
 * @generated from message folkmoot.v1.FindEdges
 */
export type FindEdges = Message<"folkmoot.v1.FindEdges"> & {
    /**
     * @generated from field: repeated folkmoot.v1.RoundTrip round_trips = 1;
     */
    roundTrips: RoundTrip[];
};
/**
 * Describes the message folkmoot.v1.FindEdges.
 * Use `create(FindEdgesSchema)` to create a new message.
 */
export declare const FindEdgesSchema: GenMessage<FindEdges>;
/**
 * @generated from message folkmoot.v1.RoundTrip
 */
export type RoundTrip = Message<"folkmoot.v1.RoundTrip"> & {
    /**
     * @generated from field: uint32 node = 1;
     */
    node: number;
    /**
     * @generated from field: uint32 ms = 2;
     */
    ms: number;
};
/**
 * Describes the message folkmoot.v1.RoundTrip.
 * Use `create(RoundTripSchema)` to create a new message.
 */
export declare const RoundTripSchema: GenMessage<RoundTrip>;
/**
 * @generated from message folkmoot.v1.Edges
 */
export type Edges = Message<"folkmoot.v1.Edges"> & {
    /**
     * The edges, best first. The client should move to the first one, unless it is already connected
     * to it.
     *
     * @generated from field: repeated folkmoot.v1.EdgeInfo edges = 1;
     */
    edges: EdgeInfo[];
    /**
     * The nodes do not know this client's network well: it should measure the round trips to
     * these edges and report them with FindEdges.
     *
     * @generated from field: bool measure = 2;
     */
    measure: boolean;
};
/**
 * Describes the message folkmoot.v1.Edges.
 * Use `create(EdgesSchema)` to create a new message.
 */
export declare const EdgesSchema: GenMessage<Edges>;
/**
 * @generated from message folkmoot.v1.EdgeInfo
 */
export type EdgeInfo = Message<"folkmoot.v1.EdgeInfo"> & {
    /**
     * @generated from field: uint32 node = 1;
     */
    node: number;
    /**
     * host:port, for QUIC and for HTTPS
     *
     * @generated from field: string address = 2;
     */
    address: string;
    /**
     * @generated from field: string region = 3;
     */
    region: string;
    /**
     * an estimate; 0: unknown
     *
     * @generated from field: uint32 round_trip_ms = 4;
     */
    roundTripMs: number;
    /**
     * source of the estimate: measured, database, coordinates or load
     *
     * @generated from field: string chosen_by = 5;
     */
    chosenBy: string;
};
/**
 * Describes the message folkmoot.v1.EdgeInfo.
 * Use `create(EdgeInfoSchema)` to create a new message.
 */
export declare const EdgeInfoSchema: GenMessage<EdgeInfo>;
/**
 * @generated from message folkmoot.v1.Send
 */
export type Send = Message<"folkmoot.v1.Send"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * 16 bytes: a timestamp of an edge, and 8 bytes that the client chooses
     *
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Kind kind = 3;
     */
    kind: Kind;
    /**
     * @generated from field: bytes body = 4;
     */
    body: Uint8Array;
    /**
     * @generated from field: repeated bytes mentions = 5;
     */
    mentions: Uint8Array[];
    /**
     * @generated from field: bool mentions_all = 6;
     */
    mentionsAll: boolean;
    /**
     * @generated from field: uint64 thread = 7;
     */
    thread: bigint;
    /**
     * @generated from field: uint64 target = 8;
     */
    target: bigint;
    /**
     * @generated from field: uint64 reply_to = 9;
     */
    replyTo: bigint;
    /**
     * a hint, as in EntryHeader: nodes do not enforce it
     *
     * @generated from field: uint64 expires_at_ms = 10;
     */
    expiresAtMs: bigint;
    /**
     * A message, action or notice disappears this long after its commit: 1 second to 100 years.
     * 0: it has no timer.
     *
     * @generated from field: uint64 keep_ms = 110;
     */
    keepMs: bigint;
    /**
     * @generated from field: folkmoot.v1.Cipher cipher = 11;
     */
    cipher: Cipher;
    /**
     * @generated from field: bytes subject = 12;
     */
    subject: Uint8Array;
    /**
     * with `thread`: the reply also shows in the timeline, and counts there
     *
     * @generated from field: bool also_in_group = 240;
     */
    alsoInGroup: boolean;
    /**
     * as in EntryHeader
     *
     * @generated from field: repeated bytes removed_mentions = 244;
     */
    removedMentions: Uint8Array[];
    /**
     * as in EntryHeader
     *
     * @generated from field: bool removes_mention_of_all = 245;
     */
    removesMentionOfAll: boolean;
    /**
     * For an edit that changes only the text: the seq of the message or edit whose other content it
     * repeats. Fails with `conflict` if a later edit has replaced that version.
     *
     * @generated from field: uint64 based_on = 260;
     */
    basedOn: bigint;
    /**
     * WRITING in a message starts a streamed message, whose text is a placeholder. FINISHED in an
     * edit supplies the complete text of such a message. Only nodes set the other states.
     *
     * @generated from field: folkmoot.v1.Streaming streaming = 500;
     */
    streaming: Streaming;
    /**
     * a client_msg_id: `busy`, unless that is the last Send that the session has queued
     *
     * @generated from field: bytes follows = 560;
     */
    follows: Uint8Array;
    /**
     * The remaining fields are used only in encrypted conversations.
     *
     * the number of the group key
     *
     * @generated from field: uint64 key = 180;
     */
    key: bigint;
    /**
     * RekeyBody.check of that key
     *
     * @generated from field: fixed64 key_check = 181;
     */
    keyCheck: bigint;
    /**
     * the object ids of all files and previews in the body
     *
     * @generated from field: repeated bytes files = 182;
     */
    files: Uint8Array[];
    /**
     * of the poll in the body
     *
     * @generated from field: folkmoot.v1.PollRules poll = 183;
     */
    poll?: PollRules | undefined;
};
/**
 * Describes the message folkmoot.v1.Send.
 * Use `create(SendSchema)` to create a new message.
 */
export declare const SendSchema: GenMessage<Send>;
/**
 * @generated from message folkmoot.v1.Sent
 */
export type Sent = Message<"folkmoot.v1.Sent"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: fixed64 hlc = 2;
     */
    hlc: bigint;
    /**
     * @generated from field: bytes id = 3;
     */
    id: Uint8Array;
    /**
     * @generated from field: bool duplicate = 4;
     */
    duplicate: boolean;
    /**
     * The home of the group is unreachable: the message is durable in this region, but in
     * no log yet. It has no seq, and hlc is the timestamp of the edge. Only for sessions
     * with the feature "tentative".
     *
     * @generated from field: bool accepted = 5;
     */
    accepted: boolean;
};
/**
 * Describes the message folkmoot.v1.Sent.
 * Use `create(SentSchema)` to create a new message.
 */
export declare const SentSchema: GenMessage<Sent>;
/**
 * @generated from message folkmoot.v1.Activate
 */
export type Activate = Message<"folkmoot.v1.Activate"> & {
    /**
     * @generated from field: repeated folkmoot.v1.Resume groups = 1;
     */
    groups: Resume[];
};
/**
 * Describes the message folkmoot.v1.Activate.
 * Use `create(ActivateSchema)` to create a new message.
 */
export declare const ActivateSchema: GenMessage<Activate>;
/**
 * @generated from message folkmoot.v1.Deactivate
 */
export type Deactivate = Message<"folkmoot.v1.Deactivate"> & {
    /**
     * @generated from field: repeated bytes groups = 1;
     */
    groups: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.Deactivate.
 * Use `create(DeactivateSchema)` to create a new message.
 */
export declare const DeactivateSchema: GenMessage<Deactivate>;
/**
 * @generated from message folkmoot.v1.Activated
 */
export type Activated = Message<"folkmoot.v1.Activated"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Head head = 2;
     */
    head?: Head | undefined;
    /**
     * True: the group's log contains the (seq, chain) from which the client resumes, and later
     * entries are pushed. False: the client must drop its copy of the group and read it again.
     *
     * @generated from field: bool resumed = 3;
     */
    resumed: boolean;
    /**
     * pushes begin after this seq; fetch missing entries up to it
     *
     * @generated from field: uint64 live_from = 4;
     */
    liveFrom: bigint;
    /**
     * that of the user
     *
     * @generated from field: folkmoot.v1.CursorValue cursor = 5;
     */
    cursor?: CursorValue | undefined;
    /**
     * as in MemberAuthority
     *
     * @generated from field: uint64 visible_from = 6;
     */
    visibleFrom: bigint;
    /**
     * set: the group was not activated
     *
     * @generated from field: folkmoot.v1.Error error = 7;
     */
    error?: Error | undefined;
    /**
     * Clients delete entries that reach this age; 0: no age limit. It is the group's retention
     * period, within the operator's limits. After an entry that changes the period, activate the
     * group again.
     *
     * @generated from field: uint64 keep_ms = 110;
     */
    keepMs: bigint;
    /**
     * clients also delete the entries up to this one: an earlier period has ended them
     *
     * @generated from field: uint64 expired_seq = 540;
     */
    expiredSeq: bigint;
    /**
     * missing: the client sends the single requests
     *
     * @generated from field: folkmoot.v1.Opening opening = 8;
     */
    opening?: Opening | undefined;
    /**
     * the user is no member: it only reads, sends counts, and has no cursor
     *
     * @generated from field: bool watching = 9;
     */
    watching: boolean;
};
/**
 * Describes the message folkmoot.v1.Activated.
 * Use `create(ActivatedSchema)` to create a new message.
 */
export declare const ActivatedSchema: GenMessage<Activated>;
/**
 * @generated from message folkmoot.v1.History
 */
export type History = Message<"folkmoot.v1.History"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * exclusive
     *
     * @generated from field: uint64 after = 2;
     */
    after: bigint;
    /**
     * exclusive; 0: no limit. With after == 0: the page that ends before this entry
     *
     * @generated from field: uint64 before = 3;
     */
    before: bigint;
    /**
     * @generated from field: uint32 limit = 4;
     */
    limit: number;
    /**
     * begin with the newest page: the last `limit` entries before `before`
     *
     * @generated from field: bool backward = 5;
     */
    backward: boolean;
};
/**
 * Describes the message folkmoot.v1.History.
 * Use `create(HistorySchema)` to create a new message.
 */
export declare const HistorySchema: GenMessage<History>;
/**
 * @generated from message folkmoot.v1.LogSlice
 */
export type LogSlice = Message<"folkmoot.v1.LogSlice"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Covers covers = 2;
     */
    covers?: Covers | undefined;
    /**
     * the chain of the entry before covers.from
     *
     * @generated from field: bytes chain_before = 3;
     */
    chainBefore: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.SealedEntry entries = 4;
     */
    entries: SealedEntry[];
    /**
     * @generated from field: folkmoot.v1.Head head = 5;
     */
    head?: Head | undefined;
    /**
     * the beginning of the range was deleted
     *
     * @generated from field: bool gone = 6;
     */
    gone: boolean;
};
/**
 * Describes the message folkmoot.v1.LogSlice.
 * Use `create(LogSliceSchema)` to create a new message.
 */
export declare const LogSliceSchema: GenMessage<LogSlice>;
/**
 * @generated from message folkmoot.v1.MarkRead
 */
export type MarkRead = Message<"folkmoot.v1.MarkRead"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * only the mentions up to this seq become read; missing: `seq`
     *
     * @generated from field: optional uint64 mentions_to = 3;
     */
    mentionsTo?: bigint | undefined;
};
/**
 * Describes the message folkmoot.v1.MarkRead.
 * Use `create(MarkReadSchema)` to create a new message.
 */
export declare const MarkReadSchema: GenMessage<MarkRead>;
/**
 * Answers MarkRead. For `pause_ms`, the edge would not forward another read mark of this group, so
 * the client can delay its next one. The client sends a delayed mark before SetAway, Deactivate and
 * Goodbye.
 *
 * @generated from message folkmoot.v1.Marked
 */
export type Marked = Message<"folkmoot.v1.Marked"> & {
    /**
     * @generated from field: uint32 pause_ms = 1;
     */
    pauseMs: number;
};
/**
 * Describes the message folkmoot.v1.Marked.
 * Use `create(MarkedSchema)` to create a new message.
 */
export declare const MarkedSchema: GenMessage<Marked>;
/**
 * @generated from message folkmoot.v1.GetCursors
 */
export type GetCursors = Message<"folkmoot.v1.GetCursors"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * empty: all members, only in small groups
     *
     * @generated from field: repeated bytes users = 2;
     */
    users: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.GetCursors.
 * Use `create(GetCursorsSchema)` to create a new message.
 */
export declare const GetCursorsSchema: GenMessage<GetCursors>;
/**
 * @generated from message folkmoot.v1.UserCursor
 */
export type UserCursor = Message<"folkmoot.v1.UserCursor"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.CursorValue cursor = 2;
     */
    cursor?: CursorValue | undefined;
};
/**
 * Describes the message folkmoot.v1.UserCursor.
 * Use `create(UserCursorSchema)` to create a new message.
 */
export declare const UserCursorSchema: GenMessage<UserCursor>;
/**
 * @generated from message folkmoot.v1.Cursors
 */
export type Cursors = Message<"folkmoot.v1.Cursors"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.UserCursor cursors = 2;
     */
    cursors: UserCursor[];
    /**
     * in groups of up to 20 members, if the request names no users
     *
     * @generated from field: repeated folkmoot.v1.Row delivered = 150;
     */
    delivered: Row[];
};
/**
 * Describes the message folkmoot.v1.Cursors.
 * Use `create(CursorsSchema)` to create a new message.
 */
export declare const CursorsSchema: GenMessage<Cursors>;
/**
 * Asks for each entry how many members have read it or a later one. The sender of an entry counts
 * as a reader. A member who joined after the entry, and never had it as unread, does not count.
 *
 * @generated from message folkmoot.v1.GetReceipts
 */
export type GetReceipts = Message<"folkmoot.v1.GetReceipts"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * entries that the user may see
     *
     * @generated from field: repeated uint64 seqs = 2;
     */
    seqs: bigint[];
};
/**
 * Describes the message folkmoot.v1.GetReceipts.
 * Use `create(GetReceiptsSchema)` to create a new message.
 */
export declare const GetReceiptsSchema: GenMessage<GetReceipts>;
/**
 * @generated from message folkmoot.v1.Receipts
 */
export type Receipts = Message<"folkmoot.v1.Receipts"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * in the order of the seqs
     *
     * @generated from field: repeated uint64 readers = 2;
     */
    readers: bigint[];
    /**
     * current number of members
     *
     * @generated from field: uint64 members = 3;
     */
    members: bigint;
};
/**
 * Describes the message folkmoot.v1.Receipts.
 * Use `create(ReceiptsSchema)` to create a new message.
 */
export declare const ReceiptsSchema: GenMessage<Receipts>;
/**
 * Lists the members who have read an entry, in groups of up to 200 members. Or lists the
 * members who may see the entry and have not read it, in groups of up to 10,000.
 *
 * @generated from message folkmoot.v1.GetReaders
 */
export type GetReaders = Message<"folkmoot.v1.GetReaders"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * list the members who have not read it
     *
     * @generated from field: bool unread = 3;
     */
    unread: boolean;
    /**
     * `next` of the last answer to the same request; empty: the first page
     *
     * @generated from field: bytes page = 4;
     */
    page: Uint8Array;
    /**
     * number of members to check for this page
     *
     * @generated from field: uint32 limit = 5;
     */
    limit: number;
};
/**
 * Describes the message folkmoot.v1.GetReaders.
 * Use `create(GetReadersSchema)` to create a new message.
 */
export declare const GetReadersSchema: GenMessage<GetReaders>;
/**
 * @generated from message folkmoot.v1.Readers
 */
export type Readers = Message<"folkmoot.v1.Readers"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * ordered by user; a page may be empty
     *
     * @generated from field: repeated folkmoot.v1.Member members = 2;
     */
    members: Member[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Readers.
 * Use `create(ReadersSchema)` to create a new message.
 */
export declare const ReadersSchema: GenMessage<Readers>;
/**
 * Asks for single messages, such as a quoted one, or for the replies in a thread.
 *
 * @generated from message folkmoot.v1.GetMessages
 */
export type GetMessages = Message<"folkmoot.v1.GetMessages"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * at most 100
     *
     * @generated from field: repeated uint64 seqs = 2;
     */
    seqs: bigint[];
    /**
     * seq of the first message of the thread; then `seqs` is ignored
     *
     * @generated from field: uint64 thread = 3;
     */
    thread: bigint;
    /**
     * only replies before this seq; 0: the latest ones
     *
     * @generated from field: uint64 before = 4;
     */
    before: bigint;
    /**
     * number of replies, at most 100; 0: 50
     *
     * @generated from field: uint32 limit = 5;
     */
    limit: number;
    /**
     * If not 0, the request asks only for Messages.seq_at_time at this time, in milliseconds since
     * 1970.
     *
     * @generated from field: uint64 at_ms = 240;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.GetMessages.
 * Use `create(GetMessagesSchema)` to create a new message.
 */
export declare const GetMessagesSchema: GenMessage<GetMessages>;
/**
 * @generated from message folkmoot.v1.Messages
 */
export type Messages = Message<"folkmoot.v1.Messages"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * The messages, ordered by seq. The client cannot verify them against the hash chain.
     *
     * @generated from field: repeated folkmoot.v1.SealedEntry entries = 2;
     */
    entries: SealedEntry[];
    /**
     * The latest edit of each message, or its recall.
     *
     * @generated from field: repeated folkmoot.v1.SealedEntry changes = 3;
     */
    changes: SealedEntry[];
    /**
     * the thread has earlier replies
     *
     * @generated from field: bool more = 4;
     */
    more: boolean;
    /**
     * The first visible entry at or after `at_ms`, or else the newest one. 0: there is none.
     *
     * @generated from field: uint64 seq_at_time = 240;
     */
    seqAtTime: bigint;
};
/**
 * Describes the message folkmoot.v1.Messages.
 * Use `create(MessagesSchema)` to create a new message.
 */
export declare const MessagesSchema: GenMessage<Messages>;
/**
 * Asks the edge to fetch a web page. Answered with a LinkPreview for Content.preview, which is
 * empty if the page has no preview or cannot be reached. Fails with `forbidden` if the operator has
 * turned previews off.
 *
 * @generated from message folkmoot.v1.PreviewLink
 */
export type PreviewLink = Message<"folkmoot.v1.PreviewLink"> & {
    /**
     * @generated from field: string url = 1;
     */
    url: string;
};
/**
 * Describes the message folkmoot.v1.PreviewLink.
 * Use `create(PreviewLinkSchema)` to create a new message.
 */
export declare const PreviewLinkSchema: GenMessage<PreviewLink>;
/**
 * Asks for the names of up to 100 users.
 *
 * @generated from message folkmoot.v1.GetPeople
 */
export type GetPeople = Message<"folkmoot.v1.GetPeople"> & {
    /**
     * @generated from field: repeated bytes users = 1;
     */
    users: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.GetPeople.
 * Use `create(GetPeopleSchema)` to create a new message.
 */
export declare const GetPeopleSchema: GenMessage<GetPeople>;
/**
 * Like GetPeople, but returns all fields of each Person, and uses no cache. Names from GetPeople
 * can be up to five minutes old.
 *
 * @generated from message folkmoot.v1.GetDetails
 */
export type GetDetails = Message<"folkmoot.v1.GetDetails"> & {
    /**
     * @generated from field: repeated bytes users = 1;
     */
    users: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.GetDetails.
 * Use `create(GetDetailsSchema)` to create a new message.
 */
export declare const GetDetailsSchema: GenMessage<GetDetails>;
/**
 * Changes what other users see of this user. Missing fields stay as they are.
 *
 * @generated from message folkmoot.v1.UpdateDetails
 */
export type UpdateDetails = Message<"folkmoot.v1.UpdateDetails"> & {
    /**
     * A picture that the user has uploaded to their self group. An Attachment without `object`
     * removes the picture.
     *
     * @generated from field: folkmoot.v1.Attachment picture = 1;
     */
    picture?: Attachment | undefined;
    /**
     * at most 140 characters
     *
     * @generated from field: optional string status = 2;
     */
    status?: string | undefined;
    /**
     * Hides this user's delivery and read receipts from others. In return, this user does not see
     * theirs.
     *
     * @generated from field: optional bool hides_receipts = 150;
     */
    hidesReceipts?: boolean | undefined;
    /**
     * replaces the former one; with all fields 0, the user has none
     *
     * @generated from field: folkmoot.v1.QuietTime quiet_time = 240;
     */
    quietTime?: QuietTime | undefined;
};
/**
 * Describes the message folkmoot.v1.UpdateDetails.
 * Use `create(UpdateDetailsSchema)` to create a new message.
 */
export declare const UpdateDetailsSchema: GenMessage<UpdateDetails>;
/**
 * Finds a user by the id that the application uses, the `sub` of its tokens.
 *
 * @generated from message folkmoot.v1.FindUser
 */
export type FindUser = Message<"folkmoot.v1.FindUser"> & {
    /**
     * @generated from field: string subject = 1;
     */
    subject: string;
};
/**
 * Describes the message folkmoot.v1.FindUser.
 * Use `create(FindUserSchema)` to create a new message.
 */
export declare const FindUserSchema: GenMessage<FindUser>;
/**
 * A list of users. It omits those whose home is unreachable. Unknown users and those without a name
 * have an empty `name`.
 *
 * @generated from message folkmoot.v1.People
 */
export type People = Message<"folkmoot.v1.People"> & {
    /**
     * @generated from field: repeated folkmoot.v1.Person people = 1;
     */
    people: Person[];
};
/**
 * Describes the message folkmoot.v1.People.
 * Use `create(PeopleSchema)` to create a new message.
 */
export declare const PeopleSchema: GenMessage<People>;
/**
 * @generated from message folkmoot.v1.Person
 */
export type Person = Message<"folkmoot.v1.Person"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * `picture`, `status` and `data` are as in PersonValue, and are set only in the answer to
     * GetDetails.
     *
     * @generated from field: bytes picture = 3;
     */
    picture: Uint8Array;
    /**
     * @generated from field: string status = 4;
     */
    status: string;
    /**
     * @generated from field: string data = 5;
     */
    data: string;
    /**
     * only of the user who asks, in the answer to GetDetails
     *
     * @generated from field: bool hides_receipts = 150;
     */
    hidesReceipts: boolean;
    /**
     * in answers to GetDetails: the user has deleted their account
     *
     * @generated from field: bool erased = 440;
     */
    erased: boolean;
    /**
     * the user cannot connect; only in the answer to GetDetails
     *
     * @generated from field: bool disabled = 260;
     */
    disabled: boolean;
    /**
     * `kind` and `until_ms` are as in Rights, and are set only in the answer to GetDetails. They are
     * empty in a cluster without kinds of users.
     *
     * @generated from field: string kind = 261;
     */
    kind: string;
    /**
     * @generated from field: uint64 until_ms = 262;
     */
    untilMs: bigint;
    /**
     * like `hides_receipts`
     *
     * @generated from field: folkmoot.v1.QuietTime quiet_time = 240;
     */
    quietTime?: QuietTime | undefined;
};
/**
 * Describes the message folkmoot.v1.Person.
 * Use `create(PersonSchema)` to create a new message.
 */
export declare const PersonSchema: GenMessage<Person>;
/**
 * @generated from message folkmoot.v1.GetMembers
 */
export type GetMembers = Message<"folkmoot.v1.GetMembers"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * `next` of the last answer to the same request; empty: the first page
     *
     * @generated from field: bytes page = 2;
     */
    page: Uint8Array;
    /**
     * @generated from field: uint32 limit = 3;
     */
    limit: number;
    /**
     * @generated from field: folkmoot.v1.MemberOrder order = 4;
     */
    order: MemberOrder;
    /**
     * for MEMBER_ORDER_ROLE
     *
     * @generated from field: folkmoot.v1.Role role = 5;
     */
    role: Role;
    /**
     * For MEMBER_ORDER_NICK: a search text. Nicks that begin with it come first, then nicks in which
     * each search word is the beginning of a word. A page can be short although more follow. Empty:
     * all members.
     *
     * @generated from field: string prefix = 6;
     */
    prefix: string;
    /**
     * For MEMBER_ORDER_USER: only the members among these users, at most 100, on one page and in this
     * order. An older node ignores it.
     *
     * @generated from field: repeated bytes users = 12;
     */
    users: Uint8Array[];
    /**
     * For MEMBER_ORDER_USER, and only for admins: the banned users instead of the members. A page can
     * be empty although more follow.
     *
     * @generated from field: bool banned = 170;
     */
    banned: boolean;
};
/**
 * Describes the message folkmoot.v1.GetMembers.
 * Use `create(GetMembersSchema)` to create a new message.
 */
export declare const GetMembersSchema: GenMessage<GetMembers>;
/**
 * @generated from message folkmoot.v1.RoleCount
 */
export type RoleCount = Message<"folkmoot.v1.RoleCount"> & {
    /**
     * @generated from field: folkmoot.v1.Role role = 1;
     */
    role: Role;
    /**
     * @generated from field: uint64 members = 2;
     */
    members: bigint;
};
/**
 * Describes the message folkmoot.v1.RoleCount.
 * Use `create(RoleCountSchema)` to create a new message.
 */
export declare const RoleCountSchema: GenMessage<RoleCount>;
/**
 * @generated from message folkmoot.v1.Member
 */
export type Member = Message<"folkmoot.v1.Member"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.MemberValue value = 2;
     */
    value?: MemberValue | undefined;
};
/**
 * Describes the message folkmoot.v1.Member.
 * Use `create(MemberSchema)` to create a new message.
 */
export declare const MemberSchema: GenMessage<Member>;
/**
 * @generated from message folkmoot.v1.Members
 */
export type Members = Message<"folkmoot.v1.Members"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.Member members = 2;
     */
    members: Member[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
    /**
     * The number of members in each role, omitting empty roles. Only on the first page of a list by
     * role or by nick.
     *
     * @generated from field: repeated folkmoot.v1.RoleCount counts = 4;
     */
    counts: RoleCount[];
};
/**
 * Describes the message folkmoot.v1.Members.
 * Use `create(MembersSchema)` to create a new message.
 */
export declare const MembersSchema: GenMessage<Members>;
/**
 * @generated from message folkmoot.v1.CreateGroup
 */
export type CreateGroup = Message<"folkmoot.v1.CreateGroup"> & {
    /**
     * @generated from field: bytes client_msg_id = 1;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * the group's home; empty: the user's region if in a jurisdiction, else the edge's
     *
     * @generated from field: string region = 3;
     */
    region: string;
    /**
     * counts as the edge's region, so that a repetition elsewhere is the same group
     *
     * @generated from field: string first_region = 430;
     */
    firstRegion: string;
    /**
     * 0: the default
     *
     * @generated from field: uint32 member_cap = 4;
     */
    memberCap: number;
    /**
     * @generated from field: bool history_from_join = 5;
     */
    historyFromJoin: boolean;
    /**
     * @generated from field: bool open = 6;
     */
    open: boolean;
    /**
     * nick of the creator
     *
     * @generated from field: string nick = 7;
     */
    nick: string;
    /**
     * as in GroupValue; always so in a team
     *
     * @generated from field: bool threads_apart = 240;
     */
    threadsApart: boolean;
    /**
     * for ever, with at most 200 members; an older node ignores it, as the id shows
     *
     * @generated from field: bool encrypted = 180;
     */
    encrypted: boolean;
};
/**
 * Describes the message folkmoot.v1.CreateGroup.
 * Use `create(CreateGroupSchema)` to create a new message.
 */
export declare const CreateGroupSchema: GenMessage<CreateGroup>;
/**
 * @generated from message folkmoot.v1.GroupCreated
 */
export type GroupCreated = Message<"folkmoot.v1.GroupCreated"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.GroupCreated.
 * Use `create(GroupCreatedSchema)` to create a new message.
 */
export declare const GroupCreatedSchema: GenMessage<GroupCreated>;
/**
 * @generated from message folkmoot.v1.OpenDirect
 */
export type OpenDirect = Message<"folkmoot.v1.OpenDirect"> & {
    /**
     * @generated from field: bytes peer = 1;
     */
    peer: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * as in CreateGroup, if the group is new
     *
     * @generated from field: bool threads_apart = 240;
     */
    threadsApart: boolean;
    /**
     * the encrypted chat of the two users, which is another group
     *
     * @generated from field: bool encrypted = 180;
     */
    encrypted: boolean;
};
/**
 * Describes the message folkmoot.v1.OpenDirect.
 * Use `create(OpenDirectSchema)` to create a new message.
 */
export declare const OpenDirectSchema: GenMessage<OpenDirect>;
/**
 * Asks why this user is banned from a group. Fails with `not_found` if the user is not banned.
 *
 * @generated from message folkmoot.v1.GetBan
 */
export type GetBan = Message<"folkmoot.v1.GetBan"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetBan.
 * Use `create(GetBanSchema)` to create a new message.
 */
export declare const GetBanSchema: GenMessage<GetBan>;
/**
 * @generated from message folkmoot.v1.Ban
 */
export type Ban = Message<"folkmoot.v1.Ban"> & {
    /**
     * of the group when the user was last in it; may be empty
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * empty: there is none, or its entry has expired
     *
     * @generated from field: string reason = 2;
     */
    reason: string;
    /**
     * as in BanBody
     *
     * @generated from field: uint64 until_ms = 3;
     */
    untilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Ban.
 * Use `create(BanSchema)` to create a new message.
 */
export declare const BanSchema: GenMessage<Ban>;
/**
 * @generated from message folkmoot.v1.GetGroup
 */
export type GetGroup = Message<"folkmoot.v1.GetGroup"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetGroup.
 * Use `create(GetGroupSchema)` to create a new message.
 */
export declare const GetGroupSchema: GenMessage<GetGroup>;
/**
 * @generated from message folkmoot.v1.GroupInfo
 */
export type GroupInfo = Message<"folkmoot.v1.GroupInfo"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.GroupValue value = 2;
     */
    value?: GroupValue | undefined;
    /**
     * @generated from field: folkmoot.v1.Head head = 3;
     */
    head?: Head | undefined;
    /**
     * name of the home region
     *
     * @generated from field: string home = 4;
     */
    home: string;
    /**
     * @generated from field: folkmoot.v1.MemberValue me = 5;
     */
    me?: MemberValue | undefined;
    /**
     * @generated from field: folkmoot.v1.CursorValue cursor = 6;
     */
    cursor?: CursorValue | undefined;
};
/**
 * Describes the message folkmoot.v1.GroupInfo.
 * Use `create(GroupInfoSchema)` to create a new message.
 */
export declare const GroupInfoSchema: GenMessage<GroupInfo>;
/**
 * @generated from message folkmoot.v1.GroupSummary
 */
export type GroupSummary = Message<"folkmoot.v1.GroupSummary"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: folkmoot.v1.Head head = 3;
     */
    head?: Head | undefined;
    /**
     * @generated from field: folkmoot.v1.CursorValue cursor = 4;
     */
    cursor?: CursorValue | undefined;
    /**
     * @generated from field: uint64 unread = 5;
     */
    unread: bigint;
    /**
     * false: the group is no longer in the user's list
     *
     * @generated from field: bool listed = 6;
     */
    listed: boolean;
    /**
     * as in UnreadCount
     *
     * @generated from field: uint64 at_all = 7;
     */
    atAll: bigint;
    /**
     * as in UnreadCount
     *
     * @generated from field: uint64 mentions = 8;
     */
    mentions: bigint;
    /**
     * the newest message that the user can see
     *
     * @generated from field: folkmoot.v1.LastMessage last = 9;
     */
    last?: LastMessage | undefined;
    /**
     * in a direct group: the other user, whose name is that of the group
     *
     * @generated from field: bytes peer = 10;
     */
    peer: Uint8Array;
    /**
     * the user's setting, as in MemberSelf
     *
     * @generated from field: bool muted = 11;
     */
    muted: boolean;
    /**
     * the user's setting, as in MemberSelf
     *
     * @generated from field: bool pinned = 12;
     */
    pinned: boolean;
    /**
     * the user's setting, as in MemberSelf
     *
     * @generated from field: bool hidden = 13;
     */
    hidden: boolean;
    /**
     * as in GroupValue
     *
     * @generated from field: bytes picture = 20;
     */
    picture: Uint8Array;
    /**
     * as in GroupValue
     *
     * @generated from field: string data = 23;
     */
    data: string;
    /**
     * as in MemberSelf
     *
     * @generated from field: folkmoot.v1.NotifyAbout notify = 22;
     */
    notify: NotifyAbout;
    /**
     * the number of members; 0: the node cannot tell
     *
     * @generated from field: uint32 members = 14;
     */
    members: number;
    /**
     * users who wait for the answer of an admin, if this user is one
     *
     * @generated from field: uint32 applicants = 21;
     */
    applicants: number;
    /**
     * followed threads with unread replies
     *
     * @generated from field: uint32 threads = 240;
     */
    threads: number;
    /**
     * followed threads in which an unread reply mentions or answers the user
     *
     * @generated from field: uint32 thread_mentions = 241;
     */
    threadMentions: number;
    /**
     * those of `mentions` that unread edits have added to read messages
     *
     * @generated from field: uint32 edit_mentions = 242;
     */
    editMentions: number;
    /**
     * see ListGroups.unread_mentions
     *
     * @generated from field: repeated folkmoot.v1.UnreadMention unread_mentions = 760;
     */
    unreadMentions: UnreadMention[];
    /**
     * The seq of the last entry before the user became a member, or of the join entry. Missing if the
     * node cannot tell.
     *
     * @generated from field: optional uint64 joined = 260;
     */
    joined?: bigint | undefined;
    /**
     * with `last`: nobody has let the user into this encrypted conversation yet
     *
     * @generated from field: bool waits = 180;
     */
    waits: boolean;
    /**
     * The following fields come with `last_messages`.
     *
     * as in GroupValue
     *
     * @generated from field: string key = 600;
     */
    key: string;
    /**
     * in a small group (by default 10 members): all but the user, by id
     *
     * @generated from field: repeated folkmoot.v1.OtherMember others = 601;
     */
    others: OtherMember[];
    /**
     * When the newest message that the user can see was sent, in milliseconds since 1970: for an
     * imported one, its original time. Without such a message, when the user joined. Joins, edits,
     * renames, settings, recalls and expiry do not change it. 0: the node cannot tell.
     *
     * @generated from field: uint64 active_ms = 602;
     */
    activeMs: bigint;
};
/**
 * Describes the message folkmoot.v1.GroupSummary.
 * Use `create(GroupSummarySchema)` to create a new message.
 */
export declare const GroupSummarySchema: GenMessage<GroupSummary>;
/**
 * The newest message of a group, for a list of conversations.
 *
 * @generated from message folkmoot.v1.LastMessage
 */
export type LastMessage = Message<"folkmoot.v1.LastMessage"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * @generated from field: fixed64 hlc = 2;
     */
    hlc: bigint;
    /**
     * @generated from field: folkmoot.v1.Kind kind = 3;
     */
    kind: Kind;
    /**
     * @generated from field: bytes sender = 4;
     */
    sender: Uint8Array;
    /**
     * @generated from field: string nick = 5;
     */
    nick: string;
    /**
     * the beginning of the current text; empty if encrypted or recalled
     *
     * @generated from field: string text = 6;
     */
    text: string;
    /**
     * When the message disappears, by its timer or the group's retention period. 0: never. 1: it has
     * already disappeared, and no earlier message is left.
     *
     * @generated from field: uint64 erase_at_ms = 110;
     */
    eraseAtMs: bigint;
    /**
     * @generated from field: bool recalled = 7;
     */
    recalled: boolean;
    /**
     * In an encrypted conversation, `entry` is the message and `change` its latest edit, if each has
     * at most 2 KiB.
     *
     * @generated from field: folkmoot.v1.SealedEntry entry = 180;
     */
    entry?: SealedEntry | undefined;
    /**
     * @generated from field: folkmoot.v1.SealedEntry change = 181;
     */
    change?: SealedEntry | undefined;
    /**
     * as in EntryHeader: the original time of an imported message, or 0
     *
     * @generated from field: uint64 said_ms = 600;
     */
    saidMs: bigint;
};
/**
 * Describes the message folkmoot.v1.LastMessage.
 * Use `create(LastMessageSchema)` to create a new message.
 */
export declare const LastMessageSchema: GenMessage<LastMessage>;
/**
 * @generated from message folkmoot.v1.Groups
 */
export type Groups = Message<"folkmoot.v1.Groups"> & {
    /**
     * @generated from field: repeated folkmoot.v1.GroupSummary groups = 1;
     */
    groups: GroupSummary[];
    /**
     * token for Hello.changed_since
     *
     * @generated from field: bytes changed_since = 2;
     */
    changedSince: Uint8Array;
    /**
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
    /**
     * This answer, together with its further pages, is the complete list: a group that it
     * does not contain is no longer in the user's list. This happens if groups were removed
     * from the list so long ago that the node no longer knows which ones.
     *
     * @generated from field: bool whole = 4;
     */
    whole: boolean;
    /**
     * see ListGroups.only_deleted
     *
     * @generated from field: repeated bytes deleted = 630;
     */
    deleted: Uint8Array[];
    /**
     * conversations that this page leaves out, without the feature "encrypted"
     *
     * @generated from field: uint32 withheld = 180;
     */
    withheld: number;
    /**
     * The node has applied `ListGroups.newest_first` and the filter. An older node ignores both.
     *
     * @generated from field: bool newest_first = 600;
     */
    newestFirst: boolean;
    /**
     * with `newest_first`; not set: nothing is missing
     *
     * @generated from field: folkmoot.v1.MissingGroups missing = 601;
     */
    missing?: MissingGroups | undefined;
};
/**
 * Describes the message folkmoot.v1.Groups.
 * Use `create(GroupsSchema)` to create a new message.
 */
export declare const GroupsSchema: GenMessage<Groups>;
/**
 * @generated from message folkmoot.v1.UnreadCount
 */
export type UnreadCount = Message<"folkmoot.v1.UnreadCount"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 unread = 2;
     */
    unread: bigint;
    /**
     * unread entries that mention all
     *
     * @generated from field: uint64 at_all = 3;
     */
    atAll: bigint;
    /**
     * unread entries that mention the user by name and are not recalled, at most 100
     *
     * @generated from field: uint64 mentions = 4;
     */
    mentions: bigint;
};
/**
 * Describes the message folkmoot.v1.UnreadCount.
 * Use `create(UnreadCountSchema)` to create a new message.
 */
export declare const UnreadCountSchema: GenMessage<UnreadCount>;
/**
 * @generated from message folkmoot.v1.Unread
 */
export type Unread = Message<"folkmoot.v1.Unread"> & {
    /**
     * groups with unread entries
     *
     * @generated from field: repeated folkmoot.v1.UnreadCount groups = 1;
     */
    groups: UnreadCount[];
    /**
     * Groups without a current count, because their home is unreachable.
     *
     * @generated from field: repeated bytes unknown = 2;
     */
    unknown: Uint8Array[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
    /**
     * for `GetUnread.total`. An older node answers with a page instead.
     *
     * @generated from field: folkmoot.v1.UnreadTotal total = 600;
     */
    total?: UnreadTotal | undefined;
};
/**
 * Describes the message folkmoot.v1.Unread.
 * Use `create(UnreadSchema)` to create a new message.
 */
export declare const UnreadSchema: GenMessage<Unread>;
/**
 * Asks for the settings of a group.
 *
 * @generated from message folkmoot.v1.GetSettings
 */
export type GetSettings = Message<"folkmoot.v1.GetSettings"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetSettings.
 * Use `create(GetSettingsSchema)` to create a new message.
 */
export declare const GetSettingsSchema: GenMessage<GetSettings>;
/**
 * @generated from message folkmoot.v1.Settings
 */
export type Settings = Message<"folkmoot.v1.Settings"> & {
    /**
     * @generated from field: folkmoot.v1.GroupValue value = 1;
     */
    value?: GroupValue | undefined;
    /**
     * @generated from field: folkmoot.v1.GroupProfile profile = 2;
     */
    profile?: GroupProfile | undefined;
};
/**
 * Describes the message folkmoot.v1.Settings.
 * Use `create(SettingsSchema)` to create a new message.
 */
export declare const SettingsSchema: GenMessage<Settings>;
/**
 * The content of a group's profile document. Sessions with the feature "chat" also get it as a push
 * when it changes in an active group.
 *
 * @generated from message folkmoot.v1.GroupProfile
 */
export type GroupProfile = Message<"folkmoot.v1.GroupProfile"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * empty: GroupValue.name is the name
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: string topic = 3;
     */
    topic: string;
    /**
     * @generated from field: string announcement = 4;
     */
    announcement: string;
    /**
     * seqs of the pinned messages, ascending, at most 50
     *
     * @generated from field: repeated uint64 pins = 5;
     */
    pins: bigint[];
    /**
     * names this state of the document
     *
     * @generated from field: bytes version = 6;
     */
    version: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GroupProfile.
 * Use `create(GroupProfileSchema)` to create a new message.
 */
export declare const GroupProfileSchema: GenMessage<GroupProfile>;
/**
 * Replaces the application's data of a group. The answer is Sent, with seq 0 if nothing changed.
 *
 * @generated from message folkmoot.v1.SetGroupData
 */
export type SetGroupData = Message<"folkmoot.v1.SetGroupData"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * as in GroupValue
     *
     * @generated from field: string data = 3;
     */
    data: string;
};
/**
 * Describes the message folkmoot.v1.SetGroupData.
 * Use `create(SetGroupDataSchema)` to create a new message.
 */
export declare const SetGroupDataSchema: GenMessage<SetGroupData>;
/**
 * Changes settings of a group. The answer is Sent, with seq 0 if nothing changed.
 *
 * @generated from message folkmoot.v1.ChangeSettings
 */
export type ChangeSettings = Message<"folkmoot.v1.ChangeSettings"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.SettingsChange change = 3;
     */
    change?: SettingsChange | undefined;
};
/**
 * Describes the message folkmoot.v1.ChangeSettings.
 * Use `create(ChangeSettingsSchema)` to create a new message.
 */
export declare const ChangeSettingsSchema: GenMessage<ChangeSettings>;
/**
 * @generated from message folkmoot.v1.GetProfile
 */
export type GetProfile = Message<"folkmoot.v1.GetProfile"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetProfile.
 * Use `create(GetProfileSchema)` to create a new message.
 */
export declare const GetProfileSchema: GenMessage<GetProfile>;
/**
 * @generated from message folkmoot.v1.Profile
 */
export type Profile = Message<"folkmoot.v1.Profile"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes document = 2;
     */
    document: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Profile.
 * Use `create(ProfileSchema)` to create a new message.
 */
export declare const ProfileSchema: GenMessage<Profile>;
/**
 * @generated from message folkmoot.v1.UpdateProfile
 */
export type UpdateProfile = Message<"folkmoot.v1.UpdateProfile"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: repeated bytes changes = 3;
     */
    changes: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.UpdateProfile.
 * Use `create(UpdateProfileSchema)` to create a new message.
 */
export declare const UpdateProfileSchema: GenMessage<UpdateProfile>;
/**
 * @generated from message folkmoot.v1.UpdateSelf
 */
export type UpdateSelf = Message<"folkmoot.v1.UpdateSelf"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.MemberSelf self = 2;
     */
    self?: MemberSelf | undefined;
};
/**
 * Describes the message folkmoot.v1.UpdateSelf.
 * Use `create(UpdateSelfSchema)` to create a new message.
 */
export declare const UpdateSelfSchema: GenMessage<UpdateSelf>;
/**
 * @generated from message folkmoot.v1.DigestRows
 */
export type DigestRows = Message<"folkmoot.v1.DigestRows"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.DigestRows.
 * Use `create(DigestRowsSchema)` to create a new message.
 */
export declare const DigestRowsSchema: GenMessage<DigestRows>;
/**
 * @generated from message folkmoot.v1.Digest
 */
export type Digest = Message<"folkmoot.v1.Digest"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * digest of all rows
     *
     * @generated from field: bytes rows = 2;
     */
    rows: Uint8Array;
    /**
     * digest of the member rows
     *
     * @generated from field: bytes members = 3;
     */
    members: Uint8Array;
    /**
     * @generated from field: bytes cursors = 4;
     */
    cursors: Uint8Array;
    /**
     * @generated from field: bytes profile = 5;
     */
    profile: Uint8Array;
    /**
     * @generated from field: uint64 count = 6;
     */
    count: bigint;
};
/**
 * Describes the message folkmoot.v1.Digest.
 * Use `create(DigestSchema)` to create a new message.
 */
export declare const DigestSchema: GenMessage<Digest>;
/**
 * New entries of an active group. covers.from - 1 is the last entry that was pushed before.
 *
 * @generated from message folkmoot.v1.Deliver
 */
export type Deliver = Message<"folkmoot.v1.Deliver"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Covers covers = 2;
     */
    covers?: Covers | undefined;
    /**
     * @generated from field: repeated folkmoot.v1.SealedEntry entries = 3;
     */
    entries: SealedEntry[];
};
/**
 * Describes the message folkmoot.v1.Deliver.
 * Use `create(DeliverSchema)` to create a new message.
 */
export declare const DeliverSchema: GenMessage<Deliver>;
/**
 * An inactive group has new entries. Sent at most once a second, and immediately when an
 * entry mentions the user.
 *
 * @generated from message folkmoot.v1.Bump
 */
export type Bump = Message<"folkmoot.v1.Bump"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Head head = 2;
     */
    head?: Head | undefined;
    /**
     * @generated from field: uint64 unread = 3;
     */
    unread: bigint;
    /**
     * an entry since the last Bump of this group mentions or answers the user, or mentions all
     *
     * @generated from field: bool mentioned = 4;
     */
    mentioned: boolean;
};
/**
 * Describes the message folkmoot.v1.Bump.
 * Use `create(BumpSchema)` to create a new message.
 */
export declare const BumpSchema: GenMessage<Bump>;
/**
 * The bumps of several groups. Equivalent to one Bump frame for each of them, in this order.
 *
 * @generated from message folkmoot.v1.Bumps
 */
export type Bumps = Message<"folkmoot.v1.Bumps"> & {
    /**
     * @generated from field: repeated folkmoot.v1.Bump bumps = 1;
     */
    bumps: Bump[];
};
/**
 * Describes the message folkmoot.v1.Bumps.
 * Use `create(BumpsSchema)` to create a new message.
 */
export declare const BumpsSchema: GenMessage<Bumps>;
/**
 * The session was too slow, or the edge lost its position: fetch the entries up to head.
 *
 * @generated from message folkmoot.v1.Gap
 */
export type Gap = Message<"folkmoot.v1.Gap"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Head head = 2;
     */
    head?: Head | undefined;
};
/**
 * Describes the message folkmoot.v1.Gap.
 * Use `create(GapSchema)` to create a new message.
 */
export declare const GapSchema: GenMessage<Gap>;
/**
 * @generated from message folkmoot.v1.RowsChanged
 */
export type RowsChanged = Message<"folkmoot.v1.RowsChanged"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.Row rows = 2;
     */
    rows: Row[];
};
/**
 * Describes the message folkmoot.v1.RowsChanged.
 * Use `create(RowsChangedSchema)` to create a new message.
 */
export declare const RowsChangedSchema: GenMessage<RowsChanged>;
/**
 * @generated from message folkmoot.v1.Closing
 */
export type Closing = Message<"folkmoot.v1.Closing"> & {
    /**
     * @generated from field: uint32 code = 1;
     */
    code: number;
    /**
     * @generated from field: string reason = 2;
     */
    reason: string;
    /**
     * @generated from field: uint64 retry_after_ms = 3;
     */
    retryAfterMs: bigint;
    /**
     * to which the client should go
     *
     * @generated from field: folkmoot.v1.Edges edges = 4;
     */
    edges?: Edges | undefined;
};
/**
 * Describes the message folkmoot.v1.Closing.
 * Use `create(ClosingSchema)` to create a new message.
 */
export declare const ClosingSchema: GenMessage<Closing>;
/**
 * @generated from message folkmoot.v1.AccessLost
 */
export type AccessLost = Message<"folkmoot.v1.AccessLost"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint32 code = 2;
     */
    code: number;
};
/**
 * Describes the message folkmoot.v1.AccessLost.
 * Use `create(AccessLostSchema)` to create a new message.
 */
export declare const AccessLostSchema: GenMessage<AccessLost>;
/**
 * The first frame on the stream of a group. For sessions with the feature "streams".
 *
 * @generated from message folkmoot.v1.StreamHeader
 */
export type StreamHeader = Message<"folkmoot.v1.StreamHeader"> & {
    /**
     * 1, 2, ... in a session; never used twice
     *
     * @generated from field: uint32 stream = 1;
     */
    stream: number;
    /**
     * read this stream after this number of barriers on the first stream
     *
     * @generated from field: uint32 barriers = 2;
     */
    barriers: number;
};
/**
 * Describes the message folkmoot.v1.StreamHeader.
 * Use `create(StreamHeaderSchema)` to create a new message.
 */
export declare const StreamHeaderSchema: GenMessage<StreamHeader>;
/**
 * Sent on the first stream. The client reads `stream` to its end before it continues; with 0, it
 * continues at once.
 *
 * @generated from message folkmoot.v1.Barrier
 */
export type Barrier = Message<"folkmoot.v1.Barrier"> & {
    /**
     * @generated from field: uint32 stream = 1;
     */
    stream: number;
};
/**
 * Describes the message folkmoot.v1.Barrier.
 * Use `create(BarrierSchema)` to create a new message.
 */
export declare const BarrierSchema: GenMessage<Barrier>;
/**
 * Messages that users of this region sent to an active group while its home is
 * unreachable, and their final results. Only for sessions with the feature "tentative".
 *
 * @generated from message folkmoot.v1.Tentative
 */
export type Tentative = Message<"folkmoot.v1.Tentative"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * The tentative messages, ordered by hlc. They are not in the hash chain yet, and their headers
     * have no seq.
     *
     * @generated from field: repeated folkmoot.v1.SealedEntry entries = 2;
     */
    entries: SealedEntry[];
    /**
     * @generated from field: repeated folkmoot.v1.Settled settled = 3;
     */
    settled: Settled[];
};
/**
 * Describes the message folkmoot.v1.Tentative.
 * Use `create(TentativeSchema)` to create a new message.
 */
export declare const TentativeSchema: GenMessage<Tentative>;
/**
 * @generated from message folkmoot.v1.Settled
 */
export type Settled = Message<"folkmoot.v1.Settled"> & {
    /**
     * @generated from field: bytes sender = 1;
     */
    sender: Uint8Array;
    /**
     * @generated from field: fixed64 device = 2;
     */
    device: bigint;
    /**
     * @generated from field: bytes client_msg_id = 3;
     */
    clientMsgId: Uint8Array;
    /**
     * seq of the committed entry
     *
     * @generated from field: uint64 seq = 4;
     */
    seq: bigint;
    /**
     * timestamp of the committed entry
     *
     * @generated from field: fixed64 hlc = 5;
     */
    hlc: bigint;
    /**
     * message id
     *
     * @generated from field: bytes id = 6;
     */
    id: Uint8Array;
    /**
     * set if the home rejected the message
     *
     * @generated from field: folkmoot.v1.Error error = 7;
     */
    error?: Error | undefined;
};
/**
 * Describes the message folkmoot.v1.Settled.
 * Use `create(SettledSchema)` to create a new message.
 */
export declare const SettledSchema: GenMessage<Settled>;
/**
 * @generated from enum folkmoot.v1.MemberOrder
 */
export declare enum MemberOrder {
    /**
     * @generated from enum value: MEMBER_ORDER_USER = 0;
     */
    USER = 0,
    /**
     * members with one role, ordered by user
     *
     * @generated from enum value: MEMBER_ORDER_ROLE = 1;
     */
    ROLE = 1,
    /**
     * ordered by nick, ignoring case and accents; `prefix` can select some
     *
     * @generated from enum value: MEMBER_ORDER_NICK = 2;
     */
    NICK = 2
}
/**
 * Describes the enum folkmoot.v1.MemberOrder.
 */
export declare const MemberOrderSchema: GenEnum<MemberOrder>;
