//! Gives the events of groups to other systems: the hooks that an operator has added.
//!
//! The meta shard has the list of hooks. Each node turns it into consumers of the event stream, which
//! then gives them the events of the shards that this node leads.

mod consumer;
mod event_json;
mod group;
mod kafka;
mod nats;
mod reads;
mod row_events;
mod sender;
mod server;
mod subs;
mod target;
mod unread;
mod wanted;
mod webhook;

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_outgoing::reqwest::Url;
use folkmoot_outgoing::{Caller, Networks, Reach, SigningKey};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::call_log::{CallLog, LastCalls};
use folkmoot_ports::events::{ConsumerId, Consumers, check_hook};
use folkmoot_wire::hooks::{ROWS_BIT, UNREAD_BIT};
use folkmoot_wire::proto::Hook;
use folkmoot_wire::{Fault, GroupId, limits};

pub use event_json::{event_name, event_names};
use kafka::Kafka;
use nats::Nats;
use sender::Sender;
use server::{ANSWER_WAIT, Server, invalid};
use subs::Subs;
use target::Target;
use unread::Unread;
use wanted::Wanted;
use webhook::Webhook;

/// The error message for a hook's URL that is malformed or has an unsupported scheme.
const EXPECTED: &str =
    "the address must begin with https://, http://, nats://, nats+tls://, kafka:// or kafka+tls://";

/// The hooks of the cluster, on this node.
pub struct Hooks {
    cluster_port: Arc<dyn ClusterPort>,
    consumers: Arc<Consumers>,
    subs: Arc<Subs>,
    caller: Caller,
    networks: Networks,
    calls: Arc<CallLog<ConsumerId>>,
}

impl Hooks {
    /// Prepares the hooks. They may reach public addresses and those in `networks`.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn new(
        cluster_port: Arc<dyn ClusterPort>,
        consumers: Arc<Consumers>,
        networks: Networks,
    ) -> Result<Self, folkmoot_outgoing::reqwest::Error> {
        Ok(Self {
            subs: Arc::new(Subs::new(Arc::clone(&cluster_port))),
            cluster_port,
            consumers,
            caller: Caller::new(Reach::Public(networks.clone()), ANSWER_WAIT)?,
            networks,
            calls: Arc::default(),
        })
    }

    /// Checks a hook that an operator wants to add, and gives it a secret.
    ///
    /// # Errors
    /// `invalid` with the reason.
    pub fn prepare(&self, url: &str, kinds: Vec<String>, groups: &[String]) -> Result<Hook, Fault> {
        if url.len() > limits::HOOK_URL_MAX {
            let most = limits::HOOK_URL_MAX;
            return Err(invalid(format!("the URL has more than {most} bytes")));
        }
        if let Some(unknown) = kinds.iter().find(|kind| !event_names().any(|n| n == *kind)) {
            let known: Vec<&str> = event_names().collect();
            let known = known.join(", ");
            return Err(invalid(format!(
                "there is no kind {unknown}, only: {known}"
            )));
        }
        let groups = groups.iter().map(|group| {
            let group: GroupId = group.parse().map_err(|_| {
                invalid(format!(
                    "{group} is not the id of a group: see `folkmoot group ls`"
                ))
            })?;
            Ok(group.to_bytes())
        });
        server::check_login(&url.parse().map_err(|_| invalid(EXPECTED))?)?;
        let mut random = [0; 32];
        self.cluster_port.random(&mut random);
        let hook = Hook {
            url: url.to_owned(),
            secret: SigningKey::secret(&random),
            kinds,
            groups: groups.collect::<Result<_, Fault>>()?,
            ..Hook::default()
        };
        self.sender(&hook).map(|_| hook)
    }

    /// Keeps the event stream's consumers in step with the list of hooks. Runs until the future is
    /// dropped.
    pub async fn run(self: Arc<Self>) {
        // The hooks that have a consumer, and whether they work.
        let mut known: BTreeMap<ConsumerId, bool> = BTreeMap::new();
        loop {
            let placement = self.cluster_port.placement();
            let hooks = placement.state().hooks.as_ref();
            let hooks = hooks.map_or(&[][..], |hooks| &hooks.hooks);
            let is_paused = folkmoot_ports::restored::is_paused(placement.state());
            let is_on = |hook: &&Hook| hook.off.is_empty() && !is_paused;
            known.retain(|id, _| {
                let stays = hooks.iter().filter(is_on).any(|hook| hook.id == *id);
                if !stays {
                    for bit in [0, ROWS_BIT, UNREAD_BIT] {
                        self.consumers.remove(*id | bit);
                    }
                }
                stays
            });
            for hook in hooks.iter().filter(is_on) {
                let now_ms = self.cluster_port.wall_ms();
                let works = check_hook(placement.state(), hook.id, now_ms).is_ok();
                // When a paused hook resumes, its consumer is replaced, so that it starts at once
                // instead of waiting for the next retry.
                let worked = known.insert(hook.id, works);
                if worked.is_some_and(|worked| worked || !works) {
                    continue;
                }
                match self.sender(hook) {
                    Ok(sender) => self.add_consumers(hook, Arc::new(sender)),
                    Err(fault) => {
                        self.calls.note(hook.id, now_ms, Some(&fault.detail));
                        tracing::error!(hook = hook.id, %fault, "this node cannot use the hook, so its events wait: remove the hook, or change the configuration of this node and restart it");
                    }
                }
            }
            let version = placement.state().version;
            self.cluster_port.placement_newer_than(version).await;
        }
    }

    /// Adds the consumers that the hook's kinds of events need.
    fn add_consumers(&self, hook: &Hook, sender: Arc<Sender>) {
        if !sender.wanted.rows.is_empty() {
            let rows: Arc<Sender> = Arc::clone(&sender);
            self.consumers.add(hook.id | ROWS_BIT, rows);
        }
        if let Some(seconds) = hook.unread_after() {
            let unread = Unread {
                hook: Arc::clone(&sender),
                after_ms: u64::from(seconds) * 1_000,
            };
            self.consumers.add(hook.id | UNREAD_BIT, Arc::new(unread));
        }
        self.consumers.add(hook.id, sender);
    }

    /// The outcomes of this node's most recent deliveries to each hook.
    #[must_use]
    pub fn last_calls(&self) -> Vec<(ConsumerId, LastCalls)> {
        self.calls.range(..)
    }

    /// Sends a hook one event of the type `folkmoot.test`.
    ///
    /// # Errors
    /// Why the other system has not taken it.
    pub async fn test(&self, hook: &Hook) -> Result<(), Fault> {
        self.sender(hook)?.test().await
    }

    fn sender(&self, hook: &Hook) -> Result<Sender, Fault> {
        Ok(Sender {
            wanted: Wanted::of(hook),
            subs: Arc::clone(&self.subs),
            target: self.target(hook)?,
            calls: Arc::clone(&self.calls),
            cluster_port: Arc::clone(&self.cluster_port),
        })
    }

    fn target(&self, hook: &Hook) -> Result<Arc<dyn Target>, Fault> {
        let url: Url = hook.url.parse().map_err(|_| invalid(EXPECTED))?;
        let server = |default_port| Server::parse(&url, default_port, &self.networks);
        match url.scheme() {
            "nats" | "nats+tls" => Ok(Arc::new(Nats::new(hook.id, server(nats::PORT)?))),
            "kafka" | "kafka+tls" => Ok(Arc::new(Kafka::new(server(kafka::PORT)?))),
            "https" | "http" => {
                let (port, caller) = (Arc::clone(&self.cluster_port), self.caller.clone());
                Ok(Arc::new(Webhook::new(port, caller, hook)?))
            }
            _ => Err(invalid(EXPECTED)),
        }
    }
}
