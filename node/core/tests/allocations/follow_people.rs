//! A conversation of two moves to the region of its people.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::{GroupId, limits};
use tokio::time::sleep;

use crate::nodes::{COUNT, FAR_REGION, Nodes};
use crate::sender::Sender;

async fn write(sender: &mut Sender, groups: &[Bytes]) {
    sender.prepare_messages(groups);
    sender.send(groups.len()).await;
    sleep(Duration::from_secs(1)).await;
    sender.read_arrived();
    sender.assert_all_committed();
}

#[tokio::test(start_paused = true)]
async fn a_pair_moves_once_both_have_written_from_another_region() {
    let nodes = Nodes::with_far_node().await;
    let groups = Sender::connect(&nodes, 0).await.create_groups(2).await;
    let mut owner = Sender::connect_at(&nodes, 0, COUNT).await;
    let mut other = Sender::connect_at(&nodes, 1, COUNT).await;
    other.join(&groups).await;
    write(&mut owner, &groups).await;
    write(&mut other, &groups[..1]).await;
    sleep(limits::FOLLOW_PEOPLE_EVERY).await;

    let (cluster, mut has_moved) = (nodes.cluster(0), Vec::new());
    let far = cluster.view.placement().region_id(FAR_REGION).unwrap();
    for group in &groups {
        let group = GroupId::from_slice(group).unwrap();
        let (home, _) = cluster.rehome_requests.home_state(group).await.unwrap();
        has_moved.push(home.region == far);
    }
    assert_eq!(has_moved, [true, false]);
    nodes.halt().await;
}
