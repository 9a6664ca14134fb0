//! The colleagues and the open groups of a team.

use bytes::Bytes;
use folkmoot_wire::limits::team::DIRECTORY_PAGE_MAX;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Directory, DirectoryEntry, GetDirectory};
use folkmoot_wire::{GroupId, UserId};

use crate::client::Client;
use crate::error::Result;

impl Client {
    /// Returns the colleagues whose name contains `search`, sorted by name. The list can be a
    /// minute old.
    ///
    /// # Errors
    /// When the cluster has no team, or this user is a guest.
    pub async fn colleagues(&self, search: &str) -> Result<Vec<(UserId, DirectoryEntry)>> {
        let entries = self.directory(false, search).await?.into_iter();
        let with_id = |entry: DirectoryEntry| Some((UserId::from_slice(&entry.id).ok()?, entry));
        Ok(entries.filter_map(with_id).collect())
    }

    /// Like [`Client::colleagues`], but lists the groups that every colleague can join.
    ///
    /// # Errors
    /// As [`Client::colleagues`].
    pub async fn open_groups(&self, search: &str) -> Result<Vec<(GroupId, DirectoryEntry)>> {
        let entries = self.directory(true, search).await?.into_iter();
        let with_id = |entry: DirectoryEntry| Some((GroupId::from_slice(&entry.id).ok()?, entry));
        Ok(entries.filter_map(with_id).collect())
    }

    /// Reads all pages of the team's directory: its open groups if `groups` is set, else its
    /// people.
    async fn directory(&self, groups: bool, search: &str) -> Result<Vec<DirectoryEntry>> {
        let (mut entries, mut page) = (Vec::new(), Bytes::new());
        loop {
            let request = Request::GetDirectory(GetDirectory {
                groups,
                search: search.to_owned(),
                page,
                limit: DIRECTORY_PAGE_MAX as u32,
            });
            let answer: Directory = self.request(request).await?;
            let is_last = answer.next.is_empty() || answer.entries.is_empty();
            entries.extend(answer.entries);
            if is_last {
                return Ok(entries);
            }
            page = answer.next;
        }
    }
}
