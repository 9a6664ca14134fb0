//! Looks up and claims group keys: the names that the application gives to groups. The directory
//! stores them.

use folkmoot_actions::watching::group_of;
use folkmoot_chat::GROUP_KEY_REALM;
use folkmoot_ports::ReadPort;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{
    ClaimGroupKey, LookUpUser, Resolved, command, node_reply, node_request, outcome,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId};

use crate::cluster_port::NodePort;
use crate::cluster_port::users::directory_command;

impl NodePort {
    /// The group with this key. `None` if the key is unclaimed, or its group is not ready yet or
    /// was deleted.
    pub(super) async fn look_up_group(&self, key: &str) -> Result<Option<GroupId>, Fault> {
        // The directory names a deleted group until a new group takes the key over. The cache and a
        // local voter name it even longer, so the second attempt asks the leader.
        for needs_leader in [false, true] {
            match self.holder_of_key(key, needs_leader).await? {
                Some(group) if self.is_deleted(group).await => {}
                found => return Ok(found),
            }
        }
        Ok(None)
    }

    /// Whether the nearest replica knows that the group was deleted.
    async fn is_deleted(&self, group: GroupId) -> bool {
        let row = self.row(group, RowKey::Group).await.unwrap_or_default();
        group_of(row).is_some_and(|value| value.deleted)
    }

    /// The ready group to which the directory maps this key.
    async fn holder_of_key(&self, key: &str, needs_leader: bool) -> Result<Option<GroupId>, Fault> {
        let (read_router, shard) = (&self.read_router, self.shard_of_key(key)?);
        let cached = (shard.generation, key.to_owned());
        if needs_leader {
            self.groups_by_key.invalidate(&cached);
        } else if let Some(group) = self.groups_by_key.get(&cached) {
            return Ok(Some(group));
        }
        let look_up = LookUpUser {
            shard: shard.id.0,
            realm: GROUP_KEY_REALM.to_owned(),
            subject: key.to_owned(),
        };
        let here = match read_router.may_answer_for_all(shard.id) {
            true => Some(read_router.reads.user(&look_up)?),
            false => None,
        };
        // A voter that is not the leader may not have applied a recent claim yet.
        let here =
            here.filter(|here| (here.is_ready && !needs_leader) || read_router.leads_home(&shard));
        let found = match here {
            Some(found) => found,
            None => {
                let request = node_request::Request::LookUpUser(look_up);
                match read_router.ask_shard(&shard, request).await? {
                    node_reply::Reply::User(found) => found,
                    _ => return Err(Code::Internal.into()),
                }
            }
        };
        let group = GroupId::from_slice(&found.user).ok();
        let group = group.filter(|_| found.is_ready);
        if let Some(group) = group {
            self.groups_by_key.insert(cached, group);
        }
        Ok(group)
    }

    pub(super) async fn propose_group_key(&self, claim: ClaimGroupKey) -> Result<Resolved, Fault> {
        let shard = self.shard_of_key(&claim.key)?;
        let command = directory_command(&self.view.placement(), command::Op::ClaimGroupKey(claim))?;
        match self.router.propose_one(&shard, command).await?.result {
            Some(outcome::Result::Resolved(resolved)) => Ok(resolved),
            _ => Err(Code::Internal.into()),
        }
    }

    fn shard_of_key(&self, key: &str) -> Result<Shard, Fault> {
        let placement = self.view.placement();
        let shard = placement.directory_shard(GROUP_KEY_REALM, key).cloned();
        shard.ok_or_else(|| Fault::new(Code::Unavailable, "the directory has no shard yet"))
    }
}
