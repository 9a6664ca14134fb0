//! Decides whether the team is turned on when a cluster gets its first owner. The *team* is the
//! setting that makes the cluster's users and open groups visible to each other.

use folkmoot_ports::GroupsWanted;
use folkmoot_wire::proto::{Team, TeamGroup};
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::state::SignIn;

impl SignIn {
    /// Returns the team to turn on, with the group `first`. Returns `None` if the cluster is
    /// already in use: it then keeps its settings, because its users and open groups must not
    /// become visible without anybody being asked.
    ///
    /// # Errors
    /// When a shard is unreachable.
    pub async fn first_team(
        &self,
        name: String,
        owner: UserId,
        first: GroupId,
    ) -> Result<Option<Team>, Fault> {
        if self.cluster_port.placement().state().team.is_some()
            || self.has_others(owner.self_group()).await?
            || self.has_others(first).await?
        {
            return Ok(None);
        }
        let groups = vec![TeamGroup {
            group: first.to_bytes(),
            provider_group: String::new(),
        }];
        let off = Vec::new();
        Ok(Some(Team { name, groups, off }))
    }

    /// If `only` is a user's self group, whether the cluster has any other user. Otherwise, whether
    /// it has any group besides `only`.
    async fn has_others(&self, only: GroupId) -> Result<bool, Fault> {
        let mut wanted = GroupsWanted {
            users: only.self_user().is_some(),
            search: String::new(),
            from: Default::default(),
            limit: 2,
        };
        loop {
            let page = self.cluster_port.scan_groups(&wanted).await?;
            let has_other = page.groups.iter().any(|one| one.group != only.to_bytes());
            if has_other || page.next.is_empty() {
                return Ok(has_other);
            }
            wanted.from = page.next;
        }
    }
}
