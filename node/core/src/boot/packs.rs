//! Gives imports and exports the parts of the node that they use.

use std::sync::Arc;

use folkmoot_archive::bucket::Bucket;
use folkmoot_archive::losses;
use folkmoot_outgoing::{Caller, Reach};
use folkmoot_packs::{Packs, Services};
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_sign_in::SignIn;
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::packs::DOWNLOAD_WAIT;
use futures_util::FutureExt;

use super::sockets::Addresses;
use crate::config::Config;
use crate::node::Node;

pub(super) fn open(
    config: &Config,
    at: &Addresses,
    node: &Node,
    sign_in: &Arc<SignIn>,
    issuer: &str,
    archive: Option<Arc<Bucket>>,
) -> anyhow::Result<Arc<Packs>> {
    let networks = config.networks("outgoing_networks")?;
    let reach = Reach::Public(networks.without(at.http_sockets()));
    let media = node.media.as_ref();
    let port: Arc<dyn ClusterPort> = node.cluster.cluster_port.clone();
    let lost_part = move |group: GroupId, after: u64| {
        let (port, archive) = (Arc::clone(&port), archive.clone());
        async move {
            let bucket = archive?;
            losses::lost_part(&*port, &bucket, group, after).await
        }
        .boxed()
    };
    Ok(Arc::new(Packs::new(Services {
        cluster_port: node.cluster.cluster_port.clone(),
        media: media.map(|(media, _)| Arc::clone(media) as Arc<dyn MediaService>),
        lost_part: Box::new(lost_part),
        sign_in: Arc::clone(sign_in),
        caller: Caller::new(reach, DOWNLOAD_WAIT)?,
        realm: issuer.to_owned(),
        folder: config.text("data").into(),
        largest_file: u64::from(config.number("media_file_mb")?) * 1_000_000,
    })))
}
