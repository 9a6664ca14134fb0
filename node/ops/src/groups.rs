//! Lists the groups of a node, and finds one by its name.

use std::collections::BTreeSet;

use anyhow::{Context, bail};
use folkmoot_storage::{Place, Read, Table, keys, scan_pages, value};
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, limits};
use icu_normalizer::ComposingNormalizerBorrowed;

use crate::admin_client::{AdminClient, Reply};
use crate::api::groups::{GroupPage, GroupSummary};
use crate::api::team::FoundGroups;

/// Maximum number of groups with the same name that an error lists.
const LISTED: usize = 5;

/// Calls `each` with every group of which the node has a replica, as the admin API describes it. If
/// `name` is not empty, the node may leave out groups with other names.
///
/// # Errors
/// As [`AdminClient::read`], or if `each` fails.
pub async fn each_group(
    api: &AdminClient,
    name: &str,
    mut each: impl FnMut(Reply<GroupSummary>) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let mut after = String::new();
    loop {
        let query = [("after", after.as_str()), ("name", name)];
        let mut page = api.read::<GroupPage>("/v1/groups", &query).await?;
        for (position, body) in page.body.groups.into_iter().enumerate() {
            let json = page.json["groups"][position].take();
            each(Reply { body, json })?;
        }
        match page.body.next {
            next if next.is_empty() => return Ok(()),
            next if next == after => bail!("the list of groups does not end"),
            next => after = next,
        }
    }
}

/// Finds a group by its id or its name. The node's own replicas come first, because they answer
/// quickly and during an outage; otherwise all shards are searched.
///
/// # Errors
/// If there is no such group, or if several groups have the name.
pub async fn find_group(api: &AdminClient, text: &str) -> anyhow::Result<GroupId> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    let mut named = Named::new(text);
    // Fall back to the unfiltered list, because only it has the names of replicas that lack their
    // rows.
    for name in [text, ""] {
        let seen = each_group(api, name, |Reply { body, .. }| {
            if named.is(&body.name) {
                named.add(body.group.parse()?, body.dissolved);
            }
            Ok(())
        });
        seen.await?;
        if !named.groups.is_empty() {
            return named.only();
        }
    }
    let unreached = Vec::from_iter(search_shards(api, text, &mut named).await?).join(", ");
    match unreached.is_empty() {
        true => named.only(),
        false => named.only().with_context(|| {
            format!("the search for the group has missed these regions: {unreached}")
        }),
    }
}

/// Adds the groups of all shards that have this name. Returns the regions that did not answer.
async fn search_shards(
    api: &AdminClient,
    name: &str,
    named: &mut Named,
) -> anyhow::Result<BTreeSet<String>> {
    let (mut page, mut unreached) = (String::new(), BTreeSet::new());
    loop {
        let query = [("search", name), ("page", page.as_str())];
        let found = api.read::<FoundGroups>("/v1/groups/search", &query);
        let found = found.await?.body;
        for group in found.groups {
            if group.name.is_some_and(|name| named.is(&name)) {
                named.add(group.id.parse()?, group.dissolved == Some(true));
            }
        }
        unreached.extend(found.unreached.regions);
        match found.next {
            None => return Ok(unreached),
            Some(next) if next == page => bail!("the list of groups does not end"),
            Some(next) => page = next,
        }
    }
}

/// Finds a group by its id or its name in the store of a stopped node.
///
/// # Errors
/// As [`find_group`], or if the store fails.
pub fn find_group_offline(store: &dyn Read, text: &str) -> anyhow::Result<GroupId> {
    if let Ok(id) = text.parse() {
        return Ok(id);
    }
    let mut named = Named::new(text);
    let size = limits::PAGE_ROWS as usize;
    for heads in scan_pages(store, Table::Heads, keys::whole_table(), size) {
        for (key, _) in &heads? {
            let (place, _) = Place::split(key)?;
            let key = keys::rows::key(&place.group, &RowKey::Group);
            let Some(stored) = place.keyspace(store).get(Table::Rows, &key)? else {
                continue;
            };
            let row: Row = value::decode_value(stored)?;
            if let Some(row::Value::Group(group)) = row.value
                && named.is(&group.name)
            {
                named.add(place.group, group.dissolved);
            }
        }
    }
    named.only()
}

/// Collects the groups that have a given name.
struct Named {
    name: String,
    groups: Vec<GroupId>,
    dissolved: Vec<GroupId>,
}

impl Named {
    fn new(name: &str) -> Self {
        Self {
            name: to_nfc(name),
            groups: Vec::new(),
            dissolved: Vec::new(),
        }
    }

    fn is(&self, name: &str) -> bool {
        to_nfc(name) == self.name
    }

    fn add(&mut self, group: GroupId, is_dissolved: bool) {
        let groups = match is_dissolved {
            true => &mut self.dissolved,
            false => &mut self.groups,
        };
        // A group that has moved can be listed twice, once for each replica.
        if groups.len() <= LISTED && !groups.contains(&group) {
            groups.push(group);
        }
    }

    /// The only group with the name. Dissolved groups count only if there is no other.
    fn only(self) -> anyhow::Result<GroupId> {
        let found = match self.groups.is_empty() {
            true => &self.dissolved,
            false => &self.groups,
        };
        match found[..] {
            [group] => Ok(group),
            [] => bail!(
                "found no group {}; `folkmoot group ls` lists those of this node",
                self.name
            ),
            _ => {
                let ids: Vec<String> = found.iter().take(LISTED).map(GroupId::to_string).collect();
                bail!(
                    "several groups have the name {}: use the id, such as {}",
                    self.name,
                    ids.join(" or ")
                )
            }
        }
    }
}

/// Normalizes a name to NFC, because some systems write `å` as an `a` with a separate ring.
fn to_nfc(name: &str) -> String {
    let normalizer = ComposingNormalizerBorrowed::new_nfc();
    normalizer.normalize(name).into_owned()
}

#[cfg(test)]
mod tests;
