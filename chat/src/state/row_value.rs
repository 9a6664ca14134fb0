//! The types that rows can contain.

use bytes::Bytes;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{
    AccountValue, ApplicantValue, BotsValue, ContactValue, CredentialsValue, CursorValue,
    DeliveredValue, DepartureValue, GroupValue, InvitesValue, ListedValue, MemberValue, OwnValue,
    PaymentValue, PersonValue, PushValue, ReactionValue, ReactionsValue, SessionsValue, TimerValue,
};
use folkmoot_wire::proto::{
    AuthorCasesValue, AwaitedFileValue, CaseCountValue, CasePlaceValue, CaseValue,
};
use folkmoot_wire::proto::{
    DevicesValue, GroupKeysValue, KeyCopiesValue, KeyTreeValue, OwnKeysValue,
};
use folkmoot_wire::proto::{FollowedValue, FollowersValue};
use folkmoot_wire::proto::{ForgottenValue, SentFileValue, SweepValue, TraceValue};
use folkmoot_wire::proto::{
    LateImportValue, NoteValue, NoteVersionsValue, ScheduledValue, StickersValue,
};
use folkmoot_wire::proto::{LinksValue, PartValue, StalePartValue};

/// The content of one kind of row.
pub(crate) trait RowValue: Sized {
    /// `None` if the value belongs to another kind of row.
    fn from_value(value: Value) -> Option<Self>;

    fn into_value(self) -> Value;
}

macro_rules! row_values {
    ($($variant:ident($content:ty),)*) => {
        $(impl RowValue for $content {
            fn from_value(value: Value) -> Option<Self> {
                match value {
                    Value::$variant(content) => Some(content),
                    _ => None,
                }
            }

            fn into_value(self) -> Value {
                Value::$variant(self)
            }
        })*
    };
}

row_values! {
    Account(AccountValue),
    Applicant(ApplicantValue),
    AuthorCases(AuthorCasesValue),
    AwaitedFile(AwaitedFileValue),
    Bots(BotsValue),
    Case(CaseValue),
    CaseCount(CaseCountValue),
    CasePlace(CasePlaceValue),
    Contact(ContactValue),
    Credentials(CredentialsValue),
    Cursor(CursorValue),
    Delivered(DeliveredValue),
    Departure(DepartureValue),
    Devices(DevicesValue),
    Followed(FollowedValue),
    Followers(FollowersValue),
    Group(GroupValue),
    GroupKeys(GroupKeysValue),
    Invites(InvitesValue),
    KeyCopies(KeyCopiesValue),
    KeyTree(KeyTreeValue),
    Listed(ListedValue),
    Member(MemberValue),
    LateImport(LateImportValue),
    Note(NoteValue),
    NoteVersions(NoteVersionsValue),
    Own(OwnValue),
    OwnKeys(OwnKeysValue),
    Payment(PaymentValue),
    Person(PersonValue),
    Profile(Bytes),
    Push(PushValue),
    Reaction(ReactionValue),
    Reactions(ReactionsValue),
    Scheduled(ScheduledValue),
    SentFile(SentFileValue),
    Sessions(SessionsValue),
    Timer(TimerValue),
    Sweep(SweepValue),
    Forgotten(ForgottenValue),
    Trace(TraceValue),
    Stickers(StickersValue),
    Part(PartValue),
    Links(LinksValue),
    StalePart(StalePartValue),
}
