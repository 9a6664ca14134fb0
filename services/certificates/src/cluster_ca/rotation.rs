//! Performs this node's steps in a CA rotation. The meta shard says which step is due.
//!
//! Nodes keep their own keys. The new CA signs only the key that the meta shard has for a member,
//! so nobody can get a new certificate with the old CA's key.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_cluster::join::{Authority, CERTIFICATE_LIFE};
use folkmoot_cluster::questions;
use folkmoot_data_folder::Folder;
use folkmoot_replication::meta::ca_change::{awaited, unfinished};
use folkmoot_transport::{ClusterCa, Fingerprint, NodeIdentity, NodeKey};
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{CaChange, CaStep, TakeCaStep};
use folkmoot_wire::{Code, Fault, NodeId};
use parking_lot::RwLock;
use rustls::pki_types::UnixTime;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};
use zeroize::Zeroizing;

use super::progress::Progress;
use super::{FolderCa, Held};

const TOPIC: &str = "new_certificate";
/// The delay before a failed step is retried. Also the maximum wait for a successful step to appear
/// in this node's view of the meta shard.
const RETRY_DELAY: Duration = Duration::from_secs(2);

/// Asks for a certificate from the CA whose own certificate is `ca`.
#[derive(Serialize, Deserialize)]
struct Renewal {
    node: u32,
    signing_request: Vec<u8>,
    ca: Vec<u8>,
}

/// Keeps this node's data folder and endpoints up to date with the cluster's CA.
pub struct Rotation {
    ca: Arc<FolderCa>,
    identity: Arc<NodeIdentity>,
}

impl Rotation {
    /// Loads the CA from the folder, and makes `identity` trust the CAs that it trusted when the
    /// node stopped.
    pub fn open(folder: &Folder, identity: &Arc<NodeIdentity>) -> anyhow::Result<Self> {
        let progress = Progress::read(folder)?;
        identity.renew(identity, progress.other_cas())?;
        let ca = FolderCa {
            folder: folder.clone(),
            held: RwLock::new(Held::read(folder, &progress)?),
        };
        Ok(Self {
            ca: Arc::new(ca),
            identity: Arc::clone(identity),
        })
    }

    pub(super) fn authority(&self) -> Arc<dyn Authority> {
        Arc::<FolderCa>::clone(&self.ca)
    }

    /// Takes each rotation step that is due, and signs other nodes' new certificates. Runs until
    /// the future is dropped.
    pub async fn run(self, cluster: Arc<Cluster>) {
        let (ca, weak_cluster) = (Arc::clone(&self.ca), Arc::downgrade(&cluster));
        questions::serve(&cluster, TOPIC, move |renewal: Renewal| {
            std::future::ready(match weak_cluster.upgrade() {
                Some(cluster) => sign(&ca, &cluster, &renewal),
                None => Err(Fault::from(Code::Unavailable)),
            })
        });
        let mut changed = cluster.view.watch();
        loop {
            let Some(change) = pending_rotation(&cluster) else {
                if changed.changed().await.is_err() {
                    return;
                }
                continue;
            };
            if let Err(error) = self.take_step(&cluster, &change).await {
                tracing::warn!("cannot change to the new CA yet, trying again: {error:#}");
                sleep(RETRY_DELAY).await;
            }
        }
    }

    async fn take_step(&self, cluster: &Cluster, change: &CaChange) -> anyhow::Result<()> {
        let folder = &self.ca.folder;
        let mut progress = Progress::read(folder)?;
        ensure!(
            progress.number <= change.number,
            "this node has taken part in a later change than the one that it knows now"
        );
        if (progress.number, progress.step) < (change.number, change.step) {
            progress = match change.step() {
                CaStep::Make => self.make(change.number)?,
                _ => self.prepare(cluster, change, progress).await?,
            };
        }
        self.ca.keep(&mut progress)?;
        let renewed = folder.node_identity()?;
        self.identity.renew(&renewed, progress.other_cas())?;
        tracing::info!(step = ?change.step(), "took a step in the change of the CA");
        let mut taken = TakeCaStep {
            number: change.number,
            step: change.step,
            node: cluster.me().0,
            ..TakeCaStep::default()
        };
        if change.step() == CaStep::Make {
            (taken.former, taken.next) = (progress.former.into(), progress.next.into());
        }
        let outcome = cluster.change_meta(Op::TakeCaStep(taken)).await?;
        let _ = timeout(RETRY_DELAY, cluster.view.wait_for_version(outcome.version)).await;
        Ok(())
    }

    /// Generates the CA that this node proposes as the new one.
    fn make(&self, number: u32) -> anyhow::Result<Progress> {
        let next = ClusterCa::generate(self.identity.cluster(), now())?;
        Ok(Progress {
            number,
            step: CaStep::Make.into(),
            former: self.ca.certificate().to_vec(),
            next: next.certificate().to_vec(),
            certificate: Vec::new(),
            key: next.key_pem().as_str().to_owned(),
        })
    }

    /// Fetches the certificate and key that this node still lacks for a step. A node that has just
    /// joined may begin at any step.
    async fn prepare(
        &self,
        cluster: &Cluster,
        change: &CaChange,
        mut progress: Progress,
    ) -> anyhow::Result<Progress> {
        if progress.next != change.next {
            progress = Progress::default();
        }
        (progress.number, progress.step) = (change.number, change.step);
        (progress.former, progress.next) = (change.former.to_vec(), change.next.to_vec());
        if self.ca.certificate() == change.next || !progress.certificate.is_empty() {
            return Ok(progress);
        }
        // Trust the new CA first: a node that has just joined under the old CA must reach key
        // holders that already present the new one.
        let present = self.ca.folder.node_identity()?;
        self.identity.renew(&present, progress.other_cas())?;
        let mut failure = anyhow!("no node with the key of the new CA answers");
        for holder in holders(cluster, change) {
            match self.fetch(cluster, change, holder, &mut progress).await {
                Ok(()) => return Ok(progress),
                Err(error) => failure = error.context(format!("node {holder}")),
            }
        }
        Err(failure)
    }

    /// Fetches this node's new certificate from `holder`. A node that should hold the new CA's key
    /// fetches that too, before any node deletes the old key. Validates both, because the node
    /// would not start with wrong ones.
    async fn fetch(
        &self,
        cluster: &Cluster,
        change: &CaChange,
        holder: NodeId,
        progress: &mut Progress,
    ) -> anyhow::Result<()> {
        let key = NodeKey::from_pem(&Zeroizing::new(self.ca.folder.read("node.key")?))?;
        let renewal = Renewal {
            node: cluster.me().0,
            signing_request: key.request()?,
            ca: change.next.to_vec(),
        };
        let certificate: Vec<u8> =
            questions::ask(cluster, holder, TOPIC, &renewal, questions::WAIT).await?;
        let (signed, ca) = (certificate.clone().into(), renewal.ca.into());
        let renewed = NodeIdentity::new(&key, signed, ca, UnixTime::now())?;
        ensure!(
            renewed.name() == self.identity.name(),
            "the new certificate names another node"
        );
        let should_have_key = cluster.view.placement().should_have_ca(cluster.me());
        if should_have_key && progress.key.is_empty() {
            let fetched = cluster.fetch_key_of_ca(holder, change.next.clone()).await?;
            progress.key = String::from_utf8(fetched.to_vec())?;
            if let Err(error) = progress.signer() {
                progress.key.clear();
                return Err(error).context("the key of the new CA");
            }
        }
        progress.certificate = certificate;
        Ok(())
    }
}

fn now() -> Duration {
    Duration::from_millis(SystemClock.wall_ms())
}

/// The unfinished CA rotation, if its current step waits for this node.
fn pending_rotation(cluster: &Cluster) -> Option<CaChange> {
    let (placement, me) = (cluster.view.placement(), cluster.me());
    let change = unfinished(placement.state())?;
    let takes_part = change.step() != CaStep::Make || placement.should_have_ca(me);
    (takes_part && awaited(placement.state()).contains(&me.0)).then(|| change.clone())
}

/// The live nodes that may have the key of the new CA, starting with the node that generated it.
fn holders(cluster: &Cluster, change: &CaChange) -> Vec<NodeId> {
    let placement = cluster.view.placement();
    let mut holders: Vec<NodeId> = placement.nodes().map(|(id, _)| id).collect();
    holders.retain(|id| {
        let is_other_holder = *id != cluster.me() && placement.should_have_ca(*id);
        (id.0 == change.maker || is_other_holder) && cluster.reaches(*id)
    });
    holders.sort_by_key(|id| id.0 != change.maker);
    holders
}

/// Issues a member's certificate from the new CA. Anybody may request one, because it is useless
/// without the member's private key.
fn sign(ca: &FolderCa, cluster: &Cluster, renewal: &Renewal) -> Result<Vec<u8>, Fault> {
    let (placement, node) = (cluster.view.placement(), NodeId(renewal.node));
    let record = placement.node(node).filter(|record| !record.left);
    let record = record.ok_or_else(|| Fault::new(Code::Forbidden, "the node is not a member"))?;
    let lacks_key = || Fault::new(Code::Unavailable, "it lacks the key of the new CA");
    let signer = ca.signer_of(&renewal.ca).ok_or_else(lacks_key)?;
    let request = &renewal.signing_request;
    let issued = signer.issue(request, node, &record.region, now(), CERTIFICATE_LIFE);
    let certificate = issued.map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
    if !Fingerprint::of_key(&certificate).is_ok_and(|key| record.key_fingerprint[..] == key.0) {
        let detail = "the cluster does not know this key for the node";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(certificate.to_vec())
}
