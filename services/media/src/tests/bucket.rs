//! A bucket in which a restored cluster may have files.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use folkmoot_object_store::{Bucket, Objects};
use tokio::net::TcpListener;

use super::cluster::Cluster;
use crate::{Media, MediaOptions};

#[tokio::test]
async fn the_search_for_unused_files_asks_the_bucket_only_once_the_cluster_owns_it() {
    // This fails only if another test has set it.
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
    let folder = tempfile::tempdir().unwrap();
    let options = MediaOptions {
        cache_in: None,
        inventory: folder.path().join("media.list"),
        objects: Objects::in_bucket(&bucket).unwrap(),
        folder: folder.path().to_owned(),
        withdrawals: Objects::in_folder(&folder.path().join("withdrawn")).unwrap(),
        largest: 1_000,
        daily: 1_000,
        cache: 1_000,
        grace: Duration::ZERO,
        cdn: None,
    };
    let media = Media::open(Arc::new(Cluster::default()), options).unwrap();
    let rounds = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&rounds);
    let owns_bucket = move || counted.fetch_add(1, Ordering::Relaxed) >= 3;
    let _cleaning = media.keep_clean(Duration::from_millis(1), owns_bucket);
    // The search waits for the answer to its first request, so no further round begins.
    let _request = server.accept().await.unwrap();
    assert_eq!(rounds.load(Ordering::Relaxed), 4);
}
