//! Deletes the stored messages of groups that the user is no longer in, such as deleted groups.

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Groups, ListGroups};

use crate::client::Client;

/// Deletes the stored messages of those `groups` that the edge no longer lists. A group can be
/// missing from a list for other reasons, so this asks for the groups by their ids.
pub(crate) async fn forget_left_groups(client: Client, groups: Vec<GroupId>) {
    let request = Request::ListGroups(ListGroups {
        groups: groups.iter().map(GroupId::to_bytes).collect(),
        ..ListGroups::default()
    });
    let answer = client.request::<Groups>(request).await;
    let (Ok(answer), Some(archive)) = (answer, client.archive()) else {
        return;
    };
    for group in groups {
        let id = group.to_bytes();
        if answer.withheld == 0 && !answer.groups.iter().any(|one| one.group == id) {
            archive.forget(group);
        }
    }
}
