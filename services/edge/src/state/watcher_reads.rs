//! Reads whose results are shared among watchers: people who read a group without being members.
//! Watchers arrive in crowds, and the group's home would otherwise get a request from each.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::watching::group_of;
use folkmoot_wire::proto::{GetMessages, GroupValue, Messages, Threads};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId};
use prost::Message;
use tokio::time::{Instant, sleep};

use super::Core;
use crate::group_subscriptions::GroupSubscription;
use crate::shared_reads::SharedReads;

/// How long watchers wait for the rows of a new replica on this node. After that, the home serves
/// their reads.
const REPLICA_WAIT: Duration = Duration::from_secs(1);
/// Interval between checks whether a new replica has the group's rows.
const REPLICA_CHECK: Duration = Duration::from_millis(20);

#[derive(Default)]
pub(super) struct WatcherReads {
    keys: SharedReads<String, Option<GroupId>>,
    /// Reads of a group's row, keyed by the group and by whether the read goes to its home.
    values: SharedReads<(GroupId, bool), GroupValue>,
    /// Reads of whether a group admits watchers, for [`Core::confirm_watchable`].
    admissions: SharedReads<GroupId, bool>,
    /// The waits for a replica on this node, for [`Core::follow_for_watchers`].
    replicas: SharedReads<GroupId, Arc<GroupSubscription>>,
    /// Reads of threads, keyed by the group and the range of seqs.
    threads: SharedReads<(GroupId, u64, u64), Threads>,
    /// Reads of messages, keyed by the encoded request, the first visible seq, and the last seq at
    /// this node.
    messages: SharedReads<(Vec<u8>, u64, u64), Messages>,
}

impl Core {
    /// Finds the group to which the application has given this key.
    pub(crate) async fn group_by_key(&self, key: &str) -> Result<Option<GroupId>, Fault> {
        let read = self.cluster_port.group_by_key(key);
        self.watcher_reads.keys.get(key.to_owned(), read).await
    }

    /// Reads a group's row from the nearest replica, or from its home if `at_home`. Returns the
    /// default value if there is no such group.
    pub(crate) async fn shared_value(
        &self,
        group: GroupId,
        at_home: bool,
    ) -> Result<GroupValue, Fault> {
        let read = async {
            let row = match at_home {
                true => self.cluster_port.row_at_home(group, RowKey::Group).await?,
                false => self.cluster_port.row(group, RowKey::Group).await?,
            };
            Ok::<_, Fault>(group_of(row).unwrap_or_default())
        };
        self.watcher_reads.values.get((group, at_home), read).await
    }

    /// Whether a group admits watchers, as a confirmed leader knows it.
    pub(crate) async fn confirm_watchable(&self, group: GroupId) -> Result<bool, Fault> {
        let read = async {
            let row = self
                .cluster_port
                .confirmed_row(group, RowKey::Group)
                .await?;
            Ok::<_, Fault>(group_of(row).is_some_and(|value| value.admits_watchers()))
        };
        self.watcher_reads.admissions.get(group, read).await
    }

    /// Makes this node follow a watchable group, and waits up to [`REPLICA_WAIT`] until its own
    /// replica admits watchers. The node follows the group as long as the returned subscription
    /// exists.
    pub(crate) async fn follow_for_watchers(
        &self,
        group: GroupId,
    ) -> Result<Arc<GroupSubscription>, Fault> {
        let follow = async {
            let subscription = self.subscriptions.subscribe(group).await?;
            let until = Instant::now() + REPLICA_WAIT;
            while Instant::now() < until {
                if self.cluster_port.has_current_copy(&group)
                    && self.shared_value(group, false).await?.admits_watchers()
                {
                    break;
                }
                sleep(REPLICA_CHECK).await;
            }
            Ok::<_, Fault>(Arc::new(subscription))
        };
        self.watcher_reads.replicas.get(group, follow).await
    }

    /// Counts the replies in threads, in a read that watchers share. A replica that lacks the start
    /// of the log asks the home.
    pub(crate) async fn shared_threads(
        &self,
        group: GroupId,
        from: u64,
        to: u64,
    ) -> Result<Threads, Fault> {
        let read = self.cluster_port.threads(group, from, to);
        self.watcher_reads
            .threads
            .get((group, from, to), read)
            .await
    }

    /// Fetches single messages, in a read that watchers share. A read that began before a recall is
    /// not shared with requests after it.
    pub(crate) async fn shared_messages(
        &self,
        group: GroupId,
        wanted: GetMessages,
        visible_from: u64,
    ) -> Result<Messages, Fault> {
        let head = self.cluster_port.head(group).await?.unwrap_or_default();
        let key = (wanted.encode_to_vec(), visible_from, head.seq);
        let read = self.cluster_port.messages(group, wanted, visible_from);
        self.watcher_reads.messages.get(key, read).await
    }
}
