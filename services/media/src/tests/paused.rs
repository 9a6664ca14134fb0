//! Addresses that a former owner has set.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::limits::CDN_FILE_MIN;

use super::cluster::Cluster;
use super::node::group;
use super::replicas::{cluster, upload};
use crate::{Cdn, CdnSecrets, Media, MediaOptions, Objects};

struct OneSecret;

impl CdnSecrets for OneSecret {
    fn current(&self) -> [u8; 32] {
        [1; 32]
    }

    fn valid_at(&self, _: u64) -> Vec<[u8; 32]> {
        vec![self.current()]
    }
}

#[tokio::test]
async fn no_reader_is_sent_to_a_cdn_that_is_paused_or_from_a_jurisdiction() {
    let [node] = cluster(&[1]);
    let bytes = vec![7; CDN_FILE_MIN as usize];
    let file = upload(&node, &bytes).await;
    let folder = node.folder.path();
    let options = MediaOptions {
        cache_in: None,
        inventory: folder.join("other.list"),
        objects: Objects::in_folder(&folder.join("media")).unwrap(),
        folder: folder.join("media"),
        withdrawals: Objects::in_folder(&folder.join("withdrawn")).unwrap(),
        largest: 1_000,
        daily: 1_000,
        cache: 1_000,
        grace: Duration::ZERO,
        cdn: Some(Cdn::new("https://files.example.org", Arc::new(OneSecret))),
    };
    let media = Media::open(Arc::<Cluster>::clone(&node.cluster), options).unwrap();
    for (paused_keys, is_offered) in [(vec!["media_url"], false), (vec!["ledger_url"], true)] {
        node.state().paused_keys = paused_keys;
        let offer = media.offer(group(), file, "", CDN_FILE_MIN, 0).await;
        assert_eq!(offer.is_some(), is_offered);
    }
    node.state().has_jurisdiction = true;
    assert_eq!(media.offer(group(), file, "", CDN_FILE_MIN, 0).await, None);
}
