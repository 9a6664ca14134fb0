//! Keeps a restore from giving back access that has ended after its time.
//!
//! Roles and keys change in the restored meta state. People change as with [erasures](crate::erased):
//! a file names them, and the node disables or signs them out before it serves anybody.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_consensus::export::batch_of_page;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_data_folder::Folder;
use folkmoot_replication::meta::{end_access_as_in, role_record};
use folkmoot_storage::value::decode_value;
use folkmoot_storage::{Op, RocksOptions, RocksStore, Store, Table, keys};
use folkmoot_wire::proto::{CommandBatch, MetaState, PersonValue, Row, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, ShardId, UserId};
use prost::Message;
use serde::{Deserialize, Serialize};

use crate::catalog::{CLOCKS_DIFFER_MS, Catalog, ShardObjects};
use crate::contents::{Batches, Point};
use crate::erased;
use crate::named_files::each;
use crate::repository::Reader;
use crate::restore::Plan;

/// The file in a restored data folder with the [`People`].
pub const FILE: &str = "ended-access.json";

/// The ids of the people whose access the restored node must end.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct People {
    pub disabled: Vec<String>,
    pub signed_out: Vec<String>,
}

/// What a restore tells the operator.
#[derive(Debug, Default)]
pub struct EndedAccess {
    /// One sentence for each person, role and key.
    pub kept: Vec<String>,
    /// Why later parts of the backup could not be read. They must not stop the restore: an earlier
    /// time is the way around such damage.
    pub problems: Vec<String>,
}

/// The last that the backup knows about the access of a person.
#[derive(Debug, Default, Clone, Copy)]
struct Access {
    /// When the person was last disabled or enabled, and whether they were disabled.
    decision: (u64, bool),
    /// When all their sessions last ended.
    ended_ms: u64,
}

impl Access {
    fn of(person: &PersonValue) -> Self {
        Self {
            decision: (person.disabled_ms, person.disabled),
            ended_ms: person.disabled_ms.max(person.signed_out_ms),
        }
    }

    fn change(ms: u64, disabled: Option<bool>, ends_sessions: bool) -> Self {
        let has_ended = ends_sessions || disabled == Some(true);
        Self {
            decision: disabled.map_or((0, false), |disabled| (ms, disabled)),
            ended_ms: if has_ended { ms } else { 0 },
        }
    }

    /// What the `restored` person lacks. `Some(true)`: the disabling; `Some(false)`: a sign-out.
    fn missed_by(self, restored: &PersonValue) -> Option<bool> {
        let before = Self::of(restored);
        let is_disabled = self.decision.max(before.decision).1;
        let has_missed = is_disabled || self.ended_ms > before.ended_ms;
        (has_missed && !restored.disabled).then_some(is_disabled)
    }
}

/// Collects changes in any order, because the rows of a person can pass from shard to shard.
#[derive(Default)]
struct LaterAccess(BTreeMap<UserId, Access>);

impl LaterAccess {
    fn add(&mut self, user: UserId, access: Access) {
        if access.decision != (0, false) || access.ended_ms > 0 {
            let known = self.0.entry(user).or_default();
            known.decision = known.decision.max(access.decision);
            known.ended_ms = known.ended_ms.max(access.ended_ms);
        }
    }

    fn add_batch(&mut self, batch: &CommandBatch) {
        let ms = Hlc::from_u64(batch.proposed_hlc).millis();
        for one in &batch.commands {
            let access = match &one.op {
                Some(command::Op::SetAccess(set)) => {
                    Access::change(ms, set.disabled, set.end_sessions)
                }
                // The backup notes no erasure while a legal hold keeps the person.
                Some(command::Op::EraseUser(_)) => Access::change(ms, Some(true), true),
                _ => continue,
            };
            let group = GroupId::from_slice(&one.group).ok();
            if let Some(user) = group.and_then(|group| group.self_user()) {
                self.add(user, access);
            }
        }
    }

    async fn add_piece(&mut self, reader: &Reader, name: &str) -> anyhow::Result<()> {
        for batch in Batches::decode(reader.get(name).await?)?.batches {
            self.add_batch(&CommandBatch::decode(batch.payload)?);
        }
        Ok(())
    }

    async fn add_state(&mut self, reader: &Reader, name: &str) -> anyhow::Result<()> {
        for page in Point::read(&reader.repository, name).await?.pages {
            for op in batch_of_page(reader.get(&page).await?)? {
                if let Op::Put {
                    table: Table::Rows,
                    key,
                    value,
                } = op
                    && let Some((user, Some(person))) =
                        own_row(&keys::migrated::group_key(&key), value)
                {
                    self.add(user, Access::of(&person));
                }
            }
        }
        Ok(())
    }

    /// Reads what a shard has saved since a time. Its log can have gaps, so a later state comes first.
    async fn add_shard(
        &mut self,
        reader: &Reader,
        objects: &ShardObjects,
        since_ms: u64,
        problems: &mut Vec<String>,
    ) {
        let mark = objects.marks.iter().rfind(|mark| mark.ms < since_ms);
        let mut after = mark.map_or(0, |mark| mark.index);
        if let Some(state) = objects.points.last().filter(|state| state.ms >= since_ms) {
            match self.add_state(reader, &state.name).await {
                Ok(()) => after = state.index,
                Err(error) => problems.push(format!("{error:#}")),
            }
        }
        for piece in objects.pieces.iter().filter(|piece| piece.last > after) {
            if let Err(error) = self.add_piece(reader, &piece.name).await {
                problems.push(format!("{error:#}"));
            }
        }
    }
}

/// The user in whose self group a row is, with the person if it is that row.
fn own_row(key: &Bytes, value: Bytes) -> Option<(UserId, Option<PersonValue>)> {
    let (group, key) = keys::rows::parse(key).ok()?;
    let user = group.self_user()?;
    if !matches!(key, RowKey::Person) {
        return Some((user, None));
    }
    let row: Row = decode_value(value).ok()?;
    match row.value {
        Some(row::Value::Person(person)) => Some((user, Some(person))),
        _ => None,
    }
}

/// Those of these users who exist in the restored store.
fn restored_people(
    folder: &Folder,
    users: &BTreeSet<UserId>,
) -> anyhow::Result<BTreeMap<UserId, PersonValue>> {
    let mut people: BTreeMap<UserId, PersonValue> = BTreeMap::new();
    if users.is_empty() {
        return Ok(people);
    }
    let store = RocksStore::open(folder.store(), &RocksOptions::default())?;
    each(&store, Table::Rows, |key, value| {
        match own_row(key, value).filter(|(user, _)| users.contains(user)) {
            Some((user, person)) if person.is_some() || !people.contains_key(&user) => {
                people.insert(user, person.unwrap_or_default());
            }
            _ => {}
        }
        Ok(())
    })?;
    store.close()?;
    Ok(people)
}

/// Ends in a restored folder, and in its `meta` state, the access that the backup has ended later.
pub(crate) async fn keep(
    reader: &Reader,
    plan: &Plan,
    folder: &Folder,
    meta: &mut MetaState,
    now_ms: u64,
) -> anyhow::Result<EndedAccess> {
    let catalog = Catalog::read(&reader.repository.storage).await?;
    let (mut ended, mut later) = (EndedAccess::default(), LaterAccess::default());
    let ends = plan.short_shards.iter().map(|(_, until_ms)| *until_ms);
    let since_ms = ends.fold(plan.at_ms, u64::min);
    let since_ms = since_ms.saturating_sub(CLOCKS_DIFFER_MS);
    let newest_series = catalog.series.values().next_back();
    for (id, objects) in newest_series.into_iter().flatten() {
        if *id != ShardId::META {
            let problems = &mut ended.problems;
            later.add_shard(reader, objects, since_ms, problems).await;
        }
    }
    let before = meta.clone();
    match Plan::newest_meta(reader, &catalog).await {
        Ok(newest) if newest.version > plan.meta.version => {
            end_access_as_in(meta, &newest, now_ms);
            // The home of such a person may have missed the disabling.
            let marked = newest.roles.iter().filter(|held| held.disabled);
            for user in marked.map(|held| &held.user).chain(&newest.disabling) {
                let disabling = Access::change(u64::MAX, Some(true), true);
                later.add(UserId::from_slice(user)?, disabling);
            }
        }
        Ok(_) => {}
        Err(error) => ended.problems.push(format!("{error:#}")),
    }
    let mut roles = BTreeMap::new();
    for held in &before.roles {
        let role = role_record(meta, &held.user).map_or("none", |now| now.role.as_str());
        if role != held.role {
            roles.insert(UserId::from_slice(&held.user)?, (&held.role, role));
        }
    }
    let mut users: BTreeSet<UserId> = later.0.keys().chain(roles.keys()).copied().collect();
    // The node erases these, and their names must not appear again.
    let erased = erased::list(&reader.repository).await?;
    for person in erased {
        users.remove(&person.user.parse::<UserId>()?);
    }
    let mut people = People::default();
    for (user, person) in restored_people(folder, &users)? {
        let who = format!("{} ({user})", person.name);
        let access = later.0.get(&user);
        if let Some(is_disabled) = access.and_then(|access| access.missed_by(&person)) {
            let (list, state) = match is_disabled {
                true => (&mut people.disabled, "disabled"),
                false => (&mut people.signed_out, "signed out"),
            };
            list.push(user.to_string());
            ended.kept.push(format!("{who} stays {state}"));
        }
        if let Some((former, role)) = roles.get(&user) {
            let line = format!("the role of {who} stays {role} instead of {former}");
            ended.kept.push(line);
        }
    }
    for key in &before.api_keys {
        if meta.api_keys.iter().all(|held| held.hash != key.hash) {
            let line = format!("the key {} stays revoked", key.name);
            ended.kept.push(line);
        }
    }
    if !people.disabled.is_empty() || !people.signed_out.is_empty() {
        folder.write(FILE, &serde_json::to_vec(&people)?)?;
    }
    Ok(ended)
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{Command, SetAccess};
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    /// What a person who was enabled at the time 5 lacks of these commands, each with its time.
    fn missed(changes: &[(u64, Option<bool>)]) -> Option<bool> {
        let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
        let mut later = LaterAccess::default();
        for &(ms, disabled) in changes {
            let set = SetAccess {
                disabled,
                end_sessions: disabled.is_none(),
                ..SetAccess::default()
            };
            later.add_batch(&CommandBatch {
                proposed_hlc: Hlc::from_parts(ms, 0).as_u64(),
                commands: vec![Command {
                    group: user.self_group().to_bytes(),
                    op: Some(command::Op::SetAccess(set)),
                }],
            });
        }
        later.0[&user].missed_by(&PersonValue {
            disabled_ms: 5,
            ..PersonValue::default()
        })
    }

    #[test]
    fn the_last_decision_counts_and_ended_sessions_stay_ended() {
        let (disable, enable, sign_out) = (Some(true), Some(false), None);
        assert_eq!(missed(&[(6, disable)]), Some(true));
        assert_eq!(missed(&[(7, disable), (6, enable)]), Some(true));
        assert_eq!(missed(&[(6, disable), (7, enable)]), Some(false));
        assert_eq!(missed(&[(6, sign_out)]), Some(false));
        assert_eq!(missed(&[(6, enable)]), None);
        assert_eq!(missed(&[(3, sign_out), (4, disable)]), None);
    }
}
