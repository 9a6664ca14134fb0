/** The public names that a chat needs from its start. */
export type { AppData } from "./app_data.ts";
export type { Attachment, Extras } from "./attachments.ts";
export { badge } from "./badge.ts";
export type { Bots, SlashCommand, Webhook } from "./bots.ts";
export type { CallSummary } from "./calls/summary.ts";
export type { Carrier } from "./carriers.ts";
export type { ClusterName } from "./edges.ts";
export { Folkmoot } from "./client.ts";
export type { Bumped, ClientEvents, ClientState, ConnectOptions, NewGroup } from "./client_types.ts";
export type { EdgeInfo, Edges, GroupInfo, Groups, GroupSummary, Unread, UnreadCount, Welcome } from "./gen/folkmoot/v1/client_pb.ts";
export type { Card, Contact, Contacts, ContactsEvents, GroupInvitation, Relation } from "./contacts.ts";
export type { ConversationFilter, ConversationPage, ConversationQuery, MissingConversations, UnreadTotal } from "./conversation_query.ts";
export type { OtherMember } from "./conversation_types.ts";
export type { Conversation, Conversations, ConversationsEvents, LastLine } from "./conversations.ts";
export type {
  ConversationKeys, Encryption, EncryptionEvents, EncryptionModule, EncryptionState, KeyChange, KeyDevice, KeyEvent, KeyStorage, Safety,
  Addition, Newcomer, PushedMessage,
} from "./encryption/types.ts";
export { genesis, type Entry, type EntryKind } from "./entry.ts";
export { Code, type ErrorReason, FolkmootError, LocalCode } from "./errors.ts";
export type { Face } from "./faces.ts";
export { Group } from "./group.ts";
export type { GroupEvents, GroupHead, LaterUpload, OpenOptions, Post, QueuedPost, SignalValue, TextEdit } from "./group_types.ts";
export type { GroupUnread, ListedGroup, UnreadCounts } from "./group_lists.ts";
export {
  clientMsgIdText, groupIdBytes, groupIdText, hex, hlcMillis, isDirect, isEncrypted, messageIdBytes, messageIdText, newDevice,
  userIdBytes, userIdText,
} from "./ids.ts";
export { Role } from "./gen/folkmoot/v1/entry_pb.ts";
export { Rules, type Callers, type GroupFeature, type GroupSettings, type SettingsChange } from "./group_settings.ts";
export type { JoinRefusal } from "./own_values.ts";
export type { Applicant, GroupPreview, Invitation, Invites, NewLink } from "./invites.ts";
export type { InboxItem, InboxPage } from "./inbox.ts";
export type {
  AnswerReceipt, HistoryPage, HistoryQuery, IncomingGap, IncomingMessage, IncomingOptions, IncomingStart, Position, Positions,
} from "./incoming/types.ts";
export type { LinkPreview } from "./link_preview.ts";
export type { StreamOptions, StreamPost, StreamWriter } from "./live/types.ts";
export type { Media } from "./media.ts";
export type {
  MemberPage, MemberQuery, Reactor, ReactorPage, ReactorQuery, ReaderPage, ReaderQuery, Receipts, Share,
} from "./members.ts";
export type { Attendee, Meeting, MeetingEvents, Place } from "./meetings.ts";
export type { ThreadPage, ThreadQuery } from "./messages.ts";
export type { BanPage, Moderation } from "./moderation.ts";
export { REPORT_REASONS, type ModeratorDecision, type ModeratorNotice, type ReportReason } from "./moderator_notice.ts";
export type { Signer, Unreadable } from "./opened.ts";
export type { Finisher, Outgoing, SendState, WaitingFile } from "./outbox_records.ts";
export type { NewPacket, Packet } from "./packets.ts";
export type { Notice } from "./own_values.ts";
export type { Details, FoundUser, People, QuietTime } from "./people.ts";
export { pollOf, type NewPoll, type Poll, type PollOption } from "./polls.ts";
export { forwardedCopies, type Forwarded } from "./posts.ts";
export type { Presence, PresenceWatch } from "./presence.ts";
export type { PhonePushSettings, Push, PushRegistration, PushSettings, PushToken } from "./push.ts";
export { newPushKey, openPush, type OpenedPush, type PushClearing, type PushNotification } from "./push_key.ts";
export { REPORT_TEXT_MAX, type Reports, type ReportsEvents, type ReportTarget } from "./reports.ts";
export type { Reaction } from "./responses.ts";
export type { Cursor, Member } from "./roster.ts";
export type { SearchHit, SearchOptions, SearchPage } from "./search_pages.ts";
export type { NotifyAbout, OwnSettings } from "./settings.ts";
export type { UnreadMention } from "./mention_marks.ts";
export type { FollowedThread } from "./thread_marks.ts";
export type { Threads, ThreadsEvents } from "./threads.ts";
export { Upload, type UploadEvents, type UploadOptions, type UploadState } from "./upload.ts";
export type { Change, Message, StreamState, View, ViewEvents } from "./view.ts";
export { BrowserStore, type StoreOptions } from "./store/browser.ts";
export { SqliteStore, type ExpoSqliteDatabase, type OpenSqlite, type SqliteDatabase, type SqliteStoreOptions, type SqliteValue } from "./store/sqlite.ts";
export type { Store, StoreLimits } from "./store/store.ts";
export { nativePlatform, type NativeModules } from "./platform/native.ts";
export type { Platform, PlatformListener, SmallValues } from "./platform/platform.ts";
export type { Reply, ReplyCase, Request, RequestShape, Socket, SocketConstructor } from "./session.ts";
