//! Removes what a reported person shows of themselves.

use bytes::Bytes;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{PersonValue, SetDetails, SetPerson, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, UserId};

use crate::admin::console::lookup::Lookup;

pub(super) async fn clear_picture_and_status(
    lookup: &Lookup<'_>,
    user: UserId,
) -> Result<(), Fault> {
    let details = Op::SetDetails(SetDetails {
        hlc: lookup.cluster.cluster_port.stamp()?.as_u64(),
        picture: Some(Bytes::new()),
        status: Some(String::new()),
        ..SetDetails::default()
    });
    lookup.change(user.self_group(), details).await
}

/// Removes picture and status, and gives the person a neutral name. Nicks stay: only an entry of
/// the member changes one, and it would show the old nick to the group once more.
pub(super) async fn clear(lookup: &Lookup<'_>, user: UserId) -> Result<(), Fault> {
    let port: &dyn ClusterPort = &*lookup.cluster.cluster_port;
    let (own, id) = (user.self_group(), user.to_string());
    clear_picture_and_status(lookup, user).await?;
    let Some(row::Value::Person(held)) = lookup.row(own, RowKey::Person).await? else {
        return Ok(());
    };
    let rename = Op::SetPerson(SetPerson {
        person: Some(PersonValue {
            hlc: port.stamp()?.as_u64().max(held.hlc + 1),
            node: port.node().0,
            name: format!("User {}", &id[id.len() - 4..]),
            // Otherwise the next token would bring the old name back.
            chosen: true,
            ..held
        }),
        by_token: false,
    });
    lookup.change(own, rename).await
}
