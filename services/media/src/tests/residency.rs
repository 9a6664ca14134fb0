//! The group's home has a jurisdiction, and the nodes from 10 on are abroad.

use std::path::Path;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use folkmoot_object_store::Objects;
use folkmoot_ports::MediaService;
use folkmoot_ports::media::NewFile;
use folkmoot_wire::proto::media_request::What;
use folkmoot_wire::proto::{StoredObject, StoredUpload};
use folkmoot_wire::{Code, Fault, NodeId, ObjectId};
use futures_util::stream::{self, StreamExt};
use prost::Message;

use super::node::{DAY_MS, Node, group, reports, uploader};
use super::replicas::{cluster, content, damage, download, repair, send, stored, upload};
use crate::inventory::Condition;

/// Nodes 1 and 2 at home, and nodes 10 and 11.
fn nodes(voters: &[u32], has_jurisdiction: bool) -> [Node; 4] {
    let [a, b] = cluster(voters);
    a.state().has_jurisdiction = has_jurisdiction;
    let (far, neighbour) = (a.add_node(10), a.add_node(11));
    [a, b, far, neighbour]
}

/// Whether a file below this path has the name or the content of an upload.
fn has_traces_in(path: &Path) -> bool {
    if let Ok(entries) = std::fs::read_dir(path) {
        return entries.flatten().any(|entry| has_traces_in(&entry.path()));
    }
    let bytes = std::fs::read(path).unwrap_or_default();
    bytes.starts_with(&[0, 1, 2, 3, 4]) || String::from_utf8_lossy(&bytes).contains("contract")
}

fn has_traces(node: &Node) -> bool {
    has_traces_in(node.folder.path())
}

async fn begin(node: &Node) -> Result<ObjectId, Code> {
    let upload = StoredUpload {
        group: group().to_bytes(),
        user: uploader().to_bytes(),
        size: 5,
        name: "contract".into(),
        ..StoredUpload::default()
    };
    let begun = node.media.begin_upload(group(), upload).await;
    Ok(begun.map_err(|fault| fault.code)?.0)
}

async fn append(node: &Node, file: ObjectId, offset: u64, bytes: &'static [u8]) {
    let data = stream::iter([Ok::<_, Fault>(Bytes::from_static(bytes))]);
    let appended = node.media.append_at_owner(file, uploader(), offset, data);
    appended.await.unwrap();
}

async fn is_settled(node: &Node) -> bool {
    node.media.delete_files_abroad().await.is_ok()
}

#[tokio::test]
async fn a_node_abroad_uploads_copies_and_serves_files_without_storing_them() {
    let [a, b, far, neighbour] = nodes(&[1, 2], true);
    let file = upload(&far, &content()).await;
    let copy = far
        .media
        .copy_into(group(), file, reports(1))
        .await
        .unwrap();
    for file in [file, copy] {
        assert_eq!(stored([&a, &b], file), [true; 2]);
    }
    let empty = upload(&far, b"").await;
    assert_eq!(download(&far, empty).await, Ok(Vec::new()));
    assert!(download(&far, file).await == Ok(content()));
    let refused = neighbour.media.receive_replica(file, NodeId(1)).await;
    assert_eq!(refused.unwrap_err().code, Code::Unavailable);
    assert_eq!([&a, &far, &neighbour].map(has_traces), [true, false, false]);
    assert_eq!(far.media.count_files_of(group()).await, Ok(0));
    assert_eq!(a.media.count_files_of(group()).await, Ok(2));
}

#[tokio::test]
async fn an_upload_abroad_resumes_anywhere_and_needs_a_node_at_home() {
    let [a, b, far, neighbour] = nodes(&[1], true);
    let file = begin(&far).await.unwrap();
    assert_eq!(file.node(), NodeId(1));
    append(&far, file, 0, b"ab").await;
    append(&neighbour, file, 2, b"cde").await;
    far.media.finish_at_owner(file, uploader()).await.unwrap();
    assert_eq!(download(&b, file).await, Ok(b"abcde".to_vec()));

    a.state().down.insert(1);
    assert_eq!(begin(&far).await.unwrap().node(), NodeId(2));
    a.state().down.insert(2);
    assert_eq!(begin(&far).await, Err(Code::Unavailable));
    assert_eq!([&far, &neighbour].map(has_traces), [false; 2]);
}

#[tokio::test]
async fn a_file_that_ends_early_abroad_leaves_no_upload_at_home() {
    let [a, _b, far, _neighbour] = nodes(&[1], true);
    let file = NewFile {
        name: "contract".into(),
        media_type: String::new(),
        size: 5,
        bytes: stream::iter([Ok(Bytes::from_static(b"ab"))]).boxed(),
    };
    let refused = far.media.store(group(), file).await;
    assert_eq!(refused.unwrap_err().code, Code::Invalid);
    assert!(!has_traces(&a));
}

#[tokio::test]
async fn no_stand_in_and_no_voter_abroad_gets_the_second_replica() {
    let [a, b, far, neighbour] = nodes(&[1, 2, 10], true);
    a.state().down.insert(2);
    let (file, _) = send(&a, &[&a]).await;
    let is_store = |what: &What| matches!(what, What::Store(_));
    assert!(!a.state().requests.iter().any(is_store));
    a.state().down.clear();
    repair(&[&a]).await;
    let all = [&a, &b, &far, &neighbour];
    assert_eq!(stored(all, file), [true, true, false, false]);
}

#[tokio::test]
async fn a_later_jurisdiction_moves_replicas_home_and_deletes_all_else() {
    let [a, b, far, neighbour] = nodes(&[10], false);
    let file = upload(&far, &content()).await;
    assert!(download(&neighbour, file).await == Ok(content()));
    assert_eq!(neighbour.media.count_files_of(group()).await, Ok(1));
    let (abandoned, complete) = (begin(&far).await.unwrap(), begin(&far).await.unwrap());
    append(&far, complete, 0, b"abcde").await;
    let leftover = far.media.uploads.scratch_path(&file, "replica");
    std::fs::write(&leftover, content()).unwrap();
    let earlier = SystemTime::now() - Duration::from_secs(600);
    let leftover = std::fs::File::options().write(true).open(leftover);
    leftover.unwrap().set_modified(earlier).unwrap();
    assert_eq!(far.media.count_files_of(group()).await, Ok(3));

    a.state().has_jurisdiction = true;
    let finished = far.media.finish_at_owner(complete, uploader()).await;
    assert_eq!(finished.unwrap_err().code, Code::TargetNotFound);
    a.state().voters = vec![1, 2];
    a.state().down.insert(2);
    repair(&[&far, &far]).await;
    assert!(!is_settled(&far).await, "a voter lacks the file");
    assert!(
        far.media
            .state_at_owner(abandoned, uploader())
            .await
            .is_err()
    );
    a.state().down.clear();
    repair(&[&far, &far]).await;
    for node in [&a, &far, &neighbour] {
        assert!(is_settled(node).await);
    }
    assert_eq!(stored([&a, &b], file), [true; 2]);
    assert_eq!([&far, &neighbour].map(has_traces), [false; 2]);
    assert_eq!(neighbour.media.count_files_of(group()).await, Ok(0));
}

#[tokio::test]
async fn no_replica_is_deleted_while_the_voters_are_abroad() {
    let [a, _b, far, neighbour] = nodes(&[10], false);
    let (intact, _) = send(&neighbour, &[]).await;
    let (damaged, _) = send(&neighbour, &[]).await;
    damage(&neighbour, damaged);
    neighbour.media.inventory.mark_broken(&damaged);
    a.state().has_jurisdiction = true;
    let kept = || [intact, damaged].map(|file| neighbour.path(file).exists());
    repair(&[&neighbour]).await;
    assert_eq!(kept(), [true; 2]);

    a.state().voters = vec![1];
    repair(&[&far, &neighbour]).await;
    assert_eq!(kept(), [false; 2]);
    for file in [intact, damaged] {
        assert_eq!(stored([&a], file), [true]);
    }
}

#[tokio::test]
async fn a_node_at_home_that_has_missed_a_move_still_takes_a_replica() {
    let [a, b, _far, _neighbour] = nodes(&[1], true);
    let file = upload(&a, &content()).await;
    a.state().has_missed_move = true;
    assert!(b.media.is_abroad(group()));
    b.media.receive_replica(file, NodeId(1)).await.unwrap();
    assert_eq!(stored([&b], file), [true]);
}

#[tokio::test]
async fn settling_waits_for_running_writes_and_for_the_homes_of_groups() {
    let [a, _b, far, _neighbour] = nodes(&[10], false);
    let permit = far.media.permit(group()).unwrap();
    a.state().has_jurisdiction = true;
    assert!(!is_settled(&far).await);
    drop(permit);
    assert!(is_settled(&far).await);

    a.state().has_missed_move = true;
    far.upload(1).await;
    a.state().silent.insert(group());
    assert!(!is_settled(&far).await, "the home may be anywhere");
    a.state().silent.clear();
    assert!(!is_settled(&far).await, "the home is in the jurisdiction");
}

#[tokio::test]
async fn a_recalled_file_abroad_is_deleted_without_the_hourly_search() {
    let [a, _b, far, _neighbour] = nodes(&[10], false);
    let file = far.upload(1).await;
    let seq = far.post(file).await;
    far.recall(seq);
    let withdraw = |record: &mut StoredObject| {
        (record.withdrawn_ms, record.unneeded_ms) = (1, 1);
        true
    };
    far.media.records.change(&file, withdraw).await.unwrap();
    a.state().has_jurisdiction = true;
    assert!(is_settled(&far).await);
    assert!(!far.path(file).exists());
}

#[tokio::test]
async fn a_damaged_replica_abroad_stays_until_an_intact_one_is_found_or_it_is_given_up() {
    for voters in [&[1, 10][..], &[10]] {
        let [a, _b, far, _neighbour] = nodes(voters, false);
        let (file, _) = send(&far, &[&far]).await;
        damage(&far, file);
        far.media.inventory.mark_broken(&file);
        a.state().has_jurisdiction = true;
        a.state().voters = vec![1];
        repair(&[&far]).await;
        if voters == [10] {
            a.state().now_ms += 40 * DAY_MS;
            repair(&[&far]).await;
            let condition = far.media.inventory.get(&file).unwrap().condition;
            assert!(matches!(condition, Condition::Lost(_)));
            let fault = far.media.delete_files_abroad().await.unwrap_err();
            assert!(fault.detail.contains("--accept-loss"), "{fault}");
            far.media.accept_losses().await;
        }
        assert!(is_settled(&far).await && !has_traces(&far));
    }
}

#[tokio::test]
async fn the_local_record_of_a_withdrawal_loses_its_content_abroad() {
    let [a, _b, far, _neighbour] = nodes(&[1], false);
    let file = upload(&a, b"ab").await;
    let record = a.media.records.read(&file).await.unwrap().encode_to_vec();
    let withdrawals = Objects::in_folder(&far.folder.path().join("withdrawn")).unwrap();
    withdrawals.put(&file.to_string(), record).await.unwrap();
    assert!(is_settled(&far).await && has_traces(&far));
    a.state().has_jurisdiction = true;
    assert!(is_settled(&far).await && !has_traces(&far));
    assert_eq!(withdrawals.size(&file.to_string()).await, Ok(0));
}
