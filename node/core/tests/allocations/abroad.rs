//! Viewers in a region that may not store their group.

use std::fmt::Write;
use std::time::Duration;

use allocation_counter::{AllocationInfo, measure};
use bytes::Bytes;
use folkmoot_ports::FollowPort;
use folkmoot_wire::proto::{SetJurisdiction, meta_command};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, limits};
use futures_util::future::join_all;
use tokio::runtime::{Builder, RngSeed};
use tokio::time::sleep;

use crate::nodes::{COUNT, Nodes, REGION};
use crate::sender::Sender;

const USERS: usize = 20;
const DEVICES: u64 = 50;
const MESSAGES: usize = 20;
/// Random bytes in each message, which no compression between the regions can save.
const RANDOM_BYTES: usize = 2_000;
const PAUSE: Duration = Duration::from_millis(100);
/// Long enough for a node to learn of a jurisdiction, or to evict from a full memory.
const SETTLE: Duration = Duration::from_secs(5);

/// Puts the first region into a jurisdiction, and returns its id.
async fn set_jurisdiction(nodes: &Nodes) -> RegionId {
    let op = meta_command::Op::SetJurisdiction(SetJurisdiction {
        regions: vec![REGION.into()],
        jurisdiction: "home".into(),
    });
    let cluster = nodes.cluster(0);
    cluster.change_meta(op).await.unwrap();
    sleep(SETTLE).await;
    cluster.view.placement().region_id(REGION).unwrap()
}

/// Hexadecimal digits from a xorshift generator.
fn random_text(state: &mut u64) -> String {
    let mut text = String::new();
    for _ in 0..RANDOM_BYTES / 8 {
        *state ^= *state << 13;
        *state ^= *state >> 7;
        *state ^= *state << 17;
        write!(text, "{state:016x}").unwrap();
    }
    text
}

/// Connects the viewers to the two far nodes in turns, and opens the group on each.
async fn gather_viewers(nodes: &Nodes, groups: &[Bytes]) -> Vec<Sender> {
    let mut viewers: Vec<Sender> = Vec::new();
    for user in 1..=USERS {
        let connect = |device| Sender::connect_device(nodes, user, device, COUNT + user % 2);
        let mut first = connect(1).await;
        first.join(groups).await;
        viewers.push(first);
        viewers.extend(join_all((2..=DEVICES).map(connect)).await);
    }
    for opened in join_all(viewers.iter_mut().map(|it| it.activate(&groups[0]))).await {
        opened.unwrap();
    }
    viewers
}

async fn deliver(owner: &mut Sender, viewers: &mut [Sender]) {
    while owner.has_prepared() {
        owner.send(1).await;
        sleep(PAUSE).await;
        viewers.iter_mut().for_each(Sender::read_arrived);
    }
    sleep(10 * PAUSE).await;
    viewers.iter_mut().for_each(Sender::read_arrived);
    owner.read_arrived();
}

/// What the whole cluster allocates for the deliveries, and the bytes that cross to the viewers'
/// region for each message.
fn cost_of_deliveries(has_jurisdiction: bool) -> (AllocationInfo, usize) {
    let mut runtime = Builder::new_current_thread();
    let runtime = runtime.enable_time().start_paused(true);
    let runtime = runtime.rng_seed(RngSeed::from_bytes(b"1")).build().unwrap();
    let (nodes, mut owner, mut viewers) = runtime.block_on(async {
        let nodes = Nodes::with_far_region(2, u64::MAX).await;
        if has_jurisdiction {
            set_jurisdiction(&nodes).await;
        }
        let mut owner = Sender::connect(&nodes, 0).await;
        let groups = owner.create_groups(1).await;
        let viewers = gather_viewers(&nodes, &groups).await;
        let mut state = 0x9e37_79b9_7f4a_7c15;
        for _ in 0..MESSAGES {
            owner.prepare_text(&groups[0], random_text(&mut state));
        }
        (nodes, owner, viewers)
    });
    let before = nodes.bytes_to_far_region();
    let counted = measure(|| runtime.block_on(deliver(&mut owner, &mut viewers)));
    let crossed = (nodes.bytes_to_far_region() - before) as usize / MESSAGES;
    owner.assert_all_committed();
    for viewer in &mut viewers {
        assert_eq!(viewer.take_delivered_messages(), MESSAGES);
    }
    for far in [COUNT, COUNT + 1].map(|number| nodes.cluster(number)) {
        let region = far.view.placement().region_id(REGION).unwrap();
        assert_eq!(far.memory.has_on_disk(region).unwrap(), !has_jurisdiction);
    }
    runtime.block_on(nodes.halt());
    (counted, crossed)
}

#[test]
fn a_thousand_viewers_abroad_cost_little_more_and_each_message_crosses_once() {
    let [(on_disk, crossed_to_disk), (abroad, crossed)] = [false, true].map(cost_of_deliveries);
    let allocations = abroad.count_total as f64 / on_disk.count_total as f64;
    let bytes = abroad.bytes_total as f64 / on_disk.bytes_total as f64;
    println!(
        "1,000 viewers abroad: {allocations:.3} times the allocations, {bytes:.3} times their bytes; \
         {crossed} instead of {crossed_to_disk} bytes cross for a message"
    );
    assert!(allocations <= 1.2 && bytes <= 1.2);
    assert!((RANDOM_BYTES..2 * RANDOM_BYTES).contains(&crossed));
}

#[tokio::test(start_paused = true)]
async fn an_open_group_moves_to_memory_and_a_full_memory_refuses_another() {
    // One copy fills this memory.
    let nodes = Nodes::with_far_region(1, 1).await;
    let mut owner = Sender::connect(&nodes, 0).await;
    let groups = owner.create_groups(2).await;
    // This user's self group is at home in the first region too.
    drop(Sender::connect(&nodes, 2).await);
    let mut viewer = Sender::connect_at(&nodes, 1, COUNT).await;
    viewer.join(&groups).await;
    viewer.activate(&groups[0]).await.unwrap();
    let far = nodes.cluster(COUNT);
    let region = far.view.placement().region_id(REGION).unwrap();
    assert!(far.memory.has_on_disk(region).unwrap());

    set_jurisdiction(&nodes).await;
    owner.prepare_messages(&groups[..1]);
    deliver(&mut owner, std::slice::from_mut(&mut viewer)).await;
    assert_eq!(viewer.take_delivered_messages(), 1);
    assert!(far.memory.keeps(region) && !far.memory.has_on_disk(region).unwrap());

    let code = |fault: Fault| fault.code;
    let refused = viewer.activate(&groups[1]).await;
    assert_eq!(refused.map_err(code), Err(Code::Busy));
    viewer.deactivate(&groups[0]).await;
    sleep(SETTLE).await;
    assert_eq!(far.memory.bytes(), 0);
    viewer.activate(&groups[1]).await.unwrap();

    sleep(SETTLE).await;
    let full = far.memory.bytes();
    let _traveller = Sender::connect_at(&nodes, 2, COUNT).await;
    sleep(SETTLE).await;
    assert!(far.memory.bytes() > full, "a self group is always followed");
    assert!(!far.memory.has_on_disk(region).unwrap());
    nodes.halt().await;
}

/// The groups close at the same moment, which overflows the follower's queue of requests.
#[tokio::test(start_paused = true)]
async fn hundreds_of_groups_that_close_at_once_all_leave_the_memory() {
    let nodes = Nodes::with_far_region(1, u64::MAX).await;
    set_jurisdiction(&nodes).await;
    let groups = Sender::connect(&nodes, 0).await.create_groups(300).await;
    let groups = groups.iter().map(|it| GroupId::from_slice(it).unwrap());
    let (far, groups) = (nodes.cluster(COUNT), Vec::from_iter(groups));
    for followed in join_all(groups.iter().map(|group| far.cluster_port.want(*group))).await {
        followed.unwrap();
    }
    assert!(far.memory.bytes() > 0);
    for group in groups {
        far.cluster_port.unwant(group);
    }
    sleep(2 * limits::abroad::EVICT_EVERY + SETTLE).await;
    assert_eq!(far.memory.bytes(), 0);
    nodes.halt().await;
}
