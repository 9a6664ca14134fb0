//! Turns requests into commands. A request that is retried with the same `Idempotency-Key` takes
//! effect only once, because its commands get the same ids, which the group remembers.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::moderation::{self, ModerationService};
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::proto::{Append, Committed, ForApplication, IncomingWebhook, command, outcome};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, limits};

use crate::{Api, Application, Failure};

/// Maximum length of an `Idempotency-Key`, in bytes.
const KEY_MAX: usize = 255;
/// Length of the periods into which time is divided for idempotency keys. All command ids derived
/// from keys in one period have the same timestamp. A key stays valid until the end of the
/// following period.
const KEY_PERIOD_MS: u64 = Duration::from_secs(24 * 3600).as_millis() as u64;

/// An application's request to change something, with its idempotency key if it has one.
#[derive(Debug, Clone)]
pub(crate) struct Attempt {
    pub(crate) application: Application,
    /// Hash of the `Idempotency-Key`, the path, and the name of the application.
    key: Option<blake3::Hash>,
}

impl<S: Send + Sync> FromRequestParts<S> for Attempt {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Failure> {
        let application = parts.extensions.get::<Application>();
        let application = application.ok_or(Code::Internal)?.clone();
        let key = match parts.headers.get("idempotency-key") {
            None => None,
            Some(key) if (1..=KEY_MAX).contains(&key.len()) => {
                let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 idempotency key");
                for part in [application.name.as_bytes(), parts.uri.path().as_bytes()] {
                    hasher.update(&part.len().to_be_bytes());
                    hasher.update(part);
                }
                hasher.update(key.as_bytes());
                Some(hasher.finalize())
            }
            Some(_) => {
                let message = format!("Idempotency-Key: must have 1 to {KEY_MAX} bytes");
                return Err(Failure::invalid(message));
            }
        };
        Ok(Self { application, key })
    }
}

impl Attempt {
    /// Returns bytes that are the same for every retry with this idempotency key, or random bytes
    /// if there is no key.
    pub(crate) fn unique(&self, api: &Api) -> [u8; 32] {
        match &self.key {
            Some(key) => *key.as_bytes(),
            None => {
                let mut random = [0; 32];
                api.cluster_port.random(&mut random);
                random
            }
        }
    }

    /// Returns this attempt without its idempotency key, so that its commands get new ids on every
    /// retry.
    pub(crate) fn without_key(self) -> Self {
        Self { key: None, ..self }
    }

    /// The device id in this application's entries. It is a hash of the application's name, so that
    /// its command ids do not collide with those of other clients.
    fn device(&self) -> u64 {
        hash_prefix(blake3::hash(self.application.name.as_bytes()).as_bytes())
    }
}

/// Gives a new append its message id and its salt.
pub(crate) fn with_id_and_salt(
    cluster_port: &dyn ClusterPort,
    append: Append,
) -> Result<Append, Fault> {
    let (hlc, node) = (cluster_port.stamp()?, cluster_port.node());
    let mut salt = [0; SALT_LEN];
    cluster_port.random(&mut salt);
    Ok(Append {
        id: MessageId { hlc, node }.to_bytes(),
        salt: Bytes::copy_from_slice(&salt),
        ..append
    })
}

/// Returns the first 8 bytes of a hash as a number.
pub(crate) fn hash_prefix(hash: &[u8; 32]) -> u64 {
    let mut bytes = [0; 8];
    bytes.copy_from_slice(&hash[..8]);
    u64::from_be_bytes(bytes)
}

impl Api {
    /// Builds a command of `attempt`. `index` is its index among the attempt's commands. If
    /// `append` has neither `sender` nor `sender_name`, the entry gets the application's name.
    pub(crate) fn command(
        &self,
        attempt: &Attempt,
        index: u64,
        append: Append,
    ) -> Result<command::Op, Fault> {
        let cluster_port = &self.cluster_port;
        let (id, earlier) = match attempt.key {
            None => {
                let unique = hash_prefix(&attempt.unique(self));
                (ClientMsgId::new(cluster_port.stamp()?, unique), None)
            }
            Some(key) => {
                let keyed = blake3::keyed_hash(key.as_bytes(), &index.to_be_bytes());
                let unique = hash_prefix(keyed.as_bytes());
                let begin = cluster_port.wall_ms() / KEY_PERIOD_MS * KEY_PERIOD_MS;
                let at = |ms| ClientMsgId::new(Hlc::from_parts(ms, 0), unique);
                (at(begin), Some(at(begin.saturating_sub(KEY_PERIOD_MS))))
            }
        };
        let append = Append {
            device: attempt.device(),
            client_msg_id: id.to_bytes(),
            sender_name: match append.sender_name.is_empty() && append.sender.is_empty() {
                true => attempt.application.name.clone(),
                false => append.sender_name.clone(),
            },
            ..with_id_and_salt(&**cluster_port, append)?
        };
        Ok(command::Op::ForApplication(ForApplication {
            append: Some(append),
            earlier_id: earlier.map(|id| id.to_bytes()).unwrap_or_default(),
            key_name: attempt.application.name.clone(),
            ..ForApplication::default()
        }))
    }

    /// Runs a command. Returns its entry, or `None` if there was nothing to change.
    pub(crate) async fn commit(
        &self,
        attempt: &Attempt,
        group: GroupId,
        append: Append,
    ) -> Result<Option<Committed>, Fault> {
        self.commit_at(attempt, 0, group, append).await
    }

    /// Like [`Api::commit`], for one of several commands. `index` is its index among them.
    pub(crate) async fn commit_at(
        &self,
        attempt: &Attempt,
        index: u64,
        group: GroupId,
        append: Append,
    ) -> Result<Option<Committed>, Fault> {
        let op = self.command(attempt, index, append)?;
        match self.propose(group, op).await?.result {
            Some(outcome::Result::Committed(committed)) => Ok(Some(committed)),
            _ => Ok(None),
        }
    }
}

/// Posts a message from a webhook or a bot. Such a message has a sender name, but no sending user.
/// Bots pass `IncomingWebhook::default()` as `webhook`.
pub(crate) async fn post(
    cluster_port: &dyn ClusterPort,
    service: Option<&Arc<dyn ModerationService>>,
    group: GroupId,
    message: Append,
    webhook: IncomingWebhook,
) -> Result<(), Fault> {
    let (length, most) = (message.body.len(), limits::BODY_MAX);
    if length > most {
        let detail = format!("the message has {length} bytes, at most {most}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let post = command::Op::ForApplication(ForApplication {
        append: Some(with_id_and_salt(cluster_port, message)?),
        webhook_name: webhook.name,
        webhook_by: webhook.by,
        ..ForApplication::default()
    });
    moderation::propose(cluster_port, service, group, "", post)
        .await
        .map(drop)
}
