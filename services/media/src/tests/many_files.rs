//! The work for many files grows no faster than their number. `FULL_SIZE` makes them more.

use folkmoot_ports::media::RECORD;
use folkmoot_wire::proto::{Attachment, StoredObject, media_request};
use folkmoot_wire::{NodeId, ObjectId, ShardId, Slot, version};
use prost::Message;

use super::node::{Node, group, uploader};
use super::replicas::cluster;
use crate::repair::ROUND_MAX;
use crate::replicas::COMPARED_MAX;

fn files(usually: usize, at_full_size: usize) -> Vec<ObjectId> {
    let count = std::env::var_os("FULL_SIZE").map_or(usually, |_| at_full_size);
    let file = |number: u128| ObjectId::new(NodeId(1), number.to_be_bytes());
    (0..count as u128).map(file).collect()
}

/// Writes a file as the release before did, but without a sync.
fn write_old_file(node: &Node, file: ObjectId) {
    let record = StoredObject {
        group: group().to_bytes(),
        user: uploader().to_bytes(),
        made_ms: node.state().now_ms,
        apply_version: version::APPLY,
        attachment: Some(Attachment {
            size: 7,
            ..Attachment::default()
        }),
        ..StoredObject::default()
    };
    let path = node.path(file);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(&path, "minutes").unwrap();
    let about = format!("{}{RECORD}", path.display());
    std::fs::write(about, record.encode_to_vec()).unwrap();
}

fn on_one_node(node: &Node) -> usize {
    node.media.files_at_risk().on_one_node.values().sum()
}

#[tokio::test(start_paused = true)]
async fn an_upgrade_copies_each_file_once_in_bounded_rounds() {
    let [a, b] = cluster(&[1, 2]);
    let files = files(20, 5 * ROUND_MAX);
    let most = ROUND_MAX.min(files.len() - 1);
    for file in &files {
        write_old_file(&a, *file);
    }
    a.media.scan().await.unwrap();
    for round in 1..=files.len().div_ceil(most) {
        a.media.repair_up_to(most).await;
        let left = files.len().saturating_sub(round * most);
        assert_eq!(on_one_node(&a), left);
    }
    assert!(files.iter().all(|file| b.path(*file).exists()));

    let requests = std::mem::take(&mut a.state().requests);
    let is_comparison =
        |what: &&media_request::What| matches!(what, media_request::What::Compare(_));
    let comparisons = requests.iter().filter(is_comparison).count();
    // All files at first, and those of each later round again.
    let batches = |files: usize| files.div_ceil(COMPARED_MAX);
    let expected = batches(files.len()) + batches(files.len() - most);
    assert_eq!(comparisons, expected);
    assert_eq!(requests.len(), comparisons + 4 * files.len());
    a.media.repair().await;
    assert_eq!(a.state().requests.len(), 0, "nothing is left to do");
}

#[tokio::test]
async fn the_bytes_of_files_count_only_for_the_shard_and_slot_of_their_group() {
    let node = Node::start();
    let (files, inventory) = (files(20, 12_000), &node.media.inventory);
    let bytes = |shard, slots| node.media.disk_use(ShardId(shard), slots).unwrap().0;
    assert_eq!(bytes(0, Slot(0)..=Slot(1)), 0);

    inventory.add_all(files.clone()).unwrap();
    for file in &files {
        write_old_file(&node, *file);
        inventory.update(file, |entry| entry.group = Some(group()));
    }
    assert_eq!(bytes(0, Slot(0)..=Slot(1)), 7 * files.len() as u64);
    assert_eq!(bytes(0, Slot(2)..=Slot(3)), 0);
    assert_eq!(bytes(1, Slot(0)..=Slot(1)), 0);
}

#[tokio::test]
async fn a_large_inventory_is_counted_and_its_least_safe_files_come_first() {
    let [a, _b, c] = cluster(&[1, 2]);
    let files = files(3_000, 100_000);
    let (alone, broken, inventory) = (files[7], files[9], &a.media.inventory);
    inventory.add_all(files.clone()).unwrap();
    for file in &files {
        inventory.update(file, |entry| {
            (entry.group, entry.is_compared) = (Some(group()), true);
            entry.holders.extend((*file != alone).then_some(NodeId(2)));
        });
    }
    assert_eq!(a.media.due_files(), [alone]);
    let at_risk = a.media.files_at_risk();
    let counts = (at_risk.on_one_node["r1"], at_risk.in_one_region["r1"]);
    assert_eq!(counts, (1, files.len() - 1));

    // The start of a node that has none of the files causes no comparison.
    assert_eq!(c.media.announce_start(vec![NodeId(1)]).await, []);
    a.state().voters.push(3);
    inventory.mark_broken(&broken);
    let due = a.media.due_files();
    assert_eq!((due.len(), due[0], due[1]), (files.len(), broken, alone));

    let a = a.restart();
    let listed = a.media.inventory.select(|file, _| Some(file));
    assert_eq!(listed.len(), files.len());
}
