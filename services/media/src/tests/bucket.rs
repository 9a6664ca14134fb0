//! A bucket that is new, or in which a restored cluster may have files.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use axum::http::{Method, StatusCode};
use bytes::Bytes;
use folkmoot_object_store::{Bucket, Objects};
use folkmoot_ports::MediaService;
use folkmoot_ports::media::NewFile;
use folkmoot_wire::{Code, NodeId, ObjectId};
use futures_util::stream::{self, StreamExt};
use tokio::net::TcpListener;

use super::cluster::Cluster;
use super::node::{Node, group, uploader};
use super::replicas;
use crate::{Media, MediaOptions};

/// A service whose bucket is at the returned server, which never answers.
async fn with_bucket(cluster: Arc<Cluster>, folder: &Path) -> (Arc<Media>, TcpListener) {
    #[expect(deprecated, reason = "the node uses this provider")]
    let _ = rustls::crypto::ring::default_provider().install_default();
    let server = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let bucket = Bucket {
        name: "files".into(),
        endpoint: Some(format!("http://{}", server.local_addr().unwrap())),
        region: "local".into(),
        key_id: "id".into(),
        secret: "secret".into(),
        ..Bucket::default()
    };
    let options = MediaOptions {
        cache_in: None,
        inventory: folder.join("media.list"),
        objects: Objects::in_bucket(&bucket).unwrap(),
        folder: folder.join("media"),
        withdrawals: Objects::in_folder(&folder.join("withdrawn")).unwrap(),
        largest: 1_000,
        daily: 1_000,
        cache: 1_000,
        grace: Duration::ZERO,
        cdn: None,
    };
    (Media::open(cluster, options).unwrap(), server)
}

#[tokio::test]
async fn a_node_is_listed_as_moved_only_while_it_has_a_bucket_and_an_empty_folder() {
    let node = Node::start();
    let file = node.upload(1).await;
    std::fs::remove_file(node.folder.path().join("media.list")).unwrap();
    let (media, _server) = with_bucket(Arc::clone(&node.cluster), node.folder.path()).await;
    media.update_moved_nodes().await;
    assert!(media.moved_nodes().is_empty(), "it has not looked yet");
    media.scan().await.unwrap();
    media.update_moved_nodes().await;
    assert!(media.moved_nodes().is_empty());

    media.folder_records().discard(&file).await.unwrap();
    media.update_moved_nodes().await;
    assert_eq!(media.moved_nodes(), BTreeSet::from([NodeId(1)]));

    let without_bucket = node.restart();
    without_bucket.media.scan().await.unwrap();
    without_bucket.media.update_moved_nodes().await;
    assert!(media.moved_nodes().is_empty());
}

#[tokio::test]
async fn a_paused_bucket_takes_no_upload_and_no_replica() {
    let node = Node::start();
    let (media, _server) = with_bucket(Arc::clone(&node.cluster), node.folder.path()).await;
    for key in ["s3_bucket", "s3_endpoint"] {
        node.state().paused_keys = vec![key];
        let upload = NewFile {
            name: "empty".into(),
            media_type: String::new(),
            size: 0,
            bytes: stream::empty().boxed(),
        };
        let file = ObjectId::new(NodeId(2), [1; 16]);
        for refused in [
            media.store(group(), upload).await.unwrap_err(),
            media.receive_replica(file, NodeId(2)).await.unwrap_err(),
        ] {
            assert_eq!(refused.code, Code::Unavailable);
            let command = format!("adopt --setting {key}");
            assert!(refused.detail.contains(&command), "{refused}");
        }
        let without_bucket = node.media.check_bucket_not_paused();
        assert!(without_bucket.is_ok());
    }
    node.state().paused_keys.clear();
    assert!(media.check_bucket_not_paused().is_ok());
}

/// Lets the server answer as an empty bucket that accepts objects. Returns the number of its writes.
fn count_writes(server: TcpListener) -> Arc<AtomicUsize> {
    let writes = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&writes);
    let answer = move |method: Method, _: Bytes| {
        let status = if method == Method::PUT {
            counted.fetch_add(1, Ordering::Relaxed);
            StatusCode::OK
        } else {
            StatusCode::NOT_FOUND
        };
        std::future::ready((status, [("etag", "\"1\"")], ""))
    };
    let routes = axum::Router::new().route("/{*name}", axum::routing::any(answer));
    tokio::spawn(async move { axum::serve(server, routes).await });
    writes
}

#[tokio::test]
async fn files_stay_in_the_folder_and_their_erasure_waits_until_the_pause_of_the_bucket_ends() {
    let [node] = replicas::cluster(&[1]);
    let file = replicas::upload(&node, b"a contract").await;
    let of_erased = node.upload(1).await;
    std::fs::remove_file(node.folder.path().join("media.list")).unwrap();
    let (media, server) = with_bucket(Arc::clone(&node.cluster), node.folder.path()).await;
    let writes = count_writes(server);
    media.scan().await.unwrap();

    node.state().paused_keys = vec!["s3_bucket"];
    let erased = BTreeSet::from([uploader()]);
    let moved = Box::pin(media.move_into_bucket(file)).await;
    let deleted = Box::pin(media.delete_uploads_of(&erased)).await;
    for refused in [moved.unwrap_err(), deleted.unwrap_err()] {
        assert!(refused.detail.contains("adopt --setting"), "{refused}");
    }
    assert_eq!(writes.load(Ordering::Relaxed), 0);
    assert!(node.path(file).exists() && node.path(of_erased).exists());

    node.state().paused_keys.clear();
    Box::pin(media.move_into_bucket(file)).await.unwrap();
    assert!(writes.load(Ordering::Relaxed) > 0 && !node.path(file).exists());
}
