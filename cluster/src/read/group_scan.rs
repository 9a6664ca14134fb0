//! Lists the groups or the users of a shard from the store of this node.

use folkmoot_actions::access::sessions_of;
use folkmoot_actions::people::{PersonName, search_form};
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Direction, Place, Table, account_candidates, group_candidates, keys};
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{CredentialsValue, Row, ScanGroups, ScannedGroup, ScannedGroups, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, limits};

use crate::read::local_reads::{LocalReads, storage};
use crate::replica::slot_ownership::OwnedSlots;

/// Minimum length of a search text that is also matched against ids. A shorter text would match
/// many ids by chance.
const ID_PART_MIN: usize = 8;

impl LocalReads {
    /// Lists groups or users of a shard. `owned`: the slots of the replica on this node.
    ///
    /// # Errors
    /// When the store fails, or the replica does not have the slot in which the list begins.
    pub fn scan_groups(
        &self,
        shard: &Shard,
        owned: Option<OwnedSlots>,
        scan: &ScanGroups,
    ) -> Result<ScannedGroups, Fault> {
        let owned = owned.ok_or(Code::Unavailable)?;
        // During a split, the replica and the placement differ.
        let first = owned.slots.0.max(shard.slots.0);
        let last = owned.slots.1.min(shard.slots.1);
        let (begin, end) = keys::slots::range(shard.region, first, last);
        if scan.from < begin || scan.from >= end {
            return Err(Fault::new(Code::Unavailable, "the shard is being split"));
        }
        let most = limits::GROUPS_SCANNED;
        let named = match scan.named.as_str() {
            "" => None,
            text => Some(PersonName::parse(text)?),
        };
        let (store, from) = (&*self.store, &scan.from);
        let places = match named {
            Some(PersonName::Mail(name) | PersonName::Plain(name)) => {
                account_candidates(store, name, from, &end, most)
            }
            _ if !scan.users => group_candidates(store, from, &end, most),
            _ => {
                let heads = store.scan(Table::Heads, from, &end, most, Direction::Forward);
                heads.map(|heads| heads.into_iter().map(|(key, _)| key).collect())
            }
        };
        let places = places.map_err(storage)?;

        let limit = scan.limit.clamp(1, limits::PAGE_ROWS) as usize;
        let search = search_form(&scan.search);
        let mut groups = Vec::new();
        for (count, key) in (1..).zip(&places) {
            let (place, _) = Place::split(key).map_err(storage)?;
            let is_wanted = match scan.users {
                true => place.group.class() == Class::SelfGroup,
                false => {
                    place.group.is_group()
                        && store.get(Table::Heads, key).map_err(storage)?.is_some()
                }
            };
            if is_wanted
                && !place.group.is_record()
                && self.moved(shard, &place.group, Some(owned))?.is_none()
                && self.has_session(&place, scan)?
            {
                groups.extend(match named {
                    Some(name) => name.fits(&self.account(&place)?).then(|| ScannedGroup {
                        group: place.group.to_bytes(),
                        ..ScannedGroup::default()
                    }),
                    None => self.matching(&place, &search, scan.for_operator)?,
                });
            }
            if groups.len() == limit || count == most {
                let next = keys::successor(key);
                return Ok(ScannedGroups { groups, next });
            }
        }
        Ok(ScannedGroups { groups, next: end })
    }

    /// Whether the user has a session of the identity provider that `scan` filters by; true if
    /// there is no such filter. Unless `scan` names one provider session, password sessions of
    /// users with a linked identity count too, because a provider also decides about those.
    fn has_session(&self, place: &Place, scan: &ScanGroups) -> Result<bool, Fault> {
        if scan.provider.is_empty() {
            return Ok(true);
        }
        let all = sessions_of(self.row(place, &RowKey::Sessions)?).sessions;
        let mut there = all.iter().filter(|held| held.provider == scan.provider);
        let wanted = &scan.provider_session;
        if there.any(|held| wanted.is_empty() || held.provider_session == *wanted) {
            return Ok(true);
        }
        let has_password_session = all.iter().any(|held| held.provider.is_empty());
        Ok(
            wanted.is_empty()
                && has_password_session
                && !self.account(place)?.identities.is_empty(),
        )
    }

    /// Returns the group or user if its name, `sub`, id or account contains `search`. `search` must
    /// already be normalized by `search_form`.
    fn matching(
        &self,
        place: &Place,
        search: &str,
        for_operator: bool,
    ) -> Result<Option<ScannedGroup>, Fault> {
        let key = match place.group.class() {
            Class::SelfGroup => RowKey::Person,
            _ => RowKey::Group,
        };
        let contains = |text: &str| search_form(text).contains(search);
        let (is_match, value, person) = match self.row(place, &key)?.and_then(|row| row.value) {
            // Legal holds and erasures need a deleted group until only its blank row is left.
            Some(row::Value::Group(value))
                if value.deleted && self.full_head(place)?.is_none_or(|it| it.rows_count <= 1) =>
            {
                return Ok(None);
            }
            Some(row::Value::Group(value)) => (contains(&value.name), Some(value), None),
            Some(row::Value::Person(person)) => (
                contains(&person.name) || contains(&person.sub),
                None,
                Some(person),
            ),
            // A new user has no row yet.
            _ => (search.is_empty(), None, None),
        };
        let is_match = is_match
            || (search.len() >= ID_PART_MIN && contains(&id_of(place)))
            || searched(&self.account(place)?, for_operator)
                .into_iter()
                .any(contains);
        let group = place.group.to_bytes();
        Ok(is_match.then_some(ScannedGroup {
            group,
            value,
            person,
            ..ScannedGroup::default()
        }))
    }

    /// Reads the credentials of a user's account. They are empty for a group, and for a user
    /// without an account.
    fn account(&self, place: &Place) -> Result<CredentialsValue, Fault> {
        if place.group.class() != Class::SelfGroup {
            return Ok(CredentialsValue::default());
        }
        let row = self.row(place, &RowKey::Credentials)?;
        Ok(row.and_then(Row::content).unwrap_or_default())
    }
}

/// The fields of an account that a search matches. Private fields are included only for operators:
/// anybody else could discover them letter by letter.
fn searched(account: &CredentialsValue, for_operator: bool) -> Vec<&str> {
    let mut texts = vec![&account.name];
    if for_operator {
        texts.extend([&account.email, &account.sub]);
        for held in &account.identities {
            texts.extend([&held.name, &held.user_name, &held.email, &held.sub]);
        }
    }
    texts.into_iter().map(String::as_str).collect()
}

/// The id of the group, or of the user whose self group it is.
fn id_of(place: &Place) -> String {
    match place.group.self_user() {
        Some(user) => user.to_string(),
        None => place.group.to_string(),
    }
}

#[cfg(test)]
mod tests;
