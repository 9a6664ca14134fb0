//! The text of a recalled message leaves the disks of all nodes.

use std::path::Path;

use folkmoot_client::Carrier;

use super::node::{Cluster, until};
use super::people::{connect, make_group, runtime};
use super::traces::found_in;

/// Nothing in it repeats, so compression leaves it as it is.
const SECRET: &str = "q7Zt0vXkB3mWc9RfLs5HyPd1GnJ8aUe6";

/// Whether a file in this folder has a part of a secret.
pub fn is_on_disk(folder: &Path, secret: &str) -> bool {
    !found_in(folder, &[secret]).is_empty()
}

#[test]
fn a_recalled_text_leaves_the_disks_of_all_regions() {
    let cluster = Cluster::start(&["eu", "us"], &["--purge-every", "1"]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (group, _) = make_group(eu, "lounge", "eu");
    let seq = runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await.group(group);
        ann.send("hello").await.expect("said");
        let secret = ann.send(SECRET).await.expect("said").seq;
        ann.edit(secret, &format!("{SECRET}!"))
            .await
            .expect("one's own");
        // Bob reads it in another region. Afterwards no client there has the group open.
        let bob = connect(us, "bob", Carrier::Quic).await;
        bob.group(group).join("bob").await.expect("an open group");
        let view = bob.group(group).view().await.expect("a member");
        assert!(view.get(secret).is_some());
        bob.close().await;
        secret
    });
    for node in [eu, us] {
        until("the text on the disk", || {
            is_on_disk(&node.data, SECRET).then_some(())
        });
    }
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        ann.group(group).recall(seq).await.expect("one's own");
    });
    for node in [eu, us] {
        until("a disk without the text", || {
            (!is_on_disk(&node.data, SECRET)).then_some(())
        });
    }
}
