//! Keeps a restore from giving back access that has ended after its time.
//!
//! Roles, keys, hooks, bots and providers change in the restored meta state. People and groups change
//! as with [erasures](crate::erased): a file lists the changes, and the node makes them before it
//! serves anybody.

mod credentials;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_consensus::export::batch_of_page;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_data_folder::Folder;
use folkmoot_ports::moderation;
use folkmoot_ports::restored::setting;
use folkmoot_replication::meta::creators::{self, is_removed};
use folkmoot_replication::meta::{
    end_access_as_in, end_credentials_as_in, removed_creator, role_record,
};
use folkmoot_storage::value::decode_value;
use folkmoot_storage::{Op, RocksOptions, RocksStore, Store, Table, keys};
use folkmoot_wire::proto::{
    Command, CommandBatch, MetaState, PersonValue, Row, SetAccess, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, ShardId, UserId};
use prost::Message;
use serde::{Deserialize, Serialize};

use self::credentials::{Credential, RestoredCredentials};
use crate::catalog::{CLOCKS_DIFFER_MS, Catalog, Dated, ShardObjects};
use crate::contents::{Batches, Point};
use crate::erased;
use crate::named_files::each;
use crate::repository::Reader;
use crate::restore::Plan;

/// The file in a restored data folder with the [`PendingChanges`].
pub const FILE: &str = "ended-access.json";

/// The access that the restored node must end.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PendingChanges {
    /// The ids of the people to disable.
    pub disabled: Vec<String>,
    /// The ids of the people to sign out.
    pub signed_out: Vec<String>,
    /// Encoded `Command`s, in hexadecimal.
    commands: Vec<String>,
}

impl PendingChanges {
    fn add_command(&mut self, group: GroupId, op: command::Op) {
        let (group, op) = (group.to_bytes(), Some(op));
        let command = Command { group, op };
        self.commands.push(hex::encode(command.encode_to_vec()));
    }

    /// The commands that the node must propose. Those of one group are in order.
    ///
    /// # Errors
    /// If the file is damaged.
    pub fn commands(&self) -> anyhow::Result<BTreeMap<GroupId, Vec<command::Op>>> {
        let mut all: BTreeMap<GroupId, Vec<command::Op>> = BTreeMap::new();
        for text in &self.commands {
            let command = Command::decode(Bytes::from(hex::decode(text)?))?;
            let group = GroupId::from_slice(&command.group)?;
            all.entry(group).or_default().extend(command.op);
        }
        Ok(all)
    }
}

/// The report on the revocations that a restore has repeated.
#[derive(Debug, Default)]
pub struct EndedAccess {
    /// Describes the access that stays ended despite the restore: one sentence for each person,
    /// role and credential, and one for all sessions.
    pub kept: Vec<String>,
    /// Why later parts of the backup could not be read. They must not stop the restore: an earlier
    /// time is the way around such damage.
    pub problems: Vec<String>,
}

/// The latest changes to a person's access. Times are in milliseconds since 1970.
#[derive(Debug, Default, Clone, Copy)]
struct Access {
    /// When the person was last disabled or enabled, and whether they were disabled.
    decision: (u64, bool),
    /// When all their sessions last ended.
    ended_ms: u64,
    /// When the links that they had made last ended, because they were disabled.
    disabled_ms: u64,
}

impl Access {
    fn of(person: &PersonValue) -> Self {
        Self {
            decision: (person.disabled_ms, person.disabled),
            ended_ms: person.disabled_ms.max(person.signed_out_ms),
            disabled_ms: person.disabled_ms,
        }
    }

    /// The effect of one command at `ms`. `disabled` is `None` if the command neither disables nor
    /// enables the person.
    fn change(ms: u64, disabled: Option<bool>, ends_sessions: bool) -> Self {
        let has_ended = ends_sessions || disabled == Some(true);
        Self {
            decision: disabled.map_or((0, false), |disabled| (ms, disabled)),
            ended_ms: if has_ended { ms } else { 0 },
            disabled_ms: if disabled == Some(true) { ms } else { 0 },
        }
    }

    /// What must be repeated for the `restored` person: `Some(true)` to disable them, `Some(false)`
    /// to sign them out, or `None` for nothing.
    fn missed_by(self, restored: &PersonValue) -> Option<bool> {
        let before = Self::of(restored);
        let is_disabled = self.decision.max(before.decision).1;
        let has_missed = is_disabled || self.ended_ms > before.ended_ms;
        (has_missed && !restored.disabled).then_some(is_disabled)
    }
}

/// The changes of access that the backup has from after the restored time. They may be added in any
/// order, because the rows of a person can pass from shard to shard.
#[derive(Default)]
struct LaterAccess {
    people: BTreeMap<UserId, Access>,
    credentials: RestoredCredentials,
}

impl LaterAccess {
    fn add(&mut self, user: UserId, access: Access) {
        if access.decision != (0, false) || access.ended_ms > 0 {
            let known = self.people.entry(user).or_default();
            known.decision = known.decision.max(access.decision);
            known.ended_ms = known.ended_ms.max(access.ended_ms);
            known.disabled_ms = known.disabled_ms.max(access.disabled_ms);
        }
    }

    fn add_batch(&mut self, batch: &CommandBatch) {
        let ms = Hlc::from_u64(batch.proposed_hlc).millis();
        for one in &batch.commands {
            let (Ok(group), Some(op)) = (GroupId::from_slice(&one.group), &one.op) else {
                continue;
            };
            self.credentials.add_command(group, op, ms);
            let access = match op {
                command::Op::SetAccess(set) => Access::change(ms, set.disabled, set.end_sessions),
                // The backup notes no erasure while a legal hold keeps the person.
                command::Op::EraseUser(_) | command::Op::EraseUserKeepingMessages(_) => {
                    Access::change(ms, Some(true), true)
                }
                _ => continue,
            };
            if let Some(user) = group.self_user() {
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

    async fn add_state(&mut self, reader: &Reader, state: &Dated) -> anyhow::Result<()> {
        for page in Point::read(&reader.repository, &state.name).await?.pages {
            for op in batch_of_page(reader.get(&page).await?)? {
                if let Op::Put {
                    table: Table::Rows,
                    key,
                    value,
                } = op
                {
                    let key = keys::migrated::group_key(&key);
                    self.credentials.add_later_row(&key, &value, state.ms);
                    if let Some((user, Some(person))) = own_row(&key, value) {
                        self.add(user, Access::of(&person));
                    }
                }
            }
        }
        Ok(())
    }

    /// Adds the changes that a shard has saved since `since_ms`. Starts from its newest state if
    /// that is recent enough, because the log can have gaps. Read errors go to `problems`.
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
            match self.add_state(reader, state).await {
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

/// If a row is in a user's self group, returns that user, and the row's value if it is the `Person`
/// row.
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
    each_row(folder, |key, value| {
        if let Some((user, person)) = own_row(key, value).filter(|(user, _)| users.contains(user))
            && (person.is_some() || !people.contains_key(&user))
        {
            people.insert(user, person.unwrap_or_default());
        }
    })?;
    Ok(people)
}

/// Calls `visit` with the key and the value of each row in the restored store.
fn each_row(folder: &Folder, mut visit: impl FnMut(&Bytes, Bytes)) -> anyhow::Result<()> {
    let store = RocksStore::open(folder.store(), &RocksOptions::default())?;
    each(&store, Table::Rows, |key, value| {
        visit(key, value);
        Ok(())
    })?;
    Ok(store.close()?)
}

/// Pauses the moderation check if a `later` state sends no messages to its URL. Returns whether it did.
fn pause_removed_check(meta: &mut MetaState, later: &MetaState) -> bool {
    let url_in = |state: &MetaState| {
        let json = setting(state, moderation::SETTING);
        let settings: serde_json::Value = serde_json::from_str(json).ok()?;
        settings["check"]["url"].as_str().map(str::to_owned)
    };
    let url = url_in(meta);
    let has_ended = url.is_some() && (url != url_in(later) || is_removed(later.check_by.as_ref()));
    if has_ended {
        meta.check_by = Some(removed_creator());
    }
    has_ended
}

/// Ends again all access that, according to the backup, ended after the restored time. Changes
/// `meta`, writes the changes to people and groups into [`FILE`], and returns a report.
pub(crate) async fn keep(
    reader: &Reader,
    plan: &Plan,
    folder: &Folder,
    meta: &mut MetaState,
    now_ms: u64,
) -> anyhow::Result<EndedAccess> {
    let catalog = Catalog::read(&reader.repository.storage).await?;
    let mut ended = EndedAccess::default();
    let mut later = LaterAccess::default();
    // The backups of the shards end at slightly different times. A restore to the end must not lock
    // out somebody who has changed their password in between.
    if plan.is_time_chosen {
        let credentials = &mut later.credentials;
        each_row(folder, |key, value| {
            credentials.add_restored_row(key, &value)
        })?;
    }
    let mut all_series = catalog.series.keys();
    later.credentials.is_from_older_series = all_series.any(|series| series.began_ms > plan.at_ms);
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
            if plan.is_time_chosen {
                end_credentials_as_in(meta, &newest, now_ms);
                if pause_removed_check(meta, &newest) {
                    ended.kept.push("the moderation check is paused".to_owned());
                }
            }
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
    let credentials = later.credentials.into_ended();
    let mut users: BTreeSet<UserId> = later.people.keys().chain(roles.keys()).copied().collect();
    users.extend(
        credentials
            .iter()
            .filter_map(|(group, _)| group.self_user()),
    );
    // The node erases these, and their names must not appear again.
    let erased = erased::list(&reader.repository).await?;
    for person in erased {
        users.remove(&person.user.parse::<UserId>()?);
    }
    let (mut pending, mut names) = (PendingChanges::default(), BTreeMap::new());
    for (user, person) in restored_people(folder, &users)? {
        let who = format!("{} ({user})", person.name);
        let access = later.people.get(&user).copied().unwrap_or_default();
        if let Some(is_disabled) = access.missed_by(&person) {
            let (list, state) = match is_disabled {
                true => (&mut pending.disabled, "disabled"),
                false => (&mut pending.signed_out, "signed out"),
            };
            list.push(user.to_string());
            ended.kept.push(format!("{who} stays {state}"));
            // A disabling ends the person's links for ever, also if they were enabled again.
            if !is_disabled && access.disabled_ms > person.disabled_ms {
                for disabled in [Some(true), Some(false)] {
                    let set = SetAccess {
                        disabled,
                        ..SetAccess::default()
                    };
                    pending.add_command(user.self_group(), command::Op::SetAccess(set));
                }
            }
        }
        if let Some((former, role)) = roles.get(&user) {
            let line = format!("the role of {who} stays {role} instead of {former}");
            ended.kept.push(line);
        }
        names.insert(user, who);
    }
    let mut sessions = 0_usize;
    for (group, credential) in credentials {
        let holder = match group.self_user() {
            Some(user) => names.get(&user).cloned(),
            None => Some(format!("the group {group}")),
        };
        let line = holder.and_then(|holder| credential.describe_end(&holder));
        ended.kept.extend(line);
        sessions += usize::from(matches!(credential, Credential::Session(_)));
        pending.add_command(group, credential.revocation());
    }
    if sessions > 0 {
        ended
            .kept
            .push(format!("sessions that stay ended: {sessions}"));
    }
    for one in creators::Credential::all(meta, now_ms).filter(|one| is_removed(one.creator())) {
        let (kind, name) = one.kind_and_name();
        ended.kept.push(format!("the {kind} {name} is paused"));
    }
    for key in &before.api_keys {
        if meta.api_keys.iter().all(|held| held.hash != key.hash) {
            let line = format!("the key {} stays revoked", key.name);
            ended.kept.push(line);
        }
    }
    if pending != PendingChanges::default() {
        folder.write(FILE, &serde_json::to_vec(&pending)?)?;
    }
    Ok(ended)
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::Setting;
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    /// Returns what [`Access::missed_by`] says for a person who was enabled at the time 5, after
    /// these later changes. Each has its time, and whether it disables the person (`None`: a
    /// sign-out).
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
        later.people[&user].missed_by(&PersonValue {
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

    #[test]
    fn a_check_that_was_turned_off_or_moved_is_paused() {
        let state = |json: &str| MetaState {
            settings: vec![Setting {
                key: moderation::SETTING.to_owned(),
                value: json.to_owned(),
            }],
            ..MetaState::default()
        };
        let (old, new) = (r#"{"check":{"url":"a"}}"#, r#"{"check":{"url":"b"}}"#);
        let off = r#"{"check":null}"#;
        let is_paused = |(before, later): (&str, &str)| {
            let mut restored = state(before);
            pause_removed_check(&mut restored, &state(later));
            moderation::may_call_check(&restored, 0).is_err()
        };
        let cases = [(old, old), (off, new), (old, off), (old, new)];
        assert_eq!(cases.map(is_paused), [false, false, true, true]);
    }
}
