//! Posts events to an address, one at a time for each group.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_outgoing::reqwest::{StatusCode, Url};
use folkmoot_outgoing::{Caller, SigningKey};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::events::ConsumerId;
use folkmoot_wire::proto::{ChangeHook, Hook, meta_command};
use folkmoot_wire::{Fault, GroupId};
use serde_json::Value;
use tokio::sync::Semaphore;

use crate::server::{invalid, unavailable};
use crate::target::Target;

/// Maximum number of concurrent requests from one node to one webhook.
const AT_ONCE: usize = 32;
/// Maximum delay before a retry that the receiver can ask for.
const RETRY_MAX: Duration = Duration::from_hours(1);

/// Another system that receives signed calls.
pub(crate) struct Webhook {
    cluster_port: Arc<dyn ClusterPort>,
    caller: Caller,
    hook: ConsumerId,
    url: Url,
    key: SigningKey,
    /// Limits the concurrent requests to `AT_ONCE`.
    permits: Semaphore,
}

impl Webhook {
    /// Creates the target for a hook's URL. Fails with `invalid` if this node may not call that
    /// URL, or the hook's secret is malformed.
    pub(crate) fn new(
        port: Arc<dyn ClusterPort>,
        caller: Caller,
        hook: &Hook,
    ) -> Result<Self, Fault> {
        Ok(Self {
            url: caller.check(&hook.url).map_err(invalid)?,
            key: SigningKey::parse(&hook.secret).map_err(invalid)?,
            cluster_port: port,
            caller,
            hook: hook.id,
            permits: Semaphore::new(AT_ONCE),
        })
    }

    /// Switches the hook off in the meta shard, after its receiver has answered with 410 Gone.
    async fn switch_off(&self) {
        let hook = self.hook;
        let change = ChangeHook {
            id: hook,
            off: "the address answered with 410 Gone".to_owned(),
        };
        let change = meta_command::Op::ChangeHook(change);
        match self.cluster_port.change_cluster(change).await {
            Ok(_) => {
                tracing::warn!(
                    hook,
                    "switched the hook off, because its address answered with 410 Gone"
                );
            }
            Err(fault) => {
                tracing::warn!(hook, %fault, "cannot switch off the hook now, whose address answered with 410 Gone: trying again");
            }
        }
    }
}

#[async_trait]
impl Target for Webhook {
    async fn send(&self, _: &GroupId, id: &str, event: Value) -> Result<(), Fault> {
        let place = self.permits.acquire().await;
        let body = event.to_string();
        let answer = self.caller.signed(&self.url, &self.key, id, body).await;
        drop(place);
        let answer = answer.map_err(unavailable)?;
        let status = answer.status();
        if status.is_success() {
            return Ok(());
        }
        if status == StatusCode::GONE {
            self.switch_off().await;
        }
        let why = match status.is_redirection() {
            true => format!("it answered with {status}, and hooks do not follow redirects"),
            false => format!("it answered with {status}"),
        };
        let wait = answer.retry_after().unwrap_or_default().min(RETRY_MAX);
        Err(unavailable(why).retry_after(wait.as_millis() as u64))
    }
}
