//! Records in the meta shard this node's addresses, keys, site and apply version, and whether it
//! follows all groups. The record is read by clients that ask for edges, and by nodes that start.
//! Gossip knows an address sooner, but only while another node is alive.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_replication::meta::supports;
use folkmoot_wire::proto::{NodeRecord, UpdateNode, meta_command};
use folkmoot_wire::version;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::ca_key;
use super::join_server::Authority;
use crate::shared::Shared;

/// The pause after a failed attempt.
const RETRY_PAUSE: Duration = Duration::from_secs(5);
/// Maximum time to wait for a committed record to arrive at this node. It may never match, because
/// a leader that runs an older version drops the fields that it does not know.
const RECORD_TIMEOUT: Duration = Duration::from_secs(60);

/// Announces the address of this node.
pub struct AddressAnnouncer {
    pub(crate) shared: Arc<Shared>,
    /// The record that describes this node's current configuration.
    pub(crate) record: NodeRecord,
}

impl AddressAnnouncer {
    /// Keeps the record up to date until the node stops. Also fetches the key of the CA whenever
    /// this node should have it.
    pub async fn run(self, ca: Option<Arc<dyn Authority>>) {
        let (ca, obtained) = (ca.as_deref(), Notify::new());
        let obtain = async {
            let Some(ca) = ca else { return };
            loop {
                ca_key::obtain(&self.shared, ca).await;
                obtained.notify_one();
                // A change of the CA can leave this node without the new key.
                self.shared.view.wait_until(|| !ca.has_key()).await;
            }
        };
        tokio::join!(obtain, self.announce(ca, &obtained));
    }

    async fn announce(&self, ca: Option<&dyn Authority>, obtained: &Notify) {
        let mut changed = self.shared.view.watch();
        loop {
            let has_ca = ca.is_some_and(Authority::has_key);
            let (held, apply_version) = {
                let placement = self.shared.view.placement();
                let apply_version = match supports(placement.state(), version::APPLY_18) {
                    true => version::APPLY,
                    false => 0,
                };
                (placement.node(self.shared.me).cloned(), apply_version)
            };
            let is_outdated =
                |held: &NodeRecord| held.has_ca != has_ca || held.apply_version < apply_version;
            if let Some(record) = held
                .as_ref()
                .and_then(|held| with_new_addresses(held, &self.record))
            {
                self.record(record).await;
            } else if (held.as_ref()).is_some_and(|held| lacks_keys_or_site(held, &self.record)) {
                self.announce_keys_and_site().await;
            } else if let Some(held) = held.filter(is_outdated) {
                let record = NodeRecord {
                    has_ca,
                    apply_version,
                    ..held
                };
                self.record(record).await;
            } else {
                // The record is current, or this node's replica of the meta shard does not contain
                // the node yet.
                tokio::select! {
                    biased;
                    () = obtained.notified() => {}
                    result = changed.changed() => if result.is_err() {
                        return;
                    },
                }
            }
        }
    }

    async fn announce_keys_and_site(&self) {
        let Some(mut record) = self.shared.view.placement().node(self.shared.me).cloned() else {
            return;
        };
        record.key_fingerprint = self.record.key_fingerprint.clone();
        record.token_key = self.record.token_key.clone();
        record.site = self.record.site.clone();
        self.record(record).await;
    }

    /// Proposes a record, and pauses until this node's replica has it.
    async fn record(&self, record: NodeRecord) {
        let op = meta_command::Op::UpdateNode(UpdateNode {
            node: Some(record.clone()),
        });
        if self.shared.change_meta(op).await.is_err() {
            return sleep(RETRY_PAUSE).await;
        }
        let has_arrived = || self.shared.view.placement().node(self.shared.me) == Some(&record);
        let _ = timeout(RECORD_TIMEOUT, self.shared.view.wait_until(has_arrived)).await;
    }
}

/// Whether the stored record `held` lacks a key that the current record `now` has, or names a
/// different site.
fn lacks_keys_or_site(held: &NodeRecord, now: &NodeRecord) -> bool {
    held.site != now.site
        || (held.key_fingerprint.is_empty() && !now.key_fingerprint.is_empty())
        || (held.token_key.is_empty() && !now.token_key.is_empty())
}

/// The stored record `held`, updated with the current addresses and `follows_all`. `None` if
/// nothing has changed.
fn with_new_addresses(held: &NodeRecord, now: &NodeRecord) -> Option<NodeRecord> {
    let record = NodeRecord {
        quic_addr: now.quic_addr.clone(),
        gossip_addr: now.gossip_addr.clone(),
        quic_name: now.quic_name.clone(),
        gossip_name: now.gossip_name.clone(),
        admin_addr: now.admin_addr.clone(),
        follows_all: now.follows_all,
        ..held.clone()
    };
    (record != *held).then_some(record)
}

#[cfg(test)]
mod tests;
