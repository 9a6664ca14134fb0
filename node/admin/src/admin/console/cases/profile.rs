//! Removes what a reported person shows of themselves.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_ports::evidence::original_files;
use folkmoot_ports::media::files_of_row;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{PersonValue, SetDetails, SetPerson, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, UserId};

use super::found::Case;
use crate::admin::console::lookup::Lookup;
use crate::admin::state::Admin;

/// Also ends the files of the present picture and of the reported ones. Their owner could otherwise
/// read them for a day, and so could all who have one of the owner's links.
pub(super) async fn clear_picture_and_status(
    admin: &Admin,
    lookup: &Lookup<'_>,
    case: &Case,
    user: UserId,
) -> Result<(), Fault> {
    let (port, own) = (&*lookup.cluster.cluster_port, user.self_group());
    let set_details = move |picture, status| async move {
        let details = SetDetails {
            hlc: port.stamp()?.as_u64(),
            picture,
            status,
            ..SetDetails::default()
        };
        lookup.change(own, Op::SetDetails(details)).await
    };
    set_details(None, Some(String::new())).await?;
    let person = lookup.in_group(own, port.row_at_home(own, RowKey::Person));
    let mut pictures = BTreeSet::from_iter(person.await?.into_iter().flat_map(files_of_row));
    if case.subject.group == own {
        for (_, copy) in case.evidence(lookup).await? {
            pictures.extend(original_files(&copy));
        }
    }
    // The row keeps the picture until its file has ended, so that a repetition finds it.
    if let Some((media, _)) = &admin.running.node.media {
        for picture in pictures {
            media.end_picture(picture).await.map_err(|fault| {
                let detail = "all but the picture is removed: the node with its file does not answer, so decide it again";
                Fault::new(fault.code, detail)
            })?;
        }
    }
    set_details(Some(Bytes::new()), None).await
}

/// Removes picture and status, and gives the person a neutral name. Nicks stay: only an entry of
/// the member changes one, and it would show the old nick to the group once more.
pub(super) async fn clear(
    admin: &Admin,
    lookup: &Lookup<'_>,
    case: &Case,
    user: UserId,
) -> Result<(), Fault> {
    let port: &dyn ClusterPort = &*lookup.cluster.cluster_port;
    let (own, id) = (user.self_group(), user.to_string());
    if let Some(row::Value::Person(held)) = lookup.row(own, RowKey::Person).await? {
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
        lookup.change(own, rename).await?;
    }
    clear_picture_and_status(admin, lookup, case, user).await
}
