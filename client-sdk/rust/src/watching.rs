//! Watching a group without joining it, and finding one by the application's key.

use folkmoot_wire::app_data::check_size;
use folkmoot_wire::limits::live::GROUP_KEY_MAX;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{FindGroup, FoundGroup};
use folkmoot_wire::{Code, GroupId};

use crate::client::Client;
use crate::error::{ClientError, Result};
use crate::group::Group;

impl Client {
    /// Like [`Client::group`], but from now on this client can also read the group without being a
    /// member, if the group is [watchable](crate::Settings::watchable). A watcher can send only
    /// [counts](Group::send_count). Existing readers of the group continue after [`Group::join`].
    #[must_use]
    pub fn watch_group(&self, group: GroupId) -> Group {
        self.rooms().allow_watching(group);
        self.group(group)
    }

    /// Whether the token names no user, but only groups to watch. [`Client::user`] then identifies
    /// nobody. A visitor who signs in needs a new client.
    #[must_use]
    pub fn is_visitor(&self) -> bool {
        self.rooms().is_visitor()
    }

    /// The group to which the application has given this key. `None` if there is none, or this user
    /// may not know of it.
    ///
    /// # Errors
    /// When the key has more than 256 bytes, or no edge answered in time.
    pub async fn find_group(&self, key: impl Into<String>) -> Result<Option<Group>> {
        let key = key.into();
        check_size("key", &key, GROUP_KEY_MAX)?;
        match self.request(Request::FindGroup(FindGroup { key })).await {
            Ok(FoundGroup { group }) => GroupId::from_slice(&group)
                .map(|group| Some(self.group(group)))
                .map_err(ClientError::protocol),
            Err(error) if error.code() == Some(Code::NotFound) => Ok(None),
            Err(error) => Err(error),
        }
    }
}

impl Group {
    /// Whether this client reads the group without being a member. Read marks and typing then do
    /// nothing.
    #[must_use]
    pub fn is_watching(&self) -> bool {
        self.client.rooms().is_watching(self.id)
    }
}
