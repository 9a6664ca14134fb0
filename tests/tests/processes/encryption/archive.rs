//! Rekeys and messages move into the archive while a device is away.

use super::phone::Phone;
use crate::node::Node;
use crate::people::until;

/// Enough for a part beside the newest entries, which stay in the store.
const MESSAGES: usize = 320;

pub async fn devices_follow_archived_rekeys(node: &Node) {
    let [sam, guest] = Phone::several(node, ["sam", "uli"]).await;
    let (laptop, recovery_key) = Phone::with_keys(node, "tia").await;
    let group = sam.group_with(&[&laptop, &guest]).await;
    let id = group.id();
    let first = laptop.says(id, "bye").await;
    guest.sees(id, &["bye"]).await;
    laptop.client.close().await;
    group.remove(guest.user()).await.expect("removed");
    let mut said = vec!["bye".to_owned()];
    for number in 0..MESSAGES {
        said.push(format!("number {number}"));
        sam.says(id, &said[number + 1]).await;
    }
    node.json(&["retention", "--archive=1s"]);
    until("a part", || async {
        let refusal = group.react(first, "☕", true).await.err()?;
        refusal.to_string().contains("archived").then_some(())
    })
    .await;

    let laptop = laptop.again(node).await;
    let back = laptop.says(id, "back").await;
    assert!(!guest.storage.opens(&group, back).await);
    let recovered = Phone::new(node, "tia").await;
    let keys = &recovered.keys;
    keys.recover(&recovery_key).await.expect("recovered");
    recovered.says(id, "new phone").await;
    let all = said.iter().map(String::as_str).chain(["back", "new phone"]);
    let all = Vec::from_iter(all);
    for phone in [&laptop, &recovered, &sam] {
        phone.sees(id, &all).await;
    }
}
