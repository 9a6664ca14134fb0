//! What each event says about its group: the key, the data and, in a small group, the recipients.

use std::sync::Arc;

use folkmoot_ports::{ClusterPort, is_member, member_in};
use folkmoot_wire::proto::{GroupValue, MemberValue, NotifyAbout, Row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId};
use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::event_json::json_object;
use crate::reads;
use crate::subs::Subs;

/// A group at the time of a delivery.
#[derive(Default)]
pub(crate) struct Group {
    pub value: GroupValue,
    /// The members; `None` if the group has more than the hook's limit `small_group`.
    pub members: Option<Vec<Member>>,
}

/// A member of a small group.
pub(crate) struct Member {
    pub user: UserId,
    pub sub: Option<String>,
    pub row: MemberValue,
}

impl Member {
    /// Whether the member has turned the group's notifications off until further notice.
    pub(crate) fn is_muted(&self) -> bool {
        let own = self.row.self_.as_ref();
        own.is_some_and(|own| own.muted || own.notify() == NotifyAbout::Nothing)
    }

    /// Whether the entry `seq` belongs to the history that the member may see.
    pub(crate) fn sees(&self, seq: u64) -> bool {
        seq >= self.row.authority.unwrap_or_default().visible_from
    }
}

/// A member whom a deleted group had at its end. The group's last events still name them.
fn last_member(row: Row) -> Option<(UserId, MemberValue)> {
    member_in(row).filter(|(_, member)| {
        is_member(member) || member.authority.unwrap_or_default().left_by_deletion
    })
}

impl Group {
    /// Reads a group, and its members if it has at most `small_group`.
    pub(crate) async fn read(
        cluster_port: &dyn ClusterPort,
        subs: &Arc<Subs>,
        id: GroupId,
        small_group: u32,
    ) -> Result<Self, Fault> {
        if id.is_record() || id.self_user().is_some() {
            return Ok(Self::default());
        }
        let value: GroupValue = reads::row(cluster_port, id, RowKey::Group).await?;
        let most = small_group as usize;
        let rows = if value.member_count > small_group {
            None
        } else if value.deleted {
            Some(reads::rows(cluster_port, id, RowKind::Member, most, last_member).await?)
        } else {
            Some(reads::members(cluster_port, id).await?)
        };
        let Some(rows) = rows.filter(|rows| rows.len() <= most) else {
            return Ok(Self {
                value,
                members: None,
            });
        };
        let mut lookups = Vec::new();
        for (user, row) in rows {
            lookups.push(async move {
                let sub = subs.stored_sub(user).await;
                Member { user, sub, row }
            });
        }
        let members = Some(join_all(lookups).await);
        Ok(Self { value, members })
    }

    pub(crate) fn member(&self, user: UserId) -> Option<&Member> {
        self.members.iter().flatten().find(|one| one.user == user)
    }

    /// Adds the group's key and data to the `data` of an event.
    pub(crate) fn describe(&self, data: &mut Value) {
        if !self.value.key.is_empty() {
            data["group_key"] = self.value.key.as_str().into();
        }
        if let Some(object) = json_object(&self.value.data) {
            data["group_data"] = object.into();
        }
    }

    /// Like [`Self::describe`], for an event about the entry `seq`. Also adds the recipients: the
    /// members who see that entry, except the `actor`.
    pub(crate) fn address(&self, data: &mut Value, actor: Option<UserId>, seq: u64) {
        self.describe(data);
        if let Some(members) = &self.members {
            let others = members.iter().filter(|one| Some(one.user) != actor);
            let recipients = others.filter(|one| one.sees(seq)).map(|one| {
                json!({ "user": one.user.to_string(), "sub": one.sub, "muted": one.is_muted() })
            });
            data["recipients"] = Value::Array(recipients.collect());
        }
    }
}
