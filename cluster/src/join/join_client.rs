//! Joins a cluster: the join token, and the request to a node of the cluster.

use std::fmt;
use std::net::SocketAddr;
use std::str::FromStr;
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_transport::{Dial, Fingerprint};
use folkmoot_wire::proto::{
    AddToken, Creator, JoinReply, JoinRequest, JoinToken as StoredToken, meta_command,
};
use folkmoot_wire::{Fault, limits};
use prost::Message;
use tokio::time::{sleep, timeout};

use crate::environment::{Names, Random};
use crate::join::join_server::token_hash;

const PREFIX: &str = "fmj1_";
/// Length of a token: the prefix, the fingerprint of the CA, `_` and the secret.
const TOKEN_LENGTH: usize = PREFIX.len() + 43 + 1 + 32;
/// Number of rounds through all given nodes before a join fails. `PAUSE` lies between two rounds.
const ATTEMPTS: usize = 5;
const PAUSE: Duration = Duration::from_secs(1);

/// Admits one node. The fingerprint of the CA proves the cluster to the node, and the secret
/// proves the node to the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinToken {
    /// The fingerprint of the CA's certificate.
    pub ca: Fingerprint,
    secret: String,
}

impl JoinToken {
    /// A new token for the cluster of this CA.
    #[must_use]
    pub fn generate(ca: Fingerprint, random: &dyn Random) -> Self {
        let mut secret = [0; 16];
        random.fill(&mut secret);
        Self::new(ca, secret)
    }

    /// The token with this secret.
    #[must_use]
    pub fn new(ca: Fingerprint, secret: [u8; 16]) -> Self {
        Self {
            ca,
            secret: hex::encode(secret),
        }
    }

    /// The change that lets one node join with this token until `expires_ms`.
    pub(crate) fn registration(
        &self,
        region: &str,
        expires_ms: u64,
        by: Option<Creator>,
    ) -> meta_command::Op {
        meta_command::Op::AddToken(AddToken {
            token: Some(StoredToken {
                hash: token_hash(&self.secret),
                expires_ms,
                used: false,
                region: region.to_owned(),
                by,
            }),
        })
    }

    /// The part that the joining node sends.
    #[must_use]
    pub fn secret(&self) -> &str {
        &self.secret
    }
}

impl fmt::Display for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{PREFIX}{}_{}",
            URL_SAFE_NO_PAD.encode(self.ca.0),
            self.secret
        )
    }
}

impl FromStr for JoinToken {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> anyhow::Result<Self> {
        let wrong = || {
            anyhow!(
                "the join token is incomplete or damaged: it has {} characters, and a token has {TOKEN_LENGTH}. Copy it again, or create one with `folkmoot token create`",
                text.trim().chars().count()
            )
        };
        let Some(rest) = text.trim().strip_prefix(PREFIX) else {
            bail!(
                "invalid join token: a token begins with {PREFIX}. Create one with `folkmoot token create`"
            );
        };
        // The base64url of the fingerprint can contain `_`, but its length is fixed.
        let (ca, secret) = rest.split_at_checked(43).ok_or_else(wrong)?;
        let secret = secret.strip_prefix('_').ok_or_else(wrong)?;
        let ca = URL_SAFE_NO_PAD.decode(ca).map_err(|_| wrong())?;
        let ca = <[u8; 32]>::try_from(ca.as_slice()).map_err(|_| wrong())?;
        if secret.len() != 32 {
            return Err(wrong());
        }
        Ok(Self {
            ca: Fingerprint(ca),
            secret: secret.to_owned(),
        })
    }
}

/// Asks the nodes `through` to admit this node, one after another and several times.
///
/// # Errors
/// When a node refuses the request, or no node answers.
pub async fn ask(
    dial: &dyn Dial,
    names: &dyn Names,
    through: &[String],
    ca: Fingerprint,
    request: &JoinRequest,
) -> anyhow::Result<JoinReply> {
    let mut last = anyhow!("no node to join through was given");
    for attempt in 0..ATTEMPTS {
        if attempt > 0 {
            sleep(PAUSE).await;
        }
        // Names are resolved again in each attempt, because addresses can change.
        for name in through {
            let addrs = match names.resolve(name).await {
                Ok(addrs) => addrs,
                Err(error) => {
                    last = error;
                    continue;
                }
            };
            for addr in addrs {
                let attempt = attempt + 1;
                tracing::info!("trying to join through {addr}: attempt {attempt} of {ATTEMPTS}");
                match ask_one(dial, addr, ca, request).await {
                    Ok(reply) => match reply.error {
                        None => return Ok(reply),
                        Some(error) if !error.temporary => {
                            bail!("{name} refused the join: {}", Fault::from(&error));
                        }
                        Some(error) => last = anyhow!("{name}: {}", Fault::from(&error)),
                    },
                    Err(error) => last = error.context(format!("joining through {name}")),
                }
                tracing::warn!("{last:#}");
            }
        }
    }
    Err(last)
}

async fn ask_one(
    dial: &dyn Dial,
    addr: SocketAddr,
    ca: Fingerprint,
    request: &JoinRequest,
) -> anyhow::Result<JoinReply> {
    let work = async {
        let connection = dial.dial_join(addr, ca).await?;
        let mut stream = connection.open().await?;
        stream.tx.send(request.encode_to_vec().into()).await?;
        let mut reply = Vec::new();
        // A frame of the maximum size means that more of the reply may follow.
        while let Some(part) = stream.rx.recv().await? {
            reply.extend_from_slice(&part);
            if part.len() < limits::CLIENT_FRAME_MAX || reply.len() >= limits::NODE_FRAME_MAX {
                break;
            }
        }
        anyhow::ensure!(!reply.is_empty(), "the node closed without an answer");
        Ok::<_, anyhow::Error>(JoinReply::decode(&reply[..])?)
    };
    timeout(limits::PROPOSE_DEADLINE * 2, work)
        .await
        .context("no answer in time")?
}

#[cfg(test)]
mod tests;
