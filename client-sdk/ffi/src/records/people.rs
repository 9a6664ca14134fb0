//! Users.

use folkmoot_client::proto::{DirectoryEntry, PushOffer, QuietTime};
use folkmoot_client::{
    AppData, Attendee, Contact, Details, GroupId, GroupInvitation, Presence, Relation, UserId,
};
use folkmoot_wire::ObjectId;

use super::{file_id, unless_empty};
use crate::datum::Time;

words! {
    Relation { None = "none", Friend = "friend", Asked = "asked", Asks = "asks" }
}

records! {
    Person(it: (UserId, Details)) {
        user: UserId = it.0,
        name: String = it.1.name,
        status: String = it.1.status,
        picture: Option<ObjectId> = file_id(&it.1.picture),
        data: Option<AppData> = it.1.data,
        /// The kind of user, such as `guest`.
        #[default(None)] kind: Option<String> = unless_empty(&it.1.kind),
        /// When the account ends.
        #[default(None)] until: Option<Time> = Time::unless_zero(it.1.until_ms),
        #[default(false)] is_disabled: bool = it.1.disabled,
        /// Users learn this and `quiet_time` only of themselves.
        #[default(false)] hides_receipts: bool = it.1.hides_receipts,
        #[default(None)] quiet_time: Option<QuietTime> = it.1.quiet_time,
        /// The account was deleted, and has no name.
        #[default(false)] is_erased: bool = it.1.erased,
    }
    /// When a user gets no push notifications: each day between two minutes, and until a time.
    QuietTime(it: QuietTime) {
        from_minute: u32,
        to_minute: u32,
        zone: String,
        until: Option<Time> = Time::unless_zero(it.until_ms),
    }
    Colleague(it: (UserId, DirectoryEntry)) {
        user: UserId = it.0,
        name: String = it.1.name,
        status: String = it.1.status,
        picture: Option<ObjectId> = file_id(&it.1.picture),
    }
    /// A friend, a blocked user, or one with an open request or invitation.
    Contact(it: Contact) {
        user: UserId,
        /// `asked`: this user sent a request; `asks`: the other one did.
        relation: Relation,
        name: String,
        /// The name that this user has given the other one.
        remark: String,
        greeting: String = it.text,
        asked_at: Option<Time> = Time::unless_zero(it.asked_ms),
        is_blocked: bool = it.blocked,
        invitations: Vec<GroupInvitation>,
    }
    /// An invitation of this user. To accept it, `join` the group.
    GroupInvitation(it: GroupInvitation) { group: GroupId, name: String, until: Time = Time(it.until_ms) }
    Presence(it: Presence) { user: UserId, is_online: bool = it.online, is_typing: bool = it.typing }
    /// Another person in a meeting.
    Attendee(it: Attendee) { user: UserId, name: String, has_entered: bool = it.entered }
    /// The services through which the cluster can send push notifications.
    PushServices(it: PushOffer) { apns: bool, fcm: bool, other: bool }
}
