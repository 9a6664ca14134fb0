//! The search for messages, as the edge and the HTTP API see it.

use std::fmt::Debug;

use async_trait::async_trait;
use folkmoot_wire::proto::{Search, SearchResults};
use folkmoot_wire::{Fault, UserId};

/// For whom a search finds messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reader {
    /// A user, in the groups of which the user is a member.
    User(UserId),
    /// Like `User`, but without the user's direct chats.
    UserInGroups(UserId),
    /// An application, in the group that the request names. The caller has checked its rights.
    Application,
}

/// Finds messages in all regions.
#[async_trait]
pub trait SearchService: Debug + Send + Sync + 'static {
    /// Finds a page of the messages that the reader can read.
    ///
    /// # Errors
    /// `invalid` or `too_large` for a wrong request. A temporary code when the user's list of
    /// groups cannot be read.
    async fn search(&self, reader: Reader, request: Search) -> Result<SearchResults, Fault>;
}
