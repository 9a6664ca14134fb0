//! The requests that the keyring sends to the nodes.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_keys::{Id, Listed};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Devices, GetDevices, GetGroupKeys, GetKeyCopies, GetMembers, GetMessages, GroupKeys, Groups,
    Head, KeyCopies, Kind, ListGroups, Members, Messages, OwnKeyCopy, RekeyBody,
};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use prost::Message;
use tokio::sync::oneshot;

use super::{Keyring, ids};
use crate::answer::Answer;
use crate::commands::Command;
use crate::error::{ClientError, Result};
use crate::pages::all_pages;

/// Maximum number of pages to read of one list. A longer list counts as a protocol violation.
const PAGES: u32 = limits::PAGE_ROWS;

pub(super) fn no_devices_yet() -> ClientError {
    Fault::new(
        Code::Unavailable,
        "the home of a user does not tell their devices",
    )
    .into()
}

impl Keyring {
    pub(super) async fn command(&self, command: Command) -> Result<()> {
        let commands = self.parts.commands.upgrade().ok_or(ClientError::Closed)?;
        commands
            .send(command)
            .await
            .map_err(|_| ClientError::Closed)
    }

    /// Sends a request once the keyring's limit of concurrent calls allows it.
    pub(super) async fn call(&self, request: Request) -> Result<Body> {
        let _turn = self.calls.acquire().await;
        self.call_now(request).await
    }

    /// Sends a request regardless of the keyring's limit of concurrent calls.
    pub(super) async fn call_now(&self, request: Request) -> Result<Body> {
        let (reply, answer) = oneshot::channel();
        let request = Box::new(request);
        self.command(Command::Call { request, reply }).await?;
        answer.await.unwrap_or(Err(ClientError::Closed))
    }

    /// Makes a call whose response must be of type `A`.
    pub(super) async fn request<A: Answer>(&self, request: Request) -> Result<A> {
        A::from_body(self.call(request).await?)
    }

    pub(super) async fn group_keys(&self, group: GroupId, with_tree: bool) -> Result<GroupKeys> {
        let group = group.to_bytes();
        self.request(Request::GetGroupKeys(GetGroupKeys { group, with_tree }))
            .await
    }

    /// Fetches this user's encrypted copies of the keys numbered `from` to `to`.
    pub(super) async fn copies(
        &self,
        group: GroupId,
        mut from: u64,
        to: u64,
    ) -> Result<Vec<OwnKeyCopy>> {
        let mut copies = Vec::new();
        for _ in 0..PAGES {
            if from == 0 || from > to {
                return Ok(copies);
            }
            let group = group.to_bytes();
            let page: KeyCopies = self
                .request(Request::GetKeyCopies(GetKeyCopies { group, from, to }))
                .await?;
            copies.extend(page.copies);
            from = page.next;
        }
        Err(ClientError::protocol("a list does not end"))
    }

    /// Fetches the rekey entries with these seqs, as far as the log still has them.
    pub(super) async fn rekeys(
        &self,
        group: GroupId,
        mut seqs: Vec<u64>,
    ) -> Result<BTreeMap<u64, RekeyBody>> {
        let mut rekeys = BTreeMap::new();
        // A response holds only as many entries as fit, so ask again for the rest.
        while !seqs.is_empty() {
            let wanted = GetMessages {
                group: group.to_bytes(),
                seqs: seqs.clone(),
                ..GetMessages::default()
            };
            let found: Messages = self.request(Request::GetMessages(wanted)).await?;
            for entry in found.entries {
                if let (Ok(header), Ok(body)) =
                    (entry.decode_header(), RekeyBody::decode(entry.body))
                    && header.kind() == Kind::Rekey
                {
                    rekeys.insert(header.seq, body);
                }
            }
            let missing = seqs.len();
            seqs.retain(|seq| !rekeys.contains_key(seq));
            if seqs.len() == missing {
                break;
            }
        }
        Ok(rekeys)
    }

    /// Fetches the signed device lists of these users. Omits users whose home does not answer.
    pub(super) async fn lists(&self, users: &[Id]) -> Result<Vec<Listed>> {
        let mut lists = Vec::new();
        for users in users.chunks(limits::keys::DEVICES_USERS) {
            let mut wanted = users.to_vec();
            while !wanted.is_empty() {
                let users = wanted
                    .iter()
                    .map(|user| Bytes::copy_from_slice(user))
                    .collect();
                let answer: Devices = self
                    .request(Request::GetDevices(GetDevices { users }))
                    .await?;
                for &user in &wanted {
                    if let Some(found) = answer.users.iter().find(|found| found.user == user[..]) {
                        let signed = found.value.as_ref().map(|value| value.signed.to_vec());
                        lists.push(Listed {
                            user,
                            signed: signed.unwrap_or_default(),
                        });
                    }
                }
                let (asked, omitted) = (wanted.len(), ids(&answer.omitted));
                wanted.retain(|user| omitted.contains(user));
                if wanted.len() == asked {
                    break;
                }
            }
        }
        Ok(lists)
    }

    /// Fetches the group's member list, the one that applications show.
    pub(super) async fn members(&self, group: GroupId) -> Result<Vec<Id>> {
        let fetch = |page| {
            self.request::<Members>(Request::GetMembers(GetMembers {
                group: group.to_bytes(),
                page,
                limit: limits::PAGE_ROWS,
                ..GetMembers::default()
            }))
        };
        let pages = all_pages("a list", fetch, |page: &Members| &page.next).await?;
        let members = pages.into_iter().flat_map(|page| page.members);
        Ok(ids(&Vec::from_iter(members.map(|member| member.user))))
    }

    /// The encrypted conversations in the user's list, the latest first.
    pub(super) async fn listed(&self) -> Result<Vec<(GroupId, Head)>> {
        let fetch = |page| {
            self.request::<Groups>(Request::ListGroups(ListGroups {
                page,
                limit: limits::PAGE_ROWS,
                ..ListGroups::default()
            }))
        };
        let pages = all_pages("a list", fetch, |page: &Groups| &page.next).await?;
        let mut groups: Vec<(GroupId, Head)> = Vec::new();
        for summary in pages.into_iter().flat_map(|page| page.groups) {
            if let Ok(group) = GroupId::from_slice(&summary.group)
                && group.is_encrypted()
            {
                groups.push((group, summary.head.unwrap_or_default()));
            }
        }
        groups.sort_by_key(|(_, head)| std::cmp::Reverse(head.hlc));
        Ok(groups)
    }
}
