//! Creates the first node of a new cluster.

use std::time::Duration;

use anyhow::bail;
use folkmoot_backup::restored_folder;
use folkmoot_cluster::environment::Random;
use folkmoot_cluster::join::CERTIFICATE_LIFE;
use folkmoot_ops::data_folder::{Folder, Identity, Kind, pem};
use folkmoot_transport::{ClusterCa, ClusterId, NodeKey};
use folkmoot_wire::NodeId;

use super::empty_folder;
use crate::config::Config;

/// Creates the data folder of the first node of a new cluster, with the CA and the keys. If
/// `is_confirmed` is false, the cluster serves no users until an operator confirms it.
pub(super) fn found(
    config: &Config,
    kind: Kind,
    is_confirmed: bool,
    random: &dyn Random,
    now: Duration,
) -> anyhow::Result<Identity> {
    let folder = Folder::new(config.text("data"));
    if folder.exists()? {
        bail!(
            "{} already belongs to a node. To create another cluster, choose another folder with --data",
            folder.path().display()
        );
    }
    if !config.is_on("votes") {
        bail!("a node with `votes = off` cannot create a cluster: set `join`");
    }
    restored_folder::check_not_interrupted(folder.path())?;
    folder.check_unused()?;
    let mut cluster = [0; 16];
    random.fill(&mut cluster);
    let region = config.new_region()?.to_owned();
    let ca = ClusterCa::generate(ClusterId(cluster), now)?;
    let key = NodeKey::generate()?;
    let request = key.request()?;
    let certificate = ca.issue(&request, NodeId(1), &region, now, CERTIFICATE_LIFE)?;
    let identity = Identity {
        cluster: hex::encode(cluster),
        node: 1,
        name: config
            .optional("name")
            .map_or_else(|| format!("{region}-1"), str::to_owned),
        region,
        kind,
        founder: true,
        gossip_key: format!("01{}", random_hex(random, 32)),
        jwt_secret: random_hex(random, 32),
    };
    folder.begin(&identity)?;
    folder.write("ca.crt", ca.certificate_pem().as_bytes())?;
    folder.write("ca.key", ca.key_pem().as_bytes())?;
    folder.write("node.crt", pem("CERTIFICATE", &certificate).as_bytes())?;
    folder.write("node.key", key.to_pem().as_bytes())?;
    if !is_confirmed {
        folder.write(empty_folder::UNCONFIRMED, b"")?;
    }
    folder.complete()?;
    Ok(identity)
}

/// A random secret, in hex.
fn random_hex(random: &dyn Random, bytes: usize) -> String {
    let mut out = vec![0; bytes];
    random.fill(&mut out);
    hex::encode(out)
}
