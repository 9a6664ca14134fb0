//! Deletes the stored messages of deleted groups.
//!
//! Only the edge's confirmation counts. A group can be missing for other reasons, and the device
//! may then have the only copy that its user can read: the user has left, or the operator has
//! restored an older backup.

use std::sync::Weak;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Groups, ListGroups};
use folkmoot_wire::{Code, GroupId};

use crate::client::{Client, Inner};
use crate::event::{Event, Events};

/// Asks which of `groups` were deleted, and deletes their stored messages. Returns those groups, or
/// none if the request fails.
pub(crate) async fn forget_if_deleted(client: Client, mut groups: Vec<GroupId>) -> Vec<GroupId> {
    let request = Request::ListGroups(ListGroups {
        groups: groups.iter().map(GroupId::to_bytes).collect(),
        only_deleted: true,
        ..ListGroups::default()
    });
    let Ok(answer) = client.request::<Groups>(request).await else {
        return Vec::new();
    };
    groups.retain(|group| answer.deleted.contains(&group.to_bytes()));
    if let Some(archive) = client.archive() {
        for group in &groups {
            archive.forget(*group);
        }
    }
    groups
}

/// Calls [`forget_if_deleted`] for each open group that is no longer found. Runs until the client
/// ends.
pub(crate) async fn check_lost_groups(client: Weak<Inner>, mut events: Events) {
    while let Some(event) = events.next().await {
        if let Event::AccessLost { group, fault } = event
            && fault.code == Code::NotFound
            && let Some(client) = Client::upgrade(&client)
        {
            tokio::spawn(forget_if_deleted(client, vec![group]));
        }
    }
}
