//! Joins a cluster: sends a token and a signing request, and stores the certificate in a new data
//! folder.

use std::net::SocketAddr;

use anyhow::{Context, bail};
use folkmoot_transport::{NodeKey, QuicConfig, QuicEndpoint, QuicOptions};
use folkmoot_wire::proto::{JoinRequest, NodeRecord};
use prost::Message;

use super::sockets::{Addresses, SystemNames};
use crate::config::Config;
use crate::join_secret::JoinSecret;
use folkmoot_cluster::join::{JoinToken, ask};
use folkmoot_ops::data_folder::{Folder, Identity, Kind, pem};

/// Joins through one of these nodes, and creates the data folder.
pub(super) async fn join(
    config: &Config,
    folder: &Folder,
    through: &[String],
    at: &Addresses,
) -> anyhow::Result<Identity> {
    let token: JoinToken = match (config.optional("token"), JoinSecret::of(config)?) {
        (Some(token), _) => token.parse()?,
        (None, Some(secret)) => secret.fetch_token(through).await?,
        (None, None) => bail!(
            "a new node needs a token to join: run `folkmoot token create` on a node of the cluster"
        ),
    };
    let key = NodeKey::generate()?;
    let mut identity = Identity {
        cluster: String::new(),
        node: 0,
        region: config.new_region()?.to_owned(),
        name: config.text("name").to_owned(),
        kind: Kind::Cluster,
        founder: false,
        gossip_key: String::new(),
        jwt_secret: String::new(),
    };
    let request = request(config, &token, &key, record(config, &identity, at))?;
    let dial = QuicEndpoint::bind(QuicConfig {
        bind: SocketAddr::new(at.listen.ip(), 0),
        edge: None,
        identity: None,
        trust: None,
        options: QuicOptions::default(),
    })?;
    // Check the folder first, because the cluster counts on every node that it has admitted.
    folder.try_out()?;
    let reply = ask(&*dial, &SystemNames, through, token.ca, &request).await;
    let reply = reply.map_err(|error| match format!("{error:#}") {
        text if text.contains("UnknownIssuer") => error.context(
            "the token is for another cluster, or from before `folkmoot ca rotate`: create a new one",
        ),
        _ => error,
    })?;
    identity.cluster = hex::encode(&reply.cluster);
    identity.node = reply.node;
    identity.gossip_key = hex::encode(&reply.gossip_key);
    if identity.name.is_empty() {
        identity.name = format!("{}-{}", identity.region, reply.node);
    }
    folder.begin(&identity)?;
    folder.write(
        "ca.crt",
        pem("CERTIFICATE", &reply.ca_certificate).as_bytes(),
    )?;
    folder.write(
        "node.crt",
        pem("CERTIFICATE", &reply.certificate).as_bytes(),
    )?;
    folder.write("node.key", key.to_pem().as_bytes())?;
    let meta = reply
        .meta
        .context("the reply does not describe the cluster")?;
    folder.write("meta.first", &meta.encode_to_vec())?;
    folder.complete()?;
    tracing::info!(
        node = identity.node,
        region = identity.region,
        "joined the cluster"
    );
    Ok(identity)
}

fn request(
    config: &Config,
    token: &JoinToken,
    key: &NodeKey,
    node: NodeRecord,
) -> anyhow::Result<JoinRequest> {
    let survive = config.survive()?;
    let votes = config.is_on("votes");
    Ok(JoinRequest {
        token: token.secret().to_owned(),
        node: votes.then(|| node.clone()),
        node_without_votes: (!votes).then(|| NodeRecord {
            no_votes: true,
            temporary: config.is_on("temporary"),
            ..node
        }),
        needs_shared_bucket: !votes && config.optional("s3_bucket").is_none(),
        csr: key.request()?.into(),
        shards: config.number("shards")?,
        voters: survive.1,
        goal: survive.0.into(),
    })
}

/// Describes this node for the meta shard.
pub(super) fn record(config: &Config, identity: &Identity, at: &Addresses) -> NodeRecord {
    NodeRecord {
        id: identity.node,
        region: identity.region.clone(),
        name: identity.name.clone(),
        quic_addr: at.advertise.addr.to_string(),
        gossip_addr: at.gossip.addr.to_string(),
        quic_name: at.advertise.name.clone(),
        gossip_name: at.gossip.name.clone(),
        admin_addr: at.admin.to_string(),
        follows_all: follows_all(config),
        site: config.text("site").to_owned(),
        apply_version: folkmoot_wire::version::APPLY,
        ..NodeRecord::default()
    }
}

/// Checks that `votes` and `temporary` in the configuration match the node's record, in which they
/// were fixed when it joined.
pub(super) fn check_role(config: &Config, record: Option<&NodeRecord>) -> anyhow::Result<()> {
    let votes = record.is_none_or(|node| !node.no_votes);
    let is_temporary = record.is_some_and(|node| node.temporary);
    for (key, is_on) in [("votes", votes), ("temporary", is_temporary)] {
        if config.is_set(key) && config.is_on(key) != is_on {
            bail!(
                "`{key}` cannot change for this node: remove the key, or join as a new node with an empty data folder"
            );
        }
    }
    if !votes && config.optional("s3_bucket").is_none() {
        bail!("this node has no votes, so it needs `s3_bucket`: its uploads would go with it");
    }
    Ok(())
}

/// Whether this node keeps full replicas of all groups.
pub(super) fn follows_all(config: &Config) -> bool {
    config.text("follow") == "full"
}
