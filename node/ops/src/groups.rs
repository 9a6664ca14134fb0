//! Lists the groups of a node, and finds one by its name.

use anyhow::bail;
use folkmoot_storage::{Place, Read, Table, keys, scan_pages, value};
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, limits};
use icu_normalizer::ComposingNormalizerBorrowed;

use crate::admin_client::{AdminClient, Reply};
use crate::api::groups::{GroupPage, GroupSummary};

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

/// Finds a group by its id or its name.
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
            break;
        }
    }
    named.only()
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
            name: composed(name),
            groups: Vec::new(),
            dissolved: Vec::new(),
        }
    }

    fn is(&self, name: &str) -> bool {
        composed(name) == self.name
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
                "this node has no group {}; `folkmoot group ls` lists its groups",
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
fn composed(name: &str) -> String {
    let normalizer = ComposingNormalizerBorrowed::new_nfc();
    normalizer.normalize(name).into_owned()
}

#[cfg(test)]
mod tests;
