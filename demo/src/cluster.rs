//! The nodes of a cluster, as the clients of a replay need to know them.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use folkmoot_transport::Fingerprint;
use folkmoot_wire::NodeId;
use serde_json::json;
use tokio::time::timeout;

use folkmoot_ops::AdminClient;

/// Timeout of a request for a token. A node that is paused or cut off accepts a request and never
/// answers.
const TOKEN_WAIT: Duration = Duration::from_secs(30);

/// The addresses and the data folder of a node.
pub struct Place {
    /// Name of the node, such as `eu-1`.
    pub name: String,
    /// Index of its region in [`crate::regions::NAMES`].
    pub region: usize,
    /// Its data folder.
    pub folder: PathBuf,
    /// Address for clients in the same region, without a simulated delay.
    pub listen: SocketAddr,
    /// Address from which the node sends gossip.
    pub gossip: SocketAddr,
    /// Address of its admin API.
    pub admin: SocketAddr,
    /// Client of its admin API.
    pub api: AdminClient,
}

/// A running node.
pub struct Member {
    /// Its addresses and its data folder.
    pub place: Place,
    /// Its number in the cluster.
    pub id: NodeId,
    /// Fingerprint of its certificate for clients.
    pub fingerprint: Fingerprint,
    /// Where browsers on this machine reach the chat app, if the node serves it there.
    pub local_http: Option<SocketAddr>,
}

impl Member {
    /// Asks a running node for its number and its certificate.
    ///
    /// # Errors
    /// When the node does not answer, or its answer lacks one of them.
    pub async fn of(place: Place) -> anyhow::Result<Self> {
        let status = place.api.get("/v1/status").await?;
        let id = status["node"]
            .as_u64()
            .and_then(|id| u32::try_from(id).ok());
        let fingerprint = status["certificate"]
            .as_str()
            .context("the node's status has no `certificate`")?;
        let local_http = status["local_http"].as_str();
        Ok(Self {
            local_http: local_http.and_then(|addr| addr.parse().ok()),
            id: NodeId(id.context("the node's status has no `node`")?),
            fingerprint: fingerprint
                .parse()
                .context("the node's status has an invalid `certificate`")?,
            place,
        })
    }
}

/// A running cluster.
pub struct Cluster {
    /// The cluster's id, in hex.
    pub id: String,
    /// Number of regions.
    pub regions: usize,
    /// Number of nodes in each region.
    pub per_region: usize,
    /// All nodes, sorted by region.
    pub members: Vec<Member>,
}

impl Cluster {
    /// A cluster of these nodes. Each region must have the same number of nodes.
    ///
    /// # Errors
    /// When the first node does not answer.
    pub async fn of(regions: usize, members: Vec<Member>) -> anyhow::Result<Self> {
        let first = members.first().context("a cluster has at least one node")?;
        let status = first.place.api.get("/v1/status").await?;
        let id = status["cluster"]
            .as_str()
            .context("the node's status has no `cluster`")?;
        Ok(Self {
            id: id.to_owned(),
            regions,
            per_region: members.len() / regions.max(1),
            members,
        })
    }

    /// The nodes of a region.
    #[must_use]
    pub fn of_region(&self, region: usize) -> &[Member] {
        let from = region * self.per_region;
        &self.members[from..from + self.per_region]
    }

    /// Asks a node for a client token for the user `subject`.
    ///
    /// # Errors
    /// When the node refuses, or does not answer in time.
    pub async fn token(&self, member: &Member, subject: &str) -> anyhow::Result<String> {
        let request = json!({ "subject": subject });
        let Place { api, name, .. } = &member.place;
        let answer = timeout(TOKEN_WAIT, api.post("/v1/client-token", &request))
            .await
            .with_context(|| format!("{name} did not answer a request for a token"))??;
        let token = answer["token"]
            .as_str()
            .context("the node returned no token")?;
        Ok(token.to_owned())
    }
}
