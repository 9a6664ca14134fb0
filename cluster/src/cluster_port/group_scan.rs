//! Lists the groups or the users of the cluster. No index has all of them, so a list walks through
//! the shards in the order of their keys.

use bytes::Bytes;
use folkmoot_ports::GroupsWanted;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::keys;
use folkmoot_wire::proto::{ScanGroups, ScannedGroups, node_reply, node_request};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};

use crate::cluster_port::NodePort;

/// Maximum number of scans in a search for one name. Each scan reads up to
/// [`limits::GROUPS_SCANNED`] candidates of a shard.
const SCANS_PER_NAME: usize = 2_000;
/// Maximum number of people that a search for one name returns.
const NAME_MATCHES_MAX: usize = 10;

impl NodePort {
    /// Searches all shards for people with this name, and returns at most [`NAME_MATCHES_MAX`].
    pub(crate) async fn accounts_named(&self, name: &str) -> Result<Vec<UserId>, Fault> {
        let placement = self.view.placement();
        let (mut users, mut next) = (Vec::new(), Bytes::new());
        for _ in 0..SCANS_PER_NAME {
            let wants_more = users.len() < NAME_MATCHES_MAX;
            let Some((shard, from)) = next_shard(&placement, &next).filter(|_| wants_more) else {
                return Ok(users);
            };
            let scan = ScanGroups {
                shard: shard.id.0,
                from,
                users: true,
                named: name.to_owned(),
                limit: (NAME_MATCHES_MAX - users.len()) as u32,
                for_operator: true,
                ..ScanGroups::default()
            };
            let found = self.scan_shard(shard, scan).await?;
            let groups = found.groups.iter();
            users
                .extend(groups.filter_map(|one| GroupId::from_slice(&one.group).ok()?.self_user()));
            next = found.next;
            // A local scan never suspends, so yield to the node's other tasks.
            tokio::task::yield_now().await;
        }
        let detail = "the cluster has too many people for this search: give the id or the `sub`";
        Err(Fault::new(Code::TooLarge, detail))
    }

    /// Reads one page of groups or users across the shards. `next` in the result is the key at
    /// which to continue, or empty at the end.
    pub(crate) async fn scan_shards(&self, wanted: &GroupsWanted) -> Result<ScannedGroups, Fault> {
        let placement = self.view.placement();
        let (mut groups, mut next) = (Vec::new(), wanted.from.clone());
        for _ in 0..limits::SCANS_PER_PAGE {
            let limit = wanted.limit.saturating_sub(groups.len() as u32);
            let Some((shard, from)) = next_shard(&placement, &next).filter(|_| limit > 0) else {
                break;
            };
            let scan = ScanGroups {
                shard: shard.id.0,
                from,
                users: wanted.users,
                search: wanted.search.clone(),
                limit,
                ..ScanGroups::default()
            };
            let mut found = self.scan_shard(shard, scan).await?;
            for group in &mut found.groups {
                group.region = shard.region.0.into();
            }
            groups.extend(found.groups);
            next = found.next;
        }
        let next = next_shard(&placement, &next).map(|(_, from)| from);
        Ok(ScannedGroups {
            groups,
            next: next.unwrap_or_default(),
        })
    }

    /// Lists groups or users of one shard, from a local replica or from a voter.
    ///
    /// # Errors
    /// When no voter answers.
    pub async fn scan_shard(
        &self,
        shard: &Shard,
        scan: ScanGroups,
    ) -> Result<ScannedGroups, Fault> {
        let read_router = &self.read_router;
        if read_router.may_answer_for_all(shard.id) {
            let owned = read_router.local_replicas.kept(shard.id);
            return read_router.reads.scan_groups(shard, owned, &scan);
        }
        let request = node_request::Request::ScanGroups(scan);
        match read_router.ask_shard(shard, request).await? {
            node_reply::Reply::ScannedGroups(found) => Ok(found),
            _ => Err(Code::Internal.into()),
        }
    }
}

/// The first shard with keys from `from` on, and the first such key.
fn next_shard<'a>(placement: &'a Placement, from: &Bytes) -> Option<(&'a Shard, Bytes)> {
    // A shard that is being split off does not answer for its slots yet.
    let answering = placement.shards().filter(|shard| !shard.unborn);
    let later = answering.filter_map(|shard| {
        let (begin, end) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        (*from < end).then(|| (shard, begin.max(from.clone())))
    });
    later.min_by(|a, b| a.1.cmp(&b.1))
}
