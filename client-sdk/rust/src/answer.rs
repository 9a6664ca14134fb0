//! The kinds of answers that calls expect.

use folkmoot_wire::proto;
use folkmoot_wire::proto::server_frame::Body;

use crate::error::{Result, unexpected_answer};

/// The payload of one kind of response from the edge.
pub(crate) trait Answer: Sized {
    /// Extracts the payload. Fails if the edge has sent another kind of response.
    fn from_body(body: Body) -> Result<Self>;
}

/// The empty answer, for requests that the edge only confirms.
impl Answer for () {
    fn from_body(body: Body) -> Result<Self> {
        match body {
            Body::Ok(_) => Ok(()),
            other => Err(unexpected_answer(&other)),
        }
    }
}

/// Implements [`Answer`] for the messages in these variants of [`Body`].
macro_rules! answers {
    ($($variant:ident($message:ident),)*) => {$(
        impl Answer for proto::$message {
            fn from_body(body: Body) -> Result<Self> {
                match body {
                    Body::$variant(answer) => Ok(answer),
                    other => Err(unexpected_answer(&other)),
                }
            }
        }
    )*};
}

answers! {
    Appended(Appended),
    Balance(Balance),
    Ban(Ban),
    Call(CallInfo),
    CallSeat(CallSeat),
    Contacts(Contacts),
    Cursors(Cursors),
    Devices(Devices),
    Digest(Digest),
    Directory(Directory),
    FoundGroup(FoundGroup),
    Group(GroupInfo),
    GroupBots(GroupBots),
    GroupCreated(GroupCreated),
    GroupKeys(GroupKeys),
    GroupPreview(GroupPreview),
    Groups(Groups),
    Inbox(Inbox),
    Invites(Invites),
    Joined(Joined),
    KeyCopies(KeyCopies),
    LinkPreview(LinkPreview),
    Log(LogSlice),
    Meeting(Meeting),
    Members(Members),
    Messages(Messages),
    NewWebhook(NewWebhook),
    Notes(Notes),
    Own(OwnStates),
    OwnKeys(OwnKeys),
    People(People),
    Profile(Profile),
    PushOffer(PushOffer),
    Reactors(Reactors),
    Readers(Readers),
    Receipts(Receipts),
    Scheduled(ScheduledValue),
    SearchResults(SearchResults),
    Sent(Sent),
    Settings(Settings),
    Stickers(StickersValue),
    Taken(Taken),
    Unread(Unread),
}
