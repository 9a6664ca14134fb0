//! Presence of members, and typing indicators.

use folkmoot_wire::UserId;
use folkmoot_wire::proto::Typing;
use folkmoot_wire::proto::client_frame::Request;

use crate::commands::Command;
use crate::error::Result;
use crate::group::Group;

impl Group {
    /// Watches the presence of these members, instead of the ones from the
    /// previous call. Pass the members that are visible on the screen.
    /// [`Event::Presence`](crate::Event::Presence) reports the presence of all
    /// of them once, and then each change. After a lost connection, it reports
    /// all of them again.
    ///
    /// The group must be active. Users who are not members are ignored. A
    /// member whom another user added, or wrote to, appears as online only
    /// after posting in the group. A client can watch at most 500 users over
    /// all groups.
    ///
    /// # Errors
    /// When this would be more than 500 users, or the client is closed.
    pub async fn watch_presence(&self, users: impl IntoIterator<Item = UserId>) -> Result<()> {
        let (group, users) = (self.id, users.into_iter().collect());
        let watch = move |reply| Command::Watch {
            group,
            users,
            reply,
        };
        self.client.ask(watch).await?
    }

    /// Reports that this user is typing. Others see this for six seconds, so
    /// repeat the call every four seconds while the user is typing.
    ///
    /// # Errors
    /// When the group is not active or has more than 200 members, or this user
    /// is muted there.
    pub async fn typing(&self) -> Result<()> {
        self.send_typing(false).await
    }

    /// Reports that this user stopped typing. Not needed after sending a
    /// message.
    ///
    /// # Errors
    /// As [`Group::typing`].
    pub async fn stopped_typing(&self) -> Result<()> {
        self.send_typing(true).await
    }

    async fn send_typing(&self, stopped: bool) -> Result<()> {
        if self.is_watching() {
            return Ok(());
        }
        let group = self.id.to_bytes();
        let request = Request::Typing(Typing { group, stopped });
        self.client.request(request).await
    }
}
