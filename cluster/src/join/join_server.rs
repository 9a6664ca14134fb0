//! Admits new nodes. A node that joins sends a join token and a certificate signing request
//! on one stream, and receives one answer.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_replication::meta::shared_config;
use folkmoot_replication::placement::FOUNDER;
use folkmoot_transport::pki::NodeName;
use folkmoot_transport::{ClusterId, Connection};
use folkmoot_wire::proto::{
    JoinReply, JoinRequest, MetaCommand, MetaState, NodeRecord, RegisterNode, meta_command,
    node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, NodeId, limits};
use prost::Message;
use tokio::time::timeout;

use super::new_regions;
use crate::deps::Joins;
use crate::environment::Clock;
use crate::peers::rpc_client::Class;
use crate::shared::Shared;
use crate::view::ClusterView;

/// A node's certificate is valid for this long.
pub const CERTIFICATE_LIFE: Duration = Duration::from_secs(10 * 365 * 24 * 3600);

/// How long to wait for a token that another node has created to reach this node.
const TOKEN_WAIT: Duration = Duration::from_secs(2);

/// Handles the connection of one node that wants to join.
pub async fn serve(joins: Arc<dyn Joins>, connection: Arc<dyn Connection>) {
    let work = async {
        let mut stream = connection.accept().await.ok()??;
        let frame = stream.rx.recv().await.ok()??;
        let answer = match JoinRequest::decode(frame) {
            Ok(request) => joins.join(request).await,
            Err(_) => Err(Code::MalformedFrame.into()),
        };
        let reply = answer.unwrap_or_else(|fault| JoinReply {
            error: Some(fault.into()),
            ..JoinReply::default()
        });
        // Send the reply in parts: with long word lists, the state exceeds the frame limit for an
        // unknown peer.
        let reply = Bytes::from(reply.encode_to_vec());
        for part in reply.chunks(limits::CLIENT_FRAME_MAX) {
            stream.tx.send(reply.slice_ref(part)).await.ok()?;
        }
        stream.tx.finish().await.ok()
    };
    if timeout(limits::PROPOSE_DEADLINE * 2, work).await.is_err() {
        tracing::warn!(from = %connection.remote(), "a node that wanted to join took too long: closing its connection");
    }
    connection.close(0, "done");
}

/// Refuses every request to join. Used for a cluster that a plain `folkmoot start` has created,
/// which admits no nodes.
struct NoJoins;

#[async_trait]
impl Joins for NoJoins {
    async fn join(&self, _: JoinRequest) -> Result<JoinReply, Fault> {
        Err(Code::JoinRefused.into())
    }

    async fn admit(&self, _: JoinRequest) -> Result<JoinReply, Fault> {
        Err(Code::JoinRefused.into())
    }

    fn ca_key_for(&self, _: NodeId, _: Option<&[u8]>) -> Result<Bytes, Fault> {
        Err(Code::Forbidden.into())
    }
}

/// The hash of a token's secret that the meta shard keeps.
#[must_use]
pub fn token_hash(secret: &str) -> Bytes {
    let hash = blake3::derive_key("folkmoot v1 join token", secret.as_bytes());
    Bytes::copy_from_slice(&hash)
}

/// The cluster's CA as one node has it: with or without the private key. It signs the certificates
/// with which nodes prove their identity.
pub trait Authority: Send + Sync {
    /// Whether this node has the private key.
    fn has_key(&self) -> bool;

    /// The private key; `None`: this node lacks it.
    fn key(&self) -> Option<Bytes>;

    /// The private key of the CA with this certificate (DER), which may not be in use yet.
    fn key_of(&self, _certificate: &[u8]) -> Option<Bytes> {
        None
    }

    /// Stores the private key that another node has sent.
    ///
    /// # Errors
    /// When it is not the key of this CA, or cannot be stored.
    fn keep_key(&self, key: &[u8]) -> Result<(), Fault>;

    /// A certificate (DER) for the key of a signing request.
    ///
    /// # Errors
    /// When the request is invalid, or this node lacks the private key.
    fn issue(
        &self,
        request: &[u8],
        node: NodeId,
        region: &str,
        now: Duration,
    ) -> Result<Bytes, Fault>;

    /// The authority's own certificate (DER).
    fn certificate(&self) -> Bytes;
}

/// How a node answers requests to join.
pub enum Joining {
    /// Refuses every request to join.
    Refused,
    /// Admits nodes if this node has the CA's key, and forwards their requests otherwise.
    Allowed {
        ca: Arc<dyn Authority>,
        cluster: [u8; 16],
        /// Key id (1 byte) and key (32 bytes).
        gossip_key: Bytes,
        clock: Arc<dyn Clock>,
    },
}

impl Joining {
    pub(crate) fn authority(&self) -> Option<Arc<dyn Authority>> {
        match self {
            Self::Refused => None,
            Self::Allowed { ca, .. } => Some(Arc::clone(ca)),
        }
    }

    /// Builds the handler for requests to join.
    pub(crate) fn handler(self, shared: &Arc<Shared>) -> Arc<dyn Joins> {
        match self {
            Self::Refused => Arc::new(NoJoins),
            Self::Allowed {
                ca,
                cluster,
                gossip_key,
                clock,
            } => Arc::new(CaJoins {
                ca,
                cluster,
                gossip_key,
                clock,
                shared: Arc::clone(shared),
            }),
        }
    }
}

/// The other nodes that have the CA's key, without those that gossip reports as dead.
pub(super) fn other_holders(view: &ClusterView, me: NodeId) -> Vec<NodeId> {
    let mut holders = view.placement().ca_holders();
    holders.retain(|holder| *holder != me && view.alive(*holder));
    holders
}

/// Admits nodes with the CA's key of this node, or of another one.
struct CaJoins {
    ca: Arc<dyn Authority>,
    cluster: [u8; 16],
    gossip_key: Bytes,
    clock: Arc<dyn Clock>,
    shared: Arc<Shared>,
}

impl CaJoins {
    /// Forwards a request to the holders of the CA's key, one after another. Repeating a request is
    /// safe, because it gets the same node id.
    async fn forward(&self, request: JoinRequest) -> Result<JoinReply, Fault> {
        // Check the token first, so that requests with unknown tokens cannot use up this node's
        // calls to other nodes.
        if !wait_for_token(&self.shared.view, &token_hash(&request.token)).await {
            return Err(not_known_yet());
        }
        let mut detail = "no live node has the key of the cluster's CA".to_owned();
        for holder in other_holders(&self.shared.view, self.shared.me) {
            let request = node_request::Request::Join(request.clone());
            let deadline = limits::PROPOSE_DEADLINE;
            let peers = &self.shared.peers;
            let call = peers.call_living(holder, Class::Live, request, deadline);
            let fault = match call.await {
                Ok(node_reply::Reply::Joined(mut reply)) => match reply.error.take() {
                    None => return Ok(reply),
                    Some(error) => Fault::from(&error),
                },
                Ok(_) => Code::Internal.into(),
                Err(fault) => fault,
            };
            if !fault.code.temporary() {
                return Err(fault);
            }
            detail = format!("node {holder}, which has the CA's key: {fault}");
        }
        Err(Fault::new(Code::Unavailable, detail))
    }

    fn now(&self) -> Duration {
        Duration::from_millis(self.clock.wall_ms())
    }

    /// Checks a request before it reaches the log of the meta shard: its size, its token and its
    /// region. The meta shard checks the token again.
    async fn check(&self, record: &NodeRecord, hash: &[u8]) -> Result<(), Fault> {
        if record.encoded_len() > limits::NODE_RECORD_MAX {
            return Err(Code::TooLarge.into());
        }
        // A certificate can only name a valid region.
        NodeName::new(ClusterId(self.cluster), FOUNDER, &record.region)
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
        match wait_for_token(&self.shared.view, hash).await {
            true => {}
            // Only the leader can be sure: another node may not have received the token yet.
            false if self.shared.meta.leads() => return Err(Code::JoinTokenUnknown.into()),
            false => return Err(not_known_yet()),
        }
        // This check follows that of the token, so that only a token's owner learns the names of
        // regions.
        if let Some(region) = self.shared.view.region_in_other_case(&record.region) {
            let detail = format!(
                "the cluster already has the region {region:?}: use this name instead of {:?}",
                record.region
            );
            return Err(Fault::new(Code::UnknownRegion, detail));
        }
        let placement = self.shared.view.placement();
        new_regions::check_consent(placement.state(), &record.region, self.clock.wall_ms())
    }
}

/// Checks that a node with `votes = off` may join: its region must have its shards and, if
/// `needs_bucket` is set, the cluster's shared configuration must have `s3_bucket`.
fn check_without_votes(
    state: &MetaState,
    node: &NodeRecord,
    needs_bucket: bool,
) -> Result<(), Fault> {
    let mut regions = state.regions.iter();
    let has_shards = regions.any(|it| it.name == node.region && it.made && it.heir == 0);
    let lack = if !has_shards {
        "a region that has its shards: start its nodes with votes first"
    } else if needs_bucket && !shared_config::values(state).contains_key("s3_bucket") {
        "`s3_bucket`, or its uploads would go with it: set it on all nodes, or share it with `folkmoot config set`"
    } else {
        return Ok(());
    };
    let detail = format!("a node with `votes = off` needs {lack}");
    Err(Fault::new(Code::Invalid, detail))
}

/// Waits until this node knows the join token with this hash. Returns false on a timeout.
async fn wait_for_token(view: &ClusterView, hash: &[u8]) -> bool {
    let known = view.wait_until(|| has_token(view, hash));
    timeout(TOKEN_WAIT, known).await.is_ok()
}

fn lacks_key() -> Fault {
    Fault::new(Code::Unavailable, "this node lacks the key of the CA")
}

fn not_known_yet() -> Fault {
    let detail = "the join token is not known here yet: try again, or create a new token";
    Fault::new(Code::Unavailable, detail)
}

/// Whether the token with this `hash` is used up for the node with the public key `key`. It is not
/// if that node has already joined, so that it can repeat its request.
fn is_used(view: &ClusterView, hash: &[u8], key: &Bytes) -> bool {
    let placement = view.placement();
    let mut tokens = placement.state().tokens.iter();
    let used = tokens.any(|token| token.used && token.hash == hash);
    used && !placement.nodes().any(|(_, node)| node.public_key == key)
}

fn has_token(view: &ClusterView, hash: &[u8]) -> bool {
    let placement = view.placement();
    let mut tokens = placement.state().tokens.iter();
    tokens.any(|token| token.hash == hash)
}

#[async_trait]
impl Joins for CaJoins {
    async fn join(&self, request: JoinRequest) -> Result<JoinReply, Fault> {
        match self.ca.has_key() {
            true => self.admit(request).await,
            false => self.forward(request).await,
        }
    }

    fn ca_key_for(&self, node: NodeId, certificate: Option<&[u8]>) -> Result<Bytes, Fault> {
        if !self.shared.view.placement().should_have_ca(node) {
            let detail = "only voters of the meta shard get the key of the CA";
            return Err(Fault::new(Code::Forbidden, detail));
        }
        let key = match certificate {
            Some(certificate) => self.ca.key_of(certificate),
            None => self.ca.key(),
        };
        let key = key.ok_or_else(lacks_key)?;
        tracing::info!(node = node.0, "giving the key of the CA to a node");
        Ok(key)
    }

    async fn admit(&self, request: JoinRequest) -> Result<JoinReply, Fault> {
        if !self.ca.has_key() {
            return Err(lacks_key());
        }
        let Some(record) = request.node.or(request.node_without_votes) else {
            return Err(Fault::new(Code::Invalid, "a join names the node"));
        };
        let hash = token_hash(&request.token);
        self.check(&record, &hash).await?;
        if record.no_votes {
            check_without_votes(
                self.shared.view.placement().state(),
                &record,
                request.needs_shared_bucket,
            )?;
        }
        let key = Bytes::copy_from_slice(blake3::hash(&request.csr).as_bytes());
        if is_used(&self.shared.view, &hash, &key) {
            return Err(Code::JoinTokenUsed.into());
        }
        let command = MetaCommand {
            now_ms: self.clock.wall_ms(),
            op: Some(meta_command::Op::Register(RegisterNode {
                node: Some(record),
                token_hash: hash,
                public_key: key,
                shards: request.shards,
                voters: request.voters,
                goal: request.goal,
            })),
        };
        let outcome = self.shared.router.meta(&self.shared.meta, command).await?;
        let id = NodeId(outcome.node);
        // Another node may have applied the command first.
        let known = self.shared.view.wait_for_version(outcome.version);
        let _ = timeout(limits::RPC_DEADLINE, known).await;
        let placement = self.shared.view.placement();
        let record = placement.node(id).ok_or(Code::Unavailable)?;
        // A node that repeats its request receives the same id, unless it has left.
        if record.left {
            return Err(Code::JoinTokenUsed.into());
        }
        let region = &record.region;
        let ca_certificate = self.ca.certificate();
        let certificate = self.ca.issue(&request.csr, id, region, self.now())?;
        if ca_certificate != self.ca.certificate() {
            return Err(Fault::new(Code::Unavailable, "the CA has just changed"));
        }
        tracing::info!(node = id.0, region, "a node joined");
        Ok(JoinReply {
            node: id.0,
            certificate,
            ca_certificate,
            cluster: Bytes::copy_from_slice(&self.cluster),
            gossip_key: self.gossip_key.clone(),
            meta: Some((**placement.state()).clone()),
            error: None,
        })
    }
}
